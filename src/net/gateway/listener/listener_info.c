/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What is known of a listener. */

#include "base/text.h"
#include "net/gateway/listener/listener.h"

static uint64_t info_load(const _Atomic uint64_t *counter)
{
    return atomic_load_explicit(counter, memory_order_relaxed);
}

void trp_gateway_listener_get(const trp_gateway_listener_t *listener,
                              troupe_listener_info_t *ret_info)
{
    const trp_session_origin_t *source = &listener->source;
    /* First, and acquire: who sees that a session has gone sees what it has counted. */
    uint64_t connections = atomic_load_explicit(&source->connections, memory_order_acquire);
    *ret_info = (troupe_listener_info_t){
        .size = sizeof(*ret_info),
        .accepted = info_load(&listener->accepted),
        .refused = info_load(&source->refused),
        .handshakes_failed = info_load(&source->handshakes_failed),
        .handshakes_delayed = info_load(&source->handshakes_delayed),
        .connections = connections,
        .errors = info_load(&listener->errors),
        .is_draining = trp_session_origin_is_draining(source),
        .cut = info_load(&source->cut),
        .refused_full = info_load(&source->refused_full),
        .refused_address = info_load(&listener->refused_address),
        .crowded = info_load(&source->crowded),
        .refused_rate = info_load(&listener->refused_rate),
    };
    for (size_t i = 0; i < TROUPE_SESSION_ENDS; i++) {
        ret_info->ended[i] = info_load(&source->past.ended[i]);
    }
    trp_gateway_drops_get(&listener->drops, &ret_info->dropped);
    (void)trp_text_copy(ret_info->address, sizeof(ret_info->address), source->address);
}
