/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/behavior/shedding.h"

#include <troupe/actor.h>

#include "base/number.h"

/* The margin grows by at most one step for each served request, and its first step has no effect. */
constexpr uint32_t SHEDDING_STEPS = 16;     /* Steps per timeout. */
constexpr uint32_t SHEDDING_STEPS_MAX = 13; /* So a request in the first quarter of its timeout is never skipped. */
constexpr uint32_t SHEDDING_DECAY = 8;      /* The margin shrinks this many times slower than it grows. */

bool trp_shedding_skips(trp_shedding_t *shedding, trp_deadline_t deadline, uint64_t now_ns, bool has_more)
{
    const uint64_t left_ns = trp_deadline_left_ms(deadline, now_ns) * TRP_NS_PER_MS;
    const uint64_t step_ns = trp_deadline_timeout_ms(deadline) * TRP_NS_PER_MS / SHEDDING_STEPS;
    const uint64_t margin_max_ns = SHEDDING_STEPS_MAX * step_ns;
    if (left_ns == 0 || (has_more && left_ns + step_ns < trp_min(shedding->margin_ns, margin_max_ns))) {
        shedding->has_skipped = true;
        return true;
    }

    const uint64_t gap_ns = trp_sub_or_zero(now_ns, shedding->served_ns);
    const bool may_be_late = has_more && left_ns < trp_min(gap_ns + step_ns, SHEDDING_STEPS * step_ns / 2);
    if (shedding->has_skipped || may_be_late) {
        shedding->margin_ns = trp_min(shedding->margin_ns + trp_min(gap_ns, step_ns), margin_max_ns);
    } else {
        const uint64_t decay_ns = has_more ? gap_ns / SHEDDING_DECAY : gap_ns;
        shedding->margin_ns -= trp_min(shedding->margin_ns, decay_ns);
    }

    shedding->served_ns = now_ns;
    shedding->has_skipped = false;
    return false;
}

uint32_t trp_shedding_time_left_ms(trp_message_t *message)
{
    if (message == nullptr) {
        return TROUPE_NO_DEADLINE;
    }

    const trp_deadline_t deadline = trp_message_deadline(message);
    if (deadline == 0) {
        return TROUPE_NO_DEADLINE;
    }
    return (uint32_t)trp_min(trp_deadline_left_ms(deadline, trp_clock_now()), trp_deadline_timeout_ms(deadline));
}
