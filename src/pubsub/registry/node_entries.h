/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A *bucket*: the entries that one node has registered, under one rising version.
 *
 *     map: {name, group} -> entry {weight, version}
 *     log: entries in order of version; only in the owner's own bucket
 *
 *          version  3    7    8    9    12
 *          entry    a    -    c    b    d        ('-': the entry has a newer version)
 *
 * The owner builds deltas from its log. A removed entry stays as a tombstone until every member has it, or until it
 * expires. `floor` is the newest version whose tombstone is gone, so a copy below it needs a full transfer. Copies
 * need no tombstones, because they are fed only by the owner, without gaps. Thread rule: the registry's thread. */

#ifndef TROUPE_PUBSUB_REGISTRY_NODE_ENTRIES_H
#define TROUPE_PUBSUB_REGISTRY_NODE_ENTRIES_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

#include "base/list.h"
#include "base/map.h"
#include "pubsub/directory/intern.h"

typedef struct trp_registry_entry {
    const trp_atom_t *name;  /* Referenced. */
    const trp_atom_t *group; /* Referenced; NULL: plain. */
    uint64_t version;
    uint64_t removed_at;  /* Set in a tombstone. */
    trp_list_link_t tomb; /* In the tombstones, oldest first; in a copy, in `told` or `stale`. */
    uint32_t weight;      /* 0: a tombstone. */
    size_t log_at;
} trp_registry_entry_t;

typedef struct trp_log_item {
    uint64_t version;
    trp_registry_entry_t *entry; /* NULL: the entry has a newer version. */
} trp_log_item_t;

typedef struct trp_node_entries {
    trp_intern_t *names; /* Borrowed. */
    trp_map_t map;
    uint64_t version;
    uint64_t floor;
    size_t live_len;
    size_t tomb_len;
    trp_list_t tombs;
    trp_list_t told, stale; /* For a copy. A stale entry is dropped unless the full transfer repeats it. */
    trp_log_item_t *log;    /* NULL in a copy. */
    size_t log_len;
    size_t log_capacity;
    size_t log_holes;
} trp_node_entries_t;

void trp_node_entries_init(trp_node_entries_t *bucket, trp_intern_t *names);
void trp_node_entries_fini(trp_node_entries_t *bucket);

trp_registry_entry_t *trp_node_entries_find(const trp_node_entries_t *bucket, const trp_atom_t *name,
                                            const trp_atom_t *group);

/* The owner sets a weight: the entry gets the next version; weight 0 leaves a tombstone. Setting what
 * is there already, or removing what is not, changes nothing. TROUPE_ENOMEM. */
troupe_err_t trp_node_entries_write(trp_node_entries_t *bucket, const trp_atom_t *name, const trp_atom_t *group,
                                    uint32_t weight, uint64_t now);

/* Where in the log the first version above `version` is; log_len when there is none. */
size_t trp_node_entries_after(const trp_node_entries_t *bucket, uint64_t version);

/* Drops the tombstones that are not newer than `version`, or older than `ttl_ns`, or more than
 * `tomb_max`. Returns true if it has left some for the next call. */
bool trp_node_entries_prune(trp_node_entries_t *bucket, uint64_t version, uint64_t now, uint64_t ttl_ns,
                            size_t tomb_max);

/* Applies one element to a copy. Weight 0 removes the entry. The bucket's version does not change. ENOMEM. */
troupe_err_t trp_node_entries_copy(trp_node_entries_t *bucket, const trp_atom_t *name, const trp_atom_t *group,
                                   uint32_t weight, uint64_t version);

/* Takes an entry of a copy out and frees it. */
void trp_node_entries_drop(trp_node_entries_t *bucket, trp_registry_entry_t *entry);

static inline uint64_t trp_node_entries_key(const trp_atom_t *name, const trp_atom_t *group)
{
    const uint32_t group_id = group != nullptr ? group->id : 0;
    return (uint64_t)name->id << 32 | group_id;
}

static inline trp_registry_entry_t *trp_node_entries_entry(const trp_map_entry_t *item)
{
    return (trp_registry_entry_t *)(uintptr_t)item->value;
}

#endif
