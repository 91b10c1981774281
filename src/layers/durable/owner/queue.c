/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Stores the queue cell, and decides which entries are finished. */

#include "durable/owner/queue.h"

#include "durable/owner/cell.h"

/* ---- the cell -------------------------------------------------------------------------------- */

static const trp_durable_field_t queue_fields[] = {
    TRP_DURABLE_FIELD(trp_durable_queue_t, deleted_last), TRP_DURABLE_FIELD(trp_durable_queue_t, serial),
    TRP_DURABLE_FIELD(trp_durable_queue_t, era),          TRP_DURABLE_FIELD(trp_durable_queue_t, delayed_len),
    TRP_DURABLE_FIELD(trp_durable_queue_t, has_stale),    TRP_DURABLE_FIELD(trp_durable_queue_t, removes_finished),
    TRP_DURABLE_FIELD(trp_durable_queue_t, handled),      TRP_DURABLE_FIELD(trp_durable_queue_t, skipped),
};

troupe_err_t trp_durable_queue_save(trp_durable_topic_t *topic)
{
    trp_durable_queue_t *queue = &topic->queue;
    if (!queue->is_changed) {
        return TROUPE_OK;
    }

    queue->deleted_last = topic->deleted_last;
    queue->is_changed = false;
    atomic_store(&topic->gauge.waiting, queue->delayed_len);
    return trp_durable_cell_save(topic, TRP_DURABLE_CELL_CONSUMER, trp_view_make("", 1),
                                 TRP_DURABLE_LAYOUT(queue_fields), queue);
}

troupe_err_t trp_durable_queue_restore(trp_durable_topic_t *topic, const troupe_store_row_t *row)
{
    trp_durable_queue_t *queue = &topic->queue;
    TROUPE_TRY(trp_durable_cell_restore(row, TRP_DURABLE_LAYOUT(queue_fields), queue));
    if (queue->era > queue->serial) {
        return TROUPE_EBODY;
    }

    /* A release before 0.9 leaves this cell behind when it deletes the topic. */
    if (queue->deleted_last != topic->deleted_last) {
        trp_durable_queue_reset(topic);
    }
    atomic_store(&topic->gauge.waiting, queue->delayed_len);
    return TROUPE_OK;
}

void trp_durable_queue_reset(trp_durable_topic_t *topic)
{
    const trp_durable_queue_t old = topic->queue;
    topic->queue = (trp_durable_queue_t){.serial = old.serial,
                                         .era = old.serial,
                                         .has_stale = old.serial > 0,
                                         .is_changed = old.serial != 0 || old.removes_finished || old.skipped != 0};
}

/* ---- finished entries ------------------------------------------------------------------------ */

static uint64_t queue_handled(const trp_durable_topic_t *topic)
{
    return trp_max(topic->queue.handled, topic->entries.expired);
}

uint64_t trp_durable_queue_skipped_len(const trp_durable_topic_t *topic)
{
    return trp_sub_or_zero(topic->queue.skipped, queue_handled(topic));
}

troupe_err_t trp_durable_queue_note_start(trp_durable_topic_t *topic, uint64_t highest, uint64_t start)
{
    trp_durable_queue_t *queue = &topic->queue;
    /* Without skipped entries, a worker has had every entry that any consumer calls finished. */
    if (trp_durable_queue_skipped_len(topic) == 0) {
        queue->handled = trp_max(queue->handled, highest);
    }

    if (start > trp_max(queue->skipped, queue_handled(topic))) {
        queue->skipped = start;
        queue->is_changed = true;
    }

    return trp_durable_queue_save(topic);
}

troupe_err_t trp_durable_queue_note_progress(trp_durable_topic_t *topic, uint64_t before, uint64_t after)
{
    const uint64_t handled = queue_handled(topic);
    if (trp_durable_queue_skipped_len(topic) > 0 && before <= handled && after > handled) {
        topic->queue.handled = after;
        topic->queue.is_changed = true;
    }
    return trp_durable_queue_save(topic);
}

troupe_err_t trp_durable_queue_trim(trp_durable_topic_t *topic, uint64_t finished)
{
    topic->queue.removable = finished;
    if (trp_durable_queue_skipped_len(topic) > 0) {
        topic->queue.removable = trp_min(finished, queue_handled(topic));
    }

    if (topic->queue.removable <= topic->entries.expired) {
        return TROUPE_OK;
    }
    return trp_durable_log_trim_soon(topic, &topic->entries);
}
