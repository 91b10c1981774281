/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A set of topics that have had a subscriber on another node. A guest that is away knows no other node's
 * subscriptions, so such sets say which of its publishes count as lost.
 *
 * The set is a Bloom filter, so its memory is fixed however many names come and go. It never misses a topic. With tens of
 * thousands of names, it also claims some that it was not given. A pattern has a key for each of its beginnings, and
 * one for its end, so a topic can be matched token by token as in a trie:
 *
 *     orders.*.paid       orders      orders.*      orders.*.paid      orders.*.paid (end)
 *
 * Thread rule: the system dispatcher changes it, and any thread asks. */

#ifndef TROUPE_PUBSUB_REMOTE_TOPICS_H
#define TROUPE_PUBSUB_REMOTE_TOPICS_H

#include "pubsub/directory/intern.h"

typedef struct trp_remote_topics trp_remote_topics_t;

/* Returns NULL without memory. Free it with trp_free. */
trp_remote_topics_t *trp_remote_topics_create(const trp_intern_t *names);

void trp_remote_topics_clear(trp_remote_topics_t *topics);
/* `name` is a topic, a pattern or a path. The members of groups are kept apart from plain subscribers. */
void trp_remote_topics_add(trp_remote_topics_t *topics, const trp_atom_t *name, bool is_group);
/* `name` is a topic or a path. */
bool trp_remote_topics_has(const trp_remote_topics_t *topics, const trp_atom_t *name, bool is_group);

#endif
