/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Runs the interceptor chains of callers and servants.
 *
 * Thread rule: the thread that handles the call. */

#ifndef TROUPE_RPC_INTERCEPTORS_H
#define TROUPE_RPC_INTERCEPTORS_H

#include <troupe/call.h>

#include "actor/api/runtime.h"
#include "rpc/frame.h"

typedef struct trp_exchange {
    troupe_exchange_t seen; /* The public part. */
    trp_headers_t *added;   /* Request headers added by interceptors; NULL: too late to add. */
    trp_view_t headers;     /* The request's original headers. */
    trp_headers_t *out;     /* Answer headers being written; NULL: none can be added. */
    trp_view_t answer;      /* The answer's final headers. */
} trp_exchange_t;

/* Interceptor state, kept from begin to end. */
typedef struct trp_memos {
    uint32_t len;       /* Interceptors that have begun. */
    trp_view_t headers; /* Callers only: an owned copy of the request's headers. */
    uint64_t items[TROUPE_INTERCEPTORS_MAX];
} trp_memos_t;

/* Adds an answer header. Most answers have none, so the buffer is allocated on first use; release it with trp_free.
 * ETOOBIG, EINVAL, ENOMEM. */
troupe_err_t trp_answer_headers_add(trp_headers_t *out, const char *name, troupe_text_t value);

/* Calls each `begin`. After an error, the interceptors that had begun have been ended. */
troupe_err_t trp_interceptors_begin(const troupe_interceptor_t *chain, uint32_t len, trp_exchange_t *exchange,
                                    trp_memos_t *memos);
/* Ends the interceptors that have begun, in reverse order. */
void trp_interceptors_end(const troupe_interceptor_t *chain, trp_memos_t *memos, const trp_exchange_t *exchange);

/* Validates and copies the program's array. EINVAL. */
troupe_err_t trp_interceptors_copy(trp_caller_t caller, const troupe_interceptor_t *chain, size_t len,
                                   troupe_interceptor_t ret_chain[TROUPE_INTERCEPTORS_MAX]);

#endif
