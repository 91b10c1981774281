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

#endif
