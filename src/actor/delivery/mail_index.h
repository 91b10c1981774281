/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Removal from the middle of a backlog. A long backlog that is searched by key gets an index, which each search extends
 * to the messages that have arrived since. An inbox's index covers its queue, and an actor's its mailbox.
 *
 *     key of a message, or its place -> entry {the place: an address and its predecessor, or a position in the queue}
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_DELIVERY_MAIL_INDEX_H
#define TROUPE_ACTOR_DELIVERY_MAIL_INDEX_H

#include "actor/api/mailbox.h"

/* Removes and returns the message behind `before`, or the first one. */
trp_message_t *trp_mailbox_unlink(troupe_actor_t *cell, trp_message_t *before);

/* Frees the index, if there is one. Requires `cell->extra`. */
void trp_mail_index_drop(troupe_actor_t *cell);

#endif
