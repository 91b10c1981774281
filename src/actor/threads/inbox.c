/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Inboxes: an actor that hands what it gets to a queue that plain threads read. The queue has a mutex,
 * and an eventfd that is readable while it is not empty. */

#include <poll.h>
#include <sched.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <troupe/events.h>
#include <troupe/inbox.h>

#include "actor/behavior/ask_reply.h"
#include "actor/delivery/deliver.h"
#include "actor/delivery/send.h"
#include "actor/scheduler/dispatcher.h"
#include "actor/threads/external_send.h"
#include "base/assert.h"
#include "base/clock.h"
#include "base/latch.h"
#include "base/memory.h"

#define QUEUE_LEN_MAX_DEFAULT 65536u

struct troupe_letter {
    troupe_letter_t *next;
    troupe_message_t view;
    trp_message_t *message; /* Holds the body. */
    trp_runtime_t *runtime; /* Whose memory that is: a reference. */
};

struct troupe_inbox {
    trp_runtime_t *runtime;
    troupe_ref_t ref;
    uint32_t len_max;
    size_t size_max;
    int fd;
    pthread_mutex_t mutex;
    pthread_cond_t stopped; /* The actor is gone. */
    troupe_letter_t *first;
    troupe_letter_t *last;
    uint32_t len;
    size_t size; /* Of the bodies in the queue; of objects what they weigh. */
    bool is_stopped;
};

typedef struct inbox_state {
    troupe_inbox_t *inbox;
} inbox_state_t;

/* ---- letters --------------------------------------------------------------------------------- */

/* Takes over the message that is being handled, which counts as taken. NULL without memory. Owner dispatcher. */
static troupe_letter_t *letter_take(trp_dispatcher_t *d, const troupe_message_t *view)
{
    troupe_letter_t *letter = trp_alloc(sizeof(*letter));
    if (letter == NULL) {
        return NULL;
    }
    *letter = (troupe_letter_t){NULL, *view, d->message, trp_runtime_ref(d->channel_set.runtime)};
    d->fate = TRP_FATE_KEPT;
    return letter;
}

/* In the same callback: it is dropped after all. `letter` may be NULL. */
static void letter_refuse(trp_dispatcher_t *d, troupe_letter_t *letter, troupe_ref_t receiver,
                          const troupe_message_t *view, troupe_drop_t reason)
{
    if (letter != NULL) { /* There was memory for it. */
        trp_runtime_unref(letter->runtime);
        trp_free(letter);
    }
    d->fate = TRP_FATE_FREE;
    d->user.taken--;
    trp_dispatcher_drop(d, reason, receiver, view->sender, view->type.id, NULL);
}

const troupe_message_t *troupe_letter_message(const troupe_letter_t *letter)
{
    return &letter->view;
}

void troupe_letter_free(troupe_letter_t **letter_p)
{
    troupe_letter_t *letter = letter_p == NULL ? NULL : *letter_p;
    if (letter == NULL) {
        return;
    }
    if ((letter->message->flags & TRP_MESSAGE_SHARED) != 0) {
        trp_message_drop_body(letter->message);
    }
    trp_depot_put(&letter->runtime->depot, letter->message->shape & 15u, letter->message);
    trp_runtime_unref(letter->runtime);
    trp_free(letter);
    *letter_p = NULL;
}

/* ---- the actor ------------------------------------------------------------------------------- */

static troupe_err_t inbox_init(troupe_actor_t *self, void *state, const void *args)
{
    self->flags |= TRP_CELL_UNPAUSABLE;
    memcpy(&((inbox_state_t *)state)->inbox, args, sizeof(troupe_inbox_t *));
    return TROUPE_OK;
}

/* With the mutex held. */
static void inbox_push(troupe_inbox_t *inbox, troupe_letter_t *letter)
{
    uint64_t one = 1;
    if (inbox->first == NULL) {
        inbox->first = letter;
        ssize_t written = write(inbox->fd, &one, sizeof(one));
        (void)written;
    } else {
        inbox->last->next = letter;
    }
    inbox->last = letter;
    inbox->len++;
    inbox->size += letter->message->size;
}

static troupe_err_t inbox_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    troupe_inbox_t *inbox = ((inbox_state_t *)state)->inbox;
    trp_dispatcher_t *d = self->dispatcher;
    troupe_letter_t *letter = letter_take(d, message);
    bool is_full = letter == NULL;
    if (!is_full) {
        pthread_mutex_lock(&inbox->mutex);
        is_full = inbox->len >= inbox->len_max || inbox->size >= inbox->size_max;
        if (!is_full) {
            inbox_push(inbox, letter);
        }
        pthread_mutex_unlock(&inbox->mutex);
    }
    if (is_full) {
        letter_refuse(d, letter, troupe_self(self), message, TROUPE_DROP_MAILBOX_FULL);
    }
    return TROUPE_OK;
}

static void inbox_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)reason;
    troupe_inbox_t *inbox = ((inbox_state_t *)state)->inbox;
    uint64_t one = 1;
    pthread_mutex_lock(&inbox->mutex);
    inbox->is_stopped = true;
    ssize_t written = write(inbox->fd, &one, sizeof(one)); /* Whoever polls is to look. */
    (void)written;
    pthread_cond_broadcast(&inbox->stopped);
    pthread_mutex_unlock(&inbox->mutex);
}

static const troupe_behavior_t inbox_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "troupe.inbox",
    .state_size = sizeof(inbox_state_t),
    .init = inbox_init,
    .receive = inbox_receive,
    .stop = inbox_stop,
};

/* ---- opening and closing --------------------------------------------------------------------- */

static void inbox_free(troupe_inbox_t *inbox)
{
    while (inbox->first != NULL) {
        troupe_letter_t *letter = inbox->first;
        inbox->first = letter->next;
        troupe_letter_free(&letter);
    }
    (void)close(inbox->fd);
    (void)pthread_cond_destroy(&inbox->stopped);
    (void)pthread_mutex_destroy(&inbox->mutex);
    trp_free(inbox);
}

static troupe_inbox_t *inbox_new(trp_runtime_t *runtime, const troupe_inbox_options_t *options)
{
    troupe_inbox_t *inbox = trp_calloc(1, sizeof(*inbox));
    if (inbox == NULL) {
        return NULL;
    }
    inbox->fd = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
    if (inbox->fd < 0) {
        trp_free(inbox);
        return NULL;
    }
    inbox->runtime = runtime;
    inbox->len_max = options->queue_len_max == 0 ? QUEUE_LEN_MAX_DEFAULT : options->queue_len_max;
    inbox->size_max = options->queue_size_max == 0 ? TRP_MAILBOX_SIZE_MAX : options->queue_size_max;
    (void)pthread_mutex_init(&inbox->mutex, NULL);
    (void)pthread_cond_init(&inbox->stopped, NULL);
    return inbox;
}

troupe_err_t troupe_inbox_open(troupe_node_t *node, const troupe_inbox_options_t *options,
                               troupe_inbox_t **ret_inbox)
{
    static const troupe_inbox_options_t defaults = TROUPE_INBOX_OPTIONS_INIT;
    options = options == NULL ? &defaults : options;
    if (node == NULL || ret_inbox == NULL || options->size != sizeof(*options)) {
        return TROUPE_EINVAL;
    }
    trp_runtime_t *runtime = trp_node_runtime(node);
    troupe_inbox_t *inbox = inbox_new(runtime, options);
    if (inbox == NULL) {
        return TROUPE_ENOMEM;
    }
    troupe_spawn_options_t spawn = TROUPE_SPAWN_OPTIONS_INIT;
    spawn.name = options->name;
    spawn.args = &inbox;
    spawn.args_size = sizeof(inbox);
    troupe_err_t err =
        trp_runtime_spawn(runtime, runtime->guardian_user, &inbox_behavior, &spawn, &inbox->ref);
    if (err != TROUPE_OK) {
        inbox_free(inbox);
        return err;
    }
    *ret_inbox = inbox;
    return TROUPE_OK;
}

void troupe_inbox_close(troupe_inbox_t **inbox_p)
{
    troupe_inbox_t *inbox = inbox_p == NULL ? NULL : *inbox_p;
    if (inbox == NULL) {
        return;
    }
    *inbox_p = NULL;
    /* A kill that is not sent is an inbox that never ends. */
    while (trp_external_system(inbox->runtime, inbox->ref, TRP_SYSTEM_KILL) == TROUPE_ENOMEM) {
        (void)sched_yield();
    }
    pthread_mutex_lock(&inbox->mutex);
    while (!inbox->is_stopped) {
        (void)pthread_cond_wait(&inbox->stopped, &inbox->mutex);
    }
    pthread_mutex_unlock(&inbox->mutex);
    inbox_free(inbox);
}

troupe_ref_t troupe_inbox_ref(const troupe_inbox_t *inbox)
{
    return inbox->ref;
}

/* Any thread. */
static trp_runtime_t *inbox_runtime(const troupe_inbox_t *inbox)
{
    return inbox->runtime;
}

int troupe_inbox_fd(const troupe_inbox_t *inbox)
{
    return inbox->fd;
}

/* ---- receiving ------------------------------------------------------------------------------- */

/* The descriptor stays readable once the actor has stopped, so that nobody waits for ever. */
static troupe_letter_t *inbox_pop(troupe_inbox_t *inbox, bool *ret_is_stopped)
{
    pthread_mutex_lock(&inbox->mutex);
    troupe_letter_t *letter = inbox->first;
    if (letter != NULL) {
        inbox->first = letter->next;
        inbox->len--;
        inbox->size -= letter->message->size;
        if (inbox->first == NULL && !inbox->is_stopped) {
            uint64_t count = 0;
            ssize_t got = read(inbox->fd, &count, sizeof(count));
            (void)got;
        }
    }
    *ret_is_stopped = inbox->is_stopped;
    pthread_mutex_unlock(&inbox->mutex);
    return letter;
}

static void inbox_wait(const troupe_inbox_t *inbox, uint64_t deadline_ns)
{
    uint64_t now = trp_clock_now();
    struct pollfd poll_fd = {.fd = inbox->fd, .events = POLLIN};
    if (now < deadline_ns) {
        uint64_t wait_ms = (deadline_ns - now + TRP_NS_PER_MS - 1) / TRP_NS_PER_MS;
        (void)poll(&poll_fd, 1, wait_ms > INT32_MAX ? INT32_MAX : (int)wait_ms);
    }
}

troupe_err_t troupe_inbox_receive(troupe_inbox_t *inbox, uint32_t timeout_ms,
                                  troupe_letter_t **ret_letter)
{
    if (inbox == NULL || ret_letter == NULL) {
        return TROUPE_EINVAL;
    }
    uint64_t deadline = trp_clock_now() + timeout_ms * TRP_NS_PER_MS;
    for (;;) {
        bool is_stopped = false;
        troupe_letter_t *letter = inbox_pop(inbox, &is_stopped);
        if (letter != NULL) {
            letter->next = NULL;
            *ret_letter = letter;
            return TROUPE_OK;
        }
        if (is_stopped) {
            return TROUPE_ESTOPPED;
        }
        if (trp_clock_now() >= deadline) {
            return timeout_ms == 0 ? TROUPE_EAGAIN : TROUPE_ETIMEOUT;
        }
        inbox_wait(inbox, deadline);
    }
}

/* ---- telling --------------------------------------------------------------------------------- */

troupe_err_t troupe_inbox_tell(troupe_inbox_t *inbox, troupe_ref_t to, troupe_type_t type,
                               const void *body, size_t size, uint32_t timeout_ms)
{
    uint64_t deadline = timeout_ms == 0 ? 0 : trp_clock_now() + timeout_ms * TRP_NS_PER_MS;
    if (inbox == NULL) {
        return TROUPE_EINVAL;
    }
    trp_external_letter_t letter = {to, inbox->ref, type, body, size, deadline};
    return trp_external_send(inbox->runtime, &letter);
}

/* ---- asks ------------------------------------------------------------------------------------ */

/* Plain threads ask through their inbox: its actor asks for them, on its dispatcher.
 *
 *     thread --task--> inbox's dispatcher --question--> whoever is asked
 *        sleeps until its own deadline <--latch-- answer, failure, end of the actor
 *
 * The thread does not rely on the dispatcher's timers: an actor may hold that one for longer than it wants to wait. So
 * the question may be open still when nobody waits any more, and what both know of it belongs to both. */

typedef struct inbox_ask {
    _Atomic uint32_t refs;   /* The thread's, and one of its task or its actor's ask. */
    _Atomic bool is_settled; /* By the answer or by the thread's deadline, whichever was first. */
    trp_latch_t latch;       /* The fields below are set. */
    troupe_err_t err;
    troupe_letter_t *reply;
    /* The question. */
    uint64_t inbox_id;
    troupe_ref_t to;
    trp_body_t *body;
    uint64_t deadline_ns;
} inbox_ask_t;

static void ask_unref(inbox_ask_t *ask)
{
    /* Acquire and release: whoever is last sees what the other did with it. */
    if (atomic_fetch_sub_explicit(&ask->refs, 1, memory_order_acq_rel) == 1) {
        trp_body_unref(ask->body);
        trp_free(ask);
    }
}

/* ---- on the inbox's dispatcher --------------------------------------------------------------- */

/* Gives the thread its answer, and the dispatcher's reference away. False: it does not wait any more. */
static bool ask_settle(inbox_ask_t *ask, troupe_err_t err, troupe_letter_t *reply)
{
    bool is_first = !atomic_exchange(&ask->is_settled, true);
    if (is_first) {
        ask->err = err;
        ask->reply = reply;
        if (trp_latch_set(&ask->latch)) {
            trp_latch_wake(&ask->latch);
        }
    }
    ask_unref(ask);
    return is_first;
}

static troupe_err_t ask_replied(troupe_actor_t *self, void *state, const troupe_reply_t *reply,
                                void *context)
{
    (void)state;
    if (reply->error != TROUPE_OK) {
        (void)ask_settle(context, reply->error, NULL);
        return TROUPE_OK;
    }
    trp_dispatcher_t *d = self->dispatcher;
    troupe_letter_t *letter = letter_take(d, &reply->message);
    if (!ask_settle(context, letter == NULL ? TROUPE_ENOMEM : TROUPE_OK, letter)) {
        letter_refuse(d, letter, troupe_self(self), &reply->message, TROUPE_DROP_LATE_REPLY);
    }
    return TROUPE_OK;
}

/* The inbox's actor has stopped. */
static void ask_abandoned(trp_dispatcher_t *d, void *context)
{
    (void)d;
    (void)ask_settle(context, TROUPE_ESTOPPED, NULL);
}

/* A question whose time is over is not sent. */
static troupe_err_t ask_send(trp_dispatcher_t *d, inbox_ask_t *ask)
{
    troupe_actor_t *cell = trp_cell_find(d, ask->inbox_id);
    if (cell == NULL) {
        return TROUPE_ESTOPPED;
    }
    uint64_t now = trp_dispatcher_now(d);
    if (now >= ask->deadline_ns || atomic_load(&ask->is_settled)) {
        return TROUPE_ETIMEOUT;
    }
    /* Its clock is that of the round, which may have begun before the thread's. */
    uint64_t left_ms = (ask->deadline_ns - now + TRP_NS_PER_MS - 1) / TRP_NS_PER_MS;
    left_ms = left_ms < TROUPE_ASK_TIMEOUT_MAX_MS ? left_ms : TROUPE_ASK_TIMEOUT_MAX_MS;
    troupe_type_t type = {ask->body->type};
    trp_letter_spec_t question = {ask->to, 0, type, ask->body->data, ask->body->size};
    troupe_err_t err = trp_ask(cell, &question, (uint32_t)left_ms, ask_replied, ask);
    if (err == TROUPE_OK) {
        (void)trp_ask_on_abandon(cell, ask_abandoned);
    }
    return err;
}

static void ask_task(trp_dispatcher_t *d, void *payload, size_t size)
{
    inbox_ask_t *ask = NULL;
    TRP_ASSERT(size == sizeof(ask));
    memcpy(&ask, payload, sizeof(ask));
    troupe_err_t err = ask_send(d, ask);
    if (err != TROUPE_OK) {
        (void)ask_settle(ask, err, NULL);
    }
}

/* The node ends. */
static void ask_abandon(trp_dispatcher_t *d, void *payload, size_t size)
{
    inbox_ask_t *ask = NULL;
    TRP_ASSERT(size == sizeof(ask));
    memcpy(&ask, payload, sizeof(ask));
    ask_abandoned(d, ask);
}

/* ---- the thread ------------------------------------------------------------------------------ */

static troupe_err_t ask_new(trp_runtime_t *runtime, troupe_type_t type, const void *body,
                            size_t size, inbox_ask_t **ret_ask)
{
    if (!trp_types_fits(&runtime->types, type, size)) {
        return trp_types_check(&runtime->types, type, size);
    }
    inbox_ask_t *ask = trp_calloc(1, sizeof(*ask));
    if (ask == NULL) {
        return TROUPE_ENOMEM;
    }
    ask->body = trp_body_new(&runtime->depot, size, false);
    if (ask->body == NULL) {
        trp_free(ask);
        return TROUPE_EOVERLOAD;
    }
    ask->body->type = type.id;
    if (size > 0) {
        memcpy(ask->body->data, body, size);
    }
    atomic_init(&ask->refs, 1);
    trp_latch_init(&ask->latch);
    *ret_ask = ask;
    return TROUPE_OK;
}

/* Gives the question to the inbox's dispatcher, once there is room for it. */
static troupe_err_t ask_post(trp_runtime_t *runtime, inbox_ask_t *ask)
{
    uint32_t index = trp_id_dispatcher(ask->inbox_id);
    troupe_err_t err = trp_external_wait(runtime, index, ask->to, ask->deadline_ns);
    if (err != TROUPE_OK) {
        return err == TROUPE_EFULL ? TROUPE_ETIMEOUT : err;
    }
    trp_task_t task = {ask_task, ask_abandon, &ask, sizeof(ask)};
    atomic_fetch_add_explicit(&ask->refs, 1, memory_order_relaxed);
    err = trp_runtime_post_task(runtime, index, &task);
    if (err != TROUPE_OK) {
        ask_unref(ask);
    }
    return err;
}

static troupe_err_t ask_wait(inbox_ask_t *ask, troupe_letter_t **ret_reply)
{
    if (!trp_latch_wait(&ask->latch, ask->deadline_ns)) {
        if (!atomic_exchange(&ask->is_settled, true)) {
            return TROUPE_ETIMEOUT;
        }
        (void)trp_latch_wait(&ask->latch, TRP_CLOCK_NEVER); /* The answer comes this moment. */
    }
    if (ask->err == TROUPE_OK) {
        *ret_reply = ask->reply;
    }
    return ask->err;
}

troupe_err_t troupe_inbox_ask(troupe_inbox_t *inbox, troupe_ref_t to, troupe_type_t type,
                              const void *body, size_t size, uint32_t timeout_ms,
                              troupe_letter_t **ret_reply)
{
    if (inbox == NULL || ret_reply == NULL || troupe_ref_is_none(to) ||
        (body == NULL && size > 0) || timeout_ms == 0 || timeout_ms > TROUPE_ASK_TIMEOUT_MAX_MS) {
        return TROUPE_EINVAL;
    }
    trp_runtime_t *runtime = inbox_runtime(inbox);
    if (trp_external_is_inside(runtime)) {
        return TROUPE_ETHREAD;
    }
    inbox_ask_t *ask = NULL;
    troupe_err_t err = ask_new(runtime, type, body, size, &ask);
    if (err != TROUPE_OK) {
        return err;
    }
    ask->inbox_id = troupe_inbox_ref(inbox).id;
    ask->to = to;
    ask->deadline_ns = trp_clock_now() + timeout_ms * TRP_NS_PER_MS;
    err = ask_post(runtime, ask);
    if (err == TROUPE_OK) {
        err = ask_wait(ask, ret_reply);
    }
    ask_unref(ask);
    return err;
}
