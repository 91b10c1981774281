/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The state common to listeners and connectors, so that a session need not know which one created it.
 *
 * Thread rule: immutable once sessions exist, except for the atomics. */

#ifndef TROUPE_GATEWAY_SESSION_ORIGIN_H
#define TROUPE_GATEWAY_SESSION_ORIGIN_H

#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/gateway.h>

#include "base/counter.h"
#include "base/token_bucket.h"
#include "gateway/drain_gate.h"
#include "gateway/framing/framer.h"
#include "gateway/session/mailbox_watermark.h"
#include "gateway/session/timeouts.h"

typedef struct trp_session_origin trp_session_origin_t;
typedef struct trp_gateway_session trp_gateway_session_t;

/* The behavior, timeouts and limits of sessions. */
typedef struct trp_session_rules {
    const troupe_behavior_t *behavior;
    uint32_t args_size;
    unsigned char args[TROUPE_SESSION_ARGS_SIZE_MAX];
    troupe_transport_t transport;
    troupe_framing_t framing;
    size_t send_size_max;
    bool has_tls;
    const char *tls_greeting; /* Borrowed; NULL: none. */
    uint32_t handshake_ms;
    uint32_t mail_len_max; /* 0: the actor module's default, also for the next field. */
    size_t mail_size_max;
    trp_mail_mark_t mail;           /* Reading pauses at this mark. */
    uint32_t socket_buffer_size;    /* 0: not configured. */
    trp_timeouts_limits_t timeouts; /* Datagrams use only the idle and heartbeat times. */
    uint32_t stall_ms;
    uint32_t keepalive_ms; /* Less than stall_ms, or TROUPE_KEEPALIVE_NEVER. */
    troupe_slow_client_t slow_client;
    uint32_t half_closed_ms;   /* 0: a client's half-close ends the session. */
    trp_token_bucket_t frames; /* The rate limit for a client's frames. */
    uint32_t heartbeat_size;
    unsigned char heartbeat[TROUPE_HEARTBEAT_SIZE_MAX];
    troupe_websocket_options_t websocket; /* With defaults filled in. */
} trp_session_rules_t;

/* EINVAL: `ret_text` says what is wrong. */
troupe_err_t trp_session_rules_init(const troupe_session_options_t *options, trp_session_rules_t *ret_rules,
                                    const char **ret_text);

/* As troupe_datagram_drops_t. */
typedef struct trp_gateway_drops {
    _Atomic uint64_t busy;
    _Atomic uint64_t bad;
    _Atomic uint64_t unsent;
    _Atomic uint64_t truncated;
    _Atomic uint64_t overrun;
    _Atomic uint64_t hasty;
    _Atomic uint64_t unconfirmed;
} trp_gateway_drops_t;

/* Any thread. */
void trp_gateway_drops_get(const trp_gateway_drops_t *drops, troupe_datagram_drops_t *ret_drops);

typedef struct trp_session_origin_ops {
    /* The parent for a session's actor; NULL if it has ended. On the session's dispatcher. */
    troupe_actor_t *(*parent)(trp_session_origin_t *source, trp_dispatcher_t *d);
    /* Puts TLS between the session and its socket. EOVERLOAD. */
    troupe_err_t (*encrypt)(trp_session_origin_t *source, trp_gateway_session_t *session);
    /* Listeners only: takes the client's address from a trusted proxy's request. */
    void (*identify)(trp_session_origin_t *source, trp_gateway_session_t *session,
                     const troupe_http_request_t *request);
    /* Listeners only: returns 0 to allow a valid upgrade request, or an HTTP status to refuse it. */
    uint32_t (*admit)(trp_session_origin_t *source, trp_gateway_session_t *session);
    /* Listeners only: aborts the session if its certificate is no longer accepted. */
    void (*verify)(trp_session_origin_t *source, trp_gateway_session_t *session);
    /* The handshake failed before an actor existed. May be NULL. */
    void (*failed)(trp_session_origin_t *source, trp_gateway_session_t *session, const char *text);
    /* The session's actor has started. May be NULL. */
    void (*opened)(trp_session_origin_t *source, trp_gateway_session_t *session);
    /* The session's actor has ended. May be NULL. */
    void (*ended)(trp_session_origin_t *source, const trp_gateway_session_t *session);
    /* The connection is closed, and the session is about to be freed. */
    void (*left)(trp_session_origin_t *source, trp_gateway_session_t *session);
    /* Called when the last reference is dropped. */
    void (*free)(trp_session_origin_t *source);
} trp_session_origin_ops_t;

/* Totals of sessions that have ended; as troupe_traffic_t. */
typedef struct trp_session_origin_past {
    _Atomic uint64_t frames_in;
    _Atomic uint64_t frames_out;
    _Atomic uint64_t frames_refused;
    _Atomic uint64_t bytes_in;
    _Atomic uint64_t bytes_out;
    _Atomic uint64_t written;
    _Atomic uint64_t unsent[TROUPE_UNSENT_LEN];
    _Atomic uint64_t ended[TROUPE_SESSION_ENDS];
} trp_session_origin_past_t;

struct trp_session_origin {
    _Atomic uint32_t refs;
    _Atomic bool is_draining; /* See drain.h. */
    _Atomic bool is_late;     /* Half of the drain's time has passed. */
    _Atomic bool is_cut;      /* The drain's deadline has passed. */
    _Atomic bool is_closed;   /* The listener's or connector's actor has ended. */
    trp_drain_gate_t *drain_gate;
    const trp_session_origin_ops_t *ops;
    trp_session_rules_t rules;
    trp_framer_t framer;
    const char *host;                         /* A connector's server; NULL for a listener. */
    char address[TROUPE_CLIENT_ADDRESS_SIZE]; /* For display. A listener's has the bound port. */
    _Atomic uint64_t connections;             /* Currently open. */
    _Atomic uint64_t refused;
    _Atomic uint64_t handshakes_failed;
    _Atomic uint64_t cut; /* Sessions that a drain ended before they had finished. */
    _Atomic uint64_t refused_full;
    _Atomic uint64_t refused_memory;
    _Atomic uint64_t crowded; /* As in troupe_listener_info_t. */
    trp_session_origin_past_t past;
    _Atomic uint64_t handshakes_delayed;
};

/* Starts with one reference. The rules must be valid. */
void trp_session_origin_init(trp_session_origin_t *source, trp_drain_gate_t *drain_gate,
                             const trp_session_origin_ops_t *ops, const trp_session_rules_t *rules);
static inline trp_session_origin_t *trp_session_origin_ref(trp_session_origin_t *source)
{
    atomic_fetch_add_explicit(&source->refs, 1, memory_order_relaxed);
    return source;
}
/* Any thread. */
void trp_session_origin_unref(trp_session_origin_t *source);

/* Whether a connection fits the origin's and the gateway's limits. `is_counted`: the counts already include it. Any
 * thread. */
bool trp_session_origin_has_space(const trp_session_origin_t *source, uint32_t connections_max, bool is_counted);
/* Count a connection in and out. Any thread. */
void trp_session_origin_enter(trp_session_origin_t *source);
void trp_session_origin_leave(trp_session_origin_t *source);

/* Adds an ending session's traffic to the totals. */
void trp_session_origin_add_totals(trp_session_origin_t *source, const troupe_traffic_t *traffic,
                                   troupe_session_end_t end);
/* Reads the totals of ended sessions. */
void trp_session_origin_get_totals(const trp_session_origin_t *source, troupe_traffic_t *ret_traffic);

/* Records that the origin's actor has ended, and wakes draining threads. */
void trp_session_origin_close(trp_session_origin_t *source);

/* Whether a handshake runs before a session has an actor: see listener/handshake.h. */
static inline bool trp_session_origin_has_handshake(const trp_session_origin_t *source)
{
    return source->rules.has_tls || source->framer.opcode != 0;
}

static inline bool trp_session_origin_is_draining(const trp_session_origin_t *source)
{
    /* Sequentially consistent: see trp_session_origin_leave. */
    return atomic_load_explicit(&source->is_draining, memory_order_seq_cst) ||
           atomic_load_explicit(&source->drain_gate->is_closed, memory_order_seq_cst);
}

/* Counts a refusal for the listener monitor if it was due to lack of memory. */
static inline void trp_session_origin_note_refusal(trp_session_origin_t *source, troupe_err_t error)
{
    if (error == TROUPE_EOVERLOAD || error == TROUPE_ENOMEM) {
        trp_counter_add_shared(&source->refused_memory, 1);
    }
}

#endif
