/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a carrier's attendant does: sends what the kernel didn't take at once and one-way calls that come in floods, reads for
 * calls that nobody waits for, and connects for those who must not wait. A program that only makes blocking calls has none. */

#include <poll.h>

#include "base/clock.h"
#include "rpc/carrier_state.h"
#include "rpc/desk_marks.h"

#define DUTY_SLICE_NS (50 * TRP_NS_PER_MS)
#define DUTY_GATHER_NS (100 * TRP_NS_PER_US) /* For what a flood adds meanwhile. */

/* Sends what waits. False: nothing did. */
static bool duty_send(trp_carrier_t *carrier)
{
    (void)pthread_mutex_lock(&carrier->mutex);
    uint64_t line = atomic_load(&carrier->line);
    bool has_work = line != 0 && carrier->out.size > 0;
    troupe_err_t err = has_work ? trp_carrier_flush(carrier) : TROUPE_OK;
    bool is_full = carrier->out.size > 0;
    int fd = has_work ? carrier->wire.fd : -1; /* Else who connects may just open it. */
    (void)pthread_mutex_unlock(&carrier->mutex);
    if (err != TROUPE_OK) {
        trp_carrier_lose(carrier, line, err);
    } else if (has_work && is_full) {
        (void)trp_wire_poll(fd, POLLOUT, trp_clock_now() + DUTY_SLICE_NS);
    } else if (has_work) {
        trp_latch_t pause;
        trp_latch_init(&pause);
        (void)trp_latch_wait(&pause, trp_clock_now() + DUTY_GATHER_NS);
    }
    return has_work;
}

/* Whether it has to lead: calls were given away that wait still, or a connection is wanted. */
static bool duty_must_lead(trp_carrier_t *carrier)
{
    if (atomic_load(&carrier->line) != 0) {
        atomic_store(&carrier->must_connect, false);
    }
    if (atomic_load(&carrier->must_read) && trp_desk_waiting(carrier->desk) == 0) {
        atomic_store(&carrier->must_read, false);
        /* One that was given away since the look is seen now. */
        atomic_store(&carrier->must_read, trp_desk_waiting(carrier->desk) > 0);
    }
    return atomic_load(&carrier->must_read) || atomic_load(&carrier->must_connect);
}

/* Whoever waits for an answer of his own comes first, and does the same. */
static void duty_lead(trp_carrier_t *carrier)
{
    trp_latch_t latch;
    trp_latch_init(&latch);
    uint64_t now = trp_clock_now();
    if (now >=
        carrier->sweep_ns) { /* Nobody else sees the deadlines of calls that were given away. */
        uint64_t next = trp_desk_sweep(carrier->desk, now);
        carrier->sweep_ns = next < now + DUTY_SLICE_NS ? next : now + DUTY_SLICE_NS;
    }
    if (trp_lead_await(&carrier->lead, &latch, false, carrier->sweep_ns)) {
        bool is_connected = atomic_load(&carrier->line) != 0;
        trp_carrier_step(carrier, &latch,
                         is_connected ? carrier->sweep_ns : now + carrier->connect_ns);
        trp_lead_pass(&carrier->lead);
    }
}

/* Closes the connection unless somebody uses it. Who has a call has a slot; who sends one-way calls leaves a trace. */
static bool duty_close(trp_carrier_t *carrier, uint64_t used_ns)
{
    if (!trp_lead_try(&carrier->lead)) {
        return false;
    }
    bool is_unused = trp_desk_is_unused(carrier->desk);
    (void)pthread_mutex_lock(&carrier->mutex);
    is_unused = is_unused && carrier->burst_ns <= used_ns && carrier->out.size == 0;
    if (is_unused) {
        atomic_store(&carrier->line, 0);
    }
    (void)pthread_mutex_unlock(&carrier->mutex);
    if (is_unused) {
        trp_carrier_hang_up(carrier);
    }
    trp_lead_pass(&carrier->lead);
    return is_unused;
}

/* Waits until the connection has been unused for long enough. False: there is nothing to wait for. */
static bool duty_watch_idle(trp_carrier_t *carrier)
{
    bool is_there = atomic_load(&carrier->line) != 0 || atomic_load(&carrier->is_resting);
    if (carrier->idle_ns == 0 || !is_there) {
        return false;
    }
    uint64_t now = trp_clock_now();
    uint64_t heard = atomic_load_explicit(&carrier->heard_ns, memory_order_relaxed);
    (void)pthread_mutex_lock(&carrier->mutex);
    uint64_t used = carrier->burst_ns > heard ? carrier->burst_ns : heard;
    (void)pthread_mutex_unlock(&carrier->mutex);
    uint64_t end = trp_clock_add(used, carrier->idle_ns);
    if (now < end || !duty_close(carrier, used)) {
        (void)trp_latch_wait(&carrier->attendant.latch, now < end ? end : now + carrier->idle_ns);
    }
    return true;
}

bool trp_carrier_do_duty(void *context)
{
    trp_carrier_t *carrier = context;
    if (duty_send(carrier)) {
        return true;
    }
    bool must_lead = duty_must_lead(carrier);
    if (must_lead) {
        duty_lead(carrier);
    }
    return must_lead || duty_watch_idle(carrier);
}

troupe_err_t trp_carrier_attend(void *context)
{
    trp_carrier_t *carrier = context;
    atomic_store(&carrier->must_read, true);
    return trp_attendant_rouse(&carrier->attendant);
}
