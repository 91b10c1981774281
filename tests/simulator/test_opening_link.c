/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A message that waits for the first handshake of its link arrives as it would over an open link. */

#include "simulator/stage.h"

enum { SEED, SENDER, RECEIVER, NODES };

#define CUT_MS 1500u
#define ASK_MS 20000u

static struct {
    troupe_ref_t receiver;
    uint32_t messages;
    uint32_t with_header;
    uint32_t time_left_ms; /* The time that the question had left. */
} seen;

static troupe_err_t receiver_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    troupe_text_t value;
    seen.messages++;
    seen.with_header += troupe_message_header(self, "tenant", &value);
    if (troupe_ref_is_ask(message->sender)) {
        seen.time_left_ms = troupe_time_left_ms(self);
    }
    return TROUPE_OK;
}

static troupe_err_t sender_on_reply(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                    const troupe_reply_t *reply TRP_UNUSED, void *context TRP_UNUSED)
{
    return TROUPE_OK;
}

static troupe_err_t sender_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                   const troupe_message_t *message TRP_UNUSED)
{
    const troupe_header_t header = {TROUPE_TEXT("tenant"), TROUPE_TEXT("acme")};
    CHECK_OK(
        troupe_tell_with_headers(self, seen.receiver, (troupe_header_list_t){&header, 1}, TROUPE_TYPE_TEXT, "tea", 3));
    return troupe_ask(self, seen.receiver, TROUPE_TYPE_TEXT, "ready?", 6, ASK_MS, sender_on_reply, NULL);
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    stage_configure(index, options, user);
    options->seeds.len = 1;
}

static void cut(bool is_cut)
{
    REQUIRE_OK(troupe_sim_cut(stage.sim, SENDER, RECEIVER, is_cut));
    REQUIRE_OK(troupe_sim_cut(stage.sim, RECEIVER, SENDER, is_cut));
}

static void a_tell_keeps_its_headers_and_an_ask_its_deadline(void)
{
    static const troupe_behavior_t receiver = {.size = sizeof(receiver), .receive = receiver_receive};
    static const troupe_behavior_t sender = {.size = sizeof(sender), .receive = sender_receive};
    REQUIRE_OK(troupe_sim_create(TROUPE_WITH(sim, .nodes = NODES, .configure = configure), &stage.sim));
    cut(true);
    for (uint32_t i = 0; i < NODES; i++) {
        REQUIRE_OK(troupe_sim_start(stage.sim, i));
        stage_sleep(CUT_MS);
    }
    seen.receiver = stage_spawn(RECEIVER, &receiver, "receiver");
    REQUIRE_OK(troupe_port_open(stage_node(SENDER), &stage.ports[SENDER]));
    CHECK_OK(stage_tell(SENDER, stage_spawn(SENDER, &sender, "sender"), 0));
    stage_sleep(100);
    CHECK_EQ_U64(seen.messages, 0);

    cut(false);
    stage_sleep(5000);
    CHECK_EQ_U64(seen.messages, 2);
    CHECK_EQ_U64(seen.with_header, 1);
    CHECK_LT_U64(0, seen.time_left_ms);
    CHECK_LE_U64(seen.time_left_ms, ASK_MS);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_tell_keeps_its_headers_and_an_ask_its_deadline),
};

CHECK_MAIN("simulator.opening_link", cases)
