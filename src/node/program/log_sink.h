/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Where a program puts its log: standard error or a file, as text or JSON lines. */

#ifndef TROUPE_NODE_PROGRAM_LOG_SINK_H
#define TROUPE_NODE_PROGRAM_LOG_SINK_H

#include <pthread.h>
#include <stdbool.h>

#include <troupe/log.h>

typedef struct trp_log_sink {
    int fd;
    bool is_json;
    const char *path; /* NULL: standard error. Borrowed. */
    /* Keeps other threads from taking the space between a poll and its write. */
    pthread_mutex_t mutex;
    uint64_t dropped; /* Records since the last write; under the mutex. */
} trp_log_sink_t;

/* False: the file can't be opened; errno says why. */
bool trp_log_sink_open(trp_log_sink_t *sink, const char *path, bool is_json);
/* Reopens the file under the same descriptor, after it was renamed. */
bool trp_log_sink_reopen(trp_log_sink_t *sink);
void trp_log_sink_close(trp_log_sink_t *sink);

/* A troupe_log_fn; `user` is the sink. Any thread. Drops records while the log's reader has stalled. */
void trp_log_sink_write(const troupe_log_record_t *record, void *user);

#endif
