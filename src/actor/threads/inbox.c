/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Inboxes: an actor that hands what it gets to a queue that plain threads read. The queue has a mutex,
 * and an eventfd that is readable while it is not empty. */

#include "actor/threads/inbox.h"

#include <poll.h>
#include <sched.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "actor/delivery/deliver.h"
#include "actor/lifecycle/spawn.h"
#include "actor/threads/external_send.h"
#include "base/clock.h"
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

troupe_letter_t *trp_letter_take(trp_dispatcher_t *d, const troupe_message_t *view)
{
    troupe_letter_t *letter = trp_alloc(sizeof(*letter));
    if (letter == NULL) {
        return NULL;
    }
    *letter = (troupe_letter_t){NULL, *view, d->message, trp_runtime_ref(d->channel_set.runtime)};
    d->fate = TRP_FATE_KEPT;
    return letter;
}

void trp_letter_refuse(trp_dispatcher_t *d, troupe_letter_t *letter, troupe_ref_t receiver,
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
    (void)self;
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
    troupe_letter_t *letter = trp_letter_take(d, message);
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
        trp_letter_refuse(d, letter, troupe_self(self), message, TROUPE_DROP_MAILBOX_FULL);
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

trp_runtime_t *trp_inbox_runtime(const troupe_inbox_t *inbox)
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
