/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* System messages control actors across dispatchers and nodes. They have the flag TRP_MESSAGE_SYSTEM, and their
 * trp_system_kind_t in `type`. */

#ifndef TROUPE_ACTOR_DELIVERY_SYSTEM_MESSAGE_H
#define TROUPE_ACTOR_DELIVERY_SYSTEM_MESSAGE_H

#include <stdint.h>

#include <troupe/actor.h>

#include "actor/api/dispatcher.h"

typedef struct trp_child_ended {
    uint64_t child;
    uint32_t child_index;
    uint32_t reason; /* troupe_err_t */
} trp_child_ended_t;

typedef struct trp_suspended {
    uint32_t token;
    uint32_t child_index;
} trp_suspended_t;

typedef struct trp_child_failed {
    uint64_t child;
    uint32_t child_index;
    uint32_t error;       /* troupe_err_t */
    uint32_t taken;       /* The messages since its last failure. */
    bool is_expected;     /* Its restart is not counted, so that callers cannot stop the child. */
    bool has_taken_input; /* See lifecycle/failing.h. */
    bool must_hurry;      /* It mostly works, and has so much mail that a pause would slow its senders. */
    bool lacks_state;     /* Its init has failed. */
} trp_child_failed_t;

/* Crosses links: fixed layout. */
typedef struct trp_terminated {
    troupe_ref_t who;
    uint64_t reason; /* troupe_err_t */
} trp_terminated_t;

static_assert(sizeof(trp_terminated_t) == 24, "crosses links");

/* Takes a system message for a living actor: handles it at once, or puts it into the mailbox. */
void trp_system_arrive(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message);
/* Releases what an undelivered message carries. True if it has also counted and freed the message. */
bool trp_system_abandon(trp_dispatcher_t *d, trp_message_t *message);
/* Handles a system message out of the mailbox or the urgent ring. The caller frees it. */
troupe_err_t trp_system_take(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message);

#endif
