/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A consumer's description names its stuck jobs, and tells the truth about its settings. */

#include "simulator/workers.h"

static char error_text[TROUPE_ENTRY_ERROR_SIZE_MAX + 1];
static char worker_text[TROUPE_MEMBER_ADDRESS_SIZE];

static void note_texts(const troupe_consumer_info_t *info, void *copy)
{
    *(troupe_consumer_info_t *)copy = *info;
    REQUIRE_OK(troupe_text_copy(info->error, error_text, sizeof(error_text)));
    REQUIRE_OK(troupe_text_copy(info->worker, worker_text, sizeof(worker_text)));
}

static troupe_consumer_info_t describe(void)
{
    troupe_durable_info_t topic = {};
    troupe_consumer_info_t info = {};
    REQUIRE_OK(troupe_durable_info(stage_node(SERVER), TOPIC, PATIENCE_MS, note_texts, &info, &topic));
    return info;
}

static void note_result(const troupe_job_result_t *result, void *state)
{
    *(troupe_job_state_t *)state = result->state;
    REQUIRE_OK(troupe_text_copy(result->error, error_text, sizeof(error_text)));
}

static troupe_job_state_t look_at(uint64_t seq)
{
    troupe_job_state_t state = TROUPE_JOB_UNKNOWN;
    const troupe_job_t job = {.topic = TOPIC, .consumer = "work", .seq = seq};
    CHECK_ERR(troupe_job_wait(stage_node(SERVER), &job, 0, note_result, &state), TROUPE_ETIMEOUT);
    return state;
}

static void the_oldest_job_is_the_one_that_hangs_in_its_batch(void)
{
    for (uint32_t batch_len = 0; batch_len <= 8; batch_len += 8) {
        work_begin((troupe_consumer_options_t){.batch_len = batch_len});
        work_add((job_t){}, 3);
        const uint64_t hung = work_add((job_t){.ms = 200000}, 1);
        work_add((job_t){}, 3);
        work_start_threads(GUEST, 1);
        stage_sleep(60000);
        work_add((job_t){.ms = 100000}, 1);
        work_start_threads(OTHER_GUEST, 1);
        stage_sleep(30000);

        const troupe_consumer_info_t info = describe();
        troupe_member_t member = {};
        REQUIRE_OK(troupe_cluster_member(stage_node(SERVER), troupe_node_uid(stage_node(GUEST)), &member));
        CHECK_EQ_U64(info.running_seq, hung);
        CHECK(info.running_ms > 89000 && info.running_ms < 92000);
        CHECK_EQ_STR(worker_text, member.name[0] != '\0' ? member.name : member.address);

        stage_sleep(200000);
        CHECK_EQ_U64(describe().running_seq, 0);
        stage_end();
    }
}

static void each_retrying_job_has_its_own_error_and_the_consumer_has_the_latest(void)
{
    work_begin((troupe_consumer_options_t){.backoff_ms = 600000, .results = true});
    work_start_threads(GUEST, 1);
    const uint64_t first = work_add((job_t){.end = JOB_FAILS_WITH_TEXT}, 1);
    stage_sleep(5000);
    const uint64_t second = work_add((job_t){.end = JOB_FAILS}, 1);
    stage_sleep(5000);

    CHECK_EQ_U64(look_at(first), TROUPE_JOB_RETRYING);
    CHECK_EQ_STR(error_text, "no price");
    CHECK_EQ_U64(look_at(second), TROUPE_JOB_RETRYING);
    CHECK_EQ_STR(error_text, "TROUPE_ENOENT");

    const troupe_consumer_info_t info = describe();
    CHECK(info.retrying == 2 && info.error_seq == second && info.error_age_ms > 4000 && info.error_age_ms < 6000);
    CHECK_EQ_STR(error_text, "TROUPE_ENOENT");
    stage_end();
}

static void the_job_of_a_dead_worker_is_freed_although_no_other_worker_waits(void)
{
    work_begin((troupe_consumer_options_t){});
    const uint64_t seq = work_add((job_t){.ms = 100000}, 1);
    work_start_threads(GUEST, 1);
    stage_sleep(3000);
    CHECK_EQ_U64(look_at(seq), TROUPE_JOB_RUNNING);

    REQUIRE_OK(troupe_sim_crash(stage.sim, GUEST));
    stage_sleep(15000);
    CHECK_EQ_U64(describe().in_flight, 0);
    CHECK_EQ_U64(look_at(seq), TROUPE_JOB_RETRYING);
    CHECK_EQ_STR(error_text, "node_lost");
    stage_end();
}

static void a_default_differs_from_a_chosen_option_of_the_same_value(void)
{
    for (uint32_t is_chosen = 0; is_chosen < 2; is_chosen++) {
        work_begin((troupe_consumer_options_t){.ack_timeout_ms = is_chosen * 30000, .tries_max = is_chosen * 30});
        work_start_threads(GUEST, 1);
        work_add((job_t){}, 1);
        stage_sleep(3000);

        const troupe_consumer_info_t info = describe();
        CHECK(info.has_no_timeout == !is_chosen && info.has_default_tries == !is_chosen);
        stage_end();
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(the_oldest_job_is_the_one_that_hangs_in_its_batch),
    CHECK_CASE(each_retrying_job_has_its_own_error_and_the_consumer_has_the_latest),
    CHECK_CASE(the_job_of_a_dead_worker_is_freed_although_no_other_worker_waits),
    CHECK_CASE(a_default_differs_from_a_chosen_option_of_the_same_value),
};

CHECK_MAIN("simulator.job_status", cases)
