/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* How long a client is waited for: for anything to come (`idle`), for the rest of a frame (`frame`), which a
 * byte now and then does not prolong, and, when it was asked whether it is still there (`beat`), for
 * anything at all (`answer`).
 *
 * Times are only noted when bytes come; an alarm at trp_timeouts_due looks at them when it fires, so that
 * nothing is armed or disarmed on the path of a frame. Pure; thread rule: one at a time. */

#ifndef TROUPE_GATEWAY_SESSION_TIMEOUTS_H
#define TROUPE_GATEWAY_SESSION_TIMEOUTS_H

#include <stdbool.h>
#include <stdint.h>

#include <troupe/session.h>

#include "base/clock.h"
#include "base/number.h"

typedef struct trp_timeouts_limits {
    uint64_t idle_ns;  /* TRP_CLOCK_NEVER: for ever. */
    uint64_t frame_ns; /* TRP_CLOCK_NEVER disables any of these. */
    uint64_t beat_ns;  /* Silence before a heartbeat is sent. */
    uint64_t answer_ns;
    uint64_t first_ns; /* Silence before the first frame; see trp_timeouts_silence. */
    bool lets_listen;  /* `first_ns` applies only to clients that are sent nothing. */
    bool is_mutual;    /* The same for `idle_ns`: see trp_timeouts_excuse. */
} trp_timeouts_limits_t;

typedef struct trp_timeouts {
    uint64_t heard_ns; /* When something came last. */
    uint64_t
        partial_ns; /* When the beginning of a frame came whose rest is missing; 0: there is none. */
    uint64_t asked_ns; /* When it was asked last; an answer is due if nothing has come since. */
} trp_timeouts_t;

/* Bytes have come; `has_frame`: the rest of a frame was among them; `is_partial`: they end in the midst of
 * one. True: a frame has begun, and trp_timeouts_due may be earlier than it was. */
static inline bool trp_timeouts_heard(trp_timeouts_t *timeouts, uint64_t now, bool has_frame,
                                      bool is_partial)
{
    timeouts->heard_ns = now;
    if (!is_partial) {
        timeouts->partial_ns = 0;
        return false;
    }
    if (timeouts->partial_ns != 0 && !has_frame) {
        return false;
    }
    timeouts->partial_ns = now;
    return true;
}

/* Nothing has come that can be read; `is_partial`: but a part of it. True as above. */
static inline bool trp_timeouts_note(trp_timeouts_t *timeouts, uint64_t now, bool is_partial)
{
    if (!is_partial) {
        timeouts->partial_ns = 0;
        return false;
    }
    if (timeouts->partial_ns != 0) {
        return false;
    }
    timeouts->partial_ns = now;
    return true;
}

/* Restarts the timeouts after a time in which the client was not read. */
static inline void trp_timeouts_forgive(trp_timeouts_t *timeouts, uint64_t now)
{
    timeouts->heard_ns = now;
    timeouts->partial_ns = 0;
}

/* The allowed silence. `has_spoken`: the client has sent a frame. `is_told`: it was sent one, or is in an audience. */
static inline uint64_t trp_timeouts_silence(const trp_timeouts_limits_t *limits, bool has_spoken,
                                            bool is_told)
{
    const bool is_listening = limits->lets_listen && is_told;
    return !has_spoken && !is_listening && limits->first_ns < limits->idle_ns ? limits->first_ns
                                                                              : limits->idle_ns;
}

static inline uint64_t trp_timeouts_frame_due(const trp_timeouts_t *timeouts,
                                              const trp_timeouts_limits_t *limits)
{
    return timeouts->partial_ns != 0 ? trp_clock_add(timeouts->partial_ns, limits->frame_ns)
                                     : TRP_CLOCK_NEVER;
}

/* TRP_CLOCK_NEVER: it was not asked, or has answered. */
static inline uint64_t trp_timeouts_answer_due(const trp_timeouts_t *timeouts,
                                               const trp_timeouts_limits_t *limits)
{
    return timeouts->asked_ns > timeouts->heard_ns
               ? trp_clock_add(timeouts->asked_ns, limits->answer_ns)
               : TRP_CLOCK_NEVER;
}

/* When it is to be asked; TRP_CLOCK_NEVER: it was. */
static inline uint64_t trp_timeouts_beat_due(const trp_timeouts_t *timeouts,
                                             const trp_timeouts_limits_t *limits)
{
    return timeouts->asked_ns > timeouts->heard_ns
               ? TRP_CLOCK_NEVER
               : trp_clock_add(timeouts->heard_ns, limits->beat_ns);
}

static inline uint64_t trp_timeouts_idle_due(const trp_timeouts_t *timeouts,
                                             const trp_timeouts_limits_t *limits)
{
    return trp_clock_add(timeouts->heard_ns, limits->idle_ns);
}

/* Call when the alarm fires. With `is_mutual`, restarts the idle timeout if `is_kept`, or if the count of sent
 * `frames` differs from `*seen`. Output is checked only here, so a silence may last up to twice the timeout. */
static inline void trp_timeouts_excuse(trp_timeouts_t *timeouts,
                                       const trp_timeouts_limits_t *limits, uint64_t now,
                                       bool is_kept, uint32_t frames, uint32_t *seen)
{
    if (limits->is_mutual && trp_timeouts_idle_due(timeouts, limits) <= now &&
        (is_kept || frames != *seen)) {
        *seen = frames;
        timeouts->heard_ns = now;
    }
}

/* When it has said nothing for too long, be it asked or not. */
static inline uint64_t trp_timeouts_silence_due(const trp_timeouts_t *timeouts,
                                                const trp_timeouts_limits_t *limits)
{
    return trp_min(trp_timeouts_answer_due(timeouts, limits),
                   trp_timeouts_idle_due(timeouts, limits));
}

/* Why the session ends for the client's silence; TROUPE_SESSION_OPEN: it does not. */
static inline troupe_session_end_t trp_timeouts_judge(const trp_timeouts_t *timeouts,
                                                      const trp_timeouts_limits_t *limits,
                                                      uint64_t now)
{
    if (trp_timeouts_frame_due(timeouts, limits) <= now) {
        return TROUPE_SESSION_FRAME_SLOW;
    }
    if (trp_timeouts_answer_due(timeouts, limits) <= now) {
        return TROUPE_SESSION_UNANSWERED;
    }
    return trp_timeouts_idle_due(timeouts, limits) <= now ? TROUPE_SESSION_IDLE
                                                          : TROUPE_SESSION_OPEN;
}

/* When something is to be done if nothing more comes. */
static inline uint64_t trp_timeouts_due(const trp_timeouts_t *timeouts,
                                        const trp_timeouts_limits_t *limits)
{
    uint64_t beat =
        trp_min(trp_timeouts_beat_due(timeouts, limits), trp_timeouts_answer_due(timeouts, limits));
    uint64_t end =
        trp_min(trp_timeouts_idle_due(timeouts, limits), trp_timeouts_frame_due(timeouts, limits));
    return trp_min(beat, end);
}

#endif
