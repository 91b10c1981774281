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

#include <sys/socket.h>

#include <troupe/gateway.h>

#include "actor/api/dispatcher.h"
#include "base/token_bucket.h"
#include "gateway/session_origin.h"

typedef struct trp_disconnect_log {
    const trp_dispatcher_t *d;
    trp_log_limit_t limits[TROUPE_SESSION_ENDS];
} trp_disconnect_log_t;

typedef struct trp_disconnect {
    const struct sockaddr *client;
    troupe_session_end_t end;
    bool has_failed;     /* The session's actor. */
    uint32_t close_code; /* WebSocket only; 0: none. */
    troupe_text_t close_reason;
} trp_disconnect_t;

/* Logs a client that was refused. */
void trp_disconnect_log_refusal(trp_disconnect_log_t *log, const trp_session_origin_t *source,
                                const struct sockaddr *client, const char *text);

/* A session's actor has ended. */
void trp_disconnect_log_end(trp_disconnect_log_t *log, const trp_session_origin_t *source,
                            const trp_disconnect_t *ended);

/* ---- failure events -------------------------------------------------------------------------- */

/* Raises events for single failed handshakes and connection attempts; listener_monitor.h reports totals. Each kind
 * has its own rate limit, so that a flood of one does not hide another. Thread rule: the owner dispatcher. */

/* The rate limit for one kind. Starts zeroed. */
typedef struct trp_failure_events {
    trp_token_bucket_fill_t fill;
    uint64_t unreported; /* Suppressed since the last event. */
} trp_failure_events_t;

typedef struct trp_failure_events_item {
    troupe_gateway_news_t kind;
    uint64_t who;      /* The affected actor. */
    const char *other; /* The address of the other side, */
    const char *text;  /* and what is wrong. */
} trp_failure_events_item_t;

/* Raises the event, or counts it if over the limit. A NULL `limit` means no limit. */
void trp_failure_events_raise(trp_failure_events_t *limit, trp_dispatcher_t *d, const trp_failure_events_item_t *item);

#endif
