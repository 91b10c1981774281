/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Publishing within the node to a name that is used once, such as a reply's, without interning it.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_PUBSUB_PUBLISH_ONCE_H
#define TROUPE_PUBSUB_PUBLISH_ONCE_H

#include "pubsub/publish/outgoing.h"

/* False: nothing was done, because more than one pattern on one dispatcher may want the name, or flow control is on. */
bool trp_once_publish(trp_pubsub_shard_t *shard, trp_view_t name, const trp_publication_t *what);

#endif
