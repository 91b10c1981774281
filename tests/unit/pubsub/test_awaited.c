/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a confirmed publish waits for. */

#include "pubsub/confirm/pending_acks.h"
#include "support/check.h"

static trp_pending_acks_t awaited;

static void answer(uint64_t node, uint32_t taken, uint32_t missed, uint32_t parts)
{
    const trp_confirm_answer_t what = {
        .node = node, .taken = taken, .missed = missed, .parts = parts};
    trp_pending_acks_add(&awaited, &what);
}

static void it_is_complete_when_all_have_answered(void)
{
    REQUIRE_OK(trp_pending_acks_begin(&awaited, 2));
    CHECK(trp_pending_acks_is_complete(&awaited));
    trp_pending_acks_expect(&awaited, 0, 1);
    trp_pending_acks_expect(&awaited, 0, 1);
    trp_pending_acks_expect(&awaited, 7, TRP_PENDING_ACKS_PARTS);
    answer(0, 2, 0, 1);
    answer(7, 0, 1, 2);
    CHECK(!trp_pending_acks_is_complete(&awaited));
    answer(0, 0, 3, 1);
    CHECK(!trp_pending_acks_is_complete(&awaited));
    answer(7, 0, 0, 2);
    CHECK(trp_pending_acks_is_complete(&awaited));
    CHECK_EQ_U64(awaited.taken, 2);
    CHECK_EQ_U64(awaited.missed, 4);
    CHECK_EQ_U64(trp_pending_acks_nodes(&awaited), 1);
    trp_pending_acks_fini(&awaited);
}

static void an_answer_may_come_before_it_is_known_to_be_owed(void)
{
    const trp_confirm_answer_t passed = {.next = 7, .parts = 1};
    for (uint32_t is_early = 0; is_early < 2; is_early++) {
        REQUIRE_OK(trp_pending_acks_begin(&awaited, 1));
        trp_pending_acks_expect(&awaited, 0, 1);
        if (is_early != 0) {
            answer(7, 1, 0, 1);
            CHECK(!trp_pending_acks_is_complete(&awaited));
        }
        trp_pending_acks_add(&awaited, &passed);
        CHECK(trp_pending_acks_is_complete(&awaited) == (is_early != 0));
        if (is_early == 0) {
            answer(7, 1, 0, 1);
        }
        CHECK(trp_pending_acks_is_complete(&awaited));
        CHECK_EQ_U64(awaited.taken, 1);
        CHECK_EQ_U64(trp_pending_acks_nodes(&awaited), 1);
        trp_pending_acks_fini(&awaited);
    }
}

static void nodes_that_nobody_asked_are_not_counted(void)
{
    REQUIRE_OK(trp_pending_acks_begin(&awaited, 1));
    trp_pending_acks_expect(&awaited, 0, 1);
    answer(8, 5, 1, 1); /* There is room for it, as there is for one that it is passed on to. */
    CHECK(!trp_pending_acks_is_complete(&awaited));
    answer(0, 0, 0, 1);
    CHECK(trp_pending_acks_is_complete(&awaited));
    CHECK_EQ_U64(awaited.taken, 0);
    CHECK_EQ_U64(awaited.missed, 0);
    CHECK_EQ_U64(trp_pending_acks_nodes(&awaited), 0);
    trp_pending_acks_fini(&awaited);
}

static void nodes_that_nobody_asked_take_no_place_of_one_that_is(void)
{
    const trp_confirm_answer_t passed = {.next = 7, .parts = 1};
    REQUIRE_OK(trp_pending_acks_begin(&awaited, 1));
    trp_pending_acks_expect(&awaited, 0, 1);
    answer(8, 5, 0, 1);
    trp_pending_acks_add(&awaited, &passed);
    CHECK(!trp_pending_acks_is_complete(&awaited));
    answer(7, 1, 0, 1);
    CHECK(trp_pending_acks_is_complete(&awaited));
    CHECK_EQ_U64(awaited.taken, 1);
    CHECK_EQ_U64(trp_pending_acks_nodes(&awaited), 1);
    trp_pending_acks_fini(&awaited);
}

static const check_case_t cases[] = {
    CHECK_CASE(it_is_complete_when_all_have_answered),
    CHECK_CASE(an_answer_may_come_before_it_is_known_to_be_owed),
    CHECK_CASE(nodes_that_nobody_asked_are_not_counted),
    CHECK_CASE(nodes_that_nobody_asked_take_no_place_of_one_that_is),
};

CHECK_MAIN("pubsub.awaited", cases)
