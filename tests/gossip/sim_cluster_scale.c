/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Membership in large clusters, and in networks that fail only in part. */

#include <string.h>

#include "cluster/core/core.h"
#include "cluster/wire/wire.h"
#include "support/check.h"
#include "support/cluster_core.h"
#include "world.h"

static uint64_t base_seed(void)
{
    return 20250303;
}

/* A world of `len` processes, of which the first `running` are up and have nothing left to gossip. */
static void start(world_t *world, uint64_t seed, size_t len, size_t running)
{
    world_init(world, &(world_options_t){.seed = seed, .len = len, .seeds_len = 3});
    for (size_t i = 0; i < running; i++) {
        world_start(world, i);
    }
    REQUIRE(world_settle(world, running, 60 * WORLD_S));
    world_run(world, 5 * WORLD_S);
    memset(&world->counts, 0, sizeof(world->counts));
}

static uint64_t stops(const world_t *world)
{
    uint64_t len = 0;
    for (size_t i = 0; i < TRP_ARRAY_LEN(world->counts.stops); i++) {
        len += world->counts.stops[i];
    }
    return len;
}

static void nobody_changed_state(const world_t *world)
{
    CHECK_EQ_U64(world->counts.unreachable, 0);
    CHECK_EQ_U64(world->counts.down, 0);
    CHECK_EQ_U64(stops(world), 0);
}

/* The type of the message that an output sends; 0 for any other output. */
static uint32_t sent_type(const trp_output_t *output)
{
    trp_unpack_zone_t *zone = NULL;
    trp_wire_t wire = {0};
    trp_unpack_t items;
    if (output->kind == TRP_OUTPUT_SEND) {
        CHECK_OK(trp_wire_decode(&zone, trp_view_make(output->data, output->size), &wire, &items));
        trp_unpack_zone_destroy(&zone);
    }
    return (uint32_t)wire.type;
}

/* ---- large clusters --------------------------------------------------------------------------- */

/* The settled set of more than 200 members travels in several messages, which may overtake each other. */
static void a_mass_start_leaves_no_backlog_and_the_next_join_is_quick(void)
{
    size_t len = (size_t)check_count(210, 1000);
    world_t world;
    start(&world, base_seed(), len + 5, len);
    uint64_t sent = trp_sim_stats(world.sim)->sent;
    world_run(&world, WORLD_S);
    CHECK_LE_U64(trp_sim_stats(world.sim)->sent - sent, 5 * len); /* Two probes and two answers. */
    for (size_t i = len; i < len + 5; i++) {
        world_start(&world, i);
        world_run(&world, 30 * WORLD_MS);
        CHECK(trp_cluster_core_epoch(world.processes[i].core) != 0);
        CHECK(world_settle(&world, i + 1, 5 * WORLD_S));
    }
    for (size_t i = 0; i < len + 5; i++) {
        CHECK_EQ_U64(world.processes[i].restarts, 0);
    }
    world_fini(&world);
}

/* A round of probes takes 30 s here, and began before the newcomer joined. */
static void a_newcomer_that_crashes_is_found_as_soon_as_any_member(void)
{
    for (uint64_t i = 0; i < check_count(4, 50); i++) {
        world_t world;
        start(&world, base_seed() + i, 61, 60);
        world_start(&world, 60);
        REQUIRE(world_settle(&world, 61, 5 * WORLD_S));
        world_kill(&world, 60, true);
        CHECK(world_settle(&world, 60, 10 * WORLD_S));
        world_fini(&world);
    }
}

/* Remembers in `user` the member that the last note about a blocked change names. */
static bool keep_blocker(world_t *world, size_t index, const trp_output_t *output)
{
    (void)index;
    if (output->kind == TRP_OUTPUT_NOTE && output->note == TRP_NOTE_BLOCKED) {
        CHECK_NOT_NULL(output->who);
        *(uint64_t *)world->user = output->uid;
    }
    return true;
}

static void members_killed_while_leaving_are_named_and_newcomers_get_up(void)
{
    size_t len = (size_t)check_count(100, 1000);
    uint64_t blocker = 0;
    world_t world;
    start(&world, base_seed(), len + 5, len);
    world.filter = keep_blocker;
    world.user = &blocker;
    for (size_t i = 50; i < 62; i++) {
        world_leave(&world, i);
    }
    /* Until their first news is out, and no change is settled. */
    for (size_t step = 0; step < 450 && world.counts.leaving <= 12; step++) {
        world_run(&world, WORLD_MS / 10);
    }
    REQUIRE(world.counts.leaving > 12);
    REQUIRE(world.counts.exited == 0);
    for (size_t i = 50; i < 62; i++) {
        world_kill(&world, i, i % 2 == 0);
    }
    for (size_t i = len; i < len + 5; i++) {
        world_start(&world, i);
    }
    CHECK(world_settle(&world, len - 12 + 5, 30 * WORLD_S));
    CHECK_EQ_U64(world.counts.false_downs, 0);
    bool is_named = false;
    for (size_t i = 50; i < 62; i++) {
        is_named = is_named || world.processes[i].last_uid == blocker;
    }
    CHECK(is_named);
    world_fini(&world);
}

static bool holds_acceptance(const trp_output_t *output)
{
    trp_unpack_zone_t *zone = NULL;
    trp_wire_t wire = {0};
    trp_unpack_t items;
    trp_item_t item;
    CHECK_OK(trp_wire_decode(&zone, trp_view_make(output->data, output->size), &wire, &items));
    bool holds = wire.type == TRP_WIRE_ACCEPT;
    while (!holds && trp_wire_next(&items, &item) == TROUPE_OK) {
        holds = item.kind == TRP_ITEM_ACKED;
    }
    trp_unpack_zone_destroy(&zone);
    return holds;
}

/* Process 3 answers probes, but its acceptance of a proposal never gets out. It forgets that rumor, which would otherwise
 * ride on its probes and get them lost too. */
static bool lose_acceptance(world_t *world, size_t index, const trp_output_t *output)
{
    if (index != 3 || output->kind != TRP_OUTPUT_SEND) {
        return keep_blocker(world, index, output);
    }
    trp_rumors_forget(&world->processes[3].core->rumors, TRP_RUMOR_ACKED, world->processes[3].uid);
    return !holds_acceptance(output);
}

static void a_reachable_member_that_holds_up_a_change_is_named(void)
{
    uint64_t blocker = 0;
    world_t world;
    start(&world, base_seed(), 9, 8);
    world.filter = lose_acceptance;
    world.user = &blocker;
    world_start(&world, 8);
    world_run(&world, 4 * WORLD_S);
    CHECK_EQ_U64(world.counts.unreachable, 0);
    CHECK_EQ_U64(blocker, world.processes[3].uid);
    world.filter = NULL;
    CHECK(world_settle(&world, 9, 10 * WORLD_S));
    world_fini(&world);
}

typedef struct deafness {
    uint64_t uid; /* The uid of process 13, which hears nothing. */
    uint64_t sent;
} deafness_t;

/* Counts messages, and fails if a process that hears suspects another one that hears. */
static bool watch_deafness(world_t *world, size_t index, const trp_output_t *output)
{
    deafness_t *deafness = world->user;
    deafness->sent += output->kind == TRP_OUTPUT_SEND ? 1 : 0;
    if (index != 13 && output->kind == TRP_OUTPUT_NOTE && output->note == TRP_NOTE_SUSPECT) {
        CHECK_EQ_U64(output->uid, deafness->uid);
    }
    return true;
}

static void a_node_that_hears_nothing_causes_no_storm(void)
{
    size_t len = (size_t)check_count(100, 500);
    world_t world;
    start(&world, base_seed(), len, len);
    deafness_t deafness = {.uid = world.processes[13].uid};
    world.filter = watch_deafness;
    world.user = &deafness;
    for (size_t i = 0; i < len; i++) {
        trp_sim_cut(world.sim, i, 13, true);
    }
    world_run(&world, 60 * WORLD_S);
    /* An idle node sends four messages a second, and the whole minute has less than twice as many. */
    CHECK_LE_U64(deafness.sent, len * 2 * 4 * 60);
    /* All remove it, but gossip may bring one of them the removal before the verdict. */
    CHECK_EQ_U64(world.counts.removed, len - 1);
    CHECK_GT_U64(world.processes[13].downed, len * 9 / 10);
    CHECK_EQ_U64(world.counts.down, world.processes[13].downed);
    trp_sim_heal(world.sim);
    world.filter = NULL;
    CHECK(world_settle(&world, len, 30 * WORLD_S));
    world_fini(&world);
}

static void members_that_pause_take_no_other_down(void)
{
    size_t len = (size_t)check_count(40, 100);
    world_t world;
    start(&world, base_seed(), len, len);
    world_run_with_pauses(&world, (size_t)check_count(8, 120));
    CHECK_GT_U64(world.counts.unreachable, 0);
    CHECK(world_settle(&world, len, 30 * WORLD_S));
    for (size_t i = 0; i < len; i++) {
        CHECK(i % WORLD_PAUSED_EACH == 0 || world.processes[i].downed + world.processes[i].restarts == 0);
    }
    world_fini(&world);
}

/* ---- partial failures ------------------------------------------------------------------------- */

static void every_cut_between_two_of_five_gives_one_warning_each_and_no_change(void)
{
    for (size_t a = 0; a < 5; a++) {
        for (size_t b = a + 1; b < 5; b++) {
            world_t world;
            start(&world, base_seed() + a * 5 + b, 5, 5);
            trp_sim_cut(world.sim, a, b, true);
            trp_sim_cut(world.sim, b, a, true);
            world_run(&world, check_count(120, 3600) * WORLD_S);
            nobody_changed_state(&world);
            CHECK_EQ_U64(world.counts.suspected_mask, 0);
            CHECK_EQ_U64(world.counts.notes[TRP_NOTE_INDIRECT_ONLY], 2);
            CHECK(world_settle(&world, 5, 0));
            world_fini(&world);
        }
    }
}

/* Loses four in five of the pings between processes 1 and 3. */
static bool lose_most_direct_pings(world_t *world, size_t index, const trp_output_t *output)
{
    bool is_between = (index == 1 || index == 3) && output->uid == world->processes[4 - index].uid;
    return !is_between || sent_type(output) != TRP_WIRE_PING || trp_random_below(trp_sim_random(world->sim), 5) == 0;
}

static void direct_probes_that_mostly_fail_give_one_state_and_one_warning_each(void)
{
    world_t world;
    start(&world, base_seed(), 5, 5);
    world.filter = lose_most_direct_pings;
    world_run(&world, 600 * WORLD_S);
    nobody_changed_state(&world);
    CHECK_EQ_U64(world.counts.suspected_mask, 0);
    CHECK_EQ_U64(world.counts.notes[TRP_NOTE_INDIRECT_ONLY], 2);
    world_fini(&world);
}

/* Every ping to or from process 1 is lost. All its other messages pass. */
static bool lose_all_pings(world_t *world, size_t index, const trp_output_t *output)
{
    return (index != 1 && output->uid != world->processes[1].uid) || sent_type(output) != TRP_WIRE_PING;
}

static void run_without_pings(uint64_t seed, size_t len)
{
    world_t world;
    start(&world, seed, len, len);
    world.filter = lose_all_pings;
    world_run(&world, 300 * WORLD_S);
    nobody_changed_state(&world);
    /* Process 1 and each other process warn of each other, once. */
    CHECK_GE_U64(world.counts.notes[TRP_NOTE_PROBES_FAIL], len - 1);
    CHECK_LE_U64(world.counts.notes[TRP_NOTE_PROBES_FAIL], 2 * (len - 1));
    world.filter = NULL;
    CHECK(world_settle(&world, len, 30 * WORLD_S));
    world_fini(&world);
}

static void a_member_whose_probes_all_fail_while_gossip_passes_stays_up_with_a_warning(void)
{
    static const size_t lens[] = {2, 3, 5, 20};
    for (size_t i = 0; i < TRP_ARRAY_LEN(lens) * check_count(2, 20); i++) {
        run_without_pings(base_seed() + i, lens[i % TRP_ARRAY_LEN(lens)]);
    }
    run_without_pings(449828392, 5); /* Random gossip alone would miss the suspect here. */
}

static void a_member_whose_answers_come_late_stays_up_with_a_warning(void)
{
    static const size_t lens[] = {2, 3, 5, 20};
    for (size_t i = 0; i < TRP_ARRAY_LEN(lens) * check_count(3, 30); i++) {
        size_t len = lens[i % TRP_ARRAY_LEN(lens)];
        world_t world;
        start(&world, base_seed() + i, len, len);
        trp_sim_slow(world.sim, 1, (400 + i % 3 * 200) * WORLD_MS);
        world_run(&world, 60 * WORLD_S); /* Each member learns how late the answers are. */
        world.counts.unreachable = 0;
        world.counts.notes[TRP_NOTE_SUSPECT] = 0;
        world_run(&world, 240 * WORLD_S);
        nobody_changed_state(&world);
        /* If two members share their probes, one may never ping, or begin late and fail once. */
        CHECK_LE_U64(world.counts.notes[TRP_NOTE_SUSPECT], len);
        CHECK_GE_U64(world.counts.notes[TRP_NOTE_PROBES_FAIL], len - 1);
        CHECK_LE_U64(world.counts.notes[TRP_NOTE_PROBES_FAIL], 2 * (len - 1));
        world_kill(&world, 1, true); /* Its crash is still found. */
        /* The survivor of two hears nobody, and first waits out a blackout. */
        CHECK(world_settle(&world, len - 1, (len == 2 ? 60 : 30) * WORLD_S));
        world_fini(&world);
    }
}

/* A node that hears nobody keeps its suspicion to itself, so gossip cannot bring a refutation. */
static void a_short_deafness_makes_nobody_unreachable(void)
{
    world_t world;
    start(&world, base_seed(), 60, 60);
    for (size_t deaf = 0; deaf < check_count(10, 60); deaf++) {
        for (size_t i = 0; i < 60; i++) {
            trp_sim_cut(world.sim, i, deaf, true);
        }
        world_run(&world, 1050 * WORLD_MS);
        trp_sim_heal(world.sim);
        world_run(&world, 10 * WORLD_S);
    }
    CHECK_GT_U64(world.counts.notes[TRP_NOTE_SUSPECT], 0);
    nobody_changed_state(&world);
    world_fini(&world);
}

/* ---- small clusters --------------------------------------------------------------------------- */

static bool both_see_unreachable(void *user)
{
    return ((const world_t *)user)->counts.unreachable >= 2;
}

static void three_idle_members_share_their_probes_and_find_a_crash_in_time(void)
{
    uint64_t runs = check_count(200, 2000);
    uint64_t total = 0;
    uint64_t worst = 0;
    for (uint64_t i = 0; i < runs; i++) {
        world_t world;
        start(&world, base_seed() + i, 3, 3);
        uint64_t sent = trp_sim_stats(world.sim)->sent;
        world_run(&world, 20 * WORLD_S);
        sent = trp_sim_stats(world.sim)->sent - sent;
        /* Each of the three pairs has a ping and its answer about once a second. */
        CHECK_LE_U64(sent, 3 * 2 * 25);
        world_run(&world, trp_random_below(trp_sim_random(world.sim), WORLD_S));
        uint64_t killed_at = trp_sim_now(world.sim);
        world_kill(&world, i % 3, true);
        CHECK(trp_sim_run_until(world.sim, 5 * WORLD_S, WORLD_MS, both_see_unreachable));
        uint64_t took = trp_sim_now(world.sim) - killed_at;
        total += took;
        worst = took > worst ? took : worst;
        world_fini(&world);
    }
    /* Without shared probes, the mean is 1.86 s and the worst of 200 runs 2.9 s. */
    CHECK_LE_U64(total, runs * 1900 * WORLD_MS);
    CHECK_LE_U64(worst, 2700 * WORLD_MS);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_mass_start_leaves_no_backlog_and_the_next_join_is_quick),
    CHECK_CASE(a_newcomer_that_crashes_is_found_as_soon_as_any_member),
    CHECK_CASE(members_killed_while_leaving_are_named_and_newcomers_get_up),
    CHECK_CASE(a_reachable_member_that_holds_up_a_change_is_named),
    CHECK_CASE(a_node_that_hears_nothing_causes_no_storm),
    CHECK_CASE(members_that_pause_take_no_other_down),
    CHECK_CASE(every_cut_between_two_of_five_gives_one_warning_each_and_no_change),
    CHECK_CASE(direct_probes_that_mostly_fail_give_one_state_and_one_warning_each),
    CHECK_CASE(a_member_whose_probes_all_fail_while_gossip_passes_stays_up_with_a_warning),
    CHECK_CASE(a_member_whose_answers_come_late_stays_up_with_a_warning),
    CHECK_CASE(a_short_deafness_makes_nobody_unreachable),
    CHECK_CASE(three_idle_members_share_their_probes_and_find_a_crash_in_time),
};

CHECK_MAIN("gossip.cluster_scale", cases)
