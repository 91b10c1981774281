/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sends frames to the client of a session. Thread rule: its actor. */

#ifndef TROUPE_PROTOCOL_SEND_H
#define TROUPE_PROTOCOL_SEND_H

#include <troupe/protocol.h>

#include "base/view.h"

/* An error frame about a key, for a protocol with an error key. ETOOBIG, ENOMEM, and the errors of
 * troupe_session_send. */
troupe_err_t trp_send_error(troupe_actor_t *self, const troupe_protocol_t *protocol, uint32_t code,
                            trp_view_t about, trp_view_t text);

#endif
