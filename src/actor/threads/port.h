/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A port, as the modules that send through it see it.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_ACTOR_THREADS_PORT_H
#define TROUPE_ACTOR_THREADS_PORT_H

#include <troupe/inbox.h>

#include "actor/threads/thread_ask.h"

/* A port's tells take the receiver's injector, whose order is that of the calls. So it keeps nothing for them. */
struct troupe_port {
    trp_runtime_t *runtime;
    trp_wait_cancel_t cancel; /* Of the wait for a confirmation. */
    /* The pub/sub module's, made by the first publish. */
    void *_Atomic publisher;
    void (*_Atomic close_publisher)(void *publisher);
};

#endif
