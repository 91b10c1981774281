/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* How a session's one alarm looks after the client's silence, and after ours. */

#include "actor/delivery/deliver.h"
#include "net/gateway/output/writer.h"
#include "net/gateway/session/bytes_readable.h"
#include "net/gateway/session/has_open_asks.h"
#include "net/gateway/session/session.h"
#include "net/gateway/session_origin.h"
#include "net/gateway/shard.h"

/* Once the client was told that nothing more comes it can't be asked whether it is there. */
static trp_timeouts_limits_t session_limits(const trp_gateway_session_t *session)
{
    trp_timeouts_limits_t limits = session->source->rules.patience;
    limits.beat_ns = session->is_mute ? TRP_CLOCK_NEVER : limits.beat_ns;
    const bool is_told = session->frames_out > 0 || session->company != NULL;
    limits.idle_ns = trp_timeouts_silence(&limits, session->frames_in > 0, is_told);
    return limits;
}

/* The alarm is left alone when it fires early enough. */
static void session_arm(trp_gateway_session_t *session)
{
    const trp_timeouts_limits_t limits = session_limits(session);
    uint64_t due = trp_timeouts_due(&session->patience, &limits);
    due = session->resume_ns < due ? session->resume_ns : due;
    if (due < session->alarm_ns) {
        session->alarm_ns = due;
        trp_alarm_set(session->shard->d, &session->deadline, due);
    }
}

/* A heartbeat that can't be sent has to be answered as well: the client does not read. */
static void session_beat(trp_gateway_session_t *session, uint64_t now)
{
    const trp_session_rules_t *rules = &session->source->rules;
    session->patience.asked_ns = now;
    (void)trp_writer_put_as(session, TRP_WS_PING,
                            trp_view_make(rules->heartbeat, rules->heartbeat_size));
    trp_gateway_shard_flush_soon(session);
}

/* The dispatcher was busy for so long that it has not read what the client said: that was no silence. */
static void session_hear_unread(trp_gateway_session_t *session, const trp_timeouts_limits_t *limits,
                                uint64_t now)
{
    if (trp_timeouts_silence_due(&session->patience, limits) <= now &&
        trp_bytes_readable(session->poll.fd) > 0) {
        session->patience.heard_ns = now;
    }
}

static void session_judge_patience(trp_gateway_session_t *session, uint64_t now)
{
    const trp_timeouts_limits_t limits = session_limits(session);
    const bool is_kept = session->company != NULL || trp_is_awaiting(session->cell);
    trp_timeouts_excuse(&session->patience, &limits, now, is_kept, (uint32_t)session->frames_out,
                        &session->output.seen);
    session_hear_unread(session, &limits, now);
    troupe_session_end_t end = trp_timeouts_judge(&session->patience, &limits, now);
    if (end != TROUPE_SESSION_OPEN) {
        trp_gateway_session_end(session, end);
        trp_gateway_session_watch(session);
        return;
    }
    if (trp_timeouts_beat_due(&session->patience, &limits) <= now) {
        session_beat(session, now);
    }
    session_arm(session);
}

void trp_gateway_session_resume(trp_gateway_session_t *session)
{
    session->resume_ns = TRP_CLOCK_NEVER;
    if (!session->is_held) {
        session->is_paused = false;
        trp_gateway_shard_resume_soon(session);
    }
}

void trp_gateway_session_hold(trp_gateway_session_t *session, bool is_held)
{
    session->is_held = is_held;
    if (is_held) {
        session->is_paused = true;
        trp_gateway_session_watch(session);
    } else if (!session->is_read_out) {
        trp_gateway_session_resume(session);
    }
}

void trp_gateway_session_rest(trp_gateway_session_t *session, uint64_t wait_ns)
{
    session->is_paused = true;
    session->resume_ns = trp_clock_add(session->shard->d->now, wait_ns);
    session_arm(session);
}

static void session_on_patience(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_gateway_session_t *session = TRP_CONTAINER_OF(alarm, trp_gateway_session_t, deadline);
    session->alarm_ns = TRP_CLOCK_NEVER;
    if (session->is_ended) {
        return; /* Its actor is about to end. */
    }
    if (session->is_paused) { /* Nothing was read, for the actor's sake. */
        trp_timeouts_forgive(&session->patience, d->now);
    }
    if (session->resume_ns <= d->now) {
        trp_gateway_session_resume(session);
    }
    session_judge_patience(session, d->now);
}

void trp_gateway_session_begin_patience(trp_gateway_session_t *session)
{
    session->deadline.fn = session_on_patience;
    session->alarm_ns = TRP_CLOCK_NEVER;
    session->resume_ns = TRP_CLOCK_NEVER;
    trp_timeouts_forgive(&session->patience, session->shard->d->now);
    session_arm(session);
}

void trp_gateway_session_heard(trp_gateway_session_t *session, bool has_frame, bool is_partial)
{
    if (trp_timeouts_heard(&session->patience, session->shard->d->now, has_frame, is_partial)) {
        session_arm(session);
    }
}

void trp_gateway_session_note(trp_gateway_session_t *session, bool is_partial)
{
    if (trp_timeouts_note(&session->patience, session->shard->d->now, is_partial)) {
        session_arm(session);
    }
}
