/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/door.h"

#include <errno.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "actor/delivery/deliver.h"
#include "base/assert.h"
#include "base/attr.h"
#include "net/gateway/front.h"
#include "net/gateway/greeting.h"
#include "net/gateway/limits.h"
#include "net/gateway/listener.h"
#include "net/gateway/usher.h"

#define HEARING_SIZE 1024u /* Bytes of a client that are looked at. */

typedef struct door {
    trp_entrance_t entrance;
    /* Of its socket; -1: another door listens for this one, or it has closed. */
    trp_poll_t poll;
    trp_front_t *front;
    /* Reference: a dispatcher that ends without asking anybody may end the listener before. */
    trp_gateway_listener_t *listener;
    uint32_t index;
    uint32_t next; /* Door that gets the next connection, when this one hands out. */
    trp_alarm_t pause;
    trp_greeting_queue_t greetings;
    bool is_polled;
} door_t;

/* A connection on its way to another door. It is one of the source's already: a drain waits for it. */
typedef struct door_gift {
    trp_gateway_listener_t *listener; /* Reference. */
    uint32_t index;
    bool is_counted;
    bool is_heard; /* It has been at a door, and goes to the one that suits it. */
    trp_gateway_client_t client;
} door_gift_t;

/* ---- on the way to another door ---------------------------------------------------------------- */

static void gift_arrive(trp_dispatcher_t *d, void *payload, size_t size);

/* The node ends, or has no memory for the task. */
static void gift_abandon(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    (void)size;
    door_gift_t *gift = payload;
    trp_source_count(&gift->listener->source.refused);
    (void)close(gift->client.fd);
    trp_source_leave(&gift->listener->source);
    trp_gateway_listener_unref(&gift->listener);
}

static void gift_send(trp_dispatcher_t *d, door_gift_t *gift, uint32_t dispatcher)
{
    (void)trp_gateway_listener_ref(gift->listener);
    trp_source_enter(&gift->listener->source);
    gift->is_counted = true;
    trp_task_t task = {gift_arrive, gift_abandon, gift, sizeof(*gift)};
    if (trp_dispatcher_post_task(d, dispatcher, &task) != TROUPE_OK) {
        gift_abandon(d, gift, sizeof(*gift));
    }
}

/* ---- hearing ----------------------------------------------------------------------------------- */

/* Gives the connection to that door, with all that the client has said still unread. */
static void hearing_give(trp_gateway_session_t *session, uint32_t index, uint32_t dispatcher)
{
    trp_dispatcher_t *d = session->front->d;
    trp_gateway_listener_t *listener =
        trp_gateway_listener_ref(trp_gateway_listener_of(session->source));
    door_gift_t gift = {.listener = listener,
                        .index = index,
                        .is_heard = true,
                        .client = {.fd = session->poll.fd, .size = session->client_size}};
    memcpy(&gift.client.address, &session->client, session->client_size);
    session->is_paused = true; /* Out of this dispatcher's epoll set. */
    trp_gateway_session_watch(session);
    trp_source_enter(&listener->source); /* Who drains must not find it gone in between. */
    trp_gateway_session_forget(session);
    gift_send(d, &gift, dispatcher);
    trp_source_leave(&listener->source);
    trp_gateway_listener_unref(&listener);
}

/* False: that dispatcher has no door, or not yet. */
static bool hearing_pass_on(trp_gateway_session_t *session, uint32_t dispatcher)
{
    const trp_gateway_listener_t *listener = trp_gateway_listener_of(session->source);
    for (uint32_t i = 0; i < listener->doors_len; i++) {
        uint64_t id = atomic_load_explicit(&listener->doors[i], memory_order_acquire);
        if (id != 0 && trp_id_dispatcher(id) == dispatcher) {
            hearing_give(session, i, dispatcher);
            return true;
        }
    }
    return false;
}

static void hearing_on_event(trp_dispatcher_t *d, trp_poll_t *poll, uint32_t events)
{
    (void)events;
    uint8_t first[HEARING_SIZE];
    trp_gateway_session_t *session = TRP_CONTAINER_OF(poll, trp_gateway_session_t, poll);
    const trp_hearing_t *hearing = &trp_gateway_listener_of(session->source)->config.hearing;
    ssize_t size = recv(poll->fd, first, sizeof(first), MSG_PEEK | MSG_DONTWAIT);
    if (size < 0 && (errno == EAGAIN || errno == EINTR)) {
        return;
    }
    uint32_t place = d->index;
    if (size > 0) { /* Else the session finds out what is wrong. */
        place = hearing->place(hearing->context, trp_view_make(first, (size_t)size), d->index);
    }
    if (place == d->index || !hearing_pass_on(session, place)) {
        trp_greeting_pass(session, NULL);
    }
}

/* It may have nothing to say, or wait to be spoken to. */
static void hearing_on_deadline(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    (void)d;
    trp_greeting_pass(TRP_CONTAINER_OF(alarm, trp_gateway_session_t, deadline), NULL);
}

/* The session may be gone afterwards. */
static void hearing_begin(trp_gateway_session_t *session)
{
    trp_dispatcher_t *d = session->front->d;
    session->is_greeting = true;
    session->poll.fn = hearing_on_event;
    session->deadline.fn = hearing_on_deadline;
    trp_alarm_set(d, &session->deadline,
                  trp_dispatcher_now(d) + trp_clock_from_ms(TRP_GATEWAY_HEARING_MS));
    trp_greeting_wait(session);
}

/* ---- accepting ------------------------------------------------------------------------------- */

static void door_poll(trp_dispatcher_t *d, door_t *door)
{
    door->is_polled = trp_dispatcher_poll_add(d, &door->poll, EPOLLIN) == TROUPE_OK;
    if (!door->is_polled) {
        trp_alarm_set(d, &door->pause, d->now + trp_clock_from_ms(TRP_GATEWAY_PAUSE_MS));
    }
}

/* Without a descriptor or memory the next connection can't be taken, and epoll would tell of it again
 * and again: it waits in the kernel's queue meanwhile. */
static void door_pause(trp_dispatcher_t *d, door_t *door, uint64_t wait_ns)
{
    trp_dispatcher_poll_remove(d, &door->poll);
    door->is_polled = false;
    trp_alarm_set(d, &door->pause, d->now + wait_ns);
}

static void door_on_pause(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    door_poll(d, TRP_CONTAINER_OF(alarm, door_t, pause));
}

/* Whether the client's first bytes are looked at: while there are few, and another door might suit it better. */
static bool door_hears(const door_gift_t *gift)
{
    const trp_gateway_listener_t *listener = gift->listener;
    const trp_hearing_t *hearing = &listener->config.hearing;
    return hearing->place != NULL && !gift->is_heard && listener->doors_len > 1 &&
           atomic_load_explicit(&listener->source.connections, memory_order_relaxed) <=
               hearing->connections_max &&
           !trp_source_is_draining(&listener->source);
}

/* The descriptor is the session's on success only. */
static troupe_err_t door_open(trp_dispatcher_t *d, troupe_actor_t *cell, const door_gift_t *gift)
{
    door_t *door = (void *)cell->state;
    trp_gateway_session_t *session = NULL;
    troupe_err_t err =
        trp_gateway_session_open(trp_front_of(d), &gift->listener->source, &gift->client, &session);
    if (err != TROUPE_OK) {
        trp_source_note_refusal(&gift->listener->source, err);
        trp_crowd_leave(&gift->listener->crowd, (const void *)&gift->client.address);
        return err;
    }
    session->is_counted = true;
    if (door_hears(gift)) {
        hearing_begin(session);
        return TROUPE_OK;
    }
    err = trp_source_greets(&gift->listener->source)
              ? trp_greeting_begin(session, &door->greetings)
              : trp_gateway_session_start(session, cell, NULL);
    if (err != TROUPE_OK) {
        trp_source_note_refusal(&gift->listener->source, err);
        trp_gateway_session_forget(session);
    }
    return err;
}

/* Whether there is room for one more, and one more from there. A client who comes from another door when the
 * greetings have ended here, for a drain, is as late as those were. */
static bool door_admits(const door_gift_t *gift)
{
    trp_gateway_listener_t *listener = gift->listener;
    if (trp_source_greets(&listener->source) && trp_source_is_draining(&listener->source)) {
        return false;
    }
    if (!trp_source_has_room(&listener->source, listener->config.connections_max,
                             gift->is_counted)) {
        trp_source_count(&listener->source.refused_full);
        return false;
    }
    if (!trp_crowd_enter(&listener->crowd, (const void *)&gift->client.address)) {
        trp_source_count(&listener->refused_address);
        return false;
    }
    return true;
}

/* Takes the descriptor over. */
static void door_let_in(trp_dispatcher_t *d, const door_gift_t *gift)
{
    trp_gateway_listener_t *listener = gift->listener;
    uint64_t id = atomic_load_explicit(&listener->doors[gift->index], memory_order_relaxed);
    troupe_actor_t *door = trp_cell_find(d, id);
    if (door != NULL && door_admits(gift) && door_open(d, door, gift) == TROUPE_OK) {
        atomic_fetch_add_explicit(&listener->accepted, gift->is_heard ? 0 : 1,
                                  memory_order_relaxed);
        return;
    }
    atomic_fetch_add_explicit(&listener->source.refused, 1, memory_order_relaxed);
    (void)close(gift->client.fd);
}

static void gift_arrive(trp_dispatcher_t *d, void *payload, size_t size)
{
    door_gift_t *gift = payload;
    TRP_ASSERT(size == sizeof(*gift));
    door_let_in(d, gift);
    trp_source_leave(&gift->listener->source);
    trp_gateway_listener_unref(&gift->listener);
}

/* To the door that it was shown to, if that is there already. */
static void door_hand_over(trp_dispatcher_t *d, const door_t *door, door_gift_t *gift)
{
    uint64_t id = atomic_load_explicit(&door->listener->doors[gift->index], memory_order_acquire);
    if (id == 0 || trp_id_dispatcher(id) == d->index) {
        gift->index = id == 0 ? door->index : gift->index;
        door_let_in(d, gift);
        return;
    }
    gift_send(d, gift, trp_id_dispatcher(id));
}

static void door_take(trp_dispatcher_t *d, door_t *door, door_gift_t *gift)
{
    gift->listener = door->listener;
    gift->index = trp_usher_show(door->listener, &gift->client, door->index, &door->next);
    if (gift->index == TRP_USHER_NOWHERE) {
        atomic_fetch_add_explicit(&door->listener->source.refused, 1, memory_order_relaxed);
        (void)close(gift->client.fd);
    } else if (gift->index == door->index) {
        door_let_in(d, gift);
    } else {
        door_hand_over(d, door, gift);
    }
}

/* Errors of a connection that broke before it was taken say nothing of the next one. */
static bool door_can_go_on(int error)
{
    return error == ECONNABORTED || error == EINTR || error == EPROTO || error == EPERM;
}

/* The next connection. 0: there may be another one behind it; else an errno, EAGAIN if there was none. */
static int door_accept(trp_dispatcher_t *d, door_t *door)
{
    door_gift_t gift = {.client.size = sizeof(gift.client.address)};
    gift.client.fd = accept4(door->poll.fd, (struct sockaddr *)&gift.client.address,
                             &gift.client.size, SOCK_CLOEXEC | SOCK_NONBLOCK);
    if (gift.client.fd < 0) {
        return door_can_go_on(errno) ? 0 : errno;
    }
    door_take(d, door, &gift);
    return 0;
}

static void door_on_event(trp_dispatcher_t *d, trp_poll_t *poll, uint32_t events)
{
    (void)events;
    door_t *door = TRP_CONTAINER_OF(poll, door_t, poll);
    trp_allowance_t *accepts = &door->listener->accepts;
    for (uint32_t i = 0; i < TRP_GATEWAY_ACCEPTS_MAX; i++) {
        if (!trp_allowance_take(accepts, d->now)) {
            door_pause(d, door, trp_allowance_wait(accepts, d->now));
            return;
        }
        int error = door_accept(d, door);
        if (error != 0) {
            trp_allowance_return(accepts);
        }
        if (error != 0 && error != EAGAIN) {
            door_pause(d, door, trp_clock_from_ms(TRP_GATEWAY_PAUSE_MS));
        }
        if (error != 0) {
            return;
        }
    }
}

static void door_stop_listening(trp_dispatcher_t *d, door_t *door)
{
    if (door->is_polled) {
        trp_dispatcher_poll_remove(d, &door->poll);
        door->is_polled = false;
    }
    trp_alarm_cancel(d, &door->pause);
    trp_gateway_listener_close_socket(door->listener, door->poll.fd);
    door->poll.fd = -1;
}

/* Who has connected before is let in, as its kernel has told it that it was; the next is refused by ours. So
 * all that ours may hold are taken at once, however many may come in a second: there is no later. */
static void door_close(trp_entrance_t *entrance)
{
    door_t *door = TRP_CONTAINER_OF(entrance, door_t, entrance);
    trp_dispatcher_t *d = door->front->d;
    if (door->poll.fd < 0) {
        return;
    }
    const trp_gateway_listener_config_t *config = &door->listener->config;
    for (uint32_t i = 0; !trp_source_greets(&door->listener->source) && i <= config->backlog; i++) {
        if (door_accept(d, door) != 0) {
            break;
        }
    }
    door_stop_listening(d, door);
}

/* ---- the actor ------------------------------------------------------------------------------- */

static troupe_err_t door_init(troupe_actor_t *self, void *state, const void *args)
{
    door_t *door = state;
    const trp_door_args_t *wish = args;
    trp_gateway_listener_t *listener = trp_gateway_find(wish->gateway, wish->listener);
    if (listener == NULL) {
        return TROUPE_ESTOPPED;
    }
    bool listens = wish->index < listener->sockets_len;
    int fd = listens ? trp_gateway_listener_take_socket(listener, wish->index) : -1;
    door->poll = (trp_poll_t){door_on_event, fd};
    door->front = trp_front_of(self->dispatcher);
    door->listener = listener;
    door->index = wish->index;
    door->entrance = (trp_entrance_t){.source = &listener->source, .close = door_close};
    trp_list_push_back(&door->front->entrances, &door->entrance.link);
    door->pause.fn = door_on_pause;
    trp_greeting_queue_init(&door->greetings, self->dispatcher, &listener->handshakes);
    if (fd >= 0) {
        door_poll(self->dispatcher, door);
    }
    trp_door_announce(listener, wish->index, troupe_self(self).id, &door->entrance);
    return TROUPE_OK;
}

static troupe_err_t door_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static void door_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)reason;
    door_t *door = state;
    door_stop_listening(self->dispatcher, door);
    trp_list_remove(&door->entrance.link);
    trp_greetings_end(door->front, &door->listener->source);
    trp_greeting_queue_fini(&door->greetings);
    trp_gateway_listener_unref(&door->listener);
}

const troupe_behavior_t trp_door_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "door",
    .state_size = sizeof(door_t),
    .init = door_init,
    .receive = door_receive,
    .stop = door_stop,
};
