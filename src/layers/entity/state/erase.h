/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Deletes an entity on request, without running the program's code on its stored data.
 *
 * An entity that is loading stays in that state, and the loader leaves it alone. That reserves the key while its
 * rows are found. Waiting mail goes to a successor, which starts after the deletion.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ENTITY_STATE_ERASE_H
#define TROUPE_ENTITY_STATE_ERASE_H

#include "entity/local.h"

/* Takes the request over. Its sender gets the answer after the commit. */
void trp_erase_take(trp_local_t *local, trp_entity_t *entity, trp_message_t *request);

#endif
