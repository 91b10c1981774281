/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The retry rule for all calls: those of threads, of actors, of an endpoint and of its clients.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_RPC_RETRY_H
#define TROUPE_RPC_RETRY_H

#include <troupe/actor.h>

#include "rpc/buffer.h"
#include "rpc/frame.h"

constexpr uint32_t TRP_TRIES_MAX = 3; /* The default number of servants or connections to try. */
/* Further attempts on a host whose instance has ended. The host may learn of the end only after the next call. */
constexpr uint32_t TRP_REPEATS_MAX = 3;

/* A call's current servant, and its retry state. */
typedef struct trp_attempt {
    troupe_ref_t servant;
    uint64_t key_hash; /* Selects the servant; 0: any. */
    uint64_t deadline_ns;
    trp_rpc_buffer_t request; /* Kept for retries; empty: no retry. */
    uint32_t tries;           /* Servants that have failed the call. */
    uint32_t repeats;         /* Retries on the same host. */
    bool may_repeat;          /* A retry is allowed even if the call has started. */
    bool is_parked;           /* Waits for the next socket to an endpoint. */
    bool has_public_key;      /* The key of a per-caller session may be a secret. */
    uint64_t asker;           /* The ask that receives the answer; 0: not an actor's call. */
} trp_attempt_t;

typedef enum trp_retry {
    TRP_RETRY_NONE = 0,
    TRP_RETRY_SAME_HOST, /* The host replaces the instance that has ended. */
    TRP_RETRY_IF_MOVED,  /* Only if the call's key or session now has another host. */
    TRP_RETRY_ELSEWHERE, /* Any servant or connection but the one that failed. */
} trp_retry_t;

/* Counts the failed attempt, and decides where the next one goes. */
trp_retry_t trp_retry_decide(trp_attempt_t *attempt, troupe_err_t error);

/* Why the attempt failed, given its error or its answer. OK: the answer is final. */
static inline troupe_err_t trp_attempt_error(const trp_attempt_t *attempt, troupe_err_t error, const void *answer,
                                             size_t size)
{
    const bool is_lost = error == TROUPE_OK && attempt->may_repeat && trp_answer_is_lost(answer, size);
    return is_lost ? TROUPE_ESTOPPED : error;
}

#endif
