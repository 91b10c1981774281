/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The pool of scratch memory. */

#include "protocol/scratch.h"

#include "base/assert.h"
#include "base/memory.h"
#include "base/tsan.h"

static void scratch_destroy(trp_scratch_t *scratch)
{
    if (scratch != nullptr) {
        trp_unpack_zone_destroy(&scratch->zone);
        trp_free(scratch->room);
        trp_buf_fini(&scratch->frame);
        trp_free(scratch);
    }
}

troupe_err_t trp_scratch_pool_init(trp_scratch_pool_t *pool)
{
    size_t size = TRP_PROTOCOL_SCRATCHES * sizeof(*pool->places);
    pool->places = trp_calloc_aligned(size);
    if (pool->places == nullptr) {
        return TROUPE_ENOMEM;
    }
    return TROUPE_OK;
}

void trp_scratch_pool_fini(trp_scratch_pool_t *pool)
{
    for (size_t i = 0; pool->places != nullptr && i < TRP_PROTOCOL_SCRATCHES; i++) {
        /* The caller has synchronized with all earlier users of the protocol. */
        scratch_destroy(atomic_load_explicit(&pool->places[i].scratch, memory_order_relaxed));
    }
    trp_free(pool->places);
    pool->places = nullptr;
}

static _Atomic(trp_scratch_t *) *scratch_place(const trp_scratch_pool_t *pool, uint32_t dispatcher)
{
    return &pool->places[dispatcher % TRP_PROTOCOL_SCRATCHES].scratch;
}

trp_scratch_t *trp_scratch_take(const trp_scratch_pool_t *pool, uint32_t dispatcher)
{
    /* Acquire: pairs with the exchange in trp_scratch_give, for the contents. */
    trp_scratch_t *scratch = atomic_exchange_explicit(scratch_place(pool, dispatcher), nullptr, memory_order_acquire);
    trp_tsan_take(scratch_place(pool, dispatcher));
    if (scratch == nullptr) {
        scratch = trp_calloc(1, sizeof(*scratch));
        if (scratch != nullptr) {
            trp_buf_init(&scratch->frame, TRP_PROTOCOL_FRAME_SIZE_MAX);
        }
    }

    return scratch;
}

void trp_scratch_give(const trp_scratch_pool_t *pool, uint32_t dispatcher, trp_scratch_t **scratch)
{
    trp_scratch_t *given = *scratch;
    if (given == nullptr) {
        return;
    }

    *scratch = nullptr;
    trp_buf_clear(&given->frame);
    if (given->frame.capacity > TRP_PROTOCOL_KEPT_SIZE) {
        trp_buf_fini(&given->frame);
    }

    trp_tsan_give(scratch_place(pool, dispatcher));
    /* Release: pairs with trp_scratch_take. Acquire: for what is freed then. */
    given = atomic_exchange_explicit(scratch_place(pool, dispatcher), given, memory_order_acq_rel);
    trp_tsan_take(scratch_place(pool, dispatcher));
    scratch_destroy(given);
}
