/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Datagrams: an actor with one UDP socket, and the peers whose addresses are its sessions.
 *
 *     socket -> buffer set (a batch) -> peers: address -> peer -> its actor
 *     socket <- runs: [peer a: 64 datagrams of 32 B] -> [peer b: 1] -> [peer a: 3] ...
 *
 * What sessions send waits in one queue, as there is one socket; a run becomes one entry
 * of sendmmsg(2), cut by the kernel where it can. A peer is in the table while its session is open. It
 * stays until its actor has ended and its last run has left; its address may have a new session by then.
 *
 * Thread rule: the socket's dispatcher. */

#ifndef TROUPE_GATEWAY_UDP_UDP_H
#define TROUPE_GATEWAY_UDP_UDP_H

#include <stdbool.h>
#include <stdint.h>

#include "net/gateway/session/session.h"
#include "net/gateway/session_origin.h"
#include "net/gateway/shard.h"
#include "net/gateway/udp/batch_buffers.h"
#include "net/gateway/udp/peer_table.h"
#include "net/gateway/udp/queue.h"

/* Counts that are added to the owner's once per turn. */
typedef struct trp_datagram_tally {
    troupe_datagram_drops_t drops;
    uint64_t refused;
    uint64_t refused_full; /* This and the next two are subsets of `refused`. */
    uint64_t refused_address;
    uint64_t refused_rate;
    uint64_t errors;
} trp_datagram_tally_t;

/* A socket's role: a listener's, with sessions for all who send, or a connector's, whose socket is
 * connected and whose only session is there from the beginning. */
typedef struct trp_datagram_plan {
    int fd; /* Its own from then on. */
    trp_session_origin_t
        *source; /* Borrowed; the socket takes a reference. What follows lives as long. */
    /* Whether to admit a new client. Counts refusals. NULL: admit none. */
    bool (*admits)(trp_datagram_socket_t *udp_socket, const struct sockaddr *address,
                   socklen_t size);
    /* Undoes an admission. */
    void (*dismiss)(trp_datagram_socket_t *udp_socket, const struct sockaddr *address);
    uint32_t amplification_max;        /* May be TROUPE_AMPLIFICATION_ANY. */
    bool is_exact;                     /* Keep the idle list in exact order. */
    _Atomic uint64_t *refused_address; /* These two may be NULL where nobody comes in. */
    _Atomic uint64_t *refused_rate;
    _Atomic uint64_t *accepted;
    _Atomic uint64_t *errors;
    trp_gateway_drops_t *drops;
    /* The other side's machine says that nobody is there. Only a connected socket is told. */
    void (*refused)(trp_datagram_socket_t *udp_socket);
} trp_datagram_plan_t;

struct trp_datagram_peer {
    trp_gateway_session_t session;     /* First. Its output counts bytes, and holds none. */
    trp_datagram_socket_t *udp_socket; /* NULL: it is gone. */
    uint32_t runs_len;                 /* In the socket's queue. */
    uint32_t cut_max;           /* Datagrams that the kernel can't cut for this peer are larger. */
    bool is_open;               /* In the socket's table and list. */
    bool was_asked;             /* At the last look: see peer.c. */
    uint16_t local_size;        /* 0: the kernel chooses where answers come from. */
    trp_datagram_local_t local; /* The address of this machine that the client talks to. */
};

struct trp_datagram_socket {
    trp_entrance_t entrance;
    trp_poll_t poll;
    trp_gateway_shard_t *shard;
    trp_datagram_plan_t plan;
    uint64_t id;       /* The actor's id. */
    uint32_t events;   /* Polled events. */
    bool can_cut;      /* The kernel cuts runs (UDP_SEGMENT). */
    bool is_reading;   /* Output leaves at the end of the batch. */
    bool is_full;      /* The socket takes no more. */
    bool is_resting;   /* Until `rest`: there is no memory to go on. */
    uint32_t delays;   /* Turns that the output has waited for others to add to it. */
    uint32_t refusals; /* In a row that the kernel had no memory for the first datagram. */
    uint32_t overrun;  /* The kernel's last reported drop count. */
    trp_alarm_t rest;
    trp_alarm_t idle;    /* For the oldest of `open`. */
    uint64_t idle_ns;    /* A session may be silent for so long; TRP_CLOCK_NEVER: for ever. */
    uint64_t closing_ns; /* Known peers are read until then; 0: not closing. */
    uint64_t slack_ns;   /* By so much a peer may be out of order in `open`. */
    trp_list_t open;     /* Peers, the longest silent first. */
    trp_list_t leaving;  /* Peers whose session has ended. */
    trp_datagram_peer_t *current; /* Whose datagrams are being handled. */
    trp_datagram_peer_t *last;    /* The previous `current`, or NULL. */
    trp_peer_table_t peers;       /* By address. */
    uint64_t seed;                /* For hashing addresses. */
    uint64_t credit;              /* Earned by what is being handled: amplification.h. */
    trp_list_t unconfirmed;       /* Peers that were let in, the longest ago first. */
    uint32_t unconfirmed_len;
    trp_datagram_queue_t queue;
    trp_list_t aside;  /* Peers for which something waits until the queue is empty. */
    size_t aside_size; /* Bytes of that. */
    /* Drops queued datagrams when all output together exceeds its limit: trp_datagram_thin. */
    void (*shed)(trp_datagram_socket_t *udp_socket, size_t size);
    trp_node_link_t slow_client_link;
    uint8_t slow_client_rank;    /* See output/slow_clients.h; 0: the socket takes all. */
    trp_gateway_outbox_t outbox; /* Asks for a flush. */
    trp_datagram_tally_t tally;  /* Since the last turn. */
};

/* ---- the socket (udp_socket.c) ---------------------------------------------------------------- */

/* Zeroed memory becomes the socket of that actor, and waits for datagrams. After an error there is none, and the
 * descriptor is closed. */
troupe_err_t trp_datagram_socket_create(trp_datagram_socket_t *udp_socket, troupe_actor_t *self,
                                        const trp_datagram_plan_t *plan);
/* The sessions have ended before, unless the dispatcher ends without asking anybody. What the socket does not
 * take at once now is lost. */
void trp_datagram_socket_shut(trp_datagram_socket_t *udp_socket);
/* The socket has told of an error. */
void trp_datagram_socket_note(trp_datagram_socket_t *udp_socket, int error);

/* Brings what the dispatcher waits for in line with the socket's state. */
void trp_datagram_socket_watch(trp_datagram_socket_t *udp_socket);
/* Lets the socket be for a moment. */
void trp_datagram_socket_rest(trp_datagram_socket_t *udp_socket);
/* Adds what was counted to the owner's counters. */
void trp_datagram_socket_report(trp_datagram_socket_t *udp_socket);
/* The socket's idle alarm is set if there is anybody. */
void trp_datagram_socket_arm(trp_datagram_socket_t *udp_socket);

/* ---- peers (peer.c) ------------------------------------------------------------------- */

extern const trp_transport_t trp_transport_datagram;

static inline trp_datagram_peer_t *trp_datagram_peer_of(trp_gateway_session_t *session)
{
    return TRP_CONTAINER_OF(session, trp_datagram_peer_t, session);
}

/* The peer with an open session at that address; else a new one with its actor. NULL: it is refused. It gets the
 * socket's credit. */
trp_datagram_peer_t *trp_datagram_peer_at(trp_datagram_socket_t *udp_socket,
                                          const trp_gateway_address_t *address, socklen_t size);
/* A new one with its actor, whether there is room or not; nobody is at that address yet. NULL: no memory, or the
 * socket closes. */
trp_datagram_peer_t *trp_datagram_peer_open(trp_datagram_socket_t *udp_socket,
                                            const trp_gateway_address_t *address, socklen_t size);
/* Marks the peer's address as genuine. Idempotent. */
void trp_datagram_peer_confirm(trp_datagram_peer_t *peer);
/* Takes it out of the table: what comes from its address from now on is another session's. */
void trp_datagram_peer_close(trp_datagram_peer_t *peer);
/* Frees it unless its actor lives, or something of it is still to be sent. */
void trp_datagram_peer_release(trp_datagram_peer_t *peer);
/* The socket goes: open or not, it can send and receive no more. */
void trp_datagram_peer_leave(trp_datagram_peer_t *peer);

/* ---- reading and writing ----------------------------------------------------------------------- */

/* Handles what has come, up to the socket's share. Outside callbacks. (read.c) */
void trp_datagram_read(trp_datagram_socket_t *udp_socket);

/* Gives the kernel what it takes. (write.c) */
void trp_datagram_flush(trp_datagram_socket_t *udp_socket);
/* The outbox's: the same, or a turn later when other actors may add to it. (write.c) */
void trp_datagram_flush_late(trp_gateway_outbox_t *outbox);

/* Bytes that wait for the socket. */
static inline size_t trp_datagram_waiting(const trp_datagram_socket_t *udp_socket)
{
    return udp_socket->queue.size + udp_socket->aside_size;
}

#endif
