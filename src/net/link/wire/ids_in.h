/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Maps a peer's type and topic numbers to local ids. The peer defines each number before using it. The tables are
 * bounded, live as long as the incarnation, and grow with the definitions, not with the numbers' values.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_WIRE_IDS_IN_H
#define TROUPE_LINK_WIRE_IDS_IN_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

#include "base/log.h"
#include "base/view.h"
#include "net/link/limits.h"
#include "net/link/topic_hooks.h"

typedef struct trp_types trp_types_t;

/* A peer's type that this node lacks. It is looked up at each use, since it may be registered later. An incompatible
 * type is refused permanently, since types never change. */
typedef struct trp_unknown_type {
    bool is_refused;
    uint32_t size;
    uint8_t definition[]; /* As received, possibly without the description. */
} trp_unknown_type_t;

constexpr uint32_t TRP_IDS_IN_PAGE = 4096; /* Topic numbers per page. */

/* Names whose number the peer has reused. Frames at dispatchers may still carry their ids, so frames and names are
 * grouped into two alternating turns. A past turn's names are released once its frames have returned. */
typedef struct trp_ids_in_turn {
    uint32_t frames;
    uint32_t len;
    uint32_t capacity;
    uint32_t *ids;
} trp_ids_in_turn_t;

typedef struct trp_ids_in {
    uint64_t uid;       /* The peer's. */
    trp_types_t *types; /* Borrowed; NULL: no type is known. */
    trp_log_t *log;     /* For refused types; may be NULL. Set after trp_ids_in_init. */
    const trp_link_topic_hooks_t *hooks;
    uint16_t *type_ids;   /* By the peer's number; 0: unknown. Made on first use. */
    uint32_t types_len;   /* How many types the node had when `type_ids` was last renewed. */
    uint16_t *type_named; /* By local id: the peer's only number for that type name. */
    trp_unknown_type_t **type_unknown;
    size_t described_size; /* Bytes of descriptions: TRP_LINK_DESCRIPTIONS_MAX at most. */
    size_t compared_size;  /* Bytes compared: TRP_LINK_COMPARED_MAX at most. */
    uint32_t **pages;      /* Ids of names. The table and each page are made when used. */
    uint32_t names_max;    /* TRP_LINK_NAMES_MAX, or 0 without the table. */
    trp_ids_in_turn_t turns[2];
    uint8_t turn; /* Index of the current turn. */
} trp_ids_in_t;

void trp_ids_in_init(trp_ids_in_t *numbers, uint64_t uid, trp_types_t *types, const trp_link_topic_hooks_t *hooks);
/* Tells the hook that the names are no longer used. */
void trp_ids_in_fini(trp_ids_in_t *numbers);

/* Record a definition. Repeating one has no effect. EPROTOCOL: malformed, out of bounds, or the type name already
 * has another number; ENOMEM. */
troupe_err_t trp_ids_in_define_type(trp_ids_in_t *numbers, uint16_t number, trp_view_t body);
troupe_err_t trp_ids_in_define_name(trp_ids_in_t *numbers, uint64_t number, trp_view_t body);

/* Counts a posted frame. Pass the result to trp_ids_in_frame_returned. */
static inline uint8_t trp_ids_in_frame_posted(trp_ids_in_t *numbers)
{
    numbers->turns[numbers->turn].frames++;
    return numbers->turn;
}

void trp_ids_in_frame_returned(trp_ids_in_t *numbers, uint8_t turn);

/* Follows the names that a struct has taken over from a packed type. Call it before each frame. */
void trp_ids_in_renew_types(trp_ids_in_t *numbers);

/* The slow path of trp_ids_in_type. */
uint16_t trp_ids_in_type_slow(trp_ids_in_t *numbers, uint16_t number);

/* This node's id of a type; 0: not known here. Bytes and text need no definition. */
static inline uint16_t trp_ids_in_type(trp_ids_in_t *numbers, uint16_t number)
{
    if (numbers->type_ids != nullptr && number < TRP_LINK_TYPES_MAX && numbers->type_ids[number] != 0) {
        return numbers->type_ids[number];
    }
    return trp_ids_in_type_slow(numbers, number);
}

/* This node's id of a name; 0: not defined. */
static inline uint32_t trp_ids_in_name(const trp_ids_in_t *numbers, uint32_t number)
{
    if (number >= numbers->names_max || numbers->pages[number / TRP_IDS_IN_PAGE] == nullptr) {
        return 0;
    }
    return numbers->pages[number / TRP_IDS_IN_PAGE][number % TRP_IDS_IN_PAGE];
}

/* ---- versions of types ----------------------------------------------------------------------- */

/* Type definitions and their compatibility. A message type from a contract is sent with its description, because
 * two hashes cannot show whether versions are compatible.
 *
 *     version 8 | name | 0 | description     the last two only for contract messages
 *
 * Thread rule: any thread. */

typedef struct trp_type trp_type_t;
typedef struct troupe_layout troupe_layout_t;

constexpr uint32_t TRP_VERSION_REASON_SIZE = 400;
/* A peer accepts one number for each name. So further versions of an adopted type have this byte behind their name. */
constexpr char TRP_VERSION_VARIANT_MARK = '\x1f';

typedef struct trp_definition {
    uint64_t version;
    trp_view_t name;
    trp_view_t description; /* Empty: there is none. */
    bool is_variant;
} trp_definition_t;

/* Parses a TYPE envelope's body into borrowed views. EPROTOCOL: malformed or over a limit. */
troupe_err_t trp_definition_get(trp_view_t body, trp_definition_t *ret_definition);

/* Writes at most TRP_LINK_DESCRIPTION_SIZE_MAX bytes. ETOOBIG: it does not fit, so only identical versions will
 * match; ENOMEM. */
troupe_err_t trp_version_describe(const troupe_layout_t *layout, uint8_t *out, size_t *ret_size);

/* Checks that the peer's version of a type can be read as the local one. EVERSION: `reason` says why not; ENOMEM:
 * undecided. */
troupe_err_t trp_version_check(const trp_type_t *own, const trp_definition_t *theirs,
                               char reason[TRP_VERSION_REASON_SIZE]);

#endif
