/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Replays: how a subscription with `last` fetches its values, at its subscriber's pace.
 *
 *     waiting --active, joined--> placing --in effect here--> awaiting members --in effect there--> catching up --> live
 *                                                             |<------------ pages ------------>|           marker
 *
 * A live replay still asks each source that appears or returns. A guest's outage begins its replays anew.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_PUBSUB_LAST_REPLAY_H
#define TROUPE_PUBSUB_LAST_REPLAY_H

#include "pubsub/shard.h"
#include "pubsub/tasks.h"

/* Gives the subscription a replay, or begins its replay anew. `tag` comes back in the marker. ENOMEM. */
troupe_err_t trp_replay_begin(trp_pubsub_shard_t *shard, trp_subscription_t *subscription, uint64_t tag,
                              uint32_t timeout_ms);
/* The next two do nothing if the subscription has no replay. This one follows its activation. */
void trp_replay_wake(trp_pubsub_shard_t *shard, trp_subscription_t *subscription);
void trp_replay_end(trp_pubsub_shard_t *shard, trp_subscription_t *subscription);

/* An outage of this guest has begun. */
void trp_replay_restart_all(trp_pubsub_shard_t *shard);
void trp_replay_fini(trp_pubsub_shard_t *shard);

/* Ignores a token that no replay of this dispatcher waits for. */
void trp_replay_take_ack(trp_pubsub_shard_t *shard, const trp_acked_message_t *acked);

#endif
