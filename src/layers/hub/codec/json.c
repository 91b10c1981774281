/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/codec/json.h"

#include <troupe/contract.h>

#include "base/assert.h"
#include "base/utf8.h"
#include "contract/value.h"

bool trp_hub_is_name(troupe_text_t text)
{
    if (text.data == nullptr || text.size == 0 || text.size > TROUPE_HUB_NAME_SIZE_MAX) {
        return false;
    }
    return memchr(text.data, '\0', text.size) == nullptr && trp_utf8_check(text.data, text.size);
}

/* ---- reading --------------------------------------------------------------------------------- */

static bool json_is_at_end(trp_json_reader_t *json)
{
    (void)trp_json_peek(json);
    return json->at == json->end;
}

bool trp_hub_json_check(troupe_text_t text)
{
    if (text.data == nullptr || !trp_utf8_check(text.data, text.size)) {
        return false;
    }

    trp_json_reader_t json = {.at = text.data, .end = text.data + text.size};
    return trp_json_skip(&json, TRP_HUB_DEPTH_MAX) && json_is_at_end(&json);
}

static troupe_text_t string_name(const trp_json_string_t *string, char buffer[TRP_HUB_QUOTED_SIZE])
{
    troupe_text_t name = string->raw;
    if (TRP_UNLIKELY(string->has_escapes && name.size <= TRP_HUB_QUOTED_SIZE)) {
        name = (troupe_text_t){.data = buffer, .size = trp_json_unescape(string, buffer)};
    }
    if (name.size > TROUPE_HUB_NAME_SIZE_MAX) {
        name.size = 0;
    }
    return name;
}

static bool json_take_member(trp_json_reader_t *json, const troupe_text_t *names, size_t len, troupe_text_t *values)
{
    trp_json_string_t key;
    if (!trp_json_take_string(json, &key) || !trp_json_take(json, ':')) {
        return false;
    }

    (void)trp_json_peek(json);
    const char *value = json->at;
    if (!trp_json_skip(json, TRP_HUB_DEPTH_MAX)) {
        return false;
    }

    char buffer[TRP_HUB_QUOTED_SIZE];
    const troupe_text_t name = string_name(&key, buffer);
    for (size_t i = 0; i < len; i++) {
        if (troupe_text_equal(names[i], name)) {
            values[i] = (troupe_text_t){.data = value, .size = (size_t)(json->at - value)};
            break;
        }
    }

    return true;
}

bool trp_hub_json_members(troupe_text_t object, const troupe_text_t *names, size_t len, troupe_text_t *ret_values)
{
    memset(ret_values, 0, len * sizeof(*ret_values));
    if (object.size == 0) {
        return false;
    }

    trp_json_reader_t json = {.at = object.data, .end = object.data + object.size};
    if (!trp_json_take(&json, '{')) {
        return false;
    }

    for (bool has_more = trp_json_peek(&json) != '}'; has_more; has_more = trp_json_take(&json, ',')) {
        if (!json_take_member(&json, names, len, ret_values)) {
            return false;
        }
    }

    return trp_json_take(&json, '}') && json_is_at_end(&json);
}

troupe_text_t trp_hub_json_name(troupe_text_t value, char buffer[TRP_HUB_QUOTED_SIZE])
{
    if (value.size < 2 || value.data[0] != '"') {
        return TRP_HUB_TEXT("");
    }

    const trp_json_string_t string = {.raw = {.data = value.data + 1, .size = value.size - 2},
                                      .has_escapes = memchr(value.data, '\\', value.size) != nullptr};
    return string_name(&string, buffer);
}

bool trp_hub_json_u64(troupe_text_t value, uint64_t *ret_number)
{
    char digits[sizeof("18446744073709551615")] = "";
    if (value.size == 0 || value.size >= sizeof(digits)) {
        return false;
    }

    memcpy(digits, value.data, value.size);
    return trp_text_parse_u64(digits, UINT64_MAX, ret_number) == TROUPE_OK;
}

/* ---- writing --------------------------------------------------------------------------------- */

trp_view_t trp_hub_json_quote_name(troupe_text_t name, char buffer[TRP_HUB_QUOTED_SIZE])
{
    TRP_ASSERT(name.size <= TROUPE_HUB_NAME_SIZE_MAX);
    return trp_view_make(buffer, trp_json_quote(buffer, trp_hub_view(name), TRP_JSON_SHORT_QUOTES));
}

troupe_err_t trp_hub_json_quote(trp_buf_t *out, troupe_text_t text)
{
    return trp_json_append_quoted(out, trp_hub_view(text), TRP_JSON_SHORT_QUOTES);
}

troupe_err_t trp_hub_json_append(trp_buf_t *out, const trp_view_t *views, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        TROUPE_TRY(trp_buf_append(out, views[i].data, views[i].size));
    }
    return TROUPE_OK;
}

TRP_NOINLINE troupe_err_t trp_hub_json_of(const troupe_hub_data_t *data, trp_buf_t *scratch, troupe_text_t *ret_json)
{
    troupe_text_t json = data->json;
    if (data->layout != nullptr) {
        TROUPE_TRY(trp_layout_write_json(data->layout, data->message, scratch));
        json = trp_hub_text(trp_buf_view(scratch));
    }

    /* An encoded struct is checked too, because its lists may nest too deeply. */
    if (json.size > 0 && !trp_hub_json_check(json)) {
        return TROUPE_EBODY;
    }

    *ret_json = json;
    return TROUPE_OK;
}

/* ---- envelope -------------------------------------------------------------------------------- */

TRP_FLATTEN bool trp_hub_envelope_parse(troupe_text_t text, trp_hub_envelope_t *ret_envelope)
{
    static const troupe_text_t names[] = {TROUPE_TEXT("id"), TROUPE_TEXT("action"), TROUPE_TEXT("data"),
                                          TROUPE_TEXT("error")};
    troupe_text_t values[TRP_ARRAY_LEN(names)];
    const bool is_object = trp_hub_json_members(text, names, TRP_ARRAY_LEN(names), values);
    *ret_envelope = (trp_hub_envelope_t){.id = values[0], .action = values[1], .data = values[2], .error = values[3]};
    return is_object;
}

/* Most ids need no unescaping: that only shortens a string, and the reserved ids begin with @. */
static bool id_is_ordinary(troupe_text_t value)
{
    if (value.size <= 2 || value.size > TROUPE_HUB_NAME_SIZE_MAX) {
        return false;
    }
    return value.data[0] == '"' && value.data[1] != '@' && value.data[1] != '\\';
}

bool trp_hub_envelope_has_id(const trp_hub_envelope_t *envelope)
{
    if (TRP_LIKELY(id_is_ordinary(envelope->id))) {
        return true;
    }

    char buffer[TRP_HUB_QUOTED_SIZE];
    const troupe_text_t id = trp_hub_json_name(envelope->id, buffer);
    return id.size > 0 && !troupe_text_equal(id, TRP_HUB_TEXT("@")) && !troupe_text_equal(id, TRP_HUB_TEXT("@auth"));
}

static void pieces_add(trp_hub_pieces_t *pieces, trp_view_t view)
{
    pieces->views[pieces->len++] = view;
    pieces->size += view.size;
}

static void pieces_add_member(trp_hub_pieces_t *pieces, trp_view_t name, troupe_text_t value)
{
    if (value.size > 0) {
        pieces_add(pieces, name);
        pieces_add(pieces, trp_hub_view(value));
    }
}

void trp_hub_envelope_write(const trp_hub_envelope_t *envelope, troupe_text_t more, trp_hub_pieces_t *ret_pieces)
{
    ret_pieces->len = 0;
    ret_pieces->size = 0;

    pieces_add(ret_pieces, TRP_HUB_VIEW(""));
    pieces_add_member(ret_pieces, TRP_HUB_VIEW("{\"id\":"), envelope->id);
    pieces_add_member(ret_pieces, TRP_HUB_VIEW(",\"action\":"), envelope->action);
    pieces_add_member(ret_pieces, TRP_HUB_VIEW(",\"error\":"), envelope->error);
    pieces_add_member(ret_pieces, TRP_HUB_VIEW(",\"data\":"), envelope->data);
    if (more.size > 0) {
        pieces_add(ret_pieces, trp_hub_view(more));
    }
    pieces_add(ret_pieces, TRP_HUB_VIEW("}"));
}

trp_hub_envelope_t trp_hub_envelope_of_broadcast(troupe_text_t action, troupe_text_t data,
                                                 char buffer[TRP_HUB_QUOTED_SIZE])
{
    return (trp_hub_envelope_t){
        .id = TROUPE_TEXT("\"@\""), .action = trp_hub_text(trp_hub_json_quote_name(action, buffer)), .data = data};
}
