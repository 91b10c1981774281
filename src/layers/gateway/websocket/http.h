/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Parses HTTP/1.1 request and response heads with llhttp, and the lists in their fields.
 *
 * Thread rule: pure. */

#ifndef TROUPE_GATEWAY_WEBSOCKET_HTTP_H
#define TROUPE_GATEWAY_WEBSOCKET_HTTP_H

#include <troupe/gateway.h>

typedef struct trp_http_field {
    troupe_text_t name;
    troupe_text_t value;
} trp_http_field_t;

typedef struct trp_http_fields {
    uint32_t len;
    trp_http_field_t items[TROUPE_HTTP_HEADERS_MAX];
} trp_http_fields_t;

typedef enum trp_http_method { TRP_HTTP_OTHER, TRP_HTTP_GET, TRP_HTTP_HEAD, TRP_HTTP_OPTIONS } trp_http_method_t;

/* All texts point into the parsed buffer. */
struct troupe_http_request {
    trp_http_method_t method;
    uint32_t status; /* Responses only. */
    bool is_current; /* The version is exactly HTTP/1.1. */
    bool has_body;
    troupe_text_t path;
    trp_http_fields_t headers;
    trp_http_fields_t parameters;
    /* EPROTOCOL or ETOOBIG if `parameters` is incomplete. Not fatal, because requests for files ignore the query. */
    troupe_err_t query_result;
};

typedef struct troupe_http_request trp_http_head_t;

/* `text` must end with the head's empty line. The query is decoded in place. EPROTOCOL; ETOOBIG: too many headers. */
troupe_err_t trp_http_parse(char *text, size_t size, bool is_response, trp_http_head_t *ret_head);

/* As troupe_http_query. */
troupe_text_t trp_http_parameter(const trp_http_head_t *head, troupe_text_t name);

/* Removes the next item from the list, and returns it trimmed. */
troupe_text_t trp_http_take(troupe_text_t *list, char separator);

/* Compares without regard to ASCII case. */
bool trp_http_same(troupe_text_t one, troupe_text_t other);

static inline bool trp_http_is(troupe_text_t text, const char *word)
{
    return trp_http_same(text, troupe_text_from(word));
}

/* Iterates over the items of all headers of one name. Set the first three members, and zero the rest. */
typedef struct trp_http_items {
    const trp_http_head_t *head;
    const char *name;
    char separator;
    uint32_t next;
    troupe_text_t rest;
} trp_http_items_t;

/* False: there are no more. */
bool trp_http_next(trp_http_items_t *items, troupe_text_t *ret_item);

/* Whether a header of that name lists the word. */
bool trp_http_lists(const trp_http_head_t *head, const char *name, const char *word);

/* Whether "host" or "host:port" names an IP address or `localhost`. A foreign page can point any other name at a private
 * address, and then reach what is there (DNS rebinding). */
bool trp_http_is_address(troupe_text_t authority);

/* How many headers have that name. */
uint32_t trp_http_count(const trp_http_head_t *head, const char *name);

#endif
