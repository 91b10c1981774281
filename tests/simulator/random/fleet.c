/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The steps of `troupe-sim --scale N --guests`. */

#include "simulator/random/fleet.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>

#include <troupe/troupe.h>

#include "base/attr.h"
#include "simulator/random/plan.h"
#include "testkit/world.h"

#define FLEET_SERVERS 3u
#define FLEET_TOPIC "all"
#define FLEET_PATIENCE_MS 180000u /* For each step. */
#define FLEET_POLL_MS 10u
#define FLEET_REST_MS 20000u /* No verdict is under way for longer. */

static struct {
    troupe_sim_t *sim;
    uint32_t nodes;
    uint32_t living;
    uint32_t downs;
    uint32_t publishes;
    uint32_t heard[TROUPE_SIM_NODES_MAX];
    uint64_t step_ms; /* When the present step began. */
    bool is_verbose;
} fleet;

/* ---- the nodes ------------------------------------------------------------------------------- */

static void fleet_on_log(const troupe_log_record_t *line, void *user)
{
    char text[1024];
    (void)troupe_log_format_text(line, text, sizeof(text));
    printf("%8.3f node%u %s\n", (double)troupe_sim_now_ms(fleet.sim) / 1000, ((const trp_world_host_t *)user)->index,
           text);
}

static void fleet_on_state(troupe_node_t *node TRP_UNUSED, troupe_node_state_t state, troupe_err_t reason TRP_UNUSED,
                           void *user TRP_UNUSED)
{
    fleet.downs += state == TROUPE_NODE_DOWN || state == TROUPE_NODE_REFUSED;
}

static void fleet_configure(uint32_t index, troupe_node_options_t *options, void *user TRP_UNUSED)
{
    options->guest = index >= FLEET_SERVERS;
    options->dispatchers = 1;
    options->offload_threads = 1;
    options->on_state = fleet_on_state;
    options->log = fleet_on_log;
    options->log_user = &trp_world.hosts[index];
    options->log_level = fleet.is_verbose ? TROUPE_LOG_INFO : TROUPE_LOG_OFF;
}

static troupe_err_t fleet_open_topic(troupe_node_t *node, troupe_topic_t *ret_topic)
{
    return troupe_topic_open(node, FLEET_TOPIC, strlen(FLEET_TOPIC), NULL, ret_topic);
}

static troupe_err_t fleet_init(troupe_actor_t *self, void *state, const void *args)
{
    troupe_topic_t topic;
    *(uint32_t *)state = *(const uint32_t *)args;
    TROUPE_TRY(fleet_open_topic(troupe_actor_node(self), &topic));
    return troupe_subscribe(self, topic, TROUPE_WITH(subscribe, .no_ack = true));
}

static troupe_err_t fleet_receive(troupe_actor_t *self TRP_UNUSED, void *state, const troupe_message_t *message)
{
    fleet.heard[*(uint32_t *)state] += message->type.id == TROUPE_TYPE_TEXT.id;
    return TROUPE_OK;
}

static troupe_err_t fleet_on_start(uint32_t index, troupe_node_t *node, void *user TRP_UNUSED)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior),
                                               .name = "counter",
                                               .state_size = sizeof(uint32_t),
                                               .init = fleet_init,
                                               .receive = fleet_receive};
    return troupe_node_spawn(node, &behavior, TROUPE_WITH(spawn, .args = &index, .args_size = sizeof(index)), NULL);
}

/* ---- what a step waits for ------------------------------------------------------------------- */

static bool fleet_is_up(uint32_t index)
{
    return troupe_node_is_up(troupe_sim_node(fleet.sim, index));
}

static bool fleet_sees_all(uint32_t index)
{
    static troupe_member_t members[TROUPE_SIM_NODES_MAX];
    size_t len = 0;
    bool is_whole =
        troupe_cluster_members(troupe_sim_node(fleet.sim, index), members, TRP_ARRAY_LEN(members), &len) == TROUPE_OK &&
        len == fleet.living;
    for (size_t i = 0; is_whole && i < len; i++) {
        is_whole = !members[i].is_unreachable && !members[i].is_unlinked;
    }
    return is_whole;
}

static bool fleet_knows_subscribers(uint32_t index)
{
    troupe_node_t *node = troupe_sim_node(fleet.sim, index);
    troupe_topic_t topic;
    troupe_topic_info_t info;
    return fleet_open_topic(node, &topic) == TROUPE_OK && troupe_topic_count(node, topic, &info) == TROUPE_OK &&
           info.subscribers_others == fleet.living - 1;
}

static bool fleet_has_heard(uint32_t index)
{
    return fleet.heard[index] == fleet.publishes;
}

/* ---- the steps ------------------------------------------------------------------------------- */

/* Waits until the condition has held for each running node, and ends the step. */
static bool fleet_await(const char *step, bool (*holds)(uint32_t index))
{
    uint32_t index = 0;
    while (index < fleet.nodes && fleet.downs == 0 &&
           troupe_sim_now_ms(fleet.sim) < fleet.step_ms + FLEET_PATIENCE_MS) {
        if (troupe_sim_node(fleet.sim, index) == NULL || holds(index)) {
            index++;
        } else {
            troupe_sim_sleep(fleet.sim, FLEET_POLL_MS);
        }
    }
    troupe_sim_stats_t stats = {.size = sizeof(stats)};
    struct rusage usage;
    (void)!troupe_sim_stats(fleet.sim, &stats);
    (void)getrusage(RUSAGE_SELF, &usage);
    if (fleet.downs > 0) {
        printf("FAILED: %u nodes are down or refused\n", fleet.downs);
    } else if (index < fleet.nodes) {
        printf("FAILED: the step below does not end for node %u\n", index);
    }
    printf("%s: %" PRIu64 " ms, %" PRIu64 " connections; so far %ld s of CPU and %ld MiB\n", step,
           troupe_sim_now_ms(fleet.sim) - fleet.step_ms, stats.connections,
           usage.ru_utime.tv_sec + usage.ru_stime.tv_sec, usage.ru_maxrss / 1024);
    (void)fflush(stdout);
    fleet.step_ms = troupe_sim_now_ms(fleet.sim);
    return fleet.downs == 0 && index == fleet.nodes;
}

static bool fleet_check(const char *action, troupe_err_t err)
{
    if (err != TROUPE_OK) {
        printf("FAILED: %s: %s\n", action, troupe_err_name(err));
    }
    return err == TROUPE_OK;
}

static bool fleet_start(void)
{
    troupe_err_t err = TROUPE_OK;
    for (uint32_t i = FLEET_SERVERS; i < fleet.nodes && err == TROUPE_OK; i++) {
        err = plan_set_reach(fleet.sim, i, FLEET_SERVERS, fleet.nodes, i % PLAN_REACH_LEN);
    }
    for (uint32_t i = 0; i < fleet.nodes && err == TROUPE_OK; i++) {
        err = troupe_sim_start(fleet.sim, i);
    }
    return fleet_check("a start", err) && fleet_await("all are up", fleet_is_up) &&
           fleet_await("all see all", fleet_sees_all) &&
           fleet_await("all know all subscribers", fleet_knows_subscribers);
}

static bool fleet_rest(void)
{
    troupe_sim_sleep(fleet.sim, FLEET_REST_MS);
    return fleet_await("a rest", fleet_sees_all);
}

static bool fleet_publish(uint32_t from)
{
    troupe_port_t *port = NULL;
    troupe_err_t err = troupe_port_open(troupe_sim_node(fleet.sim, from), &port);
    if (err == TROUPE_OK) {
        fleet.publishes++;
        err = troupe_port_publish(port, FLEET_TOPIC, TROUPE_TYPE_TEXT, "x", 1, 1000);
    }
    troupe_port_close(&port);
    return fleet_check("a publish", err) &&
           fleet_await(from < FLEET_SERVERS ? "a server's publish reaches all" : "a guest's publish reaches all",
                       fleet_has_heard);
}

static bool fleet_crash(uint32_t server)
{
    fleet.living--;
    return fleet_check("the crash", troupe_sim_crash(fleet.sim, server)) &&
           fleet_await("all remove a crashed server", fleet_sees_all);
}

bool fleet_run(uint32_t guests, uint64_t seed, bool is_verbose)
{
    const uint32_t victim = (uint32_t)(seed % FLEET_SERVERS);
    const uint32_t server = (victim + 1) % FLEET_SERVERS;
    const uint32_t guest = FLEET_SERVERS + (uint32_t)(seed / FLEET_SERVERS % guests);
    fleet.nodes = fleet.living = FLEET_SERVERS + guests;
    fleet.is_verbose = is_verbose;
    printf("replay: scripts/sim --scale %u --guests --seed %" PRIu64 "\n", guests, seed);
    const troupe_err_t err = troupe_sim_create(
        TROUPE_WITH(sim, .seed = seed, .nodes = fleet.nodes, .configure = fleet_configure, .on_start = fleet_on_start),
        &fleet.sim);
    return fleet_check("the simulation's size", err) && fleet_start() && fleet_rest() && fleet_publish(server) &&
           fleet_publish(guest) && fleet_crash(victim) && fleet_publish(server) && fleet_publish(guest) && fleet_rest();
}
