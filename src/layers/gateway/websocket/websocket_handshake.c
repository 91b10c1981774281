/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/websocket/websocket_handshake.h"

#include <openssl/evp.h>
#include <openssl/sha.h>

#include "base/number.h"
#include "base/sized.h"
#include "base/text.h"
#include "gateway/websocket/deflate.h"

constexpr size_t KEY_SIZE = 24;   /* The nonce in base64. */
constexpr size_t PROOF_SIZE = 28; /* A digest in base64. */
#define KEY_SUFFIX "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
constexpr uint32_t WINDOW_BITS_MIN = 8;
constexpr uint32_t WINDOW_BITS_MAX = 15;
constexpr size_t FILE_PATH_SIZE_MAX = 1024;

#define ALLOW_LINE "\r\nAllow: GET, HEAD, OPTIONS"
#define UPGRADE_LINES "Upgrade: websocket\r\nConnection: Upgrade\r\n"
#define DEFLATE_LINE                                                                                                   \
    "Sec-WebSocket-Extensions: permessage-deflate; server_no_context_takeover; "                                       \
    "client_no_context_takeover"

/* ---- both sides ------------------------------------------------------------------------------ */

static bool key_prove(const char *key, char ret_proof[PROOF_SIZE + 1])
{
    uint8_t text[KEY_SIZE + sizeof(KEY_SUFFIX)];
    uint8_t digest[SHA_DIGEST_LENGTH];
    memcpy(text, key, KEY_SIZE);
    memcpy(text + KEY_SIZE, KEY_SUFFIX, sizeof(KEY_SUFFIX));
    return SHA1(text, sizeof(text) - 1, digest) != nullptr &&
           EVP_EncodeBlock((uint8_t *)ret_proof, digest, sizeof(digest)) > 0;
}

static bool head_upgrades(const trp_http_head_t *head)
{
    return head->is_current && trp_http_lists(head, "Upgrade", "websocket") &&
           trp_http_lists(head, "Connection", "upgrade");
}

/* Returns the matching item of a comma-separated list, or an empty text. */
static troupe_text_t list_find(const char *list, troupe_text_t wanted,
                               bool (*is_same)(troupe_text_t one, troupe_text_t other))
{
    for (troupe_text_t rest = troupe_text_from(list); rest.size > 0;) {
        const troupe_text_t item = trp_http_take(&rest, ',');
        if (is_same(item, wanted)) {
            return item;
        }
    }
    return troupe_text_from(nullptr);
}

/* The parameters of permessage-deflate (RFC 7692, 7.1); 0 means absent. */
typedef struct offer {
    uint8_t server_forgets;
    uint8_t client_forgets;
    uint8_t server_bits;
    uint8_t client_bits;
} offer_t;

/* Returns 0 for an invalid window size. */
static uint8_t offer_bits(troupe_text_t value)
{
    static const char *const names[] = {"8", "9", "10", "11", "12", "13", "14", "15"};
    if (value.size >= 2 && value.data[0] == '"' && value.data[value.size - 1] == '"') {
        value = (troupe_text_t){.data = value.data + 1, .size = value.size - 2};
    }

    for (size_t i = 0; i < TRP_ARRAY_LEN(names); i++) {
        if (trp_http_is(value, names[i])) {
            return (uint8_t)(WINDOW_BITS_MIN + i);
        }
    }
    return 0;
}

static bool offer_set(uint8_t *parameter, unsigned value)
{
    const bool is_first = *parameter == 0;
    *parameter = (uint8_t)value;
    return is_first && value != 0;
}

static bool offer_take(offer_t *offer, troupe_text_t parameter)
{
    const troupe_text_t name = trp_http_take(&parameter, '=');
    const troupe_text_t value = trp_http_take(&parameter, ';');
    if (trp_http_is(name, "server_no_context_takeover")) {
        return offer_set(&offer->server_forgets, value.size == 0);
    }
    if (trp_http_is(name, "client_no_context_takeover")) {
        return offer_set(&offer->client_forgets, value.size == 0);
    }
    if (trp_http_is(name, "server_max_window_bits")) {
        return offer_set(&offer->server_bits, offer_bits(value));
    }
    if (!trp_http_is(name, "client_max_window_bits")) {
        return false;
    }

    if (value.size == 0) {
        return offer_set(&offer->client_bits, WINDOW_BITS_MAX);
    }
    return offer_set(&offer->client_bits, offer_bits(value));
}

/* Returns false for another extension, or an unknown, invalid or repeated parameter. */
static bool offer_parse(troupe_text_t text, offer_t *ret_offer)
{
    *ret_offer = (offer_t){};
    bool is_good = trp_http_is(trp_http_take(&text, ';'), "permessage-deflate");
    while (is_good && text.size > 0) {
        is_good = offer_take(ret_offer, trp_http_take(&text, ';'));
    }
    return is_good;
}

/* ---- servers --------------------------------------------------------------------------------- */

const troupe_http_file_t trp_ws_health_page = {.path = nullptr, .type = "text/plain", .data = "ok\n", .size = 3};

static trp_ws_verdict_t refusal(uint32_t status, const char *text)
{
    return (trp_ws_verdict_t){.status = status, .text = text};
}

/* A browser sends spaces and letters beyond ASCII percent-encoded. */
static bool file_is_at(const troupe_http_file_t *file, troupe_text_t path)
{
    const troupe_text_t own = troupe_text_from(file->path);
    if (troupe_text_equal(path, own)) {
        return true;
    }

    char decoded[FILE_PATH_SIZE_MAX];
    troupe_text_t text = {.data = decoded, .size = 0};
    return trp_text_percent_decode(path.data, path.size, decoded, sizeof(decoded), &text.size) == TROUPE_OK &&
           troupe_text_equal(text, own);
}

static const troupe_http_file_t *file_find(const troupe_websocket_options_t *options, troupe_text_t path)
{
    for (size_t i = 0; i < options->file_len; i++) {
        if (file_is_at(&options->files[i], path)) {
            return &options->files[i];
        }
    }

    if (troupe_text_equal(path, troupe_text_from(options->health_path))) {
        return &trp_ws_health_page;
    }
    return nullptr;
}

static bool path_matches(troupe_text_t path, troupe_text_t pattern)
{
    if (pattern.size > 0 && pattern.data[pattern.size - 1] == '*') {
        pattern.size--;
        path.size = trp_min(path.size, pattern.size);
    }
    return pattern.data == nullptr || troupe_text_equal(path, pattern);
}

static bool query_matches(const trp_http_head_t *request, troupe_text_t expected)
{
    if (expected.size == 0) {
        return true;
    }
    const troupe_text_t value = trp_http_parameter(request, trp_http_take(&expected, '='));
    return value.data != nullptr && (expected.size == 0 || troupe_text_equal(value, expected));
}

static const troupe_websocket_route_t *route_find(const troupe_websocket_options_t *options,
                                                  const trp_http_head_t *request)
{
    for (size_t i = 0; i < options->route_len; i++) {
        const troupe_websocket_route_t *route = &options->routes[i];
        if (path_matches(request->path, troupe_text_from(route->path)) &&
            query_matches(request, troupe_text_from(route->query))) {
            return route;
        }
    }
    return nullptr;
}

static bool request_has_key(const trp_http_head_t *request)
{
    const troupe_text_t key = troupe_http_header(request, "Sec-WebSocket-Key");
    if (trp_http_count(request, "Sec-WebSocket-Key") != 1 || key.size != KEY_SIZE) {
        return false;
    }

    /* 16 bytes in base64 end with exactly two padding characters. */
    const bool is_padded = memchr(key.data, '=', KEY_SIZE) == key.data + KEY_SIZE - 2 && key.data[KEY_SIZE - 1] == '=';
    uint8_t nonce[KEY_SIZE];
    return is_padded && EVP_DecodeBlock(nonce, (const uint8_t *)key.data, KEY_SIZE) > 0;
}

/* "host" or "host:port", with the port made explicit. `port` is the default, and may be empty. */
typedef struct authority {
    troupe_text_t host;
    troupe_text_t port;
} authority_t;

static authority_t authority_parse(troupe_text_t text, troupe_text_t port)
{
    const char *colon = nullptr;
    if (text.size > 0) {
        colon = memrchr(text.data, ':', text.size);
    }
    if (colon == nullptr || text.data[text.size - 1] == ']') {
        return (authority_t){.host = text, .port = port};
    }

    const size_t size = (size_t)(colon - text.data);
    return (authority_t){
        .host = {.data = text.data, .size = size},
        .port = {.data = colon + 1, .size = text.size - size - 1},
    };
}

static const char *scheme_default_port(troupe_text_t scheme)
{
    if (trp_http_is(scheme, "https:")) {
        return "443";
    }
    if (trp_http_is(scheme, "http:")) {
        return "80";
    }
    return "";
}

/* Whether the origin's host and port are those of `other`, which takes its default port from the origin's scheme. */
static bool origin_has_authority(troupe_text_t origin, troupe_text_t other)
{
    const troupe_text_t scheme = trp_http_take(&origin, '/');
    const troupe_text_t port = troupe_text_from(scheme_default_port(scheme));
    (void)trp_http_take(&origin, '/');

    const authority_t one = authority_parse(origin, port);
    const authority_t two = authority_parse(other, port);
    return origin.size > 0 && trp_http_same(one.host, two.host) && trp_http_same(one.port, two.port);
}

/* A listed origin may name its default port, and end with a slash. Others, such as "null", are compared as text. */
static bool origin_is_listed_as(troupe_text_t listed, troupe_text_t origin)
{
    if (trp_http_same(listed, origin)) {
        return true;
    }

    troupe_text_t listed_rest = listed;
    troupe_text_t rest = origin;
    const bool is_same_scheme = trp_http_same(trp_http_take(&listed_rest, '/'), trp_http_take(&rest, '/'));
    (void)trp_http_take(&listed_rest, '/');
    const troupe_text_t authority = trp_http_take(&listed_rest, '/');
    return is_same_scheme && listed_rest.size == 0 && origin_has_authority(origin, authority);
}

static bool origin_is_allowed(const char *origins, const trp_http_head_t *request)
{
    troupe_text_t origin = troupe_http_header(request, "Origin");
    if (origin.data == nullptr) {
        return true;
    }
    if (origins != nullptr) {
        return strcmp(origins, "*") == 0 || list_find(origins, origin, origin_is_listed_as).size > 0;
    }

    /* Without TLS, nothing proves that a name belongs to this server. */
    const troupe_text_t host = troupe_http_header(request, "Host");
    return origin_has_authority(origin, host) &&
           (trp_http_is(trp_http_take(&origin, '/'), "https:") || trp_http_is_address(host));
}

static trp_ws_terms_t terms_choose(const troupe_websocket_options_t *options, const trp_http_head_t *request)
{
    trp_http_items_t subprotocols = {.head = request, .name = "Sec-WebSocket-Protocol", .separator = ','};
    trp_http_items_t offers = {.head = request, .name = "Sec-WebSocket-Extensions", .separator = ','};

    trp_ws_terms_t terms = {.inflates = false};
    troupe_text_t item;
    while (terms.subprotocol.size == 0 && trp_http_next(&subprotocols, &item)) {
        terms.subprotocol = list_find(options->subprotocols, item, troupe_text_equal);
    }

    while (options->deflate.is_on && !terms.inflates && trp_http_next(&offers, &item)) {
        offer_t offer;
        if (offer_parse(item, &offer)) {
            terms.inflates = true;
            terms.deflates = offer.server_bits == 0 || offer.server_bits == WINDOW_BITS_MAX;
            terms.window_bits = offer.server_bits;
        }
    }

    return terms;
}

static trp_ws_verdict_t check_upgrade(const troupe_websocket_options_t *options, const trp_http_head_t *request)
{
    if (request->query_result != TROUPE_OK && head_upgrades(request)) {
        if (request->query_result == TROUPE_ETOOBIG) {
            return refusal(431, "the query has more than 64 parameters");
        }
        return refusal(400, "the query is not percent-encoded");
    }

    const troupe_websocket_route_t *route = route_find(options, request);
    if (route == nullptr) {
        return refusal(404, "there is nothing at this path");
    }
    if (request->method != TRP_HTTP_GET || !head_upgrades(request)) {
        return refusal(400, "this path takes upgrades of HTTP/1.1 to WebSocket");
    }
    if (trp_http_count(request, "Host") != 1 || trp_http_count(request, "Origin") > 1 || !request_has_key(request)) {
        return refusal(400, "Host, Origin or Sec-WebSocket-Key is missing, malformed or repeated");
    }

    if (!trp_http_is(troupe_http_header(request, "Sec-WebSocket-Version"), "13")) {
        return refusal(426, "Sec-WebSocket-Version is not 13");
    }
    if (!origin_is_allowed(options->origins, request)) {
        return refusal(403, "the page's origin is not allowed; add it to the listener's origins");
    }

    return (trp_ws_verdict_t){.status = TRP_HTTP_SWITCHING, .route = route, .terms = terms_choose(options, request)};
}

trp_ws_verdict_t trp_ws_check_request(const troupe_websocket_options_t *options, const trp_http_head_t *request)
{
    static const troupe_http_file_t nothing = {.path = nullptr, .type = "text/plain", .data = "", .size = 0};
    if (request->method == TRP_HTTP_OTHER) {
        return refusal(405, "the method must be GET, HEAD or OPTIONS");
    }
    if (request->method == TRP_HTTP_OPTIONS) {
        return (trp_ws_verdict_t){.status = TRP_HTTP_OK, .file = &nothing};
    }
    if (request->has_body) {
        return refusal(400, "the request has a body");
    }

    if (!trp_http_lists(request, "Upgrade", "websocket")) {
        const troupe_http_file_t *file = file_find(options, request->path);
        if (file != nullptr) {
            return (trp_ws_verdict_t){.status = TRP_HTTP_OK, .file = file};
        }
    }
    return check_upgrade(options, request);
}

size_t trp_ws_write_accept(const trp_http_head_t *request, const trp_ws_terms_t *terms, char out[TRP_WS_ANSWER_SIZE])
{
    const size_t space = TRP_WS_ANSWER_SIZE;
    char proof[PROOF_SIZE + 1];
    if (!key_prove(troupe_http_header(request, "Sec-WebSocket-Key").data, proof)) {
        return 0;
    }

    size_t size = trp_text_format(
        out, space, "HTTP/1.1 101 Switching Protocols\r\n" UPGRADE_LINES "Sec-WebSocket-Accept: %s", proof);
    if (terms->subprotocol.size > 0) {
        size += trp_text_format(out + size, space - size, "\r\nSec-WebSocket-Protocol: %.*s",
                                (int)terms->subprotocol.size, terms->subprotocol.data);
    }

    if (terms->inflates) {
        size += trp_text_copy(out + size, space - size, "\r\n" DEFLATE_LINE);
    }
    if (terms->window_bits != 0) {
        size += trp_text_format(out + size, space - size, "; server_max_window_bits=%u", terms->window_bits);
    }

    return size + trp_text_copy(out + size, space - size, "\r\n\r\n");
}

/* The reason phrase, followed by the headers that the status requires. */
static const char *status_phrase(uint32_t status)
{
    static const struct {
        uint32_t status;
        const char *phrase;
    } phrases[] = {
        {200, "OK" ALLOW_LINE},
        {400, "Bad Request"},
        {401, "Unauthorized\r\nWWW-Authenticate: Bearer"},
        {403, "Forbidden"},
        {404, "Not Found"},
        {405, "Method Not Allowed" ALLOW_LINE},
        {426, "Upgrade Required\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13"},
        {429, "Too Many Requests"},
        {431, "Request Header Fields Too Large"},
        {503, "Service Unavailable"},
    };

    for (size_t i = 0; i < TRP_ARRAY_LEN(phrases); i++) {
        if (phrases[i].status == status) {
            return phrases[i].phrase;
        }
    }

    return "Refused";
}

size_t trp_ws_write_response(uint32_t status, const troupe_http_file_t *body, char out[TRP_WS_ANSWER_SIZE])
{
    return trp_text_format(out, TRP_WS_ANSWER_SIZE,
                           "HTTP/1.1 %u %s\r\nContent-Type: %s\r\nContent-Length: %zu\r\n"
                           "Cache-Control: no-cache\r\nX-Content-Type-Options: nosniff\r\n"
                           "Connection: close\r\n\r\n",
                           status, status_phrase(status), body->type, body->size);
}

/* ---- clients --------------------------------------------------------------------------------- */

troupe_err_t trp_ws_write_request(const troupe_websocket_options_t *options, const char *host,
                                  const uint8_t nonce[TRP_WS_NONCE_SIZE], trp_buf_t *out)
{
    char key[KEY_SIZE + 1];
    (void)EVP_EncodeBlock((uint8_t *)key, nonce, TRP_WS_NONCE_SIZE);

    const char *deflate_line = options->deflate.is_on ? DEFLATE_LINE "\r\n" : "";
    const char *headers = options->headers != nullptr ? options->headers : "";
    TROUPE_TRY(trp_buf_append_format(out,
                                     "GET %s HTTP/1.1\r\nHost: %s\r\n" UPGRADE_LINES
                                     "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: %s\r\n%s%s",
                                     options->target, host, key, deflate_line, headers));

    if (options->subprotocols != nullptr) {
        TROUPE_TRY(trp_buf_append_format(out, "Sec-WebSocket-Protocol: %s\r\n", options->subprotocols));
    }
    return trp_buf_append_string(out, "\r\n");
}

static bool response_proves(const trp_http_head_t *response, const uint8_t nonce[TRP_WS_NONCE_SIZE])
{
    char key[KEY_SIZE + 1];
    char proof[PROOF_SIZE + 1];
    (void)EVP_EncodeBlock((uint8_t *)key, nonce, TRP_WS_NONCE_SIZE);
    return key_prove(key, proof) &&
           troupe_text_equal(troupe_http_header(response, "Sec-WebSocket-Accept"), troupe_text_from(proof));
}

/* Whether the server's choice fits what trp_ws_write_request offers. */
static bool offer_is_acceptable(troupe_text_t text)
{
    offer_t offer;
    return offer_parse(text, &offer) && offer.server_forgets != 0 && offer.client_bits == 0;
}

static const char *terms_accept(const troupe_websocket_options_t *options, const trp_http_head_t *response,
                                trp_ws_terms_t *ret_terms)
{
    const troupe_text_t chosen = troupe_http_header(response, "Sec-WebSocket-Protocol");
    trp_ws_terms_t terms = {.subprotocol = list_find(options->subprotocols, chosen, troupe_text_equal)};
    if (terms.subprotocol.size != chosen.size) {
        return "the server has chosen a subprotocol that was not offered";
    }

    trp_http_items_t offers = {.head = response, .name = "Sec-WebSocket-Extensions", .separator = ','};
    for (troupe_text_t item; trp_http_next(&offers, &item);) {
        if (!options->deflate.is_on || terms.inflates || !offer_is_acceptable(item)) {
            return "the server has chosen an extension or a parameter that was not offered";
        }
        terms.inflates = true;
        terms.deflates = true;
    }

    *ret_terms = terms;
    return nullptr;
}

const char *trp_ws_check_response(const troupe_websocket_options_t *options, const uint8_t nonce[TRP_WS_NONCE_SIZE],
                                  const trp_http_head_t *response, trp_ws_terms_t *ret_terms)
{
    switch (response->status) {
    case TRP_HTTP_SWITCHING:
        break;
    case 401:
        return "the server has refused the upgrade: 401 Unauthorized";
    case 403:
        return "the server has refused the upgrade: 403 Forbidden";
    case 404:
        return "the server has refused the upgrade: 404 Not Found";
    default:
        return "the server has refused the upgrade";
    }

    if (!head_upgrades(response) || !response_proves(response, nonce)) {
        return "the server's Upgrade, Connection or Sec-WebSocket-Accept is wrong";
    }
    return terms_accept(options, response, ret_terms);
}

/* ---- options --------------------------------------------------------------------------------- */

constexpr uint32_t OPTIONS_FRAGMENTS_MAX = 4096;
constexpr size_t OPTIONS_DEFLATE_SIZE_MIN = 256;
constexpr size_t OPTIONS_FILE_SIZE_MAX = (size_t)1024 * 1024;

static bool fits_header(const char *text)
{
    return strlen(text) <= TRP_WS_HEADER_VALUE_SIZE_MAX && strpbrk(text, "\r\n") == nullptr;
}

/* An unterminated or empty line would corrupt the request head. */
static bool are_lines(const char *text)
{
    while (*text != '\0') {
        const size_t size = strcspn(text, "\r\n");
        if (size == 0 || strncmp(text + size, "\r\n", 2) != 0) {
            return false;
        }
        text += size + 2;
    }
    return true;
}

static const char *route_validate(const troupe_websocket_route_t *route)
{
    const troupe_behavior_t *behavior = route->behavior;
    if (route->path != nullptr && route->path[0] != '/') {
        return "websocket.routes: a path does not begin with /";
    }
    if (behavior != nullptr && (!TRP_SIZED_IS_VALID(behavior) || behavior->receive == nullptr)) {
        return "websocket.routes: a behavior is invalid; give it a receive function";
    }
    return nullptr;
}

static const char *file_validate(const troupe_http_file_t *file)
{
    const bool has_path = file->path != nullptr && file->path[0] == '/';
    if (!has_path || file->type == nullptr || !fits_header(file->type)) {
        return "websocket.files: each file needs a type, and a path that begins with /";
    }
    if (file->size > OPTIONS_FILE_SIZE_MAX || (file->data == nullptr && file->size > 0)) {
        return "websocket.files: each file needs data, of at most 1 MiB";
    }
    return nullptr;
}

static const char *handshake_options_validate(const troupe_websocket_options_t *given)
{
    if (given == nullptr) {
        return "websocket.size is wrong; zero the struct first";
    }
    if (given->subprotocols != nullptr && !fits_header(given->subprotocols)) {
        return "websocket.subprotocols must be one line of at most 255 bytes";
    }

    const bool lacks_routes = given->routes == nullptr && given->route_len > 0;
    const bool lacks_files = given->files == nullptr && given->file_len > 0;
    if (lacks_routes || lacks_files) {
        return "websocket.routes or files are missing";
    }

    if (given->target != nullptr && (given->target[0] != '/' || strpbrk(given->target, " \r\n") != nullptr)) {
        return "websocket.target does not begin with /, or is not percent-encoded";
    }
    if (given->headers != nullptr && !are_lines(given->headers)) {
        return "websocket.headers has an empty line, or one that does not end with CR LF";
    }

    const char *text = nullptr;
    for (size_t i = 0; text == nullptr && i < given->route_len; i++) {
        text = route_validate(&given->routes[i]);
    }
    for (size_t i = 0; text == nullptr && i < given->file_len; i++) {
        text = file_validate(&given->files[i]);
    }
    return text;
}

const char *trp_ws_options_validate(const troupe_session_options_t *session)
{
    const troupe_framing_kind_t kind = session->framing.kind;
    if (kind != TROUPE_FRAMING_WEBSOCKET_TEXT && kind != TROUPE_FRAMING_WEBSOCKET_BINARY) {
        if (session->websocket != nullptr) {
            return "websocket is set, but framing.kind is not a WebSocket framing; set both or neither";
        }
        return nullptr;
    }

    if (session->transport != TROUPE_TRANSPORT_STREAM || session->half_closed_ms != 0) {
        return "a WebSocket cannot use datagrams or half_closed_ms; leave both unset";
    }

    return handshake_options_validate(TRP_SIZED_READ_OPTIONAL(session->websocket));
}

troupe_websocket_options_t trp_ws_options_complete(const troupe_websocket_options_t *given)
{
    static const troupe_websocket_route_t any_path = {
        .path = nullptr, .query = nullptr, .behavior = nullptr, .is_guarded = false};
    troupe_websocket_options_t options = *TRP_SIZED_READ_OPTIONAL(given);
    if (options.route_len == 0) {
        options.routes = &any_path;
        options.route_len = 1;
    }

    TRP_DEFAULT(options.fragments_max, OPTIONS_FRAGMENTS_MAX);
#ifdef TRP_WITHOUT_DEFLATE
    options.deflate.is_on = false;
#endif
    TRP_DEFAULT(options.deflate.size_min, OPTIONS_DEFLATE_SIZE_MIN);
    TRP_DEFAULT(options.deflate.ratio_max, TRP_DEFLATE_RATIO_MAX);

    if (options.health_path == nullptr) {
        options.health_path = "/healthz";
    }
    if (options.target == nullptr) {
        options.target = "/";
    }
    return options;
}
