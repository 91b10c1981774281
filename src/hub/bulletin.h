/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A bulletin: what a node tells all others of its members (docs/internals/presence.md).
 *
 *     {"from":"<uid>","seq":7,"items":[["join","<id>","room:7","ann"],["want","<uid>","",""]]}
 *
 * Thread rule: pure. */

#ifndef TROUPE_HUB_BULLETIN_H
#define TROUPE_HUB_BULLETIN_H

#include "contract/json_token.h"
#include "hub/json.h"

/* The action of its cast, and the connection that this goes to, which nobody is. */
#define TRP_BULLETIN_NAME "@roster"
#define TRP_BULLETIN_SIZE_MIN 128u /* Room for any item without names. */
#define TRP_BULLETIN_SIZE_MAX 32768u

typedef enum trp_bulletin_verb {
    TRP_BULLETIN_JOIN,
    TRP_BULLETIN_LEAVE,
    TRP_BULLETIN_BEGIN, /* Of a snapshot: all members join again before its end. */
    TRP_BULLETIN_END,
    TRP_BULLETIN_WANT, /* A snapshot. */
    TRP_BULLETIN_BYE,
    TRP_BULLETIN_VERB_LEN
} trp_bulletin_verb_t;

typedef struct trp_bulletin_item {
    trp_bulletin_verb_t verb;
    uint64_t id; /* Of the connection that joins or leaves; the uid of whom something is wanted. */
    troupe_text_t group;
    troupe_text_t user;
} trp_bulletin_item_t;

/* ---- writing --------------------------------------------------------------------------------- */

typedef struct trp_bulletin_draft {
    size_t size_max; /* Set by its owner, within the bounds above. */
    size_t size;
    size_t len;
    char text[TRP_BULLETIN_SIZE_MAX];
} trp_bulletin_draft_t;

/* Whether an empty bulletin always takes it. */
bool trp_bulletin_fits(const trp_bulletin_draft_t *draft, const trp_bulletin_item_t *item);

void trp_bulletin_begin(trp_bulletin_draft_t *draft, uint64_t from, uint64_t seq);

/* False: there is no room, and nothing was added. */
bool trp_bulletin_add(trp_bulletin_draft_t *draft, const trp_bulletin_item_t *item);

troupe_text_t trp_bulletin_end(trp_bulletin_draft_t *draft);

/* ---- reading --------------------------------------------------------------------------------- */

typedef struct trp_bulletin {
    uint64_t from;
    uint64_t seq;
    trp_json_t items; /* That are left, in the borrowed text. */
    char group[TRP_HUB_NAME_ROOM];
    char user[TRP_HUB_NAME_ROOM];
} trp_bulletin_t;

/* Checks all of a text that is UTF-8. False: it is none. */
bool trp_bulletin_parse(troupe_text_t text, trp_bulletin_t *ret_bulletin);

/* The item is valid until the next is taken. False: there are no more. */
bool trp_bulletin_take(trp_bulletin_t *bulletin, trp_bulletin_item_t *ret_item);

#endif
