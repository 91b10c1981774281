/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A topic's entity, and how it stores a retried publish once.
 *
 * A producer has one batch under way, and numbers its batches. The topic keeps a *mark* for each producer, in the
 * transaction of the batch: the batch's number, and the answer to it. */

#include "durable/owner/topic.h"

#include "base/clock.h"
#include "base/memory.h"
#include "durable/owner/cursor.h"
#include "entity/lane/host.h"
#include "entity/state/journal.h"

#define TOPIC_MARKS_MAX 65536u
#define TOPIC_MARKS_SWEEP_LEN 16u /* Marks that are checked for each new producer. */
#define TOPIC_GRACE_NS (60000 * TRP_NS_PER_MS)
#define TOPIC_MARK_NAME_SIZE 9u

typedef struct topic_mark {
    trp_node_link_t link;
    uint64_t producer;
    uint64_t batch;
    uint64_t last;
    uint64_t time_ms;
} topic_mark_t;

#define MARK_OF(at) TRP_CONTAINER_OF(at, topic_mark_t, link)

/* ---- marks ----------------------------------------------------------------------------------- */

static topic_mark_t *topic_find_mark(const trp_durable_topic_t *topic, uint64_t producer)
{
    const uint64_t *value = trp_map_find(&topic->marks_by_id, producer);
    return value != NULL ? (topic_mark_t *)(uintptr_t)*value : NULL;
}

/* NULL: no memory. */
static topic_mark_t *topic_add_mark(trp_durable_topic_t *topic, uint64_t producer)
{
    topic_mark_t *mark = trp_calloc(1, sizeof(*mark));
    if (mark == NULL || trp_map_put(&topic->marks_by_id, producer, (uintptr_t)mark) != TROUPE_OK) {
        trp_free(mark);
        return NULL;
    }
    mark->producer = producer;
    trp_list_push_back(&topic->marks, &mark->link);
    return mark;
}

static troupe_err_t topic_write_mark(trp_durable_topic_t *topic, const topic_mark_t *mark,
                                     bool is_kept)
{
    const uint64_t numbers[] = {mark->batch, mark->last, mark->time_ms};
    uint8_t name[TOPIC_MARK_NAME_SIZE] = {TRP_DURABLE_CELL_MARK};
    trp_store_be64(name + 1, mark->producer);
    return trp_durable_log_put(topic, trp_view_make(name, sizeof(name)), numbers,
                               is_kept ? TRP_ARRAY_LEN(numbers) : 0, trp_view_make(NULL, 0));
}

static troupe_err_t topic_forget(trp_durable_topic_t *topic, topic_mark_t *mark)
{
    if (mark == NULL) {
        return TROUPE_OK;
    }
    troupe_err_t err = topic_write_mark(topic, mark, false);
    trp_map_remove(&topic->marks_by_id, mark->producer, NULL);
    trp_list_remove(&mark->link);
    trp_free(mark);
    return err;
}

/* After a load or a long gap, such as an outage of the store, old retries may still wait in the mailbox. Their marks
 * must stay until those retries are handled. */
static void topic_note_mail(trp_durable_topic_t *topic)
{
    const uint64_t now_ns = trp_clock_boot();
    if (topic->sweep_ns == 0 || now_ns - topic->mail_ns > TOPIC_GRACE_NS) {
        topic->sweep_ns = now_ns + TOPIC_GRACE_NS;
    }
    topic->mail_ns = now_ns;
}

/* Checks the next few marks in turn, and removes those that have expired. */
static troupe_err_t topic_sweep_marks(trp_durable_topic_t *topic, uint64_t now_ms)
{
    troupe_err_t err = TROUPE_OK;
    uint64_t left = trp_min(topic->marks_by_id.len, TOPIC_MARKS_SWEEP_LEN);
    for (; left > 0 && err == TROUPE_OK; left--) {
        topic_mark_t *mark = MARK_OF(trp_list_pop_front(&topic->marks));
        trp_list_push_back(&topic->marks, &mark->link);
        err = mark->time_ms + TRP_DURABLE_MARK_MS < now_ms ? topic_forget(topic, mark) : TROUPE_OK;
    }
    return err;
}

static troupe_err_t topic_restore_mark(trp_durable_topic_t *topic, trp_view_t name, trp_view_t body)
{
    if (name.size != sizeof(uint64_t) || trp_load_be64(name.data) == 0) {
        return TROUPE_EBODY;
    }
    topic_mark_t *mark = topic_add_mark(topic, trp_load_be64(name.data));
    if (mark == NULL) {
        return TROUPE_ENOMEM;
    }
    uint64_t *const numbers[] = {&mark->batch, &mark->last, &mark->time_ms};
    return trp_durable_take_numbers(&body, numbers, TRP_ARRAY_LEN(numbers)) ? TROUPE_OK
                                                                            : TROUPE_EBODY;
}

/* ---- publishing ------------------------------------------------------------------------------ */

static troupe_err_t topic_append(trp_durable_topic_t *topic, topic_mark_t *mark,
                                 const trp_durable_frame_t *frame, uint64_t now_ms)
{
    trp_view_t items = frame->items;
    trp_durable_entry_t entry;
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK && trp_durable_take_entry(&items, &entry)) {
        err = trp_durable_log_append(topic, now_ms, &entry);
        err = err == TROUPE_OK ? trp_durable_cursors_offer(topic, &entry) : err;
    }
    mark->batch = frame->seq;
    mark->last = topic->last;
    mark->time_ms = now_ms;
    err = err == TROUPE_OK ? topic_write_mark(topic, mark, true) : err;
    err = err == TROUPE_OK ? trp_durable_log_save(topic) : err;
    return err == TROUPE_OK ? trp_durable_cursors_serve(topic) : err;
}

static troupe_err_t topic_publish(trp_durable_topic_t *topic, const trp_durable_frame_t *frame)
{
    const uint64_t now_ms = trp_clock_wall_ms();
    topic_mark_t *mark = topic_find_mark(topic, frame->id);
    bool must_sweep = mark == NULL && topic->mail_ns >= topic->sweep_ns;
    troupe_err_t err = must_sweep ? topic_sweep_marks(topic, now_ms) : TROUPE_OK;
    if (err != TROUPE_OK) {
        return err;
    }
    if (mark == NULL && topic->marks_by_id.len >= TOPIC_MARKS_MAX) {
        (void)!troupe_reply_error(topic->self, TROUPE_EFULL);
        return TROUPE_OK;
    }
    mark = mark != NULL ? mark : topic_add_mark(topic, frame->id);
    if (mark == NULL) {
        return TROUPE_ENOMEM;
    }
    /* Nobody waits for the answer to a batch before the mark's. */
    err = frame->seq > mark->batch ? topic_append(topic, mark, frame, now_ms) : TROUPE_OK;
    return err == TROUPE_OK ? trp_durable_answer(topic, troupe_sender(topic->self), mark->last)
                            : err;
}

/* A rejected write would fail the topic, and with it the retention that can make room. The producer tries again. */
static troupe_err_t topic_refuse_publish(trp_durable_topic_t *topic)
{
    (void)!troupe_reply_error(topic->self, TROUPE_EFULL);
    const bool is_too_big = topic->size_max > 0 && topic->size > topic->size_max;
    return is_too_big && topic->trim_len == 0 ? trp_durable_log_trim(topic) : TROUPE_OK;
}

static troupe_err_t topic_retain(trp_durable_topic_t *topic, const trp_durable_frame_t *frame)
{
    topic->age_max_ms = frame->age_ms;
    topic->size_max = frame->size;
    troupe_err_t err = trp_durable_log_trim(topic);
    err = err == TROUPE_OK ? trp_durable_log_save(topic) : err;
    return err == TROUPE_OK ? trp_durable_answer(topic, troupe_sender(topic->self), 0) : err;
}

/* ---- the entity ------------------------------------------------------------------------------ */

static troupe_err_t topic_init(troupe_actor_t *self, void *state, const void *args)
{
    trp_durable_topic_t *topic = state;
    topic->self = self;
    memcpy(&topic->type, args, sizeof(topic->type));
    trp_list_init(&topic->reads);
    trp_list_init(&topic->marks);
    trp_list_init(&topic->cursors);
    trp_buf_init(&topic->out, TRP_DURABLE_FRAME_SIZE_MAX);
    trp_buf_init(&topic->cell, TRP_DURABLE_FRAME_SIZE_MAX);
    return TROUPE_OK;
}

static troupe_err_t topic_on_cell(troupe_actor_t *self, void *state, const troupe_store_row_t *row)
{
    const trp_view_t name = trp_view_make(row->name.data + 1, row->name.size - 1);
    (void)self;
    switch (row->name.data[0]) {
    case TRP_DURABLE_CELL_STATE:
        return trp_durable_log_restore(state, row);
    case TRP_DURABLE_CELL_MARK:
        return topic_restore_mark(state, name, trp_durable_view(row->body));
    case TRP_DURABLE_CELL_CURSOR:
        return trp_durable_cursor_restore(state, name, trp_durable_view(row->body));
    default:
        return TROUPE_EBODY;
    }
}

static troupe_err_t topic_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    trp_durable_topic_t *topic = state;
    trp_durable_frame_t frame;
    bool is_good =
        message->type.id == topic->type.id &&
        trp_durable_read_frame(trp_view_make(message->body, message->size), &frame) == TROUPE_OK;
    topic_note_mail(topic);
    switch (is_good ? frame.op : 0) {
    case TRP_DURABLE_PUBLISH:
        return trp_journal_is_full(self) ? topic_refuse_publish(topic)
                                         : topic_publish(topic, &frame);
    case TRP_DURABLE_FORGET:
        return topic_forget(topic, topic_find_mark(topic, frame.id));
    case TRP_DURABLE_FETCH:
    case TRP_DURABLE_SEEK:
    case TRP_DURABLE_DELETE:
        return trp_durable_cursor_receive(topic, &frame);
    case TRP_DURABLE_READ:
    case TRP_DURABLE_READ_DEAD:
        return trp_durable_log_read(topic, &frame);
    case TRP_DURABLE_RETAIN:
        return topic_retain(topic, &frame);
    case TRP_DURABLE_TRIM:
        return trp_durable_log_trim(topic);
    case TRP_DURABLE_WAKE:
        topic->wake_ns = 0;
        return trp_durable_cursors_serve(topic);
    default:
        (void)!troupe_reply_error(self, TROUPE_EPROTOCOL);
        return TROUPE_OK;
    }
}

static void topic_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    trp_durable_topic_t *topic = state;
    (void)self;
    (void)reason;
    trp_durable_cursors_fini(topic);
    trp_durable_log_fini(topic);
    TRP_LIST_FOREACH_SAFE (link, &topic->marks) {
        trp_free(MARK_OF(link));
    }
    trp_map_fini(&topic->marks_by_id);
    trp_buf_fini(&topic->out);
    trp_buf_fini(&topic->cell);
}

static const troupe_behavior_t topic_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "troupe.topic",
    .state_size = sizeof(trp_durable_topic_t),
    .init = topic_init,
    .receive = topic_receive,
    .stop = topic_stop,
};

troupe_err_t trp_durable_offer(troupe_node_t *node)
{
    const trp_kind_extension_t extension = {.on_cell = topic_on_cell};
    troupe_type_t type;
    troupe_spawn_options_t spawn = TRP_SPAWN_WITH(type);
    troupe_kind_options_t options = TROUPE_KIND_OPTIONS_INIT;
    options.name = TRP_DURABLE_KIND;
    options.behavior = &topic_behavior;
    options.is_durable = true;
    options.spawn = &spawn;
    troupe_err_t err = trp_durable_type(node, &type);
    return err == TROUPE_OK ? trp_host_spawn_front(node, &options, &extension, NULL) : err;
}
