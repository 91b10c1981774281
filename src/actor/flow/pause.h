/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The sender's side of flow control: the notices of congested receivers, and the pauses they cause.
 *
 *     sender's key --> one pause for each receiver --> the actor takes no mail
 *                                                  \-> threads that send in its name wait
 *
 * A pause is a lease. It lapses unless the receiver renews it, so a receiver that hangs or dies
 * holds nobody for long.
 *
 * A paused actor names the *root* of its wait, and its distance from it, in the pauses that it sends
 * on. An actor that is named as the root of its own pause is in a cycle. It ignores that pause and
 * works off its mail, which frees the others.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_FLOW_PAUSE_H
#define TROUPE_ACTOR_FLOW_PAUSE_H

#include "actor/delivery/deliver.h"

typedef enum trp_notice_kind {
    TRP_NOTICE_PAUSE = 1,   /* Followed by the topic's name, if the message was a publish. */
    TRP_NOTICE_RESUME = 2,  /* Followed by nothing. */
    TRP_NOTICE_STALLED = 3, /* A resume. Followed by the text of the event, or by nothing. */
} trp_notice_kind_t;

/* Crosses links: fixed layout. */
typedef struct trp_notice {
    troupe_ref_t root;
    uint32_t lease_ms;
    uint16_t depth;
    uint16_t kind;
} trp_notice_t;

_Static_assert(sizeof(trp_notice_t) == 24, "crosses links");

/* Whether that node is connected, and understands notices. */
bool trp_pause_is_possible(trp_dispatcher_t *d, uint64_t node);

/* Sends a notice of the actor `receiver` to a sender, whose id is 0 if it has none. Only in a task.
 * A notice that cannot be sent is made up for by the next renewal, or by the end of the lease. */
void trp_pause_send(trp_dispatcher_t *d, troupe_ref_t sender, uint64_t receiver,
                    const trp_notice_t *notice, trp_view_t text);

/* Takes a notice of another node. False if it is malformed. */
bool trp_pause_receive(trp_dispatcher_t *d, const trp_incoming_t *in);

/* Sets the root and the depth of a notice of this actor. True if the actor is paused itself. */
bool trp_pause_root(trp_dispatcher_t *d, uint64_t id, trp_notice_t *notice);

/* Parks the running actor, which has forwarded a message without a sender, while `key` is paused. */
void trp_pause_forwarder(trp_dispatcher_t *d, uint64_t key);

/* After the dispatcher has ended. */
void trp_pause_fini(trp_dispatcher_t *d);

#endif
