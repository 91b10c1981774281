/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Delivers a reply, a failure or a timeout to the asker's on_reply, exactly once. Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_BEHAVIOR_ASK_REPLY_H
#define TROUPE_ACTOR_BEHAVIOR_ASK_REPLY_H

#include <troupe/actor.h>

#include "actor/delivery/send.h"

/* Appends an answer to the asker's mailbox, or drops it as a late reply. */
void trp_ask_reply_deliver(trp_dispatcher_t *d, trp_message_t *message);
/* Runs on_reply for an answer from the mailbox. The caller frees the message. */
troupe_err_t trp_ask_reply_take(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message);
/* Call before sending `copies` copies of a message. If it is a question, its ask then fails only once all are
 * refused. Copies of copies are not counted: if they are all refused, the ask times out. */
void trp_ask_reply_count_copies(trp_dispatcher_t *d, trp_message_t *message, size_t copies);
/* Ends all asks of an actor that stops or restarts, without calling on_reply. */
void trp_asks_cancel(trp_dispatcher_t *d, troupe_actor_t *cell);
/* Fails all asks to a node that has gone. */
void trp_asks_node_down(trp_dispatcher_t *d, uint64_t node, troupe_err_t reason);

/* The bytes of a refusal's text, which may be NULL. Cuts a long text between two characters of UTF-8. Any thread. */
size_t trp_ask_refusal_size(const char *text);

#endif
