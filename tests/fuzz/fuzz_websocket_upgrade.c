/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The upgrade to WebSocket, from both sides. A head that is taken has just the lines that any proxy
 * would see, and whatever a request says, its answer is one well-formed head. */

/* Must reach: check_upgrade offer_parse origin_is_allowed trp_ws_write_accept trp_ws_write_response terms_accept */

#include <stdlib.h>

#include "base/assert.h"
#include "gateway/websocket/websocket_handshake.h"

static const troupe_websocket_route_t routes[] = {{.path = "/chat", .query = "v=2"},
                                                  {.path = "/any/*"}};
static const troupe_http_file_t page = {"/", "text/html", "<p>", 3};
static const troupe_websocket_options_t options = {
    .subprotocols = "chat.v2,chat.v1",
    .deflate = {.is_on = true},
    .routes = routes,
    .route_len = TRP_ARRAY_LEN(routes),
    .files = &page,
    .file_len = 1,
    .health_path = "/healthz",
};
static const uint8_t nonce[TRP_WS_NONCE_SIZE] = {0};

static size_t count(trp_view_t bytes, uint8_t byte)
{
    size_t found = 0;
    for (size_t i = 0; i < bytes.size; i++) {
        found += bytes.data[i] == byte ? 1 : 0;
    }
    return found;
}

static void check_lines(trp_view_t bytes, const trp_http_head_t *head)
{
    TRP_ASSERT(count(bytes, '\r') == head->headers.len + 2);
    TRP_ASSERT(count(bytes, '\n') == head->headers.len + 2);
    for (uint32_t i = 0; i < head->headers.len; i++) {
        const troupe_text_t name = head->headers.items[i].name;
        TRP_ASSERT(name.size > 0 && name.data[-1] == '\n' && name.data[name.size] == ':');
        TRP_ASSERT(memchr(name.data, ' ', name.size) == NULL);
    }
}

static void check_request(const trp_http_head_t *request)
{
    const trp_ws_verdict_t verdict = trp_ws_check_request(&options, request);
    const bool is_welcome = verdict.status == TRP_HTTP_SWITCHING;
    char text[TRP_WS_ANSWER_SIZE];
    trp_http_head_t response;
    TRP_ASSERT(is_welcome == (verdict.route != NULL));
    TRP_ASSERT((verdict.status >= 400) == (verdict.text != NULL));
    const size_t size = is_welcome ? trp_ws_write_accept(request, &verdict.terms, text)
                                   : trp_ws_write_response(verdict.status, &page, text);
    troupe_err_t err = trp_http_parse(text, size, true, &response);
    TRP_ASSERT(err == TROUPE_OK && response.status == verdict.status);
    const troupe_text_t cookie = troupe_http_cookie(request, "token");
    TRP_ASSERT(count(trp_view_make(cookie.data, cookie.size), ';') == 0);
}

static void check_response(const trp_http_head_t *response)
{
    trp_ws_terms_t terms;
    const char *fault = trp_ws_check_response(&options, nonce, response, &terms);
    TRP_ASSERT(fault != NULL || response->status == TRP_HTTP_SWITCHING);
}

static void parse(trp_view_t bytes, bool is_response, void (*check)(const trp_http_head_t *head))
{
    trp_http_head_t head;
    char *text = malloc(bytes.size);
    TRP_ASSERT(text != NULL);
    memcpy(text, bytes.data, bytes.size);
    if (trp_http_parse(text, bytes.size, is_response, &head) == TROUPE_OK) {
        check_lines(bytes, &head);
        check(&head);
    }
    free(text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const uint8_t *end = size > 0 ? memmem(data, size, "\r\n\r\n", 4) : NULL;
    if (end != NULL) {
        const trp_view_t bytes = trp_view_make(data, (size_t)(end - data) + 4);
        parse(bytes, false, check_request);
        parse(bytes, true, check_response);
    }
    return 0;
}
