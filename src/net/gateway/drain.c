/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/drain.h"

#include "actor/api/send.h"
#include "base/clock.h"
#include "net/gateway/limits.h"
#include "net/gateway/session/bytes_readable.h"
#include "net/gateway/shard.h"
#include "net/gateway/websocket/websocket.h"

static bool drain_is_cut(const trp_session_origin_t *source)
{
    return atomic_load_explicit(&source->is_cut, memory_order_relaxed) ||
           atomic_load_explicit(&source->drain_gate->is_cut, memory_order_relaxed);
}

static void shard_on_step(trp_dispatcher_t *d, trp_alarm_t *alarm);

static void shard_step_after(trp_gateway_shard_t *shard, uint32_t after_ms)
{
    shard->step.fn = shard_on_step;
    trp_alarm_set(shard->d, &shard->step, shard->d->now + trp_clock_from_ms(after_ms));
}

/* ---- a session ------------------------------------------------------------------------------- */

static bool session_is_stream(const trp_gateway_session_t *session)
{
    return session->transport->read != NULL;
}

/* The bytes of the stream that its actor has. What a WebSocket keeps for it may be inflated, and
 * tells nothing of that. */
static uint64_t session_handled(const trp_gateway_session_t *session)
{
    const trp_websocket_t *ws = trp_websocket_of(session);
    return session->bytes_in - (ws != NULL ? ws->fetched : session->input.size);
}

/* Whether something that had come when the drain began is not with the actor yet. TLS makes fewer bytes of
 * those in the kernel: then there is nothing left to wait for before so many have come. */
static bool session_has_more(const trp_gateway_session_t *session)
{
    return session_is_stream(session) && session_handled(session) < session->leave &&
           (session->is_paused || trp_list_is_linked(&session->resume_link) ||
            trp_bytes_readable(session->poll.fd) > 0);
}

/* Whether the actor still has something to do for its client: it may have asked somebody. Mail alone is
 * waited for a moment only, as others may go on telling it things; the end comes behind it anyway. A held
 * actor comes to its end when it is released. */
static bool session_is_busy(const trp_gateway_session_t *session)
{
    const troupe_actor_t *cell = session->cell;
    return trp_cell_has_asks(cell) || session->is_owing ||
           (cell->head != NULL && session->shard->d->now < session->leave);
}

static void session_stop_reading(trp_gateway_session_t *session)
{
    session->is_read_out = true;
    session->leave = session->shard->d->now + trp_clock_from_ms(TRP_GATEWAY_LEAVE_MS);
    if (session_is_stream(session)) {
        session->is_paused = true; /* For good: no mailbox and no alarm has anything to tell. */
        session->resume_ns = TRP_CLOCK_NEVER;
        session->ahead = 0;
        trp_cell_set_awaited(session->cell, false);
        trp_gateway_session_watch(session);
        trp_dispatcher_t *d = session->shard->d;
        trp_system_send(d, trp_dispatcher_ref(d, session->actor), TRP_SYSTEM_DRAINED, 0, NULL, 0);
    }
}

bool trp_drain_look(trp_gateway_session_t *session)
{
    if ((session->is_ended && !session->is_half_closed) || session->cell == NULL) {
        return false; /* It ends already. */
    }
    if (!session->is_read_out && session_has_more(session)) {
        return true;
    }
    if (!session->is_read_out) {
        session_stop_reading(session);
    }
    if (session_is_busy(session)) {
        return true;
    }
    trp_gateway_session_end(session, TROUPE_SESSION_DRAINED);
    if (session_is_stream(session)) {
        trp_gateway_session_watch(session);
    }
    return false;
}

void trp_drain_session(trp_gateway_session_t *session)
{
    trp_gateway_shard_t *shard = session->shard;
    if (session->is_leaving) {
        return;
    }
    session->is_leaving = true;
    session->leave = session->bytes_in + trp_bytes_readable(session->poll.fd);
    trp_list_remove(&session->link);
    trp_list_push_back(&shard->leaving, &session->link);
    shard_step_after(shard, 0);
}

/* Time is up. One that has sent all, and waits for its client to close, has lost nothing. */
static void session_cut(trp_gateway_session_t *session)
{
    trp_dispatcher_t *d = session->shard->d;
    const troupe_actor_t *cell = session->cell;
    if (cell != NULL || session->output.size > 0) {
        trp_counter_add_shared(&session->source->cut, 1);
    }
    if (cell == NULL) {
        if (session_is_stream(session)) {
            trp_gateway_session_free(session);
        }
        return;
    }
    trp_gateway_session_end(session, TROUPE_SESSION_DRAINED); /* Before it looks broken. */
    if (session_is_stream(session)) {
        if (session->source->framer.opcode != 0) { /* The close frame, if nothing is before it. */
            trp_gateway_session_shut(session);
        }
        trp_gateway_session_discard(session, TROUPE_UNSENT_STOPPED);
        trp_gateway_session_break(session);
    }
    trp_system_send(d, trp_dispatcher_ref(d, cell->id), TRP_SYSTEM_KILL, 0, NULL, 0);
}

/* A client with an unfinished handshake counts as not admitted. */
static void session_step(trp_gateway_session_t *session, void *context)
{
    (void)context;
    if (!trp_session_origin_is_draining(session->source)) {
        return;
    }
    if (session->is_handshaking && !trp_session_origin_greets(session->source)) {
        session->deadline.fn(session->shard->d,
                             &session->deadline); /* Heard: it is let in, and leaves. */
    } else if (session->is_handshaking) {
        trp_counter_add_shared(&session->source->refused, 1);
        trp_gateway_session_free(session);
    } else if (drain_is_cut(session->source)) {
        session_cut(session);
    } else if (session_is_stream(session)) {
        trp_drain_session(session);
    }
}

/* ---- steps ----------------------------------------------------------------------------------- */

static bool shard_look(trp_gateway_shard_t *shard)
{
    bool must_look = false;
    TRP_LIST_FOREACH (at, &shard->leaving) {
        must_look |= trp_drain_look(TRP_CONTAINER_OF(at, trp_gateway_session_t, link));
    }
    return must_look;
}

static void shard_take_steps(trp_gateway_shard_t *shard)
{
    uint32_t steps = shard->steps;
    shard->steps = 0;
    TRP_LIST_FOREACH (at, &shard->entrances) {
        trp_entrance_t *entrance = TRP_CONTAINER_OF(at, trp_entrance_t, link);
        if (trp_session_origin_is_draining(entrance->source)) {
            entrance->close(entrance);
        }
    }
    trp_gateway_shard_visit(shard, session_step, NULL);
    trp_drain_gate_step(shard->drain_gate, -(int32_t)steps);
}

static void shard_on_step(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    (void)d;
    trp_gateway_shard_t *shard = TRP_CONTAINER_OF(alarm, trp_gateway_shard_t, step);
    if (shard->steps > 0) {
        shard_take_steps(shard);
    }
    if (shard_look(shard)) {
        shard_step_after(shard, TRP_GATEWAY_LOOK_MS);
    } else {
        trp_alarm_cancel(shard->d, &shard->step); /* Those that have begun to leave set it. */
    }
}

/* Tasks may run while a session's input is handled, where nothing may be closed: alarms don't. */
static void step_arrive(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)payload;
    (void)size;
    trp_gateway_shard_t *shard = trp_gateway_shard_of(d);
    shard->steps++;
    shard_step_after(shard, 0);
}

/* The node ends. */
static void step_abandon(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    trp_drain_gate_t *drain_gate = TRP_PAYLOAD(trp_drain_gate_t *, payload, size);
    trp_drain_gate_step(drain_gate, -1);
}

/* All steps are owed before the first is taken: what is left tells who has not come to it. */
static troupe_err_t drain_post(trp_drain_gate_t *drain_gate)
{
    const trp_task_t task = {step_arrive, step_abandon, &drain_gate, sizeof(drain_gate)};
    const uint32_t len = drain_gate->runtime->len;
    uint32_t posted = 0;
    troupe_err_t err = TROUPE_OK;
    trp_drain_gate_step(drain_gate, (int32_t)len);
    while (posted < len && err == TROUPE_OK) {
        err = trp_runtime_post_task(drain_gate->runtime, posted, &task);
        posted += err == TROUPE_OK ? 1 : 0;
    }
    trp_drain_gate_step(drain_gate, (int32_t)posted - (int32_t)len);
    return err;
}

/* ---- who waits ------------------------------------------------------------------------------- */

/* `what` is a source, or NULL for all sources. */
static bool drain_is_over(const trp_drain_gate_t *drain_gate, const void *what)
{
    const trp_session_origin_t *source = what;
    const _Atomic uint64_t *connections =
        source != NULL ? &source->connections : &drain_gate->connections;
    return drain_gate->steps == 0 && atomic_load_explicit(connections, memory_order_seq_cst) == 0;
}

static bool drain_is_closed(const trp_drain_gate_t *drain_gate, const void *source)
{
    (void)drain_gate;
    return atomic_load_explicit(&((const trp_session_origin_t *)source)->is_closed,
                                memory_order_relaxed);
}

troupe_err_t trp_drain_wait_closed(trp_session_origin_t *source, uint64_t deadline_ns)
{
    return trp_drain_gate_wait(source->drain_gate, drain_is_closed, source, deadline_ns);
}

/* The remaining sessions are cut off. An actor that does not return can't be waited for. */
static void drain_cut(trp_drain_gate_t *drain_gate, const trp_session_origin_t *source)
{
    if (drain_post(drain_gate) == TROUPE_OK) {
        uint64_t until = trp_clock_now() + trp_clock_from_ms(TRP_GATEWAY_CUT_MS);
        (void)!trp_drain_gate_wait(drain_gate, drain_is_over, source, until);
    }
}

troupe_err_t trp_drain(trp_drain_gate_t *drain_gate, trp_session_origin_t *source,
                       uint64_t deadline_ns)
{
    atomic_store_explicit(source != NULL ? &source->is_draining : &drain_gate->is_closed, true,
                          memory_order_seq_cst);
    troupe_err_t err = drain_post(drain_gate);
    if (err == TROUPE_OK) {
        err = trp_drain_gate_wait(drain_gate, drain_is_over, source, deadline_ns);
    }
    if (err == TROUPE_ETIMEOUT) {
        atomic_store_explicit(source != NULL ? &source->is_cut : &drain_gate->is_cut, true,
                              memory_order_relaxed);
        drain_cut(drain_gate, source);
    }
    return err;
}
