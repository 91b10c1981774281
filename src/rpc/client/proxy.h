/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Proxies, and the way of a request from them: drafts. A draft lies on the caller's stack until it is sent; then a slot
 * or an ask keeps what the result needs.
 *
 *     troupe_request_t --trp_rpc_request_write--> draft: head | headers | body --> servant
 *
 * Thread rule: any. */

#ifndef TROUPE_RPC_CLIENT_PROXY_H
#define TROUPE_RPC_CLIENT_PROXY_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include <troupe/node.h>
#include <troupe/ref.h>

#include "base/thread.h"
#include "rpc/connection/connection.h"
#include "rpc/frame.h"
#include "rpc/internal.h"

#define TRP_DRAFT_ROOM 5120u /* Requests up to this size are written without an allocation. */
#define TRP_KEY_SIZE_MAX 255u

struct troupe_proxy {
    /* Each call writes these two, on whichever thread, and reads the rest: hence the lines. */
    _Atomic uint32_t refs; /* One, one for each call under way, and those that are `held`. */
    _Atomic uint32_t turn; /* For choosing servants in turn. */
    TRP_ALIGNED(TRP_CACHE_LINE) trp_rpc_t *rpc; /* NULL: it has a connection. */
    trp_rpc_connection_t *connection;
    trp_pending_table_t *pending;
    const troupe_service_t *service;
    trp_client_stats_t *client_stats; /* Where its calls are counted; NULL: they aren't. */
    trp_log_t *log;                   /* Where they are shown; its node's. */
    trp_entry_t *entry;               /* NULL: there is one servant. */
    trp_balancer_choice_t fixed;      /* That one. */
    trp_entry_t *judge; /* Knows whether its other version goes with ours; NULL: it has ours. */
    uint32_t timeout_ms;
    uint32_t dispatch_timeout_ms;
    uint32_t calls_max;
    size_t reply_size_max;
    char *principal;       /* NULL: nobody. */
    char *token;           /* Of the configuration; NULL: none. */
    uint64_t number;       /* Names it among all callers. */
    _Atomic uint64_t home; /* The rank of the servant that has its own instance; 0: none has. */
    troupe_interceptor_t interceptors[TROUPE_INTERCEPTORS_MAX];
    uint32_t interceptor_len;
    _Atomic bool is_closed; /* Nothing is sent again. */
    _Atomic uint32_t held;  /* References of calls that have one already. */
    uint32_t fork_depth;    /* Of the process that opened it. */
};

/* False in a forked child for a proxy of the parent. */
static inline bool trp_proxy_is_usable(const troupe_proxy_t *proxy)
{
    return proxy != NULL && (proxy->rpc != NULL ? !trp_runtime_is_inherited(proxy->rpc->runtime)
                                                : proxy->fork_depth == trp_fork_depth);
}

/* One more call is under way. EFULL. */
troupe_err_t trp_proxy_ref(troupe_proxy_t *proxy);
void trp_proxy_unref(troupe_proxy_t *proxy);
/* A reference that doesn't count as a call, and its end. */
void trp_proxy_hold(troupe_proxy_t *proxy);
void trp_proxy_release(troupe_proxy_t *proxy);
/* Why it can't be called; OK: it can. Not for those with a connection. */
troupe_err_t trp_proxy_explain(const troupe_proxy_t *proxy,
                               char ret_text[TRP_SERVICE_DIRECTORY_TEXT_SIZE]);

/* ---- drafts ---------------------------------------------------------------------------------- */

typedef struct trp_draft {
    troupe_proxy_t *proxy;
    const troupe_method_t *method;
    uint64_t now_ns; /* Both 0: it is a one-way call, and nobody looked at the clock. */
    uint64_t deadline_ns;
    uint64_t key_hash;       /* Which servant has the key; 0: any servant. */
    bool is_within;          /* It is made for a call that is served, */
    uint64_t within_ns;      /* which ends then; 0: nothing of it bounds this one, */
    troupe_ref_t within;     /* is awaited by that caller, */
    troupe_text_t principal; /* and this is its principal; else the proxy's. */
    trp_balancer_choice_t choice;
    uint32_t turn; /* Of the row of servants that it was chosen from. */
    bool is_local; /* Its servant has the proxy's tables. */
    size_t size;
    uint8_t *data;  /* `room`, or `block`. */
    uint8_t *block; /* Allocated; NULL: none. */
    TRP_ALIGNED(8) uint8_t room[TRP_DRAFT_ROOM];
} trp_draft_t;

/* Writes the request, chooses a servant, and lets the interceptors begin. The errors of troupe_proxy_call that are known
 * before it is sent; the interceptors that have begun are the caller's to end. */
troupe_err_t trp_rpc_request_write(trp_draft_t *draft, const troupe_request_t *request,
                                   trp_underway_t *underway);
void trp_rpc_request_end(trp_draft_t *draft);
/* Whether its servant has been taken back since it was chosen. Who has a slot by now and hears no is waited for there. */
bool trp_rpc_request_is_late(const trp_draft_t *draft);

typedef struct trp_time_left {
    uint64_t now_ns;
    uint64_t deadline_ns; /* 0: none. */
} trp_time_left_t;

/* Whether a servant takes objects of the proxy's: it is on this node, and has the same tables. */
static inline bool trp_proxy_is_local(const troupe_proxy_t *proxy,
                                      const trp_balancer_choice_t *choice)
{
    return choice->service == proxy->service;
}

/* Whether a method, which may be anybody's, is in the table of the proxy's service. One without methods has no table. */
static inline bool trp_proxy_has_method(const troupe_proxy_t *proxy, const troupe_method_t *method)
{
    const troupe_service_t *service = proxy->service;
    return (uintptr_t)method - (uintptr_t)service->methods < service->method_len * sizeof(*method);
}

/* Makes a frame one for that servant, with that id to answer to. */
void trp_request_aim(const troupe_proxy_t *proxy, uint8_t *frame,
                     const trp_balancer_choice_t *choice, uint64_t id, trp_time_left_t time);

/* Sends a frame from a plain thread. Waits for room until `room_deadline_ns`; 0: not at all. EFULL, EUNREACHABLE, ENODE,
 * ESTOPPED, EOVERLOAD. */
troupe_err_t trp_proxy_post(const troupe_proxy_t *proxy, troupe_ref_t servant, uint64_t id,
                            trp_view_t frame, uint64_t room_deadline_ns);

/* Another servant for a call that `error` has ended without an answer; false: it isn't tried again. */
bool trp_attempt_again(trp_attempt_t *attempt, trp_underway_t *underway, troupe_err_t error,
                       trp_balancer_choice_t *ret_choice);
/* What is kept of a draft to send it again; the request is borrowed. */
trp_attempt_t trp_rpc_request_attempt(const trp_draft_t *draft);

/* ---- results --------------------------------------------------------------------------------- */

/* What came: an answer, or an error without one. */
typedef struct trp_outcome {
    troupe_err_t error;
    troupe_ref_t servant;
    trp_view_t frame;
    bool is_local; /* Of a local type: it may carry an object. */
    bool is_kept;  /* The frame stays where it is until the result has been freed. */
} trp_outcome_t;

/* An answer's message, and what it is. */
typedef struct trp_answer_body {
    trp_view_t bytes;
    bool is_object;
    bool is_kept; /* As above. */
} trp_answer_body_t;

/* Reads it into the result, which copies what it needs; `result` may be NULL. The interceptors end. Returns the
 * result's error. */
troupe_err_t trp_result_read(troupe_result_t *result, trp_underway_t *underway,
                             const trp_outcome_t *outcome);
/* One reply of a stream. */
troupe_err_t trp_result_read_item(troupe_result_t *result, trp_underway_t *underway,
                                  troupe_ref_t servant, const trp_answer_body_t *item);
/* The last answer of a stream that has ended well. Returns EEND, the result's error. */
troupe_err_t trp_result_read_end(troupe_result_t *result, trp_underway_t *underway,
                                 const trp_outcome_t *outcome);
/* A call that was never sent; returns the error. `request` may be NULL. */
troupe_err_t trp_result_fail(troupe_result_t *result, const troupe_request_t *request,
                             troupe_err_t error);
/* Write a call to the log, and what came of it; `result` may be NULL. */
void trp_underway_show(trp_underway_t *underway, const void *message);
void trp_underway_show_result(const trp_underway_t *underway, troupe_err_t error,
                              const troupe_result_t *result);
/* A call begins, and ends: it is counted, and its interceptors end. Once, however often this is said. */
static inline void trp_underway_begin(trp_underway_t *underway, const troupe_request_t *request)
{
    const trp_service_stats_t fresh = {.is_open = true};
    underway->proxy = request->proxy;
    underway->method = request->method;
    underway->begun_ns = 0;
    underway->tally = fresh;
    underway->memos.len = 0;
    underway->memos.headers = trp_view_make(NULL, 0);
    if (request->proxy->client_stats != NULL &&
        TRP_UNLIKELY(trp_client_stats_is_dumped(request->proxy->client_stats))) {
        trp_underway_show(underway, request->message);
    }
}
void trp_underway_end(trp_underway_t *underway, troupe_err_t error);

/* What a slot that is done holds. */
trp_outcome_t trp_slot_outcome(const troupe_slot_t *slot);
/* The hook of pending tables: sends a call that has failed to another servant. */
bool trp_slot_again(void *context, troupe_slot_t *slot, troupe_err_t error);

/* ---- finding a servant ----------------------------------------------------------------------- */

/* Finds the servant that a proxy's address names.
 *
 * Thread rule: any thread but a dispatcher's. */

#endif
