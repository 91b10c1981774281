/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A JSON writer. */

#include "base/json_writer.h"

#include <inttypes.h>
#include <string.h>

#include "base/assert.h"
#include "base/json.h"
#include "base/text.h"

void trp_json_init(trp_json_t *json, trp_buf_t *out)
{
    TRP_ASSERT(json != nullptr);
    TRP_ASSERT(out != nullptr);
    *json = (trp_json_t){.out = out, .style = TRP_JSON_ESCAPE_DEL};
}

static void json_put(trp_json_t *json, const void *data, size_t size)
{
    if (json->error == TROUPE_OK) {
        json->error = trp_buf_append(json->out, data, size);
    }
}

static void json_put_string(trp_json_t *json, const char *text)
{
    json_put(json, text, strlen(text));
}

static void json_put_line(trp_json_t *json)
{
    json_put_string(json, "\n");
    for (uint32_t i = 0; i < json->depth; i++) {
        json_put_string(json, "  ");
    }
}

/* The comma and the key before a member; `suffix` goes behind the key. */
static void json_put_key(trp_json_t *json, const char *key, const char *suffix)
{
    uint32_t bit = 1u << json->depth;
    if ((json->has_members & bit) != 0) {
        const bool is_inline = json->indent_depth > 0 && json->depth > json->indent_depth;
        json_put_string(json, is_inline ? ", " : ",");
    }
    if (json->depth > 0 && json->depth <= json->indent_depth) {
        json_put_line(json);
    }
    json->has_members |= bit;

    if (key != nullptr) {
        json_put_string(json, "\"");
        json_put_string(json, key);
        json_put_string(json, suffix);
        json_put_string(json, json->indent_depth > 0 ? "\": " : "\":");
    }
}

static void json_open(trp_json_t *json, const char *key, const char *bracket)
{
    TRP_ASSERT(json->depth + 1 < TRP_JSON_DEPTH_MAX);
    json_put_key(json, key, "");
    json_put_string(json, bracket);
    json->depth += 1;
    json->has_members &= ~(1u << json->depth);
}

static void json_close(trp_json_t *json, const char *bracket)
{
    TRP_ASSERT(json->depth > 0);
    json->depth -= 1;
    if (json->depth < json->indent_depth && (json->has_members & 2u << json->depth) != 0) {
        json_put_line(json);
    }
    json_put_string(json, bracket);
}

void trp_json_object_begin(trp_json_t *json, const char *key)
{
    json_open(json, key, "{");
}

void trp_json_object_end(trp_json_t *json)
{
    json_close(json, "}");
}

void trp_json_array_begin(trp_json_t *json, const char *key)
{
    json_open(json, key, "[");
}

void trp_json_array_end(trp_json_t *json)
{
    json_close(json, "]");
}

static void json_put_hex(trp_json_t *json, const unsigned char *data, size_t size)
{
    static const char digits[] = "0123456789abcdef";
    json_put_string(json, "\"");
    for (size_t i = 0; i < size; i++) {
        char pair[2] = {digits[data[i] >> 4], digits[data[i] & 15]};
        json_put(json, pair, sizeof(pair));
    }
    json_put_string(json, "\"");
}

void trp_json_bytes(trp_json_t *json, const char *key, const void *data, size_t size)
{
    bool is_text = size == 0 || (memchr(data, '\0', size) == nullptr && trp_text_is_utf8(data, size));
    if (!is_text) {
        json_put_key(json, key, "_hex");
        json_put_hex(json, data, size);
        return;
    }

    json_put_key(json, key, "");
    if (json->error == TROUPE_OK) {
        json->error = trp_json_append_quoted(json->out, trp_view_make(data, size), json->style);
    }
}

void trp_json_text(trp_json_t *json, const char *key, const char *text)
{
    TRP_ASSERT(text != nullptr);
    trp_json_bytes(json, key, text, strlen(text));
}

void trp_json_u64(trp_json_t *json, const char *key, uint64_t number)
{
    char text[24];
    char *at = text + sizeof(text);
    do { /* printf would take longer than the rest of a row. */
        *--at = (char)('0' + number % 10);
        number /= 10;
    } while (number > 0);

    json_put_key(json, key, "");
    json_put(json, at, (size_t)(text + sizeof(text) - at));
}

void trp_json_uid(trp_json_t *json, const char *key, uint64_t uid)
{
    char text[24];
    size_t size = trp_text_format(text, sizeof(text), "\"%016" PRIx64 "\"", uid);
    json_put_key(json, key, "");
    json_put(json, text, size);
}

void trp_json_bool(trp_json_t *json, const char *key, bool is_true)
{
    json_put_key(json, key, "");
    json_put_string(json, is_true ? "true" : "false");
}

void trp_json_raw(trp_json_t *json, const char *key, trp_view_t value)
{
    json_put_key(json, key, "");
    json_put(json, value.data, value.size);
}

void trp_json_end_line(trp_json_t *json)
{
    json_put_string(json, "\n");
}

troupe_err_t trp_json_finish(const trp_json_t *json)
{
    TRP_ASSERT(json->depth == 0);
    return json->error;
}
