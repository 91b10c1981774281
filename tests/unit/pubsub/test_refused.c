/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Publishes of other nodes for which one of several dispatchers has no memory. */

#include "base/memory.h"
#include "net/link/state.h"
#include "pubsub/publish/outgoing.h"
#include "town.h"

static town_t town;

typedef struct refusal {
    troupe_topic_t topic;
    uint8_t route;
    bool is_first;
    bool is_accounted; /* What the dispatcher says of it. */
} refusal_t;

/* A publish comes to the citizen's dispatcher, too large for a cell, and there is no memory for its body. */
static troupe_err_t act_refuse(troupe_actor_t *self, citizen_t *citizen, void *argument)
{
    static const uint8_t bytes[TRP_PUBLISH_INLINE_MAX + 1];
    refusal_t *refusal = argument;
    const trp_link_topic_hooks_t *hooks = &citizen->home->link->topics;
    const trp_link_topic_in_t in = {.uid = town.nodes[0].uid,
                                    .topic = refusal->topic.id,
                                    .route = refusal->route,
                                    .is_first = refusal->is_first,
                                    .sender = {town.nodes[0].uid, 1},
                                    .type = citizen->home->blob_type.id,
                                    .body = trp_view_make(bytes, sizeof(bytes))};
    trp_memory_fail_after(0);
    refusal->is_accounted = hooks->deliver(hooks->context, self->dispatcher, &in);
    CHECK(trp_memory_fail_off() > 0);
    return TROUPE_OK;
}

static uint64_t overloads(const citizen_t *citizen)
{
    troupe_stats_t stats = {.size = sizeof(stats)};
    CHECK_OK(troupe_node_stats(&citizen->home->node, TOWN_PATIENCE_MS, &stats));
    return stats.user.dropped[TROUPE_DROP_OVERLOAD];
}

static void check_refusal(citizen_t *citizen, refusal_t refusal, bool is_accounted, uint64_t drops)
{
    uint64_t before = overloads(citizen);
    CHECK_OK(town_do(citizen, act_refuse, &refusal));
    CHECK_EQ_U64(refusal.is_accounted, is_accounted);
    CHECK_EQ_U64(overloads(citizen) - before, drops);
}

static void a_publish_that_one_dispatcher_has_no_memory_for_is_counted_there(void)
{
    const town_options_t options = {.nodes = 2, .dispatchers = 2};
    town_open(&town, &options);
    citizen_t *subscriber = town_citizen(&town, 1, 1);
    citizen_t *neighbour = town_citizen(&town, 1, 0);
    town_call_t call = {.name = "large", .cluster = true};
    refusal_t refusal = {.is_first = false};
    town_subscribe(subscriber, &call);
    REQUIRE_OK(troupe_topic_open(&town.nodes[1].node, "large", 5, NULL, &refusal.topic));
    check_refusal(subscriber, refusal, true, 1);
    check_refusal(neighbour, refusal, false, 0);
    /* One of the two chooses for groups. */
    refusal.route = TRP_ROUTE_GROUP;
    citizen_t *chooser = refusal.topic.id % 2 == 0 ? neighbour : subscriber;
    check_refusal(chooser, refusal, true, 1);
    check_refusal(chooser == subscriber ? neighbour : subscriber, refusal, false, 0);
    troupe_topic_close(&town.nodes[1].node, &refusal.topic);
    town_close(&town);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_publish_that_one_dispatcher_has_no_memory_for_is_counted_there),
};

CHECK_MAIN("pubsub.refused", cases)
