/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads what the node's own store has of a kind. Thread rule: any thread but a dispatcher. */

#ifndef TROUPE_ENTITY_INSPECT_H
#define TROUPE_ENTITY_INSPECT_H

#include <troupe/entity.h>

/* These numbers cross links. */
typedef enum trp_inspect_subject {
    TRP_INSPECT_KEYS = 1, /* As troupe_entity_list. */
    TRP_INSPECT_ROWS = 2, /* As troupe_entity_show. */
    /* For each key that troupe_entity_list finds, the state, and then the events that the state does not stand for. The
     * state has no type if the entity has none. If the entity compacts its events meanwhile, a newer state follows in
     * place of the missing ones. */
    TRP_INSPECT_STATES = 3,
} trp_inspect_subject_t;

typedef struct trp_inspection {
    trp_inspect_subject_t subject;
    troupe_entity_t entity; /* Except for ROWS, its key is a prefix. */
    uint32_t timeout_ms;    /* For each read. */
    troupe_stored_fn fn;
    void *user;
} trp_inspection_t;

/* The row with which an inspection begins. All zeros are the first row. */
typedef struct trp_inspect_position {
    uint64_t seq; /* An event's number, or 0. */
    size_t size;
    char text[TROUPE_STORE_KEY_SIZE_MAX]; /* A key, or for ROWS a cell's name. */
} trp_inspect_position_t;

trp_inspect_position_t trp_inspect_position(troupe_text_t text, uint64_t seq);
/* The position of a row that an inspection has given. */
trp_inspect_position_t trp_inspect_position_of(trp_inspect_subject_t subject, const troupe_store_row_t *row);

/* `from` may be NULL. The errors are those of troupe_entity_list. */
troupe_err_t trp_inspect(const trp_inspection_t *inspection, const trp_inspect_position_t *from);

#endif
