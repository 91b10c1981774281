/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads the stored states of a whole kind. Thread rule: any thread but a dispatcher. */

#ifndef TROUPE_ENTITY_INSPECT_H
#define TROUPE_ENTITY_INSPECT_H

#include <troupe/entity.h>

/* For each key that troupe_entity_list finds, gives the state, and then the events that the state does not stand for. The
 * state has no type if the entity has none. If the entity compacts its events meanwhile, a newer state follows in place
 * of the missing ones. The errors are those of troupe_entity_list. */
troupe_err_t trp_entities_export(troupe_entity_t prefix, uint32_t timeout_ms, troupe_stored_fn fn,
                                 void *user);

#endif
