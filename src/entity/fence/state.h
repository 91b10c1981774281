/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What the files of the writer share.
 *
 * Thread rule: the writer's thread, except where a field says otherwise. */

#ifndef TROUPE_ENTITY_FENCE_STATE_H
#define TROUPE_ENTITY_FENCE_STATE_H

#include <pthread.h>

#include "base/latch.h"
#include "base/map.h"
#include "entity/fence/read.h"
#include "entity/fence/status.h"

#define TRP_WRITER_QUEUE_FULL ((size_t)32 * 1024 * 1024)
#define TRP_WRITER_QUEUE_MAX ((size_t)1024 * 1024 * 1024)

/* The batch that is being committed. It is sent again until the store answers. */
typedef struct trp_commit_batch {
    bool is_open;
    bool has_step;          /* Its last row is a step of a postponed trim. */
    uint64_t first_sent_ns; /* Of trp_clock_boot; 0: not yet. */
    uint64_t position;      /* Of its last append. */
    size_t size;            /* Of its appends in `backlog`. */
    trp_buf_t rows;         /* Of troupe_store_row_t, which point into `backlog`. */
    trp_buf_t slots;
} trp_commit_batch_t;

struct trp_writer {
    trp_writer_options_t options;
    troupe_store_t *store;
    pthread_t thread;
    bool has_thread;
    trp_latch_t wake; /* Any thread. */

    pthread_mutex_t mutex;                  /* Guards the fields of this group. */
    trp_buf_t queue;                        /* Appends, each behind its size as a uint32_t. */
    uint64_t position;                      /* Of the last append. */
    uint64_t appended[TRP_DISPATCHERS_MAX]; /* The same for each dispatcher, until it is told. */
    trp_list_t reads;
    trp_buf_t spared; /* Uids. */
    bool is_spared_new;
    bool is_stopping;
    uint64_t stop_by_ns;
    troupe_store_info_t info;

    uint64_t id; /* 0: the store must be opened. */
    uint64_t turn;
    trp_buf_t backlog; /* A queue that was taken over, */
    size_t backlog_at; /* of which so much is stored. */
    uint64_t
        landed; /* The position up to which the store has the appends, but may still lose them. */
    trp_commit_batch_t batch;
    uint64_t commit_at;    /* When to commit although nothing waits. */
    uint32_t single_reads; /* So many reads go alone, to find the one that fails. */
    trp_log_limit_t log_limit;

    trp_buf_t trims; /* Rows that were postponed, */
    size_t trims_at; /* of which so much is done. */

    trp_buf_t others; /* The other writers, as takeover.c has last seen them. */
    uint64_t look_at;
};

/* Posts a task without a payload. If that fails, the dispatcher's next periodic step makes up for it. */
static inline bool trp_writer_post(const trp_writer_t *writer, uint32_t dispatcher, trp_task_fn fn)
{
    const uint8_t nothing = 0;
    return trp_runtime_post(writer->options.runtime, dispatcher, fn, &nothing, sizeof(nothing)) ==
           TROUPE_OK;
}

static inline void trp_writer_tell_change(const trp_writer_t *writer)
{
    (void)trp_writer_post(writer, trp_runtime_system_index(writer->options.runtime),
                          writer->options.on_change);
}

#endif
