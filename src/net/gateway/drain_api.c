/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a program calls to drain. */

#include <troupe/client.h>

#include "actor/delivery/system_message.h"
#include "actor/threads/external_send.h"
#include "base/clock.h"
#include "net/gateway/connector/connector.h"
#include "net/gateway/drain.h"
#include "net/gateway/limits.h"
#include "net/gateway/listener/listener.h"

static bool gateway_is_idle(trp_gateway_t *gateway)
{
    (void)pthread_mutex_lock(&gateway->mutex);
    bool has_sources =
        !trp_list_is_empty(&gateway->listeners) || !trp_list_is_empty(&gateway->connectors);
    (void)pthread_mutex_unlock(&gateway->mutex);
    return !has_sources &&
           atomic_load_explicit(&gateway->drain_gate.connections, memory_order_relaxed) == 0;
}

/* A node without clients does not wait for its dispatchers; nor does one that has no time, whose sessions
 * end with /user. */
troupe_err_t trp_gateway_drain(trp_gateway_t *gateway, uint64_t deadline_ns)
{
    atomic_store_explicit(&gateway->drain_gate.is_closed, true, memory_order_seq_cst);
    if (gateway_is_idle(gateway)) {
        return TROUPE_OK;
    }
    if (deadline_ns <= trp_clock_now()) {
        bool has_clients =
            atomic_load_explicit(&gateway->drain_gate.connections, memory_order_relaxed) > 0;
        return has_clients ? TROUPE_ETIMEOUT : TROUPE_OK;
    }
    return trp_drain(&gateway->drain_gate, NULL, deadline_ns);
}

/* Drains, ends the actor, and waits for that. */
static troupe_err_t source_drain(trp_session_origin_t *source, troupe_ref_t who,
                                 uint32_t timeout_ms)
{
    uint64_t deadline = trp_clock_add(trp_clock_now(), trp_clock_from_ms(timeout_ms));
    troupe_err_t err = trp_drain(source->drain_gate, source, deadline);
    if (err == TROUPE_ESTOPPED || err == TROUPE_ENOMEM) {
        return err;
    }
    (void)!trp_external_system(source->drain_gate->runtime, who, TRP_SYSTEM_POISON);
    uint64_t until = trp_clock_now() + trp_clock_from_ms(TRP_GATEWAY_CUT_MS);
    troupe_err_t end = trp_drain_wait_closed(source, until);
    return err == TROUPE_OK ? end : err;
}

static troupe_err_t drain_check(const troupe_node_t *node, trp_gateway_t **ret_gateway)
{
    if (node == NULL) {
        return TROUPE_EINVAL;
    }
    trp_runtime_t *runtime = trp_node_runtime(node);
    *ret_gateway = trp_gateway_of(runtime);
    if (*ret_gateway == NULL) {
        return TROUPE_ENOENT;
    }
    return trp_external_is_inside(runtime) ? TROUPE_ETHREAD : TROUPE_OK;
}

troupe_err_t troupe_listener_drain(troupe_node_t *node, troupe_ref_t who, uint32_t timeout_ms,
                                   troupe_listener_info_t *ret_info)
{
    trp_gateway_t *gateway = NULL;
    if (ret_info != NULL && ret_info->size != sizeof(*ret_info)) {
        return TROUPE_EINVAL;
    }
    troupe_err_t err = drain_check(node, &gateway);
    if (err != TROUPE_OK) {
        return err;
    }
    trp_gateway_listener_t *listener = trp_gateway_find(gateway, who.id);
    if (listener == NULL) {
        return TROUPE_ENOENT;
    }
    err = source_drain(&listener->source, who, timeout_ms);
    if (ret_info != NULL) {
        trp_gateway_listener_get(listener, ret_info);
    }
    trp_gateway_listener_unref(&listener);
    return err;
}

troupe_err_t troupe_connector_drain(troupe_node_t *node, troupe_ref_t who, uint32_t timeout_ms)
{
    trp_gateway_t *gateway = NULL;
    troupe_err_t err = drain_check(node, &gateway);
    if (err != TROUPE_OK) {
        return err;
    }
    trp_connector_t *connector = trp_connector_find(gateway, who.id);
    if (connector == NULL) {
        return TROUPE_ENOENT;
    }
    err = source_drain(&connector->source, who, timeout_ms);
    trp_session_origin_unref(&connector->source);
    return err;
}
