/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The NATS client protocol as text: operations, CONNECT's options, headers and subjects.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_NATS_PROTOCOL_H
#define TROUPE_NATS_PROTOCOL_H

#include <troupe/topics.h>

#include "base/buf.h"
#include "base/copy.h"

constexpr uint32_t TRP_NATS_LINE_SIZE_MAX = 4096;
constexpr uint32_t TRP_NATS_PAYLOAD_SIZE_MAX = TROUPE_BLOB_SIZE_MAX;
constexpr uint32_t TRP_NATS_CREDENTIAL_SIZE = 512; /* Fits a name, password or token, and a zero byte. */
/* The bound for headers as text. An encoded header has at least four bytes, and its text is one byte longer. */
constexpr uint32_t TRP_NATS_HEADERS_SIZE_MAX = TROUPE_PUBLISH_HEADERS_SIZE_MAX / 4 * 5 + 16;
#define TRP_NATS_REPLY_HEADER ":reply"
#define TRP_NATS_RAW_HEADER ":raw"         /* All headers as text, if a line is not `Name: value`. */
#define TRP_NATS_REPLY_TYPE_HEADER ":type" /* The type that a reply to a typed client had before it became bytes. */
#define TRP_NATS_TYPE_HEADER "Troupe-Type"
#define TRP_NATS_ERROR_HEADER "Troupe-Error"
#define TRP_NATS_ERROR_TEXT_HEADER "Nats-Service-Error"

#define TRP_NATS_TEXT(literal) trp_view_make(literal, sizeof(literal) - 1)

#define TRP_NATS_NO_PUBLISH "Permissions Violation for Publish to"
#define TRP_NATS_NO_SUBSCRIPTION "Permissions Violation for Subscription to"
/* At "Publish to", a library fails an open request to that subject, although the request may succeed. */
#define TRP_NATS_NO_MESSAGE "Permissions Violation for Message to"

/* X(name, label of its counter, text of -ERR or NULL for none, remark behind the subject). Client libraries close for
 * good on a text that they do not know. So a limit that nats-server lacks is a permissions error, or a silent close. */
#define TRP_NATS_ERROR_TABLE(X)                                                                                        \
    X(OPERATION, "unknown operation", "Unknown Protocol Operation", "")                                                \
    X(PARSER, "malformed", nullptr, "")                                                                                \
    X(LINE, "line too long", "Maximum Control Line Exceeded", "")                                                      \
    X(PAYLOAD, "payload too large", "Maximum Payload Violation", "")                                                   \
    X(HEADERS, "bad headers", TRP_NATS_NO_PUBLISH, ": the headers are malformed or exceed 8 KiB")                      \
    X(AUTH, "not authorized", "Authorization Violation", "")                                                           \
    X(AUTH_TIMEOUT, "no connect", "Authentication Timeout", "")                                                        \
    X(STALE, "stale", "Stale Connection", "")                                                                          \
    X(SLOW, "slow consumer", nullptr, "")                                                                              \
    X(OVERLOAD, "overload", nullptr, "")                                                                               \
    X(JOINING, "node not up", nullptr, "")                                                                             \
    X(SUBJECT, "invalid subscription", "Invalid Subject", "")                                                          \
    X(UNSUPPORTED, "unsupported subscription", TRP_NATS_NO_SUBSCRIPTION, ": not supported")                            \
    X(PUBLISH_SUBJECT, "invalid publish", "Invalid Publish Subject", "")                                               \
    X(LONG_SUBJECT, "subject too long", TRP_NATS_NO_PUBLISH, ": the subject is too long")                              \
    X(SUBSCRIPTIONS, "too many subscriptions", TRP_NATS_NO_SUBSCRIPTION, ": too many subscriptions")                   \
    X(PUBLISH, "publish denied", TRP_NATS_NO_PUBLISH, "")                                                              \
    X(TYPE, "type denied", TRP_NATS_NO_MESSAGE, "")                                                                    \
    X(BODY, "bad typed message", TRP_NATS_NO_MESSAGE, "")                                                              \
    X(REPLY, "reply subject denied", "Permissions Violation for Publish with Reply of", "")                            \
    X(SUBSCRIBE, "subscription denied", TRP_NATS_NO_SUBSCRIPTION, "")

typedef enum trp_nats_error {
#define TRP_NATS_ERROR_ENUM(name, label, text, remark) TRP_NATS_ERROR_##name,
    TRP_NATS_ERROR_TABLE(TRP_NATS_ERROR_ENUM)
#undef TRP_NATS_ERROR_ENUM
        TRP_NATS_ERROR_LEN
} trp_nats_error_t;

const char *trp_nats_error_label(size_t error);
const char *trp_nats_error_text(trp_nats_error_t error);
const char *trp_nats_error_remark(trp_nats_error_t error);

/* ---- operations ------------------------------------------------------------------------------ */

typedef enum trp_nats_op_kind {
    TRP_NATS_OP_PARTIAL, /* More bytes are needed. */
    TRP_NATS_OP_BAD,
    TRP_NATS_OP_CONNECT,
    TRP_NATS_OP_PUB, /* Or HPUB. */
    TRP_NATS_OP_SUB,
    TRP_NATS_OP_UNSUB,
    TRP_NATS_OP_PING,
    TRP_NATS_OP_PONG,
} trp_nats_op_kind_t;

/* `reply` and `headers`, which are text, may be empty. */
typedef struct trp_nats_message {
    trp_view_t subject;
    trp_view_t reply;
    trp_view_t headers;
    trp_view_t body;
    /* These two are set only on the way to a client. */
    trp_view_t type;      /* The name of the type that the body had; empty: bytes. */
    bool has_raw_headers; /* The headers are a sender's text, which may hide any line. */
} trp_nats_message_t;

/* Only the fields of its kind are set. The views point into the input. */
typedef struct trp_nats_op {
    size_t size;                /* Bytes of the input. */
    trp_nats_error_t error;     /* BAD */
    trp_nats_message_t message; /* PUB; the subject of SUB; the body of CONNECT. */
    trp_view_t queue;           /* SUB; may be empty. */
    trp_view_t sid;             /* SUB, UNSUB */
    uint64_t deliveries_max;    /* UNSUB; 0: none. */
} trp_nats_op_t;

/* Reads the first operation. */
trp_nats_op_kind_t trp_nats_parse(trp_view_t input, trp_nats_op_t *ret_op);

typedef struct trp_nats_modes {
    bool is_verbose;
    bool is_pedantic;
    bool has_echo;
    bool has_headers;
    bool has_no_responders;
    bool takes_info;
    bool is_typed; /* TRP_NATS_TYPE_HEADER names each message's type. This implies `has_headers`. */
} trp_nats_modes_t;

/* The modes of a client whose CONNECT has no options. */
#define TRP_NATS_MODES_INIT ((trp_nats_modes_t){.is_verbose = true, .is_pedantic = true, .has_echo = true})

typedef struct trp_nats_connect {
    trp_nats_modes_t modes;
    char user[TRP_NATS_CREDENTIAL_SIZE]; /* Each of these four is empty if absent or too long. */
    char password[TRP_NATS_CREDENTIAL_SIZE];
    char token[TRP_NATS_CREDENTIAL_SIZE];
    char name[TRP_NATS_CREDENTIAL_SIZE];
} trp_nats_connect_t;

/* False: the text is not a JSON object, or an option has the wrong type. */
bool trp_nats_parse_connect(trp_view_t text, trp_nats_connect_t *ret_connect);

/* ---- headers --------------------------------------------------------------------------------- */

/* Whether the protocol can carry the header as a line `Name: value`. */
bool trp_nats_header_is_valid(trp_view_t name, trp_view_t value);

/* These append in the form of pubsub/publish/headers.h. False: malformed, or `out` is full. */
bool trp_nats_headers_add(trp_buf_t *out, trp_view_t name, trp_view_t value);
bool trp_nats_headers_read(trp_buf_t *out, trp_view_t text);
/* Replaces the content of `out` by TRP_NATS_RAW_HEADER. False: the text lacks its first or last line, or is too long. */
bool trp_nats_headers_keep(trp_buf_t *out, trp_view_t text);

/* Removes the headers of that name, in any case, from encoded headers, and returns their number. Unless that is 0, `out`
 * gets the last value, which is cut to fit. */
size_t trp_nats_headers_take(trp_buf_t *headers, const char *name, char *out, size_t capacity);

/* Appends headers as text, which may be empty but not raw, with the type as the first one. The errors of the buffer. */
troupe_err_t trp_nats_headers_with_type(trp_buf_t *out, trp_view_t text, trp_view_t type);

/* Decodes headers. Sets the message's `reply` and `type`, and its `headers`, which lie in `room` unless they are raw.
 * False: a header would break the protocol. */
bool trp_nats_headers_write(trp_view_t headers, uint8_t room[TRP_NATS_HEADERS_SIZE_MAX], trp_nats_message_t *message);

/* ---- subjects -------------------------------------------------------------------------------- */

typedef enum trp_nats_subject_kind {
    TRP_NATS_SUBJECT_INVALID,
    TRP_NATS_SUBJECT_LITERAL,
    TRP_NATS_SUBJECT_PATTERN,
} trp_nats_subject_kind_t;

trp_nats_subject_kind_t trp_nats_subject_kind(trp_view_t subject);
/* Whether it is invalid in the protocol itself, and not only beyond the limits of topics. */
bool trp_nats_subject_is_malformed(trp_view_t subject);
/* Whether the pattern matches every subject that `other` matches. */
bool trp_nats_subject_covers(trp_view_t pattern, trp_view_t other);
/* Whether some subject matches both. */
bool trp_nats_subjects_overlap(trp_view_t a, trp_view_t b);

static inline bool trp_nats_has_prefix(trp_view_t text, trp_view_t prefix)
{
    return text.size >= prefix.size && memcmp(text.data, prefix.data, prefix.size) == 0;
}

/* Whether it names JetStream's calls or acknowledgements. Those of another domain, `$JS.NAME.API.`, are not meant. */
static inline bool trp_nats_subject_is_jetstream(trp_view_t subject)
{
    if (!trp_nats_has_prefix(subject, TRP_NATS_TEXT("$JS."))) {
        return false;
    }
    return trp_nats_has_prefix(subject, TRP_NATS_TEXT("$JS.API.")) ||
           trp_nats_has_prefix(subject, TRP_NATS_TEXT("$JS.ACK.")) ||
           trp_nats_has_prefix(subject, TRP_NATS_TEXT("$JS.>"));
}

/* Whether the listener can answer the subject itself. */
static inline bool trp_nats_subject_is_reserved(trp_view_t subject)
{
    return trp_nats_has_prefix(subject, TRP_NATS_TEXT("troupe.")) || trp_nats_subject_is_jetstream(subject);
}

/* Returns the end of the copy. */
static inline uint8_t *trp_nats_put(uint8_t *at, trp_view_t text)
{
    trp_copy(at, text.data, text.size);
    return at + text.size;
}

#endif
