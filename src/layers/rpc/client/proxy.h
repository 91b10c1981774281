/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Proxies, and their outgoing requests. A request lives on the caller's stack until it is sent; then a slot or an
 * ask keeps what the result needs.
 *
 *     troupe_request_t --trp_rpc_request_write--> head | headers | body --> servant
 *
 * Thread rule: any. */

#ifndef TROUPE_RPC_CLIENT_PROXY_H
#define TROUPE_RPC_CLIENT_PROXY_H

#include <stdatomic.h>
#include <stdint.h>

#include <troupe/actor.h>
#include <troupe/node.h>

#include "base/thread.h"
#include "rpc/connection/state.h"
#include "rpc/frame.h"
#include "rpc/internal.h"

constexpr uint32_t TRP_RPC_REQUEST_INLINE_SIZE = 5120; /* Larger requests need an allocation. */
constexpr uint32_t TRP_KEY_SIZE_MAX = 255;

struct troupe_proxy {
    /* Every call writes these two fields and only reads the rest, so they have their own cache line. */
    _Atomic uint32_t refs;                  /* 1 + calls in flight + `held`. */
    _Atomic uint32_t turn;                  /* Round-robin counter. */
    alignas(TRP_CACHE_LINE) trp_rpc_t *rpc; /* NULL: calls use `connection`. */
    trp_rpc_connection_t *connection;
    trp_pending_table_t *pending;
    const troupe_service_t *service;
    trp_client_stats_t *client_stats; /* NULL: calls are not counted. */
    trp_log_t *log;                   /* The node's log, for dumped and slow calls. */
    trp_tracer_t *tracer;             /* NULL: tracing is off. */
    uint64_t slow_ns;
    trp_entry_t *entry; /* NULL: all calls go to `fixed`. */
    trp_balancer_choice_t fixed;
    /* Holds the verdict on the version of `fixed`; NULL: same as ours. */
    trp_entry_t *version_entry;
    uint32_t timeout_ms;
    uint32_t dispatch_timeout_ms;
    uint32_t calls_max;
    size_t reply_size_max;
    char *principal;       /* NULL: anonymous. */
    char *token;           /* From the configuration; may be NULL. */
    uint64_t number;       /* Random id; the key of its per-caller instance. */
    _Atomic uint64_t home; /* Rank of the host of its per-caller instance; 0: none yet. */
    troupe_interceptor_t interceptors[TROUPE_INTERCEPTORS_MAX];
    uint32_t interceptor_len;
    bool is_for_outside_user; /* A hub or the NATS listener calls for a client that has logged in. */
    _Atomic bool is_closed;   /* Stops retries. */
    _Atomic uint32_t held;    /* References that do not count towards `calls_max`. */
    uint32_t fork_depth;      /* trp_fork_depth when the proxy was opened. */
};

/* False in a forked child for a proxy of the parent. */
static inline bool trp_proxy_is_usable(const troupe_proxy_t *proxy)
{
    if (proxy == nullptr) {
        return false;
    }
    if (proxy->rpc != nullptr) {
        return !trp_runtime_is_inherited(proxy->rpc->runtime);
    }
    return proxy->fork_depth == trp_fork_depth;
}

/* For TRP_REFUSE_IF. A proxy for an endpoint has no node. */
static inline trp_caller_t trp_proxy_caller(const char *call, const troupe_proxy_t *proxy)
{
    const bool has_node = proxy != nullptr && proxy->rpc != nullptr;
    return (trp_caller_t){.call = call, .runtime = has_node ? proxy->rpc->runtime : nullptr};
}

static inline trp_caller_t trp_request_caller(const troupe_request_t *request)
{
    return trp_proxy_caller("a call of a service", request->proxy);
}

static inline trp_caller_t trp_slot_caller(const char *call, const troupe_slot_t *slot)
{
    return trp_proxy_caller(call, slot != nullptr ? slot->inflight.proxy : nullptr);
}

/* Takes a reference for a new call. EFULL: `calls_max` is reached. */
troupe_err_t trp_proxy_ref(troupe_proxy_t *proxy);
void trp_proxy_unref(troupe_proxy_t *proxy);
/* Take and drop a reference that does not count as a call. */
void trp_proxy_hold(troupe_proxy_t *proxy);
void trp_proxy_release(troupe_proxy_t *proxy);
/* Returns why the service cannot be called. Only for proxies without a connection. */
troupe_err_t trp_proxy_explain(const troupe_proxy_t *proxy, char ret_text[TRP_SERVICE_DIRECTORY_TEXT_SIZE]);
/* Replaces a proxy within the cluster, or NULL, with an unused one for another version of its service. The per-caller
 * session and the calls in flight go on. */
void trp_proxy_replace(troupe_proxy_t **proxy_p, troupe_proxy_t *fresh);
/* The host of the proxy's per-caller instances; none if the service has no such instances. */
troupe_ref_t trp_proxy_session_host(troupe_proxy_t *proxy);
/* The troupe_instances_t of the servant that gets the calls for this key. KEY if there is none. */
uint32_t trp_proxy_instances(troupe_proxy_t *proxy, troupe_text_t key);

/* ---- requests -------------------------------------------------------------------------------- */

typedef struct trp_rpc_request {
    troupe_proxy_t *proxy;
    const troupe_method_t *method;
    uint64_t now_ns; /* This and the deadline are 0 for a one-way call. */
    uint64_t deadline_ns;
    uint64_t key_hash;       /* Selects the servant; 0: any servant. */
    bool is_within;          /* The call is nested in an outer call. */
    uint64_t within_ns;      /* The inherited deadline; 0: none. */
    troupe_ref_t within;     /* The outer call's caller. */
    troupe_text_t principal; /* The outer call's if nested, otherwise the proxy's. */
    trp_balancer_choice_t choice;
    uint32_t turn; /* The balancer's sequence number when `choice` was made. */
    bool is_local; /* See trp_proxy_is_local. */
    size_t size;
    uint8_t *data;          /* Points to `buffer` or `block`. */
    trp_rpc_buffer_t block; /* For a request that outgrows `buffer`. */
    alignas(8) uint8_t buffer[TRP_RPC_REQUEST_INLINE_SIZE];
} trp_rpc_request_t;

/* Writes the request, chooses a servant and begins the interceptors. Returns the errors of troupe_proxy_call that
 * are detected before sending. The caller must end the interceptors that have begun. */
troupe_err_t trp_rpc_request_write(trp_rpc_request_t *outgoing, const troupe_request_t *request,
                                   trp_inflight_t *inflight);
/* Whether the request has no key, although its service needs one. It explains an EINVAL of the above. */
#define TRP_RPC_RULE_KEY "the service needs a key"
bool trp_request_lacks_key(const troupe_request_t *request);
void trp_rpc_request_end(trp_rpc_request_t *outgoing);
/* Whether the chosen servant has been withdrawn since. If this returns false after the call has taken its slot, a
 * stopping node waits for the call. */
bool trp_rpc_request_is_late(const trp_rpc_request_t *outgoing);

typedef struct trp_time_left {
    uint64_t now_ns;
    uint64_t deadline_ns; /* 0: none. */
} trp_time_left_t;

/* Whether the servant accepts objects from this proxy: it is on this node and has the same tables. */
static inline bool trp_proxy_is_local(const troupe_proxy_t *proxy, const trp_balancer_choice_t *choice)
{
    return choice->service == proxy->service;
}

/* Whether `method`, which may be any pointer, is in the service's method table. The table may be NULL. */
static inline bool trp_proxy_has_method(const troupe_proxy_t *proxy, const troupe_method_t *method)
{
    const troupe_service_t *service = proxy->service;
    return (uintptr_t)method - (uintptr_t)service->methods < service->method_len * sizeof(*method);
}

/* Sets the frame's time, contract hash and call id for the chosen servant. */
void trp_request_set_target(const troupe_proxy_t *proxy, uint8_t *frame, const trp_balancer_choice_t *choice,
                            uint64_t id, trp_time_left_t time);

/* Sends a frame from a plain thread. Waits for queue space until `space_deadline_ns`; 0: does not wait. EFULL,
 * EUNREACHABLE, ENODE, ESTOPPED, EOVERLOAD. */
troupe_err_t trp_proxy_post(const troupe_proxy_t *proxy, troupe_ref_t servant, uint64_t id, trp_view_t frame,
                            uint64_t space_deadline_ns);

/* Chooses the servant for a retry after `error`. False: the call is not retried. */
bool trp_attempt_retry(trp_attempt_t *attempt, trp_inflight_t *inflight, troupe_err_t error,
                       trp_balancer_choice_t *ret_choice);
/* The retry state for a new request. It borrows the request's bytes. */
trp_attempt_t trp_rpc_request_attempt(const trp_rpc_request_t *outgoing);

/* ---- results --------------------------------------------------------------------------------- */

/* An answer, or the error that ended the call without one. */
typedef struct trp_outcome {
    troupe_err_t error;
    troupe_ref_t servant;
    trp_view_t frame;
    bool is_local; /* The message has a local type, so it may carry an object. */
    bool is_kept;  /* The frame outlives the result, and need not be copied. */
} trp_outcome_t;

typedef struct trp_answer_body {
    trp_view_t bytes;
    bool is_object;
    bool is_kept; /* As in trp_outcome_t. */
} trp_answer_body_t;

/* Decodes the outcome into `result`, which may be NULL, and ends the interceptors. Returns the result's error. */
troupe_err_t trp_result_read(troupe_result_t *result, trp_inflight_t *inflight, const trp_outcome_t *outcome);
/* Decodes one reply of a stream. */
troupe_err_t trp_result_read_item(troupe_result_t *result, trp_inflight_t *inflight, troupe_ref_t servant,
                                  const trp_answer_body_t *item);
/* Decodes the last answer of a successful stream. Returns EEND. */
troupe_err_t trp_result_read_end(troupe_result_t *result, trp_inflight_t *inflight, const trp_outcome_t *outcome);
/* Sets the result of a call that was never sent, and returns `error`. `request` may be NULL. */
troupe_err_t trp_result_fail(troupe_result_t *result, const troupe_request_t *request, troupe_err_t error);
/* Log a call and its result. `result` may be NULL. */
void trp_inflight_log(trp_inflight_t *inflight, const void *message);
void trp_inflight_log_result(const trp_inflight_t *inflight, troupe_err_t error, const troupe_result_t *result);
/* Warns of a call whose result has taken `services.slow_ms`. */
void trp_inflight_log_slow(const trp_inflight_t *inflight, troupe_err_t error, const troupe_result_t *result);
/* Begin and end a call. Ending counts the call and ends its interceptors; ending it again does nothing. */
static inline void trp_inflight_begin(trp_inflight_t *inflight, const troupe_request_t *request)
{
    const trp_service_stats_t fresh = {.is_open = true};
    inflight->proxy = request->proxy;
    inflight->method = request->method;
    inflight->attempt = nullptr;
    inflight->begun_ns = 0;
    inflight->tally = fresh;
    inflight->memos.len = 0;
    inflight->memos.headers = trp_view_make(nullptr, 0);

    if (request->proxy->client_stats != nullptr &&
        TRP_UNLIKELY(trp_client_stats_is_dumped(request->proxy->client_stats))) {
        trp_inflight_log(inflight, request->message);
    }
}
void trp_inflight_end(trp_inflight_t *inflight, troupe_err_t error);

/* The outcome of a completed slot. */
trp_outcome_t trp_slot_outcome(const troupe_slot_t *slot);
/* The pending table's `retry` hook: sends a failed call to another servant. */
bool trp_slot_retry(void *context, troupe_slot_t *slot, troupe_err_t error);

#endif
