/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A guest is away until its first join: what it accepts arrives, or a call or its stop fails. */

#include "simulator/reconnecting.h"

constexpr uint32_t SERVER = 0;
constexpr uint32_t GUEST = 1;
constexpr uint32_t PUBLISHES = 10;

static const char *early_topic;

/* The guest runs, but cannot reach its server. Both subscribe to "news". */
static void begin(void)
{
    stage = (struct stage){0};
    scene = (struct scene){.servers = 1, .guest = GUEST};
    REQUIRE_OK(troupe_sim_create(
        TROUPE_WITH(sim, .seed = check_seed(), .nodes = 2, .configure = scene_configure, .on_start = scene_on_start),
        &stage.sim));
    REQUIRE_OK(troupe_sim_start(stage.sim, SERVER));
    REQUIRE_OK(troupe_node_wait_up(stage_node(SERVER), 60000));

    REQUIRE_OK(troupe_sim_partition(stage.sim, &GUEST, 1));
    REQUIRE_OK(troupe_sim_start(stage.sim, GUEST));
    while (stage_node(GUEST) == nullptr) {
        stage_sleep(1);
    }
    stage_sleep(100);
    REQUIRE_OK(troupe_port_open(stage_node(GUEST), &stage.ports[GUEST]));
}

static void join(void)
{
    REQUIRE_OK(troupe_sim_heal(stage.sim));
    REQUIRE_OK(troupe_node_wait_up(stage_node(GUEST), 60000));
}

static bool has_warned(const char *text)
{
    return strstr(stage.warnings, text) != nullptr;
}

static void a_threads_sends_fail_before_the_join_and_work_right_after_it(void)
{
    begin();
    troupe_port_t *port = stage.ports[GUEST];
    troupe_inbox_t *inbox = stage_inbox(GUEST, nullptr);
    troupe_entity_t cart = {.key = troupe_text_from("ann")};
    REQUIRE_OK(troupe_kind_open(stage_node(GUEST), "cart", &cart.kind));
    REQUIRE_OK(troupe_outage_subscribe(stage_node(GUEST), troupe_inbox_ref(inbox)));

    CHECK_ERR(troupe_port_publish(port, "news", EMPTY, 0), TROUPE_EFULL);
    CHECK_ERR(troupe_port_publish(port, "news", EMPTY, 100), TROUPE_EUNREACHABLE);
    CHECK_ERR(troupe_port_request(port, inbox, "news", nullptr, EMPTY, 100), TROUPE_EFULL);
    CHECK_ERR(troupe_port_tell(port, scene.counters[SERVER], troupe_ref_none(), EMPTY, 100), TROUPE_EUNREACHABLE);
    CHECK_ERR(troupe_inbox_entity_tell(inbox, cart, EMPTY, 100), TROUPE_EUNREACHABLE);

    join();
    CHECK_OK(troupe_port_publish(port, "news", EMPTY, 0));
    stage_sleep(100);
    CHECK_EQ_U64(scene.taken[SERVER], 1);

    /* That was no outage. */
    troupe_letter_t *letter = nullptr;
    CHECK_ERR(troupe_inbox_receive(inbox, 100, &letter), TROUPE_ETIMEOUT);
    CHECK_OK(troupe_node_stop(stage_node(GUEST), 10000));
    CHECK(!has_warned("node."));
    stage_end();
}

static void a_threads_publish_waits_for_the_join(void)
{
    begin();
    REQUIRE_OK(troupe_sim_heal(stage.sim));
    CHECK_OK(troupe_port_publish(stage.ports[GUEST], "news", EMPTY, 60000));
    stage_sleep(10000);
    CHECK_EQ_U64(scene.taken[SERVER], 1);
    stage_end();
}

static troupe_err_t publisher_init(troupe_actor_t *self, void *, const void *)
{
    for (uint32_t i = 0; i < PUBLISHES; i++) {
        CHECK_OK(troupe_publish_name(self, early_topic, strlen(early_topic), EMPTY));
    }
    return TROUPE_OK;
}

static void publish_early(const char *topic)
{
    static const troupe_behavior_t publisher = {.init = publisher_init, .receive = counter_receive};
    early_topic = topic;
    (void)stage_spawn(GUEST, &publisher, nullptr);
    stage_sleep(100);
}

static void an_actors_publishes_that_have_missed_a_subscriber_fail_the_stop(void)
{
    begin();
    troupe_inbox_t *inbox = stage_inbox(SERVER, nullptr);
    REQUIRE_OK(troupe_inbox_subscribe_pattern(inbox, "prices.*", nullptr));
    publish_early("prices.tea");
    publish_early("news");
    publish_early("unwanted");
    CHECK_EQ_U64(scene.taken[GUEST], PUBLISHES);

    join();
    CHECK(has_warned("node.sent_before_join dropped=20 "));
    CHECK_ERR(troupe_node_stop(stage_node(GUEST), 10000), TROUPE_ETIMEOUT);
    stage_end();
}

static void an_actors_publishes_that_no_other_node_wants_are_not_lost(void)
{
    begin();
    (void)stage_inbox(GUEST, "local");
    publish_early("local");
    publish_early("unwanted");

    join();
    CHECK_OK(troupe_node_stop(stage_node(GUEST), 10000));
    CHECK(!has_warned("node."));
    stage_end();
}

static troupe_err_t ignore_reply(troupe_actor_t *, void *, const troupe_reply_t *, void *)
{
    return TROUPE_OK;
}

static troupe_err_t requester_init(troupe_actor_t *self, void *, const void *)
{
    return troupe_request(self, "news", nullptr, EMPTY, 1000, ignore_reply, nullptr);
}

static void an_actors_request_that_a_local_subscriber_answers_is_not_lost(void)
{
    static const troupe_behavior_t requester = {.init = requester_init, .receive = counter_receive};
    begin();
    (void)stage_spawn(GUEST, &requester, nullptr);
    stage_sleep(100);
    CHECK_EQ_U64(scene.taken[GUEST], 1);

    join();
    CHECK_OK(troupe_node_stop(stage_node(GUEST), 10000));
    CHECK(!has_warned("node."));
    stage_end();
}

static void a_guest_that_never_joins_has_lost_the_publishes_without_a_local_receiver(void)
{
    begin();
    publish_early("news");
    publish_early("prices.tea");
    CHECK_ERR(troupe_node_stop(stage_node(GUEST), 10000), TROUPE_ETIMEOUT);
    CHECK(has_warned("node.tells_lost count=10 "));
    stage_end();
}

static troupe_err_t teller_init(troupe_actor_t *self, void *, const void *)
{
    return troupe_tell(self, scene.counters[SERVER], EMPTY);
}

static void an_actors_tell_to_another_node_fails_the_stop(void)
{
    static const troupe_behavior_t teller = {.init = teller_init, .receive = counter_receive};
    begin();
    (void)stage_spawn(GUEST, &teller, nullptr);

    join();
    CHECK_ERR(troupe_node_stop(stage_node(GUEST), 10000), TROUPE_ETIMEOUT);
    stage_end();
}

static troupe_err_t cart_receive(troupe_actor_t *, void *, const troupe_message_t *)
{
    scene.taken[SERVER]++;
    return TROUPE_OK;
}

static troupe_err_t shopper_init(troupe_actor_t *self, void *, const void *)
{
    troupe_entity_t cart = {.key = troupe_text_from("ann")};
    TROUPE_TRY(troupe_kind_open(troupe_actor_node(self), "cart", &cart.kind));
    return troupe_entity_tell(self, cart, EMPTY);
}

static void an_actors_tell_to_an_entity_waits_for_the_join(void)
{
    static const troupe_behavior_t cart = {.receive = cart_receive};
    static const troupe_behavior_t shopper = {.init = shopper_init, .receive = counter_receive};
    begin();
    REQUIRE_OK(troupe_kind_offer(stage_node(SERVER), TROUPE_WITH(kind, .name = "cart", .behavior = &cart), nullptr));
    (void)stage_spawn(GUEST, &shopper, nullptr);

    join();
    CHECK_OK(troupe_node_stop(stage_node(GUEST), 10000));
    CHECK_EQ_U64(scene.taken[SERVER], 1);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_threads_sends_fail_before_the_join_and_work_right_after_it),
    CHECK_CASE(a_threads_publish_waits_for_the_join),
    CHECK_CASE(an_actors_publishes_that_have_missed_a_subscriber_fail_the_stop),
    CHECK_CASE(an_actors_publishes_that_no_other_node_wants_are_not_lost),
    CHECK_CASE(an_actors_request_that_a_local_subscriber_answers_is_not_lost),
    CHECK_CASE(a_guest_that_never_joins_has_lost_the_publishes_without_a_local_receiver),
    CHECK_CASE(an_actors_tell_to_another_node_fails_the_stop),
    CHECK_CASE(an_actors_tell_to_an_entity_waits_for_the_join),
};

CHECK_MAIN("simulator.first_join", cases)
