/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Many nodes send large bodies to a node with little memory. */

#include "simulator/stage.h"

#define SERVERS 3u
#define SENDERS 16u
#define BODIES 12u
#define BODY_SIZE 1000000u

static uint32_t arrived;

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    stage_configure(index, options, user);
    options->guest = index >= SERVERS;
    options->memory_size_max = index == 0 ? 32 * MIB : 0;
}

static void send_bodies(troupe_node_t *node, void *user TRP_UNUSED)
{
    troupe_port_t *port = NULL;
    REQUIRE_OK(troupe_port_open(node, &port));
    for (uint32_t i = 0; i < BODIES; i++) {
        CHECK_OK(troupe_port_publish(port, "frames", TROUPE_TYPE_BULK, zeros, BODY_SIZE, 60000));
    }
    troupe_port_close(&port);
}

/* It begins late, so that all senders have bodies on their way. */
static void read_bodies(troupe_node_t *node TRP_UNUSED, void *inbox)
{
    troupe_letter_t *letter = NULL;
    stage_sleep(500);
    while (troupe_inbox_receive(inbox, 3000, &letter) == TROUPE_OK) {
        arrived++;
        troupe_letter_free(&letter);
    }
}

static void all_bodies_arrive_without_a_stall(void)
{
    stage = (struct stage){0};
    REQUIRE_OK(troupe_sim_create(TROUPE_WITH(sim, .nodes = SERVERS + SENDERS, .configure = configure), &stage.sim));
    REQUIRE_OK(troupe_sim_start_all(stage.sim));
    troupe_inbox_t *inbox = stage_inbox(0, "frames");
    stage_sleep(2000);
    REQUIRE_OK(troupe_sim_thread(stage.sim, 0, read_bodies, inbox));
    for (uint32_t i = SERVERS; i < SERVERS + SENDERS; i++) {
        REQUIRE_OK(troupe_sim_thread(stage.sim, i, send_bodies, NULL));
    }
    stage_sleep(8000);
    CHECK_EQ_U64(arrived, SENDERS * BODIES);
    stage_end();
}

/* The stage's end checks that the link's budget is back at zero. */
static void a_body_whose_sender_crashes_gives_its_budget_back(void)
{
    stage_begin(3, 1024 * MIB);
    troupe_inbox_t *inbox = stage_inbox(0, "frames");
    stage_sleep(2000);
    REQUIRE_OK(troupe_sim_bandwidth(stage.sim, 2, 0, 500000));
    REQUIRE_OK(troupe_port_publish(stage.ports[2], "frames", TROUPE_TYPE_BULK, zeros, BODY_SIZE, 0));

    stage_sleep(1000);
    REQUIRE_OK(troupe_sim_crash(stage.sim, 2));
    stage_sleep(60000);

    troupe_letter_t *letter = nullptr;
    CHECK_ERR(troupe_inbox_receive(inbox, 0, &letter), TROUPE_EAGAIN);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(all_bodies_arrive_without_a_stall),
    CHECK_CASE(a_body_whose_sender_crashes_gives_its_budget_back),
};

CHECK_MAIN("simulator.many_bodies", cases)
