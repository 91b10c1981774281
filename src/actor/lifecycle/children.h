/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An actor's children: their ids in an array, each child knowing its index. Thread rule: the parent's
 * dispatcher. */

#ifndef TROUPE_ACTOR_LIFECYCLE_CHILDREN_H
#define TROUPE_ACTOR_LIFECYCLE_CHILDREN_H

#include "actor/delivery/system_message.h"
#include "actor/lifecycle/names.h"
#include "actor/memory/cell_extra.h"

constexpr uint32_t TRP_CHILDREN_MAX = 1u << 24;
constexpr uint32_t TRP_CHILD_AWAITED = 1; /* An all-for-one decision waits for its answer. */

/* ENOMEM, EFULL. */
troupe_err_t trp_children_add(trp_children_t *children, trp_cell_slab_t *cells, uint64_t id, uint32_t *ret_index);
/* The same for a child with a name, to which the list keeps a reference. */
troupe_err_t trp_children_add_named(trp_children_t *children, trp_cell_slab_t *cells, trp_name_t *name,
                                    uint32_t *ret_index);
/* Returns false if there is no such child. */
bool trp_children_remove(trp_children_t *children, uint64_t id, uint32_t index);
void trp_children_fini(trp_children_t *children, trp_cell_slab_t *cells);
bool trp_children_has(const trp_children_t *children, uint64_t id, uint32_t index);

/* Returns the first child at or after *index, or 0, and moves *index past it. */
uint64_t trp_children_next(const trp_children_t *children, uint32_t *index);

/* The same for the children that match the first component of a selection's pattern. */
uint64_t trp_children_next_match(const trp_children_t *children, const trp_name_pattern_t *pattern, uint32_t *index);

/* Sends a system message to all children. */
void trp_children_tell(trp_dispatcher_t *d, troupe_actor_t *cell, trp_system_kind_t kind, const void *body,
                       size_t size);

#endif
