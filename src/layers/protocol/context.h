/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A frame on its way through a protocol. Thread rule: the stack of one dispatch. */

#ifndef TROUPE_PROTOCOL_CONTEXT_H
#define TROUPE_PROTOCOL_CONTEXT_H

#include "base/attr.h"
#include "protocol/protocol.h"

/* The values that a dispatch takes from its actor. */
typedef struct trp_run_site {
    troupe_actor_t *self; /* NULL in tests that neither answer nor close. */
    uint32_t dispatcher;
    uint64_t now_ns;
} trp_run_site_t;

typedef struct trp_run {
    troupe_incoming_t in; /* The public part. */
    const trp_protocol_row_t *row;
    trp_run_site_t site;
    uint32_t number;        /* The key, with MEMBER_NUMBER. */
    trp_trouble_t trouble;  /* Why the frame is malformed. */
    struct cJSON *json;     /* Owned. */
    trp_scratch_t *scratch; /* From the pool; NULL until it is needed. */
} trp_run_t;

/* The public struct is the run's first member. */
static inline trp_run_t *trp_run_of(troupe_incoming_t *in)
{
    return TRP_CONTAINER_OF(in, trp_run_t, in);
}

static inline trp_protocol_stats_row_t *trp_run_counts(const trp_run_t *run)
{
    const troupe_protocol_t *protocol = run->in.protocol;
    return trp_protocol_stats_at(&protocol->counts, run->site.dispatcher, (uint32_t)(run->row - protocol->rows));
}

#endif
