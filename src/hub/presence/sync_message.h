/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A sync message: what a node tells all others of its members (docs/internals/presence.md).
 *
 *     {"from":"<uid>","seq":7,"items":[["join","<id>","room:7","ann"],["want","<uid>","",""]]}
 *
 * Thread rule: pure. */

#ifndef TROUPE_HUB_PRESENCE_SYNC_MESSAGE_H
#define TROUPE_HUB_PRESENCE_SYNC_MESSAGE_H

#include "base/json.h"
#include "hub/codec/json.h"

/* The action of its cast, and the connection that this goes to, which nobody is. */
#define TRP_SYNC_MESSAGE_NAME "@roster"
#define TRP_SYNC_MESSAGE_SIZE_MIN 128u /* Room for any item without names. */
#define TRP_SYNC_MESSAGE_SIZE_MAX 32768u

typedef enum trp_sync_message_verb {
    TRP_SYNC_MESSAGE_JOIN,
    TRP_SYNC_MESSAGE_LEAVE,
    TRP_SYNC_MESSAGE_BEGIN, /* Of a snapshot: all members join again before its end. */
    TRP_SYNC_MESSAGE_END,
    TRP_SYNC_MESSAGE_WANT, /* A snapshot. */
    TRP_SYNC_MESSAGE_BYE,
    TRP_SYNC_MESSAGE_VERB_LEN
} trp_sync_message_verb_t;

typedef struct trp_sync_message_item {
    trp_sync_message_verb_t verb;
    uint64_t id; /* Of the connection that joins or leaves; the uid of whom something is wanted. */
    troupe_text_t group;
    troupe_text_t user;
} trp_sync_message_item_t;

/* ---- writing --------------------------------------------------------------------------------- */

typedef struct trp_sync_message_draft {
    size_t size_max; /* Set by its owner, within the bounds above. */
    size_t size;
    size_t len;
    char text[TRP_SYNC_MESSAGE_SIZE_MAX];
} trp_sync_message_draft_t;

/* Whether an empty sync message always takes it. */
bool trp_sync_message_fits(const trp_sync_message_draft_t *draft,
                           const trp_sync_message_item_t *item);

void trp_sync_message_begin(trp_sync_message_draft_t *draft, uint64_t from, uint64_t seq);

/* False: there is no room, and nothing was added. */
bool trp_sync_message_add(trp_sync_message_draft_t *draft, const trp_sync_message_item_t *item);

troupe_text_t trp_sync_message_end(trp_sync_message_draft_t *draft);

/* ---- reading --------------------------------------------------------------------------------- */

typedef struct trp_sync_message {
    uint64_t from;
    uint64_t seq;
    trp_json_reader_t items; /* That are left, in the borrowed text. */
    char group[TRP_HUB_NAME_ROOM];
    char user[TRP_HUB_NAME_ROOM];
} trp_sync_message_t;

/* Checks all of a text that is UTF-8. False: it is none. */
bool trp_sync_message_parse(troupe_text_t text, trp_sync_message_t *ret_sync_message);

/* The item is valid until the next is taken. False: there are no more. */
bool trp_sync_message_take(trp_sync_message_t *sync_message, trp_sync_message_item_t *ret_item);

#endif
