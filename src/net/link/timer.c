/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Timers of the link thread. */

#include "base/clock.h"
#include "net/link/state.h"

void trp_timer_init(trp_timer_t *timer, void (*fire)(trp_link_t *link, void *owner), void *owner)
{
    trp_wheel_timer_init(&timer->timer);
    timer->fire = fire;
    timer->owner = owner;
}

void trp_timer_set(trp_link_t *link, trp_timer_t *timer, uint64_t delay_ns)
{
    trp_wheel_cancel(&link->wheel, &timer->timer);
    trp_wheel_add(&link->wheel, &timer->timer, trp_clock_add(link->now, delay_ns));
}

/* The uid keeps nodes on one host out of step. */
uint64_t trp_timer_phase(const trp_link_t *link, uint64_t period_ns)
{
    return (link->now + link->options.uid % period_ns) % period_ns;
}

void trp_timer_set_aligned(trp_link_t *link, trp_timer_t *timer, uint64_t period_ns)
{
    trp_timer_set(link, timer, period_ns - trp_timer_phase(link, period_ns));
}

void trp_timer_cancel(trp_link_t *link, trp_timer_t *timer)
{
    trp_wheel_cancel(&link->wheel, &timer->timer);
}
