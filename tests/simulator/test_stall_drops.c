/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A sender's stop reports the messages that a stalled receiver has dropped. */

#include "simulator/stage.h"

#define ROWS 6000u
#define ROW_SIZE 16000u

static uint32_t arrived;
static uint32_t hold_ms;

static troupe_err_t archive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message TRP_UNUSED)
{
    return arrived++ == 0 ? troupe_hold(self, hold_ms) : TROUPE_OK;
}

/* The archiver is on node 0. Returns the result of the sender's stop. */
static troupe_err_t send_and_stop(uint32_t sender, uint32_t mailbox_len_max)
{
    static const troupe_behavior_t archiver = {.size = sizeof(archiver), .receive = archive};
    troupe_ref_t to;
    arrived = 0;
    stage_begin(2, 0);
    REQUIRE_OK(
        troupe_node_spawn(stage_node(0), &archiver, TROUPE_WITH(spawn, .mailbox_len_max = mailbox_len_max), &to));
    for (uint32_t i = 0; i < ROWS; i++) {
        REQUIRE_OK(
            troupe_port_tell(stage.ports[sender], to, troupe_ref_none(), TROUPE_TYPE_BYTES, zeros, ROW_SIZE, 60000));
        stage_sleep(i % 50 == 0 ? 50 : 0);
    }
    stage_sleep(hold_ms);
    stage.warnings[0] = '\0';
    const troupe_err_t err = troupe_node_stop(stage_node(sender), 10000);
    if (err != TROUPE_OK) {
        char text[64];
        (void)snprintf(text, sizeof(text), "node.tells_lost count=%u ", ROWS - arrived);
        CHECK_NOT_NULL(strstr(stage.warnings, text));
    }
    CHECK_OK(troupe_node_stop(stage_node(1 - sender), 10000));
    stage_end();
    return err;
}

static void only_the_senders_stop_fails_on_either_node(void)
{
    hold_ms = 40000;
    for (uint32_t sender = 0; sender < 2; sender++) {
        CHECK_ERR(send_and_stop(sender, 0), TROUPE_ETIMEOUT);
        CHECK_LT_U64(arrived, ROWS);
    }
}

static void a_pause_below_a_stall_fails_no_stop(void)
{
    hold_ms = 8000;
    CHECK_OK(send_and_stop(1, 0));
    CHECK_EQ_U64(arrived, ROWS);
}

static void the_drops_of_a_chosen_bound_fail_no_stop(void)
{
    hold_ms = 40000;
    CHECK_OK(send_and_stop(1, 100));
    CHECK_LT_U64(arrived, ROWS);
}

static const check_case_t cases[] = {
    CHECK_CASE(only_the_senders_stop_fails_on_either_node),
    CHECK_CASE(a_pause_below_a_stall_fails_no_stop),
    CHECK_CASE(the_drops_of_a_chosen_bound_fail_no_stop),
};

CHECK_MAIN("simulator.stall_drops", cases)
