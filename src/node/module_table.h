/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The modules of this build, and the fields that they keep in a node. Only modules read these fields.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_NODE_MODULE_TABLE_H
#define TROUPE_NODE_MODULE_TABLE_H

#include <stddef.h>

typedef struct trp_modules {
    const struct trp_module *const *items; /* Lower layers first, and then NULL. */
    size_t len;
    const char *const *missing_options; /* Prefixes of the keys that this build refuses, and then NULL. */
    const char *why_missing;
} trp_modules_t;

extern const trp_modules_t trp_modules;
extern const struct trp_module trp_trace_module, trp_gateway_module, trp_http_module, trp_entity_module,
    trp_durable_module, trp_rpc_module, trp_nats_module, trp_hub_module;

typedef struct trp_clients {
    struct trp_client *items; /* In the arena; they point into the option's list, too. */
    size_t len;
} trp_clients_t;

typedef struct trp_module_settings {
    trp_clients_t clients;                 /* How services are called. */
    const char *monitor_token;             /* From the option or the file; NULL: none. */
    const struct trp_collector *collector; /* NULL: no spans are exported. */
} trp_module_settings_t;

typedef struct trp_module_states {
    struct trp_tracing *tracing; /* NULL: tracing is off. */
    struct trp_gateway *gateway;
    struct trp_drain_gate *http_gate; /* Never closed: the probes answer while the node drains. */
    struct trp_entities *entities;
    struct trp_lease_thread *_Atomic lease_thread; /* NULL: another strategy, or not started. */
    struct trp_durable *durable;
    struct trp_rpc *rpc;
    struct trp_nats *nats; /* NULL: no listener for NATS clients. */
} trp_module_states_t;

#endif
