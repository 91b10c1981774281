/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a shard does as its actors and its dispatcher end.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_PUBSUB_SUBSCRIBE_SUBSCRIBE_H
#define TROUPE_PUBSUB_SUBSCRIBE_SUBSCRIBE_H

#include "pubsub/shard.h"

#define TRP_PUBSUB_OPS_MAX (1u << 20) /* Acknowledgements under way on one dispatcher. */

/* The runtime's: an actor of this dispatcher has ended. */
void trp_pubsub_shard_ended_fn(void *context, trp_dispatcher_t *d, uint64_t id);
void trp_pubsub_shard_free_ops(trp_pubsub_shard_t *shard);

#endif
