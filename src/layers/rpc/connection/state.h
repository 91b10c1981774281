/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The state of a connection, private to this folder.
 *
 *     callers --send.c--> [out] --> socket --read.c, in the leader--> pending table --> callers
 *
 * A connection has one socket after another, and each has a number, its *epoch*. A call records the epoch in which
 * it was sent, so that losing a socket ends only that socket's calls.
 *
 * Thread rule: as the fields say. Locks are taken in this order: a shard of the pending table, `mutex`; never while
 * `leader`'s is held. */

#ifndef TROUPE_RPC_CONNECTION_STATE_H
#define TROUPE_RPC_CONNECTION_STATE_H

#include <stdint.h>

#include <troupe/gateway.h>

#include "actor/api/threads.h"
#include "base/backoff.h"
#include "base/buf.h"
#include "base/view.h"
#include "gateway/connector/client_socket.h"
#include "gateway/connector/connector.h"
#include "rpc/connection/lazy_thread.h"
#include "rpc/connection/leader_follower.h"
#include "rpc/frame.h"
#include "rpc/pending/table.h"

/* ---- connection ------------------------------------------------------------------------------ */

/* A proxy's connection to an endpoint, which needs no node. It connects on first use, reconnects after a loss, and
 * delivers answers to its own pending table.
 *
 * Thread rule: any; several threads send and wait at once. */

#define TRP_RPC_CONNECTION_SCHEME "troupe+" /* The prefix of endpoint addresses. */
constexpr uint32_t TRP_RPC_CONNECTION_TEXT_SIZE = 512;

typedef struct trp_rpc_connection trp_rpc_connection_t;

typedef struct trp_rpc_connection_options {
    const char *address; /* "troupe+tcp://host:port", "troupe+tls://host:port" */
    const troupe_service_t *service;
    const troupe_tls_client_options_t *tls; /* NULL: defaults. */
    uint32_t connect_timeout_ms;
    uint32_t idle_ms; /* Idle timeout; 0: none. */
    /* Receives the served description, whatever its version. The connecting thread writes it. NULL: the version must
     * be compatible with `service`. */
    trp_buf_t *description;
} trp_rpc_connection_options_t;

/* Loads the TLS files. EINVAL; ENOENT, EPERM: a file cannot be read; ENOMEM. */
troupe_err_t trp_rpc_connection_open(const trp_rpc_connection_options_t *options,
                                     trp_rpc_connection_t **ret_connection);
/* Waits until the endpoint has passed on the one-way calls, or has stalled. Not on a dispatcher. */
void trp_rpc_connection_await_oneways(trp_rpc_connection_t *connection);
/* If one-way calls have not left yet, ends all calls and threads but keeps the socket, and returns true. */
bool trp_rpc_connection_detach(trp_rpc_connection_t *connection);
/* Sends the rest of a detached connection, until it breaks or stalls or `end_ns` has passed. Returns the bytes left. */
uint64_t trp_rpc_connection_linger(trp_rpc_connection_t *connection, const _Atomic uint64_t *end_ns);
/* Flushes the output, then ends all calls with ESTOPPED. Their results can still be taken. */
void trp_rpc_connection_close(trp_rpc_connection_t *connection);
/* No slot of its pending table may be in use. Accepts NULL. */
void trp_rpc_connection_destroy(trp_rpc_connection_t **connection_p);

trp_pending_table_t *trp_rpc_connection_pending(const trp_rpc_connection_t *connection);

/* Sends a request. Waits until the deadline for a socket and for buffer space. With deadline 0 it does not wait, and
 * a call whose slot keeps its request is parked until there is a socket. After EFULL, EUNREACHABLE or a connect
 * error, the request was certainly not sent. */
troupe_err_t trp_rpc_connection_send(trp_rpc_connection_t *connection, trp_view_t frame, uint64_t deadline_ns);

/* Waits until connected. ENOENT: the service is not served; EVERSION: only incompatible versions are. */
troupe_err_t trp_rpc_connection_reach(trp_rpc_connection_t *connection, uint64_t deadline_ns);
/* As above, but also waits for a servant. ETIMEOUT: none appeared. */
troupe_err_t trp_rpc_connection_wait(trp_rpc_connection_t *connection, uint64_t deadline_ns);
/* Copies the reason why the endpoint is not connected. */
void trp_rpc_connection_explain(trp_rpc_connection_t *connection, char ret_text[TRP_RPC_CONNECTION_TEXT_SIZE]);

/* ---- state ----------------------------------------------------------------------------------- */

constexpr uint32_t TRP_FRAME_HEAD_SIZE = 4; /* The size before each frame. */
constexpr size_t TRP_RPC_CONNECTION_OUT_MAX = (size_t)256 * 1024;
constexpr uint32_t TRP_RPC_CONNECTION_ASK_ID = 1;    /* Call id of the client's describe requests. */
constexpr uint32_t TRP_RPC_CONNECTION_NOTICE_ID = 0; /* Call id of unsolicited notices. */

/* Received bytes that have not been delivered yet. */
typedef struct trp_rpc_input {
    trp_buf_t buf;
    size_t skip; /* Bytes of an oversized answer that remain to be discarded. */
} trp_rpc_input_t;

constexpr uint32_t TRP_GOAWAYS_MAX = 2; /* Per connection. */

/* A socket to a stopping endpoint, kept until the calls that started there are answered. It has its own reader
 * thread, so that the connection can open the next socket. */
typedef struct trp_goaway {
    struct trp_rpc_connection *connection;
    trp_lazy_thread_t lazy_thread;
    trp_client_socket_t sock;
    trp_rpc_input_t in;
    _Atomic uint64_t epoch; /* The epoch of its calls; 0: this entry is free. */
} trp_goaway_t;

/* The result of negotiation. */
typedef struct trp_rpc_connection_terms {
    uint64_t contract;   /* The servant's version; 0: there is no servant. */
    size_t request_size; /* The endpoint's limit. */
    bool is_per_caller;  /* The service's sessions end with the socket. */
    bool is_once;        /* As in trp_balancer_choice_t. */
} trp_rpc_connection_terms_t;

struct trp_rpc_connection {
    trp_pending_table_t *pending;
    const troupe_service_t *service;
    trp_buf_t *description; /* As in the options. */
    trp_tls_client_t *tls;  /* NULL: not encrypted. */
    uint64_t connect_ns;
    size_t answer_size_max; /* The largest frame accepted. */
    _Atomic bool is_closed;
    _Atomic uint64_t epoch; /* 0: not ready to send. Written under the mutex. */
    /* The socket is open but there is no servant, so the next call renegotiates. Written under the mutex. */
    _Atomic bool is_suspended;
    _Atomic uint64_t read_ns; /* Coarse time of the last read or probe. */
    trp_leader_t leader;

    /* Only the leader uses these fields. */
    trp_resolve_t target;
    trp_detached_job_t lookup; /* Resolves the target's name. */
    uint32_t address;          /* Index of the target's address to try first. */
    trp_rpc_input_t in;
    uint64_t refused;      /* The first version refused in this negotiation; 0: none. */
    uint32_t refused_len;  /* How many versions were refused. */
    bool is_asking;        /* A describe request is in flight among the calls. */
    bool has_goaway;       /* The current socket has delivered a goaway. */
    uint64_t goaway_epoch; /* The epoch of the calls that it lists; 0: none. */
    trp_backoff_t backoff;
    trp_random_t random;
    uint64_t next_ns;   /* Earliest time of the next connect. */
    troupe_err_t error; /* Why the last connect failed. */
    uint64_t last_epoch;

    /* Protected by the mutex. */
    pthread_mutex_t mutex;
    /* The leader opens, reads and closes the socket. Closing and writing need the mutex. */
    trp_client_socket_t sock;
    trp_rpc_connection_terms_t terms;
    trp_buf_t out; /* Unsent output. */
    uint64_t burst_ns;
    uint32_t burst; /* Calls in the coarse tick `burst_ns`; reset when a thread waits. */
    bool is_flood;
    bool has_oneways;                        /* One-way calls need a new request for a confirmation. */
    bool is_confirming;                      /* That request has no final answer yet. */
    bool has_progress;                       /* It has had its one notice of progress. */
    uint32_t notices;                        /* The answers to such requests. Each shows progress. */
    char text[TRP_RPC_CONNECTION_TEXT_SIZE]; /* Why there is no connection. */

    /* For the background thread: see background.c. */
    trp_lazy_thread_t lazy_thread;
    _Atomic bool must_read;
    _Atomic bool must_connect;
    uint64_t sweep_ns;
    uint64_t idle_ns; /* Idle timeout; 0: none. */
    trp_goaway_t goaways[TRP_GOAWAYS_MAX];
};

/* ---- connections: connect.c ------------------------------------------------------------------ */

/* Waits out the backoff and connects, unless `latch` is set first. Leader only. */
troupe_err_t trp_rpc_connection_connect(trp_rpc_connection_t *connection, trp_latch_t *latch, uint64_t deadline_ns);
/* Reports that the socket of `epoch` is lost, which fails its calls. Any thread. */
void trp_rpc_connection_lose(trp_rpc_connection_t *connection, uint64_t epoch, troupe_err_t error);
/* Closes the socket, on which sending must have stopped. Leader only. */
void trp_rpc_connection_disconnect(trp_rpc_connection_t *connection);
/* Slot predicate: the call was sent in the epoch that the context points to. */
bool trp_slot_is_in_epoch(const troupe_slot_t *slot, const void *epoch);

/* The endpoint is reachable, but has no compatible servant. */
static inline bool trp_rpc_connection_is_unserved(troupe_err_t error)
{
    return error == TROUPE_ENOENT || error == TROUPE_EVERSION;
}

/* Errors that reconnecting does not fix. */
static inline bool trp_rpc_connection_is_refusal(troupe_err_t error)
{
    return trp_rpc_connection_is_unserved(error) || error == TROUPE_EAUTH || error == TROUPE_EPROTOCOL;
}

/* ---- negotiation: connect.c ------------------------------------------------------------------ */

/* Requests the service's description, preferably in our version. ENOMEM, EUNREACHABLE. Leader only. */
troupe_err_t trp_rpc_connection_ask(trp_rpc_connection_t *connection);
/* Requests the version after the incompatible `refused`. False: none is left. Leader only. */
bool trp_rpc_connection_ask_next(trp_rpc_connection_t *connection, uint64_t refused);
/* Checks that a describe answer is of a compatible version. ENOENT; EVERSION, with the reason. */
troupe_err_t trp_rpc_connection_check(const trp_rpc_connection_t *connection, trp_view_t frame,
                                      trp_rpc_connection_terms_t *ret_terms,
                                      char ret_text[TRP_RPC_CONNECTION_TEXT_SIZE]);
/* Handles a describe answer, notice or version refusal that arrives among the answers. Leader only. */
void trp_rpc_connection_on_control(trp_rpc_connection_t *connection, trp_view_t frame);
/* Sends the parked calls, if there is a connection. Any thread. */
void trp_rpc_connection_resume(trp_rpc_connection_t *connection);
/* Fails the parked calls whose dispatch timeout has passed, or all of them if `is_final`. Leader only. */
void trp_rpc_connection_refuse(trp_rpc_connection_t *connection, troupe_err_t error, bool is_final, const char *text);
/* Suspends sending until the next negotiation. False: calls are still pending, so nothing changed. */
bool trp_rpc_connection_suspend(trp_rpc_connection_t *connection, uint64_t epoch);

/* ---- endpoints that stop: send.c ------------------------------------------------------------- */

void trp_goaways_init(trp_rpc_connection_t *connection);
/* Joins the reader threads. */
void trp_goaways_stop(trp_rpc_connection_t *connection);
void trp_goaways_fini(trp_rpc_connection_t *connection);
/* Handles a goaway frame. Calls that it does not list are parked for the next socket. Leader only. */
void trp_rpc_connection_on_goaway(trp_rpc_connection_t *connection, trp_view_t frame);
/* Moves the socket to a goaway thread, after the buffered answers have been delivered. Leader only. */
void trp_rpc_connection_hand_off(trp_rpc_connection_t *connection);
/* Whether all pending calls are on goaway sockets, so that no new socket is needed. Leader only. */
bool trp_rpc_connection_is_draining(trp_rpc_connection_t *connection);

/* ---- reading: read.c ------------------------------------------------------------------------- */

/* Reads once, and delivers the complete answers. Leader only. */
void trp_rpc_connection_read(trp_rpc_connection_t *connection, uint64_t epoch, uint64_t deadline_ns);
/* Waits for more bytes, and appends them. ETIMEOUT, EUNREACHABLE, ENOMEM. */
troupe_err_t trp_rpc_input_fill(trp_rpc_input_t *in, trp_client_socket_t *sock, uint64_t deadline_ns);
/* Parses the frame at `*at`, and advances `*at`. EAGAIN: incomplete; EPROTOCOL: malformed; ETOOBIG: larger than
 * `size_max`, and only its head is returned. */
troupe_err_t trp_rpc_input_next(trp_rpc_input_t *in, size_t size_max, size_t *at, trp_view_t *ret_frame);
/* Delivers all buffered answers. EPROTOCOL. */
troupe_err_t trp_rpc_connection_parse(trp_rpc_connection_t *connection, trp_rpc_input_t *in);
/* Delivers an answer to its pending call. */
void trp_rpc_connection_deliver(const trp_rpc_connection_t *connection, trp_view_t frame, troupe_err_t error);

/* ---- sending: send.c ------------------------------------------------------------------------- */

/* Appends a frame to `out`, except for its first `sent` bytes. With the mutex held. */
troupe_err_t trp_rpc_connection_queue(trp_rpc_connection_t *connection, trp_view_t head, trp_view_t rest, size_t sent);
/* Writes as much of `out` as the kernel accepts. With the mutex held. */
troupe_err_t trp_rpc_connection_flush(trp_rpc_connection_t *connection);

/* Whether the endpoint has passed on all one-way calls. If that is not known, asks it, and reads once. Leader only.
 * With `is_closing`, it repeats an open request for a further notice of progress. The endpoint may then confirm twice,
 * so no call may follow. */
bool trp_rpc_connection_confirm(trp_rpc_connection_t *connection, bool is_closing, uint64_t deadline_ns);
/* With the mutex held. A socket that is lost or suspended has nothing to confirm. */
static inline bool trp_rpc_connection_is_confirmed(const trp_rpc_connection_t *connection)
{
    return atomic_load(&connection->epoch) == 0 || !(connection->has_oneways || connection->is_confirming);
}

/* Flushes batched output, because a thread is about to wait for an answer. */
void trp_rpc_connection_end_batch(trp_rpc_connection_t *connection);

/* ---- waiting --------------------------------------------------------------------------------- */

/* Reads once if connected, and connects otherwise. Leader only. */
void trp_rpc_connection_step(trp_rpc_connection_t *connection, trp_latch_t *latch, uint64_t deadline_ns);

/* The background thread's work function. */
bool trp_rpc_connection_work(void *context);

/* The hooks of the pending table. */
bool trp_rpc_connection_retry(void *context, troupe_slot_t *slot, troupe_err_t error);
void trp_rpc_connection_await(void *context, trp_latch_t *latch, uint64_t deadline_ns);
troupe_err_t trp_rpc_connection_attend(void *context);

#endif
