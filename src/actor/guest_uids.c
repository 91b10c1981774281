/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finds the newest uid of a guest, so that references to its actors outlast its reconnects. */

#include "actor/runtime.h"
#include "base/memory.h"

static trp_guest_uid_t *_Atomic *guest_uids_bucket(const trp_runtime_t *runtime, uint64_t uid)
{
    return &trp_runtime_core(runtime)->reconnect.guests[uid % TRP_RECONNECT_BUCKETS];
}

/* Acquire: pairs with the release in trp_runtime_add_guest. The uids order nothing, so they are relaxed. */
static trp_guest_uid_t *guest_uids_first(const trp_runtime_t *runtime, uint64_t uid)
{
    return atomic_load_explicit(guest_uids_bucket(runtime, uid), memory_order_acquire);
}

uint64_t trp_runtime_resolve_other(const trp_runtime_t *runtime, uint64_t uid)
{
    for (const trp_guest_uid_t *at = guest_uids_first(runtime, uid); at != nullptr; at = at->next) {
        const uint64_t newest = atomic_load_explicit(&at->uid, memory_order_relaxed);
        if (trp_uid_is_same_process(newest, uid)) {
            return newest;
        }
    }
    return trp_uid_inward(runtime, uid);
}

troupe_err_t trp_runtime_add_guest(trp_runtime_t *runtime, uint64_t uid)
{
    trp_guest_uid_t *entry = nullptr;
    for (trp_guest_uid_t *at = guest_uids_first(runtime, uid); at != nullptr; at = at->next) {
        const uint64_t known = atomic_load_explicit(&at->uid, memory_order_relaxed);
        if (trp_uid_succeeds(known, uid)) {
            return TROUPE_OK; /* Gossip has brought the older membership last. */
        }
        if (trp_uid_is_same_process(known, uid) || (known == 0 && entry == nullptr)) {
            entry = at;
        }
    }

    if (entry == nullptr) {
        entry = trp_calloc(1, sizeof(*entry));
        if (entry == nullptr) {
            return TROUPE_ENOMEM;
        }

        entry->next = guest_uids_first(runtime, uid);
        atomic_store_explicit(guest_uids_bucket(runtime, uid), entry, memory_order_release);
    }

    atomic_store_explicit(&entry->uid, uid, memory_order_relaxed);
    atomic_fetch_add(&runtime->guest_joins, 1);
    return TROUPE_OK;
}

void trp_runtime_remove_guest(trp_runtime_t *runtime, uint64_t uid)
{
    for (trp_guest_uid_t *at = guest_uids_first(runtime, uid); at != nullptr; at = at->next) {
        if (atomic_load_explicit(&at->uid, memory_order_relaxed) == uid) {
            atomic_store_explicit(&at->uid, 0, memory_order_relaxed);
        }
    }
}
