/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An actor subscribes and unsubscribes by name. */

#include "simulator/stage.h"

static const char *name;
static uint32_t got;

static troupe_err_t reader_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return troupe_topic_subscribe(self, name, NULL);
}

static troupe_err_t reader_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                   const troupe_message_t *message TRP_UNUSED)
{
    got++;
    return troupe_topic_unsubscribe(self, name, NULL);
}

static void a_name_may_have_either_wildcard(void)
{
    static const troupe_behavior_t reader = {sizeof(reader), .init = reader_init, .receive = reader_receive};
    static const char *const names[] = {"orders.eu.new", "orders.*.new", "orders.>"};
    stage_begin(1, 64 * MIB);
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(names); i++) {
        name = names[i];
        got = 0;
        (void)stage_spawn(0, &reader, NULL);
        stage_sleep(100);
        for (uint32_t round = 0; round < 2; round++) {
            CHECK_OK(stage_publish(0, "orders.eu.new", 1));
            stage_sleep(100);
            CHECK_EQ_U64(got, 1);
        }
    }
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_name_may_have_either_wildcard),
};

CHECK_MAIN("simulator.by_name", cases)
