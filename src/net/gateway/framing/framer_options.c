/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a program says of its framing becomes a framer, or a text that says what is wrong with it. */

#include <string.h>

#include <troupe/type.h>

#include "base/assert.h"
#include "net/gateway/framing/framer.h"
#include "net/gateway/websocket/websocket_frame.h"

/* NOLINTNEXTLINE(misc-redundant-expression): that both are the same now is no promise. */
_Static_assert(TROUPE_FRAME_SIZE_MAX <= TROUPE_BULK_SIZE_MAX, "a frame becomes a message's body");
_Static_assert(TROUPE_FRAME_SIZE_MAX <= UINT32_MAX - 2 * TRP_FRAMER_HEAD_MAX,
               "a state counts the bytes of a frame in 32 bits");
_Static_assert(TRP_VARINT_SIZE_MAX <= TRP_FRAMER_HEAD_MAX, "a varint is a head");

/* The end of a line has two bytes if the peer sends CR, too. */
#define LINE_END_SIZE_MAX 2u

/* ---- complaints ------------------------------------------------------------------------------ */

static const char *complain_length(const troupe_framing_t *framing)
{
    uint32_t size = framing->length_size;
    bool is_good = size == 1 || size == 2 || size == 4 || size == 8;
    return is_good ? NULL : "framing.length_size is not 1, 2, 4 or 8";
}

static const char *complain_delimiter(const troupe_framing_t *framing)
{
    uint32_t size = framing->delimiter_size;
    bool is_good = size >= 1 && size <= TROUPE_DELIMITER_SIZE_MAX;
    return is_good ? NULL : "framing.delimiter_size is not 1 to 16";
}

static const char *complain_fixed(const troupe_framing_t *framing, size_t frame_size_max)
{
    if (framing->fixed_size == 0) {
        return "framing.fixed_size is 0";
    }
    bool is_good = framing->fixed_size <= frame_size_max;
    return is_good ? NULL : "framing.fixed_size is more than framing.frame_size_max";
}

/* NULL: the fields that this kind has are all right. */
static const char *complain_kind(const troupe_framing_t *framing, size_t frame_size_max)
{
    switch (framing->kind) {
    case TROUPE_FRAMING_NONE:
    case TROUPE_FRAMING_VARINT:
    case TROUPE_FRAMING_WEBSOCKET_TEXT:
    case TROUPE_FRAMING_WEBSOCKET_BINARY:
    case TROUPE_FRAMING_LINE:
        return NULL;
    case TROUPE_FRAMING_LENGTH:
        return complain_length(framing);
    case TROUPE_FRAMING_DELIMITER:
        return complain_delimiter(framing);
    case TROUPE_FRAMING_FIXED:
        return complain_fixed(framing, frame_size_max);
    case TROUPE_FRAMING_CUSTOM:
        return framing->cut != NULL ? NULL : "framing.cut is missing";
    }
    return "framing.kind is not one of troupe_framing_kind_t";
}

/* The size must be known before any other field is looked at. A framing lies within other options, so
 * there is no tail of a newer version behind it: another size is another struct. */
static const char *complain(const troupe_framing_t *framing, size_t frame_size_max)
{
    if (framing->size != sizeof(*framing)) {
        return "framing.size is not that of troupe_framing_t (see TROUPE_FRAMING_INIT)";
    }
    if (frame_size_max > TROUPE_FRAME_SIZE_MAX) {
        return "framing.frame_size_max is more than 256 MiB";
    }
    return complain_kind(framing, frame_size_max);
}

/* ---- the framer ------------------------------------------------------------------------------ */

static void init_length(const troupe_framing_t *framing, trp_framer_t *framer)
{
    uint8_t size = (uint8_t)framing->length_size;
    framer->length_size = size;
    framer->inline_size = size == 2 || size == 4 ? size : 0;
    framer->counted_size = framing->length_counts_all ? size : 0;
    framer->is_big_endian = framing->is_big_endian;
    framer->is_plain = size == 4 && !framing->is_big_endian && !framing->length_counts_all;
    /* A short length can't say the default limit. */
    uint64_t sayable = (UINT64_MAX >> (64 - 8 * size)) - framer->counted_size;
    if (framer->frame_size_max > sayable) {
        framer->frame_size_max = (size_t)sayable;
    }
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

troupe_err_t trp_framer_init(const troupe_framing_t *framing, trp_framer_t *ret_framer,
                             const char **ret_text)
{
    TRP_ASSERT(framing != NULL);
    size_t max = framing->frame_size_max != 0 ? framing->frame_size_max : TROUPE_FRAME_SIZE_DEFAULT;
    const char *text = complain(framing, max);
    if (text != NULL) {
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
    return one->kind == other->kind && one->frame_size_max == other->frame_size_max &&
           one->length_size == other->length_size && one->counted_size == other->counted_size &&
           one->is_big_endian == other->is_big_endian && one->fixed_size == other->fixed_size &&
           one->delimiter_size == other->delimiter_size &&
           memcmp(one->delimiter, other->delimiter, one->delimiter_size) == 0 &&
           one->cut == other->cut && one->head == other->head && one->context == other->context;
}
