/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An id drops only an equal entry, for a whole hour, and a closed producer loses nothing in silence. */

#include <troupe/entity.h>
#include <troupe/store.h>

#include "simulator/workers.h"
#include "store/rows.h"

#define IMPORT_LEN 300000u /* More ids than a topic has in memory. */

static const troupe_consumer_options_t defaults;
static troupe_producer_t *producer;
static uint64_t last_seq;

static void begin(void)
{
    work_begin(defaults);
    REQUIRE_OK(troupe_producer_open(stage_node(GUEST), TOPIC, 0, &producer));
}

static void end(void)
{
    troupe_producer_close(&producer);
    stage_end();
}

static void send(troupe_entry_options_t options, const char *text)
{
    options.size = sizeof(options);
    REQUIRE_OK(troupe_producer_send_with(producer, &options, TROUPE_TYPE_TEXT, text, strlen(text), PATIENCE_MS));
}

static troupe_err_t flush(void)
{
    return troupe_producer_flush(producer, PATIENCE_MS, &last_seq);
}

static troupe_err_t publish(const char *id, const char *text, const char *key, uint64_t delay_ms)
{
    send((troupe_entry_options_t){.id = troupe_text_from(id), .key = troupe_text_from(key), .delay_ms = delay_ms},
         text);
    return flush();
}

static troupe_durable_info_t topic_info(void)
{
    troupe_durable_info_t info = {.size = sizeof(info)};
    REQUIRE_OK(troupe_durable_info(stage_node(SERVER), TOPIC, PATIENCE_MS, NULL, NULL, &info));
    return info;
}

/* ---- ids ------------------------------------------------------------------------------------- */

static void an_equal_entry_is_a_duplicate_and_a_different_one_is_refused(void)
{
    begin();
    CHECK_OK(publish("a", "tea", "k", 0));
    work_restart_server(true);
    CHECK(publish("a", "tea", "k", 0) == TROUPE_OK && last_seq == 1);
    CHECK_EQ_U64(troupe_producer_duplicates(producer), 1);
    CHECK_ERR(publish("a", "cake", "k", 0), TROUPE_EEXIST);
    CHECK_ERR(publish("a", "tea", "", 0), TROUPE_EEXIST);
    CHECK_ERR(publish("a", "tea", "k", 1000), TROUPE_EEXIST);
    CHECK_GE_U64(work_count_warnings("entry.id_in_use topic=jobs id=a"), 1);
    send((troupe_entry_options_t){.id = TROUPE_TEXT("a")}, "cake");
    CHECK_ERR(publish("b", "cake", "", 0), TROUPE_EEXIST);
    CHECK(flush() == TROUPE_OK && topic_info().entries == 2);
    troupe_producer_close(&producer);
    CHECK_OK(troupe_node_stop(stage_node(GUEST), TROUPE_STOP_DEFAULT));
    end();
}

static void a_delayed_entry_is_checked_when_it_is_published(void)
{
    begin();
    CHECK_OK(publish("a", "tea", "", 10000));
    CHECK_OK(publish("a", "tea", "", 9000));
    CHECK_ERR(publish("a", "cake", "", 10000), TROUPE_EEXIST);
    CHECK(topic_info().delayed == 1 && troupe_producer_duplicates(producer) == 1);
    stage_sleep(20000);
    CHECK(publish("a", "tea", "", 10000) == TROUPE_OK && last_seq == TROUPE_DURABLE_END);
    stage_sleep(20000);
    CHECK_EQ_U64(topic_info().entries, 1);
    REQUIRE_OK(troupe_durable_delete(stage_node(SERVER), TOPIC, PATIENCE_MS));
    CHECK_OK(publish("a", "cake", "", 10000));
    end();
}

static void equal_entries_for_one_time_run_once_although_published_hours_apart(void)
{
    begin();
    CHECK_OK(publish("nightly", "report", "", 3 * (uint64_t)HOUR_MS));
    stage_sleep(HOUR_MS + 1000);
    CHECK_OK(publish("nightly", "report", "", 2 * (uint64_t)HOUR_MS));
    stage_sleep(2 * (uint64_t)HOUR_MS + 1000);
    CHECK(topic_info().entries == 1 && topic_info().delayed == 0);
    CHECK_EQ_U64(work_count_warnings("entry.due_twice topic=jobs id=nightly"), 1);
    end();
}

static void a_batch_that_is_sent_again_gets_the_same_receipts(void)
{
    begin();
    CHECK_OK(publish("a", "tea", "", 0));
    for (uint32_t i = 0; i < 5; i++) {
        const char ids[] = {'b', (char)('0' + i), '\0', 'c', (char)('0' + i), '\0'};
        REQUIRE_OK(troupe_sim_store_delay(stage.sim, SERVER, 2500));
        send((troupe_entry_options_t){0}, "first");
        send((troupe_entry_options_t){.id = troupe_text_from(ids), .delay_ms = HOUR_MS}, "later");
        send((troupe_entry_options_t){.id = TROUPE_TEXT("a")}, "tea");
        CHECK_OK(publish(ids + 3, "now", "", 0));
        CHECK_EQ_U64(last_seq, 3 + 2 * i);
        CHECK_EQ_U64(troupe_producer_duplicates(producer), i + 1);
    }
    REQUIRE_OK(troupe_sim_store_delay(stage.sim, SERVER, 0));
    end();
}

static troupe_err_t clerk_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    const uint32_t id = 1;
    return troupe_entity_publish(self, TOPIC, TROUPE_WITH(entry, .id = {(const char *)&id, sizeof(id)}),
                                 TROUPE_TYPE_TEXT, message->body, message->size);
}

static troupe_err_t clerk_restore(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                  const troupe_message_t *message TRP_UNUSED)
{
    return TROUPE_OK;
}

/* An entity publishes the rows with the id 1. */
static void publish_through_outbox(const char *first, const char *second)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .name = "clerk", .receive = clerk_receive};
    troupe_kind_t *kind = NULL;
    REQUIRE_OK(troupe_kind_offer(
        stage_node(SERVER),
        TROUPE_WITH(kind, .name = "clerk", .behavior = &behavior, .is_durable = true, .restore = clerk_restore),
        &kind));
    troupe_inbox_t *inbox = NULL;
    REQUIRE_OK(troupe_inbox_open(stage_node(SERVER), NULL, &inbox));
    const char *const texts[] = {first, second};
    for (size_t i = 0; i < TRP_ARRAY_LEN(texts); i++) {
        REQUIRE_OK(troupe_inbox_entity_tell(inbox, troupe_entity(kind, "ann"), TROUPE_TYPE_TEXT, texts[i],
                                            strlen(texts[i]), PATIENCE_MS));
    }
    stage_sleep(10000);
    troupe_inbox_close(&inbox);
}

static void an_entry_of_the_outbox_whose_id_is_in_use_becomes_a_dead_letter(void)
{
    begin();
    publish_through_outbox("tea", "cake");
    CHECK_EQ_STR(work_dead_letters(), "0:id_in_use ");
    CHECK_OK(troupe_durable_resend(stage_node(SERVER), TOPIC, NULL, PATIENCE_MS));
    CHECK(topic_info().entries == 2 && topic_info().dead_letters == 0);
    end();
}

static troupe_err_t import(uint32_t len, const char *text)
{
    for (uint32_t id = 1; id <= len; id++) {
        send((troupe_entry_options_t){.id = {(const char *)&id, sizeof(id)}}, text);
    }
    return flush();
}

static void count_row(void *len, size_t index TRP_UNUSED, const troupe_store_row_t *row TRP_UNUSED)
{
    ++*(uint64_t *)len;
}

static uint64_t spilled_ids(void)
{
    const troupe_store_query_t query = {
        TROUPE_STORE_CELLS, {.shard = TRP_STORE_IDS_SHARD, .key = TROUPE_TEXT(TOPIC)}, UINT32_MAX, UINT32_MAX};
    troupe_store_t *store = troupe_sim_store(stage.sim);
    uint64_t len = 0;
    REQUIRE_OK(store->read(store, &query, 1, count_row, &len));
    return len;
}

static void a_large_import_can_be_repeated_for_an_hour(void)
{
    begin();
    CHECK_OK(import(IMPORT_LEN, "row"));
    CHECK_EQ_U64(spilled_ids(), 256); /* The pages of one run. */
    work_restart_server(true);
    stage_sleep(HOUR_MS - 300000);
    CHECK_OK(import(IMPORT_LEN, "row"));
    CHECK_EQ_U64(troupe_producer_duplicates(producer), IMPORT_LEN);
    CHECK_ERR(import(1, "other"), TROUPE_EEXIST);
    publish_through_outbox("row", "other");
    CHECK(topic_info().entries == IMPORT_LEN && topic_info().dead_letters == 1);
    stage_sleep(300000);
    CHECK(import(1, "other") == TROUPE_OK && last_seq == IMPORT_LEN + 1);
    stage_sleep(2 * (uint64_t)HOUR_MS);
    CHECK_EQ_U64(spilled_ids(), 0);
    end();
}

/* ---- nothing vanishes ------------------------------------------------------------------------ */

static void send_many(void)
{
    for (uint32_t i = 0; i < 500; i++) {
        send((troupe_entry_options_t){0}, "tea");
    }
}

static void a_closed_producer_finishes_its_queue_before_the_stop(void)
{
    for (uint32_t delay_ms = 0; delay_ms <= 200; delay_ms += 200) {
        begin();
        REQUIRE_OK(troupe_sim_store_delay(stage.sim, SERVER, delay_ms));
        send_many();
        troupe_producer_close(&producer);
        CHECK_OK(troupe_node_stop(stage_node(GUEST), TROUPE_STOP_DEFAULT));
        CHECK_EQ_U64(topic_info().entries, 500);
        end();
    }
}

static void free_store_soon(troupe_node_t *node TRP_UNUSED, void *user TRP_UNUSED)
{
    stage_sleep(2000);
    REQUIRE_OK(troupe_sim_store_full(stage.sim, false));
}

static void a_stop_waits_while_a_closed_producer_tries_again(void)
{
    begin();
    CHECK_OK(publish("", "tea", "", 0));
    REQUIRE_OK(troupe_sim_store_full(stage.sim, true));
    send_many();
    troupe_producer_close(&producer);
    REQUIRE_OK(troupe_sim_thread(stage.sim, OTHER_GUEST, free_store_soon, NULL));
    CHECK_OK(troupe_node_stop(stage_node(GUEST), TROUPE_STOP_DEFAULT));
    CHECK_EQ_U64(topic_info().entries, 501);
    end();
}

static void a_stop_fails_if_a_closed_producer_could_not_store_its_entries(void)
{
    begin();
    REQUIRE_OK(troupe_sim_store_full(stage.sim, true));
    send_many();
    troupe_producer_close(&producer);
    CHECK_ERR(troupe_node_stop(stage_node(GUEST), TROUPE_STOP_DEFAULT), TROUPE_ETIMEOUT);
    CHECK_EQ_U64(work_count_warnings("durable.entries_lost topic=jobs count=500"), 1);
    end();

    begin();
    CHECK_OK(publish("a", "tea", "", 0));
    send((troupe_entry_options_t){.id = TROUPE_TEXT("a")}, "cake");
    troupe_producer_close(&producer);
    CHECK_ERR(troupe_node_stop(stage_node(GUEST), TROUPE_STOP_DEFAULT), TROUPE_ETIMEOUT);
    end();
}

static troupe_err_t ignore_receipt(troupe_actor_t *, void *, const troupe_reply_t *, void *)
{
    return TROUPE_OK;
}

static troupe_err_t asker_init(troupe_actor_t *self, void *, const void *)
{
    troupe_ref_t own_producer;
    TROUPE_TRY(troupe_producer_spawn(self, TOPIC, &own_producer));
    for (uint32_t i = 0; i < 3; i++) {
        TROUPE_TRY(troupe_producer_ask(self, own_producer, TROUPE_TYPE_TEXT, "tea", 3, HOUR_MS, ignore_receipt, NULL));
    }
    return troupe_timer_once(self, 1, 1000, TROUPE_TYPE_TEXT, "end", 3);
}

static troupe_err_t asker_receive(troupe_actor_t *self, void *, const troupe_message_t *)
{
    troupe_stop(self);
    return TROUPE_OK;
}

/* The actor may be the session of an outside client, which must not decide the result of a later stop. */
static void the_entries_of_an_actor_that_ends_without_their_receipts_are_logged(void)
{
    static const troupe_behavior_t asker = {.init = asker_init, .receive = asker_receive};
    begin();
    REQUIRE_OK(troupe_sim_store_full(stage.sim, true));
    (void)stage_spawn(GUEST, &asker, NULL);
    stage_sleep(2000);

    CHECK_EQ_U64(work_count_warnings("durable.entries_abandoned topic=jobs count=3"), 1);
    troupe_producer_close(&producer);
    CHECK_OK(troupe_node_stop(stage_node(GUEST), TROUPE_STOP_DEFAULT));
    end();
}

static void entries_that_a_flush_has_reported_fail_no_stop(void)
{
    begin();
    REQUIRE_OK(troupe_sim_store_full(stage.sim, true));
    send_many();
    CHECK_ERR(flush(), TROUPE_ETIMEOUT);
    troupe_producer_close(&producer);
    CHECK_OK(troupe_node_stop(stage_node(GUEST), TROUPE_STOP_DEFAULT));
    end();
}

static troupe_err_t give_up(const troupe_entry_t *entry, void *context TRP_UNUSED)
{
    return troupe_entry_give_up(entry);
}

static void dead_letters_have_no_bound_of_their_own(void)
{
    begin();
    work_add((job_t){0}, 101000);
    work.options.batch_len = 1000;
    CHECK_ERR(troupe_consumer_run(stage_node(GUEST), &work.options, 5000, give_up, NULL), TROUPE_ETIMEOUT);
    CHECK_EQ_U64(topic_info().dead_letters, 101000);
    end();
}

static const check_case_t cases[] = {
    CHECK_CASE(an_equal_entry_is_a_duplicate_and_a_different_one_is_refused),
    CHECK_CASE(a_delayed_entry_is_checked_when_it_is_published),
    CHECK_CASE(equal_entries_for_one_time_run_once_although_published_hours_apart),
    CHECK_CASE(a_batch_that_is_sent_again_gets_the_same_receipts),
    CHECK_CASE(an_entry_of_the_outbox_whose_id_is_in_use_becomes_a_dead_letter),
    CHECK_CASE(a_large_import_can_be_repeated_for_an_hour),
    CHECK_CASE(a_closed_producer_finishes_its_queue_before_the_stop),
    CHECK_CASE(a_stop_waits_while_a_closed_producer_tries_again),
    CHECK_CASE(a_stop_fails_if_a_closed_producer_could_not_store_its_entries),
    CHECK_CASE(the_entries_of_an_actor_that_ends_without_their_receipts_are_logged),
    CHECK_CASE(entries_that_a_flush_has_reported_fail_no_stop),
    CHECK_CASE(dead_letters_have_no_bound_of_their_own),
};

CHECK_MAIN("simulator.entry_ids", cases)
