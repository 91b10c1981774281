/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Confirmed publishes that wait: their order, and subscribers who come unnoticed. */

#include <string.h>

#include "pubsub/confirm/confirm_reply.h"
#include "pubsub/shard.h"
#include "town.h"

static town_t town;

/* What an actor's dispatcher knows of a topic. */
typedef struct look {
    const char *name;
    int32_t replica; /* The only dispatcher with subscribers; -1: none, or several. */
    uint32_t waiting;
} look_t;

static troupe_err_t act_look(troupe_actor_t *self, citizen_t *citizen, void *argument)
{
    look_t *look = argument;
    troupe_topic_t handle;
    trp_route_cache_topic_t *topic = NULL;
    (void)citizen;
    troupe_err_t err =
        troupe_topic_open(troupe_actor_node(self), look->name, strlen(look->name), NULL, &handle);
    if (err == TROUPE_OK) {
        err = trp_route_cache_resolve_id(&trp_pubsub_shard_of(self->dispatcher)->cache, handle.id,
                                         handle.generation, &topic);
    }
    if (err == TROUPE_OK) {
        const trp_waiting_t *waiting = topic->waiting;
        look->replica = topic->targets->cache_len == 1 ? topic->targets->caches[0] : -1;
        look->waiting = waiting != NULL ? waiting->len : 0;
    }
    troupe_topic_close(troupe_actor_node(self), &handle);
    return err;
}

static look_t look(citizen_t *citizen, const char *name)
{
    look_t seen = {.name = name};
    CHECK_OK(town_do(citizen, act_look, &seen));
    return seen;
}

/* Takes part in the topic's news, so that who subscribes stays pending while its dispatcher is busy. */
static void know_topic(citizen_t *citizen, const town_call_t *call)
{
    town_call_t copy = *call;
    uint64_t acks = citizen_count(citizen, GOT_ACK);
    town_subscribe(citizen, call);
    CHECK_OK(town_do(citizen, act_unsubscribe, &copy));
    REQUIRE(CHECK_EVENTUALLY(citizen_count(citizen, GOT_ACK) == acks + 2, TOWN_PATIENCE_MS));
}

/* The first goes where the only subscriber was. Before that is known, the publisher knows the next one. */
static void a_confirmed_publish_does_not_overtake_one_that_is_sent_again(void)
{
    town_options_t options = {.nodes = 1, .dispatchers = 3};
    town_open(&town, &options);
    town_call_t call = {.name = "moving", .wait_ms = TOWN_PATIENCE_MS};
    town_gate_t first = {.act = act_publish_confirmed, .call = call, .len = 1};
    town_gate_t answer = {.act = act_publish_confirmed, .call = call, .len = 0};
    first.citizen = town_citizen(&town, 0, 0);
    answer.citizen = town_citizen(&town, 0, 1);
    citizen_t *former = town_citizen(&town, 0, 1);
    citizen_t *next = town_citizen(&town, 0, 2);
    know_topic(first.citizen, &call);
    town_subscribe(former, &call);
    town_gate_shut(&first);
    CHECK_OK(town_do(former, act_unsubscribe, &call));
    CHECK_EVENTUALLY(town_count_here(&town, 0, "moving") == 0, TOWN_PATIENCE_MS);
    town_gate_shut(&answer);
    CHECK_OK(town_do(next, act_subscribe, &call));
    CHECK_EVENTUALLY(town_count_here(&town, 0, "moving") == 1, TOWN_PATIENCE_MS);
    town_gate_open(&first);
    CHECK_EVENTUALLY(look(first.citizen, "moving").replica == 2, TOWN_PATIENCE_MS);
    call.value = 1;
    CHECK_OK(town_do(first.citizen, act_publish_confirmed, &call));
    town_gate_open(&answer);
    CHECK_EVENTUALLY(citizen_count(first.citizen, GOT_PUBLISHED) == 2, TOWN_PATIENCE_MS);
    CHECK_EVENTUALLY(citizen_count(next, GOT_NUMBER) == 2, TOWN_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&next->unordered), 0);
    town_close(&town);
}

/* More than are held for a pending subscription: the others are refused, and no news will come of it. */
static void a_confirmed_publish_that_was_refused_is_tried_again(void)
{
    town_options_t options = {.nodes = 1, .dispatchers = 3};
    town_open(&town, &options);
    town_call_t call = {.name = "crowded", .wait_ms = TOWN_PATIENCE_MS};
    town_gate_t gate = {.act = act_publish_confirmed, .call = call, .len = 0};
    gate.citizen = town_citizen(&town, 0, 1);
    citizen_t *publisher = town_citizen(&town, 0, 0);
    citizen_t *subscriber = town_citizen(&town, 0, 2);
    know_topic(gate.citizen, &call);
    know_topic(publisher, &call);
    town_gate_shut(&gate);
    CHECK_OK(town_do(subscriber, act_subscribe, &call));
    CHECK_EVENTUALLY(look(publisher, "crowded").replica == 2, TOWN_PATIENCE_MS);
    town_do_often(publisher, act_publish_confirmed, &call, 1100);
    CHECK_EVENTUALLY(look(publisher, "crowded").waiting == 100, TOWN_PATIENCE_MS / 2);
    town_call_t last = {.name = "crowded", .timeout_ms = TOWN_PATIENCE_MS, .value = 1100};
    CHECK_OK(town_do(publisher, act_publish_confirmed, &last)); /* Waits for its turn only. */
    town_gate_open(&gate);
    CHECK_EVENTUALLY(citizen_count(subscriber, GOT_NUMBER) == 1101, TOWN_PATIENCE_MS / 2);
    CHECK_EQ_U64(atomic_load(&subscriber->unordered), 0);
    CHECK_EVENTUALLY(citizen_count(publisher, GOT_PUBLISHED) == 1101, TOWN_PATIENCE_MS);
    CHECK_EQ_U64(citizen_last(publisher, GOT_PUBLISHED).published.error, TROUPE_OK);
    town_close(&town);
}

/* Who doesn't wait for subscribers itself waits behind one that does. */
static void a_confirmed_publish_keeps_its_place_behind_one_that_waits(void)
{
    town_options_t options = {.nodes = 1, .dispatchers = 2};
    town_open(&town, &options);
    town_call_t first = {.name = "empty", .wait_ms = TOWN_PATIENCE_MS};
    town_call_t next = {.name = "empty", .value = 1, .timeout_ms = TOWN_PATIENCE_MS};
    citizen_t *publisher = town_citizen(&town, 0, 0);
    citizen_t *subscriber = town_citizen(&town, 0, 1);
    CHECK_OK(town_do(publisher, act_publish_confirmed, &first));
    CHECK_OK(town_do(publisher, act_publish_confirmed, &next));
    CHECK_EQ_U64(look(publisher, "empty").waiting, 2);
    town_subscribe(subscriber, &first);
    CHECK_EVENTUALLY(citizen_count(subscriber, GOT_NUMBER) == 2, TOWN_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&subscriber->unordered), 0);
    CHECK_EVENTUALLY(citizen_count(publisher, GOT_PUBLISHED) == 2, TOWN_PATIENCE_MS);
    CHECK_EQ_U64(citizen_entry(publisher, 0).published.error, TROUPE_OK);
    CHECK_EQ_U64(citizen_entry(publisher, 1).published.error, TROUPE_OK);
    town_close(&town);
}

static troupe_err_t act_publish_two(troupe_actor_t *self, citizen_t *citizen, void *argument)
{
    const town_call_t *call = argument;
    town_call_t first = {.name = call->name, .wait_ms = TOWN_PATIENCE_MS};
    town_call_t next = {.name = call->name, .value = 1, .timeout_ms = TOWN_PATIENCE_MS};
    troupe_err_t err = act_publish_confirmed(self, citizen, &first);
    return err == TROUPE_OK ? act_publish_confirmed(self, citizen, &next) : err;
}

static void check_both_are_taken(citizen_t *publisher, citizen_t *subscriber)
{
    CHECK_EVENTUALLY(citizen_count(publisher, GOT_PUBLISHED) == 2, TOWN_PATIENCE_MS);
    CHECK_EVENTUALLY(citizen_count(subscriber, GOT_NUMBER) == 2, TOWN_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&subscriber->unordered), 0);
    CHECK_EQ_U64(citizen_last(publisher, GOT_PUBLISHED).published.error, TROUPE_OK);
}

/* Both go to somebody who has left, of which their publisher has not heard. */
static void a_confirmed_publish_that_comes_back_keeps_its_place(void)
{
    town_options_t options = {.nodes = 1, .dispatchers = 3};
    town_open(&town, &options);
    town_call_t call = {.name = "left"};
    town_gate_t gate = {.act = act_publish_two, .call = call, .len = 1};
    gate.citizen = town_citizen(&town, 0, 0);
    citizen_t *former = town_citizen(&town, 0, 1);
    citizen_t *next = town_citizen(&town, 0, 2);
    know_topic(gate.citizen, &call);
    citizen_clear(gate.citizen);
    town_subscribe(former, &call);
    town_gate_shut(&gate);
    CHECK_OK(town_do(former, act_unsubscribe, &call));
    town_gate_open(&gate);
    CHECK_EVENTUALLY(look(gate.citizen, "left").waiting == 2, TOWN_PATIENCE_MS);
    town_subscribe(next, &call);
    check_both_are_taken(gate.citizen, next);
    town_close(&town);
}

/* The first is held where a subscription is pending. */
static void a_confirmed_publish_keeps_its_place_behind_one_that_is_held(void)
{
    town_options_t options = {.nodes = 1, .dispatchers = 3};
    town_open(&town, &options);
    town_call_t call = {.name = "pending"};
    town_gate_t gate = {.act = act_publish, .call = call, .len = 0};
    gate.citizen = town_citizen(&town, 0, 1);
    citizen_t *publisher = town_citizen(&town, 0, 0);
    citizen_t *subscriber = town_citizen(&town, 0, 2);
    know_topic(gate.citizen, &call);
    know_topic(publisher, &call);
    citizen_clear(publisher);
    town_gate_shut(&gate);
    CHECK_OK(town_do(subscriber, act_subscribe, &call));
    CHECK_EVENTUALLY(look(publisher, "pending").replica == 2, TOWN_PATIENCE_MS);
    CHECK_OK(town_do(publisher, act_publish_two, &call));
    CHECK_EVENTUALLY(look(publisher, "pending").waiting == 1, TOWN_PATIENCE_MS);
    town_gate_open(&gate);
    check_both_are_taken(publisher, subscriber);
    town_close(&town);
}

/* Nobody comes: it ends with the one that it waits behind, or at its own time. */
static void a_confirmed_publish_behind_one_that_waits_ends_with_it(void)
{
    town_options_t options = {.nodes = 1, .dispatchers = 1};
    town_open(&town, &options);
    town_call_t first = {.name = "empty", .tag = 1, .wait_ms = 100};
    town_call_t next = {.name = "empty", .tag = 2, .timeout_ms = 10 * TOWN_PATIENCE_MS};
    citizen_t *publisher = town_citizen(&town, 0, 0);
    CHECK_OK(town_do(publisher, act_publish_confirmed, &first));
    CHECK_OK(town_do(publisher, act_publish_confirmed, &next));
    CHECK_EVENTUALLY(citizen_count(publisher, GOT_PUBLISHED) == 2, TOWN_PATIENCE_MS);
    first.wait_ms = 10 * TOWN_PATIENCE_MS;
    next.timeout_ms = 100;
    CHECK_OK(town_do(publisher, act_publish_confirmed, &first));
    CHECK_OK(town_do(publisher, act_publish_confirmed, &next));
    CHECK_EVENTUALLY(citizen_count(publisher, GOT_PUBLISHED) == 3, TOWN_PATIENCE_MS);
    for (uint32_t i = 0; i < 3; i++) {
        CHECK_EQ_U64(citizen_entry(publisher, i).value, i == 0 ? 1 : 2);
        CHECK_EQ_U64(citizen_entry(publisher, i).published.error, TROUPE_ENOSUBSCRIBER);
    }
    CHECK_EQ_U64(town_dropped(&town, 0, TROUPE_DROP_NO_SUBSCRIBER), 3);
    town_close(&town);
}

/* ---- time ------------------------------------------------------------------------------------ */

#define WORK_MS 150u
#define SHORT_MS 100u

/* Publishes behind work that takes longer than the publish may. */
static troupe_err_t act_work_and_publish(troupe_actor_t *self, citizen_t *citizen, void *argument)
{
    check_pause(WORK_MS);
    return act_publish_confirmed(self, citizen, argument);
}

/* How long the answer takes; the dispatcher's clock may be a tick of the kernel's behind. */
static void check_is_given_its_time(citizen_t *publisher, town_call_t *call, troupe_err_t expected)
{
    citizen_clear(publisher);
    uint64_t begin = check_now_ms();
    CHECK_OK(town_do(publisher, act_work_and_publish, call));
    CHECK_EVENTUALLY(citizen_count(publisher, GOT_PUBLISHED) == 1, TOWN_PATIENCE_MS);
    CHECK_GE_U64(check_now_ms() - begin, WORK_MS + SHORT_MS - 10);
    CHECK_EQ_U64(citizen_last(publisher, GOT_PUBLISHED).published.error, expected);
}

static void a_confirmed_publish_has_its_time_from_the_call_on(void)
{
    town_options_t options = {.nodes = 1, .dispatchers = 2};
    town_open(&town, &options);
    town_call_t waits = {.name = "late", .wait_ms = SHORT_MS};
    town_call_t asks = {.name = "late", .timeout_ms = SHORT_MS};
    town_gate_t gate = {.act = act_publish, .call = waits, .len = 0};
    gate.citizen = town_citizen(&town, 0, 1);
    citizen_t *publisher = town_citizen(&town, 0, 0);
    check_is_given_its_time(publisher, &waits, TROUPE_ENOSUBSCRIBER);
    town_subscribe(gate.citizen, &asks);
    town_gate_shut(&gate);
    check_is_given_its_time(publisher, &asks, TROUPE_ETIMEOUT);
    town_gate_open(&gate);
    town_close(&town);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_confirmed_publish_does_not_overtake_one_that_is_sent_again),
    CHECK_CASE(a_confirmed_publish_that_was_refused_is_tried_again),
    CHECK_CASE(a_confirmed_publish_keeps_its_place_behind_one_that_waits),
    CHECK_CASE(a_confirmed_publish_that_comes_back_keeps_its_place),
    CHECK_CASE(a_confirmed_publish_keeps_its_place_behind_one_that_is_held),
    CHECK_CASE(a_confirmed_publish_behind_one_that_waits_ends_with_it),
    CHECK_CASE(a_confirmed_publish_has_its_time_from_the_call_on),
};

CHECK_MAIN("pubsub.confirm", cases)
