/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writes frames. The key precedes the body, or is a member of it. */

#include "protocol/frame.h"

#include <inttypes.h>
#include <string.h>

#include "actor/api/runtime.h"
#include "base/json.h"
#include "protocol/json_body.h"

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
static troupe_err_t frame_put_member(const troupe_protocol_t *protocol, troupe_key_t key, trp_buf_t *out)
{
    const char *member = protocol->options.key_member;
    if (protocol->options.key_kind == TROUPE_KEY_MEMBER) {
        return trp_buf_append_format(out, "{\"%s\":\"%s\"", member, key.name);
    }
    return trp_buf_append_format(out, "{\"%s\":%" PRIu32, member, key.number);
}

/* The object's own members follow, if it has any. */
static troupe_err_t frame_put_object(const troupe_protocol_t *protocol, troupe_key_t key, trp_view_t body,
                                     trp_buf_t *out)
{
    trp_view_t text = frame_trim(body);
    TRP_REFUSE_IF(TRP_CALLER_AS("troupe_protocol_*", nullptr),
                  text.size < 2 || text.data[0] != '{' || text.data[text.size - 1] != '}',
                  "the body must be a JSON object");

    trp_view_t members = frame_trim(trp_view_make(text.data + 1, text.size - 2));
    TROUPE_TRY(frame_put_member(protocol, key, out));
    if (members.size > 0) {
        TROUPE_TRY(trp_buf_append_u8(out, ','));
    }
    TROUPE_TRY(trp_buf_append(out, members.data, members.size));
    return trp_buf_append_u8(out, '}');
}

/* Appends a comma and a string member. */
static troupe_err_t frame_put_text(trp_buf_t *out, const char *name, trp_view_t text)
{
    TROUPE_TRY(trp_buf_append_format(out, ",\"%s\":", name));
    return trp_json_append_quoted(out, text, 0);
}

static troupe_err_t frame_put_about(const troupe_protocol_t *protocol, trp_view_t about, trp_buf_t *out)
{
    if (about.size == 0) {
        return TROUPE_OK;
    }
    if (protocol->options.key_kind == TROUPE_KEY_MEMBER) {
        return frame_put_text(out, "about", about);
    }

    uint32_t number = 0;
    memcpy(&number, about.data, sizeof(number));
    return trp_buf_append_format(out, ",\"about\":%" PRIu32, number);
}

static troupe_err_t frame_put_error_object(const troupe_protocol_t *protocol, uint32_t code, trp_view_t about,
                                           trp_view_t text, trp_buf_t *out)
{
    TROUPE_TRY(frame_put_member(protocol, protocol->options.error_key, out));
    TROUPE_TRY(trp_buf_append_format(out, ",\"code\":%" PRIu32, code));
    TROUPE_TRY(frame_put_about(protocol, about, out));
    TROUPE_TRY(frame_put_text(out, "text", text));
    return trp_buf_append_u8(out, '}');
}

/* ---- keys before bodies ---------------------------------------------------------------------- */

troupe_err_t trp_frame_put(const troupe_protocol_t *protocol, troupe_key_t key, trp_view_t body, trp_buf_t *out)
{
    if (trp_protocol_is_member(protocol)) {
        return frame_put_object(protocol, key, body, out);
    }

    uint8_t data[TRP_KEY_SIZE_MAX];
    TROUPE_TRY(trp_buf_append(out, data, trp_key_put(protocol, key, data)));
    return trp_buf_append(out, body.data, body.size);
}

troupe_err_t trp_frame_put_error(const troupe_protocol_t *protocol, uint32_t code, trp_view_t about, trp_view_t text,
                                 trp_buf_t *out)
{
    if (trp_protocol_is_member(protocol)) {
        return frame_put_error_object(protocol, code, about, text, out);
    }

    uint8_t head[3];
    if (protocol->options.is_big_endian) {
        trp_store_be16(head, (uint16_t)code);
    } else {
        trp_store_le16(head, (uint16_t)code);
    }
    head[2] = (uint8_t)about.size;

    TROUPE_TRY(trp_frame_put(protocol, protocol->options.error_key, trp_view_make(head, sizeof(head)), out));
    TROUPE_TRY(trp_buf_append(out, about.data, about.size));
    return trp_buf_append(out, text.data, text.size);
}

/* ---- reading keys ---------------------------------------------------------------------------- */

static troupe_outcome_t key_enter(trp_run_t *run, uint32_t row)
{
    const troupe_protocol_t *protocol = run->in.protocol;
    if (row == TRP_ROW_NONE) {
        return TROUPE_OUTCOME_UNKNOWN;
    }
    run->row = &protocol->rows[row];
    return TROUPE_OUTCOME_HANDLED;
}

static troupe_outcome_t key_bad(trp_run_t *run, const char *text)
{
    (void)trp_trouble_set(&run->trouble, text, nullptr);
    return TROUPE_OUTCOME_MALFORMED;
}

static void key_split(trp_run_t *run, trp_view_t key, trp_view_t body)
{
    run->in.key = key.data;
    run->in.key_size = key.size;
    run->in.body = body.data;
    run->in.size = body.size;
}

static uint32_t key_load(const troupe_protocol_options_t *options, const uint8_t *data)
{
    switch (options->key_size) {
    case sizeof(uint8_t):
        return data[0];
    case sizeof(uint16_t):
        if (options->is_big_endian) {
            return trp_load_be16(data);
        }
        return trp_load_le16(data);
    default:
        if (options->is_big_endian) {
            return trp_load_be32(data);
        }
        return trp_load_le32(data);
    }
}

static troupe_outcome_t key_find_number(trp_run_t *run, trp_view_t frame)
{
    const troupe_protocol_t *protocol = run->in.protocol;
    const uint8_t *data = nullptr;
    if (trp_view_take(&frame, protocol->options.key_size, &data) != TROUPE_OK) {
        return key_bad(run, "the key is cut off");
    }

    key_split(run, trp_view_make(data, protocol->options.key_size), frame);
    return key_enter(run, trp_key_numbers_find(&protocol->numbers, key_load(&protocol->options, data)));
}

static troupe_outcome_t key_find_name(trp_run_t *run, trp_view_t frame)
{
    const uint8_t *data = nullptr;
    uint8_t size = 0;
    if (trp_view_take_u8(&frame, &size) != TROUPE_OK || trp_view_take(&frame, size, &data) != TROUPE_OK) {
        return key_bad(run, "the key is cut off");
    }

    key_split(run, trp_view_make(data, size), frame);
    return key_enter(run, trp_key_names_find(&run->in.protocol->names, trp_view_make(data, size)));
}

static troupe_outcome_t key_find_member_name(trp_run_t *run, trp_view_t frame)
{
    const troupe_protocol_t *protocol = run->in.protocol;
    trp_view_t name;
    if (!trp_json_member_text(run->json, protocol->options.key_member, &name)) {
        return key_bad(run, "the key's member is missing or no text");
    }

    key_split(run, name, frame);
    return key_enter(run, trp_key_names_find(&protocol->names, name));
}

static troupe_outcome_t key_find_member_number(trp_run_t *run, trp_view_t frame)
{
    const troupe_protocol_t *protocol = run->in.protocol;
    if (!trp_json_member_number(run->json, protocol->options.key_member, &run->number)) {
        return key_bad(run, "the key's member is missing or no number");
    }

    key_split(run, trp_view_make(&run->number, sizeof(run->number)), frame);
    return key_enter(run, trp_key_numbers_find(&protocol->numbers, run->number));
}

static troupe_outcome_t key_find_member(trp_run_t *run, trp_view_t frame)
{
    const troupe_protocol_t *protocol = run->in.protocol;
    troupe_err_t err = trp_json_decode(frame, &protocol->limits, &run->trouble, &run->json);
    if (err != TROUPE_OK) {
        run->in.error = err;
        if (err == TROUPE_EPROTOCOL) {
            return TROUPE_OUTCOME_MALFORMED;
        }
        return TROUPE_OUTCOME_FAILED;
    }

    run->in.json = run->json;
    if (protocol->options.key_kind == TROUPE_KEY_MEMBER) {
        return key_find_member_name(run, frame);
    }
    return key_find_member_number(run, frame);
}

troupe_outcome_t trp_key_find(trp_run_t *run)
{
    const troupe_protocol_t *protocol = run->in.protocol;
    trp_view_t frame = trp_view_make(run->in.message->body, run->in.message->size);
    run->row = &protocol->rows[protocol->len];
    run->in.body = frame.data;
    run->in.size = frame.size;

    switch (protocol->options.key_kind) {
    case TROUPE_KEY_NUMBER:
        return key_find_number(run, frame);
    case TROUPE_KEY_NAME:
        return key_find_name(run, frame);
    case TROUPE_KEY_MEMBER:
    case TROUPE_KEY_MEMBER_NUMBER:
        break;
    }

    return key_find_member(run, frame);
}

/* ---- writing keys ---------------------------------------------------------------------------- */

static size_t key_put_number(const troupe_protocol_options_t *options, uint32_t number, uint8_t *data)
{
    for (uint32_t i = 0; i < options->key_size; i++) {
        uint32_t at = options->is_big_endian ? options->key_size - 1 - i : i;
        data[at] = (uint8_t)(number >> (8 * i));
    }
    return options->key_size;
}

size_t trp_key_put(const troupe_protocol_t *protocol, troupe_key_t key, uint8_t ret_data[TRP_KEY_SIZE_MAX])
{
    if (protocol->options.key_kind == TROUPE_KEY_NUMBER) {
        return key_put_number(&protocol->options, key.number, ret_data);
    }

    size_t size = strlen(key.name);
    ret_data[0] = (uint8_t)size;
    memcpy(ret_data + 1, key.name, size);
    return 1 + size;
}
