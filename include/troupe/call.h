/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Calling services. A *proxy* stands for a service, wherever it is; any number of threads and actors may use it at
 * once. troupec generates a typed function for each method, which programs call rather than what is here:
 *
 *     troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
 *     options.service = &bank_teller_service;           // whoever serves it in the cluster
 *     err = troupe_proxy_open(node, &options, &teller);
 *
 *     troupe_result_t result = TROUPE_RESULT_INIT;
 *     err = bank_teller_open(teller, &account, NULL, &result);
 *     if (err == TROUPE_OK) { const bank_account_t *opened = result.reply; ... }
 *     troupe_result_free(&result);
 *
 * Every call ends in exactly one result:
 *   OK            `reply` is the method's reply
 *   ERAISED       an error that the contract declares: `raised` is its number, `reply` its data
 *   EMETHOD       the servant has no such method
 *   EVERSION      the two versions of the contract don't go together; `text` says why
 *   ETIMEOUT      the deadline passed; the servant is told by then, too
 *   ECANCELED     it was cancelled; ESTOPPED: the proxy, the servant or the node stops
 *   EFULL         overload: too many calls wait at the servant, or are under way
 *   ENOENT        nobody serves it; ENOTREADY: its version isn't judged yet; ENOACTOR: the servant is gone
 *   EUNREACHABLE  the servant's node is gone; it may have done what it was to do; ENODE: no such node
 *   ETOOBIG, EBODY  request or reply beyond their limits, or not what the contract says
 *   EPERM         the principal lacks the method's permission
 *   EFAILED and others: what the servant's function returned
 *   EEND          no result of a call, but of a stream: it has ended well. No servant can fail with it
 * A call that certainly wasn't begun is tried on another instance by itself; one that may have been, only if its
 * method is idempotent. Since 0.1. */

#ifndef TROUPE_CALL_H
#define TROUPE_CALL_H

#include <troupe/contract.h>
#include <troupe/intercept.h>

TROUPE_BEGIN_DECLS

#define TROUPE_CALL_TIMEOUT_MS 10000u /* When neither call, proxy nor contract say any. */

/* ---- proxies --------------------------------------------------------------------------------- */

typedef struct troupe_proxy troupe_proxy_t;

typedef struct troupe_proxy_options {
    size_t size;                     /* sizeof(troupe_proxy_options_t) */
    const troupe_service_t *service; /* Static, or outlives the proxy. */
    /* Where it is. NULL, and no `servant`: where the node's `services.addresses` says, whose settings then stand for what is 0 or
     * NULL below; else any instance in the cluster, in turn.
     *   "/user/bank"                    an actor of this node
     *   "troupe://host:port/user/bank"  an actor of another member, which is asked for it
     *   "troupe+tcp://host:port"        an endpoint (<troupe/endpoint.h>), "troupe+tls://": over TLS. Needs no node
     *   "troupe+tcp://unix:/run/bank"   the same on a unix socket */
    const char *address;
    troupe_ref_t servant;         /* Or this very actor, of any node: see troupe_lookup_at. */
    uint32_t timeout_ms;          /* Of each call; 0: the contract's, or TROUPE_CALL_TIMEOUT_MS. */
    uint32_t dispatch_timeout_ms; /* How long a call may wait for room to be sent; 0: 1,000. */
    uint32_t calls_max;           /* Under way at once, beyond that EFULL; 0: 65,536. */
    size_t reply_size_max;        /* Packed; beyond that ETOOBIG. 0: what the contract allows. */
    const char
        *principal; /* Who calls, unless a servant does so while it is called. NULL: nobody. */
    const troupe_interceptor_t *interceptors; /* Copied. */
    size_t interceptor_len;
    /* Endpoints: */
    const struct troupe_tls_client_options *tls; /* <troupe/client.h>; NULL: defaults. */
    uint32_t connect_timeout_ms;                 /* For other members, too; 0: 10,000. */
    uint32_t
        idle_ms; /* A connection without calls is closed after so long, and made anew by the next call; 0: never. */
} troupe_proxy_options_t;

#define TROUPE_PROXY_OPTIONS_INIT                                                                  \
    {                                                                                              \
        sizeof(troupe_proxy_options_t), 0, 0, {0, 0}, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0                 \
    }

/* Makes a proxy; nobody need serve it yet. `node` may be NULL for endpoints. Any thread. EINVAL, ENOMEM; ENOENT: no
 * such actor; ENOENT, EPERM: a file of TLS. With the address of another member also ENODE: there is none; ETIMEOUT;
 * ETHREAD: on a dispatcher, which can't wait for it: see troupe_lookup_at.
 *
 * A proxy of an endpoint has a connection of its own, which all its threads share. It is made when it is first needed, and again
 * when it was lost; calls wait for that within `dispatch_timeout_ms`, and end with EUNREACHABLE then; EAUTH: the
 * server's certificate isn't good. */
TROUPE_API troupe_err_t troupe_proxy_open(troupe_node_t *node,
                                          const troupe_proxy_options_t *options,
                                          troupe_proxy_t **ret_proxy);
/* Calls under way end with ESTOPPED; one-way calls still leave. Nobody may be inside a call of it. Before the node is destroyed. */
TROUPE_API void troupe_proxy_close(troupe_proxy_t **proxy);
/* Waits until somebody serves it in a version that goes with ours. ETIMEOUT; EVERSION: only others do. Endpoints: EUNREACHABLE,
 * EAUTH, too. */
TROUPE_API troupe_err_t troupe_proxy_wait(troupe_proxy_t *proxy, uint32_t timeout_ms);

/* ---- requests and results -------------------------------------------------------------------- */

typedef struct troupe_call_options {
    size_t size; /* sizeof(troupe_call_options_t) */
    uint32_t
        timeout_ms; /* 0: the proxy's. Never more than what is left to the call that a servant is serving. */
    troupe_text_t key; /* Which instance, of a service with one a key; at most 255 bytes. */
    const troupe_header_t *headers;
    size_t header_len;
    /* A servant's call for which this one is made: it has that one's principal, and no more time, unless that one was answered
     * or is a stream. NULL: the one that is being served, or whose call's result is (troupe_proxy_ask). In other callbacks, of
     * timers and messages, say it: troupe_call_due. Only in callbacks of its servant. */
    const struct troupe_call *within;
} troupe_call_options_t;

#define TROUPE_CALL_OPTIONS_INIT                                                                   \
    {                                                                                              \
        sizeof(troupe_call_options_t), 0, {0, 0}, 0, 0, 0                                          \
    }

/* What is asked of whom. All of it is borrowed until the function returns. */
typedef struct troupe_request {
    troupe_proxy_t *proxy;
    const troupe_method_t *method;        /* Of the proxy's service. */
    const void *message;                  /* Of the method's layout; NULL when it takes none. */
    const troupe_call_options_t *options; /* NULL: as the proxy has it. */
} troupe_request_t;

#define TROUPE_RESULT_ROOM 512u

/* What became of a call. It holds what its pointers point to, so it can't be copied; it may be used for one call
 * after the other, each ends what it held before. */
typedef struct troupe_result {
    troupe_err_t error;
    uint32_t raised;      /* Number of the declared error; 0: none was raised. */
    const void *reply;    /* Of the reply's layout or the declared error's; NULL: none. */
    const char *text;     /* Why it failed, for people; "" only of OK, EEND and ERAISED. */
    troupe_ref_t servant; /* Who answered; none: nobody did. */
    /* Its own from here on. */
    const void *headers;
    size_t headers_size;
    troupe_memory_t memory;
    union {
        void *align;
        char room[TROUPE_RESULT_ROOM];
    } own;
} troupe_result_t;

#define TROUPE_RESULT_INIT                                                                         \
    {                                                                                              \
        TROUPE_OK, 0, 0, "", {0, 0}, 0, 0, TROUPE_MEMORY_INIT(0, 0, 0),                            \
        {                                                                                          \
            0                                                                                      \
        }                                                                                          \
    }

/* Ends what it holds; then it is as new. NULL is allowed. */
TROUPE_API void troupe_result_free(troupe_result_t *result);
/* A header of the answer, of a stream with its end; empty when there is none. */
TROUPE_API troupe_text_t troupe_result_header(const troupe_result_t *result, const char *name);

/* ---- calling --------------------------------------------------------------------------------- */

/* Calls and waits. `result` may be NULL. Returns result->error. Not on a dispatcher: ETHREAD. */
TROUPE_API troupe_err_t troupe_proxy_call(const troupe_request_t *request, troupe_result_t *result);

/* Calls a one-way method: OK means that it is on its way. In an actor's callback the actor sends it, and is parked
 * like any sender when it outruns the servant; another thread waits for room, up to the dispatch time-out: EFULL. */
TROUPE_API troupe_err_t troupe_proxy_send(const troupe_request_t *request);

/* The end of a call that an actor made, or one more reply of a stream. `result` is valid until it returns. Errors
 * returned are failures as in receive. */
typedef troupe_err_t (*troupe_result_fn)(troupe_actor_t *self, void *state,
                                         const troupe_result_t *result, void *context);

/* Calls from an actor. `on_result` is called as an ask's on_reply is: on its dispatcher, between two receives,
 * exactly once; not any more if the actor stops or restarts. Made while the actor serves a call, it is still for that one:
 * calls made in on_result have its principal and, while it waits for its answer, no more time than it has; a stream bounds
 * none. Of a stream on_result is called for each reply, and at last with the stream's end (EEND) or an error; ECANCELED
 * returned by it ends the stream, and is no failure. An error returned here means that there is no call. */
TROUPE_API troupe_err_t troupe_proxy_ask(troupe_actor_t *self, const troupe_request_t *request,
                                         troupe_result_fn on_result, void *context);

/* ---- slots: calls that are waited for later -------------------------------------------------- */

typedef struct troupe_slot troupe_slot_t;

/* Calls and returns at once. An error means that there is no call. Any thread. */
TROUPE_API troupe_err_t troupe_proxy_begin(const troupe_request_t *request,
                                           troupe_slot_t **ret_slot);

TROUPE_API bool troupe_slot_is_done(troupe_slot_t *slot);
/* Waits until `done_min` of them are done (0: all). ETIMEOUT. A slot may be in one wait at a time, and only
 * once in it: EINVAL. Not on a dispatcher. */
TROUPE_API troupe_err_t troupe_slots_wait(troupe_slot_t *const *slots, size_t len, size_t done_min,
                                          uint32_t timeout_ms);
/* Waits for the result, gives it out and ends the slot. Returns result->error. `result` may be NULL. */
TROUPE_API troupe_err_t troupe_slot_take(troupe_slot_t **slot, troupe_result_t *result);
/* The next reply of a stream. EEND: it has ended well; ETIMEOUT: none came in time, and it goes on; others end it.
 * The slot remains until troupe_slot_cancel. */
TROUPE_API troupe_err_t troupe_slot_next(troupe_slot_t *slot, uint32_t timeout_ms,
                                         troupe_result_t *result);
/* Gives up: tells the servant, if it isn't done, and ends the slot. NULL is allowed. */
TROUPE_API void troupe_slot_cancel(troupe_slot_t **slot);

/* Called with the result once it is there, or at once. On a thread of the node's; of an endpoint's proxy on any that waits for
 * its answers. Must not wait for others, which is ETHREAD, nor close the proxy. */
typedef void (*troupe_slot_fn)(void *context, const troupe_result_t *result);
/* Takes the slot over. */
TROUPE_API void troupe_slot_then(troupe_slot_t **slot, troupe_slot_fn fn, void *context);

TROUPE_END_DECLS

#endif
