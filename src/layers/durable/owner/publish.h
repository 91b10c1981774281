/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Takes producers' batches, and stores a retried batch once.
 *
 * A producer has one batch in flight, and numbers its batches. The topic remembers each producer's *last batch*, in the
 * transaction that stores the batch: its number, and the answer to it.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_PUBLISH_H
#define TROUPE_DURABLE_OWNER_PUBLISH_H

#include "durable/owner/log.h"

/* Takes a producer's last batch at the load. EBODY, ENOMEM. */
troupe_err_t trp_durable_publish_restore(trp_durable_topic_t *topic, const troupe_store_row_t *row);
void trp_durable_publish_fini(trp_durable_topic_t *topic);

/* Call it for each message of the topic. */
void trp_durable_publish_note_mail(trp_durable_topic_t *topic);
/* These two handle a PUBLISH and a FORGET. */
troupe_err_t trp_durable_publish_receive(trp_durable_topic_t *topic, const trp_durable_frame_t *frame);
troupe_err_t trp_durable_publish_forget(trp_durable_topic_t *topic, uint64_t producer);
/* Refuses a request that would add rows to a full store. Its sender tries again. */
troupe_err_t trp_durable_publish_refuse_full(trp_durable_topic_t *topic, troupe_ref_t asker);

#endif
