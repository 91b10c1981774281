/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Follows each message for an entity, and each saved state that is not durable, from node to node. One that never
 * arrives must have been at a node that failed, or on a link of such a node, or be counted where it was last seen. */

#ifndef TROUPE_SIMULATOR_TRACKING_H
#define TROUPE_SIMULATOR_TRACKING_H

#include "simulator/random/record.h"

/* A stream is the mail of one key, or its states. Each has a type of its own, so that a dead letter names it. */
#define TRACKING_KEYS 7u
#define TRACKING_STATES(key) (TRACKING_KEYS + (key))

/* Taps the node's links and its dead letters, and registers the types. */
void tracking_start(const life_t *life, troupe_node_t *node);
/* Before the node is destroyed. */
void tracking_stop(const life_t *life);
void tracking_on_log(const life_t *life, const troupe_log_record_t *line);

troupe_type_t tracking_type(const life_t *life, uint32_t stream);

/* Returns the tag with which the body must begin. It is never 0. */
uint64_t tracking_begin(const life_t *life, uint32_t stream);
/* The message is an ask, which is skipped once it has expired. */
void tracking_set_timeout(uint64_t tag, uint32_t timeout_ms);
/* The message has arrived, or the state is the base of its entity's next one. */
void tracking_end(uint64_t tag);

/* When all entities answer again. False: something may still be under way. `may_drop` has a bit for each host.
 * Everything must arrive, unless it was last at such a host or on one of its links. */
bool tracking_is_settled(uint32_t may_drop);

#endif
