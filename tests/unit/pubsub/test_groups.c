/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Which member of a group gets a publish, from whatever node it comes, and who gets it when that member has
 * gone. */

#include <string.h>

#include "town.h"

#define KEYS 200u
#define NOBODY UINT32_MAX

static town_t town;

static void open_town(uint32_t nodes)
{
    town_options_t options = {.nodes = nodes, .dispatchers = 2};
    options.pubsub.retry_interval_ns = 200 * UINT64_C(1000000);
    town_open(&town, &options);
}

static uint64_t count_numbers(citizen_t **citizens, uint32_t len)
{
    uint64_t sum = 0;
    for (uint32_t i = 0; i < len; i++) {
        sum += citizen_count(citizens[i], GOT_NUMBER);
    }
    return sum;
}

/* ---- by key ---------------------------------------------------------------------------------- */

/* Sends one message for each key, by that act, and finds out who gets it. */
static void find_owners(citizen_t *publisher, town_act_fn act, const town_call_t *call,
                        citizen_t **members, uint32_t len, uint32_t ret_owners[KEYS])
{
    for (uint32_t i = 0; i < len; i++) {
        citizen_clear(members[i]);
    }
    memset(ret_owners, 0xff, KEYS * sizeof(*ret_owners));
    town_do_often(publisher, act, call, KEYS);
    REQUIRE(CHECK_EVENTUALLY(count_numbers(members, len) == KEYS, TOWN_PATIENCE_MS));
    for (uint32_t i = 0; i < len; i++) {
        for (uint32_t n = 0; n < citizen_count(members[i], GOT_NUMBER); n++) {
            uint64_t key = citizen_entry(members[i], n).value;
            REQUIRE(key < KEYS);
            CHECK_EQ_U64(ret_owners[key], NOBODY);
            ret_owners[key] = i;
        }
    }
}

static uint32_t count_different(const uint32_t a[KEYS], const uint32_t b[KEYS])
{
    uint32_t len = 0;
    for (uint32_t key = 0; key < KEYS; key++) {
        len += a[key] != b[key] ? 1 : 0;
    }
    return len;
}

static void check_all_publishers_agree(uint32_t nodes, town_act_fn act, const town_call_t *call,
                                       citizen_t **members, uint32_t len)
{
    uint32_t owners[2][KEYS];
    for (uint32_t node = 0; node < nodes; node++) {
        for (uint32_t place = 0; place < 2; place++) {
            citizen_t *publisher = town_citizen(&town, node, place);
            bool is_first = node + place == 0;
            find_owners(publisher, act, call, members, len, owners[is_first ? 0 : 1]);
            CHECK_EQ_U64(is_first ? 0 : count_different(owners[0], owners[1]), 0);
        }
    }
    for (uint32_t i = 0; i < len; i++) {
        CHECK_GE_U64(citizen_count(members[i], GOT_NUMBER), 1);
    }
}

static void a_key_goes_to_one_member_whichever_node_publishes(void)
{
    town_call_t call = {.name = "keyed", .group = "g", .cluster = true};
    call.routing = TROUPE_ROUTING_HASH;
    for (uint32_t nodes = 2; nodes <= 3; nodes++) {
        citizen_t *members[7];
        open_town(nodes);
        uint32_t len = nodes * 2 + 1; /* One node has more than the others. */
        for (uint32_t i = 0; i < len; i++) {
            members[i] = town_citizen(&town, i % nodes, i / nodes % 2);
            town_subscribe(members[i], &call);
        }
        for (uint32_t node = 0; node < nodes; node++) {
            CHECK_EVENTUALLY(town_count_all(&town, node, "keyed") == len, TOWN_PATIENCE_MS);
        }
        check_all_publishers_agree(nodes, act_publish_to_groups, &call, members, len);
        town_close(&town);
    }
}

static void only_the_keys_of_a_member_that_goes_move(void)
{
    open_town(3);
    citizen_t *members[3];
    citizen_t *publisher = town_citizen(&town, 0, 0);
    town_call_t call = {.name = "keyed", .group = "g", .cluster = true};
    call.routing = TROUPE_ROUTING_HASH;
    uint32_t before[KEYS];
    uint32_t after[KEYS];
    for (uint32_t i = 0; i < 3; i++) {
        members[i] = town_citizen(&town, i, 1);
        town_subscribe(members[i], &call);
    }
    find_owners(publisher, act_publish_to_groups, &call, members, 3, before);
    town_end(&town, members[2]);
    CHECK_EVENTUALLY(town_count_all(&town, 0, "keyed") == 2, TOWN_PATIENCE_MS);
    CHECK_EVENTUALLY(town_count_all(&town, 1, "keyed") == 2, TOWN_PATIENCE_MS);
    find_owners(publisher, act_publish_to_groups, &call, members, 2, after);
    for (uint32_t key = 0; key < KEYS; key++) {
        CHECK_EQ_U64(after[key], before[key] != 2 ? before[key] : after[key]);
    }
    publisher = town_citizen(&town, 1, 0);
    find_owners(publisher, act_publish_to_groups, &call, members, 2, before);
    CHECK_EQ_U64(count_different(before, after), 0);
    town_close(&town);
}

static void a_key_goes_to_one_path_whichever_node_sends(void)
{
    citizen_t *targets[3];
    char path[128] = {0};
    open_town(3);
    for (uint32_t i = 0; i < 3; i++) {
        town_call_t call = {.cluster = true};
        size_t size = 0;
        targets[i] =
            town_citizen(&town, i, 0); /* Each the first of its node: they have one path. */
        CHECK_OK(town_do(targets[i], act_put, &call));
        CHECK_EVENTUALLY(citizen_count(targets[i], GOT_ACK) == 1, TOWN_PATIENCE_MS);
        REQUIRE_OK(troupe_topic_name(&town.nodes[i].node,
                                     citizen_last(targets[i], GOT_ACK).ack.topic, path,
                                     sizeof(path) - 1, &size));
    }
    town_call_t send = {.name = path, .routing = TROUPE_ROUTING_HASH};
    check_all_publishers_agree(3, act_send, &send, targets, 3);
    town_close(&town);
}

/* ---- when the member has gone ---------------------------------------------------------------- */

/* Shuts the publisher's dispatcher off from news, lets one member leave, and has it publish then. */
static void publish_to_one_that_has_left(town_gate_t *gate, citizen_t *leaving)
{
    uint32_t node = (uint32_t)(gate->citizen->home - town.nodes);
    uint64_t len = town_count_all(&town, node, gate->call.name);
    town_call_t none = {.name = gate->call.name, .group = "nobody's"};
    town_subscribe(gate->citizen, &none); /* So that its dispatcher knows the topic. */
    CHECK_OK(town_do(gate->citizen, act_unsubscribe, &none));
    CHECK_EVENTUALLY(town_count_all(&town, node, gate->call.name) == len, TOWN_PATIENCE_MS);
    town_gate_shut(gate);
    CHECK_OK(town_do(leaving, act_unsubscribe, &gate->call));
    for (uint32_t i = 0; i < town.len; i++) {
        CHECK_EVENTUALLY(town_count_all(&town, i, gate->call.name) == len - 1, TOWN_PATIENCE_MS);
    }
    town_gate_open(gate);
}

static void a_member_that_has_gone_is_passed_over_for_one_on_a_third_node(void)
{
    open_town(3);
    citizen_t *members[2] = {town_citizen(&town, 1, 0), town_citizen(&town, 2, 1)};
    town_gate_t gate = {.citizen = town_citizen(&town, 0, 0), .act = act_publish_to_groups};
    gate.call = (town_call_t){.name = "work", .group = "g", .cluster = true};
    gate.len = 50;
    town_subscribe(members[0], &gate.call);
    town_subscribe(members[1], &gate.call);
    publish_to_one_that_has_left(&gate, members[0]);
    CHECK_EVENTUALLY(citizen_count(members[1], GOT_NUMBER) == 50, TOWN_PATIENCE_MS);
    CHECK_EQ_U64(citizen_last(members[1], GOT_NUMBER).sender.node, town.nodes[0].uid);
    CHECK_EQ_U64(town_dropped(&town, 1, TROUPE_DROP_NO_SUBSCRIBER), 0);
    town_close(&town);
}

static troupe_err_t child_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static const troupe_behavior_t child_behavior = {
    .size = sizeof(troupe_behavior_t), .name = "child", .receive = child_receive};

static troupe_err_t act_spawn_child(troupe_actor_t *self, citizen_t *citizen, void *argument)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t child;
    (void)citizen;
    (void)argument;
    options.place = TROUPE_PLACE(1);
    return troupe_spawn(self, &child_behavior, &options, &child);
}

/* It waits for its child, whose dispatcher is busy. */
static void a_member_that_is_stopping_is_passed_over(void)
{
    open_town(1);
    citizen_t *publisher = town_citizen(&town, 0, 0);
    citizen_t *members[2] = {town_citizen(&town, 0, 0), town_citizen(&town, 0, 0)};
    town_call_t call = {.name = "work", .group = "g"};
    town_gate_t gate = {.citizen = town_citizen(&town, 0, 1), .act = act_publish, .call = call};
    town_subscribe(members[0], &call);
    town_subscribe(members[1], &call);
    town_gate_shut(&gate);
    CHECK_OK(town_do(members[0], act_spawn_child, NULL));
    troupe_port_kill(members[0]->home->port, members[0]->ref);
    call.routing = TROUPE_ROUTING_ROUND_ROBIN;
    town_do_often(publisher, act_publish_to_groups, &call, 25);
    call.routing = TROUPE_ROUTING_HASH;
    town_do_often(publisher, act_publish_to_groups, &call, 25);
    CHECK_EVENTUALLY(citizen_count(members[1], GOT_NUMBER) == 50, TOWN_PATIENCE_MS);
    town_gate_open(&gate);
    CHECK_EQ_U64(town_dropped(&town, 0, TROUPE_DROP_STOPPED), 0);
    town_close(&town);
}

static void a_confirmed_publish_that_is_passed_on_is_confirmed_by_the_other_node(void)
{
    open_town(2);
    citizen_t *members[2] = {town_citizen(&town, 0, 1), town_citizen(&town, 1, 1)};
    town_gate_t gate = {.citizen = town_citizen(&town, 0, 0), .act = act_publish_confirmed};
    gate.call = (town_call_t){.name = "work", .group = "g", .cluster = true, .flag = true};
    gate.len = 50;
    town_subscribe(members[0], &gate.call);
    town_subscribe(members[1], &gate.call);
    publish_to_one_that_has_left(&gate, members[0]);
    CHECK_EVENTUALLY(citizen_count(gate.citizen, GOT_PUBLISHED) == 50, TOWN_PATIENCE_MS);
    CHECK_EVENTUALLY(citizen_count(members[1], GOT_NUMBER) == 50, TOWN_PATIENCE_MS);
    for (uint32_t i = 0; i < citizen_count(gate.citizen, GOT_PUBLISHED) + 2; i++) {
        got_t got = citizen_entry(gate.citizen, i);
        CHECK_EQ_U64(got.published.error, TROUPE_OK);
        CHECK_EQ_U64(got.published.subscribers, got.kind == GOT_PUBLISHED ? 1 : 0);
        CHECK_EQ_U64(got.published.nodes, got.kind == GOT_PUBLISHED ? 1 : 0);
    }
    town_close(&town);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_key_goes_to_one_member_whichever_node_publishes),
    CHECK_CASE(only_the_keys_of_a_member_that_goes_move),
    CHECK_CASE(a_key_goes_to_one_path_whichever_node_sends),
    CHECK_CASE(a_member_that_has_gone_is_passed_over_for_one_on_a_third_node),
    CHECK_CASE(a_member_that_is_stopping_is_passed_over),
    CHECK_CASE(a_confirmed_publish_that_is_passed_on_is_confirmed_by_the_other_node),
};

CHECK_MAIN("pubsub.groups", cases)
