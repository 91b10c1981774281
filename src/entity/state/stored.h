/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Gives a stored body to the program.
 *
 * Thread rule: in a callback of the entity. */

#ifndef TROUPE_ENTITY_STATE_STORED_H
#define TROUPE_ENTITY_STATE_STORED_H

#include "entity/local.h"

/* Calls `fn` with the row's body as a message, and returns its error. ETYPE: the row's type is unknown, or has another
 * version; EBODY; ENOMEM. */
troupe_err_t trp_stored_deliver(troupe_actor_t *self, troupe_receive_fn fn,
                                const troupe_store_row_t *row);

/* Logs why an entity has failed, with its kind and key. */
void trp_stored_report(const trp_entity_t *entity, const char *what, uint64_t seq,
                       troupe_err_t error);

#endif
