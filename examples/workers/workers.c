/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A pool of supervised workers. Each hands its slow part to the offload threads, so that no dispatcher
 * ever blocks, and takes no further job until that has come back. Every tenth job fails: the worker
 * is restarted by its supervisor, keeps its mailbox, and the job is done by another one. The node
 * logs these failures as warnings.
 *
 *     main --jobs--> boss --job--> worker 0..3 --offload--> pool threads
 *                     ^---- done ----'   */

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/troupe.h>

#define WORKERS 4
#define JOBS 100

/* A job, and the answer to it. Neither has pointers or padding, so they are sent as they are. */
typedef struct job {
    uint32_t number;
    uint32_t try;
} job_t;

typedef struct done {
    uint64_t sum;
} done_t;

TROUPE_STRUCT(job, "example.job");
TROUPE_STRUCT(done, "example.done");

/* ---- the slow part: runs on an offload thread and touches no actor -------------------------------- */

typedef struct work {
    job_t job;
    done_t done;
    troupe_ref_t boss;
} work_t;

static troupe_err_t work_run(void *context)
{
    work_t *work = context;
    /* Every tenth job fails when it is tried for the first time. */
    if (work->job.number % 10 == 0 && work->job.try == 0) {
        return TROUPE_EFAILED;
    }
    uint64_t sum = 0;
    for (uint64_t i = 1; i <= work->job.number; i++) {
        sum += i;
    }
    work->done.sum = sum;
    return TROUPE_OK;
}

/* ---- workers --------------------------------------------------------------------------------------- */

/* Back on the worker's own dispatcher. */
static troupe_err_t worker_done(troupe_actor_t *self, void *state, troupe_err_t result,
                                void *context)
{
    work_t work = *(const work_t *)context;
    (void)state;
    free(context);
    if (self == NULL) { /* The worker has ended meanwhile. */
        return TROUPE_OK;
    }
    troupe_release(self);
    if (result != TROUPE_OK) {
        work.job.try += 1;
        TROUPE_TRY(troupe_tell(self, work.boss, TROUPE_BODY(self, job, &work.job)));
        return result; /* An error is a failure of this worker: its supervisor restarts it. */
    }
    return troupe_tell(self, work.boss, TROUPE_BODY(self, done, &work.done));
}

static troupe_err_t worker_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    (void)state;
    const job_t *job = TROUPE_BODY_OF(self, job, message);
    if (job == NULL) {
        return TROUPE_ETYPE;
    }
    work_t *work = malloc(sizeof(*work));
    if (work == NULL) {
        return TROUPE_ENOMEM;
    }
    *work = (work_t){.job = *job, .boss = message->sender};
    troupe_err_t err = troupe_offload(self, work_run, worker_done, work);
    if (err != TROUPE_OK) {
        free(work);
        return err;
    }
    return troupe_hold(self, 0);
}

static const troupe_behavior_t worker_behavior = {
    .name = "worker",
    .receive = worker_receive,
};

/* ---- the boss -------------------------------------------------------------------------------------- */

typedef struct boss {
    troupe_ref_t workers[WORKERS];
    troupe_ref_t customer;
    uint32_t next;
    uint32_t done;
    uint32_t failures;
} boss_t;

static troupe_err_t boss_init(troupe_actor_t *self, void *state, const void *args)
{
    boss_t *boss = state;
    (void)args;
    for (size_t i = 0; i < WORKERS; i++) {
        TROUPE_TRY(troupe_spawn(self, &worker_behavior, NULL, &boss->workers[i]));
    }
    return TROUPE_OK;
}

static troupe_err_t boss_finish(troupe_actor_t *self, const boss_t *boss)
{
    char text[64];
    if (boss->done < JOBS || boss->failures < JOBS / 10) {
        return TROUPE_OK;
    }
    snprintf(text, sizeof(text), "%u jobs done, %u failures survived", boss->done, boss->failures);
    return troupe_tell(self, boss->customer, TROUPE_TYPE_TEXT, text, strlen(text));
}

/* Asked what to do about a worker that failed. */
static troupe_directive_t boss_supervise(troupe_actor_t *self, void *state,
                                         const troupe_failure_t *failure)
{
    boss_t *boss = state;
    (void)failure;
    boss->failures += 1;
    return boss_finish(self, boss) == TROUPE_OK ? TROUPE_RESTART : TROUPE_ESCALATE;
}

static troupe_err_t boss_hand_out(troupe_actor_t *self, boss_t *boss, const job_t *job)
{
    troupe_ref_t worker = boss->workers[boss->next % WORKERS];
    boss->next += 1;
    return troupe_tell(self, worker, TROUPE_BODY(self, job, job));
}

static troupe_err_t boss_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    boss_t *boss = state;
    const job_t *failed = TROUPE_BODY_OF(self, job, message);
    if (failed != NULL) {
        return boss_hand_out(self, boss, failed);
    }
    if (TROUPE_BODY_OF(self, done, message) != NULL) {
        boss->done += 1;
        return boss_finish(self, boss);
    }
    boss->customer = message->sender; /* Any other message is the order to begin. */
    for (uint32_t i = 0; i < JOBS; i++) {
        TROUPE_TRY(boss_hand_out(self, boss, &(job_t){.number = i}));
    }
    return TROUPE_OK;
}

static const troupe_behavior_t boss_behavior = {
    .name = "boss",
    .state_size = sizeof(boss_t),
    .init = boss_init,
    .receive = boss_receive,
    .supervise = boss_supervise,
};

/* ---- main ------------------------------------------------------------------------------------------ */

static troupe_err_t run_jobs(const troupe_joined_t *member)
{
    troupe_ref_t boss;
    troupe_letter_t *reply = NULL;
    TROUPE_TRY(troupe_node_spawn(member->node, &boss_behavior, NULL, &boss));
    TROUPE_TRY(troupe_inbox_ask(member->inbox, boss, TROUPE_TYPE_TEXT, "go", 2, 20000, &reply));
    const troupe_message_t *message = troupe_letter_message(reply);
    printf("%.*s\n", (int)message->size, (const char *)message->body);
    troupe_letter_free(&reply);
    return TROUPE_OK;
}

int main(void)
{
    troupe_joined_t *member = NULL;
    if (troupe_join(TROUPE_WITH(join, .defaults = "offload.threads: 2"), &member) != TROUPE_OK) {
        return EXIT_FAILURE;
    }
    troupe_err_t err = run_jobs(member);
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s\n", troupe_err_text(err));
    }
    troupe_err_t leave_err = troupe_leave(&member);
    return err == TROUPE_OK && leave_err == TROUPE_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
