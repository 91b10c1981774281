/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The pure core of presence, alone and on a network that loses, doubles and reorders. */

#include "base/random.h"
#include "hub/presence/replication.h"
#include "support/check.h"

#define NODES 3u
#define CONNECTIONS 6u
#define NAMES 3u
#define FLYING_MAX 256u
#define SMALL_SIZE 160u /* Snapshots take several bulletins. */
#define ABSENT 0u

static const troupe_text_t groups[NAMES] = {TROUPE_TEXT("a"), TROUPE_TEXT("b\""),
                                            TROUPE_TEXT("\1é")};
static const troupe_text_t users[NAMES] = {TROUPE_TEXT(""), TROUPE_TEXT("u"), TROUPE_TEXT("\\\n")};

/* ABSENT, or 1 + the user. Names are told apart by their sizes. */
typedef uint8_t picture_t[NODES][CONNECTIONS][NAMES];

typedef struct packet {
    size_t to;
    size_t size;
    char text[SMALL_SIZE];
} packet_t;

static trp_replication_t nodes[NODES];
static trp_replication_t *const one = &nodes[0];

static struct {
    trp_random_t random;
    picture_t truth;
    picture_t told[NODES];
    packet_t flying[FLYING_MAX];
    size_t flying_len;
    uint64_t fault_percent;
    size_t cut_off; /* A node; NODES: none. */
} world;

static void begin(size_t node, size_t members_max, size_t bulletin_size_max)
{
    trp_replication_init(&nodes[node],
                         &(trp_replication_options_t){node + 1, 7, members_max, bulletin_size_max});
}

static void hear(trp_replication_t *census, troupe_text_t text)
{
    trp_sync_message_t bulletin;
    REQUIRE(trp_sync_message_parse(text, &bulletin));
    trp_replication_read(census, &bulletin);
}

static uint64_t members(const trp_replication_t *census)
{
    return census->info.joins - census->info.leaves;
}

/* ---- a network ------------------------------------------------------------------------------- */

static size_t below(size_t bound)
{
    return trp_random_below(&world.random, bound);
}

static bool is_faulty(void)
{
    return below(100) < world.fault_percent;
}

static void world_change(void)
{
    const size_t node = below(NODES);
    const size_t connection = below(CONNECTIONS);
    const size_t group = below(NAMES);
    const size_t user = below(NAMES);
    const bool is_there = below(3) > 0;
    const trp_hub_presence_record_t stay = {{node + 1, connection}, groups[group], users[user]};
    world.truth[node][connection][group] = (uint8_t)(is_there ? 1 + user : ABSENT);
    if (is_there) {
        REQUIRE_OK(trp_replication_enter(&nodes[node], &stay));
    } else {
        trp_replication_exit(&nodes[node], &stay);
    }
}

static bool world_send(size_t from)
{
    const troupe_text_t text = trp_replication_write(&nodes[from]);
    for (size_t to = 0; text.size > 0 && to < NODES; to++) {
        if (!is_faulty() && from != world.cut_off && world.flying_len < FLYING_MAX) {
            packet_t *packet = &world.flying[world.flying_len++];
            *packet = (packet_t){.to = to, .size = text.size};
            REQUIRE(text.size <= SMALL_SIZE);
            memcpy(packet->text, text.data, text.size);
        }
    }
    return text.size > 0;
}

static void world_deliver(void)
{
    while (world.flying_len > 0 && !(is_faulty() && is_faulty())) {
        const size_t at = is_faulty() ? below(world.flying_len) : 0;
        packet_t *packet = &world.flying[at];
        hear(&nodes[packet->to], (troupe_text_t){packet->text, packet->size});
        if (!is_faulty()) {
            memmove(packet, packet + 1, (--world.flying_len - at) * sizeof(*packet));
        }
    }
}

/* Whatever happens, the joins and leaves of a member alternate. */
static void world_tell(size_t node)
{
    trp_replication_t *census = &nodes[node];
    while (!trp_list_is_empty(&census->unreported)) {
        trp_hub_presence_change_t *change = trp_hub_presence_change_oldest(&census->unreported);
        const trp_hub_presence_record_t stay = trp_hub_presence_change_record(change);
        uint8_t *told =
            &world.told[node][stay.connection.node - 1][stay.connection.id][stay.group.size - 1];
        REQUIRE(troupe_text_equal(stay.group, groups[stay.group.size - 1]));
        REQUIRE(troupe_text_equal(stay.user, users[stay.user.size]));
        REQUIRE_EQ_U64(*told, change->is_join ? ABSENT : 1 + stay.user.size);
        *told = (uint8_t)(change->is_join ? 1 + stay.user.size : ABSENT);
        trp_hub_presence_table_retire(&census->table, &census->unreported);
    }
}

static void world_run(size_t ticks, size_t changes_max)
{
    for (size_t turn = 0; turn < ticks * NODES; turn++) {
        const size_t node = turn % NODES;
        for (size_t i = below(changes_max + 1); i > 0; i--) {
            world_change();
        }
        trp_replication_tick(&nodes[node]);
        while (world_send(node) && below(2) > 0) {
        }
        world_deliver();
        world_tell(node);
    }
}

/* Without faults no node may see a member come or go that has not. */
static void world_live(uint64_t seed, bool has_faults)
{
    memset(&world, 0, sizeof(world));
    trp_random_seed(&world.random, seed);
    for (size_t i = 0; i < NODES; i++) {
        begin(i, 1000, SMALL_SIZE);
    }
    for (size_t phase = 0; phase < 3; phase++) {
        world.fault_percent = has_faults ? below(50) : 0;
        world.cut_off = has_faults ? below(NODES + 1) : NODES;
        world_run(below(TRP_REPLICATION_SILENCE_TICKS * 3 / 2), below(3));
    }
    world.fault_percent = 0;
    world.cut_off = NODES;
    world_run((size_t)4 * TRP_REPLICATION_BEAT_TICKS, 0);
    const uint64_t snapshots = one->info.snapshots;
    world_run((size_t)2 * TRP_REPLICATION_BEAT_TICKS, 0);
    CHECK_EQ_U64(one->info.snapshots, snapshots);
    for (size_t i = 0; i < NODES; i++) {
        CHECK_EQ_BYTES(world.told[i], sizeof(picture_t), world.truth, sizeof(picture_t));
        CHECK(has_faults || nodes[i].info.joins == one->info.joins);
        CHECK_EQ_U64(nodes[i].info.nodes, NODES - 1);
        trp_replication_fini(&nodes[i]);
    }
}

static void all_nodes_are_told_the_truth_in_the_end(void)
{
    for (uint64_t i = 0; i < check_count(50, 2000); i++) {
        world_live(check_fresh_seed() + i, i % 5 != 0);
    }
}

/* ---- alone ----------------------------------------------------------------------------------- */

/* With ' for ". Valid until the next. */
static troupe_text_t json(const char *text)
{
    static char room[512];
    const size_t size = strlen(text);
    for (size_t i = 0; i < size; i++) {
        room[i] = (char)(text[i] == '\'' ? '"' : text[i]);
    }
    return (troupe_text_t){room, size};
}

static void pass(size_t ticks)
{
    for (size_t i = 0; i < ticks; i++) {
        trp_replication_tick(one);
    }
}

static bool wants_snapshot(void)
{
    return strstr(trp_replication_write(one).data, "want") != NULL;
}

static void a_snapshot_with_a_hole_sweeps_nobody(void)
{
    begin(0, 10, SMALL_SIZE);
    hear(one, json("{'from':'2','seq':1,'items':[['join','1','g',''],['begin','0','','']]}"));
    CHECK_FALSE(wants_snapshot());
    hear(one, json("{'from':'2','seq':3,'items':[['end','0','','']]}"));
    CHECK(members(one) == 1 && one->info.holes == 1 && wants_snapshot());
    hear(one, json("{'from':'2','seq':4,'items':[['begin','0','',''],['end','0','','']]}"));
    CHECK_EQ_U64(members(one), 0);
    trp_replication_fini(one);
}

static void a_large_snapshot_is_paced(void)
{
    begin(0, SIZE_MAX, TRP_SYNC_MESSAGE_SIZE_MAX);
    begin(1, SIZE_MAX, TRP_SYNC_MESSAGE_SIZE_MAX);
    for (uint64_t i = 0; i <= TRP_REPLICATION_PACE; i++) {
        CHECK_OK(trp_replication_enter(one, &(trp_hub_presence_record_t){{1, i}, groups[0], users[1]}));
    }
    while (trp_replication_write(one).size > 0) {
    }
    hear(one, json("{'from':'2','seq':1,'items':[['want','1','','']]}"));
    for (size_t tick = 0; tick < 2; tick++) {
        for (troupe_text_t text; (text = trp_replication_write(one)).size > 0;) {
            hear(&nodes[1], text);
        }
        CHECK_EQ_U64(members(&nodes[1]), TRP_REPLICATION_PACE + tick);
        pass(1);
    }
    hear(&nodes[1], trp_replication_write_bye(one));
    CHECK_EQ_U64(members(&nodes[1]), 0);
    trp_replication_fini(one);
    trp_replication_fini(&nodes[1]);
}

static void the_silent_expire_and_the_dismissed_stay_away(void)
{
    begin(0, 10, SMALL_SIZE);
    hear(one, json("{'from':'2','seq':1,'items':[['join','1','g','']]}"));
    hear(one, json("{'from':'3','seq':1,'items':[['join','1','g','']]}"));
    trp_replication_dismiss(one, 3);
    trp_replication_dismiss(one, 4);
    hear(one, json("{'from':'3','seq':2,'items':[['join','2','g','']]}"));
    pass(TRP_REPLICATION_SILENCE_TICKS);
    CHECK(members(one) == 1 && one->info.nodes == 1);
    pass(1);
    CHECK(members(one) == 0 && one->info.nodes == 0 && one->info.expired == 1);
    trp_replication_fini(one);
}

static void what_has_no_room_is_counted_and_asked_for_again(void)
{
    begin(0, 1, SMALL_SIZE);
    hear(one, json("{'from':'2','seq':1,'items':[['begin','0','',''],['join','1','g',''],"
                   "['join','2','g',''],['end','0','','']]}"));
    CHECK_FALSE(wants_snapshot());
    pass(TRP_REPLICATION_BEAT_TICKS);
    CHECK(wants_snapshot());
    static const char zeros[32];
    CHECK_ERR(trp_replication_enter(one, &(trp_hub_presence_record_t){{1, 1}, groups[0], users[0]}),
              TROUPE_EFULL);
    CHECK_ERR(trp_replication_enter(
                  one, &(trp_hub_presence_record_t){{1, 1}, groups[0], {zeros, sizeof(zeros)}}),
              TROUPE_ETOOBIG);
    trp_sync_writer_t draft = {.size_max = SMALL_SIZE};
    for (uint64_t i = 0; i < TRP_REPLICATION_PEERS_MAX; i++) {
        trp_sync_message_begin(&draft, UINT64_MAX - i, UINT64_MAX);
        hear(one, trp_sync_message_end(&draft));
    }
    CHECK_EQ_U64(one->info.refused, 4);
    CHECK(wants_snapshot());
    trp_replication_fini(one);
}

static troupe_err_t take_members(void *user)
{
    (void)user;
    begin(0, 10, SMALL_SIZE);
    troupe_err_t err =
        trp_replication_enter(one, &(trp_hub_presence_record_t){{1, 1}, groups[0], users[1]});
    hear(one, json("{'from':'2','seq':1,'items':[['join','1','g','']]}"));
    CHECK_EQ_U64(members(one) + one->info.refused, 2);
    trp_replication_fini(one);
    return err == TROUPE_OK && one->info.refused > 0 ? TROUPE_ENOMEM : err;
}

static void any_allocation_may_fail(void)
{
    CHECK_ALLOCATIONS(take_members, NULL);
}

static void what_is_no_bulletin_is_refused(void)
{
    static const char *const wrong[] = {
        "[]",
        "{'from':2,'seq':1,'items':[]}",
        "{'from':'0','seq':1,'items':[]}",
        "{'from':'2','seq':0,'items':[]}",
        "{'from':'2','seq':-1,'items':[]}",
        "{'from':'2','seq':1}",
        "{'from':'2','seq':1,'items':{}}",
        "{'from':'2','seq':1,'items':[[]]}",
        "{'from':'2','seq':1,'items':[['join','1','g',''],1]}",
        "{'from':'2','seq':1,'items':[['hop','1','g','']]}",
        "{'from':'2','seq':1,'items':[['join',1,'g','']]}",
        "{'from':'2','seq':1,'items':[['join','x','g','']]}",
        "{'from':'2','seq':1,'items':[['join','1','','']]}",
        "{'from':'2','seq':1,'items':[['join','1','g']]}",
        "{'from':'2','seq':1,'items':[['join','1','g','','']]}",
    };
    trp_sync_message_t bulletin;
    for (size_t i = 0; i < TRP_ARRAY_LEN(wrong); i++) {
        if (trp_sync_message_parse(json(wrong[i]), &bulletin)) {
            CHECK_FAIL("%s was taken", wrong[i]);
        }
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(all_nodes_are_told_the_truth_in_the_end),
    CHECK_CASE(a_snapshot_with_a_hole_sweeps_nobody),
    CHECK_CASE(a_large_snapshot_is_paced),
    CHECK_CASE(the_silent_expire_and_the_dismissed_stay_away),
    CHECK_CASE(what_has_no_room_is_counted_and_asked_for_again),
    CHECK_CASE(any_allocation_may_fail),
    CHECK_CASE(what_is_no_bulletin_is_refused),
};

CHECK_MAIN("hub.census", cases)
