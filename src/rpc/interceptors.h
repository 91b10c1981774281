/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Interceptors of both sides: a call as they see it, and the row of them.
 *
 * Thread rule: that of who runs them. */

#ifndef TROUPE_RPC_INTERCEPTORS_H
#define TROUPE_RPC_INTERCEPTORS_H

#include <troupe/intercept.h>

#include "rpc/frame.h"

typedef struct trp_exchange {
    troupe_exchange_t seen; /* What interceptors get. */
    trp_headers_t *added;   /* Where those that they add go; NULL: none are added any more. */
    trp_view_t headers;     /* Those that came, or that the program gave. */
    trp_headers_t *out;     /* The answer's, as long as there may be more; NULL: there may not. */
    trp_view_t answer;      /* The answer's, in the end. */
} trp_exchange_t;

/* What is kept between begin and end. */
typedef struct trp_memos {
    uint32_t len;       /* Interceptors that have begun. */
    trp_view_t headers; /* A caller's copy of its request's; its own until they end. */
    uint64_t items[TROUPE_INTERCEPTORS_MAX];
} trp_memos_t;

/* Adds a header to an answer's, whose memory is taken for the first one: most have none. For trp_free. ETOOBIG, EINVAL, ENOMEM. */
troupe_err_t trp_answer_headers_add(trp_headers_t *out, const char *name, troupe_text_t value);

/* Lets all of them begin. After an error those that had begun have ended. */
troupe_err_t trp_interceptors_begin(const troupe_interceptor_t *row, uint32_t len,
                                    trp_exchange_t *exchange, trp_memos_t *memos);
/* Lets those that have begun end, the last one first. */
void trp_interceptors_end(const troupe_interceptor_t *row, trp_memos_t *memos,
                          const trp_exchange_t *exchange);

/* Whether a row from the program can be taken, copied to `ret_row`. EINVAL. */
troupe_err_t trp_interceptors_copy(const troupe_interceptor_t *row, size_t len,
                                   troupe_interceptor_t ret_row[TROUPE_INTERCEPTORS_MAX]);

#endif
