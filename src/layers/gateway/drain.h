/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Draining: new clients are refused, and existing sessions end gracefully.
 *
 *     trp_drain --> a step on each dispatcher: acceptors and connectors close, sessions drain
 *        |             session: reads pending input -> its actor handles it -> ends -> sends the rest
 *        +--------> when time is up: another step, which aborts the remaining sessions
 *
 * A step acts on all origins that are marked as draining, so drains may overlap. Thread rule: see each function. */

#ifndef TROUPE_GATEWAY_DRAIN_H
#define TROUPE_GATEWAY_DRAIN_H

#include "gateway/session_origin.h"

/* Drains one origin. NULL drains all, and prevents new ones. ETIMEOUT: sessions remained at the deadline, and were
 * aborted and counted as `cut`. ESTOPPED: the node ended. Any thread but a dispatcher's. */
troupe_err_t trp_drain(trp_drain_gate_t *drain_gate, trp_session_origin_t *source, uint64_t deadline_ns);
/* Waits until the source's actor has ended. ETIMEOUT. */
troupe_err_t trp_drain_wait_closed(trp_session_origin_t *source, uint64_t deadline_ns);

/* Ends a stream session once the input received so far is handled. The session's dispatcher. */
void trp_drain_session(trp_gateway_session_t *session);
/* Ends a draining session if it is idle. Returns true if it needs another check. The session's dispatcher, outside
 * callbacks. */
bool trp_drain_check_session(trp_gateway_session_t *session);

#endif
