/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The steps of `troupe-sim --scale`. */

#include "simulator/random/scale.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/resource.h>

#include <troupe/troupe.h>

#include "testkit/simulation.h"

#define SCALE_PATIENCE_MS 180000u /* For each step. */
#define SCALE_SHORT_MS 20000u     /* A blackout that restarts no node. */
#define SCALE_LONG_MS 60000u
#define SCALE_REPLACE_MS 2000u /* The new machines start before the old ones are downed. */

static struct {
    troupe_sim_t *sim;
    uint32_t nodes;
    uint32_t incarnations;
    bool is_verbose;
} scale;

static void scale_on_log(const troupe_log_record_t *line, void *user)
{
    char text[1024];
    (void)troupe_log_format_text(line, text, sizeof(text));
    printf("%8.3f node%u %s\n", (double)troupe_sim_now_ms(scale.sim) / 1000, ((const trp_world_host_t *)user)->index,
           text);
}

static void scale_configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)user;
    scale.incarnations++;
    options->dispatchers = 1;
    options->offload_threads = 1;
    options->form_quorum = 2;
    options->peers_file = "peers";
    options->log = scale_on_log;
    options->log_user = &trp_world.hosts[index];
    options->log_level = scale.is_verbose ? TROUPE_LOG_INFO : TROUPE_LOG_OFF;
}

static bool scale_sees_all(uint32_t index)
{
    static troupe_member_t members[TROUPE_SIM_NODES_MAX];
    troupe_node_t *node = troupe_sim_node(scale.sim, index);
    size_t len = 0;
    bool is_whole = node != NULL && troupe_node_is_up(node) &&
                    troupe_cluster_members(node, members, TROUPE_SIM_NODES_MAX, &len) == TROUPE_OK &&
                    len == scale.nodes;
    for (size_t i = 0; is_whole && i < len; i++) {
        is_whole = members[i].state == TROUPE_MEMBER_UP && !members[i].is_unreachable && !members[i].is_unlinked;
    }
    return is_whole;
}

static bool scale_is_whole(void)
{
    for (uint32_t i = 0; i < scale.nodes; i++) {
        if (!scale_sees_all(i)) {
            return false;
        }
    }
    return true;
}

/* Waits until the nodes are one cluster. At most `incarnations_max` may have begun since the last step. */
static bool scale_await(const char *step, uint32_t incarnations_max)
{
    const uint64_t begin = troupe_sim_now_ms(scale.sim);
    while (!scale_is_whole() && troupe_sim_now_ms(scale.sim) < begin + SCALE_PATIENCE_MS) {
        troupe_sim_sleep(scale.sim, 1000);
    }
    const uint64_t waited_s = (troupe_sim_now_ms(scale.sim) - begin) / 1000;
    troupe_sim_sleep(scale.sim, 5000); /* No verdict is still under way. */
    const bool is_good = scale_is_whole() && scale.incarnations <= incarnations_max;
    struct rusage usage;
    (void)getrusage(RUSAGE_SELF, &usage);
    printf("%s: %s after %" PRIu64 " s, %u new incarnations; so far %ld s of CPU and %ld MiB\n", step,
           is_good ? "one cluster" : "FAILED", waited_s, scale.incarnations,
           usage.ru_utime.tv_sec + usage.ru_stime.tv_sec, usage.ru_maxrss / 1024);
    (void)fflush(stdout);
    scale.incarnations = 0;
    return is_good;
}

/* Starts every node that does not run. */
static bool scale_start(void)
{
    for (uint32_t i = 0; i < scale.nodes; i++) {
        troupe_err_t err = troupe_sim_start(scale.sim, i);
        if (err != TROUPE_OK && err != TROUPE_EBUSY) {
            printf("FAILED: node %u does not start: %s\n", i, troupe_err_name(err));
            return false;
        }
    }
    return true;
}

static bool scale_black_out(uint32_t duration_ms)
{
    troupe_err_t err = troupe_sim_cut(scale.sim, TROUPE_SIM_ALL, TROUPE_SIM_ALL, true);
    troupe_sim_sleep(scale.sim, duration_ms);
    return err == TROUPE_OK && troupe_sim_heal(scale.sim) == TROUPE_OK;
}

/* One of the three seeds is among them. */
static bool scale_replace(void)
{
    for (uint32_t i = 0; i < scale.nodes; i += 3) {
        (void)!trp_faults_remove_machine(scale.sim, i);
    }
    troupe_sim_sleep(scale.sim, SCALE_REPLACE_MS);
    return scale_start();
}

bool scale_run(uint32_t nodes, uint64_t seed, bool is_verbose)
{
    const troupe_sim_options_t options = {.size = sizeof(options),
                                          .seed = seed,
                                          .nodes = nodes,
                                          .use_names = true,
                                          .rejoin = true,
                                          .configure = scale_configure};
    scale.nodes = nodes;
    scale.is_verbose = is_verbose;
    printf("replay: scripts/sim --scale %u --seed %" PRIu64 "\n", nodes, seed);
    return troupe_sim_create(&options, &scale.sim) == TROUPE_OK && scale_start() && scale_await("start", nodes) &&
           scale_black_out(SCALE_SHORT_MS) && scale_await("a blackout of 20 s", 0) && scale_black_out(SCALE_LONG_MS) &&
           scale_await("a blackout of 60 s", UINT32_MAX) && scale_replace() &&
           scale_await("a third replaced", UINT32_MAX);
}
