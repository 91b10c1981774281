/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/discovery/balancer.h"

#include <stddef.h>

#include "base/attr.h"
#include "base/memory.h"
#include "base/number.h"

constexpr uint32_t CAPACITY_MIN = 8;

typedef struct balancer_choice_cell {
    _Atomic uint64_t node, id, contract;
    _Atomic uint32_t instances;
    const troupe_service_t *_Atomic service;
    _Atomic bool is_once;
    _Atomic uint16_t first_missing;
} balancer_choice_cell_t;

struct trp_balancer_choice_row {
    trp_balancer_choice_row_t *outgrown; /* The next outgrown array. */
    balancer_choice_cell_t cells[];
};

void trp_balancer_fini(trp_balancer_t *choices)
{
    while (choices->outgrown != nullptr) {
        trp_balancer_choice_row_t *row = choices->outgrown;
        choices->outgrown = row->outgrown;
        trp_free(row);
    }
    trp_free(atomic_load_explicit(&choices->row, memory_order_relaxed));
}

/* ---- writing --------------------------------------------------------------------------------- */

static void balancer_reserve(trp_balancer_t *choices, uint32_t len)
{
    if (len <= choices->capacity) {
        return;
    }

    uint32_t capacity = choices->capacity < CAPACITY_MIN ? CAPACITY_MIN : len * 2;
    capacity = trp_max_u32(capacity, len);

    trp_balancer_choice_row_t *row = trp_calloc(1, sizeof(*row) + capacity * sizeof(row->cells[0]));
    if (row == nullptr) {
        return;
    }

    trp_balancer_choice_row_t *old = atomic_load_explicit(&choices->row, memory_order_relaxed);
    if (old != nullptr) {
        old->outgrown = choices->outgrown;
        choices->outgrown = old;
    }

    choices->capacity = capacity;
    /* Release: pairs with the acquire in balancer_try. */
    atomic_store_explicit(&choices->row, row, memory_order_release);
}

void trp_balancer_begin(trp_balancer_t *choices, uint32_t len_max, bool is_sharded)
{
    uint32_t turn = atomic_load_explicit(&choices->turn, memory_order_relaxed);
    atomic_store_explicit(&choices->turn, turn + 1, memory_order_relaxed);

    /* Orders the odd turn before what is written; pairs with the fence of the reader. */
    atomic_thread_fence(memory_order_seq_cst);

    balancer_reserve(choices, len_max);
    atomic_store_explicit(&choices->is_sharded, is_sharded, memory_order_relaxed);
    atomic_store_explicit(&choices->len, 0, memory_order_relaxed);
    atomic_store_explicit(&choices->reachable_len, 0, memory_order_relaxed);
}

void trp_balancer_add(trp_balancer_t *choices, const trp_balancer_choice_t *choice)
{
    uint32_t len = atomic_load_explicit(&choices->len, memory_order_relaxed);
    if (len == choices->capacity) {
        return;
    }

    trp_balancer_choice_row_t *row = atomic_load_explicit(&choices->row, memory_order_relaxed);
    balancer_choice_cell_t *cell = &row->cells[len];
    atomic_store_explicit(&cell->node, choice->servant.node, memory_order_relaxed);
    atomic_store_explicit(&cell->id, choice->servant.id, memory_order_relaxed);
    atomic_store_explicit(&cell->contract, choice->contract, memory_order_relaxed);
    atomic_store_explicit(&cell->instances, choice->instances, memory_order_relaxed);
    atomic_store_explicit(&cell->service, choice->service, memory_order_relaxed);
    atomic_store_explicit(&cell->is_once, choice->is_once, memory_order_relaxed);
    atomic_store_explicit(&cell->first_missing, choice->first_missing, memory_order_relaxed);

    /* Release: a reader that sees this length also sees an array that is long enough. */
    atomic_store_explicit(&choices->len, len + 1, memory_order_release);
}

void trp_balancer_mark(trp_balancer_t *choices)
{
    uint32_t len = atomic_load_explicit(&choices->len, memory_order_relaxed);
    /* Release: as in trp_balancer_add. */
    atomic_store_explicit(&choices->reachable_len, len, memory_order_release);
}

void trp_balancer_end(trp_balancer_t *choices)
{
    uint32_t turn = atomic_load_explicit(&choices->turn, memory_order_relaxed);
    /* Release: a reader that sees the even turn also sees all earlier writes. */
    atomic_store_explicit(&choices->turn, turn + 1, memory_order_release);
}

/* ---- taking ---------------------------------------------------------------------------------- */

static trp_balancer_choice_t cell_read(const balancer_choice_cell_t *cell)
{
    trp_balancer_choice_t choice;
    choice.servant.node = atomic_load_explicit(&cell->node, memory_order_relaxed);
    choice.servant.id = atomic_load_explicit(&cell->id, memory_order_relaxed);
    choice.contract = atomic_load_explicit(&cell->contract, memory_order_relaxed);
    choice.instances = atomic_load_explicit(&cell->instances, memory_order_relaxed);
    choice.service = atomic_load_explicit(&cell->service, memory_order_relaxed);
    choice.is_once = atomic_load_explicit(&cell->is_once, memory_order_relaxed);
    choice.first_missing = atomic_load_explicit(&cell->first_missing, memory_order_relaxed);
    return choice;
}

static bool cell_may_lack(const balancer_choice_cell_t *cell, uint16_t method)
{
    const uint16_t first = atomic_load_explicit(&cell->first_missing, memory_order_relaxed);
    return first != 0 && method >= first;
}

/* Preference after a failure: 2 on another node, 1 on the same node, 0 for the failed servant itself. */
static uint32_t standing_after(troupe_ref_t failed, troupe_ref_t servant)
{
    if (failed.node != servant.node) {
        return 2;
    }
    return failed.id != servant.id ? 1 : 0;
}

static TRP_NOINLINE uint32_t row_find_key(const trp_balancer_choice_row_t *row, uint32_t len,
                                          const trp_balancer_options_t *options, bool is_sharded)
{
    uint32_t best = 0;
    uint32_t best_standing = 0;
    uint64_t best_rank = 0;
    for (uint32_t i = 0; i < len; i++) {
        trp_balancer_choice_t choice = cell_read(&row->cells[i]);
        uint32_t standing = standing_after(options->failed, choice.servant);
        uint64_t rank = trp_key_rank(choice.servant, options->key_hash, is_sharded);
        if (rank == options->home && standing > 0) { /* Even if a neighbor on its node failed. */
            return i;
        }

        if (standing > best_standing || (standing == best_standing && rank >= best_rank)) {
            best_standing = standing;
            best_rank = rank;
            best = i;
        }
    }

    return best;
}

static uint32_t row_find_turn(const trp_balancer_choice_row_t *row, uint32_t len, const trp_balancer_options_t *options)
{
    uint32_t best = len > 1 ? options->turn % len : 0; /* A division is slow. */
    if (troupe_ref_is_none(options->failed) && !cell_may_lack(&row->cells[best], options->method)) {
        return best;
    }

    uint32_t best_standing = 0;
    for (uint32_t i = 0; i < len; i++) {
        uint32_t index = (uint32_t)(((uint64_t)options->turn + i) % len);
        uint32_t standing = standing_after(options->failed, cell_read(&row->cells[index]).servant);
        if (standing > 0 && !cell_may_lack(&row->cells[index], options->method)) {
            standing += 2; /* Above all that may lack it. */
        }
        if (standing > best_standing) {
            best_standing = standing;
            best = index;
        }
    }

    return best;
}

/* One read under the sequence lock. False: a write interfered. */
static bool balancer_try(trp_balancer_t *choices, const trp_balancer_options_t *options,
                         trp_balancer_choice_t *ret_choice, uint32_t *ret_len)
{
    /* Acquire: pairs with the release in trp_balancer_end. */
    uint32_t turn = atomic_load_explicit(&choices->turn, memory_order_acquire);

    uint32_t len = atomic_load_explicit(&choices->reachable_len, memory_order_acquire);
    if (len == 0) {
        len = atomic_load_explicit(&choices->len, memory_order_acquire);
    }

    if (len > 0) {
        const trp_balancer_choice_row_t *row = atomic_load_explicit(&choices->row, memory_order_acquire);
        bool is_sharded = atomic_load_explicit(&choices->is_sharded, memory_order_relaxed);
        uint32_t index;
        if (options->key_hash != 0) {
            index = row_find_key(row, len, options, is_sharded);
        } else {
            index = row_find_turn(row, len, options);
        }
        *ret_choice = cell_read(&row->cells[index]);
    }

    *ret_len = len;
    /* Orders the reads before the second load of `turn`; pairs with the fence in trp_balancer_begin. */
    atomic_thread_fence(memory_order_acquire);
    return (turn & 1u) == 0 && turn == atomic_load_explicit(&choices->turn, memory_order_relaxed);
}

bool trp_balancer_take(trp_balancer_t *choices, const trp_balancer_options_t *options,
                       trp_balancer_choice_t *ret_choice)
{
    uint32_t len = 0;
    while (!balancer_try(choices, options, ret_choice, &len)) {
        trp_cpu_relax();
    }
    return len > 0;
}
