/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/unborn.h"

#include "base/fair_share.h"
#include "base/memory.h"

/* A node whose mail waits; this one is 0. */
typedef struct unborn_source {
    trp_table_entry_t entry;
    uint64_t node;
    size_t messages;
    size_t size; /* Bytes of bodies. */
} unborn_source_t;

typedef struct unborn_key {
    uint64_t id;
    uint64_t node;
} unborn_key_t;

/* In order; messages of different nodes have none between them. Never empty. */
typedef struct unborn_queue {
    trp_table_entry_t entry;
    unborn_key_t key;
    unborn_source_t *source;
    trp_message_t *first;
    trp_message_t *last;
} unborn_queue_t;

/* ---- life ------------------------------------------------------------------------------------ */

troupe_err_t trp_unborn_init(trp_dispatcher_t *d)
{
    d->unborn = trp_calloc(1, sizeof(*d->unborn));
    if (d->unborn == NULL) {
        return TROUPE_ENOMEM;
    }
    trp_table_init(&d->unborn->queues, trp_random_next(&d->random), TRP_UNBORN_LEN_MAX);
    trp_table_init(&d->unborn->sources, trp_random_next(&d->random), TRP_UNBORN_LEN_MAX);
    return TROUPE_OK;
}

static unborn_queue_t *queue_of(trp_table_entry_t *entry)
{
    return entry == NULL ? NULL : TRP_CONTAINER_OF(entry, unborn_queue_t, entry);
}

static unborn_source_t *source_of(trp_table_entry_t *entry)
{
    return entry == NULL ? NULL : TRP_CONTAINER_OF(entry, unborn_source_t, entry);
}

/* Takes the queue out and frees it, and its source when it was the last; returns its messages. */
static trp_message_t *queue_end(trp_unborn_t *unborn, unborn_queue_t *queue)
{
    unborn_source_t *source = queue->source;
    trp_message_t *first = queue->first;
    for (const trp_message_t *at = first; at != NULL; at = at->next) {
        unborn->messages--;
        source->messages--;
        source->size -= at->size;
    }
    trp_table_remove(&unborn->queues, &queue->entry);
    trp_free(queue);
    if (source->messages == 0) {
        trp_table_remove(&unborn->sources, &source->entry);
        trp_free(source);
    }
    return first;
}

void trp_unborn_fini(trp_dispatcher_t *d)
{
    if (d->unborn == NULL) {
        return;
    }
    TRP_TABLE_FOREACH (entry, &d->unborn->queues) {
        trp_message_t *message = queue_end(d->unborn, queue_of(entry));
        while (message != NULL) {
            trp_message_t *next = message->next;
            trp_leftover_free(d, message);
            message = next;
        }
    }
    trp_table_fini(&d->unborn->queues);
    trp_table_fini(&d->unborn->sources);
    trp_free(d->unborn);
    d->unborn = NULL;
}

/* ---- adding ---------------------------------------------------------------------------------- */

static uint64_t unborn_node(trp_dispatcher_t *d, trp_message_t *message)
{
    if (d->unborn->link != 0) {
        return d->unborn->link;
    }
    uint64_t node = trp_message_sender(d, message).node;
    return node == d->uid ? 0 : node;
}

/* The source of that node, made when there is none; NULL without memory. */
static unborn_source_t *source_get(trp_unborn_t *unborn, uint64_t node)
{
    unborn_source_t *source = source_of(trp_table_find(&unborn->sources, &node, sizeof(node)));
    if (source != NULL) {
        return source;
    }
    source = trp_calloc(1, sizeof(*source));
    if (source == NULL) {
        return NULL;
    }
    source->node = node;
    if (trp_table_add(&unborn->sources, &source->entry, &source->node, sizeof(source->node)) !=
        TROUPE_OK) {
        trp_free(source);
        return NULL;
    }
    return source;
}

/* The queue for that actor, made when there is none; NULL without memory. */
static unborn_queue_t *queue_get(trp_unborn_t *unborn, unborn_source_t *source, uint64_t id)
{
    const unborn_key_t key = {id, source->node};
    unborn_queue_t *queue = queue_of(trp_table_find(&unborn->queues, &key, sizeof(key)));
    if (queue != NULL) {
        return queue;
    }
    queue = trp_calloc(1, sizeof(*queue));
    if (queue == NULL) {
        return NULL;
    }
    queue->key = key;
    queue->source = source;
    if (trp_table_add(&unborn->queues, &queue->entry, &queue->key, sizeof(queue->key)) !=
        TROUPE_OK) {
        trp_free(queue);
        return NULL;
    }
    return queue;
}

static bool source_has_room(const trp_unborn_t *unborn, const unborn_source_t *source)
{
    return source->size < TRP_MAILBOX_SIZE_MAX &&
           trp_fair_share_allows(source->messages, unborn->messages, TRP_UNBORN_LEN_MAX, 1);
}

/* Where the message is to be put; NULL: there is no room for it. */
static unborn_queue_t *unborn_admit(trp_dispatcher_t *d, trp_message_t *message)
{
    trp_unborn_t *unborn = d->unborn;
    unborn_source_t *source = source_get(unborn, unborn_node(d, message));
    if (source == NULL) {
        return NULL;
    }
    unborn_queue_t *queue =
        source_has_room(unborn, source) ? queue_get(unborn, source, message->target) : NULL;
    if (queue == NULL && source->messages == 0) {
        trp_table_remove(&unborn->sources, &source->entry);
        trp_free(source);
    }
    return queue;
}

void trp_unborn_add(trp_dispatcher_t *d, trp_message_t *message)
{
    unborn_queue_t *queue = unborn_admit(d, message);
    if (queue == NULL) {
        trp_drop(d, message, TROUPE_DROP_MAILBOX_FULL);
        return;
    }
    message->next = NULL;
    if (queue->first == NULL) {
        queue->first = message;
    } else {
        queue->last->next = message;
    }
    queue->last = message;
    queue->source->messages++;
    queue->source->size += message->size;
    d->unborn->messages++;
}

/* ---- taking ---------------------------------------------------------------------------------- */

/* All queues of that actor as one. Delivering may bring more mail for others, so nothing is delivered
 * before the tables are as they should be. */
static trp_message_t *unborn_take(trp_unborn_t *unborn, uint64_t id)
{
    trp_message_t *all = NULL;
    TRP_TABLE_FOREACH (entry, &unborn->sources) {
        const unborn_key_t key = {id, source_of(entry)->node};
        unborn_queue_t *queue = queue_of(trp_table_find(&unborn->queues, &key, sizeof(key)));
        if (queue != NULL) {
            trp_message_t *last = queue->last;
            trp_message_t *first = queue_end(unborn, queue);
            last->next = all;
            all = first;
        }
    }
    return all;
}

void trp_unborn_claim(trp_dispatcher_t *d, uint64_t id)
{
    trp_message_t *message = unborn_take(d->unborn, id);
    while (message != NULL) {
        trp_message_t *next = message->next;
        trp_deliver(d, message);
        message = next;
    }
}

void trp_unborn_count(const trp_dispatcher_t *d, uint64_t *user, uint64_t *system)
{
    TRP_TABLE_FOREACH (entry, &d->unborn->queues) {
        for (trp_message_t *at = queue_of(entry)->first; at != NULL; at = at->next) {
            *((at->flags & TRP_MESSAGE_SYSTEM) != 0 ? system : user) += 1;
        }
    }
}
