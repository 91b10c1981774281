/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/server/instance_router.h"

#include <string.h>

#include "actor/api/send.h"
#include "base/memory.h"
#include "base/random.h"
#include "rpc/server/key_front.h"

#define OWNER_FREE_LEN 16u /* An owner may have this many sessions, whatever others have. */
/* A principal and a key fit the headers together, with more than two bytes of sizes. */
#define NAME_SIZE_MAX TROUPE_HEADERS_SIZE_MAX

/* The owner of per-caller instances. It exists while it has one. */
typedef struct instance_router_owner {
    trp_table_entry_t entry;
    trp_table_t *table; /* The router's `callers` or `principals`. */
    trp_list_t children;
    uint32_t children_len;
    uint64_t node; /* The node that made the first call. */
    uint8_t name[];
} instance_router_owner_t;

typedef struct instance_router_child {
    trp_table_entry_t entry; /* By `key`: see instance_router_name. */
    trp_table_entry_t entry_by_ref;
    instance_router_owner_t *owner; /* May be NULL. */
    trp_node_link_t owner_link;
    troupe_ref_t ref;
    uint16_t passed_len; /* Requests; wraps. */
    size_t key_size;
    uint8_t key[];
} instance_router_child_t;

typedef struct instance_router {
    trp_table_t children;
    trp_table_t children_by_ref;
    trp_table_t callers;    /* By their own key. Their instances end with them. */
    trp_table_t principals; /* They own the instances whose keys they have named. */
    troupe_ref_t ref;       /* The host itself. */
} instance_router_t;

/* ---- owners ---------------------------------------------------------------------------------- */

static instance_router_owner_t *owner_find(const trp_table_t *table, trp_view_t name)
{
    trp_table_entry_t *entry = trp_table_find(table, name.data, name.size);
    return TRP_CONTAINER_OR_NULL(entry, instance_router_owner_t, entry);
}

/* Finds or creates an owner. NULL without memory. */
static instance_router_owner_t *owner_open(trp_table_t *table, trp_view_t name, uint64_t node)
{
    instance_router_owner_t *owner = owner_find(table, name);
    if (owner != NULL || (owner = trp_calloc(1, sizeof(*owner) + name.size)) == NULL) {
        return owner;
    }
    memcpy(owner->name, name.data, name.size);
    trp_list_init(&owner->children);
    owner->table = table;
    owner->node = node;
    if (trp_table_add(table, &owner->entry, owner->name, name.size) != TROUPE_OK) {
        trp_free(owner);
        return NULL;
    }
    return owner;
}

static void owner_free_if_empty(instance_router_owner_t *owner)
{
    if (owner->children_len == 0) {
        trp_table_remove(owner->table, &owner->entry);
        trp_free(owner);
    }
}

/* ---- children -------------------------------------------------------------------------------- */

static instance_router_child_t *instance_router_find(const instance_router_t *instance_router,
                                                     trp_view_t key)
{
    trp_table_entry_t *entry = trp_table_find(&instance_router->children, key.data, key.size);
    return TRP_CONTAINER_OR_NULL(entry, instance_router_child_t, entry);
}

static void instance_router_remove(instance_router_t *instance_router,
                                   instance_router_child_t *child)
{
    trp_table_remove(&instance_router->children, &child->entry);
    trp_table_remove(&instance_router->children_by_ref, &child->entry_by_ref);
    if (child->owner != NULL) {
        trp_list_remove(&child->owner_link);
        child->owner->children_len--;
        owner_free_if_empty(child->owner);
    }
    trp_free(child);
}

static troupe_err_t instance_router_enter(instance_router_t *instance_router,
                                          instance_router_child_t *child)
{
    TROUPE_TRY(
        trp_table_add(&instance_router->children, &child->entry, child->key, child->key_size));
    troupe_err_t err = trp_table_add(&instance_router->children_by_ref, &child->entry_by_ref,
                                     &child->ref, sizeof(child->ref));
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

void trp_instance_router_release(troupe_actor_t *self, void *state, const troupe_message_t *leave)
{
    instance_router_t *instance_router = state;
    trp_table_entry_t *entry =
        trp_table_find(&instance_router->children_by_ref, &leave->sender, sizeof(leave->sender));
    if (entry == NULL) { /* It was already dismissed. */
        return;
    }
    /* An unused child says how many requests it has seen. If more are on their way, one of them may use it. */
    instance_router_child_t *child = TRP_CONTAINER_OF(entry, instance_router_child_t, entry_by_ref);
    if (leave->size != sizeof(child->passed_len) ||
        memcmp(leave->body, &child->passed_len, leave->size) == 0) {
        (void)instance_router_dismiss(self->dispatcher, instance_router, child);
    }
}

/* ---- callers that have gone ------------------------------------------------------------------ */

/* The last child takes its owner with it. Without memory, the rest end when they are idle. */
static void instance_router_dismiss_all(trp_dispatcher_t *d, instance_router_t *instance_router,
                                        instance_router_owner_t *owner)
{
    trp_node_link_t *link = trp_list_first(&owner->children);
    for (uint32_t left = owner->children_len; left > 0; left--) {
        instance_router_child_t *child =
            TRP_CONTAINER_OF(link, instance_router_child_t, owner_link);
        link = link->next;
        (void)instance_router_dismiss(d, instance_router, child);
    }
}

/* The notice names a caller's own key, or else a node whose callers have all gone. */
static void instance_router_on_gone(trp_dispatcher_t *d, instance_router_t *instance_router,
                                    const trp_request_t *notice)
{
    if (notice->id == 0) {
        instance_router_owner_t *owner = owner_find(
            &instance_router->callers, trp_view_make(&notice->contract, sizeof(notice->contract)));
        if (owner != NULL) {
            instance_router_dismiss_all(d, instance_router, owner);
        }
        return;
    }
    TRP_TABLE_FOREACH (entry, &instance_router->callers) {
        instance_router_owner_t *owner = TRP_CONTAINER_OF(entry, instance_router_owner_t, entry);
        if (owner->node == notice->id) {
            instance_router_dismiss_all(d, instance_router, owner);
        }
    }
}

static void instance_routers_tell(trp_dispatcher_t *d, void *payload, size_t size)
{
    trp_rpc_t *rpc = trp_rpc_shard_of(d)->rpc;
    uint8_t frame[TRP_REQUEST_SIZE];
    const trp_request_t notice = {.kind = TRP_REQUEST_CANCEL,
                                  .flags = TRP_REQUEST_OWN_KEY,
                                  .id = TRP_PAYLOAD(uint64_t, payload, size)};
    trp_request_put(frame, &notice);
    (void)pthread_mutex_lock(&rpc->mutex);
    for (const trp_served_t *served = rpc->served; served != NULL; served = served->next) {
        const trp_letter_spec_t letter = {served->ref, 0, rpc->request_type, frame, sizeof(frame)};
        (void)pthread_mutex_unlock(&rpc->mutex); /* Entries are never removed. */
        if (served->instances == TROUPE_INSTANCE_CALLER && !troupe_ref_is_none(letter.to)) {
            (void)!trp_send(d, &letter);
        }
        (void)pthread_mutex_lock(&rpc->mutex);
    }
    (void)pthread_mutex_unlock(&rpc->mutex);
}

void trp_instance_routers_node_down(const trp_rpc_t *rpc, uint64_t node)
{
    (void)!trp_runtime_post(rpc->runtime, trp_runtime_system_index(rpc->runtime),
                            instance_routers_tell, &node, sizeof(node));
}

/* ---- requests -------------------------------------------------------------------------------- */

/* The name of a request's instance:
 *
 *     per call      the sender's reference
 *     per key       key
 *     per caller    principal's size u16 | principal | key */
static trp_view_t instance_router_name(const trp_served_t *router, const troupe_message_t *message,
                                       trp_view_t headers, uint8_t buffer[NAME_SIZE_MAX])
{
    if (router->instances == TROUPE_INSTANCE_CALL) {
        return trp_view_make(&message->sender, sizeof(message->sender));
    }
    const troupe_text_t key = trp_headers_find(headers, TRP_HEADER_KEY);
    if (router->instances != TROUPE_INSTANCE_CALLER || key.size == 0) {
        return trp_view_make(key.data, key.size);
    }
    const troupe_text_t principal = trp_headers_find(headers, TROUPE_HEADER_PRINCIPAL);
    trp_store_le16(buffer, (uint16_t)principal.size);
    memcpy(buffer + sizeof(uint16_t), principal.data, principal.size);
    memcpy(buffer + sizeof(uint16_t) + principal.size, key.data, key.size);
    return trp_view_make(buffer, sizeof(uint16_t) + principal.size + key.size);
}

/* Spawns a per-caller instance. An outside user who names keys may hold at most twice the instances that remain free,
 * so some are always left for others. All anonymous clients of endpoints count as one user. */
static troupe_err_t instance_router_spawn_session(troupe_actor_t *self,
                                                  const troupe_message_t *message, uint8_t flags,
                                                  trp_view_t name,
                                                  instance_router_child_t **ret_child)
{
    instance_router_t *instance_router = (void *)self->state;
    const size_t key_offset = sizeof(uint16_t) + trp_load_le16(name.data);
    const bool has_own_key = (flags & TRP_REQUEST_OWN_KEY) != 0;
    const bool is_outside = (flags & TRP_REQUEST_OUTSIDE) != 0;
    instance_router_owner_t *owner =
        has_own_key
            ? owner_open(&instance_router->callers,
                         trp_view_make(name.data + key_offset, name.size - key_offset),
                         message->sender.node)
            : owner_open(&instance_router->principals, trp_view_make(name.data, key_offset), 0);
    if (owner == NULL) {
        return TROUPE_ENOMEM;
    }
    const uint64_t free_len = trp_served_of(self)->instances_max - troupe_children_len(self);
    const bool is_over_share = is_outside && !has_own_key &&
                               owner->children_len >= OWNER_FREE_LEN &&
                               owner->children_len >= 2 * free_len;
    troupe_err_t err = is_over_share
                           ? TROUPE_EFULL
                           : instance_router_spawn(self, instance_router, name, ret_child);
    if (err == TROUPE_OK) {
        (*ret_child)->owner = owner;
        trp_list_push_back(&owner->children, &(*ret_child)->owner_link);
        owner->children_len++;
    }
    owner_free_if_empty(owner);
    return err;
}

/* Passes a request to the child of that name, which a call spawns if necessary. */
static troupe_err_t instance_router_pass(troupe_actor_t *self, instance_router_t *instance_router,
                                         const troupe_message_t *message,
                                         const trp_request_t *request, trp_view_t name)
{
    const uint32_t instances = trp_served_of(self)->instances;
    instance_router_child_t *child = instance_router_find(instance_router, name);
    troupe_err_t err = TROUPE_OK;
    if (child == NULL && request->kind != TRP_REQUEST_CALL) {
        return TROUPE_OK;
    }
    if (child == NULL && trp_request_is_probe(request)) {
        return trp_servant_take(self, instance_router, message);
    }
    /* One-way calls can share a sender, but each still needs its own instance. */
    if (child != NULL && instances == TROUPE_INSTANCE_CALL &&
        (request->flags & TRP_REQUEST_ONEWAY) != 0) {
        instance_router_remove(instance_router, child); /* It stops after its call. */
        child = NULL;
    }
    if (child == NULL) {
        err = instances == TROUPE_INSTANCE_CALLER
                  ? instance_router_spawn_session(self, message, request->flags, name, &child)
                  : instance_router_spawn(self, instance_router, name, &child);
    }
    if (err != TROUPE_OK) {
        trp_servant_refuse(self, message, request, err, "no further instance can be made");
        return TROUPE_OK;
    }
    child->passed_len++;
    return troupe_forward(self, child->ref);
}

troupe_err_t trp_instance_router_take(troupe_actor_t *self, void *state,
                                      const troupe_message_t *message)
{
    const trp_served_t *router = trp_served_of(self);
    uint8_t buffer[NAME_SIZE_MAX];
    trp_request_t request;
    trp_view_t headers;
    trp_view_t body;
    if (trp_request_get(trp_view_make(message->body, message->size), &request, &headers, &body) !=
        TROUPE_OK) {
        return trp_servant_take(self, state, message); /* Sends a refusal. */
    }
    const trp_view_t name = instance_router_name(router, message, headers, buffer);
    const bool is_call = request.kind == TRP_REQUEST_CALL;
    const bool is_singleton = router->kind != NULL && router->instances != TROUPE_INSTANCE_KEY;
    const bool has_instance = name.size > 0 || is_singleton;
    const bool is_served = (request.contract == router->service->hash ||
                            trp_served_takes_forward(router, request.flags, request.contract)) &&
                           request.method != TRP_METHOD_DESCRIBE;
    if (is_call && !is_served && !(has_instance && trp_request_is_probe(&request))) {
        return trp_servant_take(self, state, message); /* Sends the description or a refusal. */
    }
    if (has_instance && router->kind == NULL) {
        return instance_router_pass(self, state, message, &request, name);
    }
    if (has_instance) {
        trp_key_front_pass(self, message, &request,
                           (troupe_text_t){(const char *)name.data, is_singleton ? 0 : name.size});
    } else if (is_call) {
        trp_servant_refuse(self, message, &request, TROUPE_EINVAL, "the service needs a key");
    } else if (router->instances == TROUPE_INSTANCE_CALLER &&
               (request.flags & TRP_REQUEST_OWN_KEY) != 0) {
        instance_router_on_gone(self->dispatcher, state, &request);
    }
    return TROUPE_OK;
}

/* ---- life ------------------------------------------------------------------------------------ */

static troupe_err_t instance_router_init(troupe_actor_t *self, void *state, const void *args)
{
    instance_router_t *instance_router = state;
    uint64_t seed = trp_random_next(&self->dispatcher->random);
    (void)args;
    trp_table_init(&instance_router->children, seed, SIZE_MAX);
    trp_table_init(&instance_router->children_by_ref, seed, SIZE_MAX);
    trp_table_init(&instance_router->callers, seed, SIZE_MAX);
    trp_table_init(&instance_router->principals, seed, SIZE_MAX);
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
    trp_table_fini(&instance_router->callers);
    trp_table_fini(&instance_router->principals);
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
