/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Names an actor's subscriptions, and those that have filled its mailbox.
 *
 * Thread rule: one dispatcher. */

#ifndef TROUPE_NODE_MONITOR_MAIL_SOURCES_H
#define TROUPE_NODE_MONITOR_MAIL_SOURCES_H

#include "actor/api/mailbox.h"
#include "base/label.h"

constexpr uint32_t TRP_MAIL_TOPICS_SIZE = TRP_LABEL_SIZE + 32u; /* One label, and " and 12 more". */

/* Lists the subscriptions that have brought a tenth of the backlog or more, and those that drop messages. */
void trp_mail_sources_write(const troupe_actor_t *cell, char out[TRP_MAIL_TOPICS_SIZE]);

/* Lists all subscriptions of the actor. */
void trp_mail_sources_write_all(const troupe_actor_t *cell, char out[TRP_MAIL_TOPICS_SIZE]);

/* Whether the actor is behind only as its program has chosen: a policy drops its messages, and no sender waits. */
bool trp_mail_sources_are_skipped(const troupe_actor_t *cell);

#endif
