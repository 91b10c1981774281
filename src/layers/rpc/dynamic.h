/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Calls without generated code. The contract is fetched from the servant, and methods are called by name, with JSON.
 *
 * Thread rule: not on dispatchers; each object belongs to one thread. */

#ifndef TROUPE_RPC_DYNAMIC_H
#define TROUPE_RPC_DYNAMIC_H

#include <stdint.h>

#include <troupe/call.h>

#include "base/buf.h"

constexpr uint32_t TRP_DYNAMIC_TEXT_SIZE = 512;
constexpr uint32_t TRP_DYNAMIC_NAME_SIZE = 256; /* A service name, including the NUL. */

/* ---- services -------------------------------------------------------------------------------- */

typedef struct trp_dynamic_service {
    void *description;
    troupe_contract_t *contract; /* Loaded from `description`. */
    troupe_service_t service;    /* With description and hash set, as proxies require. */
} trp_dynamic_service_t;

void trp_dynamic_service_fini(trp_dynamic_service_t *service);

/* Fetches a servant's description and loads it. May return any error of a call. */
troupe_err_t trp_dynamic_service_ask(trp_dynamic_service_t *service, troupe_node_t *node, troupe_ref_t servant,
                                     uint64_t deadline_ns, char ret_text[TRP_DYNAMIC_TEXT_SIZE]);

/* As above, for the service `name` behind the endpoint in `where`. EUNREACHABLE, EAUTH. */
troupe_err_t trp_dynamic_service_fetch(trp_dynamic_service_t *service, const troupe_proxy_options_t *where,
                                       const char *name, uint32_t timeout_ms, char ret_text[TRP_DYNAMIC_TEXT_SIZE]);

/* Lists the services behind an endpoint, with only their name, hash and instance mode. Errors as above. */
troupe_err_t trp_dynamic_list(const troupe_proxy_options_t *where, uint32_t timeout_ms, troupe_service_fn fn,
                              void *user, char ret_text[TRP_DYNAMIC_TEXT_SIZE]);

/* Whether the node has found the served version `hash` compatible. With a deadline of 0, a dispatcher may ask too. */
bool trp_dynamic_service_accepts(const trp_dynamic_service_t *service, troupe_node_t *node, uint64_t hash,
                                 uint64_t deadline_ns);

/* Prints the contract as IDL. ENOMEM, ETOOBIG. */
troupe_err_t trp_dynamic_service_write(const trp_dynamic_service_t *service, trp_buf_t *out);

/* ---- calls ----------------------------------------------------------------------------------- */

typedef struct trp_dynamic_call {
    troupe_node_t *node; /* NULL: an endpoint. */
    /* The service's location. `service` and `timeout_ms` are ignored. */
    troupe_proxy_options_t where;
    const trp_dynamic_service_t *service;
    const char *method;
    trp_view_t body; /* JSON; empty: a message without members. */
    troupe_call_options_t options;
    uint64_t deadline_ns; /* For the answer, or a stream's first reply. */
    uint32_t timeout_ms;  /* For each further reply of a stream. */
    uint32_t replies_max; /* A stream is cancelled after this many replies; 0: never. */
    /* Gets each reply as JSON. An error ends the call. */
    troupe_err_t (*on_reply)(void *context, trp_view_t json);
    /* Polled while waiting; true cancels the call. May be NULL. */
    bool (*is_over)(void *context);
    void *context;
} trp_dynamic_call_t;

/* The outcome of a call. */
typedef struct trp_dynamic_end {
    troupe_err_t error;
    bool is_begun;                    /* False: the request was never sent. */
    const char *raised;               /* The declared error's name, owned by the contract; or NULL. */
    trp_buf_t data;                   /* Its data, as JSON. */
    char text[TRP_DYNAMIC_TEXT_SIZE]; /* The error text; "" on success. */
} trp_dynamic_end_t;

/* Splits "bank.teller.open" into service and method. False: there is no dot, or the name is too long. */
bool trp_dynamic_split(const char *target, char ret_service[TRP_DYNAMIC_NAME_SIZE], const char **ret_method);

/* For a caller that sends the request itself, on any thread. Sets the method and message, which lies in `memory` and
 * in the call's body. After an error, the text of `ret_end` says why. EINVAL, ENOMEM. */
troupe_err_t trp_dynamic_prepare(const trp_dynamic_call_t *call, troupe_memory_t *memory, troupe_request_t *ret_request,
                                 trp_dynamic_end_t *ret_end);

/* Makes the call and waits for its end. Release `ret_end` with trp_dynamic_end_fini. */
void trp_dynamic_call(const trp_dynamic_call_t *call, trp_dynamic_end_t *ret_end);
void trp_dynamic_end_fini(trp_dynamic_end_t *end);

#endif
