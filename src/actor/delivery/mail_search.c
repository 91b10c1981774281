/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finds and replaces messages in the middle of a backlog by their keys, for the policies that drop. */

#include "actor/api/threads.h"
#include "actor/delivery/mail_index.h"
#include "actor/delivery/mailbox.h"
#include "actor/flow/receiver/congestion.h"
#include "actor/memory/cell_extra.h"
#include "actor/threads/letter_queue.h"
#include "base/assert.h"

/* A shorter backlog is searched without an index. */
constexpr uint32_t SEARCH_INDEX_LEN_MIN = 16;

/* ---- searching by key ------------------------------------------------------------------------ */

/* Where a message waits: at a position of an inbox's queue, or in the mailbox. */
typedef struct mail_place {
    trp_message_t *message;
    bool is_letter;
    uint32_t unkeyed; /* Differs between two places if a message without keys is between them. */
    union {
        uint64_t position;
        trp_message_t *before;
    };
} mail_place_t;

/* A search for the oldest messages with a key. It asks the index, and then walks over the rest of the backlog. */
typedef struct mail_search {
    troupe_actor_t *cell;
    trp_mail_keys_fn keys_of;
    trp_mail_index_t *index;    /* May be NULL. */
    trp_letter_queue_t *locked; /* NULL: no letter waits. */
    uint32_t unkeyed;           /* As in a place, for the end of the backlog. */
    uint32_t len;
    mail_place_t found[2];
} mail_search_t;

/* The backlog stands still until search_end. It gets an index if it has `index_len` messages. */
static TRP_ALWAYS_INLINE void search_begin(mail_search_t *search, troupe_actor_t *cell, trp_mail_keys_fn keys_of,
                                           uint32_t index_len)
{
    search->cell = cell;
    search->keys_of = keys_of;
    search->index = trp_mail_index_get(cell, index_len);
    search->locked = nullptr;
    search->unkeyed = 0;
    search->len = 0;

    trp_letter_queue_t *queue = cell->extra != nullptr ? cell->extra->queue : nullptr;
    if (queue != nullptr && (search->index != nullptr || trp_letter_queue_head(queue) != queue->tail)) {
        /* An inbox's index covers only its queue, so the mail moves there first. */
        for (uint32_t len = 0; search->index != nullptr && cell->mail_len != 0 && cell->mail_len != len;) {
            len = cell->mail_len;
            trp_inbox_refill(cell);
        }
        (void)trp_letter_queue_lock(queue);
        search->locked = queue;
    }

    if (search->index != nullptr) {
        trp_mail_index_extend(search->index, keys_of);
    }
}

static void search_end(const mail_search_t *search)
{
    if (search->locked != nullptr) {
        pthread_mutex_unlock(&search->locked->mutex);
    }
}

static void search_add_entry(mail_search_t *search, const trp_mail_index_entry_t *entry)
{
    const uint64_t key = entry->links[TRP_INDEX_PLACE].link.key;
    mail_place_t *place = &search->found[search->len++];
    *place =
        (mail_place_t){.message = (trp_message_t *)(uintptr_t)key, .unkeyed = entry->unkeyed, .before = entry->before};

    if (search->locked != nullptr) {
        place->is_letter = true;
        place->position = key + search->locked->skew;
        place->message = trp_letter_queue_at(search->locked, place->position)->message;
    }
}

static TRP_ALWAYS_INLINE bool search_matches(mail_search_t *search, trp_message_t *message, uint64_t key)
{
    uint64_t keys[2];
    if (!search->keys_of(search->cell->dispatcher, message, keys)) {
        search->unkeyed++;
        return false;
    }
    return keys[TRP_INDEX_TOPIC] == key || keys[TRP_INDEX_SUBSCRIPTION] == key;
}

/* Finds up to `len` messages, which is 1 for the key of a subscription, or 2 for that of a topic. */
static TRP_ALWAYS_INLINE void search_find(mail_search_t *search, uint64_t key, uint32_t len)
{
    const trp_mail_index_t *index = search->index;
    const trp_mail_index_entry_t *entry = nullptr;
    if (index != nullptr) {
        entry = trp_mail_index_find(index, key);
    }
    if (entry != nullptr) {
        search_add_entry(search, entry);
        if (len > 1 && trp_mail_index_next(entry) != entry) {
            search_add_entry(search, trp_mail_index_next(entry));
        }
    }
    search->unkeyed = index != nullptr ? index->unkeyed : 0;

    const trp_letter_queue_t *queue = search->locked;
    if (queue != nullptr) {
        uint64_t at = 0;
        if (index != nullptr) {
            at = index->end + queue->skew;
        } else {
            at = trp_letter_queue_head(queue);
        }

        for (; at < queue->tail && search->len < len; at++) {
            trp_message_t *message = trp_letter_queue_at(queue, at)->message;
            if (message != nullptr && search_matches(search, message, key)) {
                search->found[search->len++] =
                    (mail_place_t){.message = message, .is_letter = true, .unkeyed = search->unkeyed, .position = at};
            }
        }
    }

    trp_message_t *before = index != nullptr ? index->last : nullptr;
    trp_message_t *at = before != nullptr ? before->next : search->cell->head;
    for (; at != nullptr && search->len < len; at = at->next) {
        if (search_matches(search, at, key)) {
            search->found[search->len++] = (mail_place_t){.message = at, .unkeyed = search->unkeyed, .before = before};
        }
        before = at;
    }
}

/* ---- replacing ------------------------------------------------------------------------------- */

/* Other letters may get new positions. */
static trp_message_t *place_remove(troupe_actor_t *cell, const mail_place_t *place)
{
    if (place->is_letter) {
        return trp_mail_index_remove_letter(cell, place->position);
    }
    return trp_mailbox_unlink(cell, place->before);
}

/* Returns the message that was there. */
static trp_message_t *place_replace(troupe_actor_t *cell, const mail_place_t *place, trp_message_t *message)
{
    trp_message_t *old = place->message;
    if (place->is_letter) {
        trp_letter_queue_replace(cell->extra->queue, place->position, message);
        return old;
    }

    trp_message_t **link = place->before == nullptr ? &cell->head : &place->before->next;
    message->next = old->next;
    *link = message;
    if (cell->tail == old) {
        cell->tail = message;
    }

    cell->mail_size += (size_t)message->size - old->size;
    cell->dispatcher->backlog += trp_message_weight(message) - trp_message_weight(old);
    if ((cell->flags & TRP_CELL_INDEXED) != 0) {
        trp_mail_index_replace(cell, old, message);
    }
    return old;
}

/* Takes one of the two messages that were found. */
static trp_message_t *search_take_spare(const mail_search_t *search, bool keeps_order, bool has_third)
{
    troupe_actor_t *cell = search->cell;
    const mail_place_t *first = &search->found[0];
    const mail_place_t *second = &search->found[1];
    if (keeps_order && first->unkeyed != second->unkeyed) {
        const mail_place_t *spare = has_third ? second : first; /* The topic's newest message must stay. */
        return place_remove(cell, spare);
    }

    if (!second->is_letter) {
        return place_replace(cell, first, place_remove(cell, second));
    }

    /* A removal may move the first letter, so it comes last. */
    trp_message_t *old = place_replace(cell, first, second->message);
    (void)place_remove(cell, second);
    return old;
}

/* Takes the one message that was found, in exchange for a new one. */
static trp_message_t *search_take_only(const mail_search_t *search, bool keeps_order, trp_message_t **message_p)
{
    troupe_actor_t *cell = search->cell;
    const mail_place_t *place = &search->found[0];
    trp_message_t *message = *message_p;
    if (message == nullptr || (keeps_order && place->unkeyed != search->unkeyed)) {
        return nullptr;
    }
    if (!trp_mailbox_may_replace(cell, place->message, message)) {
        return place_remove(cell, place);
    }

    trp_message_t *old = place_replace(cell, place, message);
    *message_p = nullptr;

    /* Flow control must still see an actor's backlog grow, and the questions to it. */
    if (!trp_congestion_is_inbox(cell) && !trp_mailbox_is_plain(cell)) {
        (void)trp_congestion_offer(cell->dispatcher, cell, message, &(trp_arrival_t){.is_lossy = true});
    }
    return old;
}

trp_message_t *trp_mailbox_replace_keyed(troupe_actor_t *cell, const trp_mail_query_t *query, trp_message_t **message_p)
{
    mail_search_t search;
    search_begin(&search, cell, query->keys_of, SEARCH_INDEX_LEN_MIN);
    search_find(&search, query->key, 2);

    trp_message_t *taken = nullptr;
    if (search.len == 2) {
        taken = search_take_spare(&search, query->keeps_order, *message_p != nullptr);
    } else if (search.len == 1) {
        taken = search_take_only(&search, query->keeps_order, message_p);
    }

    search_end(&search);
    return taken;
}

trp_message_t *trp_mailbox_thin_keyed(troupe_actor_t *cell, const trp_mail_query_t *query)
{
    /* Only an index knows the successors, so even two messages get one. */
    mail_search_t search;
    search_begin(&search, cell, query->keys_of, 2);

    const trp_mail_index_entry_t *successor = nullptr;
    if (search.index != nullptr) {
        successor = trp_mail_index_find(search.index, trp_mail_index_successor_key(query->key));
    }

    trp_message_t *taken = nullptr;
    if (successor != nullptr) {
        search_find(&search, successor->links[TRP_INDEX_TOPIC].link.key, 2);
        TRP_ASSERT(search.len == 2);
        const bool has_third = trp_mail_index_next(trp_mail_index_next(successor)) != successor;
        taken = search_take_spare(&search, query->keeps_order, has_third);
    }

    search_end(&search);
    return taken;
}

trp_message_t *trp_mailbox_take_keyed(troupe_actor_t *cell, const trp_mail_query_t *query)
{
    mail_search_t search;
    search_begin(&search, cell, query->keys_of, SEARCH_INDEX_LEN_MIN);
    search_find(&search, query->key, 1);

    trp_message_t *taken = nullptr;
    if (search.len > 0) {
        taken = place_remove(cell, &search.found[0]);
    }

    search_end(&search);
    return taken;
}
