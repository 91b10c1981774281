/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/websocket/websocket_options.h"

#include "net/gateway/websocket/deflate.h"

#define OPTIONS_FRAGMENTS_MAX 4096u
#define OPTIONS_DEFLATE_SIZE_MIN 256u
#define OPTIONS_FILE_SIZE_MAX ((size_t)1024 * 1024)

static bool fits_header(const char *text)
{
    return strlen(text) <= TRP_WS_WORDS_SIZE_MAX && strpbrk(text, "\r\n") == NULL;
}

/* One without its end, or an empty one, would leave the server with another head than was meant. */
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

static const char *route_complain(const troupe_websocket_route_t *route)
{
    const troupe_behavior_t *behavior = route->behavior;
    if (route->path != NULL && route->path[0] != '/') {
        return "websocket.routes: a path does not begin with /";
    }
    const bool is_good =
        behavior == NULL || (behavior->size == sizeof(*behavior) && behavior->receive != NULL);
    return is_good ? NULL : "websocket.routes: a behavior is none, or has no receive";
}

static const char *file_complain(const troupe_http_file_t *file)
{
    if (file->path == NULL || file->path[0] != '/' || file->type == NULL ||
        !fits_header(file->type)) {
        return "websocket.files: one has no type, or no path that begins with /";
    }
    const bool is_good =
        file->size <= OPTIONS_FILE_SIZE_MAX && (file->data != NULL || file->size == 0);
    return is_good ? NULL : "websocket.files: one is larger than 1 MiB, or has no data";
}

static const char *wishes_complain(const troupe_websocket_options_t *wishes)
{
    if (wishes->size != sizeof(*wishes)) {
        return "websocket.size is not that of the options (see TROUPE_WEBSOCKET_OPTIONS_INIT)";
    }
    if (wishes->subprotocols != NULL && !fits_header(wishes->subprotocols)) {
        return "websocket.subprotocols is longer than 255 bytes, or than a line";
    }
    if ((wishes->routes == NULL && wishes->route_len > 0) ||
        (wishes->files == NULL && wishes->file_len > 0)) {
        return "websocket.routes or files are missing";
    }
    if (wishes->target != NULL &&
        (wishes->target[0] != '/' || strpbrk(wishes->target, " \r\n") != NULL)) {
        return "websocket.target does not begin with /, or is not percent-encoded";
    }
    if (wishes->headers != NULL && !are_lines(wishes->headers)) {
        return "websocket.headers has an empty line, or one that does not end with CR LF";
    }
    const char *text = NULL;
    for (size_t i = 0; text == NULL && i < wishes->route_len; i++) {
        text = route_complain(&wishes->routes[i]);
    }
    for (size_t i = 0; text == NULL && i < wishes->file_len; i++) {
        text = file_complain(&wishes->files[i]);
    }
    return text;
}

const char *trp_ws_options_complain(const troupe_session_options_t *session)
{
    const troupe_framing_kind_t kind = session->framing.kind;
    if (kind != TROUPE_FRAMING_WEBSOCKET_TEXT && kind != TROUPE_FRAMING_WEBSOCKET_BINARY) {
        return session->websocket != NULL ? "websocket is set, but framing.kind is no WebSocket's"
                                          : NULL;
    }
    if (session->transport != TROUPE_TRANSPORT_STREAM || session->half_closed_ms != 0) {
        return "a WebSocket has neither datagrams nor half_closed_ms";
    }
    return session->websocket != NULL ? wishes_complain(session->websocket) : NULL;
}

static void default_to(uint32_t *option, uint32_t value)
{
    *option = *option != 0 ? *option : value;
}

troupe_websocket_options_t trp_ws_options_complete(const troupe_websocket_options_t *wishes)
{
    static const troupe_websocket_route_t any_path = {NULL, NULL, NULL, false};
    troupe_websocket_options_t options = TROUPE_WEBSOCKET_OPTIONS_INIT;
    if (wishes != NULL) {
        options = *wishes;
    }
    if (options.route_len == 0) {
        options.routes = &any_path;
        options.route_len = 1;
    }
    default_to(&options.fragments_max, OPTIONS_FRAGMENTS_MAX);
    default_to(&options.deflate.size_min, OPTIONS_DEFLATE_SIZE_MIN);
    default_to(&options.deflate.ratio_max, TRP_DEFLATE_RATIO_MAX);
    options.health_path = options.health_path != NULL ? options.health_path : "/healthz";
    options.target = options.target != NULL ? options.target : "/";
    return options;
}
