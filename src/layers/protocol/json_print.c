/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "protocol/json_print.h"

#include <cjson/cJSON.h>
#include <math.h>

#include "actor/api/runtime.h"
#include "base/json.h"
#include "contract/float_text.h"

#define PRINT_INTEGER_MAX 0x1p53
constexpr int PRINT_TYPE_MASK = 0xff; /* The higher bits of an item's type say who owns its parts. */

static troupe_err_t print_value(const cJSON *json, uint32_t depth, trp_buf_t *out);

static troupe_err_t print_string(const char *text, trp_buf_t *out)
{
    if (text == nullptr) {
        text = "";
    }
    return trp_json_append_quoted(out, trp_view_from_string(text), TRP_JSON_SHORT_QUOTES | TRP_JSON_SHORT_CONTROLS);
}

static troupe_err_t print_number(double value, trp_buf_t *out)
{
    if (!isfinite(value)) {
        return trp_buf_append_string(out, "null");
    }
    if (value >= -PRINT_INTEGER_MAX && value <= PRINT_INTEGER_MAX && (double)(long long)value == value) {
        return trp_buf_append_format(out, "%lld", (long long)value);
    }

    char text[TRP_FLOAT_TEXT_SIZE];
    return trp_buf_append(out, text, trp_float_text_format(value, false, text));
}

static troupe_err_t print_members(const cJSON *json, uint32_t depth, trp_buf_t *out)
{
    if (depth >= CJSON_NESTING_LIMIT) {
        return TRP_REFUSAL(TRP_CALLER_AS("troupe_protocol_send_json", nullptr), "json has too many levels");
    }

    const bool is_object = cJSON_IsObject(json);
    TROUPE_TRY(trp_buf_append_u8(out, is_object ? '{' : '['));

    for (const cJSON *item = json->child; item != nullptr; item = item->next) {
        if (item != json->child) {
            TROUPE_TRY(trp_buf_append_u8(out, ','));
        }
        if (is_object) {
            TROUPE_TRY(print_string(item->string, out));
            TROUPE_TRY(trp_buf_append_u8(out, ':'));
        }
        TROUPE_TRY(print_value(item, depth + 1, out));
    }

    return trp_buf_append_u8(out, is_object ? '}' : ']');
}

static troupe_err_t print_value(const cJSON *json, uint32_t depth, trp_buf_t *out)
{
    switch (json->type & PRINT_TYPE_MASK) {
    case cJSON_NULL:
        return trp_buf_append_string(out, "null");
    case cJSON_False:
        return trp_buf_append_string(out, "false");
    case cJSON_True:
        return trp_buf_append_string(out, "true");
    case cJSON_Number:
        return print_number(json->valuedouble, out);
    case cJSON_String:
        return print_string(json->valuestring, out);
    case cJSON_Raw:
        if (json->valuestring == nullptr) {
            return TRP_REFUSAL(TRP_CALLER_AS("troupe_protocol_send_json", nullptr),
                               "json has a raw item without a text");
        }
        return trp_buf_append_string(out, json->valuestring);
    case cJSON_Array:
    case cJSON_Object:
        return print_members(json, depth, out);
    default:
        return TRP_REFUSAL(TRP_CALLER_AS("troupe_protocol_send_json", nullptr), "json has an item of no valid type");
    }
}

troupe_err_t trp_json_print(const struct cJSON *json, trp_buf_t *out)
{
    return print_value(json, 0, out);
}
