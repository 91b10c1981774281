/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Mail for reserved slots whose spawn has not arrived yet. A third dispatcher can learn the reference, and its
 * messages can overtake the spawn. Each node gets a fair share of the messages (base/fair_share.h), and as many
 * bytes as a mailbox. Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_DELIVERY_EARLY_MAIL_H
#define TROUPE_ACTOR_DELIVERY_EARLY_MAIL_H

#include "actor/delivery/deliver.h"

/* Per dispatcher. A single node can use 65,536. */
constexpr uint32_t TRP_EARLY_MAIL_LEN_MAX = 98304;

typedef struct trp_early_mail {
    trp_table_t queues;  /* By actor and source node. */
    trp_table_t sources; /* The nodes that have mail waiting. */
    size_t messages;
} trp_early_mail_t;

troupe_err_t trp_early_mail_init(trp_dispatcher_t *d);
void trp_early_mail_fini(trp_dispatcher_t *d);
/* Queues a message. Past the bounds it is dropped as "mailbox full". */
void trp_early_mail_add(trp_dispatcher_t *d, trp_message_t *message);
/* Delivers the mail of an actor that has just been bound to its slot. */
void trp_early_mail_claim(trp_dispatcher_t *d, uint64_t id);
/* Adds the waiting messages to the counts. */
void trp_early_mail_count(const trp_dispatcher_t *d, uint64_t *user, uint64_t *system);

#endif
