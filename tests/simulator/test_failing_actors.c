/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An actor that keeps failing, with the default supervision. */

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
    CHECK_GT_U64(inits, 100);
    CHECK_LE_U64(inits, 112);
    const char *warning = strstr(stage.warnings, "actor.keeps_failing parent=/user ");
    CHECK(warning != NULL && strstr(warning + 1, "actor.keeps_failing") == NULL);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(good_messages_are_handled_after_many_bad_ones),
    CHECK_CASE(rare_failures_hardly_slow_an_actor),
    CHECK_CASE(an_actor_that_always_fails_backs_off_and_is_named_once),
};

CHECK_MAIN("simulator.failing_actors", cases)
