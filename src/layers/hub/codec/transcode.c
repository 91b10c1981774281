/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/codec/transcode.h"

#include <inttypes.h>
#include <math.h>

#include "base/json.h"
#include "base/text.h"
#include "base/utf8.h"
#include "contract/float_text.h"
#include "contract/msgpack_read.h"
#include "contract/msgpack_write.h"

constexpr uint32_t ENVELOPE_DEPTH_MAX = TRP_HUB_DEPTH_MAX + 1; /* It bounds both recursions. */

/* ---- to JSON --------------------------------------------------------------------------------- */

typedef struct transcoder {
    const uint8_t *at;
    const uint8_t *end;
    trp_buf_t *out;
} transcoder_t;

static troupe_err_t unpack_value(transcoder_t *from, uint32_t depth);

/* Advances to `next`, unless the reader failed and returned NULL. */
static bool unpack_took(transcoder_t *from, const uint8_t *next)
{
    if (next != nullptr) {
        from->at = next;
    }
    return next != nullptr;
}

static troupe_err_t unpack_text(transcoder_t *from)
{
    size_t size = 0;
    if (!unpack_took(from, trp_msgpack_read_text(from->at, from->end, &size)) ||
        !trp_utf8_check(from->at - size, size)) {
        return TROUPE_EBODY;
    }
    return trp_hub_json_quote(from->out, (troupe_text_t){.data = (const char *)from->at - size, .size = size});
}

static troupe_err_t write_base64(trp_buf_t *out, const uint8_t *data, size_t size)
{
    TROUPE_TRY(trp_buf_append_u8(out, '"'));
    for (size_t i = 0; i < size; i += 3) {
        char digits[4];
        trp_base64_encode(data + i, size - i, digits);
        TROUPE_TRY(trp_buf_append(out, digits, sizeof(digits)));
    }
    return trp_buf_append_u8(out, '"');
}

static troupe_err_t write_real(trp_buf_t *out, double real)
{
    if (!isfinite(real)) {
        return TROUPE_EBODY;
    }

    char digits[TRP_FLOAT_TEXT_SIZE];
    const size_t size = trp_float_text_format(real, false, digits);
    return trp_buf_append(out, digits, size);
}

static troupe_err_t unpack_scalar(transcoder_t *from)
{
    trp_msgpack_integer_t integer = {.bits = 0, .is_negative = false};
    double real = 0;
    size_t size = 0;
    bool is_true = false;

    if (unpack_took(from, trp_msgpack_read_integer(from->at, from->end, &integer))) {
        if (integer.is_negative) {
            return trp_buf_append_format(from->out, "-%" PRIu64, 0 - integer.bits);
        }
        return trp_buf_append_format(from->out, "%" PRIu64, integer.bits);
    }

    if (unpack_took(from, trp_msgpack_read_real(from->at, from->end, &real))) {
        return write_real(from->out, real);
    }
    if (unpack_took(from, trp_msgpack_read_bool(from->at, from->end, &is_true))) {
        return trp_buf_append_string(from->out, is_true ? "true" : "false");
    }
    if (unpack_took(from, trp_msgpack_read_bytes(from->at, from->end, &size))) {
        return write_base64(from->out, from->at - size, size);
    }
    if (trp_msgpack_is_nil(from->at, from->end)) {
        from->at++;
        return trp_buf_append_string(from->out, "null");
    }

    return unpack_text(from);
}

static troupe_err_t unpack_key(transcoder_t *from)
{
    TROUPE_TRY(unpack_text(from));
    return trp_buf_append_u8(from->out, ':');
}

static troupe_err_t unpack_members(transcoder_t *from, uint32_t depth, uint32_t len, bool is_map)
{
    const uint8_t open = is_map ? '{' : '[';
    const uint8_t close = is_map ? '}' : ']';

    TROUPE_TRY(trp_buf_append_u8(from->out, open));
    for (uint32_t i = 0; i < len; i++) {
        if (i > 0) {
            TROUPE_TRY(trp_buf_append_u8(from->out, ','));
        }
        if (is_map) {
            TROUPE_TRY(unpack_key(from));
        }
        TROUPE_TRY(unpack_value(from, depth));
    }
    return trp_buf_append_u8(from->out, close);
}

static troupe_err_t unpack_value(transcoder_t *from, uint32_t depth)
{
    uint32_t len = 0;
    const bool is_map = unpack_took(from, trp_msgpack_read_map(from->at, from->end, &len));
    if (!is_map && !unpack_took(from, trp_msgpack_read_list(from->at, from->end, &len))) {
        return unpack_scalar(from);
    }

    if (depth == 0) {
        return TROUPE_EBODY;
    }
    return unpack_members(from, depth - 1, len, is_map);
}

troupe_err_t trp_hub_json_from_msgpack(trp_view_t packed, trp_buf_t *out)
{
    if (packed.size == 0) {
        return TROUPE_EBODY;
    }

    transcoder_t from = {.at = packed.data, .end = packed.data + packed.size, .out = out};
    TROUPE_TRY(unpack_value(&from, ENVELOPE_DEPTH_MAX));
    if (from.at != from.end) {
        return TROUPE_EBODY;
    }
    return TROUPE_OK;
}

/* ---- to MessagePack -------------------------------------------------------------------------- */

static troupe_err_t pack_value(trp_json_reader_t *json, uint32_t depth, trp_buf_t *out);

/* JSON has no length prefixes, so the head is inserted at `begin` after the contents are written. */
static troupe_err_t pack_head(trp_buf_t *out, size_t begin, size_t (*write)(uint8_t *buffer, uint32_t count),
                              size_t count)
{
    uint8_t head[TRP_MSGPACK_HEAD_SIZE_MAX];
    const size_t size = write(head, (uint32_t)count);
    TROUPE_TRY(trp_buf_reserve(out, size));

    memmove(out->data + begin + size, out->data + begin, out->size - begin);
    memcpy(out->data + begin, head, size);
    out->size += size;
    return TROUPE_OK;
}

static troupe_err_t pack_string(trp_json_reader_t *json, trp_buf_t *out)
{
    trp_json_string_t string;
    if (!trp_json_take_string(json, &string)) {
        return TROUPE_EBODY;
    }

    TROUPE_TRY(trp_buf_reserve(out, string.raw.size + 1));
    const size_t size = trp_json_unescape(&string, (char *)out->data + out->size);
    out->size += size;
    return pack_head(out, out->size - size, trp_msgpack_text, size);
}

/* Integers that fit in 64 bits stay exact. Returns the size. */
static size_t number_pack(troupe_text_t text, uint8_t buffer[TRP_MSGPACK_HEAD_SIZE_MAX])
{
    uint64_t bits = 0;
    if (trp_hub_json_u64(text, &bits)) {
        return trp_msgpack_unsigned(buffer, bits);
    }

    /* The subtraction wraps for "-0", which is thus packed as a real. */
    const troupe_text_t digits = {.data = text.data + 1, .size = text.size - 1};
    if (text.data[0] == '-' && trp_hub_json_u64(digits, &bits) && bits - 1 <= INT64_MAX) {
        return trp_msgpack_signed(buffer, -(int64_t)(bits - 1) - 1);
    }

    double real = 0;
    if (!trp_float_text_parse(text.data, text.size, &real) || !isfinite(real)) {
        buffer[0] = TRP_MSGPACK_NIL; /* As JSON.stringify does for 1e999. */
        return 1;
    }

    memcpy(&bits, &real, sizeof(bits));
    return trp_msgpack_f64(buffer, bits);
}

static troupe_err_t pack_scalar(trp_json_reader_t *json, trp_buf_t *out)
{
    const char *begin = json->at;
    if (!trp_json_skip(json, 0)) {
        return TROUPE_EBODY;
    }
    if (*begin == 'n') {
        return trp_buf_append_u8(out, TRP_MSGPACK_NIL);
    }

    uint8_t buffer[TRP_MSGPACK_HEAD_SIZE_MAX];
    size_t size;
    if (*begin == 't' || *begin == 'f') {
        size = trp_msgpack_bool(buffer, *begin == 't');
    } else {
        size = number_pack((troupe_text_t){.data = begin, .size = (size_t)(json->at - begin)}, buffer);
    }
    return trp_buf_append(out, buffer, size);
}

static troupe_err_t pack_key(trp_json_reader_t *json, trp_buf_t *out)
{
    TROUPE_TRY(pack_string(json, out));
    if (!trp_json_take(json, ':')) {
        return TROUPE_EBODY;
    }
    return TROUPE_OK;
}

static troupe_err_t pack_members(trp_json_reader_t *json, uint32_t depth, bool is_map, trp_buf_t *out)
{
    const char close = is_map ? '}' : ']';
    const size_t begin = out->size;

    size_t len = 0;
    for (bool has_more = trp_json_peek(json) != close; has_more; has_more = trp_json_take(json, ',')) {
        if (is_map) {
            TROUPE_TRY(pack_key(json, out));
        }
        TROUPE_TRY(pack_value(json, depth, out));
        len++;
    }

    if (!trp_json_take(json, close)) {
        return TROUPE_EBODY;
    }
    return pack_head(out, begin, is_map ? trp_msgpack_map : trp_msgpack_list, len);
}

static troupe_err_t pack_value(trp_json_reader_t *json, uint32_t depth, trp_buf_t *out)
{
    const bool is_map = trp_json_take(json, '{');
    if (is_map || trp_json_take(json, '[')) {
        if (depth == 0) {
            return TROUPE_EBODY;
        }
        return pack_members(json, depth - 1, is_map, out);
    }

    if (trp_json_peek(json) == '"') {
        return pack_string(json, out);
    }
    return pack_scalar(json, out);
}

troupe_err_t trp_hub_msgpack_from_json(troupe_text_t json, trp_buf_t *out)
{
    if (json.size == 0) {
        return TROUPE_EBODY;
    }

    trp_json_reader_t from = {.at = json.data, .end = json.data + json.size};
    TROUPE_TRY(pack_value(&from, ENVELOPE_DEPTH_MAX, out));

    (void)trp_json_peek(&from); /* Skips trailing white space. */
    if (from.at != from.end) {
        return TROUPE_EBODY;
    }
    return TROUPE_OK;
}
