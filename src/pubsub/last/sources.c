/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/last/sources.h"

void trp_last_sources_announce(trp_last_sources_t *sources, trp_registry_t *registry, uint64_t now)
{
    const uint8_t path[] = {TRP_SOURCES_PATH};
    const trp_atom_t *name = nullptr;
    if (!sources->must_announce ||
        trp_intern_add(registry->names, TRP_SPACE_PATH, trp_view_make(path, sizeof(path)), &name) != TROUPE_OK) {
        return;
    }

    /* The entry is pushed at once, so that no acknowledgement of a subscription overtakes it. */
    sources->must_announce = trp_registry_set(registry, name, nullptr, 1, now) != TROUPE_OK;
    trp_registry_flush(registry, now);
    trp_intern_unref(registry->names, &name);
}

/* Tasks use the reserve of the system's messages. If even that is used up, a shard misses the change. */
static void sources_tell(trp_dispatcher_t *d, uint64_t uid, trp_source_state_t state)
{
    const trp_source_message_t change = {.node = uid, .state = state};
    for (uint32_t i = 0; i < d->runtime->len; i++) {
        (void)trp_dispatcher_post(d, i, trp_fetch_source_changed, &change, sizeof(change));
    }
}

static troupe_err_t sources_change(trp_last_sources_t *sources, trp_dispatcher_t *d, uint64_t uid,
                                   trp_source_state_t state)
{
    const uint64_t *known = trp_map_find(&sources->states, uid);
    const uint64_t before = known != nullptr ? *known : TRP_SOURCE_GONE;
    if (state == before) {
        return TROUPE_OK;
    }

    if (state == TRP_SOURCE_GONE) {
        (void)trp_map_remove(&sources->states, uid, nullptr);
    } else {
        TROUPE_TRY(trp_map_put(&sources->states, uid, state));
    }
    sources_tell(d, uid, state);
    return TROUPE_OK;
}

static trp_source_state_t sources_state(bool is_reachable)
{
    return is_reachable ? TRP_SOURCE_REACHABLE : TRP_SOURCE_UNREACHABLE;
}

troupe_err_t trp_last_sources_set(trp_last_sources_t *sources, const trp_registry_t *registry, trp_dispatcher_t *d,
                                  uint64_t uid, bool has_entry)
{
    const trp_registry_peer_t *peer = trp_registry_peer(registry, uid);
    if (!has_entry || peer == nullptr) {
        return sources_change(sources, d, uid, TRP_SOURCE_GONE);
    }
    return sources_change(sources, d, uid, sources_state(peer->is_reachable));
}

void trp_last_sources_set_reachable(trp_last_sources_t *sources, trp_dispatcher_t *d, uint64_t uid, bool is_reachable)
{
    if (trp_map_find(&sources->states, uid) != nullptr) {
        (void)sources_change(sources, d, uid, sources_state(is_reachable)); /* A known key needs no memory. */
    }
}

void trp_last_sources_repeat(const trp_last_sources_t *sources, trp_dispatcher_t *d, uint64_t uid)
{
    const uint64_t *state = trp_map_find(&sources->states, uid);
    if (state != nullptr && *state == TRP_SOURCE_REACHABLE) {
        sources_tell(d, uid, TRP_SOURCE_REACHABLE);
    }
}
