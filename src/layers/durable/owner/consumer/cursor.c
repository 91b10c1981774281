/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Hands a topic's entries to the workers of its consumers. */

#include "durable/owner/consumer/cursor.h"

#include "base/clock.h"
#include "base/memory.h"
#include "base/text.h"
#include "durable/owner/consumer/cursor_state.h"
#include "durable/owner/consumer/keys.h"
#include "durable/owner/consumer/status.h"
#include "durable/owner/jobs/results.h"
#include "durable/owner/postpone/postpone.h"
#include "durable/owner/queue.h"
#include "entity/state/journal.h"

constexpr uint64_t CURSOR_RECENT_NS = TRP_NS_PER_S;
constexpr uint64_t CURSOR_GRACE_NS = 5 * TRP_NS_PER_S;
/* A consumer has no worker once none has waited or held an entry for this long. */
constexpr uint64_t CURSOR_ATTENDED_NS = 5 * TRP_NS_PER_S;
/* How often to check for workers whose node is down, and for room in the store. */
constexpr uint64_t CURSOR_LOOK_NS = 100 * TRP_NS_PER_MS;
constexpr uint64_t CURSOR_SAVE_NS = 100 * TRP_NS_PER_MS; /* A new lease waits this long for another write. */
/* Once a callback has written this many bytes, further dead letters wait. */
constexpr size_t CURSOR_ROWS_SIZE_MAX = (size_t)2 * 1024 * 1024;

/* Logs a warning that begins with the names of the topic and the consumer. `limit` is a field of the topic. */
#define CURSOR_WARN(owner, cursor, limit, event, format, ...)                                                          \
    do {                                                                                                               \
        char names[2][TRP_LOG_TEXT_SIZE_MAX / 4];                                                                      \
        const trp_dispatcher_t *d = (owner)->self->dispatcher;                                                         \
        TRP_LOG_LIMITED(d->runtime->log, &(owner)->limit, d->now, TROUPE_LOG_ENTITY, TROUPE_LOG_WARN, event,           \
                        "topic=%s consumer=%s " format, cursor_escape(names[0], (owner)->gauge.topic),                 \
                        cursor_escape(names[1], (cursor)->gauge.consumer), __VA_ARGS__);                               \
    } while (0)

static const char *cursor_escape(char out[TRP_LOG_TEXT_SIZE_MAX / 4], trp_view_t text)
{
    return trp_text_escape(out, TRP_LOG_TEXT_SIZE_MAX / 4, text.data, text.size);
}

/* ---- waiting workers ------------------------------------------------------------------------- */

static void cursor_attend(trp_cursor_t *cursor, uint64_t until_ns)
{
    atomic_store_explicit(&cursor->gauge.attended_ns, until_ns + CURSOR_ATTENDED_NS, memory_order_relaxed);
}

void trp_cursor_remove_waiter(trp_cursor_t *cursor, trp_cursor_waiter_t *waiter)
{
    TRP_ASSERT(cursor->waiters_len > 0);
    trp_list_remove(&waiter->link);
    trp_multimap_remove(&cursor->by_worker, &waiter->by_worker);
    cursor->waiters_len--;
    cursor->pulls_len -= waiter->pulls_len;
    trp_free(waiter);
}

troupe_err_t trp_cursor_answer_empty(trp_durable_topic_t *topic, const trp_cursor_t *cursor,
                                     const trp_cursor_waiter_t *waiter)
{
    if (waiter->is_pull) {
        const trp_durable_frame_t pulled = {.op = TRP_DURABLE_PULLED, .pulled.lease_id = 0};
        return trp_durable_answer(topic, waiter->asker, &pulled);
    }

    const trp_durable_frame_t batch = {.op = TRP_DURABLE_BATCH,
                                       .batch.ack_timeout_ms = cursor->window.options.ack_timeout_ms};
    return trp_durable_answer(topic, waiter->asker, &batch);
}

void trp_cursor_dismiss_waiters(trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    TRP_LIST_FOREACH_SAFE (link, &cursor->waiters) {
        (void)trp_cursor_answer_empty(topic, cursor, TRP_WAITER_OF(link));
        trp_cursor_remove_waiter(cursor, TRP_WAITER_OF(link));
    }
}

/* ---- leases ---------------------------------------------------------------------------------- */

/* A worker on this node may crash the node, so its entries are stored before they leave. */
static bool cursor_is_local(const trp_durable_topic_t *topic, const trp_window_item_t *item)
{
    return item->node == topic->self->dispatcher->uid;
}

/* Running jobs leave half of the memory to those that wait, so that large ones can occupy all workers. */
static void cursor_mark_kept(const trp_durable_topic_t *topic, trp_cursor_t *cursor, trp_window_item_t *item)
{
    const bool is_unclaimed = item->state == TRP_WINDOW_UNCLAIMED;
    trp_window_set_state(item, is_unclaimed ? TRP_WINDOW_UNCLAIMED : TRP_WINDOW_LEASED);
    if (cursor->save_ns == 0) {
        cursor->save_ns = troupe_now(topic->self) + CURSOR_SAVE_NS;
    }
    if (cursor->window.loaded_size > TRP_CURSOR_LOADED_SIZE_MAX / 2) {
        trp_window_unload(&cursor->window, item);
    }
}

/* Only an entry's last try is stored at once. A commit for each lease would slow a client that pulls one by one. */
void trp_cursor_keep(const trp_durable_topic_t *topic, trp_cursor_t *cursor, trp_window_item_t *item)
{
    TRP_ASSERT(trp_window_is_held(item));
    cursor_mark_kept(topic, cursor, item);
    if (trp_window_tries_left(&cursor->window, item) <= 1) {
        cursor->window.is_changed = true;
    }
}

void trp_cursor_give_back(const trp_durable_topic_t *topic, trp_cursor_t *cursor, trp_window_item_t *item)
{
    if (trp_window_is_leased(item) || cursor_is_local(topic, item)) {
        cursor->window.is_changed = true;
    }
    trp_window_set_state(item, TRP_WINDOW_DUE);
    item->due_ns = 0;
}

/* ---- failures -------------------------------------------------------------------------------- */

/* A retry that has failed again gives new entries as much time as it has taken, so slow failures cannot starve them. */
static void cursor_yield_retries(const trp_durable_topic_t *topic, trp_cursor_t *cursor, const trp_window_item_t *item)
{
    const uint64_t deadline_ns = trp_cursor_deadline(topic, cursor, false);
    const uint64_t taken_ns = trp_sub_or_zero(deadline_ns, item->due_ns);
    cursor->retries_yield_until_ns = trp_max(cursor->retries_yield_until_ns, troupe_now(topic->self) + taken_ns);
}

/* Entries that wait for a retry leave half of the memory to the others. */
void trp_cursor_fail(const trp_durable_topic_t *topic, trp_cursor_t *cursor, trp_window_item_t *item,
                     trp_window_cause_t cause, bool is_blamed)
{
    trp_window_t *window = &cursor->window;
    const uint64_t backoff_ms = trp_window_backoff_ms(window, item);
    if (trp_window_is_retry(item) && trp_window_is_held(item) && item->node != 0) {
        cursor_yield_retries(topic, cursor, item);
    }

    trp_window_count_failure(window, item, cause);
    atomic_store_explicit(&cursor->gauge.is_failing, true, memory_order_relaxed);

    const bool is_given_up = item->state == TRP_WINDOW_DEAD_LETTER || cause == TRP_WINDOW_GIVEN_UP;
    const bool is_culprit = is_blamed || item->is_alone;
    const bool is_dead_letter = is_given_up || (is_culprit && trp_window_tries_left(window, item) == 0);
    trp_window_set_state(item, is_dead_letter ? TRP_WINDOW_DEAD_LETTER : TRP_WINDOW_DUE);
    if (is_dead_letter || item->node == 0 || cause == TRP_WINDOW_NODE_LOST) {
        item->due_ns = 0;
    } else {
        item->due_ns = troupe_now(topic->self) + trp_clock_from_ms(backoff_ms);
    }
    window->is_changed = true;

    if (!is_dead_letter && window->loaded_size > TRP_CURSOR_LOADED_SIZE_MAX / 2) {
        trp_window_unload(window, item);
    }
}

static troupe_err_t cursor_make_dead_letter(trp_durable_topic_t *topic, trp_cursor_t *cursor, trp_window_item_t *item)
{
    TRP_ASSERT(item->state == TRP_WINDOW_DEAD_LETTER);

    trp_durable_entry_t letter = *item->entry;
    trp_durable_entry_t inner = letter;
    (void)trp_durable_unwrap(&inner); /* A resent job keeps its first number. */
    letter.origin_seq = inner.origin_seq != 0 ? inner.origin_seq : item->seq;
    letter.time_ms = trp_clock_wall_ms();
    letter.failures = item->failures;
    letter.missed = 0;
    letter.consumer = cursor->gauge.consumer;

    char text[TRP_LOG_TEXT_SIZE_MAX / 4];
    const trp_view_t error = trp_view_from_string(trp_status_item_error(item));
    CURSOR_WARN(topic, cursor, log_limit, "consumer.gave_up", "seq=%llu failures=%u reason=%s error=%s",
                (unsigned long long)item->seq, item->failures, trp_window_cause_name(item->cause),
                cursor_escape(text, error));
    trp_durable_count_dead_letter(troupe_actor_node(topic->self));
    trp_status_note_dead_letter(topic, trp_status_item_error(item));

    troupe_err_t err = trp_durable_log_append_dead(topic, letter, error);
    if (err == TROUPE_OK) {
        err = trp_results_note_dead(topic, cursor, item->seq, error);
    }

    trp_window_finish(&cursor->window, item);
    return err;
}

/* In a full store, only the oldest entry becomes a dead letter, and only if it is then removed. */
static bool cursor_has_room_for_letter(const trp_durable_topic_t *topic, const trp_window_item_t *item)
{
    if (!trp_journal_is_full(topic->self)) {
        return true;
    }
    return topic->queue.removes_finished && item->seq <= topic->entries.expired + 1 && trp_durable_log_may_move(topic);
}

/* A node that was a member only of an earlier cluster is never reported down. A guest that has reconnected is found by its
 * old uid, and one that has rejoined renews its lease. False: the time for both is over. */
static bool cursor_await_claim(const trp_durable_topic_t *topic, const trp_cursor_t *cursor, trp_window_item_t *item)
{
    const uint64_t member = trp_journal_find_member(topic->self, item->node).uid;
    if (member != 0) {
        item->node = member;
        trp_window_set_state(item, TRP_WINDOW_LEASED);
    }
    return member != 0 || troupe_now(topic->self) < cursor->claims_until_ns;
}

/* Fails the entries of workers that are late or whose node is down. True: a worker of another node holds the entry. */
static bool cursor_check_worker(trp_durable_topic_t *topic, trp_cursor_t *cursor, trp_window_item_t *item,
                                uint64_t *alive)
{
    const bool is_remote = item->node != 0 && !cursor_is_local(topic, item);
    if (is_remote && item->state == TRP_WINDOW_UNCLAIMED && !cursor_await_claim(topic, cursor, item)) {
        trp_cursor_give_back(topic, cursor, item);
        return false;
    }

    if (is_remote && item->node != *alive && trp_journal_is_gone(topic->self, item->node)) {
        if (trp_journal_has_left(topic->self, item->node)) {
            trp_cursor_give_back(topic, cursor, item);
        } else {
            trp_cursor_fail(topic, cursor, item, TRP_WINDOW_NODE_LOST, false);
            trp_status_note_failure(topic, cursor, item, false);
        }
        return false;
    }

    *alive = item->node;

    /* Verdicts cannot arrive during an outage of the store. */
    if (item->due_ns <= troupe_now(topic->self)) {
        const uint64_t resumed_ns = atomic_load(&trp_local_of(topic->self->dispatcher)->entities->store.resumed_ns);
        item->due_ns = trp_max(item->due_ns, resumed_ns + trp_clock_from_ms(cursor->window.options.ack_timeout_ms));
    }

    /* If a callback has blocked this dispatcher, the renewals wait in the mailbox. */
    if (item->due_ns <= troupe_now(topic->self) && item->is_renewed) {
        item->due_ns = troupe_now(topic->self) + CURSOR_GRACE_NS;
        item->is_renewed = false;
    }

    if (item->due_ns <= troupe_now(topic->self) && cursor->waiters_len > 0) {
        /* The worker may still be in that job, and does not know that another one gets it. */
        CURSOR_WARN(topic, cursor, timeout_log_limit, "consumer.timed_out", "seq=%llu worker=%s timeout_ms=%llu",
                    (unsigned long long)item->seq, trp_journal_find_member(topic->self, item->node).address,
                    (unsigned long long)cursor->window.options.ack_timeout_ms);
        trp_cursor_fail(topic, cursor, item, TRP_WINDOW_TIMED_OUT, item->node == 0);
        trp_status_note_failure(topic, cursor, item, false);
    }

    return is_remote && trp_window_is_held(item);
}

/* Checks the workers, and writes the dead letters. `wake_ns` is lowered to the next time at which an item may change.
 * Failures that were counted at the load are judged here. The first of them may be another entry's fault. */
static troupe_err_t cursor_review(trp_durable_topic_t *topic, trp_cursor_t *cursor, uint64_t *wake_ns)
{
    const uint64_t now = troupe_now(topic->self);
    const trp_buf_t *rows = &trp_local_of(topic->self->dispatcher)->rows;
    const uint64_t dead_last = topic->dead.last;
    uint64_t alive = 0;
    troupe_err_t err = TROUPE_OK;
    bool has_acked = false;
    cursor->has_leases = false;

    TRP_WINDOW_FOREACH (item, &cursor->window) {
        bool must_look = trp_window_is_held(item) && cursor_check_worker(topic, cursor, item, &alive);
        if (item->is_acked && !trp_window_is_held(item)) {
            trp_window_finish(&cursor->window, item);
            has_acked = true;
            continue;
        }

        if (item->state == TRP_WINDOW_DUE && item->failures >= 2 && trp_window_tries_left(&cursor->window, item) == 0) {
            trp_window_set_state(item, TRP_WINDOW_DEAD_LETTER);
        }

        if (trp_window_is_leased(item)) {
            cursor->has_leases = true;
        }

        const bool is_dead_letter = item->state == TRP_WINDOW_DEAD_LETTER;
        if (err == TROUPE_OK && is_dead_letter && item->entry != nullptr) {
            must_look = !cursor_has_room_for_letter(topic, item) || rows->size > CURSOR_ROWS_SIZE_MAX;
            if (!must_look) {
                err = cursor_make_dead_letter(topic, cursor, item);
            }
        } else if (err == TROUPE_OK && is_dead_letter) { /* A dead letter needs the body. */
            err = trp_cursor_read(topic, cursor, item->seq, 1);
        }

        if (item->due_ns > now) {
            *wake_ns = trp_min(*wake_ns, item->due_ns);
        }
        if (must_look) {
            *wake_ns = trp_min(*wake_ns, now + CURSOR_LOOK_NS);
        }
    }

    TROUPE_TRY(err);
    if (topic->dead.last == dead_last && !has_acked) {
        return TROUPE_OK;
    }

    trp_window_compact(&cursor->window);
    return trp_durable_log_save(topic);
}

/* ---- delivery -------------------------------------------------------------------------------- */

uint64_t trp_cursor_deadline(const trp_durable_topic_t *topic, const trp_cursor_t *cursor, bool is_pulled)
{
    const uint64_t timeout_ns = trp_clock_from_ms(cursor->window.options.ack_timeout_ms);
    if (is_pulled) {
        return troupe_now(topic->self) + timeout_ns;
    }
    return troupe_now(topic->self) + timeout_ns + timeout_ns / TRP_DURABLE_BATCH_PART;
}

/* How many more entries the window lets workers take. */
static uint64_t cursor_free_len(const trp_window_t *window, uint64_t now)
{
    uint64_t len = window->options.len;
    TRP_WINDOW_FOREACH (item, window) {
        if (len > 0 && !trp_window_is_due(item, now)) {
            len--;
        }
    }
    return len;
}

static uint64_t cursor_undelivered_len(const trp_durable_topic_t *topic, const trp_cursor_t *cursor)
{
    uint64_t len = trp_cursor_lag(topic, cursor) - cursor->window.postponed.retries.len;
    TRP_WINDOW_FOREACH (item, &cursor->window) {
        if (trp_window_is_held(item) || item->failures > 0) {
            len--;
        }
    }
    return len;
}

/* A worker that has chosen no batch gets only its part of the backlog. So does a pull, because NATS libraries ask for
 * hundreds of entries and handle them one by one.
 *
 * The window is shared too, or a few slow batches would hold all of it. But small batches halve the rate of quick jobs on
 * many workers. So a worker that gives slow batches back shares the window only once slow jobs have appeared. */
static uint64_t cursor_share(const trp_durable_topic_t *topic, trp_cursor_t *cursor, const trp_cursor_waiter_t *waiter)
{
    const uint64_t now = troupe_now(topic->self);
    uint64_t len = trp_cursor_lag(topic, cursor) - trp_postponed_len(&cursor->window.postponed);
    if (cursor->has_leases || !waiter->is_watched) {
        len = trp_min(len, cursor->window.options.len);
    }
    len -= cursor->window.blocked_len;

    if (cursor->waiters_len >= cursor->recent_len || now >= cursor->recent_until_ns) {
        cursor->recent_len = cursor->waiters_len;
        cursor->recent_until_ns = now + CURSOR_RECENT_NS;
    }

    TRP_ASSERT(cursor->recent_len > 0);
    return (len + cursor->recent_len - 1) / cursor->recent_len;
}

/* Entries that keep dying with their worker's node may share it with one that crashes it. So these take turns for their
 * last tries. */
static bool cursor_is_suspect(const trp_window_t *window, const trp_window_item_t *item)
{
    return item->cause == TRP_WINDOW_NODE_LOST && item->failures >= 2 && trp_window_tries_left(window, item) <= 1;
}

static bool cursor_awaits_turn(const trp_window_t *window, const trp_window_item_t *waiting)
{
    if (!cursor_is_suspect(window, waiting)) {
        return false;
    }

    TRP_WINDOW_FOREACH (item, window) {
        if (trp_window_is_held(item) && cursor_is_suspect(window, item)) {
            return true;
        }
    }
    return false;
}

/* Gives the item to the worker, and adds its entry to the answer. */
static troupe_err_t cursor_hand_out(trp_durable_topic_t *topic, trp_cursor_t *cursor, const trp_cursor_waiter_t *waiter,
                                    trp_window_item_t *item)
{
    trp_window_t *window = &cursor->window;
    item->node = waiter->is_pull ? 0 : waiter->asker.node;
    item->worker = waiter->worker;
    item->serial = waiter->serial;
    item->held_ns = troupe_now(topic->self);
    item->is_alone = false;
    item->is_renewed = waiter->renews;
    item->is_on_guest = waiter->is_on_guest;
    trp_window_set_state(item, TRP_WINDOW_IN_BATCH);
    trp_window_set_error(item, trp_view_make(nullptr, 0));
    if (cursor_is_local(topic, item)) {
        window->is_changed = true;
    }

    item->entry->failures = item->failures;
    item->entry->missed = item->seq == window->missed_at ? window->missed : 0;
    const troupe_err_t err = trp_durable_put_entry(&topic->out, item->entry);

    /* An entry with a key leaves as a stored lease, or the next owner would give it to a second worker. */
    if (trp_keys_has_key(item)) {
        window->is_changed = true;
    }
    if (waiter->is_pull || trp_keys_has_key(item)) {
        trp_cursor_keep(topic, cursor, item);
    }
    return err;
}

static troupe_err_t cursor_begin_batch(trp_durable_topic_t *topic, const trp_cursor_t *cursor,
                                       const trp_cursor_waiter_t *waiter)
{
    const trp_window_t *window = &cursor->window;
    const uint64_t lease_id = trp_durable_lease_id(waiter->worker, waiter->serial);
    const uint64_t generation = trp_max(window->generation, troupe_entity_epoch(topic->self));
    if (!waiter->is_pull) {
        const trp_durable_frame_t answer = {.op = TRP_DURABLE_BATCH,
                                            .batch = {.lease_id = lease_id,
                                                      .generation = generation,
                                                      .ack_timeout_ms = window->options.ack_timeout_ms}};
        return trp_durable_answer_begin(topic, &answer);
    }

    const trp_durable_frame_t answer = {.op = TRP_DURABLE_PULLED,
                                        .pulled = {.lease_id = lease_id,
                                                   .generation = generation,
                                                   .free_len = cursor_free_len(window, troupe_now(topic->self)),
                                                   .undelivered_len = cursor_undelivered_len(topic, cursor)}};
    return trp_durable_answer_begin(topic, &answer);
}

/* Whether a batch must begin with the topic's oldest entry (trp_results_lack_room). */
static bool cursor_is_short_of_room(const trp_durable_topic_t *topic, const trp_cursor_t *cursor)
{
    return cursor->results.is_short && trp_journal_is_full(topic->self);
}

/* Returns the index of the item at which the next batch begins. While retries yield, that is the first new entry. */
static size_t cursor_take_turn(trp_cursor_t *cursor, uint64_t now)
{
    const trp_window_t *window = &cursor->window;
    const trp_window_item_t *items = trp_window_items(window);
    const size_t len = trp_min(trp_window_len(window), window->options.len);
    cursor->postponing.is_crowded = false;

    if (now >= cursor->retries_yield_until_ns) {
        return 0;
    }

    for (size_t i = 0; i < len; i++) {
        if (trp_window_is_due(&items[i], now) && items[i].failures == 0) {
            return items[i].entry != nullptr ? i : 0;
        }
    }

    cursor->postponing.is_crowded = true;
    return 0;
}

/* Writes the answer with the entries that are due, up to one that is not loaded. An entry that has failed goes alone, so
 * that it cannot take others with it if it crashes its worker. Pulls are exempt, since their batches are merged. */
static troupe_err_t cursor_write_batch(trp_durable_topic_t *topic, trp_cursor_t *cursor,
                                       const trp_cursor_waiter_t *waiter, uint64_t *ret_len)
{
    trp_window_t *window = &cursor->window;
    const uint64_t now = troupe_now(topic->self);
    const uint64_t deadline_ns = trp_cursor_deadline(topic, cursor, waiter->is_pull);
    uint64_t len_max = waiter->len;
    if (waiter->is_pull || waiter->is_by_speed) {
        len_max = trp_min(len_max, cursor_share(topic, cursor, waiter));
    }

    troupe_err_t err = cursor_begin_batch(topic, cursor, waiter);
    const bool needs_front = cursor_is_short_of_room(topic, cursor);
    size_t first = 0;
    if (!needs_front) {
        first = cursor_take_turn(cursor, now);
    }

    trp_window_item_t *last = nullptr;
    uint64_t len = 0;
    for (size_t i = first; i < trp_min(trp_window_len(window), window->options.len) && err == TROUPE_OK; i++) {
        trp_window_item_t *item = &trp_window_items(window)[i];
        if (!trp_window_is_due(item, now) || item->state == TRP_WINDOW_DEAD_LETTER) {
            continue;
        }
        const bool goes_alone = item->failures > 0 && !waiter->is_pull;
        if ((goes_alone && len > 0) || cursor_awaits_turn(window, item)) {
            continue;
        }
        const bool misses_front = needs_front && len == 0 && item->seq > topic->entries.expired + 1;
        if (item->entry == nullptr || misses_front) {
            break;
        }

        last = item;
        item->due_ns = deadline_ns;
        err = cursor_hand_out(topic, cursor, waiter, item);
        len++;
        if (len >= len_max || goes_alone || topic->out.size >= TRP_DURABLE_BATCH_SIZE) {
            break;
        }
    }

    /* If only its worker's speed parts an entry from a backlog, the loss of that worker makes no dead letter of it. */
    if (len == 1) {
        if (last->seq < window->high) {
            cursor->backlog_end = window->high;
        }
        last->is_alone = !waiter->is_by_speed || last->failures > 0 || last->seq > cursor->backlog_end;
    }

    *ret_len = len;
    return err;
}

/* No batch fits the worker's link now, so the entries go to other workers. */
static void cursor_pass_over(trp_durable_topic_t *topic, trp_cursor_t *cursor, trp_cursor_waiter_t *waiter)
{
    if (waiter->until_ns <= troupe_now(topic->self)) {
        (void)trp_cursor_answer_empty(topic, cursor, waiter);
        trp_cursor_remove_waiter(cursor, waiter);
    }
}

static troupe_err_t cursor_serve_waiters(trp_durable_topic_t *topic, trp_cursor_t *cursor, uint64_t wake_ns)
{
    const uint64_t now = troupe_now(topic->self);
    uint64_t len = 1; /* Once one worker gets nothing, so do the rest. */
    uint64_t until_ns = UINT64_MAX;
    troupe_err_t err = trp_cursor_fill(topic, cursor);

    TRP_LIST_FOREACH_SAFE (link, &cursor->waiters) {
        trp_cursor_waiter_t *waiter = TRP_WAITER_OF(link);
        if (len == 0 && now < cursor->waits_until_ns) {
            until_ns = cursor->waits_until_ns;
            wake_ns = trp_min(wake_ns, until_ns);
            break;
        }

        bool is_over = waiter->until_ns <= now && cursor->reading == 0;
        if ((len > 0 || is_over) && trp_journal_is_gone(topic->self, waiter->asker.node)) {
            trp_cursor_remove_waiter(cursor, waiter);
            continue;
        }

        if (len > 0 && !trp_journal_may_answer(topic->self, waiter->asker.node, 0)) {
            wake_ns = trp_min(wake_ns, now + CURSOR_LOOK_NS);
            until_ns = trp_min(until_ns, waiter->until_ns);
            cursor_pass_over(topic, cursor, waiter);
            continue;
        }

        if (err == TROUPE_OK && (len > 0 || is_over)) {
            err = cursor_write_batch(topic, cursor, waiter, &len);
        }
        if (err == TROUPE_OK && (len > 0 || is_over)) {
            wake_ns = trp_min(wake_ns, now + CURSOR_LOOK_NS);
            trp_durable_answer_send(topic, waiter->asker);
            trp_cursor_remove_waiter(cursor, waiter);
        } else {
            until_ns = trp_min(until_ns, waiter->until_ns);
            if (waiter->until_ns > now) {
                wake_ns = trp_min(wake_ns, waiter->until_ns);
            }
        }
    }

    cursor->waits_until_ns = until_ns;
    if (cursor_is_short_of_room(topic, cursor)) {
        wake_ns = trp_min(wake_ns, now + CURSOR_LOOK_NS);
    }
    TROUPE_TRY(err);

    TROUPE_TRY(trp_postpone_serve(topic, cursor, len == 0, &wake_ns));
    if (cursor->waiters_len == 0) {
        return TROUPE_OK;
    }
    return trp_durable_wake_by(topic, wake_ns);
}

uint64_t trp_cursor_lag(const trp_durable_topic_t *topic, const trp_cursor_t *cursor)
{
    const uint64_t high = trp_max(cursor->window.high, topic->entries.expired);
    const uint64_t unseen_len = trp_sub_or_zero(topic->entries.last, high);
    return trp_window_len(&cursor->window) + trp_postponed_len(&cursor->window.postponed) + unseen_len;
}

troupe_err_t trp_durable_cursors_trim(trp_durable_topic_t *topic)
{
    if (!topic->queue.removes_finished || topic->cursors_len == 0) {
        return trp_durable_queue_trim(topic, 0);
    }

    uint64_t finished = topic->entries.last;
    TRP_LIST_FOREACH (link, &topic->cursors) {
        finished = trp_min(finished, trp_window_finished(&TRP_CURSOR_OF(link)->window));
    }

    return trp_durable_queue_trim(topic, finished);
}

troupe_err_t trp_cursor_save(trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    if (!cursor->window.is_changed && troupe_now(topic->self) < cursor->save_ns) {
        return trp_durable_wake_by(topic, cursor->save_ns);
    }

    if (cursor->save_ns != 0) {
        cursor->window.is_changed = true;
    }
    cursor->save_ns = 0;

    TROUPE_TRY(trp_postpone_save(topic, cursor));
    return trp_window_save(topic, &cursor->window, cursor->gauge.consumer, false);
}

troupe_err_t trp_cursor_lease(trp_durable_topic_t *topic, trp_cursor_t *cursor, uint64_t worker, uint64_t seq)
{
    trp_window_item_t *item = trp_window_find(&cursor->window, seq);
    if (item == nullptr || item->worker != worker) {
        return TROUPE_OK;
    }

    /* A worker of this node ends with the topic, so it needs a lease only to free the entry's memory. */
    const bool is_short = cursor->window.loaded_size > TRP_CURSOR_LOADED_SIZE_MAX / 2;
    if (cursor_is_local(topic, item) && !is_short) {
        return TROUPE_OK;
    }

    cursor_mark_kept(topic, cursor, item);
    if (is_short) {
        return trp_cursor_serve(topic, cursor);
    }
    return trp_cursor_save(topic, cursor);
}

/* While a consumer has no workers, only the beginning of its gap is logged, so that it fills no log. */
static void cursor_log_missed(trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    const trp_window_t *window = &cursor->window;
    const bool is_wanted = cursor->missed_logged == 0 || cursor->waiters_len > 0;
    if (window->missed > cursor->missed_logged && is_wanted) {
        CURSOR_WARN(topic, cursor, missed_log_limit, "consumer.missed", "entries=%llu before_seq=%llu",
                    (unsigned long long)window->missed, (unsigned long long)window->missed_at);
    }

    if (is_wanted || window->missed < cursor->missed_logged) {
        cursor->missed_logged = window->missed;
    }
}

/* A key is named once, when workers are idle and entries wait behind a window that the program has chosen. */
static void cursor_log_full_window(trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    const trp_window_t *window = &cursor->window;
    if (window->blocked_len < (window->options.len + 1) / 2) {
        cursor->logged_key = 0;
        return;
    }

    const bool is_full = trp_window_len(window) >= window->options.len && window->high < topic->entries.last;
    const bool is_stalled = is_full && cursor->waiters_len > 0 && !cursor->postponing.is_allowed;
    if (!is_stalled) {
        return;
    }

    trp_view_t key;
    const trp_window_item_t *first = trp_keys_find_majority(window, &key);
    if (first != nullptr && first->key != cursor->logged_key) {
        char text[TRP_LOG_TEXT_SIZE_MAX / 4];
        cursor->logged_key = first->key;
        CURSOR_WARN(topic, cursor, key_log_limit, "consumer.key_fills_window", "key=%s seq=%llu blocked=%zu",
                    cursor_escape(text, key), (unsigned long long)first->seq, window->blocked_len);
    }
}

void trp_cursor_expect_workers(const trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    const uint64_t now = troupe_now(topic->self);
    if (cursor->waiters_len > 0) {
        cursor->attended_ns = now;
        cursor_attend(cursor, now + trp_clock_from_ms(TRP_DURABLE_WAIT_MAX_MS));
        return;
    }

    TRP_WINDOW_FOREACH (item, &cursor->window) {
        if (trp_window_is_held(item) && item->due_ns > now) {
            cursor_attend(cursor, trp_cursor_deadline(topic, cursor, false));
            return;
        }
    }

    cursor_attend(cursor, cursor->attended_ns);
}

static void cursor_show_lag(const trp_durable_topic_t *topic, trp_cursor_t *cursor, uint64_t lag)
{
    const uint64_t done = topic->entries.last - lag;
    if (done != cursor->shown_done || atomic_load_explicit(&cursor->gauge.value, memory_order_relaxed) == 0) {
        cursor->shown_done = done;
        atomic_store_explicit(&cursor->gauge.progress_ns, troupe_now(topic->self), memory_order_relaxed);
        atomic_store_explicit(&cursor->gauge.is_failing, false, memory_order_relaxed);
    }
    atomic_store(&cursor->gauge.value, lag);
}

/* Timeouts set the timer only while a worker waits. Otherwise the next request handles them. */
troupe_err_t trp_cursor_serve(trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    uint64_t wake_ns = trp_cursor_deadline(topic, cursor, false);
    trp_window_skip(&cursor->window, topic->entries.expired);
    troupe_err_t err = TROUPE_OK;
    if (cursor->has_worker) {
        err = cursor_review(topic, cursor, &wake_ns);
    }

    /* A failure may have dropped its copy. */
    trp_window_skip(&cursor->window, topic->entries.expired);
    cursor_log_missed(topic, cursor);
    if (err == TROUPE_OK && cursor->waiters_len > 0) {
        err = cursor_serve_waiters(topic, cursor, wake_ns);
        cursor_log_full_window(topic, cursor);
    } else {
        (void)trp_cursor_block(topic, cursor); /* For the gauge. */
    }

    trp_cursor_expect_workers(topic, cursor);
    const uint64_t lag = trp_cursor_lag(topic, cursor);
    cursor_show_lag(topic, cursor, lag);
    if (lag != 0) {
        topic->is_caught_up = false;
    }
    TROUPE_TRY(err);
    TROUPE_TRY(trp_status_show(topic, cursor));

    const uint64_t before = cursor->finished;
    cursor->finished = trp_window_finished(&cursor->window);
    if (cursor->finished != before) {
        TROUPE_TRY(trp_durable_queue_note_progress(topic, before, cursor->finished));
        TROUPE_TRY(trp_durable_cursors_trim(topic));
    }

    return trp_cursor_save(topic, cursor);
}

troupe_err_t trp_durable_cursors_serve(trp_durable_topic_t *topic)
{
    TROUPE_TRY(trp_postpone_sweep(topic));
    TRP_LIST_FOREACH (link, &topic->cursors) {
        TROUPE_TRY(trp_cursor_serve(topic, TRP_CURSOR_OF(link)));
    }
    return TROUPE_OK;
}
