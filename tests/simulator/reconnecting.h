/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A cluster with guests, and the outages that they outlive. Each node has an actor that counts the
 * messages of the topic "news", and answers questions. */

#ifndef TROUPE_TESTS_SIMULATOR_RECONNECTING_H
#define TROUPE_TESTS_SIMULATOR_RECONNECTING_H

#include <stdlib.h>

#include "simulator/stage.h"
#include "testkit/connection.h"

#define GUESTS 3u
#define EMPTY TROUPE_TYPE_TEXT, "", 0

typedef enum outage {
    SERVERS_RESTART,
    SERVERS_CRASH,
    PAUSED,
    CUT_OFF,
    OTHER_ADDRESS,
    OUTAGES,
} outage_t;

static struct scene {
    uint32_t servers;
    uint32_t guest; /* The first one. Its port is stage.ports[0]. */
    bool uses_names;
    bool has_typo; /* Nodes start with a wrong cluster name. */
    troupe_split_policy_t policy;
    troupe_ref_t counters[8];
    uint32_t starts[8];
    uint32_t taken[8];
    uint32_t returns; /* This and the next two are from the first guest's records `node.back`. */
    uint64_t away_ms;
    uint64_t dropped;
} scene;

static inline void scene_log(const troupe_log_record_t *record, void *user)
{
    stage_log(record, user);
    if (strcmp(record->event, "node.back") == 0) {
        scene.returns++;
        scene.away_ms = strtoull(record->fields[1].value, NULL, 10);
        scene.dropped += strtoull(record->fields[2].value, NULL, 10);
    }
}

static inline void scene_configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    stage_configure(index, options, user);
    options->seeds.len = scene.servers;
    options->split_policy = scene.policy;
    options->guest = index >= scene.servers;
    if (scene.has_typo) {
        options->cluster_name = "typo";
        options->store_url = NULL; /* The store would refuse that name. */
        options->store_create = NULL;
    }
    if (index == scene.guest) {
        options->log = scene_log;
    }
}

static inline troupe_err_t counter_init(troupe_actor_t *self, void *state, const void *args)
{
    memcpy(state, args, sizeof(uint32_t));
    scene.starts[*(uint32_t *)state]++;
    return stage_subscribe(self, "news");
}

static inline troupe_err_t counter_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    scene.taken[*(uint32_t *)state]++;
    return troupe_ref_is_ask(message->sender) ? troupe_reply(self, EMPTY) : TROUPE_OK;
}

static inline troupe_err_t scene_on_start(uint32_t index, troupe_node_t *node, void *user TRP_UNUSED)
{
    static const troupe_behavior_t counter = {
        .size = sizeof(counter), .state_size = sizeof(index), .init = counter_init, .receive = counter_receive};
    return troupe_node_spawn(node, &counter, TROUPE_WITH(spawn, .args = &index, .args_size = sizeof(index)),
                             &scene.counters[index]);
}

/* The second guest is behind NAT. */
static inline void scene_begin(struct scene plan, uint64_t seed)
{
    stage = (struct stage){0};
    scene = plan;
    scene.guest = scene.servers;
    REQUIRE_OK(troupe_sim_create(TROUPE_WITH(sim, .seed = seed, .nodes = scene.servers + GUESTS,
                                             .use_names = scene.uses_names, .rejoin = true, .has_store = true,
                                             .configure = scene_configure, .on_start = scene_on_start),
                                 &stage.sim));
    REQUIRE_OK(troupe_sim_nat(stage.sim, scene.guest + 1, true));
    REQUIRE_OK(troupe_sim_start_all(stage.sim));
    REQUIRE_OK(troupe_port_open(stage_node(scene.guest), &stage.ports[0]));
    stage_sleep(3000);
}

static inline uint64_t scene_now_ms(void)
{
    return troupe_sim_now_ms(stage.sim);
}

/* Whether each node's confirmed publish reaches the counters of all. */
static inline bool scene_is_whole(void)
{
    const uint32_t len = scene.servers + GUESTS;
    bool is_whole = true;
    for (uint32_t i = 0; i < len; i++) {
        troupe_port_t *port = NULL;
        troupe_topic_t topic;
        troupe_published_t published = {0};
        REQUIRE_OK(troupe_port_open(stage_node(i), &port));
        REQUIRE_OK(troupe_topic_open(stage_node(i), "news", 4, NULL, &topic));
        is_whole &= troupe_port_publish_confirmed(port, topic, NULL, EMPTY, &published) == TROUPE_OK &&
                    published.subscribers == len;
        troupe_port_close(&port);
    }
    return is_whole;
}

static inline void scene_end_servers(bool crashes)
{
    for (uint32_t i = 0; i < scene.servers; i++) {
        REQUIRE_OK((crashes ? troupe_sim_crash : troupe_sim_stop)(stage.sim, i));
    }
}

/* Returns when the first server is up. */
static inline void scene_start_servers(void)
{
    for (uint32_t i = 0; i < scene.servers; i++) {
        while (troupe_sim_start(stage.sim, i) == TROUPE_EBUSY) {
            stage_sleep(10);
        }
    }
    REQUIRE_OK(troupe_node_wait_up(stage_node(0), 60000));
}

/* Returns the time from the end of the outage until the first guest is back. */
static inline uint64_t scene_outlive(outage_t outage)
{
    const uint32_t returns = scene.returns;
    if (outage == OTHER_ADDRESS) {
        trp_connections_silence_host(&trp_world.hosts[scene.guest]);
        trp_world.hosts[scene.guest].ip = trp_world_free_ip();
    }
    if (outage == PAUSED) {
        REQUIRE_OK(troupe_sim_pause(stage.sim, scene.guest, true));
        stage_sleep(10000);
        REQUIRE_OK(troupe_sim_pause(stage.sim, scene.guest, false));
    } else if (outage >= CUT_OFF) {
        REQUIRE_OK(troupe_sim_partition(stage.sim, &scene.guest, 1));
        stage_sleep(40000);
        REQUIRE_OK(troupe_sim_heal(stage.sim));
    } else {
        scene_end_servers(outage == SERVERS_CRASH);
        stage_sleep(1000);
        scene_start_servers();
    }
    const uint64_t over_ms = scene_now_ms();
    while (scene.returns == returns) {
        REQUIRE(scene_now_ms() < over_ms + 60000);
        stage_sleep(10);
    }
    const uint64_t back_ms = scene_now_ms() - over_ms;
    stage_sleep(3000); /* For the other guests. */
    return back_ms;
}

#endif
