/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/behavior/timers.h"

#include <string.h>

#include <troupe/timer.h>

#include "actor/api/send.h"
#include "actor/delivery/mailbox.h"
#include "actor/lifecycle/lifecycle.h"
#include "base/assert.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/number.h"

constexpr uint32_t FIRING_WORDS = 2; /* Key and turn, as the extension of a firing. */
constexpr uint64_t TIMER_PAUSE_POLL_NS = 50 * TRP_NS_PER_MS;
constexpr size_t TIMER_SIZE_MAX = TRP_POOL_BLOCK_MAX - sizeof(trp_message_t) - FIRING_WORDS * 8u;

typedef struct trp_actor_timer {
    trp_table_entry_t entry;
    trp_alarm_t alarm;
    troupe_actor_t *cell;
    uint64_t key;
    uint64_t turn;
    uint64_t period_ns; /* 0: once. */
    uint64_t due_ns;
    bool is_queued; /* A firing is in the mailbox, so further ones are skipped. */
    bool is_ticker; /* The timer is periodic, or was started by a firing. */
    troupe_type_t type;
    trp_body_t *object; /* Not NULL: `body` holds this pointer. */
    size_t size;
    unsigned char body[];
} trp_actor_timer_t;

static trp_actor_timer_t *timer_of(trp_table_entry_t *entry)
{
    return TRP_CONTAINER_OR_NULL(entry, trp_actor_timer_t, entry);
}

static trp_actor_timer_t *timer_find(const troupe_actor_t *cell, uint64_t key)
{
    if (cell->extra == nullptr) {
        return nullptr;
    }
    return timer_of(trp_table_find(&cell->extra->timers, &key, sizeof(key)));
}

static void timer_end(trp_dispatcher_t *d, trp_actor_timer_t *timer)
{
    trp_alarm_cancel(d, &timer->alarm);
    trp_table_remove(&timer->cell->extra->timers, &timer->entry);
    trp_body_unref(timer->object);
    trp_free(timer);
}

/* ---- firing ---------------------------------------------------------------------------------- */

static trp_message_t *firing_new(trp_dispatcher_t *d, const trp_actor_timer_t *timer)
{
    trp_message_t *message = trp_message_take(&d->pool, FIRING_WORDS, timer->size, false);
    if (message == nullptr) {
        return nullptr;
    }

    message->flags |= TRP_MESSAGE_TIMER;
    message->target = timer->cell->id;
    message->sender = timer->cell->id;
    message->type = timer->type.id;
    trp_message_extension(message)[0] = timer->key;
    trp_message_extension(message)[1] = timer->turn;

    if (timer->size > 0) {
        memcpy(trp_message_payload(message), timer->body, timer->size);
    }

    if (timer->object != nullptr) {
        message->flags |= TRP_MESSAGE_SHARED;
        message->size = trp_body_weight(trp_body_ref(timer->object));
    }
    return message;
}

/* A periodic timer keeps its phase and skips the periods that it missed. */
static void timer_rearm(trp_dispatcher_t *d, trp_actor_timer_t *timer)
{
    timer->due_ns += timer->period_ns;
    if (timer->due_ns <= d->now) {
        uint64_t missed = (d->now - timer->due_ns) / timer->period_ns + 1;
        timer->due_ns += missed * timer->period_ns;
    }
    trp_alarm_set(d, &timer->alarm, timer->due_ns);
}

static bool timer_is_stopped(const trp_dispatcher_t *d, const trp_actor_timer_t *timer)
{
    return (timer->cell->flags & TRP_CELL_ENTITY) != 0 && d->runtime->entities.stops_timers(timer->cell);
}

/* A stop can pause the program's tickers. The node's own actors keep theirs. */
static bool timer_is_paused(const trp_dispatcher_t *d, const trp_actor_timer_t *timer)
{
    if (!trp_runtime_is_closed(d->runtime, TRP_CLOSED_TICKERS) || !timer->is_ticker) {
        return false;
    }
    return d->index != trp_runtime_system_index(d->runtime) && timer->cell->parent != d->runtime->guardian_system;
}

static void timer_fired(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_actor_timer_t *timer = TRP_CONTAINER_OF(alarm, trp_actor_timer_t, alarm);
    if (timer_is_paused(d, timer)) {
        trp_alarm_set(d, alarm, d->now + TIMER_PAUSE_POLL_NS);
        return;
    }

    trp_message_t *message = nullptr;
    if (!timer->is_queued && !timer_is_stopped(d, timer)) {
        message = firing_new(d, timer);
    }

    if (message != nullptr) {
        timer->is_queued = true;
        trp_balance_enter(d, TRP_USER, TRP_MADE);
        /* Bypasses the bounds: dropping a firing would silence the timer for good. */
        trp_mailbox_push(d, timer->cell, message);
        trp_mailbox_kick(d, timer->cell);
    } else if (!timer->is_queued && timer->period_ns == 0) {
        /* There is no memory, or the timer is stopped, so try again in a tick. */
        trp_alarm_set(d, alarm, d->now + TRP_NS_PER_MS);
        return;
    }

    if (timer->period_ns != 0) {
        timer_rearm(d, timer);
    }
}

troupe_err_t trp_timer_take(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message)
{
    trp_actor_timer_t *timer = timer_find(cell, trp_message_extension(message)[0]);
    if (timer == nullptr || timer->turn != trp_message_extension(message)[1]) {
        trp_balance_drop(d, TRP_USER, TROUPE_DROP_TIMER_CANCELLED);
        return TROUPE_OK;
    }

    timer->is_queued = false;
    if (TRP_UNLIKELY(timer_is_stopped(d, timer))) {
        if (timer->period_ns == 0) {
            trp_alarm_set(d, &timer->alarm, d->now);
        }
        trp_balance_drop(d, TRP_USER, TROUPE_DROP_TIMER_CANCELLED);
        return TROUPE_OK;
    }

    if (timer->period_ns == 0) {
        timer_end(d, timer);
    }

    troupe_message_t view = trp_message_view(d, message);
    d->message = message;
    trp_balance_take(d, TRP_USER);
    return cell->receive(cell, cell->state, &view);
}

bool trp_cell_has_timers(const troupe_actor_t *cell)
{
    return cell->extra != nullptr && trp_table_len(&cell->extra->timers) > 0;
}

/* ---- starting and cancelling ----------------------------------------------------------------- */

static troupe_err_t timer_check(troupe_actor_t *self, troupe_type_t type, size_t size)
{
    trp_dispatcher_t *d = self->dispatcher;
    if (size != TROUPE_SIZE_OBJECT && !trp_types_fits(d->types, type, size)) {
        return trp_types_check(d->types, type, size);
    }
    if (size != TROUPE_SIZE_OBJECT && size > TIMER_SIZE_MAX) {
        return TROUPE_ETOOBIG;
    }
    if ((self->flags & TRP_CELL_STOPPING) != 0 || trp_core(d)->is_ending) {
        return TROUPE_ESTOPPED;
    }

    return TROUPE_OK;
}

static troupe_err_t timer_enter(trp_dispatcher_t *d, trp_extra_t *extra, trp_actor_timer_t *timer)
{
    if (extra->timers.len_max == 0) {
        trp_table_init(&extra->timers, trp_random_next(&d->random), TRP_TIMERS_MAX);
    }
    return trp_table_add(&extra->timers, &timer->entry, &timer->key, sizeof(timer->key));
}

static troupe_err_t timer_start(troupe_actor_t *self, trp_actor_timer_t spec, const void *body)
{
    trp_dispatcher_t *d = self->dispatcher;
    const trp_caller_t caller = {.call = "troupe_timer_*", .runtime = nullptr};
    if (trp_types_means_object(d->types, spec.type, spec.size)) {
        spec.size = TROUPE_SIZE_OBJECT;
    }

    troupe_err_t err = timer_check(self, spec.type, spec.size);
    TRP_REFUSE_IF(caller, err == TROUPE_OK && body == nullptr && spec.size > 0, "body is NULL");
    if (err == TROUPE_OK && spec.size == TROUPE_SIZE_OBJECT) {
        err = trp_object_copy(d->runtime, spec.type, body, trp_view_make(nullptr, 0), &spec.object);
    }
    if (err != TROUPE_OK) {
        return trp_refusal_of_body(caller, err, spec.type, body, spec.size);
    }

    if (spec.size == TROUPE_SIZE_OBJECT) {
        body = (const void *)&spec.object;
        spec.size = sizeof(trp_body_t *);
    }

    trp_extra_t *extra = trp_extra_get(self);
    trp_actor_timer_t *timer = trp_alloc(sizeof(*timer) + spec.size);
    if (extra == nullptr || timer == nullptr) {
        trp_body_unref(spec.object);
        trp_free(timer);
        return TROUPE_ENOMEM;
    }

    (void)troupe_timer_cancel(self, spec.key);

    extra->timer_turn++;
    *timer = spec;
    timer->cell = self;
    timer->turn = extra->timer_turn;
    const bool is_from_firing = d->message != nullptr && (d->message->flags & TRP_MESSAGE_TIMER) != 0;
    timer->is_ticker = spec.period_ns != 0 || is_from_firing;
    timer->alarm.fn = timer_fired;
    if (spec.size > 0) {
        memcpy(timer->body, body, spec.size);
    }

    err = timer_enter(d, extra, timer);
    if (err != TROUPE_OK) {
        trp_body_unref(spec.object);
        trp_free(timer);
        return err;
    }

    trp_alarm_set(d, &timer->alarm, timer->due_ns);
    return TROUPE_OK;
}

troupe_err_t troupe_timer_once(troupe_actor_t *self, uint64_t key, uint64_t delay_ms, troupe_type_t type,
                               const void *body, size_t size)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }

    uint64_t now = trp_dispatcher_now_exact(self->dispatcher);
    uint64_t due_ns = trp_clock_add(now, trp_clock_from_ms(delay_ms));
    trp_actor_timer_t spec = {.key = key, .due_ns = due_ns, .type = type, .size = size};
    return timer_start(self, spec, body);
}

troupe_err_t troupe_timer_every(troupe_actor_t *self, uint64_t key, uint64_t period_ms, troupe_type_t type,
                                const void *body, size_t size)
{
    return troupe_timer_repeat(self, key, period_ms, period_ms, type, body, size);
}

troupe_err_t troupe_timer_repeat(troupe_actor_t *self, uint64_t key, uint64_t delay_ms, uint64_t period_ms,
                                 troupe_type_t type, const void *body, size_t size)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }
    TRP_REFUSE_IF(TRP_CALLER_AS("troupe_timer_*", self), period_ms == 0, "period_ms is 0");

    trp_actor_timer_t spec = {
        .key = key,
        .period_ns = trp_clock_from_ms(period_ms),
        .due_ns = trp_clock_add(trp_dispatcher_now_exact(self->dispatcher), trp_clock_from_ms(delay_ms)),
        .type = type,
        .size = size};
    return timer_start(self, spec, body);
}

bool troupe_timer_cancel(troupe_actor_t *self, uint64_t key)
{
    if (!trp_is_here(self)) {
        return false;
    }

    trp_actor_timer_t *timer = timer_find(self, key);
    if (timer == nullptr) {
        return false;
    }

    timer_end(self->dispatcher, timer);
    return true;
}

bool troupe_timer_is_active(const troupe_actor_t *self, uint64_t key)
{
    if (!trp_is_here(self)) {
        return false;
    }
    return timer_find(self, key) != nullptr;
}

trp_timers_summary_t trp_timers_summarize(const troupe_actor_t *cell, uint64_t period_limit_ns)
{
    trp_timers_summary_t summary = {.first_once_ns = TRP_CLOCK_NEVER};
    TRP_TABLE_FOREACH (entry, &cell->extra->timers) {
        const trp_actor_timer_t *timer = timer_of(entry);
        if (timer->period_ns == 0) {
            summary.first_once_ns = trp_min(summary.first_once_ns, timer->due_ns);
        } else if (timer->period_ns < period_limit_ns) {
            summary.longest_period_ns = trp_max(summary.longest_period_ns, timer->period_ns);
        }
    }

    return summary;
}

static void keyed_cancel_all(trp_dispatcher_t *d, trp_extra_t *extra)
{
    TRP_TABLE_FOREACH (entry, &extra->timers) {
        timer_end(d, timer_of(entry));
    }
    trp_table_fini(&extra->timers);
}

void troupe_timer_cancel_all(troupe_actor_t *self)
{
    if (!trp_is_here(self)) {
        return;
    }
    if (self->extra != nullptr) {
        keyed_cancel_all(self->dispatcher, self->extra);
    }
}

void trp_timers_cancel_all(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    trp_extra_t *extra = cell->extra;
    if (extra == nullptr) {
        return;
    }

    keyed_cancel_all(d, extra);
    trp_alarm_cancel(d, &extra->idle);
    extra->pending &= ~(uint32_t)TRP_PENDING_IDLE;
    cell->flags &= ~(uint32_t)TRP_CELL_IDLE_TIMER;
}

uint64_t troupe_wall_ms(void)
{
    return trp_clock_wall_ms();
}

/* ---- receive timeout ------------------------------------------------------------------------- */

static void idle_fired(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_extra_t *extra = TRP_CONTAINER_OF(alarm, trp_extra_t, idle);
    if (extra->cell->head != nullptr) { /* Mail waits: the actor is busy or held, not idle. */
        trp_alarm_set(d, alarm, trp_clock_add(d->now, extra->idle_timeout_ns));
        return;
    }
    trp_extra_pend(extra->cell, TRP_PENDING_IDLE);
}

void trp_idle_touch(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    trp_extra_t *extra = cell->extra;
    extra->pending &= ~(uint32_t)TRP_PENDING_IDLE;
    trp_alarm_set(d, &extra->idle, trp_clock_add(trp_dispatcher_now_exact(d), extra->idle_timeout_ns));
}

void trp_idle_expired(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    if ((cell->flags & TRP_CELL_IDLE_TIMER) == 0) {
        return;
    }

    trp_idle_touch(d, cell);
    troupe_err_t err = trp_signal(d, cell, TROUPE_SIGNAL_RECEIVE_TIMEOUT, troupe_ref_none(), TROUPE_OK);
    if (err != TROUPE_OK) {
        trp_fail(d, cell, err);
    }
}

troupe_err_t troupe_receive_timeout(troupe_actor_t *self, uint64_t timeout_ms)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }

    trp_dispatcher_t *d = self->dispatcher;
    trp_extra_t *extra = trp_extra_get(self);
    if (extra == nullptr) {
        return TROUPE_ENOMEM;
    }

    trp_alarm_cancel(d, &extra->idle);
    extra->pending &= ~(uint32_t)TRP_PENDING_IDLE;
    self->flags &= ~(uint32_t)TRP_CELL_IDLE_TIMER;

    if (timeout_ms == 0) {
        return TROUPE_OK;
    }
    if ((self->flags & TRP_CELL_STOPPING) != 0 || trp_core(d)->is_ending) {
        return TROUPE_ESTOPPED;
    }

    self->flags |= TRP_CELL_IDLE_TIMER;
    extra->idle_timeout_ns = trp_clock_from_ms(timeout_ms);
    extra->idle.fn = idle_fired;
    trp_idle_touch(d, self);
    return TROUPE_OK;
}
