/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Handlers that hold their actor: with timers, entries, errors, moves and new versions of a contract. */

#include "load.troupe.h"
#include "simulator/counter.h"

#define TOPIC "jobs"
#define ENTRIES 8u
#define CALLERS 8u
#define KEY_SIZE 16u

static struct handlers_seen {
    uint32_t tries;
    troupe_abort_t how; /* The first try aborts so; 0: it does not. */
    troupe_err_t error; /* Or it returns this. */
    uint32_t done[ENTRIES + 1];
    troupe_entry_fn take;
    troupe_proxy_t *proxy;
    uint32_t callers;
    uint32_t calls;
    uint32_t version; /* For the next node that starts. */
    bool is_over;
} seen;

typedef struct waiter {
    uint64_t count;
    troupe_ref_t asker;
    troupe_due_t due;
} waiter_t;

static troupe_err_t wait_for(troupe_actor_t *self, uint32_t time_ms, troupe_reply_fn then)
{
    CHECK_OK(troupe_hold(self, UINT32_MAX));
    return troupe_sleep(self, time_ms, then, NULL);
}

static troupe_err_t finish_work(troupe_actor_t *self, void *state, const troupe_reply_t *reply,
                                void *context TRP_UNUSED)
{
    waiter_t *waiter = state;
    CHECK_ERR(reply->error, TROUPE_ETIMEOUT);
    troupe_release(self);
    CHECK_OK(counter_add(self, &waiter->count));
    if (seen.tries == 1 && seen.how != 0) {
        troupe_abort(self, seen.how, TROUPE_ETIMEOUT, "the bank is late");
    }
    return seen.tries == 1 ? seen.error : TROUPE_OK;
}

static troupe_err_t waiter_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    if (memchr(message->body, '!', message->size) != NULL) {
        CHECK_OK(troupe_topic_publish(self, TOPIC, NULL, message->type, message->body, message->size));
    }
    if (is_command(message, "arm")) {
        CHECK_OK(troupe_entity_timer_once(self, 1, 100, TROUPE_TYPE_TEXT, "work", 4));
    } else if (is_command(message, "work")) {
        seen.tries++;
        if (scene.kind.is_durable) { /* This must not replace the stored timer yet. */
            CHECK_OK(troupe_entity_timer_once(self, 1, 3600000, TROUPE_TYPE_TEXT, "get", 3));
        }
        return wait_for(self, 15000, finish_work);
    } else if (is_command(message, "undo") || is_command(message, "deny")) {
        CHECK_OK(is_command(message, "undo") ? counter_add(self, state) : TROUPE_OK);
        troupe_abort(self, TROUPE_ABORT_REFUSAL, TROUPE_EREFUSED, NULL);
        return troupe_ask_refuse(self, message->sender, TROUPE_EREFUSED, "sold out");
    }
    return counter_receive(self, state, message);
}

static const troupe_behavior_t waiter_behavior = {
    .size = sizeof(troupe_behavior_t), .name = KIND, .state_size = sizeof(waiter_t), .receive = waiter_receive};

static void prepare(uint32_t nodes, bool is_durable)
{
    seen = (struct handlers_seen){0};
    scene_prepare(nodes, is_durable);
    scene.kind.behavior = &waiter_behavior;
}

/* ---- timers and errors ----------------------------------------------------------------------- */

static void a_timer_comes_again_unless_its_whole_handler_succeeds(void)
{
    enum { SUCCESS, RETURN = TROUPE_ABORT_CRASH + 1, CRASH, STOP };
    for (uint32_t way = SUCCESS; way <= STOP; way++) {
        prepare(1, true);
        seen.how = way < RETURN ? way : 0;
        seen.error = way == RETURN ? TROUPE_ETIMEOUT : TROUPE_OK;
        scene_begin();
        (void)scene_do(0, "a", "arm?");
        troupe_sim_sleep(scene.sim, 500);
        if (way >= CRASH) {
            CHECK_OK((way == CRASH ? troupe_sim_crash : troupe_sim_stop)(scene.sim, 0));
            troupe_sim_sleep(scene.sim, 14000);
            REQUIRE_OK(troupe_sim_start_all(scene.sim));
        }
        troupe_sim_sleep(scene.sim, 40000);
        (void)scene_do(0, "a", "stop?");
        CHECK_EQ_U64(scene_do(0, "a", "get?").count, 1);
        troupe_sim_sleep(scene.sim, 100);
        CHECK_EQ_U64(seen.tries, way == SUCCESS ? 1 : 2);
        scene_end();
    }
}

static void check_refusal(uint32_t node, const char *command)
{
    troupe_letter_t *letter = NULL;
    troupe_refusal_t refusal;
    CHECK_ERR(troupe_inbox_entity_ask_with(scene.inboxes[node], troupe_entity(scene.kinds[node], "a"),
                                           TROUPE_WITH(ask, .timeout_ms = PATIENCE_MS, .refusal = &refusal),
                                           TROUPE_TYPE_TEXT, command, strlen(command), &letter),
              TROUPE_EREFUSED);
    CHECK(letter == NULL);
    CHECK_EQ_STR(refusal.text, "sold out");
}

static void a_refusal_keeps_its_text_and_stores_nothing(void)
{
    prepare(2, true);
    scene_begin();
    (void)scene_do(0, "a", "add?");
    for (uint32_t node = 0; node < 2; node++) {
        check_refusal(node, "deny");
        check_refusal(node, "undo");
        CHECK_EQ_U64(scene_do(node, "a", "get?").count, 1);
        scene_check_balance(node);
    }
    CHECK_EQ_U64(scene_info(0).started + scene_info(1).started, 3); /* Only a write needs a new load. */
    scene_end();
}

static void a_publish_can_wait_for_the_commit(void)
{
    troupe_probe_t *probe = NULL;
    troupe_message_t message;
    prepare(1, true);
    scene_begin();
    REQUIRE_OK(troupe_sim_probe(scene.sim, 0, &probe));
    CHECK_OK(troupe_probe_subscribe(probe, TOPIC));
    (void)scene_do(0, "a", "get?");
    CHECK_OK(troupe_sim_store_delay(scene.sim, 0, 500));
    scene_tell(0, "a", "add!");
    scene_tell(0, "a", "fail!");
    scene_tell(0, "a", "undo!");
    CHECK_OK(troupe_probe_expect_silence(probe, 400));
    REQUIRE_OK(troupe_probe_expect(probe, PATIENCE_MS, &message));
    CHECK(is_command(&message, "add!"));
    CHECK_OK(troupe_probe_expect_silence(probe, 8000));
    scene_check_balance(0);
    scene_end();
}

static troupe_err_t pass_error(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context TRP_UNUSED)
{
    CHECK_OK(troupe_ask_refuse(self, ((waiter_t *)state)->asker, TROUPE_EAGAIN, NULL));
    return reply->error;
}

static troupe_err_t relay_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    ((waiter_t *)state)->asker = message->sender;
    return wait_for(self, 0, pass_error);
}

static void timeouts_of_requests_do_not_stop_an_actor(void)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .state_size = sizeof(waiter_t), .receive = relay_receive};
    troupe_ref_t relay;
    troupe_letter_t *letter = NULL;
    prepare(1, false);
    scene_begin();
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(scene.sim, 0), &behavior, NULL, &relay));
    for (uint32_t i = 0; i < 30; i++) {
        CHECK_ERR(troupe_inbox_ask(scene.inboxes[0], relay, TROUPE_TYPE_TEXT, "", 0, PATIENCE_MS, &letter),
                  TROUPE_EAGAIN);
    }
    scene_end();
}

static troupe_err_t start_slowly(troupe_actor_t *self, void *state TRP_UNUSED)
{
    seen.calls++;
    return wait_for(self, 100, finish_work);
}

static void a_start_that_fails_after_a_wait_does_not_loop(void)
{
    for (troupe_abort_t how = 0; how <= TROUPE_ABORT_CRASH; how++) {
        prepare(1, true);
        seen.tries = 1;
        seen.how = how;
        seen.error = how == 0 ? TROUPE_EFAILED : TROUPE_OK;
        scene.kind.start = start_slowly;
        scene_begin();
        CHECK_ERR(scene_ask(0, "a", "get?", 10000, &(answer_t){0}), TROUPE_ESTOPPED);
        troupe_sim_sleep(scene.sim, 5000);
        CHECK_EQ_U64(seen.calls, 1);
        seen.tries = 0;
        CHECK_EQ_U64(scene_do(0, "a", "get?").count, 1);
        scene_check_balance(0);
        scene_end();
    }
}

/* ---- entries --------------------------------------------------------------------------------- */

static troupe_err_t finish_entry(troupe_actor_t *self, void *state, const troupe_reply_t *reply TRP_UNUSED,
                                 void *context TRP_UNUSED)
{
    troupe_release(self);
    if (++seen.tries == 2) {
        troupe_abort(self, seen.how, TROUPE_ETIMEOUT, NULL);
    } else {
        seen.done[((waiter_t *)state)->count]++;
    }
    return TROUPE_OK;
}

typedef struct taker {
    troupe_actor_t *self;
    waiter_t *waiter;
} taker_t;

/* Every third entry needs no wait. */
static troupe_err_t take_entry(const troupe_entry_t *entry, void *context)
{
    const taker_t *taker = context;
    taker->waiter->count = entry->seq;
    if (entry->seq % 3 != 0) {
        return wait_for(taker->self, 100, finish_entry);
    }
    if (entry->failures == 0) {
        troupe_abort(taker->self, TROUPE_ABORT_REFUSAL, TROUPE_EREFUSED, NULL);
    } else {
        seen.done[entry->seq]++;
    }
    return TROUPE_OK;
}

static troupe_err_t consumer_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    const troupe_consumer_options_t options = {.size = sizeof(options), .topic = TOPIC, .name = "all"};
    return troupe_consumer_spawn(self, &options, NULL);
}

static troupe_err_t consumer_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    CHECK(troupe_consumer_receive(self, message, seen.take, &(taker_t){self, state}));
    return TROUPE_OK;
}

static troupe_err_t fill_topic(troupe_actor_t *self, void *state TRP_UNUSED)
{
    for (uint32_t i = 0; i < ENTRIES; i++) {
        CHECK_OK(troupe_entity_publish(self, TOPIC, NULL, TROUPE_TYPE_TEXT, "job", 3));
    }
    return TROUPE_OK;
}

static void spawn_consumer(uint32_t node, troupe_entry_fn take)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .state_size = sizeof(waiter_t), .init = consumer_init, .receive = consumer_receive};
    seen.take = take;
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(scene.sim, node), &behavior, NULL, &(troupe_ref_t){0}));
}

static void begin_with_entries(uint32_t nodes)
{
    prepare(nodes, true);
    scene.kind.start = fill_topic;
    scene_begin();
    (void)scene_do(0, "a", "get?");
}

static void an_entry_stays_open_until_its_handler_ends(void)
{
    for (troupe_abort_t how = TROUPE_ABORT_ERROR; how <= TROUPE_ABORT_CRASH; how++) {
        begin_with_entries(1);
        seen.how = how;
        spawn_consumer(0, take_entry);
        troupe_sim_sleep(scene.sim, 20000);
        for (uint32_t seq = 1; seq <= ENTRIES; seq++) {
            CHECK_EQ_U64(seen.done[seq], 1);
        }
        scene_check_balance(0);
        scene_end();
    }
}

static troupe_err_t crash(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply TRP_UNUSED,
                          void *context TRP_UNUSED)
{
    seen.tries++;
    troupe_abort(self, TROUPE_ABORT_CRASH, TROUPE_EFAILED, NULL);
    return TROUPE_OK;
}

static troupe_err_t take_poison(const troupe_entry_t *entry, void *context)
{
    troupe_actor_t *self = ((taker_t *)context)->self;
    if (entry->failures == 4) {
        seen.done[entry->seq]++;
        return TROUPE_OK;
    }
    return entry->seq % 2 == 0 ? wait_for(self, 0, crash) : crash(self, NULL, NULL, NULL);
}

static void entries_that_crash_a_consumer_do_not_stop_it(void)
{
    begin_with_entries(1);
    spawn_consumer(0, take_poison);
    troupe_sim_sleep(scene.sim, 30000);
    for (uint32_t seq = 1; seq <= ENTRIES; seq++) {
        CHECK_EQ_U64(seen.done[seq], 1);
    }
    scene_end();
}

static troupe_err_t consumer_start(troupe_actor_t *self, void *state)
{
    return consumer_init(self, state, NULL);
}

static troupe_err_t entity_consumer_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)troupe_consumer_receive(self, message, take_poison, &(taker_t){self, state});
    return TROUPE_OK;
}

static void a_keyed_entity_that_consumes_starts_again_after_a_failure(void)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .state_size = sizeof(waiter_t), .receive = entity_consumer_receive};
    for (uint32_t is_durable = 0; is_durable <= 1; is_durable++) {
        troupe_kind_t *kind = NULL;
        begin_with_entries(1);
        troupe_kind_options_t options = scene.kind;
        options.name = "consumer";
        options.behavior = &behavior;
        options.start = consumer_start;
        options.is_durable = is_durable;
        REQUIRE_OK(troupe_kind_offer(troupe_sim_node(scene.sim, 0), &options, &kind));
        CHECK_OK(
            troupe_inbox_entity_tell(scene.inboxes[0], troupe_entity(kind, "a"), TROUPE_TYPE_TEXT, "", 0, PATIENCE_MS));
        troupe_sim_sleep(scene.sim, 100000);
        for (uint32_t seq = 1; seq <= ENTRIES; seq++) {
            CHECK_EQ_U64(seen.done[seq], 1);
        }
        scene_end();
    }
}

static troupe_err_t release(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply TRP_UNUSED,
                            void *context TRP_UNUSED)
{
    troupe_release(self);
    return TROUPE_OK;
}

static troupe_err_t take_slowly(const troupe_entry_t *entry, void *context)
{
    CHECK_EQ_U64(entry->failures, 0);
    seen.done[entry->seq]++;
    return wait_for(((taker_t *)context)->self, 2000, release);
}

static void a_stopping_consumer_ends_its_entry_and_takes_no_other(void)
{
    for (uint32_t node = 0; node < 2; node++) { /* One of them has the topic. */
        begin_with_entries(2);
        spawn_consumer(node, take_slowly);
        while (seen.done[1] == 0) {
            troupe_sim_sleep(scene.sim, 100);
        }
        scene_stop(node);
        CHECK_EQ_U64(seen.done[2], 0);
        spawn_consumer(1 - node, take_slowly);
        troupe_sim_sleep(scene.sim, 20000);
        for (uint32_t seq = 1; seq <= ENTRIES; seq++) {
            CHECK_EQ_U64(seen.done[seq], 1);
        }
        scene_end();
    }
}

/* ---- calls ----------------------------------------------------------------------------------- */

enum { CALL_CRASH, CALL_CRASH_LATER, CALL_OUTER, CALL_SILENT, CALL_UNDO, CALL_AS_ANN };

static troupe_err_t undo(troupe_actor_t *self, void *state, const troupe_result_t *result, void *context TRP_UNUSED)
{
    const troupe_call_options_t named = {.size = sizeof(named),
                                         .within = troupe_call_due(self, ((waiter_t *)state)->due)};
    CHECK_ERR(result->error, seen.calls == 0 ? TROUPE_ETIMEOUT : TROUPE_OK);
    if (++seen.calls == 3) {
        troupe_release(self);
        return TROUPE_OK;
    }
    return load_mirror_echo_ask(self, seen.proxy, &(load_number_t){.value = CALL_UNDO}, seen.calls == 1 ? NULL : &named,
                                undo, NULL);
}

static troupe_err_t ignore_result(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                  const troupe_result_t *result TRP_UNUSED, void *context TRP_UNUSED)
{
    return TROUPE_OK;
}

static void call_again(void *self)
{
    CHECK_OK(load_mirror_echo_ask(self, seen.proxy, &(load_number_t){.value = CALL_UNDO}, NULL, ignore_result, NULL));
}

static troupe_err_t serve_badly(troupe_actor_t *self, void *state, troupe_call_t *call, const load_number_t *what)
{
    CHECK_OK(troupe_call_defer(call, &((waiter_t *)state)->due));
    const troupe_text_t ann = troupe_text_from("ann");
    seen.callers += troupe_text_equal(troupe_call_principal(call), ann);
    switch (what->value) {
    case CALL_AS_ANN:
        CHECK_ERR(troupe_call_as(self, &ann, NULL, NULL), TROUPE_EINVAL);
        CHECK_OK(troupe_call_as(self, &ann, call_again, self));
        call_again(self);
        return load_mirror_echo_reply(call, what);
    case CALL_CRASH:
        return crash(self, NULL, NULL, NULL);
    case CALL_CRASH_LATER:
        return wait_for(self, 0, crash);
    case CALL_OUTER:
        CHECK_OK(troupe_hold(self, 0));
        return load_mirror_echo_ask(self, seen.proxy, &(load_number_t){.value = CALL_SILENT}, NULL, undo, NULL);
    default:
        return what->value == CALL_SILENT ? TROUPE_OK : load_mirror_echo_reply(call, what);
    }
}

static void begin_with_service(troupe_instances_t instances)
{
    static const load_mirror_methods_t methods = {.echo = serve_badly};
    const troupe_serve_options_t options = {.size = sizeof(options), .instances = instances};
    const troupe_proxy_options_t to = {.size = sizeof(to), .service = &load_mirror_service};
    const troupe_servant_t servant = load_mirror_servant(&methods, &waiter_behavior);
    prepare(1, false);
    scene_begin();
    REQUIRE_OK(troupe_serve(troupe_sim_node(scene.sim, 0), &servant, &options, &(troupe_ref_t){0}));
    REQUIRE_OK(troupe_proxy_open(troupe_sim_node(scene.sim, 0), &to, &seen.proxy));
}

static troupe_err_t call_service(int64_t what)
{
    return load_mirror_echo(seen.proxy, &(load_number_t){.value = what}, NULL, NULL);
}

static void calls_that_crash_a_servant_do_not_stop_it(void)
{
    begin_with_service(TROUPE_INSTANCE_SINGLE);
    for (uint32_t i = 0; i < 30; i++) {
        CHECK(call_service(i % 2 == 0 ? CALL_CRASH : CALL_CRASH_LATER) != TROUPE_OK);
    }
    CHECK_OK(call_service(CALL_UNDO));
    troupe_proxy_close(&seen.proxy);
    scene_end();
}

static void a_named_principal_holds_only_inside_its_function(void)
{
    begin_with_service(TROUPE_INSTANCE_SINGLE);
    CHECK_OK(call_service(CALL_AS_ANN));
    CHECK_OK(call_service(CALL_UNDO));
    CHECK_EQ_U64(seen.callers, 1);
    troupe_proxy_close(&seen.proxy);
    scene_end();
}

static void a_handler_can_undo_its_work_after_the_deadline(void)
{
    begin_with_service(TROUPE_INSTANCE_CALL);
    CHECK_ERR(call_service(CALL_OUTER), TROUPE_ETIMEOUT);
    troupe_sim_sleep(scene.sim, 1000);
    CHECK_EQ_U64(seen.calls, 3);
    troupe_proxy_close(&seen.proxy);
    scene_end();
}

/* ---- moves ----------------------------------------------------------------------------------- */

/* Finds another key of the same shard. */
static void find_neighbor(const char *key, char ret_key[KEY_SIZE])
{
    uint32_t number = 0;
    do {
        (void)snprintf(ret_key, KEY_SIZE, "n%u", number++);
    } while (trp_shard_of_key(troupe_text_from(ret_key)) != trp_shard_of_key(troupe_text_from(key)));
}

/* The new node takes about half of the keys. */
static void check_move(bool is_durable)
{
    enum { KEYS = 12, ROUNDS = 20 };
    char keys[KEYS][2][KEY_SIZE];
    answer_t answer = {0};
    prepare(2, is_durable);
    scene_begin();
    scene_stop(1);
    for (uint32_t i = 0; i < KEYS; i++) {
        (void)snprintf(keys[i][0], KEY_SIZE, "key%u", i);
        find_neighbor(keys[i][0], keys[i][1]);
        (void)scene_do(0, keys[i][1], "add?");
        scene_tell(0, keys[i][0], "work");
    }
    REQUIRE_OK(troupe_sim_start_all(scene.sim));
    for (uint32_t round = 0; round < ROUNDS; round++) {
        troupe_sim_sleep(scene.sim, 1000);
        for (uint32_t i = 0; i < KEYS; i++) {
            CHECK_OK(scene_ask(round % 2, keys[i][1], "add?", 1000, &answer));
            CHECK_EQ_U64(answer.count, round + 2);
        }
    }
    for (uint32_t i = 0; i < KEYS; i++) {
        CHECK_EQ_U64(scene_do(1, keys[i][0], "get?").count, 1);
    }
    CHECK_EQ_U64(scene_info(1).shards, scene_info(1).shards_wanted);
    scene_check_balance(0);
    scene_check_balance(1);
    scene_end();
}

static void a_move_waits_for_a_handler_and_holds_up_no_other_key(void)
{
    check_move(false);
    check_move(true);
}

static troupe_err_t take_for_minutes(const troupe_entry_t *entry, void *context)
{
    seen.done[entry->seq]++;
    return entry->seq == 1 ? wait_for(((taker_t *)context)->self, 200000, release) : TROUPE_OK;
}

static troupe_err_t long_job_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)troupe_consumer_receive(self, message, take_for_minutes, &(taker_t){self, state});
    return TROUPE_OK;
}

static troupe_err_t long_job_start(troupe_actor_t *self, void *state TRP_UNUSED)
{
    char name[KEY_SIZE];
    CHECK_OK(troupe_text_copy(troupe_entity_self(self).key, name, sizeof(name)));
    return troupe_consumer_spawn(self, TROUPE_WITH(consumer, .topic = TOPIC, .name = name), NULL);
}

static void a_move_waits_for_a_long_job_of_an_entity(void)
{
    enum { KEYS = 8 };
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .state_size = sizeof(waiter_t), .receive = long_job_receive};
    troupe_kind_t *kinds[2];
    begin_with_entries(2);
    troupe_kind_options_t options = scene.kind;
    options.name = "consumer";
    options.behavior = &behavior;
    options.start = long_job_start;
    REQUIRE_OK(troupe_kind_offer(troupe_sim_node(scene.sim, 0), &options, &kinds[0]));
    for (char key[] = "0"; key[0] < '0' + KEYS; key[0]++) {
        CHECK_OK(troupe_inbox_entity_tell(scene.inboxes[0], troupe_entity(kinds[0], key), TROUPE_TYPE_TEXT, "", 0,
                                          PATIENCE_MS));
    }
    while (seen.done[1] < KEYS) {
        troupe_sim_sleep(scene.sim, 100);
    }
    REQUIRE_OK(troupe_kind_offer(troupe_sim_node(scene.sim, 1), &options, &kinds[1]));
    troupe_sim_sleep(scene.sim, 240000);
    for (uint32_t seq = 1; seq <= ENTRIES; seq++) {
        CHECK_EQ_U64(seen.done[seq], KEYS);
    }
    scene_end();
}

/* ---- versions -------------------------------------------------------------------------------- */

static troupe_err_t finish_call(troupe_actor_t *self, void *state, const troupe_reply_t *reply TRP_UNUSED,
                                void *context TRP_UNUSED)
{
    waiter_t *waiter = state;
    troupe_release(self);
    CHECK_OK(counter_add(self, &waiter->count));
    return load_mirror_echo_reply(troupe_call_due(self, waiter->due),
                                  &(load_number_t){.value = (int64_t)waiter->count});
}

static troupe_err_t serve_slowly(troupe_actor_t *self, void *state, troupe_call_t *call, const load_number_t *time_ms)
{
    CHECK_OK(troupe_call_defer(call, &((waiter_t *)state)->due));
    return wait_for(self, (uint32_t)time_ms->value, finish_call);
}

static const troupe_service_t *next_version(void)
{
    static troupe_service_t service;
    static uint8_t description[1024];
    const troupe_service_t *const services[] = {&service};
    const troupe_contract_t contract = {.name = "load", .services = services, .service_len = 1};
    service = load_mirror_service;
    service.revision++;
    service.description = description;
    CHECK_OK(troupe_contract_describe(&contract, description, sizeof(description), &service.description_size));
    service.hash = troupe_description_hash(description, service.description_size);
    CHECK(service.hash != load_mirror_service.hash);
    return &service;
}

/* Node 0 only calls. */
static troupe_err_t start_service(uint32_t index, troupe_node_t *node, void *user TRP_UNUSED)
{
    static const load_mirror_methods_t methods = {.echo = serve_slowly};
    const troupe_serve_options_t options = {.size = sizeof(options), .kind = &scene.kind};
    troupe_servant_t servant = load_mirror_servant(&methods, &waiter_behavior);
    servant.service = seen.version == 2 ? next_version() : servant.service;
    CHECK_OK(scene_open_inbox(index, node));
    return index > 0 ? troupe_serve(node, &servant, &options, &(troupe_ref_t){0}) : TROUPE_OK;
}

/* Callers come in pairs with keys of one shard. */
static void keep_calling(troupe_node_t *node, void *user TRP_UNUSED)
{
    const uint32_t number = seen.callers++;
    const troupe_proxy_options_t to = {.size = sizeof(to), .service = &load_mirror_service};
    static const int64_t times_ms[CALLERS] = {2500, 40, 40, 40, 2500, 2300, 700, 150};
    const load_number_t time_ms = {.value = times_ms[number]};
    char keys[2][KEY_SIZE];
    troupe_proxy_t *proxy = NULL;
    (void)snprintf(keys[0], KEY_SIZE, "key%u", number / 2);
    find_neighbor(keys[0], keys[1]);
    const troupe_call_options_t options = {.size = sizeof(options), .key = troupe_text_from(keys[number % 2])};
    CHECK_OK(troupe_proxy_open(node, &to, &proxy));
    for (uint64_t count = 1; !seen.is_over; count++, seen.calls++) {
        troupe_result_t result = TROUPE_RESULT_INIT;
        CHECK_OK(load_mirror_echo(proxy, &time_ms, &options, &result));
        const load_number_t *reply = load_mirror_echo_result(&result);
        seen.is_over |= reply == NULL;
        CHECK(reply == NULL || (uint64_t)reply->value == count);
        troupe_result_free(&result);
    }
    troupe_proxy_close(&proxy);
    seen.callers--;
}

static void a_compatible_version_is_deployed_and_rolled_back_without_a_failed_call(void)
{
    prepare(4, true);
    scene.options.on_start = start_service;
    scene_begin();
    for (uint32_t i = 0; i < CALLERS; i++) {
        CHECK_OK(troupe_sim_thread(scene.sim, 0, keep_calling, NULL));
    }
    for (seen.version = 2; seen.version > 0; seen.version--) {
        for (uint32_t node = 1; node < 4; node++) {
            troupe_sim_sleep(scene.sim, 2000);
            scene_stop(node);
            REQUIRE_OK(troupe_sim_start_all(scene.sim));
        }
    }
    seen.is_over = true;
    while (seen.callers > 0) {
        troupe_sim_sleep(scene.sim, 100);
    }
    CHECK_GT_U64(seen.calls, 500);
    scene_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_timer_comes_again_unless_its_whole_handler_succeeds),
    CHECK_CASE(a_refusal_keeps_its_text_and_stores_nothing),
    CHECK_CASE(a_publish_can_wait_for_the_commit),
    CHECK_CASE(timeouts_of_requests_do_not_stop_an_actor),
    CHECK_CASE(an_entry_stays_open_until_its_handler_ends),
    CHECK_CASE(a_start_that_fails_after_a_wait_does_not_loop),
    CHECK_CASE(entries_that_crash_a_consumer_do_not_stop_it),
    CHECK_CASE(a_keyed_entity_that_consumes_starts_again_after_a_failure),
    CHECK_CASE(a_stopping_consumer_ends_its_entry_and_takes_no_other),
    CHECK_CASE(calls_that_crash_a_servant_do_not_stop_it),
    CHECK_CASE(a_named_principal_holds_only_inside_its_function),
    CHECK_CASE(a_handler_can_undo_its_work_after_the_deadline),
    CHECK_CASE(a_move_waits_for_a_handler_and_holds_up_no_other_key),
    CHECK_CASE(a_move_waits_for_a_long_job_of_an_entity),
    CHECK_CASE(a_compatible_version_is_deployed_and_rolled_back_without_a_failed_call),
};

CHECK_MAIN("simulator.handlers", cases)
