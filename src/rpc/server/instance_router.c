/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/server/instance_router.h"

#include <string.h>

#include "actor/api/send.h"
#include "base/memory.h"
#include "base/random.h"
#include "rpc/server/key_front.h"

/* An instance and its key. A per-call instance uses the caller's reference as its key. */
typedef struct instance_router_child {
    trp_table_entry_t entry; /* By `key`. */
    trp_table_entry_t entry_by_ref;
    troupe_ref_t ref;
    size_t key_size;
    uint8_t key[];
} instance_router_child_t;

typedef struct instance_router {
    trp_table_t children;
    trp_table_t children_by_ref;
    troupe_ref_t ref; /* The host itself. */
} instance_router_t;

/* ---- children -------------------------------------------------------------------------------- */

static instance_router_child_t *instance_router_find(const instance_router_t *instance_router,
                                                     trp_view_t key)
{
    trp_table_entry_t *entry = trp_table_find(&instance_router->children, key.data, key.size);
    return entry != NULL ? TRP_CONTAINER_OF(entry, instance_router_child_t, entry) : NULL;
}

static void instance_router_remove(instance_router_t *instance_router,
                                   instance_router_child_t *child)
{
    trp_table_remove(&instance_router->children, &child->entry);
    trp_table_remove(&instance_router->children_by_ref, &child->entry_by_ref);
    trp_free(child);
}

static troupe_err_t instance_router_enter(instance_router_t *instance_router,
                                          instance_router_child_t *child)
{
    troupe_err_t err =
        trp_table_add(&instance_router->children, &child->entry, child->key, child->key_size);
    if (err != TROUPE_OK) {
        return err;
    }
    err = trp_table_add(&instance_router->children_by_ref, &child->entry_by_ref, &child->ref,
                        sizeof(child->ref));
    if (err != TROUPE_OK) {
        trp_table_remove(&instance_router->children, &child->entry);
    }
    return err;
}

static troupe_err_t instance_router_spawn(troupe_actor_t *self, instance_router_t *instance_router,
                                          trp_view_t key, instance_router_child_t **ret_child)
{
    const trp_served_t *router = trp_served_of(self);
    if (troupe_children_len(self) >= router->instances_max) {
        return TROUPE_EFULL;
    }
    instance_router_child_t *child = trp_calloc(1, sizeof(*child) + key.size);
    if (child == NULL) {
        return TROUPE_ENOMEM;
    }
    memcpy(child->key, key.data, key.size);
    child->key_size = key.size;
    troupe_err_t err = troupe_spawn(self, &router->worker->behavior, &router->spawn, &child->ref);
    if (err != TROUPE_OK) {
        trp_free(child);
        return err;
    }
    err = instance_router_enter(instance_router, child);
    if (err != TROUPE_OK) {
        troupe_kill(self, child->ref);
        trp_free(child);
        return err;
    }
    *ret_child = child;
    return TROUPE_OK;
}

/* Removes the child, which stops after its queued requests. False without memory: the child stays. */
static bool instance_router_dismiss(trp_dispatcher_t *d, instance_router_t *instance_router,
                                    instance_router_child_t *child)
{
    const trp_letter_spec_t leave = {child->ref, instance_router->ref.id,
                                     trp_rpc_shard_of(d)->rpc->leave_type, NULL, 0};
    if (trp_send(d, &leave) != TROUPE_OK) {
        return false;
    }
    instance_router_remove(instance_router, child);
    return true;
}

void trp_instance_router_release(troupe_actor_t *self, void *state, troupe_ref_t child)
{
    instance_router_t *instance_router = state;
    trp_table_entry_t *entry =
        trp_table_find(&instance_router->children_by_ref, &child, sizeof(child));
    if (entry != NULL) { /* Otherwise it was already dismissed. */
        (void)instance_router_dismiss(
            self->dispatcher, instance_router,
            TRP_CONTAINER_OF(entry, instance_router_child_t, entry_by_ref));
    }
}

/* ---- requests -------------------------------------------------------------------------------- */

static trp_view_t instance_router_key(const trp_served_t *router, const troupe_message_t *message,
                                      trp_view_t headers)
{
    if (router->instances == TROUPE_INSTANCE_CALL) {
        return trp_view_make(&message->sender, sizeof(message->sender));
    }
    troupe_text_t key = trp_headers_find(headers, TRP_HEADER_KEY);
    return trp_view_make(key.data, key.size);
}

/* Spawns the instance for a call, unless `*child_p` can serve it. */
static troupe_err_t instance_router_choose(troupe_actor_t *self, instance_router_t *instance_router,
                                           const trp_request_t *request, trp_view_t key,
                                           instance_router_child_t **child_p)
{
    /* One-way calls can share a sender, but each still needs its own instance. */
    bool is_new = trp_served_of(self)->instances == TROUPE_INSTANCE_CALL &&
                  (request->flags & TRP_REQUEST_ONEWAY) != 0;
    if (*child_p != NULL && !is_new) {
        return TROUPE_OK;
    }
    if (*child_p != NULL) {
        instance_router_remove(instance_router, *child_p); /* It stops after its call. */
    }
    return instance_router_spawn(self, instance_router, key, child_p);
}

troupe_err_t trp_instance_router_take(troupe_actor_t *self, void *state,
                                      const troupe_message_t *message)
{
    instance_router_t *instance_router = state;
    const trp_served_t *router = trp_served_of(self);
    trp_request_t request;
    trp_view_t headers;
    trp_view_t body;
    troupe_err_t err =
        trp_request_get(trp_view_make(message->body, message->size), &request, &headers, &body);
    bool is_call = err == TROUPE_OK && request.kind == TRP_REQUEST_CALL;
    bool is_own =
        request.contract == router->service->hash && request.method != TRP_METHOD_DESCRIBE;
    if (err != TROUPE_OK || (is_call && !is_own)) {
        return trp_servant_take(self, state, message); /* Sends the description or a refusal. */
    }
    trp_view_t key = instance_router_key(router, message, headers);
    bool is_singleton = router->kind != NULL && router->instances != TROUPE_INSTANCE_KEY;
    if (key.size == 0 && !is_singleton) {
        if (is_call) {
            trp_servant_refuse(self, message, &request, TROUPE_EINVAL, "the service needs a key");
        }
        return TROUPE_OK;
    }
    if (router->kind != NULL) {
        trp_key_front_pass(self, message, &request,
                           (troupe_text_t){(const char *)key.data, is_singleton ? 0 : key.size});
        return TROUPE_OK;
    }
    instance_router_child_t *child = instance_router_find(instance_router, key);
    if (!is_call) {
        return child != NULL ? troupe_forward(self, child->ref) : TROUPE_OK;
    }
    err = instance_router_choose(self, instance_router, &request, key, &child);
    if (err != TROUPE_OK) {
        trp_servant_refuse(self, message, &request, err, "no further instance can be made");
        return TROUPE_OK;
    }
    return troupe_forward(self, child->ref);
}

/* ---- life ------------------------------------------------------------------------------------ */

static troupe_err_t instance_router_init(troupe_actor_t *self, void *state, const void *args)
{
    instance_router_t *instance_router = state;
    uint64_t seed = trp_random_next(&self->dispatcher->random);
    (void)args;
    trp_table_init(&instance_router->children, seed, SIZE_MAX);
    trp_table_init(&instance_router->children_by_ref, seed, SIZE_MAX);
    instance_router->ref = troupe_self(self);
    return TROUPE_OK;
}

static troupe_err_t instance_router_signal(troupe_actor_t *self, void *state,
                                           const troupe_signal_t *signal)
{
    instance_router_t *instance_router = state;
    (void)self;
    if (signal->kind == TROUPE_SIGNAL_CHILD_ENDED) {
        trp_table_entry_t *entry =
            trp_table_find(&instance_router->children_by_ref, &signal->who, sizeof(signal->who));
        if (entry != NULL) {
            instance_router_remove(instance_router,
                                   TRP_CONTAINER_OF(entry, instance_router_child_t, entry_by_ref));
        }
    }
    return TROUPE_OK;
}

static void instance_router_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    instance_router_t *instance_router = state;
    (void)self;
    (void)reason;
    TRP_TABLE_FOREACH (entry, &instance_router->children) {
        instance_router_remove(instance_router,
                               TRP_CONTAINER_OF(entry, instance_router_child_t, entry));
    }
    trp_table_fini(&instance_router->children);
    trp_table_fini(&instance_router->children_by_ref);
}

const troupe_behavior_t trp_instance_router_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "troupe.host",
    .state_size = sizeof(instance_router_t),
    .init = instance_router_init,
    .signal = instance_router_signal,
    .stop = instance_router_stop,
};
