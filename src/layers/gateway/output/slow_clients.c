/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/output/slow_clients.h"

constexpr uint32_t RANK_BITS = 14; /* The first rank ends at twice this size. */

void trp_slow_clients_init(trp_slow_clients_t *slow_clients, trp_slow_clients_board_t *board, uint32_t index)
{
    slow_clients->board = board;
    slow_clients->index = index;
    slow_clients->top = 0;

    for (uint32_t kind = 0; kind < TRP_SLOW_CLIENT_KINDS; kind++) {
        for (uint32_t i = 0; i < TRP_SLOW_CLIENT_RANKS; i++) {
            trp_list_init(&slow_clients->ranks[kind][i]);
        }
    }
}

static uint8_t rank_of(size_t size)
{
    if (size == 0) {
        return 0;
    }

    uint8_t rank = 1;
    for (size >>= RANK_BITS + 1; size > 0 && rank < TRP_SLOW_CLIENT_RANKS - 1; size >>= 1) {
        rank++;
    }
    return rank;
}

static bool slow_clients_have(const trp_slow_clients_t *slow_clients, uint32_t rank)
{
    return !trp_list_is_empty(&slow_clients->ranks[TRP_SLOW_CLIENT_UDP][rank]) ||
           !trp_list_is_empty(&slow_clients->ranks[TRP_SLOW_CLIENT_SESSION][rank]);
}

static void slow_clients_publish(trp_slow_clients_t *slow_clients)
{
    uint32_t top = TRP_SLOW_CLIENT_RANKS - 1;
    while (top > 0 && !slow_clients_have(slow_clients, top)) {
        top--;
    }

    if (top != slow_clients->top) {
        slow_clients->top = top;
        atomic_store_explicit(&slow_clients->board->tops[slow_clients->index], (uint8_t)top, memory_order_relaxed);
    }
}

uint8_t trp_slow_clients_place(trp_slow_clients_t *slow_clients, trp_slow_client_kind_t kind, trp_list_link_t *link,
                               uint8_t rank, size_t size)
{
    uint8_t next = rank_of(size);
    if (next == rank) {
        return rank;
    }

    if (rank > 0) {
        trp_list_remove(link);
    }
    if (next > 0) {
        trp_list_push_back(&slow_clients->ranks[kind][next], link);
    }

    slow_clients_publish(slow_clients);
    return next;
}

trp_list_link_t *trp_slow_clients_slowest(trp_slow_clients_t *slow_clients, trp_slow_client_kind_t kind)
{
    if (slow_clients->top == 0) {
        return nullptr;
    }
    return trp_list_first(&slow_clients->ranks[kind][slow_clients->top]);
}

uint32_t trp_slow_clients_find(const trp_slow_clients_t *slow_clients)
{
    uint32_t top = slow_clients->top;
    uint32_t who = slow_clients->index;
    for (uint32_t i = 0; i < TRP_DISPATCHERS_MAX; i++) {
        uint32_t other = atomic_load_explicit(&slow_clients->board->tops[i], memory_order_relaxed);
        if (other > top) {
            top = other;
            who = i;
        }
    }

    return who;
}
