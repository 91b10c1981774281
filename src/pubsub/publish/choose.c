/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/publish/choose.h"

#include "base/assert.h"
#include "base/hash.h"

#define CHOOSE_DRAWS_MAX 64u

static troupe_routing_t choice_routing(const trp_pubsub_shard_t *shard, const trp_choice_t *choice)
{
    troupe_routing_t routing = choice->routing != TROUPE_ROUTING_DEFAULT
                                   ? choice->routing
                                   : shard->pubsub->options.routing;
    return routing != TROUPE_ROUTING_DEFAULT ? routing : TROUPE_ROUTING_RANDOM;
}

bool trp_choice_is_hashed(const trp_pubsub_shard_t *shard, const trp_choice_t *choice)
{
    return choice_routing(shard, choice) == TROUPE_ROUTING_HASH;
}

uint32_t trp_choice_hash(const trp_choice_t *choice)
{
    return (uint32_t)trp_hash_u64(choice->key);
}

uint32_t trp_choose_next(trp_pubsub_shard_t *shard, uint64_t which, uint32_t len)
{
    uint64_t *next = trp_map_find(&shard->rotations, which);
    if (next == NULL) {
        uint64_t start = trp_random_below(&shard->d->random, len);
        if (trp_map_put(&shard->rotations, which, start) != TROUPE_OK) {
            return (uint32_t)start; /* Without memory for a rotation it is random. */
        }
        next = trp_map_find(&shard->rotations, which);
    }
    uint32_t chosen = (uint32_t)(*next % len);
    *next = (uint64_t)chosen + 1;
    return chosen;
}

uint32_t trp_choose(trp_pubsub_shard_t *shard, const trp_choice_t *choice, uint64_t which,
                    uint32_t len)
{
    TRP_ASSERT(len > 0);
    if (choice_routing(shard, choice) == TROUPE_ROUTING_ROUND_ROBIN) {
        return trp_choose_next(shard, which, len);
    }
    return (uint32_t)trp_random_below(&shard->d->random, len);
}

/* One draw for each unit of weight, of which the best counts. */
uint64_t trp_choose_score(uint32_t hash, uint64_t who, uint32_t weight)
{
    uint32_t draws = weight < CHOOSE_DRAWS_MAX ? weight : CHOOSE_DRAWS_MAX;
    uint64_t best = 0;
    for (uint32_t draw = 0; draw < draws; draw++) {
        uint64_t score = trp_hash_u64(hash ^ trp_hash_u64(who + ((uint64_t)draw << 32)));
        best = score > best ? score : best;
    }
    return best;
}
