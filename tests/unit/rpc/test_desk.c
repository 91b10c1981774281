/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of the desk alone: slots, and what their answers may look like. */

#include "rpc/pending/table.h"

#include <string.h>

#include "base/clock.h"
#include "rpc/frame.h"
#include "support/check.h"

static troupe_slot_t *desk_slot(trp_pending_table_t *desk)
{
    const trp_inflight_t underway = {.proxy = NULL};
    const trp_attempt_t attempt = {.deadline_ns = TRP_CLOCK_NEVER};
    troupe_slot_t *slot = NULL;
    REQUIRE_OK(trp_pending_table_take(desk, &underway, &attempt, &slot));
    return slot;
}

static bool always_again(void *context, troupe_slot_t *slot, troupe_err_t error)
{
    (void)error;
    *(uint32_t *)context += 1;
    trp_slot_renew_id(slot);
    return true;
}

/* Who is sent again after the end would wait for an answer that nobody gives out. */
static void closing_ends_what_would_be_sent_again(void)
{
    uint32_t agains = 0;
    const trp_pending_table_hooks_t hooks = {.context = &agains, .retry = always_again};
    trp_pending_table_t *desk = NULL;
    REQUIRE_OK(trp_pending_table_create(&hooks, &desk));
    troupe_slot_t *slot = desk_slot(desk);
    const trp_caller_answer_t failure = {.id = slot->id, .error = TROUPE_EFULL};
    CHECK(trp_pending_table_answer(desk, &failure));
    CHECK_EQ_U64(agains, 1);
    CHECK_FALSE(trp_slot_is_done(slot));
    trp_pending_table_close(desk);
    CHECK_EQ_U64(agains, 1);
    CHECK(trp_slot_is_done(slot));
    CHECK_ERR(slot->error, TROUPE_ESTOPPED);
    trp_pending_table_put(slot);
    trp_pending_table_destroy(&desk);
}

/* ---- answers in pieces ----------------------------------------------------------------------- */

static void desk_answer(trp_pending_table_t *desk, uint64_t id, const void *data, size_t size)
{
    const trp_caller_answer_t answer = {.id = id, .data = data, .size = size};
    CHECK(trp_pending_table_answer(desk, &answer));
}

/* A piece of that many bytes of an answer that is said to have `whole`. */
static void desk_answer_part(trp_pending_table_t *desk, uint64_t id, char fill, size_t size,
                             uint64_t whole)
{
    uint8_t part[TRP_ANSWER_SIZE + 1024];
    const trp_answer_t head = {.flags = TRP_ANSWER_PART, .id = id, .detail = whole};
    REQUIRE(size <= sizeof(part) - TRP_ANSWER_SIZE);
    trp_answer_put(part, &head);
    memset(part + TRP_ANSWER_SIZE, fill, size);
    desk_answer(desk, id, part, TRP_ANSWER_SIZE + size);
}

static void a_small_answer_may_come_in_pieces(void)
{
    const trp_pending_table_hooks_t hooks = {.context = NULL};
    uint8_t before[TRP_ANSWER_SIZE + 100] = {1};
    char expected[40];
    trp_pending_table_t *desk = NULL;
    REQUIRE_OK(trp_pending_table_create(&hooks, &desk));
    memset(before + TRP_ANSWER_SIZE, 'b', sizeof(before) - TRP_ANSWER_SIZE);
    memset(expected, 'p', sizeof(expected));
    troupe_slot_t *slot = desk_slot(desk);
    desk_answer(desk, slot->id, before, sizeof(before));
    CHECK_EQ_BYTES(trp_slot_data(slot), slot->size, before, sizeof(before));
    trp_pending_table_put(slot);
    slot = desk_slot(desk); /* The same, where those bytes still are. */
    desk_answer_part(desk, slot->id, 'p', 30, sizeof(expected));
    CHECK_FALSE(trp_slot_is_done(slot));
    desk_answer_part(desk, slot->id, 'p', 10, sizeof(expected));
    CHECK(trp_slot_is_done(slot));
    CHECK_OK(slot->error);
    CHECK_EQ_BYTES(trp_slot_data(slot), slot->size, expected, sizeof(expected));
    trp_pending_table_put(slot);
    trp_pending_table_destroy(&desk);
}

static void pieces_that_do_not_fit_are_refused(void)
{
    const trp_pending_table_hooks_t hooks = {.context = NULL};
    const uint64_t wholes[] = {599, 100, 0, UINT64_MAX}; /* As the second piece has it. */
    trp_pending_table_t *desk = NULL;
    REQUIRE_OK(trp_pending_table_create(&hooks, &desk));
    for (size_t i = 0; i < TRP_ARRAY_LEN(wholes); i++) {
        troupe_slot_t *slot = desk_slot(desk);
        desk_answer_part(desk, slot->id, 'p', 500, 1000);
        desk_answer_part(desk, slot->id, 'p', 100, wholes[i]);
        CHECK(trp_slot_is_done(slot));
        CHECK_ERR(slot->error, TROUPE_EPROTOCOL);
        CHECK_EQ_U64(slot->size, 0);
        trp_pending_table_put(slot);
    }
    trp_pending_table_destroy(&desk);
}

/* Whose servant was lost in the middle of it. */
static void pieces_of_two_answers_are_not_put_together(void)
{
    uint32_t agains = 0;
    const trp_pending_table_hooks_t hooks = {.context = &agains, .retry = always_again};
    char expected[1000];
    trp_pending_table_t *desk = NULL;
    REQUIRE_OK(trp_pending_table_create(&hooks, &desk));
    memset(expected, 'b', sizeof(expected));
    troupe_slot_t *slot = desk_slot(desk);
    desk_answer_part(desk, slot->id, 'a', 500, sizeof(expected));
    const trp_caller_answer_t failure = {.id = slot->id, .error = TROUPE_EUNREACHABLE};
    CHECK(trp_pending_table_answer(desk, &failure));
    CHECK_EQ_U64(agains, 1);
    desk_answer_part(desk, slot->id, 'b', 500, sizeof(expected));
    CHECK_FALSE(trp_slot_is_done(slot));
    desk_answer_part(desk, slot->id, 'b', 500, sizeof(expected));
    CHECK(trp_slot_is_done(slot));
    CHECK_EQ_BYTES(trp_slot_data(slot), slot->size, expected, sizeof(expected));
    trp_pending_table_put(slot);
    trp_pending_table_destroy(&desk);
}

static const check_case_t cases[] = {
    CHECK_CASE(pieces_of_two_answers_are_not_put_together),
    CHECK_CASE(closing_ends_what_would_be_sent_again),
    CHECK_CASE(a_small_answer_may_come_in_pieces),
    CHECK_CASE(pieces_that_do_not_fit_are_refused),
};

CHECK_MAIN("rpc.desk", cases)
