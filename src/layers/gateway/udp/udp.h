/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Datagrams: an actor with one UDP socket, and the peers whose addresses are its sessions.
 *
 *     socket -> buffer set (a batch) -> peers: address -> peer -> its actor
 *     socket <- runs: [peer a: 64 datagrams of 32 B] -> [peer b: 1] -> [peer a: 3] ...
 *
 * All sessions share the socket's send queue. A run becomes one entry of sendmmsg(2), cut by the kernel where it
 * can. A peer is in the table while its session is open. It stays until its actor has ended and its last run has
 * left; its address may have a new session by then.
 *
 * Thread rule: the socket's dispatcher. */

#ifndef TROUPE_GATEWAY_UDP_UDP_H
#define TROUPE_GATEWAY_UDP_UDP_H

#include <stddef.h>
#include <stdint.h>

#include "actor/api/memory.h"
#include "gateway/session/session.h"
#include "gateway/session_origin.h"
#include "gateway/shard.h"
#include "gateway/udp/batch_buffers.h"
#include "gateway/udp/peer_table.h"

/* ---- queue ----------------------------------------------------------------------------------- */

/* The send queue of a datagram socket: runs, in the order of sending.
 *
 *     run_first -> [peer a: 64 datagrams of 32 B] <-> [peer b: 1] <-> [peer a: 3] <- run_last
 *                        |                                              ^
 *                        +------------------ own_next ------------------+
 *
 * A run is one entry of sendmmsg(2), which the kernel cuts into datagrams where it can. Its bytes are a part of the
 * queue's piece, to which sessions copy what they send, or of a shared body. As each peer knows its own runs, its
 * oldest datagrams can be dropped without scanning the queue.
 *
 * Thread rule: the socket's dispatcher. */

constexpr uint32_t TRP_DATAGRAM_SIZE_MAX = 65507; /* The largest UDP payload over IPv4. */
constexpr uint32_t TRP_DATAGRAM_RUN_LEN = 64;     /* The kernel's limit of segments per send. */

typedef struct trp_datagram_socket trp_datagram_socket_t;
typedef struct trp_datagram_peer trp_datagram_peer_t;

/* A pool block, freed with its last run. */
typedef struct trp_datagram_piece {
    uint32_t end;
    uint32_t runs_len;
    uint8_t data[];
} trp_datagram_piece_t;

/* Contiguous datagrams of equal size, as UDP_SEGMENT requires. The last may be shorter. */
typedef struct trp_datagram_run {
    struct trp_datagram_run *next;
    struct trp_datagram_run *before;
    struct trp_datagram_run *own_next; /* The same peer's. */
    trp_datagram_peer_t *peer;
    union {
        trp_datagram_piece_t *piece;
        trp_body_t *body; /* Reference, if `is_shared`. */
    };
    const uint8_t *data;
    uint32_t size;
    uint32_t cut; /* Bytes of a datagram. */
    uint16_t len;
    uint16_t space; /* How many more datagrams fit. A shorter one ends the run. */
    bool is_shared;
} trp_datagram_run_t;

typedef struct trp_datagram_queue {
    trp_datagram_run_t *run_first;
    trp_datagram_run_t *run_last;
    uint32_t runs_len;
    size_t size;                 /* Bytes of all runs. */
    trp_datagram_piece_t *piece; /* The piece being filled, or NULL. */
} trp_datagram_queue_t;

/* ---- runs (write.c) -------------------------------------------------------------------------- */

/* Queues `len` equal-sized datagrams at `data`, by reference to `body`. Returns false without memory, or above the
 * node's output limit. */
bool trp_datagram_run_share(trp_datagram_peer_t *peer, trp_body_t *body, const uint8_t *data, size_t cut, uint32_t len);

/* Removes `len` sent or lost datagrams from the first run. May free its peer. */
void trp_datagram_consume(trp_datagram_socket_t *udp_socket, uint32_t len, bool is_sent);

/* ---- udp ------------------------------------------------------------------------------------- */

/* Counts that are added to the owner's once per turn. */
typedef struct trp_datagram_tally {
    troupe_datagram_drops_t drops;
    uint64_t refused;
    uint64_t refused_full; /* This and the next two are subsets of `refused`. */
    uint64_t refused_address;
    uint64_t refused_rate;
    uint64_t errors;
} trp_datagram_tally_t;

/* Configures a socket for a listener, with a session per sender, or for a connector, with a connected socket and one
 * session. */
typedef struct trp_datagram_plan {
    int fd;                       /* The socket takes ownership. */
    trp_session_origin_t *source; /* The socket takes a reference, which keeps the pointers below valid. */
    /* Whether to admit a new client. Counts refusals. NULL: admit none. */
    bool (*admits)(trp_datagram_socket_t *udp_socket, const struct sockaddr *address, socklen_t size);
    /* Undoes an admission. */
    void (*dismiss)(trp_datagram_socket_t *udp_socket, const struct sockaddr *address);
    uint32_t amplification_max;        /* May be TROUPE_AMPLIFICATION_ANY. */
    bool is_exact;                     /* Keep the idle list in exact order. */
    _Atomic uint64_t *refused_address; /* These two may be NULL if `admits` is. */
    _Atomic uint64_t *refused_rate;
    _Atomic uint64_t *accepted;
    _Atomic uint64_t *errors;
    trp_gateway_drops_t *drops;
    /* Called on ECONNREFUSED, which only a connected socket reports. */
    void (*refused)(trp_datagram_socket_t *udp_socket);
} trp_datagram_plan_t;

struct trp_datagram_peer {
    trp_gateway_session_t session;     /* Must be first. Its output only counts bytes. */
    trp_datagram_socket_t *udp_socket; /* NULL after the socket has closed. */
    uint32_t runs_len;                 /* In the socket's queue. */
    uint32_t segment_max;              /* The largest datagram that may use segmentation. */
    bool is_open;                      /* In the socket's table and list. */
    bool was_asked;                    /* A heartbeat was due at the last check. */
    uint16_t local_size;               /* 0: the kernel chooses the source address. */
    trp_datagram_local_t local;        /* The local address that the client sends to. */
};

struct trp_datagram_socket {
    trp_entrance_t entrance;
    trp_poll_t poll;
    trp_gateway_shard_t *shard;
    trp_datagram_plan_t plan;
    uint64_t id;       /* The actor's id. */
    uint32_t events;   /* Polled events. */
    bool can_segment;  /* The kernel cuts runs (UDP_SEGMENT). */
    bool is_reading;   /* Output is flushed after the input batch. */
    bool is_full;      /* The socket takes no more. */
    bool is_paused;    /* Paused for lack of memory, until the retry alarm. */
    uint32_t delays;   /* Turns for which output has been delayed. */
    uint32_t refusals; /* Consecutive ENOBUFS or ENOMEM results. */
    uint32_t overrun;  /* The kernel's last reported drop count. */
    trp_alarm_t retry;
    trp_alarm_t idle;             /* For the oldest of `open`. */
    uint64_t idle_ns;             /* The idle timeout, or TRP_CLOCK_NEVER. */
    uint64_t closing_ns;          /* Known peers are read until then; 0: not closing. */
    uint64_t slack_ns;            /* How stale a peer's position in `open` may be. */
    trp_list_t open;              /* Peers, the longest silent first. */
    trp_list_t leaving;           /* Peers whose session has ended. */
    trp_datagram_peer_t *current; /* The peer whose input is being handled. */
    trp_datagram_peer_t *last;    /* The previous `current`, or NULL. */
    trp_peer_table_t peers;       /* By address. */
    uint64_t seed;                /* For hashing addresses. */
    uint64_t credit;              /* Earned by the current input: see amplification.h. */
    trp_list_t unconfirmed;       /* Oldest first. */
    uint32_t unconfirmed_len;
    trp_datagram_queue_t queue;
    trp_list_t conflated;  /* Peers with conflated frames. */
    size_t conflated_size; /* Bytes of those frames. */
    /* Drops queued datagrams when all output together exceeds its limit: trp_datagram_shed. */
    void (*shed)(trp_datagram_socket_t *udp_socket, size_t size);
    trp_list_link_t slow_client_link;
    uint8_t slow_client_rank;      /* See output/slow_clients.h; 0: no backlog. */
    trp_gateway_flusher_t flusher; /* Asks for a flush. */
    trp_datagram_tally_t tally;    /* Since the last turn. */
};

/* ---- the socket (udp_socket.c) --------------------------------------------------------------- */

/* Initializes zeroed memory as the actor's socket, and starts polling. Closes the descriptor on failure. */
troupe_err_t trp_datagram_socket_create(trp_datagram_socket_t *udp_socket, troupe_actor_t *self,
                                        const trp_datagram_plan_t *plan);
/* Closes the socket after a last flush, and drops unsent datagrams. Sessions have already ended, except in a forced
 * dispatcher shutdown. */
void trp_datagram_socket_shut(trp_datagram_socket_t *udp_socket);
/* Counts a socket error, and reports ECONNREFUSED to the owner. */
void trp_datagram_socket_note(trp_datagram_socket_t *udp_socket, int error);

/* Updates the polled events to match the socket's state. */
void trp_datagram_socket_watch(trp_datagram_socket_t *udp_socket);
/* Stops polling for TRP_GATEWAY_RETRY_MS. */
void trp_datagram_socket_pause(trp_datagram_socket_t *udp_socket);
/* Adds `tally` to the owner's counters. */
void trp_datagram_socket_report(trp_datagram_socket_t *udp_socket);
/* Arms the idle alarm if there are open peers. */
void trp_datagram_socket_arm(trp_datagram_socket_t *udp_socket);

/* ---- peers (peer.c) -------------------------------------------------------------------------- */

extern const trp_transport_t trp_transport_datagram;

static inline trp_datagram_peer_t *trp_datagram_peer_of(trp_gateway_session_t *session)
{
    return TRP_CONTAINER_OF(session, trp_datagram_peer_t, session);
}

/* Finds or admits the peer at that address, and adds the socket's `credit` to it. NULL if it is refused. */
trp_datagram_peer_t *trp_datagram_peer_at(trp_datagram_socket_t *udp_socket, const trp_gateway_address_t *address,
                                          socklen_t size);
/* Creates a peer and its actor for an unused address, without admission checks. NULL without memory, or if the
 * socket is closing. */
trp_datagram_peer_t *trp_datagram_peer_open(trp_datagram_socket_t *udp_socket, const trp_gateway_address_t *address,
                                            socklen_t size);
/* Marks the peer's address as genuine. Idempotent. */
void trp_datagram_peer_confirm(trp_datagram_peer_t *peer);
/* Removes the peer from the table. Later datagrams from its address start a new session. */
void trp_datagram_peer_close(trp_datagram_peer_t *peer);
/* Frees the peer, unless it has an actor or queued output, or is `current`. */
void trp_datagram_peer_release(trp_datagram_peer_t *peer);
/* Detaches the peer from a socket that is closing. */
void trp_datagram_peer_detach(trp_datagram_peer_t *peer);

/* ---- reading and writing --------------------------------------------------------------------- */

/* Reads and handles up to TRP_GATEWAY_READS_MAX batches. Call outside callbacks. (read.c) */
void trp_datagram_read(trp_datagram_socket_t *udp_socket);

/* Writes what the kernel accepts. (write.c) */
void trp_datagram_flush(trp_datagram_socket_t *udp_socket);
/* The flusher's `send`: flushes, or waits a turn if other actors may add output. (write.c) */
void trp_datagram_flush_late(trp_gateway_flusher_t *flusher);

/* Bytes that wait for the socket. */
static inline size_t trp_datagram_waiting(const trp_datagram_socket_t *udp_socket)
{
    return udp_socket->queue.size + udp_socket->conflated_size;
}

#endif
