/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Returns unused memory to the system: the depot's surplus, and each dispatcher's large scratch buffers.
 *
 * Thread rule: the owner dispatcher. */

#ifndef TROUPE_ACTOR_MEMORY_TRIM_H
#define TROUPE_ACTOR_MEMORY_TRIM_H

#include "actor/api/dispatcher.h"

void trp_trim_start(trp_dispatcher_t *d);
void trp_trim_stop(trp_dispatcher_t *d);

#endif
