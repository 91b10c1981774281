/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The ids of a topic's recent entries. Those that one callback stores form a *block*, which is one cell.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_IDS_H
#define TROUPE_DURABLE_OWNER_IDS_H

#include "durable/owner/log.h"

/* The number of the recent entry with that id; 0: there is none, or the id is empty. */
uint64_t trp_durable_ids_find(const trp_durable_topic_t *topic, trp_view_t id);
/* Notes the id of the last entry. Follow it with trp_durable_ids_save. */
troupe_err_t trp_durable_ids_add(trp_durable_topic_t *topic, trp_view_t id);
/* Writes the new ids as a block. */
troupe_err_t trp_durable_ids_save(trp_durable_topic_t *topic);
/* Removes some blocks that are too old or too many. */
troupe_err_t trp_durable_ids_expire(trp_durable_topic_t *topic);

troupe_err_t trp_durable_ids_restore(trp_durable_topic_t *topic, trp_view_t body);
void trp_durable_ids_fini(trp_durable_topic_t *topic);

#endif
