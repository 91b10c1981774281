/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Paces the one-way calls that a gateway or hub session makes for its client. While the session's window
 * (call_window.h) is closed, the session is parked, and so its client is not read.
 *
 * A parked actor takes no replies, so a probe is sent from a slot of the pending table.
 *
 * Thread rule: the session's dispatcher. */

#ifndef TROUPE_RPC_CLIENT_SESSION_WINDOW_H
#define TROUPE_RPC_CLIENT_SESSION_WINDOW_H

#include "rpc/client/proxy.h"

/* Counts a call that the session has just sent. In its callback. */
void trp_session_window_on_call(const troupe_actor_t *self, const trp_rpc_request_t *outgoing);
void trp_session_windows_fini(trp_rpc_shard_t *shard);

#endif
