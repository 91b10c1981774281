/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A session's requests, by reply subject and by age.
 *
 *     by_reply: hash -> the newest request with that subject        by_age: oldest <-> ... <-> newest
 *
 * Thread rule: the session's dispatcher. */

#ifndef TROUPE_NATS_REQUESTS_H
#define TROUPE_NATS_REQUESTS_H

#include <troupe/actor.h>

#include "base/hash.h"
#include "base/list.h"
#include "base/map.h"
#include "base/view.h"

constexpr uint32_t TRP_NATS_REQUEST_MS = 30000;
/* The owner of a table removes the oldest beyond this. */
constexpr uint32_t TRP_NATS_REQUESTS_SIZE_MAX = 8u << 20;

typedef struct trp_nats_request {
    trp_list_link_t link;
    uint64_t hash;
    troupe_ref_t asker;
    uint64_t since_ns;
    uint16_t size;
    bool is_shared;  /* An older request had the same reply subject. */
    bool is_private; /* Its ask takes all answers: see trp_nats_reply_is_private. */
    bool is_answered;
    bool is_kept;
    uint8_t reply[];
} trp_nats_request_t;

typedef struct trp_nats_requests {
    trp_map_t by_reply;
    trp_list_t by_age;
    trp_list_t kept; /* Answered requests that take more answers, by their last answer. Not in `by_age`. */
    uint32_t kept_len;
    uint64_t seed;
    uint32_t *total; /* The sum of `len` over several tables; NULL: none. */
    uint32_t len;
    uint32_t size;
} trp_nats_requests_t;

void trp_nats_requests_init(trp_nats_requests_t *requests, uint64_t seed, uint32_t *total);
void trp_nats_requests_fini(trp_nats_requests_t *requests);
/* NULL: no memory. */
trp_nats_request_t *trp_nats_requests_add(trp_nats_requests_t *requests, trp_view_t reply, uint64_t now);
void trp_nats_requests_remove(trp_nats_requests_t *requests, trp_nats_request_t *request);
/* Moves the request to the end of `kept`. */
void trp_nats_requests_keep(trp_nats_requests_t *requests, trp_nats_request_t *request);
/* These two return NULL if there is none. Kept requests count as older than all others. */
trp_nats_request_t *trp_nats_requests_find(const trp_nats_requests_t *requests, trp_view_t reply);
trp_nats_request_t *trp_nats_requests_oldest(trp_nats_requests_t *requests);
/* Whether a request that is younger than `age_ns` has no answer. */
bool trp_nats_requests_has_open(const trp_nats_requests_t *requests, uint64_t now, uint64_t age_ns);

#endif
