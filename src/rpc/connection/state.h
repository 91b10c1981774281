/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What the files of this folder share.
 *
 *     callers --send.c--> [out] --> socket --read.c, by who leads--> pending table --> callers
 *
 * A connection has one socket after another, and each has a number, its *line*. A call bears the number of the one
 * that it was sent by, so that the end of a socket ends these calls and no others.
 *
 * Thread rule: as the fields say. Locks are taken in this order: a shard of the pending table, `mutex`; never
 * while `leader`'s is held. */

#ifndef TROUPE_RPC_CONNECTION_STATE_H
#define TROUPE_RPC_CONNECTION_STATE_H

#include "actor/api/threads.h"
#include "base/backoff.h"
#include "base/buf.h"
#include "net/gateway/connector/client_socket.h"
#include "net/gateway/connector/resolve.h"
#include "rpc/connection/connection.h"
#include "rpc/connection/lazy_thread.h"
#include "rpc/connection/leader_follower.h"
#include "rpc/frame.h"

#define TRP_FRAME_HEAD_SIZE 4u /* The size before each frame. */
#define TRP_RPC_CONNECTION_OUT_MAX ((size_t)256 * 1024)
#define TRP_RPC_CONNECTION_ASK_ID                                                                  \
    1u /* Of the client's own question for the service's description. */
#define TRP_RPC_CONNECTION_NOTICE_ID 0u /* Of what an endpoint says unasked. */

/* What comes from an endpoint, until it is given out. */
typedef struct trp_rpc_input {
    trp_buf_t buf;
    size_t skip; /* Bytes still to come of an answer that is too large. */
} trp_rpc_input_t;

#define TRP_GOAWAYS_MAX 2u /* Of one connection, at a time. */

/* A socket that takes no more calls, as its endpoint stops, until those that it has begun are answered. A thread of
 * its own reads it, so that the connection is free to open the next socket. */
typedef struct trp_goaway {
    struct trp_rpc_connection *connection;
    trp_lazy_thread_t lazy_thread;
    trp_client_socket_t sock;
    trp_rpc_input_t in;
    _Atomic uint64_t line; /* That its calls bear; 0: it is free. */
} trp_goaway_t;

/* What is known of who serves us. */
typedef struct trp_rpc_connection_terms {
    uint64_t contract;   /* His version; 0: nobody does. */
    size_t request_size; /* That the endpoint takes. */
    bool is_once;        /* As in trp_balancer_choice_t. */
} trp_rpc_connection_terms_t;

struct trp_rpc_connection {
    trp_pending_table_t *pending;
    const troupe_service_t *service;
    trp_buf_t *description; /* As in the options. */
    trp_tls_client_t *tls;  /* NULL: not encrypted. */
    uint64_t connect_ns;
    size_t answer_size_max; /* Of a frame from the endpoint. */
    _Atomic bool is_closed;
    _Atomic uint64_t line; /* 0: nothing is sent. Changed with the mutex held. */
    /* There is a connection all the same: nobody behind it serves us, and who calls next asks again first. The same. */
    _Atomic bool is_resting;
    _Atomic uint64_t
        heard_ns; /* When something was read last, or looked for; of the coarse clock. */
    trp_leader_t leader;
    /* Of who leads. */
    trp_resolve_t target;
    trp_detached_job_t lookup; /* Of the target's name. */
    uint32_t place;            /* Of the target: where to try first. */
    trp_rpc_input_t in;
    uint64_t refused;     /* The first version that we refused, since we began to ask; 0: none, */
    uint32_t refused_len; /* and how many. */
    bool is_asking;       /* Who serves us now? The answer comes between others. */
    bool is_parted;       /* The endpoint has said good-bye by the present connection, */
    uint64_t parting; /* whose calls that are answered yet bear this number; 0: there are none. */
    trp_backoff_t backoff;
    trp_random_t random;
    uint64_t next_ns;   /* No attempt to connect before that. */
    troupe_err_t error; /* Of the last one. */
    uint64_t lines;
    /* With the mutex held. */
    pthread_mutex_t mutex;
    trp_client_socket_t
        sock; /* Opened, read and closed by who leads; closed and written with the mutex. */
    trp_rpc_connection_terms_t terms;
    trp_buf_t out; /* What the kernel didn't take, or wasn't shown yet. */
    uint64_t burst_ns;
    uint32_t burst; /* Calls in that tick of the coarse clock, since somebody waited last. */
    bool is_flood;
    char text[TRP_RPC_CONNECTION_TEXT_SIZE]; /* Why there is no connection. */
    /* The lazy thread's: see background.c. */
    trp_lazy_thread_t lazy_thread;
    _Atomic bool must_read;
    _Atomic bool must_connect;
    uint64_t sweep_ns;
    uint64_t idle_ns; /* A connection that is unused for so long is closed; 0: never. */
    trp_goaway_t goaways[TRP_GOAWAYS_MAX];
};

/* ---- connections: connect.c ------------------------------------------------------------- */

/* Connects, unless `latch` is set first. Waits until another attempt may be made. By who leads. */
troupe_err_t trp_rpc_connection_connect(trp_rpc_connection_t *connection, trp_latch_t *latch,
                                        uint64_t deadline_ns);
/* That connection has ended, and with it the calls that were sent by it. Any thread. */
void trp_rpc_connection_lose(trp_rpc_connection_t *connection, uint64_t line, troupe_err_t error);
/* Closes the connection, by which nothing is sent any more. By who leads. */
void trp_rpc_connection_hang_up(trp_rpc_connection_t *connection);
/* For trp_pending_table_end_all and its like: calls that were sent by the line that the context points to. */
bool trp_slot_is_on_line(const troupe_slot_t *slot, const void *line);

/* There is an endpoint, but nobody behind it serves us. */
static inline bool trp_rpc_connection_is_unserved(troupe_err_t error)
{
    return error == TROUPE_ENOENT || error == TROUPE_EVERSION;
}

/* What isn't mended by connecting again and again. */
static inline bool trp_rpc_connection_is_refusal(troupe_err_t error)
{
    return trp_rpc_connection_is_unserved(error) || error == TROUPE_EAUTH ||
           error == TROUPE_EPROTOCOL;
}

/* ---- who serves us: negotiate.c ---------------------------------------------------------- */

/* Asks for the service's description, best that of our own version. ENOMEM, EUNREACHABLE. By who leads. */
troupe_err_t trp_rpc_connection_ask(trp_rpc_connection_t *connection);
/* That version doesn't go with ours: asks for another one. False: there is none that wasn't refused. By who leads. */
bool trp_rpc_connection_ask_next(trp_rpc_connection_t *connection, uint64_t refused);
/* Whether the answer is that of a servant whom we understand. ENOENT; EVERSION, with the reason. */
troupe_err_t trp_rpc_connection_judge(const trp_rpc_connection_t *connection, trp_view_t frame,
                                      trp_rpc_connection_terms_t *ret_terms,
                                      char ret_text[TRP_RPC_CONNECTION_TEXT_SIZE]);
/* Takes what an endpoint says of who serves us, in the midst of answers. By who leads. */
void trp_rpc_connection_heed(trp_rpc_connection_t *connection, trp_view_t frame);
/* Sends the parked calls, if there is a connection. Any thread. */
void trp_rpc_connection_resume(trp_rpc_connection_t *connection);
/* Ends the parked calls that have waited for a connection long enough; if that is final, all of them. By who leads. */
void trp_rpc_connection_refuse(trp_rpc_connection_t *connection, troupe_err_t error, bool is_final,
                               const char *text);
/* Nothing is sent before it was asked again who serves us. False: somebody still waits for an answer. */
bool trp_rpc_connection_rest(trp_rpc_connection_t *connection, uint64_t line);

/* ---- endpoints that stop: goaway.c ----------------------------------------------------- */

void trp_goaways_init(trp_rpc_connection_t *connection);
/* Ends their threads. */
void trp_goaways_stop(trp_rpc_connection_t *connection);
void trp_goaways_fini(trp_rpc_connection_t *connection);
/* The endpoint says good-bye, and which calls it answers yet: all others go by the next connection. By who leads. */
void trp_rpc_connection_part(trp_rpc_connection_t *connection, trp_view_t frame);
/* Gives up the connection once all that came with the good-bye was given out. By who leads. */
void trp_rpc_connection_see_off(trp_rpc_connection_t *connection);
/* Whether the only calls that anybody waits for are on their way home. By who leads. */
bool trp_rpc_connection_is_at_rest(trp_rpc_connection_t *connection);

/* ---- reading: read.c ----------------------------------------------------------------- */

/* Reads once, and gives out the answers that came. By who leads. */
void trp_rpc_connection_read(trp_rpc_connection_t *connection, uint64_t line, uint64_t deadline_ns);
/* Waits for bytes behind those that are there. ETIMEOUT, EUNREACHABLE, ENOMEM. */
troupe_err_t trp_rpc_input_fill(trp_rpc_input_t *in, trp_client_socket_t *sock,
                                uint64_t deadline_ns);
/* The next frame from `*at` on, which it moves. EAGAIN: it isn't there as a whole; EPROTOCOL: it is none; ETOOBIG: it has more
 * than `size_max` bytes, and only its head is given. */
troupe_err_t trp_rpc_input_next(trp_rpc_input_t *in, size_t size_max, size_t *at,
                                trp_view_t *ret_frame);
/* Gives out all answers that are there. EPROTOCOL. */
troupe_err_t trp_rpc_connection_take(trp_rpc_connection_t *connection, trp_rpc_input_t *in);
/* Gives an answer to the call that waits for it. */
void trp_rpc_connection_give(const trp_rpc_connection_t *connection, trp_view_t frame,
                             troupe_err_t error);

/* ---- sending: send.c ----------------------------------------------------------------- */

/* Adds a frame to what waits, from its byte `sent` on. With the mutex held. */
troupe_err_t trp_rpc_connection_keep(trp_rpc_connection_t *connection, trp_view_t head,
                                     trp_view_t rest, size_t sent);
/* Gives the kernel what it takes of that. With the mutex held. */
troupe_err_t trp_rpc_connection_flush(trp_rpc_connection_t *connection);

/* Somebody waits for an answer now: what was held back leaves. */
void trp_rpc_connection_hurry(trp_rpc_connection_t *connection);

/* ---- waiting --------------------------------------------------------------------------------- */

/* Connects or reads, whichever is to be done, once. By who leads. */
void trp_rpc_connection_step(trp_rpc_connection_t *connection, trp_latch_t *latch,
                             uint64_t deadline_ns);

/* What the lazy thread is there for. */
bool trp_rpc_connection_do_duty(void *context);

/* The hooks of the pending table. */
bool trp_rpc_connection_again(void *context, troupe_slot_t *slot, troupe_err_t error);
void trp_rpc_connection_await(void *context, trp_latch_t *latch, uint64_t deadline_ns);
troupe_err_t trp_rpc_connection_attend(void *context);

#endif
