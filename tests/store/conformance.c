/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The cases that every engine must pass. */

#include "store/conformance.h"

#include <stdio.h>

#include "base/memory.h"
#include "base/text.h"

#define SHOWN_SIZE 512
#define IDS_LEN 16
#define KEYS_LEN 1024

/* ---- helpers --------------------------------------------------------------------------------- */

writer_t writer_open(troupe_store_t *store, uint64_t id)
{
    writer_t writer = {.store = store, .id = id, .turn = 1};
    if (!CHECK_OK(store->open(store, id, 10 * id, &writer.database))) {
        CHECK_FAIL("%s", store->problem);
    }
    REQUIRE(writer.database != 0);
    return writer;
}

troupe_err_t writer_commit(writer_t *writer, const troupe_store_row_t *rows, size_t len)
{
    const troupe_store_batch_t batch = {writer->id, writer->turn, rows, len};
    writer->store->problem[0] = '\0';
    troupe_err_t err = writer->store->commit(writer->store, &batch, &writer->found_turn);
    CHECK(err == TROUPE_OK || writer->store->problem[0] != '\0');
    writer->turn += err == TROUPE_OK;
    return err;
}

troupe_err_t try_open(troupe_store_t *store)
{
    uint64_t id = 0;
    return store->open(store, IDS_LEN - 1, 10 * (IDS_LEN - 1), &id);
}

static void show_row(void *context, size_t index TRP_UNUSED, const troupe_store_row_t *row)
{
    char *shown = context;
    char texts[3][64];
    const size_t size = strlen(shown);
    trp_text_format(shown + size, SHOWN_SIZE - size, "%s%s/%s#%" PRIu64 "=%s", size > 0 ? " " : "",
                    trp_text_escape(texts[0], sizeof(texts[0]), row->key.data, row->key.size),
                    trp_text_escape(texts[1], sizeof(texts[1]), row->name.data, row->name.size), row->seq,
                    trp_text_escape(texts[2], sizeof(texts[2]), row->body.data, row->body.size));
}

const char *show_page(troupe_store_t *store, troupe_store_query_t query)
{
    static char shown[SHOWN_SIZE];
    shown[0] = '\0';
    return store->read(store, &query, 1, show_row, shown) == TROUPE_OK ? shown : store->problem;
}

typedef struct sight {
    char items[2 * IDS_LEN][32]; /* Writers, then shards. */
    bool has_shard;
} sight_t;

static void see_writer(void *context, uint64_t id, uint64_t node, uint64_t turn)
{
    sight_t *sight = context;
    REQUIRE(id < IDS_LEN && node == 10 * id && !sight->has_shard);
    trp_text_format(sight->items[id], sizeof(sight->items[0]), " w%" PRIu64 "@%" PRIu64, id, turn);
}

static void see_shard(void *context, uint64_t id, uint64_t writer, uint64_t epoch)
{
    sight_t *sight = context;
    REQUIRE(id < IDS_LEN);
    sight->has_shard = true;
    trp_text_format(sight->items[IDS_LEN + id], sizeof(sight->items[0]), " s%" PRIu64 ":%" PRIu64 "#%" PRIu64, id,
                    writer, epoch);
}

const char *show_look(troupe_store_t *store, uint64_t first, uint64_t len)
{
    static char shown[SHOWN_SIZE];
    sight_t sight = {0};
    const troupe_store_visitor_t visitor = {see_writer, see_shard, &sight};
    if (store->look(store, first, len, &visitor) != TROUPE_OK) {
        return store->problem;
    }
    size_t size = 0;
    for (size_t i = 0; i < TRP_ARRAY_LEN(sight.items); i++) {
        size += trp_text_copy(shown + size, sizeof(shown) - size, sight.items[i]);
    }
    return size > 0 ? shown + 1 : "";
}

const char *read_fixture(const char *name)
{
    static char text[8192];
    trp_text_format(text, sizeof(text), "%s/tests/store/%s", TROUPE_SOURCE_DIR, name);
    FILE *file = fopen(text, "r");
    REQUIRE_NOT_NULL(file);
    text[fread(text, 1, sizeof(text) - 1, file)] = '\0';
    CHECK(feof(file));
    (void)fclose(file);
    return text;
}

/* The rows that a read must give, in order. Row i answers query i / rows_per_query. */
typedef struct expected {
    const troupe_store_row_t *rows;
    size_t len;
    size_t rows_per_query;
    size_t seen;
} expected_t;

static void expect_row(void *context, size_t index, const troupe_store_row_t *row)
{
    expected_t *expected = context;
    REQUIRE(expected->seen < expected->len);
    CHECK_EQ_U64(index, expected->seen / expected->rows_per_query);
    const troupe_store_row_t *want = &expected->rows[expected->seen++];
    CHECK_EQ_U64(row->op, 0);
    CHECK_EQ_U64(row->shard, want->shard);
    CHECK_EQ_U64(row->seq, want->seq);
    CHECK_EQ_U64(row->time_ms, want->time_ms);
    CHECK_EQ_U64(row->version, want->version);
    CHECK_EQ_BYTES(row->key.data, row->key.size, want->key.data, want->key.size);
    CHECK_EQ_BYTES(row->name.data, row->name.size, want->name.data, want->name.size);
    CHECK_EQ_BYTES(row->type.data, row->type.size, want->type.data, want->type.size);
    CHECK_EQ_BYTES(row->body.data, row->body.size, want->body.data, want->body.size);
}

static void check_page(troupe_store_t *store, troupe_store_query_t query, const troupe_store_row_t *rows, size_t len)
{
    expected_t expected = {rows, len, len, 0};
    CHECK_OK(store->read(store, &query, 1, expect_row, &expected));
    CHECK_EQ_U64(expected.seen, len);
}

/* The rows that the recorded dumps hold. */
static const troupe_store_row_t sample[] = {
    {TROUPE_STORE_APPEND, 5, {"k\0", 2}, {0}, 1, 1700000000000, {"Added", 5}, 3, {"\xff\x00", 2}},
    {TROUPE_STORE_PUT, 5, {"k\0", 2}, {0}, 1, 0, {"Cart", 4}, UINT64_MAX, {"state", 5}},
    {TROUPE_STORE_PUT, 5, {"k\0", 2}, {"timer", 5}, 2, 1800000000000, {0}, 0, {0}},
    {TROUPE_STORE_CLAIM, 5, {"cart", 4}, {0}, 0, 0, {0}, 0, {0}},
};

static void check_sample(troupe_store_t *store)
{
    check_page(store, QUERY(LOG, .shard = 5, .key = TEXT("k\0")), &sample[0], 1);
    check_page(store, QUERY(CELLS, .shard = 5, .key = TEXT("k\0")), &sample[1], 2);
    check_page(store, QUERY(DUE, .shard = 5), &sample[2], 1);
    CHECK_NOT_NULL(strstr(show_look(store, 0, IDS_LEN), "s5:1#1"));
}

void check_version_1(troupe_store_t *store)
{
    writer_t writer = writer_open(store, 2);
    CHECK_EQ_U64(writer.database, 4711);
    check_sample(store);
    CHECK_OK(store->end(store, 1, 2));
    CHECK_OK(writer_commit(&writer, ROWS(ROW(CLAIM, .shard = 5, .seq = 1), sample[1])));
    CHECK_STR(show_look(store, 0, IDS_LEN), "w2@2 s5:2#2");
    store->destroy(store);
}

/* ---- writers --------------------------------------------------------------------------------- */

void everything_outlives_a_restart(void)
{
    writer_t first = writer_open(engine_create_empty(), 1);
    CHECK_STR(show_look(first.store, 0, IDS_LEN), "w1@1");
    CHECK_OK(writer_commit(&first, sample, TRP_ARRAY_LEN(sample)));
    writer_t second = writer_open(engine_restart(first.store), 2);
    CHECK_EQ_U64(second.database, first.database);
    check_sample(second.store);
    second.store->destroy(second.store);
}

void the_fence_refuses_another_turn(void)
{
    writer_t writer = writer_open(engine_create_empty(), 1);
    CHECK_OK(writer_commit(&writer, NULL, 0));
    for (writer.turn = 1; writer.turn <= 3; writer.turn += 2) {
        CHECK_ERR(writer_commit(&writer, sample, TRP_ARRAY_LEN(sample)), TROUPE_EREFUSED);
        CHECK_EQ_U64(writer.found_turn, 2);
    }
    CHECK_STR(show_look(writer.store, 0, IDS_LEN), "w1@2");
    writer.turn = 2;
    CHECK_OK(writer_commit(&writer, sample, TRP_ARRAY_LEN(sample)));
    writer.turn = 2; /* A repeated batch is refused, and its append is no duplicate. */
    CHECK_ERR(writer_commit(&writer, sample, TRP_ARRAY_LEN(sample)), TROUPE_EREFUSED);
    CHECK_EQ_U64(writer.found_turn, 3);
    writer.store->destroy(writer.store);
}

void an_ended_writer_stores_nothing(void)
{
    troupe_store_t *store = engine_create_empty();
    writer_t writer = writer_open(store, 1);
    CHECK_OK(writer_commit(&writer, NULL, 0));
    CHECK_ERR(store->end(store, 1, 1), TROUPE_EREFUSED);
    CHECK_STR(show_look(store, 0, IDS_LEN), "w1@2");
    CHECK_OK(store->end(store, 1, 2));
    CHECK_OK(store->end(store, 1, 7));
    writer.found_turn = 9;
    CHECK_ERR(writer_commit(&writer, ROWS(ROW(APPEND, .seq = 1))), TROUPE_EREFUSED);
    CHECK_EQ_U64(writer.found_turn, 0);
    CHECK_STR(show_page(store, QUERY(LOG, 0)), "");
    store->destroy(store);
}

/* ---- changes --------------------------------------------------------------------------------- */

void a_duplicate_append_changes_nothing(void)
{
    troupe_store_t *store = engine_create_empty();
    writer_t writer = writer_open(store, 1);
    CHECK_OK(writer_commit(&writer, ROWS(ROW(APPEND, .seq = 1), ROW(PUT, .time_ms = 5))));
    CHECK_ERR(writer_commit(&writer, ROWS(ROW(TRIM, .seq = 1), ROW(PUT, .seq = 9), ROW(CLAIM, .shard = 5),
                                          ROW(APPEND, .seq = 1))),
              TROUPE_EBODY);
    CHECK_ERR(writer_commit(&writer, ROWS(ROW(APPEND, .seq = 2), ROW(APPEND, .seq = 2))), TROUPE_EBODY);
    CHECK_STR(show_page(store, QUERY(LOG, 0)), "/#1=");
    CHECK_STR(show_page(store, QUERY(CELLS, 0)), "/#0=");
    CHECK_STR(show_page(store, QUERY(DUE, 0)), "/#0=");
    CHECK_STR(show_look(store, 0, IDS_LEN), "w1@2");
    CHECK_OK(writer_commit(&writer, ROWS(ROW(APPEND, .seq = 2))));
    store->destroy(store);
}

void cells_are_replaced_and_deleted(void)
{
    troupe_store_t *store = engine_create_empty();
    writer_t writer = writer_open(store, 1);
    CHECK_OK(writer_commit(&writer, ROWS(ROW(PUT, .name = TEXT("a"), .body = TEXT("old")), ROW(PUT, .name = TEXT("b")),
                                         ROW(PUT, .key = TEXT("k"), .name = TEXT("b")),
                                         ROW(PUT, .shard = 1, .name = TEXT("b")))));
    const troupe_store_row_t replacement =
        ROW(PUT, .name = TEXT("a"), .seq = 2, .time_ms = 3, .type = TEXT("T"), .version = 4, .body = TEXT("new"));
    CHECK_OK(writer_commit(&writer,
                           ROWS(replacement, ROW(DELETE, .name = TEXT("b")), ROW(DELETE, .name = TEXT("missing")))));
    check_page(store, QUERY(CELLS, 0), &replacement, 1);
    CHECK_STR(show_page(store, QUERY(CELLS, .key = TEXT("k"))), "k/b#0=");
    CHECK_STR(show_page(store, QUERY(CELLS, .shard = 1)), "/b#0=");
    store->destroy(store);
}

void a_trim_includes_its_own_batch(void)
{
    troupe_store_t *store = engine_create_empty();
    writer_t writer = writer_open(store, 1);
    CHECK_OK(writer_commit(&writer, ROWS(ROW(APPEND, .seq = 1), ROW(APPEND, .shard = 1, .seq = 1),
                                         ROW(APPEND, .key = TEXT("k"), .seq = 1))));
    CHECK_OK(writer_commit(
        &writer, ROWS(ROW(TRIM, .seq = 2), ROW(TRIM, .seq = 1), ROW(APPEND, .seq = 2), ROW(APPEND, .seq = 3))));
    CHECK_STR(show_page(store, QUERY(LOG, 0)), "/#3=");
    CHECK_STR(show_page(store, QUERY(LOG, .key = TEXT("k"))), "k/#1=");
    CHECK_STR(show_page(store, QUERY(LOG, .shard = 1)), "/#1=");
    store->destroy(store);
}

void any_bytes_sort_as_memcmp_does(void)
{
    const troupe_text_t names[] = {TEXT(""),  TEXT("\0"),    TEXT("\0\0"), TEXT("'); --"), TEXT("10"),   TEXT("9"),
                                   TEXT("B"), TEXT("\\x00"), TEXT("a"),    TEXT("a "),     TEXT("\x80"), TEXT("\xff")};
    troupe_store_row_t rows[TRP_ARRAY_LEN(names)];
    writer_t writer = writer_open(engine_create_empty(), 1);
    for (size_t i = TRP_ARRAY_LEN(names); i-- > 0;) {
        rows[i] = ROW(PUT, .key = TEXT("{\"?$1%"), .name = names[i], .type = names[i]);
        CHECK_OK(writer_commit(&writer, &rows[i], 1));
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(names); i++) {
        check_page(writer.store, QUERY(CELLS, .key = rows[0].key, .name = names[i]), &rows[i],
                   TRP_ARRAY_LEN(names) - i);
    }
    writer.store->destroy(writer.store);
}

void the_largest_values_come_back(void)
{
    static char bytes[TROUPE_STORE_BODY_SIZE_MAX];
    for (uint64_t i = 0, state = 1; i < sizeof(bytes); i++) { /* They must not compress. */
        state = state * UINT64_C(6364136223846793005) + 1;
        bytes[i] = (char)(state >> 56);
    }
    const troupe_text_t key = {bytes, TROUPE_STORE_KEY_SIZE_MAX};
    troupe_store_row_t rows[3];
    for (size_t i = 0; i < TRP_ARRAY_LEN(rows); i++) {
        rows[i] = ROW(APPEND, .shard = INT64_MAX, .key = key, .seq = INT64_MAX - 1 + i % 2, .time_ms = INT64_MAX,
                      .type = key, .version = UINT64_MAX, .body = {bytes, sizeof(bytes)});
    }
    rows[2].op = TROUPE_STORE_PUT;
    rows[2].name = (troupe_text_t){bytes + key.size, key.size};
    writer_t writer = {.store = engine_create_empty(), .id = INT64_MAX, .turn = 1};
    CHECK_OK(writer.store->open(writer.store, writer.id, UINT64_MAX, &writer.database));
    CHECK_OK(writer_commit(&writer, rows, TRP_ARRAY_LEN(rows)));
    check_page(writer.store, QUERY(LOG, .shard = INT64_MAX, .key = key), rows, 2);
    check_page(writer.store, QUERY(CELLS, .shard = INT64_MAX, .key = key), &rows[2], 1);
    writer.store->destroy(writer.store);
}

void a_batch_without_memory_changes_nothing(void)
{
    writer_t writer = writer_open(engine_create_empty(), 1);
    troupe_err_t err = TROUPE_ENOMEM;
    for (uint64_t allocations = 0; err == TROUPE_ENOMEM; allocations++) {
        CHECK_STR(show_look(writer.store, 0, IDS_LEN), "w1@1");
        trp_memory_fail_once(allocations);
        err = writer_commit(&writer, sample, TRP_ARRAY_LEN(sample));
        (void)trp_memory_fail_off();
    }
    CHECK_OK(err);
    check_sample(writer.store);
    writer.store->destroy(writer.store);
}

/* ---- reads ----------------------------------------------------------------------------------- */

void pages_end_by_length_or_by_size(void)
{
    troupe_store_t *store = engine_create_empty();
    writer_t writer = writer_open(store, 1);
    for (uint64_t i = 1; i <= 4; i++) {
        const troupe_text_t name = {&"abcd"[i - 1], 1};
        CHECK_OK(writer_commit(
            &writer, ROWS(ROW(APPEND, .seq = 2 * i, .body = TEXT("xy")), ROW(PUT, .name = name, .body = TEXT("xy")))));
    }
    /* len_max, size_max, rows */
    const uint32_t cases[][3] = {{1, 99, 1}, {2, 99, 2}, {9, 1, 1}, {9, 2, 1}, {9, 3, 2}, {9, 4, 2}, {9, 99, 3}};
    const char *const logs[] = {"/#4=xy", "/#4=xy /#6=xy", "/#4=xy /#6=xy /#8=xy"};
    const char *const cells[] = {"/b#0=xy", "/b#0=xy /c#0=xy", "/b#0=xy /c#0=xy /d#0=xy"};
    for (size_t i = 0; i < TRP_ARRAY_LEN(cases); i++) {
        troupe_store_query_t query = {TROUPE_STORE_LOG, {.name = TEXT("b"), .seq = 3}, cases[i][0], cases[i][1]};
        CHECK_STR(show_page(store, query), logs[cases[i][2] - 1]);
        query.range = TROUPE_STORE_CELLS;
        CHECK_STR(show_page(store, query), cells[cases[i][2] - 1]);
    }
    CHECK_STR(show_page(store, QUERY(LOG, .seq = 8)), "/#8=xy");
    CHECK_STR(show_page(store, QUERY(LOG, .seq = 9)), "");
    store->destroy(store);
}

void due_cells_come_by_time(void)
{
    troupe_store_t *store = engine_create_empty();
    writer_t writer = writer_open(store, 1);
    const troupe_text_t a = TEXT("a");
    const troupe_text_t b = TEXT("b");
    CHECK_OK(
        writer_commit(&writer, ROWS(ROW(PUT, .key = a, .time_ms = 9, .body = TEXT("left out")), ROW(PUT, .key = b),
                                    ROW(PUT, .key = b, .name = a, .time_ms = 7), ROW(PUT, .shard = 1, .time_ms = 8),
                                    ROW(PUT, .key = b, .name = b, .time_ms = 7), ROW(APPEND, .time_ms = 8),
                                    ROW(PUT, .key = a, .name = b, .time_ms = 7))));
    CHECK_STR(show_page(store, QUERY(DUE, 0)), "a/b#0= b/a#0= b/b#0= a/#0=");
    CHECK_STR(show_page(store, QUERY(DUE, .time_ms = 7, .key = b, .name = b)), "b/b#0= a/#0=");
    CHECK_STR(show_page(store, (troupe_store_query_t){TROUPE_STORE_DUE, {0}, 2, 1}), "a/b#0= b/a#0=");
    CHECK_OK(writer_commit(&writer, ROWS(ROW(PUT, .key = a, .time_ms = 1), ROW(PUT, .key = b, .name = a),
                                         ROW(DELETE, .key = b, .name = b))));
    CHECK_STR(show_page(store, QUERY(DUE, 0)), "a/#0= a/b#0=");
    store->destroy(store);
}

void keys_come_once_by_shard_and_prefix(void)
{
    troupe_store_t *store = engine_create_empty();
    writer_t writer = writer_open(store, 1);
    const troupe_text_t ab = TEXT("ab");
    CHECK_OK(writer_commit(
        &writer,
        ROWS(ROW(PUT, .shard = 1), ROW(PUT, .shard = 1, .key = TEXT("a")), ROW(PUT, .shard = 1, .key = ab),
             ROW(PUT, .shard = 1, .key = ab, .name = ab), ROW(APPEND, .shard = 1, .key = ab, .seq = 1),
             ROW(APPEND, .shard = 1, .key = TEXT("b"), .seq = 1), ROW(APPEND, .shard = 1, .key = TEXT("b"), .seq = 2),
             ROW(APPEND, .shard = 3, .key = TEXT("abc"), .seq = 1), ROW(PUT, .shard = INT64_MAX, .key = TEXT("z")))));
    CHECK_STR(show_page(store, QUERY(KEYS, .seq = INT64_MAX)), "/#0= a/#0= ab/#0= b/#0= abc/#0= z/#0=");
    CHECK_STR(show_page(store, QUERY(KEYS, .shard = 1, .key = ab, .seq = 2)), "ab/#0= b/#0=");
    check_page(store, QUERY(KEYS, .name = ab, .seq = INT64_MAX),
               ROWS(ROW(PUT, .shard = 1, .key = ab), ROW(PUT, .shard = 3, .key = TEXT("abc"))));
    CHECK_STR(show_page(store, (troupe_store_query_t){TROUPE_STORE_KEYS, {.seq = 9}, 2, 1}), "/#0= a/#0=");
    store->destroy(store);
}

void the_rows_of_many_keys_come_by_shard_and_prefix(void)
{
    troupe_store_t *store = engine_create_empty();
    writer_t writer = writer_open(store, 1);
    const troupe_text_t a = TEXT("a");
    const troupe_text_t ab = TEXT("ab");
    const troupe_text_t high = TEXT("ab\xff\xff");
    CHECK_STR(show_page(store, QUERY(ALL_LOGS, .seq = 1023)), "");
    CHECK_OK(writer_commit(
        &writer,
        ROWS(ROW(PUT, .shard = 1, .key = ab, .name = a), ROW(PUT, .shard = 1, .key = ab, .body = ab),
             ROW(PUT, .shard = 1, .key = a, .body = a), ROW(PUT, .shard = 1, .key = TEXT("b")),
             ROW(PUT, .shard = 2, .key = TEXT("ac")), ROW(PUT, .shard = 4, .key = a), ROW(PUT, .shard = 4, .key = high),
             ROW(PUT, .shard = 5, .key = ab), ROW(APPEND, .shard = 1, .key = ab, .seq = 2),
             ROW(APPEND, .shard = 1, .key = ab, .seq = 1), ROW(APPEND, .shard = 3, .key = a, .seq = 7))));
    CHECK_STR(show_page(store, QUERY(ALL_CELLS, .seq = 2)), "a/#0=a ab/#0=ab ab/a#0= b/#0= ac/#0=");
    CHECK_STR(show_page(store, QUERY(ALL_CELLS, .shard = 1, .key = TEXT("b"), .seq = 2)), "b/#0= ac/#0=");
    check_page(store, QUERY(ALL_CELLS, .name = ab, .seq = 4),
               ROWS(ROW(PUT, .shard = 1, .key = ab, .body = ab), ROW(PUT, .shard = 1, .key = ab, .name = a),
                    ROW(PUT, .shard = 4, .key = high)));
    CHECK_STR(show_page(store, QUERY(ALL_LOGS, .seq = 1023)), "ab/#1= ab/#2= a/#7=");
    CHECK_STR(show_page(store, QUERY(ALL_LOGS, .name = ab, .seq = 1023)), "ab/#1= ab/#2=");
    CHECK_STR(show_page(store, (troupe_store_query_t){TROUPE_STORE_ALL_LOGS, {.seq = 9}, 1, 9}), "ab/#1=");
    CHECK_STR(show_page(store, (troupe_store_query_t){TROUPE_STORE_ALL_CELLS, {.seq = 9}, 9, 2}), "a/#0=a ab/#0=ab");
    store->destroy(store);
}

void many_queries_are_answered_in_order(void)
{
    static uint32_t keys[KEYS_LEN];
    static troupe_store_row_t rows[KEYS_LEN];
    static troupe_store_query_t queries[KEYS_LEN];
    for (uint32_t i = 0; i < KEYS_LEN; i++) {
        keys[i] = i * 2654435761u;
        const troupe_text_t key = {(const char *)&keys[i], sizeof(keys[i])};
        rows[i] = i % 3 == 0 ? ROW(PUT, .shard = i % 7, .key = key, .body = key)
                             : ROW(APPEND, .shard = i % 7, .key = key, .seq = i);
        queries[i] = i % 3 == 0 ? QUERY(CELLS, .shard = i % 7, .key = key) : QUERY(LOG, .shard = i % 7, .key = key);
    }
    troupe_store_t *store = engine_create_empty();
    writer_t writer = writer_open(store, 1);
    CHECK_OK(writer_commit(&writer, rows, KEYS_LEN));
    expected_t expected = {rows, KEYS_LEN, 1, 0};
    CHECK_OK(store->read(store, queries, 0, expect_row, &expected));
    CHECK_OK(store->read(store, queries, KEYS_LEN, expect_row, &expected));
    CHECK_EQ_U64(expected.seen, KEYS_LEN);
    store->destroy(store);
}

void a_bounded_read_answers_the_first_queries(void)
{
    const troupe_store_row_t rows[] = {ROW(PUT, .key = TEXT("a"), .body = TEXT("0123456789")),
                                       ROW(APPEND, .key = TEXT("b"), .body = TEXT("0123456789")),
                                       ROW(PUT, .key = TEXT("c"))};
    const troupe_store_query_t queries[] = {QUERY(CELLS, .key = TEXT("a")), QUERY(LOG, .key = TEXT("b")),
                                            QUERY(CELLS, .key = TEXT("c"))};
    troupe_store_t *store = engine_create_empty();
    writer_t writer = writer_open(store, 1);
    CHECK_OK(writer_commit(&writer, rows, 3));
    for (size_t size = 5; size <= 50 && store->read_some != NULL; size *= 10) {
        expected_t expected = {rows, 3, 1, 0};
        size_t len = 3;
        CHECK_OK(store->read_some(store, queries, &len, size, expect_row, &expected));
        CHECK_EQ_U64(len, size == 5 ? 1 : 3);
        CHECK_EQ_U64(expected.seen, len);
    }
    store->destroy(store);
}

/* ---- shards ---------------------------------------------------------------------------------- */

void a_claim_needs_a_free_shard_and_its_epoch(void)
{
    troupe_store_t *store = engine_create_empty();
    writer_t writer = writer_open(store, 1);
    CHECK_OK(writer_commit(&writer, ROWS(ROW(CLAIM, .shard = 4, .seq = 1), ROW(CLAIM, .shard = 5),
                                         ROW(CLAIM, .shard = 6), ROW(FREE, .shard = 7))));
    CHECK_STR(show_look(store, 0, IDS_LEN), "w1@2 s5:1#1 s6:1#1");
    CHECK_OK(writer_commit(&writer, ROWS(ROW(CLAIM, .shard = 5, .seq = 1), ROW(FREE, .shard = 6))));
    CHECK_OK(writer_commit(&writer, ROWS(ROW(CLAIM, .shard = 6))));
    CHECK_STR(show_look(store, 0, IDS_LEN), "w1@4 s5:1#1 s6:0#1");
    CHECK_OK(store->end(store, 1, 4));
    writer = writer_open(store, 2);
    CHECK_OK(writer_commit(&writer, ROWS(ROW(FREE, .shard = 5), ROW(CLAIM, .shard = 6, .seq = 1))));
    CHECK_STR(show_look(store, 0, IDS_LEN), "w2@2 s5:1#1 s6:2#2");
    CHECK_OK(writer_commit(&writer, ROWS(ROW(CLAIM, .shard = 5, .seq = 1))));
    CHECK_STR(show_look(store, 0, IDS_LEN), "w2@3 s5:2#2 s6:2#2");
    store->destroy(store);
}

void a_claim_raises_the_epoch_to_its_time(void)
{
    troupe_store_t *store = engine_create_empty();
    writer_t writer = writer_open(store, 1);
    CHECK_OK(
        writer_commit(&writer, ROWS(ROW(CLAIM, .shard = 5, .time_ms = 70), ROW(CLAIM, .shard = 6, .time_ms = 80))));
    CHECK_OK(writer_commit(&writer, ROWS(ROW(FREE, .shard = 5))));
    CHECK_OK(writer_commit(&writer, ROWS(ROW(CLAIM, .shard = 5, .seq = 70, .time_ms = 60))));
    CHECK_STR(show_look(store, 0, IDS_LEN), "w1@4 s5:1#71 s6:1#80");
    store->destroy(store);
}

void a_shard_has_one_owner_among_writers(void)
{
    troupe_store_t *store = engine_create_empty();
    writer_t first = writer_open(store, 1);
    writer_t second = writer_open(store, 2);
    CHECK_OK(writer_commit(&first, ROWS(ROW(CLAIM, .shard = 5))));
    CHECK_OK(writer_commit(&second, ROWS(ROW(CLAIM, .shard = 5), ROW(CLAIM, .shard = 6))));
    CHECK_OK(writer_commit(&second, ROWS(ROW(CLAIM, .shard = 5, .seq = 1))));
    CHECK_OK(writer_commit(&second, ROWS(ROW(FREE, .shard = 5))));
    CHECK_STR(show_look(store, 0, IDS_LEN), "w1@2 w2@4 s5:1#1 s6:2#1");
    CHECK_OK(store->end(store, 1, 2));
    CHECK_OK(writer_commit(&second, ROWS(ROW(CLAIM, .shard = 5, .seq = 1))));
    CHECK_STR(show_look(store, 0, IDS_LEN), "w2@5 s5:2#2 s6:2#1");
    store->destroy(store);
}

void a_swap_needs_the_present_seq(void)
{
    troupe_store_t *store = engine_create_empty();
    const troupe_store_row_t first = ROW(PUT, .key = TEXT("k"), .seq = 5, .body = TEXT("a"));
    const troupe_store_row_t second = ROW(PUT, .key = TEXT("k"), .seq = 3, .body = TEXT("b"));
    (void)writer_open(store, 1);
    CHECK_ERR(store->swap(store, &second, 5), TROUPE_EREFUSED);
    CHECK_OK(store->swap(store, &first, 0));
    CHECK_ERR(store->swap(store, &second, 0), TROUPE_EREFUSED);
    CHECK_ERR(store->swap(store, &second, 4), TROUPE_EREFUSED);
    CHECK_STR(show_page(store, QUERY(CELLS, .key = TEXT("k"))), "k/#5=a");
    CHECK_OK(store->swap(store, &second, 5));
    CHECK_STR(show_page(store, QUERY(CELLS, .key = TEXT("k"))), "k/#3=b");
    store->destroy(store);
}

void look_keeps_to_its_range(void)
{
    troupe_store_t *store = engine_create_empty();
    writer_t writer = writer_open(store, 1);
    CHECK_OK(writer_commit(&writer, ROWS(ROW(CLAIM, .shard = 0), ROW(CLAIM, .shard = 1), ROW(CLAIM, .shard = 2))));
    CHECK_STR(show_look(store, 0, 0), "w1@2");
    CHECK_STR(show_look(store, 1, 1), "w1@2 s1:1#1");
    CHECK_STR(show_look(store, 2, INT64_MAX), "w1@2 s2:1#1");
    CHECK_STR(show_look(store, INT64_MAX - 1023, 1024), "w1@2");
    store->destroy(store);
}
