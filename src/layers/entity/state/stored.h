/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Gives a stored body to the program, and keeps what the program cannot read of it.
 *
 * Thread rule: in a callback of the entity. */

#ifndef TROUPE_ENTITY_STATE_STORED_H
#define TROUPE_ENTITY_STATE_STORED_H

#include "entity/local.h"

/* The entity's extra part, made if need be. NULL: no memory. */
trp_entity_extra_t *trp_entity_extra(trp_entity_t *entity);

/* Makes a message of the row's body, which trp_stored_free ends. ETYPE: the row's type is unknown, or has another
 * version; EBODY; ENOMEM. Any thread may call these two. */
troupe_err_t trp_stored_decode(trp_types_t *types, const troupe_store_row_t *row, troupe_message_t *ret_message);
void trp_stored_free(trp_types_t *types, const troupe_message_t *message);

/* Calls `fn` with that message, and returns its error. */
troupe_err_t trp_stored_deliver(troupe_actor_t *self, troupe_receive_fn fn, const troupe_store_row_t *row);

/* Keeps a loaded state or event if its contract message has parts that this program does not know. ENOMEM. */
troupe_err_t trp_stored_note_unknown(trp_entity_t *entity, const troupe_store_row_t *row, bool is_state);

/* Adds those parts to a state that is being saved, and logs and counts the fields whose message it lacks.
 * EVERSION: the state has no place for a part; ETOOBIG, ENOMEM. */
troupe_err_t trp_stored_keep_unknown(const trp_entity_t *entity, troupe_type_t type, troupe_store_row_t *row);

/* Logs an event with the entity's kind and key. */
void trp_stored_log(const trp_entity_t *entity, troupe_log_level_t level, const char *event, const char *text);

/* Logs why an entity has failed, with its kind and key. */
void trp_stored_report(const trp_entity_t *entity, const char *what, uint64_t seq, troupe_err_t error);

/* The same for a handler. `text` may be NULL. */
void trp_stored_report_handler(const trp_entity_t *entity, troupe_err_t error, const char *text);

#endif
