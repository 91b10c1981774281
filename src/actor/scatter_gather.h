/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Asking all dispatchers: each runs the scatter-gather's `visit` in turn, and who asks waits for the last.
 *
 * A scatter-gather is embedded as the first member of what the visits write into. The last of all who have to do
 * with it frees it: a dispatcher may come to its visit after the asker has given up.
 *
 * Thread rule: any thread but a dispatcher's asks. */

#ifndef TROUPE_ACTOR_SCATTER_GATHER_H
#define TROUPE_ACTOR_SCATTER_GATHER_H

#include <pthread.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "actor/runtime.h"

typedef struct trp_scatter_gather trp_scatter_gather_t;

struct trp_scatter_gather {
    pthread_mutex_t mutex; /* Held during each visit. */
    pthread_cond_t answered;
    uint32_t waiting;
    uint32_t refs;
    bool is_abandoned; /* The node ended meanwhile. */
    void (*visit)(trp_scatter_gather_t *gather, trp_dispatcher_t *d);
    void (*fini)(
        trp_scatter_gather_t *gather); /* Before it is freed; NULL: nothing is to be done. */
};

/* `size` zeroed bytes that begin with a scatter-gather; NULL: no memory. */
void *trp_scatter_gather_new(size_t size,
                             void (*visit)(trp_scatter_gather_t *gather, trp_dispatcher_t *d),
                             void (*fini)(trp_scatter_gather_t *gather));
/* Lets all dispatchers visit. OK: all have, and what they wrote is the asker's until it gives the scatter-gather up.
 * ETIMEOUT: one is stuck; ESTOPPED; ENOMEM. */
troupe_err_t trp_scatter_gather_take(trp_scatter_gather_t *gather, trp_runtime_t *runtime,
                                     uint64_t deadline_ns);
/* The asker gives it up. */
void trp_scatter_gather_unref(trp_scatter_gather_t *gather);

#endif
