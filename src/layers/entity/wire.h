/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The bytes of the entity module's messages (spec/entities.md).
 *
 * Mail goes from dispatcher to dispatcher in a keyed message. Its fields follow the body, so that a receiver opens it
 * without a copy:
 *
 *     body | key | type 8 | origin's kind 2 | shard 2 | origin's dispatcher 1 | op 1 | flags 1 | key size 1
 *
 * Nodes place kinds with control messages: status, heard, ping, pong, claim, grant, challenge, proof and resume. Further
 * ones carry the calls that a writer makes through a proxy.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_ENTITY_WIRE_H
#define TROUPE_ENTITY_WIRE_H

#include <troupe/store.h>

#include "actor/api/message.h"
#include "base/buf.h"
#include "base/bytes.h"
#include "entity/shards.h"

constexpr uint32_t TRP_KINDS_MAX = 1024;
constexpr uint32_t TRP_TENURE_BITS = 22;

/* ---- keyed messages -------------------------------------------------------------------------- */

constexpr uint32_t TRP_TRAILER_SIZE = 16;
/* A marker's body: serial, and from the owner a ticket and its front actor. */
constexpr uint32_t TRP_MARKER_SIZE = 24;

constexpr uint64_t TRP_MARKER_REOPENED = UINT64_C(1) << 63; /* In the serial of a probe that was granted. */

typedef enum trp_keyed_message_op {
    TRP_OP_DELIVER = 1, /* To the owner. */
    TRP_OP_RETURN = 2,  /* Back to the origin: the ticket was stale, or this is a marker. */
    TRP_OP_ROUTE = 3,   /* To the origin's own router. Never crosses a link. */
} trp_keyed_message_op_t;

enum {
    TRP_MAIL_MARKER = 1 << 0,
    /* The body is a saved state that moves. With MARKER: the origin has such states. With LAST: no more follow. */
    TRP_MAIL_STATE = 1 << 1,
    TRP_MAIL_LAST = 1 << 2,
    TRP_MAIL_START = 1 << 5, /* It only starts its entity, which had work of its own before a move. */
    /* These never cross a link. */
    TRP_MAIL_CALL = 1 << 3,     /* A service's request. */
    TRP_MAIL_NO_START = 1 << 4, /* The message does not start its entity. */
    TRP_MAIL_WIRE_FLAGS = TRP_MAIL_MARKER | TRP_MAIL_STATE | TRP_MAIL_LAST | TRP_MAIL_START,
};

typedef struct trp_trailer {
    uint64_t type; /* The type's id within a node, and a hash of its name on the wire. */
    uint16_t origin_kind;
    uint16_t shard;
    uint8_t origin_dispatcher;
    uint8_t op;
    uint8_t flags;
    uint8_t key_size;
} trp_trailer_t;

static inline void trp_trailer_put(uint8_t out[TRP_TRAILER_SIZE], const trp_trailer_t *trailer)
{
    trp_store_le64(out, trailer->type);
    trp_store_le16(out + 8, trailer->origin_kind);
    trp_store_le16(out + 10, trailer->shard);
    out[12] = trailer->origin_dispatcher;
    out[13] = trailer->op;
    out[14] = trailer->flags;
    out[15] = trailer->key_size;
}

static inline trp_trailer_t trp_trailer_get(const uint8_t in[TRP_TRAILER_SIZE])
{
    return (trp_trailer_t){.type = trp_load_le64(in),
                           .origin_kind = trp_load_le16(in + 8),
                           .shard = trp_load_le16(in + 10),
                           .origin_dispatcher = in[12],
                           .op = in[13],
                           .flags = in[14],
                           .key_size = in[15]};
}

/* Whether another node may have sent this keyed message. */
bool trp_keyed_message_is_valid(trp_view_t keyed);

/* A *ticket* is the target of a keyed message: a dispatcher, its index of the kind, and the *tenure*, which names one
 * period in which that dispatcher has the shard. Tenure 0 is never valid. */
static inline uint64_t trp_ticket_make(uint32_t dispatcher, uint32_t kind, uint32_t tenure)
{
    return trp_id_make(dispatcher, TRP_SLOT_ENTITIES, kind << TRP_TENURE_BITS | tenure);
}

static inline uint32_t trp_ticket_kind(uint64_t ticket)
{
    return trp_id_generation(ticket) >> TRP_TENURE_BITS;
}

static inline uint32_t trp_ticket_tenure(uint64_t ticket)
{
    return trp_id_generation(ticket) & ((1u << TRP_TENURE_BITS) - 1);
}

/* ---- control messages ------------------------------------------------------------------------ */

typedef enum trp_control_kind : uint8_t {
    TRP_CONTROL_STATUS = 1,
    TRP_CONTROL_PING = 2,
    TRP_CONTROL_PONG = 3,
    TRP_CONTROL_CLAIM = 4,
    TRP_CONTROL_GRANT = 5,
    TRP_CONTROL_HEARD = 6,
    TRP_CONTROL_CHALLENGE = 7,
    TRP_CONTROL_PROOF = 8,
    TRP_CONTROL_RESUME = 9,
    TRP_CONTROL_ASK_WRITE = 10,
    TRP_CONTROL_LAST_WRITE = 11,
    TRP_CONTROL_WITHHELD = 12,
    TRP_CONTROL_CALL = 13,
    TRP_CONTROL_ANSWER = 14,
} trp_control_kind_t;

/* The flags of a RESUME. */
enum { TRP_RESUME_STORE = 1 << 0, TRP_RESUME_ENTITIES = 1 << 1 };

enum {
    TRP_STATUS_LEASED = 1 << 0,  /* The node may run entities on a lease from its peers. */
    TRP_STATUS_WRITES = 1 << 1,  /* Its writer must not be ended, and it answers a CHALLENGE. */
    TRP_STATUS_STOPPED = 1 << 2, /* Its writer has failed, and waits for a RESUME. */
    TRP_STATUS_PROXY = 1 << 3,   /* Its own engine works, and it takes a CALL. */
    TRP_STATUS_UNSAVED = 1 << 4, /* Ending its writer could lose writes or mail, which it can still save. */
};

/* The flags of a CALL and of an ANSWER. A message has at most one. */
enum : uint8_t {
    TRP_PART_MORE = 1 << 0,   /* Further parts follow. In the reply to such a part of a call: send the next one. */
    TRP_PART_FETCH = 1 << 1,  /* CALL: send this part of the answer. */
    TRP_PART_FAILED = 1 << 2, /* ANSWER: there is none. */
};

enum {
    TRP_OFFER_DURABLE = 1 << 0,
    TRP_OFFER_SINGLETON = 1 << 1,
    TRP_OFFER_LEAVING = 1 << 2, /* It wants shards only if all others are leaving, too. */
    TRP_OFFER_MODE = TRP_OFFER_DURABLE | TRP_OFFER_SINGLETON,
};

/* One kind in a status. */
typedef struct trp_wire_offer {
    trp_view_t name;
    uint16_t index;
    uint8_t flags;
    uint8_t region_first; /* Shard s is on the dispatcher region_first + s % region_len. */
    uint8_t region_len;
} trp_wire_offer_t;

typedef struct trp_control {
    uint8_t kind;
    /* STATUS. PROOF: 1 if the sender's database has that turn. LAST_WRITE: 1 if the sender is active. */
    uint8_t flags;
    /* STATUS: the store's, or 0. PING, PONG: the pinger's clock. CLAIM, GRANT: the kind's. HEARD: a status's serial.
     * CHALLENGE, PROOF: a writer's. ASK_WRITE, LAST_WRITE: the asker's round. WITHHELD: the serial of the status
     * that follows. CALL, ANSWER: the call's number. */
    uint64_t id;
    uint64_t serial;          /* STATUS. CHALLENGE, LAST_WRITE: the writer's turn. CALL, ANSWER: an offset. */
    uint64_t writer;          /* LAST_WRITE. */
    uint64_t checkpoint_turn; /* LAST_WRITE. */
    uint64_t rollback;        /* STATUS: see fence/loss/losses.h. */
    trp_view_t offers;        /* STATUS, WITHHELD. */
    trp_view_t bytes;         /* CALL, ANSWER. */
    uint64_t epoch;           /* CLAIM, GRANT. */
    uint64_t digest;          /* CLAIM: of the offers that the claimant sees. */
    uint64_t floor;           /* GRANT: the epoch must be above it. */
    trp_shard_set_t free;     /* GRANT: shards that the sender does not hold. */
    trp_shard_set_t states;   /* GRANT: shards for which it has saved states. */
} trp_control_t;

/* ETOOBIG, ENOMEM. */
troupe_err_t trp_control_write(trp_buf_t *out, const trp_control_t *control);
troupe_err_t trp_control_write_offer(trp_buf_t *out, const trp_wire_offer_t *offer);

/* Also checks all offers. An unknown kind is not an error. EPROTOCOL. */
troupe_err_t trp_control_read(trp_view_t data, trp_control_t *ret_control);
/* Takes the next offer. False at the end, or if it is malformed. */
bool trp_control_take_offer(trp_view_t *offers, trp_wire_offer_t *ret_offer);

/* ---- calls through a proxy ------------------------------------------------------------------- */

constexpr size_t TRP_PART_SIZE_MAX = (size_t)256 * 1024;

typedef enum trp_store_call_op : uint8_t {
    TRP_STORE_CALL_COMMIT = 1,
    TRP_STORE_CALL_READ = 2,
    TRP_STORE_CALL_LOOK = 3
} trp_store_call_op_t;

/* A call to the store, or its answer. */
typedef struct trp_store_call {
    uint8_t code;        /* A call's trp_store_call_op_t, or an answer's result. */
    uint64_t connection; /* The proxy raises this after each failure. In a call, 0 accepts any. */
    uint64_t first;
    uint64_t second;
    trp_view_t rows;
} trp_store_call_t;

/* The CALL or ANSWER with the part of `whole` that begins at the offset `at`. */
trp_control_t trp_control_part(trp_control_kind_t kind, uint64_t id, trp_view_t whole, size_t at);

/* Writes the head, without the rows. ETOOBIG, ENOMEM. */
troupe_err_t trp_store_call_write(trp_buf_t *out, const trp_store_call_t *call);
/* The tag replaces the row's `op`. */
troupe_err_t trp_store_call_write_row(trp_buf_t *out, uint64_t tag, const troupe_store_row_t *row);

/* Also checks all rows. EPROTOCOL. */
troupe_err_t trp_store_call_read(trp_view_t data, trp_store_call_t *ret_call);
/* Takes the next row, whose texts point into the bytes. False at the end, or if it is malformed. */
bool trp_store_call_take_row(trp_view_t *rows, uint64_t *ret_tag, troupe_store_row_t *ret_row);

#endif
