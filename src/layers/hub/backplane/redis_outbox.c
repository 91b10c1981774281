/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/backplane/redis_outbox.h"

#include <sys/eventfd.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/cancel.h"
#include "hub/backplane/redis_connection.h"

troupe_err_t trp_redis_outbox_init(trp_redis_outbox_t *outbox, size_t size_max)
{
    *outbox = (trp_redis_outbox_t){.wake_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK),
                                   .size_max = size_max,
                                   .mutex = PTHREAD_MUTEX_INITIALIZER};
    /* The last command may pass `size_max`, or a large envelope would never be sent. */
    trp_buf_init(&outbox->commands, SIZE_MAX);
    return outbox->wake_fd >= 0 ? TROUPE_OK : TROUPE_ESYSTEM;
}

void trp_redis_outbox_fini(trp_redis_outbox_t *outbox)
{
    TRP_ASSERT(!outbox->is_open);
    if (outbox->wake_fd >= 0) {
        (void)close(outbox->wake_fd);
    }
    (void)pthread_mutex_destroy(&outbox->mutex);
}

void trp_redis_outbox_open(trp_redis_outbox_t *outbox)
{
    (void)pthread_mutex_lock(&outbox->mutex);
    outbox->is_open = true;
    (void)pthread_mutex_unlock(&outbox->mutex);
}

uint64_t trp_redis_outbox_close(trp_redis_outbox_t *outbox)
{
    (void)pthread_mutex_lock(&outbox->mutex);
    uint64_t len = outbox->len;
    outbox->is_open = false;
    outbox->len = 0;
    trp_buf_fini(&outbox->commands);
    (void)pthread_mutex_unlock(&outbox->mutex);
    return len;
}

static troupe_err_t outbox_append(trp_redis_outbox_t *outbox, const char *channel,
                                  trp_view_t message)
{
    if (!outbox->is_open) {
        return TROUPE_EUNREACHABLE;
    }
    if (outbox->commands.size >= outbox->size_max) {
        return TROUPE_EFULL;
    }
    const trp_view_t words[] = {trp_view_from_string("PUBLISH"), trp_view_from_string(channel),
                                message};
    return trp_redis_append(&outbox->commands, words, TRP_ARRAY_LEN(words));
}

troupe_err_t trp_redis_outbox_put(trp_redis_outbox_t *outbox, const char *channel,
                                  trp_view_t message)
{
    (void)pthread_mutex_lock(&outbox->mutex);
    troupe_err_t err = outbox_append(outbox, channel, message);
    bool is_first = err == TROUPE_OK && ++outbox->len == 1;
    (void)pthread_mutex_unlock(&outbox->mutex);
    if (is_first) {
        trp_redis_outbox_wake(outbox);
    }
    return err;
}

uint64_t trp_redis_outbox_take(trp_redis_outbox_t *outbox, trp_buf_t *empty)
{
    TRP_ASSERT(empty->size == 0);
    const trp_buf_t spare = *empty;
    (void)pthread_mutex_lock(&outbox->mutex);
    uint64_t len = outbox->len;
    *empty = outbox->commands;
    outbox->commands = spare;
    outbox->len = 0;
    (void)pthread_mutex_unlock(&outbox->mutex);
    return len;
}

void trp_redis_outbox_wake(const trp_redis_outbox_t *outbox)
{
    TRP_DEFER_CANCEL();
    (void)eventfd_write(outbox->wake_fd, 1);
}

void trp_redis_outbox_clear_wake(const trp_redis_outbox_t *outbox)
{
    eventfd_t count = 0;
    (void)eventfd_read(outbox->wake_fd, &count);
}
