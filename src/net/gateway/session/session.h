/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A session: a connection and its actor.
 *
 *     handshake, if encrypted: no actor yet
 *       v
 *     open ----------> closing ---------> lingering ---> gone
 *       |  actor ends     |  all is sent      |  the client closes, or a deadline passes
 *       |                 +-------------------+---> gone     the connection is broken
 *       +-- the client ends, breaks off, errs: the actor is poisoned, and ends
 *
 * It may outlive its actor, never the other way round: the actor's cell holds a pointer to it.
 * Thread rule: the dispatcher of its shard. */

#ifndef TROUPE_GATEWAY_SESSION_SESSION_H
#define TROUPE_GATEWAY_SESSION_SESSION_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/socket.h>

#include <troupe/session.h>
#include <troupe/traffic.h>

#include "actor/api/dispatcher.h"
#include "base/list.h"
#include "base/token_bucket.h"
#include "net/gateway/framing/framer.h"
#include "net/gateway/output/conflation.h"
#include "net/gateway/output/output.h"
#include "net/gateway/session/attributes.h"
#include "net/gateway/session/input.h"
#include "net/gateway/session/timeouts.h"
#include "net/gateway/session/transport.h"
#include "net/gateway/sockaddr.h"
#include "net/gateway/udp/session_state.h"

typedef struct trp_gateway_shard trp_gateway_shard_t;
typedef struct trp_session_origin trp_session_origin_t;
typedef struct trp_tls trp_tls_t;
typedef struct trp_membership trp_membership_t;

/* Callbacks to the audiences that the session has joined. */
typedef struct trp_company {
    void (*settle)(trp_gateway_session_t *session); /* The actor is about to send. */
    void (*sent)(trp_gateway_session_t *session);   /* The kernel has taken what it takes now. */
    void (*ended)(trp_gateway_session_t *session);  /* The actor has ended. */
} trp_company_t;

struct trp_gateway_session {
    trp_poll_t poll;
    const trp_transport_t *transport;
    trp_tls_t *tls;       /* NULL without TLS. */
    troupe_actor_t *cell; /* NULL: its actor has ended. */
    uint64_t actor;       /* Stays set after the actor ends. */
    trp_gateway_shard_t *shard;
    trp_session_origin_t *source; /* Reference. */
    uint8_t events;               /* Polled events; 0: not in the epoll set. */
    bool is_handshaking;          /* Its handshake is on; it has no actor yet. */
    bool wants_out;               /* The transport waits until it can write. */
    bool is_paused;               /* Enough mail waits in the mailbox. */
    bool is_held;                 /* The actor wants no more for now: it stays paused. */
    bool is_owing;                /* The actor has answers to give, which a drain waits for. */
    bool has_failed;              /* The actor has ended by a failure. */
    bool is_ended;                /* Nothing is read for the actor any more. */
    bool is_half_closed;          /* The client has ended its side, and the actor goes on. */
    bool is_mute;                 /* Nothing more is taken from the actor. */
    bool is_counted : 1;          /* In a listener's address limit. */
    bool is_upgrade_counted : 1;  /* In its limit for WebSockets. */
    bool is_forwarded : 1;        /* `client` is from X-Forwarded-For. */
    bool had_backlog : 1;         /* Output waited before the last heartbeat. */
    bool is_duplex : 1;           /* Its frames overtake the mailbox: see trp_reader_overtake. */
    bool is_broken;               /* Nothing can be sent any more. */
    bool is_shut;                 /* The client was told that all was sent. */
    bool is_leaving;              /* drain.c ends it, in order, */
    bool is_read_out;             /* and has read what its client had sent by then. */
    uint8_t ahead;            /* Paused below the mark, for so many turns of the actor at most. */
    uint16_t starved;         /* Times in a row that there was no memory for what it reads. */
    uint8_t slow_client_rank; /* 0: none. */
    uint8_t discarded_for;    /* The reason; a troupe_unsent_t. */
    troupe_session_end_t end;
    trp_framer_state_t framing;
    trp_output_queue_t output;
    trp_conflation_t *conflation;  /* Waits aside; NULL: nothing does. */
    const trp_company_t *company;  /* NULL: none. */
    trp_membership_t *memberships; /* In audiences: its company. */
    trp_attribute_value_t *attributes;
    trp_node_link_t link; /* In the shard's list of all. */
    union {
        struct { /* Streams only. */
            trp_input_t input;
            uint32_t metered_size;       /* Bytes at its front that `frame_rate` has counted. */
            uint32_t taken_at_beat;      /* Bytes that the client had at the heartbeat; wraps. */
            trp_node_link_t dirty_link;  /* Has output that nobody flushes yet. */
            trp_node_link_t resume_link; /* Has input to be looked at without an event. */
            trp_node_link_t
                slow_client_link; /* The kernel does not take all: see output/slow_clients.h. */
            uint64_t alarm_ns; /* When `deadline` fires while there is an actor; TRP_CLOCK_NEVER. */
            /* Nothing is read until then; TRP_CLOCK_NEVER: that has another reason. */
            uint64_t resume_ns;
            trp_timeouts_t timeouts;
        };
        trp_peer_facts_t peer; /* Datagrams only. */
    };
    trp_alarm_t deadline; /* For the handshake, timeouts, flushing and lingering. */
    uint64_t since_ns;    /* When it was opened. */
    uint64_t leave; /* Leaving: the bytes up to which it reads; then how long mail is waited for. */
    trp_token_bucket_fill_t frame_rate; /* Used if frames are rate-limited. */
    uint64_t frames_in;
    uint64_t frames_out;
    uint64_t frames_refused;
    uint64_t frames_overtaken;
    uint64_t frames_replaced;
    uint64_t frames_discarded; /* Frames still queued when sending became impossible. */
    uint64_t bytes_in;
    uint64_t bytes_out;
    socklen_t client_size;
    trp_gateway_address_t client;
};

/* A connection that was taken. */
typedef struct trp_gateway_client {
    int fd;
    socklen_t size;
    struct sockaddr_storage address;
} trp_gateway_client_t;

/* Makes a session of a connection, without an actor. EOVERLOAD: no memory. */
troupe_err_t trp_gateway_session_open(trp_gateway_shard_t *shard, trp_session_origin_t *source,
                                      const trp_gateway_client_t *client,
                                      trp_gateway_session_t **ret_session);
/* Makes its actor, as a child of `acceptor`, and reads. A NULL behavior selects the source's. */
troupe_err_t trp_gateway_session_start(trp_gateway_session_t *session, troupe_actor_t *acceptor,
                                       const troupe_behavior_t *behavior);
/* Ends one that has not started, in order: what the transport has said may still be read. */
void trp_gateway_session_dismiss(trp_gateway_session_t *session);
/* Frees one that has not started; the descriptor is the caller's again. */
void trp_gateway_session_forget(trp_gateway_session_t *session);

/* Spawns the session's actor as a child of `acceptor`. */
troupe_err_t trp_gateway_session_spawn(trp_gateway_session_t *session, troupe_actor_t *acceptor,
                                       const troupe_behavior_t *behavior);

/* The connection takes no more from the client, for that reason: the actor ends after its mail. */
void trp_gateway_session_end(trp_gateway_session_t *session, troupe_session_end_t end);
/* Nothing can be sent any more. */
void trp_gateway_session_break(trp_gateway_session_t *session);
/* The actor has nothing more to say: the client is told so once all has left. */
void trp_gateway_session_shut(trp_gateway_session_t *session);
/* Discards the queued output. */
void trp_gateway_session_discard(trp_gateway_session_t *session, troupe_unsent_t reason);
/* Nothing can be sent any more, as the client does not read; it goes on with ending when its output is flushed next. */
void trp_gateway_session_send_away(trp_gateway_session_t *session);
/* Goes on with closing when the actor has ended; the session may be gone then. */
void trp_gateway_session_finish(trp_gateway_session_t *session);
/* Closes the connection at once. Its actor has ended. */
void trp_gateway_session_free(trp_gateway_session_t *session);

/* Record a read with and without data: see timeouts.h. */
void trp_gateway_session_heard(trp_gateway_session_t *session, bool has_frame, bool is_partial);
void trp_gateway_session_note(trp_gateway_session_t *session, bool is_partial);
/* Pause reading for `wait_ns`, and resume it. */
void trp_gateway_session_rest(trp_gateway_session_t *session, uint64_t wait_ns);
void trp_gateway_session_resume(trp_gateway_session_t *session);

/* The same for as long as the actor likes. What is in its mailbox, or its activation, still comes. */
void trp_gateway_session_hold(trp_gateway_session_t *session, bool is_held);

/* Bytes that wait for the client. */
static inline size_t trp_gateway_session_waiting(const trp_gateway_session_t *session)
{
    return session->output.size + (session->conflation == NULL ? 0 : session->conflation->size);
}
/* Whether the client had not taken all of what it was sent when it was asked last. */
static inline bool trp_gateway_session_lags(const trp_gateway_session_t *session)
{
    return session->slow_client_rank > 0;
}
/* Puts it among the slow clients, or takes it out, by what waits for it. */
void trp_gateway_session_lag(trp_gateway_session_t *session);
/* Statistics. The last function requires an actor, and omits the address text. */
troupe_traffic_t trp_gateway_session_traffic(const trp_gateway_session_t *session);
troupe_datagram_drops_t trp_gateway_session_drops(const trp_gateway_session_t *session);
troupe_session_info_t trp_gateway_session_info(const trp_gateway_session_t *session);

/* Brings what the dispatcher waits for in line with the session's state. */
void trp_gateway_session_watch(trp_gateway_session_t *session);
/* NULL if `self` is not a session's actor. */
trp_gateway_session_t *trp_gateway_session_of(const troupe_actor_t *self);

/* ---- hooks of the actor module ----------------------------------------------------------------- */

void trp_gateway_session_on_ended(trp_dispatcher_t *d, void *attachment);

#endif
