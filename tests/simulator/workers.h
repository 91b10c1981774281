/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Threads that work off jobs, for the tests of workers and queues. Node 0 is the server, and the others are guests. Each
 * test program includes it once. */

#ifndef TROUPE_TESTS_SIMULATOR_WORKERS_H
#define TROUPE_TESTS_SIMULATOR_WORKERS_H

#include <stdio.h>

#include <troupe/actor.h>
#include <troupe/durable.h>

#include "simulator/stage.h"

enum { SERVER, GUEST, OTHER_GUEST, NODES };

#define TOPIC "jobs"
#define PATIENCE_MS 60000u
#define HOUR_MS 3600000u
#define JOBS_MAX 8192u

typedef enum job_end {
    JOB_SUCCEEDS,
    JOB_FAILS,
    JOB_FAILS_WITH_TEXT,
    JOB_GIVES_UP,
    JOB_RETRIES, /* After `delay_ms`. */
    JOB_CRASHES, /* It sets `must_crash`, and the test then kills the guest. */
    JOB_ABORTS,  /* Only for an actor, which fails at once with the error TROUPE_EEND. */
} job_end_t;

/* An entry's body begins with it. */
typedef struct job {
    uint32_t ms;
    job_end_t end;
    uint32_t delay_ms;
    uint32_t good_try; /* The job succeeds after so many failures; 0: never. */
} job_t;

static struct work {
    troupe_consumer_options_t options;
    troupe_type_t type;
    bool lacks_store;
    bool must_crash;
    uint32_t begun;
    uint32_t done;
    uint64_t done_ms;         /* When the last job was done. */
    uint32_t tries[JOBS_MAX]; /* These three are by the entry's number, and the times are of the last try. */
    uint64_t begin_ms[JOBS_MAX];
    uint64_t end_ms[JOBS_MAX];
    char dead[2048]; /* The dead letters as `SEQ:ERROR `. */
} work;

static inline uint64_t work_now_ms(void)
{
    return troupe_sim_now_ms(stage.sim);
}

static inline void work_configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    stage_configure(index, options, user);
    options->seeds.len = 1;
    options->guest = index != SERVER;
    if (index != SERVER || work.lacks_store) {
        options->store_url = NULL;
        options->store_create = NULL;
    }
}

static inline troupe_err_t work_on_create(uint32_t index TRP_UNUSED, troupe_node_t *node, void *user TRP_UNUSED)
{
    return troupe_type_register(node, TROUPE_WITH(type, .name = "job", .version = 1, .size_max = MIB), &work.type);
}

static inline void work_begin_with(troupe_consumer_options_t options, bool lacks_store)
{
    memset(&work, 0, sizeof(work));
    work.lacks_store = lacks_store;
    work.options = options;
    work.options.size = sizeof(options);
    work.options.topic = TOPIC;
    work.options.name = "work";
    stage = (struct stage){.memory = 256 * MIB};
    REQUIRE_OK(troupe_sim_create(TROUPE_WITH(sim, .seed = check_seed(), .nodes = NODES, .has_store = true,
                                             .configure = work_configure, .on_create = work_on_create),
                                 &stage.sim));
    REQUIRE_OK(troupe_sim_start_all(stage.sim));
}

static inline void work_begin(troupe_consumer_options_t options)
{
    work_begin_with(options, false);
}

/* Returns the number of the last job. `options` may be NULL. */
static inline uint64_t work_add_with(job_t job, uint32_t len, size_t size, const troupe_entry_options_t *options)
{
    troupe_producer_t *producer = NULL;
    uint64_t seq = 0;
    memcpy(zeros, &job, sizeof(job));
    REQUIRE_OK(troupe_producer_open(stage_node(SERVER), TOPIC, 0, &producer));
    for (uint32_t i = 0; i < len; i++) {
        REQUIRE_OK(troupe_producer_send_with(producer, options, work.type, zeros, size, PATIENCE_MS));
    }
    REQUIRE_OK(troupe_producer_flush(producer, PATIENCE_MS, &seq));
    troupe_producer_close(&producer);
    return seq;
}

static inline uint64_t work_add(job_t job, uint32_t len)
{
    return work_add_with(job, len, sizeof(job), NULL);
}

static inline job_t work_note_try(const troupe_entry_t *entry)
{
    job_t job;
    REQUIRE(entry->seq < JOBS_MAX);
    memcpy(&job, entry->bytes.data, sizeof(job));
    work.begun++;
    work.tries[entry->seq]++;
    work.begin_ms[entry->seq] = work_now_ms();
    if (job.good_try != 0 && entry->failures >= job.good_try) {
        job = (job_t){0};
    }
    return job;
}

static inline troupe_err_t work_handle(const troupe_entry_t *entry, void *context TRP_UNUSED)
{
    if (stage.is_over) {
        return TROUPE_ECANCELED;
    }
    const job_t job = work_note_try(entry);
    if (job.ms > 0) {
        stage_sleep(job.ms);
    }
    work.end_ms[entry->seq] = work_now_ms();
    switch (job.end) {
    case JOB_FAILS:
        return TROUPE_ENOENT;
    case JOB_FAILS_WITH_TEXT:
        return troupe_entry_fail(entry, "no price");
    case JOB_GIVES_UP:
        (void)!troupe_entry_fail(entry, "hopeless");
        return troupe_entry_give_up(entry);
    case JOB_RETRIES:
        return troupe_entry_retry(entry, job.delay_ms);
    case JOB_CRASHES:
        work.must_crash = true;
        stage_sleep(PATIENCE_MS);
        return TROUPE_EFAILED;
    default:
        work.done++;
        work.done_ms = work_now_ms();
        return TROUPE_OK;
    }
}

static inline void work_run(troupe_node_t *node, void *user TRP_UNUSED)
{
    while (troupe_consumer_run(node, &work.options, PATIENCE_MS, work_handle, NULL) == TROUPE_ETIMEOUT) {
    }
}

static inline void work_start_threads(uint32_t node, uint32_t len)
{
    for (uint32_t i = 0; i < len; i++) {
        REQUIRE_OK(troupe_sim_thread(stage.sim, node, work_run, NULL));
    }
}

static inline void work_note_consumer(const troupe_consumer_info_t *info, void *copy)
{
    *(troupe_consumer_info_t *)copy = *info;
}

/* Describes the last consumer. Its name is not valid. */
static inline troupe_consumer_info_t work_consumer(void)
{
    troupe_durable_info_t info = {.size = sizeof(info)};
    troupe_consumer_info_t consumer = {0};
    REQUIRE_OK(troupe_durable_info(stage_node(SERVER), TOPIC, PATIENCE_MS, work_note_consumer, &consumer, &info));
    return consumer;
}

static inline troupe_err_t work_note_dead(const troupe_entry_t *entry, void *context TRP_UNUSED)
{
    const size_t size = strlen(work.dead);
    const troupe_text_t error = troupe_entry_error(entry);
    (void)snprintf(work.dead + size, sizeof(work.dead) - size, "%u:%.*s ", (unsigned)entry->origin_seq, (int)error.size,
                   error.data);
    return TROUPE_OK;
}

static inline const char *work_dead_letters(void)
{
    work.dead[0] = '\0';
    REQUIRE_OK(troupe_durable_read_dead(stage_node(SERVER), TOPIC, 0, PATIENCE_MS, work_note_dead, NULL));
    return work.dead;
}

static inline uint32_t work_count_warnings(const char *text)
{
    uint32_t len = 0;
    for (const char *at = strstr(stage.warnings, text); at != NULL; at = strstr(at + 1, text)) {
        len++;
    }
    return len;
}

static inline void work_restart_server(bool crashes)
{
    REQUIRE_OK((crashes ? troupe_sim_crash : troupe_sim_stop)(stage.sim, SERVER));
    while (troupe_sim_start(stage.sim, SERVER) == TROUPE_EBUSY) {
        stage_sleep(10);
    }
    REQUIRE_OK(troupe_node_wait_up(stage_node(SERVER), PATIENCE_MS));
}

#endif
