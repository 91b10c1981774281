/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reading: from the socket to the session's actor. Thread rule: the session's dispatcher. */

#ifndef TROUPE_GATEWAY_SESSION_READER_H
#define TROUPE_GATEWAY_SESSION_READER_H

#include "gateway/session/session.h"
#include "gateway/session_origin.h"

/* Handles buffered input, and then reads up to TRP_GATEWAY_READS_MAX times. May free the session. Call outside
 * callbacks. */
void trp_reader_run(trp_gateway_session_t *session);

/* Gives the actor a frame at once, whatever mail waits, and even if it is held, parked or paused. So a client that is
 * behind with its output is still read. The dispatcher has no `message` meanwhile. The actor must not fail or stop,
 * and bounds its input with trp_gateway_session_hold. Outside callbacks. */
void trp_reader_overtake(trp_gateway_session_t *session, trp_view_t frame);

/* Called by the actor module when a paused session's mailbox may have shrunk. */
void trp_reader_on_eased(trp_dispatcher_t *d, void *attachment);

/* Turns the buffered frames into dead letters after the actor has ended. */
void trp_reader_drop_input(trp_gateway_session_t *session);
/* Whether input may have arrived that the actor has not been given yet. */
bool trp_reader_has_input(const trp_gateway_session_t *session);

/* ---- the limit on frames per second ---------------------------------------------------------- */

/* The metering state of one stream. */
typedef struct trp_frame_rate {
    const trp_session_origin_t *source;
    trp_token_bucket_fill_t *tokens;
    uint32_t *metered_size;
    trp_framer_state_t framing; /* The state at the start of the input. */
} trp_frame_rate_t;

/* Takes a token for each complete frame. This is a separate scan, so sessions without a rate limit pay nothing.
 *
 *     bytes:  [frame][frame][frame][frame][fra
 *             metered------>|                     these have their tokens, and may be handled
 *
 * Returns the bytes that may be handled now. `ret_wait_ns` is the time until the next token, or 0 when nothing is
 * held back. */
trp_view_t trp_frame_rate_meter(const trp_frame_rate_t *frame_rate, trp_view_t bytes, uint64_t now,
                                uint64_t *ret_wait_ns);

#endif
