/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Hands a topic's entries to the workers of its consumers. */

#include "durable/owner/cursor.h"

#include <troupe/timer.h>

#include "base/clock.h"
#include "base/copy.h"
#include "base/memory.h"
#include "base/multimap.h"
#include "base/text.h"
#include "durable/owner/window.h"
#include "entity/state/journal.h"

#define CURSORS_MAX 256u
#define CURSOR_WAITERS_MAX 1024u
#define CURSOR_LOADED_SIZE_MAX ((size_t)4 * 1024 * 1024)
#define CURSOR_DOUBLINGS_MAX 6u
#define CURSOR_REREAD_NS TRP_NS_PER_S
#define CURSOR_WAKE_TIMER 1u
#define CURSOR_LOOK_NS                                                                             \
    (100 * TRP_NS_PER_MS) /* For workers whose node is down, and for room in the store. */
#define CURSOR_ROWS_SIZE_MAX                                                                       \
    ((size_t)2 * 1024 * 1024) /* Dead letters wait once a callback has written this. */

typedef struct cursor_waiter {
    trp_node_link_t link;
    trp_multimap_link_t by_worker;
    troupe_ref_t asker;
    uint64_t worker;
    uint64_t serial;
    uint64_t len;
    uint64_t flags;
    uint64_t until_ns;
} cursor_waiter_t;

typedef struct cursor {
    trp_node_link_t link;
    uintptr_t id; /* Lets a page find its cursor, unless that was removed or moved. */
    trp_window_t window;
    trp_buf_t leases;      /* As they were stored, until the topic starts. */
    uint64_t loaded_epoch; /* Of the owner that had last stored the window. */
    bool has_worker;       /* Since the load. Until then it keeps no entries in memory. */
    uint64_t reading;      /* The first entry of the page that is being read; 0: none. */
    uint64_t unreadable;   /* This entry is not read again */
    uint64_t reread_ns;    /* before this time. */
    trp_list_t waiters;
    uint32_t waiters_len;
    trp_multimap_t by_worker;
    uint64_t waits_until_ns; /* No waiter ends before. */
    trp_table_entry_t by_name;
    trp_durable_gauge_t gauge; /* Has the name. */
    uint8_t name[];
} cursor_t;

#define CURSOR_OF(at) TRP_CONTAINER_OF(at, cursor_t, link)
#define WAITER_OF(at) TRP_CONTAINER_OF(at, cursor_waiter_t, link)

/* ---- life ------------------------------------------------------------------------------------ */

static cursor_t *cursor_find(const trp_durable_topic_t *topic, trp_view_t name)
{
    trp_table_entry_t *entry = trp_table_find(&topic->cursors_by_name, name.data, name.size);
    return entry != NULL ? TRP_CONTAINER_OF(entry, cursor_t, by_name) : NULL;
}

bool trp_durable_cursor_exists(const trp_durable_topic_t *topic, trp_view_t name)
{
    return cursor_find(topic, name) != NULL;
}

/* NULL: no memory. */
static cursor_t *cursor_create(trp_durable_topic_t *topic, trp_view_t name)
{
    cursor_t *cursor = trp_calloc(1, sizeof(*cursor) + name.size);
    if (cursor != NULL) {
        trp_copy(cursor->name, name.data, name.size);
        if (trp_table_add(&topic->cursors_by_name, &cursor->by_name, cursor->name, name.size) !=
            TROUPE_OK) {
            trp_free(cursor);
            return NULL;
        }
        cursor->id = ++topic->cursors_made;
        trp_window_init(&cursor->window, 0);
        cursor->gauge.topic = topic->gauge.topic;
        cursor->gauge.consumer = trp_view_make(cursor->name, name.size);
        trp_durable_add_gauge(troupe_actor_node(topic->self), &cursor->gauge);
        trp_list_init(&cursor->waiters);
        trp_list_push_back(&topic->cursors, &cursor->link);
        topic->cursors_len++;
    }
    return cursor;
}

/* Release 0.2 deletes a consumer without its second cell. */
troupe_err_t trp_durable_cursor_restore(trp_durable_topic_t *topic, const troupe_store_row_t *row)
{
    const trp_view_t name = trp_durable_view(row->name);
    const trp_view_t body = trp_durable_view(row->body);
    const trp_view_t consumer = trp_view_make(name.data + 1, name.size - 1);
    if (consumer.size == 0 || consumer.size > TROUPE_DURABLE_NAME_SIZE_MAX) {
        return TROUPE_EBODY;
    }
    if (name.data[0] == TRP_DURABLE_CELL_CONSUMER) {
        cursor_t *cursor = cursor_find(topic, consumer);
        return cursor != NULL ? trp_window_merge(&cursor->window, body) : TROUPE_OK;
    }
    cursor_t *cursor = cursor_create(topic, consumer);
    if (cursor == NULL) {
        return TROUPE_ENOMEM;
    }
    cursor->loaded_epoch = row->version;
    trp_buf_init(&cursor->leases, row->type.size + 1);
    const troupe_err_t err = trp_buf_append(&cursor->leases, row->type.data, row->type.size);
    return err == TROUPE_OK ? trp_window_restore(&cursor->window, body) : err;
}

troupe_err_t trp_durable_cursors_start(trp_durable_topic_t *topic)
{
    troupe_err_t err = TROUPE_OK;
    TRP_LIST_FOREACH (link, &topic->cursors) {
        cursor_t *cursor = CURSOR_OF(link);
        err = err == TROUPE_OK
                  ? trp_window_restore_leases(topic, &cursor->window, trp_buf_view(&cursor->leases))
                  : err;
        trp_buf_fini(&cursor->leases);
    }
    return err;
}

static void cursor_remove_waiter(cursor_t *cursor, cursor_waiter_t *waiter)
{
    trp_list_remove(&waiter->link);
    trp_multimap_remove(&cursor->by_worker, &waiter->by_worker);
    cursor->waiters_len--;
    trp_free(waiter);
}

static void cursor_dismiss_waiters(trp_durable_topic_t *topic, cursor_t *cursor)
{
    TRP_LIST_FOREACH_SAFE (link, &cursor->waiters) {
        (void)!trp_durable_answer(topic, WAITER_OF(link)->asker, 0);
        cursor_remove_waiter(cursor, WAITER_OF(link));
    }
}

static void cursor_destroy(trp_durable_topic_t *topic, cursor_t *cursor)
{
    cursor_dismiss_waiters(topic, cursor);
    trp_window_fini(&cursor->window);
    trp_buf_fini(&cursor->leases);
    trp_durable_remove_gauge(troupe_actor_node(topic->self), &cursor->gauge);
    trp_list_remove(&cursor->link);
    trp_table_remove(&topic->cursors_by_name, &cursor->by_name);
    trp_hash_table_fini(&cursor->by_worker);
    topic->cursors_len--;
    trp_free(cursor);
}

static troupe_err_t cursor_delete(trp_durable_topic_t *topic, cursor_t *cursor)
{
    troupe_err_t err = trp_window_save(topic, NULL, cursor->gauge.consumer);
    cursor_destroy(topic, cursor);
    return err;
}

troupe_err_t trp_durable_cursors_delete(trp_durable_topic_t *topic)
{
    troupe_err_t err = TROUPE_OK;
    TRP_LIST_FOREACH_SAFE (link, &topic->cursors) {
        err = err == TROUPE_OK ? cursor_delete(topic, CURSOR_OF(link)) : err;
    }
    return err;
}

/* The cell has a failure in advance for what a worker of this node holds. */
static void cursor_set_worker(const trp_durable_topic_t *topic, cursor_t *cursor,
                              trp_window_slot_t *slot, uint64_t worker)
{
    cursor->window.is_changed |= slot->node == topic->self->dispatcher->uid;
    slot->worker = worker;
}

void trp_durable_cursors_fini(trp_durable_topic_t *topic)
{
    TRP_LIST_FOREACH_SAFE (link, &topic->cursors) {
        cursor_t *cursor = CURSOR_OF(link);
        if (topic->bad_cells.size == 0) {
            (void)!trp_window_hand_over(topic, &cursor->window, cursor->gauge.consumer);
        }
        cursor_destroy(topic, cursor);
    }
}

/* ---- loading --------------------------------------------------------------------------------- */

static bool cursor_has_room(const cursor_t *cursor)
{
    return cursor->has_worker && trp_window_len(&cursor->window) < cursor->window.options.len &&
           cursor->window.loaded_size < CURSOR_LOADED_SIZE_MAX;
}

/* Copies the entry into its slot, if it is wanted and fits. A resent dead letter is only for its own consumer. */
static troupe_err_t cursor_load(cursor_t *cursor, const trp_durable_entry_t *entry)
{
    trp_window_t *window = &cursor->window;
    trp_window_slot_t *slot = NULL;
    if (entry->seq <= window->high) {
        slot = trp_window_find(window, entry->seq);
        if (slot == NULL || slot->entry != NULL ||
            (window->loaded_size >= CURSOR_LOADED_SIZE_MAX && entry->seq != cursor->reading)) {
            return TROUPE_OK;
        }
    } else if (entry->seq != window->high + 1 || !cursor_has_room(cursor)) {
        return TROUPE_OK;
    } else if ((slot = trp_window_extend(window)) == NULL) {
        return TROUPE_ENOMEM;
    }
    trp_durable_entry_t inner = *entry;
    (void)trp_durable_unwrap(&inner);
    if (inner.consumer.size == 0 || trp_view_equal(inner.consumer, cursor->gauge.consumer)) {
        return trp_window_load(window, slot, entry);
    }
    window->missed_at += window->missed_at == entry->seq;
    trp_window_finish(window, slot);
    trp_window_compact(window);
    return TROUPE_OK;
}

static troupe_err_t cursor_serve(trp_durable_topic_t *topic, cursor_t *cursor);

static troupe_err_t cursor_take_page(troupe_actor_t *self, void *state, trp_view_t rows,
                                     bool is_full, void *context)
{
    trp_durable_topic_t *topic = state;
    trp_durable_entry_t entry;
    cursor_t *cursor = NULL;
    (void)is_full;
    TRP_LIST_FOREACH (link, &topic->cursors) {
        cursor = CURSOR_OF(link)->id == (uintptr_t)context ? CURSOR_OF(link) : cursor;
    }
    if (cursor == NULL) {
        return TROUPE_OK;
    }
    const uint64_t expired = topic->entries.expired;
    bool has_entry = trp_durable_log_take(&rows, &entry);
    bool has_hole = cursor->reading > expired && (!has_entry || entry.seq != cursor->reading);
    troupe_err_t err = TROUPE_OK;
    trp_durable_log_note_read(topic, cursor->reading, !has_hole);
    cursor->unreadable = has_hole ? cursor->reading : 0;
    cursor->reread_ns = troupe_now(self) + CURSOR_REREAD_NS;
    trp_window_skip(&cursor->window, expired);
    for (; err == TROUPE_OK && has_entry; has_entry = trp_durable_log_take(&rows, &entry)) {
        err = cursor_load(cursor, &entry);
    }
    cursor->reading = 0;
    return err == TROUPE_OK ? cursor_serve(topic, cursor) : err;
}

static bool cursor_is_due(const trp_window_slot_t *slot, uint64_t now)
{
    return slot->worker == 0 && slot->due_ns <= now;
}

/* The first entry to read, or 0. A slot that is due comes first, and needs no room if delivery waits for it. */
static uint64_t cursor_plan_read(const trp_durable_topic_t *topic, const cursor_t *cursor,
                                 uint64_t *ret_len)
{
    const trp_window_t *window = &cursor->window;
    const trp_window_slot_t *slots = trp_window_slots(window);
    const uint64_t now = troupe_now(topic->self);
    const size_t len = trp_min(trp_window_len(window), window->options.len);
    bool may_read = true;
    for (size_t i = 0; i < len; i++) {
        if (cursor_is_due(&slots[i], now) && slots[i].entry == NULL) {
            *ret_len = 1;
            while (i + *ret_len < len && slots[i + *ret_len].entry == NULL &&
                   slots[i + *ret_len].seq == slots[i].seq + *ret_len) {
                ++*ret_len;
            }
            return may_read || window->loaded_size < CURSOR_LOADED_SIZE_MAX ? slots[i].seq : 0;
        }
        may_read &= !cursor_is_due(&slots[i], now);
    }
    *ret_len = window->options.len - len;
    return window->high < topic->entries.last && cursor_has_room(cursor) ? window->high + 1 : 0;
}

static troupe_err_t cursor_fill(trp_durable_topic_t *topic, cursor_t *cursor)
{
    const size_t loaded_size = trp_min(cursor->window.loaded_size, CURSOR_LOADED_SIZE_MAX - 1);
    uint64_t len = 0;
    const uint64_t first = cursor->reading == 0 ? cursor_plan_read(topic, cursor, &len) : 0;
    if (first == 0 ||
        (first == cursor->unreadable && troupe_now(topic->self) < cursor->reread_ns)) {
        return TROUPE_OK;
    }
    cursor->reading = first;
    const troupe_store_query_t query = {
        TROUPE_STORE_LOG,
        {.key = troupe_entity_self(topic->self).key, .seq = cursor->reading},
        (uint32_t)len,
        (uint32_t)(CURSOR_LOADED_SIZE_MAX - loaded_size)};
    /* NOLINTNEXTLINE(performance-no-int-to-ptr): the context is a number, and is never followed. */
    return trp_journal_read_partly(topic->self, &query, cursor_take_page, (void *)cursor->id);
}

troupe_err_t trp_durable_cursors_offer(trp_durable_topic_t *topic, const trp_durable_entry_t *entry)
{
    troupe_err_t err = TROUPE_OK;
    TRP_LIST_FOREACH (link, &topic->cursors) {
        err = err == TROUPE_OK ? cursor_load(CURSOR_OF(link), entry) : err;
    }
    return err;
}

void trp_durable_cursors_purge(trp_durable_topic_t *topic)
{
    TRP_LIST_FOREACH (link, &topic->cursors) {
        TRP_WINDOW_FOREACH (slot, &CURSOR_OF(link)->window) {
            if (slot->seq <= topic->entries.expired) {
                trp_window_unload(&CURSOR_OF(link)->window, slot);
            }
        }
    }
}

/* ---- failures -------------------------------------------------------------------------------- */

/* If another entry of its batch may be to blame, the entry gets one more try, alone. Entries that wait for a retry
 * leave half of the memory to the others. */
static void cursor_fail(const trp_durable_topic_t *topic, cursor_t *cursor, trp_window_slot_t *slot,
                        bool is_blamed)
{
    trp_window_t *window = &cursor->window;
    const uint64_t doublings = trp_min(slot->failures, CURSOR_DOUBLINGS_MAX);
    slot->failures += slot->failures < UINT32_MAX - 1;
    slot->is_doomed |= (is_blamed || slot->is_alone) && slot->failures >= window->options.tries_max;
    slot->worker = 0;
    slot->due_ns = slot->is_doomed ? 0
                                   : troupe_now(topic->self) +
                                         trp_clock_from_ms(window->options.backoff_ms << doublings);
    window->is_changed = true;
    if (!slot->is_doomed && window->loaded_size > CURSOR_LOADED_SIZE_MAX / 2) {
        trp_window_unload(window, slot);
    }
}

static troupe_err_t cursor_bury(trp_durable_topic_t *topic, cursor_t *cursor,
                                trp_window_slot_t *slot)
{
    char texts[2][TRP_LOG_TEXT_SIZE_MAX / 4];
    trp_dispatcher_t *d = topic->self->dispatcher;
    trp_durable_entry_t letter = *slot->entry;
    const trp_durable_gauge_t *names = &cursor->gauge;
    letter.origin_seq = slot->seq;
    letter.time_ms = trp_clock_wall_ms();
    letter.failures = slot->failures;
    letter.missed = 0;
    letter.consumer = names->consumer;
    TRP_LOG_LIMITED(
        d->runtime->log, &topic->log_limit, d->now, TROUPE_LOG_ENTITY, TROUPE_LOG_WARN,
        "consumer.gave_up", "topic=%s consumer=%s seq=%llu failures=%u",
        trp_text_escape(texts[0], sizeof(texts[0]), names->topic.data, names->topic.size),
        trp_text_escape(texts[1], sizeof(texts[1]), names->consumer.data, names->consumer.size),
        (unsigned long long)slot->seq, slot->failures);
    trp_durable_count_dead_letter(troupe_actor_node(topic->self));
    troupe_err_t err = trp_durable_log_append_dead(topic, letter);
    trp_window_finish(&cursor->window, slot);
    return err;
}

/* Fails the entries of workers that are late or whose node is down. True: a worker of another node holds the entry. */
static bool cursor_check_worker(const trp_durable_topic_t *topic, cursor_t *cursor,
                                trp_window_slot_t *slot, uint64_t *alive)
{
    const bool is_remote = slot->node != topic->self->dispatcher->uid;
    if (is_remote && slot->node != *alive && trp_journal_is_gone(topic->self, slot->node)) {
        cursor_fail(topic, cursor, slot, false);
        slot->due_ns = 0;
        return false;
    }
    *alive = slot->node;
    if (slot->due_ns <= troupe_now(topic->self)) { /* An outage of the store keeps verdicts away. */
        const uint64_t resumed_ns =
            atomic_load(&trp_local_of(topic->self->dispatcher)->entities->store.resumed_ns);
        slot->due_ns = trp_max(
            slot->due_ns, resumed_ns + trp_clock_from_ms(cursor->window.options.ack_timeout_ms));
    }
    if (slot->due_ns <= troupe_now(topic->self) && cursor->waiters_len > 0) {
        cursor_fail(topic, cursor, slot, false);
    }
    return is_remote && slot->worker != 0;
}

/* Checks the workers, and writes the dead letters. `wake_ns` is lowered to the next time at which a slot may change.
 * Failures that were counted in advance are judged here. The first of them may be another entry's fault. */
static troupe_err_t cursor_review(trp_durable_topic_t *topic, cursor_t *cursor, uint64_t *wake_ns)
{
    const uint64_t now = troupe_now(topic->self);
    const trp_buf_t *rows = &trp_local_of(topic->self->dispatcher)->rows;
    const uint64_t dead_last = topic->dead.last;
    uint64_t alive = 0;
    troupe_err_t err = TROUPE_OK;
    TRP_WINDOW_FOREACH (slot, &cursor->window) {
        bool must_look = slot->worker != 0 && cursor_check_worker(topic, cursor, slot, &alive);
        slot->is_doomed |=
            slot->worker == 0 && slot->failures >= trp_max(cursor->window.options.tries_max, 2);
        if (err == TROUPE_OK && slot->is_doomed && slot->entry != NULL) {
            must_look = trp_journal_is_full(topic->self) || rows->size > CURSOR_ROWS_SIZE_MAX;
            err = must_look ? TROUPE_OK : cursor_bury(topic, cursor, slot);
        }
        *wake_ns = slot->due_ns > now ? trp_min(*wake_ns, slot->due_ns) : *wake_ns;
        *wake_ns = must_look ? trp_min(*wake_ns, now + CURSOR_LOOK_NS) : *wake_ns;
    }
    if (err != TROUPE_OK || topic->dead.last == dead_last) {
        return err;
    }
    trp_window_compact(&cursor->window);
    return trp_durable_log_save(topic);
}

/* ---- delivery -------------------------------------------------------------------------------- */

static uint64_t cursor_deadline(const trp_durable_topic_t *topic, const cursor_t *cursor)
{
    const uint64_t timeout_ns = trp_clock_from_ms(cursor->window.options.ack_timeout_ms);
    return troupe_now(topic->self) + timeout_ns + timeout_ns / TRP_DURABLE_BATCH_PART;
}

/* Writes the answer with the entries that are due, up to one that is not loaded. An entry that has failed goes alone, so
 * that it cannot take others with it if it crashes its worker. */
static troupe_err_t cursor_write_batch(trp_durable_topic_t *topic, cursor_t *cursor,
                                       const cursor_waiter_t *waiter, uint64_t *ret_len)
{
    trp_window_t *window = &cursor->window;
    const uint64_t now = troupe_now(topic->self);
    const uint64_t deadline_ns = cursor_deadline(topic, cursor);
    const trp_durable_frame_t answer = {
        .op = TRP_DURABLE_ANSWER,
        .id = trp_durable_lease_id(waiter->worker, waiter->serial),
        .seq = trp_max(window->generation, troupe_entity_epoch(topic->self)),
        .ack_timeout_ms = window->options.ack_timeout_ms};
    trp_window_slot_t *last = NULL;
    uint64_t len = 0;
    trp_buf_clear(&topic->out);
    troupe_err_t err = trp_durable_put_frame(&topic->out, &answer);
    for (size_t i = 0; i < trp_min(trp_window_len(window), window->options.len) && err == TROUPE_OK;
         i++) {
        trp_window_slot_t *slot = &trp_window_slots(window)[i];
        if (!cursor_is_due(slot, now) || slot->is_doomed || (slot->failures > 0 && len > 0)) {
            continue;
        }
        if (slot->entry == NULL) {
            break;
        }
        last = slot;
        slot->node = waiter->asker.node;
        cursor_set_worker(topic, cursor, slot, waiter->worker);
        slot->serial = waiter->serial;
        slot->due_ns = deadline_ns;
        slot->is_alone = false;
        slot->entry->failures = slot->failures;
        slot->entry->missed = slot->seq == window->missed_at ? window->missed : 0;
        err = trp_durable_answer_add(topic, slot->entry, waiter->flags);
        if (++len == waiter->len || slot->failures > 0 ||
            topic->out.size >= TRP_DURABLE_BATCH_SIZE) {
            break;
        }
    }
    if (len == 1) {
        last->is_alone = true;
    }
    *ret_len = len;
    return err;
}

static troupe_err_t cursor_wake_at(trp_durable_topic_t *topic, uint64_t wake_ns)
{
    uint8_t bytes[TRP_DURABLE_SIGNAL_SIZE_MAX];
    if (topic->wake_ns != 0 && topic->wake_ns <= wake_ns) {
        return TROUPE_OK;
    }
    const trp_view_t frame = trp_durable_signal(TRP_DURABLE_WAKE, 0, bytes);
    topic->wake_ns = wake_ns;
    return troupe_timer_once(topic->self, CURSOR_WAKE_TIMER, trp_clock_left_ms(wake_ns),
                             topic->type, frame.data, frame.size);
}

static troupe_err_t cursor_serve_waiters(trp_durable_topic_t *topic, cursor_t *cursor,
                                         uint64_t wake_ns)
{
    const uint64_t now = troupe_now(topic->self);
    uint64_t len = 1; /* Once one worker gets nothing, so do the rest. */
    uint64_t until_ns = UINT64_MAX;
    troupe_err_t err = cursor_fill(topic, cursor);
    TRP_LIST_FOREACH_SAFE (link, &cursor->waiters) {
        cursor_waiter_t *waiter = WAITER_OF(link);
        if (len == 0 && now < cursor->waits_until_ns) {
            until_ns = cursor->waits_until_ns;
            wake_ns = trp_min(wake_ns, until_ns);
            break;
        }
        bool is_over = waiter->until_ns <= now && cursor->reading == 0;
        if ((len > 0 || is_over) && trp_journal_is_gone(topic->self, waiter->asker.node)) {
            cursor_remove_waiter(cursor, waiter);
            continue;
        }
        if (err == TROUPE_OK && (len > 0 || is_over)) {
            err = cursor_write_batch(topic, cursor, waiter, &len);
        }
        if (err == TROUPE_OK && (len > 0 || is_over)) {
            wake_ns = trp_min(wake_ns, now + CURSOR_LOOK_NS);
            trp_durable_answer_send(topic, waiter->asker);
            cursor_remove_waiter(cursor, waiter);
        } else {
            until_ns = trp_min(until_ns, waiter->until_ns);
            wake_ns = waiter->until_ns > now ? trp_min(wake_ns, waiter->until_ns) : wake_ns;
        }
    }
    cursor->waits_until_ns = until_ns;
    return err == TROUPE_OK && cursor->waiters_len > 0 ? cursor_wake_at(topic, wake_ns) : err;
}

static uint64_t cursor_lag(const trp_durable_topic_t *topic, const cursor_t *cursor)
{
    const uint64_t high = trp_max(cursor->window.high, topic->entries.expired);
    return trp_window_len(&cursor->window) + topic->entries.last -
           trp_min(topic->entries.last, high);
}

/* Time matters only while a worker waits. */
static troupe_err_t cursor_serve(trp_durable_topic_t *topic, cursor_t *cursor)
{
    uint64_t wake_ns = cursor_deadline(topic, cursor);
    trp_window_skip(&cursor->window, topic->entries.expired);
    troupe_err_t err = cursor->has_worker ? cursor_review(topic, cursor, &wake_ns) : TROUPE_OK;
    trp_window_skip(&cursor->window,
                    topic->entries.expired); /* A failure may have dropped its copy. */
    if (err == TROUPE_OK && cursor->waiters_len > 0) {
        err = cursor_serve_waiters(topic, cursor, wake_ns);
    }
    atomic_store(&cursor->gauge.value, cursor_lag(topic, cursor));
    return err == TROUPE_OK ? trp_window_save(topic, &cursor->window, cursor->gauge.consumer) : err;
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

/* A restored or copied database gives the same numbers to other entries. So an answer's generation names its owner, and
 * a verdict counts only if that is this owner, or the last one that served the consumer from this database. */
static uint64_t cursor_last_known(const trp_durable_topic_t *topic, const cursor_t *cursor,
                                  uint64_t generation)
{
    const uint64_t least = cursor->window.generation;
    if (generation == trp_max(least, troupe_entity_epoch(topic->self))) {
        return topic->entries.last;
    }
    return generation == trp_max(least, trp_max(cursor->loaded_epoch, topic->loaded_epoch))
               ? topic->loaded_last
               : 0;
}

static troupe_err_t cursor_acknowledge(trp_window_t *window, uint64_t seq)
{
    const troupe_err_t err = trp_window_reach(window, seq);
    trp_window_slot_t *slot = trp_window_find(window, seq);
    if (slot != NULL) {
        trp_window_finish(window, slot);
    }
    return err;
}

/* What the worker holds without a verdict has not reached it, or was left. A repeated FETCH says nothing about the
 * entries that it took itself. An entry that the worker keeps is then held by its lease. */
static troupe_err_t cursor_take_verdicts(trp_durable_topic_t *topic, cursor_t *cursor,
                                         const trp_durable_frame_t *frame)
{
    trp_window_t *window = &cursor->window;
    trp_view_t verdicts =
        frame->generation >= window->generation ? frame->items : trp_view_make(NULL, 0);
    const uint64_t last = cursor_last_known(topic, cursor, frame->generation);
    uint64_t seq = 0;
    bool is_done = false;
    troupe_err_t err = TROUPE_OK;
    for (int prefix = -1; err == TROUPE_OK && trp_durable_take_verdict(&verdicts, &seq, &is_done);
         prefix = seq == 0 ? is_done : -1) {
        if (is_done && seq <= last) {
            err = cursor_acknowledge(window, seq);
            continue;
        }
        trp_window_slot_t *slot = trp_window_find(window, seq);
        if (slot == NULL || slot->worker != frame->id || slot->serial >= frame->serial) {
            continue;
        }
        if (is_done) { /* The lease has come through several owners. */
            trp_window_finish(window, slot);
        } else if (prefix == TRP_DURABLE_KEEPS) {
            slot->worker = trp_durable_lease_id(slot->worker, slot->serial);
        } else {
            slot->is_doomed = prefix == TRP_DURABLE_GIVES_UP;
            cursor_fail(topic, cursor, slot, (frame->flags & TRP_DURABLE_BLAMES_ALL) == 0);
        }
    }
    trp_window_compact(window);
    TRP_WINDOW_FOREACH (slot, window) {
        if (slot->worker == frame->id) {
            cursor_set_worker(topic, cursor, slot, 0);
            slot->due_ns = 0;
        }
    }
    return err;
}

static troupe_err_t cursor_fetch(trp_durable_topic_t *topic, cursor_t *cursor,
                                 const trp_durable_frame_t *frame)
{
    const troupe_ref_t asker = troupe_sender(topic->self);
    /* The next owner must find this one's epoch. */
    cursor->window.is_changed |= !cursor->has_worker;
    cursor->has_worker = true;
    trp_window_take_options(&cursor->window, frame);
    trp_multimap_link_t *earlier = trp_multimap_find(&cursor->by_worker, frame->id).first;
    if (earlier != NULL) {
        cursor_remove_waiter(cursor, TRP_CONTAINER_OF(earlier, cursor_waiter_t, by_worker));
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
        cursor_waiter_t *waiter =
            trp_multimap_reserve(&cursor->by_worker, 1) ? trp_alloc(sizeof(*waiter)) : NULL;
        if (waiter == NULL) {
            return TROUPE_ENOMEM;
        }
        *waiter = (cursor_waiter_t){.asker = asker,
                                    .worker = frame->id,
                                    .serial = frame->serial,
                                    .len = frame->len,
                                    .flags = frame->flags,
                                    .until_ns = troupe_now(topic->self) +
                                                trp_clock_from_ms(frame->wait_ms)};
        trp_list_push_back(&cursor->waiters, &waiter->link);
        trp_multimap_add(&cursor->by_worker, &waiter->by_worker, waiter->worker);
        cursor->waits_until_ns = trp_min(cursor->waits_until_ns, waiter->until_ns);
        cursor->waiters_len++;
    }
    return err == TROUPE_OK ? cursor_serve(topic, cursor) : err;
}

static void cursor_note_progress(const trp_durable_topic_t *topic, cursor_t *cursor,
                                 uint64_t worker)
{
    TRP_WINDOW_FOREACH (slot, &cursor->window) {
        if (slot->worker == worker && worker != 0) {
            slot->due_ns = cursor_deadline(topic, cursor);
        }
    }
}

/* The verdict can overtake the FETCH which says that the entry is kept. */
static troupe_err_t cursor_settle(trp_durable_topic_t *topic, cursor_t *cursor,
                                  const trp_durable_frame_t *frame)
{
    trp_window_slot_t *slot = trp_window_find(&cursor->window, frame->seq);
    const bool is_held = slot != NULL && slot->worker != 0 &&
                         frame->generation >= cursor->window.generation &&
                         (slot->worker == frame->id ||
                          trp_durable_lease_id(slot->worker, slot->serial) == frame->id);
    troupe_err_t err = TROUPE_OK;
    if (frame->len == TROUPE_LEASE_DONE &&
        (is_held || frame->seq <= cursor_last_known(topic, cursor, frame->generation))) {
        err = cursor_acknowledge(&cursor->window, frame->seq);
        trp_window_compact(&cursor->window);
    } else if (is_held && frame->len == TROUPE_LEASE_WORKING) {
        slot->due_ns = cursor_deadline(topic, cursor);
    } else if (is_held) {
        slot->is_doomed = frame->len == TROUPE_LEASE_GIVE_UP;
        cursor_fail(topic, cursor, slot, true);
    }
    return err == TROUPE_OK ? cursor_serve(topic, cursor) : err;
}

/* Keeps the options. The generation is above that of all answers so far, also those of a deleted consumer. */
static void cursor_seek(trp_durable_topic_t *topic, cursor_t *cursor, uint64_t seq)
{
    trp_window_t *window = &cursor->window;
    const trp_window_options_t options = window->options;
    const uint64_t generation = trp_max(window->generation, troupe_entity_epoch(topic->self)) + 1;
    cursor_dismiss_waiters(topic, cursor);
    cursor->id = ++topic->cursors_made;
    cursor->reading = 0;
    trp_window_fini(window);
    trp_window_init(window,
                    seq == 0 ? topic->entries.expired : trp_min(seq - 1, topic->entries.last));
    window->options = options;
    window->generation = trp_max(generation, trp_clock_wall_ms());
    window->is_changed = true;
    window->has_second_cell = true;
}

troupe_err_t trp_durable_cursor_receive(trp_durable_topic_t *topic,
                                        const trp_durable_frame_t *frame)
{
    cursor_t *cursor = cursor_find(topic, frame->name);
    const bool is_new = cursor == NULL;
    troupe_err_t err = TROUPE_OK;
    if (frame->op == TRP_DURABLE_PROGRESS) {
        if (!is_new) {
            cursor_note_progress(topic, cursor, frame->id);
        }
        return TROUPE_OK;
    }
    if (frame->op == TRP_DURABLE_SETTLE) {
        const troupe_ref_t asker = troupe_sender(topic->self);
        err = is_new ? TROUPE_OK : cursor_settle(topic, cursor, frame);
        return err == TROUPE_OK && trp_id_is_ask(asker.id) ? trp_durable_answer(topic, asker, 0)
                                                           : err;
    }
    if (frame->op == TRP_DURABLE_DELETE) {
        err = is_new ? TROUPE_OK : cursor_delete(topic, cursor);
        return err == TROUPE_OK ? trp_durable_answer(topic, troupe_sender(topic->self), 0) : err;
    }
    if (is_new && topic->cursors_len >= CURSORS_MAX) {
        (void)!troupe_reply_error(topic->self, TROUPE_EFULL);
        return TROUPE_OK;
    }
    if (is_new && (cursor = cursor_create(topic, frame->name)) == NULL) {
        return TROUPE_ENOMEM;
    }
    if (is_new || frame->op == TRP_DURABLE_SEEK) {
        cursor_seek(topic, cursor, frame->seq);
    }
    if (frame->op == TRP_DURABLE_FETCH) {
        return cursor_fetch(topic, cursor, frame);
    }
    err = cursor_serve(topic, cursor);
    return err == TROUPE_OK ? trp_durable_answer(topic, troupe_sender(topic->self), 0) : err;
}

/* ---- describing ------------------------------------------------------------------------------ */

bool trp_durable_cursors_lag(const trp_durable_topic_t *topic)
{
    bool has_lag = false;
    TRP_LIST_FOREACH (link, &topic->cursors) {
        has_lag |= cursor_lag(topic, CURSOR_OF(link)) > 0;
    }
    return has_lag;
}

troupe_err_t trp_durable_cursors_describe(trp_durable_topic_t *topic)
{
    troupe_err_t err = TROUPE_OK;
    TRP_LIST_FOREACH (link, &topic->cursors) {
        cursor_t *cursor = CURSOR_OF(link);
        const trp_window_t *window = &cursor->window;
        uint64_t held = 0;
        uint64_t failed = 0;
        trp_window_skip(&cursor->window, topic->entries.expired);
        TRP_WINDOW_FOREACH (slot, window) {
            held += slot->worker != 0;
            failed += slot->failures > 0;
        }
        const uint64_t numbers[TRP_DURABLE_CONSUMER_NUMBERS] = {trp_window_finished(window) + 1,
                                                                cursor_lag(topic, cursor),
                                                                held,
                                                                failed,
                                                                cursor->waiters_len,
                                                                window->options.len,
                                                                window->options.ack_timeout_ms,
                                                                window->options.tries_max,
                                                                window->options.backoff_ms};
        trp_buf_clear(&topic->cell);
        err = err == TROUPE_OK
                  ? trp_durable_put_numbers(&topic->cell, numbers, TRP_ARRAY_LEN(numbers))
                  : err;
        const trp_durable_entry_t item = {.consumer = cursor->gauge.consumer,
                                          .body = trp_buf_view(&topic->cell)};
        err = err == TROUPE_OK ? trp_durable_put_entry(&topic->out, &item) : err;
    }
    return err;
}
