/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Appends the entries of producers, of the outbox, and those whose delay has ended. */

#include "durable/owner/append.h"

#include "base/text.h"
#include "durable/owner/consumer/cursor.h"
#include "durable/owner/delayed.h"
#include "durable/owner/followers.h"
#include "durable/owner/ids/ids.h"
#include "durable/owner/queue.h"
#include "entity/state/journal.h"

/* The receipt for an entry whose id an earlier one has. */
static trp_durable_receipt_t append_judge(const trp_durable_new_entry_t *entry, const trp_ids_record_t *id,
                                          const trp_ids_record_t *first)
{
    const bool is_same = first->content == 0 || first->content == id->content;
    const bool is_delayed = entry->delay_ms > 0 || (first->seq & TRP_IDS_DELAYED) != 0;
    const uint64_t seq = is_delayed ? TROUPE_DURABLE_END : first->seq;
    const uint64_t outcome = is_same ? TRP_DURABLE_DUPLICATE : TRP_DURABLE_ID_IN_USE;
    return (trp_durable_receipt_t){.seq = seq, .outcome = outcome};
}

/* A flush only tells that some entry was refused, and nobody waits for a delayed one. */
static void append_log_id(trp_durable_topic_t *topic, const char *event, trp_durable_entry_t entry)
{
    char texts[2][TRP_LOG_TEXT_SIZE_MAX / 4];
    const trp_dispatcher_t *d = topic->self->dispatcher;
    const trp_view_t name = topic->gauge.topic;
    const trp_view_t id = trp_durable_unwrap(&entry).id;
    TRP_LOG_LIMITED(d->runtime->log, &topic->id_log_limit, d->now, TROUPE_LOG_ENTITY, TROUPE_LOG_WARN, event,
                    "topic=%s id=%s", trp_text_escape(texts[0], sizeof(texts[0]), name.data, name.size),
                    trp_text_escape(texts[1], sizeof(texts[1]), id.data, id.size));
}

static troupe_err_t append_to_log(trp_durable_topic_t *topic, trp_durable_entry_t entry, const trp_ids_record_t *id,
                                  uint64_t now_ms, bool is_moved)
{
    const uint64_t before_ms = topic->last_ms;
    TROUPE_TRY(trp_durable_log_append(topic, now_ms, is_moved, &entry));
    TROUPE_TRY(trp_ids_add(topic, *id, entry.seq));
    trp_followers_offer(topic, &entry, before_ms);
    return trp_durable_cursors_offer(topic, &entry);
}

troupe_err_t trp_durable_append(trp_durable_topic_t *topic, const trp_durable_new_entry_t *entry, uint64_t now_ms,
                                trp_durable_receipt_t *ret_receipt)
{
    const trp_ids_record_t id = trp_ids_describe(entry);
    const trp_ids_record_t *first = trp_ids_find(topic, &id);
    if (first != nullptr) {
        *ret_receipt = append_judge(entry, &id, first);
        if (ret_receipt->outcome == TRP_DURABLE_ID_IN_USE) {
            append_log_id(topic, "entry.id_in_use", trp_durable_entry_of(entry));
        }
        return TROUPE_OK;
    }

    if (entry->delay_ms == 0) {
        *ret_receipt = (trp_durable_receipt_t){.seq = topic->entries.last + 1};
        return append_to_log(topic, trp_durable_entry_of(entry), &id, now_ms, false);
    }

    *ret_receipt = (trp_durable_receipt_t){.seq = TROUPE_DURABLE_END};
    TROUPE_TRY(trp_durable_delayed_add(topic, entry, now_ms));
    return trp_ids_add(topic, id, TRP_IDS_DELAYED | topic->queue.serial);
}

/* Equal entries that were published hours apart for the same time are duplicates too. Stores of 0.9 have such an
 * entry's record under its plain id. */
troupe_err_t trp_durable_append_due(trp_durable_topic_t *topic, trp_durable_new_entry_t entry, uint64_t now_ms)
{
    entry.delay_ms = 1;
    const trp_ids_record_t id = trp_ids_describe(&entry);
    const trp_ids_record_t due = trp_ids_when_due(id);
    const trp_ids_record_t *plain = trp_ids_find(topic, &id);
    if (trp_ids_find(topic, &due) != nullptr || (plain != nullptr && plain->content == 0)) {
        append_log_id(topic, "entry.due_twice", trp_durable_entry_of(&entry));
        return TROUPE_OK;
    }

    return append_to_log(topic, trp_durable_entry_of(&entry), &due, now_ms, true);
}

trp_durable_receipt_t trp_durable_append_recall(const trp_durable_topic_t *topic, const trp_durable_new_entry_t *entry,
                                                trp_durable_next_t *next)
{
    const bool is_delayed = entry->delay_ms > 0;
    const trp_ids_record_t id = trp_ids_describe(entry);
    const trp_ids_record_t *first = trp_ids_find(topic, &id);
    if (first != nullptr) {
        const trp_durable_receipt_t receipt = append_judge(entry, &id, first);
        /* The record is the entry's own if it has the number that the entry would have got. */
        const uint64_t own_seq = is_delayed ? TRP_IDS_DELAYED | next->serial : next->seq;
        if (receipt.outcome == TRP_DURABLE_ID_IN_USE || first->seq != own_seq) {
            return receipt;
        }
    }

    if (is_delayed) {
        next->serial++;
        return (trp_durable_receipt_t){.seq = TROUPE_DURABLE_END};
    }

    const uint64_t seq = next->seq;
    next->seq++;
    return (trp_durable_receipt_t){.seq = seq};
}

troupe_err_t trp_durable_append_finish(trp_durable_topic_t *topic)
{
    TROUPE_TRY(trp_ids_save(topic));
    TROUPE_TRY(trp_durable_log_save(topic));
    TROUPE_TRY(trp_durable_queue_save(topic));
    TROUPE_TRY(trp_followers_serve(topic));
    return trp_durable_cursors_serve(topic);
}
