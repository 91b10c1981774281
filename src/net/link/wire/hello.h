/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The bodies of handshake frames: HELLO, WELCOME and REFUSE, as msgpack maps with short string keys.
 * Keys that are not known are skipped, so that a newer node can say more.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_LINK_WIRE_HELLO_H
#define TROUPE_LINK_WIRE_HELLO_H

#include <stdint.h>

#include <troupe/error.h>

#include "base/buf.h"
#include "base/unpack.h"
#include "base/view.h"
#include "net/link/limits.h"

#define TRP_LINK_VERSION 1u
#define TRP_LINK_VERSION_MIN 1u /* The oldest that this code still speaks. */

/* Capabilities: a bit each. A node uses one only when both have it. */
#define TRP_LINK_CAP_BULK UINT64_C(1)
#define TRP_LINK_CAP_TOPICS UINT64_C(2)
#define TRP_LINK_CAP_TRACE UINT64_C(4)
#define TRP_LINK_CAP_DESCRIPTIONS UINT64_C(8)   /* Takes them with definitions of types. */
#define TRP_LINK_CAP_COPIES UINT64_C(16)        /* Takes the number of copies of its questions. */
#define TRP_LINK_CAP_NOTICES UINT64_C(32)       /* Takes the notices of flow control. */
#define TRP_LINK_CAP_TRAILERS UINT64_C(64)      /* Takes publishes with trailers. */
#define TRP_LINK_CAP_LARGE_CHUNKS UINT64_C(128) /* Takes large chunks, and their window. */
#define TRP_LINK_CAP_ENTITIES UINT64_C(256)     /* Takes part in the placement of entities. */
#define TRP_LINK_CAP_CREDITS UINT64_C(512)      /* Takes credit, and publishes that never wait. */
#define TRP_LINK_CAP_REQUESTS UINT64_C(1024) /* Takes deadlines, headers, and a request to leave. */
#define TRP_LINK_CAP_DRAIN UINT64_C(2048)    /* Answers FLUSH, and takes declined confirmations. */
#define TRP_LINK_CAP_MEMBER UINT64_C(4096) /* Takes the notice that the dialled node is a member. */
#define TRP_LINK_CAP_REOPEN UINT64_C(8192) /* Takes a new connection for a data lane. */
#define TRP_LINK_CAP_RUNS UINT64_C(16384)  /* Takes runs, and chunks of 1 MiB. */
#define TRP_LINK_CAPS                                                                              \
    (TRP_LINK_CAP_REQUESTS | TRP_LINK_CAP_DRAIN | TRP_LINK_CAP_BULK | TRP_LINK_CAP_TOPICS |        \
     TRP_LINK_CAP_TRACE | TRP_LINK_CAP_DESCRIPTIONS | TRP_LINK_CAP_TRAILERS |                      \
     TRP_LINK_CAP_NOTICES | TRP_LINK_CAP_COPIES | TRP_LINK_CAP_LARGE_CHUNKS |                      \
     TRP_LINK_CAP_ENTITIES | TRP_LINK_CAP_CREDITS | TRP_LINK_CAP_MEMBER | TRP_LINK_CAP_REOPEN |    \
     TRP_LINK_CAP_RUNS)

typedef struct trp_hello_section {
    trp_view_t name;
    trp_view_t data;
} trp_hello_section_t;

/* The connection and stream state in both HELLO and WELCOME. */
typedef struct trp_hello_pair {
    uint64_t nonce;      /* Identifies the sender's control connection. */
    uint64_t echo;       /* Nonce of the receiver's, that this answers; 0 in a first HELLO. */
    uint64_t generation; /* Orders the sessions of two incarnations. */
    uint64_t tables;     /* Which tables of definitions the sender has for the receiver's stream. */
    uint64_t next_ordinary; /* First sequence that the sender has not taken yet. */
    uint64_t next_control;
    uint64_t window; /* Bytes of frames that the sender allows in flight. */
} trp_hello_pair_t;

typedef struct trp_hello {
    uint64_t version;
    uint64_t version_min;
    uint64_t uid;
    uint64_t expect; /* The uid that the sender looks for; 0: anyone. */
    uint64_t capabilities;
    uint64_t member;     /* The id of the sender's cluster; 0: it has none. */
    uint64_t is_recheck; /* 1: the sender only asks who is there, if the two have a session. */
    trp_view_t cluster;
    trp_view_t name;
    trp_view_t release; /* The library version. Release 0.1.0 sends none. */
    trp_view_t address; /* Where the sender can be dialled back. */
    trp_hello_pair_t pair;
    trp_hello_section_t sections[TRP_LINK_SECTIONS_MAX];
    uint32_t section_len;
} trp_hello_t;

typedef struct trp_refusal {
    troupe_err_t reason;
    uint64_t uid; /* The refusing node; 0: not given. */
    trp_view_t text;
    /* Not 0: no refusal, but the notice that the node is a member of that cluster. */
    uint64_t member;
    trp_view_t address; /* With ENODE: what the node advertises. Releases before 0.3 do not say. */
} trp_refusal_t;

/* Add the encoding to the buffer. ENOMEM, ETOOBIG. */
troupe_err_t trp_hello_put(const trp_hello_t *hello, trp_buf_t *out);
troupe_err_t trp_hello_put_pair(const trp_hello_pair_t *pair, trp_buf_t *out);
troupe_err_t trp_hello_put_refusal(const trp_refusal_t *refusal, trp_buf_t *out);

/* Read one; the views point into the body. EPROTOCOL when it is malformed, over a limit, or lacks what
 * it must say; ENOMEM. If `zone` is NULL, the call allocates one. */
troupe_err_t trp_hello_get(trp_unpack_zone_t *zone, trp_view_t body, trp_hello_t *ret_hello);
troupe_err_t trp_hello_get_pair(trp_unpack_zone_t *zone, trp_view_t body,
                                trp_hello_pair_t *ret_pair);
troupe_err_t trp_hello_get_refusal(trp_unpack_zone_t *zone, trp_view_t body,
                                   trp_refusal_t *ret_refusal);

#endif
