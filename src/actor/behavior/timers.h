/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Keyed timers and the receive timeout. A firing is a message that carries its timer's key and turn, which is a
 * serial number. It is delivered only if that timer still exists. Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_BEHAVIOR_TIMERS_H
#define TROUPE_ACTOR_BEHAVIOR_TIMERS_H

#include "actor/memory/cell_extra.h"

constexpr uint32_t TRP_TIMERS_MAX = 1u << 20; /* Per actor. */

/* Runs receive for a firing from the mailbox, or drops it if its timer is gone. */
troupe_err_t trp_timer_take(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message);
/* Ends all timers and the receive timeout. */
void trp_timers_cancel_all(trp_dispatcher_t *d, troupe_actor_t *cell);

typedef struct trp_timers_summary {
    uint64_t first_once_ns;     /* When the first one-shot timer is due, or TRP_CLOCK_NEVER. */
    uint64_t longest_period_ns; /* 0: no periodic timer. */
} trp_timers_summary_t;

/* Walks the actor's timers, and ignores periods of `period_limit_ns` or more. */
trp_timers_summary_t trp_timers_summarize(const troupe_actor_t *cell, uint64_t period_limit_ns);

/* Restarts the receive timeout. */
void trp_idle_touch(trp_dispatcher_t *d, troupe_actor_t *cell);
/* The receive timeout is over: raises the signal. Inside an activation. */
void trp_idle_expired(trp_dispatcher_t *d, troupe_actor_t *cell);

#endif
