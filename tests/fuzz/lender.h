/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a dispatcher lends to its WebSockets. It stays from input to input, as it does from client to
 * client: what one leaves behind in zlib's streams must not harm the next. Thread rule: one thread. */

#ifndef TROUPE_TESTS_FUZZ_LENDER_H
#define TROUPE_TESTS_FUZZ_LENDER_H

#include "actor/memory/pool.h"
#include "base/assert.h"
#include "gateway/websocket/deflate.h"

/* So low that blocks which are not given back soon show as TROUPE_EOVERLOAD. */
#define LENDER_CEILING ((size_t)8 << 20)

typedef struct lender {
    trp_depot_t depot;
    trp_pool_t pool;
    trp_deflate_t deflate;
} lender_t;

static inline lender_t *lender_get(void)
{
    static lender_t lender;
    if (lender.pool.depot == NULL) {
        troupe_err_t err = trp_depot_init(&lender.depot, LENDER_CEILING);
        err = err == TROUPE_OK ? trp_pool_open(&lender.pool, &lender.depot) : err;
        TRP_ASSERT(err == TROUPE_OK);
    }
    return &lender;
}

#endif
