/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* WebSocket (RFC 6455) with permessage-deflate (RFC 7692), over TCP and TLS, for listeners and
 * connectors.
 *
 *     options.session.framing.kind = TROUPE_FRAMING_WEBSOCKET_TEXT;
 *
 * is all that it takes. The session is an actor as any other (<troupe/session.h>), and begins when
 * the upgrade is through, within `handshake_ms`. Each *message* is a frame to it, whole, unmasked
 * and inflated: text, which is UTF-8, has the type TROUPE_TYPE_TEXT, binary TROUPE_TYPE_BYTES.
 * `frame_size_max` and `frame_ms` are of all its fragments together. What is sent to a session or
 * an audience is of the framing's kind; text that is not UTF-8 is EINVAL. Pings are answered as
 * they are read, and a `heartbeat` is a ping. Whatever ends a session, the other side is sent a
 * close frame with the code for it, behind all else. There is no `half_closed_ms`.
 *
 * The functions that take `self` must be called in the session actor's own callbacks (ETHREAD), and
 * return EINVAL if that is no WebSocket. Since 0.1. */

#ifndef TROUPE_WEBSOCKET_H
#define TROUPE_WEBSOCKET_H

#include <troupe/session.h>

TROUPE_BEGIN_DECLS

/* Codes of close frames (RFC 6455, 7.4). Programs have 3000 to 4999 for their own. */
typedef enum troupe_close_code {
    TROUPE_CLOSE_NORMAL = 1000,
    TROUPE_CLOSE_GOING_AWAY = 1001, /* Drained, or silent for too long. */
    TROUPE_CLOSE_PROTOCOL = 1002,
    TROUPE_CLOSE_UNSUPPORTED = 1003, /* Text where binary is spoken, or the other way round. */
    TROUPE_CLOSE_NO_CODE = 1005,     /* Never sent: the close frame was empty. */
    TROUPE_CLOSE_BAD_DATA = 1007,    /* No UTF-8, or nothing that can be inflated. */
    TROUPE_CLOSE_POLICY = 1008,
    TROUPE_CLOSE_TOO_BIG = 1009,
    TROUPE_CLOSE_FAILED = 1011,
    TROUPE_CLOSE_TRY_LATER = 1013,
} troupe_close_code_t;

#define TROUPE_CLOSE_REASON_SIZE_MAX 123u
#define TROUPE_HTTP_HEAD_SIZE_MAX 16384u /* Of a request or a response; more is 431. */
#define TROUPE_HTTP_HEADERS_MAX 64u

/* Which upgrades get which actor. The first route that matches is taken; none is 404. */
typedef struct troupe_websocket_route {
    const char
        *path; /* "/chat", as it is sent; with a `*` at its end: all that begin so. NULL: any. */
    const char
        *query; /* A parameter that must be there, "v", or have a value, "v=2". NULL: none. */
    const troupe_behavior_t *behavior; /* NULL: that of the session's options. */
    /* The upgrade is not answered before the actor has looked at it (troupe_websocket_request), and
     * accepted or refused it, at once or when it has asked somebody. Until then it can't send or
     * join (ENOTREADY). After `handshake_ms`, or when it stops, the answer is 503. */
    bool is_guarded;
} troupe_websocket_route_t;

/* What a plain GET or HEAD of that path gets. The connection is closed then. */
typedef struct troupe_http_file {
    const char *path;
    const char *type; /* "text/html; charset=utf-8" */
    const void *data;
    size_t size; /* 1 MiB at most. */
} troupe_http_file_t;

/* Messages are compressed one by one ("no context takeover", both ways), so that a connection keeps
 * no memory for it. What audiences are sent is not compressed. */
typedef struct troupe_deflate {
    bool is_on;        /* It is offered, or agreed to. */
    uint32_t size_min; /* Shorter messages are sent as they are; 0: 256. */
    /* A message that inflates to more than 64 KiB and so many times its size is too big; 0: 200. */
    uint32_t ratio_max;
} troupe_deflate_t;

/* The struct is copied; all that it points to must live as long as the listener or connector. */
typedef struct troupe_websocket_options {
    size_t size; /* sizeof(troupe_websocket_options_t) */
    /* "chat.v2,chat.v1". A listener takes the first of the client's that is among them, or none.
     * NULL: none. */
    const char *subprotocols;
    uint32_t fragments_max; /* Of one message, however small; more are too big. 0: 4,096. */
    troupe_deflate_t deflate;

    /* Of listeners. */
    const troupe_websocket_route_t *routes; /* None: any path. */
    size_t route_len;
    /* Pages that may connect, "https://a.example,https://b.example:8443"; "*": any. NULL: those of
     * the host and port that the request names. Others get 403. Clients that are no browsers name
     * no origin, and are let in. */
    const char *origins;
    const troupe_http_file_t *files;
    size_t file_len;
    const char
        *health_path; /* Is answered with 200 while it listens; NULL: "/healthz"; "": none. */

    /* Of connectors; read for each connection, on the connector's dispatcher. */
    const char *target;  /* "/chat?room=7"; NULL: "/". */
    const char *headers; /* More lines of the request, each with its CR LF; NULL: none. */
    /* The server has answered with another status than 101. Outside of any actor's callback. NULL:
     * nobody is told. */
    void (*on_refusal)(void *context, uint32_t status);
    void *context;
} troupe_websocket_options_t;

#define TROUPE_WEBSOCKET_OPTIONS_INIT                                                              \
    {                                                                                              \
        sizeof(troupe_websocket_options_t), 0, 0, {false, 0, 0}, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0      \
    }

/* ---- the upgrade, on a guarded route --------------------------------------------------------- */

typedef struct troupe_http_request troupe_http_request_t;

/* The request, with all texts of it, is there until it is accepted or refused. NULL: there is none
 * (any more). */
TROUPE_API const troupe_http_request_t *troupe_websocket_request(troupe_actor_t *self);

/* Without the query, as it was sent. */
TROUPE_API troupe_text_t troupe_http_path(const troupe_http_request_t *request);

/* The first of that name, with `data` NULL if there is none, or no request. Names of headers are of
 * any case; parameters of the query are percent-decoded. They are a stranger's bytes, and need not
 * be UTF-8. */
TROUPE_API troupe_text_t troupe_http_header(const troupe_http_request_t *request, const char *name);
TROUPE_API troupe_text_t troupe_http_cookie(const troupe_http_request_t *request, const char *name);
TROUPE_API troupe_text_t troupe_http_query(const troupe_http_request_t *request, const char *name);

/* EBUSY: it was answered before; ESTOPPED: the client has gone, or time is up; EOVERLOAD. */
TROUPE_API troupe_err_t troupe_websocket_accept(troupe_actor_t *self);

/* Answers with a status of 400 to 599 (else EINVAL), and stops the actor after this callback. EBUSY
 * as above. */
TROUPE_API troupe_err_t troupe_websocket_refuse(troupe_actor_t *self, uint32_t status);

/* ---- sessions -------------------------------------------------------------------------------- */

typedef struct troupe_websocket_info {
    size_t size;               /* sizeof(troupe_websocket_info_t), set by the caller */
    troupe_text_t subprotocol; /* Lies in the options' list; empty: none. */
    bool has_deflate;
    uint32_t close_code;        /* Of the other side's close frame; 0: none has come. */
    troupe_text_t close_reason; /* Valid in this callback. */
} troupe_websocket_info_t;

TROUPE_API troupe_err_t troupe_websocket_get(troupe_actor_t *self,
                                             troupe_websocket_info_t *ret_info);

/* As troupe_session_send, of either kind whatever the framing says: TROUPE_TYPE_TEXT or
 * TROUPE_TYPE_BYTES (else ETYPE). */
TROUPE_API troupe_err_t troupe_websocket_send(troupe_actor_t *self, troupe_type_t type,
                                              const void *body, size_t size);

/* As troupe_session_close, with this code and reason (NULL: none). EINVAL: no such code may be
 * sent, or the reason is too long or not UTF-8. */
TROUPE_API troupe_err_t troupe_websocket_close(troupe_actor_t *self, uint32_t code,
                                               const char *reason);

TROUPE_END_DECLS

#endif
