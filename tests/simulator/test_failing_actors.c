/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An actor that keeps failing, with the default supervision. */

#include "actor/api/actor.h"
#include "simulator/stage.h"

static uint64_t handled;
static uint64_t inits;

static troupe_err_t parse(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED, const troupe_message_t *message)
{
    handled += message->size > 0;
    return message->size > 0 ? TROUPE_OK : TROUPE_EBODY;
}

static void good_messages_are_handled_after_many_bad_ones(void)
{
    static const troupe_behavior_t parser = {.size = sizeof(parser), .receive = parse};
    stage_begin(1, 0);
    const troupe_ref_t to = stage_spawn(0, &parser, NULL);
    for (uint32_t i = 0; i < 60; i++) {
        REQUIRE_OK(stage_tell(0, to, i < 50 ? 0 : 1));
    }
    stage_sleep(5000);
    CHECK_EQ_U64(handled, 10);
    stage_end();
}

static void rare_failures_hardly_slow_an_actor(void)
{
    static const troupe_behavior_t parser = {.size = sizeof(parser), .receive = parse};
    stage_begin(1, 0);
    const troupe_ref_t to = stage_spawn(0, &parser, NULL);
    handled = 0;
    for (uint32_t i = 0; i < 4000; i++) {
        REQUIRE_OK(stage_tell(0, to, i % 50 == 0 ? 0 : 1));
    }
    stage_sleep(500);
    CHECK_EQ_U64(handled, 3920);
    stage_end();
}

static void a_bad_message_every_few_seconds_delays_no_good_one(void)
{
    static const troupe_behavior_t parser = {.receive = parse};
    stage_begin(1, 0);
    const troupe_ref_t to = stage_spawn(0, &parser, nullptr);
    for (uint32_t i = 0; i < 16; i++) {
        stage_sleep(3000);
        REQUIRE_OK(stage_tell(0, to, 0));
    }

    handled = 0;
    REQUIRE_OK(stage_tell(0, to, 1));
    stage_sleep(200);
    CHECK_EQ_U64(handled, 1);
    stage_end();
}

static troupe_err_t fail_at_once(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    inits++;
    return troupe_tell(self, troupe_self(self), TROUPE_TYPE_BYTES, "", 0);
}

static void an_actor_that_always_fails_backs_off_and_is_named_once(void)
{
    static const troupe_behavior_t broken = {.size = sizeof(broken), .init = fail_at_once, .receive = parse};
    stage_begin(1, 0);
    (void)stage_spawn(0, &broken, NULL);
    stage_sleep(10000);
    CHECK_GT_U64(inits, 11);
    CHECK_LE_U64(inits, 20);
    const char *warning = strstr(stage.warnings, "actor.keeps_failing parent=/user ");
    CHECK(warning != NULL && strstr(warning + 1, "actor.keeps_failing") == NULL);
    stage_end();
}

/* ---- without a database ----------------------------------------------------------------------- */

#define CLERKS_LEN 200u
#define HOUR_MS 3600000u

static struct office {
    bool is_away;
    bool gives_up; /* A clerk stops itself if its init fails. */
    uint64_t inits;
    uint64_t working;
    uint64_t ended;
    uint64_t lines;
    uint64_t warned_at_ms;
} office;

static troupe_err_t clerk_init(troupe_actor_t *self, void *, const void *)
{
    office.inits++;
    office.working += !office.is_away;
    if (office.gives_up) {
        troupe_stop(self);
    }
    return office.is_away ? TROUPE_EFAILED : TROUPE_OK;
}

static troupe_err_t office_init(troupe_actor_t *self, void *, const void *)
{
    static const troupe_behavior_t clerk = {.init = clerk_init, .receive = parse};
    for (uint32_t i = 0; i < CLERKS_LEN; i++) {
        TROUPE_TRY(troupe_spawn(self, &clerk, NULL, NULL));
    }
    return TROUPE_OK;
}

static troupe_err_t office_signal(troupe_actor_t *, void *, const troupe_signal_t *signal)
{
    office.ended += signal->kind == TROUPE_SIGNAL_CHILD_ENDED && signal->reason == TROUPE_EFAILED;
    return TROUPE_OK;
}

static void office_log(const troupe_log_record_t *record, void *)
{
    office.lines++;
    if (record->level == TROUPE_LOG_WARN && strcmp(record->event, "actor.failed") == 0) {
        office.warned_at_ms = troupe_sim_now_ms(stage.sim);
    }
}

static void office_configure(uint32_t, troupe_node_options_t *options, void *)
{
    options->dispatchers = 2;
    options->log = office_log;
    options->log_level = TROUPE_LOG_INFO;
}

static void office_begin(troupe_directive_t directive, bool gives_up)
{
    static const troupe_behavior_t parent = {.init = office_init, .receive = parse, .signal = office_signal};
    office = (struct office){.is_away = true, .gives_up = gives_up};
    stage_begin_with(1, 0, office_configure);
    REQUIRE_OK(troupe_node_spawn(stage_node(0), &parent, TROUPE_WITH(spawn, .supervision.directive = directive), NULL));
    stage_sleep(60000);
}

static void children_whose_first_init_fails_restart_calmly_until_it_works(void)
{
    office_begin(TROUPE_RESTART, false);
    office.inits = 0;
    office.lines = 0;

    stage_sleep(HOUR_MS);
    CHECK_GE_U64(office.inits, CLERKS_LEN * 60 * 11);
    CHECK_LE_U64(office.inits, CLERKS_LEN * (60 * 12 + 1));
    CHECK_LE_U64(office.lines, 720);
    CHECK_LE_U64(troupe_sim_now_ms(stage.sim) - office.warned_at_ms, 20000);

    office.is_away = false;
    stage_sleep(5100);
    CHECK_EQ_U64(office.working, CLERKS_LEN);
    stage_end();
}

static void resuming_a_child_without_a_state_backs_off_too(void)
{
    office_begin(TROUPE_RESUME, false);
    CHECK_LE_U64(office.inits, CLERKS_LEN * 30);
    stage_end();
}

static void a_child_whose_first_init_fails_ends_if_it_or_its_parent_says_so(void)
{
    for (uint32_t gives_up = 0; gives_up < 2; gives_up++) {
        office_begin(gives_up ? TROUPE_RESTART : TROUPE_STOP, gives_up);
        CHECK_EQ_U64(office.inits, CLERKS_LEN);
        CHECK_EQ_U64(office.ended, CLERKS_LEN);
        stage_end();
    }
}

static troupe_err_t helper_init(troupe_actor_t *self, void *state, const void *args)
{
    return trp_init_end_on_error(self, clerk_init(self, state, args));
}

static troupe_err_t spawn_helper(troupe_actor_t *self, void *, const void *)
{
    static const troupe_behavior_t helper = {.init = helper_init, .receive = parse};
    return troupe_spawn(self, &helper, nullptr, nullptr);
}

static void a_child_of_the_library_ends_if_its_first_init_fails(void)
{
    static const troupe_behavior_t parent = {.init = spawn_helper, .receive = parse, .signal = office_signal};
    office = (struct office){.is_away = true};
    stage_begin(1, 0);
    (void)stage_spawn(0, &parent, nullptr);
    stage_sleep(1000);

    CHECK_EQ_U64(office.inits, 1);
    CHECK_EQ_U64(office.ended, 1);
    stage_end();
}

static void the_delay_starts_again_once_the_actor_has_worked(void)
{
    static const troupe_behavior_t clerk = {.init = clerk_init, .receive = parse};
    office = (struct office){0};
    stage_begin(1, 0);
    const troupe_ref_t to = stage_spawn(0, &clerk, NULL);

    for (uint64_t outage_ms = 60000; outage_ms > 100; outage_ms /= 200) {
        const uint64_t working = office.working;
        office.is_away = true;
        REQUIRE_OK(stage_tell(0, to, 0));
        stage_sleep(outage_ms);
        office.is_away = false;
        stage_sleep(trp_min(2 * outage_ms, 11000));
        CHECK_EQ_U64(office.working, working + 1);
    }
    stage_end();
}

/* ---- names ------------------------------------------------------------------------------------ */

static troupe_err_t sleep_long(troupe_actor_t *, void *, const troupe_message_t *)
{
    stage_sleep(1000);
    return TROUPE_OK;
}

static troupe_ref_t named;

static troupe_err_t spawn_named(troupe_actor_t *self, void *, const void *)
{
    static const troupe_behavior_t child = {.receive = parse};
    return troupe_spawn(self, &child, TROUPE_WITH(spawn, .name = "child", .place = TROUPE_PLACE(1)), &named);
}

static void a_name_is_free_before_the_parent_has_heard_of_the_end(void)
{
    static const troupe_behavior_t parent = {.init = spawn_named, .receive = sleep_long};
    troupe_ref_t busy;
    troupe_ref_t found;
    stage_begin(1, 0);
    REQUIRE_OK(troupe_node_spawn(stage_node(0), &parent, TROUPE_WITH(spawn, .name = "parent", .place = TROUPE_PLACE(0)),
                                 &busy));
    stage_sleep(100);
    CHECK_OK(troupe_node_lookup(stage_node(0), "/user/parent/child", &found));

    REQUIRE_OK(stage_tell(0, busy, 0));
    stage_sleep(100);
    troupe_port_kill(stage.ports[0], named);
    stage_sleep(100);
    CHECK_ERR(troupe_node_lookup(stage_node(0), "/user/parent/child", &found), TROUPE_ENOENT);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(good_messages_are_handled_after_many_bad_ones),
    CHECK_CASE(rare_failures_hardly_slow_an_actor),
    CHECK_CASE(a_bad_message_every_few_seconds_delays_no_good_one),
    CHECK_CASE(an_actor_that_always_fails_backs_off_and_is_named_once),
    CHECK_CASE(children_whose_first_init_fails_restart_calmly_until_it_works),
    CHECK_CASE(resuming_a_child_without_a_state_backs_off_too),
    CHECK_CASE(a_child_whose_first_init_fails_ends_if_it_or_its_parent_says_so),
    CHECK_CASE(the_delay_starts_again_once_the_actor_has_worked),
    CHECK_CASE(a_name_is_free_before_the_parent_has_heard_of_the_end),
    CHECK_CASE(a_child_of_the_library_ends_if_its_first_init_fails),
};

CHECK_MAIN("simulator.failing_actors", cases)
