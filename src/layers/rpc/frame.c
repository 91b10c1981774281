/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/frame.h"

#include <string.h>

#include <troupe/call.h>

#include "base/assert.h"

/* ---- heads ----------------------------------------------------------------------------------- */

/* Splits the bytes after the head into headers and body. */
static troupe_err_t frame_split(trp_view_t rest, uint32_t headers_size, trp_view_t *ret_headers, trp_view_t *ret_body)
{
    if (headers_size > TROUPE_HEADERS_SIZE_MAX || headers_size > rest.size) {
        return TROUPE_EPROTOCOL;
    }

    *ret_headers = trp_view_make(rest.data, headers_size);
    *ret_body = trp_view_make(rest.data + headers_size, rest.size - headers_size);
    return TROUPE_OK;
}

troupe_err_t trp_request_get(trp_view_t frame, trp_request_t *ret_request, trp_view_t *ret_headers,
                             trp_view_t *ret_body)
{
    const uint8_t *head = nullptr;
    if (trp_view_take(&frame, TRP_REQUEST_SIZE, &head) != TROUPE_OK || head[0] < TRP_REQUEST_CALL ||
        head[0] > TRP_REQUEST_PULL) {
        return TROUPE_EPROTOCOL;
    }

    const trp_request_t request = {
        .kind = head[0],
        .flags = head[TRP_REQUEST_FLAGS_OFFSET],
        .method = trp_load_le16(head + TRP_REQUEST_METHOD_OFFSET),
        .headers_size = trp_load_le32(head + TRP_REQUEST_HEADERS_OFFSET),
        .left_ns = trp_load_le64(head + TRP_REQUEST_LEFT_OFFSET),
        .contract = trp_load_le64(head + TRP_REQUEST_CONTRACT_OFFSET),
        .id = trp_load_le64(head + TRP_REQUEST_ID_OFFSET),
    };
    TROUPE_TRY(frame_split(frame, request.headers_size, ret_headers, ret_body));

    *ret_request = request;
    return TROUPE_OK;
}

troupe_err_t trp_answer_get(trp_view_t frame, trp_answer_t *ret_answer, trp_view_t *ret_headers, trp_view_t *ret_body)
{
    const uint8_t *head = nullptr;
    if (trp_view_take(&frame, TRP_ANSWER_SIZE, &head) != TROUPE_OK || head[0] != 1) {
        return TROUPE_EPROTOCOL;
    }

    const trp_answer_t answer = {
        .flags = head[TRP_ANSWER_FLAGS_OFFSET],
        .status = trp_load_le16(head + TRP_ANSWER_STATUS_OFFSET),
        .headers_size = trp_load_le32(head + TRP_ANSWER_HEADERS_OFFSET),
        .id = trp_load_le64(head + TRP_ANSWER_ID_OFFSET),
        .detail = trp_load_le64(head + TRP_ANSWER_DETAIL_OFFSET),
    };
    TROUPE_TRY(frame_split(frame, answer.headers_size, ret_headers, ret_body));

    *ret_answer = answer;
    return TROUPE_OK;
}

/* ---- headers --------------------------------------------------------------------------------- */

TRP_NOINLINE troupe_err_t trp_headers_add(trp_headers_t *headers, troupe_text_t name, troupe_text_t value)
{
    TRP_ASSERT(headers->size <= headers->capacity);

    if (name.size == 0 || name.size > TRP_HEADER_NAME_SIZE_MAX) {
        return TROUPE_EINVAL;
    }

    size_t size = TRP_HEADER_SIZE + name.size + value.size;
    if (value.size > UINT16_MAX || size > headers->capacity - headers->size) {
        return TROUPE_ETOOBIG;
    }

    uint8_t *out = headers->data + headers->size;
    out[0] = (uint8_t)name.size;
    out[1] = 0;
    trp_store_le16(out + 2, (uint16_t)value.size);
    memcpy(out + TRP_HEADER_SIZE, name.data, name.size);
    if (value.size > 0) {
        memcpy(out + TRP_HEADER_SIZE + name.size, value.data, value.size);
    }

    headers->size += size;
    return TROUPE_OK;
}

bool trp_headers_take(trp_view_t *headers, troupe_text_t *ret_name, troupe_text_t *ret_value)
{
    const uint8_t *sizes = nullptr;
    if (trp_view_take(headers, TRP_HEADER_SIZE, &sizes) != TROUPE_OK || sizes[0] == 0) {
        return false;
    }

    const uint8_t *name = nullptr;
    const uint8_t *value = nullptr;
    if (trp_view_take(headers, sizes[0], &name) != TROUPE_OK ||
        trp_view_take(headers, trp_load_le16(sizes + 2), &value) != TROUPE_OK) {
        return false;
    }

    *ret_name = (troupe_text_t){.data = (const char *)name, .size = sizes[0]};
    *ret_value = (troupe_text_t){.data = (const char *)value, .size = trp_load_le16(sizes + 2)};
    return true;
}

troupe_text_t trp_headers_find_or(trp_view_t headers, const char *name, troupe_text_t fallback)
{
    const troupe_text_t wanted = troupe_text_from(name);
    troupe_text_t found;
    troupe_text_t value;
    while (trp_headers_take(&headers, &found, &value)) {
        if (troupe_text_equal(found, wanted)) {
            return value;
        }
    }

    return fallback;
}

troupe_text_t trp_headers_find(trp_view_t headers, const char *name)
{
    return trp_headers_find_or(headers, name, (troupe_text_t){.data = "", .size = 0});
}
