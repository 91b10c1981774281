/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Keeps references to reconnected guests valid, and lets threads wait while this guest is away. */

#include "actor/reconnect.h"

#include "actor/api/threads.h"
#include "actor/runtime.h"
#include "base/memory.h"

/* ---- other guests ---------------------------------------------------------------------------- */

static trp_guest_uid_t *_Atomic *reconnect_bucket(const trp_runtime_t *runtime, uint64_t uid)
{
    return &trp_runtime_core(runtime)->reconnect.guests[uid % TRP_RECONNECT_BUCKETS];
}

/* Acquire: pairs with the release in trp_runtime_add_guest. The uids order nothing, so they are relaxed. */
static trp_guest_uid_t *reconnect_first(const trp_runtime_t *runtime, uint64_t uid)
{
    return atomic_load_explicit(reconnect_bucket(runtime, uid), memory_order_acquire);
}

uint64_t trp_runtime_resolve_other(const trp_runtime_t *runtime, uint64_t uid)
{
    for (const trp_guest_uid_t *at = reconnect_first(runtime, uid); at != NULL; at = at->next) {
        const uint64_t newest = atomic_load_explicit(&at->uid, memory_order_relaxed);
        if (trp_uid_is_same_process(newest, uid)) {
            return newest;
        }
    }
    return trp_uid_inward(runtime, uid);
}

troupe_err_t trp_runtime_add_guest(trp_runtime_t *runtime, uint64_t uid)
{
    trp_guest_uid_t *entry = NULL;
    for (trp_guest_uid_t *at = reconnect_first(runtime, uid); at != NULL; at = at->next) {
        const uint64_t known = atomic_load_explicit(&at->uid, memory_order_relaxed);
        if (trp_uid_succeeds(known, uid)) {
            return TROUPE_OK; /* Gossip has brought the older membership last. */
        }
        if (trp_uid_is_same_process(known, uid) || (known == 0 && entry == NULL)) {
            entry = at;
        }
    }
    if (entry == NULL) {
        entry = trp_calloc(1, sizeof(*entry));
        if (entry == NULL) {
            return TROUPE_ENOMEM;
        }
        entry->next = reconnect_first(runtime, uid);
        atomic_store_explicit(reconnect_bucket(runtime, uid), entry, memory_order_release);
    }
    atomic_store_explicit(&entry->uid, uid, memory_order_relaxed);
    return TROUPE_OK;
}

void trp_runtime_remove_guest(trp_runtime_t *runtime, uint64_t uid)
{
    for (trp_guest_uid_t *at = reconnect_first(runtime, uid); at != NULL; at = at->next) {
        if (atomic_load_explicit(&at->uid, memory_order_relaxed) == uid) {
            atomic_store_explicit(&at->uid, 0, memory_order_relaxed);
        }
    }
}

void trp_reconnect_fini(trp_reconnect_t *reconnect)
{
    for (size_t i = 0; i < TRP_RECONNECT_BUCKETS; i++) {
        trp_guest_uid_t *entry = atomic_load(&reconnect->guests[i]);
        while (entry != NULL) {
            trp_guest_uid_t *next = entry->next;
            trp_free(entry);
            entry = next;
        }
    }
    trp_space_wait_fini(&reconnect->senders);
}

/* ---- this guest ------------------------------------------------------------------------------ */

static bool reconnect_must_wait(void *context)
{
    const trp_runtime_t *runtime = context;
    return (atomic_load(&runtime->closed) & (TRP_CLOSED_AWAY | TRP_CLOSED_PORTS)) ==
           TRP_CLOSED_AWAY;
}

troupe_err_t trp_runtime_await_server(void *context, uint64_t deadline_ns)
{
    trp_runtime_t *runtime = context;
    if (!reconnect_must_wait(runtime) || trp_external_is_inside(runtime)) {
        return TROUPE_OK; /* A callback that uses a port is treated as an actor. */
    }
    if (deadline_ns == 0) {
        return TROUPE_EFULL;
    }
    const troupe_err_t err = trp_space_wait_block(&trp_runtime_core(runtime)->reconnect.senders,
                                                  reconnect_must_wait, runtime, deadline_ns);
    return err == TROUPE_OK ? TROUPE_OK : TROUPE_EUNREACHABLE;
}

static void reconnect_on_back(trp_dispatcher_t *d, void *payload, size_t size)
{
    d->member_uid = TRP_PAYLOAD(uint64_t, payload, size);
}

void trp_runtime_set_away(trp_runtime_t *runtime, bool is_away)
{
    if (is_away) {
        trp_runtime_close(runtime, TRP_CLOSED_AWAY);
        return;
    }
    const uint64_t uid = trp_runtime_member_uid(runtime);
    for (uint32_t i = 0; i < runtime->len; i++) {
        (void)!trp_runtime_post(runtime, i, reconnect_on_back, &uid, sizeof(uid));
    }
    atomic_fetch_and(&runtime->closed, (uint8_t)~TRP_CLOSED_AWAY);
    trp_space_wait_tell(&trp_runtime_core(runtime)->reconnect.senders);
}
