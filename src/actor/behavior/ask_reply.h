/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Answers to asks: from a reply, a failure or a time-out to the asker's on_reply, exactly once.
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_BEHAVIOR_ASK_REPLY_H
#define TROUPE_ACTOR_BEHAVIOR_ASK_REPLY_H

#include <troupe/ask.h>

#include "actor/delivery/send.h"

/* A message whose target is an ask: into the asker's mailbox, or a late reply. */
void trp_ask_reply_deliver(trp_dispatcher_t *d, trp_message_t *message);
/* Lets the asker handle an answer out of its mailbox. The caller frees the message. */
troupe_err_t trp_ask_reply_take(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message);
/* The message that is being handled goes to so many: if it is a question, its ask fails only once all have refused
 * it. Of copies that are copied again nobody keeps count: if they are all refused, the ask ends by its time-out. */
void trp_ask_reply_count_copies(trp_dispatcher_t *d, trp_message_t *message, size_t copies);
/* Ends all asks of an actor that stops or restarts: no more calls. */
void trp_asks_cancel(trp_dispatcher_t *d, troupe_actor_t *cell);
/* Fails all asks to a node that has gone. */
void trp_asks_node_down(trp_dispatcher_t *d, uint64_t node, troupe_err_t reason);

#endif
