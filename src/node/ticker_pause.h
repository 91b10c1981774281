/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A ticker whose asks or offloads overlap never lets a stopping node become idle. Messages do not record their cause, so
 * the stop finds out by trying: if new work keeps replacing the finished work, it pauses the program's tickers. They
 * resume once the work in flight no longer shrinks, because that work may itself be waiting for a tick.
 *
 * Thread rule: the thread that stops or leaves. */

#ifndef TROUPE_NODE_TICKER_PAUSE_H
#define TROUPE_NODE_TICKER_PAUSE_H

#include "actor/api/stats.h"

typedef struct trp_ticker_pause {
    uint64_t begin_ns;
    uint64_t duration_ns; /* Until the deadline. */
    bool is_logged;
    trp_work_t last;      /* At the previous step. */
    uint64_t renewed_ns;  /* When new work was last seen. */
    uint64_t changed_ns;  /* When the tickers were paused or resumed, or `low` fell. */
    uint64_t low;         /* The least work in flight during this pause. */
    uint64_t patience_ns; /* How long this pause lasts without a new low. */
} trp_ticker_pause_t;

trp_ticker_pause_t trp_ticker_pause_make(uint64_t now, uint64_t deadline_ns);

/* Call this after each count of the work, and trp_runtime_resume_tickers at the end. `progress_ns` is the time of the
 * stop's last progress. */
void trp_ticker_pause_step(trp_ticker_pause_t *pause, trp_runtime_t *runtime,
                           const trp_work_t *work, uint64_t progress_ns, uint64_t now);

#endif
