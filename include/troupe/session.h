/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sessions: connections that are actors, on the dispatcher that owns the socket. Listeners accept them
 * (<troupe/gateway.h>), connectors make them (<troupe/client.h>); what a session is, and can do, is the same
 * for both. "The client" is whoever is at the other end.
 *
 * What a client sends is cut into frames (<troupe/framing.h>). Each frame is a message of the type
 * TROUPE_TYPE_BYTES without a sender, with `is_frame`, which no other message has, taken by the session's
 * `receive` in the order of the stream, together with the messages that any actor of any node tells the
 * session by its reference. Reading pauses while more than 1,024 messages or 1 MiB wait in the session's
 * mailbox, or half of what it has room for, so that TCP slows the client down and nothing is dropped.
 *
 * With TROUPE_TRANSPORT_DATAGRAM it is UDP. Each datagram is a frame (a size of 0 is one, too), and each frame
 * that is sent a datagram of at most 65,507 bytes. With another framing than NONE a datagram holds one or more
 * whole frames; one that is cut off at the end is dropped and counted. A client does not say that it goes: its
 * session ends when nothing has come from it for `idle_ms` (up to 1/16 more). Nothing can slow a client down,
 * so what comes beyond those marks is dropped and counted.
 *
 * The functions that take `self` must be called in the session actor's own callbacks, and return
 * TROUPE_ETHREAD anywhere else. Since 0.1. */

#ifndef TROUPE_SESSION_H
#define TROUPE_SESSION_H

#include <troupe/actor.h>
#include <troupe/framing.h>
#include <troupe/tls.h>

TROUPE_BEGIN_DECLS

#define TROUPE_SESSION_ARGS_SIZE_MAX 256 /* Bytes of the args of their init. */
#define TROUPE_CLIENT_ADDRESS_SIZE 112   /* Room for any address in text, with its zero. */

typedef enum troupe_transport {
    TROUPE_TRANSPORT_STREAM = 0, /* TCP, or a unix socket. */
    TROUPE_TRANSPORT_DATAGRAM,   /* UDP; see above. */
} troupe_transport_t;

#define TROUPE_FRAME_FOREVER UINT32_MAX   /* A `frame_ms`, or `first_frame_ms`. */
#define TROUPE_IDLE_FOREVER UINT32_MAX    /* An `idle_ms`. */
#define TROUPE_KEEPALIVE_NEVER UINT32_MAX /* A `keepalive_ms`. */

/* What becomes of a client that does not read what it is sent: more than `send_size_max` waits for it. */
typedef enum troupe_slow_client {
    TROUPE_SLOW_CLIENT_REFUSE = 0, /* troupe_session_send refuses: the actor decides. */
    /* That, and its session ends, with what waits thrown away. STREAM: datagrams wait for this machine's
     * socket, and no client is to blame. */
    TROUPE_SLOW_CLIENT_CLOSE,
    /* Room is made: of what waits, the oldest frames are dropped, an eighth of it or 16 KiB at a time, of
     * datagrams as few as will do. Never refuses for want of room. */
    TROUPE_SLOW_CLIENT_DROP_OLDEST,
} troupe_slow_client_t;

#define TROUPE_HEARTBEAT_SIZE_MAX 64

/* A frame that asks a silent client whether it is still there, for protocols that have one.
 * STREAM: if the frame waits behind other output, a client that takes some of that output has answered.
 *
 * DATAGRAM: it is sent when nothing has come, or nothing was sent, for `after_ms` (or half of it), and again as
 * long as that is so, as it may get lost. So the other side's `idle_ms` is not over, and what lies between (NAT,
 * firewalls: 30 s are enough for most) lets both through. An empty body is a datagram, too. */
typedef struct troupe_heartbeat {
    uint32_t after_ms; /* Sent when nothing has come for so long; 0: never. */
    uint32_t
        answer_ms; /* Then anything has to come within this time; 0: the same; DATAGRAM: any time. */
    const void *body; /* Of the frame; copied. */
    size_t size;      /* TROUPE_HEARTBEAT_SIZE_MAX at most. */
} troupe_heartbeat_t;

/* What each session of a listener or a connector is, and how much and for how long it bears with its client.
 * What is said to be of STREAM must be left alone with DATAGRAM. */
typedef struct troupe_session_options {
    size_t size; /* sizeof(troupe_session_options_t) */
    const troupe_behavior_t *behavior;
    const void *args; /* Given to each session's init; copied. */
    size_t args_size; /* TROUPE_SESSION_ARGS_SIZE_MAX at most. */
    troupe_transport_t transport;
    troupe_framing_t framing;
    size_t send_size_max; /* Bytes that may wait for one client; 0: 12 MiB. */
    troupe_slow_client_t slow_client;
    /* Frames that a client may send in a second; at first, and after a pause, as many at once. STREAM: it is
     * not read for as long as it has sent more, and TCP slows it down; DATAGRAM: what is more is dropped.
     * 0: no bound. */
    uint32_t frames_per_second_max;
    /* A client that sends nothing for so long is sent away (TROUPE_SESSION_IDLE); TROUPE_IDLE_FOREVER: it may be
     * silent. 0: connectors' sessions may. Of a listener's clients those with DATAGRAM, who can't say that they go, have
     * 60 s; the others 10 min (up to 20) in which they are not sent anything either, if there is no `heartbeat`, and
     * the session is in no audience and waits for no answer. */
    uint32_t idle_ms;
    /* STREAM: the time for the rest of a frame once its first byte is there, however many bytes come
     * meanwhile; 0: 30 s; TROUPE_FRAME_FOREVER. */
    uint32_t frame_ms;
    /* STREAM over TCP: a client whose side takes nothing of what was sent, or does not answer, for so long
     * has gone; 0: 30 s (TCP_USER_TIMEOUT, RFC 5482). */
    uint32_t stall_ms;
    /* STREAM over TCP: a client's kernel is asked whether it still lives when nothing has come for so long,
     * and has gone when nothing has come for `stall_ms`. Whole seconds, less than `stall_ms`; 0: half of it;
     * TROUPE_KEEPALIVE_NEVER. */
    uint32_t keepalive_ms;
    uint32_t handshake_ms; /* The time for TLS's handshake and WebSocket's upgrade; 0: 10 s. */
    /* STREAM: a client that has ended its side, as `nc -N` does, may still read. Its session's actor is
     * told so by TROUPE_SIGNAL_CLIENT_ENDED, behind all that the client has sent, and has so much time to
     * send answers that come later, and to stop. 0: it stops when it has handled what came before. */
    uint32_t half_closed_ms;
    troupe_heartbeat_t heartbeat;
    /* Messages that may wait in the session's mailbox, and their bytes; more are dead letters ("mailbox full").
     * Its client gets half of the room at most: then it waits, see above. 0: 1,000,000, and 64 MiB. */
    uint32_t mail_len_max;
    size_t mail_size_max;
    /* Bytes that the kernel may keep of what has come, and as many of what is to leave (SO_RCVBUF, SO_SNDBUF);
     * it has bounds of its own (net.core.rmem_max, wmem_max). 0: as it sees fit, connection by connection;
     * DATAGRAM: 4 MiB, for all clients of a dispatcher. */
    uint32_t socket_buffer_size;
    /* STREAM: a client that sends nothing for so long before its first frame is sent away (TROUPE_SESSION_IDLE).
     * 0: a listener's clients have 60 s, if there is neither an `idle_ms` nor a `heartbeat`, and the session has sent
     * them nothing either and is in no audience: who comes to listen may stay, and who holds a connection for
     * nothing may not. Connectors' sessions wait for ever, as with TROUPE_FRAME_FOREVER. */
    uint32_t first_frame_ms;
    /* With the framing of WebSocket (<troupe/websocket.h>); NULL: its defaults. */
    const struct troupe_websocket_options *websocket;
} troupe_session_options_t;

#define TROUPE_SESSION_OPTIONS_INIT                                                                \
    {                                                                                              \
        sizeof(troupe_session_options_t), 0, 0, 0, TROUPE_TRANSPORT_STREAM, TROUPE_FRAMING_INIT,   \
            0, TROUPE_SLOW_CLIENT_REFUSE, 0, 0, 0, 0, 0, 0, 0, {0, 0, 0, 0}, 0, 0, 0, 0, 0         \
    }

/* Why a session ended. */
typedef enum troupe_session_end {
    TROUPE_SESSION_OPEN = 0,    /* It has not. */
    TROUPE_SESSION_BY_ACTOR,    /* Its actor stopped, or was stopped. */
    TROUPE_SESSION_BY_CLIENT,   /* The client closed the connection in order. */
    TROUPE_SESSION_LOST,        /* The connection broke. */
    TROUPE_SESSION_BAD_FRAME,   /* What the client sent is no frame. */
    TROUPE_SESSION_FRAME_LARGE, /* A frame larger than `frame_size_max`. */
    TROUPE_SESSION_OVERLOAD,    /* No memory for what the client sent. */
    TROUPE_SESSION_IDLE, /* Nothing came for `idle_ms`, or no frame at all: `first_frame_ms`. */
    TROUPE_SESSION_FRAME_SLOW, /* The rest of a frame did not come within `frame_ms`. */
    /* The client did not read, and `slow_client` is TROUPE_SLOW_CLIENT_CLOSE; or too much waited for all
     * clients of the node (`limits.output`), and the most for this one. */
    TROUPE_SESSION_SLOW,
    TROUPE_SESSION_DRAINED,    /* The listener was drained, or the node stops. */
    TROUPE_SESSION_UNANSWERED, /* Nothing came after a heartbeat. */
    /* DATAGRAM: a new client has its place: see `replaces_silent` and `unconfirmed_max` of listeners. */
    TROUPE_SESSION_REPLACED,
} troupe_session_end_t;

#define TROUPE_SESSION_ENDS 16 /* Room for all of them, and some to come. */

/* Datagrams: frames that were dropped, by reason. Zero for streams, which drop nothing. What finds no
 * memory, or an actor that is about to stop, is a dead letter instead. */
typedef struct troupe_datagram_drops {
    uint64_t busy;   /* Too much waited in the mailbox. */
    uint64_t bad;    /* Datagrams that don't end with a frame, or with one that is too large. */
    uint64_t unsent; /* Of those to be sent: the kernel refused them, or the listener stopped. */
    /* Of the listener alone: larger than a datagram can be; and those that found the socket's buffer
     * full, of which the kernel tells with the next datagram, counting once what it had put together. */
    uint64_t truncated;
    uint64_t overrun;
    uint64_t hasty; /* Beyond frames_per_second_max. */
    /* Of those to be sent: refused, as the client was not confirmed: see `amplification_max` of listeners. */
    uint64_t unconfirmed;
} troupe_datagram_drops_t;

/* Frames that troupe_session_send took, but that never went to the kernel (of a stream as a whole: it may have
 * some of the last 16 KiB), by reason. */
typedef enum troupe_unsent {
    /* Others took their room: TROUPE_SLOW_CLIENT_DROP_OLDEST; DATAGRAM: or too much waited for all clients of the
     * node (`limits.output`), and the most for this socket. */
    TROUPE_UNSENT_OVERTAKEN = 0,
    TROUPE_UNSENT_REPLACED, /* By a newer one with the same key: troupe_session_send_latest. */
    TROUPE_UNSENT_SLOW,     /* The client was sent away as it did not read: TROUPE_SESSION_SLOW. */
    TROUPE_UNSENT_LOST,     /* The connection broke, or the kernel refused a datagram. */
    TROUPE_UNSENT_LATE,     /* The actor had ended, and 10 s were not enough for what it left. */
    TROUPE_UNSENT_STOPPED, /* The node stopped, a drain was over, or the session was killed before. */
    TROUPE_UNSENT_LEN
} troupe_unsent_t;

/* What became of the frames that were sent: `frames_out` = written + waiting + all that are unsent. */
typedef struct troupe_frames_sent {
    uint64_t written; /* Given to the kernel. */
    uint64_t waiting; /* Not yet. */
    uint64_t unsent[TROUPE_UNSENT_LEN];
} troupe_frames_sent_t;

typedef struct troupe_session_info {
    size_t size;                             /* sizeof(troupe_session_info_t), set by the caller */
    char client[TROUPE_CLIENT_ADDRESS_SIZE]; /* "192.0.2.1:50000", "[2001:db8::1]:50000", "unix". */
    troupe_session_end_t end; /* In the actor's `stop`, or once the client has ended its side. */
    uint64_t frames_in;
    uint64_t frames_out; /* Sent; see `sent`. */
    uint64_t bytes_in;
    uint64_t bytes_out;      /* Given to the kernel. */
    size_t waiting_size;     /* Bytes not yet given to it. */
    uint64_t frames_refused; /* Not sent: see troupe_session_send. */
    troupe_datagram_drops_t dropped;
    troupe_frames_sent_t sent;
    /* The address of this machine that the client uses, written as `client`; "": its socket is gone. */
    char local[TROUPE_CLIENT_ADDRESS_SIZE];
} troupe_session_info_t;

/* "open", "by actor", ...; "?" for a number that is none. Static. Any thread. */
TROUPE_API const char *troupe_session_end_name(troupe_session_end_t end);
/* "overtaken", "slow", ...; the same. */
TROUPE_API const char *troupe_unsent_name(troupe_unsent_t reason);

/* ---- what sessions do ------------------------------------------------------------------------ */

/* Sends a frame with this body to the client; copied. What one activation of the actor sends leaves in
 * one system call. EFULL: as much as `send_size_max` waits for the client already; ETOOBIG: larger
 * than the framing or a datagram allows; EINVAL: `self` is no session, or the body holds the delimiter; ESTOPPED:
 * the connection is gone, or was shut; EPERM: a client of datagrams that has to be confirmed first; EOVERLOAD. What is
 * refused is counted (`frames_refused`). */
TROUPE_API troupe_err_t troupe_session_send(troupe_actor_t *self, const void *body, size_t size);

/* DATAGRAM: the client is at the address that its datagrams come from, and may be sent any amount. Only who is there
 * hears what it is sent: send it some random bytes, and call this when they come back. Of a stream, and of a connector's
 * session, that is known, and nothing happens. EINVAL: `self` is no session. */
TROUPE_API troupe_err_t troupe_session_confirm(troupe_actor_t *self);

/* Sends nothing more: the client is told once all that was sent has left (TLS: by its good-bye), and what
 * it sends is received as before. EINVAL: `self` is no session of a stream; ESTOPPED: it was done
 * before, or the connection is gone. */
TROUPE_API troupe_err_t troupe_session_shut(troupe_actor_t *self);

/* Closes the connection once all that was sent has left, and stops the actor after this callback; what
 * waits in its mailbox becomes dead letters. The same as troupe_stop in a session. EINVAL: no session. */
TROUPE_API troupe_err_t troupe_session_close(troupe_actor_t *self);

/* EINVAL: `self` is no session. */
TROUPE_API troupe_err_t troupe_session_get(troupe_actor_t *self, troupe_session_info_t *ret_info);

/* What was agreed with the client. EINVAL: `self` is no session; ENOENT: it is not encrypted, or its
 * connection is gone. */
TROUPE_API troupe_err_t troupe_session_get_tls(troupe_actor_t *self, troupe_tls_info_t *ret_info);

TROUPE_END_DECLS

#endif
