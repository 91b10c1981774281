/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Inboxes: an actor that moves its mail, in batches, to a queue that plain threads read.
 *
 *     mailbox --actor--> queue (a mutex; an eventfd that is readable while it is not empty) --> threads
 *
 * When the queue is full, the actor holds. Its mailbox fills, and flow control pauses the senders. A thread that has
 * made room posts a task, which moves more. An inbox with bounds of its own drops instead. */

#include <poll.h>
#include <sched.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "actor/memory/cell_extra.h"
#include "actor/threads/external_send.h"
#include "actor/threads/letter.h"
#include "actor/threads/letter_queue.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/sized.h"

#define INBOX_LEN_MAX 65536u
#define INBOX_MOVE_MAX                                                                             \
    1024u /* Messages of one move, and the room for which a thread asks for one. */
/* A thread that reads slowly asks sooner, or its senders would take the inbox for stalled. */
#define INBOX_REFILL_NS (20 * TRP_NS_PER_MS)
#define INBOX_PREFETCH 12u /* Messages ahead of the one that is read. */

struct troupe_inbox {
    trp_runtime_t *runtime;
    troupe_ref_t ref;
    size_t size_max;
    bool is_dropping;
    int fd;
    pthread_mutex_t mutex;
    pthread_cond_t stopped; /* The actor is gone. */
    trp_letter_queue_t queue;
    uint32_t len_max;
    uint64_t dropped;
    uint64_t waits_since; /* Not 0: the actor waits for room, and no task is under way to it. */
    bool is_stopped;
    uint32_t spare_len;
    void *spares[TRP_LETTER_BATCH]; /* Blocks for letters. */
};

/* With the mutex held. The descriptor stays readable once the actor has stopped, so that nobody waits for ever. */
static void inbox_signal(const troupe_inbox_t *inbox, bool is_readable)
{
    uint64_t count = 1;
    if (is_readable) {
        (void)!write(inbox->fd, &count, sizeof(count));
    } else if (!inbox->is_stopped) {
        (void)!read(inbox->fd, &count, sizeof(count));
    }
}

/* ---- the actor ------------------------------------------------------------------------------- */

static troupe_inbox_t *inbox_of(const void *state)
{
    return *(troupe_inbox_t *const *)state;
}

static bool inbox_has_room(const troupe_inbox_t *inbox, uint32_t more_len, size_t more_size)
{
    return inbox->queue.len + more_len < inbox->len_max &&
           inbox->queue.size + more_size < inbox->size_max;
}

/* Whether the next message in the mailbox is one for `receive`. */
static bool inbox_has_mail(const troupe_actor_t *self)
{
    const trp_message_t *next = self->head;
    return next != NULL && (next->flags & (TRP_MESSAGE_SYSTEM | TRP_MESSAGE_TIMER)) == 0 &&
           !trp_id_is_ask(next->target);
}

/* Moves `message`, which may be NULL, and the mail behind it as far as there is room. A hold that begins walks the
 * mailbox, so the actor holds until that is empty. False: `message` was refused, and is still the caller's. */
static bool inbox_move(troupe_actor_t *self, troupe_inbox_t *inbox, trp_message_t *message)
{
    trp_dispatcher_t *d = self->dispatcher;
    trp_letter_queue_t *queue = &inbox->queue;
    pthread_mutex_lock(&inbox->mutex);
    const uint32_t before = queue->len;
    if (message != NULL && ((inbox->is_dropping && !inbox_has_room(inbox, 0, 0)) ||
                            !trp_letter_queue_reserve(queue))) {
        inbox->dropped++;
        pthread_mutex_unlock(&inbox->mutex);
        return false;
    }
    if (message != NULL) {
        trp_letter_queue_push(queue, message);
    }
    while (queue->len - before < INBOX_MOVE_MAX && inbox_has_mail(self) &&
           inbox_has_room(inbox, 0, 0) && trp_letter_queue_reserve(queue)) {
        trp_letter_queue_push(queue, trp_mailbox_pop(d, self));
        trp_balance_take(d, TRP_USER);
    }
    if (before == 0 && queue->len > 0) {
        inbox_signal(inbox, true);
    }
    inbox->dropped += self->extra->dropped;
    self->extra->dropped = 0;
    bool is_held = (self->flags & TRP_CELL_HELD) != 0;
    bool must_wait =
        !inbox->is_dropping && (!inbox_has_room(inbox, 0, 0) || (is_held && inbox_has_mail(self)));
    inbox->waits_since = must_wait ? d->now : 0;
    pthread_mutex_unlock(&inbox->mutex);
    if (must_wait && !is_held) {
        (void)!troupe_hold(self, UINT32_MAX);
    } else if (!must_wait && is_held) {
        troupe_release(self);
    }
    return true;
}

static troupe_err_t inbox_init(troupe_actor_t *self, void *state, const void *args)
{
    self->flags |= TRP_CELL_UNPAUSABLE;
    memcpy(state, args, sizeof(troupe_inbox_t *));
    return trp_extra_get(self) != NULL ? TROUPE_OK : TROUPE_ENOMEM;
}

static troupe_err_t inbox_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    troupe_inbox_t *inbox = inbox_of(state);
    trp_dispatcher_t *d = self->dispatcher;
    if (inbox_move(self, inbox, d->message)) {
        d->fate = TRP_FATE_KEPT;
    } else {
        trp_drop_taken(self, message, TROUPE_DROP_MAILBOX_FULL);
    }
    return TROUPE_OK;
}

static void inbox_refill(troupe_actor_t *self, void *context)
{
    (void)context;
    (void)inbox_move(self, inbox_of(self->state), NULL);
}

static void inbox_on_room(trp_dispatcher_t *d, void *payload, size_t size)
{
    uint64_t id = TRP_PAYLOAD(uint64_t, payload, size);
    troupe_actor_t *cell = trp_cell_find(d, id);
    if (cell != NULL && (cell->flags & TRP_CELL_STOPPING) == 0) {
        trp_activation_call(d, cell, false, inbox_refill, NULL);
    }
}

static void inbox_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)reason;
    troupe_inbox_t *inbox = inbox_of(state);
    pthread_mutex_lock(&inbox->mutex);
    inbox->is_stopped = true;
    inbox_signal(inbox, true);
    pthread_cond_broadcast(&inbox->stopped);
    pthread_mutex_unlock(&inbox->mutex);
}

static const troupe_behavior_t inbox_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "troupe.inbox",
    .state_size = sizeof(troupe_inbox_t *),
    .init = inbox_init,
    .receive = inbox_receive,
    .stop = inbox_stop,
};

/* ---- opening and closing --------------------------------------------------------------------- */

static void inbox_free(troupe_inbox_t *inbox)
{
    trp_letter_queue_fini(&inbox->queue, inbox->runtime);
    while (inbox->spare_len > 0) {
        trp_depot_put(inbox->runtime->depot, 0, inbox->spares[--inbox->spare_len]);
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
    inbox->is_dropping = options->queue_len_max != 0 || options->queue_size_max != 0;
    inbox->len_max = options->queue_len_max == 0 ? INBOX_LEN_MAX : options->queue_len_max;
    inbox->size_max = options->queue_size_max == 0 ? TRP_MAILBOX_SIZE_MAX : options->queue_size_max;
    (void)pthread_mutex_init(&inbox->mutex, NULL);
    (void)pthread_cond_init(&inbox->stopped, NULL);
    return inbox;
}

troupe_err_t troupe_inbox_open(troupe_node_t *node, const troupe_inbox_options_t *options,
                               troupe_inbox_t **ret_inbox)
{
    options = TRP_SIZED_READ_OPTIONAL(options);
    if (!trp_node_is_usable(node) || ret_inbox == NULL || options == NULL) {
        return TROUPE_EINVAL;
    }
    trp_runtime_t *runtime = trp_node_runtime(node);
    troupe_inbox_t *inbox = inbox_new(runtime, options);
    if (inbox == NULL) {
        return TROUPE_ENOMEM;
    }
    troupe_spawn_options_t spawn = TRP_SPAWN_WITH(inbox);
    spawn.name = options->name;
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
    if (trp_runtime_is_inherited(inbox->runtime)) {
        return;
    }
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
    return trp_runtime_is_inherited(inbox->runtime) ? -1 : inbox->fd;
}

uint64_t troupe_inbox_dropped(troupe_inbox_t *inbox)
{
    if (trp_runtime_is_inherited(inbox->runtime)) {
        return inbox->dropped;
    }
    pthread_mutex_lock(&inbox->mutex);
    uint64_t dropped = inbox->dropped;
    pthread_mutex_unlock(&inbox->mutex);
    return dropped;
}

void trp_inbox_shorten(troupe_inbox_t *inbox, uint32_t len_max)
{
    pthread_mutex_lock(&inbox->mutex);
    inbox->len_max = !inbox->is_dropping && len_max < inbox->len_max ? len_max : inbox->len_max;
    pthread_mutex_unlock(&inbox->mutex);
}

/* ---- receiving ------------------------------------------------------------------------------- */

/* With the mutex held: asks the actor for more, if it waits and there is enough room. False: there was no memory for
 * the task, and the next call tries again. */
static bool inbox_call_actor(troupe_inbox_t *inbox)
{
    if (TRP_LIKELY(inbox->waits_since == 0) || !inbox_has_room(inbox, 0, 0) ||
        (inbox->queue.len > 0 && !inbox_has_room(inbox, INBOX_MOVE_MAX, inbox->size_max / 8) &&
         trp_clock_coarse() < inbox->waits_since + INBOX_REFILL_NS)) {
        return true;
    }
    troupe_err_t err = trp_runtime_post(inbox->runtime, trp_id_dispatcher(inbox->ref.id),
                                        inbox_on_room, &inbox->ref.id, sizeof(inbox->ref.id));
    inbox->waits_since = err == TROUPE_ENOMEM ? inbox->waits_since : 0;
    return err != TROUPE_ENOMEM;
}

/* Returns OK with the mutex held and a message in the queue. */
static troupe_err_t inbox_await(troupe_inbox_t *inbox, uint32_t timeout_ms)
{
    uint64_t deadline = 0;
    while (!trp_runtime_is_inherited(inbox->runtime)) {
        pthread_mutex_lock(&inbox->mutex);
        if (TRP_LIKELY(inbox->queue.len > 0)) {
            return TROUPE_OK;
        }
        bool is_called = inbox_call_actor(inbox);
        bool is_stopped = inbox->is_stopped;
        pthread_mutex_unlock(&inbox->mutex);
        if (is_stopped || timeout_ms == 0) {
            return is_stopped ? TROUPE_ESTOPPED : TROUPE_EAGAIN;
        }
        uint64_t now = trp_clock_now();
        deadline = deadline == 0 ? now + timeout_ms * TRP_NS_PER_MS : deadline;
        if (now >= deadline) {
            return TROUPE_ETIMEOUT;
        }
        uint64_t wait_ms = is_called ? (deadline - now + TRP_NS_PER_MS - 1) / TRP_NS_PER_MS : 1;
        struct pollfd poll_fd = {.fd = inbox->fd, .events = POLLIN};
        (void)poll(&poll_fd, 1, wait_ms > INT32_MAX ? INT32_MAX : (int)wait_ms);
    }
    return TROUPE_EINVAL;
}

/* Messages were taken out. Releases the mutex. */
static void inbox_leave(troupe_inbox_t *inbox)
{
    if (inbox->queue.len == 0) {
        inbox_signal(inbox, false);
    }
    (void)inbox_call_actor(inbox);
    pthread_mutex_unlock(&inbox->mutex);
}

troupe_err_t troupe_inbox_receive_many(troupe_inbox_t *inbox, uint32_t timeout_ms,
                                       troupe_letter_t **ret_letters, size_t *len)
{
    if (inbox == NULL || ret_letters == NULL || len == NULL || *len == 0) {
        return TROUPE_EINVAL;
    }
    size_t len_max = *len;
    *len = 0;
    troupe_err_t err = inbox_await(inbox, timeout_ms);
    if (err != TROUPE_OK) {
        return err;
    }
    uint32_t taken = 0;
    for (; taken < len_max && inbox->queue.len > 0; taken++) {
        if (inbox->spare_len == 0) {
            uint32_t wanted =
                inbox->queue.len < TRP_LETTER_BATCH ? inbox->queue.len : TRP_LETTER_BATCH;
            inbox->spare_len = trp_depot_take_many(inbox->runtime->depot, 0, inbox->spares, wanted);
        }
        if (inbox->spare_len == 0) {
            break;
        }
        ret_letters[taken] = inbox->spares[--inbox->spare_len];
        trp_letter_init(ret_letters[taken], inbox->runtime, trp_letter_queue_pop(&inbox->queue));
    }
    inbox_leave(inbox);
    /* Relaxed: the node holds a reference. */
    atomic_fetch_add_explicit(&trp_runtime_core(inbox->runtime)->refs, taken, memory_order_relaxed);
    *len = taken;
    return taken > 0 ? TROUPE_OK : TROUPE_ENOMEM;
}

troupe_err_t troupe_inbox_receive(troupe_inbox_t *inbox, uint32_t timeout_ms,
                                  troupe_letter_t **ret_letter)
{
    size_t len = 1;
    return troupe_inbox_receive_many(inbox, timeout_ms, ret_letter, &len);
}

/* Calls `fn` for a borrowed batch, and returns how many messages it took. `*goes_on` becomes false when it says so. */
static uint32_t inbox_run_batch(troupe_inbox_t *inbox, const trp_letter_slot_t *batch, uint32_t len,
                                troupe_letter_fn fn, void *context, bool *goes_on)
{
    trp_message_t *done = NULL;
    uint32_t taken = 0;
    for (uint32_t i = 0; i < len && i < INBOX_PREFETCH; i++) {
        trp_letter_prefetch(batch[i].message);
    }
    for (; *goes_on && taken < len; taken++) {
        troupe_letter_t letter;
        if (taken + INBOX_PREFETCH < len) {
            trp_letter_prefetch(batch[taken + INBOX_PREFETCH].message);
        }
        trp_letter_init(&letter, inbox->runtime, batch[taken].message);
        *goes_on = fn(&letter, context);
        letter.message->next = done;
        done = letter.message;
    }
    trp_messages_free(inbox->runtime, done);
    return taken;
}

/* The batches grow while `fn` is quick, and shrink when it is slow: room must be made often to count as progress. */
troupe_err_t troupe_inbox_run(troupe_inbox_t *inbox, uint32_t timeout_ms, troupe_letter_fn fn,
                              void *context)
{
    uint32_t len_max = 1;
    bool goes_on = true;
    troupe_err_t err = inbox != NULL && fn != NULL ? inbox_await(inbox, timeout_ms) : TROUPE_EINVAL;
    while (err == TROUPE_OK && goes_on) {
        trp_letter_slot_t batch[TRP_LETTER_BATCH];
        uint32_t len = trp_letter_queue_borrow(&inbox->queue, batch, len_max);
        inbox_leave(inbox);
        uint64_t began = trp_clock_coarse();
        uint32_t taken = inbox_run_batch(inbox, batch, len, fn, context, &goes_on);
        len_max = len == len_max && len_max < TRP_LETTER_BATCH ? 2 * len_max : len_max;
        len_max = trp_clock_coarse() - began >= INBOX_REFILL_NS ? 1 : len_max;
        pthread_mutex_lock(&inbox->mutex);
        trp_letter_queue_return(&inbox->queue, batch, len, taken);
        if (taken < len) {
            inbox_signal(inbox, true);
        }
        pthread_mutex_unlock(&inbox->mutex);
        err = goes_on ? inbox_await(inbox, timeout_ms) : TROUPE_OK;
    }
    return err;
}

/* ---- sending --------------------------------------------------------------------------------- */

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

static troupe_err_t inbox_send_question(troupe_actor_t *self, uint64_t ask_id, void *context)
{
    trp_letter_spec_t *question = context;
    question->sender = ask_id;
    return trp_send(self->dispatcher, question);
}

troupe_err_t troupe_inbox_ask(troupe_inbox_t *inbox, troupe_ref_t to, troupe_type_t type,
                              const void *body, size_t size, uint32_t timeout_ms,
                              troupe_letter_t **ret_reply)
{
    if (inbox == NULL || trp_runtime_is_inherited(inbox->runtime) || ret_reply == NULL ||
        troupe_ref_is_none(to) || (body == NULL && size > 0) || timeout_ms == 0 ||
        timeout_ms > TROUPE_ASK_TIMEOUT_MAX_MS) {
        return TROUPE_EINVAL;
    }
    trp_runtime_t *runtime = inbox->runtime;
    if (trp_external_is_inside(runtime)) {
        return TROUPE_ETHREAD;
    }
    if (!trp_types_fits(&runtime->types, type, size)) {
        return trp_types_check(&runtime->types, type, size);
    }
    trp_letter_spec_t question = {to, 0, type, body, size};
    trp_thread_ask_t ask = {.actor = inbox->ref.id,
                            .start = inbox_send_question,
                            .context = &question,
                            .node = to.node,
                            .deadline_ns = trp_clock_now() + timeout_ms * TRP_NS_PER_MS,
                            .replies = ret_reply,
                            .replies_max = 1};
    troupe_err_t err =
        trp_external_wait(runtime, trp_id_dispatcher(ask.actor), to, ask.deadline_ns);
    if (err != TROUPE_OK) {
        return err == TROUPE_EFULL ? TROUPE_ETIMEOUT : err;
    }
    return trp_thread_ask(runtime, &ask);
}
