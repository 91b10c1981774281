/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* PUBLISH commands on their way to the thread that talks to Redis. The thread takes all at once, and leaves its empty
 * buffer in their place. What gathers while it writes is the next batch.
 *
 * Thread rule: any thread puts and rings; one does the rest. */

#ifndef TROUPE_HUB_BACKPLANE_REDIS_OUTBOX_H
#define TROUPE_HUB_BACKPLANE_REDIS_OUTBOX_H

#include <pthread.h>

#include "base/buf.h"

typedef struct trp_redis_outbox {
    int bell; /* An eventfd: readable when the thread has something to look at. */
    size_t size_max;
    pthread_mutex_t mutex; /* Guards the rest. */
    bool is_open;
    trp_buf_t commands;
    uint64_t len;
} trp_redis_outbox_t;

/* It is closed at first. ESYSTEM. */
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

void trp_redis_outbox_ring(const trp_redis_outbox_t *outbox);
/* Call it before looking: what is put later rings again. */
void trp_redis_outbox_hush(const trp_redis_outbox_t *outbox);

#endif
