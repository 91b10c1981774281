/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Measures how long each lane has been silent, and decides what follows. */

#include "net/link/peer/silence.h"

#include "base/clock.h"
#include "base/number.h"
#include "net/link/limits.h"

constexpr uint32_t SILENCE_STRIKES_MAX = 3; /* Each doubles the time until the session is ended. */
constexpr uint32_t SILENCE_CALM_MS = 30000; /* This long without silence resets the strikes. */

/* A data lane receives bytes while its handshake advances. A proxy that swallows data also acknowledges it, so of the
 * sent bytes only a backlog from before the last check counts. */
static bool silence_is_slow(uint8_t lane, const trp_tcp_counts_t *before, const trp_tcp_counts_t *now)
{
    if (now->received > before->received) {
        return true;
    }
    return lane != TRP_LANE_CONTROL && now->acked > before->acked && now->acked < before->written;
}

static void silence_measure(trp_lane_silence_t *own, uint8_t lane, const trp_lane_sample_t *sample, uint64_t elapsed_ns)
{
    const bool was_awaited = sample->is_awaited && own->last.is_awaited;
    const bool has_moved = sample->progress != own->last.progress || sample->steps != own->last.steps;

    if (!was_awaited || has_moved || elapsed_ns == 0) {
        own->silent_ns = 0;
    } else {
        trp_tcp_counts_t tcp = trp_system_tcp_counts(sample->fd);
        if (own->silent_ns > 0 && silence_is_slow(lane, &own->tcp, &tcp)) {
            own->silent_ns = 0;
        }
        own->silent_ns += elapsed_ns;
        own->tcp = tcp;
    }

    own->last = *sample;
}

/* A late check means that this process was paused or starved, which is not the peer's silence. */
static uint64_t silence_elapsed(const trp_silence_t *silence, uint64_t now)
{
    if (silence->checked_ns == 0) {
        return 0;
    }
    return trp_min(now - silence->checked_ns, trp_clock_from_ms(TRP_LINK_PING_MS));
}

/* The part of the elapsed time that counts as silence. If checks are late or pings slow down, a node is starved or the
 * whole path is congested. New connections would only make that worse, and could take long enough to down a member. */
static uint64_t silence_counted(const trp_silence_t *silence, uint8_t lane, uint64_t elapsed)
{
    uint64_t delay = 2 * silence->late_ns; /* A round trip passes this thread twice. */
    if (lane != TRP_LANE_CONTROL) {
        delay += trp_sub_or_zero(silence->ping_ns, silence->best_ping_ns);
    }
    return elapsed - trp_min(2 * delay, elapsed / 4 * 3);
}

trp_silence_verdict_t trp_silence_check(trp_silence_t *silence, const trp_lane_sample_t samples[TRP_LANE_LEN],
                                        uint64_t now, uint64_t limit_ns)
{
    const uint64_t elapsed = silence_elapsed(silence, now);
    const bool has_moved =
        elapsed > 0 && samples[silence->lane].progress != silence->lanes[silence->lane].last.progress;
    silence->checked_ns = now;

    uint8_t worst = TRP_LANE_CONTROL;
    for (uint8_t lane = 0; lane < TRP_LANE_LEN; lane++) {
        silence_measure(&silence->lanes[lane], lane, &samples[lane], silence_counted(silence, lane, elapsed));
        if (silence->lanes[lane].silent_ns > silence->lanes[worst].silent_ns) {
            worst = lane;
        }
    }

    const uint64_t silent_ns = silence->lanes[worst].silent_ns;
    if (silent_ns <= limit_ns) {
        silence->calm_ns += elapsed;
        if (silence->calm_ns >= trp_clock_from_ms(SILENCE_CALM_MS)) {
            silence->strikes = 0;
        }

        if (silence->is_blocked && (has_moved || silence->strikes == 0)) {
            silence->is_blocked = false;
            return TRP_SILENCE_RESUMED;
        }
        return TRP_SILENCE_NONE;
    }

    silence->calm_ns = 0;
    silence->lane = worst;
    if (silence->strikes > 0 && !silence->is_blocked) {
        silence->is_blocked = true;
        return TRP_SILENCE_BLOCKED;
    }

    if (silent_ns <= limit_ns << silence->strikes) {
        return TRP_SILENCE_NONE;
    }

    if (silence->strikes < SILENCE_STRIKES_MAX) {
        silence->strikes++;
    }
    return TRP_SILENCE_END;
}
