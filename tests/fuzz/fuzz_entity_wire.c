/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Fuzzes the control messages, calls to a proxy, envelopes and pages of entities. What is read must be written back as
 * the same bytes. */

/* Must reach: trp_control_read trp_control_write_offer trp_keyed_message_is_valid trp_trailer_put trp_page_read trp_store_call_write_row */

#include <stdlib.h>

#include "entity/listing/page.h"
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
        err = offer.index < TRP_KINDS_MAX && offer.region_len > 0 ? trp_control_write_offer(&out, &offer)
                                                                  : TROUPE_EPROTOCOL;
    }
    if (err != TROUPE_OK || memcmp(out.data, data.data, out.size) != 0) {
        abort();
    }
    trp_buf_fini(&out);
}

static void check_store_call(trp_view_t data)
{
    trp_store_call_t call;
    if (trp_store_call_read(data, &call) != TROUPE_OK) {
        return;
    }

    trp_buf_t out;
    trp_buf_init(&out, data.size);
    troupe_err_t err = trp_store_call_write(&out, &call);

    uint64_t tag = 0;
    troupe_store_row_t row;
    while (err == TROUPE_OK && trp_store_call_take_row(&call.rows, &tag, &row)) {
        err = trp_store_call_write_row(&out, tag, &row);
    }

    if (err != TROUPE_OK || call.rows.size > 0 || memcmp(out.data, data.data, out.size) != 0) {
        abort();
    }
    trp_buf_fini(&out);
}

static void check_listing(trp_view_t data)
{
    trp_page_request_t request;
    trp_page_t page;
    troupe_store_row_t row;
    trp_buf_t out;
    troupe_err_t err = TROUPE_OK;
    trp_buf_init(&out, data.size + 1);
    if (trp_page_read_request(data, &request) == TROUPE_OK) {
        err = trp_page_write_request(&out, &request);
    } else if (trp_page_read(data, &page) == TROUPE_OK) {
        while (err == TROUPE_OK && trp_page_take_row(&page.rows, &row)) {
            err = trp_page_write_row(&out, &row);
        }
        if (err == TROUPE_OK) {
            err = trp_page_write_end(&out, page.has_more ? &page.next : NULL);
        }
    }
    if (err != TROUPE_OK || (out.size > 0 && memcmp(out.data, data.data, out.size) != 0)) {
        abort();
    }
    trp_buf_fini(&out);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    check_listing(trp_view_make(data, size));
    check_control(trp_view_make(data, size));
    check_store_call(trp_view_make(data, size));
    if (trp_keyed_message_is_valid(trp_view_make(data, size))) {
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
