/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/front.h"

#include "actor/delivery/deliver.h"
#include "base/assert.h"
#include "base/memory.h"
#include "net/gateway/limits.h"
#include "net/gateway/reader.h"
#include "net/gateway/writer.h"

troupe_err_t trp_front_create(trp_gateway_t *gateway, trp_dispatcher_t *d, trp_front_t **ret_front)
{
    trp_front_t *front = trp_calloc(1, sizeof(*front));
    if (front == NULL) {
        return TROUPE_ENOMEM;
    }
    front->d = d;
    front->gateway = gateway;
    trp_list_init(&front->sessions);
    trp_list_init(&front->leaving);
    trp_list_init(&front->entrances);
    trp_list_init(&front->dirty);
    trp_list_init(&front->resumes);
    trp_list_init(&front->outboxes);
    trp_list_init(&front->gatherers);
    trp_tls_cooler_init(&front->cooler, d);
    trp_ws_kit_init(&front->websockets);
    front->memory.pool = &d->channel_set.pool;
    front->buffer = trp_alloc(TRP_GATEWAY_HEADROOM_SIZE + TRP_GATEWAY_READ_SIZE);
    if (front->buffer == NULL) {
        trp_front_destroy(&front);
        return TROUPE_ENOMEM;
    }
    *ret_front = front;
    return TROUPE_OK;
}

static void front_drop(trp_front_t *front)
{
    trp_node_link_t *link = NULL;
    trp_list_append(&front->outboxes, &front->gatherers);
    while ((link = trp_list_pop_front(&front->outboxes)) != NULL) {
        trp_outbox_t *outbox = TRP_CONTAINER_OF(link, trp_outbox_t, link);
        if (outbox->drop != NULL) {
            outbox->drop(outbox);
        }
    }
}

void trp_front_destroy(trp_front_t **front_p)
{
    trp_front_t *front = *front_p;
    *front_p = NULL;
    if (front == NULL) {
        return;
    }
    trp_list_append(&front->sessions, &front->leaving);
    TRP_LIST_FOREACH_SAFE (at, &front->sessions) {
        trp_gateway_session_free(TRP_CONTAINER_OF(at, trp_gateway_session_t, link));
    }
    front_drop(front);
    trp_alarm_cancel(front->d, &front->retry);
    trp_alarm_cancel(front->d, &front->step);
    if (front->steps > 0) { /* Nobody is to wait for them. */
        trp_turnstile_step(front->turnstile, -(int32_t)front->steps);
    }
    trp_tls_cooler_fini(&front->cooler);
    trp_ws_kit_fini(&front->websockets);
    trp_datagram_kit_destroy(&front->kit);
    trp_free(front->buffer);
    trp_free(front);
}

/* ---- the end of a turn ----------------------------------------------------------------------- */

static void front_post(trp_front_t *front);

static void front_flush(trp_front_t *front)
{
    trp_node_link_t *link = NULL;
    while ((link = trp_list_pop_front(&front->dirty)) != NULL) {
        trp_writer_flush(TRP_CONTAINER_OF(link, trp_gateway_session_t, dirty_link));
    }
}

/* Up to the last that is there now: one may put itself off. */
static void front_send(trp_list_t *outboxes)
{
    trp_list_t now;
    trp_node_link_t *link = NULL;
    trp_list_init(&now);
    trp_list_append(&now, outboxes);
    while ((link = trp_list_pop_front(&now)) != NULL) {
        trp_outbox_t *outbox = TRP_CONTAINER_OF(link, trp_outbox_t, link);
        outbox->send(outbox);
    }
}

/* Up to the last that is there now: who comes back has its next turn after the others. */
static void front_resume(trp_front_t *front)
{
    trp_list_t now;
    trp_node_link_t *link = NULL;
    trp_list_init(&now);
    trp_list_append(&now, &front->resumes);
    while ((link = trp_list_pop_front(&now)) != NULL) {
        trp_reader_run(TRP_CONTAINER_OF(link, trp_gateway_session_t, resume_link));
    }
}

/* What is to be written waits for more, which the same system calls take: while others wait for their turn, and
 * no longer than writing took the last time. So a flood for many costs half of the time at most, a lone answer
 * waits no longer than one write takes, and on an idle dispatcher nothing waits. */
static bool front_may_gather(trp_front_t *front, uint64_t now)
{
    if (front->d->run_first == NULL || front->has_enough) {
        return false;
    }
    if (front->gather_until == 0) {
        front->gather_until = now + front->write_ns;
    }
    return now < front->gather_until;
}

static void front_write(trp_front_t *front, uint64_t now)
{
    front->gather_until = 0;
    front->has_enough = false;
    front_send(&front->gatherers);
    front_flush(front);
    uint64_t took = trp_clock_now() - now;
    front->write_ns = took < front->gather_ns_max ? took : front->gather_ns_max;
}

static void front_turn(trp_front_t *front)
{
    front->has_task = false;
    if (front->current != NULL) {
        front->is_late = true;
        return;
    }
    front_resume(front);
    front_send(&front->outboxes);
    if (trp_list_is_empty(&front->dirty) && trp_list_is_empty(&front->gatherers)) {
        return;
    }
    uint64_t now = trp_clock_now();
    if (front_may_gather(front, now)) {
        front_post(front);
    } else {
        front_write(front, now);
    }
}

static void front_task(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)payload;
    (void)size;
    trp_front_t *front = trp_front_of(d);
    if (front != NULL) {
        front_turn(front);
    }
}

static void front_on_retry(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    (void)d;
    front_turn(TRP_CONTAINER_OF(alarm, trp_front_t, retry));
}

static void front_post(trp_front_t *front)
{
    trp_dispatcher_t *d = front->d;
    if (front->has_task) {
        return;
    }
    front->has_task = true;
    if (trp_dispatcher_defer(d, front_task) != TROUPE_OK) {
        front->retry.fn = front_on_retry;
        trp_alarm_set(d, &front->retry, d->now + trp_clock_from_ms(TRP_GATEWAY_RETRY_MS));
    }
}

void trp_front_enter(trp_gateway_session_t *session)
{
    TRP_ASSERT(session->front->current == NULL);
    session->front->current = session;
}

void trp_front_leave(trp_front_t *front)
{
    front->current = NULL;
    if (front->is_late) {
        front->is_late = false;
        front_post(front);
    }
}

void trp_front_flush_soon(trp_gateway_session_t *session)
{
    trp_front_t *front = session->front;
    if (!trp_list_is_linked(&session->dirty_link)) {
        trp_list_push_back(&front->dirty, &session->dirty_link);
    }
    if (session->output.size >= TRP_GATEWAY_GATHER_SIZE) {
        front->has_enough = true;
    }
    front_post(front);
}

void trp_front_resume_soon(trp_gateway_session_t *session)
{
    if (!trp_list_is_linked(&session->resume_link)) {
        trp_list_push_back(&session->front->resumes, &session->resume_link);
    }
    front_post(session->front);
}

static void front_add(trp_front_t *front, trp_list_t *outboxes, trp_outbox_t *outbox)
{
    if (!trp_list_is_linked(&outbox->link)) {
        trp_list_push_back(outboxes, &outbox->link);
        front_post(front);
    }
}

void trp_front_send_soon(trp_front_t *front, trp_outbox_t *outbox)
{
    front_add(front, &front->outboxes, outbox);
}

void trp_front_gather(trp_front_t *front, trp_outbox_t *outbox, uint64_t write_ns)
{
    if (write_ns > front->write_ns) {
        front->write_ns = write_ns < front->gather_ns_max ? write_ns : front->gather_ns_max;
    }
    front_add(front, &front->gatherers, outbox);
}

static void front_visit_list(trp_list_t *sessions, trp_session_fn fn, void *context)
{
    TRP_LIST_FOREACH_SAFE (at, sessions) {
        fn(TRP_CONTAINER_OF(at, trp_gateway_session_t, link), context);
    }
}

void trp_front_visit(trp_front_t *front, trp_session_fn fn, void *context)
{
    front_visit_list(&front->leaving, fn, context); /* First: a visit may put others there. */
    front_visit_list(&front->sessions, fn, context);
    TRP_LIST_FOREACH (at, &front->entrances) {
        trp_entrance_t *entrance = TRP_CONTAINER_OF(at, trp_entrance_t, link);
        if (entrance->visit != NULL) {
            entrance->visit(entrance, fn, context);
        }
    }
}

trp_datagram_kit_t *trp_front_kit(trp_front_t *front)
{
    if (front->kit == NULL) {
        front->kit = trp_datagram_kit_create();
    }
    return front->kit;
}
