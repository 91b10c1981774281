/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Looking at services: who serves what, in which version, how it fares; and what passes, in plain text.
 *
 * Thread rule: any thread. Since 0.1. */

#ifndef TROUPE_SERVICES_H
#define TROUPE_SERVICES_H

#include <troupe/actor.h>
#include <troupe/layout.h>

TROUPE_BEGIN_DECLS

/* One servant that this node knows of. Valid until the callback returns. */
typedef struct troupe_service_info {
    const char *name;     /* "bank.teller" */
    uint64_t hash;        /* Of its version of the contract. */
    troupe_ref_t servant; /* Of this node or another one. */
    uint32_t instances;   /* troupe_instances_t */
    bool is_reachable;
    const char *
        refused; /* Why it doesn't go with the version that this node has; "": it does, or we have none. */
} troupe_service_info_t;

typedef void (*troupe_service_fn)(void *user, const troupe_service_info_t *info);
/* Calls `fn` for each, with a lock held: it must not call back into this room. */
TROUPE_API void troupe_services(troupe_node_t *node, troupe_service_fn fn, void *user);

/* Asks a servant for the description of its contract, which troupe_contract_load reads. `ret_size` bytes go to `out`;
 * ETOOBIG with the size needed. The errors of a call. Not on a dispatcher. */
TROUPE_API troupe_err_t troupe_service_describe(troupe_node_t *node, troupe_ref_t servant,
                                                void *out, size_t capacity, size_t *ret_size);

/* Of one method that is served here, since the node's start. */
typedef struct troupe_method_stats {
    const char *service;
    const char *method;
    uint64_t calls;    /* That were begun. */
    uint64_t errors;   /* Of them, those that ended in anything but OK, declared errors included. */
    uint64_t bytes_in; /* Messages as they went: packed, or from callers of this node in memory. */
    uint64_t bytes_out;
    uint64_t
        p50_ns; /* From its beginning to its answer; one call of eight is timed, rounded up by a quarter at most. */
    uint64_t p99_ns;
    uint64_t cancelled; /* Never begun: their callers had given up before it was their turn, */
    uint64_t expired;   /* or their time was over by then. Not among `calls`. */
} troupe_method_stats_t;

typedef void (*troupe_method_stats_fn)(void *user, const troupe_method_stats_t *stats);
/* Calls `fn` for each method that was called, as above. */
TROUPE_API void troupe_service_stats(troupe_node_t *node, troupe_method_stats_fn fn, void *user);

typedef struct troupe_error_count {
    troupe_err_t error;
    uint64_t count;
} troupe_error_count_t;

/* Of one method that proxies of this node have called, whoever serves it, since the node's start. */
typedef struct troupe_proxy_stats {
    const char *service;
    const char *method;
    uint64_t calls;  /* That have ended; of one-way calls those that have left. */
    uint64_t errors; /* Of them, those that ended in anything but OK, */
    const troupe_error_count_t *failed; /* and in what: `failed_len` errors. */
    size_t failed_len;
    uint64_t retries;   /* How often one was sent to another servant, or by another connection. */
    uint64_t bytes_out; /* Messages as they went: packed, or to servants of this node in memory. */
    uint64_t bytes_in;
    uint64_t p50_ns; /* From the call to its result; as above, and 0 for one-way calls. */
    uint64_t p99_ns;
} troupe_proxy_stats_t;

typedef void (*troupe_proxy_stats_fn)(void *user, const troupe_proxy_stats_t *stats);
/* Calls `fn` for each method that was called, as above. Proxies without a node are not counted. */
TROUPE_API void troupe_proxy_stats(troupe_node_t *node, troupe_proxy_stats_fn fn, void *user);

/* Writes calls and answers of a service ("bank.teller"; NULL: of all) to the node's log from now on, or no longer: level
 * info, room rpc, messages as troupe_layout_print has them. What is served here is `call` and `answer`, what proxies of this node
 * call is `called` and `result`. ENOENT: it is neither served here nor has a proxy been opened for it. */
TROUPE_API troupe_err_t troupe_service_dump(troupe_node_t *node, const char *service, bool is_on);

TROUPE_END_DECLS

#endif
