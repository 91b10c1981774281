/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The jobs that this node's workers are running. A handler may block its thread or its dispatcher, so an alarm of the
 * system dispatcher renews the jobs and warns of long ones. The same alarm notices a pause of the process, and a stop
 * waits for the jobs.
 *
 * Thread rule: a trp_job_t belongs to its worker. The functions of trp_jobs_t are for any thread. */

#ifndef TROUPE_DURABLE_WORKER_JOBS_H
#define TROUPE_DURABLE_WORKER_JOBS_H

#include <pthread.h>

#include <troupe/entity.h>

#include "actor/api/dispatcher.h"
#include "durable/wire.h"

typedef struct trp_jobs {
    pthread_mutex_t mutex; /* Guards the next two fields. */
    trp_list_t workers;
    bool is_ticking;
    trp_alarm_t alarm;
    uint64_t down_ns; /* The cluster declares no node down whose pause is shorter. */
    /* By trp_clock_boot: the alarm's last tick, and the last one that has followed such a pause. */
    _Atomic uint64_t tick_ns;
    _Atomic uint64_t woken_ns;
    _Atomic bool is_stopping; /* Workers begin no further job. */
    _Atomic bool has_stopped; /* The stop no longer waits for jobs. */
} trp_jobs_t;

/* A worker, and the address of its topic. */
typedef struct trp_job_worker {
    troupe_node_t *node;
    troupe_kind_t *kind;
    troupe_type_t type;
    uint64_t id;
    char topic[TROUPE_DURABLE_NAME_SIZE_MAX + 1];
    char consumer[TROUPE_DURABLE_NAME_SIZE_MAX + 1];
} trp_job_worker_t;

/* The state of one worker's running job. */
typedef struct trp_job {
    trp_list_link_t link; /* The fields up to `thread` never change. */
    trp_jobs_t *jobs;
    trp_job_worker_t worker;
    bool is_renewed; /* The program has chosen no timeout. */
    pthread_t thread;
    _Atomic bool is_relayed;   /* Another process does the work, as behind `troupe sub`. */
    _Atomic uint64_t begun_ns; /* When the batch began; 0: none runs. */
    _Atomic uint64_t until_ns; /* A stop waits until then. */
    _Atomic uint64_t serial;   /* The serial of the FETCH that has brought the batch. */
    _Atomic uint64_t seq;      /* The running entry; TROUPE_DURABLE_END: not known. */
    uint64_t renewed_ns;       /* Only the alarm uses the rest. */
    uint64_t leased_ns;
    uint64_t leased_seq;
    uint64_t warned_ns;
} trp_job_t;

void trp_jobs_init(trp_jobs_t *jobs, uint64_t down_ns);
/* After the dispatchers have ended. */
void trp_jobs_fini(trp_jobs_t *jobs);

/* The number of jobs that a stop must wait for. A handler that stops its own node cannot end before the stop has, so
 * the job of the calling thread no longer counts. */
size_t trp_jobs_count(trp_jobs_t *jobs);
/* The number of the program's handlers that are still running, apart from those that stop the node themselves. */
size_t trp_jobs_count_running(trp_jobs_t *jobs);

/* Whether the process has been paused since `since_ns` for so long that other workers may have got its entries. Both
 * times are by trp_clock_boot. A woken worker can run before the alarm does, so a missing tick counts too. */
static inline bool trp_jobs_have_paused(const trp_jobs_t *jobs, uint64_t since_ns, uint64_t now_ns)
{
    return now_ns >= atomic_load(&jobs->tick_ns) + jobs->down_ns || atomic_load(&jobs->woken_ns) > since_ns;
}

/* Adds a worker that runs on the calling thread. ENOMEM, ESTOPPED. */
troupe_err_t trp_job_create(trp_jobs_t *jobs, const trp_job_worker_t *worker, bool is_renewed, trp_job_t **ret_job);
void trp_job_destroy(trp_job_t **job_p);

/* A batch begins. Unless the job is renewed, a stop waits for it for `timeout_ms`. */
void trp_job_begin(trp_job_t *job, uint64_t serial, uint64_t timeout_ms);
/* The handler has reported progress, so that time begins again. */
void trp_job_extend(trp_job_t *job, uint64_t timeout_ms);
/* The batch has ended. A stop that has begun waits a while longer, for the topic to confirm the verdicts. */
void trp_job_end(trp_job_t *job);
/* The verdicts must be sent again. A stop that begins soon waits for that in the same way. */
void trp_job_note_miss(trp_job_t *job);
void trp_job_note_answer(trp_job_t *job);

/* Relaxed: the alarm reads the number only seconds later. */
static inline void trp_job_set_entry(trp_job_t *job, uint64_t seq)
{
    atomic_store_explicit(&job->seq, seq, memory_order_relaxed);
}

#endif
