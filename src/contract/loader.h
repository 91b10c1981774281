/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What the loader of descriptions is made of. Functions return false, or NULL, when the description
 * is not good; the loader's `err` and problem say why.
 *
 * Thread rule: works on its loader. */

#ifndef TROUPE_CONTRACT_LOADER_H
#define TROUPE_CONTRACT_LOADER_H

#include <troupe/contract.h>

#include "base/view.h"
#include "contract/description.h"

typedef enum trp_loader_state {
    TRP_LOADER_NEW = 0,
    TRP_LOADER_ON_ITS_WAY,
    TRP_LOADER_DONE
} trp_loader_state_t;

typedef struct trp_loader {
    troupe_memory_t *memory; /* Holds all that is made. */
    const trp_description_t *from;
    troupe_layout_enum_t *enums; /* As many as the description has, in the same order. */
    troupe_layout_t *messages;
    troupe_layout_field_t **fields; /* Those of the messages, to be written. */
    trp_loader_state_t *states;     /* Of the messages. */
    uint32_t depth;                 /* Messages that are on their way. */
    troupe_err_t err;
    troupe_problem_t *problem;
} trp_loader_t;

/* troupe_contract_load with a bound of its own, for what is read as well as for the tables: messages that are held by
 * value make a small description large. ETOOBIG: it takes more. */
troupe_err_t trp_contract_load(trp_view_t description, size_t memory_max,
                               troupe_contract_t **ret_contract, troupe_problem_t *problem);

/* Zeroed room. */
void *trp_loader_take(trp_loader_t *loader, size_t len, size_t size);

/* A zero-terminated copy of a name, which may get into logs, C and JSON: letters, digits,
 * underscores and dots. */
const char *trp_loader_name(trp_loader_t *loader, troupe_text_t name);
/* The same of any text. */
const char *trp_loader_text(trp_loader_t *loader, troupe_text_t text);

/* Whether no two of `len` structs of `size` bytes have the same name, which is `name_at` bytes into
 * each: JSON could not tell them apart. */
bool trp_loader_unique(trp_loader_t *loader, const void *items, uint32_t len, size_t size,
                       size_t name_at);

/* Whether a number comes behind the last one, which it then is. */
bool trp_loader_ascends(const trp_loader_t *loader, uint32_t number, uint32_t *last);
bool trp_loader_reserved(trp_loader_t *loader, const uint16_t *from, uint32_t len,
                         const uint16_t **ret_reserved, uint32_t *ret_len);

/* The message of that name; NULL: there is none. */
const troupe_layout_t *trp_loader_message(const trp_loader_t *loader, troupe_text_t name);
const troupe_layout_enum_t *trp_loader_enum(const trp_loader_t *loader, troupe_text_t name);

/* Fills all messages, which have their names. */
bool trp_loader_layouts(trp_loader_t *loader);

#endif
