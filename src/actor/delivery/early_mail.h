/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Mail for leased slots whose spawn has not come yet: a reference can reach a third dispatcher, and its
 * messages this one, before the spawn itself. Bounded, and no node can fill it: each has its share
 * (base/fair_share.h), and of bytes as many as a mailbox. Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_DELIVERY_EARLY_MAIL_H
#define TROUPE_ACTOR_DELIVERY_EARLY_MAIL_H

#include "actor/delivery/deliver.h"

/* Messages that wait on one dispatcher, for all slots together: 65,536 of one node alone. */
#define TRP_EARLY_MAIL_LEN_MAX 98304u

typedef struct trp_early_mail {
    trp_table_t queues;  /* By actor and node that the mail came from. */
    trp_table_t sources; /* By node, while mail of it waits. */
    size_t messages;
} trp_early_mail_t;

troupe_err_t trp_early_mail_init(trp_dispatcher_t *d);
void trp_early_mail_fini(trp_dispatcher_t *d);
/* Keeps a message for an actor to come; past the bounds it is dropped as "mailbox full". */
void trp_early_mail_add(trp_dispatcher_t *d, trp_message_t *message);
/* Delivers what waits for the actor that has just been bound to its slot. */
void trp_early_mail_claim(trp_dispatcher_t *d, uint64_t id);
/* Messages that wait, by kind. */
void trp_early_mail_count(const trp_dispatcher_t *d, uint64_t *user, uint64_t *system);

#endif
