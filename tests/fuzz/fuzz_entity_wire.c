/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Fuzzes the control messages and envelopes of entities. What is read must be written back as the same bytes. */

/* Must reach: trp_control_read trp_control_write_offer trp_envelope_is_valid trp_trailer_put */

#include <stdlib.h>

#include "entity/wire.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_control(trp_view_t data)
{
    trp_control_t control;
    trp_wire_offer_t offer;
    trp_buf_t out;
    if (trp_control_read(data, &control) != TROUPE_OK) {
        return;
    }
    trp_buf_init(&out, data.size);
    troupe_err_t err = trp_control_write(&out, &control);
    while (err == TROUPE_OK && trp_control_take_offer(&control.offers, &offer)) {
        err = offer.index < TRP_KINDS_MAX && offer.stripe_len > 0
                  ? trp_control_write_offer(&out, &offer)
                  : TROUPE_EPROTOCOL;
    }
    if (err != TROUPE_OK || memcmp(out.data, data.data, out.size) != 0) {
        abort();
    }
    trp_buf_fini(&out);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    check_control(trp_view_make(data, size));
    if (trp_envelope_is_valid(trp_view_make(data, size))) {
        uint8_t bytes[TRP_TRAILER_SIZE];
        const trp_trailer_t trailer = trp_trailer_get(data + size - sizeof(bytes));
        trp_trailer_put(bytes, &trailer);
        if (trailer.key_size + sizeof(bytes) > size || trailer.shard >= TROUPE_KIND_SHARDS ||
            memcmp(bytes, data + size - sizeof(bytes), sizeof(bytes)) != 0) {
            abort();
        }
    }
    return 0;
}
