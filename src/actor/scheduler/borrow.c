/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Another thread borrows a sleeping dispatcher, and does a little of its work. That saves waking the dispatcher. */

#include "actor/scheduler/dispatcher.h"

#include <string.h>

#include "actor/scheduler/activation.h"
#include "actor/scheduler/watchdog.h"
#include "base/cancel.h"
#include "base/clock.h"
#include "base/number.h"
#include "base/thread.h"
#include "base/tsan.h"

constexpr uint32_t BORROW_GAP_NS = 3000; /* A thread that sends again sooner is in a burst. */
constexpr uint32_t BORROW_TURNS = 16;
constexpr uint32_t BORROW_INJECTED_MAX = 256; /* Tasks taken from the injector in one call. */

bool trp_runtime_may_help(trp_runtime_t *runtime)
{
    return trp_thread_niceness() <= trp_runtime_core(runtime)->niceness;
}

/* Clears `is_sleeping` as a waker would, so that no other thread wakes the dispatcher meanwhile. An empty injector
 * proves that the thread's earlier sends are done. */
static bool borrow_take(trp_dispatcher_t *d, bool is_sending)
{
    trp_dispatcher_core_t *core = trp_core(d);
    _Atomic bool *is_sleeping = &core->channel_set.waker.is_sleeping;
    if (!atomic_load_explicit(is_sleeping, memory_order_relaxed)) {
        return false;
    }

    const uint64_t now = trp_clock_now();
    if (is_sending && now < atomic_load_explicit(&core->sent_at, memory_order_relaxed) + BORROW_GAP_NS) {
        return false;
    }
    if (!trp_runtime_may_help(d->runtime) || pthread_mutex_trylock(&core->owner) != 0) {
        return false;
    }

    if (!trp_injector_is_empty(&core->injector) || !atomic_exchange(is_sleeping, false)) {
        pthread_mutex_unlock(&core->owner);
        return false;
    }

    d->now = trp_max(d->now, now);
    core->slices.checked_at = d->now;
    core->is_sending = is_sending;
    core->is_in_task = true;
    core->borrower_cancel_state = trp_cancel_disable();
    core->borrower_here = trp_here;
    trp_here = &d->current;
    return true;
}

/* A borrower counts in `posting`, so that trp_runtime_stop waits for it. */
static trp_dispatcher_t *borrow(trp_runtime_t *runtime, uint32_t index, bool is_sending)
{
    _Atomic uint32_t *posting = &trp_runtime_core(runtime)->posting;
    if (*trp_here != nullptr || trp_tsan_is_marked()) {
        return nullptr;
    }

    atomic_fetch_add(posting, 1);
    if (atomic_load(&runtime->is_running) && borrow_take(runtime->dispatchers[index], is_sending)) {
        return runtime->dispatchers[index];
    }

    atomic_fetch_sub(posting, 1);
    return nullptr;
}

trp_dispatcher_t *trp_dispatcher_borrow(trp_runtime_t *runtime, uint32_t index)
{
    return borrow(runtime, index, false);
}

trp_dispatcher_t *trp_dispatcher_borrow_to_send(trp_runtime_t *runtime, uint32_t index)
{
    return borrow(runtime, index, true);
}

bool trp_dispatcher_is_borrowed(trp_dispatcher_t *d)
{
    return trp_core(d)->borrower_here != nullptr;
}

static bool borrow_is_task(trp_message_t *message, trp_task_fn fn)
{
    if (message == nullptr || (message->flags & TRP_MESSAGE_SYSTEM) == 0 || message->type != TRP_SYSTEM_TASK) {
        return false;
    }
    return memcmp(trp_message_extension(message), &fn, sizeof(fn)) == 0;
}

void trp_dispatcher_take_injected(trp_dispatcher_t *d, trp_task_fn fn)
{
    trp_dispatcher_core_t *core = trp_core(d);
    const size_t backlog_max = d->backlog + TRP_BACKLOG_HIGH / 4;
    for (uint32_t i = 0; i < BORROW_INJECTED_MAX && core->task_first == nullptr && d->backlog < backlog_max; i++) {
        if (!borrow_is_task(trp_injector_peek(&core->injector), fn)) {
            return;
        }

        core->is_in_task = false; /* It is the only task that can run. */
        trp_round_take_injected(d);
        core->is_in_task = true;
    }
}

void trp_dispatcher_take_tasks(trp_dispatcher_t *d, uint32_t from, trp_task_fn fn)
{
    trp_dispatcher_core_t *core = trp_core(d);
    /* Congested mail counts here. Otherwise a flood would keep the borrower from reading its inbox. */
    const size_t backlog_max = d->backlog + TRP_BACKLOG_HIGH / 4;
    while (core->task_first == nullptr && d->backlog < backlog_max &&
           borrow_is_task(trp_round_peek_channel(d, from), fn)) {
        core->is_in_task = false; /* It is the only task that can run. */
        trp_round_take_channel(d, from);
        core->is_in_task = true;
    }
}

/* Whether the actor is that of an inbox or a port. */
static bool borrow_is_helper(const trp_dispatcher_t *d, const troupe_actor_t *cell)
{
    return (cell->flags & TRP_CELL_UNPAUSABLE) != 0 && cell->parent == d->runtime->guardian_user;
}

void trp_dispatcher_run_helpers(trp_dispatcher_t *d)
{
    for (uint32_t i = 0; i < BORROW_TURNS && d->run_first != nullptr; i++) {
        if (!borrow_is_helper(d, d->run_first) || d->run_first->urgent != nullptr) {
            return;
        }
        trp_activation_run(d);
    }
}

static bool borrow_leaves_work(trp_dispatcher_t *d)
{
    const trp_dispatcher_core_t *core = trp_core(d);
    if (trp_round_has_work(d) || trp_watchdog_is_due(d)) {
        return true;
    }
    return core->channel_set.dirty_len > 0 || core->wheel_next < core->sleeps_until;
}

void trp_dispatcher_give_back(trp_dispatcher_t *d)
{
    trp_dispatcher_core_t *core = trp_core(d);
    trp_runtime_t *runtime = d->runtime;
    trp_waker_t *waker = &core->channel_set.waker;
    trp_round_publish(d);
    bool must_wake = !core->keeps_frames_open && runtime->remote.flush != nullptr &&
                     runtime->remote.flush(runtime->remote.context, d);

    core->keeps_frames_open = false;
    trp_here = core->borrower_here;
    core->borrower_here = nullptr;
    core->is_in_task = false;

    if (core->is_sending) {
        atomic_store_explicit(&core->sent_at, trp_clock_now(), memory_order_relaxed);
    }

    atomic_store_explicit(&waker->is_sleeping, true, memory_order_relaxed);
    atomic_thread_fence(memory_order_seq_cst); /* As in dispatcher_sleep of loop.c. */

    if (!must_wake) {
        must_wake = borrow_leaves_work(d);
    }
    if (must_wake) {
        core->sleeps_until = 0;
    }

    trp_cancel_restore(&core->borrower_cancel_state);
    pthread_mutex_unlock(&core->owner);
    if (must_wake) {
        trp_waker_wake(waker);
    }

    atomic_fetch_sub(&trp_runtime_core(runtime)->posting, 1);
}
