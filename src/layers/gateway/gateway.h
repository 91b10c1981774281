/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The gateway module of a node. Thread rule: see each function. */

#ifndef TROUPE_GATEWAY_GATEWAY_H
#define TROUPE_GATEWAY_GATEWAY_H

#include <pthread.h>

#include <troupe/gateway.h>

#include "base/list.h"
#include "gateway/drain_gate.h"
#include "gateway/listener/trusted_proxies.h"
#include "gateway/output/slow_clients.h"

typedef struct trp_gateway_listener trp_gateway_listener_t;
struct troupe_protocol;

typedef struct trp_gateway {
    trp_runtime_t *runtime;
    pthread_mutex_t mutex;
    trp_list_t listeners;
    trp_list_t connectors;
    trp_drain_gate_t drain_gate;
    /* Reads a protocol's counters, by troupe_outcome_t. Protocols are a higher module, so the node sets this before
     * it starts. May be NULL. */
    void (*read_protocol)(const struct troupe_protocol *protocol, uint64_t *ret_counts);
    trp_slow_clients_board_t slow_clients;
    _Atomic uint32_t peers; /* The other members of the cluster, whose links need descriptors. */
    /* Set these before the runtime starts. */
    size_t output_size_max; /* The limit on queued output for all clients. */
    uint64_t gather_ns_max; /* The longest delay for batching output. */
    trp_trusted_proxies_t trusted_proxies;
    /* The name under which a session's client has logged in, or "". Set before the start; may be NULL. */
    const char *(*user_of)(const troupe_actor_t *session);
    const char *(*name_of)(const troupe_actor_t *session); /* Likewise, what it calls itself. */
} trp_gateway_t;

/* Create before the runtime starts, and destroy after it stops. */
troupe_err_t trp_gateway_create(trp_runtime_t *runtime, trp_gateway_t **ret_gateway);
void trp_gateway_destroy(trp_gateway_t **gateway);

/* The gateway of a node; NULL: it has none. Any thread. */
trp_gateway_t *trp_gateway_of(const trp_runtime_t *runtime);

/* Refuses new clients and ends all sessions gracefully, for shutdown. ETIMEOUT: some were aborted. Any thread but a
 * dispatcher's. */
troupe_err_t trp_gateway_drain(trp_gateway_t *gateway, uint64_t deadline_ns);

/* Listens below /system. The sessions run on the system dispatcher, and pass `drain_gate` instead of the gateway's, so
 * they outlast a hung dispatcher and the node's drain. The gate outlives the runtime. Any thread but a dispatcher's. */
troupe_err_t trp_gateway_listen_system(trp_runtime_t *runtime, const troupe_listener_options_t *options,
                                       trp_drain_gate_t *drain_gate, troupe_ref_t *ret_listener);
/* The same for a connector. */
troupe_err_t trp_gateway_connect_system(trp_runtime_t *runtime, const troupe_connect_options_t *options,
                                        trp_drain_gate_t *drain_gate, troupe_ref_t *ret_connector);

/* Registers and unregisters a listener. Any thread. */
void trp_gateway_enter(trp_gateway_t *gateway, trp_gateway_listener_t *listener);
void trp_gateway_leave(trp_gateway_t *gateway, trp_gateway_listener_t *listener);
/* A reference to the listener with that id, or NULL. Any thread. */
trp_gateway_listener_t *trp_gateway_find(trp_gateway_t *gateway, uint64_t id);

#endif
