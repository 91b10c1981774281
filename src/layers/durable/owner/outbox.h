/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Moves the entries that entities have committed from the outbox (entity/fence/outbox.h) to the topic's log.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_OUTBOX_H
#define TROUPE_DURABLE_OWNER_OUTBOX_H

#include "durable/owner/log.h"

/* The error of the dead letter that an entry becomes if another one has its id. */
#define TRP_DURABLE_OUTBOX_ID_IN_USE "id_in_use"

/* Handles an OUTBOX: starts to read the topic's cells, from that clock on. */
troupe_err_t trp_durable_outbox_receive(trp_durable_topic_t *topic, uint64_t clock);

#endif
