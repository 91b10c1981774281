/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The records of a RELAY frame (spec/relay.md).
 *
 *     record:  uid 8 | tag 8 | taken 8 | size 4 | kind | lane | flags | 0 | [key 40] | data | [bytes]
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_LINK_WIRE_RELAY_RECORD_H
#define TROUPE_LINK_WIRE_RELAY_RECORD_H

#include "net/link/keys/key.h"
#include "net/link/wire/wire.h"

constexpr uint32_t TRP_RELAY_HEAD_SIZE = 32;

typedef enum trp_relay_kind {
    /* Between a node and its server. */
    TRP_RELAY_FIND = 1, /* Asks whether the server has a session with `uid`. */
    TRP_RELAY_FOUND,    /* It has. The data is the body of that node's HELLO. */
    TRP_RELAY_MISSING,  /* It has none, or records for that node were lost. */
    TRP_RELAY_ACK,      /* So many RELAY frames, `tag`, have arrived on the data lane `lane`. */
    /* The server forwards the others. */
    TRP_RELAY_SERVICE, /* `tag` is the sequence of a SERVICE frame, or 0 for a mere acknowledgement. */
    TRP_RELAY_DECLINE, /* The sender takes no SERVICE records from the receiver. */
    TRP_RELAY_FRAME,   /* A frame on `lane` of the sender's connection with the nonce `tag`. */
    TRP_RELAY_REPLY,   /* A refusal for the receiver's connection with the nonce `tag`. */
    TRP_RELAY_KIND_LEN,
} trp_relay_kind_t;

enum {
    TRP_RELAY_FORWARDED = 1 << 0, /* `uid` is the sender. Without this flag it is the receiver. */
    TRP_RELAY_HAS_KEY = 1 << 1,   /* The public key of `uid` precedes the data. */
    TRP_RELAY_INTRODUCE = 1 << 2, /* SERVICE: the server sends FOUND ahead. FOUND: it is that one. */
    TRP_RELAY_OLDEST = 1 << 3,    /* SERVICE: the sender keeps no earlier message. */
    TRP_RELAY_CLOSED = 1 << 4,    /* MISSING: the node's connection was closed, and is not just silent. */
};

typedef struct trp_relay_record {
    uint8_t kind;
    uint8_t lane;
    uint8_t flags;
    uint64_t uid;
    uint64_t tag;
    uint64_t taken;     /* SERVICE: the number of the last message that the sender has taken. */
    trp_link_key_t key; /* With TRP_RELAY_HAS_KEY. */
    trp_view_t data;    /* Borrowed. */
    trp_view_t bytes;   /* Only for writing: follows the data, as a chunk follows its header. */
} trp_relay_record_t;

size_t trp_relay_record_size(const trp_relay_record_t *record);
/* `out` has room for trp_relay_record_size. */
void trp_relay_record_put(uint8_t *out, const trp_relay_record_t *record);
/* Takes a record off the view. Its kind may be unknown. EPROTOCOL: it is cut off, or names no lane. */
troupe_err_t trp_relay_record_take(trp_view_t *view, trp_relay_record_t *ret_record);

#endif
