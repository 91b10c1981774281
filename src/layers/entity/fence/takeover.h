/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Watches the other writers, and ends those whose lease has certainly run out, or whose node this one has replaced.
 *
 * Thread rule: the writer's thread. */

#ifndef TROUPE_ENTITY_FENCE_TAKEOVER_H
#define TROUPE_ENTITY_FENCE_TAKEOVER_H

#include "entity/fence/state.h"

/* Looks at the writers' turns, and sets `look_at`. The store's errors. */
troupe_err_t trp_takeover_look(trp_writer_t *writer);

/* The store has failed. The others may have had the same outage, so they get a full wait again. */
void trp_takeover_forget(trp_writer_t *writer);

/* Whether the last look has shown that other writer. */
bool trp_takeover_has_seen(const trp_writer_t *writer, uint64_t id);

#endif
