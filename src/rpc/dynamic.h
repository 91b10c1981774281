/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Services without generated code: their contracts are asked of who serves them, and called by names and with JSON, as
 * people write them.
 *
 * Thread rule: threads that are no dispatchers; each object belongs to one. */

#ifndef TROUPE_RPC_DYNAMIC_H
#define TROUPE_RPC_DYNAMIC_H

#include <stdbool.h>
#include <stdint.h>

#include <troupe/call.h>
#include <troupe/services.h>

#include "base/buf.h"

#define TRP_DYNAMIC_TEXT_SIZE 512u
#define TRP_DYNAMIC_NAME_SIZE 256u /* Of a service, with its zero. */
#define TRP_DYNAMIC_HEADERS_MAX 32u

/* ---- services -------------------------------------------------------------------------------- */

typedef struct trp_dynamic_service {
    void *description;
    troupe_contract_t *contract; /* Loaded from it. */
    troupe_service_t service;    /* Of the contract, and complete: proxies take it. */
} trp_dynamic_service_t;

void trp_dynamic_service_fini(trp_dynamic_service_t *service);

/* Asks a servant, and reads what it answers. The errors of a call, too. */
troupe_err_t trp_dynamic_service_ask(trp_dynamic_service_t *service, troupe_node_t *node,
                                     troupe_ref_t servant, uint64_t deadline_ns,
                                     char ret_text[TRP_DYNAMIC_TEXT_SIZE]);

/* The same by an endpoint, whose address and TLS are in the options, of the service of that name. EUNREACHABLE, EAUTH. */
troupe_err_t trp_dynamic_service_fetch(trp_dynamic_service_t *service,
                                       const troupe_proxy_options_t *where, const char *name,
                                       uint32_t timeout_ms, char ret_text[TRP_DYNAMIC_TEXT_SIZE]);

/* What is served behind an endpoint; of the infos name, version and instances are there. The same errors. */
troupe_err_t trp_dynamic_list(const troupe_proxy_options_t *where, uint32_t timeout_ms,
                              troupe_service_fn fn, void *user,
                              char ret_text[TRP_DYNAMIC_TEXT_SIZE]);

/* Writes the contract in its own language. ENOMEM, ETOOBIG. */
troupe_err_t trp_dynamic_service_write(const trp_dynamic_service_t *service, trp_buf_t *out);

/* ---- calls ----------------------------------------------------------------------------------- */

typedef struct trp_dynamic_call {
    troupe_node_t *node; /* NULL: an endpoint. */
    /* Where the service is; the rest of the options is not looked at. */
    troupe_proxy_options_t where;
    const trp_dynamic_service_t *service;
    const char *method;
    trp_view_t body; /* JSON; empty: a message without members. */
    troupe_call_options_t options;
    uint64_t deadline_ns; /* Of the answer, or of the first reply of a stream. */
    uint32_t timeout_ms;  /* For each further reply of a stream. */
    uint32_t replies_max; /* Then a stream is cancelled; 0: never. */
    /* Gets each reply as JSON. An error ends the call. */
    troupe_err_t (*on_reply)(void *context, trp_view_t json);
    /* Asked every now and then: whether nobody waits for it any more. NULL: somebody does. */
    bool (*is_over)(void *context);
    void *context;
} trp_dynamic_call_t;

/* What became of it. */
typedef struct trp_dynamic_end {
    troupe_err_t error;
    bool is_begun;      /* False: the request was not even sent. */
    const char *raised; /* Name of the declared error, which the contract has; NULL: none was. */
    trp_buf_t data;     /* Its data, as JSON. */
    char text[TRP_DYNAMIC_TEXT_SIZE]; /* What is wrong, for people; "" when all went well. */
} trp_dynamic_end_t;

/* Reads headers as people write them, "name=value", into TRP_DYNAMIC_HEADERS_MAX places. False: one has no name, or
 * there are too many. They point into the texts. */
bool trp_dynamic_read_headers(const char *const *texts, size_t len, troupe_header_t *ret_headers);
/* Splits "bank.teller.open" into service and method. False: there is no dot, or the name is too long. */
bool trp_dynamic_split(const char *target, char ret_service[TRP_DYNAMIC_NAME_SIZE],
                       const char **ret_method);

/* For a caller that sends the request itself, on any thread. Sets its method, and its message, which lies in `memory` and
 * in the call's body. After an error, the text of `ret_end` says why. EINVAL, ENOMEM. */
troupe_err_t trp_dynamic_prepare(const trp_dynamic_call_t *call, troupe_memory_t *memory,
                                 troupe_request_t *ret_request, trp_dynamic_end_t *ret_end);

/* Calls, and waits until it is over. `ret_end` is for trp_dynamic_end_fini. */
void trp_dynamic_call(const trp_dynamic_call_t *call, trp_dynamic_end_t *ret_end);
void trp_dynamic_end_fini(trp_dynamic_end_t *end);

#endif
