/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Creates, loads and deletes a topic's cursors. */

#include "base/clock.h"
#include "base/copy.h"
#include "base/memory.h"
#include "durable/owner/cell.h"
#include "durable/owner/consumer/cursor.h"
#include "durable/owner/consumer/cursor_state.h"
#include "durable/owner/jobs/results.h"
#include "durable/owner/postpone/postpone.h"

/* After a restart of all servers, guests have this long to return to their entries. */
constexpr uint64_t CURSORS_CLAIM_NS = 10 * TRP_NS_PER_S;

bool trp_durable_cursor_exists(const trp_durable_topic_t *topic, trp_view_t name)
{
    return trp_cursor_find(topic, name) != nullptr;
}

trp_cursor_t *trp_cursor_create(trp_durable_topic_t *topic, trp_view_t name)
{
    trp_cursor_t *cursor = trp_calloc(1, sizeof(*cursor) + name.size);
    if (cursor == nullptr) {
        return nullptr;
    }

    trp_copy(cursor->name, name.data, name.size);
    if (trp_table_add(&topic->cursors_by_name, &cursor->by_name, cursor->name, name.size) != TROUPE_OK) {
        trp_free(cursor);
        return nullptr;
    }

    topic->cursors_made++;
    cursor->id = topic->cursors_made;
    cursor->on_pages = trp_cursor_serve;
    trp_window_init(&cursor->window, 0);
    trp_list_init(&cursor->waiters);
    trp_list_push_back(&topic->cursors, &cursor->link);
    topic->cursors_len++;

    cursor->gauge.topic = topic->gauge.topic;
    cursor->gauge.consumer = trp_view_make(cursor->name, name.size);
    cursor->attended_ns = troupe_now(topic->self); /* After a move, workers need a moment. */
    trp_cursor_expect_workers(topic, cursor);
    trp_durable_add_gauge(troupe_actor_node(topic->self), &cursor->gauge);
    return cursor;
}

static troupe_err_t cursors_copy(trp_buf_t *copy, troupe_text_t text)
{
    trp_buf_fini(copy);
    trp_buf_init(copy, text.size + 1);
    return trp_buf_append(copy, text.data, text.size);
}

/* Stores of releases up to 0.4 may have the second cell or the archive of a deleted consumer. */
troupe_err_t trp_durable_cursor_restore(trp_durable_topic_t *topic, const troupe_store_row_t *row)
{
    const trp_view_t name = trp_durable_view(row->name);
    const trp_view_t body = trp_durable_view(row->body);

    const trp_view_t consumer = trp_view_make(name.data + 1, name.size - 1);
    if (consumer.size == 0 || consumer.size > TROUPE_DURABLE_NAME_SIZE_MAX) {
        return TROUPE_EBODY;
    }

    if (name.data[0] == TRP_DURABLE_CELL_CONSUMER && consumer.data[0] == 0) {
        trp_cursor_t *cursor = trp_cursor_find(topic, trp_durable_view(row->type));
        if (cursor == nullptr) {
            return TROUPE_OK;
        }
        cursor->window.has_archive = true;
        return cursors_copy(&cursor->archive, row->body);
    }

    if (name.data[0] == TRP_DURABLE_CELL_CONSUMER) {
        trp_cursor_t *cursor = trp_cursor_find(topic, consumer);
        if (cursor == nullptr) {
            return TROUPE_OK;
        }
        return trp_window_merge(&cursor->window, body, trp_durable_view(row->type));
    }

    trp_cursor_t *cursor = trp_cursor_create(topic, consumer);
    if (cursor == nullptr) {
        return TROUPE_ENOMEM;
    }

    cursor->loaded_epoch = row->version;
    TROUPE_TRY(cursors_copy(&cursor->recent, row->type));
    return trp_window_restore(&cursor->window, body);
}

troupe_err_t trp_durable_cursors_start(trp_durable_topic_t *topic)
{
    troupe_err_t err = TROUPE_OK;
    TRP_LIST_FOREACH (link, &topic->cursors) {
        trp_cursor_t *cursor = TRP_CURSOR_OF(link);
        cursor->claims_until_ns = troupe_now(topic->self) + CURSORS_CLAIM_NS;
        if (err == TROUPE_OK) {
            err = trp_window_restore_records(topic, &cursor->window, trp_buf_view(&cursor->recent),
                                             trp_buf_view(&cursor->archive));
        }
        cursor->finished = trp_window_finished(&cursor->window);
        trp_buf_fini(&cursor->recent);
        trp_buf_fini(&cursor->archive);
    }

    return err;
}

static void cursors_destroy(trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    trp_cursor_dismiss_waiters(topic, cursor);
    TRP_ASSERT(cursor->waiters_len == 0 && topic->cursors_len > 0);

    trp_window_fini(&cursor->window);
    trp_buf_fini(&cursor->recent);
    trp_buf_fini(&cursor->archive);
    trp_durable_remove_gauge(troupe_actor_node(topic->self), &cursor->gauge);

    trp_list_remove(&cursor->link);
    trp_table_remove(&topic->cursors_by_name, &cursor->by_name);
    trp_hash_table_fini(&cursor->by_worker);
    TRP_ASSERT(topic->cursors_len > 0);
    topic->cursors_len--;
    trp_free(cursor);
}

troupe_err_t trp_cursor_delete(trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    troupe_err_t err = trp_window_remove(topic, cursor->gauge.consumer);
    if (err == TROUPE_OK) {
        err = trp_postpone_clear(topic, cursor);
    }
    if (err == TROUPE_OK) {
        err = trp_results_clear(topic, cursor);
    }

    cursors_destroy(topic, cursor);
    return err;
}

troupe_err_t trp_durable_cursors_delete(trp_durable_topic_t *topic)
{
    TRP_LIST_FOREACH_SAFE (link, &topic->cursors) {
        TROUPE_TRY(trp_cursor_delete(topic, TRP_CURSOR_OF(link)));
    }
    return TROUPE_OK;
}

void trp_durable_cursors_fini(trp_durable_topic_t *topic)
{
    TRP_LIST_FOREACH_SAFE (link, &topic->cursors) {
        trp_cursor_t *cursor = TRP_CURSOR_OF(link);
        if (topic->bad_cells.size == 0) {
            (void)trp_window_save(topic, &cursor->window, cursor->gauge.consumer, true);
        }
        cursors_destroy(topic, cursor);
    }
}
