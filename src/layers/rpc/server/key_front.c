/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/server/key_front.h"

#include "actor/api/send.h"
#include "base/sized.h"
#include "entity/mail/send.h"
#include "entity/stripe/host.h"
#include "net/link/limits.h"
#include "rpc/discovery/version_check.h"
#include "rpc/payload.h"

/* Callers choose a front by the offers that they know. This long after a change, their calls to the old
 * owner have arrived, so those that wait at the new owner overtake none. */
#define KEY_FRONT_LINGER_NS (100 * TRP_NS_PER_MS)

/* A service may be served twice on one node. The second front offers the kind when the first has ended. */
typedef struct key_front {
    bool is_offering;
} key_front_t;

static troupe_err_t key_front_init(troupe_actor_t *self, void *state, const void *args)
{
    troupe_err_t err = trp_host_offer(self, trp_served_of(self)->kind);
    (void)args;
    ((key_front_t *)state)->is_offering = err == TROUPE_OK;
    return err == TROUPE_EEXIST ? TROUPE_OK : err;
}

static void key_front_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)state;
    (void)reason;
    trp_host_withdraw(self, trp_served_of(self)->kind);
}

const troupe_behavior_t trp_key_front_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "troupe.host",
    .state_size = sizeof(key_front_t),
    .init = key_front_init,
    .stop = key_front_stop,
};

static bool key_front_is_busy(troupe_actor_t *self)
{
    return trp_instance_of(self)->due_len > 0;
}

/* A stream has no deadline as a whole. */
static uint64_t key_front_deferred_since(troupe_actor_t *self)
{
    if (!key_front_is_busy(self)) {
        return TRP_CLOCK_NEVER;
    }
    TRP_LIST_FOREACH (link, &trp_instance_of(self)->dues) {
        const trp_due_t *due = TRP_CONTAINER_OF(link, trp_due_t, link);
        if (due->stream == NULL && due->call.deadline_ns > self->dispatcher->now) {
            return due->since_ns;
        }
    }
    return TRP_CLOCK_NEVER;
}

troupe_err_t trp_key_front_configure(trp_served_t *front, const troupe_serve_options_t *options)
{
    troupe_kind_options_t kind = *TRP_SIZED_READ_OPTIONAL(options->kind);
    if (kind.name == NULL) {
        kind.name = front->service->name;
    }
    kind.behavior = &front->worker->behavior;
    if (kind.idle_ms == 0) {
        kind.idle_ms = options->idle_ms;
    }
    const trp_kind_extension_t extension = {
        .is_busy = key_front_is_busy,
        .deferred_since = key_front_deferred_since,
        .evicts_idle = kind.is_durable && kind.idle_ms == 0 && kind.entities_max == 0 &&
                       options->instances_max == 0,
        .service_id = trp_shard_first_id(front->service->name, strlen(front->service->name)),
        .linger_ns = KEY_FRONT_LINGER_NS,
    };
    if (kind.entities_max == 0) {
        kind.entities_max = front->instances_max;
    }
    kind.spawn = &front->spawn;
    TROUPE_TRY(
        trp_service_directory_open(&front->rpc->directory, front->service, &front->versions));
    trp_rpc_check_versions(front->rpc);
    return trp_host_configure(trp_entities_of(front->rpc->runtime->node), &kind, &extension,
                              &front->kind);
}

/* ---- to another node ------------------------------------------------------------------------- */

/* Gives the version of another front, if that is compatible with this one. ENOENT, ENOTREADY, EVERSION. */
static troupe_err_t key_front_version(const trp_served_t *front, troupe_ref_t other,
                                      uint64_t *ret_contract)
{
    trp_service_directory_t *directory = &front->rpc->directory;
    trp_balancer_choice_t choice = {.servant = other};
    char text[TRP_SERVICE_DIRECTORY_TEXT_SIZE];
    if (!trp_service_directory_look_up(directory, front->service->name, &choice)) {
        return TROUPE_ENOENT;
    }
    TROUPE_TRY(trp_service_directory_compare(directory, front->versions, choice.contract, 0, text));
    *ret_contract = choice.contract;
    return TROUPE_OK;
}

static troupe_err_t key_front_check(const void *context, troupe_ref_t owner)
{
    const trp_served_t *front = context;
    uint64_t contract = 0;
    const troupe_err_t err = key_front_version(front, owner, &contract);
    if (err == TROUPE_ENOTREADY) { /* Repeats a check that has failed. */
        trp_rpc_check_versions(front->rpc);
    }
    return err;
}

/* Copies a request into the shard's buffer, packed, with the time that is left in place of its deadline. */
static troupe_err_t key_front_pack(trp_rpc_shard_t *shard, const trp_served_t *front,
                                   const troupe_message_t *message, troupe_ref_t owner)
{
    const trp_view_t frame = trp_view_make(message->body, message->size);
    trp_request_t head;
    trp_view_t headers;
    trp_view_t body;
    troupe_err_t err = trp_request_get(frame, &head, &headers, &body);
    TRP_ASSERT(err == TROUPE_OK); /* The front has read it before. */
    if (message->type.id == front->rpc->local_request_type.id &&
        (head.flags & TRP_REQUEST_OBJECT) != 0) {
        err = trp_request_pack(trp_service_method(front->service, head.method)->request, frame,
                               &shard->frame);
    } else {
        err = trp_rpc_buffer_set(&shard->frame, frame.data, frame.size) ? TROUPE_OK : TROUPE_ENOMEM;
    }
    TROUPE_TRY(err);
    if (head.kind == TRP_REQUEST_CALL && head.method != TRP_METHOD_DESCRIBE) {
        (void)!key_front_version(front, owner, &head.contract); /* Otherwise the owner judges. */
    }
    uint64_t now = trp_clock_now();
    head.flags &= (uint8_t) ~(TRP_REQUEST_LOCAL | TRP_REQUEST_OBJECT);
    head.flags |= TRP_REQUEST_PASSED;
    if (shard->frame.size > TRP_LINK_ORDINARY_SIZE_MAX) {
        head.left_ns = 0; /* The link does not convert it, and the caller has its own clock. */
    } else if (head.left_ns != 0) {
        head.left_ns = head.left_ns > now ? head.left_ns - now : 1;
    }
    trp_request_put(shard->frame.data, &head);
    return TROUPE_OK;
}

static void key_front_forward(trp_dispatcher_t *d, const void *context, trp_message_t *request,
                              troupe_ref_t owner)
{
    trp_rpc_shard_t *shard = trp_rpc_shard_of(d);
    const troupe_message_t message = trp_message_view(d, request);
    troupe_err_t err = key_front_pack(shard, context, &message, owner);
    const trp_incoming_t packed = {.sender = message.sender,
                                   .data = shard->frame.data,
                                   .size = shard->frame.size,
                                   .type = shard->rpc->request_type.id};
    trp_message_t *copy = err == TROUPE_OK ? trp_incoming_block(d, &packed, false) : NULL;
    trp_rpc_buffer_clear(&shard->frame, TRP_BUF_SMALL_MAX);
    if (copy == NULL) {
        trp_drop(d, request, TROUPE_DROP_OVERLOAD);
        return;
    }
    trp_message_free(&d->pool, request);
    trp_send_on(d, copy, owner);
}

/* ---- requests -------------------------------------------------------------------------------- */

void trp_key_front_pass(troupe_actor_t *self, const troupe_message_t *message,
                        const trp_request_t *request, troupe_text_t key)
{
    const trp_served_t *front = trp_served_of(self);
    key_front_t *state = (void *)self->state;
    if (TRP_UNLIKELY(!state->is_offering)) {
        state->is_offering = trp_host_offer(self, front->kind) == TROUPE_OK;
    }
    static const trp_call_forward_t forward = {key_front_check, key_front_forward};
    const trp_entity_call_t call = {
        {front->kind->kind, key}, request->kind == TRP_REQUEST_CALL, &forward, front};
    troupe_err_t err = key.size <= TROUPE_ENTITY_KEY_SIZE_MAX
                           ? trp_entity_pass_call(self, message, &call)
                           : TROUPE_ETOOBIG;
    if (err != TROUPE_OK && call.may_start) {
        trp_servant_refuse(self, message, request, err, "the call cannot be passed to its entity");
    }
}
