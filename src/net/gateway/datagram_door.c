/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A datagram door: its descriptor, its counters, and the time that silent sessions have. */

#include <errno.h>
#include <poll.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/random.h"
#include "net/gateway/datagram_socket.h"
#include "net/gateway/datagram_write.h"
#include "net/gateway/drain.h"
#include "net/gateway/limits.h"

/* ---- what is waited for ---------------------------------------------------------------------- */

static uint32_t door_wants(const trp_datagram_door_t *door)
{
    if (door->is_resting) {
        return 0;
    }
    return (uint32_t)EPOLLIN | (door->is_full ? (uint32_t)EPOLLOUT : 0);
}

void trp_datagram_door_watch(trp_datagram_door_t *door)
{
    trp_dispatcher_t *d = door->front->d;
    uint32_t wants = door_wants(door);
    if (wants == door->events) {
        return;
    }
    troupe_err_t err = TROUPE_OK;
    if (door->events == 0) {
        err = trp_dispatcher_poll_add(d, &door->poll, wants);
    } else if (wants == 0) {
        trp_dispatcher_poll_remove(d, &door->poll);
    } else {
        err = trp_dispatcher_poll_set(d, &door->poll, wants);
    }
    if (err == TROUPE_OK) {
        door->events = wants;
    } else if (!door->is_resting) { /* The kernel has no memory for it. */
        trp_datagram_door_rest(door);
    }
}

void trp_datagram_door_rest(trp_datagram_door_t *door)
{
    trp_dispatcher_t *d = door->front->d;
    door->is_resting = true;
    trp_alarm_set(d, &door->rest, d->now + trp_clock_from_ms(TRP_GATEWAY_RETRY_MS));
    trp_datagram_door_watch(door);
}

static void door_on_rest(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    (void)d;
    trp_datagram_door_t *door = TRP_CONTAINER_OF(alarm, trp_datagram_door_t, rest);
    door->is_resting = false;
    door->is_full = false;
    trp_datagram_door_watch(door);
    trp_datagram_flush(door);
    trp_datagram_door_report(door);
}

static void door_on_event(trp_dispatcher_t *d, trp_poll_t *poll, uint32_t events)
{
    (void)d;
    trp_datagram_door_t *door = TRP_CONTAINER_OF(poll, trp_datagram_door_t, poll);
    if ((events & EPOLLOUT) != 0) {
        door->is_full = false;
        trp_datagram_flush(door);
    }
    if ((events & ~(uint32_t)EPOLLOUT) != 0 && !door->is_resting) {
        trp_datagram_read(door);
    }
    trp_datagram_door_watch(door);
    trp_datagram_door_report(door);
}

/* ---- counters -------------------------------------------------------------------------------- */

static void door_add(_Atomic uint64_t *counter, uint64_t count)
{
    if (count > 0) {
        atomic_fetch_add_explicit(counter, count, memory_order_relaxed);
    }
}

void trp_datagram_door_report(trp_datagram_door_t *door)
{
    const trp_datagram_plan_t *plan = &door->plan;
    const trp_datagram_tally_t *tally = &door->tally;
    door_add(&plan->source->refused, tally->refused);
    door_add(&plan->source->refused_full, tally->refused_full);
    door_add(plan->refused_address, tally->refused_address);
    door_add(plan->refused_rate, tally->refused_rate);
    door_add(plan->errors, tally->errors);
    door_add(&plan->drops->busy, tally->drops.busy);
    door_add(&plan->drops->bad, tally->drops.bad);
    door_add(&plan->drops->truncated, tally->drops.truncated);
    door_add(&plan->drops->overrun, tally->drops.overrun);
    door_add(&plan->drops->hasty, tally->drops.hasty);
    door_add(&plan->drops->unsent, tally->drops.unsent);
    door_add(&plan->drops->unconfirmed, tally->drops.unconfirmed);
    door->tally = (trp_datagram_tally_t){.refused = 0};
}

void trp_datagram_door_note(trp_datagram_door_t *door, int error)
{
    door->tally.errors++;
    if (error == ECONNREFUSED && door->plan.refused != NULL) {
        door->plan.refused(door);
    }
}

/* ---- silence --------------------------------------------------------------------------------- */

/* When the peer's silence has lasted too long, if it is the oldest; TRP_CLOCK_NEVER. */
static uint64_t door_idle_due(const trp_datagram_door_t *door, const trp_datagram_peer_t *peer)
{
    return trp_clock_add(trp_clock_add(peer->session.peer.seen, door->slack_ns), door->idle_ns);
}

void trp_datagram_door_arm(trp_datagram_door_t *door)
{
    trp_node_link_t *oldest = trp_list_first(&door->open);
    if (oldest != NULL && door->idle_ns != TRP_CLOCK_NEVER &&
        !trp_wheel_is_armed(&door->idle.timer)) {
        trp_alarm_set(
            door->front->d, &door->idle,
            door_idle_due(door, TRP_CONTAINER_OF(oldest, trp_datagram_peer_t, session.link)));
    }
}

/* The oldest ones, some at a time: a flood of addresses must not hold the others up when it ends. */
static void door_on_idle(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_datagram_door_t *door = TRP_CONTAINER_OF(alarm, trp_datagram_door_t, idle);
    for (uint32_t i = 0; i < TRP_GATEWAY_IDLE_LEN; i++) {
        trp_node_link_t *oldest = trp_list_first(&door->open);
        if (oldest == NULL) {
            return;
        }
        trp_datagram_peer_t *peer = TRP_CONTAINER_OF(oldest, trp_datagram_peer_t, session.link);
        if (door_idle_due(door, peer) > d->now) {
            break;
        }
        trp_datagram_peer_close(peer);
        trp_gateway_session_end(&peer->session, TROUPE_SESSION_IDLE);
    }
    trp_datagram_door_arm(door);
}

/* ---- draining -------------------------------------------------------------------------------- */

static bool door_has_unread(const trp_datagram_door_t *door)
{
    struct pollfd poll_fd = {door->poll.fd, POLLIN, 0};
    return poll(&poll_fd, 1, 0) > 0;
}

/* What had come is handled, unless it never ends; then the sessions leave. What comes from now on is of
 * nobody. */
static void door_on_closing(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_datagram_door_t *door = TRP_CONTAINER_OF(alarm, trp_datagram_door_t, idle);
    if (d->now < door->closing_ns && door_has_unread(door)) {
        trp_alarm_set(d, &door->idle, d->now + trp_clock_from_ms(TRP_GATEWAY_LOOK_MS));
        return;
    }
    TRP_LIST_FOREACH_SAFE (at, &door->open) {
        trp_datagram_peer_close(TRP_CONTAINER_OF(at, trp_datagram_peer_t, session.link));
    }
    bool must_look = false;
    TRP_LIST_FOREACH (at, &door->leaving) {
        must_look |= trp_drain_look(TRP_CONTAINER_OF(at, trp_gateway_session_t, link));
    }
    if (must_look) {
        trp_alarm_set(d, &door->idle, d->now + trp_clock_from_ms(TRP_GATEWAY_LOOK_MS));
    }
}

static void door_close_entrance(trp_entrance_t *entrance)
{
    trp_datagram_door_t *door = TRP_CONTAINER_OF(entrance, trp_datagram_door_t, entrance);
    trp_dispatcher_t *d = door->front->d;
    if (door->closing_ns == 0) {
        door->closing_ns = d->now + trp_clock_from_ms(TRP_GATEWAY_CLOSING_MS);
        door->idle.fn = door_on_closing;
        trp_alarm_set(d, &door->idle, d->now);
    }
}

static void door_visit(trp_entrance_t *entrance, trp_session_fn fn, void *context)
{
    trp_datagram_door_t *door = TRP_CONTAINER_OF(entrance, trp_datagram_door_t, entrance);
    TRP_LIST_FOREACH_SAFE (at, &door->open) {
        fn(TRP_CONTAINER_OF(at, trp_gateway_session_t, link), context);
    }
    TRP_LIST_FOREACH_SAFE (at, &door->leaving) {
        fn(TRP_CONTAINER_OF(at, trp_gateway_session_t, link), context);
    }
}

/* ---- life -------------------------------------------------------------------------------------- */

static void door_prepare(trp_datagram_door_t *door, troupe_actor_t *self,
                         const trp_datagram_plan_t *plan)
{
    door->poll = (trp_poll_t){door_on_event, plan->fd};
    door->id = troupe_self(self).id;
    door->front = trp_front_of(self->dispatcher);
    door->plan = *plan;
    door->can_cut = trp_datagram_socket_can_cut(plan->fd);
    door->outbox.send = trp_datagram_flush_late;
    door->rest.fn = door_on_rest;
    door->idle.fn = door_on_idle;
    door->idle_ns = plan->source->rules.patience.idle_ns;
    door->slack_ns = plan->is_exact ? 0 : door->idle_ns / TRP_GATEWAY_IDLE_SLACK;
    trp_list_init(&door->open);
    trp_list_init(&door->leaving);
    trp_list_init(&door->aside);
    trp_list_init(&door->unconfirmed);
}

troupe_err_t trp_datagram_door_open(trp_datagram_door_t *door, troupe_actor_t *self,
                                    const trp_datagram_plan_t *plan)
{
    troupe_err_t err = trp_random_system(&door->seed, sizeof(door->seed));
    if (err != TROUPE_OK) {
        (void)close(plan->fd);
        return err;
    }
    door_prepare(door, self, plan);
    (void)trp_source_ref(plan->source);
    door->entrance =
        (trp_entrance_t){.source = plan->source, .close = door_close_entrance, .visit = door_visit};
    trp_list_push_back(&door->front->entrances, &door->entrance.link);
    trp_datagram_door_watch(door);
    return TROUPE_OK;
}

void trp_datagram_door_shut(trp_datagram_door_t *door)
{
    trp_dispatcher_t *d = door->front->d;
    trp_datagram_flush(door);
    while (door->queue.run_first != NULL) {
        trp_datagram_consume(door, door->queue.run_first->len, false);
    }
    TRP_LIST_FOREACH_SAFE (at, &door->open) {
        trp_datagram_peer_leave(TRP_CONTAINER_OF(at, trp_datagram_peer_t, session.link));
    }
    TRP_LIST_FOREACH_SAFE (at, &door->leaving) {
        trp_datagram_peer_leave(TRP_CONTAINER_OF(at, trp_datagram_peer_t, session.link));
    }
    door->is_full = false;
    trp_datagram_lag(door); /* It has nothing, and goes. */
    trp_datagram_door_report(door);
    trp_peer_table_fini(&door->peers);
    trp_list_remove(&door->entrance.link);
    if (door->events != 0) {
        trp_dispatcher_poll_remove(d, &door->poll);
    }
    if (trp_list_is_linked(&door->outbox.link)) {
        trp_list_remove(&door->outbox.link);
    }
    trp_alarm_cancel(d, &door->rest);
    trp_alarm_cancel(d, &door->idle);
    (void)close(door->poll.fd);
    trp_source_unref(door->plan.source);
}
