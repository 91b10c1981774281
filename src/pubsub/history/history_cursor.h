/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A cursor: the position up to which a reader has seen a history. It classifies each new entry.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_PUBSUB_HISTORY_HISTORY_CURSOR_H
#define TROUPE_PUBSUB_HISTORY_HISTORY_CURSOR_H

#include <troupe/history.h>

static inline bool trp_cursor_has_seen(troupe_history_position_t cursor,
                                       troupe_history_position_t entry)
{
    return entry.epoch == cursor.epoch && entry.seq <= cursor.seq;
}

static inline bool trp_cursor_is_next(troupe_history_position_t cursor,
                                      troupe_history_position_t entry)
{
    return entry.epoch == cursor.epoch && entry.seq == cursor.seq + 1;
}

/* How many entries a reader misses whose replay begins behind `start`; 0: there is no gap. */
static inline uint64_t trp_cursor_missed(troupe_history_position_t cursor,
                                         troupe_history_position_t start)
{
    if (cursor.epoch == 0) {
        return 0;
    }
    bool is_known = start.epoch == cursor.epoch && start.seq >= cursor.seq;
    return is_known ? start.seq - cursor.seq : TROUPE_HISTORY_MISSED_UNKNOWN;
}

#endif
