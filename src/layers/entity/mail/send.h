/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sending to entities, for other modules. The public functions are in the same file.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ENTITY_MAIL_SEND_H
#define TROUPE_ENTITY_MAIL_SEND_H

#include <troupe/inbox.h>

#include "actor/api/threads.h"
#include "entity/mail/keyed_message.h"
#include "entity/mail/router.h"

/* A request that a service's front passes on. */
typedef struct trp_entity_call {
    troupe_entity_t to;
    bool may_start; /* Otherwise it is dropped if its entity does not run. */
    const trp_call_forward_t *forward;
    const void *context;
} trp_entity_call_t;

/* Sends a copy of the message that `self` is handling, in its sender's name. EOVERLOAD, ENOMEM. */
troupe_err_t trp_entity_pass_call(troupe_actor_t *self, const troupe_message_t *request, const trp_entity_call_t *call);

/* As troupe_entity_ask, for a question that is worth handling even if its answer comes too late. */
troupe_err_t trp_entity_ask_without_deadline(troupe_actor_t *self, troupe_entity_t to, const trp_typed_body_t *body,
                                             uint32_t timeout_ms, troupe_reply_fn on_reply, void *context);

/* Tells an entity from a task. A failure is counted as a drop. */
void trp_entity_notify(trp_dispatcher_t *d, const troupe_entity_t *to, troupe_type_t type, trp_view_t body);

/* The same for the question of an ask that the caller has opened. A failure is an answer to it. */
void trp_entity_send_question(trp_dispatcher_t *d, uint64_t ask, const troupe_entity_t *to, troupe_type_t type,
                              trp_view_t body);

/* The bytes of messages that have ever come from other nodes, and those that wait to reach them. */
uint64_t trp_entity_bytes_in(trp_dispatcher_t *d);
uint64_t trp_entity_bytes_undelivered(trp_dispatcher_t *d);

/* A thread's sends, with encoded headers. Any thread but a dispatcher. */
troupe_err_t trp_inbox_entity_tell(troupe_inbox_t *inbox, troupe_entity_t to, const trp_typed_body_t *body,
                                   trp_view_t headers, uint32_t timeout_ms);
/* Ignores the receiver in `question`. */
troupe_err_t trp_inbox_entity_ask(troupe_inbox_t *inbox, troupe_entity_t to, trp_question_t question,
                                  troupe_letter_t **ret_reply);
troupe_err_t trp_inbox_entity_ask_begin(troupe_inbox_t *inbox, troupe_entity_t to, const trp_typed_body_t *body,
                                        trp_view_t headers, const troupe_ask_options_t *options);

#endif
