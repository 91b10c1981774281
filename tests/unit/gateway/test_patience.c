/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The arithmetic of waiting for a client, against a plain model of it. */

#include "gateway/session/timeouts.h"
#include "support/check.h"

static const trp_timeouts_limits_t limits = {
    .idle_ns = 1000, .frame_ns = 300, .beat_ns = TRP_CLOCK_NEVER, .answer_ns = TRP_CLOCK_NEVER};

static void silence_ends_after_the_idle_time(void)
{
    trp_timeouts_t patience = {0};
    trp_timeouts_restart(&patience, 5000);
    CHECK_EQ_U64(trp_timeouts_due(&patience, &limits), 6000);
    CHECK_FALSE(trp_timeouts_heard(&patience, 5500, true, false));
    CHECK_EQ_U64(trp_timeouts_due(&patience, &limits), 6500);
}

static void a_frame_s_time_begins_with_its_first_byte(void)
{
    trp_timeouts_t patience = {0};
    trp_timeouts_restart(&patience, 5000);
    CHECK_TRUE(trp_timeouts_heard(&patience, 5100, false, true));
    CHECK_FALSE(trp_timeouts_heard(&patience, 5200, false, true));
    CHECK_FALSE(trp_timeouts_heard(&patience, 5300, false, true));
    CHECK_EQ_U64(trp_timeouts_due(&patience, &limits), 5400);
    /* Its rest comes with the beginning of the next. */
    CHECK_TRUE(trp_timeouts_heard(&patience, 5350, true, true));
    CHECK_EQ_U64(trp_timeouts_due(&patience, &limits), 5650);
    CHECK_FALSE(trp_timeouts_heard(&patience, 5360, true, false));
    CHECK_EQ_U64(trp_timeouts_due(&patience, &limits), 6360);
}

static void for_ever_is_never_due(void)
{
    const trp_timeouts_limits_t patient = {.idle_ns = TRP_CLOCK_NEVER,
                                           .frame_ns = TRP_CLOCK_NEVER,
                                           .beat_ns = TRP_CLOCK_NEVER,
                                           .answer_ns = TRP_CLOCK_NEVER};
    trp_timeouts_t patience = {0};
    trp_timeouts_restart(&patience, 5000);
    CHECK_EQ_U64(trp_timeouts_due(&patience, &patient), TRP_CLOCK_NEVER);
    (void)trp_timeouts_heard(&patience, 5100, false, true);
    CHECK_EQ_U64(trp_timeouts_due(&patience, &patient), TRP_CLOCK_NEVER);
}

static void whoever_could_not_be_heard_begins_anew(void)
{
    trp_timeouts_t patience = {0};
    trp_timeouts_restart(&patience, 5000);
    (void)trp_timeouts_heard(&patience, 5100, false, true);
    trp_timeouts_restart(&patience, 9000);
    CHECK_EQ_U64(trp_timeouts_due(&patience, &limits), 10000);
}

static void whoever_is_silent_is_asked_once_and_has_to_answer(void)
{
    const trp_timeouts_limits_t asking = {
        .idle_ns = TRP_CLOCK_NEVER, .frame_ns = TRP_CLOCK_NEVER, .beat_ns = 1000, .answer_ns = 200};
    trp_timeouts_t patience = {0};
    trp_timeouts_restart(&patience, 5000);
    CHECK_EQ_U64(trp_timeouts_due(&patience, &asking), 6000);
    CHECK_EQ_U64(trp_timeouts_beat_due(&patience, &asking), 6000);
    CHECK_EQ_U64(trp_timeouts_answer_due(&patience, &asking), TRP_CLOCK_NEVER);
    patience.asked_ns = 6010;
    CHECK_EQ_U64(trp_timeouts_beat_due(&patience, &asking), TRP_CLOCK_NEVER);
    CHECK_EQ_U64(trp_timeouts_due(&patience, &asking), 6210);
    /* Anything is an answer, also one that comes at once. */
    CHECK_FALSE(trp_timeouts_heard(&patience, 6010, false, false));
    CHECK_EQ_U64(trp_timeouts_due(&patience, &asking), 7010);
}

static void who_has_said_nothing_yet_has_less_time_and_may_come_to_listen(void)
{
    trp_timeouts_limits_t first = {.idle_ns = 1000, .first_ns = 100};
    CHECK_EQ_U64(trp_timeouts_silence(&first, false, false), 100);
    CHECK_EQ_U64(trp_timeouts_silence(&first, false, true), 100);
    CHECK_EQ_U64(trp_timeouts_silence(&first, true, false), 1000);
    first.lets_listen = true;
    CHECK_EQ_U64(trp_timeouts_silence(&first, false, false), 100);
    CHECK_EQ_U64(trp_timeouts_silence(&first, false, true), 1000);
    first.first_ns = TRP_CLOCK_NEVER;
    CHECK_EQ_U64(trp_timeouts_silence(&first, false, false), 1000);
}

static void who_is_told_something_may_be_silent_meanwhile(void)
{
    trp_timeouts_limits_t mutual = limits;
    trp_timeouts_t patience = {0};
    uint32_t seen = 0;
    mutual.is_mutual = true;
    trp_timeouts_restart(&patience, 5000);
    trp_timeouts_extend_idle(&patience, &mutual, 5999, false, 1, &seen); /* It is not over yet. */
    CHECK_EQ_U64(trp_timeouts_idle_due(&patience, &mutual), 6000);
    trp_timeouts_extend_idle(&patience, &mutual, 6000, false, 1, &seen);
    CHECK_EQ_U64(trp_timeouts_idle_due(&patience, &mutual), 7000);
    CHECK_EQ_I64(trp_timeouts_check(&patience, &mutual, 6999), TROUPE_SESSION_OPEN);
    trp_timeouts_extend_idle(&patience, &mutual, 7000, false, 1,
                             &seen); /* Nothing more was sent. */
    CHECK_EQ_I64(trp_timeouts_check(&patience, &mutual, 7000), TROUPE_SESSION_IDLE);
    CHECK_EQ_U64(trp_timeouts_idle_due(&patience, &mutual), 7000);
    trp_timeouts_extend_idle(&patience, &mutual, 7000, true, 1, &seen);
    CHECK_EQ_U64(trp_timeouts_idle_due(&patience, &mutual), 8000);
    trp_timeouts_extend_idle(&patience, &limits, 8000, true, 2, &seen); /* Its own silence alone. */
    CHECK_EQ_U64(trp_timeouts_idle_due(&patience, &limits), 8000);
}

static const check_case_t cases[] = {
    CHECK_CASE(who_is_told_something_may_be_silent_meanwhile),
    CHECK_CASE(who_has_said_nothing_yet_has_less_time_and_may_come_to_listen),
    CHECK_CASE(whoever_is_silent_is_asked_once_and_has_to_answer),
    CHECK_CASE(silence_ends_after_the_idle_time),
    CHECK_CASE(a_frame_s_time_begins_with_its_first_byte),
    CHECK_CASE(for_ever_is_never_due),
    CHECK_CASE(whoever_could_not_be_heard_begins_anew),
};

CHECK_MAIN("gateway.patience", cases)
