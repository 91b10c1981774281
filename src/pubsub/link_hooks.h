/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The hooks that pub/sub registers with the link.
 *
 * Thread rule: before the link's start. */

#ifndef TROUPE_PUBSUB_LINK_HOOKS_H
#define TROUPE_PUBSUB_LINK_HOOKS_H

#include "pubsub/shard.h"

/* Registers them; nothing when the node has no link. */
troupe_err_t trp_pubsub_hooks_register(trp_pubsub_t *pubsub);

/* The pattern's only subscriber, if it takes the name without policy or flow control. The id may be another pattern's
 * by now. On the shard's dispatcher. */
troupe_actor_t *trp_pubsub_hooks_once_cell(trp_pubsub_shard_t *shard, uint32_t pattern, trp_view_t name,
                                           uint32_t *ret_id);

#endif
