/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/websocket/websocket_frame.h"

#include "base/copy.h"
#include "base/number.h"
#include "base/utf8.h"

constexpr size_t UTF8_SIZE_MAX = 4;

static uint8_t *bytes_take(trp_ws_bytes_t *bytes, size_t size)
{
    uint8_t *taken = bytes->data;
    bytes->data += size;
    bytes->size -= size;
    return taken;
}

/* ---- text ------------------------------------------------------------------------------------ */

static size_t character_size(uint8_t first)
{
    if (first >= 0xf0) {
        return 4;
    }
    if (first >= 0xe0) {
        return 3;
    }
    return first >= 0xc0 ? 2 : 1;
}

/* The size of an incomplete UTF-8 sequence at the end. */
static size_t text_open_size(const uint8_t *text, size_t size)
{
    for (size_t back = 1; back < UTF8_SIZE_MAX && back <= size; back++) {
        if (character_size(text[size - back]) > back) {
            return back;
        }
    }
    return 0;
}

/* Whether an incomplete sequence can become valid. Its first two bytes decide that. */
static bool character_may_end(const uint8_t *beginning, size_t size)
{
    uint8_t whole[UTF8_SIZE_MAX] = {0x80, 0x80, 0x80, 0x80};
    memcpy(whole, beginning, size);
    if (size == 1) {
        return whole[0] >= 0xc2 && whole[0] <= 0xf4;
    }
    return trp_text_is_utf8(whole, character_size(whole[0]));
}

/* Validates text incrementally, so that invalid UTF-8 fails at once. */
static bool decoder_check_text(trp_ws_decoder_t *decoder, bool is_whole)
{
    const size_t size = decoder->message.size - decoder->checked;
    if ((decoder->bits & TRP_WS_OPCODE) != TRP_WS_TEXT || size == 0) {
        return true;
    }

    const uint8_t *text = decoder->message.data + decoder->checked;
    size_t open = 0;
    if (!is_whole) {
        open = text_open_size(text, size);
    }

    decoder->checked += (uint32_t)(size - open);
    return trp_utf8_check(text, size - open) && (open == 0 || character_may_end(text + size - open, open));
}

/* ---- heads ----------------------------------------------------------------------------------- */

static troupe_err_t head_check(const trp_ws_decoder_t *decoder, const trp_ws_rules_t *rules, const trp_ws_head_t *head)
{
    const unsigned opcode = head->bits & TRP_WS_OPCODE;
    const bool begins = opcode == TRP_WS_TEXT || opcode == TRP_WS_BINARY;
    unsigned forbidden = TRP_WS_RESERVED;
    if (!begins || rules->deflate == nullptr) {
        forbidden |= TRP_WS_DEFLATED;
    }

    if ((head->bits & forbidden) != 0 || head->is_masked != rules->is_masked || !head->is_shortest) {
        return TROUPE_EPROTOCOL;
    }

    if ((opcode & TRP_WS_CONTROL) != 0) {
        const bool is_good =
            opcode <= TRP_WS_PONG && (head->bits & TRP_WS_FINAL) != 0 && head->size <= TRP_WS_SHORT_SIZE_MAX;
        if (!is_good) {
            return TROUPE_EPROTOCOL;
        }
        return TROUPE_OK;
    }

    if (opcode > TRP_WS_BINARY || begins != (decoder->fragments == 0)) {
        return TROUPE_EPROTOCOL;
    }

    const bool fits =
        head->size <= rules->size_max - decoder->message.size && decoder->fragments < rules->fragments_max;
    if (!fits) {
        return TROUPE_ETOOBIG;
    }
    return TROUPE_OK;
}

/* Whether the frame is a complete, uncompressed message. */
static bool head_stands_alone(const trp_ws_head_t *head)
{
    return (head->bits & (TRP_WS_FINAL | TRP_WS_DEFLATED)) == TRP_WS_FINAL &&
           (head->bits & TRP_WS_OPCODE) != TRP_WS_CONTINUATION;
}

/* ---- whole frames ---------------------------------------------------------------------------- */

static troupe_err_t close_check(trp_view_t body)
{
    const size_t code = sizeof(uint16_t);
    if (body.size == 0) {
        return TROUPE_OK;
    }
    if (body.size < code || !trp_ws_is_close_code(trp_load_be16(body.data))) {
        return TROUPE_EPROTOCOL;
    }
    if (!trp_utf8_check(body.data + code, body.size - code)) {
        return TROUPE_EBODY;
    }

    return TROUPE_OK;
}

static trp_word_pair_t pair_unmask(const uint8_t *from, uint32_t mask)
{
    trp_word_pair_t pair;
    memcpy(&pair, from, sizeof(pair));
    return pair ^ TRP_BYTES_LE64((uint64_t)mask << 32 | mask);
}

/* Unmasks, copies, and finds out whether all is ASCII, in one pass. `to` may be `from`. */
static bool payload_unmask(uint8_t *to, const uint8_t *from, size_t size, uint32_t mask)
{
    if (size < sizeof(trp_word_pair_t)) {
        (void)trp_ws_mask(memmove(to, from, size), size, mask);
        return trp_utf8_is_ascii((const char *)to, size);
    }

    /* The last pair overlaps the one before it, and is read before that is written. */
    const size_t last_at = size - sizeof(trp_word_pair_t);
    const trp_word_pair_t last =
        pair_unmask(from + last_at, (uint32_t)(((uint64_t)mask << 32 | mask) >> last_at % sizeof(mask) * 8));
    trp_word_pair_t seen = last;
    for (size_t at = 0; at < last_at; at += sizeof(seen)) {
        const trp_word_pair_t pair = pair_unmask(from + at, mask);
        memcpy(to + at, &pair, sizeof(pair));
        seen |= pair;
    }

    memcpy(to + last_at, &last, sizeof(last));
    return ((seen[0] | seen[1]) & TRP_UTF8_HIGH_BITS) == 0;
}

static troupe_err_t decode_whole(const trp_ws_head_t *head, uint8_t *payload, trp_ws_message_t *message)
{
    const size_t size = (size_t)head->size;
    uint8_t *to = size < message->place.size ? message->place.data : payload;
    const bool is_ascii = payload_unmask(to, payload, size, head->mask);
    message->opcode = (trp_ws_opcode_t)(head->bits & TRP_WS_OPCODE);
    message->body = trp_view_make(to, size);

    if (message->opcode == TRP_WS_TEXT) {
        if (TRP_LIKELY(is_ascii) || trp_text_is_utf8(to, size)) {
            return TROUPE_OK;
        }
        return TROUPE_EBODY;
    }
    if (message->opcode == TRP_WS_CLOSE) {
        return close_check(message->body);
    }
    return TROUPE_OK;
}

/* ---- messages in parts ----------------------------------------------------------------------- */

static void decoder_begin_frame(trp_ws_decoder_t *decoder, const trp_ws_head_t *head)
{
    if (decoder->fragments == 0) {
        decoder->bits = head->bits;
        decoder->checked = 0;
    }

    decoder->fragments++;
    decoder->left = (uint32_t)head->size;
    decoder->mask = head->mask;
    decoder->is_final = (head->bits & TRP_WS_FINAL) != 0;
}

static troupe_err_t decoder_inflate(trp_ws_decoder_t *decoder, const trp_ws_rules_t *rules)
{
    uint64_t size_max = trp_deflate_size_max(decoder->message.size, rules->ratio_max);
    size_max = trp_min(size_max, rules->size_max);
    return trp_deflate_unpack(rules->deflate, &decoder->message, rules->pool, (size_t)size_max);
}

static troupe_err_t decoder_finish(trp_ws_decoder_t *decoder, const trp_ws_rules_t *rules, trp_ws_message_t *message)
{
    if ((decoder->bits & TRP_WS_DEFLATED) != 0 && decoder->message.size > 0) {
        TROUPE_TRY(decoder_inflate(decoder, rules));
    }

    decoder->fragments = 0;
    message->opcode = (trp_ws_opcode_t)(decoder->bits & TRP_WS_OPCODE);
    message->body = trp_view_make(decoder->message.data, decoder->message.size);
    if (!decoder_check_text(decoder, true)) {
        return TROUPE_EBODY;
    }

    return TROUPE_OK;
}

/* Appends the available payload. EAGAIN: the message is incomplete. */
static TRP_NOINLINE troupe_err_t decoder_gather(trp_ws_decoder_t *decoder, const trp_ws_rules_t *rules,
                                                trp_ws_bytes_t *bytes, trp_ws_message_t *message)
{
    const size_t size = trp_min(bytes->size, decoder->left);
    uint8_t *payload = bytes_take(bytes, size);
    decoder->left -= (uint32_t)size;
    decoder->mask = trp_ws_mask(payload, size, decoder->mask);

    if (!trp_input_append(&decoder->message, rules->pool, trp_view_make(payload, size), false)) {
        return TROUPE_EOVERLOAD;
    }
    if (decoder->left == 0 && decoder->is_final) {
        return decoder_finish(decoder, rules, message);
    }

    if ((decoder->bits & TRP_WS_DEFLATED) == 0 && !decoder_check_text(decoder, false)) {
        return TROUPE_EBODY;
    }
    return TROUPE_EAGAIN;
}

static troupe_err_t decode_frame(trp_ws_decoder_t *decoder, const trp_ws_rules_t *rules, trp_ws_bytes_t *bytes,
                                 trp_ws_message_t *message)
{
    trp_ws_head_t head;
    const size_t head_size = trp_ws_head_get(bytes->data, bytes->size, &head);
    if (head_size == 0) {
        return TROUPE_EAGAIN;
    }
    TROUPE_TRY(head_check(decoder, rules, &head));

    if (TRP_LIKELY(head_stands_alone(&head) && head.size <= bytes->size - head_size)) {
        uint8_t *frame = bytes_take(bytes, head_size + (size_t)head.size);
        return decode_whole(&head, frame + head_size, message);
    }

    if ((head.bits & TRP_WS_CONTROL) != 0) {
        return TROUPE_EAGAIN;
    }

    (void)bytes_take(bytes, head_size);
    decoder_begin_frame(decoder, &head);
    return decoder_gather(decoder, rules, bytes, message);
}

troupe_err_t trp_ws_decode(trp_ws_decoder_t *decoder, const trp_ws_rules_t *rules, trp_ws_bytes_t *bytes,
                           trp_ws_message_t *message)
{
    if (TRP_UNLIKELY(decoder->message.data != nullptr && decoder->fragments == 0)) {
        trp_input_clear(&decoder->message, rules->pool);
    }

    troupe_err_t err = TROUPE_EAGAIN;
    for (size_t before = 0; err == TROUPE_EAGAIN && bytes->size != before;) {
        before = bytes->size;
        if (decoder->left > 0) {
            err = decoder_gather(decoder, rules, bytes, message);
        } else {
            err = decode_frame(decoder, rules, bytes, message);
        }
    }
    return err;
}
