/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Strangers that speak to a whole node in the name of another member. They know all that can be known, the number of
 * the cluster too: only who they are is not theirs to say. */

#include <troupe/troupe.h>

#include "cluster/core/state.h"
#include "cluster/driver_state.h"
#include "node/node_private.h"
/* The cluster's messages and the link's frames have a version each, by the same name; neither is used here. */
#undef TRP_WIRE_VERSION
#include "unit/link/puppeteer.h"

#define STRANGER UINT64_C(0x5751a96e5)
#define UP_MS 20000u
#define MEMBERS_MAX 8u
#define FORGERIES 10u

static troupe_node_t *node, *other;
static puppet_t puppet;

static troupe_node_t *node_up(const troupe_node_t *seed)
{
    const char *address = seed != NULL ? troupe_node_address(seed) : NULL;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *made = NULL;
    options.bind = "127.0.0.1:0";
    options.cluster_name = "test";
    options.dispatchers = 1;
    options.seeds = (troupe_string_list_t){&address, seed != NULL};
    REQUIRE_OK(troupe_node_create(&options, &made));
    REQUIRE_OK(troupe_node_start(made));
    REQUIRE_OK(troupe_node_wait_up(made, UP_MS * (uint32_t)check_slowness()));
    return made;
}

static void begin(uint64_t puppet_uid)
{
    node = node_up(NULL);
    other = node_up(node);
    puppet_open(&puppet, puppet_uid != 0 ? puppet_uid : troupe_node_uid(other));
}

static void finish(void)
{
    puppet_close(&puppet);
    CHECK_OK(troupe_node_stop(other, UP_MS));
    CHECK_OK(troupe_node_stop(node, UP_MS));
    troupe_node_destroy(&other);
    troupe_node_destroy(&node);
}

/* ---- what the node knows ----------------------------------------------------------------------- */

static trp_link_t *link_of_node(void)
{
    return trp_node_of(node)->link;
}

static trp_cluster_t *cluster_of_node(void)
{
    trp_runtime_t *runtime = trp_node_of(node)->base.runtime;
    return trp_cluster_of(runtime->dispatchers[trp_runtime_system_index(runtime)]);
}

static uint64_t number_of_cluster(void)
{
    trp_cluster_t *cluster = cluster_of_node();
    (void)pthread_mutex_lock(&cluster->mutex);
    uint64_t number = cluster->core->cluster;
    (void)pthread_mutex_unlock(&cluster->mutex);
    return number;
}

static uint64_t spoofed(void)
{
    trp_cluster_stats_t stats;
    trp_cluster_stats(cluster_of_node(), &stats);
    return stats.spoofed;
}

static trp_link_peer_info_t link_to_other(void)
{
    trp_link_peer_info_t info = {0};
    CHECK_OK(trp_link_peer(link_of_node(), troupe_node_uid(other), &info));
    return info;
}

/* The state of a member as the node sees it; 0: there is none. */
static uint32_t state_of(uint64_t uid)
{
    troupe_member_t members[MEMBERS_MAX];
    size_t len = 0;
    CHECK_OK(troupe_cluster_members(node, members, MEMBERS_MAX, &len));
    for (size_t i = 0; i < len && i < MEMBERS_MAX; i++) {
        if (members[i].uid == uid) {
            return members[i].state;
        }
    }
    return 0;
}

/* ---- what strangers say ------------------------------------------------------------------------ */

static void say(uint32_t conn, trp_wire_type_t type, const trp_item_t *item)
{
    static trp_items_t items;
    uint8_t bytes[TRP_MESSAGE_SIZE_MAX];
    const trp_wire_t wire = {.type = type, .cluster = number_of_cluster()};
    const trp_frame_header_t header = {
        .kind = TRP_FRAME_SERVICE, .lane = TRP_LANE_CONTROL, .sequence = TRP_SERVICE_CLUSTER};
    trp_items_clear(&items);
    REQUIRE(item == NULL || trp_items_add(&items, item, TRP_ITEMS_SIZE_MAX));
    trp_buf_t body;
    trp_buf_init(&body, sizeof(bytes));
    CHECK_OK(trp_buf_append(&body, bytes, trp_wire_encode(&wire, &items, bytes)));
    puppet_say(&puppet, conn, header, &body);
    trp_buf_fini(&body);
}

/* A member's record, with the puppet's address. */
static trp_item_t record_of(uint64_t uid, uint32_t state)
{
    trp_item_t item = {.kind = TRP_ITEM_MEMBER,
                       .uid = uid,
                       .state = state,
                       .incarnation = 9,
                       .flags = TRP_FLAG_READY};
    item.identity.uid = uid;
    item.identity.address = trp_view_from_string(puppet.address);
    return item;
}

static void who_has_not_proved_to_be_a_member_is_not_heard_in_its_name(void)
{
    begin(0);
    const uint64_t victim = troupe_node_uid(other);
    const trp_item_t ghost = record_of(STRANGER, TROUPE_MEMBER_UP);
    const trp_item_t end = record_of(victim, TROUPE_MEMBER_DOWN);
    const uint64_t before = link_to_other().strays;
    uint32_t conn = puppet_hello(&puppet, link_of_node(), 77, 0);
    for (uint32_t i = 0; i < FORGERIES; i++) {
        say(conn, TRP_WIRE_GOSSIP, &ghost);
        say(conn, TRP_WIRE_GOSSIP, &end);
        say(conn, TRP_WIRE_BYE, NULL);
    }
    CHECK_EVENTUALLY(link_to_other().strays >= before + 3 * FORGERIES, PAIR_WAIT_MS);
    CHECK_EQ_U64(state_of(victim), TROUPE_MEMBER_UP);
    CHECK_EQ_U64(state_of(STRANGER), 0);
    CHECK_EQ_U64(link_to_other().sessions, 1);
    CHECK_EQ_U64(link_to_other().state, TRP_LINK_UP);
    finish();
}

static void who_has_proved_to_be_another_can_not_take_a_member_s_place(void)
{
    begin(STRANGER);
    const uint64_t victim = troupe_node_uid(other);
    pair_end_t end = {.link = link_of_node()};
    uint64_t nonce = 0;
    uint32_t conn = puppet_meet(&puppet, &end, 77, &nonce);
    const trp_item_t theirs = record_of(victim, TROUPE_MEMBER_JOINING);
    for (uint64_t i = 1; i <= FORGERIES; i++) {
        say(conn, TRP_WIRE_SEEK, &theirs);
        CHECK_EVENTUALLY(spoofed() == i, PAIR_WAIT_MS);
    }
    CHECK_EQ_U64(state_of(victim), TROUPE_MEMBER_UP);
    /* What it says of itself counts: the messages were good but for the name. */
    const trp_item_t own = record_of(STRANGER, TROUPE_MEMBER_JOINING);
    say(conn, TRP_WIRE_SEEK, &own);
    CHECK_EVENTUALLY(state_of(STRANGER) != 0, PAIR_WAIT_MS);
    say(conn, TRP_WIRE_BYE, NULL);
    CHECK_EVENTUALLY(state_of(STRANGER) == 0 || state_of(STRANGER) == TROUPE_MEMBER_DOWN,
                     PAIR_WAIT_MS);
    CHECK_EQ_U64(state_of(victim), TROUPE_MEMBER_UP);
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(who_has_not_proved_to_be_a_member_is_not_heard_in_its_name),
    CHECK_CASE(who_has_proved_to_be_another_can_not_take_a_member_s_place),
};

CHECK_MAIN("node.forgery", cases)
