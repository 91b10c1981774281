/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Groups of dispatchers, and on which of them a new actor lives. Thread rule: groups don't change once the
 * runtime is made; the turns belong to the spawner's dispatcher. */

#ifndef TROUPE_ACTOR_SCHEDULER_GROUPS_H
#define TROUPE_ACTOR_SCHEDULER_GROUPS_H

#include <stdint.h>

#include <troupe/actor.h>

#include "actor/api/runtime.h"
#include "base/log.h"

#define TRP_GROUP_SYSTEM "system" /* One dispatcher, always there. */
#define TRP_GROUP_DEFAULT "default"

/* What a dispatcher knows when it spawns. */
typedef struct trp_groups {
    const trp_group_t *items; /* The first is the default one. */
    uint32_t len;
    uint32_t own;                  /* The dispatcher's index. */
    uint32_t next[TRP_GROUPS_MAX]; /* Turns of the default place, by group. */
} trp_groups_t;

/* `options` may be NULL. ENOENT: no such group or place. */
troupe_err_t trp_groups_choose(trp_groups_t *groups, const troupe_spawn_options_t *options,
                               uint32_t *ret_index);

/* ---- processors ------------------------------------------------------------------------------ */

/* The processors that this process may use; a cpuset or taskset may leave out any of them.
 * Thread rule: any thread; the answer is that for the calling one. */

/* Keeps the calling thread on one of them: the first for index 0, and so on in turn. What fails is logged. */
void trp_cpu_set_pin(uint32_t index, trp_log_t *log);

#endif
