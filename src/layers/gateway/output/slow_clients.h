/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Ranks slow clients, whose output the kernel did not fully accept, by backlog. Above the node's output limit, the
 * client with the largest backlog is evicted.
 *
 *     ranks[session][1]  -> session -> session          less than 32 KiB
 *     ranks[session][2]  -> session                     less than 64 KiB
 *     ranks[socket][2]   -> UDP socket
 *     ...
 *     ranks[session][n]  -> session                     the top: published on the node's board
 *
 * A session whose client keeps up is in no rank, so that fast clients cost nothing here and are not evicted. The
 * UDP sessions of an acceptor share its socket, and count as one client.
 *
 * Thread rule: slow clients belong to their dispatcher; the board is atomic. */

#ifndef TROUPE_GATEWAY_OUTPUT_SLOW_CLIENTS_H
#define TROUPE_GATEWAY_OUTPUT_SLOW_CLIENTS_H

#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include "actor/api/runtime.h"
#include "base/list.h"

constexpr uint32_t TRP_SLOW_CLIENT_RANKS = 24; /* The last rank has no upper bound. */

typedef enum trp_slow_client_kind {
    TRP_SLOW_CLIENT_UDP = 0,
    TRP_SLOW_CLIENT_SESSION, /* A stream session. */
    TRP_SLOW_CLIENT_KINDS
} trp_slow_client_kind_t;

/* One per node. */
typedef struct trp_slow_clients_board {
    _Atomic uint8_t tops[TRP_DISPATCHERS_MAX];
    _Atomic bool is_eviction_pending; /* An eviction task for another dispatcher is pending. */
} trp_slow_clients_board_t;

/* One per dispatcher. */
typedef struct trp_slow_clients {
    trp_slow_clients_board_t *board;
    uint32_t index; /* On the board. */
    uint32_t top;   /* The highest occupied rank; 0: no slow clients. */
    trp_list_t ranks[TRP_SLOW_CLIENT_KINDS][TRP_SLOW_CLIENT_RANKS];
} trp_slow_clients_t;

void trp_slow_clients_init(trp_slow_clients_t *slow_clients, trp_slow_clients_board_t *board, uint32_t index);

/* Moves a client from `rank` (0: none) to where `size` waiting bytes belong, and returns that rank. */
uint8_t trp_slow_clients_place(trp_slow_clients_t *slow_clients, trp_slow_client_kind_t kind, trp_list_link_t *link,
                               uint8_t rank, size_t size);
/* A client of that kind in the highest occupied rank, or NULL. */
trp_list_link_t *trp_slow_clients_slowest(trp_slow_clients_t *slow_clients, trp_slow_client_kind_t kind);
/* Returns the dispatcher with the highest rank. A tie goes to the caller's. */
uint32_t trp_slow_clients_find(const trp_slow_clients_t *slow_clients);

#endif
