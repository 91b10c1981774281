/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The store as the library's own kinds use it, beside the public functions of <troupe/entity.h>.
 *
 * Thread rule: in a callback of a durable entity. */

#ifndef TROUPE_ENTITY_STATE_JOURNAL_H
#define TROUPE_ENTITY_STATE_JOURNAL_H

#include <troupe/node.h>

#include "entity/local.h"
#include "store/rows.h"

/* Writes any row in the entity's shard, which it fills in, or in the outbox. The name of a cell must not begin with
 * "t". The errors of troupe_entity_save. */
troupe_err_t trp_journal_write(troupe_actor_t *self, troupe_store_row_t *row);

/* Whether the store would reject a write that adds data. */
bool trp_journal_is_full(const troupe_actor_t *self);

/* Whether this node's memory, and its link to that node, can take a large answer beside `unsent_size` bytes of others. */
bool trp_journal_may_answer(const troupe_actor_t *self, uint64_t node, size_t unsent_size);

/* A number that rises whenever the database has gone back, to at least the wall clock in milliseconds; 0: never. */
uint64_t trp_journal_rollback(const troupe_actor_t *self);

/* Whether the node is one of the last members that went down. */
bool trp_journal_is_gone(const troupe_actor_t *self, uint64_t node);
/* Whether such a member had announced that it leaves. */
bool trp_journal_has_left(const troupe_actor_t *self, uint64_t node);

/* Whether the node is this one, or a peer that is not known to have ended. */
bool trp_journal_is_alive(const troupe_actor_t *self, uint64_t node);
/* The member that the node is now, which has a new uid if it has reconnected. Zeroed if there is none. */
troupe_member_t trp_journal_find_member(const troupe_actor_t *self, uint64_t node);

/* Takes a page. The rows (fence/rows.h) are valid for the call. An error fails the entity. */
typedef troupe_err_t (*trp_journal_page_fn)(troupe_actor_t *self, void *state, trp_view_t rows, bool is_full,
                                            void *context);

/* Reads a page of the entity's shard, the outbox or the delayed entries, with all that this callback writes. `fn` runs
 * as a callback of the entity, unless that has stopped. If the page is corrupt, the entity fails. ENOMEM. */
troupe_err_t trp_journal_read(troupe_actor_t *self, const troupe_store_query_t *query, trp_journal_page_fn fn,
                              void *context);
/* The same, but a corrupt page only ends early, and counts as full. */
troupe_err_t trp_journal_read_partly(troupe_actor_t *self, const troupe_store_query_t *query, trp_journal_page_fn fn,
                                     void *context);

#endif
