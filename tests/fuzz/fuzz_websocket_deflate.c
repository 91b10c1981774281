/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* permessage-deflate: a stranger's bytes inflate within the bound or not at all, and what is deflated
 * is shorter, and comes back under a bound of just its size. */

/* Must reach: trp_deflate_unpack unpack_step trp_deflate_pack */

#include "lender.h"

#define MESSAGE_SIZE_MAX ((size_t)10000)

/* The caller clears the message. */
static troupe_err_t unpack(trp_view_t packed, size_t size_max, trp_input_t *message)
{
    lender_t *lender = lender_get();
    trp_input_clear(message, &lender->pool);
    const bool is_copied = trp_input_append(message, &lender->pool, packed, false);
    TRP_ASSERT(is_copied);
    troupe_err_t err = trp_deflate_unpack(&lender->deflate, message, &lender->pool, size_max);
    TRP_ASSERT(err == TROUPE_OK || err == TROUPE_EBODY || err == TROUPE_ETOOBIG);
    TRP_ASSERT(message->size <= (err == TROUPE_OK ? size_max : 2 * MESSAGE_SIZE_MAX));
    return err;
}

static void check_round_trip(trp_view_t plain)
{
    trp_input_t again = {NULL, 0, 0};
    TRP_CLEANUP(trp_buf_fini) trp_buf_t packed;
    trp_buf_init(&packed, MESSAGE_SIZE_MAX);
    if (!trp_deflate_pack(&lender_get()->deflate, plain, &packed)) {
        return;
    }
    TRP_ASSERT(packed.size < plain.size);
    troupe_err_t err = unpack(trp_buf_view(&packed), plain.size - 1, &again);
    TRP_ASSERT(err == TROUPE_ETOOBIG);
    err = unpack(trp_buf_view(&packed), plain.size, &again);
    TRP_ASSERT(err == TROUPE_OK);
    TRP_ASSERT(trp_view_equal(trp_view_make(again.data, again.size), plain));
    trp_input_clear(&again, &lender_get()->pool);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const trp_view_t input = trp_view_make(data, size);
    trp_input_t message = {NULL, 0, 0};
    const bool inflates = unpack(input, MESSAGE_SIZE_MAX, &message) == TROUPE_OK;
    check_round_trip(inflates ? trp_view_make(message.data, message.size) : input);
    trp_input_clear(&message, &lender_get()->pool);
    return 0;
}
