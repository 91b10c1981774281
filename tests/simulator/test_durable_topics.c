/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Durable topics on whole nodes in virtual time. */

#include "simulator/topic.h"
#include "store/rows.h"
#include "testkit/world.h"

#define SEEDS 24u

static uint64_t receipts[ENTRIES_MAX];

/* ---- actors ---------------------------------------------------------------------------------- */

static troupe_err_t on_receipt(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED, const troupe_reply_t *reply,
                               void *context)
{
    *(uint64_t *)context = troupe_producer_seq(reply);
    return TROUPE_OK;
}

static troupe_err_t publisher_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    troupe_ref_t producer;
    troupe_producer_t *handle = NULL;
    CHECK_ERR(troupe_producer_open(troupe_actor_node(self), TOPIC, 0, &handle), TROUPE_ETHREAD);
    troupe_err_t err = troupe_producer_spawn(self, TOPIC, &producer);
    for (uint64_t value = 1; value <= 300 && err == TROUPE_OK; value++) {
        err = troupe_producer_ask(self, producer, TROUPE_TYPE_BYTES, &value, sizeof(value), PATIENCE_MS, on_receipt,
                                  &receipts[value]);
    }
    return err;
}

static void actors_publish_and_share_a_consumer(void)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .name = "publisher", .init = publisher_init, .receive = worker_receive};
    troupe_node_t *node = begin(1);
    troupe_ref_t ref;
    uint64_t sum = 0;
    spawn_worker(troupe_sim_node(sim, 0));
    spawn_worker(node);
    CHECK_OK(troupe_node_spawn(node, &behavior, NULL, &ref));
    troupe_sim_sleep(sim, 10000);
    REQUIRE_EQ_U64(seen.len, 300);
    for (uint64_t value = 1; value <= 300; value++) {
        CHECK_EQ_U64(receipts[value], value);
        sum += seen.values[value - 1];
    }
    CHECK_EQ_U64(sum, 300 * 301 / 2);
    troupe_sim_destroy(&sim);
}

/* ---- faults ---------------------------------------------------------------------------------- */

static void a_consumer_skips_no_entry_that_commits_late(void)
{
    troupe_producer_t *producers[3] = {NULL};
    all_have_stores = true;
    troupe_node_t *node = begin(2);
    all_have_stores = false;
    spawn_worker(node);
    for (uint32_t i = 0; i < 3; i++) {
        REQUIRE_OK(troupe_producer_open(troupe_sim_node(sim, i), TOPIC, 0, &producers[i]));
    }
    for (uint64_t round = 0; round < 4; round++) {
        CHECK_OK(troupe_sim_store_delay(sim, TROUPE_SIM_ALL, round == 1 ? 3000 : 0));
        CHECK_OK(troupe_sim_store_outage(sim, TROUPE_SIM_ALL, round == 2));
        for (uint64_t i = 0; i < 3; i++) {
            send_values(producers[i], i * 100 + round * 10, i * 100 + round * 10 + 9);
        }
        troupe_sim_sleep(sim, 3000);
    }
    for (uint32_t i = 0; i < 3; i++) {
        CHECK_OK(troupe_producer_flush(producers[i], PATIENCE_MS, NULL));
        troupe_producer_close(&producers[i]);
    }
    troupe_sim_sleep(sim, 10000);
    uint64_t next[3] = {0, 100, 200};
    REQUIRE_EQ_U64(seen.len, 120);
    for (uint32_t i = 0; i < seen.len; i++) {
        CHECK_EQ_U64(seen.seqs[i], i + 1);
        CHECK_EQ_U64(seen.values[i], next[seen.values[i] / 100]++);
    }
    troupe_sim_destroy(&sim);
}

static void an_entry_that_always_fails_is_a_dead_letter_once(void)
{
    troupe_node_t *node = begin(3);
    publish(node, 1, 10);
    seen.bad_seq = 5;
    consumer.tries_max = 3;
    consumer.backoff_ms = 200;
    uint64_t start_ms = troupe_sim_now_ms(sim);
    CHECK_ERR(troupe_consumer_run(node, &consumer, 1000, note, &seen), TROUPE_ETIMEOUT);
    CHECK_GE_U64(troupe_sim_now_ms(sim) - start_ms, 200 + 400 + 1000);
    CHECK_OK(troupe_sim_crash(sim, find_owner()));
    memset(&stored, 0, sizeof(stored));
    CHECK_OK(troupe_durable_read_dead(node, TOPIC, 0, PATIENCE_MS, note, &stored));
    CHECK_ERR(troupe_consumer_run(node, &consumer, 3000, note, &seen), TROUPE_ETIMEOUT);
    CHECK_EQ_U64(seen.len, 9);
    CHECK_EQ_U64(seen.bad_tries, 3);
    CHECK_EQ_U64(stored.len, 1);
    CHECK_EQ_U64(stored.values[0], 5);
    CHECK_EQ_U64(stored.last.origin_seq, 5);
    CHECK_EQ_U64(stored.last.failures, 3);
    troupe_sim_destroy(&sim);
}

/* The owner loses answers of the store or of its own, and then crashes or leaves, at a moment that the seed picks. */
static void run_with_faults(uint64_t seed)
{
    troupe_node_t *node = begin(seed);
    troupe_producer_t *producer = NULL;
    uint64_t seq = 0;
    publish(node, 1, 10);
    const uint32_t owner = find_owner();
    spawn_worker(node);
    REQUIRE_OK(troupe_producer_open(node, TOPIC, 0, &producer));
    CHECK_OK(troupe_sim_store_lose_answers(sim, owner, seed % 2));
    CHECK_OK(troupe_sim_cut(sim, owner, CLIENT, seed % 3 == 0));
    send_values(producer, 11, 100);
    troupe_sim_sleep(sim, seed % 8);
    CHECK_OK(seed % 5 == 4 ? troupe_sim_stop(sim, owner) : troupe_sim_crash(sim, owner));
    CHECK_OK(troupe_sim_heal(sim));
    send_values(producer, 101, 200);
    CHECK_OK(troupe_producer_flush(producer, PATIENCE_MS, &seq));
    CHECK_EQ_U64(seq, 200);
    troupe_producer_close(&producer);
    read_log(node, 0);
    check_run(&stored, 1, 200);
    for (uint32_t i = 0; i < 100 && seen.last.seq < 200; i++) {
        troupe_sim_sleep(sim, 200);
    }
    uint64_t next = 1;
    for (uint32_t i = 0; i < seen.len; i++) {
        CHECK_LE_U64(seen.values[i], next);
        next += seen.values[i] == next;
    }
    CHECK_EQ_U64(next, 201);
    troupe_sim_destroy(&sim);
}

static void a_retried_publish_is_stored_once_and_in_order(void)
{
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        run_with_faults(seed);
    }
}

static void the_entries_of_a_crashed_worker_go_to_another(void)
{
    troupe_node_t *node = begin(4);
    publish(node, 1, 1);
    consumer.ack_timeout_ms = 3000;
    consume(node, 1, 1);
    const uint32_t other = 1 - find_owner();
    spawn_worker(troupe_sim_node(sim, other));
    troupe_sim_sleep(sim, 100);
    CHECK_OK(troupe_sim_crash(sim, other));
    publish(node, 2, 2);
    consume(node, 2, 2);
    CHECK_EQ_U64(seen.last.failures, 1);
    troupe_sim_destroy(&sim);
}

static uint32_t decodes_to_fail;

static troupe_err_t encode_value(const void *object, void *out, size_t capacity, size_t *ret_size)
{
    *ret_size = sizeof(uint64_t);
    if (capacity < sizeof(uint64_t)) {
        return TROUPE_ETOOBIG;
    }
    memcpy(out, object, sizeof(uint64_t));
    return TROUPE_OK;
}

static troupe_err_t decode_value(const void *data, size_t size TRP_UNUSED, void **ret_object)
{
    static uint64_t value;
    if (decodes_to_fail > 0) {
        decodes_to_fail--;
        return TROUPE_ENOMEM;
    }
    memcpy(&value, data, sizeof(value));
    *ret_object = &value;
    return TROUPE_OK;
}

static void free_value(void *object TRP_UNUSED)
{
}

static troupe_err_t take_value(const troupe_entry_t *entry, void *context)
{
    CHECK(entry->message.type.id != 0);
    CHECK_EQ_U64(entry->failures, 0);
    *(uint64_t *)context = entry->seq;
    return TROUPE_EEND;
}

static void an_entry_that_finds_no_memory_is_not_acknowledged(void)
{
    troupe_node_t *node = begin(8);
    troupe_producer_t *producer = NULL;
    const troupe_type_options_t options = {.size = sizeof(options),
                                           .name = "value",
                                           .encode = encode_value,
                                           .decode = decode_value,
                                           .free_object = free_value};
    troupe_type_t type;
    uint64_t seq = 0;
    REQUIRE_OK(troupe_type_register(node, &options, &type));
    REQUIRE_OK(troupe_producer_open(node, TOPIC, 0, &producer));
    CHECK_OK(troupe_producer_publish(producer, type, &seq, 0, PATIENCE_MS, NULL));
    troupe_producer_close(&producer);
    decodes_to_fail = 3;
    CHECK_ERR(troupe_durable_read(node, TOPIC, 0, PATIENCE_MS, take_value, &seq), TROUPE_ENOMEM);
    CHECK_ERR(troupe_consumer_run(node, &consumer, PATIENCE_MS, take_value, &seq), TROUPE_ENOMEM);
    CHECK_ERR(troupe_consumer_run(node, &consumer, PATIENCE_MS, take_value, &seq), TROUPE_ENOMEM);
    CHECK_OK(troupe_consumer_run(node, &consumer, 1000, take_value, &seq));
    CHECK_EQ_U64(seq, 1);
    troupe_sim_destroy(&sim);
}

/* Sends a frame as a producer or a worker would, and ignores the answer. */
static void tell_topic(troupe_node_t *node, const trp_durable_frame_t *frame)
{
    trp_durable_client_t client;
    troupe_inbox_t *inbox = NULL;
    REQUIRE_OK(trp_durable_client_init(&client, node, TOPIC));
    REQUIRE_OK(trp_durable_client_open(&client, &inbox));
    CHECK_OK(trp_durable_client_tell(&client, inbox, frame));
    troupe_sim_sleep(sim, 100);
    troupe_inbox_close(&inbox);
}

/* The first batch of the producer `id`, with that id as its value. */
static void tell_batch(troupe_node_t *node, uint64_t id)
{
    uint8_t bytes[64];
    trp_buf_t items = trp_buf_fixed(bytes, sizeof(bytes));
    const trp_type_t *type = trp_types_at(&trp_node_runtime(node)->types, TROUPE_TYPE_BYTES.id);
    const trp_durable_new_entry_t entry = {
        .version = type->version, .type = trp_view_from_string(type->name), .body = trp_view_make(&id, sizeof(id))};
    CHECK_OK(trp_durable_put_new_entry(&items, &entry));
    tell_topic(node, &(trp_durable_frame_t){.op = TRP_DURABLE_PUBLISH, .publish = {id, 1, trp_buf_view(&items)}});
}

static void a_retry_that_waits_out_a_long_outage_is_stored_once(void)
{
    troupe_node_t *node = begin(9);
    publish(node, 1, 1);
    tell_batch(node, 2);
    troupe_sim_sleep(sim, 600000); /* The topic stops, so the next batches wait for its load. */
    CHECK_OK(troupe_sim_store_outage(sim, TROUPE_SIM_ALL, true));
    tell_batch(node, 3);
    tell_batch(node, 2);
    troupe_sim_sleep(sim, TRP_DURABLE_LAST_BATCH_MS);
    CHECK_OK(troupe_sim_store_outage(sim, TROUPE_SIM_ALL, false));
    read_log(node, 0);
    check_run(&stored, 1, 3);
    troupe_sim_destroy(&sim);
}

static void a_worker_that_times_out_in_an_outage_holds_no_entries(void)
{
    troupe_node_t *node = begin(10);
    publish(node, 1, 1);
    consume(node, 1, 1);
    publish(node, 2, 2);
    CHECK_OK(troupe_sim_store_outage(sim, TROUPE_SIM_ALL, true));
    troupe_sim_sleep(sim, 10000);
    CHECK_ERR(troupe_consumer_run(node, &consumer, 250, note, &seen), TROUPE_ETIMEOUT);
    CHECK_OK(troupe_sim_store_outage(sim, TROUPE_SIM_ALL, false));
    troupe_sim_sleep(sim, 10000);
    consume(node, 2, 2);
    CHECK_EQ_U64(seen.last.failures, 0);
    troupe_sim_destroy(&sim);
}

/* The answer with the failed entry is late, so the worker repeats its FETCH with the same verdict. */
static void a_failure_that_is_sent_again_counts_once(void)
{
    troupe_node_t *node = begin(11);
    publish(node, 1, 1);
    const uint32_t owner = find_owner();
    seen.bad_seq = 1;
    consumer.tries_max = 2;
    spawn_worker(node);
    troupe_sim_sleep(sim, 900);
    CHECK_EQ_U64(seen.bad_tries, 1);
    CHECK_OK(troupe_sim_cut(sim, owner, CLIENT, true));
    troupe_sim_sleep(sim, 3500);
    CHECK_OK(troupe_sim_heal(sim));
    troupe_sim_sleep(sim, 20000);
    CHECK_EQ_U64(seen.bad_tries, 2);
    troupe_sim_destroy(&sim);
}

/* The actor also stops when it has no memory for an entry or for a receipt. */
static void a_flush_ends_if_the_producer_stops_without_a_receipt(void)
{
    troupe_node_t *node = begin(14);
    troupe_producer_t *producer = NULL;
    REQUIRE_OK(troupe_producer_open(node, TOPIC, 0, &producer));
    troupe_port_kill(producer->port, producer->actor);
    troupe_sim_sleep(sim, 100);
    send_values(producer, 1, 1);
    CHECK_ERR(troupe_producer_flush(producer, PATIENCE_MS, NULL), TROUPE_ESTOPPED);
    troupe_producer_close(&producer);
    troupe_sim_destroy(&sim);
}

typedef struct shards {
    size_t len;
    troupe_store_row_t rows[ENTRIES_MAX];
} shards_t;

static void skip_writer(void *context TRP_UNUSED, uint64_t id TRP_UNUSED, uint64_t node TRP_UNUSED,
                        uint64_t turn TRP_UNUSED)
{
}

static void note_shard(void *context, uint64_t id, uint64_t writer TRP_UNUSED, uint64_t epoch TRP_UNUSED)
{
    shards_t *shards = context;
    REQUIRE(shards->len < ENTRIES_MAX);
    shards->rows[shards->len++].shard = id;
}

/* Writes the row behind the nodes' backs, in every shard. A simulation allows one call. */
static void plant_row(troupe_store_row_t row)
{
    static shards_t shards;
    troupe_store_t *store = troupe_sim_store(sim);
    uint64_t unused = 0;
    shards.len = 0;
    REQUIRE_OK(store->open(store, 1, 1, &unused));
    REQUIRE_OK(store->look(store, 0, INT64_MAX, &(troupe_store_visitor_t){skip_writer, note_shard, &shards}));
    for (size_t i = 0; i < shards.len; i++) {
        row.shard = shards.rows[i].shard;
        shards.rows[i] = row;
    }
    REQUIRE_OK(store->commit(store, &(troupe_store_batch_t){1, 1, shards.rows, shards.len}, &unused));
}

static void a_producer_reports_a_corrupt_topic(void)
{
    troupe_node_t *node = begin(15);
    troupe_producer_t *producer = NULL;
    publish(node, 1, 1);
    troupe_sim_sleep(sim, 5000);
    plant_row((troupe_store_row_t){.op = TROUPE_STORE_PUT, .key = {"broken", 6}, .name = {"?", 1}});
    REQUIRE_OK(troupe_producer_open(node, "broken", 0, &producer));
    send_values(producer, 1, 3);
    CHECK_ERR(troupe_producer_flush(producer, PATIENCE_MS, NULL), TROUPE_EBODY);
    CHECK_ERR(troupe_producer_send(producer, TROUPE_TYPE_TEXT, "tea", 3, 1), TROUPE_EBODY);
    troupe_producer_close(&producer);
    CHECK_OK(troupe_durable_delete(node, "broken", PATIENCE_MS));
    CHECK_OK(troupe_durable_read(node, "broken", 0, PATIENCE_MS, note, &stored));
    troupe_sim_destroy(&sim);
}

static void a_topic_with_an_unreadable_state_can_be_deleted(void)
{
    troupe_node_t *node = begin(20);
    troupe_producer_t *producer = NULL;
    publish(node, 1, 5);
    read_log(node, 0); /* A topic that nobody has read would not become idle. */
    troupe_sim_sleep(sim, 600000);
    plant_row((troupe_store_row_t){.op = TROUPE_STORE_PUT, .key = {TOPIC, sizeof(TOPIC) - 1}, .name = {"s", 1}});
    CHECK_ERR(troupe_durable_read(node, TOPIC, 0, PATIENCE_MS, note, &seen), TROUPE_EBODY);
    CHECK_OK(troupe_durable_delete(node, TOPIC, PATIENCE_MS));
    REQUIRE_OK(troupe_producer_open(node, TOPIC, 0, &producer));
    send_values(producer, 6, 6);
    CHECK_OK(troupe_producer_flush(producer, PATIENCE_MS, NULL));
    read_log(node, 0);
    CHECK(stored.len == 1 && stored.seqs[0] > 5);
    troupe_producer_close(&producer);
    troupe_sim_destroy(&sim);
}

/* ---- replay and retention -------------------------------------------------------------------- */

static void a_consumer_replays_from_a_number_or_a_time(void)
{
    troupe_node_t *node = begin(5);
    uint64_t seq = 0;
    publish(node, 1, 2500);
    consume(node, 1, 2000);
    const uint64_t time_ms = seen.last.time_ms;
    troupe_sim_sleep(sim, 2000);
    publish(node, 2501, 2510);
    consume(node, 2001, 2510);
    CHECK_OK(troupe_durable_find(node, TOPIC, time_ms + 1000, PATIENCE_MS, &seq));
    CHECK_EQ_U64(seq, 2501);
    CHECK_OK(troupe_consumer_seek(node, TOPIC, "billing", seq, PATIENCE_MS));
    consume(node, 2501, 2510);
    CHECK_OK(troupe_durable_find(node, TOPIC, UINT64_MAX, PATIENCE_MS, &seq));
    CHECK_EQ_U64(seq, 2511);
    read_log(node, 7);
    check_run(&stored, 7, 2510);
    CHECK_OK(troupe_consumer_delete(node, TOPIC, "billing", PATIENCE_MS));
    consumer.start_seq = 2505;
    consumer.window = 1;
    consume(node, 2505, 2510);
    troupe_sim_destroy(&sim);
}

/* Moves the consumer back while its worker holds a batch. With `context`, the topic's node then crashes. */
static troupe_err_t seek_back(const troupe_entry_t *entry, void *context)
{
    if (entry->seq < 10) {
        return TROUPE_OK;
    }
    CHECK_OK(troupe_consumer_seek(troupe_sim_node(sim, CLIENT), TOPIC, "billing", 1, PATIENCE_MS));
    if (context != NULL) {
        CHECK_OK(troupe_sim_crash(sim, find_owner()));
    }
    return TROUPE_EEND;
}

static void a_running_worker_does_not_undo_a_seek(void)
{
    troupe_node_t *node = begin(13);
    publish(node, 1, 10);
    CHECK_OK(troupe_consumer_run(node, &consumer, PATIENCE_MS, seek_back, NULL));
    CHECK_OK(troupe_consumer_run(node, &consumer, PATIENCE_MS, seek_back, sim));
    consume(node, 1, 10);
    troupe_sim_destroy(&sim);
}

/* While the worker holds entries 2 to 6, the store goes back, its nodes restart, and new entries get those numbers. */
static troupe_err_t restore_meanwhile(const troupe_entry_t *entry, void *context TRP_UNUSED)
{
    if (entry->seq < 6) {
        return TROUPE_OK;
    }
    CHECK_OK(troupe_sim_store_restore(sim));
    for (uint32_t index = 0; index < CLIENT; index++) {
        CHECK_OK(troupe_sim_stop(sim, index));
        troupe_sim_sleep(sim, 15000);
        CHECK_OK(troupe_sim_start(sim, index));
        troupe_sim_sleep(sim, 15000);
    }
    CHECK_OK(troupe_store_resume(troupe_sim_node(sim, 0)));
    publish(troupe_sim_node(sim, CLIENT), 2, 6);
    return TROUPE_EEND;
}

static void a_verdict_from_before_a_restore_skips_no_new_entry(void)
{
    troupe_node_t *node = begin(17);
    publish(node, 1, 1);
    consume(node, 1, 1);
    CHECK_OK(troupe_sim_store_backup(sim));
    publish(node, 2, 6);
    CHECK_OK(troupe_consumer_run(node, &consumer, PATIENCE_MS, restore_meanwhile, NULL));
    consume(node, 2, 6);
    troupe_sim_destroy(&sim);
}

static void count_cell(void *len, size_t index TRP_UNUSED, const troupe_store_row_t *row TRP_UNUSED)
{
    ++*(uint64_t *)len;
}

static uint64_t count_paced_trims(void)
{
    const troupe_store_query_t query = {TROUPE_STORE_DUE, {.shard = TRP_STORE_TRIMS_SHARD, .time_ms = 1}, 10, 1};
    troupe_store_t *store = troupe_sim_store(sim);
    uint64_t len = 0;
    REQUIRE_OK(store->read(store, &query, 1, count_cell, &len));
    return len;
}

static void a_purge_of_large_entries_is_paced(void)
{
    static const char body[64000];
    troupe_node_t *node = begin(22);
    troupe_producer_t *producer = NULL;
    publish(node, 1, 1);
    const uint32_t owner = find_owner();
    REQUIRE_OK(troupe_producer_open(troupe_sim_node(sim, owner), TOPIC, 0, &producer));
    for (uint32_t i = 0; i < 400; i++) {
        REQUIRE_OK(troupe_producer_send(producer, TROUPE_TYPE_BYTES, body, sizeof(body), PATIENCE_MS));
    }
    /* Neither the first nor the last entry shows how large the others are. */
    CHECK_OK(troupe_producer_send(producer, TROUPE_TYPE_BYTES, body, 1, PATIENCE_MS));
    CHECK_OK(troupe_producer_flush(producer, PATIENCE_MS, NULL));
    troupe_producer_close(&producer);
    CHECK_OK(troupe_sim_store_delay(sim, owner, 50));
    CHECK_OK(troupe_durable_purge(node, TOPIC, TROUPE_DURABLE_END, PATIENCE_MS));
    troupe_sim_sleep(sim, 500);
    CHECK_EQ_U64(count_paced_trims(), 1);
    troupe_sim_sleep(sim, 2500);
    CHECK_EQ_U64(count_paced_trims(), 0);
    troupe_sim_destroy(&sim);
}

static void a_purge_ends_the_effect_of_a_clock_that_was_ahead(void)
{
    troupe_node_t *node = begin(22);
    trp_world.wall_ahead_s = UINT64_C(365) * 86400;
    publish(node, 1, 1);
    trp_world.wall_ahead_s = 0;
    CHECK_OK(troupe_durable_purge(node, TOPIC, TROUPE_DURABLE_END, PATIENCE_MS));
    CHECK_OK(troupe_durable_retain(node, TOPIC, 2000, 0, PATIENCE_MS));
    publish(node, 2, 10);
    troupe_sim_sleep(sim, 10000);
    read_log(node, 0);
    CHECK_EQ_U64(stored.len, 0);
    troupe_sim_destroy(&sim);
}

static void a_full_store_is_read_and_trimmed_while_a_producer_waits(void)
{
    troupe_node_t *node = begin(18);
    troupe_producer_t *producer = NULL;
    uint64_t seq = 0;
    publish(node, 1, 1000);
    CHECK_OK(troupe_sim_store_full(sim, true));
    REQUIRE_OK(troupe_producer_open(node, TOPIC, 0, &producer));
    send_values(producer, 1001, 1010);
    CHECK_ERR(troupe_producer_flush(producer, 10000, NULL), TROUPE_ETIMEOUT);
    consume(node, 1, 1000);
    CHECK_OK(troupe_durable_retain(node, TOPIC, 0, 20 * sizeof(uint64_t), PATIENCE_MS));
    troupe_sim_sleep(sim, 3000);
    read_log(node, 0);
    check_run(&stored, 981, 1000);
    CHECK_OK(troupe_sim_store_full(sim, false));
    CHECK_OK(troupe_producer_flush(producer, PATIENCE_MS, &seq));
    CHECK_EQ_U64(seq, 1010);
    troupe_producer_close(&producer);
    troupe_sim_destroy(&sim);
}

/* Sends an entry that reaches the topic while the worker waits. */
static troupe_err_t send_late(const troupe_entry_t *entry TRP_UNUSED, void *producer)
{
    CHECK_OK(troupe_sim_store_full(sim, true));
    send_values(producer, 2, 2);
    return TROUPE_OK;
}

static void a_publish_that_finds_no_room_ends_no_worker(void)
{
    troupe_node_t *node = begin(21);
    troupe_producer_t *producer = NULL;
    publish(node, 1, 1);
    REQUIRE_OK(troupe_producer_open(node, TOPIC, 0, &producer));
    CHECK_ERR(troupe_consumer_run(node, &consumer, 10000, send_late, producer), TROUPE_ETIMEOUT);
    CHECK_OK(troupe_sim_store_full(sim, false));
    consume(node, 2, 2);
    troupe_producer_close(&producer);
    troupe_sim_destroy(&sim);
}

static troupe_err_t work_beside_another(const troupe_entry_t *entry TRP_UNUSED, void *node)
{
    spawn_worker(node);
    troupe_sim_sleep(sim, 20000);
    return TROUPE_EEND;
}

static void retries_on_a_full_store_take_no_entry_from_its_worker(void)
{
    troupe_node_t *node = begin(22);
    troupe_producer_t *producer = NULL;
    publish(node, 1, 1);
    REQUIRE_OK(troupe_producer_open(node, TOPIC, 0, &producer));
    CHECK_OK(send_late(NULL, producer));
    troupe_sim_sleep(sim, 500);
    CHECK_OK(troupe_consumer_run(node, &consumer, PATIENCE_MS, work_beside_another, node));
    CHECK_EQ_U64(seen.len, 0);
    troupe_producer_close(&producer);
    troupe_sim_destroy(&sim);
}

static void add_failed(void *sum, const troupe_kind_info_t *info)
{
    *(uint64_t *)sum += info->failed;
}

static uint64_t count_failed_topics(void)
{
    uint64_t sum = 0;
    for (uint32_t index = 0; index < CLIENT; index++) {
        troupe_kinds(troupe_sim_node(sim, index), add_failed, &sum);
    }
    return sum;
}

static void only_the_publish_that_finds_the_store_full_reloads_the_topic(void)
{
    troupe_node_t *node = begin(23);
    troupe_producer_t *producer = NULL;
    publish(node, 1, 1);
    REQUIRE_OK(troupe_producer_open(node, TOPIC, 0, &producer));
    CHECK_OK(send_late(NULL, producer));
    troupe_sim_sleep(sim, 40000);
    CHECK_EQ_U64(count_failed_topics(), 1);
    CHECK_OK(troupe_sim_store_full(sim, false));
    CHECK_OK(troupe_producer_flush(producer, 4000, NULL));
    troupe_producer_close(&producer);
    troupe_sim_destroy(&sim);
}

static troupe_store_t real_store;

/* The entries up to 10 are on a corrupt page. */
static troupe_err_t read_corrupt(troupe_store_t *store, const troupe_store_query_t *queries, size_t len,
                                 troupe_store_row_fn fn, void *context)
{
    for (size_t i = 0; i < len; i++) {
        if (queries[i].range == TROUPE_STORE_LOG && queries[i].from.seq <= 10) {
            return TROUPE_EBODY;
        }
    }
    return real_store.read(store, queries, len, fn, context);
}

static void retention_waits_at_a_corrupt_page_and_the_topic_goes_on(void)
{
    troupe_node_t *node = begin(24);
    publish(node, 1, 100);
    real_store = *troupe_sim_store(sim);
    troupe_sim_store(sim)->read = read_corrupt;
    CHECK_OK(troupe_durable_retain(node, TOPIC, 0, 20 * sizeof(uint64_t), PATIENCE_MS));
    troupe_sim_sleep(sim, 15000);
    publish(node, 101, 110);
    CHECK_EQ_U64(count_failed_topics(), 0);
    troupe_sim_store(sim)->read = real_store.read;
    troupe_sim_sleep(sim, 12000);
    read_log(node, 0);
    check_run(&stored, 91, 110);
    troupe_sim_destroy(&sim);
}

static void an_entry_in_memory_expires_too(void)
{
    troupe_node_t *node = begin(23);
    publish(node, 1, 4);
    consume(node, 1, 1);
    CHECK_OK(troupe_durable_retain(node, TOPIC, 1000, 0, PATIENCE_MS));
    troupe_sim_sleep(sim, 5000);
    publish(node, 5, 5);
    consume(node, 5, 5);
    CHECK_EQ_U64(seen.missed, 3);
    troupe_sim_destroy(&sim);
}

/* Many producers keep the writer's queue long, and a slow store drains it by about 1 MiB a commit. */
static void retention_keeps_up_with_many_producers(void)
{
    static const char body[60000];
    troupe_producer_t *producers[16] = {NULL};
    uint64_t first = 0;
    uint64_t end = 0;
    (void)begin(19);
    troupe_sim_sleep(sim, 3000);
    CHECK_OK(troupe_durable_retain(troupe_sim_node(sim, 0), TOPIC, 0, 100 * sizeof(body), PATIENCE_MS));
    troupe_node_t *node = troupe_sim_node(sim, find_owner());
    CHECK_OK(troupe_sim_store_delay(sim, TROUPE_SIM_ALL, 40));
    for (uint32_t i = 0; i < 4000; i++) {
        troupe_producer_t **producer = &producers[i % TRP_ARRAY_LEN(producers)];
        REQUIRE(*producer != NULL || troupe_producer_open(node, TOPIC, 0, producer) == TROUPE_OK);
        REQUIRE_OK(troupe_producer_send(*producer, TROUPE_TYPE_BYTES, body, sizeof(body), PATIENCE_MS));
    }
    CHECK_OK(troupe_producer_flush(producers[0], PATIENCE_MS, &end));
    CHECK_OK(troupe_durable_find(node, TOPIC, 0, PATIENCE_MS, &first));
    CHECK_LE_U64(end - first, 1000);
    for (size_t i = 0; i < TRP_ARRAY_LEN(producers); i++) {
        troupe_producer_close(&producers[i]);
    }
    troupe_sim_destroy(&sim);
}

static void expired_entries_are_reported_as_a_gap(void)
{
    troupe_node_t *node = begin(6);
    CHECK_OK(troupe_consumer_seek(node, TOPIC, "billing", TROUPE_DURABLE_END, PATIENCE_MS));
    CHECK_OK(troupe_durable_retain(node, TOPIC, 30000, 10 * sizeof(uint64_t), PATIENCE_MS));
    publish(node, 1, 1000);
    troupe_sim_sleep(sim, 2000);
    read_log(node, 1);
    check_run(&stored, 991, 1000);
    CHECK_EQ_U64(stored.missed, 990);
    consume(node, 991, 1000);
    CHECK_EQ_U64(seen.missed, 990);
    CHECK_OK(troupe_sim_crash(sim, find_owner()));
    troupe_sim_sleep(sim, 45000);
    read_log(node, 0);
    CHECK_EQ_U64(stored.len, 0);
    publish(node, 1001, 1001);
    consume(node, 1001, 1001);
    CHECK_EQ_U64(seen.missed, 0);
    troupe_sim_destroy(&sim);
}

static void a_shorter_age_limit_replaces_the_timer_of_an_empty_topic(void)
{
    troupe_node_t *node = begin(12);
    CHECK_OK(troupe_durable_retain(node, TOPIC, 86400000, 0, PATIENCE_MS));
    CHECK_OK(troupe_durable_retain(node, TOPIC, 1000, 0, PATIENCE_MS));
    publish(node, 1, 1);
    troupe_sim_sleep(sim, 5000);
    read_log(node, 0);
    CHECK_EQ_U64(stored.len, 0);
    troupe_sim_destroy(&sim);
}

/* The store may remove the rows later than it commits the topic's state. */
static void an_expired_row_that_is_still_stored_is_not_read(void)
{
    troupe_node_t *node = begin(16);
    uint64_t seq = 0;
    publish(node, 1, 10);
    CHECK_OK(troupe_durable_retain(node, TOPIC, 0, 2 * sizeof(uint64_t), PATIENCE_MS));
    troupe_sim_sleep(sim, 5000);
    plant_row(
        (troupe_store_row_t){.op = TROUPE_STORE_APPEND, .key = {TOPIC, sizeof(TOPIC) - 1}, .seq = 8, .time_ms = 1});
    CHECK_OK(troupe_durable_find(node, TOPIC, 0, PATIENCE_MS, &seq));
    CHECK_EQ_U64(seq, 9);
    read_log(node, 1);
    check_run(&stored, 9, 10);
    CHECK_EQ_U64(stored.missed, 8);
    consume(node, 9, 10);
    troupe_sim_destroy(&sim);
}

static void the_largest_entry_passes_and_bad_input_is_refused(void)
{
    static uint64_t big[TROUPE_DURABLE_BODY_SIZE_MAX / sizeof(uint64_t) + 1] = {1};
    char name[TROUPE_DURABLE_NAME_SIZE_MAX + 2] = "";
    troupe_node_t *node = begin(7);
    troupe_producer_t *producer = NULL;
    troupe_type_options_t options = {.size = sizeof(options), .name = "big", .size_max = sizeof(big)};
    troupe_type_t type;
    REQUIRE_OK(troupe_type_register(node, &options, &type));
    memset(name, 'x', sizeof(name) - 1);
    CHECK_ERR(troupe_producer_open(node, name, 0, &producer), TROUPE_ETOOBIG);
    CHECK_ERR(troupe_producer_open(node, "", 0, &producer), TROUPE_EINVAL);
    REQUIRE_OK(troupe_producer_open(node, TOPIC, 0, &producer));
    CHECK_ERR(troupe_producer_send(producer, type, big, sizeof(big), 1), TROUPE_ETOOBIG);
    CHECK_OK(troupe_producer_publish(producer, type, big, sizeof(big) - sizeof(big[0]), PATIENCE_MS, NULL));
    troupe_producer_close(&producer);
    consume(node, 1, 1);
    CHECK_EQ_U64(seen.last.message.size, TROUPE_DURABLE_BODY_SIZE_MAX);
    consumer.window = TROUPE_CONSUMER_WINDOW_MAX + 1;
    CHECK_ERR(troupe_consumer_run(node, &consumer, 1, note, &seen), TROUPE_EINVAL);
    CHECK_ERR(troupe_consumer_seek(node, TOPIC, NULL, 0, 1), TROUPE_EINVAL);
    troupe_sim_destroy(&sim);
}

static const check_case_t cases[] = {
    CHECK_CASE(actors_publish_and_share_a_consumer),
    CHECK_CASE(a_consumer_skips_no_entry_that_commits_late),
    CHECK_CASE(an_entry_that_always_fails_is_a_dead_letter_once),
    CHECK_CASE(a_retried_publish_is_stored_once_and_in_order),
    CHECK_CASE(the_entries_of_a_crashed_worker_go_to_another),
    CHECK_CASE(a_consumer_replays_from_a_number_or_a_time),
    CHECK_CASE(expired_entries_are_reported_as_a_gap),
    CHECK_CASE(an_entry_that_finds_no_memory_is_not_acknowledged),
    CHECK_CASE(a_retry_that_waits_out_a_long_outage_is_stored_once),
    CHECK_CASE(a_worker_that_times_out_in_an_outage_holds_no_entries),
    CHECK_CASE(a_failure_that_is_sent_again_counts_once),
    CHECK_CASE(a_shorter_age_limit_replaces_the_timer_of_an_empty_topic),
    CHECK_CASE(a_running_worker_does_not_undo_a_seek),
    CHECK_CASE(a_verdict_from_before_a_restore_skips_no_new_entry),
    CHECK_CASE(a_purge_of_large_entries_is_paced),
    CHECK_CASE(a_purge_ends_the_effect_of_a_clock_that_was_ahead),
    CHECK_CASE(a_full_store_is_read_and_trimmed_while_a_producer_waits),
    CHECK_CASE(a_publish_that_finds_no_room_ends_no_worker),
    CHECK_CASE(retries_on_a_full_store_take_no_entry_from_its_worker),
    CHECK_CASE(only_the_publish_that_finds_the_store_full_reloads_the_topic),
    CHECK_CASE(retention_waits_at_a_corrupt_page_and_the_topic_goes_on),
    CHECK_CASE(an_entry_in_memory_expires_too),
    CHECK_CASE(retention_keeps_up_with_many_producers),
    CHECK_CASE(a_flush_ends_if_the_producer_stops_without_a_receipt),
    CHECK_CASE(a_producer_reports_a_corrupt_topic),
    CHECK_CASE(a_topic_with_an_unreadable_state_can_be_deleted),
    CHECK_CASE(an_expired_row_that_is_still_stored_is_not_read),
    CHECK_CASE(the_largest_entry_passes_and_bad_input_is_refused),
};

CHECK_MAIN("simulator.durable_topics", cases)
