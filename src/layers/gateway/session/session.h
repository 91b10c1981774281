/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A session: a connection and its actor.
 *
 * Its life cycle is in state.h. EOF, a reset or a bad frame poisons the actor, which then ends.
 *
 * A session may outlive its actor, never the other way round: the actor's cell holds a pointer to it.
 * Thread rule: the dispatcher of its shard. */

#ifndef TROUPE_GATEWAY_SESSION_SESSION_H
#define TROUPE_GATEWAY_SESSION_SESSION_H

#include <stdint.h>
#include <sys/socket.h>

#include <troupe/gateway.h>

#include "actor/api/dispatcher.h"
#include "base/list.h"
#include "base/token_bucket.h"
#include "gateway/framing/framer.h"
#include "gateway/output/conflation.h"
#include "gateway/output/output.h"
#include "gateway/session/attributes.h"
#include "gateway/session/input.h"
#include "gateway/session/state.h"
#include "gateway/session/timeouts.h"
#include "gateway/session/transport.h"
#include "gateway/sockaddr.h"
#include "gateway/udp/session_state.h"

typedef struct trp_gateway_shard trp_gateway_shard_t;
typedef struct trp_session_origin trp_session_origin_t;
typedef struct trp_tls trp_tls_t;
typedef struct trp_membership trp_membership_t;

/* Lets audiences and the NATS server order and pace the output of a session. */
typedef struct trp_output_hooks {
    void (*settle)(trp_gateway_session_t *session); /* The actor is about to send. */
    void (*sent)(trp_gateway_session_t *session);   /* Output was written. */
    void (*ended)(trp_gateway_session_t *session);  /* The actor has ended. */
} trp_output_hooks_t;

struct trp_gateway_session {
    trp_poll_t poll;
    const trp_transport_t *transport;
    trp_tls_t *tls;       /* NULL without TLS. */
    troupe_actor_t *cell; /* NULL: its actor has ended. */
    uint64_t actor;       /* Stays set after the actor ends. */
    trp_gateway_shard_t *shard;
    trp_session_origin_t *source; /* Reference. */
    trp_session_state_t state;
    uint8_t events;              /* Polled events; 0: not in the epoll set. */
    bool wants_out;              /* The transport waits until it can write. */
    bool is_paused;              /* Reading is paused. */
    bool is_held;                /* The actor has paused reading: see trp_gateway_session_hold. */
    uint8_t throttles;           /* See trp_gateway_session_throttle. */
    bool is_owing : 1;           /* The actor owes replies, which a drain waits for. */
    bool has_failed : 1;         /* The actor has ended by a failure. */
    bool is_counted : 1;         /* In a listener's address limit. */
    bool is_upgrade_counted : 1; /* In its limit for WebSockets. */
    bool is_forwarded : 1;       /* `client` is from X-Forwarded-For. */
    bool had_backlog : 1;        /* Output waited before the last heartbeat. */
    bool is_duplex : 1;          /* Its frames overtake the mailbox: see trp_reader_overtake. */
    bool must_verify : 1;        /* See trp_gateway_session_verify_at. */
    bool tells_drain : 1;        /* The actor tells its client which frames a drain has left unread. */
    uint8_t ahead;               /* The most actor turns left of a pause below the mark. */
    uint16_t starved;            /* Consecutive allocation failures for input. */
    uint8_t slow_client_rank;    /* 0: none. */
    uint8_t discarded_for;       /* The troupe_unsent_t of `frames_discarded`. */
    troupe_session_end_t end;
    trp_framer_state_t framing;
    trp_output_queue_t output;
    trp_conflation_t *conflation;           /* NULL if empty. */
    const trp_output_hooks_t *output_hooks; /* May be NULL. */
    trp_membership_t *memberships;
    trp_attribute_value_t *attributes;
    trp_list_link_t link; /* In a list of the shard or the UDP socket. */
    union {
        struct { /* Streams only. */
            trp_input_t input;
            uint32_t metered_size; /* Leading bytes of `input` that have their tokens. */
            union {
                uint32_t taken_at_beat;   /* Bytes sent before the last heartbeat; wraps. */
                uint32_t frames_at_check; /* Broken: `frames_in` at the last check; wraps. */
                uint32_t left_at_check;   /* Closing: unsent bytes at the last check; wraps. */
            };
            trp_list_link_t dirty_link;       /* Linked while a flush is scheduled. */
            trp_list_link_t resume_link;      /* Linked while a read is scheduled. */
            trp_list_link_t slow_client_link; /* See output/slow_clients.h. */
            uint64_t alarm_ns;                /* When the timeout alarm fires, or TRP_CLOCK_NEVER. */
            /* The end of a timed pause in reading, or TRP_CLOCK_NEVER. */
            uint64_t resume_ns;
            trp_timeouts_t timeouts;
        };
        trp_udp_session_state_t peer; /* Datagrams only. */
    };
    trp_alarm_t deadline; /* For the handshake, timeouts, flushing and lingering. */
    uint64_t since_ns;    /* When it was opened. */
    uint64_t drain_limit; /* Draining: first the `bytes_in` to read up to, then the deadline for mail. */
    union {
        trp_token_bucket_fill_t frame_rate; /* Used if frames are rate-limited. */
        uint64_t close_by_ns;               /* Closing: the total deadline; 0: not set yet. */
    };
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

/* An established connection. */
typedef struct trp_gateway_client {
    int fd;
    socklen_t size;
    struct sockaddr_storage address;
} trp_gateway_client_t;

/* Makes a session of a connection, without an actor. EOVERLOAD: no memory. */
troupe_err_t trp_gateway_session_open(trp_gateway_shard_t *shard, trp_session_origin_t *source,
                                      const trp_gateway_client_t *client, trp_gateway_session_t **ret_session);
/* Spawns the actor as a child of `acceptor`, and starts reading. A NULL behavior selects the origin's. */
troupe_err_t trp_gateway_session_start(trp_gateway_session_t *session, troupe_actor_t *acceptor,
                                       const troupe_behavior_t *behavior);
/* Gracefully closes a session that has no actor, so that the client can read pending output. */
void trp_gateway_session_dismiss(trp_gateway_session_t *session);
/* Frees a session that has no actor, and leaves the descriptor to the caller. */
void trp_gateway_session_forget(trp_gateway_session_t *session);

/* Spawns the session's actor as a child of `acceptor`. */
troupe_err_t trp_gateway_session_spawn(trp_gateway_session_t *session, troupe_actor_t *acceptor,
                                       const troupe_behavior_t *behavior);

/* Stops reading and records the reason. The actor ends after its queued mail. */
void trp_gateway_session_end(trp_gateway_session_t *session, troupe_session_end_t end);
/* Kills the actor, whatever mail waits, and discards the output. The session has an actor, and is not freed here. */
void trp_gateway_session_abort(trp_gateway_session_t *session, troupe_session_end_t end);
/* Has the origin verify the client again, at that time or earlier. The session is a stream, and has an actor. */
void trp_gateway_session_verify_at(trp_gateway_session_t *session, uint64_t due_ns);
/* Marks the connection as broken, discards its output, and ends the actor. */
void trp_gateway_session_break(trp_gateway_session_t *session);
/* The same after a failed write, but the actor first gets the input that has arrived. */
void trp_gateway_session_break_output(trp_gateway_session_t *session);
/* Refuses further sends, and half-closes once the output is empty. */
void trp_gateway_session_shut(trp_gateway_session_t *session);
/* Discards the queued output. */
void trp_gateway_session_discard(trp_gateway_session_t *session, troupe_unsent_t reason);
/* Disconnects a slow client. The close continues at the next flush. */
void trp_gateway_session_evict(trp_gateway_session_t *session);
/* Continues closing after the actor has ended. May free the session. */
void trp_gateway_session_finish(trp_gateway_session_t *session);
/* Closes the connection at once. Its actor has ended. */
void trp_gateway_session_free(trp_gateway_session_t *session);

/* Record a read with and without data: see timeouts.h. */
void trp_gateway_session_heard(trp_gateway_session_t *session, bool has_frame, bool is_partial);
void trp_gateway_session_note(trp_gateway_session_t *session, bool is_partial);
/* Pause reading for `wait_ns`, and resume it. */
void trp_gateway_session_pause(trp_gateway_session_t *session, uint64_t wait_ns);
void trp_gateway_session_resume(trp_gateway_session_t *session);

/* Pauses or resumes reading for the actor. Frames in the mailbox or the current activation are still delivered. */
void trp_gateway_session_hold(trp_gateway_session_t *session, bool is_held);

/* The same for queues that the actor has filled. Reading resumes when each has called this again with false. It does
 * nothing for datagrams. */
void trp_gateway_session_throttle(trp_gateway_session_t *session, bool is_full);

/* Bytes that wait for the client. */
static inline size_t trp_gateway_session_waiting(const trp_gateway_session_t *session)
{
    if (session->conflation == nullptr) {
        return session->output.size;
    }
    return session->output.size + session->conflation->size;
}
/* Whether the last write left output queued. */
static inline bool trp_gateway_session_lags(const trp_gateway_session_t *session)
{
    return session->slow_client_rank > 0;
}
/* Updates the session's rank among the slow clients. */
void trp_gateway_session_lag(trp_gateway_session_t *session);
/* Statistics. The last function requires an actor, and omits the address text. */
troupe_traffic_t trp_gateway_session_traffic(const trp_gateway_session_t *session);
troupe_datagram_drops_t trp_gateway_session_drops(const trp_gateway_session_t *session);
troupe_session_info_t trp_gateway_session_info(const trp_gateway_session_t *session);

/* Updates the polled events to match the session's state. */
void trp_gateway_session_watch(trp_gateway_session_t *session);
/* NULL if `self` is not a session's actor. */
trp_gateway_session_t *trp_gateway_session_of(const troupe_actor_t *self);

/* ---- hooks of the actor module --------------------------------------------------------------- */

void trp_gateway_session_on_ended(trp_dispatcher_t *d, void *attachment);
void trp_gateway_session_on_overrun(void *attachment);
void trp_gateway_session_on_poisoned(void *attachment);

#endif
