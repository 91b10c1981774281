/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node starts on a copy of the database, while no member can vouch for it. */

#include <troupe/testkit.h>

#include "simulator/counter.h"

static troupe_store_info_t store_info(uint32_t node)
{
    troupe_store_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_store_info(troupe_sim_node(scene.sim, node), &info));
    return info;
}

static void start(uint32_t node)
{
    REQUIRE_OK(troupe_sim_start(scene.sim, node));
    troupe_sim_sleep(scene.sim, 3000);
}

static bool is_alone; /* The next node starts without seeds. */

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    scene_configure(index, options, user);
    options->seeds.len = is_alone ? 0 : 2;
}

/* Nodes 0 and 1 run, and have stored one addition. */
static void begin(void)
{
    scene_prepare(4, true);
    scene.options.configure = configure;
    REQUIRE_OK(troupe_sim_create(&scene.options, &scene.sim));
    start(0);
    start(1);
    (void)scene_do(0, "ann", "add?");
}

static void set_outage(bool is_out)
{
    REQUIRE_OK(troupe_sim_store_outage(scene.sim, 0, is_out));
    REQUIRE_OK(troupe_sim_store_outage(scene.sim, 1, is_out));
}

static void renew_members(void)
{
    for (uint32_t node = 0; node < 2; node++) {
        scene_stop(node);
        start(node);
    }
}

/* The node starts late in the outage. Or the copy is older than the members. Or the owner's outage begins first, so that
 * its writer looks dead in the copy while the other member still counts as a witness. */
static void a_stale_copy_confirms_nothing_in_an_outage(void)
{
    for (uint32_t variant = 0; variant < 3; variant++) {
        begin();
        const char *key = scene_key_on(1);
        REQUIRE_OK(troupe_sim_store_copy(scene.sim, 2, true));
        if (variant == 1) {
            renew_members();
        }
        (void)scene_do(0, key, "add?");
        REQUIRE_OK(troupe_sim_store_outage(scene.sim, 1, true));
        troupe_sim_sleep(scene.sim, 3000);
        set_outage(true);
        troupe_sim_sleep(scene.sim, variant == 2 ? 0 : 12000);
        start(2);
        CHECK(scene_ask(0, "bob", "add?", 20000, NULL) != TROUPE_OK);
        CHECK(store_info(2).is_unverified);
        CHECK_NOT_NULL(strstr(scene.errors, "store.lacks_writes"));
        set_outage(false);
        troupe_sim_sleep(scene.sim, 10000);
        CHECK_EQ_U64(scene_do(0, key, "get?").count, 1);
        CHECK(store_info(2).has_failed && !store_info(0).has_failed && !store_info(1).has_failed);
        scene_end();
    }
}

/* A node that saw no member has taken over in the copy, and so has removed the rows of the members' writers. */
static void a_stale_copy_is_recognized_without_the_writers_rows(void)
{
    begin();
    troupe_sim_sleep(scene.sim, 2000);
    REQUIRE_OK(troupe_sim_store_copy(scene.sim, 3, true));
    (void)scene_do(0, "ann", "add?");
    is_alone = true;
    start(3);
    CHECK_EQ_U64(scene_do(3, "ann", "get?").count, 1);
    troupe_sim_sleep(scene.sim, 6000);
    scene_stop(3);
    is_alone = false;
    set_outage(true);
    troupe_sim_sleep(scene.sim, 12000);
    start(3);
    CHECK(scene_ask(3, "ann", "add?", 20000, NULL) != TROUPE_OK);
    CHECK_NOT_NULL(strstr(scene.errors, "store.lacks_writes"));
    scene_end();
}

/* The node is refused while the original still runs, and restarts once that is gone. Only a complete dump passes then. */
static void a_refused_copy_is_judged_anew_after_a_restart(void)
{
    for (uint32_t is_stale = 0; is_stale < 2; is_stale++) {
        begin();
        troupe_sim_sleep(scene.sim, 2000);
        REQUIRE_OK(troupe_sim_store_copy(scene.sim, 2, true));
        (void)scene_do(0, "ann", is_stale ? "add?" : "get?");
        start(2);
        CHECK_NOT_NULL(strstr(scene.errors, "store.refused"));
        set_outage(true);
        troupe_sim_sleep(scene.sim, 20000);
        scene_stop(2);
        start(2);
        CHECK_EQ_U64(scene_ask(2, "ann", "add?", 20000, NULL) != TROUPE_OK, is_stale);
        scene_end();
    }
}

static void a_copy_takes_nothing_over_when_its_node_is_the_oldest(void)
{
    begin();
    REQUIRE_OK(troupe_sim_store_copy(scene.sim, 2, true));
    REQUIRE_OK(troupe_sim_store_outage(scene.sim, 2, true));
    start(2);
    renew_members();
    (void)scene_do(0, "ann", "add?");
    REQUIRE_OK(troupe_sim_store_outage(scene.sim, 2, false));
    troupe_sim_sleep(scene.sim, 20000);
    CHECK_EQ_U64(scene_do(0, "ann", "get?").count, 2);
    CHECK(store_info(2).has_failed && !store_info(0).has_failed && !store_info(1).has_failed);
    scene_end();
}

static void a_promoted_standby_goes_on_by_itself(void)
{
    begin();
    set_outage(true);
    REQUIRE_OK(troupe_sim_store_copy(scene.sim, 2, true));
    troupe_sim_sleep(scene.sim, 12000);
    start(2);
    CHECK_EQ_U64(scene_do(2, "ann", "add?").count, 2);
    scene_end();
}

/* Two new nodes start together, and must not vouch for each other. Or one starts, and is restarted before the resume. */
static void a_restore_at_a_new_url_needs_one_resume(void)
{
    for (uint32_t restarts = 0; restarts < 2; restarts++) {
        begin();
        REQUIRE_OK(troupe_sim_store_backup(scene.sim));
        (void)scene_do(0, "ann", "add?");
        set_outage(true);
        REQUIRE_OK(troupe_sim_store_restore(scene.sim));
        troupe_sim_sleep(scene.sim, restarts ? 12000 : 1000);
        start(2);
        if (restarts) {
            scene_stop(2);
        }
        start(3 - restarts);
        troupe_sim_sleep(scene.sim, 15000);
        CHECK(store_info(2).is_unverified && store_info(3 - restarts).is_unverified);
        CHECK_NOT_NULL(strstr(scene.errors, "troupe resume store"));
        REQUIRE_OK(troupe_store_resume(troupe_sim_node(scene.sim, 2)));
        CHECK_EQ_U64(scene_do(2, "ann", "get?").count, 1);
        scene_end();
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(a_stale_copy_confirms_nothing_in_an_outage),
    CHECK_CASE(a_stale_copy_is_recognized_without_the_writers_rows),
    CHECK_CASE(a_refused_copy_is_judged_anew_after_a_restart),
    CHECK_CASE(a_copy_takes_nothing_over_when_its_node_is_the_oldest),
    CHECK_CASE(a_promoted_standby_goes_on_by_itself),
    CHECK_CASE(a_restore_at_a_new_url_needs_one_resume),
};

CHECK_MAIN("simulator.store_copies", cases)
