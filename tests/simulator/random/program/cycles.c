/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Threads whose messages come back to them: the clients of a server, and a feeder of its own topic. */

#include <stdio.h>
#include <string.h>

#include "simulator/random/program/deliveries.h"

#define CYCLE_SENDS 8000u /* The sends of a slow client or a feeder's source: more than a node may hold. */
#define CYCLE_QUIET_MS 20000u

/* A wait may fail because a node has quit or a fault has happened. Nothing else may end it. */
static bool cycle_check(const step_t *step, const char *invariant, troupe_err_t err, uint64_t since_ms)
{
    const uint64_t waited_ms = record_now() - since_ms;
    EXPECT_UNLESS(excuse_either(program.hindrance, excuse_if(program.quitting != 0, EXCUSE_ENDED)), invariant,
                  err == TROUPE_OK && waited_ms <= PROGRAM_GAP_MS, "step %u waits %u ms for its next message: %s",
                  step->index, (unsigned)waited_ms, troupe_err_name(err));
    return err == TROUPE_OK;
}

/* Takes the next message, and yields its number. */
static troupe_err_t cycle_receive(troupe_inbox_t *inbox, uint32_t *ret_number)
{
    troupe_letter_t *letter = NULL;
    troupe_err_t err = troupe_inbox_receive(inbox, CYCLE_QUIET_MS, &letter);
    if (err == TROUPE_OK) {
        memcpy(ret_number, troupe_letter_message(letter)->body, sizeof(*ret_number));
        record.outcome->messages++;
    }
    troupe_letter_free(&letter);
    return err;
}

/* ---- clients --------------------------------------------------------------------------------- */

static troupe_ref_t servers[PROGRAM_NODES];

static troupe_err_t server_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    body_t *answer = state;
    memcpy(&answer->number, message->body, sizeof(answer->number));
    (void)!troupe_reply(self, TROUPE_TYPE_BYTES, answer, sizeof(*answer)); /* The client notices a loss. */
    return TROUPE_OK;
}

void server_start(uint32_t host)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .state_size = sizeof(body_t), .receive = server_receive};
    MUST(troupe_node_spawn(troupe_sim_node(record.sim, host), &behavior, NULL, &servers[host]));
}

/* A quick client has one question in flight. A slow one asks ten times as fast as it reads. */
void client_run(step_t *step, troupe_node_t *node)
{
    const bool is_slow = step->choices[STEP_SPEED] == SPEED_SLOW;
    const troupe_ref_t server = servers[step->choices[STEP_TOPIC]];
    const uint32_t len = is_slow ? CYCLE_SENDS : 400;
    troupe_inbox_t *inbox = NULL;
    uint32_t asked = 0;
    uint64_t missed = 0;
    bool goes_on = STEP_TRY(step, troupe_inbox_open(node, NULL, &inbox));
    for (uint32_t read = 0; read < len && goes_on; read++) {
        const uint64_t since_ms = record_now();
        for (uint32_t i = 0; i < (is_slow ? 10 : 1) && asked < len; i++) {
            const uint32_t timeout_ms = asked == read ? CYCLE_QUIET_MS : 0;
            asked +=
                troupe_inbox_tell(inbox, server, TROUPE_TYPE_BYTES, &asked, sizeof(asked), timeout_ms) == TROUPE_OK;
        }
        uint32_t number = read;
        goes_on = cycle_check(step, "fair-client", cycle_receive(inbox, &number), since_ms);
        if (number > read && program.quitting == 0 && missed + (number - read) <= deliveries_link_drops()) {
            missed += number - read;
            read = number;
        }
        EXPECT_UNLESS(excuse_if(program.quitting != 0, EXCUSE_ENDED), "order", number == read,
                      "client %u gets answer %u in place of %u", step->index, number, read);
        troupe_sim_sleep(record.sim, PROGRAM_SLOW_MS);
    }
    troupe_inbox_close(&inbox);
}

/* ---- a feeder -------------------------------------------------------------------------------- */

#define FEEDER_TOPIC "feed"

static void feeder_source(troupe_node_t *node, void *user)
{
    static const body_t first = {.number = 1};
    troupe_port_t *port = NULL;
    troupe_err_t err = troupe_port_open(node, &port);
    (void)user;
    for (uint32_t i = 0; i < CYCLE_SENDS && err == TROUPE_OK; i++) { /* The feeder notices a failure. */
        err = troupe_port_publish(port, FEEDER_TOPIC, TROUPE_TYPE_BYTES, &first, sizeof(first), PROGRAM_PATIENCE_MS);
        if (i % 50 == 49) { /* As fast as the fastest sender. */
            troupe_sim_sleep(record.sim, 10);
        }
    }
    troupe_port_close(&port);
}

/* It publishes a follow-up for each message of its source, to the topic that it reads. A plan has one feeder. */
void feeder_run(step_t *step, troupe_node_t *node)
{
    static const body_t second = {.number = 2};
    const troupe_subscribe_options_t options = {.size = sizeof(options), .cluster = true};
    troupe_inbox_t *inbox = NULL;
    troupe_port_t *port = NULL;
    bool goes_on = STEP_TRY(step, troupe_inbox_open(node, NULL, &inbox)) &&
                   STEP_TRY(step, troupe_port_open(node, &port)) &&
                   STEP_TRY(step, troupe_inbox_subscribe(inbox, FEEDER_TOPIC, &options)) &&
                   troupe_sim_thread(record.sim, step->choices[STEP_TOPIC], feeder_source, NULL) == TROUPE_OK;
    for (uint32_t read = 0; read < 2 * CYCLE_SENDS && goes_on; read++) {
        const uint64_t since_ms = record_now();
        uint32_t number = 0;
        troupe_err_t err = cycle_receive(inbox, &number);
        troupe_sim_sleep(record.sim, read % 2);
        if (number == 1) {
            err = troupe_port_publish(port, FEEDER_TOPIC, TROUPE_TYPE_BYTES, &second, sizeof(second), CYCLE_QUIET_MS);
        }
        goes_on = cycle_check(step, "gap", err, since_ms);
    }
    troupe_port_close(&port);
    troupe_inbox_close(&inbox);
}
