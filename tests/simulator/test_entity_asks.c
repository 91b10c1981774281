/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The asks of entities and to entities: their deadlines, and the askers that an entity keeps when it moves. */

#include <troupe/inbox.h>

#include "simulator/counter.h"

#define ASKS 30u
#define ASK_MS 500u
#define WORK_MS 100u
#define KEYS 12u

static struct asks_seen {
    troupe_ref_t plain; /* The receiver of "flood", or none for the entity "slow". */
    size_t size;        /* The size of its questions. */
    uint32_t served;
    uint32_t timeouts;
    uint32_t answered;
    uint32_t stopped;
    bool answers_in_stop;
} seen;

typedef struct keeper {
    uint64_t count;
    troupe_ref_t asker;
} keeper_t;

static troupe_err_t on_reply(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED, const troupe_reply_t *reply,
                             void *context TRP_UNUSED)
{
    seen.answered += reply->error == TROUPE_OK;
    seen.timeouts += reply->error == TROUPE_ETIMEOUT;
    seen.stopped += reply->error == TROUPE_ESTOPPED;
    return TROUPE_OK;
}

static troupe_entity_t entity_of(const troupe_actor_t *self, const char *key)
{
    troupe_kind_t *kind = NULL;
    REQUIRE_OK(troupe_kind_open(troupe_actor_node(self), KIND, &kind));
    return troupe_entity(kind, key);
}

static void flood(troupe_actor_t *self)
{
    static const char question[100000] = "work";
    for (uint32_t i = 0; i < ASKS; i++) {
        CHECK_OK(troupe_ref_is_none(seen.plain)
                     ? troupe_entity_ask(self, entity_of(self, "slow"), TROUPE_TYPE_BLOB, question, seen.size, ASK_MS,
                                         on_reply, NULL)
                     : troupe_ask(self, seen.plain, TROUPE_TYPE_BLOB, question, seen.size, ASK_MS, on_reply, NULL));
    }
}

static troupe_err_t work_end(troupe_actor_t *self, void *state, const troupe_reply_t *reply TRP_UNUSED,
                             void *context TRP_UNUSED)
{
    troupe_release(self);
    return troupe_tell(self, ((keeper_t *)state)->asker, TROUPE_TYPE_TEXT, "done", 4);
}

static troupe_err_t keeper_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    keeper_t *keeper = state;
    if (is_command(message, "flood")) {
        flood(self);
    } else if (is_command(message, "work")) {
        CHECK_LE_U64(troupe_time_left_ms(self), ASK_MS);
        seen.served++;
        keeper->asker = message->sender;
        CHECK_OK(troupe_hold(self, 0));
        return troupe_sleep(self, WORK_MS, work_end, NULL);
    } else if (is_command(message, "wait")) {
        for (char key[] = "a"; key[0] < 'a' + (int)KEYS; key[0]++) {
            CHECK_OK(
                troupe_entity_ask(self, entity_of(self, key), TROUPE_TYPE_TEXT, "keep", 4, 600000, on_reply, NULL));
        }
    } else if (is_command(message, "keep")) {
        keeper->asker = message->sender;
    } else if (is_command(message, "free")) {
        CHECK_OK(troupe_tell(self, keeper->asker, TROUPE_TYPE_TEXT, "done", 4));
    } else {
        return counter_receive(self, state, message);
    }
    return TROUPE_OK;
}

static void keeper_stop(troupe_actor_t *self, void *state, troupe_err_t reason TRP_UNUSED)
{
    const keeper_t *keeper = state;
    if (seen.answers_in_stop && !troupe_ref_is_none(keeper->asker)) {
        CHECK_OK(troupe_tell(self, keeper->asker, TROUPE_TYPE_TEXT, "done", 4));
    }
}

static const troupe_behavior_t keeper_behavior = {
    .size = sizeof(keeper_behavior), .state_size = sizeof(keeper_t), .receive = keeper_receive, .stop = keeper_stop};

static void prepare(uint32_t nodes, bool is_durable)
{
    seen = (struct asks_seen){.size = 4};
    scene_prepare(nodes, is_durable);
    scene.kind.behavior = &keeper_behavior;
    if (!is_durable) {
        scene.kind.restore = NULL;
    }
}

static troupe_ref_t spawn_actor(uint32_t node)
{
    troupe_ref_t ref;
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(scene.sim, node), &keeper_behavior, NULL, &ref));
    return ref;
}

static void tell_actor(uint32_t node, troupe_ref_t to, const char *command)
{
    REQUIRE_OK(troupe_inbox_tell(scene.inboxes[node], to, TROUPE_TYPE_TEXT, command, strlen(command), PATIENCE_MS));
}

/* ---- deadlines ------------------------------------------------------------------------------- */

static void check_flood(void)
{
    troupe_sim_sleep(scene.sim, 2 * ASKS * WORK_MS);
    CHECK_EQ_U64(seen.answered + seen.timeouts, ASKS);
    CHECK_GT_U64(seen.answered, 0);
    CHECK_LE_U64(seen.served, ASK_MS / WORK_MS + 1);
    seen = (struct asks_seen){.plain = seen.plain, .size = seen.size};
}

/* The askers are on each dispatcher of each node, so the questions take every route. */
static void an_entity_skips_the_asks_that_have_expired(void)
{
    for (uint32_t way = 0; way < 4; way++) {
        prepare(2, way % 2 == 0);
        seen.size = way < 2 ? 4 : 100000;
        scene_begin();
        for (uint32_t i = 0; i < 4; i++) {
            troupe_ref_t asker;
            REQUIRE_OK(troupe_node_spawn(troupe_sim_node(scene.sim, i / 2), &keeper_behavior,
                                         TROUPE_WITH(spawn, .place = TROUPE_PLACE(i % 2)), &asker));
            for (uint32_t round = 0; round < 2; round++) { /* The second has a ticket. */
                tell_actor(i / 2, asker, "flood");
                check_flood();
            }
        }
        scene_check_balance(0);
        scene_end();
    }
}

static void the_asks_of_a_durable_entity_expire_too(void)
{
    for (uint32_t way = 0; way < 6; way++) {
        prepare(2, true);
        seen.size = way < 3 ? 4 : 100000;
        scene_begin();
        seen.plain = way % 3 < 2 ? spawn_actor(way % 3) : troupe_ref_none();
        scene_tell(0, "a", "flood");
        check_flood();
        scene_end();
    }
}

static void an_ask_that_expires_while_it_waits_for_an_owner_starts_no_entity(void)
{
    prepare(1, true);
    scene_begin();
    REQUIRE_OK(troupe_sim_store_outage(scene.sim, 0, true));
    troupe_sim_sleep(scene.sim, 8000);
    tell_actor(0, spawn_actor(0), "flood");
    troupe_sim_sleep(scene.sim, 2000);
    REQUIRE_OK(troupe_sim_store_outage(scene.sim, 0, false));
    troupe_sim_sleep(scene.sim, 15000);
    CHECK_EQ_U64(seen.timeouts, ASKS);
    CHECK_EQ_U64(scene_info(0).started, 0);
    scene_check_balance(0);
    scene_end();
}

/* ---- kept askers ----------------------------------------------------------------------------- */

/* Node 0 runs all entities and their asker, until two more servers join. Returns the number of entities that stay. */
static uint64_t keep_askers_and_move(bool frees_first)
{
    REQUIRE_OK(troupe_sim_create(&scene.options, &scene.sim));
    scene_start_first_alone();
    troupe_sim_sleep(scene.sim, 3000);
    tell_actor(0, spawn_actor(0), "wait");
    troupe_sim_sleep(scene.sim, 1000);
    for (char key[] = "a"; frees_first && key[0] < 'a' + (int)KEYS; key[0]++) {
        scene_tell(0, key, "free");
    }
    REQUIRE_OK(troupe_sim_start_all(scene.sim));
    troupe_sim_sleep(scene.sim, 10000);
    CHECK_LT_U64(scene_info(0).entities, KEYS);
    return scene_info(0).entities;
}

static void a_move_fails_the_askers_that_an_entity_keeps(void)
{
    for (uint32_t is_durable = 0; is_durable < 2; is_durable++) {
        prepare(3, is_durable);
        const uint64_t staying = keep_askers_and_move(false);
        CHECK_EQ_U64(seen.stopped, KEYS - staying);
        CHECK_EQ_U64(seen.answered + seen.timeouts, 0);
        scene_end();
    }
}

static uint64_t count_late_failures(void)
{
    troupe_stats_t stats = {.size = sizeof(stats)};
    REQUIRE_OK(troupe_node_stats(troupe_sim_node(scene.sim, 0), 1000, &stats));
    return stats.system.dropped[TROUPE_DROP_LATE_REPLY];
}

/* A durable entity's answer from `stop` leaves after the entity has ended, so a failure would overtake it. */
static void a_move_fails_no_asker_that_was_answered(void)
{
    for (uint32_t way = 0; way < 4; way++) {
        prepare(3, way % 2 == 0);
        seen.answers_in_stop = way < 2;
        const uint64_t staying = keep_askers_and_move(!seen.answers_in_stop);
        CHECK_EQ_U64(seen.answered, seen.answers_in_stop ? KEYS - staying : KEYS);
        CHECK_EQ_U64(seen.stopped + count_late_failures(), 0);
        seen.answers_in_stop = false;
        scene_end();
    }
}

static void an_entity_forgets_its_expired_askers_but_not_the_others(void)
{
    prepare(2, false);
    scene_begin();
    const char *key = scene_key_on(1);
    const troupe_entity_t entity = troupe_entity(scene.kinds[0], key);
    troupe_letter_t *letter = NULL;
    troupe_err_t err = TROUPE_OK;
    uint64_t tag = 0;
    REQUIRE_OK(troupe_inbox_entity_ask_begin(scene.inboxes[0], entity, TROUPE_WITH(ask, .timeout_ms = 600000),
                                             TROUPE_TYPE_TEXT, "keep", 4));
    for (uint32_t i = 0; i < 100; i++) {
        CHECK_ERR(scene_ask(0, key, "keep", 50, NULL), TROUPE_ETIMEOUT);
    }
    scene_stop(1);
    REQUIRE_OK(troupe_inbox_receive(scene.inboxes[0], 1000, &letter));
    CHECK(troupe_letter_answer(letter, &tag, &err));
    CHECK_ERR(err, TROUPE_ESTOPPED);
    CHECK_EQ_U64(count_late_failures(), 0);
    troupe_letter_free(&letter);
    scene_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(an_entity_skips_the_asks_that_have_expired),
    CHECK_CASE(the_asks_of_a_durable_entity_expire_too),
    CHECK_CASE(an_ask_that_expires_while_it_waits_for_an_owner_starts_no_entity),
    CHECK_CASE(a_move_fails_the_askers_that_an_entity_keeps),
    CHECK_CASE(a_move_fails_no_asker_that_was_answered),
    CHECK_CASE(an_entity_forgets_its_expired_askers_but_not_the_others),
};

CHECK_MAIN("simulator.entity_asks", cases)
