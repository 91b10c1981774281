/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Adding up the counters of messages. Thread rule: any thread. */

#ifndef TROUPE_ACTOR_STATS_H
#define TROUPE_ACTOR_STATS_H

#include "actor/scheduler/dispatcher.h"

void trp_flow_add(troupe_flow_t *sum, const trp_flow_t *flow);
/* Adds the messages that threads without a dispatcher made. */
void trp_flow_add_external(trp_runtime_t *runtime, troupe_flow_t *user, troupe_flow_t *system);

#endif
