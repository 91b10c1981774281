/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The queue of PUBLISH commands for the Redis thread. That thread takes them all by swapping in an empty buffer, so
 * the commands that arrive during a write form the next batch.
 *
 * Thread rule: any thread puts and wakes; the Redis thread does the rest. */

#ifndef TROUPE_HUB_BACKPLANE_REDIS_OUTBOX_H
#define TROUPE_HUB_BACKPLANE_REDIS_OUTBOX_H

#include <pthread.h>

#include "base/buf.h"

typedef struct trp_redis_outbox {
    int wake_fd; /* An eventfd that wakes the Redis thread. */
    size_t size_max;
    pthread_mutex_t mutex; /* Guards the rest. */
    bool is_open;
    trp_buf_t commands;
    uint64_t len;
} trp_redis_outbox_t;

/* The outbox starts closed. ESYSTEM. */
troupe_err_t trp_redis_outbox_init(trp_redis_outbox_t *outbox, size_t size_max);
void trp_redis_outbox_fini(trp_redis_outbox_t *outbox);

void trp_redis_outbox_open(trp_redis_outbox_t *outbox);
/* Drops its commands, and returns their number. */
uint64_t trp_redis_outbox_close(trp_redis_outbox_t *outbox);

/* EUNREACHABLE: it is closed; EFULL; ENOMEM. */
troupe_err_t trp_redis_outbox_put(trp_redis_outbox_t *outbox, const char *channel,
                                  trp_view_t message);
/* Exchanges its commands for an empty buffer, and returns their number. */
uint64_t trp_redis_outbox_take(trp_redis_outbox_t *outbox, trp_buf_t *empty);

void trp_redis_outbox_wake(const trp_redis_outbox_t *outbox);
/* Resets the eventfd. Call before checking for work, so that no wake-up is lost. */
void trp_redis_outbox_clear_wake(const trp_redis_outbox_t *outbox);

#endif
