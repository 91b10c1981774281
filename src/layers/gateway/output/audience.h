/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An audience has one part per dispatcher, which lists the members there.
 *
 *     send on dispatcher 0 -> part 0: a batch is being written
 *          end of the turn, or it is full: sealed
 *             +-> members of part 0, by reference
 *             +-> a task -> part 1 -> its members, by reference to the same bytes
 *
 * The program, each member, each part with an open batch and each task hold a reference.
 *
 * Thread rule: a part, and the members in it, belong to its dispatcher; the rest is atomic or immutable. */

#ifndef TROUPE_GATEWAY_OUTPUT_AUDIENCE_H
#define TROUPE_GATEWAY_OUTPUT_AUDIENCE_H

#include <stdatomic.h>
#include <stdint.h>

#include <troupe/gateway.h>

#include "base/attr.h"
#include "base/counter.h"
#include "base/list.h"
#include "gateway/output/writer.h"
#include "gateway/shard.h"

typedef struct trp_audience_part {
    trp_gateway_flusher_t flusher; /* In the shard's list while a batch is open. */
    troupe_audience_t *audience;
    trp_gateway_shard_t *shard; /* Set on first use. */
    trp_list_t members;
    trp_batch_t batch;     /* Frames not yet passed to members. */
    trp_parking_t parking; /* Actors that have sent while members were behind. */
    uint32_t behind_len;   /* Members that are behind. */
    trp_alarm_t patience;  /* Armed while members are behind. */
    uint32_t lag;          /* The sum of the members' `lag`. */
    bool is_waited_for;
    _Atomic bool is_parking;
    _Atomic uint32_t members_len;
    _Atomic uint64_t frames;
    _Atomic uint64_t deliveries;
    _Atomic uint64_t dropped;
} trp_audience_part_t;

struct troupe_audience {
    _Atomic uint32_t refs;
    trp_gateway_t *gateway;
    trp_framer_t framer;
    bool is_paced;
    _Atomic bool has_datagrams; /* A UDP session has ever joined, so batches keep frame boundaries. */
    uint64_t patience;          /* Nanoseconds to wait for a member that reads nothing. */
    _Atomic uint32_t members_len;
    _Atomic uint32_t waited_len;   /* Parts that senders wait for. */
    _Atomic size_t in_flight_size; /* Bytes on their way to other dispatchers. */
    _Atomic uint64_t write_ns;     /* Duration of the last write of a batch. */
    uint32_t parts_len;
    trp_audience_part_t parts[] TRP_COUNTED_BY(parts_len);
};

/* A session in an audience. */
struct trp_membership {
    trp_list_link_t link; /* In the part. */
    struct trp_membership *next;
    trp_audience_part_t *part;
    trp_gateway_session_t *session;
    uint64_t bytes_out; /* The session's count at the last check. */
    uint32_t lag;       /* Its weight against the straggler limit. */
    bool is_behind;
    bool is_given_up; /* It made no progress, so senders no longer wait for it. */
};

static inline troupe_audience_t *trp_audience_ref(troupe_audience_t *audience)
{
    atomic_fetch_add_explicit(&audience->refs, 1, memory_order_relaxed);
    return audience;
}

/* Relaxed: a sender learns of a join through a message, which orders the accesses. */
static inline bool trp_audience_has_datagrams(const troupe_audience_t *audience)
{
    return atomic_load_explicit(&audience->has_datagrams, memory_order_relaxed);
}

trp_audience_part_t *trp_audience_part(troupe_audience_t *audience, trp_dispatcher_t *d);

#endif
