/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/laggards.h"

#define RANK_BITS 14u /* The first rank ends at twice this size. */

void trp_laggards_init(trp_laggards_t *laggards, trp_laggards_board_t *board, uint32_t index)
{
    laggards->board = board;
    laggards->index = index;
    laggards->top = 0;
    for (uint32_t kind = 0; kind < TRP_LAGGARD_KINDS; kind++) {
        for (uint32_t i = 0; i < TRP_LAGGARD_RANKS; i++) {
            trp_list_init(&laggards->ranks[kind][i]);
        }
    }
}

static uint8_t rank_of(size_t size)
{
    if (size == 0) {
        return 0;
    }
    uint8_t rank = 1;
    for (size >>= RANK_BITS + 1; size > 0 && rank < TRP_LAGGARD_RANKS - 1; size >>= 1) {
        rank++;
    }
    return rank;
}

static bool laggards_have(const trp_laggards_t *laggards, uint32_t rank)
{
    return !trp_list_is_empty(&laggards->ranks[TRP_LAGGARD_DOOR][rank]) ||
           !trp_list_is_empty(&laggards->ranks[TRP_LAGGARD_SESSION][rank]);
}

static void laggards_publish(trp_laggards_t *laggards)
{
    uint32_t top = TRP_LAGGARD_RANKS - 1;
    while (top > 0 && !laggards_have(laggards, top)) {
        top--;
    }
    if (top != laggards->top) {
        laggards->top = top;
        atomic_store_explicit(&laggards->board->tops[laggards->index], (uint8_t)top,
                              memory_order_relaxed);
    }
}

uint8_t trp_laggards_place(trp_laggards_t *laggards, trp_laggard_kind_t kind, trp_node_link_t *link,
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
        trp_list_push_back(&laggards->ranks[kind][next], link);
    }
    laggards_publish(laggards);
    return next;
}

trp_node_link_t *trp_laggards_slowest(trp_laggards_t *laggards, trp_laggard_kind_t kind)
{
    return laggards->top > 0 ? trp_list_first(&laggards->ranks[kind][laggards->top]) : NULL;
}

uint32_t trp_laggards_find(const trp_laggards_t *laggards)
{
    uint32_t top = laggards->top;
    uint32_t who = laggards->index;
    for (uint32_t i = 0; i < TRP_DISPATCHERS_MAX; i++) {
        uint32_t other = atomic_load_explicit(&laggards->board->tops[i], memory_order_relaxed);
        if (other > top) {
            top = other;
            who = i;
        }
    }
    return who;
}
