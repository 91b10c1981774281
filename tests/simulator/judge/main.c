/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Lists the cells of the judge's table, or runs one of them. scripts/lib/judge.py drives this program.
 *
 *     troupe-judge
 *     troupe-judge CELL SEED [--log] */

#include "cell.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { SETTINGS_LEN = 16, NAME_SIZE = 128 };

static cell_t table_cell(size_t index)
{
    const size_t setting = index / TROUBLES_LEN % SETTINGS_LEN;
    const program_t *program = &programs[index / TROUBLES_LEN / SETTINGS_LEN];
    const uint32_t cluster_len = program->nodes != 0 ? program->nodes : 3;
    return (cell_t){.program = program,
                    .kind = (setting & 8) != 0 ? KIND_THREAD : KIND_ACTOR,
                    .nodes = (setting & 4) != 0 ? cluster_len : 1,
                    .has_large_bodies = (setting & 2) != 0,
                    .has_small_memory = (setting & 1) != 0,
                    .trouble = (trouble_t)(index % TROUBLES_LEN)};
}

/* A cell is left out if it would repeat another. */
static bool table_has(const cell_t *cell)
{
    const stage_t *stages = cell->program->stages;
    bool has_kind = cell->kind == stages[0].kind;
    bool uses_links = false;
    for (size_t i = 0; i < STAGES_MAX && (stages[i].from != NULL || stages[i].to != NULL); i++) {
        has_kind = has_kind || stages[i].kind == KIND_OF_CELL;
        uses_links = uses_links || stages[i].node % cell->nodes != stages[0].node % cell->nodes;
    }
    return has_kind && cell->program->len[cell->has_large_bodies] > 0 && (uses_links || cell->trouble < TROUBLE_PAUSE);
}

static void table_name(const cell_t *cell, char ret_name[NAME_SIZE])
{
    static const char *const troubles[TROUBLES_LEN] = {"none", "slow-stage", "stop",  "pause",
                                                       "cut",  "slow-link",  "crash", "power-loss"};
    (void)snprintf(ret_name, NAME_SIZE, "%s/%s/%u/%s/%s/%s", cell->program->name,
                   cell->kind == KIND_ACTOR ? "actors" : "threads", cell->nodes,
                   cell->has_large_bodies ? "large" : "small", cell->has_small_memory ? "64M" : "1G",
                   troubles[cell->trouble]);
}

int main(int argc, char **argv)
{
    for (size_t i = 0; i < programs_len * SETTINGS_LEN * TROUBLES_LEN; i++) {
        cell_t cell = table_cell(i);
        char name[NAME_SIZE];
        table_name(&cell, name);
        if (!table_has(&cell)) {
            continue;
        }
        if (argc == 1) {
            (void)puts(name);
        } else if (argc > 2 && strcmp(argv[1], name) == 0) {
            cell.seed = strtoull(argv[2], NULL, 10);
            cell.logs = argc > 3;
            cell_run(&cell);
            _Exit(fflush(stdout) == 0 ? EXIT_SUCCESS : EXIT_FAILURE);
        }
    }
    if (argc > 1) {
        (void)fputs("usage: troupe-judge [CELL SEED [--log]]\n", stderr);
        return EXIT_FAILURE;
    }
    return EXIT_SUCCESS;
}
