/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/listener/acceptor.h"

#include <errno.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "actor/delivery/deliver.h"
#include "base/assert.h"
#include "base/attr.h"
#include "net/gateway/limits.h"
#include "net/gateway/listener/handshake.h"
#include "net/gateway/listener/listener.h"
#include "net/gateway/shard.h"

#define ACCEPT_FILTER_NOWHERE UINT32_MAX

#define PEEK_SIZE 1024u /* Bytes of a client that are looked at. */

typedef struct acceptor {
    trp_entrance_t entrance;
    /* Of its socket; -1: another acceptor listens for this one, or it has closed. */
    trp_poll_t poll;
    trp_gateway_shard_t *shard;
    /* Reference: a dispatcher that ends without asking anybody may end the listener before. */
    trp_gateway_listener_t *listener;
    uint32_t index;
    uint32_t next; /* Acceptor that gets the next connection, when this one hands out. */
    trp_alarm_t pause;
    trp_gateway_handshake_queue_t handshakes;
    bool is_polled;
} acceptor_t;

/* A connection on its way to another acceptor. It is one of the source's already: a drain waits for it. */
typedef struct acceptor_gift {
    trp_gateway_listener_t *listener; /* Reference. */
    uint32_t index;
    bool is_counted;
    bool is_heard; /* It has been at an acceptor, and goes to the one that suits it. */
    trp_gateway_client_t client;
} acceptor_gift_t;

/* ---- on the way to another acceptor ---------------------------------------------------------------- */

static void gift_arrive(trp_dispatcher_t *d, void *payload, size_t size);

static uint32_t accept_filter_show(const trp_gateway_listener_t *listener,
                                   const trp_gateway_client_t *client, uint32_t own,
                                   uint32_t *next);

/* The node ends, or has no memory for the task. */
static void gift_abandon(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    (void)size;
    acceptor_gift_t *gift = payload;
    trp_session_origin_count(&gift->listener->source.refused);
    (void)close(gift->client.fd);
    trp_session_origin_leave(&gift->listener->source);
    trp_gateway_listener_unref(&gift->listener);
}

static void gift_send(trp_dispatcher_t *d, acceptor_gift_t *gift, uint32_t dispatcher)
{
    (void)trp_gateway_listener_ref(gift->listener);
    trp_session_origin_enter(&gift->listener->source);
    gift->is_counted = true;
    trp_task_t task = {gift_arrive, gift_abandon, gift, sizeof(*gift)};
    if (trp_dispatcher_post_task(d, dispatcher, &task) != TROUPE_OK) {
        gift_abandon(d, gift, sizeof(*gift));
    }
}

/* ---- peek ----------------------------------------------------------------------------------- */

/* Gives the connection to that acceptor, with all that the client has said still unread. */
static void peek_give(trp_gateway_session_t *session, uint32_t index, uint32_t dispatcher)
{
    trp_dispatcher_t *d = session->shard->d;
    trp_gateway_listener_t *listener =
        trp_gateway_listener_ref(trp_gateway_listener_of(session->source));
    acceptor_gift_t gift = {.listener = listener,
                            .index = index,
                            .is_heard = true,
                            .client = {.fd = session->poll.fd, .size = session->client_size}};
    memcpy(&gift.client.address, &session->client, session->client_size);
    session->is_paused = true; /* Out of this dispatcher's epoll set. */
    trp_gateway_session_watch(session);
    trp_session_origin_enter(&listener->source); /* Who drains must not find it gone in between. */
    trp_gateway_session_forget(session);
    gift_send(d, &gift, dispatcher);
    trp_session_origin_leave(&listener->source);
    trp_gateway_listener_unref(&listener);
}

/* False: that dispatcher has no acceptor, or not yet. */
static bool peek_pass_on(trp_gateway_session_t *session, uint32_t dispatcher)
{
    const trp_gateway_listener_t *listener = trp_gateway_listener_of(session->source);
    for (uint32_t i = 0; i < listener->acceptors_len; i++) {
        uint64_t id = atomic_load_explicit(&listener->acceptors[i], memory_order_acquire);
        if (id != 0 && trp_id_dispatcher(id) == dispatcher) {
            peek_give(session, i, dispatcher);
            return true;
        }
    }
    return false;
}

static void peek_on_event(trp_dispatcher_t *d, trp_poll_t *poll, uint32_t events)
{
    (void)events;
    uint8_t first[PEEK_SIZE];
    trp_gateway_session_t *session = TRP_CONTAINER_OF(poll, trp_gateway_session_t, poll);
    const trp_peek_t *peek = &trp_gateway_listener_of(session->source)->config.peek;
    ssize_t size = recv(poll->fd, first, sizeof(first), MSG_PEEK | MSG_DONTWAIT);
    if (size < 0 && (errno == EAGAIN || errno == EINTR)) {
        return;
    }
    uint32_t place = d->index;
    if (size > 0) { /* Else the session finds out what is wrong. */
        place = peek->place(peek->context, trp_view_make(first, (size_t)size), d->index);
    }
    if (place == d->index || !peek_pass_on(session, place)) {
        trp_gateway_handshake_pass(session, NULL);
    }
}

/* It may have nothing to say, or wait to be spoken to. */
static void peek_on_deadline(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    (void)d;
    trp_gateway_handshake_pass(TRP_CONTAINER_OF(alarm, trp_gateway_session_t, deadline), NULL);
}

/* The session may be gone afterwards. */
static void peek_begin(trp_gateway_session_t *session)
{
    trp_dispatcher_t *d = session->shard->d;
    session->is_handshaking = true;
    session->poll.fn = peek_on_event;
    session->deadline.fn = peek_on_deadline;
    trp_alarm_set(d, &session->deadline,
                  trp_dispatcher_now(d) + trp_clock_from_ms(TRP_GATEWAY_PEEK_MS));
    trp_gateway_handshake_wait(session);
}

/* ---- accepting ------------------------------------------------------------------------------- */

static void acceptor_poll(trp_dispatcher_t *d, acceptor_t *acceptor)
{
    acceptor->is_polled = trp_dispatcher_poll_add(d, &acceptor->poll, EPOLLIN) == TROUPE_OK;
    if (!acceptor->is_polled) {
        trp_alarm_set(d, &acceptor->pause, d->now + trp_clock_from_ms(TRP_GATEWAY_PAUSE_MS));
    }
}

/* Without a descriptor or memory the next connection can't be taken, and epoll would tell of it again
 * and again: it waits in the kernel's queue meanwhile. */
static void acceptor_pause(trp_dispatcher_t *d, acceptor_t *acceptor, uint64_t wait_ns)
{
    trp_dispatcher_poll_remove(d, &acceptor->poll);
    acceptor->is_polled = false;
    trp_alarm_set(d, &acceptor->pause, d->now + wait_ns);
}

static void acceptor_on_pause(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    acceptor_poll(d, TRP_CONTAINER_OF(alarm, acceptor_t, pause));
}

/* Whether the client's first bytes are looked at: while there are few, and another acceptor might suit it better. */
static bool acceptor_hears(const acceptor_gift_t *gift)
{
    const trp_gateway_listener_t *listener = gift->listener;
    const trp_peek_t *peek = &listener->config.peek;
    return peek->place != NULL && !gift->is_heard && listener->acceptors_len > 1 &&
           atomic_load_explicit(&listener->source.connections, memory_order_relaxed) <=
               peek->connections_max &&
           !trp_session_origin_is_draining(&listener->source);
}

/* The descriptor is the session's on success only. */
static troupe_err_t acceptor_open(trp_dispatcher_t *d, troupe_actor_t *cell,
                                  const acceptor_gift_t *gift)
{
    acceptor_t *acceptor = (void *)cell->state;
    trp_gateway_session_t *session = NULL;
    troupe_err_t err = trp_gateway_session_open(trp_gateway_shard_of(d), &gift->listener->source,
                                                &gift->client, &session);
    if (err != TROUPE_OK) {
        trp_session_origin_note_refusal(&gift->listener->source, err);
        trp_address_limit_leave(&gift->listener->address_limit,
                                (const void *)&gift->client.address);
        return err;
    }
    session->is_counted = true;
    if (acceptor_hears(gift)) {
        peek_begin(session);
        return TROUPE_OK;
    }
    err = trp_session_origin_greets(&gift->listener->source)
              ? trp_gateway_handshake_begin(session, &acceptor->handshakes)
              : trp_gateway_session_start(session, cell, NULL);
    if (err != TROUPE_OK) {
        trp_session_origin_note_refusal(&gift->listener->source, err);
        trp_gateway_session_forget(session);
    }
    return err;
}

/* Whether there is room for one more, and one more from there. A client who comes from another acceptor when the
 * handshakes have ended here, for a drain, is as late as those were. */
static bool acceptor_admits(const acceptor_gift_t *gift)
{
    trp_gateway_listener_t *listener = gift->listener;
    if (trp_session_origin_greets(&listener->source) &&
        trp_session_origin_is_draining(&listener->source)) {
        return false;
    }
    if (!trp_session_origin_has_room(&listener->source, listener->config.connections_max,
                                     gift->is_counted)) {
        trp_session_origin_count(&listener->source.refused_full);
        return false;
    }
    if (!trp_address_limit_enter(&listener->address_limit, (const void *)&gift->client.address)) {
        trp_session_origin_count(&listener->refused_address);
        return false;
    }
    return true;
}

/* Takes the descriptor over. */
static void acceptor_let_in(trp_dispatcher_t *d, const acceptor_gift_t *gift)
{
    trp_gateway_listener_t *listener = gift->listener;
    uint64_t id = atomic_load_explicit(&listener->acceptors[gift->index], memory_order_relaxed);
    troupe_actor_t *acceptor = trp_cell_find(d, id);
    if (acceptor != NULL && acceptor_admits(gift) &&
        acceptor_open(d, acceptor, gift) == TROUPE_OK) {
        atomic_fetch_add_explicit(&listener->accepted, gift->is_heard ? 0 : 1,
                                  memory_order_relaxed);
        return;
    }
    atomic_fetch_add_explicit(&listener->source.refused, 1, memory_order_relaxed);
    (void)close(gift->client.fd);
}

static void gift_arrive(trp_dispatcher_t *d, void *payload, size_t size)
{
    acceptor_gift_t *gift = payload;
    TRP_ASSERT(size == sizeof(*gift));
    acceptor_let_in(d, gift);
    trp_session_origin_leave(&gift->listener->source);
    trp_gateway_listener_unref(&gift->listener);
}

/* To the acceptor that it was shown to, if that is there already. */
static void acceptor_hand_over(trp_dispatcher_t *d, const acceptor_t *acceptor,
                               acceptor_gift_t *gift)
{
    uint64_t id =
        atomic_load_explicit(&acceptor->listener->acceptors[gift->index], memory_order_acquire);
    if (id == 0 || trp_id_dispatcher(id) == d->index) {
        gift->index = id == 0 ? acceptor->index : gift->index;
        acceptor_let_in(d, gift);
        return;
    }
    gift_send(d, gift, trp_id_dispatcher(id));
}

static void acceptor_take(trp_dispatcher_t *d, acceptor_t *acceptor, acceptor_gift_t *gift)
{
    gift->listener = acceptor->listener;
    gift->index =
        accept_filter_show(acceptor->listener, &gift->client, acceptor->index, &acceptor->next);
    if (gift->index == ACCEPT_FILTER_NOWHERE) {
        atomic_fetch_add_explicit(&acceptor->listener->source.refused, 1, memory_order_relaxed);
        (void)close(gift->client.fd);
    } else if (gift->index == acceptor->index) {
        acceptor_let_in(d, gift);
    } else {
        acceptor_hand_over(d, acceptor, gift);
    }
}

/* Errors of a connection that broke before it was taken say nothing of the next one. */
static bool acceptor_can_go_on(int error)
{
    return error == ECONNABORTED || error == EINTR || error == EPROTO || error == EPERM;
}

/* The next connection. 0: there may be another one behind it; else an errno, EAGAIN if there was none. */
static int acceptor_accept(trp_dispatcher_t *d, acceptor_t *acceptor)
{
    acceptor_gift_t gift = {.client.size = sizeof(gift.client.address)};
    gift.client.fd = accept4(acceptor->poll.fd, (struct sockaddr *)&gift.client.address,
                             &gift.client.size, SOCK_CLOEXEC | SOCK_NONBLOCK);
    if (gift.client.fd < 0) {
        return acceptor_can_go_on(errno) ? 0 : errno;
    }
    acceptor_take(d, acceptor, &gift);
    return 0;
}

static void acceptor_on_event(trp_dispatcher_t *d, trp_poll_t *poll, uint32_t events)
{
    (void)events;
    acceptor_t *acceptor = TRP_CONTAINER_OF(poll, acceptor_t, poll);
    trp_shared_rate_t *accepts = &acceptor->listener->accepts;
    for (uint32_t i = 0; i < TRP_GATEWAY_ACCEPTS_MAX; i++) {
        if (!trp_shared_rate_take(accepts, d->now)) {
            acceptor_pause(d, acceptor, trp_shared_rate_wait(accepts, d->now));
            return;
        }
        int error = acceptor_accept(d, acceptor);
        if (error != 0) {
            trp_shared_rate_return(accepts);
        }
        if (error != 0 && error != EAGAIN) {
            acceptor_pause(d, acceptor, trp_clock_from_ms(TRP_GATEWAY_PAUSE_MS));
        }
        if (error != 0) {
            return;
        }
    }
}

static void acceptor_stop_listening(trp_dispatcher_t *d, acceptor_t *acceptor)
{
    if (acceptor->is_polled) {
        trp_dispatcher_poll_remove(d, &acceptor->poll);
        acceptor->is_polled = false;
    }
    trp_alarm_cancel(d, &acceptor->pause);
    trp_gateway_listener_close_socket(acceptor->listener, acceptor->poll.fd);
    acceptor->poll.fd = -1;
}

/* Who has connected before is let in, as its kernel has told it that it was; the next is refused by ours. So
 * all that ours may hold are taken at once, however many may come in a second: there is no later. */
static void acceptor_close(trp_entrance_t *entrance)
{
    acceptor_t *acceptor = TRP_CONTAINER_OF(entrance, acceptor_t, entrance);
    trp_dispatcher_t *d = acceptor->shard->d;
    if (acceptor->poll.fd < 0) {
        return;
    }
    const trp_gateway_listener_config_t *config = &acceptor->listener->config;
    for (uint32_t i = 0;
         !trp_session_origin_greets(&acceptor->listener->source) && i <= config->backlog; i++) {
        if (acceptor_accept(d, acceptor) != 0) {
            break;
        }
    }
    acceptor_stop_listening(d, acceptor);
}

/* ---- the actor ------------------------------------------------------------------------------- */

static troupe_err_t acceptor_init(troupe_actor_t *self, void *state, const void *args)
{
    acceptor_t *acceptor = state;
    const trp_acceptor_args_t *wish = args;
    trp_gateway_listener_t *listener = trp_gateway_find(wish->gateway, wish->listener);
    if (listener == NULL) {
        return TROUPE_ESTOPPED;
    }
    bool listens = wish->index < listener->sockets_len;
    int fd = listens ? trp_gateway_listener_take_socket(listener, wish->index) : -1;
    acceptor->poll = (trp_poll_t){acceptor_on_event, fd};
    acceptor->shard = trp_gateway_shard_of(self->dispatcher);
    acceptor->listener = listener;
    acceptor->index = wish->index;
    acceptor->entrance = (trp_entrance_t){.source = &listener->source, .close = acceptor_close};
    trp_list_push_back(&acceptor->shard->entrances, &acceptor->entrance.link);
    acceptor->pause.fn = acceptor_on_pause;
    trp_gateway_handshake_queue_init(&acceptor->handshakes, self->dispatcher,
                                     &listener->handshakes);
    if (fd >= 0) {
        acceptor_poll(self->dispatcher, acceptor);
    }
    trp_acceptor_announce(listener, wish->index, troupe_self(self).id, &acceptor->entrance);
    return TROUPE_OK;
}

static troupe_err_t acceptor_receive(troupe_actor_t *self, void *state,
                                     const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static void acceptor_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)reason;
    acceptor_t *acceptor = state;
    acceptor_stop_listening(self->dispatcher, acceptor);
    trp_list_remove(&acceptor->entrance.link);
    trp_gateway_handshakes_end(acceptor->shard, &acceptor->listener->source);
    trp_gateway_handshake_queue_fini(&acceptor->handshakes);
    trp_gateway_listener_unref(&acceptor->listener);
}

const troupe_behavior_t trp_acceptor_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "door",
    .state_size = sizeof(acceptor_t),
    .init = acceptor_init,
    .receive = acceptor_receive,
    .stop = acceptor_stop,
};

/* ---- the accept filter ----------------------------------------------------------------------- */

/* The usher: whether a client may come in, and by which acceptor. It is asked before anything is spent on the
 * client but its descriptor.
 *
 * Thread rule: the dispatcher of the acceptor that accepted. */

/* Without a socket an acceptor each, the one that has it gives the others their turn. */
static uint32_t accept_filter_show_any(const trp_gateway_listener_t *listener, uint32_t own,
                                       uint32_t *next)
{
    if (listener->sockets_len == listener->acceptors_len) {
        return own;
    }
    uint32_t index = *next;
    *next = (index + 1) % listener->acceptors_len;
    return index;
}

/* Index of the acceptor for a client that has come to the acceptor `own`, or ACCEPT_FILTER_NOWHERE. `next` is that
 * acceptor's turn, when it hands out in turn. */
static uint32_t accept_filter_show(const trp_gateway_listener_t *listener,
                                   const trp_gateway_client_t *client, uint32_t own, uint32_t *next)
{
    const trp_gateway_listener_config_t *config = &listener->config;
    uint32_t place = TROUPE_PLACE_DEFAULT;
    if (config->usher != NULL) {
        place = config->usher((const struct sockaddr *)&client->address, client->size,
                              config->usher_context);
    }
    if (place == TROUPE_PLACE_DEFAULT) {
        return accept_filter_show_any(listener, own, next);
    }
    if (place == TROUPE_PLACE_SAME) {
        return own;
    }
    return place == TROUPE_PLACE_NOWHERE ? ACCEPT_FILTER_NOWHERE
                                         : (place - TROUPE_PLACE(0)) % listener->acceptors_len;
}
