/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests each layer's behavior when its guest returns. Each case is a row of the table in src/node/README.md. */

#include "load.troupe.h"
#include "simulator/reconnecting.h"

#define HOUR_MS 3600000u

static struct program {
    troupe_ref_t child; /* A router or a producer. */
    bool refills;
    size_t value; /* The size of the last entry of a history. */
    uint32_t gaps;
    uint32_t stored;
    uint32_t failed;
    size_t entries[8]; /* The sizes of a durable topic's entries. */
    uint32_t entries_len;
} program;

static void begin(uint32_t servers)
{
    program = (struct program){0};
    scene_begin((struct scene){.servers = servers}, check_seed());
}

static uint32_t count_letters(troupe_inbox_t *inbox)
{
    uint32_t count = 0;
    for (troupe_letter_t *letter = NULL; troupe_inbox_receive(inbox, 100, &letter) == TROUPE_OK;
         troupe_letter_free(&letter)) {
        count++;
    }
    return count;
}

static void cut_off(void)
{
    REQUIRE_OK(troupe_sim_partition(stage.sim, &scene.guest, 1));
    stage_sleep(10000);
}

/* ---- seeds ----------------------------------------------------------------------------------- */

static void configure_seeds_file(uint32_t index, troupe_node_options_t *options, void *user)
{
    stage_configure(index, options, user);
    options->seeds.len = 0;
    if (index == 0) {
        options->seeds_file = "seeds";
        options->guest = true;
    }
}

/* A node that is up reads its seeds only twice a minute. */
static void a_guest_that_is_away_soon_finds_a_new_server_in_its_seeds_file(void)
{
    stage = (struct stage){0};
    REQUIRE_OK(troupe_sim_create(TROUPE_WITH(sim, .nodes = 3, .configure = configure_seeds_file), &stage.sim));
    REQUIRE_OK(troupe_sim_write_file(stage.sim, 0, "seeds", "10.0.0.2:7000\n"));
    REQUIRE_OK(troupe_sim_start_all(stage.sim));
    stage_sleep(3000);
    REQUIRE_OK(troupe_sim_crash(stage.sim, 1));
    stage_sleep(1000);
    CHECK_FALSE(troupe_node_is_ready(stage_node(0)));
    REQUIRE_OK(troupe_sim_write_file(stage.sim, 0, "seeds", "10.0.0.3:7000\n"));
    stage_sleep(10000);
    CHECK(troupe_node_is_ready(stage_node(0)));
    stage_end();
}

/* ---- topics ---------------------------------------------------------------------------------- */

/* The job has a key. */
static void subscriptions_patterns_and_groups_come_back(void)
{
    troupe_topic_t topic;
    begin(1);
    troupe_inbox_t *inbox = stage_inbox(scene.guest, "a.b");
    REQUIRE_OK(troupe_inbox_subscribe_pattern(inbox, "a.*", NULL));
    REQUIRE_OK(troupe_inbox_subscribe(inbox, "a.b", TROUPE_WITH(subscribe, .group = "workers")));
    (void)scene_outlive(SERVERS_RESTART);
    REQUIRE_OK(troupe_port_open(stage_node(0), &stage.ports[1]));
    REQUIRE_OK(troupe_topic_open(stage_node(0), "a.b", 3, NULL, &topic));
    const troupe_publish_options_t *options =
        TROUPE_WITH(publish, .to = TROUPE_TO_ALL, .routing = TROUPE_ROUTING_HASH, .key = 7);
    CHECK_OK(troupe_port_publish_with(stage.ports[1], topic, options, EMPTY, 1000));
    CHECK_EQ_U64(count_letters(inbox), 3);
    stage_end();
}

static troupe_err_t registered_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return troupe_put(self, TROUPE_WITH(subscribe, .no_ack = true));
}

static troupe_err_t registered_receive(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                       const troupe_message_t *message TRP_UNUSED)
{
    program.value++;
    return TROUPE_OK;
}

static troupe_err_t sender_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return troupe_send(self, "/user/desk", NULL, EMPTY);
}

static void a_registered_path_comes_back(void)
{
    static const troupe_behavior_t registered = {
        .size = sizeof(registered), .init = registered_init, .receive = registered_receive};
    static const troupe_behavior_t sender = {
        .size = sizeof(sender), .init = sender_init, .receive = registered_receive};
    begin(1);
    (void)stage_spawn(scene.guest, &registered, "desk");
    (void)scene_outlive(SERVERS_RESTART);
    (void)stage_spawn(0, &sender, NULL);
    stage_sleep(100);
    CHECK_EQ_U64(program.value, 1);
    stage_end();
}

/* The other guests' subscriptions arrive well after the news that these have joined. */
static void a_publish_that_has_waited_finds_the_subscriptions_of_slow_guests(void)
{
    begin(1);
    scene_end_servers(true);
    stage_sleep(10000);
    for (uint32_t other = 2; other <= 3; other++) {
        REQUIRE_OK(troupe_sim_delay(stage.sim, other, 0, 50));
        REQUIRE_OK(troupe_sim_delay(stage.sim, other, scene.guest, 50));
        REQUIRE_OK(troupe_sim_pause(stage.sim, other, true));
    }
    scene_start_servers();
    REQUIRE_OK(troupe_node_wait_up(stage_node(scene.guest), 10000));
    REQUIRE_OK(troupe_sim_pause(stage.sim, 2, false));
    REQUIRE_OK(troupe_sim_pause(stage.sim, 3, false));
    CHECK_OK(stage_publish(0, "news", 1));
    stage_sleep(2000);
    CHECK_EQ_U64(scene.taken[2] + scene.taken[3], 2);
    stage_end();
}

static troupe_err_t reader_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return troupe_history_subscribe(self, troupe_text_from("price"), TROUPE_WITH(history, .last = 1), NULL);
}

static troupe_err_t reader_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    troupe_history_event_t event;
    REQUIRE(troupe_history_read(self, message, &event));
    program.gaps += event.kind == TROUPE_HISTORY_GAP;
    if (event.kind == TROUPE_HISTORY_ENTRY) {
        CHECK(event.size > program.value);
        program.value = event.size;
    }
    return TROUPE_OK;
}

static void set_price(size_t value)
{
    troupe_port_t *port = NULL;
    REQUIRE_OK(troupe_port_open(stage_node(0), &port));
    CHECK_OK(troupe_port_history_append(port, "price", &(troupe_history_retention_t){0}, TROUPE_TYPE_BLOB, zeros, value,
                                        1000));
    troupe_port_close(&port);
    stage_sleep(100);
}

static void a_reader_of_a_history_catches_up_without_a_further_entry(void)
{
    static const troupe_behavior_t reader = {.size = sizeof(reader), .init = reader_init, .receive = reader_receive};
    begin(1);
    set_price(1);
    (void)stage_spawn(scene.guest, &reader, NULL);
    stage_sleep(1000);
    for (size_t value = 1; value <= 3; value += 2) {
        CHECK_EQ_U64(program.value, value);
        cut_off();
        set_price(value + 1);
        set_price(value + 2);
        (void)scene_outlive(CUT_OFF);
    }
    CHECK(program.value == 5 && program.gaps == 2);

    /* The guest is still away when the new server gets the first entry of a new history. */
    REQUIRE_OK(troupe_sim_pause(stage.sim, scene.guest, true));
    scene_end_servers(true);
    scene_start_servers();
    set_price(6);
    (void)scene_outlive(PAUSED);
    CHECK(program.value == 6 && program.gaps == 3);
    stage_end();
}

/* ---- routers --------------------------------------------------------------------------------- */

static troupe_err_t owner_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    TROUPE_TRY(troupe_outage_subscribe(troupe_actor_node(self), troupe_self(self)));
    return troupe_router_spawn(
        self, TROUPE_WITH(router, .route = TROUPE_ROUTE_ROUND_ROBIN, .routees = scene.counters, .routees_len = 1),
        &program.child);
}

static troupe_err_t owner_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    troupe_outage_t outage;
    if (!troupe_outage_read(troupe_actor_node(self), message, &outage)) {
        return troupe_router_add(self, program.child, scene.counters[2]);
    }
    return program.refills && outage.has_rejoined ? troupe_router_add(self, program.child, scene.counters[0])
                                                  : TROUPE_OK;
}

static void a_router_takes_back_its_routee_even_if_its_owner_adds_it_too(void)
{
    static const troupe_behavior_t owner = {.size = sizeof(owner), .init = owner_init, .receive = owner_receive};
    begin(1);
    (void)stage_spawn(scene.guest, &owner, NULL);
    stage_sleep(100);
    for (uint32_t round = 0; round < 2; round++) {
        program.refills = round == 1;
        (void)scene_outlive(PAUSED);
        REQUIRE_OK(stage_tell(0, program.child, 0));
        stage_sleep(100);
        CHECK_EQ_U64(scene.taken[0], round + 1);
    }
    stage_end();
}

static void a_router_takes_back_no_routee_whose_node_has_crashed(void)
{
    static const troupe_behavior_t owner = {.size = sizeof(owner), .init = owner_init, .receive = owner_receive};
    begin(3);
    const troupe_ref_t ref = stage_spawn(scene.guest, &owner, NULL);
    stage_sleep(100);
    REQUIRE_OK(stage_tell(0, ref, 0));
    stage_sleep(100);
    REQUIRE_OK(troupe_sim_crash(stage.sim, 2));
    stage_sleep(15000);
    (void)scene_outlive(PAUSED);
    for (uint32_t i = 0; i < 10; i++) {
        REQUIRE_OK(stage_tell(0, program.child, 0));
    }
    stage_sleep(100);
    CHECK_EQ_U64(scene.taken[0], 10);
    stage_end();
}

static troupe_ref_t crowd[5000];

static troupe_err_t crowd_receive(troupe_actor_t *, void *, const troupe_message_t *)
{
    scene.taken[0]++;
    return TROUPE_OK;
}

static troupe_err_t crowd_owner_init(troupe_actor_t *self, void *, const void *)
{
    return troupe_router_spawn(
        self,
        TROUPE_WITH(router, .route = TROUPE_ROUTE_BROADCAST, .routees = crowd, .routees_len = TRP_ARRAY_LEN(crowd)),
        &program.child);
}

static void a_router_takes_back_thousands_of_routees(void)
{
    static const troupe_behavior_t routee = {.receive = crowd_receive};
    static const troupe_behavior_t owner = {.init = crowd_owner_init, .receive = crowd_receive};
    begin(1);
    for (size_t i = 0; i < TRP_ARRAY_LEN(crowd); i++) {
        crowd[i] = stage_spawn(0, &routee, nullptr);
    }
    (void)stage_spawn(scene.guest, &owner, nullptr);
    stage_sleep(1000);

    (void)scene_outlive(PAUSED);
    scene.taken[0] = 0;
    REQUIRE_OK(stage_tell(0, program.child, 0));
    stage_sleep(1000);
    CHECK_EQ_U64(scene.taken[0], TRP_ARRAY_LEN(crowd));
    stage_end();
}

static troupe_err_t foreman_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return troupe_router_spawn(self,
                               TROUPE_WITH(router, .route = TROUPE_ROUTE_ROUND_ROBIN,
                                           .routees = &scene.counters[scene.guest], .routees_len = 1),
                               &program.child);
}

static void a_servers_router_takes_back_a_guests_actor_and_the_guest_warns_of_the_watch(void)
{
    static const troupe_behavior_t foreman = {.size = sizeof(foreman), .init = foreman_init, .receive = owner_receive};
    begin(1);
    (void)stage_spawn(0, &foreman, NULL);
    stage_sleep(100);
    stage.warnings[0] = '\0';
    (void)scene_outlive(PAUSED);
    REQUIRE_OK(stage_tell(0, program.child, 0));
    stage_sleep(100);
    CHECK_EQ_U64(scene.taken[scene.guest], 1);
    CHECK_NOT_NULL(strstr(stage.warnings, "node.watches_ended count=1 "));
    stage_end();
}

/* ---- services and entities ------------------------------------------------------------------- */

/* Answers with the number of its calls, unless the request is negative. */
static troupe_err_t mirror_echo(troupe_actor_t *self TRP_UNUSED, void *state, troupe_call_t *call,
                                const load_number_t *number)
{
    if (number->value < 0) {
        stage_sleep(100000);
    }
    return load_mirror_echo_reply(call, &(load_number_t){++*(int64_t *)state});
}

static troupe_ref_t serve(uint32_t node, troupe_instances_t instances)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .state_size = sizeof(int64_t)};
    static const load_mirror_methods_t methods = {.echo = mirror_echo};
    const troupe_servant_t servant = load_mirror_servant(&methods, &behavior);
    troupe_ref_t ref;
    REQUIRE_OK(troupe_serve(stage_node(node), &servant, TROUPE_WITH(serve, .instances = instances), &ref));
    stage_sleep(1000);
    return ref;
}

static troupe_proxy_t *open_proxy(uint32_t node, troupe_ref_t servant)
{
    troupe_proxy_t *proxy = NULL;
    REQUIRE_OK(troupe_proxy_open(
        stage_node(node), TROUPE_WITH(proxy, .service = &load_mirror_service, .servant = servant, .timeout_ms = 60000),
        &proxy));
    return proxy;
}

/* Returns the answer, or the error as a negative number. */
static int64_t call(troupe_proxy_t *proxy, int64_t value)
{
    troupe_result_t result = {0};
    const troupe_err_t err = load_mirror_echo(proxy, &(load_number_t){value}, NULL, &result);
    const int64_t answer = err == TROUPE_OK ? load_mirror_echo_result(&result)->value : -(int64_t)err;
    troupe_result_free(&result);
    return answer;
}

static void a_service_is_found_again_and_a_session_begins_anew(void)
{
    for (uint32_t way = 0; way < 4; way++) {
        const bool has_sessions = way / 2 == 1;
        begin(1);
        (void)serve(way % 2, has_sessions ? TROUPE_INSTANCE_CALLER : TROUPE_INSTANCE_SINGLE);
        troupe_proxy_t *proxy = open_proxy(1 - way % 2, troupe_ref_none());
        CHECK_EQ_I64(call(proxy, 0), 1);
        (void)scene_outlive(PAUSED);
        CHECK_EQ_I64(call(proxy, 0), has_sessions ? 1 : 2);
        troupe_proxy_close(&proxy);
        stage_end();
    }
}

static void crash_guest_soon(troupe_node_t *node TRP_UNUSED, void *user TRP_UNUSED)
{
    stage_sleep(1000);
    REQUIRE_OK(troupe_sim_crash(stage.sim, scene.guest));
}

static void a_proxy_follows_its_servant_and_learns_of_its_crash(void)
{
    begin(1);
    troupe_port_close(&stage.ports[0]);
    troupe_proxy_t *proxy = open_proxy(0, serve(scene.guest, TROUPE_INSTANCE_SINGLE));
    (void)scene_outlive(PAUSED);
    CHECK_EQ_I64(call(proxy, 0), 1);
    REQUIRE_OK(troupe_sim_thread(stage.sim, 0, crash_guest_soon, NULL));
    CHECK_EQ_I64(call(proxy, -1), -(int64_t)TROUPE_EUNREACHABLE);
    troupe_proxy_close(&proxy);
    stage_end();
}

static troupe_err_t echo_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                 const troupe_message_t *message TRP_UNUSED)
{
    return troupe_reply(self, EMPTY);
}

static void a_kind_finds_its_entities_on_a_new_server(void)
{
    static const troupe_behavior_t echo = {.size = sizeof(echo), .receive = echo_receive};
    troupe_kind_t *kind = NULL;
    begin(1);
    REQUIRE_OK(troupe_kind_open(stage_node(scene.guest), "echo", &kind));
    troupe_inbox_t *inbox = stage_inbox(scene.guest, NULL);
    for (uint32_t round = 0; round < 2; round++) {
        TRP_CLEANUP(troupe_letter_free) troupe_letter_t *reply = NULL;
        REQUIRE_OK(troupe_kind_offer(stage_node(0), TROUPE_WITH(kind, .name = "echo", .behavior = &echo), NULL));
        CHECK_OK(troupe_inbox_entity_ask(inbox, troupe_entity(kind, "a"), EMPTY, 20000, &reply));
        (void)scene_outlive(SERVERS_RESTART);
    }
    stage_end();
}

/* ---- durable topics -------------------------------------------------------------------------- */

static troupe_err_t note_entry(const troupe_entry_t *entry, void *context TRP_UNUSED)
{
    program.entries[program.entries_len++ % TRP_ARRAY_LEN(program.entries)] = entry->bytes.size;
    return TROUPE_OK;
}

static troupe_err_t shop_on_stored(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED, const troupe_reply_t *reply,
                                   void *context TRP_UNUSED)
{
    program.stored += reply->error == TROUPE_OK;
    program.failed += reply->error == TROUPE_ESTOPPED;
    return TROUPE_OK;
}

/* It both appends and consumes. */
static troupe_err_t shop_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    TROUPE_TRY(troupe_consumer_spawn(self, TROUPE_WITH(consumer, .topic = "orders", .name = "ship"), NULL));
    return troupe_producer_spawn(self, "orders", &program.child);
}

static troupe_err_t shop_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    if (troupe_consumer_receive(self, message, note_entry, NULL)) {
        return TROUPE_OK;
    }
    return troupe_producer_ask(self, program.child, TROUPE_TYPE_BLOB, zeros, message->size, 2 * HOUR_MS, shop_on_stored,
                               NULL);
}

static const troupe_behavior_t shop = {.size = sizeof(shop), .init = shop_init, .receive = shop_receive};

/* The next entry is stored, but its answer is lost. */
static void lose_answers(void)
{
    stage_sleep(10000);
    REQUIRE_OK(troupe_sim_cut(stage.sim, 0, scene.guest, true));
}

/* The topic forgets a producer after an hour. */
static void stay_away_for_long(void)
{
    stage_sleep(1000);
    cut_off();
    REQUIRE_OK(troupe_sim_stop(stage.sim, 2)); /* That saves the simulator's time. */
    REQUIRE_OK(troupe_sim_stop(stage.sim, 3));
    stage_sleep(HOUR_MS + 60000);
    (void)scene_outlive(CUT_OFF);
}

static void expect_entries(size_t last)
{
    stage_sleep(30000);
    CHECK_EQ_U64(program.entries_len, 3);
    CHECK(program.entries[0] == 1 && program.entries[1] == 2 && program.entries[2] == last);
}

static void an_actors_producer_and_consumer_work_after_an_hour_and_nothing_is_stored_twice(void)
{
    begin(1);
    const troupe_ref_t ref = stage_spawn(scene.guest, &shop, NULL);
    REQUIRE_OK(stage_tell(0, ref, 1));
    lose_answers();
    REQUIRE_OK(stage_tell(0, ref, 2));
    stage_sleep(100);
    REQUIRE_OK(stage_tell(0, ref, 3));
    stay_away_for_long();
    REQUIRE_OK(stage_tell(0, ref, 4));
    expect_entries(4);
    CHECK(program.stored == 2 && program.failed == 2);
    stage_end();
}

static void a_threads_producer_works_again_once_it_has_reported_its_loss(void)
{
    troupe_producer_t *producer = NULL;
    uint64_t seq = 0;
    begin(1);
    (void)stage_spawn(scene.guest, &shop, NULL);
    REQUIRE_OK(troupe_producer_open(stage_node(scene.guest), "orders", 0, &producer));
    CHECK_OK(troupe_producer_publish(producer, TROUPE_TYPE_BLOB, zeros, 1, 20000, NULL));
    lose_answers();
    CHECK_ERR(troupe_producer_publish(producer, TROUPE_TYPE_BLOB, zeros, 2, 100, NULL), TROUPE_ETIMEOUT);
    CHECK_OK(troupe_producer_send(producer, TROUPE_TYPE_BLOB, zeros, 3, 100));
    stay_away_for_long();
    CHECK_ERR(troupe_producer_publish(producer, TROUPE_TYPE_BLOB, zeros, 4, 20000, NULL), TROUPE_ESTOPPED);
    CHECK_ERR(troupe_producer_flush(producer, 1000, NULL), TROUPE_ESTOPPED);
    CHECK_OK(troupe_producer_publish(producer, TROUPE_TYPE_BLOB, zeros, 5, 20000, &seq));
    CHECK_EQ_U64(seq, 3);
    expect_entries(5);
    troupe_producer_close(&producer);
    stage_end();
}

/* With a full window, it is the send that meets the error. */
static void a_producer_with_a_window_of_one_works_again_too(void)
{
    troupe_producer_t *producer = NULL;
    begin(1);
    REQUIRE_OK(troupe_producer_open(stage_node(scene.guest), "orders", 1, &producer));
    cut_off();
    CHECK_ERR(troupe_producer_publish(producer, EMPTY, 100, NULL), TROUPE_ETIMEOUT);
    stay_away_for_long();
    CHECK_ERR(troupe_producer_publish(producer, EMPTY, 20000, NULL), TROUPE_ESTOPPED);
    CHECK_OK(troupe_producer_publish(producer, EMPTY, 20000, NULL));
    troupe_producer_close(&producer);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_guest_that_is_away_soon_finds_a_new_server_in_its_seeds_file),
    CHECK_CASE(subscriptions_patterns_and_groups_come_back),
    CHECK_CASE(a_registered_path_comes_back),
    CHECK_CASE(a_publish_that_has_waited_finds_the_subscriptions_of_slow_guests),
    CHECK_CASE(a_reader_of_a_history_catches_up_without_a_further_entry),
    CHECK_CASE(a_router_takes_back_its_routee_even_if_its_owner_adds_it_too),
    CHECK_CASE(a_router_takes_back_thousands_of_routees),
    CHECK_CASE(a_router_takes_back_no_routee_whose_node_has_crashed),
    CHECK_CASE(a_servers_router_takes_back_a_guests_actor_and_the_guest_warns_of_the_watch),
    CHECK_CASE(a_service_is_found_again_and_a_session_begins_anew),
    CHECK_CASE(a_proxy_follows_its_servant_and_learns_of_its_crash),
    CHECK_CASE(a_kind_finds_its_entities_on_a_new_server),
    CHECK_CASE(an_actors_producer_and_consumer_work_after_an_hour_and_nothing_is_stored_twice),
    CHECK_CASE(a_threads_producer_works_again_once_it_has_reported_its_loss),
    CHECK_CASE(a_producer_with_a_window_of_one_works_again_too),
};

CHECK_MAIN("simulator.return", cases)
