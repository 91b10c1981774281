/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The log record `client.disconnected`, which says why a listener has closed a connection.
 *
 * A dispatcher writes one record a second for each kind of reason, and counts the others. At debug level it writes
 * all, and also those of connections that ended normally.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_GATEWAY_STATS_DISCONNECT_LOG_H
#define TROUPE_GATEWAY_STATS_DISCONNECT_LOG_H

#include "net/gateway/session/session.h"

/* A client is turned away before it has an actor. */
void trp_disconnect_log_refusal(trp_gateway_shard_t *shard, const trp_session_origin_t *source,
                                const struct sockaddr *client, const char *text);

/* The session's actor has ended. */
void trp_disconnect_log_end(const trp_gateway_session_t *session);

#endif
