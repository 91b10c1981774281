/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/client/session_window.h"

#include "actor/api/actor.h"
#include "actor/api/send.h"
#include "base/memory.h"
#include "rpc/call_window.h"

/* A window without probes is dropped after this time, so a session that calls rarely never waits for a servant. */
#define SESSION_WINDOW_IDLE_NS (250 * TRP_NS_PER_MS)

typedef struct session_window {
    uint64_t actor;
    trp_call_window_t calls;
    trp_parking_t parking;
    trp_alarm_t expiry;
} session_window_t;

typedef struct session_probe {
    uint64_t actor;
    uint64_t sent_ns;
    bool is_answered;
} session_probe_t;

static session_window_t *session_window_find(const trp_dispatcher_t *d, uint64_t actor)
{
    const uint64_t *found = trp_map_find(&trp_rpc_shard_of(d)->session_windows, actor);
    return found != NULL ? (session_window_t *)(uintptr_t)*found : NULL;
}

static void session_window_on_expiry(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    session_window_t *window = TRP_CONTAINER_OF(alarm, session_window_t, expiry);
    trp_parking_release(d, &window->parking);
    (void)trp_map_remove(&trp_rpc_shard_of(d)->session_windows, window->actor, NULL);
    trp_free(window);
}

/* The expiry also releases a session whose probe could not report back. */
static void session_window_renew(trp_dispatcher_t *d, session_window_t *window)
{
    const uint64_t probe_ns = window->calls.probes > 0 ? TRP_CALL_WINDOW_PROBE_NS : 0;
    trp_alarm_set(d, &window->expiry, d->now + probe_ns + SESSION_WINDOW_IDLE_NS);
}

/* NULL without memory. */
static session_window_t *session_window_create(trp_dispatcher_t *d, uint64_t actor)
{
    session_window_t *window = trp_calloc(1, sizeof(*window));
    if (window == NULL ||
        trp_map_put(&trp_rpc_shard_of(d)->session_windows, actor, (uintptr_t)window) != TROUPE_OK) {
        trp_free(window);
        return NULL;
    }
    window->actor = actor;
    window->expiry.fn = session_window_on_expiry;
    session_window_renew(d, window);
    return window;
}

static void session_window_on_probe(trp_dispatcher_t *d, void *payload, size_t size)
{
    const session_probe_t probe = TRP_PAYLOAD(session_probe_t, payload, size);
    session_window_t *window = session_window_find(d, probe.actor);
    if (window == NULL || window->calls.probes == 0) {
        return;
    }
    trp_call_window_on_probe_ended(&window->calls, probe.is_answered, probe.sent_ns,
                                   trp_clock_now());
    session_window_renew(d, window);
    if (trp_call_window_is_open(&window->calls)) {
        trp_parking_release(d, &window->parking);
    }
}

/* Any thread. */
static void session_window_on_slot(troupe_slot_t *slot)
{
    trp_runtime_t *runtime = slot->then_context;
    const session_probe_t probe = {slot->attempt.asker, slot->inflight.begun_ns,
                                   slot->error == TROUPE_OK};
    trp_pending_table_put(slot);
    (void)!trp_runtime_post(runtime, trp_id_dispatcher(probe.actor), session_window_on_probe,
                            &probe, sizeof(probe));
}

/* If no probe can be sent, the next call tries again. */
static void session_window_send_probe(trp_dispatcher_t *d, session_window_t *window,
                                      const trp_rpc_request_t *last)
{
    trp_rpc_t *rpc = last->proxy->rpc;
    const trp_inflight_t inflight = {.begun_ns = trp_clock_now()};
    const trp_attempt_t attempt = {.servant = last->choice.servant,
                                   .deadline_ns = inflight.begun_ns + TRP_CALL_WINDOW_PROBE_NS,
                                   .asker = window->actor};
    troupe_slot_t *slot = NULL;
    if (trp_pending_table_take(rpc->pending, &inflight, &attempt, &slot) != TROUPE_OK) {
        return;
    }
    uint8_t frame[TRP_PROBE_SIZE_MAX];
    const trp_letter_spec_t letter = {attempt.servant, slot->id, rpc->request_type, frame,
                                      trp_probe_put(frame, last->data)};
    if (trp_send(d, &letter) != TROUPE_OK) {
        (void)trp_slot_end(slot, TROUPE_EFULL);
    }
    trp_call_window_on_probe_sent(&window->calls);
    session_window_renew(d, window);
    trp_rpc_watch_deadline(rpc, attempt.deadline_ns);
    slot->then_context = rpc->runtime;
    trp_slot_give(slot, session_window_on_slot);
}

void trp_session_window_on_call(const troupe_actor_t *self, const trp_rpc_request_t *outgoing)
{
    trp_dispatcher_t *d = self->dispatcher;
    session_window_t *window = session_window_find(d, self->id);
    if (window == NULL && (window = session_window_create(d, self->id)) == NULL) {
        return;
    }
    (void)trp_call_window_on_call(&window->calls, outgoing->size, d->now);
    if (trp_call_window_needs_probe(&window->calls) && trp_call_window_is_open(&window->calls)) {
        session_window_send_probe(d, window, outgoing);
    }
    if (!trp_call_window_is_open(&window->calls)) {
        trp_parking_enter(d, &window->parking);
    }
}

void trp_session_windows_fini(trp_rpc_shard_t *shard)
{
    TRP_MAP_FOREACH(entry, &shard->session_windows)
    {
        session_window_t *window = (session_window_t *)(uintptr_t)entry->value;
        trp_alarm_cancel(shard->d, &window->expiry);
        trp_parking_release(shard->d, &window->parking);
        trp_free(window);
    }
    trp_map_fini(&shard->session_windows);
}
