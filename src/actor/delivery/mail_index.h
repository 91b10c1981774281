/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A long backlog that is searched by key gets an index, which each search extends to the messages that have arrived
 * since. An inbox's index covers its queue, and an actor's its mailbox.
 *
 *     key of a message, or its place -> entry {the place: an address and its predecessor, or a position in the queue}
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_DELIVERY_MAIL_INDEX_H
#define TROUPE_ACTOR_DELIVERY_MAIL_INDEX_H

#include "actor/api/mailbox.h"
#include "base/multimap.h"

/* The links of an entry. Only a message that follows another of its topic has the last one. */
enum : uint8_t { TRP_INDEX_SUBSCRIPTION, TRP_INDEX_TOPIC, TRP_INDEX_PLACE, TRP_INDEX_SUCCESSOR, TRP_INDEX_LINKS };

typedef struct trp_mail_index_link {
    trp_multimap_link_t link;
    struct trp_mail_index_entry *entry;
} trp_mail_index_link_t;

typedef struct trp_mail_index_entry {
    trp_mail_index_link_t links[TRP_INDEX_LINKS];
    trp_message_t *before;
    uint32_t unkeyed; /* The index's count when the entry was made. */
} trp_mail_index_entry_t;

typedef struct trp_mail_index {
    trp_multimap_t map;
    troupe_actor_t *cell;
    trp_message_t *last; /* The mailbox is indexed up to this message, */
    uint64_t first, end; /* or the queue between these positions. */
    uint32_t unkeyed;    /* Counts the messages without keys that it has passed. */
    trp_alarm_t idle;
    bool is_used; /* Since the alarm was set. */
} trp_mail_index_t;

static inline trp_mail_index_entry_t *trp_mail_index_find(const trp_mail_index_t *index, uint64_t key)
{
    trp_multimap_link_t *link = trp_multimap_find(&index->map, key).first;
    if (link == nullptr) {
        return nullptr;
    }
    return TRP_CONTAINER_OF(link, trp_mail_index_link_t, link)->entry;
}

/* The next message of the entry's topic, or the first one after the last. */
static inline trp_mail_index_entry_t *trp_mail_index_next(const trp_mail_index_entry_t *entry)
{
    return TRP_CONTAINER_OF(entry->links[TRP_INDEX_TOPIC].link.next, trp_mail_index_link_t, link)->entry;
}

/* The key of a subscription's successors. Its two top bits tell it from all other keys and from places. */
static inline uint64_t trp_mail_index_successor_key(uint64_t key)
{
    return (key & ~TRP_MAIL_KEY) | TRP_MAIL_KEY >> 1;
}

/* NULL if the backlog is shorter than `len_min`, or without memory. */
trp_mail_index_t *trp_mail_index_get(troupe_actor_t *cell, uint32_t len_min);

/* Adds the messages that have arrived since the last search. An inbox's queue is locked. */
void trp_mail_index_extend(trp_mail_index_t *index, trp_mail_keys_fn keys_of);

/* The inbox's queue is locked. */
trp_message_t *trp_mail_index_remove_letter(troupe_actor_t *cell, uint64_t position);

/* Whatever has pointed to `old` in the mailbox now points to `message`, which has the same keys. */
void trp_mail_index_replace(troupe_actor_t *cell, const trp_message_t *old, trp_message_t *message);

#endif
