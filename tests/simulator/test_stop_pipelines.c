/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A stop finishes the mail that is queued, with the mail that follows from it, but does not wait for endless mail. */

#include <string.h>

#include <troupe/testkit.h>
#include <troupe/troupe.h>

#include "support/check.h"

#define STAGES_MAX 12u
#define LARGE_ROW_SIZE ((size_t)1024 * 1024)

typedef struct pipeline {
    uint32_t stages;
    uint32_t files;
    uint32_t rows;        /* The first stage makes so many of each file. */
    uint32_t stage_ms;    /* For each message, in every stage. */
    uint32_t rows_per_ms; /* The pace of the last stage. */
    uint32_t tick_ms;     /* A timer feeds the first stage. */
    bool has_large_rows;
    bool is_ring;
    bool is_scanner; /* The first stage tells itself to go on. */
} pipeline_t;

static struct {
    troupe_sim_t *sim;
    pipeline_t plan;
    troupe_ref_t refs[STAGES_MAX];
    troupe_type_t large_row;
    uint64_t stored;
    uint64_t stop_ms;
    bool has_given_up;
} world;

static troupe_err_t stage_init(troupe_actor_t *self, void *state, const void *args)
{
    const uint32_t index = *(uint32_t *)state = *(const uint32_t *)args;
    return index == 0 && world.plan.tick_ms != 0
               ? troupe_timer_every(self, 1, world.plan.tick_ms, TROUPE_TYPE_BYTES, "", 0)
               : TROUPE_OK;
}

static troupe_err_t tell_large_rows(troupe_actor_t *self, troupe_ref_t to, uint32_t len)
{
    static const char row[LARGE_ROW_SIZE];
    troupe_body_t *body = NULL;
    REQUIRE_OK(troupe_body_create(self, world.large_row, row, sizeof(row), &body));
    for (uint32_t i = 0; i < len; i++) {
        CHECK_OK(troupe_tell_shared(self, to, body));
    }
    troupe_body_unref(&body);
    return TROUPE_OK;
}

static troupe_err_t stage_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)message;
    const pipeline_t *plan = &world.plan;
    const uint32_t index = *(uint32_t *)state;
    if (plan->stage_ms != 0) {
        troupe_sim_sleep(world.sim, plan->stage_ms);
    }
    if (index + 1 == plan->stages && !plan->is_ring) {
        if (++world.stored % plan->rows_per_ms == 0) {
            troupe_sim_sleep(world.sim, 1);
        }
        return TROUPE_OK;
    }
    if (index == 0 && plan->has_large_rows) {
        return tell_large_rows(self, world.refs[1], plan->rows);
    }
    if (index == 0 && plan->is_scanner) {
        CHECK_OK(troupe_tell(self, world.refs[0], TROUPE_TYPE_BYTES, "", 0));
    }
    for (uint32_t i = 0; i < (index == 0 ? plan->rows : 1); i++) {
        CHECK_OK(troupe_tell(self, world.refs[(index + 1) % plan->stages], TROUPE_TYPE_BYTES, "", 0));
    }
    return TROUPE_OK;
}

static void note_log(const troupe_log_record_t *record, void *user)
{
    (void)user;
    world.has_given_up = world.has_given_up || strcmp(record->event, "node.work_given_up") == 0;
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)index;
    options->dispatchers = *(const uint32_t *)user;
    options->log = note_log;
    options->log_level = TROUPE_LOG_WARN;
}

static troupe_err_t run_and_stop(pipeline_t plan, uint32_t dispatchers, uint32_t timeout_ms)
{
    static const troupe_behavior_t stage = {
        .size = sizeof(stage), .state_size = sizeof(uint32_t), .init = stage_init, .receive = stage_receive};
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    options.configure = configure;
    options.user = &dispatchers;
    world.plan = plan;
    world.stored = 0;
    world.has_given_up = false;
    REQUIRE_OK(troupe_sim_create(&options, &world.sim));
    REQUIRE_OK(troupe_sim_start_all(world.sim));
    troupe_node_t *node = troupe_sim_node(world.sim, 0);
    const troupe_type_options_t type = {.size = sizeof(type), .name = "row", .size_max = LARGE_ROW_SIZE};
    REQUIRE_OK(troupe_type_register(node, &type, &world.large_row));
    for (uint32_t i = plan.stages; i-- > 0;) {
        const troupe_spawn_options_t spawn = {
            .size = sizeof(spawn), .args = &i, .args_size = sizeof(i), .place = TROUPE_PLACE(i % dispatchers)};
        REQUIRE_OK(troupe_node_spawn(node, &stage, &spawn, &world.refs[i]));
    }
    troupe_port_t *port = NULL;
    REQUIRE_OK(troupe_port_open(node, &port));
    for (uint32_t i = 0; i < plan.files; i++) {
        CHECK_OK(troupe_port_tell(port, world.refs[0], (troupe_ref_t){0}, TROUPE_TYPE_BYTES, "", 0, 1000));
    }
    troupe_port_close(&port);
    troupe_sim_sleep(world.sim, (uint64_t)plan.tick_ms * 20);
    const uint64_t begin_ms = troupe_sim_now_ms(world.sim);
    const troupe_err_t err = troupe_node_stop(node, timeout_ms);
    world.stop_ms = troupe_sim_now_ms(world.sim) - begin_ms;
    troupe_sim_destroy(&world.sim);
    return err;
}

static void a_stop_finishes_a_pipeline(void)
{
    static const pipeline_t plans[] = {
        {.stages = 2, .files = 40, .rows = 10000, .rows_per_ms = 100},
        {.stages = 2, .files = 1, .rows = 3000, .rows_per_ms = 1},
        {.stages = STAGES_MAX, .files = 10, .rows = 6000, .rows_per_ms = 20},
        {.stages = STAGES_MAX, .files = 3, .rows = 1, .stage_ms = 60, .rows_per_ms = 1},
        {.stages = 4, .files = 5, .rows = 4, .stage_ms = 200, .rows_per_ms = 1},
    };
    for (size_t i = 0; i < sizeof(plans) / sizeof(plans[0]); i++) {
        for (uint32_t dispatchers = 1; dispatchers <= 3; dispatchers++) {
            CHECK_OK(run_and_stop(plans[i], dispatchers, 40000));
            CHECK_EQ_U64(world.stored, (uint64_t)plans[i].files * plans[i].rows);
        }
    }
}

/* Most of such a burst waits in its sender's outbox, so the receiver's mailbox stays equally full for long. */
static void a_stop_does_not_take_a_burst_for_endless_work(void)
{
    static const pipeline_t plans[] = {
        {.stages = 2, .files = 1, .rows = 200000, .rows_per_ms = 800},
        {.stages = 3, .files = 1, .rows = 200000, .rows_per_ms = 800},
        {.stages = 2, .files = 2, .rows = 30000, .rows_per_ms = 200, .has_large_rows = true},
    };
    for (size_t i = 0; i < sizeof(plans) / sizeof(plans[0]); i++) {
        CHECK_OK(run_and_stop(plans[i], 2, 40000));
        CHECK_EQ_U64(world.stored, (uint64_t)plans[i].files * plans[i].rows);
        CHECK(!world.has_given_up);
    }
}

static void a_stop_that_gives_a_pipeline_up_says_so(void)
{
    const pipeline_t plan = {.stages = 2, .files = 100, .rows = 10000, .rows_per_ms = 100};
    CHECK_ERR(run_and_stop(plan, 2, 4000), TROUPE_ETIMEOUT);
}

static void a_stop_waits_little_for_tickers(void)
{
    static const pipeline_t plans[] = {
        {.stages = 1, .tick_ms = 1, .rows_per_ms = 1},
        {.stages = 1, .tick_ms = 100, .stage_ms = 100, .rows_per_ms = 1},
        {.stages = 3, .tick_ms = 1, .rows = 1000, .rows_per_ms = 500},
    };
    for (size_t i = 0; i < sizeof(plans) / sizeof(plans[0]); i++) {
        for (uint32_t dispatchers = 1; dispatchers <= 2; dispatchers++) {
            CHECK_OK(run_and_stop(plans[i], dispatchers, 10000));
            CHECK_LT_U64(world.stop_ms, 2000);
        }
    }
}

static void a_stop_recognizes_slow_endless_work_early(void)
{
    static const struct {
        pipeline_t plan;
        uint64_t stop_ms_max;
    } runs[] = {
        {{.stages = 1, .tick_ms = 100, .stage_ms = 500, .rows_per_ms = 1}, 2500},
        {{.stages = 2, .tick_ms = 100, .rows = 1, .stage_ms = 500, .rows_per_ms = 1}, 5000},
    };
    for (size_t i = 0; i < sizeof(runs) / sizeof(runs[0]); i++) {
        CHECK_OK(run_and_stop(runs[i].plan, 2, 10000));
        CHECK_LT_U64(world.stop_ms, runs[i].stop_ms_max);
    }
}

static void a_loop_without_an_end_fails_the_stop_at_its_timeout(void)
{
    static const pipeline_t plans[] = {
        {.stages = 1, .files = 1, .rows = 1, .stage_ms = 1, .is_ring = true},
        {.stages = 2, .files = 1, .rows = 1, .stage_ms = 50, .is_ring = true},
        {.stages = STAGES_MAX, .files = 20, .rows = 1, .stage_ms = 1, .is_ring = true},
        {.stages = 2, .files = 1, .rows = 1, .rows_per_ms = 4, .is_scanner = true},
    };
    for (size_t i = 0; i < sizeof(plans) / sizeof(plans[0]); i++) {
        CHECK_ERR(run_and_stop(plans[i], 2, i % 2 == 0 ? 10000 : TROUPE_STOP_DEFAULT), TROUPE_ETIMEOUT);
        CHECK(world.has_given_up);
        CHECK_LE_U64(world.stop_ms, 10000);
    }
}

static void a_stop_without_a_chosen_timeout_goes_on_while_its_backlog_shrinks(void)
{
    const pipeline_t plan = {.stages = 2, .files = 300, .rows = 1, .stage_ms = 200, .rows_per_ms = 1};
    CHECK_ERR(run_and_stop(plan, 2, 10000), TROUPE_ETIMEOUT);
    CHECK_OK(run_and_stop(plan, 2, TROUPE_STOP_DEFAULT));
    CHECK_EQ_U64(world.stored, plan.files);
}

static void it_goes_on_if_each_callback_takes_most_of_its_time(void)
{
    const pipeline_t plan = {.stages = 2, .files = 4, .rows = 1, .stage_ms = 6000, .rows_per_ms = 1};
    CHECK_OK(run_and_stop(plan, 2, TROUPE_STOP_DEFAULT));
    CHECK_EQ_U64(world.stored, plan.files);
}

static void it_also_goes_on_while_a_stage_makes_more_than_it_takes(void)
{
    const pipeline_t plan = {.stages = 3, .files = 100, .rows = 3, .stage_ms = 200, .rows_per_ms = 1};
    CHECK_OK(run_and_stop(plan, 2, TROUPE_STOP_DEFAULT));
    CHECK_EQ_U64(world.stored, plan.files * plan.rows);
}

static void endless_work_need_not_be_proved_twice(void)
{
    const pipeline_t plan = {.stages = 2, .tick_ms = 100, .rows = 1, .stage_ms = 500, .rows_per_ms = 1};
    CHECK_OK(run_and_stop(plan, 1, 10000));
}

static const check_case_t cases[] = {
    CHECK_CASE(a_stop_finishes_a_pipeline),
    CHECK_CASE(a_stop_does_not_take_a_burst_for_endless_work),
    CHECK_CASE(a_stop_that_gives_a_pipeline_up_says_so),
    CHECK_CASE(a_stop_waits_little_for_tickers),
    CHECK_CASE(a_stop_recognizes_slow_endless_work_early),
    CHECK_CASE(a_loop_without_an_end_fails_the_stop_at_its_timeout),
    CHECK_CASE(a_stop_without_a_chosen_timeout_goes_on_while_its_backlog_shrinks),
    CHECK_CASE(it_goes_on_if_each_callback_takes_most_of_its_time),
    CHECK_CASE(it_also_goes_on_while_a_stage_makes_more_than_it_takes),
    CHECK_CASE(endless_work_need_not_be_proved_twice),
};

CHECK_MAIN("simulator.stop_pipelines", cases)
