/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Atoms, the interned names: each topic, path, group and pattern of a node is one small number.
 *
 *     bytes --hash--> buckets [id, id, ...] --> entries[id] = {generation, name} --> bytes
 *
 * Names are reference-counted. A freed id goes to the back of a queue, and is reused with a new generation. So a
 * late message or a closed handle never refers to another name.
 *
 * Thread rule: any thread; a short lock inside. A name's fields but `refs` are immutable while the
 * caller holds a reference. */

#ifndef TROUPE_PUBSUB_DIRECTORY_INTERN_H
#define TROUPE_PUBSUB_DIRECTORY_INTERN_H

#include <pthread.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

#include "base/hash_table.h"
#include "base/map.h"
#include "base/view.h"

constexpr uint32_t TRP_ATOM_SIZE_MAX = 2048;
#define TRP_ATOM_RULE "a topic, group or path must have 1 to 2,048 bytes"
constexpr uint32_t TRP_INTERN_LEN_DEFAULT = 1u << 21; /* Enough for a million topics with churn. */
constexpr uint32_t TRP_INTERN_LEN_MAX = 1u << 23;

constexpr uint32_t TRP_INTERN_QUARANTINE = 1024; /* Free ids that are kept waiting before one is used again. */

/* A name means nothing outside its space: topic "a" and group "a" are two names. */
typedef enum trp_space {
    TRP_SPACE_TOPIC = 0,
    TRP_SPACE_PATH = 1,
    TRP_SPACE_GROUP = 2,
    TRP_SPACE_PATTERN = 3,
    TRP_SPACE_COUNT
} trp_space_t;

typedef struct trp_atom {
    uint64_t hash;       /* Covers the space and the bytes, with the node's seed. */
    uint32_t id;         /* Never 0. */
    uint32_t generation; /* Never 0. */
    uint32_t refs;       /* Guarded by the lock. */
    uint16_t size;
    uint8_t space;
    uint8_t bytes[];
} trp_atom_t;

typedef struct trp_intern_entry {
    trp_atom_t *name;    /* NULL: the id is free. */
    uint32_t generation; /* Belongs to the current name, or else to the last one. */
    uint32_t next_free;
} trp_intern_entry_t;

typedef struct trp_intern {
    pthread_mutex_t lock;
    uint64_t seed;
    uint32_t len_max;
    uint32_t entry_len; /* Ids ever used, including the invalid id 0. */
    uint32_t entry_capacity;
    uint32_t free_first, free_last; /* Queue of free ids; 0: empty. */
    uint32_t free_len;
    trp_intern_entry_t *entries;
    trp_hash_table_t buckets; /* The ids of the names that are alive. */
    /* Counts the freed names, by id modulo the length. Relaxed: it publishes no data. */
    _Atomic uint32_t drops[256];
} trp_intern_t;

/* Copies of names by id, for a sender that would otherwise lock for each message. They hold no reference, so they delay
 * no eviction. Zeroed memory is an empty cache. It belongs to one thread at a time. */
typedef struct trp_intern_cache {
    trp_map_t copies; /* Id -> trp_atom_t, whose `refs` holds its count in `drops` at the time of the copy. */
    size_t size;
    /* The last name that found no space. */
    alignas(trp_atom_t) uint8_t uncached[sizeof(trp_atom_t) + TRP_ATOM_SIZE_MAX];
} trp_intern_cache_t;

/* `len_max` 0 means TRP_INTERN_LEN_DEFAULT. TROUPE_ENOMEM. */
troupe_err_t trp_intern_init(trp_intern_t *names, uint32_t len_max, uint64_t seed);

/* Frees all; names that are still referenced too. */
void trp_intern_fini(trp_intern_t *names);

/* Hash of a name, as its entry has it. Takes no lock. */
uint64_t trp_intern_hash(const trp_intern_t *names, trp_space_t space, trp_view_t bytes);

/* A hash that all nodes compute alike (spec/pubsub.md). */
uint64_t trp_intern_wire_hash(trp_view_t bytes);

/* Finds or creates the name, and adds a reference. EINVAL: 0 or more than TRP_ATOM_SIZE_MAX bytes; EFULL; ENOMEM. */
troupe_err_t trp_intern_add(trp_intern_t *names, trp_space_t space, trp_view_t bytes, const trp_atom_t **ret_name);

/* As above, but TROUPE_ENOENT when there is none. */
troupe_err_t trp_intern_find(trp_intern_t *names, trp_space_t space, trp_view_t bytes, const trp_atom_t **ret_name);

/* The name of that id and generation (0: whichever has the id) with one more reference; TROUPE_ENOENT
 * when it is gone. */
troupe_err_t trp_intern_get(trp_intern_t *names, uint32_t id, uint32_t generation, const trp_atom_t **ret_name);

/* As trp_intern_get, but returns a copy that is valid until the cache's next use, or NULL. */
const trp_atom_t *trp_intern_cache_get(trp_intern_cache_t *cache, trp_intern_t *names, uint32_t id,
                                       uint32_t generation);
void trp_intern_cache_fini(trp_intern_cache_t *cache);

/* One more reference of a name that the caller holds. */
const trp_atom_t *trp_intern_ref(trp_intern_t *names, const trp_atom_t *name);

/* Drops a reference; nulls the pointer. NULL is allowed. */
void trp_intern_unref(trp_intern_t *names, const trp_atom_t **name_p);

uint32_t trp_intern_len(trp_intern_t *names);

static inline trp_view_t trp_atom_view(const trp_atom_t *name)
{
    return trp_view_make(name->bytes, name->size);
}

static inline bool trp_atom_is(const trp_atom_t *name, trp_space_t space, trp_view_t bytes)
{
    return name->space == (uint8_t)space && trp_view_equal(trp_atom_view(name), bytes);
}

#endif
