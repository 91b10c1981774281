/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The mail of a hung receiver costs memory before it costs others time.
 *
 *     time without progress:  0 ....................... stall_ms ..............................
 *     a lone receiver:        its senders wait          the senders go on, the mail is pinned,
 *     a shared topic:         its overdraft grows       and the excess is dropped
 *
 * A lone receiver gets no overdraft: no other subscriber would gain, and a sender with a timeout would not learn of the
 * hang before it loses messages. Mailboxes (receiver/congestion.c), channels (sender/channel_stall.c) and links
 * (net/link/receive/blocked.c) share the overdraft and the pinning below. Each has its own clock, because each sees
 * progress in another way: in samples of the backlog, in the ring's head, and through the watchdog. Once a receiver
 * limits its senders, they also have its loan (notice_format.h). A subscriber that may drop counts as sharing its topic.
 *
 * These rules are complete. A new one would help one program and harm another, so state a trade in the manual instead. */

#include "actor/api/budget.h"
#include "actor/api/mailbox.h"
#include "base/clock.h"
#include "base/number.h"

/* An overdraft grows evenly during the default stall time, so that a fast feed is slowed and never stopped. */
constexpr uint32_t OVERDRAFT_GROWTH_MS = 10000;

trp_overdraft_t trp_budget_overdraft(const trp_runtime_t *runtime, uint64_t idle_ns)
{
    if (!trp_budget_is_on(runtime) || trp_budget_is_above(runtime, TRP_MARK_LOSSY)) {
        return (trp_overdraft_t){};
    }

    const uint64_t idle_ms = trp_min(idle_ns / TRP_NS_PER_MS, OVERDRAFT_GROWTH_MS);
    const uint64_t size = trp_budget_share(runtime, TRP_MAILBOX_SIZE_MAX, TRP_MAILBOX_SIZE_SHARE);
    return (trp_overdraft_t){.len = TRP_INBOX_MARK_LEN * idle_ms / OVERDRAFT_GROWTH_MS,
                             .size = size * idle_ms / OVERDRAFT_GROWTH_MS};
}

/* A block can be half empty. Too high a guess only makes senders wait later, but too low a guess pauses the node. */
size_t trp_budget_mail_size(uint64_t len, uint64_t size)
{
    const uint64_t filled = len * TRP_CACHE_LINE + size;
    return filled + trp_min(filled, len * (TRP_POOL_BLOCK_MAX / 2));
}

void trp_budget_pin(const trp_runtime_t *runtime, size_t *pinned, size_t size, bool is_stalled)
{
    if (size < *pinned) {
        trp_depot_unpin(runtime->depot, *pinned - size);
        *pinned = size;
    } else if (is_stalled) {
        trp_depot_pin(runtime->depot, size - *pinned);
        *pinned = size;
    }
}
