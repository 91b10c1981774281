/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Publishing through ports. Threads write records into a buffer, and a dispatcher publishes a whole buffer at once.
 *
 *     threads --> [ filling ]  <-- swapped -->  [ draining ] --> the port's actor publishes
 *
 * The first record of a buffer posts a task. The publishes are an actor's, so a full channel or link parks that actor.
 * The buffer then fills, and the threads wait. For a slow subscriber they wait before they write.
 *
 *     record: | size u32 | type u16 | name size u16 | [ port_extra_t ] | body | name |     each part padded to 8
 *
 * A name size of 0 means the topic of the record before. */

#include <troupe/topics.h>

#include "actor/api/threads.h"
#include "base/cond.h"
#include "base/memory.h"
#include "base/sized.h"
#include "base/tsan.h"
#include "pubsub/publish/headers.h"
#include "pubsub/publish/publish.h"
#include "pubsub/publish/request.h"

#define PORT_BUFFER_SIZE                                                                           \
    (64u * 1024u)                    /* A buffer with so many bytes is full; shared bodies count. */
#define PORT_INLINE_MAX (8u * 1024u) /* Larger bodies are shared ones. */
#define PORT_EXTRA 0x8000u           /* Bit of a record's type. */
#define PORT_CONFIRM_TIMEOUT_MS 5000u
#define PORT_GRACE_MS 1000u /* Beyond a confirmation's own deadline, since that says more. */

_Static_assert(TROUPE_TYPES_MAX <= PORT_EXTRA, "the bit is free");

typedef struct port_record {
    uint32_t size;
    uint16_t type;
    uint16_t name_size;
} port_record_t;

typedef struct port_extra {
    trp_body_t *shared; /* A reference; NULL: the body follows. */
    uint64_t sender;    /* 0: the port's actor. */
    trp_choice_t choice;
    troupe_publish_to_t to;
} port_extra_t;

typedef struct port_buffer {
    size_t size;
    size_t weight;
    TRP_ALIGNED(TRP_CACHE_LINE)
    uint8_t data[PORT_BUFFER_SIZE + sizeof(port_record_t) + sizeof(port_extra_t) + PORT_INLINE_MAX +
                 TRP_ATOM_SIZE_MAX];
} port_buffer_t;

typedef struct port_publisher {
    _Atomic uint32_t refs; /* The port's and the actor's. */
    trp_runtime_t *runtime;
    uint64_t actor;
    pthread_mutex_t mutex;
    pthread_cond_t changed; /* There is room, a buffer is done, or the actor has stopped. */
    port_buffer_t *filling;
    uint64_t begun; /* Buffers that have had a record. */
    uint64_t done;
    bool is_stopped;
    troupe_topic_t handle; /* That `name` is of; generation 0: none. */
    size_t name_size;      /* Of the last record's topic. */
    uint8_t name[TRP_ATOM_SIZE_MAX];
    port_buffer_t buffers[2];
} port_publisher_t;

static size_t port_pad(size_t size)
{
    return (size + 7u) & ~(size_t)7u;
}

static void port_unref(port_publisher_t *publisher)
{
    if (trp_refs_drop(&publisher->refs)) {
        (void)pthread_cond_destroy(&publisher->changed);
        (void)pthread_mutex_destroy(&publisher->mutex);
        trp_free(publisher);
    }
}

/* ---- the actor ------------------------------------------------------------------------------- */

static port_publisher_t *port_of(const void *state)
{
    return *(port_publisher_t *const *)state;
}

/* Publishes the records, or drops them if the actor is ending. */
static void port_publish_buffer(troupe_actor_t *self, const port_buffer_t *buffer, bool is_ending)
{
    trp_dispatcher_t *d = self->dispatcher;
    trp_pubsub_shard_t *shard = trp_pubsub_shard_of(d);
    trp_route_cache_topic_t *topic = NULL;
    const uint8_t *at = buffer->data;
    while (at < buffer->data + buffer->size) {
        port_record_t record;
        port_extra_t extra = {.to = TROUPE_TO_SUBSCRIBERS};
        memcpy(&record, at, sizeof(record));
        at += sizeof(record);
        if (TRP_UNLIKELY((record.type & PORT_EXTRA) != 0)) {
            memcpy(&extra, at, sizeof(extra));
            at += sizeof(extra);
        }
        const trp_publication_t what = {
            extra.sender != 0 ? extra.sender : self->id, 0, at, extra.shared, record.size,
            (uint16_t)(record.type & ~PORT_EXTRA)};
        at += extra.shared == NULL ? port_pad(record.size) : 0;
        if (record.name_size > 0 && !is_ending &&
            trp_route_cache_resolve(&shard->cache, TRP_SPACE_TOPIC,
                                    trp_view_make(at, record.name_size), &topic) != TROUPE_OK) {
            topic = NULL;
        }
        at += port_pad(record.name_size);
        if (TRP_UNLIKELY(topic == NULL)) {
            trp_drop_new(d, TRP_MADE, is_ending ? TROUPE_DROP_STOPPED : TROUPE_DROP_OVERLOAD,
                         troupe_ref_none(), trp_dispatcher_ref(d, what.sender), what.type);
        } else if (TRP_LIKELY(extra.to == TROUPE_TO_SUBSCRIBERS && !extra.choice.never_wait)) {
            trp_publish_all(shard, topic, &what, TRP_SCOPE_ALL);
        } else {
            trp_publish_to(shard, topic, &what, extra.to, &extra.choice);
        }
        if (TRP_UNLIKELY(extra.shared != NULL)) {
            trp_body_unref(extra.shared);
        }
    }
}

static void port_drain(troupe_actor_t *self, bool is_ending)
{
    port_publisher_t *publisher = port_of(self->state);
    pthread_mutex_lock(&publisher->mutex);
    port_buffer_t *buffer = publisher->filling;
    uint64_t number = publisher->begun;
    publisher->filling = &publisher->buffers[buffer == publisher->buffers ? 1 : 0];
    publisher->filling->size = 0;
    publisher->filling->weight = 0;
    publisher->is_stopped = is_ending;
    pthread_mutex_unlock(&publisher->mutex);
    pthread_cond_broadcast(&publisher->changed);
    port_publish_buffer(self, buffer, is_ending);
    pthread_mutex_lock(&publisher->mutex);
    publisher->done = is_ending ? publisher->done : number;
    pthread_mutex_unlock(&publisher->mutex);
    pthread_cond_broadcast(&publisher->changed);
}

static void port_drain_now(troupe_actor_t *self, void *context)
{
    (void)context;
    port_drain(self, false);
}

/* A buffer has its first record. An actor that cannot run now is sent a message, and drains when it takes that. */
static void port_on_records(trp_dispatcher_t *d, void *payload, size_t size)
{
    uint64_t id = TRP_PAYLOAD(uint64_t, payload, size);
    troupe_actor_t *cell = trp_cell_find(d, id);
    if (cell == NULL || (cell->flags & TRP_CELL_STOPPING) != 0) {
        return;
    }
    const trp_letter_spec_t reminder = {trp_dispatcher_ref(d, id), id, TROUPE_TYPE_BYTES, NULL, 0};
    if ((cell->flags & (TRP_CELL_BLOCKED | TRP_CELL_SCHEDULED)) == 0 ||
        trp_send(d, &reminder) != TROUPE_OK) {
        trp_activation_call(d, cell, true, port_drain_now, NULL);
    }
}

static troupe_err_t port_init(troupe_actor_t *self, void *state, const void *args)
{
    memcpy(state, args, sizeof(port_publisher_t *));
    if (trp_pubsub_shard_of(self->dispatcher) == NULL) {
        return TROUPE_ENOTREADY;
    }
    atomic_fetch_add(&port_of(state)->refs, 1);
    trp_cell_serve_threads(self);
    return TROUPE_OK;
}

/* Nobody reads replies to a port. */
static troupe_err_t port_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    if (troupe_ref_equal(message->sender, troupe_self(self))) {
        port_drain(self, false);
    } else {
        trp_drop_taken(self, message, TROUPE_DROP_NO_ACTOR);
    }
    return TROUPE_OK;
}

static void port_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)reason;
    port_drain(self, true);
    port_unref(port_of(state));
}

static const troupe_behavior_t port_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "troupe.port",
    .state_size = sizeof(port_publisher_t *),
    .init = port_init,
    .receive = port_receive,
    .stop = port_stop,
};

/* ---- opening and closing --------------------------------------------------------------------- */

/* The poison follows the task of the last records. Without memory the actor stays until the node stops. */
static void port_close(void *context)
{
    port_publisher_t *publisher = context;
    const troupe_ref_t actor = {publisher->runtime->uid, publisher->actor};
    (void)!trp_external_system(publisher->runtime, actor, TRP_SYSTEM_POISON);
    port_unref(publisher);
}

static TRP_NOINLINE troupe_err_t port_open(troupe_port_t *port)
{
    port_publisher_t *publisher = trp_alloc_aligned(TRP_CACHE_LINE, sizeof(*publisher));
    if (publisher == NULL) {
        return TROUPE_ENOMEM;
    }
    memset(publisher, 0, offsetof(port_publisher_t, buffers[0].data));
    trp_cond_init(&publisher->changed);
    (void)pthread_mutex_init(&publisher->mutex, NULL);
    atomic_init(&publisher->refs, 1);
    publisher->runtime = port->runtime;
    publisher->filling = publisher->buffers;
    troupe_ref_t actor = troupe_ref_none();
    troupe_spawn_options_t spawn = TRP_SPAWN_WITH(publisher);
    troupe_err_t err = trp_runtime_spawn(port->runtime, port->runtime->guardian_user,
                                         &port_behavior, &spawn, &actor);
    if (err != TROUPE_OK) {
        port_unref(publisher);
        return err;
    }
    publisher->actor = actor.id;
    void *other = NULL;
    atomic_store(&port->close_publisher, port_close);
    if (!atomic_compare_exchange_strong(&port->publisher, &other, publisher)) {
        port_close(publisher); /* Another thread was first. */
    }
    return TROUPE_OK;
}

static inline troupe_err_t port_get(troupe_port_t *port, port_publisher_t **ret_publisher)
{
    if (TRP_UNLIKELY(port == NULL || *trp_here != NULL) ||
        trp_runtime_is_inherited(port->runtime)) {
        return port != NULL && *trp_here != NULL ? TROUPE_ETHREAD : TROUPE_EINVAL;
    }
    *ret_publisher = atomic_load_explicit(&port->publisher, memory_order_acquire);
    if (TRP_LIKELY(*ret_publisher != NULL)) {
        return TROUPE_OK;
    }
    trp_tsan_hide(true); /* Instead of a mark, which every publish would pay for. */
    troupe_err_t err = port_open(port);
    trp_tsan_hide(false);
    *ret_publisher = atomic_load_explicit(&port->publisher, memory_order_acquire);
    return err;
}

/* ---- writing --------------------------------------------------------------------------------- */

typedef struct port_publish {
    trp_view_t name; /* Empty: by handle. */
    troupe_topic_t handle;
    troupe_type_t type;
    trp_view_t body;
    port_extra_t *extra; /* NULL: none. */
    uint32_t timeout_ms;
} port_publish_t;

/* With the mutex held. Sets the deadline at the first wait. False: it has passed. */
static bool port_wait(port_publisher_t *publisher, uint32_t timeout_ms, uint64_t *deadline_ns)
{
    uint64_t now = trp_clock_now();
    *deadline_ns = *deadline_ns != 0 ? *deadline_ns : now + trp_clock_from_ms(timeout_ms);
    if (now < *deadline_ns) {
        (void)trp_cond_wait(&publisher->changed, &publisher->mutex, *deadline_ns);
    }
    return now < *deadline_ns;
}

/* With the mutex held. The name of a handle goes into the record, because the handle may be closed before the record is
 * published. */
static troupe_err_t port_set_topic(port_publisher_t *publisher, const port_publish_t *publish,
                                   bool *ret_is_new)
{
    trp_view_t name = publish->name;
    if (name.size > 0) {
        *ret_is_new = !trp_view_equal(name, trp_view_make(publisher->name, publisher->name_size));
    } else {
        *ret_is_new = publish->handle.id != publisher->handle.id ||
                      publish->handle.generation != publisher->handle.generation;
    }
    if (TRP_LIKELY(!*ret_is_new)) {
        return TROUPE_OK;
    }
    trp_pubsub_t *pubsub = publisher->runtime->topics.context;
    const trp_atom_t *atom = NULL;
    if (name.size == 0) {
        troupe_err_t err =
            trp_intern_get(&pubsub->names, publish->handle.id, publish->handle.generation, &atom);
        if (err != TROUPE_OK || atom->space != TRP_SPACE_TOPIC) {
            trp_intern_unref(&pubsub->names, &atom);
            return TROUPE_ENOENT;
        }
        name = trp_atom_view(atom);
    }
    trp_copy(publisher->name, name.data, name.size);
    publisher->name_size = name.size;
    publisher->handle = publish->handle;
    trp_intern_unref(&pubsub->names, &atom);
    return TROUPE_OK;
}

static void port_append(port_publisher_t *publisher, const port_publish_t *publish, bool with_name)
{
    port_buffer_t *buffer = publisher->filling;
    const port_extra_t *extra = publish->extra;
    const port_record_t record = {(uint32_t)publish->body.size,
                                  (uint16_t)(publish->type.id | (extra != NULL ? PORT_EXTRA : 0)),
                                  (uint16_t)(with_name ? publisher->name_size : 0)};
    uint8_t *begin = buffer->data + buffer->size;
    uint8_t *at = begin + sizeof(record);
    memcpy(begin, &record, sizeof(record));
    if (extra != NULL) {
        memcpy(at, extra, sizeof(*extra));
        at += sizeof(*extra);
    }
    if (extra != NULL && extra->shared != NULL) {
        buffer->weight += extra->shared->size + extra->shared->headers_size;
    } else {
        trp_copy(at, publish->body.data, publish->body.size);
        at += port_pad(publish->body.size);
    }
    trp_copy(at, publisher->name, record.name_size);
    at += port_pad(record.name_size);
    buffer->size += (size_t)(at - begin);
    buffer->weight += (size_t)(at - begin);
}

/* Waits for the credit of slow subscribers, and sets the deadline. */
static TRP_NOINLINE troupe_err_t port_pace(port_publisher_t *publisher,
                                           const port_publish_t *publish, uint64_t *ret_deadline_ns)
{
    const port_extra_t extra = publish->extra != NULL ? *publish->extra : (port_extra_t){0};
    trp_pubsub_t *pubsub = publisher->runtime->topics.context;
    const trp_atom_t *atom = NULL;
    *ret_deadline_ns = trp_clock_now() + trp_clock_from_ms(publish->timeout_ms);
    if (extra.choice.never_wait ||
        (publish->name.size == 0 &&
         trp_intern_get(&pubsub->names, publish->handle.id, publish->handle.generation, &atom) !=
             TROUPE_OK)) {
        return TROUPE_OK;
    }
    const trp_destination_t to = {TRP_FLOW_TOPIC, extra.to,
                                  .name = atom != NULL ? trp_atom_view(atom) : publish->name};
    troupe_err_t err =
        trp_external_pace(publisher->runtime, &to,
                          extra.sender != 0 ? extra.sender : publisher->actor, *ret_deadline_ns);
    trp_intern_unref(&pubsub->names, &atom);
    return err;
}

static troupe_err_t port_write(port_publisher_t *publisher, const port_publish_t *publish)
{
    uint64_t deadline = 0;
    bool is_new = false;
    troupe_err_t err =
        trp_is_throttled(publisher->runtime) ? port_pace(publisher, publish, &deadline) : TROUPE_OK;
    pthread_mutex_lock(&publisher->mutex);
    while (TRP_UNLIKELY(publisher->filling->weight >= PORT_BUFFER_SIZE) && err == TROUPE_OK) {
        err = port_wait(publisher, publish->timeout_ms, &deadline) ? TROUPE_OK : TROUPE_EFULL;
    }
    if (TRP_LIKELY(err == TROUPE_OK)) {
        err = publisher->is_stopped ? TROUPE_ESTOPPED : port_set_topic(publisher, publish, &is_new);
    }
    bool is_first = publisher->filling->size == 0;
    if (TRP_UNLIKELY(is_first) && err == TROUPE_OK) {
        err = trp_runtime_post(publisher->runtime, trp_id_dispatcher(publisher->actor),
                               port_on_records, &publisher->actor, sizeof(publisher->actor));
        publisher->begun += err == TROUPE_OK ? 1 : 0;
    }
    if (TRP_LIKELY(err == TROUPE_OK)) {
        port_append(publisher, publish, is_new || is_first);
    }
    pthread_mutex_unlock(&publisher->mutex);
    return err;
}

/* A publish with options or a large body. */
static TRP_NOINLINE troupe_err_t port_write_extra(port_publisher_t *publisher,
                                                  port_publish_t publish,
                                                  const troupe_publish_options_t *options)
{
    trp_runtime_t *runtime = publisher->runtime;
    options = TRP_SIZED_READ(options);
    if (!trp_publish_options_are_valid(options) ||
        (!troupe_ref_is_none(options->from) && options->from.node != runtime->uid)) {
        return TROUPE_EINVAL;
    }
    port_extra_t extra = {
        NULL, options->from.id, {options->routing, options->never_wait, options->key}, options->to};
    troupe_err_t err = TROUPE_OK;
    if (options->headers_len > 0 || publish.body.size > PORT_INLINE_MAX) {
        err = trp_publish_headers_body_new(runtime->depot, publish.type.id, publish.body,
                                           options->headers, options->headers_len, &extra.shared);
    }
    publish.extra = &extra;
    err = err == TROUPE_OK ? port_write(publisher, &publish) : err;
    if (err != TROUPE_OK) {
        troupe_body_unref(&extra.shared);
    }
    return err;
}

static inline troupe_err_t port_publish(troupe_port_t *port, const port_publish_t *publish,
                                        const troupe_publish_options_t *options)
{
    static const troupe_publish_options_t defaults = TROUPE_PUBLISH_OPTIONS_INIT;
    port_publisher_t *publisher = NULL;
    troupe_err_t err = publish->body.data == NULL && publish->body.size > 0
                           ? TROUPE_EINVAL
                           : port_get(port, &publisher);
    if (TRP_UNLIKELY(err != TROUPE_OK)) {
        return err;
    }
    if (TRP_UNLIKELY(!trp_types_fits(&port->runtime->types, publish->type, publish->body.size))) {
        return trp_types_check(&port->runtime->types, publish->type, publish->body.size);
    }
    if (TRP_LIKELY(options == NULL && publish->body.size <= PORT_INLINE_MAX)) {
        return port_write(publisher, publish);
    }
    return port_write_extra(publisher, *publish, options != NULL ? options : &defaults);
}

troupe_err_t troupe_port_publish(troupe_port_t *port, const char *topic, troupe_type_t type,
                                 const void *body, size_t size, uint32_t timeout_ms)
{
    size_t name_size = topic != NULL ? strlen(topic) : 0;
    const port_publish_t publish = {trp_view_make(topic, name_size), {0, 0, 0}, type,
                                    trp_view_make(body, size),       NULL,      timeout_ms};
    return name_size == 0 || name_size > TROUPE_TOPIC_SIZE_MAX ? TROUPE_EINVAL
                                                               : port_publish(port, &publish, NULL);
}

troupe_err_t troupe_port_publish_with(troupe_port_t *port, troupe_topic_t topic,
                                      const troupe_publish_options_t *options, troupe_type_t type,
                                      const void *body, size_t size, uint32_t timeout_ms)
{
    const port_publish_t publish = {{NULL, 0}, topic,     type, trp_view_make(body, size),
                                    NULL,      timeout_ms};
    return topic.generation == 0 ? TROUPE_ENOENT : port_publish(port, &publish, options);
}

/* ---- calls that wait for the actor ----------------------------------------------------------- */

troupe_err_t troupe_port_flush(troupe_port_t *port, uint32_t timeout_ms)
{
    port_publisher_t *publisher = NULL;
    uint64_t deadline = 0;
    troupe_err_t err = port_get(port, &publisher);
    if (err != TROUPE_OK) {
        return err;
    }
    pthread_mutex_lock(&publisher->mutex);
    uint64_t number = publisher->begun;
    while (publisher->done < number && err == TROUPE_OK) {
        err = port_wait(publisher, publisher->is_stopped ? 0 : timeout_ms, &deadline)
                  ? TROUPE_OK
                  : TROUPE_ETIMEOUT;
        err = publisher->done < number && publisher->is_stopped ? TROUPE_ESTOPPED : err;
    }
    pthread_mutex_unlock(&publisher->mutex);
    return err;
}

typedef struct port_call {
    troupe_topic_t topic;
    const troupe_confirm_options_t *options;
    troupe_text_t name;
    const troupe_history_retention_t *retention;
    troupe_type_t type;
    trp_view_t body;
} port_call_t;

static troupe_err_t port_confirm_start(troupe_actor_t *self, uint64_t ask_id, void *context)
{
    const port_call_t *call = context;
    trp_pubsub_shard_t *shard = trp_pubsub_shard_of(self->dispatcher);
    troupe_body_t *body = NULL;
    troupe_err_t err =
        troupe_body_create(self, call->type, call->body.data, call->body.size, &body);
    if (err == TROUPE_OK) {
        port_drain(self, false);
        shard->reply_to = ask_id;
        err = troupe_publish_confirmed(self, call->topic, call->options, body);
        shard->reply_to = 0;
    }
    troupe_body_unref(&body);
    return err;
}

static troupe_err_t port_pace_confirmed(port_publisher_t *publisher, const port_call_t *call,
                                        uint32_t timeout_ms)
{
    port_extra_t extra = {.to =
                              call->options->to_groups ? TROUPE_TO_GROUPS : TROUPE_TO_SUBSCRIBERS};
    const port_publish_t publish = {
        .handle = call->topic, .extra = &extra, .timeout_ms = timeout_ms};
    uint64_t deadline_ns = 0;
    troupe_err_t err = port_pace(publisher, &publish, &deadline_ns);
    return err == TROUPE_EFULL ? TROUPE_ETIMEOUT : err;
}

troupe_err_t troupe_port_publish_confirmed(troupe_port_t *port, troupe_topic_t topic,
                                           const troupe_confirm_options_t *options,
                                           troupe_type_t type, const void *body, size_t size,
                                           troupe_published_t *ret_published)
{
    options = TRP_SIZED_READ_OPTIONAL(options);
    port_publisher_t *publisher = NULL;
    troupe_published_t published = {0, 0, 0, TROUPE_OK};
    troupe_err_t err = options != NULL ? port_get(port, &publisher) : TROUPE_EINVAL;
    troupe_letter_t *letter = NULL;
    if (err == TROUPE_OK) {
        uint64_t timeout_ms =
            options->timeout_ms != 0 ? options->timeout_ms : PORT_CONFIRM_TIMEOUT_MS;
        port_call_t call = {.topic = topic, .options = options, .type = type, .body = {body, size}};
        trp_thread_ask_t ask = {.actor = publisher->actor,
                                .start = port_confirm_start,
                                .context = &call,
                                .cancel = port->cancel,
                                .replies = &letter,
                                .replies_max = 1};
        ask.deadline_ns =
            trp_clock_now() + trp_clock_from_ms(timeout_ms + options->wait_ms + PORT_GRACE_MS);
        err = trp_is_throttled(port->runtime)
                  ? port_pace_confirmed(publisher, &call, (uint32_t)timeout_ms)
                  : err;
        err = err == TROUPE_OK ? trp_thread_ask(port->runtime, &ask) : err;
    }
    published.error = (uint32_t)(letter != NULL ? TROUPE_EPROTOCOL : err);
    if (letter != NULL && letter->view.type.id == TROUPE_TYPE_PUBLISHED.id) {
        memcpy(&published, letter->view.body, sizeof(published));
    }
    troupe_letter_free(&letter);
    if (ret_published != NULL) {
        *ret_published = published;
    }
    return (troupe_err_t)published.error;
}

static troupe_err_t port_append_start(troupe_actor_t *self, uint64_t ask_id, void *context)
{
    const port_call_t *call = context;
    (void)ask_id;
    return troupe_history_append(self, call->name, call->retention, call->type, call->body.data,
                                 call->body.size);
}

troupe_err_t troupe_port_history_append(troupe_port_t *port, const char *topic,
                                        const troupe_history_retention_t *retention,
                                        troupe_type_t type, const void *body, size_t size,
                                        uint32_t timeout_ms)
{
    port_publisher_t *publisher = NULL;
    troupe_err_t err =
        topic != NULL && timeout_ms != 0 ? port_get(port, &publisher) : TROUPE_EINVAL;
    if (err != TROUPE_OK) {
        return err;
    }
    port_call_t call = {
        .name = {topic, strlen(topic)}, .retention = retention, .type = type, .body = {body, size}};
    trp_thread_ask_t ask = {
        .actor = publisher->actor, .start = port_append_start, .context = &call};
    ask.deadline_ns = trp_clock_now() + trp_clock_from_ms(timeout_ms);
    return trp_thread_ask(port->runtime, &ask);
}
