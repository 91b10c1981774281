/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The conformance suite: what <troupe/store.h> promises, for any engine. A test program defines the two functions
 * below, and lists CONFORMANCE_CASES among its cases. */

#ifndef TROUPE_STORE_CONFORMANCE_H
#define TROUPE_STORE_CONFORMANCE_H

#include <troupe/store.h>

#include "support/check.h"

/* Returns an engine for a new, empty database. */
troupe_store_t *engine_create_empty(void);
/* Destroys the engine, and returns another for the same database. */
troupe_store_t *engine_restart(troupe_store_t *store);

#define TEXT(literal) ((troupe_text_t){literal, sizeof(literal) - 1})
#define ROW(op_, ...) ((troupe_store_row_t){.op = TROUPE_STORE_##op_, __VA_ARGS__})
#define ROWS(...) (const troupe_store_row_t[]){__VA_ARGS__}, TRP_ARRAY_LEN(((const troupe_store_row_t[]){__VA_ARGS__}))
#define QUERY(range_, ...) ((troupe_store_query_t){TROUPE_STORE_##range_, {__VA_ARGS__}, UINT32_MAX, UINT32_MAX})

typedef struct writer {
    troupe_store_t *store;
    uint64_t id;
    uint64_t turn;
    uint64_t database;   /* The id that `open` gave. */
    uint64_t found_turn; /* The turn that the last refusal gave. */
} writer_t;

/* Must succeed. The writer's node is 10 times its id. */
writer_t writer_open(troupe_store_t *store, uint64_t id);
/* Raises the turn on success. */
troupe_err_t writer_commit(writer_t *writer, const troupe_store_row_t *rows, size_t len);

/* Opens a writer that no test uses otherwise, and returns the result. */
troupe_err_t try_open(troupe_store_t *store);

/* The rows as "key/name#seq=body ...". Valid until the next call. */
const char *show_page(troupe_store_t *store, troupe_store_query_t query);
/* The writers as "w1@turn ...", then the shards as "s5:writer#epoch ...", each by id. Ids are below 16. */
const char *show_look(troupe_store_t *store, uint64_t first, uint64_t len);

/* Checks the database that the recorded dump of schema version 1 gives. */
void check_version_1(troupe_store_t *store);
/* The text of a file in tests/store. Valid until the next call. */
const char *read_fixture(const char *name);

#define CONFORMANCE_LIST(X)                                                                                            \
    X(everything_outlives_a_restart)                                                                                   \
    X(the_fence_refuses_another_turn)                                                                                  \
    X(an_ended_writer_stores_nothing)                                                                                  \
    X(a_duplicate_append_changes_nothing)                                                                              \
    X(cells_are_replaced_and_deleted)                                                                                  \
    X(a_trim_includes_its_own_batch)                                                                                   \
    X(any_bytes_sort_as_memcmp_does)                                                                                   \
    X(the_largest_values_come_back)                                                                                    \
    X(pages_end_by_length_or_by_size)                                                                                  \
    X(due_cells_come_by_time)                                                                                          \
    X(a_claim_needs_a_free_shard_and_its_epoch)                                                                        \
    X(a_claim_raises_the_epoch_to_its_time)                                                                            \
    X(the_rows_of_many_keys_come_by_shard_and_prefix)                                                                  \
    X(keys_come_once_by_shard_and_prefix)                                                                              \
    X(look_keeps_to_its_range)                                                                                         \
    X(a_bounded_read_answers_the_first_queries)                                                                        \
    X(many_queries_are_answered_in_order)                                                                              \
    X(retention_removes_the_rows_of_a_long_topic)                                                                      \
    X(a_batch_without_memory_changes_nothing)

#define CONFORMANCE_DECLARE(name) void name(void);
CONFORMANCE_LIST(CONFORMANCE_DECLARE)
#define CONFORMANCE_CASE(name) CHECK_CASE(name),
#define CONFORMANCE_CASES CONFORMANCE_LIST(CONFORMANCE_CASE)

/* Only for an engine whose `open` leaves the earlier writers. */
void a_shard_has_one_owner_among_writers(void);
void a_swap_needs_the_present_seq(void);

#endif
