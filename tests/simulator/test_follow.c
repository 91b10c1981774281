/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Following a durable topic. */

#include <troupe/durable.h>
#include <troupe/inbox.h>

#include "simulator/topic.h"

static troupe_inbox_t *inbox;
static troupe_caught_up_t marker;
static uint32_t markers;
static uint32_t len_at_marker;

static void follow(troupe_node_t *node, uint64_t last, uint64_t first_seq)
{
    troupe_inbox_close(&inbox);
    memset(&seen, 0, sizeof(seen));
    markers = 0;
    REQUIRE_OK(troupe_inbox_open(node, NULL, &inbox));
    REQUIRE_OK(troupe_inbox_durable_follow(
        inbox, TROUPE_WITH(follow, .topic = TOPIC, .last = last, .first_seq = first_seq), NULL));
}

static void take(troupe_node_t *node, const troupe_message_t *message)
{
    if (troupe_caught_up_read(node, message, &marker)) {
        CHECK_EQ_STR(marker.topic.data, TOPIC);
        markers++;
        len_at_marker = seen.len;
    }
    CHECK_OK(troupe_follower_receive(node, message, note, &seen));
}

/* Reads until nothing has come for that long. */
static void read_all(troupe_node_t *node, uint32_t quiet_ms)
{
    troupe_letter_t *letter = NULL;
    while (troupe_inbox_receive(inbox, quiet_ms, &letter) == TROUPE_OK) {
        take(node, troupe_letter_message(letter));
        troupe_letter_free(&letter);
    }
}

static void end(void)
{
    troupe_inbox_close(&inbox);
    troupe_sim_destroy(&sim);
}

static void it_gets_the_last_entries_a_marker_and_each_new_one(void)
{
    troupe_node_t *node = begin(check_seed());
    follow(node, 1, 0);
    read_all(node, 5000);
    CHECK(seen.len == 0 && markers == 1 && marker.seq == 0);
    publish(node, 1, 3000);
    read_all(node, 1000);
    check_run(&seen, 1, 3000);
    for (uint64_t last = 0; last <= 4000; last = last * 50 + 1) {
        follow(node, last, 0);
        read_all(node, 1000);
        check_run(&seen, 3001 - last, 3000);
        CHECK(markers == 1 && len_at_marker == last && marker.seq == 3000 && marker.missed == 0);
    }
    follow(node, UINT64_MAX, 0);
    publish(node, 3001, 3002);
    read_all(node, 1000);
    check_run(&seen, 1, 3002);
    CHECK(markers == 1 && len_at_marker == marker.seq);
    end();
}

static void it_begins_after_a_saved_number_and_reports_what_has_expired(void)
{
    troupe_node_t *node = begin(check_seed());
    publish(node, 1, 10);
    follow(node, 1, 8);
    read_all(node, 1000);
    check_run(&seen, 8, 10);
    REQUIRE_OK(troupe_durable_purge(node, TOPIC, 6, PATIENCE_MS));
    follow(node, 0, 3);
    read_all(node, 1000);
    check_run(&seen, 7, 10);
    CHECK(seen.missed == 4 && marker.missed == 0);
    follow(node, 8, 0);
    read_all(node, 1000);
    CHECK(seen.len == 4 && seen.missed == 0);
    REQUIRE_OK(troupe_durable_purge(node, TOPIC, 10, PATIENCE_MS));
    follow(node, 0, 8);
    read_all(node, 1000);
    CHECK(seen.len == 0 && markers == 1 && marker.seq == 10 && marker.missed == 3);
    publish(node, 11, 11);
    read_all(node, 1000);
    CHECK(seen.len == 1 && seen.missed == 0);
    end();
}

static troupe_err_t check_extras(const troupe_entry_t *entry, void *context TRP_UNUSED)
{
    troupe_text_t value;
    CHECK_EQ_STR(troupe_entry_topic(entry), TOPIC);
    CHECK(troupe_text_equal(troupe_entry_id(entry), troupe_text_from("first")));
    CHECK(troupe_entry_header(entry, "by", &value) && troupe_text_equal(value, troupe_text_from("ann")));
    CHECK(entry->seq == 1 && entry->message.size == (size_t)TROUPE_DURABLE_BODY_SIZE_MAX);
    return TROUPE_EEND;
}

static void the_largest_entry_comes_with_its_id_and_headers(void)
{
    static const uint8_t body[TROUPE_DURABLE_BODY_SIZE_MAX];
    const troupe_header_t header = {TROUPE_TEXT("by"), TROUPE_TEXT("ann")};
    troupe_node_t *node = begin(check_seed());
    troupe_producer_t *producer = NULL;
    troupe_letter_t *letter = NULL;
    REQUIRE_OK(troupe_producer_open(node, TOPIC, 0, &producer));
    REQUIRE_OK(troupe_producer_send_with(
        producer, TROUPE_WITH(entry, .id = TROUPE_TEXT("first"), .headers = &header, .headers_len = 1),
        TROUPE_TYPE_BLOB, body, sizeof(body), PATIENCE_MS));
    REQUIRE_OK(troupe_producer_flush(producer, PATIENCE_MS, NULL));
    troupe_producer_close(&producer);
    follow(node, 1, 0);
    REQUIRE_OK(troupe_inbox_receive(inbox, PATIENCE_MS, &letter));
    CHECK_ERR(troupe_follower_receive(node, troupe_letter_message(letter), check_extras, NULL), TROUPE_EEND);
    troupe_letter_free(&letter);
    end();
}

static troupe_err_t reader_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return troupe_durable_follow(self, TROUPE_WITH(follow, .topic = TOPIC, .last = 1), NULL);
}

static troupe_err_t reader_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    take(troupe_actor_node(self), message);
    return TROUPE_OK;
}

static void an_actor_follows_through_a_move_a_crash_and_an_outage(void)
{
    static const troupe_behavior_t reader = {.size = sizeof(reader), .init = reader_init, .receive = reader_receive};
    troupe_node_t *node = begin(check_seed());
    markers = 0;
    publish(node, 1, 2);
    REQUIRE_OK(troupe_node_spawn(node, &reader, NULL, NULL));
    troupe_sim_sleep(sim, 1000);
    for (uint64_t round = 0; round < 3; round++) {
        const uint32_t owner = find_owner();
        if (round == 2) {
            REQUIRE_OK(troupe_sim_store_outage(sim, owner, true));
            troupe_sim_sleep(sim, 40000);
            REQUIRE_OK(troupe_sim_store_outage(sim, owner, false));
        } else {
            REQUIRE_OK((round == 0 ? troupe_sim_stop : troupe_sim_crash)(sim, owner));
        }
        publish(node, 3 + round, 3 + round);
        troupe_sim_sleep(sim, round == 0 ? 500 : 10000);
        check_run(&seen, 2, 3 + round);
        while (round < 2 && troupe_sim_start(sim, owner) == TROUPE_EBUSY) {
            troupe_sim_sleep(sim, 100);
        }
        troupe_sim_sleep(sim, 10000);
    }
    CHECK_EQ_U64(markers, 1);
    end();
}

/* A read of the store would take ten times as long as the wait for the entry. */
static void it_gets_new_entries_and_waits_without_reading_the_log(void)
{
    troupe_node_t *node = begin(check_seed());
    publish(node, 1, 1);
    follow(node, 1, 0);
    read_all(node, 1000);
    REQUIRE_OK(troupe_sim_store_delay(sim, find_owner(), 200));
    for (uint64_t seq = 2; seq < 6; seq++) {
        read_all(node, 300000);
        publish(node, seq, seq);
        read_all(node, 20);
        check_run(&seen, 1, seq);
    }
    end();
}

static void after_a_restore_it_gets_the_value_that_the_database_has(void)
{
    for (uint64_t last = 2; last <= 6; last++) {
        troupe_node_t *node = begin(check_seed());
        publish(node, 1, 2);
        REQUIRE_OK(troupe_sim_store_backup(sim));
        publish(node, 3, 3);
        follow(node, 1, 0);
        read_all(node, 1000);
        REQUIRE_OK(troupe_sim_pause(sim, CLIENT, true));
        REQUIRE_OK(troupe_sim_store_restore(sim));
        REQUIRE_OK(troupe_sim_pause(sim, CLIENT, false));
        troupe_sim_sleep(sim, 10000);
        REQUIRE_OK(troupe_sim_pause(sim, CLIENT, true));
        REQUIRE_OK(troupe_store_resume(troupe_sim_node(sim, 0)));
        if (last == 6) { /* With another follower, the topic keeps its new entries in memory. */
            troupe_inbox_t *other = NULL;
            REQUIRE_OK(troupe_inbox_open(troupe_sim_node(sim, 0), NULL, &other));
            REQUIRE_OK(troupe_inbox_durable_follow(other, TROUPE_WITH(follow, .topic = TOPIC), NULL));
            troupe_letter_t *letter = NULL;
            REQUIRE_OK(troupe_inbox_receive(other, 5000, &letter));
            troupe_letter_free(&letter);
            troupe_inbox_close(&other);
        }
        if (last > 2) {
            publish(troupe_sim_node(sim, 0), 3, last);
        }
        REQUIRE_OK(troupe_sim_pause(sim, CLIENT, false));
        read_all(node, 30000);
        CHECK_EQ_U64(seen.len, 2);
        CHECK(seen.last.seq == last && markers == 1);
        end();
    }
}

static uint64_t bytes_sent_in(uint32_t time_ms)
{
    troupe_sim_stats_t before = {};
    troupe_sim_stats_t after = {};
    REQUIRE_OK(troupe_sim_stats(sim, &before));
    troupe_sim_sleep(sim, time_ms);
    REQUIRE_OK(troupe_sim_stats(sim, &after));
    return after.bytes_sent - before.bytes_sent;
}

static void it_keeps_its_page_while_its_parent_is_slow(void)
{
    troupe_node_t *node = begin(check_seed());
    publish(node, 1, 3000);
    troupe_sim_sleep(sim, 1000);
    const uint64_t idle_size = bytes_sent_in(2000);

    /* Nobody reads the inbox. A follower that asked for its page again and again would keep the link busy. */
    follow(node, UINT64_MAX, 0);
    troupe_sim_sleep(sim, 1000);
    CHECK_LE_U64(bytes_sent_in(2000), 4 * idle_size);

    read_all(node, 1000);
    check_run(&seen, 1, 3000);
    end();
}

static void wrong_options_are_refused(void)
{
    troupe_node_t *node = begin(check_seed());
    follow(node, 0, 0);
    CHECK_ERR(troupe_inbox_durable_follow(inbox, NULL, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_inbox_durable_follow(inbox, TROUPE_WITH(follow, .topic = ""), NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_inbox_durable_follow(inbox, TROUPE_WITH(follow, .topic = TOPIC, .first_seq = UINT64_MAX), NULL),
              TROUPE_EINVAL);
    CHECK_ERR(troupe_follower_receive(node, NULL, note, NULL), TROUPE_EINVAL);
    end();
}

static const check_case_t cases[] = {
    CHECK_CASE(it_gets_the_last_entries_a_marker_and_each_new_one),
    CHECK_CASE(it_begins_after_a_saved_number_and_reports_what_has_expired),
    CHECK_CASE(the_largest_entry_comes_with_its_id_and_headers),
    CHECK_CASE(an_actor_follows_through_a_move_a_crash_and_an_outage),
    CHECK_CASE(it_gets_new_entries_and_waits_without_reading_the_log),
    CHECK_CASE(after_a_restore_it_gets_the_value_that_the_database_has),
    CHECK_CASE(it_keeps_its_page_while_its_parent_is_slow),
    CHECK_CASE(wrong_options_are_refused),
};

CHECK_MAIN("simulator.follow", cases)
