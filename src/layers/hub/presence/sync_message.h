/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A sync message reports a node's members to all other nodes (docs/internals/presence.md).
 *
 *     {"from":"<uid>","seq":7,"items":[["join","<id>","room:7","ann"],["want","<uid>","",""]]}
 *
 * Thread rule: pure. */

#ifndef TROUPE_HUB_PRESENCE_SYNC_MESSAGE_H
#define TROUPE_HUB_PRESENCE_SYNC_MESSAGE_H

#include "base/json.h"
#include "hub/codec/json.h"

/* Both the action and the target of a sync message's cast. No connection has this id. */
#define TRP_SYNC_MESSAGE_NAME "@roster"
#define TRP_SYNC_MESSAGE_SIZE_MIN 128u /* Holds any item without names. */
#define TRP_SYNC_MESSAGE_SIZE_MAX 32768u

typedef enum trp_sync_message_verb {
    TRP_SYNC_MESSAGE_JOIN,
    TRP_SYNC_MESSAGE_LEAVE,
    TRP_SYNC_MESSAGE_BEGIN, /* Starts a snapshot: all members join again before END. */
    TRP_SYNC_MESSAGE_END,
    TRP_SYNC_MESSAGE_WANT, /* Requests a snapshot. */
    TRP_SYNC_MESSAGE_BYE,
    TRP_SYNC_MESSAGE_VERB_LEN
} trp_sync_message_verb_t;

typedef struct trp_sync_message_item {
    trp_sync_message_verb_t verb;
    uint64_t id; /* JOIN, LEAVE: the connection's id. WANT: the uid of the node asked. */
    troupe_text_t group;
    troupe_text_t user;
} trp_sync_message_item_t;

/* ---- writing --------------------------------------------------------------------------------- */

typedef struct trp_sync_writer {
    size_t size_max; /* Set by its owner, within the bounds above. */
    size_t size;
    size_t len;
    char text[TRP_SYNC_MESSAGE_SIZE_MAX];
} trp_sync_writer_t;

/* Whether the item fits in any empty sync message. */
bool trp_sync_message_fits(const trp_sync_writer_t *writer, const trp_sync_message_item_t *item);

void trp_sync_message_begin(trp_sync_writer_t *writer, uint64_t from, uint64_t seq);

/* False: the message is full, and is unchanged. */
bool trp_sync_message_add(trp_sync_writer_t *writer, const trp_sync_message_item_t *item);

troupe_text_t trp_sync_message_end(trp_sync_writer_t *writer);

/* ---- reading --------------------------------------------------------------------------------- */

typedef struct trp_sync_message {
    uint64_t from;
    uint64_t seq;
    trp_json_reader_t items; /* The remaining items, in the borrowed text. */
    char group[TRP_HUB_QUOTED_SIZE];
    char user[TRP_HUB_QUOTED_SIZE];
} trp_sync_message_t;

/* Parses and validates a whole UTF-8 text. False: it is malformed. */
bool trp_sync_message_parse(troupe_text_t text, trp_sync_message_t *ret_sync_message);

/* The item is valid until the next is taken. False: there are no more. */
bool trp_sync_message_take(trp_sync_message_t *sync_message, trp_sync_message_item_t *ret_item);

#endif
