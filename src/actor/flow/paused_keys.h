/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The senders of a node that are paused, for the plain threads that send in their names.
 *
 * A key is the sender's id. Messages without a sender are paused by their receiver instead.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_ACTOR_FLOW_PAUSED_KEYS_H
#define TROUPE_ACTOR_FLOW_PAUSED_KEYS_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include <troupe/error.h>
#include <troupe/ref.h>

#include "base/map.h"
#include "base/space_wait.h"

typedef struct trp_paused_keys {
    _Atomic uint32_t len;
    bool is_ready;
    bool is_closed;
    pthread_mutex_t mutex;
    trp_map_t keys;
    trp_space_wait_t resumed;
} trp_paused_keys_t;

/* `paused` is zeroed. ESYSTEM. */
troupe_err_t trp_paused_keys_init(trp_paused_keys_t *paused);
void trp_paused_keys_fini(trp_paused_keys_t *paused);

static inline uint64_t trp_paused_key(uint64_t sender, troupe_ref_t receiver)
{
    return sender != 0 ? sender : trp_hash_u64(receiver.node ^ trp_hash_u64(receiver.id)) | 1;
}

/* Without memory the key stays unpaused, and the receiver's mailbox bound takes over. */
void trp_paused_keys_set(trp_paused_keys_t *paused, uint64_t key, bool is_paused);

/* The node stops: ends all waits, now and later. */
void trp_paused_keys_close(trp_paused_keys_t *paused);

bool trp_paused_keys_find(trp_paused_keys_t *paused, uint64_t key);

/* One load while nobody is paused. Relaxed: a pause that is seen late only lets a few more pass. */
static inline bool trp_paused_keys_has(trp_paused_keys_t *paused, uint64_t key)
{
    return atomic_load_explicit(&paused->len, memory_order_relaxed) != 0 &&
           trp_paused_keys_find(paused, key);
}

/* Waits until the key is not paused. ETIMEOUT. Not on a dispatcher. */
troupe_err_t trp_paused_keys_wait(trp_paused_keys_t *paused, uint64_t key, uint64_t deadline_ns);

#endif
