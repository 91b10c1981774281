/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests that options do what they say in a node that runs. */

#include <string.h>

#include <troupe/troupe.h>

#include "support/runtime.h"

#define MEMBERS 3u
#define PUBLISHES 60u

static troupe_port_t *port;
static troupe_node_t *node;
static troupe_topic_t topic;
static probe_t probes[MEMBERS];
static troupe_ref_t members[MEMBERS];
static _Atomic uint64_t infos[TROUPE_LOG_ROOM_COUNT];

/* Puppets need a bare runtime. Members are the like on a whole node: they do what they are told, and write down the rest. */
static stage_act_fn order;
static void *order_argument;
static _Atomic bool is_ordered;

static troupe_err_t member_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    probe_entry_t entry = {.kind = PROBE_MESSAGE};
    size_t i = 0;
    (void)state;
    while (!troupe_ref_equal(members[i], troupe_self(self))) {
        i++;
    }
    if (message->type.id == TROUPE_TYPE_TEXT.id) {
        CHECK_OK(order(self, &probes[i], order_argument));
        atomic_store(&is_ordered, false);
    } else {
        memcpy(&entry.value, message->body, sizeof(entry.value));
        probe_add(&probes[i], &entry);
    }
    return TROUPE_OK;
}

static const troupe_behavior_t member_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "member",
    .receive = member_receive,
};

static void member_do(size_t index, stage_act_fn act, void *argument)
{
    order = act;
    order_argument = argument;
    atomic_store(&is_ordered, true);
    REQUIRE_OK(troupe_port_tell(port, members[index], troupe_ref_none(), TROUPE_TYPE_TEXT, "do", 2,
                                STAGE_PATIENCE_MS));
    REQUIRE(CHECK_WAIT(!atomic_load(&is_ordered), STAGE_PATIENCE_MS));
}

static void log_count(const troupe_log_record_t *record, void *user)
{
    (void)user;
    atomic_fetch_add(&infos[record->room], record->level == TROUPE_LOG_INFO);
}

static void begin(const char *text)
{
    troupe_config_t *config = NULL;
    memset(infos, 0, sizeof(infos));
    memset(probes, 0, sizeof(probes));
    REQUIRE_OK(troupe_config_create(&config));
    REQUIRE_OK(troupe_config_load_text(config, "test", text, strlen(text)));
    REQUIRE_OK(troupe_config_check(config));
    troupe_node_options_t options = *troupe_config_node_options(config);
    options.bind = "127.0.0.1:0";
    options.dispatchers = 1;
    options.log = log_count;
    REQUIRE_OK(troupe_node_create(&options, &node));
    troupe_config_destroy(&config);
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_node_wait_up(node, STAGE_PATIENCE_MS));
    REQUIRE_OK(troupe_port_open(node, &port));
    REQUIRE_OK(troupe_topic_open(node, "jobs", 4, NULL, &topic));
    for (size_t i = 0; i < MEMBERS; i++) {
        REQUIRE_OK(troupe_node_spawn(node, &member_behavior, NULL, &members[i]));
    }
}

static void finish(void)
{
    troupe_topic_close(node, &topic);
    troupe_port_close(&port);
    CHECK_OK(troupe_node_stop(node, STAGE_PATIENCE_MS));
    troupe_node_destroy(&node);
}

/* ---- the log --------------------------------------------------------------------------------- */

static void a_room_s_level_counts_before_that_of_all(void)
{
    begin("log.levels: {node: error}\n");
    finish();
    CHECK_EQ_U64(atomic_load(&infos[TROUPE_LOG_NODE]), 0);
    CHECK_GT_U64(atomic_load(&infos[TROUPE_LOG_CLUSTER]), 0);
    begin("log.level: error\nlog.levels: {node: info}\n");
    finish();
    CHECK_GT_U64(atomic_load(&infos[TROUPE_LOG_NODE]), 0);
    CHECK_EQ_U64(atomic_load(&infos[TROUPE_LOG_CLUSTER]), 0);
}

/* ---- topics ---------------------------------------------------------------------------------- */

static troupe_err_t act_subscribe(troupe_actor_t *self, probe_t *probe, void *options)
{
    (void)probe;
    return troupe_subscribe(self, topic, options);
}

static troupe_err_t act_unsubscribe(troupe_actor_t *self, probe_t *probe, void *options)
{
    (void)probe;
    return troupe_unsubscribe(self, topic, options);
}

/* The numbers from 0 on, all with one key. */
static troupe_err_t act_publish(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    (void)argument;
    for (uint64_t i = 0; i < PUBLISHES; i++) {
        CHECK_OK(troupe_publish_with(self, topic, TROUPE_WITH(publish, .to = TROUPE_TO_GROUPS, .key = 7),
                                     TROUPE_TYPE_BYTES, &i, sizeof(i)));
    }
    return TROUPE_OK;
}

static uint64_t received(void)
{
    uint64_t len = 0;
    for (size_t i = 0; i < MEMBERS; i++) {
        len += probe_count(&probes[i], PROBE_MESSAGE);
    }
    return len;
}

/* Who gets a number gets that `step` further on next. */
static void check_routing(const char *text, uint64_t step)
{
    troupe_subscribe_options_t options = {.size = sizeof(options), .group = "g", .group_size = 1};
    begin(text);
    for (size_t i = 0; i < MEMBERS; i++) {
        member_do(i, act_subscribe, &options);
        CHECK_EVENTUALLY(received() == 1, STAGE_PATIENCE_MS);
        probe_clear(&probes[i]);
    }
    member_do(0, act_publish, NULL);
    CHECK_EVENTUALLY(received() == PUBLISHES, STAGE_PATIENCE_MS);
    for (size_t i = 0; i < MEMBERS; i++) {
        const uint64_t first = probe_at(&probes[i], PROBE_MESSAGE, 0).value;
        for (uint32_t n = 1; n < probe_count(&probes[i], PROBE_MESSAGE); n++) {
            CHECK_EQ_U64(probe_at(&probes[i], PROBE_MESSAGE, n).value, first + n * step);
        }
    }
    finish();
}

static void the_node_s_routing_chooses_when_the_publisher_does_not(void)
{
    check_routing("pubsub.routing: round-robin\n", MEMBERS);
    check_routing("pubsub.routing: hash\n", 1);
}

/* Answers come in order, and begin with their tag: that to a later request shows that the silent one was done. */
static void do_silently(stage_act_fn act)
{
    troupe_subscribe_options_t silent = {
        .size = sizeof(silent), .group = "g", .group_size = 1, .no_ack = true};
    troupe_subscribe_options_t later = {.size = sizeof(later), .tag = PUBLISHES};
    member_do(0, act, &silent);
    member_do(0, act, &later);
    CHECK_EVENTUALLY(probe_count_value(&probes[0], PROBE_MESSAGE, later.tag) == 1,
                     STAGE_PATIENCE_MS);
    CHECK_EQ_U64(received(), 1);
    probe_clear(&probes[0]);
}

static void no_ack_takes_the_answer_away_and_nothing_else(void)
{
    begin("log.level: info\n");
    do_silently(act_subscribe);
    member_do(0, act_publish, NULL);
    CHECK_EVENTUALLY(received() == PUBLISHES, STAGE_PATIENCE_MS);
    probe_clear(&probes[0]);
    do_silently(act_unsubscribe);

    /* After this answer the group has left the topic's targets. Earlier jobs would count as lost, and fail the stop. */
    member_do(0, act_subscribe, &(troupe_subscribe_options_t){});
    CHECK_EVENTUALLY(received() == 1, STAGE_PATIENCE_MS);
    probe_clear(&probes[0]);

    member_do(0, act_publish, NULL);
    do_silently(act_unsubscribe); /* None of these has come before its answer. */
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_room_s_level_counts_before_that_of_all),
    CHECK_CASE(the_node_s_routing_chooses_when_the_publisher_does_not),
    CHECK_CASE(no_ack_takes_the_answer_away_and_nothing_else),
};

CHECK_MAIN("node.effects", cases)
