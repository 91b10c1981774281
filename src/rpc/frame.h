/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The bytes of requests and answers, the same on all ways (docs/reference/wire/rpc.md specifies them for others).
 *
 *     request: kind | flags | method | headers size | time left | contract | call id    32 bytes, headers, body
 *     answer:  1    | flags | status | headers size | call id   | detail                24 bytes, headers, body
 *     header:  name size | 0 | value size | name | value
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_RPC_FRAME_H
#define TROUPE_RPC_FRAME_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>
#include <troupe/layout.h>

#include "base/bytes.h"
#include "base/view.h"

#define TRP_REQUEST_SIZE 32u /* Of the head. */
#define TRP_ANSWER_SIZE 24u
#define TRP_REQUEST_FLAGS_OFFSET 1u
#define TRP_REQUEST_HEADERS_OFFSET 4u /* Where their size stands. */
#define TRP_REQUEST_LEFT_OFFSET 8u    /* Where the time left stands. */
#define TRP_REQUEST_CONTRACT_OFFSET 16u
#define TRP_REQUEST_ID_OFFSET 24u
#define TRP_ANSWER_STATUS_OFFSET 2u
#define TRP_ANSWER_HEADERS_OFFSET 4u /* Where their size stands. */
#define TRP_ANSWER_ID_OFFSET 8u
#define TRP_ANSWER_DETAIL_OFFSET 16u
#define TRP_HEADER_SIZE 4u /* Of the sizes before a header's name. */
#define TRP_HEADER_NAME_SIZE_MAX 255u
#define TRP_HEADER_KEY "key"                   /* Which instance is meant. */
#define TRP_HEADER_TOKEN "token"               /* By which an endpoint may know who calls. */
#define TRP_HEADER_ATTEMPTS_MAX "attempts_max" /* How often a call may be tried: one digit. */
#define TRP_HEADER_SIZE_MAX                                                                        \
    "size_max"                 /* With a description: bytes that a request may have, in decimal. */
#define TRP_METHOD_DESCRIBE 0u /* Every service has it. */

#define TRP_OFFER_SIZE                                                                             \
    10u /* Before the name, in the list of what is served: contract 8, instances 1, name size 1. */

/* What nodes tell one another of their services begins with one of these. */
#define TRP_ANNOUNCE_SERVES 1u
#define TRP_ANNOUNCE_REFUSES 2u
#define TRP_ANNOUNCE_QUIET 3u
/* Flags of the first. */
#define TRP_ANNOUNCE_KNOWS_QUIET 1u   /* Who says it answers the next one. */
#define TRP_ANNOUNCE_STOPS 2u         /* It stops, and waits until it is told QUIET. */
#define TRP_ANNOUNCE_SHARDS 4u        /* Its instances of keys are entities. */
#define TRP_ANNOUNCE_REFUSAL_SIZE 24u /* Before its text. */

typedef enum trp_request_kind {
    TRP_REQUEST_CALL = 1,
    TRP_REQUEST_CANCEL = 2,
    TRP_REQUEST_PULL = 3,
} trp_request_kind_t;

enum {
    TRP_REQUEST_ONEWAY = 1 << 0,
    TRP_REQUEST_IDEMPOTENT = 1 << 2, /* It may be made again when nobody knows what became of it. */
    TRP_REQUEST_NEXT = 1 << 3,       /* For a description: that of the version after `contract`. */
    TRP_REQUEST_PASSED =
        1 << 1, /* By a servant that does not have its key. Release 0.1.0 passes it no further. */
    /* Within a node, in messages of the room's local types; between nodes they mean nothing. */
    TRP_REQUEST_LOCAL = 1 << 6,  /* Who calls has the servant's tables, and takes objects. */
    TRP_REQUEST_OBJECT = 1 << 7, /* The body is one. */
    TRP_ANSWER_MORE = 1 << 0,    /* A stream goes on. */
    TRP_ANSWER_PART = 1 << 1,    /* A piece of an answer; `detail` is the size of the whole. */
    TRP_ANSWER_LOST = 1 << 2,    /* The servant has ended before it could answer. */
};

typedef struct trp_request {
    uint8_t kind;
    uint8_t flags;
    uint16_t method;
    uint32_t headers_size;
    uint64_t left_ns;  /* On a way between nodes; a point of this node's clock once it has come. */
    uint64_t contract; /* PULL: the stream. */
    uint64_t id;
} trp_request_t;

typedef struct trp_answer {
    uint8_t flags;
    uint16_t status; /* troupe_err_t */
    uint32_t headers_size;
    uint64_t id;
    uint64_t detail;
} trp_answer_t;

static inline void trp_request_put(uint8_t out[TRP_REQUEST_SIZE], const trp_request_t *request)
{
    out[0] = request->kind;
    out[1] = request->flags;
    trp_store_le16(out + 2, request->method);
    trp_store_le32(out + 4, request->headers_size);
    trp_store_le64(out + TRP_REQUEST_LEFT_OFFSET, request->left_ns);
    trp_store_le64(out + 16, request->contract);
    trp_store_le64(out + TRP_REQUEST_ID_OFFSET, request->id);
}

static inline void trp_answer_put(uint8_t out[TRP_ANSWER_SIZE], const trp_answer_t *answer)
{
    out[0] = 1;
    out[1] = answer->flags;
    trp_store_le16(out + 2, answer->status);
    trp_store_le32(out + 4, answer->headers_size);
    trp_store_le64(out + TRP_ANSWER_ID_OFFSET, answer->id);
    trp_store_le64(out + 16, answer->detail);
}

/* Whether an answer says only that there is none: an idempotent call may be made again. */
static inline bool trp_answer_is_lost(const void *frame, size_t size)
{
    return size >= TRP_ANSWER_SIZE && (((const uint8_t *)frame)[1] & TRP_ANSWER_LOST) != 0;
}

/* Read a head off the front of the frame, and give headers and body as views into it. EPROTOCOL. */
troupe_err_t trp_request_get(trp_view_t frame, trp_request_t *ret_request, trp_view_t *ret_headers,
                             trp_view_t *ret_body);
troupe_err_t trp_answer_get(trp_view_t frame, trp_answer_t *ret_answer, trp_view_t *ret_headers,
                            trp_view_t *ret_body);

/* ---- headers --------------------------------------------------------------------------------- */

/* A row of headers that is being written, in memory of a fixed size. */
typedef struct trp_headers {
    uint8_t *data;
    size_t size;
    size_t capacity;
} trp_headers_t;

/* EINVAL: the name is empty or too long; ETOOBIG: there is no room, or the value is longer than 65,535 bytes. */
troupe_err_t trp_headers_add(trp_headers_t *headers, troupe_text_t name, troupe_text_t value);

/* Takes the next header off the front. False at the end, or where they are malformed. */
bool trp_headers_take(trp_view_t *headers, troupe_text_t *ret_name, troupe_text_t *ret_value);

/* The value of the first of that name; empty when there is none. */
troupe_text_t trp_headers_find(trp_view_t headers, const char *name);

/* ---- trying again ---------------------------------------------------------------------------- */

#define TRP_TRIES_MAX 3u /* Servants, or connections, that get a call which says nothing else. */

/* Whether a request may be sent once more, when `tries` servants or connections have failed it, and `repeats` instances whose
 * host stays. Its headers are read only here, so that a call that doesn't fail pays nothing. */
bool trp_request_has_attempts(trp_view_t frame, uint32_t tries, uint32_t repeats);

#endif
