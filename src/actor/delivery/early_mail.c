/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/delivery/early_mail.h"

#include "base/fair_share.h"
#include "base/memory.h"

/* A node with mail waiting. The local node is 0. */
typedef struct early_mail_source {
    trp_table_entry_t entry;
    uint64_t node;
    size_t messages;
    size_t size; /* Bytes of bodies. */
} early_mail_source_t;

typedef struct early_mail_key {
    uint64_t id;
    uint64_t node;
} early_mail_key_t;

/* Never empty. Order is kept within a queue, but not between nodes. */
typedef struct early_mail_queue {
    trp_table_entry_t entry;
    early_mail_key_t key;
    early_mail_source_t *source;
    trp_message_t *first;
    trp_message_t *last;
} early_mail_queue_t;

/* ---- life ------------------------------------------------------------------------------------ */

troupe_err_t trp_early_mail_init(trp_dispatcher_t *d)
{
    trp_dispatcher_core_t *core = trp_core(d);
    core->early_mail = trp_calloc(1, sizeof(*core->early_mail));
    if (core->early_mail == nullptr) {
        return TROUPE_ENOMEM;
    }

    trp_table_init(&core->early_mail->queues, trp_random_next(&d->random), TRP_EARLY_MAIL_LEN_MAX);
    trp_table_init(&core->early_mail->sources, trp_random_next(&d->random), TRP_EARLY_MAIL_LEN_MAX);
    return TROUPE_OK;
}

static early_mail_queue_t *queue_of(trp_table_entry_t *entry)
{
    return TRP_CONTAINER_OR_NULL(entry, early_mail_queue_t, entry);
}

static early_mail_source_t *source_of(trp_table_entry_t *entry)
{
    return TRP_CONTAINER_OR_NULL(entry, early_mail_source_t, entry);
}

/* Frees the queue, and its source if that has no other. Returns the queue's messages. */
static trp_message_t *queue_end(trp_early_mail_t *early_mail, early_mail_queue_t *queue)
{
    early_mail_source_t *source = queue->source;
    trp_message_t *first = queue->first;
    for (const trp_message_t *at = first; at != nullptr; at = at->next) {
        early_mail->messages--;
        source->messages--;
        source->size -= at->size;
    }

    trp_table_remove(&early_mail->queues, &queue->entry);
    trp_free(queue);
    if (source->messages == 0) {
        trp_table_remove(&early_mail->sources, &source->entry);
        trp_free(source);
    }
    return first;
}

void trp_early_mail_fini(trp_dispatcher_t *d)
{
    trp_dispatcher_core_t *core = trp_core(d);
    if (core->early_mail == nullptr) {
        return;
    }

    TRP_TABLE_FOREACH (entry, &core->early_mail->queues) {
        trp_message_t *message = queue_end(core->early_mail, queue_of(entry));
        while (message != nullptr) {
            trp_message_t *next = message->next;
            trp_leftover_free(d, message);
            message = next;
        }
    }

    trp_table_fini(&core->early_mail->queues);
    trp_table_fini(&core->early_mail->sources);
    trp_free(core->early_mail);
    core->early_mail = nullptr;
}

/* ---- adding ---------------------------------------------------------------------------------- */

static uint64_t early_mail_node(trp_dispatcher_t *d, trp_message_t *message)
{
    if (d->source_node != 0) {
        return d->source_node;
    }
    uint64_t node = trp_message_sender(d, message).node;
    return node == d->uid ? 0 : node;
}

/* Finds or creates the source. NULL without memory. */
static early_mail_source_t *source_get(trp_early_mail_t *early_mail, uint64_t node)
{
    early_mail_source_t *source = source_of(trp_table_find(&early_mail->sources, &node, sizeof(node)));
    if (source != nullptr) {
        return source;
    }

    source = trp_calloc(1, sizeof(*source));
    if (source == nullptr) {
        return nullptr;
    }

    source->node = node;
    if (trp_table_add(&early_mail->sources, &source->entry, &source->node, sizeof(source->node)) != TROUPE_OK) {
        trp_free(source);
        return nullptr;
    }
    return source;
}

/* Finds or creates the queue. NULL without memory. */
static early_mail_queue_t *queue_get(trp_early_mail_t *early_mail, early_mail_source_t *source, uint64_t id)
{
    const early_mail_key_t key = {.id = id, .node = source->node};
    early_mail_queue_t *queue = queue_of(trp_table_find(&early_mail->queues, &key, sizeof(key)));
    if (queue != nullptr) {
        return queue;
    }

    queue = trp_calloc(1, sizeof(*queue));
    if (queue == nullptr) {
        return nullptr;
    }

    queue->key = key;
    queue->source = source;
    if (trp_table_add(&early_mail->queues, &queue->entry, &queue->key, sizeof(queue->key)) != TROUPE_OK) {
        trp_free(queue);
        return nullptr;
    }
    return queue;
}

static bool source_has_space(const trp_early_mail_t *early_mail, const early_mail_source_t *source)
{
    return source->size < TRP_MAILBOX_SIZE_MAX &&
           trp_fair_share_allows(source->messages, early_mail->messages, TRP_EARLY_MAIL_LEN_MAX, 1);
}

/* The queue for the message, or NULL if there is no space. */
static early_mail_queue_t *early_mail_admit(trp_dispatcher_t *d, trp_message_t *message)
{
    trp_early_mail_t *early_mail = trp_core(d)->early_mail;
    early_mail_source_t *source = source_get(early_mail, early_mail_node(d, message));
    if (source == nullptr) {
        return nullptr;
    }

    early_mail_queue_t *queue = nullptr;
    if (source_has_space(early_mail, source)) {
        queue = queue_get(early_mail, source, message->target);
    }

    if (queue == nullptr && source->messages == 0) {
        trp_table_remove(&early_mail->sources, &source->entry);
        trp_free(source);
    }
    return queue;
}

void trp_early_mail_add(trp_dispatcher_t *d, trp_message_t *message)
{
    early_mail_queue_t *queue = early_mail_admit(d, message);
    if (queue == nullptr) {
        trp_drop(d, message, TROUPE_DROP_MAILBOX_FULL);
        return;
    }

    message->next = nullptr;
    if (queue->first == nullptr) {
        queue->first = message;
    } else {
        queue->last->next = message;
    }
    queue->last = message;

    queue->source->messages++;
    queue->source->size += message->size;
    trp_core(d)->early_mail->messages++;
}

/* ---- taking ---------------------------------------------------------------------------------- */

/* Removes all of the actor's queues and joins them. Delivery can add early mail, so it must wait until the tables
 * are consistent. */
static trp_message_t *early_mail_take(trp_early_mail_t *early_mail, uint64_t id)
{
    trp_message_t *all = nullptr;
    TRP_TABLE_FOREACH (entry, &early_mail->sources) {
        const early_mail_key_t key = {.id = id, .node = source_of(entry)->node};
        early_mail_queue_t *queue = queue_of(trp_table_find(&early_mail->queues, &key, sizeof(key)));
        if (queue != nullptr) {
            trp_message_t *last = queue->last;
            trp_message_t *first = queue_end(early_mail, queue);
            last->next = all;
            all = first;
        }
    }

    return all;
}

void trp_early_mail_claim(trp_dispatcher_t *d, uint64_t id)
{
    trp_message_t *message = early_mail_take(trp_core(d)->early_mail, id);
    while (message != nullptr) {
        trp_message_t *next = message->next;
        trp_deliver(d, message);
        message = next;
    }
}

void trp_early_mail_count(const trp_dispatcher_t *d, uint64_t *user, uint64_t *system)
{
    TRP_TABLE_FOREACH (entry, &trp_core(d)->early_mail->queues) {
        for (trp_message_t *at = queue_of(entry)->first; at != nullptr; at = at->next) {
            if ((at->flags & TRP_MESSAGE_SYSTEM) != 0) {
                *system += 1;
            } else {
                *user += 1;
            }
        }
    }
}
