/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Before its first join, a guest knows no other node's subscribers. Its threads wait for the join, but its actors cannot,
 * and their publishes reach only local receivers. So the guest counts these publishes by topic. At the join, those of
 * the topics that have subscribers elsewhere count as lost.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_PUBSUB_PUBLISH_FIRST_JOIN_H
#define TROUPE_PUBSUB_PUBLISH_FIRST_JOIN_H

#include "actor/api/send.h"
#include "pubsub/shard.h"

/* Counts a publish. `is_taken`: it has a local receiver. Returns false if the first join is over. */
bool trp_first_join_count(trp_pubsub_t *pubsub, const trp_atom_t *name, const trp_remote_mail_t *mail, bool is_taken);

#endif
