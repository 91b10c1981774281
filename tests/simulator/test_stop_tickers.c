/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A ticker whose work overlaps does not make a stop time out, and work that needs its ticks still gets them. */

#include "simulator/stage.h"

#define STOP_MS 30000u
#define EIGHTH_MS 3000u /* An eighth of the step `work`. */

static struct run {
    uint32_t tick_ms;
    uint32_t work_ms;
    bool rearms;     /* The ticker starts a one-shot timer at each tick. */
    bool offloads;   /* The worker offloads. Otherwise it sleeps, which is an ask. */
    bool is_silent;  /* The ticker is only a heartbeat. */
    uint32_t jobs;   /* So many times, finished work makes the ticker's actor send more. */
    uint32_t queued; /* Not 0: only so many ticks send work. */
    troupe_ref_t ticker;
    troupe_ref_t worker;
    uint64_t finished;
    uint64_t ticked_ms;
    uint64_t gap_ms_max;
} run;

static troupe_err_t worker_on_job(troupe_actor_t *self, void *state TRP_UNUSED, troupe_err_t err TRP_UNUSED,
                                  void *context TRP_UNUSED)
{
    run.finished++;
    return self != NULL ? troupe_tell(self, run.ticker, TROUPE_TYPE_BYTES, "!", 1) : TROUPE_OK;
}

static troupe_err_t worker_on_sleep(troupe_actor_t *self, void *state, const troupe_reply_t *reply TRP_UNUSED,
                                    void *context)
{
    return worker_on_job(self, state, TROUPE_OK, context);
}

static troupe_err_t worker_job(void *context TRP_UNUSED)
{
    stage_sleep(run.work_ms);
    return TROUPE_OK;
}

/* A message that is not empty takes as many milliseconds as it has bytes. */
static troupe_err_t worker_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    if (run.offloads) {
        return troupe_offload(self, worker_job, worker_on_job, NULL);
    }
    return troupe_sleep(self, trp_or((uint32_t)message->size, run.work_ms), worker_on_sleep, NULL);
}

static troupe_err_t ticker_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return (run.rearms ? troupe_timer_once : troupe_timer_every)(self, 1, run.tick_ms, TROUPE_TYPE_BYTES, "", 0);
}

static void note_tick(void)
{
    run.gap_ms_max = trp_max(run.gap_ms_max, troupe_sim_now_ms(stage.sim) - run.ticked_ms);
    run.ticked_ms = troupe_sim_now_ms(stage.sim);
}

static troupe_err_t ticker_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    bool sends = !run.is_silent;
    if (message->size == 0) {
        note_tick();
        run.is_silent = run.is_silent || (run.queued > 0 && --run.queued == 0);
        CHECK_OK(run.rearms ? ticker_init(self, state, NULL) : TROUPE_OK);
    } else {
        sends = run.jobs > 0;
        run.jobs -= sends;
    }
    return sends ? troupe_tell(self, run.worker, TROUPE_TYPE_BYTES, "", 0) : TROUPE_OK;
}

static void ticker_stop(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED, troupe_err_t reason TRP_UNUSED)
{
    note_tick();
}

static void begin(struct run plan)
{
    static const troupe_behavior_t worker = {.size = sizeof(worker), .receive = worker_receive};
    static const troupe_behavior_t ticker = {
        .size = sizeof(ticker), .init = ticker_init, .receive = ticker_receive, .stop = ticker_stop};
    run = plan;
    stage_begin(2, 0);
    run.ticked_ms = troupe_sim_now_ms(stage.sim);
    run.worker = stage_spawn(0, &worker, NULL);
    run.ticker = stage_spawn(0, &ticker, NULL);
    stage_sleep(5030);
}

/* Returns the time until the actors were stopped. */
static uint64_t stop(void)
{
    const uint64_t begin_ms = troupe_sim_now_ms(stage.sim);
    CHECK_OK(troupe_node_stop(stage_node(0), STOP_MS));
    stage_end();
    return run.ticked_ms - begin_ms;
}

static void overlapping_work_of_a_ticker_ends(void)
{
    static const struct run plans[] = {
        {.tick_ms = 100, .work_ms = 300},
        {.tick_ms = 1, .work_ms = 50},
        {.tick_ms = 100, .work_ms = 5000},
        {.tick_ms = 2000, .work_ms = 3900},
        {.tick_ms = 100, .work_ms = 350, .rearms = true},
        {.tick_ms = 100, .work_ms = 150, .offloads = true},
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(plans); i++) {
        begin(plans[i]);
        CHECK_LT_U64(stop(), (plans[i].offloads ? 7 : 3) * EIGHTH_MS + 1000 + 2 * plans[i].tick_ms + plans[i].work_ms);
    }
}

static void the_default_stop_waits_for_the_last_offloads_of_a_ticker(void)
{
    static const struct run plans[] = {
        {.tick_ms = 1000, .work_ms = 1200, .offloads = true},
        {.tick_ms = 1000, .work_ms = 1500, .offloads = true},
        {.tick_ms = 1000, .work_ms = 1900, .offloads = true},
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(plans); i++) {
        begin(plans[i]);
        CHECK_OK(troupe_node_stop(stage_node(0), TROUPE_STOP_DEFAULT));
        stage_end();
    }
}

static troupe_err_t relay_init(troupe_actor_t *self TRP_UNUSED, void *next, const void *args TRP_UNUSED)
{
    *(troupe_ref_t *)next = run.worker;
    return TROUPE_OK;
}

static troupe_err_t relay_on_sleep(troupe_actor_t *self, void *next, const troupe_reply_t *reply TRP_UNUSED,
                                   void *context TRP_UNUSED)
{
    return troupe_tell(self, *(troupe_ref_t *)next, TROUPE_TYPE_BYTES, "", 0);
}

static troupe_err_t relay_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                  const troupe_message_t *message TRP_UNUSED)
{
    return troupe_sleep(self, run.work_ms, relay_on_sleep, NULL);
}

/* No timeout shows how long this work takes, so the pause cannot wait until shortly before the deadline. */
static void a_pipeline_of_short_asks_behind_a_ticker_ends(void)
{
    static const troupe_behavior_t relay = {
        .size = sizeof(relay), .state_size = sizeof(troupe_ref_t), .init = relay_init, .receive = relay_receive};
    begin((struct run){.tick_ms = 100, .work_ms = 930});
    for (uint32_t i = 0; i < 5; i++) {
        const troupe_ref_t first = stage_spawn(0, &relay, NULL);
        stage_sleep(2000);
        run.worker = first;
    }
    stage_sleep(10000);
    (void)stop();
}

static void a_slow_request_beside_a_ticker_is_finished(void)
{
    begin((struct run){.tick_ms = 100, .work_ms = 300});
    CHECK_OK(stage_tell(0, run.worker, 12000));
    const uint64_t took_ms = stop();
    CHECK_GE_U64(took_ms, 12000);
    CHECK_LT_U64(took_ms, 13500);
}

static void a_ticker_has_time_for_a_queue_of_its_own(void)
{
    begin((struct run){.tick_ms = 100, .work_ms = 150, .offloads = true, .queued = 250});
    (void)stop();
    CHECK_EQ_U64(run.finished, 250);
}

static void a_loop_of_jobs_is_finished_and_a_heartbeat_goes_on(void)
{
    begin((struct run){.tick_ms = 200, .work_ms = 100, .is_silent = true, .jobs = 200});
    CHECK_OK(stage_tell(0, run.worker, 50));
    CHECK_OK(stage_tell(0, run.worker, 100));
    (void)stop();
    CHECK_EQ_U64(run.finished, 202);
    CHECK_LT_U64(run.gap_ms_max, 1500);
}

static void a_ticker_is_not_paused_for_work_that_only_waits(void)
{
    begin((struct run){.tick_ms = 200, .is_silent = true});
    CHECK_OK(stage_tell(0, run.worker, 12000));
    (void)stop();
    CHECK_LT_U64(run.gap_ms_max, 210);
}

static void tickers_go_on_after_a_leave(void)
{
    begin((struct run){.tick_ms = 100, .work_ms = 300});
    troupe_node_t *node = stage_node(0);
    CHECK_OK(troupe_node_leave(node));
    while (stage_publish(0, "nobody", 0) == TROUPE_OK) { /* Until the work is finished. */
        stage_sleep(50);
    }
    stage_sleep(200);
    CHECK_EQ_U64(troupe_node_state(node), TROUPE_NODE_LEAVING);
    CHECK_LE_U64(troupe_sim_now_ms(stage.sim) - run.ticked_ms, 101);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(overlapping_work_of_a_ticker_ends),
    CHECK_CASE(the_default_stop_waits_for_the_last_offloads_of_a_ticker),
    CHECK_CASE(a_pipeline_of_short_asks_behind_a_ticker_ends),
    CHECK_CASE(a_slow_request_beside_a_ticker_is_finished),
    CHECK_CASE(a_ticker_has_time_for_a_queue_of_its_own),
    CHECK_CASE(a_loop_of_jobs_is_finished_and_a_heartbeat_goes_on),
    CHECK_CASE(a_ticker_is_not_paused_for_work_that_only_waits),
    CHECK_CASE(tickers_go_on_after_a_leave),
};

CHECK_MAIN("simulator.stop_tickers", cases)
