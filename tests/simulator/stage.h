/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A cluster with a given memory limit, and short forms of the calls that tests of flow control repeat. */

#ifndef TROUPE_TESTS_SIMULATOR_STAGE_H
#define TROUPE_TESTS_SIMULATOR_STAGE_H

#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#include "base/number.h"
#include "support/check.h"

#define MIB ((size_t)1024 * 1024)
#define STAGE_INBOXES_MAX 64u

static struct stage {
    troupe_sim_t *sim;
    size_t memory;
    troupe_inbox_t *inboxes[STAGE_INBOXES_MAX];
    uint32_t inboxes_len;
    troupe_port_t *ports[3];
    char warnings[4096];
    bool is_over; /* Threads must return. */
} stage;

static uint8_t zeros[4 * MIB];

static inline void stage_log(const troupe_log_record_t *record, void *user TRP_UNUSED)
{
    const size_t size = strlen(stage.warnings);
    (void)troupe_log_format_text(record, stage.warnings + size, sizeof(stage.warnings) - size);
}

static inline void stage_configure(uint32_t index TRP_UNUSED, troupe_node_options_t *options, void *user TRP_UNUSED)
{
    options->memory_size_max = stage.memory;
    options->dispatchers = 2;
    options->log = stage_log;
    options->log_level = TROUPE_LOG_WARN;
}

static inline troupe_node_t *stage_node(uint32_t index)
{
    return troupe_sim_node(stage.sim, index);
}

static inline void stage_sleep(uint64_t ms)
{
    troupe_sim_sleep(stage.sim, ms);
}

static inline void stage_begin_with(uint32_t nodes, size_t memory,
                                    void (*configure)(uint32_t, troupe_node_options_t *, void *))
{
    const troupe_sim_options_t options = {.size = sizeof(options), .nodes = nodes, .configure = configure};
    stage = (struct stage){.memory = memory};
    REQUIRE_OK(troupe_sim_create(&options, &stage.sim));
    REQUIRE_OK(troupe_sim_start_all(stage.sim));
    for (uint32_t i = 0; i < nodes; i++) {
        REQUIRE_OK(troupe_port_open(stage_node(i), &stage.ports[i]));
    }
}

static inline void stage_begin(uint32_t nodes, size_t memory)
{
    stage_begin_with(nodes, memory, stage_configure);
}

static inline void stage_end(void)
{
    stage.is_over = true;
    for (uint32_t i = 0; i < stage.inboxes_len; i++) {
        troupe_inbox_close(&stage.inboxes[i]);
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(stage.ports); i++) {
        troupe_port_close(&stage.ports[i]);
    }
    stage_sleep(3000);
    troupe_sim_destroy(&stage.sim);
}

/* `topic` may be NULL. */
static inline troupe_inbox_t *stage_inbox(uint32_t node, const char *topic)
{
    const troupe_subscribe_options_t options = {.size = sizeof(options), .cluster = true};
    troupe_inbox_t **inbox = &stage.inboxes[stage.inboxes_len++];
    REQUIRE_OK(troupe_inbox_open(stage_node(node), NULL, inbox));
    REQUIRE_OK(topic != NULL ? troupe_inbox_subscribe(*inbox, topic, &options) : TROUPE_OK);
    return *inbox;
}

static inline troupe_err_t stage_subscribe(troupe_actor_t *self, const char *name)
{
    const troupe_subscribe_options_t options = {.size = sizeof(options), .no_ack = true};
    troupe_topic_t topic;
    REQUIRE_OK(troupe_topic_open(troupe_actor_node(self), name, strlen(name), NULL, &topic));
    return troupe_subscribe(self, topic, &options);
}

static inline troupe_ref_t stage_spawn(uint32_t node, const troupe_behavior_t *behavior, const char *name)
{
    const troupe_spawn_options_t options = {.size = sizeof(options), .name = name};
    troupe_ref_t ref = {0};
    REQUIRE_OK(troupe_node_spawn(stage_node(node), behavior, &options, &ref));
    return ref;
}

/* These wait for up to 3 s, which is less than a stall takes. */
static inline troupe_err_t stage_tell(uint32_t node, troupe_ref_t to, size_t size)
{
    return troupe_port_tell(stage.ports[node], to, (troupe_ref_t){0}, TROUPE_TYPE_BLOB, zeros, size, 3000);
}

static inline troupe_err_t stage_publish(uint32_t node, const char *topic, size_t size)
{
    return troupe_port_publish(stage.ports[node], topic, TROUPE_TYPE_BLOB, zeros, size, 3000);
}

#endif
