/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Slow clients: sessions whose kernel does not take all that they send, by how much waits for each. When too much
 * waits for all clients of the node together, the one with the most pays, and the others go on.
 *
 *     ranks[session][1]  -> session -> session          less than 32 KiB
 *     ranks[session][2]  -> session                     less than 64 KiB
 *     ranks[socket][2]   -> UDP socket
 *     ...
 *     ranks[session][n]  -> session                     the top: published on the node's board
 *
 * A session whose client keeps up is in no rank, so that fast clients cost nothing here and never pay. Sessions of
 * datagrams have one socket, that of their acceptor, and are one slow client together.
 *
 * Thread rule: slow clients belong to their dispatcher; the board is atomic. */

#ifndef TROUPE_GATEWAY_OUTPUT_SLOW_CLIENTS_H
#define TROUPE_GATEWAY_OUTPUT_SLOW_CLIENTS_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "actor/api/runtime.h"
#include "base/list.h"

#define TRP_SLOW_CLIENT_RANKS 24u /* From the last one on, all sizes. */

typedef enum trp_slow_client_kind {
    TRP_SLOW_CLIENT_UDP = 0,
    TRP_SLOW_CLIENT_SESSION, /* A stream session. */
    TRP_SLOW_CLIENT_KINDS
} trp_slow_client_kind_t;

/* One per node. */
typedef struct trp_slow_clients_board {
    _Atomic uint8_t tops[TRP_DISPATCHERS_MAX];
    _Atomic bool is_called; /* Another dispatcher was asked to let its top one pay. */
} trp_slow_clients_board_t;

/* One per dispatcher. */
typedef struct trp_slow_clients {
    trp_slow_clients_board_t *board;
    uint32_t index; /* On the board. */
    uint32_t top;   /* The highest rank that somebody has; 0: nobody lags. */
    trp_list_t ranks[TRP_SLOW_CLIENT_KINDS][TRP_SLOW_CLIENT_RANKS];
} trp_slow_clients_t;

void trp_slow_clients_init(trp_slow_clients_t *slow_clients, trp_slow_clients_board_t *board,
                           uint32_t index);

/* Moves a client from `rank` (0: none) to where `size` waiting bytes belong, and returns that rank. */
uint8_t trp_slow_clients_place(trp_slow_clients_t *slow_clients, trp_slow_client_kind_t kind,
                               trp_node_link_t *link, uint8_t rank, size_t size);
/* A client of that kind in the highest occupied rank, or NULL. */
trp_node_link_t *trp_slow_clients_slowest(trp_slow_clients_t *slow_clients,
                                          trp_slow_client_kind_t kind);
/* The dispatcher whose top is the highest of the node; this one, if it is one of them. */
uint32_t trp_slow_clients_find(const trp_slow_clients_t *slow_clients);

#endif
