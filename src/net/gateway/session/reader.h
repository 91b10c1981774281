/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reading: from the socket to the session's actor. Thread rule: the session's dispatcher. */

#ifndef TROUPE_GATEWAY_SESSION_READER_H
#define TROUPE_GATEWAY_SESSION_READER_H

#include "net/gateway/session/session.h"

/* Handles what has been read and reads on, up to the session's share. The session may be gone then.
 * Outside callbacks. */
void trp_reader_run(trp_gateway_session_t *session);

/* The actor room's hook: it may have less mail than when its client had to wait. */
void trp_reader_on_eased(trp_dispatcher_t *d, void *attachment);

/* The actor has ended: frames that were read and that it has not taken become dead letters. */
void trp_reader_write_off(trp_gateway_session_t *session);

#endif
