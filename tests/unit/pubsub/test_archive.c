/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The pure part of histories: the archive, cursors, and the bytes of notes. */

#include "pubsub/history/store.h"

#include "base/clock.h"
#include "pubsub/history/history_wire.h"
#include "support/check.h"
#include "support/document.h"

static trp_history_store_t archive;
static uint64_t removals;
static uint64_t now;
static const troupe_history_position_t none;

static void on_removed(void *context, trp_view_t topic)
{
    (void)context;
    (void)topic;
    removals++;
}

static void begin(uint64_t size_max, uint32_t histories_max)
{
    const trp_history_store_options_t options = {check_seed(), size_max, histories_max, on_removed,
                                                 NULL};
    trp_history_store_init(&archive, &options);
    removals = 0;
    now = 0;
}

static trp_history_t *history_of(uint8_t topic)
{
    trp_history_t *history = trp_history_store_find(&archive, trp_view_make(&topic, 1));
    if (history == NULL) {
        REQUIRE_OK(trp_history_store_add(&archive, trp_view_make(&topic, 1), &history));
    }
    return history;
}

/* The body is the position that it should get. */
static void append(uint8_t topic, troupe_history_retention_t retention, uint32_t age_ms)
{
    uint8_t packed[64];
    trp_history_t *history = history_of(topic);
    const troupe_history_position_t next = {history->head.epoch, history->head.seq + 1};
    const trp_history_entry_t entry = {.age_ms = age_ms,
                                       .body = trp_view_make(&next, sizeof(next))};
    size_t size = (size_t)(trp_history_entry_write(&entry, packed) - packed);
    const trp_history_note_t note = {.retention = retention, .entries = {packed, size}};
    trp_history_store_append(&archive, history, &note, now);
}

/* Reads up to the head. Returns how many entries were missed. */
static uint64_t catch_up(uint8_t topic, troupe_history_position_t *cursor)
{
    uint8_t packed[4096];
    trp_history_entry_t entry;
    trp_excerpt_t excerpt = trp_history_store_excerpt(&archive, history_of(topic), *cursor, 0, now);
    uint64_t missed = trp_cursor_missed(*cursor, excerpt.start);
    trp_view_t entries = trp_view_make(packed, excerpt.size);
    REQUIRE(excerpt.size <= sizeof(packed));
    trp_excerpt_write(&excerpt, now, packed);
    *cursor = excerpt.start;
    while (trp_history_entry_take(&entries, &entry)) {
        troupe_history_position_t position;
        memcpy(&position, entry.body.data, sizeof(position));
        REQUIRE(trp_cursor_is_next(*cursor, position) && !trp_cursor_has_seen(*cursor, position));
        *cursor = position;
    }
    CHECK(trp_cursor_has_seen(*cursor, history_of(topic)->head));
    return missed;
}

static void a_reader_gets_all_that_is_kept_and_is_told_of_the_rest(void)
{
    troupe_history_position_t cursors[6] = {{0, 0}};
    trp_random_t random;
    trp_random_seed(&random, check_fresh_seed());
    begin(1500, 5);
    for (uint64_t step = check_count(20000, 1000000); step > 0; step--) {
        uint8_t topic = (uint8_t)trp_random_below(&random, TRP_ARRAY_LEN(cursors));
        now += trp_random_below(&random, 3 * TRP_NS_PER_MS);
        if (trp_random_below(&random, 5) > 0) {
            append(topic, (troupe_history_retention_t){1 + 3u * topic, topic % 2 * 40u, 700}, 0);
            REQUIRE(history_of(topic)->len <= 1 + 3u * topic && history_of(topic)->size <= 700);
            REQUIRE(archive.size <= 1500 && archive.written.len <= 5);
            continue;
        }
        const troupe_history_position_t before = cursors[topic];
        uint64_t missed = catch_up(topic, &cursors[topic]);
        uint64_t gone = cursors[topic].seq - history_of(topic)->len;
        if (before.epoch == cursors[topic].epoch) {
            REQUIRE_EQ_U64(missed, gone > before.seq ? gone - before.seq : 0);
        } else {
            REQUIRE_EQ_U64(missed, before.epoch != 0 ? TROUPE_HISTORY_MISSED_UNKNOWN : 0);
        }
    }
    CHECK(archive.evicted > 0 && removals > 0);
    trp_history_store_fini(&archive);
}

static void entries_expire_by_the_age_that_they_came_with(void)
{
    const troupe_history_retention_t second = {10, 1000, 0};
    begin(10000, 1);
    append(0, second, 600);
    append(0, second, 0);
    const uint64_t starts[][2] = {{399, 0}, {400, 1}, {999, 1}, {1000, 2}};
    for (size_t i = 0; i < TRP_ARRAY_LEN(starts); i++) {
        now = starts[i][0] * TRP_NS_PER_MS;
        CHECK_EQ_U64(trp_history_store_excerpt(&archive, history_of(0), none, 9, now).start.seq,
                     starts[i][1]);
    }
    CHECK_EQ_U64(archive.size + archive.evicted, 0);
    trp_history_store_fini(&archive);
}

static void asking_for_many_names_evicts_nothing_that_was_appended(void)
{
    begin(10000, 2);
    append(0, (troupe_history_retention_t){0, 0, 1}, 0);
    for (uint8_t topic = 1; topic <= 50; topic++) {
        (void)history_of(topic);
    }
    CHECK_EQ_U64(removals, 48);
    CHECK_EQ_U64(history_of(0)->len, 1);
    trp_history_store_fini(&archive);
}

static void an_entry_without_memory_and_a_position_of_the_future_are_gaps(void)
{
    const troupe_history_retention_t ten = {10, 0, 0};
    begin(10000, 1);
    troupe_history_position_t cursor = history_of(0)->head;
    trp_memory_fail_once(1);
    for (int i = 0; i < 3; i++) {
        append(0, ten, 0);
    }
    CHECK_EQ_U64(trp_memory_fail_off(), 1);
    CHECK_EQ_U64(catch_up(0, &cursor), 2);
    CHECK_EQ_U64(archive.evicted, 2);
    cursor.seq++;
    CHECK_EQ_U64(catch_up(0, &cursor), TROUPE_HISTORY_MISSED_UNKNOWN);
    trp_history_store_fini(&archive);
}

static troupe_err_t add_one(void *user)
{
    trp_history_t *history = NULL;
    (void)user;
    begin(10000, 1);
    troupe_err_t err = trp_history_store_add(&archive, trp_view_from_string("news"), &history);
    trp_history_store_fini(&archive);
    return err;
}

static void a_history_without_memory_leaves_nothing(void)
{
    CHECK_ALLOCATIONS(add_one, NULL);
}

static void the_documented_note_is_read_whole_or_not_at_all(void)
{
    uint8_t example[128];
    uint8_t written[128];
    trp_history_note_t note;
    trp_history_entry_t entry;
    size_t size = document_example(TROUPE_SOURCE_DIR "/spec/pubsub.md", "entry", example, 128);
    REQUIRE_OK(trp_note_read(trp_view_make(example, size), &note));
    trp_note_write(&note, written);
    CHECK_EQ_BYTES(written, trp_note_size(&note), example, size);
    CHECK(note.position.seq == 42 && note.origin.node == 7);
    REQUIRE(trp_history_entry_take(&note.entries, &entry));
    CHECK(trp_view_equal_string(entry.type_name, "text"));
    CHECK(trp_view_equal_string(entry.body, "hello"));
    while (size-- > 0) {
        CHECK_ERR(trp_note_read(trp_view_make(example, size), &note), TROUPE_EPROTOCOL);
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(a_reader_gets_all_that_is_kept_and_is_told_of_the_rest),
    CHECK_CASE(entries_expire_by_the_age_that_they_came_with),
    CHECK_CASE(asking_for_many_names_evicts_nothing_that_was_appended),
    CHECK_CASE(an_entry_without_memory_and_a_position_of_the_future_are_gaps),
    CHECK_CASE(a_history_without_memory_leaves_nothing),
    CHECK_CASE(the_documented_note_is_read_whole_or_not_at_all),
};

CHECK_MAIN("pubsub.archive", cases)
