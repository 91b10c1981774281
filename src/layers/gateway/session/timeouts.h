/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A client's timeouts: for any input (`idle`), for the rest of a frame (`frame`), and for any input after a
 * heartbeat (`answer`). Trickling bytes does not extend the frame timeout.
 *
 * Input only records timestamps. An alarm at trp_timeouts_due checks them, so complete frames never touch a timer.
 * Thread rule: one thread at a time. */

#ifndef TROUPE_GATEWAY_SESSION_TIMEOUTS_H
#define TROUPE_GATEWAY_SESSION_TIMEOUTS_H

#include <stdint.h>

#include <troupe/gateway.h>

#include "base/clock.h"
#include "base/number.h"

typedef struct trp_timeouts_limits {
    uint64_t idle_ns; /* TRP_CLOCK_NEVER disables any of these. */
    uint64_t frame_ns;
    uint64_t beat_ns; /* Silence before a heartbeat is sent. */
    uint64_t answer_ns;
    uint64_t first_ns; /* Silence before the first frame; see trp_timeouts_silence. */
    bool lets_listen;  /* `first_ns` applies only to clients that are sent nothing. */
    bool is_mutual;    /* The same for `idle_ns`: see trp_timeouts_extend_idle. */
} trp_timeouts_limits_t;

typedef struct trp_timeouts {
    uint64_t heard_ns;   /* The last input. */
    uint64_t partial_ns; /* The start of an incomplete frame, or 0. */
    uint64_t asked_ns;   /* The last heartbeat. An answer is due if no input has followed. */
} trp_timeouts_t;

/* Records input. `has_frame`: it completed a frame. `is_partial`: it ends inside one. Returns true if a frame has
 * begun, so that trp_timeouts_due may be earlier. */
static inline bool trp_timeouts_heard(trp_timeouts_t *timeouts, uint64_t now, bool has_frame, bool is_partial)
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

/* Records a read without data. `is_partial`: part of a frame or TLS record is buffered. Returns as above. */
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
static inline void trp_timeouts_restart(trp_timeouts_t *timeouts, uint64_t now)
{
    timeouts->heard_ns = now;
    timeouts->partial_ns = 0;
}

/* The allowed silence. `has_input`: the client has sent a frame. `has_output`: it was sent one, or is in an audience. */
static inline uint64_t trp_timeouts_silence(const trp_timeouts_limits_t *limits, bool has_input, bool has_output)
{
    const bool is_listening = limits->lets_listen && has_output;
    if (has_input || is_listening) {
        return limits->idle_ns;
    }
    return trp_min(limits->first_ns, limits->idle_ns);
}

static inline uint64_t trp_timeouts_frame_due(const trp_timeouts_t *timeouts, const trp_timeouts_limits_t *limits)
{
    if (timeouts->partial_ns == 0) {
        return TRP_CLOCK_NEVER;
    }
    return trp_clock_add(timeouts->partial_ns, limits->frame_ns);
}

/* TRP_CLOCK_NEVER if no heartbeat is unanswered. */
static inline uint64_t trp_timeouts_answer_due(const trp_timeouts_t *timeouts, const trp_timeouts_limits_t *limits)
{
    if (timeouts->asked_ns <= timeouts->heard_ns) {
        return TRP_CLOCK_NEVER;
    }
    return trp_clock_add(timeouts->asked_ns, limits->answer_ns);
}

/* When to send a heartbeat; TRP_CLOCK_NEVER while one is unanswered. */
static inline uint64_t trp_timeouts_beat_due(const trp_timeouts_t *timeouts, const trp_timeouts_limits_t *limits)
{
    if (timeouts->asked_ns > timeouts->heard_ns) {
        return TRP_CLOCK_NEVER;
    }
    return trp_clock_add(timeouts->heard_ns, limits->beat_ns);
}

static inline uint64_t trp_timeouts_idle_due(const trp_timeouts_t *timeouts, const trp_timeouts_limits_t *limits)
{
    return trp_clock_add(timeouts->heard_ns, limits->idle_ns);
}

/* Call when the alarm fires. With `is_mutual`, restarts the idle timeout if `is_kept`, or if the count of sent
 * `frames` differs from `*seen`. Output is checked only here, so a silence may last up to twice the timeout. */
static inline void trp_timeouts_extend_idle(trp_timeouts_t *timeouts, const trp_timeouts_limits_t *limits, uint64_t now,
                                            bool is_kept, uint32_t frames, uint32_t *seen)
{
    if (!limits->is_mutual || trp_timeouts_idle_due(timeouts, limits) > now) {
        return;
    }

    if (is_kept || frames != *seen) {
        *seen = frames;
        timeouts->heard_ns = now;
    }
}

static inline uint64_t trp_timeouts_silence_due(const trp_timeouts_t *timeouts, const trp_timeouts_limits_t *limits)
{
    return trp_min(trp_timeouts_answer_due(timeouts, limits), trp_timeouts_idle_due(timeouts, limits));
}

/* Returns the reason for an expired timeout, or TROUPE_SESSION_OPEN. */
static inline troupe_session_end_t trp_timeouts_check(const trp_timeouts_t *timeouts,
                                                      const trp_timeouts_limits_t *limits, uint64_t now)
{
    if (trp_timeouts_frame_due(timeouts, limits) <= now) {
        return TROUPE_SESSION_FRAME_SLOW;
    }
    if (trp_timeouts_answer_due(timeouts, limits) <= now) {
        return TROUPE_SESSION_UNANSWERED;
    }
    if (trp_timeouts_idle_due(timeouts, limits) <= now) {
        return TROUPE_SESSION_IDLE;
    }
    return TROUPE_SESSION_OPEN;
}

/* The time of the next timeout or heartbeat. */
static inline uint64_t trp_timeouts_due(const trp_timeouts_t *timeouts, const trp_timeouts_limits_t *limits)
{
    uint64_t beat = trp_min(trp_timeouts_beat_due(timeouts, limits), trp_timeouts_answer_due(timeouts, limits));
    uint64_t end = trp_min(trp_timeouts_idle_due(timeouts, limits), trp_timeouts_frame_due(timeouts, limits));
    return trp_min(beat, end);
}

#endif
