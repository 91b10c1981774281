/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Framing: its options, cutting a stream into frames, and encoding outgoing frames. */

#include "gateway/framing/framer.h"

#include <string.h>

#include <troupe/type.h>

#include "actor/api/runtime.h"
#include "base/assert.h"
#include "base/number.h"
#include "base/sized.h"
#include "base/utf8.h"
#include "gateway/websocket/websocket_frame.h"

static trp_framer_result_t framer_more(trp_framer_state_t *state, trp_view_t bytes, size_t needed)
{
    TRP_ASSERT(needed > bytes.size);
    TRP_ASSERT(needed <= UINT32_MAX);
    state->needed = (uint32_t)needed;
    return TRP_FRAMER_MORE;
}

/* ---- a size before the body ------------------------------------------------------------------ */

/* Cuts a frame whose header and body sizes are known. */
static trp_framer_result_t framer_cut(const trp_framer_t *framer, trp_framer_state_t *state, trp_view_t bytes,
                                      size_t head, uint64_t size, trp_framed_t *ret_frame)
{
    TRP_ASSERT(head <= bytes.size);

    if (size > framer->frame_size_max) {
        return TRP_FRAMER_TOO_LARGE;
    }

    size_t whole = head + (size_t)size;
    if (bytes.size < whole) {
        return framer_more(state, bytes, whole);
    }

    *ret_frame = (trp_framed_t){.body = trp_view_make(bytes.data + head, (size_t)size), .consumed = whole};
    return TRP_FRAMER_FRAME;
}

static uint64_t length_load(const trp_framer_t *framer, const uint8_t *data)
{
    switch (framer->length_size) {
    case 1:
        return data[0];
    case 8:
        if (framer->is_big_endian) {
            return trp_load_be64(data);
        }
        return trp_load_le64(data);
    default:
        return trp_framer_load_inline(framer, data);
    }
}

static trp_framer_result_t next_length(const trp_framer_t *framer, trp_framer_state_t *state, trp_view_t bytes,
                                       trp_framed_t *ret_frame)
{
    size_t head = framer->length_size;
    if (bytes.size < head) {
        return framer_more(state, bytes, head);
    }

    uint64_t size = length_load(framer, bytes.data);
    if (size < framer->counted_size) {
        return TRP_FRAMER_BAD;
    }
    return framer_cut(framer, state, bytes, head, size - framer->counted_size, ret_frame);
}

static trp_framer_result_t next_message(const trp_framer_t *framer, trp_framer_state_t *state, trp_view_t bytes,
                                        trp_framed_t *ret_frame)
{
    const size_t head = sizeof(uint32_t);
    if (bytes.size < head) {
        return framer_more(state, bytes, head);
    }
    return framer_cut(framer, state, bytes, head, trp_load_le32(bytes.data) & ~TRP_FRAMER_TEXT, ret_frame);
}

/* Each continuation byte raises the least possible value, so an oversized varint is rejected before it ends. */
static trp_framer_result_t next_varint(const trp_framer_t *framer, trp_framer_state_t *state, trp_view_t bytes,
                                       trp_framed_t *ret_frame)
{
    uint64_t size = 0;
    for (size_t i = 0; i < bytes.size; i++) {
        uint8_t byte = bytes.data[i];
        size |= (uint64_t)(byte & 0x7f) << (7 * i);
        if ((byte & 0x80) == 0) {
            bool is_shortest = byte != 0 || i == 0;
            if (!is_shortest) {
                return TRP_FRAMER_BAD;
            }
            return framer_cut(framer, state, bytes, i + 1, size, ret_frame);
        }

        if ((uint64_t)1 << (7 * (i + 1)) > framer->frame_size_max) {
            return TRP_FRAMER_TOO_LARGE;
        }
    }

    return framer_more(state, bytes, bytes.size + 1);
}

/* ---- custom framing -------------------------------------------------------------------------- */

/* The custom function needs more bytes. That is an error once a frame of the maximum size is buffered. */
static trp_framer_result_t custom_more(const trp_framer_t *framer, trp_framer_state_t *state, trp_view_t bytes,
                                       size_t searched)
{
    if (searched > bytes.size) {
        return TRP_FRAMER_FAULT;
    }

    const size_t enough = framer->frame_size_max + trp_framer_overhead(framer);
    if (bytes.size >= enough) {
        state->searched = 0;
        return TRP_FRAMER_TOO_LARGE;
    }

    state->searched = (uint32_t)searched;
    return framer_more(state, bytes, bytes.size + 1);
}

/* Bounds each size before adding them, to prevent overflow. */
static trp_framer_result_t custom_check(const trp_framer_t *framer, const troupe_frame_cut_t *cut)
{
    if (cut->head_size > TROUPE_FRAME_HEAD_SIZE_MAX || cut->tail_size > TROUPE_FRAME_HEAD_SIZE_MAX) {
        return TRP_FRAMER_FAULT;
    }
    if (cut->body_size > framer->frame_size_max) {
        return TRP_FRAMER_TOO_LARGE;
    }

    /* A frame of no bytes would be found again for ever. */
    bool is_nothing = cut->head_size + cut->body_size + cut->tail_size == 0;
    return is_nothing ? TRP_FRAMER_FAULT : TRP_FRAMER_FRAME;
}

static trp_framer_result_t next_custom(const trp_framer_t *framer, trp_framer_state_t *state, trp_view_t bytes,
                                       trp_framed_t *ret_frame)
{
    if (bytes.size == 0) {
        return framer_more(state, bytes, 1);
    }
    if (bytes.size < state->needed) {
        return TRP_FRAMER_MORE; /* The frame's size is already known. */
    }

    troupe_frame_cut_t cut = {.searched = state->searched};
    troupe_err_t err = framer->cut(framer->context, bytes.data, bytes.size, &cut);
    if (err == TROUPE_EAGAIN) {
        return custom_more(framer, state, bytes, cut.searched);
    }
    if (err != TROUPE_OK) {
        return TRP_FRAMER_BAD;
    }

    trp_framer_result_t result = custom_check(framer, &cut);
    if (result != TRP_FRAMER_FRAME) {
        return result;
    }

    size_t whole = cut.head_size + cut.body_size + cut.tail_size;
    if (bytes.size < whole) {
        return framer_more(state, bytes, whole);
    }

    *state = (trp_framer_state_t){.searched = 0, .needed = 0};
    *ret_frame = (trp_framed_t){.body = trp_view_make(bytes.data + cut.head_size, cut.body_size), .consumed = whole};
    return TRP_FRAMER_FRAME;
}

/* ---- delimiters ------------------------------------------------------------------------------ */

static trp_framer_result_t delimited_found(const trp_framer_t *framer, trp_view_t bytes, size_t at,
                                           trp_framed_t *ret_frame)
{
    size_t size = at;
    if (framer->kind == TROUPE_FRAMING_LINE && size > 0 && bytes.data[size - 1] == '\r') {
        size--;
    }
    if (size > framer->frame_size_max) {
        return TRP_FRAMER_TOO_LARGE;
    }

    *ret_frame = (trp_framed_t){.body = trp_view_make(bytes.data, size), .consumed = at + framer->delimiter_size};
    return TRP_FRAMER_FRAME;
}

/* Whether a delimiter could still begin within `frame_size_max`. */
static bool delimited_may_end(const trp_framer_t *framer, trp_view_t bytes, size_t searched)
{
    size_t max = framer->frame_size_max;
    if (bytes.size <= max) {
        return true;
    }
    if (framer->kind == TROUPE_FRAMING_LINE) {
        return bytes.size == max + 1 && bytes.data[max] == '\r';
    }

    for (size_t at = searched; at <= max; at++) {
        if (memcmp(bytes.data + at, framer->delimiter, bytes.size - at) == 0) {
            return true;
        }
    }
    return false;
}

static trp_framer_result_t next_delimited(const trp_framer_t *framer, trp_framer_state_t *state, trp_view_t bytes,
                                          trp_framed_t *ret_frame)
{
    TRP_ASSERT(state->searched <= bytes.size);

    if (bytes.size == 0) {
        return framer_more(state, bytes, framer->delimiter_size);
    }

    bytes.size = trp_min(bytes.size, framer->frame_size_max + trp_framer_overhead(framer));
    const uint8_t *found =
        memmem(bytes.data + state->searched, bytes.size - state->searched, framer->delimiter, framer->delimiter_size);
    if (found != nullptr) {
        state->searched = 0;
        return delimited_found(framer, bytes, (size_t)(found - bytes.data), ret_frame);
    }

    size_t kept = framer->delimiter_size - 1u; /* May be the beginning of a delimiter. */
    state->searched = (uint32_t)trp_sub_or_zero(bytes.size, kept);
    if (!delimited_may_end(framer, bytes, state->searched)) {
        return TRP_FRAMER_TOO_LARGE;
    }

    return framer_more(state, bytes, trp_max(framer->delimiter_size, bytes.size + 1));
}

/* ---- all kinds ------------------------------------------------------------------------------- */

static trp_framer_result_t next_none(const trp_framer_t *framer, trp_framer_state_t *state, trp_view_t bytes,
                                     trp_framed_t *ret_frame)
{
    if (bytes.size == 0) {
        return framer_more(state, bytes, 1);
    }

    size_t size = trp_min(bytes.size, framer->frame_size_max);
    *ret_frame = (trp_framed_t){.body = trp_view_make(bytes.data, size), .consumed = size};
    return TRP_FRAMER_FRAME;
}

trp_framer_result_t trp_framer_next_other(const trp_framer_t *framer, trp_framer_state_t *state, trp_view_t bytes,
                                          trp_framed_t *ret_frame)
{
    switch (framer->kind) {
    case TROUPE_FRAMING_LENGTH:
        return next_length(framer, state, bytes, ret_frame);
    case TROUPE_FRAMING_VARINT:
        return next_varint(framer, state, bytes, ret_frame);
    case TROUPE_FRAMING_DELIMITER:
    case TROUPE_FRAMING_LINE:
        return next_delimited(framer, state, bytes, ret_frame);
    case TROUPE_FRAMING_FIXED:
        return framer_cut(framer, state, bytes, 0, framer->fixed_size, ret_frame);
    case TROUPE_FRAMING_CUSTOM:
        return next_custom(framer, state, bytes, ret_frame);
    case TROUPE_FRAMING_WEBSOCKET_TEXT:
    case TROUPE_FRAMING_WEBSOCKET_BINARY:
        return next_message(framer, state, bytes, ret_frame);
    case TROUPE_FRAMING_NONE:
        break;
    }

    return next_none(framer, state, bytes, ret_frame);
}

/* ---- limits ---------------------------------------------------------------------------------- */

/* NOLINTNEXTLINE(misc-redundant-expression): the two limits may diverge. */
static_assert(TROUPE_FRAME_SIZE_MAX <= TROUPE_BULK_SIZE_MAX, "a frame becomes a message's body");
static_assert(TROUPE_FRAME_SIZE_MAX <= UINT32_MAX - 2 * TRP_FRAMER_HEAD_MAX,
              "a state counts the bytes of a frame in 32 bits");
static_assert(TRP_VARINT_SIZE_MAX <= TRP_FRAMER_HEAD_MAX, "a varint is a head");

/* CR LF. */
constexpr size_t LINE_END_SIZE_MAX = 2;

/* ---- validation ------------------------------------------------------------------------------ */

static const char *validate_length(const troupe_framing_t *framing)
{
    switch (framing->length_size) {
    case 1:
    case 2:
    case 4:
    case 8:
        return nullptr;
    default:
        return "framing.length_size is not 1, 2, 4 or 8";
    }
}

static const char *validate_delimiter(const troupe_framing_t *framing)
{
    if (framing->delimiter_size == 0 || framing->delimiter_size > TROUPE_DELIMITER_SIZE_MAX) {
        return "framing.delimiter_size is not 1 to 16";
    }
    return nullptr;
}

static const char *validate_fixed(const troupe_framing_t *framing, size_t frame_size_max)
{
    if (framing->fixed_size == 0) {
        return "framing.fixed_size is 0";
    }
    if (framing->fixed_size > frame_size_max) {
        return "framing.fixed_size is more than framing.frame_size_max";
    }
    return nullptr;
}

/* Returns an error text, or NULL. */
static const char *validate_kind(const troupe_framing_t *framing, size_t frame_size_max)
{
    switch (framing->kind) {
    case TROUPE_FRAMING_NONE:
    case TROUPE_FRAMING_VARINT:
    case TROUPE_FRAMING_WEBSOCKET_TEXT:
    case TROUPE_FRAMING_WEBSOCKET_BINARY:
    case TROUPE_FRAMING_LINE:
        return nullptr;
    case TROUPE_FRAMING_LENGTH:
        return validate_length(framing);
    case TROUPE_FRAMING_DELIMITER:
        return validate_delimiter(framing);
    case TROUPE_FRAMING_FIXED:
        return validate_fixed(framing, frame_size_max);
    case TROUPE_FRAMING_CUSTOM:
        return framing->cut != nullptr ? nullptr : "framing.cut is missing";
    }

    return "framing.kind is not one of troupe_framing_kind_t";
}

static const char *validate(const troupe_framing_t *framing, size_t frame_size_max)
{
    if (!TRP_SIZED_IS_VALID(framing)) {
        return "framing.size is wrong; zero the struct first";
    }
    if (frame_size_max > TROUPE_FRAME_SIZE_MAX) {
        return "framing.frame_size_max is more than 256 MiB";
    }
    return validate_kind(framing, frame_size_max);
}

/* ---- the framer ------------------------------------------------------------------------------ */

static void init_length(const troupe_framing_t *framing, trp_framer_t *framer)
{
    uint8_t size = (uint8_t)framing->length_size;
    framer->length_size = size;
    const bool is_inline = size == 2 || size == 4;
    framer->inline_size = is_inline ? size : 0;
    framer->counted_size = framing->length_counts_all ? size : 0;
    framer->is_big_endian = framing->is_big_endian;
    framer->is_plain = size == 4 && !framing->is_big_endian && !framing->length_counts_all;

    /* A short prefix cannot encode the default limit. */
    uint64_t encodable = (UINT64_MAX >> (64 - 8 * size)) - framer->counted_size;
    framer->frame_size_max = trp_min(framer->frame_size_max, encodable);
}

static void init_kind(const troupe_framing_t *framing, trp_framer_t *framer)
{
    switch (framing->kind) {
    case TROUPE_FRAMING_LENGTH:
        init_length(framing, framer);
        break;
    case TROUPE_FRAMING_DELIMITER:
        framer->delimiter_size = (uint8_t)framing->delimiter_size;
        memcpy(framer->delimiter, framing->delimiter, framing->delimiter_size);
        break;
    case TROUPE_FRAMING_LINE:
        framer->delimiter_size = 1;
        framer->delimiter[0] = '\n';
        break;
    case TROUPE_FRAMING_FIXED:
        framer->fixed_size = framing->fixed_size;
        break;
    case TROUPE_FRAMING_CUSTOM:
        framer->cut = framing->cut;
        framer->head = framing->head;
        framer->context = framing->context;
        break;
    case TROUPE_FRAMING_WEBSOCKET_TEXT:
        framer->opcode = TRP_WS_TEXT;
        break;
    case TROUPE_FRAMING_WEBSOCKET_BINARY:
        framer->opcode = TRP_WS_BINARY;
        break;
    case TROUPE_FRAMING_NONE:
    case TROUPE_FRAMING_VARINT:
        break;
    }
}

troupe_err_t trp_framer_init(const troupe_framing_t *framing, trp_framer_t *ret_framer, const char **ret_text)
{
    TRP_ASSERT(framing != nullptr);

    size_t max = framing->frame_size_max;
    TRP_DEFAULT(max, TROUPE_FRAME_SIZE_DEFAULT);
    const char *text = validate(framing, max);
    if (text != nullptr) {
        *ret_text = text;
        return TROUPE_EINVAL;
    }

    trp_framer_t framer = {.frame_size_max = max, .kind = framing->kind};
    init_kind(framing, &framer);
    *ret_framer = framer;
    return TROUPE_OK;
}

size_t trp_framer_overhead(const trp_framer_t *framer)
{
    switch (framer->kind) {
    case TROUPE_FRAMING_LENGTH:
        return framer->length_size;
    case TROUPE_FRAMING_VARINT:
        return trp_varint_size(framer->frame_size_max);
    case TROUPE_FRAMING_DELIMITER:
        return framer->delimiter_size;
    case TROUPE_FRAMING_LINE:
        return LINE_END_SIZE_MAX;
    case TROUPE_FRAMING_CUSTOM:
        return (size_t)2 * TRP_FRAMER_HEAD_MAX;
    case TROUPE_FRAMING_WEBSOCKET_TEXT:
    case TROUPE_FRAMING_WEBSOCKET_BINARY:
        return TRP_WS_HEAD_SIZE_MAX;
    case TROUPE_FRAMING_NONE:
    case TROUPE_FRAMING_FIXED:
        break;
    }

    return 0;
}

bool trp_framer_is_same(const trp_framer_t *one, const trp_framer_t *other)
{
    const bool has_same_sizes = one->frame_size_max == other->frame_size_max && one->fixed_size == other->fixed_size;
    if (one->kind != other->kind || !has_same_sizes) {
        return false;
    }

    const bool has_same_length = one->length_size == other->length_size && one->counted_size == other->counted_size &&
                                 one->is_big_endian == other->is_big_endian;
    const bool has_same_delimiter = one->delimiter_size == other->delimiter_size &&
                                    memcmp(one->delimiter, other->delimiter, one->delimiter_size) == 0;
    const bool has_same_functions =
        one->cut == other->cut && one->head == other->head && one->context == other->context;
    return has_same_length && has_same_delimiter && has_same_functions;
}

/* ---- headers --------------------------------------------------------------------------------- */

/* init_length ensures that the size fits the prefix. */
static size_t head_length(const trp_framer_t *framer, size_t body_size, uint8_t *ret_head)
{
    uint64_t value = (uint64_t)body_size + framer->counted_size;
    for (uint32_t i = 0; i < framer->length_size; i++) {
        uint32_t at = framer->is_big_endian ? framer->length_size - 1 - i : i;
        ret_head[at] = (uint8_t)(value >> (8 * i));
    }
    return framer->length_size;
}

static troupe_err_t head_custom(const trp_framer_t *framer, size_t body_size, uint8_t *ret_head, size_t *ret_size)
{
    size_t size = 0;
    if (framer->head != nullptr) {
        TROUPE_TRY(framer->head(framer->context, body_size, ret_head, &size));
    }
    if (size > TRP_FRAMER_HEAD_MAX) {
        return TRP_REFUSAL(TRP_CALLER_AS("a send to a client", nullptr), "the framing's head exceeds 32");
    }

    *ret_size = size;
    return TROUPE_OK;
}

troupe_err_t trp_framer_head(const trp_framer_t *framer, size_t body_size, uint8_t ret_head[TRP_FRAMER_HEAD_MAX],
                             size_t *ret_size)
{
    const trp_caller_t caller = {.call = "a send to a client", .runtime = nullptr};
    if (body_size > framer->frame_size_max) {
        return TROUPE_ETOOBIG;
    }

    size_t size = 0;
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
        TRP_REFUSE_IF(caller, body_size != framer->fixed_size, "the size is not the framing's fixed size");
        break;
    case TROUPE_FRAMING_NONE:
    case TROUPE_FRAMING_DELIMITER:
    case TROUPE_FRAMING_LINE:
        break;
    }

    *ret_size = size;
    return TROUPE_OK;
}

/* ---- bodies and trailers --------------------------------------------------------------------- */

static bool framer_has_delimiter(trp_view_t bytes, const trp_framer_t *framer)
{
    return bytes.size > 0 && memmem(bytes.data, bytes.size, framer->delimiter, framer->delimiter_size) != nullptr;
}

/* Whether the body's end and the delimiter form an earlier match, as with body "a" and delimiter "aa". */
static bool framer_ends_early(const trp_framer_t *framer, trp_view_t body)
{
    uint8_t seam[2 * TROUPE_DELIMITER_SIZE_MAX];
    size_t size = framer->delimiter_size;
    size_t kept = trp_min(body.size, size - 1);
    TRP_ASSERT(kept + size <= sizeof(seam));

    if (kept == 0) {
        return false;
    }

    memcpy(seam, body.data + body.size - kept, kept);
    memcpy(seam + kept, framer->delimiter, size);
    return framer_has_delimiter(trp_view_make(seam, kept + size - 1), framer);
}

/* Checks that the receiver would parse the same body. EINVAL: invalid UTF-8 text, an early delimiter, or a line that
 * ends in CR. */
static troupe_err_t framer_check(const trp_framer_t *framer, trp_view_t body)
{
    if (framer->opcode == TRP_WS_TEXT) {
        if (!trp_utf8_check(body.data, body.size)) {
            return TRP_REFUSAL(TRP_CALLER_AS("a send to a client", nullptr), "a text frame must be UTF-8");
        }
        return TROUPE_OK;
    }

    if (framer->delimiter_size == 0) {
        return TROUPE_OK;
    }

    bool loses_cr = framer->kind == TROUPE_FRAMING_LINE && body.size > 0 && body.data[body.size - 1] == '\r';
    if (loses_cr || framer_has_delimiter(body, framer) || framer_ends_early(framer, body)) {
        return TRP_REFUSAL(TRP_CALLER_AS("a send to a client", nullptr),
                           "the body contains the framing's delimiter, or ends with a part of it");
    }
    return TROUPE_OK;
}

troupe_err_t trp_framer_wrap_other(const trp_framer_t *framer, trp_view_t body, uint8_t ret_head[TRP_FRAMER_HEAD_MAX],
                                   size_t *ret_head_size, trp_view_t *ret_tail)
{
    size_t size = 0;
    TROUPE_TRY(trp_framer_head(framer, body.size, ret_head, &size));
    TROUPE_TRY(framer_check(framer, body));

    *ret_head_size = size;
    *ret_tail = trp_framer_tail(framer);
    return TROUPE_OK;
}
