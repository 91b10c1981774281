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
/* Tells the asker that its message was dropped. `asker` is an ask's reference, of any node. */
void trp_ask_reply_fail(trp_dispatcher_t *d, troupe_ref_t asker, troupe_err_t error);
/* The message that is being handled goes to so many: if it is a question, its ask fails only once all have refused
 * it. Of copies that are copied again nobody keeps count: if they are all refused, the ask ends by its time-out. */
void trp_ask_reply_count_copies(trp_dispatcher_t *d, trp_message_t *message, size_t copies);
/* troupe_ask, also outside the actor's callbacks; the ask becomes the question's sender. */
troupe_err_t trp_ask(troupe_actor_t *cell, trp_letter_spec_t *question, uint32_t timeout_ms,
                     troupe_reply_fn on_reply, void *context);
/* An ask whose question goes another way: what is sent to the actor `ret_id` of this node answers it, too. `node`: whose end
 * ends it; 0: none's. EFULL, ENOMEM, ESTOPPED. */
troupe_err_t trp_ask_open(troupe_actor_t *cell, uint64_t node, uint32_t timeout_ms,
                          troupe_reply_fn on_reply, void *context, uint64_t *ret_id);
/* What is to be called for the ask that the actor has made last, if it ends without a reply. Returns the ask's id. */
uint64_t trp_ask_on_abandon(troupe_actor_t *cell, trp_ask_abandon_fn on_abandon);
/* Ends an ask without a reply and without that call; one that has ended already is left alone. */
void trp_ask_cancel(trp_dispatcher_t *d, uint64_t id);
/* Ends all asks of an actor that stops or restarts: no more calls. */
void trp_asks_cancel(trp_dispatcher_t *d, troupe_actor_t *cell);
/* Whether an ask to that node has no answer yet, of those that are abandoned by that function. */
bool trp_asks_wait_for(trp_dispatcher_t *d, uint64_t node, trp_ask_abandon_fn on_abandon);
/* Fails all asks to a node that has gone. */
void trp_asks_node_down(trp_dispatcher_t *d, uint64_t node, troupe_err_t reason);

#endif
