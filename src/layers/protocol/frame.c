/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writes frames. The key precedes the body, or is a member of it. */

#include "protocol/frame.h"

#include <inttypes.h>
#include <string.h>

#include "actor/api/runtime.h"
#include "base/json.h"
#include "protocol/key.h"

static bool frame_is_space(uint8_t c)
{
    return c == ' ' || c == '\t' || c == '\n' || c == '\r';
}

static trp_view_t frame_trim(trp_view_t text)
{
    while (text.size > 0 && frame_is_space(text.data[0])) {
        text.data += 1;
        text.size -= 1;
    }
    while (text.size > 0 && frame_is_space(text.data[text.size - 1])) {
        text.size -= 1;
    }
    return text;
}

/* ---- keys that are members ------------------------------------------------------------------- */

/* Writes the opening brace and the key's member. The builder has checked that names need no escaping. */
static troupe_err_t frame_put_member(const troupe_protocol_t *protocol, troupe_key_t key,
                                     trp_buf_t *out)
{
    const char *member = protocol->options.key_member;
    if (protocol->options.key_kind == TROUPE_KEY_MEMBER) {
        return trp_buf_append_format(out, "{\"%s\":\"%s\"", member, key.name);
    }
    return trp_buf_append_format(out, "{\"%s\":%" PRIu32, member, key.number);
}

/* The object's own members follow, if it has any. */
static troupe_err_t frame_put_object(const troupe_protocol_t *protocol, troupe_key_t key,
                                     trp_view_t body, trp_buf_t *out)
{
    trp_view_t text = frame_trim(body);
    TRP_REFUSE_IF(TRP_CALLER_AS("troupe_protocol_*", NULL),
                  text.size < 2 || text.data[0] != '{' || text.data[text.size - 1] != '}',
                  "the body must be a JSON object");
    trp_view_t members = frame_trim(trp_view_make(text.data + 1, text.size - 2));
    troupe_err_t err = frame_put_member(protocol, key, out);
    if (err == TROUPE_OK && members.size > 0) {
        err = trp_buf_append_u8(out, ',');
    }
    TROUPE_TRY(err);
    TROUPE_TRY(trp_buf_append(out, members.data, members.size));
    return trp_buf_append_u8(out, '}');
}

/* Appends a comma and a string member. */
static troupe_err_t frame_put_text(trp_buf_t *out, const char *name, trp_view_t text)
{
    TROUPE_TRY(trp_buf_append_format(out, ",\"%s\":", name));
    return trp_json_append_quoted(out, text, 0);
}

static troupe_err_t frame_put_about(const troupe_protocol_t *protocol, trp_view_t about,
                                    trp_buf_t *out)
{
    uint32_t number = 0;
    if (about.size == 0) {
        return TROUPE_OK;
    }
    if (protocol->options.key_kind == TROUPE_KEY_MEMBER) {
        return frame_put_text(out, "about", about);
    }
    memcpy(&number, about.data, sizeof(number));
    return trp_buf_append_format(out, ",\"about\":%" PRIu32, number);
}

static troupe_err_t frame_put_error_object(const troupe_protocol_t *protocol, uint32_t code,
                                           trp_view_t about, trp_view_t text, trp_buf_t *out)
{
    TROUPE_TRY(frame_put_member(protocol, protocol->options.error_key, out));
    TROUPE_TRY(trp_buf_append_format(out, ",\"code\":%" PRIu32, code));
    TROUPE_TRY(frame_put_about(protocol, about, out));
    TROUPE_TRY(frame_put_text(out, "text", text));
    return trp_buf_append_u8(out, '}');
}

/* ---- keys before bodies ---------------------------------------------------------------------- */

troupe_err_t trp_frame_put(const troupe_protocol_t *protocol, troupe_key_t key, trp_view_t body,
                           trp_buf_t *out)
{
    uint8_t data[TRP_KEY_SIZE_MAX];
    if (trp_protocol_is_member(protocol)) {
        return frame_put_object(protocol, key, body, out);
    }
    TROUPE_TRY(trp_buf_append(out, data, trp_key_put(protocol, key, data)));
    return trp_buf_append(out, body.data, body.size);
}

troupe_err_t trp_frame_put_error(const troupe_protocol_t *protocol, uint32_t code, trp_view_t about,
                                 trp_view_t text, trp_buf_t *out)
{
    uint8_t head[3];
    if (trp_protocol_is_member(protocol)) {
        return frame_put_error_object(protocol, code, about, text, out);
    }
    if (protocol->options.is_big_endian) {
        trp_store_be16(head, (uint16_t)code);
    } else {
        trp_store_le16(head, (uint16_t)code);
    }
    head[2] = (uint8_t)about.size;
    TROUPE_TRY(trp_frame_put(protocol, protocol->options.error_key,
                             trp_view_make(head, sizeof(head)), out));
    TROUPE_TRY(trp_buf_append(out, about.data, about.size));
    return trp_buf_append(out, text.data, text.size);
}
