/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Threads sleep here until there is space in something that others fill and empty without a lock.
 *
 *     sender:   trp_space_wait_block(&room, is_full, what, deadline)
 *     receiver: take some out; trp_space_wait_tell(&room)
 *
 * Both sides change and read what `is_full` looks at sequentially consistently: either the sleeper sees the space, or
 * the thread that has made it sees the sleeper. To tell costs one load while nobody sleeps.
 *
 * Thread rule: any. */

#ifndef TROUPE_BASE_SPACE_WAIT_H
#define TROUPE_BASE_SPACE_WAIT_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>

#include <troupe/error.h>

typedef struct trp_space_wait {
    _Atomic uint32_t waiting; /* Threads in trp_space_wait_block. */
    pthread_mutex_t mutex;
    pthread_cond_t changed;
} trp_space_wait_t;

/* Must not block: it is called with the mutex held. */
typedef bool (*trp_space_wait_is_full_fn)(void *context);

/* ESYSTEM. */
troupe_err_t trp_space_wait_init(trp_space_wait_t *room);
void trp_space_wait_fini(trp_space_wait_t *room);

/* ETIMEOUT: it was still full when the deadline had passed. */
troupe_err_t trp_space_wait_block(trp_space_wait_t *room, trp_space_wait_is_full_fn is_full, void *context,
                                  uint64_t deadline_ns);
/* There may be space for those who wait. */
void trp_space_wait_tell(trp_space_wait_t *room);

#endif
