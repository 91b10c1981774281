/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A request that is slow or fails must not cost its actor's other work: timers, effects, states and entries. */

#include "archive.troupe.h"
#include "simulator/counter.h"

#define TOPIC "jobs"
#define ENTRIES 6u
#define FILES 2500u /* Twice as many bytes as a mailbox holds. */
#define STUCK_MS 600000u

static struct interference_seen {
    uint32_t starts;
    uint32_t sent;
    uint32_t stored;
    troupe_proxy_t *proxy;
    troupe_due_t due;
    bool holds;
    bool fails_start;
    uint32_t wait_ms; /* An entry or a start waits this long; 0: it does not wait. */
    uint64_t odd_seq; /* The first try of this entry runs `odd_command` too. */
    const char *odd_command;
    uint32_t tries[ENTRIES + 1];
    uint32_t failures[ENTRIES + 1];
} seen;

static troupe_err_t end_wait(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply TRP_UNUSED,
                             void *context TRP_UNUSED)
{
    troupe_release(self);
    return seen.fails_start ? TROUPE_EFAILED : TROUPE_OK;
}

static troupe_err_t wait_for(troupe_actor_t *self, uint32_t time_ms)
{
    CHECK_OK(troupe_hold(self, UINT32_MAX));
    return troupe_sleep(self, time_ms, end_wait, NULL);
}

static troupe_err_t tell_self(troupe_actor_t *self, const char *command)
{
    return troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, command, strlen(command));
}

static troupe_err_t take_entry(const troupe_entry_t *entry, void *self)
{
    seen.failures[entry->seq] = entry->failures;
    if (++seen.tries[entry->seq] == 1 && entry->seq == seen.odd_seq) {
        if (strcmp(seen.odd_command, "hang") == 0) {
            return wait_for(self, STUCK_MS);
        }
        troupe_stop(self);
        return TROUPE_OK;
    }
    if (troupe_entity_self(self).kind != NULL) {
        CHECK_OK(troupe_entity_append(self, TROUPE_TYPE_TEXT, "+", 1));
    }
    return seen.wait_ms != 0 ? wait_for(self, seen.wait_ms) : TROUPE_OK;
}

static troupe_err_t receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    if (troupe_consumer_receive(self, message, take_entry, self)) {
        return TROUPE_OK;
    }
    if (is_command(message, "wait")) {
        return wait_for(self, 300);
    }
    if (is_command(message, "add second") && *(uint64_t *)state == 0) {
        return troupe_stash(self);
    }
    if (is_command(message, "add first")) {
        troupe_unstash_all(self);
    }
    if (is_command(message, "poll")) {
        return troupe_entity_timer_every(self, 7, 100, TROUPE_TYPE_TEXT, "wait", 4);
    }
    if (is_command(message, "botch")) {
        CHECK_OK(troupe_entity_delete(self));
        troupe_abort(self, TROUPE_ABORT_REFUSAL, TROUPE_EREFUSED, NULL);
    } else if (is_command(message, "add and tick") || is_command(message, "fail and tick")) {
        CHECK_OK(tell_self(self, "tick0"));
    }
    return counter_receive(self, state, message);
}

static void prepare(uint32_t nodes, bool is_durable)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .state_size = sizeof(uint64_t), .receive = receive};
    seen = (struct interference_seen){0};
    scene_prepare(nodes, is_durable);
    scene.kind.behavior = &behavior;
}

static void end(void)
{
    scene_check_balance(0);
    scene_end();
}

/* ---- entities -------------------------------------------------------------------------------- */

static void timers_overtake_a_row_of_waiting_handlers(void)
{
    prepare(1, true);
    scene_begin();
    (void)scene_do(0, "a", "timers?");
    for (uint32_t i = 0; i < 30; i++) {
        scene_tell(0, "a", "wait");
    }
    troupe_sim_sleep(scene.sim, 5500);
    CHECK_EQ_U64(scene.ticks[0], 1);
    CHECK_EQ_U64(scene.ticks[1], 5);
    scene_tell(0, "a", "poll"); /* A timer that is always due must leave turns to the mail. */
    for (uint32_t i = 0; i < 5; i++) {
        scene_tell(0, "a", "wait");
    }
    (void)scene_do(0, "a", "delete?");
    end();
}

static void a_deletion_that_is_undone_keeps_the_timers(void)
{
    prepare(1, true);
    scene_begin();
    (void)scene_do(0, "a", "timers?");
    scene_tell(0, "a", "botch");
    troupe_sim_sleep(scene.sim, 5000);
    CHECK_EQ_U64(scene.ticks[0], 1);
    end();
}

static void a_tell_to_itself_survives_a_later_failure(void)
{
    prepare(1, true);
    scene_begin();
    CHECK_OK(troupe_sim_store_delay(scene.sim, 0, 50));
    for (uint32_t i = 0; i < 5; i++) {
        scene_tell(0, "a", "add and tick");
        scene_tell(0, "a", "fail and tick");
    }
    scene_tell(0, "b", "add and tick");
    scene_tell(0, "b", "fail");
    troupe_sim_sleep(scene.sim, 5000);
    CHECK_EQ_U64(scene.ticks[0], 6);
    CHECK_EQ_U64(scene_do(0, "a", "get?").count, 5);
    end();
}

static void stashed_mail_survives_a_failure(void)
{
    for (uint32_t way = 0; way < 4; way++) {
        prepare(1, way % 2 == 0);
        scene_begin();
        scene_tell(0, "a", "add second");
        scene_tell(0, "a", way < 2 ? "fail" : "botch");
        troupe_sim_sleep(scene.sim, 1000);
        scene_tell(0, "a", "add first");
        CHECK_EQ_U64(scene_do(0, "a", "get?").count, 2);
        end();
    }
}

static troupe_err_t start_badly(troupe_actor_t *self, void *state TRP_UNUSED)
{
    seen.starts++;
    if (seen.wait_ms != 0) {
        return wait_for(self, seen.wait_ms);
    }
    return seen.fails_start ? TROUPE_EFAILED : TROUPE_OK;
}

static void a_failed_start_keeps_a_state_that_is_only_in_memory(void)
{
    for (uint32_t wait_ms = 0; wait_ms <= 10; wait_ms += 10) {
        prepare(2, false);
        scene.kind.start = start_badly;
        scene_begin();
        const char *key = scene_key_on(1);
        (void)scene_do(0, key, "add?");
        seen = (struct interference_seen){.fails_start = true, .wait_ms = wait_ms};
        scene_tell(0, key, "fail");
        troupe_sim_sleep(scene.sim, 3000);
        CHECK_ERR(scene_ask(0, key, "get?", 3000, NULL), TROUPE_ESTOPPED);
        scene_stop(1);
        troupe_sim_sleep(scene.sim, 3000);
        CHECK_LE_U64(seen.starts, 5);
        seen.fails_start = false;
        CHECK_EQ_U64(scene_do(0, key, "get?").count, 1);
        end();
    }
}

static troupe_err_t set_timers(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply TRP_UNUSED,
                               void *context TRP_UNUSED)
{
    troupe_release(self);
    CHECK_OK(troupe_entity_timer_once(self, 0, 60000, TROUPE_TYPE_TEXT, "tick0", 5));
    return troupe_entity_timer_every(self, 1, 100000, TROUPE_TYPE_TEXT, seen.odd_command, strlen(seen.odd_command));
}

static troupe_err_t start_with_timers(troupe_actor_t *self, void *state)
{
    if (seen.wait_ms == 0) {
        return set_timers(self, state, NULL, NULL);
    }
    CHECK_OK(troupe_hold(self, 0));
    return troupe_sleep(self, seen.wait_ms, set_timers, NULL);
}

static void timers_fire_although_each_start_sets_them(void)
{
    for (uint32_t wait_ms = 0; wait_ms <= 10; wait_ms += 10) {
        prepare(1, true);
        seen = (struct interference_seen){.wait_ms = wait_ms, .odd_command = "tick1"};
        scene.kind.start = start_with_timers;
        scene.kind.idle_ms = 5000;
        scene_begin();
        scene_tell(0, "a", "get");
        troupe_sim_sleep(scene.sim, 20000);
        scene_tell(0, "a", "get"); /* This start postpones the single timer, which is not due. */
        troupe_sim_sleep(scene.sim, 55000);
        CHECK_EQ_U64(scene.ticks[0] + scene.ticks[1], 0);
        troupe_sim_sleep(scene.sim, 30000);
        CHECK_EQ_U64(scene.ticks[0], 1);
        CHECK_EQ_U64(scene.ticks[1], 1);
        seen.odd_command = "fail"; /* The new body applies, and so does the delay after a failure. */
        scene.taken = 0;
        troupe_sim_sleep(scene.sim, 105000);
        CHECK_EQ_U64(scene.ticks[1], 1);
        CHECK_GT_U64(scene.taken, 2);
        CHECK_LE_U64(scene.taken, 5);
        end();
    }
}

/* ---- answers --------------------------------------------------------------------------------- */

/* The child delays the entity's end. */
static troupe_err_t answer_and_fail(troupe_actor_t *self, void *state, troupe_call_t *call,
                                    const archive_query_t *query)
{
    static const uint8_t data[1u << 20];
    static const troupe_behavior_t child = {.size = sizeof(child), .receive = receive};
    CHECK_OK(troupe_spawn(self, &child, NULL, &(troupe_ref_t){0}));
    CHECK_OK(counter_add(self, state));
    CHECK_OK(troupe_call_reply(call, &(archive_file_t){{data, sizeof(data)}}));
    if (query->fails) {
        troupe_abort(self, TROUPE_ABORT_ERROR, TROUPE_EFAILED, NULL);
    }
    return TROUPE_OK;
}

static void check_answers(troupe_proxy_t *proxy, bool is_stream)
{
    troupe_slot_t *slots[60] = {0};
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(slots); i++) {
        const char key[] = {is_stream ? 's' : 'c', (char)('0' + i)};
        const troupe_call_options_t options = {.size = sizeof(options), .key = {key, sizeof(key)}};
        const archive_query_t query = {.fails = i % 2 == 1};
        REQUIRE_OK(
            (is_stream ? archive_reader_follow_begin : archive_reader_fetch_begin)(proxy, &query, &options, &slots[i]));
        troupe_sim_sleep(scene.sim, 2);
    }
    troupe_sim_sleep(scene.sim, 3000);
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(slots); i++) {
        troupe_result_t result = TROUPE_RESULT_INIT;
        CHECK_ERR(is_stream ? troupe_slot_next(slots[i], PATIENCE_MS, &result) : troupe_slot_take(&slots[i], &result),
                  i % 2 == 1 ? TROUPE_EFAILED : TROUPE_OK);
        troupe_result_free(&result);
        troupe_slot_cancel(&slots[i]);
    }
}

static void serve_entities(uint32_t node, const archive_reader_methods_t *methods)
{
    const troupe_servant_t servant = archive_reader_servant(methods, &counter_behavior);
    const troupe_kind_options_t kind = {.size = sizeof(kind), .is_durable = true, .apply = counter_apply};
    const troupe_serve_options_t serve = {.size = sizeof(serve), .kind = &kind};
    REQUIRE_OK(troupe_serve(troupe_sim_node(scene.sim, node), &servant, &serve, &(troupe_ref_t){0}));
}

/* Node 1 serves, and node 0 is far from it. */
static void begin_with_entities(const archive_reader_methods_t *methods)
{
    prepare(2, true);
    scene_begin();
    serve_entities(1, methods);
    CHECK_OK(troupe_sim_delay(scene.sim, 0, 1, 50));
    troupe_sim_sleep(scene.sim, 2000);
}

/* The answers of the successful calls keep the link busy. */
static void no_answer_confirms_a_discarded_write(void)
{
    static const archive_reader_methods_t methods = {.fetch = answer_and_fail, .follow = answer_and_fail};
    const troupe_proxy_options_t options = {.size = sizeof(options), .service = &archive_reader_service};
    begin_with_entities(&methods);
    for (uint32_t node = 0; node < 2; node++) {
        troupe_proxy_t *proxy = NULL;
        REQUIRE_OK(troupe_proxy_open(troupe_sim_node(scene.sim, node), &options, &proxy));
        check_answers(proxy, false);
        check_answers(proxy, true);
        troupe_proxy_close(&proxy);
    }
    end();
}

static troupe_err_t end_stream(troupe_actor_t *self, void *state, const troupe_reply_t *reply TRP_UNUSED,
                               void *context TRP_UNUSED)
{
    troupe_call_t *call = troupe_call_due(self, seen.due);
    CHECK_OK(counter_add(self, state));
    CHECK_OK(troupe_call_reply(call, &(archive_file_t){{(const uint8_t *)"last", 4}}));
    CHECK_OK(troupe_call_end(call));
    troupe_stop(self);
    return TROUPE_OK;
}

static void stop_slowly(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED, troupe_err_t reason TRP_UNUSED)
{
    troupe_sim_sleep(scene.sim, seen.wait_ms);
}

/* A child on the other dispatcher delays the entity's end. */
static troupe_err_t begin_stream(troupe_actor_t *self, void *state TRP_UNUSED, troupe_call_t *call,
                                 const archive_query_t *query TRP_UNUSED)
{
    static const troupe_behavior_t child = {.size = sizeof(child), .receive = receive, .stop = stop_slowly};
    const troupe_spawn_options_t spawn = {.size = sizeof(spawn),
                                          .place = TROUPE_PLACE(troupe_dispatcher(self) == 0 ? 1u : 0u)};
    CHECK_OK(troupe_spawn(self, &child, &spawn, &(troupe_ref_t){0}));
    CHECK_OK(troupe_call_defer(call, &seen.due));
    CHECK_OK(seen.holds ? troupe_hold(self, 0) : TROUPE_OK);
    CHECK_OK(troupe_call_reply(call, &(archive_file_t){{(const uint8_t *)"first", 5}}));
    return troupe_sleep(self, 1000, end_stream, NULL);
}

/* The commit of the last reply takes 500 ms from 1,000 ms on. The reader pulls at `pull_ms`. */
static void check_last_reply(troupe_proxy_t *proxy, uint32_t pull_ms, bool is_refused)
{
    const troupe_call_options_t options = {.size = sizeof(options), .key = {"k", 1}};
    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_slot_t *slot = NULL;
    REQUIRE_OK(archive_reader_follow_begin(proxy, &(archive_query_t){0}, &options, &slot));
    troupe_sim_sleep(scene.sim, 500);
    CHECK_OK(troupe_sim_store_delay(scene.sim, 1, 500));
    CHECK_OK(troupe_sim_store_full(scene.sim, is_refused));
    troupe_sim_sleep(scene.sim, pull_ms - 500);
    CHECK_OK(troupe_slot_next(slot, PATIENCE_MS, &result));
    const troupe_err_t err = troupe_slot_next(slot, PATIENCE_MS, &result);
    if (is_refused) {
        CHECK_ERR(err, pull_ms < 1500 ? TROUPE_EFULL : TROUPE_ENOACTOR);
    } else {
        REQUIRE_OK(err);
        CHECK_EQ_U64(archive_reader_follow_result(&result)->data.size, 4);
        CHECK_ERR(troupe_slot_next(slot, PATIENCE_MS, &result), TROUPE_EEND);
    }
    troupe_result_free(&result);
    troupe_slot_cancel(&slot);
    CHECK_OK(troupe_sim_store_delay(scene.sim, 1, 0));
    CHECK_OK(troupe_sim_store_full(scene.sim, false));
    troupe_sim_sleep(scene.sim, 5000);
}

static void the_rest_of_a_stream_outlives_its_entity_if_that_has_committed(void)
{
    static const archive_reader_methods_t methods = {.follow = begin_stream};
    const troupe_proxy_options_t options = {.size = sizeof(options), .service = &archive_reader_service};
    begin_with_entities(&methods);
    for (uint32_t node = 0; node < 2; node++) {
        troupe_proxy_t *proxy = NULL;
        REQUIRE_OK(troupe_proxy_open(troupe_sim_node(scene.sim, node), &options, &proxy));
        for (uint32_t i = 0; i < 8; i++) {
            seen.wait_ms = i < 4 ? 0 : 400;
            check_last_reply(proxy, i % 2 == 0 ? 8000 : 1200, i % 4 >= 2);
        }
        seen.holds = true; /* The pull waits in the mailbox, and passes to a successor. */
        check_last_reply(proxy, 600, false);
        seen.holds = false;
        troupe_proxy_close(&proxy);
    }
    end();
}

static troupe_err_t begin_short_stream(troupe_actor_t *self, void *state TRP_UNUSED, troupe_call_t *call,
                                       const archive_query_t *query TRP_UNUSED)
{
    CHECK_OK(troupe_sim_store_delay(scene.sim, 0, 500));
    CHECK_OK(troupe_call_defer(call, &seen.due));
    CHECK_OK(troupe_call_reply(call, &(archive_file_t){{(const uint8_t *)"first", 5}}));
    return troupe_sleep(self, 100, end_stream, NULL);
}

static troupe_err_t write_and_stop(troupe_actor_t *self, void *state, const troupe_reply_t *reply TRP_UNUSED,
                                   void *context TRP_UNUSED)
{
    CHECK_OK(counter_add(self, state));
    troupe_stop(self);
    return TROUPE_OK;
}

/* The write delays the pull until the servant has stopped. */
static troupe_err_t read_one(troupe_actor_t *self, void *state, const troupe_result_t *result, void *context TRP_UNUSED)
{
    CHECK_OK(result->error);
    seen.stored++;
    CHECK_OK(counter_add(self, state));
    return troupe_sleep(self, 200, write_and_stop, NULL);
}

static troupe_err_t follow(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message TRP_UNUSED)
{
    const troupe_call_options_t options = {.size = sizeof(options), .key = {"k", 1}};
    return archive_reader_follow_ask(self, seen.proxy, &(archive_query_t){0}, &options, read_one, NULL);
}

static void configure_one_dispatcher(uint32_t index, troupe_node_options_t *options, void *user)
{
    scene_configure(index, options, user);
    options->dispatchers = 1;
}

static void one_commit_can_release_the_rest_of_a_stream_and_its_cancellation(void)
{
    static const troupe_behavior_t reader = {.size = sizeof(reader), .state_size = sizeof(uint64_t), .receive = follow};
    static const archive_reader_methods_t methods = {.follow = begin_short_stream};
    const troupe_proxy_options_t options = {.size = sizeof(options), .service = &archive_reader_service};
    prepare(1, true);
    scene.options.configure = configure_one_dispatcher;
    scene.kind.behavior = &reader;
    scene_begin();
    serve_entities(0, &methods);
    troupe_sim_sleep(scene.sim, 2000);
    REQUIRE_OK(troupe_proxy_open(troupe_sim_node(scene.sim, 0), &options, &seen.proxy));
    scene_tell(0, "a", "go");
    troupe_sim_sleep(scene.sim, 20000);
    CHECK_EQ_U64(seen.stored, 1);
    troupe_proxy_close(&seen.proxy);
    end();
}

/* ---- one-way calls --------------------------------------------------------------------------- */

static troupe_err_t store_file(troupe_actor_t *self, void *state TRP_UNUSED, troupe_call_t *call TRP_UNUSED,
                               const archive_file_t *file TRP_UNUSED)
{
    seen.stored++;
    return seen.wait_ms != 0 ? wait_for(self, seen.wait_ms) : TROUPE_OK;
}

/* Node 0 serves, and the last node calls. */
static void begin_with_archive(uint32_t nodes, const troupe_serve_options_t *serve)
{
    static const archive_reader_methods_t methods = {.store = store_file};
    const troupe_servant_t servant = archive_reader_servant(&methods, NULL);
    const troupe_proxy_options_t options = {.size = sizeof(options), .service = &archive_reader_service};
    prepare(nodes, true);
    scene_begin();
    REQUIRE_OK(troupe_serve(troupe_sim_node(scene.sim, 0), &servant, serve, &(troupe_ref_t){0}));
    REQUIRE_OK(troupe_proxy_open(troupe_sim_node(scene.sim, nodes - 1), &options, &seen.proxy));
    troupe_sim_sleep(scene.sim, 2000);
}

static void send_file(uint32_t key, bool is_large)
{
    static const uint8_t data[55000];
    const troupe_call_options_t options = {.size = sizeof(options), .key = {(const char *)&key, sizeof(key)}};
    REQUIRE_OK(archive_reader_store(seen.proxy, &(archive_file_t){{data, is_large ? sizeof(data) : 0}}, &options));
    seen.sent++;
}

static troupe_err_t import_files(troupe_actor_t *self, void *state TRP_UNUSED,
                                 const troupe_message_t *message TRP_UNUSED)
{
    for (uint32_t i = 0; i < 10; i++) {
        send_file(0, true);
    }
    return seen.sent < FILES ? troupe_timer_once(self, 0, 1, TROUPE_TYPE_TEXT, "", 0) : TROUPE_OK;
}

static void check_import(uint32_t nodes, const troupe_serve_options_t *serve, bool is_actor)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .receive = import_files};
    troupe_ref_t importer;
    begin_with_archive(nodes, serve);
    seen.wait_ms = 2;
    if (is_actor) {
        REQUIRE_OK(troupe_node_spawn(troupe_sim_node(scene.sim, nodes - 1), &behavior, NULL, &importer));
        CHECK_OK(troupe_inbox_tell(scene.inboxes[nodes - 1], importer, TROUPE_TYPE_TEXT, "", 0, PATIENCE_MS));
    }
    while (!is_actor && seen.sent < FILES) {
        send_file(0, true);
        troupe_sim_sleep(scene.sim, seen.sent % 10 == 0);
    }
    troupe_sim_sleep(scene.sim, 15000);
    CHECK_EQ_U64(seen.stored, FILES);
    troupe_proxy_close(&seen.proxy);
    end();
}

static void a_slow_servant_slows_its_one_way_callers(void)
{
    const troupe_kind_options_t keyed = {.size = sizeof(keyed), .name = "shelf"};
    const troupe_kind_options_t singleton = {.size = sizeof(singleton), .is_singleton = true};
    const troupe_serve_options_t ways[] = {
        {.size = sizeof(ways[0])},
        {.size = sizeof(ways[0]), .instances = TROUPE_INSTANCE_CALLER},
        {.size = sizeof(ways[0]), .kind = &keyed},
        {.size = sizeof(ways[0]), .kind = &singleton},
    };
    for (uint32_t i = 0; i < 4 * TRP_ARRAY_LEN(ways); i++) {
        check_import(1 + i % 2, &ways[i / 4], i % 4 >= 2);
    }
}

static void idle_instances_make_way_for_new_keys(void)
{
    const troupe_kind_options_t kind = {.size = sizeof(kind), .is_durable = true};
    begin_with_archive(1, &(troupe_serve_options_t){.size = sizeof(troupe_serve_options_t), .kind = &kind});
    while (seen.sent < 75000) {
        send_file(seen.sent, false);
        if (seen.sent % 100 == 0) {
            troupe_sim_sleep(scene.sim, 50);
        }
    }
    troupe_sim_sleep(scene.sim, 3000);
    CHECK_EQ_U64(seen.stored, seen.sent);
    troupe_proxy_close(&seen.proxy);
    end();
}

/* ---- consumers ------------------------------------------------------------------------------- */

static troupe_err_t consume(troupe_actor_t *self, void *state TRP_UNUSED)
{
    const troupe_consumer_options_t options = {.size = sizeof(options), .topic = TOPIC, .name = "all"};
    return troupe_consumer_spawn(self, &options, NULL);
}

static troupe_err_t consumer_init(troupe_actor_t *self, void *state, const void *args TRP_UNUSED)
{
    return consume(self, state);
}

static void spawn_consumer(void)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .init = consumer_init, .receive = receive};
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(scene.sim, 0), &behavior, NULL, &(troupe_ref_t){0}));
}

static void begin_with_entries(void)
{
    troupe_producer_t *producer = NULL;
    prepare(1, true);
    scene.kind.start = consume;
    scene_begin();
    REQUIRE_OK(troupe_producer_open(troupe_sim_node(scene.sim, 0), TOPIC, 0, &producer));
    for (uint32_t i = 0; i < ENTRIES; i++) {
        CHECK_OK(troupe_producer_send(producer, TROUPE_TYPE_TEXT, "job", 3, PATIENCE_MS));
    }
    CHECK_OK(troupe_producer_flush(producer, PATIENCE_MS, NULL));
    troupe_producer_close(&producer);
}

static void check_each_entry_came_once(void)
{
    for (uint32_t seq = 1; seq <= ENTRIES; seq++) {
        CHECK_EQ_U64(seen.tries[seq], 1);
        CHECK_EQ_U64(seen.failures[seq], 0);
    }
}

static void a_stuck_worker_makes_no_dead_letters_of_other_entries(void)
{
    begin_with_entries();
    seen.odd_seq = 1;
    seen.odd_command = "hang";
    spawn_consumer();
    troupe_sim_sleep(scene.sim, STUCK_MS + 10000);
    for (uint32_t seq = 2; seq <= ENTRIES; seq++) {
        CHECK_EQ_U64(seen.tries[seq], 1);
        CHECK_LE_U64(seen.failures[seq], 1);
    }
    end();
}

static void a_worker_that_stops_itself_acknowledges_its_work(void)
{
    for (uint32_t wait_ms = 0; wait_ms <= 10; wait_ms += 10) {
        begin_with_entries();
        seen = (struct interference_seen){.wait_ms = wait_ms, .odd_seq = 3, .odd_command = "stop"};
        spawn_consumer();
        troupe_sim_sleep(scene.sim, 5000);
        CHECK_EQ_U64(seen.tries[4], 0);
        spawn_consumer();
        troupe_sim_sleep(scene.sim, 5000);
        check_each_entry_came_once();
        end();
    }
}

/* The failures come before a batch, between its entries, and while its commit is open. */
static void failed_requests_neither_fail_nor_repeat_the_entries_of_an_entity(void)
{
    for (uint32_t way = 0; way < 4; way++) {
        begin_with_entries();
        seen.wait_ms = way % 2 * 30;
        CHECK_OK(troupe_sim_store_delay(scene.sim, 0, 50));
        scene_tell(0, "a", way < 2 ? "get" : "wait");
        while (way < 2 && seen.tries[1] == 0) {
            troupe_sim_sleep(scene.sim, 5);
        }
        for (uint32_t i = 0; i < 8; i++) {
            scene_tell(0, "a", "fail");
            scene_tell(0, "a", "wait");
        }
        troupe_sim_sleep(scene.sim, 20000);
        check_each_entry_came_once();
        CHECK_EQ_U64(scene_do(0, "a", "get?").count, ENTRIES);
        end();
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(timers_overtake_a_row_of_waiting_handlers),
    CHECK_CASE(a_deletion_that_is_undone_keeps_the_timers),
    CHECK_CASE(a_tell_to_itself_survives_a_later_failure),
    CHECK_CASE(stashed_mail_survives_a_failure),
    CHECK_CASE(a_failed_start_keeps_a_state_that_is_only_in_memory),
    CHECK_CASE(timers_fire_although_each_start_sets_them),
    CHECK_CASE(no_answer_confirms_a_discarded_write),
    CHECK_CASE(the_rest_of_a_stream_outlives_its_entity_if_that_has_committed),
    CHECK_CASE(one_commit_can_release_the_rest_of_a_stream_and_its_cancellation),
    CHECK_CASE(a_slow_servant_slows_its_one_way_callers),
    CHECK_CASE(idle_instances_make_way_for_new_keys),
    CHECK_CASE(a_stuck_worker_makes_no_dead_letters_of_other_entries),
    CHECK_CASE(a_worker_that_stops_itself_acknowledges_its_work),
    CHECK_CASE(failed_requests_neither_fail_nor_repeat_the_entries_of_an_entity),
};

CHECK_MAIN("simulator.interference", cases)
