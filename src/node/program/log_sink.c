/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writes log records. A record is one write, so that records of several threads don't mix.
 *
 * The threads that keep the node in its cluster log too, so a full pipe must not hold them for long. Standard error is
 * shared with other processes and cannot be made non-blocking. The sink therefore polls before it writes. */

#include "node/program/log_sink.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <troupe/main.h>

#include "base/cancel.h"
#include "base/clock.h"
#include "base/file_path.h"
#include "base/text.h"

#define LOG_LINE_SIZE 4096 /* A writable pipe takes this much without blocking. */
#define LOG_WAIT_NS (250 * TRP_NS_PER_MS)

static trp_log_sink_t stderr_sink = {.fd = STDERR_FILENO, .mutex = PTHREAD_MUTEX_INITIALIZER};

static int sink_open_file(const char *path)
{
    return open(trp_file_path_usable(path), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NOCTTY,
                0640);
}

bool trp_log_sink_open(trp_log_sink_t *sink, const char *path, bool is_json)
{
    sink->is_json = is_json;
    sink->path = path;
    sink->dropped = 0;
    (void)pthread_mutex_init(&sink->mutex, NULL);
    sink->fd = path != NULL ? sink_open_file(path) : STDERR_FILENO;
    return sink->fd >= 0;
}

bool trp_log_sink_reopen(trp_log_sink_t *sink)
{
    if (sink->path == NULL) {
        return true;
    }
    int fd = sink_open_file(sink->path);
    if (fd < 0) {
        return false;
    }
    /* Other threads go on writing to the same number, to the old file or to the new one. */
    bool is_moved = dup3(fd, sink->fd, O_CLOEXEC) >= 0;
    close(fd);
    return is_moved;
}

/* Returns false if the write would block. Any other failure cannot be reported. */
static bool sink_try_write(const trp_log_sink_t *sink, const troupe_log_record_t *record)
{
    if (poll(&(struct pollfd){sink->fd, POLLOUT, 0}, 1, 0) <= 0) {
        return false;
    }
    char line[LOG_LINE_SIZE];
    size_t size = sink->is_json ? troupe_log_format_json(record, line, sizeof(line) - 1)
                                : troupe_log_format_text(record, line, sizeof(line) - 1);
    if (size > 0) {
        line[size] = '\n';
        (void)!write(sink->fd, line, size + 1);
    }
    return true;
}

static void sink_report_drops(trp_log_sink_t *sink)
{
    if (sink->dropped == 0) {
        return;
    }
    char count[24];
    (void)trp_text_format(count, sizeof(count), "%llu", (unsigned long long)sink->dropped);
    const troupe_log_field_t field = {"records", count};
    const troupe_log_record_t record = {trp_clock_wall_ms(), TROUPE_LOG_WARN, TROUPE_LOG_NODE,
                                        "log.dropped",       &field,          1};
    if (sink_try_write(sink, &record)) {
        sink->dropped = 0;
    }
}

void trp_log_sink_close(trp_log_sink_t *sink)
{
    pthread_mutex_lock(&sink->mutex);
    sink_report_drops(sink);
    if (sink->path != NULL && sink->fd >= 0) {
        close(sink->fd);
    }
    sink->fd = -1;
    pthread_mutex_unlock(&sink->mutex);
}

void trp_log_sink_write(const troupe_log_record_t *record, void *user)
{
    TRP_DEFER_CANCEL();
    trp_log_sink_t *sink = user;
    const uint64_t deadline = trp_clock_add(trp_clock_now(), LOG_WAIT_NS);
    pthread_mutex_lock(&sink->mutex);
    sink_report_drops(sink);
    while (!sink_try_write(sink, record)) {
        if (sink->dropped > 0 || trp_clock_now() >= deadline) {
            sink->dropped++;
            break;
        }
        struct pollfd space = {sink->fd, POLLOUT, 0};
        pthread_mutex_unlock(&sink->mutex);
        (void)poll(&space, 1, trp_clock_poll_ms(deadline));
        pthread_mutex_lock(&sink->mutex);
    }
    pthread_mutex_unlock(&sink->mutex);
}

void troupe_log_to_stderr(const troupe_log_record_t *record, void *user)
{
    (void)user;
    if (record != NULL) {
        trp_log_sink_write(record, &stderr_sink);
    }
}
