/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An attendant: a thread for work that nobody else does. There is none before it is needed; it sleeps while there is nothing
 * to be done.
 *
 * Thread rule: any. */

#ifndef TROUPE_RPC_ATTENDANT_H
#define TROUPE_RPC_ATTENDANT_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>

#include <troupe/error.h>

#include "base/latch.h"

/* Does a piece of work. False: there is none; whoever has some from then on rouses the attendant. */
typedef bool (*trp_attendant_fn)(void *context);

typedef struct trp_attendant {
    trp_attendant_fn work;
    void *context;
    trp_latch_t latch; /* Set when there is something to be done. */
    _Atomic bool must_end;
    pthread_mutex_t mutex;
    bool is_started; /* With the mutex held. */
    pthread_t thread;
} trp_attendant_t;

void trp_attendant_init(trp_attendant_t *attendant, trp_attendant_fn work, void *context);
void trp_attendant_fini(trp_attendant_t *attendant);

/* There is work. ENOMEM: but no thread. */
troupe_err_t trp_attendant_rouse(trp_attendant_t *attendant);
/* Ends the thread, for good. Not on that thread. */
void trp_attendant_stop(trp_attendant_t *attendant);

#endif
