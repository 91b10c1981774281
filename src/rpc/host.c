/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/host.h"

#include <string.h>

#include "actor/delivery/send.h"
#include "base/assert.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/random.h"
#include "net/link/limits.h"
#include "rpc/payload.h"

#define HOST_LOOK_NS (250 * TRP_NS_PER_MS) /* Between two looks at who serves it. */

/* One of its children, by the key that it serves: the caller's own for instances of one call. */
typedef struct host_child {
    trp_table_entry_t entry; /* By `key`. */
    trp_table_entry_t entry_by_ref;
    troupe_ref_t ref;
    size_t key_size;
    uint8_t key[];
} host_child_t;

typedef struct host {
    trp_table_t children;
    trp_table_t children_by_ref;
    troupe_ref_t ref; /* Its own. */
    trp_entry_t
        *entry;    /* Who else serves it, where a key has one instance in the cluster; else NULL. */
    uint32_t turn; /* Of the entry's choices, when `look` went off last. */
    trp_alarm_t look;
} host_t;

/* ---- children -------------------------------------------------------------------------------- */

static host_child_t *host_find(const host_t *host, trp_view_t key)
{
    trp_table_entry_t *entry = trp_table_find(&host->children, key.data, key.size);
    return entry != NULL ? TRP_CONTAINER_OF(entry, host_child_t, entry) : NULL;
}

static void host_remove(host_t *host, host_child_t *child)
{
    trp_table_remove(&host->children, &child->entry);
    trp_table_remove(&host->children_by_ref, &child->entry_by_ref);
    trp_free(child);
}

static troupe_err_t host_enter(host_t *host, host_child_t *child)
{
    troupe_err_t err = trp_table_add(&host->children, &child->entry, child->key, child->key_size);
    if (err != TROUPE_OK) {
        return err;
    }
    err = trp_table_add(&host->children_by_ref, &child->entry_by_ref, &child->ref,
                        sizeof(child->ref));
    if (err != TROUPE_OK) {
        trp_table_remove(&host->children, &child->entry);
    }
    return err;
}

static troupe_err_t host_spawn(troupe_actor_t *self, host_t *host, trp_view_t key,
                               host_child_t **ret_child)
{
    const trp_served_t *front = trp_served_of(self);
    if (troupe_children_len(self) >= front->instances_max) {
        return TROUPE_EFULL;
    }
    host_child_t *child = trp_calloc(1, sizeof(*child) + key.size);
    if (child == NULL) {
        return TROUPE_ENOMEM;
    }
    memcpy(child->key, key.data, key.size);
    child->key_size = key.size;
    troupe_err_t err = troupe_spawn(self, &front->worker->behavior, &front->spawn, &child->ref);
    if (err != TROUPE_OK) {
        trp_free(child);
        return err;
    }
    err = host_enter(host, child);
    if (err != TROUPE_OK) {
        troupe_kill(self, child->ref);
        trp_free(child);
        return err;
    }
    *ret_child = child;
    return TROUPE_OK;
}

/* Takes it out, and lets it end once it has served what it has. False without memory: it goes on. */
static bool host_dismiss(trp_dispatcher_t *d, host_t *host, host_child_t *child)
{
    const trp_letter_spec_t leave = {child->ref, host->ref.id, trp_rpc_site_of(d)->rpc->leave_type,
                                     NULL, 0};
    if (trp_send(d, &leave) != TROUPE_OK) {
        return false;
    }
    host_remove(host, child);
    return true;
}

void trp_host_release(troupe_actor_t *self, void *state, troupe_ref_t child)
{
    host_t *host = state;
    trp_table_entry_t *entry = trp_table_find(&host->children_by_ref, &child, sizeof(child));
    if (entry != NULL) { /* Else it was let go already. */
        (void)host_dismiss(self->dispatcher, host,
                           TRP_CONTAINER_OF(entry, host_child_t, entry_by_ref));
    }
}

/* ---- keys that move -------------------------------------------------------------------------- */

/* Whether another servant has the key by now. Other versions don't count: who calls them is not to be understood here,
 * nor the other way round. */
static bool host_has_lost(const host_t *host, trp_view_t key, trp_choice_t *ret_owner)
{
    const trp_wish_t wish = {.key_hash = trp_key_hash(key.data, key.size)};
    return host->entry != NULL && trp_choices_take(&host->entry->choices, &wish, ret_owner) &&
           ret_owner->contract == host->entry->contract &&
           !troupe_ref_equal(ret_owner->servant, host->ref);
}

/* Lets go the instances whose keys others have now. */
static void host_look(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    host_t *host = TRP_CONTAINER_OF(alarm, host_t, look);
    uint32_t turn = trp_choices_turn(&host->entry->choices);
    bool is_done = true;
    if (turn != host->turn) {
        TRP_TABLE_FOREACH (entry, &host->children) {
            host_child_t *child = TRP_CONTAINER_OF(entry, host_child_t, entry);
            trp_choice_t owner;
            if (host_has_lost(host, trp_view_make(child->key, child->key_size), &owner)) {
                is_done = host_dismiss(d, host, child) && is_done;
            }
        }
    }
    host->turn = is_done ? turn : host->turn;
    trp_alarm_set(d, alarm, d->now + HOST_LOOK_NS);
}

/* What is left of the request's time, as who gets it reads it. */
static uint64_t host_time(const trp_dispatcher_t *d, const trp_request_t *request, size_t size,
                          troupe_ref_t owner)
{
    if (owner.node == d->uid || request->left_ns == 0) {
        return request->left_ns;
    }
    if (size > TRP_LINK_ORDINARY_SIZE_MAX) {
        return 0; /* The link there doesn't look at it; the caller has a clock of its own. */
    }
    uint64_t now = trp_clock_now();
    return request->left_ns > now ? request->left_ns - now : 1;
}

/* Copies a request to where they are written, packed whatever it was: who gets it may be anywhere. */
static troupe_err_t host_copy(const troupe_actor_t *self, const troupe_message_t *message,
                              const trp_request_t *request, trp_bytes_t *out)
{
    const trp_served_t *front = trp_served_of(self);
    trp_view_t frame = trp_view_make(message->body, message->size);
    bool is_local = message->type.id == front->rpc->local_request_type.id;
    if (!is_local || (request->flags & TRP_REQUEST_OBJECT) == 0) {
        return trp_bytes_set(out, frame.data, frame.size) ? TROUPE_OK : TROUPE_ENOMEM;
    }
    const troupe_method_t *method = trp_service_method(front->service, request->method);
    TRP_ASSERT(method != NULL); /* Its caller has our tables. */
    return trp_request_pack(method->request, frame, out);
}

/* Sends a request to who has its key, in its caller's name. */
static troupe_err_t host_pass_on(troupe_actor_t *self, const troupe_message_t *message,
                                 const trp_request_t *request, troupe_ref_t owner)
{
    trp_dispatcher_t *d = self->dispatcher;
    trp_rpc_site_t *site = trp_rpc_site_of(d);
    trp_request_t head = *request;
    troupe_err_t err = host_copy(self, message, request, &site->out);
    if (err != TROUPE_OK) {
        return err;
    }
    head.flags &= (uint8_t) ~(TRP_REQUEST_LOCAL | TRP_REQUEST_OBJECT);
    head.flags |= TRP_REQUEST_PASSED;
    head.left_ns = host_time(d, request, site->out.size, owner);
    trp_request_put(site->out.data, &head);
    const trp_incoming_t copy = {
        .target = owner.id,
        .sender = message->sender,
        .data = site->out.data,
        .size = site->out.size,
        .type = site->rpc->request_type.id,
        .origin = TRP_ORIGIN_MADE,
    };
    trp_message_t *cell = trp_incoming_cell(d, &copy, false);
    if (cell == NULL) {
        return TROUPE_EOVERLOAD;
    }
    d->user.made++;
    trp_send_on(d, cell, owner);
    return TROUPE_OK;
}

/* ---- requests -------------------------------------------------------------------------------- */

/* What tells instances apart. */
static trp_view_t host_key(const trp_served_t *front, const troupe_message_t *message,
                           trp_view_t headers)
{
    if (front->instances == TROUPE_INSTANCE_CALL) {
        return trp_view_make(&message->sender, sizeof(message->sender));
    }
    troupe_text_t key = trp_headers_find(headers, TRP_HEADER_KEY);
    return trp_view_make(key.data, key.size);
}

/* The instance for a call, made if need be. */
static troupe_err_t host_choose(troupe_actor_t *self, host_t *host, const trp_request_t *request,
                                trp_view_t key, host_child_t **child_p)
{
    /* One-way calls have no caller that would tell them apart: each has its instance all the same. */
    bool is_new = trp_served_of(self)->instances == TROUPE_INSTANCE_CALL &&
                  (request->flags & TRP_REQUEST_ONEWAY) != 0;
    if (*child_p != NULL && !is_new) {
        return TROUPE_OK;
    }
    if (*child_p != NULL) {
        host_remove(host, *child_p); /* It goes on, and ends by itself. */
    }
    return host_spawn(self, host, key, child_p);
}

troupe_err_t trp_host_take(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    host_t *host = state;
    const trp_served_t *front = trp_served_of(self);
    trp_request_t request;
    trp_view_t headers;
    trp_view_t body;
    troupe_err_t err =
        trp_request_get(trp_view_make(message->body, message->size), &request, &headers, &body);
    bool is_call = err == TROUPE_OK && request.kind == TRP_REQUEST_CALL;
    bool is_own = request.contract == front->service->hash && request.method != TRP_METHOD_DESCRIBE;
    if (err != TROUPE_OK || (is_call && !is_own)) {
        return trp_servant_take(self, state, message); /* Which describes itself, or refuses. */
    }
    trp_view_t key = host_key(front, message, headers);
    if (key.size == 0) {
        if (is_call) {
            trp_servant_refuse(self, message, &request, TROUPE_EINVAL, "the service needs a key");
        }
        return TROUPE_OK;
    }
    host_child_t *child = host_find(host, key);
    trp_choice_t owner;
    bool may_pass = child == NULL && (request.flags & TRP_REQUEST_PASSED) == 0;
    if (may_pass && host_has_lost(host, key, &owner) &&
        host_pass_on(self, message, &request, owner.servant) == TROUPE_OK) {
        return TROUPE_OK;
    }
    if (!is_call) {
        return child != NULL ? troupe_forward(self, child->ref) : TROUPE_OK;
    }
    err = host_choose(self, host, &request, key, &child);
    if (err != TROUPE_OK) {
        trp_servant_refuse(self, message, &request, err, "no further instance can be made");
        return TROUPE_OK;
    }
    return troupe_forward(self, child->ref);
}

/* ---- life ------------------------------------------------------------------------------------ */

static troupe_err_t host_init(troupe_actor_t *self, void *state, const void *args)
{
    host_t *host = state;
    const trp_served_t *front = trp_served_of(self);
    uint64_t seed = trp_random_next(&self->dispatcher->random);
    (void)args;
    trp_table_init(&host->children, seed, SIZE_MAX);
    trp_table_init(&host->children_by_ref, seed, SIZE_MAX);
    host->ref = troupe_self(self);
    if (front->instances != TROUPE_INSTANCE_KEY || front->is_private) {
        return TROUPE_OK;
    }
    troupe_err_t err = trp_known_open(&front->rpc->known, front->service, &host->entry);
    if (err == TROUPE_OK) {
        host->look.fn = host_look;
        trp_alarm_set(self->dispatcher, &host->look, self->dispatcher->now + HOST_LOOK_NS);
    }
    return err;
}

static troupe_err_t host_signal(troupe_actor_t *self, void *state, const troupe_signal_t *signal)
{
    host_t *host = state;
    (void)self;
    if (signal->kind == TROUPE_SIGNAL_CHILD_ENDED) {
        trp_table_entry_t *entry =
            trp_table_find(&host->children_by_ref, &signal->who, sizeof(signal->who));
        if (entry != NULL) {
            host_remove(host, TRP_CONTAINER_OF(entry, host_child_t, entry_by_ref));
        }
    }
    return TROUPE_OK;
}

static void host_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    host_t *host = state;
    (void)reason;
    trp_alarm_cancel(self->dispatcher, &host->look);
    TRP_TABLE_FOREACH (entry, &host->children) {
        host_remove(host, TRP_CONTAINER_OF(entry, host_child_t, entry));
    }
    trp_table_fini(&host->children);
    trp_table_fini(&host->children_by_ref);
}

const troupe_behavior_t trp_host_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "troupe.host",
    .state_size = sizeof(host_t),
    .init = host_init,
    .signal = host_signal,
    .stop = host_stop,
};
