/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A cell of the judge's table: one program, in one setting, with one trouble.
 *
 * Thread rule: a process runs one cell, and the simulator runs one of its threads at a time. */

#ifndef TROUPE_TESTS_SIMULATOR_JUDGE_CELL_H
#define TROUPE_TESTS_SIMULATOR_JUDGE_CELL_H

#include "programs.h"

#include <troupe/testkit.h>

enum {
    STAGE_DISPATCHERS = 2,             /* Bystanders have one more. */
    OWN_GROUP = STAGE_DISPATCHERS + 1, /* The dispatcher of stages with `has_own_group`. */
    TROUBLE_AT_MS = 200,
    SMALL_MEMORY_MIB = 64,
    DEFAULT_MEMORY_MIB = 1024,
};

typedef enum trouble {
    TROUBLE_NONE,
    TROUBLE_SLOW_STAGE,
    TROUBLE_STOP,
    TROUBLE_PAUSE, /* From here on, they need a cluster. */
    TROUBLE_CUT,
    TROUBLE_SLOW_LINK,
    TROUBLE_CRASH,
    TROUBLE_POWER_LOSS,
    TROUBLES_LEN,
} trouble_t;

typedef struct cell {
    const program_t *program;
    kind_t kind;
    uint32_t nodes;
    bool has_large_bodies;
    bool has_small_memory;
    trouble_t trouble;
    uint64_t seed;
    bool logs;
} cell_t;

/* The state of the running cell. Times count from `begin_ms`. */
typedef struct trial {
    cell_t cell;
    troupe_sim_t *sim;
    uint64_t begin_ms;
    bool is_stopping;
    uint64_t accepted;
    uint64_t refused;
    uint64_t backlog_max;
    uint64_t progress_ms; /* When a message was last accepted or handled. */
    uint64_t gap_ms;
} trial_t;

extern trial_t trial;

/* Ends the process if a step of the set-up fails. */
#define MUST(call) cell_require((call), #call)
void cell_require(troupe_err_t err, const char *call);

uint64_t cell_now_ms(void);
/* Whether the trouble hits that node, and whether it kills that node. */
bool cell_troubles(uint32_t node);
bool cell_kills(uint32_t node);
/* The actor's arguments are the pointer `context`. */
troupe_ref_t cell_spawn(uint32_t node, uint32_t dispatcher, const troupe_behavior_t *behavior, void *context);

/* Runs the cell, and prints its figures. The nodes are not destroyed, so the process must end next. */
void cell_run(const cell_t *cell);

#endif
