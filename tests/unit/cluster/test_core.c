/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The core at its edges: what it takes from whom, what it refuses, and how it bears want of memory. Its
 * behavior among others is tested in simulated worlds (tests/gossip). */

#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "base/memory.h"
#include "base/number.h"
#include "cluster/core/core.h"
#include "cluster/core/uids.h"
#include "cluster/gossip/suspicion.h"
#include "cluster/limits.h"
#include "cluster/membership/split_brain.h"
#include "cluster/wire/wire.h"
#include "support/check.h"
#include "support/cluster_core.h"

#define SELF 100
#define START (1000 * TRP_NS_PER_S)
#define MS TRP_NS_PER_MS

/* What a core wanted done. */
typedef struct wanted {
    size_t sends[TRP_WIRE_TYPE_LAST + 1]; /* By type. */
    size_t events[16];
    size_t notes[TRP_NOTE_ASKED_TO_DOWN + 1];
    size_t connects;
    size_t hangups;
    trp_stop_reason_t stop;
} wanted_t;

static void drain(trp_cluster_core_t *core, wanted_t *wanted)
{
    trp_output_t output;
    trp_wire_t wire;
    trp_unpack_t items;
    trp_unpack_zone_t *zone = NULL;
    memset(wanted, 0, sizeof(*wanted));
    while (trp_cluster_core_next(core, &output)) {
        switch (output.kind) {
        case TRP_OUTPUT_SEND:
            CHECK_OK(
                trp_wire_decode(&zone, trp_view_make(output.data, output.size), &wire, &items));
            trp_unpack_zone_destroy(&zone);
            wanted->sends[wire.type]++;
            break;
        case TRP_OUTPUT_EVENT:
            wanted->events[output.event]++;
            break;
        case TRP_OUTPUT_NOTE:
            wanted->notes[output.note]++;
            break;
        case TRP_OUTPUT_CONNECT:
            wanted->connects++;
            break;
        case TRP_OUTPUT_STOP_SELF:
            wanted->stop = output.stop;
            break;
        case TRP_OUTPUT_HANGUP:
            wanted->hangups++;
            break;
        case TRP_OUTPUT_DISCONNECT:
        case TRP_OUTPUT_DOWNED:
        case TRP_OUTPUT_LOST:
        case TRP_OUTPUT_RECHECK:
        case TRP_OUTPUT_LINK:
        case TRP_OUTPUT_PROMISE:
        case TRP_OUTPUT_SERVERS_LOST:
        case TRP_OUTPUT_DOUBT:
            break;
        }
        trp_output_fini(&output);
    }
}

/* A core that has formed a cluster of its own. */
static trp_cluster_core_t *formed(void)
{
    trp_cluster_core_t *core = NULL;
    wanted_t wanted;
    trp_cluster_options_t options = {.uid = SELF, .random_seed = 1, .address = "b:1"};
    REQUIRE_OK(trp_cluster_core_create(&options, START, &core));
    trp_cluster_core_tick(core, START);
    REQUIRE(trp_cluster_core_is_member(core));
    drain(core, &wanted);
    CHECK_EQ_U64(wanted.events[TROUPE_MEMBER_EVENT_UP], 1);
    CHECK_EQ_U64(wanted.events[TROUPE_MEMBER_EVENT_LEADER_CHANGED], 1);
    CHECK_EQ_U64(trp_cluster_core_leader(core), SELF);
    CHECK_EQ_U64(trp_cluster_core_oldest(core), SELF);
    return core;
}

static trp_item_t record_of(uint64_t uid, const char *address)
{
    trp_item_t item = {.kind = TRP_ITEM_MEMBER,
                       .uid = uid,
                       .state = TROUPE_MEMBER_JOINING,
                       .incarnation = 1,
                       .flags = TRP_FLAG_READY};
    item.identity.uid = uid;
    item.identity.address = trp_view_from_string(address);
    return item;
}

static void say(trp_cluster_core_t *core, uint64_t now, uint64_t from, trp_wire_t wire,
                const trp_item_t *item)
{
    static trp_items_t items;
    uint8_t bytes[TRP_MESSAGE_SIZE_MAX];
    trp_items_clear(&items);
    if (item != NULL) {
        REQUIRE(trp_items_add(&items, item, TRP_ITEMS_SIZE_MAX));
    }
    size_t size = trp_wire_encode(&wire, &items, bytes);
    trp_cluster_core_message(core, now, from, bytes, size);
}

static void let_in(trp_cluster_core_t *core, uint64_t now, uint64_t uid, const char *address,
                   wanted_t *wanted)
{
    trp_item_t item = record_of(uid, address);
    trp_cluster_core_peer_connected(core, now, uid, address);
    say(core, now, uid, (trp_wire_t){.type = TRP_WIRE_SEEK}, &item);
    drain(core, wanted);
}

static void options_are_checked(void)
{
    trp_cluster_core_t *core = NULL;
    trp_cluster_options_t options = {.uid = 0, .address = "a:1"};
    CHECK_ERR(trp_cluster_core_create(&options, START, &core), TROUPE_EINVAL);
    options.uid = 1;
    options.address = NULL;
    CHECK_ERR(trp_cluster_core_create(&options, START, &core), TROUPE_EINVAL);
    options.address = "";
    CHECK_ERR(trp_cluster_core_create(&options, START, &core), TROUPE_EINVAL);
    const char *roles[] = {""};
    options.address = "a:1";
    options.roles = roles;
    options.roles_len = 1;
    CHECK_ERR(trp_cluster_core_create(&options, START, &core), TROUPE_EINVAL);
    CHECK_NULL(core);
    trp_cluster_core_destroy(&core);
}

static void the_late_proposal_of_a_dead_proposer_is_taken_over(void)
{
    trp_cluster_core_t *core = formed();
    wanted_t wanted;
    let_in(core, START, 7, "a:1", &wanted);
    let_in(core, START, 8, "c:1", &wanted);
    trp_cluster_core_tick(core, START + 100 * MS);
    REQUIRE(trp_cluster_core_settled_len(core) == 3);

    REQUIRE_OK(trp_cluster_core_down(core, START + 200 * MS, 7));
    trp_cluster_core_tick(core, START + 300 * MS);
    trp_cluster_core_tick(core, START + 400 * MS);
    REQUIRE(core->settle.has_proposal && core->settle.change.proposer == SELF);

    trp_item_t higher = {.kind = TRP_ITEM_PROPOSED, .change = core->settle.change};
    higher.change.proposer = 7;
    higher.change.ballot++;
    say(core, START + 401 * MS, 8, (trp_wire_t){.type = TRP_WIRE_CHANGE, .cluster = core->cluster}, &higher);
    trp_cluster_core_tick(core, START + 430 * MS);
    CHECK_EQ_U64(core->settle.change.proposer, SELF);
    CHECK(core->settle.change.ballot > higher.change.ballot);

    drain(core, &wanted);
    trp_cluster_core_destroy(&core);
}

static void a_new_session_repeats_the_first_sync(void)
{
    const char *seed = "a:1";
    const trp_cluster_options_t options = {
        .uid = SELF, .address = "b:1", .seeds = &seed, .seeds_len = 1, .hold_ready = true};
    const trp_item_t welcomer = record_of(7, seed);
    trp_cluster_core_t *core = NULL;
    wanted_t wanted;
    REQUIRE_OK(trp_cluster_core_create(&options, START, &core));
    trp_cluster_core_peer_connected(core, START, 7, seed);
    say(core, START, 7, (trp_wire_t){.type = TRP_WIRE_WELCOME, .cluster = 5}, &welcomer);
    drain(core, &wanted);
    trp_cluster_core_peer_connected(core, START + MS, 7, seed);
    drain(core, &wanted);
    CHECK_EQ_U64(wanted.sends[TRP_WIRE_SYNC], 1);
    CHECK_EQ_U64(wanted.sends[TRP_WIRE_PING], 1);
    trp_cluster_core_destroy(&core);
}

/* The node stops waiting for a slow welcomer, and only then reaches the leader. */
static void a_first_sync_ends_if_the_node_is_ready_before(void)
{
    const char *seed = "c:1";
    const trp_cluster_options_t options = {.uid = SELF,
                                           .address = "b:1",
                                           .seeds = &seed,
                                           .seeds_len = 1,
                                           .strategy = TRP_QUORUM_KEEP_ALL,
                                           .hold_ready = true};
    trp_item_t welcomer = record_of(7, seed);
    trp_item_t leader = record_of(8, "a:1");
    trp_cluster_core_t *core = NULL;
    wanted_t wanted;
    welcomer.identity.strategy = leader.identity.strategy = TRP_QUORUM_KEEP_ALL;
    welcomer.state = leader.state = TROUPE_MEMBER_UP;
    REQUIRE_OK(trp_cluster_core_create(&options, START, &core));
    trp_cluster_core_peer_connected(core, START, 7, seed);
    say(core, START, 7, (trp_wire_t){.type = TRP_WIRE_WELCOME, .cluster = 5}, &welcomer);
    say(core, START, 7, (trp_wire_t){.type = TRP_WIRE_RECORDS, .cluster = 5}, &leader);
    REQUIRE(trp_cluster_core_leader(core) == 8);
    trp_cluster_core_ready(core, START);
    trp_cluster_core_peer_disconnected(core, START, 7);
    drain(core, &wanted);

    trp_cluster_core_peer_connected(core, START, 8, "a:1");
    for (uint64_t i = 1; i <= 20; i++) {
        trp_cluster_core_tick(core, START + i * MS);
    }
    drain(core, &wanted);
    CHECK_EQ_U64(wanted.sends[TRP_WIRE_SYNC], 1);
    trp_cluster_core_destroy(&core);
}

static void a_seeker_is_welcomed_and_settled(void)
{
    wanted_t wanted;
    trp_cluster_core_t *core = formed();
    let_in(core, START + MS, 7, "c:1", &wanted);
    CHECK_EQ_U64(wanted.sends[TRP_WIRE_WELCOME], 1);
    CHECK_EQ_U64(wanted.events[TROUPE_MEMBER_EVENT_JOINED], 1);
    trp_cluster_core_tick(core, START + 50 * MS);
    drain(core, &wanted);
    CHECK_EQ_U64(wanted.events[TROUPE_MEMBER_EVENT_UP], 1);
    CHECK_EQ_U64(wanted.sends[TRP_WIRE_CHANGE], 1);
    CHECK_EQ_U64(trp_cluster_core_epoch(core), 2);
    CHECK_EQ_U64(trp_cluster_core_settled_len(core), 2);
    CHECK(trp_cluster_core_is_settled(core, 7));
    trp_cluster_core_destroy(&core);
}

static void who_speaks_for_another_is_refused_and_counted(void)
{
    wanted_t wanted;
    trp_cluster_core_t *core = formed();
    trp_item_t item = record_of(8, "c:1");
    trp_cluster_core_peer_connected(core, START, 7, "c:1");
    say(core, START, 7, (trp_wire_t){.type = TRP_WIRE_SEEK}, &item);
    drain(core, &wanted);
    CHECK_EQ_U64(trp_cluster_core_len(core), 1);
    CHECK_EQ_U64(trp_cluster_core_stats(core)->spoofed, 1);
    CHECK_EQ_U64(wanted.notes[TRP_NOTE_SPOOFED], 1);
    /* And nobody else can be this node. */
    say(core, START, SELF, (trp_wire_t){.type = TRP_WIRE_BYE}, NULL);
    CHECK_EQ_U64(trp_cluster_core_stats(core)->spoofed, 2);
    trp_cluster_core_destroy(&core);
}

static void another_clusters_messages_change_nothing(void)
{
    wanted_t wanted;
    trp_cluster_core_t *core = formed();
    trp_item_t item = record_of(9, "d:1");
    let_in(core, START, 7, "c:1", &wanted);
    say(core, START, 7, (trp_wire_t){.type = TRP_WIRE_GOSSIP, .cluster = 5}, &item);
    drain(core, &wanted);
    CHECK_EQ_U64(trp_cluster_core_len(core), 2);
    CHECK_EQ_U64(trp_cluster_core_stats(core)->foreign, 1);
    CHECK_EQ_U64(wanted.notes[TRP_NOTE_OTHER_CLUSTER], 1);
    trp_cluster_core_destroy(&core);
}

static void malformed_and_unknown_messages_are_counted(void)
{
    trp_cluster_core_t *core = formed();
    trp_cluster_core_message(core, START, 7, "\x00", 1);
    trp_cluster_core_message(core, START, 7, NULL, 0);
    CHECK_EQ_U64(trp_cluster_core_stats(core)->malformed, 2);
    trp_wire_t wire = {.type = (trp_wire_type_t)(TRP_WIRE_TYPE_LAST + 1)};
    say(core, START, 7, wire, NULL);
    CHECK_EQ_U64(trp_cluster_core_stats(core)->unknown, 1);
    trp_cluster_core_destroy(&core);
}

/* The next epoch would be 0, and none follows on that. */
static void a_settled_set_from_the_end_of_time_is_refused(void)
{
    wanted_t wanted;
    trp_cluster_core_t *core = formed();
    let_in(core, START, 7, "c:1", &wanted);
    trp_uids_t set = {0};
    CHECK_OK(trp_uids_add(&set, SELF));
    trp_item_t item = {.kind = TRP_ITEM_UID, .uid = SELF};
    say(core, START, 7,
        (trp_wire_t){.type = TRP_WIRE_SET,
                     .cluster = trp_cluster_core_cluster(core),
                     .epoch = UINT64_MAX,
                     .digest = trp_uids_hash(&set),
                     .to = 1},
        &item);
    trp_uids_fini(&set);
    CHECK_EQ_U64(trp_cluster_core_stats(core)->malformed, 1);
    let_in(core, START + 10 * MS, 8, "d:1", &wanted);
    trp_cluster_core_tick(core, START + 100 * MS);
    drain(core, &wanted);
    CHECK_TRUE(trp_cluster_core_is_member(core));
    trp_cluster_core_destroy(&core);
}

static void a_removed_node_is_fenced_and_can_not_come_back(void)
{
    wanted_t wanted;
    trp_cluster_core_t *core = formed();
    let_in(core, START, 7, "c:1", &wanted);
    trp_cluster_core_tick(core, START + 50 * MS);
    say(core, START + 60 * MS, 7,
        (trp_wire_t){.type = TRP_WIRE_BYE, .cluster = trp_cluster_core_cluster(core)}, NULL);
    trp_cluster_core_tick(core, START + 200 * MS);
    drain(core, &wanted);
    CHECK_EQ_U64(wanted.events[TROUPE_MEMBER_EVENT_REMOVED], 1);
    CHECK_EQ_U64(trp_cluster_core_len(core), 1);
    let_in(core, START + 210 * MS, 7, "c:1", &wanted);
    CHECK_GE_U64(wanted.sends[TRP_WIRE_FENCED], 1);
    CHECK_EQ_U64(wanted.sends[TRP_WIRE_WELCOME], 0);
    CHECK_EQ_U64(trp_cluster_core_len(core), 1);
    /* Nor can a memory of it that another member still has. */
    let_in(core, START + 220 * MS, 8, "d:1", &wanted);
    trp_item_t item = record_of(7, "c:1");
    say(core, START + 230 * MS, 8,
        (trp_wire_t){.type = TRP_WIRE_GOSSIP, .cluster = trp_cluster_core_cluster(core)}, &item);
    CHECK_NULL(trp_cluster_core_find(core, 7));
    trp_cluster_core_destroy(&core);
}

static void a_new_process_at_an_address_replaces_the_old_one(void)
{
    wanted_t wanted;
    trp_cluster_core_t *core = formed();
    let_in(core, START, 7, "c:1", &wanted);
    trp_cluster_core_tick(core, START + 50 * MS);
    let_in(core, START + 60 * MS, 8, "c:1", &wanted);
    CHECK_EQ_U64(wanted.notes[TRP_NOTE_REPLACED], 1);
    CHECK_EQ_U64(wanted.events[TROUPE_MEMBER_EVENT_DOWN], 1);
    trp_cluster_core_tick(core, START + 100 * MS);
    trp_cluster_core_tick(core, START + 150 * MS);
    CHECK_NULL(trp_cluster_core_find(core, 7));
    CHECK_EQ_U64(trp_cluster_core_find(core, 8)->state, TROUPE_MEMBER_UP);
    CHECK_EQ_U64(trp_cluster_core_find_address(core, "c:1")->uid, 8);
    trp_cluster_core_destroy(&core);
}

static void only_a_member_can_fence(void)
{
    wanted_t wanted;
    trp_cluster_core_t *core = formed();
    uint64_t cluster = trp_cluster_core_cluster(core);
    say(core, START, 66, (trp_wire_t){.type = TRP_WIRE_FENCED, .cluster = cluster}, NULL);
    drain(core, &wanted);
    CHECK_EQ_U64(wanted.stop, 0);
    trp_cluster_core_refused(core, START, 66);
    drain(core, &wanted);
    CHECK_EQ_U64(wanted.stop, 0);
    let_in(core, START, 7, "c:1", &wanted);
    say(core, START, 7, (trp_wire_t){.type = TRP_WIRE_FENCED, .cluster = cluster}, NULL);
    drain(core, &wanted);
    CHECK_EQ_U64(wanted.stop, TRP_STOP_DOWNED);
    CHECK_EQ_U64(wanted.events[TROUPE_MEMBER_EVENT_SELF_REMOVED], 1);
    CHECK_EQ_U64(trp_cluster_core_wakeup(core), TRP_CLOCK_NEVER);
    trp_cluster_core_tick(core, START + 1000 * MS);
    drain(core, &wanted);
    CHECK_EQ_U64(wanted.sends[TRP_WIRE_PING], 0);
    trp_cluster_core_destroy(&core);
}

static void a_member_s_link_can_fence(void)
{
    wanted_t wanted;
    trp_cluster_core_t *core = formed();
    let_in(core, START, 7, "c:1", &wanted);
    trp_cluster_core_refused(core, START, 7);
    drain(core, &wanted);
    CHECK_EQ_U64(wanted.stop, TRP_STOP_DOWNED);
    trp_cluster_core_destroy(&core);
}

static void a_suspected_node_refutes(void)
{
    wanted_t wanted;
    trp_cluster_core_t *core = formed();
    let_in(core, START, 7, "c:1", &wanted);
    trp_wire_t ping = {.type = TRP_WIRE_PING,
                       .cluster = trp_cluster_core_cluster(core),
                       .seq = 1,
                       .uid = SELF,
                       .incarnation = 1};
    say(core, START, 7, ping, NULL);
    CHECK_EQ_U64(trp_cluster_core_find(core, SELF)->incarnation, 2);
    CHECK_EQ_U64(trp_cluster_core_stats(core)->refutations, 1);
    drain(core, &wanted);
    CHECK_EQ_U64(wanted.sends[TRP_WIRE_ACK], 1);
    ping.uid = 55; /* For somebody who was here before. */
    say(core, START, 7, ping, NULL);
    drain(core, &wanted);
    CHECK_EQ_U64(wanted.sends[TRP_WIRE_ACK], 0);
    trp_cluster_core_destroy(&core);
}

static void a_full_table_lets_nobody_in(void)
{
    trp_cluster_core_t *core = NULL;
    wanted_t wanted;
    trp_cluster_options_t options = {
        .uid = SELF, .random_seed = 1, .address = "b:1", .members_max = 2};
    REQUIRE_OK(trp_cluster_core_create(&options, START, &core));
    trp_cluster_core_tick(core, START);
    let_in(core, START, 7, "c:1", &wanted);
    CHECK_EQ_U64(wanted.sends[TRP_WIRE_WELCOME], 1);
    let_in(core, START, 8, "d:1", &wanted);
    CHECK_EQ_U64(wanted.sends[TRP_WIRE_WELCOME], 0);
    CHECK_EQ_U64(wanted.notes[TRP_NOTE_FULL], 1);
    trp_cluster_core_destroy(&core);
}

static void a_clock_that_goes_back_stands_still(void)
{
    wanted_t wanted;
    trp_cluster_core_t *core = formed();
    let_in(core, START + 10 * MS, 7, "c:1", &wanted);
    trp_cluster_core_tick(core, START - 5000 * MS);
    trp_cluster_core_tick(core, START + 60 * MS);
    CHECK_EQ_U64(trp_cluster_core_find(core, 7)->state, TROUPE_MEMBER_UP);
    CHECK_EQ_U64(trp_cluster_core_stats(core)->starved, 0);
    trp_cluster_core_destroy(&core);
}

static void starvation_restarts_the_wait_before_a_downing(void)
{
    trp_cluster_core_t *core = formed();
    const uint64_t since = core->time.now;
    core->time.wakeup = core->time.raw + TRP_NS_PER_S;
    trp_cluster_core_tick(core, core->time.wakeup + TRP_NS_PER_S);
    core->split.fingerprint = 1;
    core->split.since = core->split.first_since = since;
    CHECK_EQ_U64(trp_split_brain_wakeup(core), since + TRP_NS_PER_S + core->timings.stable_after);
    trp_cluster_core_destroy(&core);
}

static void a_node_alone_leaves_at_once(void)
{
    wanted_t wanted;
    trp_cluster_core_t *core = formed();
    trp_cluster_core_leave(core, START + MS);
    trp_cluster_core_tick(core, START + 50 * MS);
    trp_cluster_core_tick(core, START + 100 * MS);
    drain(core, &wanted);
    CHECK_EQ_U64(wanted.stop, TRP_STOP_LEFT);
    trp_cluster_core_destroy(&core);
}

static void an_idle_node_alone_sleeps(void)
{
    wanted_t wanted;
    trp_cluster_core_t *core = formed();
    uint64_t now = START;
    size_t ticks = 0;
    while (ticks < 20 && trp_cluster_core_wakeup(core) != TRP_CLOCK_NEVER) {
        now = trp_cluster_core_wakeup(core);
        trp_cluster_core_tick(core, now);
        ticks++;
    }
    CHECK_LT_U64(ticks, 10);
    drain(core, &wanted);
    CHECK_EQ_U64(wanted.stop, 0);
    trp_cluster_core_destroy(&core);
}

/* Known peers are asked first; when they are silent a node without seeds is as free as without them. */
static void a_node_that_knows_peers_but_no_seeds_asks_them_and_then_forms(void)
{
    trp_cluster_core_t *core = NULL;
    const char *peers[] = {"b:1"};
    trp_cluster_options_t options = {.uid = SELF, .address = "a:1", .peers = peers, .peers_len = 1};
    REQUIRE_OK(trp_cluster_core_create(&options, START, &core));
    for (uint64_t now = START; now < START + 4900 * MS; now += 50 * MS) {
        wanted_t wanted;
        trp_cluster_core_tick(core, now);
        drain(core, &wanted);
        REQUIRE(!trp_cluster_core_is_member(core));
    }
    for (uint64_t now = START + 4900 * MS; now < START + 5400 * MS; now += 50 * MS) {
        wanted_t wanted;
        trp_cluster_core_tick(core, now);
        drain(core, &wanted);
    }
    CHECK(trp_cluster_core_is_member(core));
    trp_cluster_core_destroy(&core);
}

/* ---- lists of seeds that change --------------------------------------------------------------- */

static void who_is_struck_off_the_seeds_is_forgotten_once_silent(void)
{
    wanted_t wanted;
    trp_cluster_core_t *core = NULL;
    const char *before[] = {"a:1", "b:1", "c:1"};
    const char *after[] = {"c:1", "b:1"};
    trp_cluster_options_t options = {
        .uid = SELF, .random_seed = 1, .address = "b:1", .seeds = before, .seeds_len = 3};
    REQUIRE_OK(trp_cluster_core_create(&options, START, &core));
    trp_cluster_core_seeds(core, START + 1000 * MS, after, 2);
    drain(core, &wanted);
    CHECK_EQ_U64(wanted.hangups, 0);
    CHECK(trp_cluster_core_seeks(core, "a:1")); /* It may yet answer. */
    trp_cluster_core_seeds(core, START + 1200 * MS, after, 2);
    for (uint64_t now = START + 1200 * MS; now < START + 6000 * MS; now += 100 * MS) {
        trp_cluster_core_tick(core, now);
    }
    trp_cluster_core_seeds(core, START + 6000 * MS, after, 2);
    drain(core, &wanted);
    CHECK_EQ_U64(wanted.hangups, 1);
    CHECK(!trp_cluster_core_seeks(core, "a:1"));
    CHECK(trp_cluster_core_seeks(core, "c:1"));
    trp_cluster_core_destroy(&core);
}

static void contacts_that_are_silent_make_room_for_new_seeds(void)
{
    wanted_t wanted;
    trp_cluster_core_t *core = NULL;
    char texts[TRP_CONTACTS_MAX][16];
    const char *peers[TRP_CONTACTS_MAX];
    const char *seeds[] = {"c:1", "d:1"};
    for (size_t i = 0; i < TRP_CONTACTS_MAX; i++) {
        (void)snprintf(texts[i], sizeof(texts[i]), "peer%zu:1", i);
        peers[i] = texts[i];
    }
    trp_cluster_options_t options = {.uid = SELF,
                                     .address = "b:1",
                                     .seeds = seeds,
                                     .seeds_len = 1,
                                     .peers = peers,
                                     .peers_len = TRP_CONTACTS_MAX};
    REQUIRE_OK(trp_cluster_core_create(&options, START, &core));
    trp_cluster_core_seeds(core, START, seeds, 2);
    CHECK(!trp_cluster_core_seeks(core, "d:1"));
    for (uint64_t now = START; now < START + 6000 * MS; now += 100 * MS) {
        trp_cluster_core_tick(core, now);
    }
    trp_cluster_core_seeds(core, START + 6000 * MS, seeds, 2);
    drain(core, &wanted);
    CHECK(trp_cluster_core_seeks(core, "d:1"));
    CHECK_EQ_U64(wanted.hangups, 1);
    trp_cluster_core_destroy(&core);
}

typedef struct crowd {
    uint64_t calls;
    uint64_t gap_max; /* Between two calls at one contact. */
    bool has_founded;
} crowd_t;

/* A node waits for 30 s among as many contacts as it can have. They have no cluster, and promise when asked. The first
 * is the seed. If it is silent, the node has lost a split and remembers some of the others. */
static crowd_t wait_in_a_crowd(bool is_seed_silent)
{
    static char texts[TRP_CONTACTS_MAX][16];
    static trp_last_view_t view;
    const char *peers[TRP_CONTACTS_MAX];
    uint64_t called_at[TRP_CONTACTS_MAX];
    trp_cluster_core_t *core = NULL;
    crowd_t crowd = {0};
    view.len = is_seed_silent ? TRP_LAST_VIEW_MAX : 0;
    for (size_t i = 0; i < TRP_CONTACTS_MAX; i++) {
        (void)snprintf(texts[i], sizeof(texts[i]), "peer%zu:1", i);
        memcpy(view.members[i % TRP_LAST_VIEW_MAX].address, texts[i], sizeof(texts[i]));
        peers[i] = texts[i];
        called_at[i] = START;
    }
    const trp_cluster_options_t options = {.uid = SELF,
                                           .address = "b:1",
                                           .seeds = peers,
                                           .seeds_len = 1,
                                           .peers = peers,
                                           .peers_len = TRP_CONTACTS_MAX,
                                           .last_view = &view};
    REQUIRE_OK(trp_cluster_core_create(&options, START, &core));
    for (size_t i = is_seed_silent ? 1 : 0; i < TRP_CONTACTS_MAX; i++) {
        trp_cluster_core_peer_connected(core, START, 1000 + i, peers[i]);
    }
    for (uint64_t now = START; now < START + 30000 * MS && !crowd.has_founded; now += 10 * MS) {
        trp_output_t output;
        trp_cluster_core_tick(core, now);
        while (trp_cluster_core_next(core, &output)) {
            trp_wire_t wire = {0};
            trp_unpack_t items;
            trp_unpack_zone_t *zone = NULL;
            if (output.kind == TRP_OUTPUT_SEND) {
                CHECK_OK(
                    trp_wire_decode(&zone, trp_view_make(output.data, output.size), &wire, &items));
            }
            if (wire.type == TRP_WIRE_SEEK) {
                crowd.calls++;
                crowd.gap_max = trp_max(crowd.gap_max, now - called_at[output.uid - 1000]);
                called_at[output.uid - 1000] = now;
                say(core, now, output.uid,
                    (trp_wire_t){.type = TRP_WIRE_ANSWER, .seq = wire.seq, .code = wire.code},
                    NULL);
            }
            trp_unpack_zone_destroy(&zone);
            trp_output_fini(&output);
        }
        crowd.has_founded = trp_cluster_core_is_member(core);
    }
    trp_cluster_core_destroy(&core);
    return crowd;
}

static void a_node_that_waits_in_a_crowd_makes_few_calls(void)
{
    const crowd_t crowd = wait_in_a_crowd(false);
    CHECK(!crowd.has_founded);
    CHECK_LE_U64(crowd.calls, 100 * 20);    /* In 100 rounds. */
    CHECK_LE_U64(crowd.gap_max, 3100 * MS); /* No contact comes to count as silent. */
    CHECK(wait_in_a_crowd(true).has_founded);
}

/* ---- the quorum that forms a cluster --------------------------------------------------------- */

/* Whether node b forms a cluster within ten seconds when it needs three that agree: itself, node 7, which
 * is at c:1, and node 8 if its seeds have it, at d:1. All of them answer that they do. */
static bool forms_by_three(const char *const *seeds, size_t len)
{
    trp_cluster_core_t *core = NULL;
    trp_cluster_options_t options = {.uid = SELF,
                                     .random_seed = 1,
                                     .address = "b:1",
                                     .seeds = seeds,
                                     .seeds_len = len,
                                     .form_quorum = 3};
    REQUIRE_OK(trp_cluster_core_create(&options, START, &core));
    trp_cluster_core_tick(core, START);
    trp_cluster_core_peer_connected(core, START, 7, "c:1");
    trp_cluster_core_peer_alias(core, START, 7, "name-of-c:1");
    for (uint64_t now = START; now < START + 10000 * MS; now += 100 * MS) {
        wanted_t wanted;
        trp_wire_t answer = {.type = TRP_WIRE_ANSWER, .seq = now, .code = 1};
        if (now == START + 1000 * MS && len == 4) {
            trp_cluster_core_peer_connected(core, now, 8, "d:1");
        }
        trp_cluster_core_tick(core, now);
        say(core, now, 7, answer, NULL);
        say(core, now, 8, answer, NULL);
        drain(core, &wanted);
    }
    bool is_member = trp_cluster_core_is_member(core);
    trp_cluster_core_destroy(&core);
    return is_member;
}

static void a_cluster_is_formed_by_as_many_nodes_as_the_quorum_says(void)
{
    const char *seeds[] = {"b:1", "c:1", "name-of-c:1", "d:1"};
    CHECK(forms_by_three(seeds, 4));
    CHECK(!forms_by_three(seeds, 2));
    CHECK(!forms_by_three(seeds, 3)); /* One node under two names has one voice. */
    CHECK(!forms_by_three(NULL, 0));  /* Who is told of nobody is still only one. */
}

static void the_public_view_shows_a_member(void)
{
    wanted_t wanted;
    troupe_member_t view;
    trp_cluster_core_t *core = formed();
    let_in(core, START, 7, "c:1", &wanted);
    trp_cluster_core_view(core, trp_cluster_core_find(core, 7), &view);
    CHECK_EQ_U64(view.uid, 7);
    CHECK_STR(view.address, "c:1");
    CHECK_EQ_U64(view.is_self, 0);
    trp_cluster_core_view(core, trp_cluster_core_at(core, 1), &view);
    CHECK_EQ_U64(view.is_self, 1);
    trp_cluster_core_destroy(&core);
}

static void suspicion_shortens_with_each_voice(void)
{
    uint64_t base = 1000;
    for (size_t reachable = 1; reachable < 10; reachable++) {
        for (size_t voices = 1; voices < 5; voices++) {
            CHECK_GE_U64(trp_suspicion_time(base, 10, reachable, voices),
                         trp_suspicion_time(base, 10, reachable, voices + 1));
        }
    }
    CHECK_EQ_U64(trp_suspicion_time(base, 10, 0, 1), 1000); /* Nobody is there to confirm it. */
    CHECK_EQ_U64(trp_suspicion_time(base, 10, 5, 1), 4000);
    CHECK_EQ_U64(trp_suspicion_time(base, 10, 5, 4), 1000);
    CHECK_EQ_U64(trp_suspicion_time(base, 100, 0, 1), 2000);
    CHECK_EQ_U64(trp_suspicion_time(base, 1000, 0, 1), 3000);
}

/* ---- memory ----------------------------------------------------------------------------------- */

static troupe_err_t create_step(void *user)
{
    trp_cluster_core_t *core = NULL;
    const char *seeds[] = {"a:1", "b:1"};
    const char *peers[] = {"c:1"};
    trp_cluster_options_t options = {.uid = SELF,
                                     .address = "a:1",
                                     .seeds = seeds,
                                     .seeds_len = 2,
                                     .peers = peers,
                                     .peers_len = 1};
    (void)user;
    troupe_err_t err = trp_cluster_core_create(&options, START, &core);
    trp_cluster_core_destroy(&core);
    return err;
}

static void creation_survives_want_of_memory(void)
{
    CHECK_ALLOCATIONS(create_step, NULL);
}

/* A running core drops what it has no memory for, as a lossy network would, and goes on. */
static void a_running_core_survives_want_of_memory(void)
{
    for (uint64_t after = 0; after < 200; after++) {
        int64_t live = trp_memory_live();
        trp_cluster_core_t *core = NULL;
        trp_cluster_options_t options = {.uid = SELF, .random_seed = 1, .address = "b:1"};
        REQUIRE_OK(trp_cluster_core_create(&options, START, &core));
        trp_memory_fail_once(after);
        uint64_t now = START;
        trp_cluster_core_tick(core, now);
        for (uint64_t uid = 1; uid < 6; uid++) {
            wanted_t wanted;
            char address[8] = {(char)('c' + uid), ':', '1', 0};
            now += 60 * MS;
            trp_cluster_core_seeds(core, now, (const char *[]){"b:1", address}, 2);
            let_in(core, now, uid, address, &wanted);
        }
        uint64_t seen = trp_memory_fail_off();
        for (size_t i = 0; i < 30; i++) {
            wanted_t wanted;
            now += 100 * MS;
            trp_cluster_core_tick(core, now);
            drain(core, &wanted);
        }
        trp_cluster_core_destroy(&core);
        CHECK_EQ_I64(trp_memory_live(), live);
        if (seen < after) {
            return;
        }
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(options_are_checked),
    CHECK_CASE(a_seeker_is_welcomed_and_settled),
    CHECK_CASE(who_speaks_for_another_is_refused_and_counted),
    CHECK_CASE(another_clusters_messages_change_nothing),
    CHECK_CASE(malformed_and_unknown_messages_are_counted),
    CHECK_CASE(a_settled_set_from_the_end_of_time_is_refused),
    CHECK_CASE(a_removed_node_is_fenced_and_can_not_come_back),
    CHECK_CASE(a_new_process_at_an_address_replaces_the_old_one),
    CHECK_CASE(only_a_member_can_fence),
    CHECK_CASE(a_member_s_link_can_fence),
    CHECK_CASE(a_suspected_node_refutes),
    CHECK_CASE(a_full_table_lets_nobody_in),
    CHECK_CASE(a_clock_that_goes_back_stands_still),
    CHECK_CASE(starvation_restarts_the_wait_before_a_downing),
    CHECK_CASE(a_node_alone_leaves_at_once),
    CHECK_CASE(an_idle_node_alone_sleeps),
    CHECK_CASE(a_node_that_knows_peers_but_no_seeds_asks_them_and_then_forms),
    CHECK_CASE(who_is_struck_off_the_seeds_is_forgotten_once_silent),
    CHECK_CASE(contacts_that_are_silent_make_room_for_new_seeds),
    CHECK_CASE(a_node_that_waits_in_a_crowd_makes_few_calls),
    CHECK_CASE(a_cluster_is_formed_by_as_many_nodes_as_the_quorum_says),
    CHECK_CASE(the_late_proposal_of_a_dead_proposer_is_taken_over),
    CHECK_CASE(a_new_session_repeats_the_first_sync),
    CHECK_CASE(a_first_sync_ends_if_the_node_is_ready_before),
    CHECK_CASE(the_public_view_shows_a_member),
    CHECK_CASE(suspicion_shortens_with_each_voice),
    CHECK_CASE(creation_survives_want_of_memory),
    CHECK_CASE(a_running_core_survives_want_of_memory),
};

CHECK_MAIN("cluster.core", cases)
