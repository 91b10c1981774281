/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Publishes to all plain subscribers of a topic.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_PUBSUB_PUBLISH_PUBLISH_H
#define TROUPE_PUBSUB_PUBLISH_PUBLISH_H

#include "pubsub/publish/outgoing.h"

/* Where a publication goes: bits. */
typedef enum trp_scope {
    TRP_SCOPE_HERE = 1 << 0,   /* This node's dispatchers. */
    TRP_SCOPE_OTHERS = 1 << 1, /* Other nodes. */
    TRP_SCOPE_GROUPS = 1 << 2, /* One member of each group. */
    TRP_SCOPE_PLAIN = TRP_SCOPE_HERE | TRP_SCOPE_OTHERS,
    TRP_SCOPE_ALL = TRP_SCOPE_PLAIN | TRP_SCOPE_GROUPS,
} trp_scope_t;

/* To all subscribers in the scope; where there are none it is dropped. */
void trp_publish_all(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic, const trp_publication_t *what,
                     trp_scope_t scope);
/* The same in all scopes, for a shared body that is not sent again. So an object's encoding need not be kept. */
void trp_publish_body_once(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic, trp_publication_t what);

/* For other nodes only: replaces a shared contract's message by its encoding in `bytes`, if that is quick. */
void trp_publish_pack_shared(const trp_pubsub_shard_t *shard, trp_publication_t *what,
                             uint8_t bytes[TRP_FLAT_BODY_PACKED_SIZE]);

/* ---- once ------------------------------------------------------------------------------------ */

/* Publishing to a name that is used once, such as a reply's, without interning it.
 *
 * Thread rule: the shard's dispatcher. */

/* Sends a new name that only patterns of one other node want inline, and leaves a fingerprint, so that its second use
 * interns it. False: nothing was sent. */
bool trp_publish_uninterned(trp_pubsub_shard_t *shard, trp_view_t name, const trp_link_brief_t *brief);

/* Publishes within the node. False: nothing was done, because more than one pattern on one dispatcher may want the name, or flow control is on. */
bool trp_once_publish(trp_pubsub_shard_t *shard, trp_view_t name, const trp_publication_t *what);

#endif
