/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/websocket/http.h"

#include <llhttp.h>

#include "base/text.h"

constexpr int HTTP_STOP_BEHIND_HEAD = 2; /* Returned to llhttp by on_headers_complete. */

/* ---- texts ----------------------------------------------------------------------------------- */

static bool is_space(char c)
{
    return c == ' ' || c == '\t';
}

static troupe_text_t text_trim(troupe_text_t text)
{
    while (text.size > 0 && is_space(text.data[0])) {
        text.data++;
        text.size--;
    }

    while (text.size > 0 && is_space(text.data[text.size - 1])) {
        text.size--;
    }
    return text;
}

troupe_text_t trp_http_take(troupe_text_t *list, char separator)
{
    if (list->size == 0) {
        return *list;
    }

    troupe_text_t item = *list;
    size_t taken = list->size;
    const char *end = memchr(list->data, separator, list->size);
    if (end != nullptr) {
        item.size = (size_t)(end - list->data);
        taken = item.size + 1;
    }

    *list = (troupe_text_t){.data = list->data + taken, .size = list->size - taken};
    return text_trim(item);
}

/* Independent of the locale. */
static int lower(char c)
{
    if (c >= 'A' && c <= 'Z') {
        return c - 'A' + 'a';
    }
    return c;
}

bool trp_http_same(troupe_text_t one, troupe_text_t other)
{
    if (one.size != other.size) {
        return false;
    }

    for (size_t i = 0; i < one.size; i++) {
        if (lower(one.data[i]) != lower(other.data[i])) {
            return false;
        }
    }
    return true;
}

/* ---- parsing --------------------------------------------------------------------------------- */

/* Requires each line to end with CR LF and begin with a name. Some llhttp versions accept more, such as folded lines
 * (RFC 9112, 5.2), which a proxy may have parsed differently. */
static bool lines_are_plain(const char *text, size_t size)
{
    for (size_t i = 1; i < size; i++) {
        const bool has_no_name = text[i - 1] == '\n' && (is_space(text[i]) || text[i] == ':');
        if (has_no_name || (text[i - 1] == '\r') != (text[i] == '\n')) {
            return false;
        }
    }
    return size > 0 && text[0] > ' ';
}

/* llhttp gets the whole head at once, so no field is split across callbacks. */
typedef struct http_parse {
    trp_http_head_t *head;
    troupe_text_t target;
    troupe_err_t result;
} http_parse_t;

static int parse_on_target(llhttp_t *parser, const char *at, size_t size)
{
    http_parse_t *parse = parser->data;
    parse->target = (troupe_text_t){.data = at, .size = size};
    return 0;
}

static int parse_on_name(llhttp_t *parser, const char *at, size_t size)
{
    http_parse_t *parse = parser->data;
    trp_http_fields_t *headers = &parse->head->headers;
    if (headers->len == TROUPE_HTTP_HEADERS_MAX) {
        parse->result = TROUPE_ETOOBIG;
        return -1;
    }

    headers->items[headers->len++] = (trp_http_field_t){.name = {.data = at, .size = size}, .value = {.data = at}};
    return 0;
}

static int parse_on_value(llhttp_t *parser, const char *at, size_t size)
{
    const http_parse_t *parse = parser->data;
    trp_http_fields_t *headers = &parse->head->headers;
    if (headers->len == 0) {
        return -1;
    }
    headers->items[headers->len - 1].value = text_trim((troupe_text_t){.data = at, .size = size});
    return 0;
}

static trp_http_method_t parse_method(const llhttp_t *parser)
{
    switch (parser->method) {
    case HTTP_GET:
        return TRP_HTTP_GET;
    case HTTP_HEAD:
        return TRP_HTTP_HEAD;
    case HTTP_OPTIONS:
        return TRP_HTTP_OPTIONS;
    default:
        return TRP_HTTP_OTHER;
    }
}

static int parse_on_head(llhttp_t *parser)
{
    http_parse_t *parse = parser->data;
    trp_http_head_t *head = parse->head;
    head->method = parse_method(parser);
    head->status = parser->status_code;
    head->is_current = parser->http_major == 1 && parser->http_minor == 1;
    head->has_body = parser->content_length > 0 || trp_http_count(head, "Transfer-Encoding") > 0;
    parse->result = TROUPE_OK;
    return HTTP_STOP_BEHIND_HEAD;
}

/* Decodes `part`, which points into `text`. A plus is a space, as in HTML forms. */
static bool query_decode(char *text, troupe_text_t *part)
{
    char *at = text + (part->data - text);
    for (size_t i = 0; i < part->size; i++) {
        if (at[i] == '+') {
            at[i] = ' ';
        }
    }
    return trp_text_percent_decode(at, part->size, at, part->size, &part->size) == TROUPE_OK;
}

static troupe_err_t query_parse(char *text, troupe_text_t query, trp_http_fields_t *parameters)
{
    while (query.size > 0) {
        if (parameters->len == TROUPE_HTTP_HEADERS_MAX) {
            return TROUPE_ETOOBIG;
        }

        trp_http_field_t *field = &parameters->items[parameters->len++];
        field->value = trp_http_take(&query, '&');
        field->name = trp_http_take(&field->value, '=');
        if (!query_decode(text, &field->name) || !query_decode(text, &field->value)) {
            return TROUPE_EPROTOCOL;
        }
    }

    return TROUPE_OK;
}

troupe_err_t trp_http_parse(char *text, size_t size, bool is_response, trp_http_head_t *ret_head)
{
    static const llhttp_settings_t settings = {
        .on_url = parse_on_target,
        .on_header_field = parse_on_name,
        .on_header_value = parse_on_value,
        .on_headers_complete = parse_on_head,
    };
    ret_head->headers.len = 0;
    ret_head->parameters.len = 0;

    http_parse_t parse = {.head = ret_head, .target = {.data = text}, .result = TROUPE_EPROTOCOL};
    llhttp_t parser;
    llhttp_init(&parser, is_response ? HTTP_RESPONSE : HTTP_REQUEST, &settings);
    parser.data = &parse;
    const llhttp_errno_t error = llhttp_execute(&parser, text, size);

    if (parse.result != TROUPE_OK) {
        return parse.result;
    }
    if (error != HPE_PAUSED_UPGRADE || llhttp_get_error_pos(&parser) != text + size || !lines_are_plain(text, size)) {
        return TROUPE_EPROTOCOL;
    }
    if (!is_response && parse.target.data[parse.target.size + 1] != 'H') {
        return TROUPE_EPROTOCOL; /* llhttp also accepts RTSP. */
    }

    ret_head->path = trp_http_take(&parse.target, '?');
    ret_head->query_result = query_parse(text, parse.target, &ret_head->parameters);
    return TROUPE_OK;
}

/* ---- fields ---------------------------------------------------------------------------------- */

bool trp_http_next(trp_http_items_t *items, troupe_text_t *ret_item)
{
    const trp_http_fields_t *headers = &items->head->headers;
    for (; items->rest.size == 0; items->next++) {
        if (items->next == headers->len) {
            return false;
        }
        if (trp_http_is(headers->items[items->next].name, items->name)) {
            items->rest = headers->items[items->next].value;
        }
    }

    *ret_item = trp_http_take(&items->rest, items->separator);
    return true;
}

bool trp_http_lists(const trp_http_head_t *head, const char *name, const char *word)
{
    trp_http_items_t items = {.head = head, .name = name, .separator = ','};
    for (troupe_text_t item; trp_http_next(&items, &item);) {
        if (trp_http_is(item, word)) {
            return true;
        }
    }
    return false;
}

uint32_t trp_http_count(const trp_http_head_t *head, const char *name)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < head->headers.len; i++) {
        if (trp_http_is(head->headers.items[i].name, name)) {
            count++;
        }
    }
    return count;
}

static troupe_text_t fields_find(const trp_http_fields_t *fields, troupe_text_t name,
                                 bool (*is_same)(troupe_text_t one, troupe_text_t other))
{
    for (uint32_t i = 0; i < fields->len; i++) {
        if (is_same(fields->items[i].name, name)) {
            return fields->items[i].value;
        }
    }
    return troupe_text_from(nullptr);
}

troupe_text_t trp_http_parameter(const trp_http_head_t *head, troupe_text_t name)
{
    return fields_find(&head->parameters, name, troupe_text_equal);
}

troupe_text_t troupe_http_path(const troupe_http_request_t *request)
{
    if (request == nullptr) {
        return troupe_text_from(nullptr);
    }
    return request->path;
}

troupe_text_t troupe_http_header(const troupe_http_request_t *request, const char *name)
{
    if (request == nullptr) {
        return troupe_text_from(nullptr);
    }
    return fields_find(&request->headers, troupe_text_from(name), trp_http_same);
}

troupe_text_t troupe_http_cookie(const troupe_http_request_t *request, const char *name)
{
    trp_http_items_t cookies = {.head = request, .name = "Cookie", .separator = ';'};
    for (troupe_text_t cookie; request != nullptr && trp_http_next(&cookies, &cookie);) {
        if (troupe_text_equal(trp_http_take(&cookie, '='), troupe_text_from(name))) {
            return cookie;
        }
    }
    return troupe_text_from(nullptr);
}

troupe_text_t troupe_http_query(const troupe_http_request_t *request, const char *name)
{
    if (request == nullptr) {
        return troupe_text_from(nullptr);
    }
    return trp_http_parameter(request, troupe_text_from(name));
}

static bool http_is_ipv4_char(char c)
{
    return c == '.' || (c >= '0' && c <= '9');
}

bool trp_http_is_address(troupe_text_t authority)
{
    if (authority.size == 0 || authority.data[0] == '[') {
        return true;
    }

    const troupe_text_t host = trp_http_take(&authority, ':');
    size_t at = 0;
    while (at < host.size && http_is_ipv4_char(host.data[at])) {
        at++;
    }

    return at == host.size || trp_http_is(host, "localhost");
}
