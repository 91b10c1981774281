/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decoding and looking at JSON. */

#include "net/protocol/json_body.h"

#include <cjson/cJSON.h>
#include <math.h>
#include <string.h>

#include "net/protocol/json_scan.h"

/* From here on a double does not know its neighbours. */
#define JSON_INTEGER_MAX 9007199254740992.0

troupe_err_t trp_json_decode(trp_view_t body, const trp_scan_limits_t *limits,
                             trp_trouble_t *ret_trouble, struct cJSON **ret_json)
{
    if (!trp_json_scan(body, limits, ret_trouble)) {
        return TROUPE_EPROTOCOL;
    }
    cJSON *json = cJSON_ParseWithLength((const char *)body.data, body.size);
    if (json == NULL) {
        return TROUPE_ENOMEM; /* The scan found the text good. */
    }
    *ret_json = json;
    return TROUPE_OK;
}

void trp_json_free(struct cJSON *json)
{
    cJSON_Delete(json);
}

static uint32_t json_kind_of_number(double value)
{
    if (!isfinite(value)) {
        return 0;
    }
    bool is_integer =
        value >= -JSON_INTEGER_MAX && value <= JSON_INTEGER_MAX && (double)(int64_t)value == value;
    return is_integer ? TROUPE_KIND_INTEGER : TROUPE_KIND_REAL;
}

static trp_shaped_t json_shaped(const cJSON *json)
{
    if (cJSON_IsString(json)) {
        return (trp_shaped_t){TROUPE_KIND_TEXT, strlen(json->valuestring)};
    }
    if (cJSON_IsNumber(json)) {
        return (trp_shaped_t){json_kind_of_number(json->valuedouble), 0};
    }
    if (cJSON_IsObject(json)) {
        return (trp_shaped_t){TROUPE_KIND_MAP, (size_t)cJSON_GetArraySize(json)};
    }
    if (cJSON_IsArray(json)) {
        return (trp_shaped_t){TROUPE_KIND_ARRAY, (size_t)cJSON_GetArraySize(json)};
    }
    return (trp_shaped_t){cJSON_IsBool(json) ? TROUPE_KIND_BOOL : TROUPE_KIND_NIL, 0};
}

bool trp_json_check_shape(const troupe_handler_t *handler, const struct cJSON *json,
                          trp_trouble_t *ret_trouble)
{
    bool is_good = trp_schema_check_body(handler, json_shaped(json), ret_trouble);
    for (size_t i = 0; i < handler->field_len && is_good; i++) {
        const troupe_field_t *field = &handler->fields[i];
        const cJSON *item = cJSON_GetObjectItemCaseSensitive(json, field->name);
        trp_shaped_t value = {0, 0};
        if (item != NULL) {
            value = json_shaped(item);
        }
        is_good = trp_schema_check_field(field, item != NULL ? &value : NULL, ret_trouble);
    }
    return is_good;
}

bool trp_json_member_text(const struct cJSON *json, const char *member, trp_view_t *ret_text)
{
    const cJSON *item = cJSON_GetObjectItemCaseSensitive(json, member);
    if (!cJSON_IsObject(json) || !cJSON_IsString(item)) {
        return false;
    }
    *ret_text = trp_view_from_string(item->valuestring);
    return true;
}

bool trp_json_member_number(const struct cJSON *json, const char *member, uint32_t *ret_number)
{
    const cJSON *item = cJSON_GetObjectItemCaseSensitive(json, member);
    if (!cJSON_IsObject(json) || !cJSON_IsNumber(item) ||
        json_kind_of_number(item->valuedouble) != TROUPE_KIND_INTEGER || item->valuedouble < 0 ||
        item->valuedouble > (double)UINT32_MAX) {
        return false;
    }
    *ret_number = (uint32_t)item->valuedouble;
    return true;
}
