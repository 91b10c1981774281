/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Consumers, ids, headers, and operating a durable topic, on whole nodes in virtual time. */

#include "durable/durable.h"
#include "durable/worker/worker.h"
#include "simulator/topic.h"

static troupe_consumer_info_t described;

static void note_consumer(const troupe_consumer_info_t *info, void *context TRP_UNUSED)
{
    if (strcmp(info->name, consumer.name) == 0) {
        described = *info;
    }
}

static troupe_durable_info_t describe(troupe_node_t *node)
{
    troupe_durable_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_durable_info(node, TOPIC, PATIENCE_MS, note_consumer, NULL, &info));
    return info;
}

/* The topic is loaded anew, by the other node. */
static void move_topic(void)
{
    const uint32_t owner = find_owner();
    CHECK_OK(troupe_sim_crash(sim, owner));
    troupe_sim_sleep(sim, 15000);
}

/* ---- ids and headers ------------------------------------------------------------------------- */

static uint64_t publish_with(troupe_producer_t *producer, const char *id, uint64_t value)
{
    const troupe_header_t header = {troupe_text_from("zone"), troupe_text_from("utc")};
    const troupe_entry_options_t options = {sizeof(options), troupe_text_from(id), &header, .headers_len = 1};
    uint64_t seq = 0;
    CHECK_OK(troupe_producer_send_with(producer, &options, TROUPE_TYPE_BYTES, &value, sizeof(value), PATIENCE_MS));
    CHECK_OK(troupe_producer_flush(producer, PATIENCE_MS, &seq));
    return seq;
}

static troupe_err_t check_extras(const troupe_entry_t *entry, void *context)
{
    troupe_header_t header;
    troupe_text_t value;
    CHECK(troupe_text_equal(troupe_entry_id(entry), troupe_text_from("first")));
    CHECK(troupe_entry_header(entry, "zone", &value) && troupe_text_equal(value, troupe_text_from("utc")));
    CHECK(troupe_entry_header_at(entry, 0, &header) && header.name.size == 4);
    CHECK_FALSE(troupe_entry_header_at(entry, 1, &header) || troupe_entry_header(entry, "zon", &value));
    CHECK_EQ_U64(*(const uint64_t *)entry->message.body, 1);
    ++*(uint32_t *)context;
    return entry->consumer.size > 0 ? TROUPE_EEND : troupe_entry_give_up(entry);
}

static void an_id_makes_a_repeat_harmless_for_an_hour(void)
{
    troupe_node_t *node = begin(1);
    troupe_producer_t *producer = NULL;
    REQUIRE_OK(troupe_producer_open(node, TOPIC, 0, &producer));
    CHECK_EQ_U64(publish_with(producer, "first", 1), 1);
    send_values(producer, 2, 3);
    CHECK_EQ_U64(publish_with(producer, "first", 1), 1);
    CHECK_OK(troupe_sim_store_lose_answers(sim, find_owner(), 1));
    CHECK_EQ_U64(publish_with(producer, "second", 4), 4);
    move_topic();
    CHECK_EQ_U64(publish_with(producer, "second", 4), 4);
    troupe_sim_sleep(sim, 3600000);
    CHECK_EQ_U64(publish_with(producer, "first", 5), 5);
    read_log(node, 0);
    check_run(&stored, 1, 5);
    troupe_entry_options_t bad = {sizeof(bad), .headers = &(troupe_header_t){{"", 0}, {"", 0}}, .headers_len = 1};
    CHECK_ERR(troupe_producer_send_with(producer, &bad, TROUPE_TYPE_TEXT, "", 0, 1), TROUPE_EINVAL);
    bad = (troupe_entry_options_t){sizeof(bad), .id = {(const char *)&seen, TROUPE_ENTRY_ID_SIZE_MAX + 1}};
    CHECK_ERR(troupe_producer_send_with(producer, &bad, TROUPE_TYPE_TEXT, "", 0, 1), TROUPE_ETOOBIG);
    troupe_producer_close(&producer);
    troupe_sim_destroy(&sim);
}

static uint64_t receipts[6];
static uint32_t duplicates;

static troupe_err_t on_receipt(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED, const troupe_reply_t *reply,
                               void *context)
{
    *(uint64_t *)context = troupe_producer_seq(reply);
    duplicates += troupe_producer_is_duplicate(reply);
    return TROUPE_OK;
}

static troupe_err_t publisher_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    static const char *const ids[] = {"a", "b", "", "a", "b", ""};
    troupe_ref_t producer;
    troupe_err_t err = troupe_producer_spawn(self, TOPIC, &producer);
    for (size_t i = 0; i < TRP_ARRAY_LEN(ids) && err == TROUPE_OK; i++) {
        const troupe_entry_options_t options = {sizeof(options), .id = troupe_text_from(ids[i])};
        err = troupe_producer_ask_with(self, producer, &options, TROUPE_TYPE_TEXT, "", 0, PATIENCE_MS, on_receipt,
                                       &receipts[i]);
    }
    return err;
}

static void each_entry_of_a_batch_with_ids_gets_its_own_number(void)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .init = publisher_init, .receive = worker_receive};
    CHECK_OK(troupe_node_spawn(begin(2), &behavior, NULL, &(troupe_ref_t){0}));
    troupe_sim_sleep(sim, 10000);
    CHECK(memcmp(receipts, (uint64_t[]){1, 2, 3, 1, 2, 4}, sizeof(receipts)) == 0);
    CHECK_EQ_U64(duplicates, 2);
    troupe_sim_destroy(&sim);
}

/* ---- consumers ------------------------------------------------------------------------------- */

static troupe_err_t fail_some(const troupe_entry_t *entry, void *context)
{
    return entry->seq % 1000 == 1 ? TROUPE_EFAILED : note(entry, context);
}

static void entries_that_keep_failing_hold_up_no_others(void)
{
    troupe_node_t *node = begin(3);
    publish(node, 1, 4000);
    consumer.tries_max = TROUPE_CONSUMER_TRIES_UNLIMITED;
    consumer.backoff_ms = 1;
    seen.len_max = 3996;
    CHECK_OK(troupe_consumer_run(node, &consumer, 1000, fail_some, &seen));
    move_topic();
    CHECK_EQ_U64(describe(node).dead_letters, 0);
    CHECK(described.lag == 4 && described.next_seq == 1);
    memset(&seen, 0, sizeof(seen));
    CHECK_ERR(troupe_consumer_run(node, &consumer, 1000, note, &seen), TROUPE_ETIMEOUT);
    CHECK(seen.len == 4 && seen.seqs[0] == 1 && seen.seqs[3] == 3001);
    troupe_sim_destroy(&sim);
}

static troupe_err_t fail_often(const troupe_entry_t *entry, void *context TRP_UNUSED)
{
    return entry->failures < 300 ? TROUPE_EFAILED : TROUPE_EEND;
}

static void a_worker_without_options_resets_all_but_the_window(void)
{
    troupe_node_t *node = begin(4);
    const troupe_consumer_options_t visitor = consumer;
    publish(node, 1, 3);
    consumer.window = 1;
    consumer.tries_max = TROUPE_CONSUMER_TRIES_UNLIMITED;
    consumer.backoff_ms = 1;
    consume(node, 1, 1);
    CHECK_OK(troupe_consumer_seek(node, TOPIC, "billing", 1, PATIENCE_MS));
    move_topic();
    CHECK_OK(trp_worker_run_as_stored(node, &visitor, 1000, fail_often, NULL, NULL));
    CHECK_EQ_U64(describe(node).dead_letters, 0);
    CHECK(described.window == 1 && described.lag == 2 && described.retrying == 0);
    consumer = visitor;
    consume(node, 2, 2);
    (void)describe(node);
    CHECK(described.window == 1 && described.tries_max == 30 && described.backoff_ms == 1000);
    troupe_sim_destroy(&sim);
}

/* Each entry takes most of the timeout, and the last one three times that. */
static troupe_err_t work_slowly(const troupe_entry_t *entry, void *context)
{
    for (uint32_t i = 0; i < (entry->seq == 10 ? 4u : 1u); i++) {
        CHECK_OK(i > 0 ? troupe_entry_progress(entry) : TROUPE_OK);
        troupe_sim_sleep(sim, 1500);
        CHECK_EQ_U64(describe(troupe_sim_node(sim, CLIENT)).dead_letters, 0);
    }
    return note(entry, context);
}

static troupe_err_t idler_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    CHECK(troupe_consumer_receive(self, message, note, &stored));
    return TROUPE_OK;
}

static troupe_err_t spawn_idler(const troupe_entry_t *entry, void *context)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .init = worker_init, .receive = idler_receive};
    if (seen.len == 0) {
        CHECK_OK(troupe_node_spawn(troupe_sim_node(sim, CLIENT), &behavior, NULL, &(troupe_ref_t){0}));
    }
    return work_slowly(entry, context);
}

static void a_worker_that_makes_progress_does_not_time_out(void)
{
    for (uint64_t first = 1; first <= 10; first += 9) {
        troupe_node_t *node = begin(5);
        memset(&stored, 0, sizeof(stored));
        publish(node, 1, 10);
        consumer.ack_timeout_ms = 2000;
        consumer.tries_max = 1;
        consumer.start_seq = first;
        seen.len_max = first == 10;
        CHECK_ERR(troupe_consumer_run(node, &consumer, 3000, spawn_idler, &seen),
                  first == 1 ? TROUPE_ETIMEOUT : TROUPE_OK);
        CHECK_EQ_U64(seen.len + stored.len, 11 - first);
        troupe_sim_destroy(&sim);
    }
}

static troupe_err_t hoarder_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                    const troupe_message_t *message TRP_UNUSED)
{
    (void)self;
    return TROUPE_OK;
}

/* Its parent never answers, so the worker keeps its batch. */
static void spawn_hoarder(uint32_t index)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .init = worker_init, .receive = hoarder_receive};
    CHECK_OK(troupe_node_spawn(troupe_sim_node(sim, index), &behavior, NULL, &(troupe_ref_t){0}));
    troupe_sim_sleep(sim, 500);
}

static void the_entries_of_a_node_that_is_down_do_not_wait_for_their_timeout(void)
{
    troupe_node_t *node = begin(6);
    publish(node, 1, 10);
    consumer.ack_timeout_ms = 600000;
    consumer.tries_max = 1;
    consumer.batch_len = 64;
    const uint32_t other = 1 - find_owner();
    spawn_hoarder(other);
    CHECK_OK(troupe_sim_crash(sim, other));
    consume(node, 1, 10);
    troupe_sim_destroy(&sim);
}

static void an_entry_that_crashes_the_topics_own_node_becomes_a_dead_letter(void)
{
    troupe_node_t *node = begin(7);
    publish(node, 1, 3);
    consumer.tries_max = 2;
    for (uint32_t i = 0; i < 2; i++) {
        (void)describe(node);
        const uint32_t owner = find_owner();
        spawn_hoarder(owner);
        move_topic();
        CHECK_OK(troupe_sim_start(sim, owner));
        troupe_sim_sleep(sim, 5000);
    }
    consume(node, 2, 3);
    CHECK_EQ_U64(describe(node).dead_letters, 1);
    troupe_sim_destroy(&sim);
}

/* ---- operating ------------------------------------------------------------------------------- */

static troupe_err_t give_up(const troupe_entry_t *entry, void *context TRP_UNUSED)
{
    return troupe_entry_give_up(entry);
}

static void a_dead_letter_is_resent_whole_and_only_to_its_consumer(void)
{
    troupe_node_t *node = begin(8);
    troupe_producer_t *producer = NULL;
    troupe_consumer_options_t audit = consumer;
    uint32_t calls = 0;
    audit.name = "audit";
    REQUIRE_OK(troupe_producer_open(node, TOPIC, 0, &producer));
    (void)publish_with(producer, "first", 1);
    troupe_producer_close(&producer);
    CHECK_ERR(troupe_consumer_run(node, &audit, 500, give_up, NULL), TROUPE_ETIMEOUT);
    CHECK_ERR(troupe_consumer_run(node, &consumer, 500, check_extras, &calls), TROUPE_ETIMEOUT);
    CHECK_OK(troupe_durable_read_dead(node, TOPIC, 2, PATIENCE_MS, check_extras, &calls));
    CHECK_ERR(troupe_durable_resend(node, TOPIC, "nobody", PATIENCE_MS), TROUPE_ENOENT);
    CHECK_OK(troupe_durable_resend(node, TOPIC, "billing", PATIENCE_MS));
    CHECK_EQ_U64(describe(node).dead_letters, 1);
    CHECK_ERR(troupe_consumer_run(node, &audit, 500, note, &seen), TROUPE_ETIMEOUT);
    CHECK_OK(troupe_consumer_run(node, &consumer, 500, check_extras, &calls));
    CHECK(calls == 3 && seen.len == 0);
    CHECK_OK(troupe_durable_resend(node, TOPIC, NULL, PATIENCE_MS));
    CHECK_OK(troupe_consumer_run(node, &audit, 500, check_extras, &calls));
    CHECK_EQ_U64(describe(node).dead_letters, 0);
    troupe_sim_destroy(&sim);
}

static void retention_and_purges_cover_dead_letters(void)
{
    troupe_node_t *node = begin(9);
    publish(node, 1, 2500);
    consumer.batch_len = 1000;
    CHECK_ERR(troupe_consumer_run(node, &consumer, 500, give_up, NULL), TROUPE_ETIMEOUT);
    const troupe_durable_info_t all = describe(node);
    CHECK_EQ_U64(all.dead_letters, 2500);
    CHECK_OK(troupe_durable_purge_dead(node, TOPIC, 500, PATIENCE_MS));
    troupe_sim_sleep(sim, 2000);
    CHECK(describe(node).dead_letters == 2000 && describe(node).dead_bytes > all.dead_bytes * 3 / 4);
    CHECK_OK(troupe_durable_retain(node, TOPIC, 60000, all.dead_bytes / 2, PATIENCE_MS));
    troupe_sim_sleep(sim, 2000);
    CHECK(describe(node).dead_letters > 1200 && describe(node).dead_bytes <= all.dead_bytes / 2);
    move_topic();
    troupe_sim_sleep(sim, 60000);
    CHECK(describe(node).dead_letters == 0 && describe(node).dead_bytes == 0);
    troupe_sim_destroy(&sim);
}

static void a_topic_is_purged_and_deleted_and_its_numbers_go_on(void)
{
    troupe_node_t *node = begin(10);
    troupe_durable_info_t info = {.size = sizeof(info)};
    CHECK_ERR(troupe_durable_info(node, TOPIC, PATIENCE_MS, NULL, NULL, &info), TROUPE_ENOENT);
    publish(node, 1, 10);
    consume(node, 1, 2);
    CHECK_OK(troupe_durable_purge(node, TOPIC, 7, PATIENCE_MS));
    troupe_sim_sleep(sim, 100);
    info = describe(node);
    CHECK(info.entries == 3 && info.bytes == 3 * sizeof(uint64_t) && described.lag == 3);
    consume(node, 8, 10);
    CHECK_EQ_U64(seen.missed, 5);
    CHECK_OK(troupe_durable_delete(node, TOPIC, PATIENCE_MS));
    move_topic();
    CHECK_ERR(troupe_durable_delete(node, TOPIC, PATIENCE_MS), TROUPE_ENOENT);
    publish(node, 11, 11);
    CHECK_EQ_U64(describe(node).consumers, 0);
    consume(node, 11, 11);
    troupe_sim_destroy(&sim);
}

static void lag_stays_visible_without_mail_and_after_a_move(void)
{
    static trp_durable_report_t report;
    troupe_node_t *node = begin(11);
    publish(node, 1, 10);
    consume(node, 1, 3);
    move_topic();
    troupe_sim_sleep(sim, 600000);
    trp_durable_report(troupe_sim_node(sim, find_owner()), &report);
    CHECK(report.lag.len == 1 && report.lag.readings[0].value == 7);
    CHECK_STR(report.lag.readings[0].consumer, "billing");
    troupe_sim_destroy(&sim);
}

/* The report of the topic's node. */
static const trp_durable_report_t *gauges(void)
{
    static trp_durable_report_t report;
    trp_durable_report(troupe_sim_node(sim, find_owner()), &report);
    return &report;
}

static void expect_workers_for(uint64_t duration_ms)
{
    for (uint64_t passed_ms = 0; passed_ms < duration_ms; passed_ms += 500) {
        troupe_sim_sleep(sim, 500);
        REQUIRE_EQ_U64(gauges()->unattended.sum, 0);
    }
}

static void jobs_have_no_worker_from_the_end_of_the_last_until_the_next(void)
{
    troupe_node_t *node = begin(12);
    publish(node, 1, 10);
    CHECK(gauges()->unconsumed.sum == 10 && gauges()->unattended.sum == 0);
    consume(node, 1, 3);
    expect_workers_for(3000);
    troupe_sim_sleep(sim, 3000);
    CHECK(gauges()->unconsumed.len == 0 && gauges()->unattended.sum == 7);
    publish(node, 11, 11);
    CHECK_EQ_U64(gauges()->unattended.sum, 8);
    seen = (seen_t){.bad_seq = 11}; /* The worker mostly waits for that entry's retries. */
    spawn_worker(node);
    expect_workers_for(120000);
    CHECK_EQ_U64(gauges()->lag.sum, 1);
    troupe_sim_destroy(&sim);
}

static void a_busy_worker_counts_until_its_node_is_found_dead(void)
{
    troupe_node_t *node = begin(13);
    publish(node, 1, 10);
    consumer.ack_timeout_ms = 600000;
    spawn_hoarder(CLIENT);
    expect_workers_for(300000);
    CHECK_OK(troupe_sim_crash(sim, CLIENT));
    troupe_sim_sleep(sim, 75000);
    CHECK_EQ_U64(gauges()->unattended.sum, 10);
    troupe_sim_destroy(&sim);
}

static void lag_is_visible_as_soon_as_a_topic_has_its_next_owner(void)
{
    troupe_node_t *node = begin(16);
    publish(node, 1, 10);
    consume(node, 1, 3);
    CHECK_OK(troupe_sim_stop(sim, find_owner()));
    troupe_sim_sleep(sim, 2000);
    CHECK_EQ_U64(gauges()->lag.sum, 7);
    troupe_sim_destroy(&sim);
}

static void a_queue_without_a_consumer_stays_visible(void)
{
    troupe_node_t *node = begin(14);
    publish(node, 1, 10);
    CHECK_OK(troupe_durable_remove_finished(node, TOPIC, true, PATIENCE_MS));
    troupe_sim_sleep(sim, 600000);
    CHECK_EQ_U64(gauges()->unattended.sum, 10);
    troupe_sim_destroy(&sim);
}

static void the_store_is_gone_with_its_last_member(void)
{
    troupe_node_t *node = begin(15);
    publish(node, 1, 1);
    for (uint32_t index = 0; index < CLIENT; index++) {
        CHECK(!trp_durable_is_store_gone(node));
        CHECK_OK(troupe_sim_stop(sim, index));
        troupe_sim_sleep(sim, 3000);
    }
    CHECK(trp_durable_is_store_gone(node));
    CHECK_OK(troupe_sim_start(sim, 0));
    troupe_sim_sleep(sim, 5000);
    CHECK(!trp_durable_is_store_gone(node));
    troupe_sim_destroy(&sim);
}

static troupe_err_t note_batch(const troupe_entry_t *entry, void *calls)
{
    troupe_err_t result = note(entry, &seen);
    ++*(uint32_t *)calls;
    while (troupe_entry_next(entry, result) == TROUPE_OK) {
        result = note(entry, &seen);
    }
    CHECK_ERR(troupe_entry_next(entry, TROUPE_EFAILED), TROUPE_EEND);
    return result;
}

static troupe_err_t try_next(const troupe_entry_t *entry, void *context TRP_UNUSED)
{
    return troupe_entry_next(entry, TROUPE_OK);
}

static void one_callback_can_handle_a_whole_batch(void)
{
    troupe_node_t *node = begin(31);
    uint32_t calls = 0;
    publish(node, 1, 30);
    consumer.batch_len = 10;
    consumer.tries_max = 1;
    seen.bad_seq = 15;
    seen.len_max = 24;
    CHECK_OK(troupe_consumer_run(node, &consumer, PATIENCE_MS, note_batch, &calls));
    CHECK(calls == 3 && seen.bad_tries == 1 && seen.values[14] == 16 && seen.values[23] == 25);
    CHECK_EQ_U64(describe(node).dead_letters, 1);
    consume(node, 26, 30);
    CHECK_ERR(troupe_durable_read(node, TOPIC, 0, PATIENCE_MS, try_next, NULL), TROUPE_EPERM);
    CHECK_ERR(troupe_entry_next(NULL, TROUPE_OK), TROUPE_EINVAL);
    troupe_sim_destroy(&sim);
}

static const check_case_t cases[] = {
    CHECK_CASE(one_callback_can_handle_a_whole_batch),
    CHECK_CASE(an_id_makes_a_repeat_harmless_for_an_hour),
    CHECK_CASE(each_entry_of_a_batch_with_ids_gets_its_own_number),
    CHECK_CASE(entries_that_keep_failing_hold_up_no_others),
    CHECK_CASE(a_worker_without_options_resets_all_but_the_window),
    CHECK_CASE(a_worker_that_makes_progress_does_not_time_out),
    CHECK_CASE(the_entries_of_a_node_that_is_down_do_not_wait_for_their_timeout),
    CHECK_CASE(an_entry_that_crashes_the_topics_own_node_becomes_a_dead_letter),
    CHECK_CASE(a_dead_letter_is_resent_whole_and_only_to_its_consumer),
    CHECK_CASE(retention_and_purges_cover_dead_letters),
    CHECK_CASE(a_topic_is_purged_and_deleted_and_its_numbers_go_on),
    CHECK_CASE(lag_stays_visible_without_mail_and_after_a_move),
    CHECK_CASE(jobs_have_no_worker_from_the_end_of_the_last_until_the_next),
    CHECK_CASE(a_busy_worker_counts_until_its_node_is_found_dead),
    CHECK_CASE(lag_is_visible_as_soon_as_a_topic_has_its_next_owner),
    CHECK_CASE(a_queue_without_a_consumer_stays_visible),
    CHECK_CASE(the_store_is_gone_with_its_last_member),
};

CHECK_MAIN("simulator.consumers", cases)
