/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Looking at gateways from outside: what goes through them, and what is worth telling. See also
 * troupe_listener_get, which asks nobody. Since 0.1. */

#ifndef TROUPE_TRAFFIC_H
#define TROUPE_TRAFFIC_H

#include <troupe/events.h>
#include <troupe/gateway.h>

TROUPE_BEGIN_DECLS

/* What the sessions of a listener have received and sent, those that have ended included. (A connector has
 * one session at a time, which can look itself: troupe_session_get.) */
typedef struct troupe_traffic {
    size_t size;       /* sizeof(troupe_traffic_t), set by the caller */
    uint64_t sessions; /* Now. */
    uint64_t frames_in;
    uint64_t frames_out;
    uint64_t frames_refused;
    uint64_t bytes_in;
    uint64_t bytes_out;
    uint64_t waiting_size;     /* Bytes that wait for clients now. */
    troupe_frames_sent_t sent; /* What became of `frames_out`. */
} troupe_traffic_t;

/* Asks each dispatcher, as troupe_node_stats does, whose errors it has; ENOENT: there is no such listener. Sessions that end
 * meanwhile are in the next look. Any thread but a dispatcher's. */
TROUPE_API troupe_err_t troupe_listener_count(troupe_node_t *node, troupe_ref_t listener,
                                              uint32_t timeout_ms, troupe_traffic_t *ret_traffic);

/* One of a listener's sessions: an actor, to be told, poisoned or killed as any other. `info` is the caller's for the
 * call. Returns whether to go on. */
typedef bool (*troupe_session_visit_fn)(troupe_ref_t session, const troupe_session_info_t *info,
                                        void *context);

/* Visits the sessions that a listener has now, in no order; who comes meanwhile may be missing, and who is there may have
 * gone when it is visited. Asks each dispatcher, and then calls `visit` on the calling thread, where it may do all
 * that the thread may. Takes 400 bytes a session for as long. Errors and threads as of troupe_listener_count. */
TROUPE_API troupe_err_t troupe_sessions_visit(troupe_node_t *node, troupe_ref_t listener,
                                              uint32_t timeout_ms, troupe_session_visit_fn visit,
                                              void *context);

/* TROUPE_EVENT_GATEWAY: the event's `reason`; its target is the listener or the connector. Those with a count are
 * told of within a second of the first, and, with TROUPE_NEWS_OVER, when there were none for 10 s: then `count` is
 * that of all. So there are as few events as there are episodes, however many clients cause them.
 *
 * The last three are single failures, told at once. The event's text has the address of the other side and the reason,
 * "192.0.2.1:4711: certificate has expired". A dispatcher tells of 10 of a kind in a second: `count` is 1, and
 * one more for each before it that was not told of. */
typedef enum troupe_gateway_news {
    TROUPE_NEWS_OPENED = 1, /* It listens. */
    TROUPE_NEWS_DRAINING,
    TROUPE_NEWS_CLOSED,
    TROUPE_NEWS_FULL,         /* Clients refused: connections_max, of the listener or the node. */
    TROUPE_NEWS_ADDRESS_FULL, /* Clients refused: connections_per_address_max. */
    TROUPE_NEWS_OVERLOAD,     /* Clients refused or sent away for want of memory. */
    TROUPE_NEWS_HANDSHAKES,   /* Of TLS, that failed. */
    TROUPE_NEWS_SLOW,         /* Clients sent away as they did not read. */
    TROUPE_NEWS_HANDSHAKE_FAILED, /* Of TLS, with this client. */
    TROUPE_NEWS_CONNECT_FAILED, /* A connector's attempt, or its session ended soon. It tries again. */
    TROUPE_NEWS_GAVE_UP,        /* A connector, after `attempts_max`. Each is told of. */
    TROUPE_NEWS_OVER = 0x100,
} troupe_gateway_news_t;

TROUPE_END_DECLS

#endif
