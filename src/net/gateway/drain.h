/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Draining: new clients are refused, and existing sessions end gracefully.
 *
 *     trp_drain --> a step on each dispatcher: entrances close, each session begins to leave
 *        |             session: reads what had come -> its actor handles it -> ends -> sends the rest
 *        +--------> when time is up: another step, which cuts off those that are left
 *
 * A step looks at what is marked as draining, so that any number of drains can go on at a time. Thread rule:
 * each function says. */

#ifndef TROUPE_GATEWAY_DRAIN_H
#define TROUPE_GATEWAY_DRAIN_H

#include "net/gateway/session_origin.h"

/* Drains a source; NULL: all there are, and none can begin any more. ETIMEOUT: at the deadline there were
 * sessions left; they were cut off, and are counted in their source. ESTOPPED: the node ended meanwhile. Any
 * thread but a dispatcher's. */
troupe_err_t trp_drain(trp_drain_gate_t *drain_gate, trp_session_origin_t *source,
                       uint64_t deadline_ns);
/* Waits until the source's actor has ended. ETIMEOUT. */
troupe_err_t trp_drain_wait_closed(trp_session_origin_t *source, uint64_t deadline_ns);

/* A session of a stream ends as soon as what its client has sent by now is handled. Its dispatcher. */
void trp_drain_session(trp_gateway_session_t *session);
/* Ends a session that is leaving unless it has something to do. True: it has to be looked at again. Its
 * dispatcher, outside callbacks. */
bool trp_drain_look(trp_gateway_session_t *session);

#endif
