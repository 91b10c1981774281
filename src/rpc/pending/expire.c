/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Deadlines of slots that no thread waits for. */

#include "base/clock.h"
#include "rpc/pending/table.h"

typedef struct pending_overdue {
    uint64_t now_ns;
    uint64_t *next_ns;
} pending_overdue_t;

static bool slot_is_overdue(const troupe_slot_t *slot, const void *context)
{
    const pending_overdue_t *overdue = context;
    bool is_overdue = slot->attempt.deadline_ns <= overdue->now_ns;
    if (!is_overdue && slot->attempt.deadline_ns < *overdue->next_ns) {
        *overdue->next_ns = slot->attempt.deadline_ns;
    }
    return is_overdue;
}

uint64_t trp_pending_table_sweep(trp_pending_table_t *pending, uint64_t now_ns)
{
    uint64_t next_ns = TRP_CLOCK_NEVER;
    const pending_overdue_t overdue = {now_ns, &next_ns};
    trp_pending_table_end_all(pending, slot_is_overdue, &overdue, TROUPE_ETIMEOUT);
    return next_ns;
}
