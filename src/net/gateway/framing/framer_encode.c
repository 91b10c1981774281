/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Framing what is sent. */

#include <string.h>

#include "base/assert.h"
#include "base/utf8.h"
#include "net/gateway/framing/framer.h"
#include "net/gateway/websocket/websocket_frame.h"

/* ---- before a body --------------------------------------------------------------------------- */

/* The limit is never more than the length can say. */
static size_t head_length(const trp_framer_t *framer, size_t body_size, uint8_t *ret_head)
{
    uint64_t value = (uint64_t)body_size + framer->counted_size;
    for (uint32_t i = 0; i < framer->length_size; i++) {
        uint32_t at = framer->is_big_endian ? framer->length_size - 1 - i : i;
        ret_head[at] = (uint8_t)(value >> (8 * i));
    }
    return framer->length_size;
}

static troupe_err_t head_custom(const trp_framer_t *framer, size_t body_size, uint8_t *ret_head,
                                size_t *ret_size)
{
    size_t size = 0;
    troupe_err_t err = TROUPE_OK;
    if (framer->head != NULL) {
        err = framer->head(framer->context, body_size, ret_head, &size);
    }
    if (err == TROUPE_OK && size > TRP_FRAMER_HEAD_MAX) {
        err = TROUPE_EINVAL;
    }
    if (err == TROUPE_OK) {
        *ret_size = size;
    }
    return err;
}

troupe_err_t trp_framer_head(const trp_framer_t *framer, size_t body_size,
                             uint8_t ret_head[TRP_FRAMER_HEAD_MAX], size_t *ret_size)
{
    size_t size = 0;
    if (body_size > framer->frame_size_max) {
        return TROUPE_ETOOBIG;
    }
    switch (framer->kind) {
    case TROUPE_FRAMING_CUSTOM:
        return head_custom(framer, body_size, ret_head, ret_size);
    case TROUPE_FRAMING_LENGTH:
        size = head_length(framer, body_size, ret_head);
        break;
    case TROUPE_FRAMING_VARINT:
        size = trp_varint_put(ret_head, TRP_FRAMER_HEAD_MAX, body_size);
        break;
    case TROUPE_FRAMING_WEBSOCKET_TEXT:
    case TROUPE_FRAMING_WEBSOCKET_BINARY:
        size = trp_ws_head_put(ret_head, framer->opcode, body_size);
        break;
    case TROUPE_FRAMING_FIXED:
        if (body_size != framer->fixed_size) {
            return TROUPE_EINVAL;
        }
        break;
    case TROUPE_FRAMING_NONE:
    case TROUPE_FRAMING_DELIMITER:
    case TROUPE_FRAMING_LINE:
        break;
    }
    *ret_size = size;
    return TROUPE_OK;
}

/* ---- a body and what is behind it -------------------------------------------------------------- */

static bool check_holds(trp_view_t bytes, const trp_framer_t *framer)
{
    return bytes.size > 0 &&
           memmem(bytes.data, bytes.size, framer->delimiter, framer->delimiter_size) != NULL;
}

/* Whether a delimiter is found before the one that follows: "aa" behind "a" is. */
static bool check_ends_early(const trp_framer_t *framer, trp_view_t body)
{
    uint8_t seam[2 * TROUPE_DELIMITER_SIZE_MAX];
    size_t size = framer->delimiter_size;
    size_t kept = body.size < size - 1 ? body.size : size - 1;
    TRP_ASSERT(kept + size <= sizeof(seam));
    if (kept == 0) {
        return false;
    }
    memcpy(seam, body.data + body.size - kept, kept);
    memcpy(seam + kept, framer->delimiter, size);
    return check_holds(trp_view_make(seam, kept + size - 1), framer);
}

troupe_err_t trp_framer_check(const trp_framer_t *framer, trp_view_t body)
{
    if (framer->opcode == TRP_WS_TEXT) {
        return trp_utf8_check(body.data, body.size) ? TROUPE_OK : TROUPE_EINVAL;
    }
    if (framer->delimiter_size == 0) {
        return TROUPE_OK;
    }
    bool loses_cr =
        framer->kind == TROUPE_FRAMING_LINE && body.size > 0 && body.data[body.size - 1] == '\r';
    bool is_good = !loses_cr && !check_holds(body, framer) && !check_ends_early(framer, body);
    return is_good ? TROUPE_OK : TROUPE_EINVAL;
}

troupe_err_t trp_framer_wrap_other(const trp_framer_t *framer, trp_view_t body,
                                   uint8_t ret_head[TRP_FRAMER_HEAD_MAX], size_t *ret_head_size,
                                   trp_view_t *ret_tail)
{
    size_t size = 0;
    troupe_err_t err = trp_framer_head(framer, body.size, ret_head, &size);
    if (err == TROUPE_OK) {
        err = trp_framer_check(framer, body);
    }
    if (err == TROUPE_OK) {
        *ret_head_size = size;
        *ret_tail = trp_framer_tail(framer);
    }
    return err;
}
