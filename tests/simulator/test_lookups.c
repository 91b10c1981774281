/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Every lookup of another node's actor gets its own answer, however many are pending. */

#include "base/bytes.h"
#include "base/hash.h"
#include "net/link/link.h"
#include "node/lookup.h"
#include "node/node_private.h"
#include "simulator/stage.h"

constexpr uint32_t LOOKUPS = 5000;

static struct {
    troupe_ref_t stock;
    uint32_t timeout_ms;
    uint32_t found;
    uint32_t missing;
    uint32_t timed_out;
} scene;

static troupe_err_t ignore(troupe_actor_t *, void *, const troupe_message_t *)
{
    return TROUPE_OK;
}

/* The context is the actor that the lookup must find, or NULL. */
static troupe_err_t on_reply(troupe_actor_t *, void *, const troupe_reply_t *reply, void *context)
{
    if (reply->error == TROUPE_ETIMEOUT) {
        scene.timed_out++;
    } else if (context == nullptr) {
        scene.missing += reply->error == TROUPE_ENOENT;
    } else {
        scene.found += reply->error == TROUPE_OK && memcmp(reply->message.body, context, sizeof(troupe_ref_t)) == 0;
    }
    return TROUPE_OK;
}

static troupe_err_t look_up_all(troupe_actor_t *self, void *, const void *)
{
    for (uint32_t i = 0; i < LOOKUPS; i++) {
        const bool exists = i % 2 == 0;
        char address[128];
        (void)snprintf(address, sizeof(address), "troupe://%s/user/%s", troupe_node_address(stage_node(1)),
                       exists ? "stock" : "nobody");
        TROUPE_TRY(troupe_lookup_at(self, address, scene.timeout_ms, on_reply, exists ? &scene.stock : nullptr));
    }
    return TROUPE_OK;
}

static void look_up(uint32_t timeout_ms)
{
    static const troupe_behavior_t asker = {.init = look_up_all, .receive = ignore};
    scene.timeout_ms = timeout_ms;
    (void)stage_spawn(0, &asker, nullptr);
}

static void begin(void)
{
    static const troupe_behavior_t stock = {.receive = ignore};
    memset(&scene, 0, sizeof(scene));
    stage_begin(2, 1024 * MIB);
    scene.stock = stage_spawn(1, &stock, "stock");
    stage_sleep(1000);
    REQUIRE_OK(troupe_sim_delay(stage.sim, 1, 0, 200));
}

static void thousands_of_pending_lookups_get_their_answers(void)
{
    begin();
    look_up(10000);
    stage_sleep(2000);
    CHECK_EQ_U64(scene.found, LOOKUPS / 2);
    CHECK_EQ_U64(scene.missing, LOOKUPS / 2);
    stage_end();
}

static void a_late_answer_ends_no_later_lookup(void)
{
    begin();
    look_up(50);
    stage_sleep(150);
    CHECK_EQ_U64(scene.timed_out, LOOKUPS);

    look_up(10000);
    stage_sleep(100);
    CHECK_EQ_U64(scene.found + scene.missing, 0);
    stage_sleep(2000);
    CHECK_EQ_U64(scene.found + scene.missing, LOOKUPS);
    stage_end();
}

static void a_reply_with_a_token_that_was_never_sent_does_no_harm(void)
{
    begin();
    for (uint64_t i = 0; i < 4000; i++) {
        uint8_t reply[25] = {TRP_LOOKUP_REPLY};
        trp_store_le64(reply + 1, i < 2 ? 0 - i : trp_hash_u64(i));
        trp_store_le64(reply + 9, i % 2);
        REQUIRE_OK(trp_link_control_send(trp_node_of(stage_node(1))->link, troupe_node_uid(stage_node(0)),
                                         TRP_SERVICE_LOOKUP, reply, sizeof(reply)));
    }

    look_up(10000);
    stage_sleep(2000);
    CHECK_EQ_U64(scene.found + scene.missing, LOOKUPS);
    stage_end();
}

static troupe_err_t count_stray(troupe_actor_t *, void *, const troupe_message_t *)
{
    scene.found++;
    return TROUPE_OK;
}

static void a_reply_whose_token_names_an_actor_does_not_reach_it(void)
{
    static const troupe_behavior_t bystander = {.receive = count_stray};
    begin();
    uint8_t reply[25] = {TRP_LOOKUP_REPLY};
    trp_store_le64(reply + 1, stage_spawn(0, &bystander, nullptr).id);
    REQUIRE_OK(trp_link_control_send(trp_node_of(stage_node(1))->link, troupe_node_uid(stage_node(0)),
                                     TRP_SERVICE_LOOKUP, reply, sizeof(reply)));

    stage_sleep(2000);
    CHECK_EQ_U64(scene.found, 0);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_reply_with_a_token_that_was_never_sent_does_no_harm),
    CHECK_CASE(thousands_of_pending_lookups_get_their_answers),
    CHECK_CASE(a_late_answer_ends_no_later_lookup),
    CHECK_CASE(a_reply_whose_token_names_an_actor_does_not_reach_it),
};

CHECK_MAIN("simulator.lookups", cases)
