/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Hands a topic's entries to the workers of its consumers. */

#include "durable/owner/cursor.h"

#include <troupe/timer.h>

#include "base/clock.h"
#include "base/copy.h"
#include "base/memory.h"
#include "entity/state/journal.h"

#define CURSORS_MAX 256u
#define CURSOR_SLOTS TROUPE_CONSUMER_WINDOW_MAX
#define CURSOR_WAITERS_MAX 1024u
#define CURSOR_LOADED_SIZE_MAX (4u * 1024u * 1024u) /* Also bounds a callback's dead letters. */
#define CURSOR_DOUBLINGS_MAX 6u
#define CURSOR_DONE 255u /* In place of a count of failures. */
#define CURSOR_WAKE_TIMER 1u

typedef struct cursor_slot {
    uint64_t worker;           /* That holds the entry; 0: none. */
    uint64_t serial;           /* Of the FETCH that took the entry. */
    uint64_t due_ns;           /* When the worker's time is up, or else the back-off. */
    trp_durable_entry_t entry; /* Its views lie in `bytes`. */
    uint8_t bytes[];
} cursor_slot_t;

typedef struct cursor_waiter {
    trp_node_link_t link;
    troupe_ref_t asker;
    uint64_t worker;
    uint64_t serial;
    uint64_t len;
    uint64_t until_ns;
} cursor_waiter_t;

typedef struct cursor {
    trp_node_link_t link;
    uintptr_t id;        /* Lets a page find its cursor, unless that was removed or moved. */
    uint64_t finished;   /* All entries up to this one are acknowledged, dead or expired. */
    uint64_t missed;     /* Entries that expired just before the next one. */
    uint64_t generation; /* Each seek raises it, which voids the verdicts on earlier deliveries. */
    uint64_t loaded;
    size_t loaded_size;
    uint64_t reading; /* The first entry of the page that is being read; 0: none. */
    bool is_changed;  /* Since its cell was written. */
    trp_durable_frame_t
        options; /* The numbers of the last FETCH. Before the first, the window is 0. */
    trp_list_t waiters;
    uint32_t waiters_len;
    size_t name_size;
    uint8_t name[1 + TROUPE_DURABLE_NAME_SIZE_MAX]; /* Of its cell. */
    uint8_t failures[CURSOR_SLOTS];                 /* These two are rings, by an entry's number. */
    cursor_slot_t *slots[CURSOR_SLOTS];
} cursor_t;

#define CURSOR_OF(at) TRP_CONTAINER_OF(at, cursor_t, link)
#define WAITER_OF(at) TRP_CONTAINER_OF(at, cursor_waiter_t, link)

/* ---- slots ----------------------------------------------------------------------------------- */

static trp_view_t cursor_name(const cursor_t *cursor)
{
    return trp_view_make(cursor->name + 1, cursor->name_size - 1);
}

static bool cursor_has_room(const cursor_t *cursor)
{
    return cursor->loaded - cursor->finished < cursor->options.window &&
           cursor->loaded_size < CURSOR_LOADED_SIZE_MAX;
}

/* Copies the entry into its slot, if it is the next one and fits. */
static troupe_err_t cursor_load(cursor_t *cursor, const trp_durable_entry_t *entry)
{
    if (entry->seq != cursor->loaded + 1 || !cursor_has_room(cursor)) {
        return TROUPE_OK;
    }
    if (cursor->failures[entry->seq % CURSOR_SLOTS] != CURSOR_DONE) {
        cursor_slot_t *slot = trp_alloc(sizeof(*slot) + entry->type.size + entry->body.size);
        if (slot == NULL) {
            return TROUPE_ENOMEM;
        }
        *slot = (cursor_slot_t){.entry = *entry};
        slot->entry.type.data = slot->bytes;
        slot->entry.body.data = slot->bytes + entry->type.size;
        trp_copy(slot->bytes, entry->type.data, entry->type.size);
        trp_copy(slot->bytes + entry->type.size, entry->body.data, entry->body.size);
        cursor->slots[entry->seq % CURSOR_SLOTS] = slot;
        cursor->loaded_size += entry->body.size;
    }
    cursor->loaded++;
    return TROUPE_OK;
}

static void cursor_unload(cursor_t *cursor, size_t index)
{
    if (cursor->slots[index] != NULL) {
        cursor->loaded_size -= cursor->slots[index]->entry.body.size;
        trp_free(cursor->slots[index]);
        cursor->slots[index] = NULL;
    }
}

/* Moves the cursor on to `seq`, and past the entries after it that are done. */
static void cursor_advance(cursor_t *cursor, uint64_t seq)
{
    for (uint64_t i = 1; i <= trp_min(seq - cursor->finished, CURSOR_SLOTS); i++) {
        cursor->failures[(cursor->finished + i) % CURSOR_SLOTS] = 0;
    }
    cursor->missed += seq - cursor->finished;
    cursor->finished = seq;
    while (cursor->failures[(cursor->finished + 1) % CURSOR_SLOTS] == CURSOR_DONE) {
        cursor->failures[++cursor->finished % CURSOR_SLOTS] = 0;
        cursor->missed = 0;
    }
    cursor->loaded = cursor->loaded > cursor->finished ? cursor->loaded : cursor->finished;
    cursor->is_changed = true;
}

static void cursor_finish(cursor_t *cursor, uint64_t seq)
{
    cursor_unload(cursor, seq % CURSOR_SLOTS);
    cursor->failures[seq % CURSOR_SLOTS] = CURSOR_DONE;
    cursor_advance(cursor, cursor->finished);
}

static troupe_err_t cursor_fail(trp_durable_topic_t *topic, cursor_t *cursor, cursor_slot_t *slot)
{
    const uint64_t seq = slot->entry.seq;
    const uint8_t failures = ++cursor->failures[seq % CURSOR_SLOTS];
    const uint64_t doublings = trp_min(failures - 1u, CURSOR_DOUBLINGS_MAX);
    cursor->is_changed = true;
    slot->worker = 0;
    slot->due_ns =
        troupe_now(topic->self) + trp_clock_from_ms(cursor->options.backoff_ms << doublings);
    if (failures < cursor->options.tries_max) {
        return TROUPE_OK;
    }
    slot->entry.failures = failures;
    slot->entry.missed = 0;
    slot->entry.consumer = cursor_name(cursor);
    troupe_err_t err = trp_durable_log_append_dead(topic, &slot->entry);
    cursor_finish(cursor, seq);
    return err;
}

/* ---- the cell -------------------------------------------------------------------------------- */

static troupe_err_t cursor_save(trp_durable_topic_t *topic, cursor_t *cursor)
{
    const uint64_t numbers[] = {cursor->finished, cursor->missed, cursor->generation};
    uint8_t failures[CURSOR_SLOTS];
    size_t len = 0;
    if (!cursor->is_changed) {
        return TROUPE_OK;
    }
    for (size_t i = 0; i < CURSOR_SLOTS; i++) {
        failures[i] = cursor->failures[(cursor->finished + 1 + i) % CURSOR_SLOTS];
        len = failures[i] != 0 ? i + 1 : len;
    }
    cursor->is_changed = false;
    return trp_durable_log_put(topic, trp_view_make(cursor->name, cursor->name_size), numbers,
                               TRP_ARRAY_LEN(numbers), trp_view_make(failures, len));
}

/* NULL: no memory. */
static cursor_t *cursor_create(trp_durable_topic_t *topic, trp_view_t name, uint64_t finished)
{
    cursor_t *cursor = trp_calloc(1, sizeof(*cursor));
    if (cursor != NULL) {
        cursor->id = ++topic->cursors_made;
        cursor->finished = finished;
        cursor->loaded = finished;
        cursor->name[0] = TRP_DURABLE_CELL_CURSOR;
        cursor->name_size = 1 + name.size;
        trp_copy(cursor->name + 1, name.data, name.size);
        trp_list_init(&cursor->waiters);
        trp_list_push_back(&topic->cursors, &cursor->link);
        topic->cursors_len++;
    }
    return cursor;
}

troupe_err_t trp_durable_cursor_restore(trp_durable_topic_t *topic, trp_view_t name,
                                        trp_view_t body)
{
    uint64_t finished = 0;
    uint64_t missed = 0;
    uint64_t generation = 0;
    if (!trp_durable_take_numbers(&body, (uint64_t *const[]){&finished, &missed, &generation}, 3) ||
        name.size > TROUPE_DURABLE_NAME_SIZE_MAX || body.size > CURSOR_SLOTS ||
        finished >= INT64_MAX) {
        return TROUPE_EBODY;
    }
    cursor_t *cursor = cursor_create(topic, name, finished);
    if (cursor == NULL) {
        return TROUPE_ENOMEM;
    }
    cursor->missed = missed;
    cursor->generation = generation;
    for (size_t i = 0; i < body.size; i++) {
        cursor->failures[(finished + 1 + i) % CURSOR_SLOTS] = body.data[i];
    }
    return TROUPE_OK;
}

static void cursor_remove_waiter(cursor_t *cursor, cursor_waiter_t *waiter)
{
    trp_list_remove(&waiter->link);
    cursor->waiters_len--;
    trp_free(waiter);
}

static void cursor_destroy(trp_durable_topic_t *topic, cursor_t *cursor)
{
    TRP_LIST_FOREACH_SAFE (link, &cursor->waiters) {
        (void)!trp_durable_answer(topic, WAITER_OF(link)->asker, 0);
        cursor_remove_waiter(cursor, WAITER_OF(link));
    }
    for (size_t i = 0; i < CURSOR_SLOTS; i++) {
        cursor_unload(cursor, i);
    }
    trp_list_remove(&cursor->link);
    topic->cursors_len--;
    trp_free(cursor);
}

void trp_durable_cursors_fini(trp_durable_topic_t *topic)
{
    TRP_LIST_FOREACH_SAFE (link, &topic->cursors) {
        cursor_destroy(topic, CURSOR_OF(link));
    }
}

/* ---- delivery -------------------------------------------------------------------------------- */

static troupe_err_t cursor_serve(trp_durable_topic_t *topic, cursor_t *cursor);

static troupe_err_t cursor_take_page(troupe_actor_t *self, void *state, trp_view_t rows,
                                     bool is_full, void *context)
{
    trp_durable_topic_t *topic = state;
    trp_durable_entry_t entry;
    cursor_t *cursor = NULL;
    (void)self;
    (void)is_full;
    TRP_LIST_FOREACH (link, &topic->cursors) {
        cursor = CURSOR_OF(link)->id == (uintptr_t)context ? CURSOR_OF(link) : cursor;
    }
    if (cursor == NULL) {
        return TROUPE_OK;
    }
    bool has_entry = trp_durable_log_take(&rows, &entry);
    bool has_hole =
        cursor->reading > topic->expired && (!has_entry || entry.seq != cursor->reading);
    troupe_err_t err = has_hole ? TROUPE_EBODY : TROUPE_OK;
    for (; err == TROUPE_OK && has_entry; has_entry = trp_durable_log_take(&rows, &entry)) {
        err = cursor_load(cursor, &entry);
    }
    cursor->reading = 0;
    return err == TROUPE_OK ? cursor_serve(topic, cursor) : err;
}

/* Reads old entries into the window. Expired ones are skipped once all before them are finished. */
static troupe_err_t cursor_fill(trp_durable_topic_t *topic, cursor_t *cursor)
{
    if (cursor->loaded < topic->expired && cursor->loaded == cursor->finished) {
        cursor_advance(cursor, topic->expired);
    }
    if (cursor->reading != 0 || cursor->loaded < topic->expired || cursor->loaded >= topic->last ||
        !cursor_has_room(cursor)) {
        return TROUPE_OK;
    }
    cursor->reading = cursor->loaded + 1;
    const troupe_store_query_t query = {
        TROUPE_STORE_LOG,
        {.key = troupe_entity_self(topic->self).key, .seq = cursor->reading},
        (uint32_t)(cursor->finished + cursor->options.window - cursor->loaded),
        (uint32_t)(CURSOR_LOADED_SIZE_MAX - cursor->loaded_size)};
    /* NOLINTNEXTLINE(performance-no-int-to-ptr): the context is a number, and is never followed. */
    return trp_journal_read(topic->self, &query, cursor_take_page, (void *)cursor->id);
}

/* Writes the answer with the entries that are due. An entry that has failed goes alone, so that it cannot take others
 * with it if it crashes its worker. */
static troupe_err_t cursor_write_batch(trp_durable_topic_t *topic, cursor_t *cursor,
                                       const cursor_waiter_t *waiter, uint64_t *ret_len)
{
    const uint64_t now = troupe_now(topic->self);
    uint64_t len = 0;
    bool is_full = waiter->len == 0;
    troupe_err_t err = trp_durable_answer_begin(
        topic, trp_max(cursor->generation, troupe_entity_epoch(topic->self)));
    for (uint64_t seq = cursor->finished + 1; seq <= cursor->loaded && !is_full; seq++) {
        cursor_slot_t *slot = cursor->slots[seq % CURSOR_SLOTS];
        const uint8_t failures = cursor->failures[seq % CURSOR_SLOTS];
        if (slot == NULL || slot->worker != 0 || slot->due_ns > now || (failures > 0 && len > 0)) {
            continue;
        }
        slot->worker = waiter->worker;
        slot->serial = waiter->serial;
        slot->due_ns = now + trp_clock_from_ms(cursor->options.ack_timeout_ms);
        slot->entry.failures = failures;
        slot->entry.missed = seq == cursor->finished + 1 ? cursor->missed : 0;
        err = err == TROUPE_OK ? trp_durable_put_entry(&topic->out, &slot->entry) : err;
        is_full = ++len == waiter->len || failures > 0 || topic->out.size >= TRP_DURABLE_BATCH_SIZE;
    }
    *ret_len = len;
    return err;
}

/* Fails the entries whose workers are late. `wake_ns` is lowered to the next time at which a slot changes. */
static troupe_err_t cursor_expire(trp_durable_topic_t *topic, cursor_t *cursor, uint64_t *wake_ns)
{
    const uint64_t now = troupe_now(topic->self);
    troupe_err_t err = TROUPE_OK;
    for (uint64_t seq = cursor->finished + 1; seq <= cursor->loaded && err == TROUPE_OK; seq++) {
        cursor_slot_t **slot = &cursor->slots[seq % CURSOR_SLOTS];
        if (*slot != NULL && (*slot)->worker != 0 && (*slot)->due_ns <= now) {
            err = cursor_fail(topic, cursor, *slot);
        }
        if (*slot != NULL && (*slot)->due_ns > now) {
            *wake_ns = trp_min(*wake_ns, (*slot)->due_ns);
        }
    }
    return err;
}

static troupe_err_t cursor_wake_at(trp_durable_topic_t *topic, uint64_t wake_ns)
{
    if (topic->wake_ns != 0 && topic->wake_ns <= wake_ns) {
        return TROUPE_OK;
    }
    topic->wake_ns = wake_ns;
    trp_buf_clear(&topic->out);
    troupe_err_t err =
        trp_durable_put_frame(&topic->out, &(trp_durable_frame_t){.op = TRP_DURABLE_WAKE});
    return err == TROUPE_OK
               ? troupe_timer_once(topic->self, CURSOR_WAKE_TIMER, trp_clock_left_ms(wake_ns),
                                   topic->type, topic->out.data, topic->out.size)
               : err;
}

/* Time matters only while a worker waits. */
static troupe_err_t cursor_serve(trp_durable_topic_t *topic, cursor_t *cursor)
{
    const uint64_t now = troupe_now(topic->self);
    uint64_t wake_ns = now + trp_clock_from_ms(cursor->options.ack_timeout_ms);
    uint64_t len = 1; /* Once one worker gets nothing, so do the rest. */
    if (cursor->waiters_len == 0) {
        return cursor_save(topic, cursor);
    }
    troupe_err_t err = cursor_expire(topic, cursor, &wake_ns);
    err = err == TROUPE_OK ? cursor_fill(topic, cursor) : err;
    TRP_LIST_FOREACH_SAFE (link, &cursor->waiters) {
        cursor_waiter_t *waiter = WAITER_OF(link);
        bool is_over = waiter->until_ns <= now && cursor->reading == 0;
        if (err == TROUPE_OK && (len > 0 || is_over)) {
            err = cursor_write_batch(topic, cursor, waiter, &len);
        }
        if (err == TROUPE_OK && (len > 0 || is_over)) {
            trp_durable_answer_send(topic, waiter->asker);
            cursor_remove_waiter(cursor, waiter);
        } else if (waiter->until_ns > now) {
            wake_ns = trp_min(wake_ns, waiter->until_ns);
        }
    }
    err = err == TROUPE_OK && cursor->waiters_len > 0 ? cursor_wake_at(topic, wake_ns) : err;
    return err == TROUPE_OK ? cursor_save(topic, cursor) : err;
}

troupe_err_t trp_durable_cursors_offer(trp_durable_topic_t *topic, const trp_durable_entry_t *entry)
{
    troupe_err_t err = TROUPE_OK;
    TRP_LIST_FOREACH (link, &topic->cursors) {
        err = err == TROUPE_OK ? cursor_load(CURSOR_OF(link), entry) : err;
    }
    return err;
}

troupe_err_t trp_durable_cursors_serve(trp_durable_topic_t *topic)
{
    troupe_err_t err = TROUPE_OK;
    TRP_LIST_FOREACH (link, &topic->cursors) {
        err = err == TROUPE_OK ? cursor_serve(topic, CURSOR_OF(link)) : err;
    }
    return err;
}

/* ---- requests -------------------------------------------------------------------------------- */

/* After a restore, numbers are given out again, and a worker may still hold the lost entries. So the generation in an
 * answer is at least the owner's epoch, and a verdict counts only for entries that the same owner can have delivered. */
static uint64_t cursor_last_known(const trp_durable_topic_t *topic, uint64_t generation)
{
    return generation >= troupe_entity_epoch(topic->self) ? topic->last
           : generation >= topic->loaded_epoch            ? topic->loaded_last
                                                          : 0;
}

/* An acknowledgement also counts if the entry came from an earlier owner. What the worker holds without a verdict has
 * not reached it, or was left when it ended. A repeated FETCH says nothing about the entries that it took itself. */
static troupe_err_t cursor_take_verdicts(trp_durable_topic_t *topic, cursor_t *cursor,
                                         const trp_durable_frame_t *frame)
{
    trp_view_t verdicts =
        frame->generation >= cursor->generation ? frame->items : trp_view_make(NULL, 0);
    const uint64_t last = cursor_last_known(topic, frame->generation);
    uint64_t seq = 0;
    bool is_done = false;
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK && trp_durable_take_verdict(&verdicts, &seq, &is_done)) {
        cursor_slot_t *slot = cursor->slots[seq % CURSOR_SLOTS];
        if (seq <= cursor->finished || seq > last || seq - cursor->finished > CURSOR_SLOTS) {
            continue;
        }
        if (is_done) {
            cursor_finish(cursor, seq);
        } else if (slot != NULL && slot->worker == frame->id && slot->serial < frame->serial) {
            err = cursor_fail(topic, cursor, slot);
        }
    }
    for (seq = cursor->finished + 1; seq <= cursor->loaded; seq++) {
        cursor_slot_t *slot = cursor->slots[seq % CURSOR_SLOTS];
        if (slot != NULL && slot->worker == frame->id) {
            slot->worker = 0;
            slot->due_ns = 0;
        }
    }
    return err;
}

static troupe_err_t cursor_fetch(trp_durable_topic_t *topic, cursor_t *cursor,
                                 const trp_durable_frame_t *frame)
{
    const troupe_ref_t asker = troupe_sender(topic->self);
    cursor->options = *frame;
    TRP_LIST_FOREACH_SAFE (link, &cursor->waiters) {
        if (WAITER_OF(link)->worker == frame->id) {
            cursor_remove_waiter(cursor, WAITER_OF(link));
        }
    }
    troupe_err_t err = cursor_take_verdicts(topic, cursor, frame);
    if (err != TROUPE_OK) {
        return err;
    }
    if (frame->len == 0) {
        err = trp_durable_answer(topic, asker, 0);
    } else if (cursor->waiters_len == CURSOR_WAITERS_MAX) {
        (void)!troupe_reply_error(topic->self, TROUPE_EFULL);
    } else {
        cursor_waiter_t *waiter = trp_alloc(sizeof(*waiter));
        if (waiter == NULL) {
            return TROUPE_ENOMEM;
        }
        *waiter = (cursor_waiter_t){.asker = asker,
                                    .worker = frame->id,
                                    .serial = frame->serial,
                                    .len = frame->len,
                                    .until_ns = troupe_now(topic->self) +
                                                trp_clock_from_ms(frame->wait_ms)};
        trp_list_push_back(&cursor->waiters, &waiter->link);
        cursor->waiters_len++;
    }
    return err == TROUPE_OK ? cursor_serve(topic, cursor) : err;
}

troupe_err_t trp_durable_cursor_receive(trp_durable_topic_t *topic,
                                        const trp_durable_frame_t *frame)
{
    cursor_t *cursor = NULL;
    /* Above that of all answers so far, also those of a deleted consumer. */
    uint64_t generation = trp_max(trp_clock_wall_ms(), troupe_entity_epoch(topic->self) + 1);
    troupe_err_t err = TROUPE_OK;
    TRP_LIST_FOREACH (link, &topic->cursors) {
        cursor =
            trp_view_equal(cursor_name(CURSOR_OF(link)), frame->name) ? CURSOR_OF(link) : cursor;
    }
    if (cursor != NULL && frame->op != TRP_DURABLE_FETCH) {
        generation = generation > cursor->generation ? generation : cursor->generation + 1;
        err = trp_durable_log_put(topic, trp_view_make(cursor->name, cursor->name_size), NULL, 0,
                                  trp_view_make(NULL, 0));
        cursor_destroy(topic, cursor);
        cursor = NULL;
    }
    if (err == TROUPE_OK && cursor == NULL && frame->op != TRP_DURABLE_DELETE) {
        if (topic->cursors_len >= CURSORS_MAX) {
            (void)!troupe_reply_error(topic->self, TROUPE_EFULL);
            return TROUPE_OK;
        }
        cursor =
            cursor_create(topic, frame->name,
                          frame->seq == 0 ? topic->expired : trp_min(frame->seq - 1, topic->last));
        if (cursor == NULL) {
            return TROUPE_ENOMEM;
        }
        cursor->generation = generation;
        cursor->is_changed = true;
        err = cursor_save(topic, cursor);
    }
    if (err != TROUPE_OK) {
        return err;
    }
    return cursor != NULL && frame->op == TRP_DURABLE_FETCH
               ? cursor_fetch(topic, cursor, frame)
               : trp_durable_answer(topic, troupe_sender(topic->self), 0);
}
