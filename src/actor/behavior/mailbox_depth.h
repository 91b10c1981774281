/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Gauges publish mailbox lengths to other dispatchers. TRP_SYSTEM_GAUGE sets an actor's TRP_CELL_GAUGED, and from
 * then on each append and the end of each activation update its gauge. Other actors pay nothing.
 *
 *     chunks[slot >> 12] -> [slot & 4095] = messages
 *
 * Thread rule: the owner dispatcher writes, any thread reads. */

#ifndef TROUPE_ACTOR_BEHAVIOR_MAILBOX_DEPTH_H
#define TROUPE_ACTOR_BEHAVIOR_MAILBOX_DEPTH_H

#include <stdatomic.h>
#include <stdint.h>

#include "actor/memory/slot_table.h"

typedef _Atomic uint32_t trp_mailbox_depth_t;

typedef struct trp_mailbox_depths {
    trp_mailbox_depth_t *_Atomic chunks[TRP_SLOT_CHUNKS];
} trp_mailbox_depths_t;

void trp_mailbox_depths_fini(trp_mailbox_depths_t *gauges);

/* Gives the actor a gauge. Does nothing without memory. */
void trp_mailbox_depth_begin(trp_mailbox_depths_t *gauges, troupe_actor_t *cell);
/* Requires TRP_CELL_GAUGED. */
void trp_mailbox_depth_write(trp_mailbox_depths_t *gauges, const troupe_actor_t *cell);
/* 0 without a gauge. */
uint32_t trp_mailbox_depth_read(const trp_mailbox_depths_t *gauges, uint64_t id);

#endif
