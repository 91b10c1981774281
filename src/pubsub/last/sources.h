/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The *sources*: nodes that have retained a value. Each has an entry in the registry until it ends. The mediator passes
 * every change of another source on to all shards, in order with its acknowledgements.
 *
 * Thread rule: the system dispatcher. */

#ifndef TROUPE_PUBSUB_LAST_SOURCES_H
#define TROUPE_PUBSUB_LAST_SOURCES_H

#include "pubsub/registry/registry.h"
#include "pubsub/tasks.h"

/* The entry is the path with only this byte. */
constexpr uint8_t TRP_SOURCES_PATH = 6;

/* Zeroed memory has no source. */
typedef struct trp_last_sources {
    trp_map_t states;   /* Uid -> trp_source_state_t */
    bool must_announce; /* This node is a source, but may lack its entry. */
} trp_last_sources_t;

static inline bool trp_last_sources_is_entry(const trp_atom_t *name)
{
    return name->space == TRP_SPACE_PATH && name->size == 1 && name->bytes[0] == TRP_SOURCES_PATH;
}

/* Makes this node's entry if `must_announce` is set. Without memory, the flag stays. */
void trp_last_sources_announce(trp_last_sources_t *sources, trp_registry_t *registry, uint64_t now);

/* Another node's entry has come or gone. ENOMEM. */
troupe_err_t trp_last_sources_set(trp_last_sources_t *sources, const trp_registry_t *registry, trp_dispatcher_t *d,
                                  uint64_t uid, bool has_entry);

/* The next two ignore a node that is no source. */
void trp_last_sources_set_reachable(trp_last_sources_t *sources, trp_dispatcher_t *d, uint64_t uid, bool is_reachable);
/* Makes all replays ask the node again. */
void trp_last_sources_repeat(const trp_last_sources_t *sources, trp_dispatcher_t *d, uint64_t uid);

#endif
