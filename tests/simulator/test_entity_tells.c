/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An accepted tell reaches its entity, through an outage and through a stop. Otherwise the stop fails. */

#include "node/node_private.h"
#include "simulator/counter.h"

#define KEYS 20u
#define STOP_MS 10000u

static struct tells_seen {
    troupe_err_t last_tell; /* The result of the last tell from a `stop` callback. */
    bool tells_in_stop;     /* For entities. */
} seen;

static const char *key_of(uint32_t number)
{
    static char key[16];
    (void)snprintf(key, sizeof(key), "k%u", number);
    return key;
}

static void tell_each_key(uint32_t node, const char *command)
{
    for (uint32_t i = 0; i < KEYS; i++) {
        scene_tell(node, key_of(i), command);
    }
}

static uint64_t sum_of_keys(uint32_t node)
{
    uint64_t sum = 0;
    for (uint32_t i = 0; i < KEYS; i++) {
        sum += scene_do(node, key_of(i), "get?").count;
    }
    return sum;
}

static troupe_err_t stop_node(uint32_t index, uint32_t timeout_ms)
{
    troupe_node_t *node = troupe_sim_node(scene.sim, index);
    const troupe_err_t err = troupe_node_stop(node, timeout_ms);
    CHECK(atomic_load(&trp_node_of(node)->has_lost_mail) == (err != TROUPE_OK)); /* The exit code. */
    return err;
}

static void restart(uint32_t index)
{
    (void)!troupe_sim_stop(scene.sim, index);
    troupe_sim_sleep(scene.sim, 2000);
    REQUIRE_OK(troupe_sim_start(scene.sim, index));
}

static troupe_err_t tell_key(troupe_actor_t *self, const char *key, const char *command)
{
    troupe_kind_t *kind = NULL;
    REQUIRE_OK(troupe_kind_open(troupe_actor_node(self), KIND, &kind));
    return troupe_entity_tell(self, troupe_entity(kind, key), TROUPE_TYPE_TEXT, command, strlen(command));
}

/* "pass N" counts, and goes on to key N. "beat" begins to count and to tell at each tick. */
static troupe_err_t passer_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    if (is_command(message, "pass")) {
        const uint32_t next = ((const uint8_t *)message->body)[4] - (uint32_t)'a' + 1;
        const char command[] = {'p', 'a', 's', 's', (char)('a' + next), '\0'};
        CHECK_OK(counter_add(self, state));
        return next < KEYS ? tell_key(self, key_of(next), command) : TROUPE_OK;
    }
    if (is_command(message, "beat")) {
        CHECK_OK(counter_add(self, state));
        CHECK_OK(troupe_timer_once(self, 1, 3, TROUPE_TYPE_TEXT, "beat", 4));
        return tell_key(self, "sum", "add");
    }
    return counter_receive(self, state, message);
}

static void passer_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    if (seen.tells_in_stop) {
        seen.last_tell = tell_key(self, "sum", "add");
    }
    counter_stop(self, state, reason);
}

static void prepare(uint32_t nodes)
{
    static const troupe_behavior_t passer = {.size = sizeof(passer),
                                             .state_size = sizeof(uint64_t),
                                             .init = counter_init,
                                             .receive = passer_receive,
                                             .stop = passer_stop};
    seen = (struct tells_seen){0};
    scene_prepare(nodes, true);
    scene.kind.behavior = &passer;
}

/* ---- outages --------------------------------------------------------------------------------- */

static void tells_wait_through_a_long_outage_of_the_database(void)
{
    for (uint32_t nodes = 1; nodes <= 3; nodes += 2) {
        prepare(nodes);
        scene_begin();
        REQUIRE_OK(troupe_sim_store_outage(scene.sim, TROUPE_SIM_ALL, true));
        for (uint32_t i = 0; i < 25; i++) {
            tell_each_key(0, "add");
            troupe_sim_sleep(scene.sim, 4000);
        }
        CHECK_ERR(scene_ask(0, "k0", "add?", 60000, NULL), TROUPE_ENOACTOR);
        REQUIRE_OK(troupe_sim_store_outage(scene.sim, TROUPE_SIM_ALL, false));
        troupe_sim_sleep(scene.sim, 10000);
        CHECK_EQ_U64(sum_of_keys(0), 25 * KEYS);
        scene_check_balance(0);
        scene_end();
    }
}

static void tells_that_fill_the_space_in_an_outage_stay(void)
{
    static const char large[1024 * 1024];
    prepare(1);
    scene_begin();
    REQUIRE_OK(troupe_sim_store_outage(scene.sim, TROUPE_SIM_ALL, true));
    troupe_sim_sleep(scene.sim, 20000);
    tell_each_key(0, "add");
    troupe_kind_t *kind = NULL;
    REQUIRE_OK(troupe_kind_open(troupe_sim_node(scene.sim, 0), KIND, &kind));
    troupe_err_t err = TROUPE_OK;
    for (uint32_t i = 0; i < 100 && err == TROUPE_OK; i++) {
        err = troupe_inbox_entity_tell(scene.inboxes[0], troupe_entity(kind, "large"), TROUPE_TYPE_BLOB, large,
                                       sizeof(large), 1000);
    }
    CHECK(err != TROUPE_OK);
    troupe_sim_sleep(scene.sim, 100000);
    REQUIRE_OK(troupe_sim_store_outage(scene.sim, TROUPE_SIM_ALL, false));
    troupe_sim_sleep(scene.sim, 10000);
    CHECK_EQ_U64(sum_of_keys(0), KEYS);
    scene_end();
}

static void tells_to_a_mistyped_kind_give_way_when_the_space_is_used_up(void)
{
    static const char large[1024 * 1024];
    troupe_kind_t *mistyped = NULL;
    prepare(1);
    scene_begin();
    REQUIRE_OK(troupe_kind_open(troupe_sim_node(scene.sim, 0), "countre", &mistyped));
    for (uint32_t i = 0; i < 100; i++) {
        CHECK_OK(troupe_inbox_entity_tell(scene.inboxes[0], troupe_entity(mistyped, key_of(i)), TROUPE_TYPE_BLOB, large,
                                          sizeof(large), PATIENCE_MS));
        troupe_sim_sleep(scene.sim, 2000);
    }
    tell_each_key(0, "add");
    CHECK_EQ_U64(sum_of_keys(0), KEYS);
    scene_check_balance(0);
    scene_end();
}

/* ---- stops ----------------------------------------------------------------------------------- */

/* The node is not even up when its stop begins. */
static void an_early_stop_waits_for_the_nodes_own_kinds(void)
{
    for (uint32_t is_slow = 0; is_slow < 2; is_slow++) {
        prepare(1);
        REQUIRE_OK(troupe_sim_create(&scene.options, &scene.sim));
        REQUIRE_OK(troupe_sim_store_delay(scene.sim, 0, is_slow ? 200 : 0));
        REQUIRE_OK(troupe_sim_start(scene.sim, 0));
        tell_each_key(0, "add");
        CHECK_OK(stop_node(0, is_slow ? TROUPE_STOP_DEFAULT : STOP_MS));
        restart(0);
        CHECK_EQ_U64(sum_of_keys(0), KEYS);
        scene_end();
    }
}

static void the_last_server_lets_its_entities_finish_their_tells_to_each_other(void)
{
    prepare(1);
    scene_begin();
    REQUIRE_OK(troupe_sim_store_delay(scene.sim, 0, 20));
    scene_tell(0, key_of(0), "passa");
    CHECK_OK(stop_node(0, STOP_MS));
    restart(0);
    CHECK_EQ_U64(sum_of_keys(0), KEYS);
    scene_end();
}

static void entities_that_tell_at_each_tick_do_not_fail_the_stop(void)
{
    prepare(1);
    scene_begin();
    tell_each_key(0, "beat");
    troupe_sim_sleep(scene.sim, 100);
    CHECK_OK(stop_node(0, STOP_MS));
    restart(0);
    CHECK_EQ_U64(scene_do(0, "sum", "get?").count, sum_of_keys(0));
    scene_end();
}

static void a_stop_fails_if_it_drops_a_tell_to_a_kind_that_nobody_offers(void)
{
    for (uint32_t timeout_ms = 0; timeout_ms <= STOP_MS; timeout_ms += STOP_MS) {
        troupe_kind_t *other = NULL;
        prepare(1);
        scene_begin();
        REQUIRE_OK(troupe_kind_open(troupe_sim_node(scene.sim, 0), "other", &other));
        REQUIRE_OK(troupe_inbox_entity_tell(scene.inboxes[0], troupe_entity(other, "a"), TROUPE_TYPE_TEXT, "add", 3,
                                            PATIENCE_MS));
        troupe_sim_sleep(scene.sim, 100);
        CHECK_ERR(stop_node(0, timeout_ms), TROUPE_ETIMEOUT);
        scene_end();
    }
}

/* The tell waits in the mailbox of a loading entity, for its commit, or for an owner. */
static void a_stop_fails_wherever_an_outage_has_left_a_tell(void)
{
    for (uint32_t place = 0; place < 3; place++) {
        prepare(1);
        scene_begin();
        (void)scene_do(0, "running", "get?");
        REQUIRE_OK(troupe_sim_store_outage(scene.sim, 0, true));
        troupe_sim_sleep(scene.sim, place == 2 ? 10000 : 0);
        scene_tell(0, place == 1 ? "running" : "new", "add");
        CHECK_ERR(stop_node(0, STOP_MS), TROUPE_ETIMEOUT);
        scene_end();
    }
}

static void gatherer_stop(troupe_actor_t *self, void *state TRP_UNUSED, troupe_err_t reason TRP_UNUSED)
{
    for (uint32_t i = 0; i < KEYS; i++) {
        seen.last_tell = tell_key(self, key_of(i), "add");
    }
}

static void spawn_gatherer(uint32_t node)
{
    static const troupe_behavior_t gatherer = {
        .size = sizeof(gatherer), .receive = counter_receive, .stop = gatherer_stop};
    troupe_ref_t ref;
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(scene.sim, node), &gatherer, NULL, &ref));
}

static void a_tell_from_a_stop_callback_reaches_another_server(void)
{
    prepare(3);
    scene_begin();
    CHECK_EQ_U64(sum_of_keys(2), 0);
    spawn_gatherer(2);
    REQUIRE_OK(troupe_sim_delay(scene.sim, TROUPE_SIM_ALL, TROUPE_SIM_ALL, 40));
    CHECK_OK(stop_node(2, STOP_MS));
    CHECK_OK(seen.last_tell);
    CHECK_EQ_U64(sum_of_keys(0), KEYS);
    scene_end();
}

static void on_the_last_server_a_tell_from_a_stop_callback_returns_an_error(void)
{
    for (uint32_t is_entity = 0; is_entity < 2; is_entity++) {
        prepare(1);
        scene_begin();
        (void)scene_do(0, "a", "get?");
        seen.tells_in_stop = is_entity;
        if (!is_entity) {
            spawn_gatherer(0);
        }
        CHECK_OK(stop_node(0, STOP_MS));
        CHECK_ERR(seen.last_tell, TROUPE_ESTOPPED);
        scene_end();
    }
}

static void the_last_servers_stop_takes_no_saved_state_for_a_lost_tell(void)
{
    scene_prepare(1, false);
    scene_begin();
    (void)scene_do(0, "a", "add?");
    CHECK_OK(stop_node(0, STOP_MS));
    scene_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(tells_wait_through_a_long_outage_of_the_database),
    CHECK_CASE(tells_that_fill_the_space_in_an_outage_stay),
    CHECK_CASE(tells_to_a_mistyped_kind_give_way_when_the_space_is_used_up),
    CHECK_CASE(an_early_stop_waits_for_the_nodes_own_kinds),
    CHECK_CASE(the_last_server_lets_its_entities_finish_their_tells_to_each_other),
    CHECK_CASE(the_last_servers_stop_takes_no_saved_state_for_a_lost_tell),
    CHECK_CASE(entities_that_tell_at_each_tick_do_not_fail_the_stop),
    CHECK_CASE(a_stop_fails_if_it_drops_a_tell_to_a_kind_that_nobody_offers),
    CHECK_CASE(a_stop_fails_wherever_an_outage_has_left_a_tell),
    CHECK_CASE(a_tell_from_a_stop_callback_reaches_another_server),
    CHECK_CASE(on_the_last_server_a_tell_from_a_stop_callback_returns_an_error),
};

CHECK_MAIN("simulator.entity_tells", cases)
