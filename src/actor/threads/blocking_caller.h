/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Callers: plain threads that wait for one answer, under an id of their own. The id looks like an ask's, of a
 * dispatcher that there never is; so whatever answers an ask answers a caller. Nobody runs that dispatcher: who has a
 * message for it gives it to the runtime's caller port on the spot.
 *
 * Thread rule: a dispatcher's thread, or the link's; the port must not block. */

#ifndef TROUPE_ACTOR_THREADS_BLOCKING_CALLER_H
#define TROUPE_ACTOR_THREADS_BLOCKING_CALLER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>
#include <troupe/ref.h>

#include "actor/memory/message.h"

#define TRP_CALLER_DISPATCHER 255u

/* What ends the wait. */
typedef struct trp_caller_answer {
    uint64_t id;         /* Of the caller. */
    troupe_err_t error;  /* Not OK: there is no message. */
    troupe_ref_t sender; /* Of the message. */
    const void *data;    /* Its body; borrowed. */
    size_t size;
    uint16_t type;
} trp_caller_answer_t;

typedef struct trp_caller_port {
    void *context; /* NULL: there are no callers. */
    /* False: nobody waits under that id any more. */
    bool (*answer)(void *context, const trp_caller_answer_t *answer);
    /* A node has gone for good: whoever waits for an answer of it gets none. */
    void (*node_down)(void *context, uint64_t uid, troupe_err_t reason);
} trp_caller_port_t;

static inline bool trp_id_is_caller(uint64_t id)
{
    return trp_id_dispatcher(id) == TRP_CALLER_DISPATCHER;
}

#endif
