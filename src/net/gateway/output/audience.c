/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Audiences: their life, and who is in them. */

#include "net/gateway/output/audience.h"

#include <string.h>

#include "actor/scheduler/dispatcher.h"
#include "actor/scheduler/thread_check.h"
#include "base/assert.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/memory.h"
#include "net/gateway/gateway.h"
#include "net/gateway/limits.h"
#include "net/gateway/session_origin.h"
#include "net/gateway/websocket/websocket.h"

#define MEMBERSHIP_CLASS (trp_pool_class(sizeof(trp_membership_t)))

/* ---- life ------------------------------------------------------------------------------------ */

static troupe_err_t audience_create(const trp_runtime_t *runtime, const trp_framer_t *framer,
                                    const troupe_audience_options_t *options,
                                    troupe_audience_t **ret_audience)
{
    uint32_t len = runtime->len;
    troupe_audience_t *audience =
        trp_calloc(1, sizeof(*audience) + len * sizeof(audience->parts[0]));
    if (audience == NULL) {
        return TROUPE_ENOMEM;
    }
    atomic_init(&audience->refs, 1);
    audience->gateway = trp_gateway_of(runtime);
    audience->framer = *framer;
    audience->is_paced = options->is_paced;
    audience->patience =
        trp_clock_from_ms(options->patience_ms != 0 ? options->patience_ms : TRP_GATEWAY_PACE_MS);
    audience->parts_len = len;
    for (uint32_t i = 0; i < len; i++) {
        trp_audience_part_t *part = &audience->parts[i];
        part->audience = audience;
        trp_list_init(&part->members);
        trp_parking_init(&part->parking);
    }
    *ret_audience = audience;
    return TROUPE_OK;
}

troupe_err_t troupe_audience_open(troupe_node_t *node, const troupe_audience_options_t *options,
                                  troupe_audience_t **ret_audience)
{
    trp_framer_t framer;
    const char *text = "options of another size";
    if (node == NULL || options == NULL || ret_audience == NULL) {
        return TROUPE_EINVAL;
    }
    trp_runtime_t *runtime = trp_node_runtime(node);
    if (trp_gateway_of(runtime) == NULL) {
        return TROUPE_EINVAL;
    }
    if (options->size != sizeof(*options) ||
        trp_framer_init(&options->framing, &framer, &text) != TROUPE_OK) {
        TRP_LOG(runtime->log, TROUPE_LOG_GATEWAY, TROUPE_LOG_ERROR, "audience.options",
                "text=\"%s\"", text);
        return TROUPE_EINVAL;
    }
    return audience_create(runtime, &framer, options, ret_audience);
}

void trp_audience_unref(troupe_audience_t *audience)
{
    /* Release and acquire: what was done with it comes before its end. */
    if (atomic_fetch_sub_explicit(&audience->refs, 1, memory_order_acq_rel) == 1) {
        trp_free(audience);
    }
}

void troupe_audience_close(troupe_audience_t **audience)
{
    if (audience != NULL && *audience != NULL) {
        trp_audience_unref(*audience);
        *audience = NULL;
    }
}

troupe_err_t troupe_audience_get(troupe_audience_t *audience, troupe_audience_info_t *ret_info)
{
    if (audience == NULL || ret_info == NULL || ret_info->size != sizeof(*ret_info)) {
        return TROUPE_EINVAL;
    }
    troupe_audience_info_t info = {.size = sizeof(info),
                                   .members = atomic_load(&audience->members_len)};
    for (uint32_t i = 0; i < audience->parts_len; i++) {
        const trp_audience_part_t *part = &audience->parts[i];
        info.frames += atomic_load_explicit(&part->frames, memory_order_relaxed);
        info.deliveries += atomic_load_explicit(&part->deliveries, memory_order_relaxed);
        info.dropped += atomic_load_explicit(&part->dropped, memory_order_relaxed);
    }
    *ret_info = info;
    return TROUPE_OK;
}

trp_audience_part_t *trp_audience_part(troupe_audience_t *audience, trp_dispatcher_t *d)
{
    TRP_ASSERT(d->index < audience->parts_len);
    trp_audience_part_t *part = &audience->parts[d->index];
    part->shard = trp_gateway_shard_of(d);
    return part;
}

/* ---- members --------------------------------------------------------------------------------- */

static trp_membership_t **membership_find(trp_gateway_session_t *session,
                                          const troupe_audience_t *audience)
{
    trp_membership_t **at = &session->memberships;
    while (*at != NULL && (*at)->part->audience != audience) {
        at = &(*at)->next;
    }
    return at;
}

static uint32_t memberships_len(const trp_gateway_session_t *session)
{
    uint32_t len = 0;
    for (const trp_membership_t *at = session->memberships; at != NULL; at = at->next) {
        len++;
    }
    return len;
}

static void membership_end(trp_membership_t **at)
{
    trp_membership_t *member = *at;
    trp_audience_part_t *part = member->part;
    *at = member->next;
    if (member->session->memberships == NULL) {
        member->session->company = NULL;
    }
    trp_list_remove(&member->link);
    atomic_fetch_sub_explicit(&part->members_len, 1, memory_order_relaxed);
    trp_audience_forget(member);
    trp_pool_put(&part->shard->d->channel_set.pool, MEMBERSHIP_CLASS, member);
    trp_audience_unref(part->audience);
}

/* ---- company --------------------------------------------------------------------------------- */

static void memberships_settle(trp_gateway_session_t *session)
{
    for (trp_membership_t *at = session->memberships; at != NULL; at = at->next) {
        trp_audience_settle(at->part);
    }
}

static void memberships_measure(trp_gateway_session_t *session)
{
    for (trp_membership_t *at = session->memberships; at != NULL; at = at->next) {
        trp_audience_measure(at);
    }
}

static void memberships_end(trp_gateway_session_t *session)
{
    while (session->memberships != NULL) {
        if (!session->is_broken) {
            trp_audience_settle(session->memberships->part);
        }
        membership_end(&session->memberships);
    }
}

static const trp_company_t audience_company = {
    .settle = memberships_settle,
    .sent = memberships_measure,
    .ended = memberships_end,
};

/* ---- joining and leaving --------------------------------------------------------------------- */

static troupe_err_t join_check(trp_gateway_session_t *session, const troupe_audience_t *audience)
{
    if (session == NULL || audience == NULL || audience->gateway != session->shard->gateway ||
        !trp_framer_is_same(&audience->framer, &session->source->framer)) {
        return TROUPE_EINVAL;
    }
    if (session->is_broken) {
        return TROUPE_ESTOPPED;
    }
    const trp_websocket_t *ws = trp_websocket_of(session);
    if (ws != NULL && session->source->host != NULL) {
        return TROUPE_EINVAL; /* A client masks each frame anew. */
    }
    if (ws != NULL && ws->state != TRP_WS_OPEN) {
        return TROUPE_ENOTREADY;
    }
    if (*membership_find(session, audience) != NULL) {
        return TROUPE_EBUSY;
    }
    return memberships_len(session) < TROUPE_AUDIENCES_MAX ? TROUPE_OK : TROUPE_EFULL;
}

troupe_err_t troupe_audience_join(troupe_actor_t *self, troupe_audience_t *audience)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }
    trp_gateway_session_t *session = trp_gateway_session_of(self);
    troupe_err_t err = join_check(session, audience);
    if (err != TROUPE_OK) {
        return err;
    }
    trp_dispatcher_t *d = session->shard->d;
    trp_membership_t *member = trp_pool_take(&d->channel_set.pool, MEMBERSHIP_CLASS, false);
    if (member == NULL) {
        return TROUPE_EOVERLOAD;
    }
    trp_audience_part_t *part = trp_audience_part(audience, d);
    if (session->transport->put_round != NULL) {
        atomic_store_explicit(&audience->has_datagrams, true, memory_order_relaxed);
    }
    trp_audience_settle(part); /* That was sent before. */
    *member = (trp_membership_t){.next = session->memberships, .part = part, .session = session};
    session->memberships = member;
    session->company = &audience_company;
    trp_list_push_back(&part->members, &member->link);
    (void)trp_audience_ref(audience);
    atomic_fetch_add(&audience->members_len, 1);
    atomic_fetch_add_explicit(&part->members_len, 1, memory_order_relaxed);
    return TROUPE_OK;
}

troupe_err_t troupe_audience_leave(troupe_actor_t *self, troupe_audience_t *audience)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }
    trp_gateway_session_t *session = trp_gateway_session_of(self);
    if (session == NULL || audience == NULL) {
        return TROUPE_EINVAL;
    }
    trp_membership_t **at = membership_find(session, audience);
    if (*at == NULL) {
        return TROUPE_ENOENT;
    }
    trp_audience_settle((*at)->part);
    membership_end(at);
    return TROUPE_OK;
}

/* ---- sending --------------------------------------------------------------------------------- */

static troupe_err_t audience_send(troupe_actor_t *self, troupe_audience_t *audience,
                                  const uint64_t *key, const void *body, size_t size)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }
    if (self == NULL || audience == NULL || (body == NULL && size > 0)) {
        return TROUPE_EINVAL;
    }
    trp_dispatcher_t *d = self->dispatcher;
    const trp_gateway_shard_t *shard = trp_gateway_shard_of(d);
    if (shard == NULL || shard->gateway != audience->gateway) {
        return TROUPE_EINVAL;
    }
    trp_audience_part_t *part = trp_audience_part(audience, d);
    troupe_err_t err = trp_audience_put(part, key, trp_view_make(body, size));
    trp_audience_pace(part);
    return err;
}

troupe_err_t troupe_audience_send(troupe_actor_t *self, troupe_audience_t *audience,
                                  const void *body, size_t size)
{
    return audience_send(self, audience, NULL, body, size);
}

troupe_err_t troupe_audience_send_latest(troupe_actor_t *self, troupe_audience_t *audience,
                                         uint64_t key, const void *body, size_t size)
{
    return audience_send(self, audience, &key, body, size);
}
