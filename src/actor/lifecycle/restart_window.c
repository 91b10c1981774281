/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/lifecycle/restart_window.h"

#include <string.h>

#include "base/clock.h"
#include "base/memory.h"

#define CAPACITY_MIN 4u

/* How many restarts share a time. */
static uint32_t restart_window_share(const troupe_supervision_t *wish)
{
    return (wish->restarts_max - 1) / TRP_RESTART_WINDOW_TIMES_MAX + 1;
}

static void restart_window_expire(trp_restart_window_t *restarts, uint64_t window_ns, uint64_t now)
{
    uint32_t gone = 0;
    while (gone < restarts->len && now - restarts->times[gone] > window_ns) {
        gone++;
    }
    if (gone > 0) {
        restarts->len -= gone;
        memmove(restarts->times, restarts->times + gone, restarts->len * sizeof(*restarts->times));
    }
}

uint32_t trp_restart_window_count(trp_restart_window_t *restarts, const troupe_supervision_t *wish,
                                  uint64_t now)
{
    restart_window_expire(restarts, trp_clock_from_ms(wish->window_ms), now);
    return restarts->len == 0
               ? 0
               : (restarts->len - 1) * restart_window_share(wish) + restarts->last_len;
}

static bool restart_window_grow(trp_restart_window_t *restarts)
{
    uint32_t capacity = restarts->capacity == 0 ? CAPACITY_MIN : restarts->capacity * 2;
    uint64_t *times = trp_realloc(restarts->times, capacity * sizeof(*times));
    if (times == NULL) {
        return false;
    }
    restarts->times = times;
    restarts->capacity = capacity;
    return true;
}

bool trp_restart_window_add(trp_restart_window_t *restarts, const troupe_supervision_t *wish,
                            uint64_t now)
{
    if (trp_restart_window_count(restarts, wish, now) >= wish->restarts_max) {
        return false;
    }
    if (restarts->len == 0 || restarts->last_len == restart_window_share(wish)) {
        if (restarts->len == restarts->capacity && !restart_window_grow(restarts)) {
            return false;
        }
        restarts->len++;
        restarts->last_len = 0;
    }
    restarts->times[restarts->len - 1] = now;
    restarts->last_len++;
    return true;
}

uint64_t trp_restart_window_delay(trp_restart_window_t *restarts, const troupe_supervision_t *wish,
                                  uint64_t now, trp_random_t *random)
{
    if (wish->backoff_min_ms == 0) {
        return 0;
    }
    trp_backoff_t *backoff = &restarts->backoff;
    bool is_first = backoff->min_ns == 0;
    bool was_calm =
        now > restarts->due_ns && now - restarts->due_ns > trp_clock_from_ms(wish->window_ms);
    if (is_first || was_calm) {
        trp_backoff_init(backoff, trp_clock_from_ms(wish->backoff_min_ms),
                         trp_clock_from_ms(wish->backoff_max_ms), 0.0);
    }
    uint64_t delay_ns = trp_backoff_next(backoff, random);
    restarts->due_ns = now + delay_ns;
    return delay_ns;
}

void trp_restart_window_fini(trp_restart_window_t *restarts)
{
    trp_free(restarts->times);
    restarts->times = NULL;
}
