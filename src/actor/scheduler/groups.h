/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Dispatcher groups and the placement of new actors. Thread rule: groups never change once the runtime exists. Each
 * dispatcher has its own round-robin counters. */

#ifndef TROUPE_ACTOR_SCHEDULER_GROUPS_H
#define TROUPE_ACTOR_SCHEDULER_GROUPS_H

#include <stdint.h>

#include <troupe/actor.h>

#include "actor/api/runtime.h"
#include "base/log.h"

#define TRP_GROUP_SYSTEM "system" /* One dispatcher, always there. */
#define TRP_GROUP_DEFAULT "default"

typedef struct trp_groups {
    const trp_group_t *items; /* The first is the default one. */
    uint32_t len;
    uint32_t own;                  /* The dispatcher's index. */
    uint32_t next[TRP_GROUPS_MAX]; /* Round-robin counters, by group. */
} trp_groups_t;

/* `options` may be NULL. ENOENT: no such group or place. */
troupe_err_t trp_groups_choose(trp_groups_t *groups, const troupe_spawn_options_t *options, uint32_t *ret_index);

/* ---- processors ------------------------------------------------------------------------------ */

/* Pins the calling thread to the allowed processor with that index, modulo their number. A cpuset or taskset may
 * exclude any processor. Logs failures. */
void trp_cpu_set_pin(uint32_t index, trp_log_t *log);

#endif
