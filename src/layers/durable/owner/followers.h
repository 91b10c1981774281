/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A topic's followers. A FOLLOW at the end of the log waits for the next entry, for a few seconds. The topic stores
 * nothing about it, so after a move, a crash or an outage a follower only asks again.
 *
 * Once a follower has asked, the topic keeps its newest entries in memory. So only followers that are far behind cause
 * reads of the store.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_FOLLOWERS_H
#define TROUPE_DURABLE_OWNER_FOLLOWERS_H

#include "durable/owner/log.h"

/* Answers the FOLLOW that is being handled, or lets it wait. */
troupe_err_t trp_followers_receive(trp_durable_topic_t *topic, const trp_durable_follow_t *follow);
/* Call it for each entry that is appended. `before_ms` is the time of the entry before it. */
void trp_followers_offer(trp_durable_topic_t *topic, const trp_durable_entry_t *entry, uint64_t before_ms);
/* Answers those that wait, if there are new entries or their time is over. */
troupe_err_t trp_followers_serve(trp_durable_topic_t *topic);
/* Fails those that wait, so that they ask the next owner. */
void trp_followers_fini(trp_durable_topic_t *topic);

#endif
