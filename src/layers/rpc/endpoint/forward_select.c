/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/endpoint/forward_select.h"

#include "actor/api/actor.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/random.h"
#include "rpc/endpoint/exposed.h"

constexpr uint64_t ROUTE_IDLE_NS = 60 * TRP_NS_PER_S; /* An unused route is freed after this time. */

/* ---- routes ---------------------------------------------------------------------------------- */

/* Finds or creates the route to a servant. NULL without memory. */
static trp_client_route_t *route_open(trp_endpoint_client_t *client, const trp_balancer_choice_t *choice,
                                      uint64_t now_ns)
{
    TRP_LIST_FOREACH (link, &client->routes) {
        trp_client_route_t *route = TRP_CONTAINER_OF(link, trp_client_route_t, link);
        if (troupe_ref_equal(route->servant, choice->servant)) {
            route->used_ns = now_ns;
            return route;
        }
    }

    trp_client_route_t *route = trp_alloc(sizeof(*route));
    if (route != nullptr) {
        *route = (trp_client_route_t){.servant = choice->servant, .contract = choice->contract, .used_ns = now_ns};
        trp_call_pacer_init(&route->pacer);
        trp_list_push_back(&client->routes, &route->link);
    }
    return route;
}

/* Checks one route for each request, in turn. */
static void routes_sweep(trp_endpoint_client_t *client, uint64_t now_ns)
{
    trp_list_link_t *link = trp_list_first(&client->routes);
    if (link == trp_list_last(&client->routes)) {
        return;
    }

    trp_client_route_t *route = TRP_CONTAINER_OF(link, trp_client_route_t, link);
    trp_list_remove(link);
    if (route->forwards == 0 && !route->is_home && route->used_ns + ROUTE_IDLE_NS < now_ns) {
        trp_call_pacer_fini(&route->pacer);
        trp_free(route);
    } else {
        trp_list_push_back(&client->routes, link);
    }
}

/* The host of the client's own session with that version, if it has one. */
static troupe_ref_t routes_home(trp_endpoint_client_t *client, uint64_t contract)
{
    TRP_LIST_FOREACH (link, &client->routes) {
        const trp_client_route_t *route = TRP_CONTAINER_OF(link, trp_client_route_t, link);
        if (route->is_home && route->contract == contract) {
            return route->servant;
        }
    }
    return troupe_ref_none();
}

static void routes_set_home(trp_endpoint_client_t *client, trp_client_route_t *home)
{
    TRP_LIST_FOREACH (link, &client->routes) {
        trp_client_route_t *route = TRP_CONTAINER_OF(link, trp_client_route_t, link);
        if (route == home) {
            route->is_home = true;
        } else if (route->contract == home->contract) {
            route->is_home = false;
        }
    }
    home->has_session = true;
}

/* ---- choosing -------------------------------------------------------------------------------- */

/* The key is random, so that no other node repeats it and no client can guess it. */
static troupe_err_t forward_use_own_key(trp_endpoint_client_t *client, trp_forward_parts_t *parts)
{
    if (client->own_key == 0 && trp_random_system(&client->own_key, sizeof(client->own_key)) != TROUPE_OK) {
        return TROUPE_ESYSTEM;
    }

    parts->head.flags |= TRP_REQUEST_OWN_KEY;
    parts->key = (troupe_text_t){.data = (const char *)&client->own_key, .size = sizeof(client->own_key)};
    parts->key_hash = trp_key_hash(parts->key.data, parts->key.size);
    routes_set_home(client, parts->route);
    return TROUPE_OK;
}

/* For a call, only the exact version matches, because that is the one that the client has checked. */
troupe_err_t trp_forward_choose(const troupe_actor_t *self, trp_endpoint_client_t *client, trp_forward_parts_t *parts)
{
    const bool is_describe = parts->head.method == TRP_METHOD_DESCRIBE;
    trp_seek_t seek = {.near = troupe_self(self), .contract = parts->head.contract};
    if (!is_describe) {
        parts->key = trp_headers_find(parts->headers, TRP_HEADER_KEY);
    }
    if (client->exposed != nullptr) {
        TROUPE_TRY(trp_exposed_admit(self, client, &parts->head, parts->body, &parts->key));
    }

    if (is_describe) {
        client->unserved = 0; /* The client is renegotiating. */
        seek.purpose = TRP_SEEK_DESCRIPTION;
        seek.name = parts->body;
        seek.is_next = (parts->head.flags & TRP_REQUEST_NEXT) != 0;
        parts->body = trp_view_make(nullptr, 0);
        parts->head.contract = 0; /* Any version. */
    } else if (parts->key.size > TRP_FORWARD_KEY_SIZE_MAX) {
        return TROUPE_EINVAL;
    } else if (parts->key.size > 0) {
        seek.key_hash = trp_key_hash(parts->key.data, parts->key.size);
    } else {
        seek.home = routes_home(client, seek.contract);
    }

    trp_balancer_choice_t choice;
    if (!trp_service_directory_find(&trp_rpc_shard_of(self->dispatcher)->rpc->directory, &seek, &choice)) {
        return is_describe ? TROUPE_ENOENT : TROUPE_EVERSION;
    }

    if (client->exposed != nullptr && !is_describe &&
        !trp_exposure_check_servant(client->exposure, choice.instances, trp_rpc_shard_of(self->dispatcher)->rpc->log)) {
        return TROUPE_ECONFIG;
    }

    routes_sweep(client, self->dispatcher->now);
    parts->route = route_open(client, &choice, self->dispatcher->now);
    if (parts->route == nullptr) {
        return TROUPE_ENOMEM;
    }

    parts->head.flags &= TRP_REQUEST_ONEWAY | TRP_REQUEST_IDEMPOTENT; /* A client may set no others. */
    if (!client->is_trusted) {
        parts->head.flags |= TRP_REQUEST_OUTSIDE;
    }

    parts->key_hash = seek.key_hash;
    parts->is_per_caller = choice.instances == TROUPE_INSTANCE_CALLER;
    parts->is_keyed = trp_balancer_choice_is_keyed(&choice);
    if (!parts->is_per_caller || is_describe || parts->key.size != 0) {
        return TROUPE_OK;
    }

    return forward_use_own_key(client, parts);
}

static bool forward_has_own_key(const trp_forward_t *forward)
{
    return (forward->attempt.request.data[TRP_REQUEST_FLAGS_OFFSET] & TRP_REQUEST_OWN_KEY) != 0;
}

bool trp_forward_choose_again(const troupe_actor_t *self, trp_forward_t *forward, trp_retry_t retry)
{
    if (retry == TRP_RETRY_NONE) {
        return false;
    }

    trp_attempt_t *attempt = &forward->attempt;
    trp_seek_t seek = {.near = troupe_self(self), .contract = forward->route->contract};
    if (forward_has_own_key(forward)) {
        seek.home = routes_home(forward->client, seek.contract);
    } else if (attempt->key_hash != 0) {
        seek.key_hash = attempt->key_hash;
    } else {
        seek.home = attempt->servant;
    }
    if (retry == TRP_RETRY_ELSEWHERE) {
        seek.failed = attempt->servant;
    }

    trp_balancer_choice_t choice;
    if (!trp_service_directory_find(&forward->shard->rpc->directory, &seek, &choice)) {
        return false;
    }
    if (retry != TRP_RETRY_SAME_HOST && troupe_ref_equal(choice.servant, attempt->servant)) {
        return false;
    }

    if (forward_has_own_key(forward)) {
        trp_client_route_t *home = route_open(forward->client, &choice, self->dispatcher->now);
        if (home == nullptr) {
            return false;
        }
        routes_set_home(forward->client, home);
    }

    attempt->servant = choice.servant;
    return true;
}
