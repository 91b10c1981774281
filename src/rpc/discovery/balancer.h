/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The servants that a service's proxies choose from: a row that any thread reads without a lock while another writes it
 * anew. `turn` is odd meanwhile, and another one afterwards: who has read across a change reads again (a sequence lock:
 * Boehm, "Can Seqlocks Get Along With Programming Language Memory Models?", 2012). Rows that became too small stay until
 * the end, for somebody may be reading them.
 *
 * Thread rule: any thread takes; one at a time writes. */

#ifndef TROUPE_RPC_DISCOVERY_BALANCER_H
#define TROUPE_RPC_DISCOVERY_BALANCER_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>
#include <troupe/layout.h>
#include <troupe/ref.h>

#include "base/hash.h"
#include "entity/shards.h"

typedef struct trp_balancer_choice {
    troupe_ref_t servant;
    uint64_t contract;  /* Hash of its version. */
    uint32_t instances; /* troupe_instances_t */
    /* What it serves, if it is of this node: who has the same tables, not only their likes, sends objects. Else NULL. */
    const troupe_service_t *service;
    bool is_once; /* What it may have begun isn't sent to another one, whatever our version says. */
} trp_balancer_choice_t;

typedef struct trp_balancer_choice_row trp_balancer_choice_row_t;

typedef struct trp_balancer {
    _Atomic uint32_t turn;
    _Atomic uint32_t len;
    _Atomic uint32_t reachable_len; /* These come first. */
    _Atomic bool is_sharded;        /* All of them are. */
    trp_balancer_choice_row_t *_Atomic row;
    trp_balancer_choice_row_t *outgrown;
    uint32_t capacity;
} trp_balancer_t;

void trp_balancer_fini(trp_balancer_t *choices);

/* Writing them anew: begin, add the reachable ones, mark, add the others, end. Without memory for a longer row the last
 * ones are left out, until the next change. */
void trp_balancer_begin(trp_balancer_t *choices, uint32_t len_max, bool is_sharded);
void trp_balancer_add(trp_balancer_t *choices, const trp_balancer_choice_t *choice);
void trp_balancer_mark(trp_balancer_t *choices);
void trp_balancer_end(trp_balancer_t *choices);

static inline bool trp_balancer_are_none(const trp_balancer_t *choices)
{
    return atomic_load_explicit(&choices->len, memory_order_relaxed) == 0;
}

/* Another number after each writing. */
static inline uint32_t trp_balancer_turn(const trp_balancer_t *choices)
{
    return atomic_load_explicit(&choices->turn, memory_order_relaxed);
}

/* Which of them is wanted. */
typedef struct trp_wish {
    uint64_t
        key_hash; /* The one that has this key: the same on all nodes that know the same servants. 0: any, */
    uint32_t turn; /* and another one for the next number. */
    uint64_t home; /* With a key: the one of that rank, as long as it is there. 0: none. */
    troupe_ref_t
        failed; /* Another one than this, if there is one; best one on another node. None: none has. */
} trp_wish_t;

/* False: there is none. */
bool trp_balancer_take(trp_balancer_t *choices, const trp_wish_t *wish,
                       trp_balancer_choice_t *ret_choice);

/* How often the host of an instance that has ended gets a call again. It makes another instance, but may hear of the end only
 * after the call. */
#define TRP_REPEATS_MAX 3u

/* Whether an error says that an actor has ended: a servant, or only an instance whose host is still there. */
static inline bool trp_error_is_end(troupe_err_t error)
{
    return error == TROUPE_ENOACTOR || error == TROUPE_ESTOPPED;
}

/* Whether a servant may be gone with all its instances. */
static inline bool trp_error_is_loss(troupe_err_t error)
{
    return trp_error_is_end(error) || error == TROUPE_EUNREACHABLE || error == TROUPE_ENODE;
}

/* What a key is to all functions here; not 0. */
static inline uint64_t trp_key_hash(const void *key, size_t size)
{
    return trp_hash_stable(key, size, 0) | 1u;
}

/* How high a servant ranks for a key: the highest gets its calls (rendezvous hashing: Thaler and Ravishankar, 1998).
 * If all servants are sharded, that is the node which wants the key's entity. Otherwise it is the rank that release
 * 0.1.0 uses too, so that all callers agree. */
static inline uint64_t trp_key_rank(troupe_ref_t servant, uint64_t key_hash, bool is_sharded)
{
    return is_sharded ? trp_shard_rank(trp_shard_of_hash(key_hash), servant.node)
                      : trp_hash_u64(trp_hash_u64(servant.node ^ key_hash) ^ servant.id);
}

#endif
