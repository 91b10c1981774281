/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The membership messages and their codec.
 *
 * A message is the MessagePack array
 *
 *     [version, type, cluster, head, items]      head = [seq, uid, incarnation, digest, epoch, code,
 *                                                        from, to]
 *     items = [item...]                          item = [kind, field...]
 *
 * Every message has the same head; fields that a type doesn't use are 0 and take a byte. Elements
 * beyond the known ones are skipped, in the message, its head and each item, and so are items of
 * unknown kinds: a newer node may add both. The sender comes from the link, not from the message.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_CLUSTER_WIRE_WIRE_H
#define TROUPE_CLUSTER_WIRE_WIRE_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

#include "base/unpack.h"
#include "base/view.h"
#include "cluster/core/identity.h"
#include "cluster/core/members.h"
#include "cluster/limits.h"

#define TRP_WIRE_VERSION 1

typedef enum trp_wire_type {
    TRP_WIRE_PING = 1,      /* seq, uid: the target, incarnation: suspected, or 0. Rumors. */
    TRP_WIRE_ACK = 2,       /* seq, incarnation: the sender's. Rumors. */
    TRP_WIRE_PING_REQ = 3,  /* seq, uid: the target, incarnation: suspected, or 0. */
    TRP_WIRE_RELAYED = 4,   /* seq, incarnation: the target's, which has answered. */
    TRP_WIRE_NACK = 5,      /* seq: the target has not answered the helper. */
    TRP_WIRE_GOSSIP = 6,    /* Rumors. To a guest, uid: a server that is suspected, or 0. */
    TRP_WIRE_SYNC = 7,      /* RANGE items: hashes of the sender's table. */
    TRP_WIRE_VECTOR = 8,    /* from, to: first and last uid; VERSION items: all there is in between. */
    TRP_WIRE_RECORDS = 9,   /* MEMBER and STATUS items that the other lacks, UID items: wanted. */
    TRP_WIRE_SET = 10,      /* The settled set: epoch, digest: its hash, from: offset, to: length. */
    TRP_WIRE_SEEK = 11,     /* One MEMBER item: the seeker; UID items: marks. code: 1 when it asks for a promise,
                             to: 1 when last views do not count, from: 1 when no operator said so,
                             epoch: the size of the cluster that it remembers. */
    TRP_WIRE_ANSWER = 12,   /* code: 1 promises not to form a cluster. to: a guest calls again in so many ms. */
    TRP_WIRE_ANNOUNCE = 13, /* One MEMBER item: the sender. There is a cluster here: seek again.
                               to: its strength, code: TRP_WIRE_ANNOUNCE_... UID items: marks. */
    TRP_WIRE_WELCOME = 14,  /* One MEMBER item: the welcomer. to: the members that it knows. */
    TRP_WIRE_FENCED = 15,   /* The receiver is no longer a member. */
    TRP_WIRE_BYE = 16,      /* The sender stops now. */
    TRP_WIRE_CHANGE = 17,   /* A PROPOSED or SETTLED item. */
    TRP_WIRE_ACCEPT = 18,   /* epoch, seq: ballot, uid: proposer, digest: hash of the proposed set. */
    TRP_WIRE_POLL = 19,     /* seq, epoch, digest: hash of the set, from: ballot, to: proposer;
                               SUSPECT items: the members to down. */
    TRP_WIRE_VOTE = 20,     /* seq, code: 1 when granted. */
    TRP_WIRE_YIELD = 21,    /* This cluster gives way to another one of the same name. */
} trp_wire_type_t;

/* The code of a PING that also stands for the receiver's next probe of the sender. */
constexpr int TRP_WIRE_PING_PAIRED = 1;

/* Bits in the code of an ANNOUNCE. */
constexpr uint32_t TRP_WIRE_ANNOUNCE_NEW = 1;     /* The sender's cluster was founded in the last minutes. */
constexpr uint32_t TRP_WIRE_ANNOUNCE_SERVING = 2; /* The sender reaches most of its cluster. */

#define TRP_WIRE_TYPE_LAST TRP_WIRE_YIELD

typedef enum trp_item_kind {
    TRP_ITEM_STATUS = 1,   /* uid, state, incarnation, up number, flags */
    TRP_ITEM_MEMBER = 2,   /* the same and address, name, [role...], strategy, quorum, key */
    TRP_ITEM_SUSPECT = 3,  /* uid, incarnation, by */
    TRP_ITEM_PROPOSED = 4, /* epoch, ballot, proposer, base, result, [added...], [removed...] */
    TRP_ITEM_SETTLED = 5,  /* the same */
    TRP_ITEM_ACKED = 6,    /* uid, epoch, ballot, proposer, result */
    TRP_ITEM_VERSION = 7,  /* uid, hash */
    TRP_ITEM_UID = 8,      /* uid */
    TRP_ITEM_RANGE = 9,    /* index, hash */
} trp_item_kind_t;

#define TRP_ITEM_KIND_LAST TRP_ITEM_RANGE

/* The head. */
typedef struct trp_wire {
    trp_wire_type_t type;
    uint32_t incarnation;
    uint64_t cluster;
    uint64_t seq;
    uint64_t uid;
    uint64_t digest;
    uint64_t epoch;
    uint64_t code;
    uint64_t from;
    uint64_t to;
} trp_wire_t;

/* A change of the settled set: from the one of `epoch - 1` to the one of `epoch`. */
typedef struct trp_member_change {
    uint64_t epoch;
    uint64_t ballot; /* Among proposals for an epoch, the highest (ballot, proposer) counts. */
    uint64_t proposer;
    uint64_t base;   /* Hash of the set before, */
    uint64_t result; /* and after. */
    uint64_t added[TRP_CHANGE_MAX];
    uint64_t removed[TRP_CHANGE_MAX];
    size_t added_len;
    size_t removed_len;
} trp_member_change_t;

/* One item; which fields count depends on its kind. */
typedef struct trp_item {
    trp_item_kind_t kind;
    uint32_t state;
    uint32_t incarnation;
    uint32_t flags;
    uint64_t uid;
    uint64_t up_number;
    uint64_t by;                  /* SUSPECT */
    uint64_t hash;                /* VERSION, RANGE; the index of a RANGE is in `uid`. */
    trp_identity_view_t identity; /* MEMBER; borrows from the message. */
    trp_member_change_t change;   /* PROPOSED, SETTLED; ACKED uses all but base and the lists. */
} trp_item_t;

/* Encoded items for one message. */
typedef struct trp_items {
    size_t len;
    size_t size;
    uint8_t data[TRP_ITEMS_SIZE_MAX];
} trp_items_t;

static inline void trp_items_clear(trp_items_t *items)
{
    items->len = 0;
    items->size = 0;
}

/* Appends an item unless the items would then take more than `size_max` bytes; true when it fits. */
bool trp_items_add(trp_items_t *items, const trp_item_t *item, size_t size_max);

/* Copies the address of a MEMBER item from trp_wire_next, with a terminating zero. */
void trp_item_copy_address(const trp_item_t *item, char out[TROUPE_MEMBER_ADDRESS_SIZE]);

/* Encodes a message; `items` may be NULL. Returns its size; it always fits. */
size_t trp_wire_encode(const trp_wire_t *wire, const trp_items_t *items, uint8_t out[TRP_MESSAGE_SIZE_MAX]);

/* Decodes the head, and leaves the items in ret_items for trp_wire_next. They live in the zone, which
 * the caller destroys, also after an error. EPROTOCOL: malformed; EVERSION: of another version;
 * ETYPE: of a type that isn't known here; ENOMEM. */
troupe_err_t trp_wire_decode(trp_unpack_zone_t **zone_p, trp_view_t message, trp_wire_t *ret_wire,
                             trp_unpack_t *ret_items);

/* Reads the next item of a known kind. ENOENT at the end. After EPROTOCOL, the earlier items are still valid. */
troupe_err_t trp_wire_next(trp_unpack_t *items, trp_item_t *ret_item);

#endif
