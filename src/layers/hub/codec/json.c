/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/codec/json.h"

#include <troupe/contract.h>

#include "base/assert.h"
#include "base/utf8.h"
#include "contract/value.h"

bool trp_hub_is_name(troupe_text_t text)
{
    return text.data != NULL && text.size > 0 && text.size <= TROUPE_HUB_NAME_SIZE_MAX &&
           memchr(text.data, '\0', text.size) == NULL && trp_utf8_check(text.data, text.size);
}

/* ---- reading --------------------------------------------------------------------------------- */

static bool json_is_at_end(trp_json_reader_t *json)
{
    (void)trp_json_peek(json);
    return json->at == json->end;
}

bool trp_hub_json_check(troupe_text_t text)
{
    if (text.data == NULL || !trp_utf8_check(text.data, text.size)) {
        return false;
    }
    trp_json_reader_t json = {text.data, text.data + text.size};
    return trp_json_skip(&json, TRP_HUB_DEPTH_MAX) && json_is_at_end(&json);
}

static troupe_text_t string_name(const trp_json_string_t *string, char buffer[TRP_HUB_QUOTED_SIZE])
{
    troupe_text_t name = string->raw;
    if (TRP_UNLIKELY(string->has_escapes && name.size <= TRP_HUB_QUOTED_SIZE)) {
        name = (troupe_text_t){buffer, trp_json_unescape(string, buffer)};
    }
    if (name.size > TROUPE_HUB_NAME_SIZE_MAX) {
        name.size = 0;
    }
    return name;
}

static bool json_take_member(trp_json_reader_t *json, const troupe_text_t *names, size_t len,
                             troupe_text_t *values)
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
            values[i] = (troupe_text_t){value, (size_t)(json->at - value)};
            break;
        }
    }
    return true;
}

bool trp_hub_json_members(troupe_text_t object, const troupe_text_t *names, size_t len,
                          troupe_text_t *ret_values)
{
    memset(ret_values, 0, len * sizeof(*ret_values));
    if (object.size == 0) {
        return false;
    }
    trp_json_reader_t json = {object.data, object.data + object.size};
    if (!trp_json_take(&json, '{')) {
        return false;
    }
    for (bool has_more = trp_json_peek(&json) != '}'; has_more;
         has_more = trp_json_take(&json, ',')) {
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
    const trp_json_string_t string = {{value.data + 1, value.size - 2},
                                      memchr(value.data, '\\', value.size) != NULL};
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
    troupe_err_t err = TROUPE_OK;
    for (size_t i = 0; err == TROUPE_OK && i < len; i++) {
        err = trp_buf_append(out, views[i].data, views[i].size);
    }
    return err;
}

TRP_NOINLINE troupe_err_t trp_hub_json_of(const troupe_hub_data_t *data, trp_buf_t *scratch,
                                          troupe_text_t *ret_json)
{
    troupe_text_t json = data->json;
    if (data->layout != NULL) {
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
