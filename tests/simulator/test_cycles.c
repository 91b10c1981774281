/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Cycles of waits keep moving, and their backlogs stay bounded. A catalogue publishes each update, and an indexer that
 * subscribes to it looks each update up. */

#include "load.troupe.h"
#include "simulator/stage.h"

#define ASK_MS 2000u
#define EVENT_SIZE 2000u
#define BACKLOG_MAX 12000u

/* The way of the indexer's question. */
typedef enum way {
    WAY_ASK,
    WAY_FORWARD, /* The front forwards the updates too. */
    WAY_NESTED,  /* The front asks in turn. */
    WAY_HELD,    /* It holds, and sleeps first. */
    WAY_REQUEST,
    WAY_CALL,
    WAY_ENTITY,
    WAY_THREAD, /* The catalogue is a thread. */
    WAY_HIDDEN, /* The front asks from a timer, so the node cannot know for whom. */
    WAY_NONE,   /* Only a health check asks. */
    WAY_ASIDE,  /* The indexer asks now and then, and does not wait for the answer. */
} way_t;

static struct cycle {
    way_t way;
    bool feeds_itself;
    size_t extra_size; /* Makes each event larger. */
    troupe_ref_t catalogue;
    troupe_ref_t asked;
    troupe_ref_t asker;      /* The front's. */
    troupe_kind_t *kinds[2]; /* On the nodes of the catalogue and of the indexer. */
    troupe_proxy_t *proxy;
    troupe_inbox_t *questions; /* A thread asks in its name. */
    uint64_t published;
    uint64_t handled;
    uint64_t failed;
} cycle;

/* ---- the catalogue --------------------------------------------------------------------------- */

static troupe_err_t catalogue_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    cycle.asked = cycle.catalogue = troupe_self(self);
    return stage_subscribe(self, "lookup");
}

static troupe_err_t catalogue_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    if (troupe_ref_is_ask(message->sender)) {
        return troupe_reply(self, TROUPE_TYPE_BYTES, "", 0);
    }
    cycle.published +=
        troupe_publish_name(self, "changed", 7, TROUPE_TYPE_BLOB, zeros, EVENT_SIZE + cycle.extra_size) == TROUPE_OK;
    return cycle.feeds_itself && !stage.is_over ? troupe_tell(self, troupe_self(self), TROUPE_TYPE_BYTES, "", 0)
                                                : TROUPE_OK;
}

static troupe_err_t catalogue_echo(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED, troupe_call_t *call,
                                   const load_number_t *number)
{
    return load_mirror_echo_reply(call, number);
}

static void catalogue_thread(troupe_node_t *node TRP_UNUSED, void *inbox)
{
    for (troupe_letter_t *letter = NULL; troupe_inbox_receive(inbox, 60000, &letter) == TROUPE_OK;
         troupe_letter_free(&letter)) {
        const troupe_ref_t sender = troupe_letter_message(letter)->sender;
        if (troupe_ref_is_ask(sender)) {
            (void)!troupe_inbox_reply(inbox, sender, TROUPE_TYPE_BYTES, "", 0, ASK_MS);
        } else {
            cycle.published += stage_publish(0, "changed", EVENT_SIZE) == TROUPE_OK;
        }
    }
}

static void catalogue_start(uint32_t indexer_node)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .init = catalogue_init, .receive = catalogue_receive};
    static const load_mirror_methods_t methods = {.echo = catalogue_echo};
    if (cycle.way == WAY_CALL) {
        const troupe_servant_t servant = load_mirror_servant(&methods, &behavior);
        const troupe_proxy_options_t to = {.size = sizeof(to), .service = &load_mirror_service};
        REQUIRE_OK(troupe_serve(stage_node(0), &servant, NULL, &(troupe_ref_t){0}));
        REQUIRE_OK(troupe_proxy_open(stage_node(indexer_node), &to, &cycle.proxy));
    } else if (cycle.way == WAY_ENTITY) {
        const troupe_kind_options_t kind = {.size = sizeof(kind), .name = "item", .behavior = &behavior};
        for (uint32_t i = 0; i <= indexer_node; i++) {
            REQUIRE_OK(troupe_kind_offer(stage_node(i), &kind, &cycle.kinds[i]));
        }
        cycle.kinds[1] = cycle.kinds[indexer_node];
    } else if (cycle.way == WAY_THREAD) {
        troupe_inbox_t *inbox = stage_inbox(0, NULL);
        cycle.asked = cycle.catalogue = troupe_inbox_ref(inbox);
        REQUIRE_OK(troupe_sim_thread(stage.sim, 0, catalogue_thread, inbox));
    } else {
        (void)stage_spawn(0, &behavior, "catalogue");
    }
}

static troupe_entity_t item(uint32_t side, uint64_t number)
{
    static const char *const keys[] = {"a", "b", "c", "d", "e"};
    return troupe_entity(cycle.kinds[side], keys[number % TRP_ARRAY_LEN(keys)]);
}

static void feeder_thread(troupe_node_t *node TRP_UNUSED, void *inbox)
{
    for (uint64_t i = 0; !stage.is_over; i++) {
        if (cycle.way == WAY_ENTITY) {
            (void)!troupe_inbox_entity_tell(inbox, item(0, i), TROUPE_TYPE_BLOB, zeros, EVENT_SIZE, ASK_MS);
        } else {
            (void)!stage_tell(0, cycle.way == WAY_FORWARD ? cycle.asked : cycle.catalogue, EVENT_SIZE);
        }
        if (i % 10 == 0) {
            stage_sleep(1);
        }
    }
}

/* ---- the front ------------------------------------------------------------------------------- */

static troupe_err_t front_answer(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply,
                                 void *context TRP_UNUSED)
{
    troupe_release(self);
    return reply->error == TROUPE_OK ? troupe_tell(self, cycle.asker, TROUPE_TYPE_BYTES, "", 0) : TROUPE_OK;
}

static troupe_err_t front_ask(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply TRP_UNUSED,
                              void *context TRP_UNUSED)
{
    return troupe_ask(self, cycle.catalogue, TROUPE_TYPE_BYTES, "", 0, ASK_MS, front_answer, NULL);
}

static troupe_err_t front_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    if (cycle.way == WAY_FORWARD) {
        return troupe_forward(self, cycle.catalogue);
    }
    cycle.asker = message->sender;
    if (cycle.way == WAY_HELD) {
        CHECK_OK(troupe_hold(self, 0));
    }
    return cycle.way == WAY_NESTED ? front_ask(self, state, NULL, NULL) : troupe_sleep(self, 1, front_ask, NULL);
}

/* ---- the indexer ----------------------------------------------------------------------------- */

static void indexer_count(troupe_err_t err)
{
    cycle.handled += err == TROUPE_OK;
    cycle.failed += err != TROUPE_OK;
}

static troupe_err_t indexer_on_reply(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply,
                                     void *context TRP_UNUSED)
{
    indexer_count(reply->error);
    troupe_release(self);
    return troupe_hold(self, 2);
}

static troupe_err_t indexer_on_result(troupe_actor_t *self, void *state, const troupe_result_t *result, void *context)
{
    return indexer_on_reply(self, state, &(troupe_reply_t){.error = result->error}, context);
}

static troupe_err_t indexer_ignore(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                   const troupe_reply_t *reply TRP_UNUSED, void *context TRP_UNUSED)
{
    return TROUPE_OK;
}

static troupe_err_t indexer_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return stage_subscribe(self, "changed");
}

static troupe_err_t indexer_receive(troupe_actor_t *self, void *state, const troupe_message_t *message TRP_UNUSED)
{
    if (stage.is_over) {
        return TROUPE_OK;
    }
    CHECK_OK(troupe_hold(self, 0));
    if (cycle.way == WAY_ASIDE && cycle.handled % 100 == 0) {
        CHECK_OK(troupe_ask(self, cycle.asked, TROUPE_TYPE_BYTES, "", 0, ASK_MS, indexer_ignore, NULL));
    }
    switch (cycle.way) {
    case WAY_ASIDE:
    case WAY_NONE:
        return indexer_on_reply(self, state, &(troupe_reply_t){0}, NULL);
    case WAY_REQUEST:
        return troupe_request(self, "lookup", NULL, TROUPE_TYPE_BYTES, "", 0, ASK_MS, indexer_on_reply, NULL);
    case WAY_CALL:
        return load_mirror_echo_ask(self, cycle.proxy, &(load_number_t){0}, NULL, indexer_on_result, NULL);
    case WAY_ENTITY:
        return troupe_entity_ask(self, item(1, cycle.handled), TROUPE_TYPE_BYTES, "", 0, ASK_MS, indexer_on_reply,
                                 NULL);
    default:
        return troupe_ask(self, cycle.asked, TROUPE_TYPE_BYTES, "", 0, ASK_MS, indexer_on_reply, NULL);
    }
}

static troupe_err_t look_up(void)
{
    troupe_letter_t *reply = NULL;
    troupe_err_t err = TROUPE_OK;
    if (cycle.way == WAY_REQUEST) {
        err = troupe_inbox_request(cycle.questions, "lookup", NULL, TROUPE_TYPE_BYTES, "", 0, ASK_MS, &reply,
                                   &(size_t){1});
    } else if (cycle.way == WAY_CALL) {
        err = load_mirror_echo(cycle.proxy, &(load_number_t){0}, NULL, NULL);
    } else if (cycle.way == WAY_ENTITY) {
        err =
            troupe_inbox_entity_ask(cycle.questions, item(1, cycle.handled), TROUPE_TYPE_BYTES, "", 0, ASK_MS, &reply);
    } else {
        err = troupe_inbox_ask(cycle.questions, cycle.asked, TROUPE_TYPE_BYTES, "", 0, ASK_MS, &reply);
    }
    troupe_letter_free(&reply);
    return err;
}

static void indexer_thread(troupe_node_t *node TRP_UNUSED, void *inbox)
{
    for (troupe_letter_t *letter = NULL; troupe_inbox_receive(inbox, 60000, &letter) == TROUPE_OK;
         troupe_letter_free(&letter)) {
        indexer_count(look_up());
        stage_sleep(2);
    }
}

/* ---- cycles through questions ---------------------------------------------------------------- */

static void start(way_t way, uint32_t nodes, bool uses_thread)
{
    static const troupe_behavior_t front = {.size = sizeof(front), .receive = front_receive};
    static const troupe_behavior_t indexer = {
        .size = sizeof(indexer), .init = indexer_init, .receive = indexer_receive};
    cycle = (struct cycle){.way = way};
    catalogue_start(nodes - 1);
    if (way == WAY_FORWARD || way == WAY_NESTED || way == WAY_HELD || way == WAY_HIDDEN) {
        cycle.asked = stage_spawn(0, &front, "front");
    }
    cycle.questions = stage_inbox(nodes - 1, NULL);
    if (uses_thread) {
        REQUIRE_OK(troupe_sim_thread(stage.sim, nodes - 1, indexer_thread, stage_inbox(nodes - 1, "changed")));
    } else {
        (void)stage_spawn(nodes - 1, &indexer, "indexer");
    }
    stage_sleep(3000);
}

static void begin(way_t way, uint32_t nodes, bool uses_thread)
{
    stage_begin(nodes, 128 * MIB);
    start(way, nodes, uses_thread);
}

static void feed(void)
{
    REQUIRE_OK(troupe_sim_thread(stage.sim, 0, feeder_thread, stage_inbox(0, NULL)));
}

static void check_progress(void)
{
    stage_sleep(3000);
    const uint64_t handled = cycle.handled;
    const uint64_t published = cycle.published;
    stage_sleep(5000);
    CHECK_EQ_U64(cycle.failed, 0);
    CHECK_LT_U64(handled + 400, cycle.handled);
    CHECK_LT_U64(cycle.published - published, (cycle.handled - handled) * (cycle.feeds_itself ? 12 : 5) / 4);
    CHECK_LT_U64(cycle.published - cycle.handled, BACKLOG_MAX);
    CHECK(strstr(stage.warnings, "receiver.") == NULL);
    troupe_proxy_close(&cycle.proxy);
    stage_end();
}

static void a_subscriber_can_ask_its_publisher_in_any_way(void)
{
    for (way_t way = WAY_ASK; way < WAY_HIDDEN; way++) {
        for (uint32_t i = 0; i < 4; i++) {
            begin(way, 1 + i / 2, i % 2 != 0);
            feed();
            check_progress();
        }
    }
}

static void configure_guest_and_server(uint32_t index, troupe_node_options_t *options, void *user)
{
    stage_configure(index, options, user);
    options->seeds = (troupe_string_list_t){options->seeds.items + 1, 1};
    options->guest = index == 0;
}

/* The guest's actors keep the uid of its start, and the server knows it by a later one. */
static void a_cycle_through_a_guest_that_has_reconnected_keeps_moving(void)
{
    stage_begin_with(2, 128 * MIB, configure_guest_and_server);
    REQUIRE_OK(troupe_sim_pause(stage.sim, 0, true));
    stage_sleep(10000);
    REQUIRE_OK(troupe_sim_pause(stage.sim, 0, false));
    stage_sleep(10000);
    CHECK(strstr(stage.warnings, "node.back") != NULL);
    start(WAY_ASK, 2, false);
    feed();
    check_progress();
}

static void a_publisher_that_feeds_itself_runs_only_to_answer(void)
{
    begin(WAY_ASK, 2, false);
    cycle.feeds_itself = true;
    CHECK_OK(stage_tell(0, cycle.catalogue, 0));
    check_progress();
}

static void checker_thread(troupe_node_t *node TRP_UNUSED, void *user TRP_UNUSED)
{
    for (; !stage.is_over; stage_sleep(100)) {
        (void)!look_up();
    }
}

static void a_health_check_does_not_defeat_back_pressure(void)
{
    begin(WAY_NONE, 2, false);
    feed();
    REQUIRE_OK(troupe_sim_thread(stage.sim, 1, checker_thread, NULL));
    check_progress();
}

static void a_question_that_nobody_waits_for_is_no_cycle(void)
{
    begin(WAY_ASIDE, 2, false);
    for (uint32_t i = 0; i < 8000; i++) {
        CHECK_OK(stage_tell(0, cycle.catalogue, 0));
    }
    stage_sleep(1500);
    CHECK_LT_U64(cycle.published, 7000);
    stage_end();
}

static void an_overdraft_leaves_the_receivers_node_reachable(void)
{
    begin(WAY_ASK, 2, false);
    cycle.extra_size = 58000;
    for (uint32_t i = 0; i < 4000; i++) {
        CHECK_OK(stage_tell(0, cycle.catalogue, 0));
    }
    stage_sleep(5000);
    CHECK(strstr(stage.warnings, "memory.") == NULL);
    stage_end();
}

static void rival_thread(troupe_node_t *node TRP_UNUSED, void *user TRP_UNUSED)
{
    while (!stage.is_over) {
        (void)!stage_publish(0, "changed", EVENT_SIZE);
    }
}

static void a_publisher_that_has_overdrawn_gets_mail_beside_a_rival(void)
{
    begin(WAY_ASK, 2, false);
    feed();
    REQUIRE_OK(troupe_sim_thread(stage.sim, 0, rival_thread, NULL));
    stage_sleep(3000);
    cycle.way = WAY_NONE;
    const uint64_t published = cycle.published;
    stage_sleep(5000);
    CHECK_LT_U64(published + 20, cycle.published);
    stage_end();
}

static void the_log_names_the_members_of_a_hidden_cycle(void)
{
    begin(WAY_HIDDEN, 2, false);
    feed();
    stage_sleep(5000);
    CHECK(strstr(stage.warnings, "receiver=/user/indexer waiting=/user/catalogue,/user/front") != NULL);
    stage_end();
}

/* ---- a ring of threads ----------------------------------------------------------------------- */

#define RING_HOPS 4u
#define RING_SIZE 200000u

static const char *const ring_topics[] = {"t0", "t1", "t2"};

/* A message's size counts its hops. */
static void ring_pass(troupe_port_t *port, uint32_t index, size_t size)
{
    while (!stage.is_over &&
           troupe_port_publish(port, ring_topics[(index + 1) % 3], TROUPE_TYPE_BLOB, zeros, size, 1000) != TROUPE_OK) {
        stage_sleep(1);
    }
    cycle.published += size == RING_SIZE;
}

static void ring_stage(troupe_node_t *node, void *user)
{
    const uint32_t index = *(const uint32_t *)user;
    troupe_port_t *port = NULL;
    REQUIRE_OK(troupe_port_open(node, &port));
    for (troupe_letter_t *letter = NULL; troupe_inbox_receive(stage.inboxes[index], 60000, &letter) == TROUPE_OK;) {
        const size_t size = troupe_letter_message(letter)->size + 1;
        troupe_letter_free(&letter);
        stage_sleep(5);
        if (size < RING_SIZE + RING_HOPS) {
            ring_pass(port, index, size);
        } else {
            cycle.handled++;
        }
    }
    troupe_port_close(&port);
}

static void ring_feeder(troupe_node_t *node TRP_UNUSED, void *user)
{
    const uint32_t index = *(const uint32_t *)user;
    while (!stage.is_over) {
        ring_pass(stage.ports[index], index, RING_SIZE);
    }
}

static void a_ring_of_threads_slows_its_feeders(void)
{
    static uint32_t indexes[] = {0, 1, 2};
    cycle = (struct cycle){0};
    stage_begin(3, 64 * MIB);
    for (uint32_t i = 0; i < 3; i++) {
        (void)stage_inbox(i, ring_topics[i]);
    }
    for (uint32_t i = 0; i < 3; i++) {
        REQUIRE_OK(troupe_sim_thread(stage.sim, i, ring_stage, &indexes[i]));
        REQUIRE_OK(troupe_sim_thread(stage.sim, i, ring_feeder, &indexes[i]));
    }
    for (uint32_t i = 0; i < 8; i++) {
        const uint64_t handled = cycle.handled;
        stage_sleep(4000);
        CHECK_LT_U64(handled, cycle.handled);
    }
    CHECK(strstr(stage.warnings, "memory.") == NULL);
    stage_end();
}

/* The coordinator passes each job on at once. The worker is slow, and sends each job back as its result. */
static void coordinate_or_work(troupe_node_t *node, void *user)
{
    const uint32_t index = *(const uint32_t *)user;
    troupe_port_t *port = NULL;
    REQUIRE_OK(troupe_port_open(node, &port));
    for (troupe_letter_t *letter = NULL; troupe_inbox_receive(stage.inboxes[index], 60000, &letter) == TROUPE_OK;) {
        const bool is_result = troupe_letter_message(letter)->size > RING_SIZE;
        troupe_letter_free(&letter);
        if (index == 1) {
            stage_sleep(2);
            ring_pass(port, 2, RING_SIZE + 1);
        } else if (is_result) {
            cycle.handled++;
        } else {
            ring_pass(port, 0, RING_SIZE - 1);
        }
    }
    troupe_port_close(&port);
}

static void feed_the_coordinator(troupe_node_t *node TRP_UNUSED, void *user TRP_UNUSED)
{
    while (!stage.is_over) {
        ring_pass(stage.ports[0], 2, RING_SIZE);
    }
}

static void a_coordinator_that_gets_its_results_back_slows_its_feeder(void)
{
    static uint32_t indexes[] = {0, 1};
    cycle = (struct cycle){0};
    stage_begin(2, 64 * MIB);
    for (uint32_t i = 0; i < 2; i++) {
        (void)stage_inbox(i, ring_topics[i]);
    }
    for (uint32_t i = 0; i < 2; i++) {
        REQUIRE_OK(troupe_sim_thread(stage.sim, i, coordinate_or_work, &indexes[i]));
    }
    REQUIRE_OK(troupe_sim_thread(stage.sim, 0, feed_the_coordinator, NULL));
    for (uint32_t i = 0; i < 8; i++) {
        const uint64_t handled = cycle.handled;
        stage_sleep(3000);
        CHECK_LT_U64(handled, cycle.handled);
    }
    CHECK(strstr(stage.warnings, "memory.") == NULL && strstr(stage.warnings, "stalled") == NULL);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_subscriber_can_ask_its_publisher_in_any_way),
    CHECK_CASE(a_cycle_through_a_guest_that_has_reconnected_keeps_moving),
    CHECK_CASE(a_publisher_that_feeds_itself_runs_only_to_answer),
    CHECK_CASE(a_health_check_does_not_defeat_back_pressure),
    CHECK_CASE(a_question_that_nobody_waits_for_is_no_cycle),
    CHECK_CASE(an_overdraft_leaves_the_receivers_node_reachable),
    CHECK_CASE(a_publisher_that_has_overdrawn_gets_mail_beside_a_rival),
    CHECK_CASE(the_log_names_the_members_of_a_hidden_cycle),
    CHECK_CASE(a_ring_of_threads_slows_its_feeders),
    CHECK_CASE(a_coordinator_that_gets_its_results_back_slows_its_feeder),
};

CHECK_MAIN("simulator.cycles", cases)
