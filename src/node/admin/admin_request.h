/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Parses the admin socket's requests from untrusted JSON into a struct.
 *
 *     {"op": "pub", "topic": "orders", "body": "hello", "confirm": true}
 *
 * A field `x` of bytes may be given as `x_hex` instead. Unknown fields, wrong types and missing ones
 * are refused with words that name them.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_NODE_ADMIN_ADMIN_REQUEST_H
#define TROUPE_NODE_ADMIN_ADMIN_REQUEST_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>
#include <troupe/inbox.h>
#include <troupe/node.h>

#include "base/arena.h"
#include "base/view.h"

/* X(OP, name, fields that must be there) */
#define TRP_ADMIN_OP_TABLE(X)                                                                                          \
    X(INFO, "info", 0)                                                                                                 \
    X(PING, "ping", 0)                                                                                                 \
    X(MEMBERS, "members", 0)                                                                                           \
    X(LINKS, "links", 0)                                                                                               \
    X(TOPICS, "topics", 0)                                                                                             \
    X(SUBSCRIBERS, "subscribers", 0)                                                                                   \
    X(STATS, "stats", 0)                                                                                               \
    X(TREE, "tree", 0)                                                                                                 \
    X(SESSIONS, "sessions", 0)                                                                                         \
    X(PUB, "pub", TRP_ADMIN_HAS_TOPIC)                                                                                 \
    X(SUB, "sub", TRP_ADMIN_HAS_TOPIC)                                                                                 \
    X(TELL, "tell", TRP_ADMIN_HAS_TARGET)                                                                              \
    X(ASK, "ask", TRP_ADMIN_HAS_TARGET)                                                                                \
    X(LEAVE, "leave", 0)                                                                                               \
    X(DOWN, "down", TRP_ADMIN_HAS_NODE)                                                                                \
    X(LOG, "log", TRP_ADMIN_HAS_LEVEL)                                                                                 \
    X(SERVICES, "services", 0)                                                                                         \
    X(CONTRACT, "contract", TRP_ADMIN_HAS_TARGET)                                                                      \
    X(CALL, "call", TRP_ADMIN_HAS_TARGET)                                                                              \
    X(ENTITIES, "entities", 0)                                                                                         \
    X(ENTITY_KEYS, "entity_keys", TRP_ADMIN_HAS_TARGET)                                                                \
    X(ENTITY_ROWS, "entity_rows", TRP_ADMIN_HAS_TARGET)                                                                \
    X(ENTITY_DELETE, "entity_delete", TRP_ADMIN_HAS_TARGET)                                                            \
    X(BACKUP, "backup", TRP_ADMIN_HAS_TARGET)                                                                          \
    X(RESUME, "resume", TRP_ADMIN_HAS_TARGET)                                                                          \
    X(DURABLE, "durable", 0)                                                                                           \
    X(DUMP, "dump", 0)                                                                                                 \
    X(FOUND, "found", 0)                                                                                               \
    X(TOP, "top", 0)                                                                                                   \
    X(REQUEST, "request", TRP_ADMIN_HAS_TOPIC)                                                                         \
    X(REPLY, "reply", TRP_ADMIN_HAS_TOPIC)                                                                             \
    X(READY, "ready", 0)                                                                                               \
    X(ENTITY_STATES, "entity_states", TRP_ADMIN_HAS_TARGET)                                                            \
    X(PRESENCE, "presence", TRP_ADMIN_HAS_TOPIC)

typedef enum trp_admin_op {
#define TRP_ADMIN_OP_ENUM(op, name, fields) TRP_ADMIN_##op,
    TRP_ADMIN_OP_TABLE(TRP_ADMIN_OP_ENUM)
#undef TRP_ADMIN_OP_ENUM
        TRP_ADMIN_OPS,
} trp_admin_op_t;

/* Which fields a request has. */
enum {
    TRP_ADMIN_HAS_TOPIC = 1 << 0,
    TRP_ADMIN_HAS_TARGET = 1 << 1,
    TRP_ADMIN_HAS_NODE = 1 << 2,
    TRP_ADMIN_HAS_LEVEL = 1 << 3,
};

constexpr uint32_t TRP_ADMIN_HEADERS_MAX = 32;
constexpr int TRP_ADMIN_PROBLEM_SIZE = 160;
constexpr uint32_t TRP_ADMIN_TIMEOUT_MS = 5000; /* The default timeout of a request. */
constexpr uint32_t TRP_ADMIN_TIMEOUT_MAX_MS = 600000;

/* Its texts and bytes are in the caller's arena. */
typedef struct trp_admin_request {
    trp_admin_op_t op;
    trp_view_t topic;
    trp_view_t group;
    trp_view_t body;
    trp_view_t id;  /* The id of a durable entry. */
    trp_view_t key; /* The key of an entity, or of a service's instance. */
    /* A path, an address with a path, a reference, or a service's name. NULL: not given. */
    const char *target;
    const char *servant;          /* Path, address with path, or reference. */
    const char *principal;        /* The caller's identity. */
    troupe_string_list_t headers; /* Each "name=value". */
    trp_view_t packed_headers;    /* Further ones, of any bytes, as in pubsub/publish/headers.h. */
    trp_view_t packed_messages;
    const char *node;  /* Address or uid of a member. */
    const char *type;  /* Name of a registered message type; NULL: text. */
    const char *level; /* A log level. */
    const char *room;
    const char *error;    /* The name of the error that `reply` answers with. */
    const char *consumer; /* A durable topic's consumer. */
    const char *action;   /* These five are for `durable`. */
    uint64_t seq;
    uint64_t last;
    uint64_t age_ms;
    uint64_t size;
    const char *schedule; /* A schedule's name, and its times beside `delay_ms`. */
    const char *cron;
    const char *zone;
    uint64_t at_ms;
    uint64_t every_ms;
    trp_view_t order_key; /* These two are for a durable `pub`. */
    uint64_t delay_ms;
    uint32_t timeout_ms;
    uint32_t wait_ms;
    uint32_t limit; /* The most rows or messages; 0: no limit. */
    bool confirm;
    bool is_durable;
    bool to_groups;
    bool to_subscribers;
    bool retains;
    bool wants_values; /* For `sub`: its option `last`. */
    bool is_pattern;
    bool may_drop;
    bool is_off;
    bool follows;  /* For `presence` and a `read`: go on with what comes. */
    bool is_lines; /* For `pub`: each line of the body is a message. */
    bool is_rate;  /* For `sub`: count the messages of each second instead of showing them. */
    bool is_echo;  /* For `reply`: answer each request with its own body. */
    /* For `pub`: the body continues in the next request. For `sub`: long bodies may come in parts. */
    bool has_parts;
} trp_admin_request_t;

const char *trp_admin_op_name(trp_admin_op_t op);

/* EPROTOCOL: `ret_problem` says why; ENOMEM. */
troupe_err_t trp_admin_request_parse(const void *data, size_t size, trp_arena_t *arena,
                                     trp_admin_request_t *ret_request, char ret_problem[TRP_ADMIN_PROBLEM_SIZE]);

/* Parses "name=value" texts into at most TRP_ADMIN_HEADERS_MAX headers, which point into the texts. False: a name
 * is missing, or there are too many. */
bool trp_admin_read_headers(const char *const *texts, size_t len, troupe_header_t *ret_headers);

#endif
