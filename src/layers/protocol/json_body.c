/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decodes and validates JSON. */

#include "protocol/json_body.h"

#include <cjson/cJSON.h>
#include <math.h>
#include <string.h>

#include <troupe/protocol.h>

#include "base/assert.h"
#include "base/json.h"
#include "base/memory.h"
#include "base/utf8.h"

/* From 2^53 on, a double cannot represent every integer. */
constexpr double JSON_INTEGER_MAX = 9007199254740992.0;
constexpr size_t JSON_NUMBER_SIZE_MAX = 63; /* cJSON reads no more. */

/* ---- the scan: recursive, to TROUPE_BODY_DEPTH_MAX levels at most ---------------------------- */

typedef struct json_scan {
    trp_json_reader_t json;
    uint32_t values; /* How many more values are allowed. */
    trp_trouble_t *trouble;
} json_scan_t;

static bool json_scan_value(json_scan_t *scan, uint32_t depth);

static bool json_bad(const json_scan_t *scan, const char *text)
{
    if (trp_json_is_at_comment(scan->json)) {
        text = "a comment, which JSON does not allow";
    }
    return trp_trouble_set(scan->trouble, text, nullptr);
}

/* Whether \u0000 is among the well-formed escapes from `at` to `end`. */
static bool json_has_zero(const char *at, const char *end)
{
    for (;;) {
        at = memchr(at, '\\', (size_t)(end - at));
        if (at == nullptr) {
            return false;
        }
        if (at[1] == 'u' && memcmp(at + 2, "0000", 4) == 0) {
            return true;
        }
        at += 2;
    }
}

static bool json_scan_string(json_scan_t *scan)
{
    trp_json_reader_t *json = &scan->json;
    const char *from = json->at;
    trp_json_string_t string = {};
    const bool is_good = trp_json_take_string(json, &string);

    const bool stops_at_escape = !is_good && json->at < json->end && *json->at == '\\';
    if ((string.has_escapes && json_has_zero(from, json->at)) || stops_at_escape) {
        return json_bad(scan, "a bad escape in a string");
    }
    if (!is_good) {
        return json_bad(scan, "a string that does not end");
    }
    return true;
}

static bool json_scan_number(json_scan_t *scan)
{
    const char *from = scan->json.at;
    if (!trp_json_pass_number(&scan->json)) {
        return json_bad(scan, "no JSON value");
    }
    if ((size_t)(scan->json.at - from) > JSON_NUMBER_SIZE_MAX) {
        return json_bad(scan, "a number with too many digits");
    }
    return true;
}

/* A name and its colon. */
static bool json_scan_name(json_scan_t *scan)
{
    if (trp_json_peek(&scan->json) != '"') {
        return json_bad(scan, "no name in an object");
    }
    if (!json_scan_string(scan)) {
        return false;
    }
    if (!trp_json_take(&scan->json, ':')) {
        return json_bad(scan, "no colon behind a name");
    }
    return true;
}

/* The opening bracket has been read. */
static bool json_scan_members(json_scan_t *scan, uint32_t depth, char close)
{
    if (trp_json_take(&scan->json, close)) {
        return true;
    }

    do {
        if ((close == '}' && !json_scan_name(scan)) || !json_scan_value(scan, depth)) {
            return false;
        }
    } while (trp_json_take(&scan->json, ','));

    if (!trp_json_take(&scan->json, close)) {
        return json_bad(scan, "an array or object that does not end");
    }
    return true;
}

static bool json_scan_value(json_scan_t *scan, uint32_t depth)
{
    if (scan->values == 0) {
        return json_bad(scan, "too many values");
    }

    scan->values -= 1;
    const char first = trp_json_peek(&scan->json);
    switch (first) {
    case '{':
    case '[':
        scan->json.at += 1;
        if (depth == 0) {
            return json_bad(scan, "too many levels");
        }
        return json_scan_members(scan, depth - 1, first == '{' ? '}' : ']');
    case '"':
        return json_scan_string(scan);
    case 't':
    case 'f':
    case 'n':
        if (!trp_json_skip(&scan->json, 0)) {
            return json_bad(scan, "no JSON value");
        }
        return true;
    default:
        return json_scan_number(scan);
    }
}

bool trp_json_scan(trp_view_t text, const trp_scan_limits_t *limits, trp_trouble_t *ret_trouble)
{
    TRP_ASSERT(limits->depth_max <= TROUPE_BODY_DEPTH_MAX);

    const char *data = (const char *)text.data;
    json_scan_t scan = {
        .json = {.at = data, .end = data + text.size}, .values = limits->values_max, .trouble = ret_trouble};
    if (!trp_utf8_check(data, text.size)) {
        return json_bad(&scan, "not UTF-8");
    }
    if (!json_scan_value(&scan, limits->depth_max)) {
        return false;
    }

    (void)trp_json_peek(&scan.json);
    if (scan.json.at != scan.json.end) {
        return json_bad(&scan, "something behind the value");
    }
    return true;
}

/* ---- trees ----------------------------------------------------------------------------------- */

static cJSON *json_parse_without_surrogates(trp_view_t body)
{
    char *copy = trp_memdup(body.data, body.size);
    if (copy == nullptr) {
        return nullptr;
    }

    trp_json_replace_surrogates(copy, body.size);
    cJSON *json = cJSON_ParseWithLength(copy, body.size);
    trp_free(copy);
    return json;
}

troupe_err_t trp_json_decode(trp_view_t body, const trp_scan_limits_t *limits, trp_trouble_t *ret_trouble,
                             struct cJSON **ret_json)
{
    if (!trp_json_scan(body, limits, ret_trouble)) {
        return TROUPE_EPROTOCOL;
    }

    cJSON *json = cJSON_ParseWithLength((const char *)body.data, body.size);
    if (json == nullptr) {
        /* The scan found the text good, so cJSON lacks memory or has met a lone surrogate. */
        json = json_parse_without_surrogates(body);
    }
    if (json == nullptr) {
        return TROUPE_ENOMEM;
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
    bool is_integer = value >= -JSON_INTEGER_MAX && value <= JSON_INTEGER_MAX && (double)(int64_t)value == value;
    return is_integer ? TROUPE_KIND_INTEGER : TROUPE_KIND_REAL;
}

static trp_shaped_t json_shaped(const cJSON *json)
{
    if (cJSON_IsString(json)) {
        return (trp_shaped_t){.kind = TROUPE_KIND_TEXT, .size = strlen(json->valuestring)};
    }
    if (cJSON_IsNumber(json)) {
        return (trp_shaped_t){.kind = json_kind_of_number(json->valuedouble), .size = 0};
    }
    if (cJSON_IsObject(json)) {
        return (trp_shaped_t){.kind = TROUPE_KIND_MAP, .size = (size_t)cJSON_GetArraySize(json)};
    }
    if (cJSON_IsArray(json)) {
        return (trp_shaped_t){.kind = TROUPE_KIND_ARRAY, .size = (size_t)cJSON_GetArraySize(json)};
    }
    if (cJSON_IsBool(json)) {
        return (trp_shaped_t){.kind = TROUPE_KIND_BOOL, .size = 0};
    }
    return (trp_shaped_t){.kind = TROUPE_KIND_NIL, .size = 0};
}

bool trp_json_check_shape(const troupe_handler_t *handler, const struct cJSON *json, trp_trouble_t *ret_trouble)
{
    bool is_good = trp_schema_check_body(handler, json_shaped(json), ret_trouble);
    for (size_t i = 0; i < handler->field_len && is_good; i++) {
        const troupe_field_t *field = &handler->fields[i];
        const cJSON *item = cJSON_GetObjectItemCaseSensitive(json, field->name);
        trp_shaped_t value = {.kind = 0, .size = 0};
        if (item != nullptr) {
            value = json_shaped(item);
        }
        is_good = trp_schema_check_field(field, item != nullptr ? &value : nullptr, ret_trouble);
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
    if (!cJSON_IsObject(json) || !cJSON_IsNumber(item)) {
        return false;
    }

    const double value = item->valuedouble;
    if (json_kind_of_number(value) != TROUPE_KIND_INTEGER || value < 0 || value > (double)UINT32_MAX) {
        return false;
    }

    *ret_number = (uint32_t)value;
    return true;
}
