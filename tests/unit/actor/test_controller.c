/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Properties of the flow controller, over a grid of receivers, paces and sizes. The senders use all of their credit. */

#include "actor/api/budget.h"
#include "actor/flow/receiver/controller.h"
#include "actor/flow/sender/credits.h"
#include "base/memory.h"
#include "base/number.h"
#include "support/check.h"

#define MIB (UINT64_C(1) << 20)
#define STALL_NS (10 * TRP_NS_PER_S)

typedef struct model {
    trp_controller_params_t params;
    trp_controller_t controller;
    trp_controller_sample_t sample;
    uint64_t each_ns; /* The work for one message. */
    uint64_t size;
    uint64_t worked_ns; /* On the current message. */
    uint64_t granted;
    bool has_senders;
} model_t;

static trp_controller_decision_t step(model_t *model)
{
    trp_controller_sample_t *sample = &model->sample;
    model->worked_ns += sample->tick_ns;
    const uint32_t taken = (uint32_t)trp_min(model->worked_ns / model->each_ns, sample->backlog.len);
    model->worked_ns %= model->each_ns;
    sample->now += sample->tick_ns;
    sample->backlog.taken += taken;
    sample->backlog.len -= taken;
    sample->backlog.size = sample->backlog.len * model->size;
    const trp_controller_decision_t decision = trp_controller_step(&model->controller, &model->params, sample);
    sample->tick_ns = trp_controller_bound_tick(
        trp_controller_next_tick(&model->controller, &decision, sample->tick_ns), true, 1, STALL_NS);
    if (model->has_senders) {
        model->granted += decision.credits;
        model->controller.arrived = decision.credits;
        sample->backlog.len += (uint32_t)decision.credits;
    }
    return decision;
}

static uint64_t limit_len(const model_t *model)
{
    return trp_min(model->controller.len_max, model->controller.size_max / model->size + 1);
}

/* Each model begins at three times its limit. Its count of taken messages soon wraps. */
static void for_each_model(void (*check)(model_t *model))
{
    static const trp_controller_params_t receivers[] = {
        {.len = 4096, .size = 16 * MIB, .fresh_len = 4096, .size_cap = 64 * MIB, .follows_pace = true},
        {.len = 256, .size = MIB, .fresh_len = 4096, .size_cap = 2 * MIB, .follows_pace = true},
        {.len = 65536, .size = 64 * MIB, .fresh_len = 65536, .size_cap = 8 * MIB, .follows_pace = true},
        {.len = 4096, .size = 16 * MIB, .fresh_len = 4096, .size_cap = SIZE_MAX},
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(receivers); i++) {
        for (uint64_t each_ns = 200; each_ns < TRP_NS_PER_S; each_ns *= 10) {
            for (uint64_t size = 8; size < MIB; size *= 8) {
                model_t model = {.params = receivers[i], .each_ns = each_ns, .size = size, .has_senders = true};
                const uint64_t len = 3 * trp_min(model.params.len, model.params.size / size);
                model.params.stall_ns = STALL_NS;
                model.sample = (trp_controller_sample_t){
                    .backlog = {.len = (uint32_t)len, .size = len * size, .taken = UINT32_MAX - 5},
                    .tick_ns = TRP_NS_PER_MS,
                    .is_limiting = true};
                trp_controller_start(&model.controller, &model.params, model.sample.backlog, 0);
                check(&model);
            }
        }
    }
}

static void check_credit(model_t *model)
{
    uint64_t unpaid = 0;
    for (uint32_t i = 0; i < 1000; i++) {
        const trp_controller_decision_t decision = step(model);
        unpaid = decision.credits > 0 ? 0 : unpaid + decision.taken;
        REQUIRE(unpaid < 2 && !decision.is_stalled);
    }
}

static void a_receiver_that_progresses_grants_credit(void)
{
    for_each_model(check_credit);
}

static void check_shrinking(model_t *model)
{
    const uint64_t first_len = model->sample.backlog.len;
    uint64_t taken = step(model).taken;
    for (uint32_t i = 0; i < 10000 && model->controller.sample.len > limit_len(model); i++) {
        REQUIRE(model->sample.backlog.len + taken / 4 <= first_len);
        taken += step(model).taken;
    }
}

static void a_backlog_above_its_limit_shrinks(void)
{
    for_each_model(check_shrinking);
}

static void check_bound(model_t *model)
{
    for (uint32_t i = 0; i < 1000; i++) {
        const uint64_t before = model->sample.backlog.len;
        (void)step(model);
        REQUIRE(model->sample.backlog.len <= trp_max(before, limit_len(model) + 1));
        REQUIRE(model->controller.size_max <= model->params.size_cap);
    }
}

static void credit_never_raises_a_backlog_above_its_limit(void)
{
    for_each_model(check_bound);
}

static void check_stall(model_t *model)
{
    model->each_ns = UINT64_MAX;
    model->sample.is_waiting = true;
    while (model->sample.now < 2 * STALL_NS) {
        REQUIRE(!step(model).is_stalled);
    }
    const uint64_t due = model->sample.now + STALL_NS;
    model->sample.is_waiting = false;
    while (model->sample.now < due) {
        const bool is_stalled = step(model).is_stalled;
        REQUIRE(is_stalled == (model->sample.now >= due));
    }
    CHECK_EQ_U64(model->granted, 0);
}

static void a_receiver_stalls_on_time_unless_it_waits_for_another(void)
{
    for_each_model(check_stall);
}

static void check_lift(model_t *model)
{
    const uint64_t due = model->sample.backlog.len * model->each_ns + TRP_NS_PER_S / 4;
    model->has_senders = false;
    while (!step(model).stays_low) {
        REQUIRE(model->sample.now < due);
    }
    CHECK(model->sample.backlog.len <= limit_len(model) / 2);
}

static void a_backlog_that_drains_lets_its_senders_go(void)
{
    for_each_model(check_lift);
}

static void a_half_full_inbox_grants_most_credit_while_its_batch_is_handled(void)
{
    const trp_controller_params_t params = {
        .len = 1024, .size = MIB, .fresh_len = 1024, .size_cap = MIB, .stall_ns = STALL_NS};
    trp_controller_sample_t sample = {.backlog = {.len = 9000, .size = 9 * MIB, .taken = 1000},
                                      .now = TRP_NS_PER_S,
                                      .is_limiting = true,
                                      .is_inbox = true,
                                      .is_half_full = true};
    trp_controller_t controller = {0};
    trp_controller_start(&controller, &params, (trp_backlog_t){.len = 10000, .size = 10 * MIB}, 0);
    CHECK_EQ_U64(trp_controller_step(&controller, &params, &sample).credits, 250);
    sample.now += TRP_NS_PER_S;
    sample.freed = 1000;
    CHECK_EQ_U64(trp_controller_step(&controller, &params, &sample).credits, 750);
}

static void a_wait_for_memory_stalls_only_without_a_new_low(void)
{
    trp_budget_clock_t clock = {0};
    CHECK(!trp_budget_clock_step(&clock, 100, 1000, 160).may_relent);
    CHECK(!trp_budget_clock_step(&clock, 100, 1009, 160).may_relent);
    CHECK(trp_budget_clock_step(&clock, 99, 1010, 160).may_relent);
    CHECK(!trp_budget_clock_step(&clock, 120, 1169, 160).is_stalled);
    CHECK(trp_budget_clock_step(&clock, 99, 1170, 160).is_stalled);
    CHECK(!trp_budget_clock_step(&clock, 98, 1171, 160).is_stalled);
}

/* ---- single rules ---------------------------------------------------------------------------- */

static const trp_controller_params_t plain = {
    .len = 2000, .size = MIB, .fresh_len = 4000, .size_cap = 64 * MIB, .stall_ns = STALL_NS};

static trp_controller_t begin(uint32_t len)
{
    trp_controller_t controller = {0};
    trp_controller_start(&controller, &plain, (trp_backlog_t){.len = len, .size = (size_t)len * 100}, 0);
    return controller;
}

/* In one tick, the receiver takes that many messages, and as many arrive. */
static trp_controller_decision_t work(trp_controller_t *controller, uint32_t taken, trp_controller_sample_t sample)
{
    sample.backlog = controller->sample;
    sample.backlog.taken += taken;
    sample.tick_ns = TRP_CONTROLLER_TICK_NS;
    sample.now = controller->sampled_at + sample.tick_ns;
    sample.is_limiting = true;
    controller->arrived = taken;
    return trp_controller_step(controller, &plain, &sample);
}

static void the_pace_follows_a_receiver_that_slows_down(void)
{
    trp_controller_t controller = begin(1000);
    for (uint32_t i = 0; i < 1200; i++) {
        (void)work(&controller, i < 1000 ? 100 : 1, (trp_controller_sample_t){0});
    }
    CHECK_GE_U64(trp_controller_delay_ns(&controller, 1), TRP_CONTROLLER_TICK_NS / 2);
}

static void a_burst_is_not_limited_until_its_mail_has_had_to_wait(void)
{
    trp_controller_t controller = begin(3000);
    CHECK(!trp_controller_has_reached(&controller, controller.sample, 1));
    (void)work(&controller, 1, (trp_controller_sample_t){0});
    CHECK(trp_controller_has_reached(&controller, controller.sample, 1));
}

static void a_backlog_that_takes_two_ticks_is_below_the_limit_in_length_and_size(void)
{
    trp_controller_t controller = begin(20000);
    (void)work(&controller, 10000, (trp_controller_sample_t){0});
    CHECK(!trp_controller_has_reached(&controller, controller.sample, 1));
}

static void a_half_full_mailbox_grants_nothing_unless_it_shrinks(void)
{
    trp_controller_t controller = begin(20000);
    CHECK_GT_U64(work(&controller, 100, (trp_controller_sample_t){0}).credits, 0);
    CHECK_EQ_U64(work(&controller, 100, (trp_controller_sample_t){.is_half_full = true}).credits, 0);
}

static void a_member_just_below_the_busy_mark_keeps_its_state(void)
{
    trp_controller_t controller = begin(4);
    CHECK(!work(&controller, 1, (trp_controller_sample_t){0}).is_busy);
    CHECK(work(&controller, 1, (trp_controller_sample_t){.was_busy = true}).is_busy);
}

static void a_receiver_sends_at_most_20000_notices_a_second(void)
{
    for (uint32_t notices = 1; notices <= 10000; notices *= 10) {
        CHECK_LE_U64(notices * TRP_NS_PER_S / trp_controller_bound_tick(0, true, notices, STALL_NS), 20000);
    }
}

/* ---- the sender's credit --------------------------------------------------------------------- */

static int64_t credit_after(trp_notice_t notice, uint32_t times)
{
    trp_credits_t credits;
    notice.kind = TRP_NOTICE_CREDIT;
    trp_credits_init(&credits, 1, 0);
    for (uint32_t i = 0; i < times; i++) {
        trp_credits_update(&credits, 1, &notice, 0);
        trp_credits_settle(&credits, 0);
    }
    const int64_t left = trp_credits_left(&credits);
    trp_credits_fini(&credits);
    return left;
}

static void unused_credit_does_not_add_up_to_a_burst(void)
{
    CHECK(credit_after((trp_notice_t){.credits = 10}, 100) == 20);
}

static void a_half_full_member_limits_its_group_alone(void)
{
    CHECK(credit_after((trp_notice_t){.members = 2}, 1) > 0);
    CHECK(credit_after((trp_notice_t){.members = 2, .flags = TRP_NOTICE_HARD}, 1) == 0);
}

/* Returns the messages that a sender which uses all of its credit sends in that time. */
static int64_t credit_spend(trp_credits_t *credits, uint64_t *now, uint64_t ms)
{
    int64_t sent = 0;
    for (const uint64_t end = *now + ms * TRP_NS_PER_MS; *now < end;) {
        *now += 100 * TRP_NS_PER_MS;
        trp_credits_settle(credits, *now);
        credits->spent = trp_credits_left(credits);
        sent += credits->spent;
    }
    return sent;
}

static void a_loan_is_taken_evenly_and_only_once_until_it_is_repaid(void)
{
    trp_notice_t notice = {.kind = TRP_NOTICE_CREDIT, .loan = trp_notice_loan_encode(1000)};
    uint64_t now = 0;
    trp_credits_t credits;
    trp_credits_init(&credits, 1, now);
    trp_credits_update(&credits, 1, &notice, now);
    CHECK(credit_spend(&credits, &now, 500) == 0);
    CHECK(credit_spend(&credits, &now, 1000) == 96);
    CHECK(credit_spend(&credits, &now, 60000) == 31 * 31 - 96);

    notice.credits = 600;
    trp_credits_update(&credits, 1, &notice, now);
    CHECK(credit_spend(&credits, &now, 60000) == 600 + 100);
    trp_credits_fini(&credits);
}

static void a_notice_that_finds_no_memory_sets_no_limit(void)
{
    trp_credits_t credits;
    trp_credits_init(&credits, 1, 0);
    trp_memory_fail_after(0);
    trp_credits_update(&credits, 1, &(trp_notice_t){.kind = TRP_NOTICE_CREDIT}, 0);
    (void)trp_memory_fail_off();

    CHECK_EQ_U64(trp_table_len(&credits.receivers), 0);
    trp_credits_fini(&credits);
}

static void a_chain_of_waits_gets_new_roots_and_counts_as_a_cycle_at_255(void)
{
    const trp_payer_t payer = {.ref = {2, 2}, .is_congested = true};
    trp_credits_t credits;
    trp_credits_init(&credits, 1, 0);
    for (uint16_t depth = 3; depth <= 255; depth++) {
        trp_wait_root_t root = {0};
        trp_credits_update(&credits, 1, &(trp_notice_t){.kind = TRP_NOTICE_CREDIT, .depth = depth}, 0);
        trp_credits_settle(&credits, 0);
        CHECK_EQ_U64(trp_credits_judge(&credits, &payer, &root), depth < 255 ? TRP_CREDIT_WAIT : TRP_CREDIT_CYCLE);
        CHECK(depth == 255 || troupe_ref_equal(root.actor, payer.ref) == ((depth & (depth + 1)) == 0));
    }
    trp_credits_fini(&credits);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_receiver_that_progresses_grants_credit),
    CHECK_CASE(a_backlog_above_its_limit_shrinks),
    CHECK_CASE(credit_never_raises_a_backlog_above_its_limit),
    CHECK_CASE(a_receiver_stalls_on_time_unless_it_waits_for_another),
    CHECK_CASE(a_backlog_that_drains_lets_its_senders_go),
    CHECK_CASE(a_half_full_inbox_grants_most_credit_while_its_batch_is_handled),
    CHECK_CASE(a_wait_for_memory_stalls_only_without_a_new_low),
    CHECK_CASE(the_pace_follows_a_receiver_that_slows_down),
    CHECK_CASE(a_burst_is_not_limited_until_its_mail_has_had_to_wait),
    CHECK_CASE(a_backlog_that_takes_two_ticks_is_below_the_limit_in_length_and_size),
    CHECK_CASE(a_half_full_mailbox_grants_nothing_unless_it_shrinks),
    CHECK_CASE(a_member_just_below_the_busy_mark_keeps_its_state),
    CHECK_CASE(a_receiver_sends_at_most_20000_notices_a_second),
    CHECK_CASE(unused_credit_does_not_add_up_to_a_burst),
    CHECK_CASE(a_half_full_member_limits_its_group_alone),
    CHECK_CASE(a_loan_is_taken_evenly_and_only_once_until_it_is_repaid),
    CHECK_CASE(a_notice_that_finds_no_memory_sets_no_limit),
    CHECK_CASE(a_chain_of_waits_gets_new_roots_and_counts_as_a_cycle_at_255),
};

CHECK_MAIN("actor.controller", cases)
