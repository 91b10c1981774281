/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/delivery/mail_index.h"

#include "actor/delivery/mailbox.h"
#include "actor/memory/cell_extra.h"
#include "actor/threads/letter_queue.h"
#include "base/assert.h"
#include "base/memory.h"
#include "base/number.h"

constexpr uint64_t INDEX_IDLE_NS = TRP_NS_PER_S;

static void index_link(trp_mail_index_t *index, trp_mail_index_entry_t *entry, size_t link, uint64_t key)
{
    entry->links[link].entry = entry;
    trp_multimap_add(&index->map, &entry->links[link].link, key);
}

/* Returns false without memory. */
static bool index_add(trp_mail_index_t *index, trp_mail_keys_fn keys_of, trp_message_t *message, uint64_t place)
{
    trp_dispatcher_t *d = index->cell->dispatcher;
    uint64_t keys[2];
    if (message == nullptr) {
        return true;
    }
    if (!keys_of(d, message, keys)) {
        index->unkeyed++;
        return true;
    }

    if (!trp_multimap_reserve(&index->map, TRP_INDEX_LINKS)) {
        return false;
    }
    trp_mail_index_entry_t *entry = trp_pool_take(&d->pool, trp_pool_class(sizeof(*entry)), true);
    if (entry == nullptr) {
        return false;
    }

    entry->before = index->last;
    entry->unkeyed = index->unkeyed;
    entry->links[TRP_INDEX_SUCCESSOR].link.next = nullptr;

    index_link(index, entry, TRP_INDEX_SUBSCRIPTION, keys[TRP_INDEX_SUBSCRIPTION]);
    index_link(index, entry, TRP_INDEX_TOPIC, keys[TRP_INDEX_TOPIC]);
    index_link(index, entry, TRP_INDEX_PLACE, place);
    if (trp_mail_index_next(entry) != entry) {
        index_link(index, entry, TRP_INDEX_SUCCESSOR, trp_mail_index_successor_key(keys[TRP_INDEX_SUBSCRIPTION]));
    }
    return true;
}

static void index_remove(trp_mail_index_t *index, uint64_t place)
{
    trp_mail_index_entry_t *entry = trp_mail_index_find(index, place);
    if (entry == nullptr) {
        return;
    }

    /* If the first message of a topic goes, the second is no successor any more. */
    trp_mail_index_entry_t *successor = entry;
    if (entry->links[TRP_INDEX_SUCCESSOR].link.next == nullptr) {
        successor = trp_mail_index_next(entry);
    }
    if (successor->links[TRP_INDEX_SUCCESSOR].link.next != nullptr) {
        trp_multimap_remove(&index->map, &successor->links[TRP_INDEX_SUCCESSOR].link);
    }

    for (size_t i = 0; i < TRP_INDEX_SUCCESSOR; i++) {
        trp_multimap_remove(&index->map, &entry->links[i].link);
    }
    trp_pool_put(&index->cell->dispatcher->pool, trp_pool_class(sizeof(*entry)), entry);
}

/* Readers take messages from a queue without telling the index. */
static void index_skip(trp_mail_index_t *index, uint64_t head)
{
    for (; index->first < index->end && index->first < head; index->first++) {
        index_remove(index, index->first);
    }
    index->first = head;
    index->end = trp_max(index->end, head);
}

void trp_mail_index_drop(troupe_actor_t *cell)
{
    trp_mail_index_t *index = cell->extra != nullptr ? cell->extra->index : nullptr;
    if (index == nullptr) {
        return;
    }

    index_skip(index, index->end);
    for (trp_message_t *at = cell->head; at != nullptr && index->map.len > 0; at = at->next) {
        index_remove(index, (uintptr_t)at);
    }
    TRP_ASSERT(index->map.len == 0);

    trp_hash_table_fini(&index->map);
    trp_alarm_cancel(cell->dispatcher, &index->idle);
    trp_free(index);
    cell->extra->index = nullptr;
}

/* An unused index goes once most of its messages have gone, so that rare searches do not build it again each time. */
static void index_on_idle(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_mail_index_t *index = TRP_CONTAINER_OF(alarm, trp_mail_index_t, idle);
    const trp_letter_queue_t *queue = index->cell->extra->queue;
    if (queue != nullptr) {
        index_skip(index, trp_letter_queue_head(queue) - queue->skew);
    }

    if (index->is_used || index->map.len > index->map.mask / 8) {
        index->is_used = false;
        trp_alarm_set(d, alarm, d->now + INDEX_IDLE_NS);
    } else {
        trp_mail_index_drop(index->cell);
    }
}

trp_mail_index_t *trp_mail_index_get(troupe_actor_t *cell, uint32_t len_min)
{
    uint32_t len = cell->mail_len;
    if (cell->extra != nullptr && cell->extra->queue != nullptr) {
        len += trp_letter_queue_backlog(cell->extra->queue).len;
    }
    if (len < len_min) {
        return nullptr;
    }

    trp_extra_t *extra = trp_extra_get(cell);
    if (extra == nullptr) {
        return nullptr;
    }
    if (extra->index != nullptr) {
        return extra->index;
    }

    extra->index = trp_alloc(sizeof(trp_mail_index_t));
    if (extra->index != nullptr) {
        *extra->index = (trp_mail_index_t){.cell = cell, .idle.fn = index_on_idle, .is_used = true};
        index_on_idle(cell->dispatcher, &extra->index->idle);
    }
    return extra->index;
}

void trp_mail_index_extend(trp_mail_index_t *index, trp_mail_keys_fn keys_of)
{
    troupe_actor_t *cell = index->cell;
    const trp_letter_queue_t *queue = cell->extra->queue;
    index->is_used = true;

    if (queue != nullptr) {
        index_skip(index, trp_letter_queue_head(queue) - queue->skew);
        while (index->end + queue->skew < queue->tail &&
               index_add(index, keys_of, trp_letter_queue_at(queue, index->end + queue->skew)->message, index->end)) {
            index->end++;
        }
        return;
    }

    cell->flags |= TRP_CELL_INDEXED;
    trp_message_t *at = index->last != nullptr ? index->last->next : cell->head;
    while (at != nullptr && index_add(index, keys_of, at, (uintptr_t)at)) {
        index->last = at;
        at = at->next;
    }
}

/* ---- removing -------------------------------------------------------------------------------- */

TRP_NOINLINE void trp_mail_index_left(troupe_actor_t *cell, trp_message_t *before, trp_message_t *message)
{
    trp_extra_t *extra = cell->extra;
    trp_mail_index_t *index = extra->index;
    if (extra->searched == message) {
        extra->searched = before;
    }

    if (index != nullptr && index->last != nullptr) {
        if (index->last == message) {
            index->last = before;
        }
        index_remove(index, (uintptr_t)message);
        trp_mail_index_entry_t *next = trp_mail_index_find(index, (uintptr_t)message->next);
        if (next != nullptr) {
            next->before = before;
        }
    } else if (extra->searched == nullptr) {
        cell->flags &= ~(uint32_t)TRP_CELL_INDEXED;
    }
}

trp_message_t *trp_mailbox_unlink(troupe_actor_t *cell, trp_message_t *before)
{
    trp_message_t **link = before == nullptr ? &cell->head : &before->next;
    trp_message_t *message = *link;
    *link = message->next;
    if (cell->tail == message) {
        cell->tail = before;
    }

    cell->mail_len--;
    cell->mail_size -= message->size;
    cell->dispatcher->backlog -= trp_message_weight(message);
    if ((cell->flags & TRP_CELL_INDEXED) != 0) {
        trp_mail_index_left(cell, before, message);
    }
    return message;
}

trp_message_t *trp_mail_index_remove_letter(troupe_actor_t *cell, uint64_t position)
{
    trp_extra_t *extra = cell->extra;
    if (extra->index != nullptr) {
        index_remove(extra->index, position - extra->queue->skew);
    }
    return trp_letter_queue_remove(extra->queue, position);
}

static trp_message_t *index_search_mailbox(troupe_actor_t *cell, trp_message_match_fn matches, const void *context,
                                           uint32_t len_max)
{
    trp_message_t *before = nullptr;
    for (trp_message_t *at = cell->head; at != nullptr && len_max > 0; at = at->next) {
        if (matches(at, context)) {
            return trp_mailbox_unlink(cell, before);
        }
        before = at;
        len_max--;
    }
    return nullptr;
}

trp_message_t *trp_mailbox_take_oldest(troupe_actor_t *cell, trp_message_match_fn matches, const void *context,
                                       uint32_t len_max)
{
    trp_letter_queue_t *queue = cell->extra != nullptr ? cell->extra->queue : nullptr;
    trp_message_t *found = nullptr;
    if (queue != nullptr && trp_letter_queue_head(queue) != queue->tail) {
        for (uint64_t at = trp_letter_queue_lock(queue); found == nullptr && at < queue->tail && len_max > 0;
             at++, len_max--) {
            trp_message_t *message = trp_letter_queue_at(queue, at)->message;
            if (message != nullptr && matches(message, context)) {
                found = trp_mail_index_remove_letter(cell, at);
            }
        }
        pthread_mutex_unlock(&queue->mutex);
    }

    if (found != nullptr) {
        return found;
    }
    return index_search_mailbox(cell, matches, context, len_max);
}

/* ---- replacing ------------------------------------------------------------------------------- */

void trp_mail_index_replace(troupe_actor_t *cell, const trp_message_t *old, trp_message_t *message)
{
    trp_mail_index_t *index = cell->extra->index;
    if (cell->extra->searched == old) {
        cell->extra->searched = message;
    }
    if (index == nullptr || index->last == nullptr) {
        return;
    }

    if (index->last == old) {
        index->last = message;
    }

    trp_mail_index_entry_t *entry = trp_mail_index_find(index, (uintptr_t)old);
    if (entry != nullptr) {
        trp_multimap_remove(&index->map, &entry->links[TRP_INDEX_PLACE].link);
        index_link(index, entry, TRP_INDEX_PLACE, (uintptr_t)message);
    }

    trp_mail_index_entry_t *next = trp_mail_index_find(index, (uintptr_t)message->next);
    if (next != nullptr) {
        next->before = message;
    }
}
