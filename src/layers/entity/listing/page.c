/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/listing/page.h"

#include <troupe/entity.h>

#include "base/view.h"

constexpr uint32_t PAGE_ROW = 1;
constexpr uint32_t PAGE_LAST = 2;
constexpr uint32_t PAGE_MORE = 3;

static bool page_take_view(trp_view_t *in, size_t size_max, trp_view_t *ret_view)
{
    return trp_view_take_block(in, size_max, ret_view) == TROUPE_OK;
}

static bool page_take_text(trp_view_t *in, size_t size_max, troupe_text_t *ret_text)
{
    trp_view_t view;
    if (!page_take_view(in, size_max, &view)) {
        return false;
    }

    const char *data = view.size > 0 ? (const char *)view.data : "";
    *ret_text = (troupe_text_t){.data = data, .size = view.size};
    return true;
}

static troupe_err_t page_write_position(trp_buf_t *out, const trp_inspect_position_t *position)
{
    TROUPE_TRY(trp_buf_append_u64(out, position->seq));
    return trp_buf_append_block(out, position->text, position->size);
}

static bool page_take_position(trp_view_t *in, trp_inspect_position_t *ret_position)
{
    troupe_text_t text;
    uint64_t seq = 0;
    if (trp_view_take_u64(in, &seq) != TROUPE_OK || !page_take_text(in, sizeof(ret_position->text), &text)) {
        return false;
    }
    *ret_position = trp_inspect_position(text, seq);
    return true;
}

troupe_err_t trp_page_write_request(trp_buf_t *out, const trp_page_request_t *request)
{
    TROUPE_TRY(trp_buf_append_u8(out, (uint8_t)request->subject));
    TROUPE_TRY(trp_buf_append_varint(out, request->len));
    TROUPE_TRY(trp_buf_append_block(out, request->kind.data, request->kind.size));
    TROUPE_TRY(trp_buf_append_block(out, request->key.data, request->key.size));
    return page_write_position(out, &request->from);
}

troupe_err_t trp_page_read_request(trp_view_t data, trp_page_request_t *ret_request)
{
    uint8_t subject = 0;
    if (trp_view_take_u8(&data, &subject) != TROUPE_OK || subject < TRP_INSPECT_KEYS || subject > TRP_INSPECT_STATES) {
        return TROUPE_EPROTOCOL;
    }

    trp_page_request_t request;
    if (trp_view_take_varint(&data, &request.len) != TROUPE_OK || request.len == 0 ||
        request.len > TROUPE_STATES_LEN_MAX) {
        return TROUPE_EPROTOCOL;
    }
    if (!page_take_view(&data, TROUPE_KIND_NAME_SIZE_MAX, &request.kind) || request.kind.size == 0) {
        return TROUPE_EPROTOCOL;
    }
    if (!page_take_view(&data, TROUPE_ENTITY_KEY_SIZE_MAX, &request.key) || !page_take_position(&data, &request.from)) {
        return TROUPE_EPROTOCOL;
    }

    request.subject = (trp_inspect_subject_t)subject;
    *ret_request = request;
    return TROUPE_OK;
}

troupe_err_t trp_page_write_row(trp_buf_t *out, const troupe_store_row_t *row)
{
    TROUPE_TRY(trp_buf_append_u8(out, PAGE_ROW));
    TROUPE_TRY(trp_buf_append_u8(out, (uint8_t)row->op));
    TROUPE_TRY(trp_buf_append_u64(out, row->seq));
    TROUPE_TRY(trp_buf_append_u64(out, row->time_ms));
    TROUPE_TRY(trp_buf_append_u64(out, row->version));
    TROUPE_TRY(trp_buf_append_block(out, row->key.data, row->key.size));
    TROUPE_TRY(trp_buf_append_block(out, row->name.data, row->name.size));
    TROUPE_TRY(trp_buf_append_block(out, row->type.data, row->type.size));
    return trp_buf_append_block(out, row->body.data, row->body.size);
}

bool trp_page_take_row(trp_view_t *rows, troupe_store_row_t *ret_row)
{
    trp_view_t in = *rows;
    uint8_t tag = 0;
    if (trp_view_take_u8(&in, &tag) != TROUPE_OK || tag != PAGE_ROW) {
        return false;
    }

    uint8_t op = 0;
    if (trp_view_take_u8(&in, &op) != TROUPE_OK || op > TROUPE_STORE_PUT) {
        return false;
    }

    troupe_store_row_t row = {};
    if (trp_view_take_u64(&in, &row.seq) != TROUPE_OK || trp_view_take_u64(&in, &row.time_ms) != TROUPE_OK ||
        trp_view_take_u64(&in, &row.version) != TROUPE_OK) {
        return false;
    }
    if (!page_take_text(&in, TROUPE_STORE_KEY_SIZE_MAX, &row.key) ||
        !page_take_text(&in, TROUPE_STORE_KEY_SIZE_MAX, &row.name)) {
        return false;
    }
    if (!page_take_text(&in, in.size, &row.type) || !page_take_text(&in, in.size, &row.body)) {
        return false;
    }

    row.op = (troupe_store_op_t)op;
    *rows = in;
    *ret_row = row;
    return true;
}

troupe_err_t trp_page_write_end(trp_buf_t *out, const trp_inspect_position_t *next)
{
    if (next == nullptr) {
        return trp_buf_append_u8(out, PAGE_LAST);
    }

    TROUPE_TRY(trp_buf_append_u8(out, PAGE_MORE));
    return page_write_position(out, next);
}

troupe_err_t trp_page_read(trp_view_t data, trp_page_t *ret_page)
{
    /* The rows are only checked here, to find their end. */
    trp_page_t page = {.rows = data};
    troupe_store_row_t row;
    while (trp_page_take_row(&data, &row)) {
        /* Each call advances `data`. */
    }
    page.rows.size -= data.size;

    uint8_t tag = 0;
    if (trp_view_take_u8(&data, &tag) != TROUPE_OK || (tag != PAGE_LAST && tag != PAGE_MORE)) {
        return TROUPE_EPROTOCOL;
    }

    page.has_more = tag == PAGE_MORE;
    if (page.has_more && !page_take_position(&data, &page.next)) {
        return TROUPE_EPROTOCOL;
    }

    *ret_page = page;
    return TROUPE_OK;
}
