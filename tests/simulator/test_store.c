/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The test kit's store: what each fault does to a node's calls. */

#include <troupe/testkit.h>

#include "support/check.h"

#define WRITER 7

static troupe_sim_t *sim;
static troupe_store_create_fn create;
static void (*scene)(troupe_store_t *store);

static void configure(uint32_t index TRP_UNUSED, troupe_node_options_t *options, void *user TRP_UNUSED)
{
    create = options->store_create;
    /* The node's own writer would meet the faults that are meant for the scene. */
    options->store_url = NULL;
    options->store_create = NULL;
}

static troupe_err_t on_start(uint32_t index TRP_UNUSED, troupe_node_t *node TRP_UNUSED, void *user TRP_UNUSED)
{
    troupe_store_t *store = NULL;
    uint64_t id = 0;
    CHECK_OK(create("", &store));
    CHECK_OK(store->open(store, WRITER, 1, &id));
    scene(store);
    store->destroy(store);
    return TROUPE_OK;
}

/* Runs the scene in a simulated process, with several seeds. */
static void play(void (*run)(troupe_store_t *store))
{
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    options.has_store = true;
    options.configure = configure;
    options.on_start = on_start;
    scene = run;
    for (; options.seed < 10; options.seed++) {
        REQUIRE_OK(troupe_sim_create(&options, &sim));
        CHECK_OK(troupe_sim_start_all(sim));
        troupe_sim_destroy(&sim);
    }
}

/* Appends the row with the number `turn`. */
static troupe_err_t append(troupe_store_t *store, uint64_t turn)
{
    const troupe_store_row_t row = {.op = TROUPE_STORE_APPEND, .seq = turn, .body = {"tea", 3}};
    return store->commit(store, &(troupe_store_batch_t){WRITER, turn, &row, 1}, &turn);
}

static void count_row(void *context, size_t index TRP_UNUSED, const troupe_store_row_t *row)
{
    CHECK_EQ_BYTES(row->body.data, row->body.size, "tea", 3);
    *(size_t *)context += 1;
}

static size_t count_rows(troupe_store_t *store)
{
    const troupe_store_query_t query = {.range = TROUPE_STORE_LOG, .len_max = 9, .size_max = 99};
    size_t len = 0;
    CHECK_OK(store->read(store, &query, 1, count_row, &len));
    return len;
}

static void lose_an_answer(troupe_store_t *store)
{
    CHECK_OK(troupe_sim_store_lose_answers(sim, 0, 1));
    CHECK_ERR(append(store, 1), TROUPE_EUNREACHABLE);
    CHECK_ERR(append(store, 1), TROUPE_EREFUSED);
    CHECK_OK(append(store, 2));
    CHECK_EQ_U64(count_rows(store), 2);
}

static void a_batch_whose_answer_is_lost_has_landed(void)
{
    play(lose_an_answer);
}

static void go_through_an_outage(troupe_store_t *store)
{
    CHECK_OK(troupe_sim_store_outage(sim, TROUPE_SIM_ALL, true));
    CHECK_ERR(append(store, 1), TROUPE_EUNREACHABLE);
    CHECK_EQ_U64(count_rows(troupe_sim_store(sim)), 0);
    CHECK_OK(troupe_sim_store_outage(sim, 0, false));
    CHECK_OK(append(store, 1));
}

static void nothing_lands_in_an_outage(void)
{
    play(go_through_an_outage);
}

static void time_out(troupe_store_t *store)
{
    const uint64_t start_ms = troupe_sim_now_ms(sim);
    CHECK_OK(troupe_sim_store_delay(sim, 0, 20000));
    CHECK_ERR(append(store, 1), TROUPE_EUNREACHABLE);
    CHECK_EQ_U64(troupe_sim_now_ms(sim) - start_ms, 3000);
    troupe_sim_sleep(sim, 18000);
    CHECK_EQ_U64(count_rows(troupe_sim_store(sim)), 1);
    CHECK_ERR(append(store, 2), TROUPE_EUNREACHABLE); /* It is under way at the end. */
}

static void a_batch_that_timed_out_lands_later(void)
{
    play(time_out);
}

static void roll_back(troupe_store_t *store)
{
    CHECK_OK(append(store, 1));
    CHECK_OK(append(store, 2));
    CHECK_OK(troupe_sim_store_roll_back(sim));
    CHECK_EQ_U64(count_rows(store), 1);
    CHECK_ERR(append(store, 3), TROUPE_EREFUSED);
    CHECK_OK(append(store, 2));
}

static void a_roll_back_forgets_the_last_batch(void)
{
    play(roll_back);
}

static void without_a_store_its_faults_are_refused(void)
{
    REQUIRE_OK(troupe_sim_create(NULL, &sim));
    CHECK_NULL(troupe_sim_store(sim));
    CHECK_ERR(troupe_sim_store_outage(sim, 0, true), TROUPE_EINVAL);
    CHECK_ERR(troupe_sim_store_roll_back(sim), TROUPE_EINVAL);
    troupe_sim_destroy(&sim);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_batch_whose_answer_is_lost_has_landed), CHECK_CASE(nothing_lands_in_an_outage),
    CHECK_CASE(a_batch_that_timed_out_lands_later),      CHECK_CASE(a_roll_back_forgets_the_last_batch),
    CHECK_CASE(without_a_store_its_faults_are_refused),
};

CHECK_MAIN("simulator.store", cases)
