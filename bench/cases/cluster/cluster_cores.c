/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Membership cores in the simulated network of the tests. The seed is fixed, so all results but the
 * processor time repeat exactly. */

#include <stdio.h>

#include "cluster_cases.h"
#include "gossip/world.h"
#include "harness/clock.h"
#include "harness/say.h"

#define CORES_SEED 1
#define CORES_LIMIT_NS (120 * WORLD_S) /* For views to become equal. */
#define CORES_TAIL_NS (5 * WORLD_S)    /* For the gossip to end after that. */
#define CORES_PAUSES_LEN 100
#define CORES_PAUSES_ROUNDS 120 /* Each round lasts 30 s. */

typedef struct cores {
    bench_report_t *report;
    world_t world;
    size_t len;
    uint64_t bytes; /* Sent by all cores since the last row of bytes. */
} cores_t;

static bool cores_count_bytes(world_t *world, size_t index, const trp_output_t *output)
{
    (void)index;
    ((cores_t *)world->user)->bytes += output->kind == TRP_OUTPUT_SEND ? output->size : 0;
    return true;
}

/* Starts `len` cores, in a world that has room for one more. */
static void cores_start(cores_t *cores, size_t len)
{
    const world_options_t options = {.seed = CORES_SEED, .len = len + 1, .seeds_len = 3};
    cores->len = len;
    world_init(&cores->world, &options);
    cores->world.filter = cores_count_bytes;
    cores->world.user = cores;
    for (size_t i = 0; i < len; i++) {
        world_start(&cores->world, i);
    }
}

/* With a `series`, the row is a point of that line in the chart. */
static bool cores_report(const cores_t *cores, const char *name, const char *unit, const char *series, double value)
{
    bench_row_t *row = bench_report_add(cores->report, "cluster", name, unit);
    bench_sample_t sample = {0};
    if (row == NULL) {
        return false;
    }
    bench_params_count(&row->params, "nodes", cores->len);
    if (series != NULL) {
        row->x = (double)cores->len;
        (void)snprintf(row->series, sizeof(row->series), "%s", series);
    }
    bench_sample_set(&sample, value);
    bench_runs_add(&row->runs, &sample);
    bench_report_show(cores->report, row);
    return true;
}

static bool cores_converge(cores_t *cores, size_t expected)
{
    cores->world.expected = expected;
    if (trp_sim_run_until(cores->world.sim, CORES_LIMIT_NS, 20 * WORLD_MS, world_is_whole)) {
        return true;
    }
    bench_complain("the views of %zu simulated nodes did not become equal", expected);
    return false;
}

static bool cores_report_time(cores_t *cores, size_t expected, const char *name, const char *series)
{
    const uint64_t start = trp_sim_now(cores->world.sim);
    return cores_converge(cores, expected) &&
           cores_report(cores, name, "virtual s", series,
                        (double)(trp_sim_now(cores->world.sim) - start) / (double)WORLD_S);
}

static bool cores_report_bytes(cores_t *cores, const char *name, const char *series)
{
    world_run(&cores->world, CORES_TAIL_NS);
    const double kilobytes = (double)cores->bytes / (double)cores->len / 1e3;
    cores->bytes = 0;
    return cores_report(cores, name, "kB per node", series, kilobytes);
}

static bool cores_scale(bench_report_t *report, size_t len)
{
    const uint64_t cpu = bench_clock_cpu();
    cores_t cores = {.report = report};
    cores_start(&cores, len);
    bool ok =
        cores_report_time(&cores, len, "start-time", "all start at once") &&
        cores_report(&cores, "start-cpu", "s", NULL, (double)(bench_clock_cpu() - cpu) / (double)BENCH_NS_PER_S) &&
        cores_report_bytes(&cores, "start-bytes", "all start at once");
    if (ok) {
        world_start(&cores.world, len);
        ok = cores_report_time(&cores, len + 1, "join-time", "one joins") &&
             cores_report_bytes(&cores, "join-bytes", "one joins");
    }
    if (ok) {
        world_kill(&cores.world, len / 2, true);
        ok = cores_report_time(&cores, len, "crash-time", "one crashes") &&
             cores_report_bytes(&cores, "crash-bytes", "one crashes") &&
             cores_report_bytes(&cores, "idle-bytes", "idle for 5 s");
    }
    world_fini(&cores.world);
    return ok;
}

bool bench_cluster_scale(bench_context_t *context)
{
    static const bench_list_t usual = {{10, 30, 100, 300, 1000}, 5};
    const bench_list_t *lens = context->options->clients.len > 0 ? &context->options->clients : &usual;
    bool ok = true;
    for (size_t i = 0; ok && i < lens->len; i++) {
        ok = cores_scale(context->report, (size_t)lens->values[i]);
    }
    return ok;
}

bool bench_cluster_pauses(bench_context_t *context)
{
    cores_t cores = {.report = context->report};
    world_t *world = &cores.world;
    uint64_t paused = 0;
    uint64_t others = 0;
    cores_start(&cores, CORES_PAUSES_LEN);
    bool ok = cores_converge(&cores, CORES_PAUSES_LEN);
    if (ok) {
        world_run_with_pauses(world, CORES_PAUSES_ROUNDS);
        ok = cores_converge(&cores, CORES_PAUSES_LEN);
    }
    for (size_t i = 0; i < CORES_PAUSES_LEN; i++) {
        const world_process_t *process = &world->processes[i];
        if (i % WORLD_PAUSED_EACH == 0) {
            paused += process->restarts;
        } else {
            others += process->downed + process->restarts > 0 ? 1 : 0;
        }
    }
    ok = ok && cores_report(&cores, "pauses-downed-paused", "times", NULL, (double)paused) &&
         cores_report(&cores, "pauses-downed-others", "nodes", NULL, (double)others);
    world_fini(world);
    return ok;
}
