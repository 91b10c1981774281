/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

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

#ifndef TROUPE_GATEWAY_UDP_QUEUE_H
#define TROUPE_GATEWAY_UDP_QUEUE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "actor/api/memory.h"

#define TRP_DATAGRAM_SIZE_MAX 65507u /* The largest UDP payload over IPv4. */
#define TRP_DATAGRAM_RUN_LEN 64u     /* The kernel's limit of segments per send. */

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

/* ---- runs (write.c) -------------------------------------------------------------------- */

/* Queues `len` equal-sized datagrams at `data`, by reference to `body`. Returns false without memory, or above the
 * node's output limit. */
bool trp_datagram_run_share(trp_datagram_peer_t *peer, trp_body_t *body, const uint8_t *data,
                            size_t cut, uint32_t len);

/* Removes `len` sent or lost datagrams from the first run. May free its peer. */
void trp_datagram_consume(trp_datagram_socket_t *udp_socket, uint32_t len, bool is_sent);

#endif
