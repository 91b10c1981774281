/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/lifecycle/failing.h"

#include <troupe/topics.h>

#include "base/clock.h"
#include "base/number.h"

/* Input behind more than this many other messages counts as absent. */
constexpr uint32_t FAILING_SEARCH_LEN_MAX = 64;

/* A success weighs more, so that an actor that fails on every second message repays an earlier debt. */
constexpr uint64_t FAILING_RESTART_COST = 2;
constexpr uint64_t FAILING_SUCCESS_GAIN = 3;
constexpr uint64_t FAILING_DEBT_LOW = 10 * FAILING_RESTART_COST;
constexpr uint64_t FAILING_DEBT_MAX = 32 * FAILING_RESTART_COST;

/* An actor that has worked for so long since its restart has no debt, or a slow one would stall while it repays. */
constexpr uint64_t FAILING_RECOVERY_NS = TRP_NS_PER_S;

static bool failing_is_input(const troupe_actor_t *cell, const trp_message_t *message)
{
    const bool is_plain = (message->flags & (TRP_MESSAGE_SYSTEM | TRP_MESSAGE_TIMER)) == 0;
    const bool is_answer = trp_id_is_ask(message->target) || message->type == TROUPE_TYPE_PUBSUB_ACK.id;
    const bool is_own = message->sender == cell->id && (message->flags & TRP_MESSAGE_FOREIGN) == 0;
    return is_plain && !is_answer && !is_own;
}

static const trp_message_t *failing_find_input(const troupe_actor_t *cell, const trp_message_t *message)
{
    for (uint32_t i = 0; i < FAILING_SEARCH_LEN_MAX && message != nullptr; i++) {
        if (failing_is_input(cell, message)) {
            return message;
        }
        message = message->next;
    }
    return nullptr;
}

/* A restart returns the stash to the front of the mailbox. */
static uintptr_t failing_next_input(const troupe_actor_t *cell, const trp_message_t *stash)
{
    const trp_message_t *stashed = failing_find_input(cell, stash);
    if (stashed != nullptr) {
        return (uintptr_t)stashed;
    }
    return (uintptr_t)failing_find_input(cell, cell->head);
}

static bool failing_is_at_marks(const trp_failing_t *failing, const troupe_actor_t *cell, const trp_message_t *stash)
{
    const uintptr_t next = failing_next_input(cell, stash);
    return next == failing->first || next == failing->second;
}

void trp_failing_mark(trp_failing_t *failing, const troupe_actor_t *cell)
{
    const trp_message_t *first = failing_find_input(cell, cell->head);
    const trp_message_t *second = nullptr;
    if (first != nullptr) {
        second = failing_find_input(cell, first->next);
    }

    failing->first = (uintptr_t)first;
    failing->second = (uintptr_t)second;
    failing->marked_at = cell->dispatcher->now;
}

void trp_failing_note_message(trp_failing_t *failing, const troupe_actor_t *cell, const trp_message_t *message)
{
    if (failing->first == 0 && failing_is_input(cell, message)) {
        failing->first = (uintptr_t)message;
    }
}

bool trp_failing_has_taken_input(const trp_failing_t *failing, const troupe_actor_t *cell, const trp_message_t *stash)
{
    return failing->first != 0 && failing->first != failing_next_input(cell, stash);
}

/* The last message that the actor has taken repays nothing, because the actor has failed on it or may still do so. */
static uint64_t failing_debt_left(const trp_failing_t *failing, const troupe_actor_t *cell, const trp_message_t *stash,
                                  uint32_t taken)
{
    if (failing_is_at_marks(failing, cell, stash)) {
        return failing->debt;
    }
    if (cell->dispatcher->now >= failing->marked_at + FAILING_RECOVERY_NS) {
        return 0;
    }

    const uint64_t handled = trp_max(taken - failing->taken, 1) - 1;
    return trp_sub_or_zero(failing->debt, handled * FAILING_SUCCESS_GAIN);
}

void trp_failing_note_restart(trp_failing_t *failing, const troupe_actor_t *cell, const trp_message_t *stash,
                              uint32_t taken)
{
    const uint64_t left = failing_debt_left(failing, cell, stash, taken);
    failing->debt = (uint8_t)trp_min(left + FAILING_RESTART_COST, FAILING_DEBT_MAX);
    failing->taken = taken;
    failing->goes_on = left > 0;
    if (left == 0) {
        failing->has_worked = true;
    }
}

bool trp_failing_goes_on(trp_failing_t *failing, const troupe_actor_t *cell, const trp_message_t *stash, uint32_t taken)
{
    /* Until the actor runs again, the marks are those of the restart before. The end is recorded, because later
     * messages reuse the addresses of the marked ones. */
    if (failing->goes_on && (cell->flags & TRP_CELL_RESTARTING) == 0) {
        failing->goes_on = failing_debt_left(failing, cell, stash, taken) > 0;
    }
    return failing->goes_on && !failing->has_worked;
}

bool trp_failing_mostly_works(const trp_failing_t *failing)
{
    return failing->debt < FAILING_DEBT_LOW;
}
