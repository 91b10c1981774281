/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The order of a subscription's values among the messages of other senders.
 *
 * A value keeps its order with its own sender's messages. But a topic may move to another actor or node, and different
 * senders have no order. So a subscription with `last` *notes* the sender and the time of each topic's latest message,
 * and skips an older value of another sender. All times are this node's, so clocks need not agree.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_PUBSUB_LAST_NOTES_H
#define TROUPE_PUBSUB_LAST_NOTES_H

#include "pubsub/publish/outgoing.h"

/* Zeroed memory has no notes. */
struct trp_notes {
    /* The notes of adjacent topic ids share a chunk. Ids are reused, so ever new topics do not make the map grow. */
    trp_map_t chunks;
    /* The first replay is over. From then on, the subscriber may show a quiet topic that has lost its note, so it gets
     * tombstones without one. */
    bool has_view;
};

void trp_notes_clear(trp_notes_t *notes);
/* After an outage, every value is news again. The subscriber may have kept its view, so it must also get tombstones. */
void trp_notes_outdate(trp_notes_t *notes);

/* Notes a live message. Its time is that of its arrival. */
void trp_notes_take_live(trp_notes_t *notes, const trp_route_cache_topic_t *topic, const trp_publication_t *what,
                         uint64_t now_ns);

/* Notes a value that was asked for at `asked_ns`, and had that age at its source. False: it must be skipped. So is a
 * tombstone if the subscriber has nothing to clear. */
bool trp_notes_take_value(trp_notes_t *notes, const trp_route_cache_topic_t *topic, const trp_publication_t *what,
                          uint64_t asked_ns, int64_t age_ns);

#endif
