/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The gateway module of a node. Thread rule: each function says. */

#ifndef TROUPE_GATEWAY_GATEWAY_H
#define TROUPE_GATEWAY_GATEWAY_H

#include <pthread.h>

#include <troupe/gateway.h>

#include "base/list.h"
#include "net/gateway/drain_gate.h"
#include "net/gateway/listener/trusted_proxies.h"
#include "net/gateway/output/slow_clients.h"

typedef struct trp_gateway_listener trp_gateway_listener_t;
struct troupe_protocol;

typedef struct trp_gateway {
    trp_runtime_t *runtime;
    pthread_mutex_t mutex;
    trp_list_t listeners; /* Those that listen. */
    trp_list_t connectors;
    trp_drain_gate_t drain_gate;
    /* Reads the counters of a protocol, by troupe_outcome_t; set by the node before the start, since
     * protocols are above this module. NULL: nobody does. */
    void (*read_protocol)(const struct troupe_protocol *protocol, uint64_t *ret_counts);
    trp_slow_clients_board_t slow_clients;
    /* Before the runtime's start: */
    size_t output_size_max; /* Bytes that may wait for all clients. */
    uint64_t gather_ns_max; /* The longest delay for batching output. */
    trp_trusted_proxies_t trusted_proxies;
} trp_gateway_t;

/* Before the runtime's start; after its stop. */
troupe_err_t trp_gateway_create(trp_runtime_t *runtime, trp_gateway_t **ret_gateway);
void trp_gateway_destroy(trp_gateway_t **gateway);

/* The gateway of a node; NULL: it has none. Any thread. */
trp_gateway_t *trp_gateway_of(const trp_runtime_t *runtime);

/* For the end of the node: nobody comes in any more, and all sessions end in order. ETIMEOUT: some were cut
 * off. Any thread but a dispatcher's. */
troupe_err_t trp_gateway_drain(trp_gateway_t *gateway, uint64_t deadline_ns);

/* Listens below /system. The sessions run on the system dispatcher, and pass `drain_gate` instead of the gateway's, so
 * they outlast a hung dispatcher and the node's drain. The gate outlives the runtime. Any thread but a dispatcher's. */
troupe_err_t trp_gateway_listen_system(trp_runtime_t *runtime,
                                       const troupe_listener_options_t *options,
                                       trp_drain_gate_t *drain_gate, troupe_ref_t *ret_listener);

/* Registers and unregisters a listener. Any thread. */
void trp_gateway_enter(trp_gateway_t *gateway, trp_gateway_listener_t *listener);
void trp_gateway_leave(trp_gateway_t *gateway, trp_gateway_listener_t *listener);
/* A reference to the listener with that id; NULL. Any thread. */
trp_gateway_listener_t *trp_gateway_find(trp_gateway_t *gateway, uint64_t id);

#endif
