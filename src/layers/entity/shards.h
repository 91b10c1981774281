/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Shards: which one a key has, which node wants it, and sets of them. The two hashes are part of the wire format and of
 * the stored data (spec/entities.md).
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_ENTITY_SHARDS_H
#define TROUPE_ENTITY_SHARDS_H

#include <troupe/entity.h>

#include "base/hash.h"

constexpr uint32_t TRP_SHARD_BITS = 10;
constexpr uint32_t TRP_SHARD_SET_WORDS = TROUPE_KIND_SHARDS / 64u;

static_assert(1u << TRP_SHARD_BITS == TROUPE_KIND_SHARDS, "a shard is the top of a hash");

/* `hash` is trp_hash_stable of a key that is not empty, with the seed 0. Its lowest bit does not matter. */
static inline uint32_t trp_shard_of_hash(uint64_t hash)
{
    return (uint32_t)(hash >> (64u - TRP_SHARD_BITS));
}

/* The empty key has shard 0, which is a singleton's only one. */
static inline uint32_t trp_shard_of_key(troupe_text_t key)
{
    if (key.size == 0) {
        return 0;
    }
    return trp_shard_of_hash(trp_hash_stable(key.data, key.size, 0));
}

/* The node with the highest rank wants the shard (rendezvous hashing). Never 0. */
static inline uint64_t trp_shard_rank(uint32_t shard, uint64_t node)
{
    return trp_hash_u64(node ^ trp_hash_u64(shard + 1u)) | 1u;
}

/* The id of a kind, which is also that of its shard 0 in the store. */
static inline uint64_t trp_shard_first_id(const void *name, size_t size)
{
    return trp_hash_stable(name, size, 0) >> (TRP_SHARD_BITS + 2u) << TRP_SHARD_BITS;
}

typedef struct trp_shard_set {
    uint64_t words[TRP_SHARD_SET_WORDS];
} trp_shard_set_t;

static inline bool trp_shard_set_has(const trp_shard_set_t *set, uint32_t shard)
{
    return (set->words[shard / 64u] >> shard % 64u & 1u) != 0;
}

static inline void trp_shard_set_add(trp_shard_set_t *set, uint32_t shard)
{
    set->words[shard / 64u] |= UINT64_C(1) << shard % 64u;
}

static inline void trp_shard_set_remove(trp_shard_set_t *set, uint32_t shard)
{
    set->words[shard / 64u] &= ~(UINT64_C(1) << shard % 64u);
}

static inline uint32_t trp_shard_set_len(const trp_shard_set_t *set)
{
    uint32_t len = 0;
    for (uint32_t i = 0; i < TRP_SHARD_SET_WORDS; i++) {
        len += (uint32_t)__builtin_popcountll(set->words[i]);
    }
    return len;
}

static inline trp_shard_set_t trp_shard_set_minus(const trp_shard_set_t *set, const trp_shard_set_t *other)
{
    trp_shard_set_t rest;
    for (uint32_t i = 0; i < TRP_SHARD_SET_WORDS; i++) {
        rest.words[i] = set->words[i] & ~other->words[i];
    }
    return rest;
}

static inline void trp_shard_set_add_all(trp_shard_set_t *set, const trp_shard_set_t *other)
{
    for (uint32_t i = 0; i < TRP_SHARD_SET_WORDS; i++) {
        set->words[i] |= other->words[i];
    }
}

/* The first member from `shard` on; TROUPE_KIND_SHARDS if there is none. */
static inline uint32_t trp_shard_set_next(const trp_shard_set_t *set, uint32_t shard)
{
    for (; shard < TROUPE_KIND_SHARDS; shard = (shard / 64u + 1u) * 64u) {
        uint64_t rest = set->words[shard / 64u] >> shard % 64u;
        if (rest != 0) {
            return shard + (uint32_t)__builtin_ctzll(rest);
        }
    }
    return TROUPE_KIND_SHARDS;
}

#define TRP_SHARD_SET_FOREACH(shard, set)                                                                              \
    for (uint32_t shard = trp_shard_set_next(set, 0); shard < TROUPE_KIND_SHARDS;                                      \
         shard = trp_shard_set_next(set, shard + 1))

#endif
