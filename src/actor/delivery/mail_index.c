/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/delivery/mail_index.h"

#include "actor/memory/cell_extra.h"
#include "actor/threads/letter_queue.h"
#include "base/memory.h"
#include "base/multimap.h"

#define INDEX_LEN_MIN 16u /* A shorter backlog is searched without an index. */
#define INDEX_IDLE_NS TRP_NS_PER_S
#define INDEX_PLACE 2u /* The link after the message's own keys. */

typedef struct index_link {
    trp_multimap_link_t link;
    struct index_entry *entry;
} index_link_t;

typedef struct index_entry {
    index_link_t links[INDEX_PLACE + 1];
    trp_message_t *before;
} index_entry_t;

typedef struct trp_mail_index {
    trp_multimap_t map;
    troupe_actor_t *cell;
    trp_message_t *last; /* The mailbox is indexed up to this message, */
    uint64_t first, end; /* or the queue between these positions. */
    trp_alarm_t idle;
    bool is_used; /* Since the alarm was set. */
} mail_index_t;

/* ---- entries --------------------------------------------------------------------------------- */

static index_entry_t *index_find(const mail_index_t *index, uint64_t key)
{
    trp_multimap_link_t *link = trp_multimap_find(&index->map, key).first;
    return link != NULL ? TRP_CONTAINER_OF(link, index_link_t, link)->entry : NULL;
}

/* Returns false without memory. */
static bool index_add(mail_index_t *index, trp_message_keys_fn keys_of, trp_message_t *message,
                      uint64_t place)
{
    trp_dispatcher_t *d = index->cell->dispatcher;
    uint64_t keys[] = {0, 0, place};
    if (message == NULL || !keys_of(d, message, keys)) {
        return true;
    }
    index_entry_t *entry = trp_multimap_reserve(&index->map, TRP_ARRAY_LEN(keys))
                               ? trp_pool_take(&d->pool, trp_pool_class(sizeof(*entry)), true)
                               : NULL;
    if (entry == NULL) {
        return false;
    }
    entry->before = index->last;
    for (size_t i = 0; i < TRP_ARRAY_LEN(keys); i++) {
        entry->links[i].entry = entry;
        trp_multimap_add(&index->map, &entry->links[i].link, keys[i]);
    }
    return true;
}

static void index_remove(mail_index_t *index, uint64_t place)
{
    index_entry_t *entry = index_find(index, place);
    if (entry == NULL) {
        return;
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(entry->links); i++) {
        trp_multimap_remove(&index->map, &entry->links[i].link);
    }
    trp_pool_put(&index->cell->dispatcher->pool, trp_pool_class(sizeof(*entry)), entry);
}

/* Readers take messages from a queue without telling the index. */
static void index_skip(mail_index_t *index, uint64_t head)
{
    for (; index->first < index->end && index->first < head; index->first++) {
        index_remove(index, index->first);
    }
    index->first = head;
    index->end = index->end > head ? index->end : head;
}

void trp_mail_index_drop(troupe_actor_t *cell)
{
    mail_index_t *index = cell->extra->index;
    if (index == NULL) {
        return;
    }
    index_skip(index, index->end);
    for (trp_message_t *at = cell->head; at != NULL && index->map.len > 0; at = at->next) {
        index_remove(index, (uintptr_t)at);
    }
    TRP_ASSERT(index->map.len == 0);
    trp_hash_table_fini(&index->map);
    trp_alarm_cancel(cell->dispatcher, &index->idle);
    trp_free(index);
    cell->extra->index = NULL;
}

/* An unused index goes once half of its messages have gone, so that rare searches do not build it again each time. */
static void index_on_idle(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    mail_index_t *index = TRP_CONTAINER_OF(alarm, mail_index_t, idle);
    const trp_letter_queue_t *queue = index->cell->extra->queue;
    if (queue != NULL) {
        index_skip(index, trp_letter_queue_head(queue) - queue->skew);
    }
    if (index->is_used || index->map.len > index->map.mask / 8) {
        index->is_used = false;
        trp_alarm_set(d, alarm, d->now + INDEX_IDLE_NS);
    } else {
        trp_mail_index_drop(index->cell);
    }
}

/* NULL if the backlog is short, or without memory. */
static mail_index_t *index_get(troupe_actor_t *cell)
{
    trp_extra_t *extra = cell->extra;
    const uint32_t queued =
        extra != NULL && extra->queue != NULL ? trp_letter_queue_backlog(extra->queue).len : 0;
    if (cell->mail_len + queued < INDEX_LEN_MIN || (extra = trp_extra_get(cell)) == NULL) {
        return NULL;
    }
    if (extra->index == NULL && (extra->index = trp_alloc(sizeof(mail_index_t))) != NULL) {
        *extra->index = (mail_index_t){.cell = cell, .idle.fn = index_on_idle, .is_used = true};
        index_on_idle(cell->dispatcher, &extra->index->idle);
    }
    return extra->index;
}

/* ---- removing -------------------------------------------------------------------------------- */

TRP_NOINLINE void trp_mail_index_left(troupe_actor_t *cell, trp_message_t *before,
                                      trp_message_t *message)
{
    trp_extra_t *extra = cell->extra;
    mail_index_t *index = extra->index;
    extra->searched = extra->searched == message ? before : extra->searched;
    if (index != NULL && index->last != NULL) {
        index->last = index->last == message ? before : index->last;
        index_remove(index, (uintptr_t)message);
        index_entry_t *next = index_find(index, (uintptr_t)message->next);
        if (next != NULL) {
            next->before = before;
        }
    } else if (extra->searched == NULL) {
        cell->flags &= ~(uint32_t)TRP_CELL_INDEXED;
    }
}

trp_message_t *trp_mailbox_unlink(troupe_actor_t *cell, trp_message_t *before)
{
    trp_message_t **link = before == NULL ? &cell->head : &before->next;
    trp_message_t *message = *link;
    *link = message->next;
    cell->tail = cell->tail == message ? before : cell->tail;
    cell->mail_len--;
    cell->mail_size -= message->size;
    cell->dispatcher->backlog -= trp_message_weight(message);
    if ((cell->flags & TRP_CELL_INDEXED) != 0) {
        trp_mail_index_left(cell, before, message);
    }
    return message;
}

static trp_message_t *index_search_mailbox(troupe_actor_t *cell, trp_message_match_fn matches,
                                           const void *context, uint32_t len_max)
{
    for (trp_message_t *before = NULL, *at = cell->head; at != NULL && len_max-- > 0;
         before = at, at = at->next) {
        if (matches(at, context)) {
            return trp_mailbox_unlink(cell, before);
        }
    }
    return NULL;
}

trp_message_t *trp_mailbox_take_early(troupe_actor_t *cell, trp_message_match_fn matches,
                                      const void *context, uint32_t len_max)
{
    trp_letter_queue_t *queue = cell->extra != NULL ? cell->extra->queue : NULL;
    trp_message_t *found = NULL;
    if (queue != NULL && trp_letter_queue_head(queue) != queue->tail) {
        for (uint64_t at = trp_letter_queue_lock(queue);
             found == NULL && at < queue->tail && len_max > 0; at++, len_max--) {
            trp_message_t *message = trp_letter_queue_at(queue, at)->message;
            found = message != NULL && matches(message, context)
                        ? trp_letter_queue_remove(queue, at)
                        : NULL;
        }
        pthread_mutex_unlock(&queue->mutex);
    }
    return found != NULL ? found : index_search_mailbox(cell, matches, context, len_max);
}

typedef struct index_search {
    trp_dispatcher_t *d;
    trp_message_keys_fn keys_of;
    uint64_t key;
    bool is_complete; /* The index has all messages. */
} index_search_t;

static bool index_matches(trp_message_t *message, const void *context)
{
    const index_search_t *search = context;
    uint64_t keys[2];
    return search->keys_of(search->d, message, keys) &&
           (keys[0] == search->key || keys[1] == search->key);
}

static trp_message_t *index_take_mail(mail_index_t *index, index_search_t *search)
{
    troupe_actor_t *cell = index->cell;
    trp_message_t *at = index->last != NULL ? index->last->next : cell->head;
    cell->flags |= TRP_CELL_INDEXED;
    for (; at != NULL && index_add(index, search->keys_of, at, (uintptr_t)at); at = at->next) {
        index->last = at;
    }
    search->is_complete = at == NULL;
    const index_entry_t *entry = index_find(index, search->key);
    return entry != NULL ? trp_mailbox_unlink(cell, entry->before) : NULL;
}

/* An entry may outlive its message, whose slot is then a hole. */
static trp_message_t *index_take_letter(mail_index_t *index, index_search_t *search)
{
    trp_letter_queue_t *queue = index->cell->extra->queue;
    const uint64_t head = trp_letter_queue_lock(queue);
    const uint64_t skew = queue->skew;
    trp_message_t *found = NULL;
    index_skip(index, head - skew);
    while (index->end + skew < queue->tail &&
           index_add(index, search->keys_of, trp_letter_queue_at(queue, index->end + skew)->message,
                     index->end)) {
        index->end++;
    }
    search->is_complete = index->end + skew == queue->tail;
    for (const index_entry_t *entry;
         found == NULL && (entry = index_find(index, search->key)) != NULL;) {
        const uint64_t place = entry->links[INDEX_PLACE].link.key;
        index_remove(index, place);
        found = trp_letter_queue_remove(queue, place + skew);
    }
    pthread_mutex_unlock(&queue->mutex);
    return found != NULL || !search->is_complete
               ? found
               : index_search_mailbox(index->cell, index_matches, search, UINT32_MAX);
}

trp_message_t *trp_mailbox_take_keyed(troupe_actor_t *cell, trp_message_keys_fn keys_of,
                                      uint64_t key)
{
    index_search_t search = {cell->dispatcher, keys_of, key, false};
    mail_index_t *index = index_get(cell);
    trp_message_t *found = NULL;
    if (index != NULL) {
        index->is_used = true;
        found = cell->extra->queue != NULL ? index_take_letter(index, &search)
                                           : index_take_mail(index, &search);
    }
    return found != NULL || search.is_complete
               ? found
               : trp_mailbox_take_early(cell, index_matches, &search, UINT32_MAX);
}
