/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A stash that its own actor ends keeps its back-pressure. A stash that waits for its sender lets that sender go on. */

#include "simulator/stage.h"

#define PER_TICK 2000u
#define RECORDS 30000u

typedef enum wake_up { BY_PERIODIC_TIMER, BY_TIMER, BY_SLEEP, BY_OFFLOAD } wake_up_t;

static struct run {
    wake_up_t wake_up;
    uint32_t period_ms;
    uint32_t allowed;
    uint64_t handled;
} run;

static troupe_err_t limiter_tick(troupe_actor_t *self);

static troupe_err_t limiter_on_sleep(troupe_actor_t *self, void *state TRP_UNUSED,
                                     const troupe_reply_t *reply TRP_UNUSED, void *context TRP_UNUSED)
{
    return limiter_tick(self);
}

static troupe_err_t limiter_job(void *context TRP_UNUSED)
{
    stage_sleep(run.period_ms);
    return TROUPE_OK;
}

static troupe_err_t limiter_on_job(troupe_actor_t *self, void *state TRP_UNUSED, troupe_err_t err TRP_UNUSED,
                                   void *context TRP_UNUSED)
{
    return self != NULL ? limiter_tick(self) : TROUPE_OK;
}

static troupe_err_t wake_up_later(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    switch (run.wake_up) {
    case BY_PERIODIC_TIMER:
        return troupe_timer_every(self, 1, run.period_ms, TROUPE_TYPE_BYTES, "", 0);
    case BY_TIMER:
        return troupe_timer_once(self, 1, run.period_ms, TROUPE_TYPE_BYTES, "", 0);
    case BY_SLEEP:
        return troupe_sleep(self, run.period_ms, limiter_on_sleep, NULL);
    default:
        return troupe_offload(self, limiter_job, limiter_on_job, NULL);
    }
}

static troupe_err_t limiter_tick(troupe_actor_t *self)
{
    run.allowed = PER_TICK;
    troupe_unstash_all(self);
    return run.wake_up != BY_PERIODIC_TIMER ? wake_up_later(self, NULL, NULL) : TROUPE_OK;
}

static troupe_err_t pass_or_stash(troupe_actor_t *self)
{
    if (run.allowed == 0) {
        return troupe_stash(self);
    }
    run.allowed--;
    run.handled++;
    return TROUPE_OK;
}

static troupe_err_t limiter_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    return message->size == 0 ? limiter_tick(self) : pass_or_stash(self);
}

/* Sends up to RECORDS messages within that time, and returns their number. */
static uint64_t feed(troupe_ref_t to, uint64_t time_ms)
{
    const uint64_t end_ms = troupe_sim_now_ms(stage.sim) + time_ms;
    uint64_t sent = 0;
    while (sent < RECORDS && troupe_sim_now_ms(stage.sim) < end_ms) {
        sent += stage_tell(0, to, 200) == TROUPE_OK;
        stage_sleep(sent % 100 == 0);
    }
    return sent;
}

static void a_rate_limiter_keeps_its_back_pressure(void)
{
    static const troupe_behavior_t limiter = {
        .size = sizeof(limiter), .init = wake_up_later, .receive = limiter_receive};
    static const struct run runs[] = {
        {BY_PERIODIC_TIMER, .period_ms = 1000}, {BY_PERIODIC_TIMER, .period_ms = 5000}, {BY_TIMER, .period_ms = 2000},
        {BY_SLEEP, .period_ms = 1000},          {BY_OFFLOAD, .period_ms = 1000},        {BY_OFFLOAD, .period_ms = 4000},
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(runs); i++) {
        run = runs[i];
        stage_begin(1, 0);
        const uint64_t sent = feed(stage_spawn(0, &limiter, NULL), 4 * (uint64_t)run.period_ms);
        CHECK_LT_U64(sent - run.handled, 3 * PER_TICK);
        /* Offloads that follow each other for ever look like unfinished work. */
        CHECK_ERR(troupe_node_stop(stage_node(0), 10 * run.period_ms),
                  run.wake_up == BY_OFFLOAD ? TROUPE_ETIMEOUT : TROUPE_OK);
        CHECK_EQ_U64(run.handled, sent);
        stage_end();
    }
}

/* Ignores its timer, and waits for a message of one byte. */
static troupe_err_t collector_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    if (message->size == 1) {
        run.allowed = RECORDS;
        troupe_unstash_all(self);
    }
    return message->size <= 1 ? TROUPE_OK : pass_or_stash(self);
}

static void an_unrelated_timer_does_not_keep_the_awaited_message_out(void)
{
    static const troupe_behavior_t collector = {
        .size = sizeof(collector), .init = wake_up_later, .receive = collector_receive};
    static const struct {
        struct run run;
        uint64_t time_ms;
    } plans[] = {
        {{BY_PERIODIC_TIMER, .period_ms = 1000}, 2500},
        {{BY_PERIODIC_TIMER, .period_ms = 60000}, 1500},
        {{BY_TIMER, .period_ms = 5000}, 1500},
        {{BY_SLEEP, .period_ms = 60000}, 3500},
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(plans); i++) {
        run = plans[i].run;
        stage_begin(1, 0);
        const troupe_ref_t ref = stage_spawn(0, &collector, NULL);
        CHECK_EQ_U64(feed(ref, plans[i].time_ms), RECORDS);
        CHECK_OK(stage_tell(0, ref, 1));
        stage_sleep(100);
        CHECK_EQ_U64(run.handled, RECORDS);
        stage_end();
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(a_rate_limiter_keeps_its_back_pressure),
    CHECK_CASE(an_unrelated_timer_does_not_keep_the_awaited_message_out),
};

CHECK_MAIN("simulator.stashes", cases)
