/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/ticker_pause.h"

#include "base/clock.h"
#include "base/number.h"

/* Tickers run for this long without progress, and then pause for at least as long. */
#define TICKER_PAUSE_NS (500 * TRP_NS_PER_MS)

trp_ticker_pause_t trp_ticker_pause_make(uint64_t now, uint64_t deadline_ns)
{
    return (trp_ticker_pause_t){
        .begin_ns = now, .duration_ns = trp_max(deadline_ns, now) - now, .renewed_ns = now};
}

/* A ticker may be working off a queue that the node cannot see. So the pause comes only shortly before the stop would give
 * up: for owed work that can be at half of its time, and for offloads it is at the end. */
static bool ticker_pause_is_due(const trp_ticker_pause_t *pause, const trp_work_t *work,
                                uint64_t now)
{
    return now - pause->begin_ns >= pause->duration_ns / 8 * (work->owed > 0 ? 3 : 7);
}

/* If an ask has replaced another between two steps, only the earliest timeout shows it. */
static bool ticker_pause_is_renewed(const trp_work_t *before, const trp_work_t *work)
{
    return work->in_flight > before->in_flight ||
           (work->in_flight > 0 && work->in_flight == before->in_flight &&
            work->owed_until_ns != before->owed_until_ns);
}

void trp_ticker_pause_step(trp_ticker_pause_t *pause, trp_runtime_t *runtime,
                           const trp_work_t *work, uint64_t progress_ns, uint64_t now)
{
    const bool is_renewed = ticker_pause_is_renewed(&pause->last, work);
    if (!trp_runtime_is_closed(runtime, TRP_CLOSED_TICKERS)) {
        /* A tick may be what releases a stash. */
        if (is_renewed && !work->has_stash && ticker_pause_is_due(pause, work, now) &&
            now >= trp_max(progress_ns, pause->changed_ns) + TICKER_PAUSE_NS) {
            TRP_LOG(pause->is_logged ? NULL : runtime->log, TROUPE_LOG_NODE, TROUPE_LOG_WARN,
                    "node.tickers_paused", "in_flight=%llu", (unsigned long long)work->in_flight);
            pause->is_logged = true;
            trp_runtime_close(runtime, TRP_CLOSED_TICKERS);
            pause->changed_ns = now;
            pause->low = work->in_flight;
            /* A ticker's work ends at the intervals at which it began. */
            pause->patience_ns = TICKER_PAUSE_NS + (now - pause->renewed_ns);
        }
    } else if (work->in_flight < pause->low) {
        pause->changed_ns = now;
        pause->low = work->in_flight;
    } else if (now >= pause->changed_ns + pause->patience_ns) {
        trp_runtime_resume_tickers(runtime);
        pause->changed_ns = now;
    }
    if (is_renewed) {
        pause->renewed_ns = now;
    }
    pause->last = *work;
}
