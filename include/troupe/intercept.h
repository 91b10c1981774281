/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What goes with a call besides its message: headers, and interceptors on both sides (authentication, tracing,
 * timing, retries, logging).
 *
 *     caller:  begin 1, begin 2 --> request --> servant: begin 1, begin 2, the method's function
 *              end 2, end 1    <-- answer  <--           end 2, end 1
 *
 * Thread rule: a caller's interceptors run on the threads that call and on those that take results; a servant's on
 * its dispatcher. Those of one proxy or service may run on several at once. Since 0.1. */

#ifndef TROUPE_INTERCEPT_H
#define TROUPE_INTERCEPT_H

#include <troupe/actor.h>
#include <troupe/layout.h>

TROUPE_BEGIN_DECLS

#define TROUPE_INTERCEPTORS_MAX 8u /* Of one proxy, of one service. */
#define TROUPE_ATTEMPTS_MAX 9u     /* The most that one call may be allowed. */
#define TROUPE_HEADERS_SIZE_MAX                                                                    \
    4096u /* Bytes of all headers of a call or an answer, 4 for each included. */
#define TROUPE_HEADER_PRINCIPAL                                                                    \
    "principal" /* Who calls. Troupe's own; the servant sees troupe_call_principal. */

/* Names are compared byte by byte. A name that comes twice: the first counts. */
typedef struct troupe_header {
    troupe_text_t name; /* 1 to 255 bytes. */
    troupe_text_t value;
} troupe_header_t;

/* A call as interceptors see it; valid in their callback only. */
typedef struct troupe_exchange {
    const troupe_service_t *service;
    const troupe_method_t *method;
    const void *request; /* In `begin`: the message, of the method's layout; NULL: none. */
    bool is_servant;     /* Which side this is. */
    troupe_err_t error;  /* In `end`: what became of it. */
    uint64_t elapsed_ns; /* In `end`: since `begin`. */
    /* In `end`: the reply, of the method's layout, or for ERAISED the data of the declared error with the number `raised`.
     * NULL: there is none; also that of a stream, whose replies have gone by. */
    const void *reply;
    uint32_t raised;
    uint32_t attempts; /* In a caller's `end`: how often it was tried, 1 for most calls. */
} troupe_exchange_t;

/* The value of a header of the request, in `begin` and in `end`; empty when there is none. A caller's `begin` sees those that
 * the program and the proxy give, and those of interceptors before it. */
TROUPE_API troupe_text_t troupe_exchange_header(const troupe_exchange_t *exchange,
                                                const char *name);
/* In `begin`: adds a header to the request, in front of those that are there; on the servant's side that is how
 * TROUPE_HEADER_PRINCIPAL is set by who has checked a token. Copied. ETOOBIG, EINVAL. */
TROUPE_API troupe_err_t troupe_exchange_set_header(troupe_exchange_t *exchange, const char *name,
                                                   troupe_text_t value);

/* In a caller's `begin`: the call is tried at most so often instead of three times, from 1 (never again) to
 * TROUPE_ATTEMPTS_MAX. Which failures are tried again, and the deadline, stay as they are. By an endpoint it bounds both the
 * times that the client sends it, and the servants that the endpoint gives each of these to. It goes as a header, so the first
 * one who sets it counts. ETOOBIG, EINVAL; EBUSY: a servant's, or in `end`. */
TROUPE_API troupe_err_t troupe_exchange_set_attempts_max(troupe_exchange_t *exchange,
                                                         uint32_t attempts_max);

/* The value of a header of the answer, in `end`; empty when there is none, or no answer. */
TROUPE_API troupe_text_t troupe_exchange_answer_header(const troupe_exchange_t *exchange,
                                                       const char *name);
/* In a servant's `begin`: adds a header to the answer, whatever the answer will be, a refusal by this or another interceptor
 * too. It counts before one of that name that the method's function sets (troupe_call_set_header). Copied. One-way calls have
 * no answer. ETOOBIG, EINVAL, ENOMEM; EBUSY: a caller's, or in `end`, when the answer has left. */
TROUPE_API troupe_err_t troupe_exchange_set_answer_header(troupe_exchange_t *exchange,
                                                          const char *name, troupe_text_t value);

typedef struct troupe_interceptor {
    /* Before the call goes on; an error ends it with that error, and `end` is called for those that had begun. May
     * be NULL, as `end`. */
    troupe_err_t (*begin)(void *context, troupe_exchange_t *exchange, uint64_t *memo);
    /* Once for each `begin` that returned OK, whatever became of the call. `memo` is what `begin` left there. */
    void (*end)(void *context, const troupe_exchange_t *exchange, uint64_t memo);
    void *context;
} troupe_interceptor_t;

TROUPE_END_DECLS

#endif
