/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Deadlines of slots that no thread waits for. */

#include "base/clock.h"
#include "rpc/desk.h"

typedef struct desk_overdue {
    uint64_t now_ns;
    uint64_t *next_ns;
} desk_overdue_t;

static bool slot_is_overdue(const troupe_slot_t *slot, const void *context)
{
    const desk_overdue_t *overdue = context;
    bool is_overdue = slot->attempt.deadline_ns <= overdue->now_ns;
    if (!is_overdue && slot->attempt.deadline_ns < *overdue->next_ns) {
        *overdue->next_ns = slot->attempt.deadline_ns;
    }
    return is_overdue;
}

uint64_t trp_desk_sweep(trp_desk_t *desk, uint64_t now_ns)
{
    uint64_t next_ns = TRP_CLOCK_NEVER;
    const desk_overdue_t overdue = {now_ns, &next_ns};
    trp_desk_end_all(desk, slot_is_overdue, &overdue, TROUPE_ETIMEOUT);
    return next_ns;
}
