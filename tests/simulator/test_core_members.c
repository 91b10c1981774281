/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Entities in a cluster whose oldest members, a majority, have no entity module. tests/install has real core nodes. */

#include "net/link/state.h"
#include "node/node_private.h"
#include "simulator/counter.h"

#define CORES 3u
#define OWNER 3u
#define OTHER 4u

static uint64_t epoch_max;
static uint64_t stale_ticks; /* The ticks of an entity whose successor has started. */

static troupe_err_t ticker_init(troupe_actor_t *self, void *state, const void *args)
{
    CHECK_OK(troupe_timer_every(self, 1, 50, TROUPE_TYPE_TEXT, "get", 3));
    return counter_init(self, state, args);
}

static troupe_err_t ticker_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const uint64_t epoch = troupe_entity_epoch(self);
    stale_ticks += epoch < epoch_max;
    epoch_max = epoch > epoch_max ? epoch : epoch_max;
    return counter_receive(self, state, message);
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    scene_configure(index, options, user);
    options->store_url = index < CORES ? NULL : options->store_url;
}

static troupe_err_t on_create(uint32_t index, troupe_node_t *node, void *user)
{
    (void)user;
    if (index < CORES) {
        trp_node_of(node)->link->services[TRP_SERVICE_ENTITY].fn = NULL;
    }
    return TROUPE_OK;
}

static troupe_err_t on_start(uint32_t index, troupe_node_t *node, void *user)
{
    return index < CORES ? TROUPE_OK : scene_on_start(index, node, user);
}

static void prepare(bool is_durable)
{
    scene_prepare(CORES + 2, is_durable);
    scene.options.configure = configure;
    scene.options.on_create = on_create;
    scene.options.on_start = on_start;
}

static void entities_move_while_a_core_member_is_silent(void)
{
    for (uint32_t is_durable = 0; is_durable < 2; is_durable++) {
        prepare(is_durable);
        scene_begin();
        const char *key = scene_key_on(OWNER);
        answer_t answer = scene_do(OTHER, key, "add?");
        REQUIRE_OK(troupe_sim_crash(scene.sim, 1));
        REQUIRE_OK(troupe_sim_stop(scene.sim, OWNER));
        troupe_sim_sleep(scene.sim, 200);
        CHECK_OK(scene_ask(OTHER, key, "add?", 1000, &answer));
        CHECK_EQ_U64(answer.count, 2);
        CHECK_EQ_U64(answer.node, troupe_node_uid(troupe_sim_node(scene.sim, OTHER)));
        scene_end();
    }
}

static void check_one_singleton(bool pauses)
{
    troupe_behavior_t ticker = counter_behavior;
    ticker.init = ticker_init;
    ticker.receive = ticker_receive;
    epoch_max = 0;
    stale_ticks = 0;
    prepare(false);
    scene.kind.behavior = &ticker;
    scene.kind.is_singleton = true;
    scene_begin();
    troupe_sim_sleep(scene.sim, 6000);
    const uint64_t epoch = epoch_max;
    const uint32_t owner = scene_info(OWNER).entities > 0 ? OWNER : OTHER;
    CHECK_GT_U64(epoch, 0);
    REQUIRE_OK(troupe_sim_partition(scene.sim, &owner, 1));
    (void)!troupe_sim_pause(scene.sim, owner, pauses);
    troupe_sim_sleep(scene.sim, 20000);
    (void)!troupe_sim_pause(scene.sim, owner, false);
    troupe_sim_sleep(scene.sim, 3000);
    CHECK_GT_U64(epoch_max, epoch);
    CHECK_EQ_U64(stale_ticks, 0);
    scene_end();
}

static void core_members_give_no_lease_to_an_owner_that_is_cut_off(void)
{
    check_one_singleton(false);
}

static void core_members_give_no_lease_to_an_owner_that_was_paused(void)
{
    check_one_singleton(true);
}

static const check_case_t cases[] = {
    CHECK_CASE(entities_move_while_a_core_member_is_silent),
    CHECK_CASE(core_members_give_no_lease_to_an_owner_that_is_cut_off),
    CHECK_CASE(core_members_give_no_lease_to_an_owner_that_was_paused),
};

CHECK_MAIN("simulator.core_members", cases)
