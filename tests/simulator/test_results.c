/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The results of jobs: values, errors and states, through crashes, and until they expire. */

#include <troupe/durable.h>
#include <troupe/store.h>
#include <troupe/timer.h>

#include "simulator/workers.h"
#include "store/rows.h"

static const troupe_consumer_options_t with_results = {.results = true};
static size_t value_size; /* 0: the value is a text with the entry's number. */

static troupe_err_t handle(const troupe_entry_t *entry, void *context)
{
    char text[32];
    const int size = snprintf(text, sizeof(text), "value %u", (unsigned)entry->seq);
    /* A refused value must fail the job even if the handler succeeds. */
    (void)!(value_size == 0 ? troupe_entry_set_result(entry, TROUPE_TYPE_TEXT, text, (size_t)size)
                            : troupe_entry_set_result(entry, TROUPE_TYPE_BULK, zeros, value_size));
    return work_handle(entry, context);
}

static void run(troupe_node_t *node, void *user TRP_UNUSED)
{
    while (troupe_consumer_run(node, &work.options, PATIENCE_MS, handle, NULL) == TROUPE_ETIMEOUT && !stage.is_over) {
    }
}

static void begin(troupe_consumer_options_t options)
{
    value_size = 0;
    work_begin(options);
}

static void start_workers(uint32_t len)
{
    for (uint32_t i = 0; i < len; i++) {
        REQUIRE_OK(troupe_sim_thread(stage.sim, GUEST, run, NULL));
    }
}

#define SHOWN_SIZE 128u

static void show(const troupe_job_result_t *result, void *text)
{
    const troupe_text_t rest = result->value != NULL ? result->value->bytes : result->error;
    (void)snprintf(text, SHOWN_SIZE, "%s:%.*s", troupe_job_state_name(result->state), (int)rest.size, rest.data);
}

static const char *result_of(uint64_t seq, uint32_t timeout_ms)
{
    static char text[SHOWN_SIZE];
    text[0] = '\0';
    const troupe_err_t err =
        troupe_job_wait(stage_node(OTHER_GUEST), &(troupe_job_t){TOPIC, "work", seq}, timeout_ms, show, text);
    CHECK((err == TROUPE_OK) == (strncmp(text, "done", 4) == 0));
    return text;
}

static void count_row(void *len, size_t index TRP_UNUSED, const troupe_store_row_t *row TRP_UNUSED)
{
    ++*(uint64_t *)len;
}

static uint64_t stored_len(void)
{
    const troupe_store_query_t query = {
        TROUPE_STORE_CELLS, {.shard = TRP_STORE_RESULTS_SHARD, .key = TROUPE_TEXT(TOPIC)}, UINT32_MAX, UINT32_MAX};
    uint64_t len = 0;
    REQUIRE_OK(troupe_sim_store(stage.sim)->read(troupe_sim_store(stage.sim), &query, 1, count_row, &len));
    return len;
}

static void a_job_gives_its_state_and_then_its_value_or_error(void)
{
    begin((troupe_consumer_options_t){.results = true, .tries_max = 2, .backoff_ms = 5000});
    work_add((job_t){.ms = 3000}, 1);
    work_add((job_t){.end = JOB_FAILS_WITH_TEXT}, 1);
    CHECK_EQ_STR(result_of(1, 0), "no_consumer:");
    CHECK_EQ_STR(result_of(3, 1000), "unknown:");
    start_workers(1);
    CHECK_EQ_STR(result_of(1, 1000), "running:");
    CHECK_EQ_STR(result_of(2, 0), "waiting:");
    CHECK_EQ_STR(result_of(1, PATIENCE_MS), "done:value 1");
    CHECK_LE_U64(work_now_ms(), work.end_ms[1] + 200);
    CHECK_EQ_STR(result_of(2, 1000), "retrying:no price");
    CHECK_EQ_STR(result_of(2, PATIENCE_MS), "dead:no price");
    work_restart_server(true);
    CHECK_EQ_STR(result_of(1, PATIENCE_MS), "done:value 1");
    CHECK_EQ_STR(result_of(2, 0), "dead:no price");
    stage_end();
}

static void without_the_option_nothing_is_stored(void)
{
    begin((troupe_consumer_options_t){0});
    work_add((job_t){.ms = 500}, 1);
    start_workers(1);
    CHECK_EQ_STR(result_of(1, PATIENCE_MS), "unknown:");
    CHECK_EQ_U64(work.done, 1);
    CHECK_EQ_U64(stored_len(), 0);
    stage_end();
}

#define WAITED_LEN 200u
static uint32_t waited_len;

static void wait_for_all(troupe_node_t *node, void *user TRP_UNUSED)
{
    for (uint32_t seq = 1; seq <= WAITED_LEN; seq++) {
        char text[SHOWN_SIZE] = "";
        char wanted[SHOWN_SIZE];
        (void)snprintf(wanted, sizeof(wanted), "done:value %u", seq);
        CHECK_OK(troupe_job_wait(node, &(troupe_job_t){TOPIC, "work", seq}, HOUR_MS, show, text));
        CHECK_EQ_STR(text, wanted);
        waited_len++;
    }
}

/* Three servers share the store, so the topic also moves. The fourth node works and waits. */
static void configure_servers(uint32_t index, troupe_node_options_t *options, void *user)
{
    stage_configure(index, options, user);
    options->seeds.len = 3;
    options->guest = index == 3;
    if (index == 3) {
        options->store_url = NULL;
        options->store_create = NULL;
    }
}

static void waiters_get_every_value_through_moves_and_crashes(void)
{
    begin(with_results);
    troupe_sim_destroy(&stage.sim);
    REQUIRE_OK(troupe_sim_create(TROUPE_WITH(sim, .seed = check_seed(), .nodes = 4, .has_store = true,
                                             .configure = configure_servers, .on_create = work_on_create),
                                 &stage.sim));
    REQUIRE_OK(troupe_sim_start_all(stage.sim));
    work_add((job_t){.ms = 700}, WAITED_LEN);
    waited_len = 0;
    for (uint32_t i = 0; i < 2; i++) {
        REQUIRE_OK(troupe_sim_thread(stage.sim, 3, run, NULL));
        REQUIRE_OK(troupe_sim_thread(stage.sim, 3, wait_for_all, NULL));
    }
    for (uint32_t i = 0; i < 6; i++) {
        stage_sleep(3100);
        REQUIRE_OK((i < 3 ? troupe_sim_crash : troupe_sim_stop)(stage.sim, i % 3));
        stage_sleep(15000);
        REQUIRE_OK(troupe_sim_start_all(stage.sim));
    }
    stage_sleep(120000);
    CHECK_EQ_U64(waited_len, 2 * WAITED_LEN);
    stage_end();
}

static void a_parked_or_resent_job_keeps_its_number(void)
{
    begin((troupe_consumer_options_t){.results = true, .result_age_ms = 100000});
    work_add((job_t){.end = JOB_GIVES_UP}, 1);
    work_add((job_t){.end = JOB_RETRIES, .delay_ms = 30000, .good_try = 1}, 1500);
    start_workers(1);
    CHECK_EQ_STR(result_of(1, PATIENCE_MS), "dead:hopeless");
    stage_sleep(10000);
    CHECK_EQ_STR(result_of(2, 0), "retrying:");
    CHECK_EQ_STR(result_of(2, PATIENCE_MS), "done:value 2");
    CHECK_EQ_STR(result_of(1501, PATIENCE_MS), "done:value 1501");
    REQUIRE_OK(troupe_durable_resend(stage_node(SERVER), TOPIC, NULL, PATIENCE_MS));
    CHECK_EQ_STR(result_of(1, PATIENCE_MS), "dead:hopeless");
    CHECK_EQ_U64(work.tries[1502], 1);
    CHECK_EQ_STR(work_dead_letters(), "1:hopeless ");
    REQUIRE_OK(troupe_sim_stop(stage.sim, GUEST));
    REQUIRE_OK(troupe_durable_resend(stage_node(SERVER), TOPIC, NULL, PATIENCE_MS));
    stage_sleep(500000); /* The job waits for longer than results last. */
    CHECK_EQ_STR(result_of(1, 0), "waiting:");
    REQUIRE_OK(troupe_sim_start_all(stage.sim));
    start_workers(1);
    CHECK_EQ_STR(result_of(1, PATIENCE_MS), "dead:hopeless");
    stage_sleep(90000);
    CHECK_EQ_STR(result_of(1, 0), "dead:hopeless");
    stage_sleep(400000);
    CHECK_EQ_U64(stored_len(), 0);
    stage_end();
}

static void results_outlast_their_entries_and_expire(void)
{
    begin((troupe_consumer_options_t){.results = true, .result_age_ms = 300000});
    work_add((job_t){0}, 2500);
    start_workers(2);
    CHECK_EQ_STR(result_of(2500, PATIENCE_MS), "done:value 2500");
    stage_sleep(1000);
    REQUIRE_OK(troupe_sim_stop(stage.sim, GUEST));
    work_add((job_t){0}, 1);
    REQUIRE_OK(troupe_durable_purge(stage_node(SERVER), TOPIC, TROUPE_DURABLE_END, PATIENCE_MS));
    CHECK_EQ_STR(result_of(2501, PATIENCE_MS), "unknown:");
    stage_sleep(200000);
    work_restart_server(true);
    CHECK_EQ_STR(result_of(1, PATIENCE_MS), "done:value 1");
    CHECK_EQ_U64(stored_len(), 2500);
    stage_sleep(101000);
    CHECK_EQ_STR(result_of(2500, 0), "unknown:");
    stage_sleep(70000);
    CHECK_EQ_U64(stored_len(), 0);
    stage_end();
}

static constexpr uint64_t swept_len = 30000;
static troupe_store_t real_store;
static uint32_t sweeps;

/* A sweep begins at the name that is all zeros. */
static troupe_err_t read_and_count_sweeps(troupe_store_t *store, const troupe_store_query_t *queries, size_t len,
                                          troupe_store_row_fn fn, void *context)
{
    for (size_t i = 0; i < len; i++) {
        const troupe_store_row_t *from = &queries[i].from;
        if (from->shard == TRP_STORE_RESULTS_SHARD && from->name.size == 0 && queries[i].len_max != UINT32_MAX) {
            sweeps++;
        }
    }
    return real_store.read(store, queries, len, fn, context);
}

static troupe_err_t finish_at_once(const troupe_entry_t *entry, void *)
{
    return entry->seq == swept_len ? TROUPE_EEND : TROUPE_OK;
}

static void a_sweep_that_outlasts_its_pause_gets_no_second_one_beside_it(void)
{
    begin((troupe_consumer_options_t){.results = true, .result_age_ms = 300000});
    troupe_producer_t *producer = NULL;
    REQUIRE_OK(troupe_producer_open(stage_node(SERVER), TOPIC, 0, &producer));
    for (uint64_t i = 0; i < swept_len; i++) {
        REQUIRE_OK(troupe_producer_send(producer, TROUPE_TYPE_BYTES, "", 0, PATIENCE_MS));
    }
    REQUIRE_OK(troupe_producer_flush(producer, PATIENCE_MS, NULL));
    troupe_producer_close(&producer);
    REQUIRE_OK(troupe_consumer_run(stage_node(SERVER), &work.options, PATIENCE_MS, finish_at_once, NULL));

    /* The first sweep comes a minute after the first result, and finds that none has expired. */
    stage_sleep(200000);
    REQUIRE_EQ_U64(stored_len(), swept_len);
    real_store = *troupe_sim_store(stage.sim);
    troupe_sim_store(stage.sim)->read = read_and_count_sweeps;
    sweeps = 0;
    REQUIRE_OK(troupe_sim_store_delay(stage.sim, SERVER, 2000));

    /* The timer of the next sweep fires a minute after this one has begun. */
    while (sweeps == 0) {
        stage_sleep(1000);
    }
    stage_sleep(75000);
    CHECK(stored_len() > 0);
    CHECK_EQ_U64(sweeps, 1);

    REQUIRE_OK(troupe_sim_store_delay(stage.sim, SERVER, 0));
    stage_sleep(200000);
    CHECK_EQ_U64(stored_len(), 0);
    troupe_sim_store(stage.sim)->read = real_store.read;
    stage_end();
}

static void results_go_with_their_consumer_or_topic(void)
{
    begin(with_results);
    for (uint32_t round = 1; round <= 2; round++) {
        const uint64_t seq = work_add((job_t){0}, 1200);
        start_workers(1);
        CHECK(strncmp(result_of(seq, PATIENCE_MS), "done:", 5) == 0);
        REQUIRE_OK(troupe_sim_stop(stage.sim, GUEST));
        REQUIRE_OK(round == 1 ? troupe_consumer_delete(stage_node(SERVER), TOPIC, "work", PATIENCE_MS)
                              : troupe_durable_delete(stage_node(SERVER), TOPIC, PATIENCE_MS));
        REQUIRE_OK(troupe_consumer_seek(stage_node(SERVER), TOPIC, "work", TROUPE_DURABLE_END, PATIENCE_MS));
        CHECK_EQ_STR(result_of(seq, 0), "unknown:");
        stage_sleep(5000);
        CHECK_EQ_U64(stored_len(), 0);
        REQUIRE_OK(troupe_sim_start_all(stage.sim));
    }
    stage_end();
}

static void note_size(const troupe_job_result_t *result, void *size)
{
    *(size_t *)size = result->value != NULL ? result->value->bytes.size : 0;
}

static void the_largest_values_arrive_and_a_larger_one_fails_its_job(void)
{
    size_t size = 0;
    begin((troupe_consumer_options_t){.results = true, .batch_len = 100});
    value_size = TROUPE_JOB_RESULT_SIZE_MAX;
    work_add((job_t){0}, 8);
    start_workers(1);
    CHECK_OK(troupe_job_wait(stage_node(SERVER), &(troupe_job_t){TOPIC, "work", 8}, PATIENCE_MS, note_size, &size));
    CHECK_EQ_U64(size, value_size);
    value_size++;
    CHECK_EQ_STR(result_of(work_add((job_t){0}, 1), PATIENCE_MS),
                 "dead:the result is too large: it may have 1 MiB, and no more than its type allows");
    CHECK_EQ_U64(work.begun, 9);
    stage_end();
}

static void a_value_waits_for_room_in_a_full_store(void)
{
    begin(with_results);
    work_add((job_t){.ms = 1000}, 1);
    start_workers(1);
    stage_sleep(500);
    REQUIRE_OK(troupe_sim_store_full(stage.sim, true));
    stage_sleep(20000);
    CHECK_EQ_U64(stored_len(), 0);
    REQUIRE_OK(troupe_sim_store_full(stage.sim, false));
    CHECK_EQ_STR(result_of(1, PATIENCE_MS), "done:value 1");
    CHECK_EQ_U64(work.begun, 1);
    stage_end();
}

/* The node learns that the store is full when another topic's write is rejected. */
static void fill_store(void)
{
    troupe_producer_t *producer = NULL;
    REQUIRE_OK(troupe_sim_store_full(stage.sim, true));
    REQUIRE_OK(troupe_producer_open(stage_node(SERVER), "other", 0, &producer));
    CHECK_ERR(troupe_producer_publish(producer, TROUPE_TYPE_TEXT, "", 0, 10000, NULL), TROUPE_ETIMEOUT);
    troupe_producer_close(&producer);
}

static void begin_full_queue(job_t first)
{
    begin(with_results);
    REQUIRE_OK(troupe_durable_remove_finished(stage_node(SERVER), TOPIC, true, PATIENCE_MS));
    work_add_with(first, 1, 1000, NULL);
    work_add_with((job_t){.ms = 1}, 500, 1000, NULL);
    fill_store();
}

static void a_value_does_not_hold_the_only_worker_of_the_oldest_job(void)
{
    begin(with_results);
    REQUIRE_OK(troupe_durable_remove_finished(stage_node(SERVER), TOPIC, true, PATIENCE_MS));
    work_add_with((job_t){.end = JOB_RETRIES, .delay_ms = 30000, .good_try = 1}, 1, 1000, nullptr);
    work_add_with((job_t){.ms = 20000}, 1, 1000, nullptr);
    start_workers(1);
    stage_sleep(1000);

    fill_store();
    stage_sleep(60000);
    CHECK_EQ_U64(work_consumer().lag, 0);
    stage_end();
}

static void a_full_queue_with_results_empties_behind_a_retry(void)
{
    begin_full_queue((job_t){.end = JOB_RETRIES, .delay_ms = 20000, .good_try = 3});
    start_workers(4);
    stage_sleep(50000);
    CHECK_LT_U64(stored_len(), 100); /* No entry can be removed yet, so values must not take the reserve. */

    stage_sleep(120000);
    CHECK_EQ_U64(work_consumer().lag, 0);
    CHECK_EQ_STR(result_of(1, 0), "done:value 1");
    CHECK_EQ_STR(result_of(501, 0), "done:value 501");
    CHECK_EQ_U64(work.done, 501);
    stage_end();
}

static void a_full_queue_with_results_empties_without_pauses(void)
{
    begin_full_queue((job_t){});
    work.options.batch_len = 1;
    start_workers(4);
    stage_sleep(60000);
    CHECK_EQ_U64(work_consumer().lag, 0);
    stage_end();
}

static void values_that_exceed_their_jobs_leave_the_reserve_alone(void)
{
    begin_full_queue((job_t){0});
    value_size = 2000;
    start_workers(4);
    stage_sleep(30000);
    CHECK_EQ_U64(stored_len(), 0);

    REQUIRE_OK(troupe_sim_store_full(stage.sim, false));
    stage_sleep(30000);
    CHECK_EQ_U64(stored_len(), 501);
    stage_end();
}

/* ---- actors and leases ----------------------------------------------------------------------- */

static troupe_lease_t leases[5];
static char awaited[SHOWN_SIZE];

static troupe_err_t actor_on_wake(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply TRP_UNUSED,
                                  void *context TRP_UNUSED)
{
    CHECK_OK(troupe_consumer_set_result(self, TROUPE_TYPE_TEXT, "held", 4));
    troupe_release(self);
    return TROUPE_OK;
}

static troupe_err_t actor_on_entry(const troupe_entry_t *entry, void *self)
{
    if (entry->seq == 1) {
        CHECK_OK(troupe_hold(self, PATIENCE_MS));
        return troupe_sleep(self, 7000, actor_on_wake, NULL);
    }
    if (entry->seq == 2) {
        const troupe_header_t header = {TROUPE_TEXT("unit"), TROUPE_TEXT("kg")};
        return troupe_entry_set_result_with(
            entry, &(troupe_job_value_t){
                       .headers = &header, .headers_len = 1, .type = TROUPE_TYPE_TEXT, .body = "7", .size = 1});
    }
    CHECK_OK(troupe_entry_keep(entry, &leases[entry->seq]));
    const troupe_job_value_t told = {.type = TROUPE_TYPE_TEXT, .body = "told", .size = 4};
    return entry->seq == 3 ? troupe_consumer_tell_with(self, &work.options, leases[3], &told) : TROUPE_OK;
}

static troupe_err_t actor_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    CHECK_ERR(troupe_consumer_set_result(self, TROUPE_TYPE_TEXT, "", 0), TROUPE_EPERM);
    return troupe_consumer_spawn(self, &work.options, NULL);
}

static troupe_err_t actor_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    (void)troupe_consumer_receive(self, message, actor_on_entry, self);
    return TROUPE_OK;
}

static troupe_err_t asker_on_reply(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply,
                                   void *context TRP_UNUSED)
{
    CHECK_OK(reply->error);
    CHECK_OK(troupe_job_read(troupe_actor_node(self), &reply->message, show, awaited));
    return TROUPE_OK;
}

static troupe_err_t asker_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return troupe_job_ask(self, &(troupe_job_t){TOPIC, "work", 1}, PATIENCE_MS, asker_on_reply, NULL);
}

static void check_unit(const troupe_job_result_t *result, void *context TRP_UNUSED)
{
    troupe_text_t unit;
    CHECK(troupe_entry_header(result->value, "unit", &unit) && troupe_text_equal(unit, troupe_text_from("kg")));
}

static void actors_leases_and_inboxes_give_and_get_results(void)
{
    static const troupe_behavior_t actor = {.size = sizeof(actor), .init = actor_init, .receive = actor_receive};
    static const troupe_behavior_t asker = {.size = sizeof(asker), .init = asker_init, .receive = actor_receive};
    troupe_letter_t *letter = NULL;
    begin(with_results);
    work_add((job_t){0}, 4);
    stage_spawn(OTHER_GUEST, &asker, "asker");
    stage_sleep(1000);
    work_restart_server(false);
    stage_sleep(5000);
    stage_spawn(GUEST, &actor, "actor");
    CHECK_EQ_STR(result_of(3, PATIENCE_MS), "done:told");
    stage_sleep(1000);
    CHECK_EQ_STR(awaited, "done:held");
    CHECK_OK(troupe_consumer_settle_with(stage_node(GUEST), &work.options, leases[4],
                                         &(troupe_job_value_t){.type = TROUPE_TYPE_TEXT, .body = "late", .size = 4},
                                         PATIENCE_MS));
    CHECK_EQ_STR(result_of(4, 0), "done:late");
    troupe_inbox_t *inbox = stage_inbox(OTHER_GUEST, NULL);
    REQUIRE_OK(troupe_inbox_job_ask_begin(inbox, &(troupe_job_t){TOPIC, "work", 2}, 0, NULL));
    REQUIRE_OK(troupe_inbox_receive(inbox, PATIENCE_MS, &letter));
    CHECK_OK(troupe_job_read(stage_node(OTHER_GUEST), troupe_letter_message(letter), check_unit, NULL));
    troupe_letter_free(&letter);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_job_gives_its_state_and_then_its_value_or_error),
    CHECK_CASE(without_the_option_nothing_is_stored),
    CHECK_CASE(waiters_get_every_value_through_moves_and_crashes),
    CHECK_CASE(a_parked_or_resent_job_keeps_its_number),
    CHECK_CASE(results_outlast_their_entries_and_expire),
    CHECK_CASE(a_sweep_that_outlasts_its_pause_gets_no_second_one_beside_it),
    CHECK_CASE(results_go_with_their_consumer_or_topic),
    CHECK_CASE(the_largest_values_arrive_and_a_larger_one_fails_its_job),
    CHECK_CASE(a_value_waits_for_room_in_a_full_store),
    CHECK_CASE(a_value_does_not_hold_the_only_worker_of_the_oldest_job),
    CHECK_CASE(a_full_queue_with_results_empties_behind_a_retry),
    CHECK_CASE(a_full_queue_with_results_empties_without_pauses),
    CHECK_CASE(values_that_exceed_their_jobs_leave_the_reserve_alone),
    CHECK_CASE(actors_leases_and_inboxes_give_and_get_results),
};

CHECK_MAIN("simulator.results", cases)
