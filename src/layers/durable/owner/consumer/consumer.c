/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Handles the requests that name a consumer: fetches, verdicts, seeks and descriptions. */

#include "base/clock.h"
#include "base/memory.h"
#include "durable/owner/consumer/cursor.h"
#include "durable/owner/consumer/cursor_state.h"
#include "durable/owner/consumer/keys.h"
#include "durable/owner/consumer/status.h"
#include "durable/owner/jobs/results.h"
#include "durable/owner/postpone/postpone.h"
#include "durable/owner/queue.h"
#include "entity/state/journal.h"

constexpr uint32_t CONSUMERS_MAX = 256;
constexpr uint32_t CONSUMER_WAITERS_MAX = 1024;

/* ---- describing ------------------------------------------------------------------------------ */

/* One consumer that has begun the entry is enough, so that an abandoned consumer does not silence the others. */
bool trp_durable_cursors_await(const trp_durable_topic_t *topic, uint64_t seq)
{
    if (seq <= topic->entries.expired) {
        return false;
    }

    TRP_LIST_FOREACH (link, &topic->cursors) {
        const trp_window_t *window = &TRP_CURSOR_OF(link)->window;
        const trp_window_item_t *item = trp_window_find(window, seq);
        const bool is_untried = item != nullptr && item->state == TRP_WINDOW_DUE && item->failures == 0;
        if (seq <= window->high && !is_untried && !trp_seq_set_has(&window->postponed.blocked, seq)) {
            return false;
        }
    }

    /* Without a consumer, only the entries of a queue are jobs. */
    return topic->cursors_len > 0 || topic->queue.removes_finished;
}

bool trp_durable_cursors_lag(const trp_durable_topic_t *topic)
{
    TRP_LIST_FOREACH (link, &topic->cursors) {
        if (trp_cursor_lag(topic, TRP_CURSOR_OF(link)) > 0) {
            return true;
        }
    }
    return false;
}

/* The views point into the cursor. */
static trp_durable_consumer_info_t consumer_describe(const trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    const trp_window_t *window = &cursor->window;
    const trp_window_options_t *options = &window->options;
    trp_window_skip(&cursor->window, topic->entries.expired);
    (void)trp_cursor_block(topic, cursor);

    trp_durable_consumer_info_t info = {.name = cursor->gauge.consumer,
                                        .generation = window->generation,
                                        .start_seq = options->start_seq,
                                        .next_seq = trp_window_finished(window) + 1,
                                        .lag = trp_cursor_lag(topic, cursor),
                                        .failed_len = window->postponed.retries.len,
                                        .begun_len = window->postponed.retries.len,
                                        .blocked_len = trp_window_blocked_len(window),
                                        .waiters_len = cursor->waiters_len,
                                        .options = {.window = options->len,
                                                    .ack_timeout_ms = options->ack_timeout_ms,
                                                    .tries_max = options->tries_max,
                                                    .backoff_ms = options->backoff_ms},
                                        .stated = {.window = options->stated_len,
                                                   .ack_timeout_ns = options->stated_timeout_ns,
                                                   .waiting_max = options->stated_waiting,
                                                   .description = trp_view_from_string(options->description)}};

    TRP_WINDOW_FOREACH (item, window) {
        if (trp_window_is_held(item)) {
            info.held_len++;
        }
        if (item->failures > 0) {
            info.failed_len++;
        }
        if (trp_window_is_held(item) || item->failures > 0) {
            info.begun_len++;
        }
    }

    return info;
}

troupe_err_t trp_durable_cursors_describe(trp_durable_topic_t *topic, bool has_status)
{
    TRP_LIST_FOREACH (link, &topic->cursors) {
        const trp_durable_consumer_info_t info = consumer_describe(topic, TRP_CURSOR_OF(link));
        TROUPE_TRY(trp_durable_put_consumer_info(&topic->out, &info));
        if (has_status) {
            const trp_durable_consumer_status_t status = trp_status_describe(topic, TRP_CURSOR_OF(link));
            TROUPE_TRY(trp_durable_put_consumer_status(&topic->out, &status));
        }
    }

    return TROUPE_OK;
}

static troupe_err_t consumer_answer_described(trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    TROUPE_TRY(trp_cursor_serve(topic, cursor));
    const trp_durable_frame_t answer = {
        .op = TRP_DURABLE_DESCRIBED,
        .described = {.last_seq = topic->entries.last, .consumer = consumer_describe(topic, cursor)}};
    return trp_durable_answer(topic, troupe_sender(topic->self), &answer);
}

/* ---- requests -------------------------------------------------------------------------------- */

/* A restored or copied database gives the same numbers to other entries. So an answer's generation names its owner, and
 * a verdict counts only if that is this owner, or the last one that served the consumer from this database. */
static uint64_t consumer_last_known(const trp_durable_topic_t *topic, const trp_cursor_t *cursor, uint64_t generation)
{
    const uint64_t least = cursor->window.generation;
    if (generation == trp_max(least, troupe_entity_epoch(topic->self))) {
        return topic->entries.last;
    }
    if (generation == trp_max(least, trp_max(cursor->loaded_epoch, topic->loaded_epoch))) {
        return topic->loaded_last;
    }
    return 0;
}

/* The last owner vouches for the leases that it has stored, also for those that it had from earlier owners. */
static uint64_t consumer_last_vouched(const trp_durable_topic_t *topic, const trp_cursor_t *cursor)
{
    const uint64_t epoch = trp_max(cursor->loaded_epoch, topic->loaded_epoch);
    return consumer_last_known(topic, cursor, trp_max(cursor->window.generation, epoch));
}

/* A late failure was counted when its lease ended, unless a crash has lost the lease. It adds only its delay, and leaves
 * the entry with its next worker. */
static void consumer_fail(const trp_durable_topic_t *topic, trp_cursor_t *cursor, trp_window_item_t *item,
                          const trp_durable_settlement_t *settlement, bool is_held, bool is_blamed)
{
    const bool gives_up = settlement->verdict == TROUPE_LEASE_GIVE_UP;
    const bool counts_late = trp_window_is_held(item) ? gives_up : item->failures == 0;
    const bool counts = is_held || counts_late;
    if (counts) {
        const trp_window_cause_t cause = gives_up ? TRP_WINDOW_GIVEN_UP : TRP_WINDOW_FAILED;
        trp_cursor_fail(topic, cursor, item, cause, is_blamed);
    }

    if (gives_up) {
        item->cause = TRP_WINDOW_GIVEN_UP;
    } else if (settlement->delay_ms > 0 && item->state != TRP_WINDOW_DEAD_LETTER) {
        const uint64_t due_ns = troupe_now(topic->self) + trp_clock_from_ms(settlement->delay_ms);
        if (is_held || due_ns > item->due_ns) {
            item->due_ns = due_ns;
        }
    }

    /* A late text must not stand for the try of another worker. */
    const bool lacks_text = !trp_window_is_held(item) && item->error == nullptr;
    if (counts || gives_up || lacks_text) {
        trp_window_set_error(item, settlement->text);
        trp_status_note_failure(topic, cursor, item, settlement->delay_ms > 0);
    }

    item->spent = settlement->lease.id;
    trp_window_set_state(item, gives_up ? TRP_WINDOW_DEAD_LETTER : item->state);
    cursor->window.is_changed = true;
    cursor->has_worker = true; /* After a move, the dead letter must not wait for a FETCH. */
}

/* Whether the entry's present worker has that lease. `item` may be NULL. */
static bool consumer_is_held_by(const trp_cursor_t *cursor, const trp_window_item_t *item, troupe_lease_t lease)
{
    if (item == nullptr || !trp_window_is_held(item) || lease.generation < cursor->window.generation) {
        return false;
    }
    return item->worker == lease.id || trp_durable_lease_id(item->worker, item->serial) == lease.id;
}

/* Applies any verdict by the entry's number. It can overtake the FETCH which says that the entry is kept. After a worker
 * has reported a failure, only an acknowledgement counts for that lease, so a repeated request changes nothing. */
static troupe_err_t consumer_apply(trp_durable_topic_t *topic, trp_cursor_t *cursor,
                                   const trp_durable_settlement_t *settlement, bool is_blamed)
{
    const troupe_lease_t lease = settlement->lease;
    const uint64_t verdict = settlement->verdict;

    trp_window_item_t *item = trp_window_find(&cursor->window, lease.seq);
    const bool is_held = consumer_is_held_by(cursor, item, lease);
    if (lease.seq > consumer_last_known(topic, cursor, lease.generation) &&
        (!is_held || lease.seq > consumer_last_vouched(topic, cursor))) {
        return TROUPE_OK;
    }

    const troupe_err_t err = trp_window_reach(&cursor->window, lease.seq);
    item = trp_window_find(&cursor->window, lease.seq);
    if (item == nullptr) {
        return err;
    }
    if (!is_held && verdict != TROUPE_LEASE_DONE && item->spent == lease.id) {
        return err;
    }

    if (verdict == TROUPE_LEASE_DONE) {
        /* A late acknowledgement frees the key only when the entry's present worker has finished too. */
        if (!is_held && trp_window_is_held(item) && trp_keys_has_key(item)) {
            item->is_acked = true;
        } else {
            trp_window_finish(&cursor->window, item);
        }
    } else if (verdict == TROUPE_LEASE_RETRY || verdict == TROUPE_LEASE_GIVE_UP) {
        consumer_fail(topic, cursor, item, settlement, is_held, is_blamed);
    } else if (verdict == TROUPE_LEASE_WORKING) {
        item->due_ns = trp_max(item->due_ns, trp_cursor_deadline(topic, cursor, item->node == 0));
        if (is_held && item->state == TRP_WINDOW_UNCLAIMED && item->is_on_guest) {
            item->node = troupe_sender(topic->self).node;
            trp_cursor_keep(topic, cursor, item);
        }
    } else if (is_held && verdict == TRP_DURABLE_KEEP) {
        item->worker = lease.id;
        item->is_renewed = false;
        trp_cursor_keep(topic, cursor, item);
    } else if (is_held) {
        trp_cursor_give_back(topic, cursor, item);
    }

    TROUPE_TRY(err);
    if (verdict != TROUPE_LEASE_DONE) {
        return TROUPE_OK;
    }
    return trp_results_note_done(topic, cursor, lease.seq, settlement->result);
}

static troupe_err_t consumer_apply_all(trp_durable_topic_t *topic, trp_cursor_t *cursor, trp_view_t settlements,
                                       bool is_blamed)
{
    trp_durable_settlement_t settlement;
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK && trp_durable_take_settlement(&settlements, &settlement)) {
        err = consumer_apply(topic, cursor, &settlement, is_blamed);
    }
    trp_window_compact(&cursor->window);
    return err;
}

static trp_cursor_waiter_t *consumer_find_waiter(const trp_cursor_t *cursor, uint64_t worker)
{
    trp_multimap_link_t *link = trp_multimap_find(&cursor->by_worker, worker).first;
    return TRP_CONTAINER_OR_NULL(link, trp_cursor_waiter_t, by_worker);
}

/* A worker's request replaces its earlier one. The topic takes back the worker's entries that have no verdict, because the
 * worker has not received or not begun them. */
static void consumer_take_back(const trp_durable_topic_t *topic, trp_cursor_t *cursor, uint64_t worker)
{
    /* The next owner must find this one's epoch. */
    if (!cursor->has_worker) {
        cursor->window.is_changed = true;
    }
    cursor->has_worker = true;
    cursor->attended_ns = troupe_now(topic->self);

    trp_cursor_waiter_t *earlier = consumer_find_waiter(cursor, worker);
    if (earlier != nullptr) {
        trp_cursor_remove_waiter(cursor, earlier);
    }

    TRP_WINDOW_FOREACH (item, &cursor->window) {
        if (item->worker == worker) {
            trp_cursor_give_back(topic, cursor, item);
        }
    }
}

/* Adds a copy of `request` to the waiting workers, or fails the request with EFULL. */
static troupe_err_t consumer_add_waiter(const trp_durable_topic_t *topic, trp_cursor_t *cursor,
                                        const trp_cursor_waiter_t *request)
{
    if (cursor->waiters_len == CONSUMER_WAITERS_MAX) {
        (void)troupe_reply_error(topic->self, TROUPE_EFULL);
        return TROUPE_OK;
    }

    if (!trp_multimap_reserve(&cursor->by_worker, 1)) {
        return TROUPE_ENOMEM;
    }
    trp_cursor_waiter_t *waiter = trp_alloc(sizeof(*waiter));
    if (waiter == nullptr) {
        return TROUPE_ENOMEM;
    }

    *waiter = *request;
    cursor->status.knows_options = true;
    cursor->status.workers_renew = request->renews;
    trp_list_push_back(&cursor->waiters, &waiter->link);
    trp_multimap_add(&cursor->by_worker, &waiter->by_worker, waiter->worker);
    cursor->waits_until_ns = trp_min(cursor->waits_until_ns, waiter->until_ns);
    cursor->waiters_len++;
    return TROUPE_OK;
}

/* A window that a program has chosen also bounds the entries that wait. */
static void consumer_allow_postponing(trp_cursor_t *cursor, uint64_t chosen_len)
{
    cursor->postponing.is_allowed = chosen_len == 0 && cursor->window.options.len == TROUPE_CONSUMER_WINDOW_MAX;
}

/* Refuses the request if its values must wait for room in the store. Their entries then must not time out. */
static bool consumer_refuse_values(const trp_durable_topic_t *topic, trp_cursor_t *cursor, trp_view_t settlements)
{
    if (!trp_results_lack_room(topic, cursor, settlements)) {
        return false;
    }

    for (trp_durable_settlement_t settlement; trp_durable_take_settlement(&settlements, &settlement);) {
        trp_window_item_t *item = trp_window_find(&cursor->window, settlement.lease.seq);
        if (item != nullptr && trp_window_is_held(item)) {
            item->due_ns = trp_max(item->due_ns, trp_cursor_deadline(topic, cursor, false));
        }
    }

    trp_durable_refuse(topic, troupe_sender(topic->self), TROUPE_EBUSY);
    return true;
}

/* The entries that an earlier copy of this FETCH took have the next lease, so the verdicts do not fail them. */
static troupe_err_t consumer_fetch(trp_durable_topic_t *topic, trp_cursor_t *cursor, const trp_durable_fetch_t *fetch)
{
    const trp_cursor_waiter_t request = {.asker = troupe_sender(topic->self),
                                         .worker = fetch->worker,
                                         .serial = fetch->serial,
                                         .len = fetch->len,
                                         .until_ns = troupe_now(topic->self) + trp_clock_from_ms(fetch->wait_ms),
                                         .renews = fetch->options.ack_timeout_ms == 0 && !fetch->keeps_options,
                                         .is_by_speed = fetch->is_by_speed,
                                         .is_watched = fetch->is_watched,
                                         .is_on_guest = fetch->is_on_guest};

    if (consumer_refuse_values(topic, cursor, fetch->settlements)) {
        return TROUPE_OK;
    }

    if (!fetch->keeps_options) {
        trp_window_take_worker_options(&cursor->window, &fetch->options);
        TROUPE_TRY(trp_results_configure(topic, cursor, fetch->result_age_ms));
    }

    consumer_allow_postponing(cursor, fetch->options.window);
    TROUPE_TRY(consumer_apply_all(topic, cursor, fetch->settlements, !fetch->blames_all));
    consumer_take_back(topic, cursor, fetch->worker);

    if (fetch->len > 0) {
        TROUPE_TRY(consumer_add_waiter(topic, cursor, &request));
    } else {
        TROUPE_TRY(trp_cursor_answer_empty(topic, cursor, &request));
    }
    return trp_cursor_serve(topic, cursor);
}

/* Counts the pulls of a worker that waits. If they exceed `max_waiting`, tells it how many of its new ones to refuse. */
static troupe_err_t consumer_count_pulls(trp_durable_topic_t *topic, trp_cursor_t *cursor,
                                         const trp_durable_pull_t *pull)
{
    trp_cursor_waiter_t *waiter = consumer_find_waiter(cursor, pull->worker);
    if (waiter == nullptr) {
        return TROUPE_OK;
    }

    cursor->pulls_len -= waiter->pulls_len;
    waiter->pulls_len = (uint32_t)pull->pulls_len;
    cursor->pulls_len += waiter->pulls_len;

    const uint64_t limit = cursor->window.options.stated_waiting;
    const bool has_excess = limit != 0 && cursor->pulls_len > limit;
    if (!has_excess || pull->new_pulls_len == 0 || cursor->reading != 0) {
        return TROUPE_OK;
    }

    const trp_durable_frame_t answer = {.op = TRP_DURABLE_PULLED,
                                        .pulled.excess_len = trp_min(cursor->pulls_len - limit, pull->new_pulls_len)};
    TROUPE_TRY(trp_durable_answer(topic, waiter->asker, &answer));
    trp_cursor_remove_waiter(cursor, waiter);
    return TROUPE_OK;
}

static troupe_err_t consumer_pull(trp_durable_topic_t *topic, trp_cursor_t *cursor, const trp_durable_pull_t *pull)
{
    const trp_cursor_waiter_t request = {.asker = troupe_sender(topic->self),
                                         .worker = pull->worker,
                                         .len = pull->len,
                                         .until_ns = troupe_now(topic->self) + trp_clock_from_ms(pull->wait_ms),
                                         .is_pull = true};
    const trp_cursor_waiter_t *earlier = consumer_find_waiter(cursor, pull->worker);

    if (pull->len == 0 && pull->pulls_len > 0) {
        return consumer_count_pulls(topic, cursor, pull);
    }

    if (pull->len == 0 && earlier != nullptr) {
        (void)trp_cursor_answer_empty(topic, cursor, earlier);
    }

    consumer_take_back(topic, cursor, pull->worker);
    consumer_allow_postponing(cursor, cursor->window.options.stated_len);
    if (pull->len > 0) {
        TROUPE_TRY(consumer_add_waiter(topic, cursor, &request));
    }

    TROUPE_TRY(trp_cursor_serve(topic, cursor));
    return consumer_count_pulls(topic, cursor, pull);
}

static troupe_err_t consumer_note_progress(trp_durable_topic_t *topic, trp_cursor_t *cursor,
                                           const trp_durable_progress_t *progress)
{
    if (progress->begun_seq != 0) {
        return trp_cursor_lease(topic, cursor, progress->worker, progress->begun_seq);
    }

    TRP_WINDOW_FOREACH (item, &cursor->window) {
        if (item->worker == progress->worker) {
            item->due_ns = trp_cursor_deadline(topic, cursor, false);
        }
    }

    trp_cursor_expect_workers(topic, cursor);
    return TROUPE_OK;
}

/* The entries that the worker has begun become leases, and the others go to other workers. The message may come after
 * the worker's next FETCH, so it names the batch. */
static troupe_err_t consumer_renew(trp_durable_topic_t *topic, trp_cursor_t *cursor, const trp_durable_renew_t *renew)
{
    TRP_WINDOW_FOREACH (item, &cursor->window) {
        if (item->worker != renew->worker || item->serial != renew->serial) {
            continue;
        }

        if (item->seq > renew->running_seq) {
            trp_cursor_give_back(topic, cursor, item);
            continue;
        }

        item->due_ns = trp_cursor_deadline(topic, cursor, false);
        item->is_renewed = true;
        if (!trp_window_is_leased(item)) {
            trp_cursor_keep(topic, cursor, item);
        }
    }

    return trp_cursor_serve(topic, cursor);
}

/* `cursor` is NULL if the consumer has been deleted, which leaves nothing to settle. */
static troupe_err_t consumer_settle(trp_durable_topic_t *topic, trp_cursor_t *cursor, const trp_durable_frame_t *frame)
{
    if (cursor != nullptr && consumer_refuse_values(topic, cursor, frame->settle.settlements)) {
        return TROUPE_OK;
    }

    if (cursor != nullptr) {
        cursor->attended_ns = troupe_now(topic->self);
        TROUPE_TRY(consumer_apply_all(topic, cursor, frame->settle.settlements, true));
        TROUPE_TRY(trp_cursor_serve(topic, cursor));
    }

    if (cursor != nullptr && frame->op == TRP_DURABLE_SETTLE_MANY) {
        /* A PULL will follow, and need not wait for the store a second time. */
        TROUPE_TRY(trp_cursor_fill(topic, cursor));
    }

    if (!trp_id_is_ask(troupe_sender(topic->self).id)) {
        return TROUPE_OK;
    }
    return trp_durable_answer_done(topic);
}

/* `cursor` may be NULL. */
static troupe_err_t consumer_delete(trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    const trp_durable_frame_t answer = {.op = TRP_DURABLE_DELETED, .deleted.has_existed = cursor != nullptr};
    if (cursor != nullptr) {
        TROUPE_TRY(trp_cursor_delete(topic, cursor));
    }
    TROUPE_TRY(trp_durable_cursors_trim(topic));
    return trp_durable_answer(topic, troupe_sender(topic->self), &answer);
}

/* Keeps the options. The generation is above that of all answers so far, also those of a deleted consumer. */
static void consumer_seek(trp_durable_topic_t *topic, trp_cursor_t *cursor, uint64_t seq)
{
    trp_window_t *window = &cursor->window;
    const trp_window_options_t options = window->options;
    const uint64_t generation = trp_max(window->generation, troupe_entity_epoch(topic->self)) + 1;
    uint64_t before_seq = topic->entries.expired;
    if (seq != 0) {
        before_seq = trp_min(seq - 1, topic->entries.last);
    }

    trp_cursor_dismiss_waiters(topic, cursor);
    topic->cursors_made++;
    cursor->id = topic->cursors_made;
    cursor->reading = 0;
    cursor->status = (trp_cursor_status_t){};

    trp_window_fini(window);
    trp_window_init(window, before_seq);
    window->options = options;
    window->generation = trp_max(generation, trp_clock_wall_ms());
    window->has_archive = true;
    window->is_changed = true;
    window->has_second_cell = true;
}

/* The entries before a new consumer's start are not finished by it. */
static troupe_err_t consumer_start(trp_durable_topic_t *topic, trp_cursor_t *cursor, uint64_t seq)
{
    uint64_t highest = 0;
    TRP_LIST_FOREACH (link, &topic->cursors) {
        highest = trp_max(highest, trp_window_finished(&TRP_CURSOR_OF(link)->window));
    }

    consumer_seek(topic, cursor, seq);
    cursor->finished = trp_window_finished(&cursor->window);
    TROUPE_TRY(trp_durable_queue_note_start(topic, highest, cursor->finished));
    return trp_durable_cursors_trim(topic);
}

/* A zero keeps the stored option. As in JetStream, a new consumer has unlimited tries by default. */
static void consumer_configure(trp_window_t *window, const trp_durable_configure_t *configure, bool is_new)
{
    const trp_durable_stated_t *stated = &configure->stated;
    trp_window_options_t options = window->options;
    if (is_new) {
        options.start_seq = configure->start_seq;
        options.tries_max = TROUPE_CONSUMER_TRIES_UNLIMITED;
    }

    if (configure->options.window != 0) {
        options.stated_len = stated->window;
    }
    if (configure->options.ack_timeout_ms != 0) {
        options.stated_timeout_ns = stated->ack_timeout_ns;
    }
    if (stated->waiting_max != 0) {
        options.stated_waiting = stated->waiting_max;
    }
    if (stated->description.size > 0) {
        memset(options.description, 0, sizeof(options.description));
        memcpy(options.description, stated->description.data, stated->description.size);
    }

    if (memcmp(&options, &window->options, sizeof(options)) != 0) {
        window->options = options;
        window->is_changed = true;
        window->has_second_cell = true;
    }

    trp_window_take_options(window, &configure->options);
}

/* If the database has gone back, it may have lost the work for the entries that workers hold. So a new generation voids
 * their verdicts, and they are delivered again. */
static void consumer_void_lost_work(trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    trp_window_t *window = &cursor->window;
    const uint64_t rollback = trp_journal_rollback(topic->self);
    if (rollback == 0 || window->generation > rollback) {
        return;
    }

    window->generation = trp_max(rollback, troupe_entity_epoch(topic->self)) + 1;
    window->is_changed = true;

    TRP_WINDOW_FOREACH (item, window) {
        if (trp_window_is_held(item)) {
            trp_cursor_give_back(topic, cursor, item);
        }
    }
}

/* Handles a FETCH, a SEEK or a CONFIGURE. Each creates the consumer if `cursor` is NULL. */
static troupe_err_t consumer_open(trp_durable_topic_t *topic, trp_cursor_t *cursor, const trp_durable_frame_t *frame,
                                  uint64_t start_seq)
{
    const bool is_new = cursor == nullptr;
    if (is_new && topic->cursors_len >= CONSUMERS_MAX) {
        (void)troupe_reply_error(topic->self, TROUPE_EFULL);
        return TROUPE_OK;
    }

    if (is_new) {
        cursor = trp_cursor_create(topic, frame->consumer);
        if (cursor == nullptr) {
            return TROUPE_ENOMEM;
        }
        TROUPE_TRY(consumer_start(topic, cursor, start_seq));
    }

    if (frame->op == TRP_DURABLE_FETCH) {
        return consumer_fetch(topic, cursor, &frame->fetch);
    }

    if (frame->op == TRP_DURABLE_CONFIGURE) {
        consumer_configure(&cursor->window, &frame->configure, is_new);
        cursor->status.knows_options = true;
        cursor->status.workers_renew = false;
        if (frame->configure.options.tries_max != 0) {
            cursor->window.has_default_tries = false;
        }
        return consumer_answer_described(topic, cursor);
    }

    if (!is_new) {
        TROUPE_TRY(trp_postpone_clear(topic, cursor));
        consumer_seek(topic, cursor, start_seq);
    }

    TROUPE_TRY(trp_cursor_serve(topic, cursor));
    return trp_durable_answer_done(topic);
}

troupe_err_t trp_durable_cursor_receive(trp_durable_topic_t *topic, const trp_durable_frame_t *frame)
{
    trp_cursor_t *cursor = trp_cursor_find(topic, frame->consumer);
    if (cursor != nullptr) {
        consumer_void_lost_work(topic, cursor);
    }

    switch (frame->op) {
    case TRP_DURABLE_FETCH:
        return consumer_open(topic, cursor, frame, frame->fetch.start_seq);
    case TRP_DURABLE_SEEK:
        return consumer_open(topic, cursor, frame, frame->seek.next_seq);
    case TRP_DURABLE_CONFIGURE:
        return consumer_open(topic, cursor, frame, frame->configure.start_seq);
    case TRP_DURABLE_PROGRESS:
        if (cursor == nullptr) {
            return TROUPE_OK;
        }
        return consumer_note_progress(topic, cursor, &frame->progress);
    case TRP_DURABLE_RENEW:
        if (cursor == nullptr) {
            return TROUPE_OK;
        }
        return consumer_renew(topic, cursor, &frame->renew);
    case TRP_DURABLE_SETTLE:
    case TRP_DURABLE_SETTLE_MANY:
        return consumer_settle(topic, cursor, frame);
    case TRP_DURABLE_RESULT:
        return trp_results_receive(topic, frame);
    case TRP_DURABLE_DELETE:
        return consumer_delete(topic, cursor);
    default:
        break;
    }

    if (cursor == nullptr) {
        (void)troupe_reply_error(topic->self, TROUPE_ENOENT);
        return TROUPE_OK;
    }

    if (frame->op == TRP_DURABLE_PULL) {
        return consumer_pull(topic, cursor, &frame->pull);
    }
    return consumer_answer_described(topic, cursor);
}
