/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of which servant a client without a node gets. */

#include <string.h>

#include "actor/api/message.h"
#include "rpc/discovery/directory.h"
#include "support/check.h"

#define HERE 7u /* The node's uid. */

static void the_nearest_servant_is_found(void)
{
    trp_service_directory_t known;
    trp_servant_info_t here[2] = {{.contract = 1, .is_reachable = true, .name = "a.b"},
                                  {.contract = 1, .is_reachable = true, .name = "a.b"}};
    trp_servant_info_t there = {.contract = 1, .is_reachable = true, .name = "a.b"};
    here[0].servant = (troupe_ref_t){HERE, trp_id_make(0, 5, 1)};
    here[1].servant = (troupe_ref_t){HERE, trp_id_make(1, 5, 1)};
    there.servant = (troupe_ref_t){HERE + 1, trp_id_make(1, 5, 1)};
    trp_service_directory_init(&known);
    trp_balancer_choice_t choice;
    trp_seek_t seek = {.near = {HERE, trp_id_make(1, 9, 1)}, .contract = 1};
    trp_seek_t by_name = {.near = seek.near, .name = trp_view_from_string("a.b")};
    CHECK_FALSE(trp_service_directory_find(&known, &seek, &choice));
    CHECK_OK(trp_service_directory_set_node(&known, HERE + 1, &there, 1));
    CHECK_TRUE(trp_service_directory_find(&known, &seek, &choice));
    CHECK_TRUE(troupe_ref_equal(choice.servant, there.servant));
    CHECK_OK(trp_service_directory_set_node(&known, HERE, here, 2));
    for (uint32_t i = 0; i < 2; i++) {
        seek.near.id = trp_id_make(i, 9, 1);
        by_name.near.id = seek.near.id;
        CHECK_TRUE(trp_service_directory_find(&known, &seek, &choice));
        CHECK_TRUE(troupe_ref_equal(choice.servant, here[i].servant));
        CHECK_TRUE(trp_service_directory_find(&known, &by_name, &choice));
        CHECK_TRUE(troupe_ref_equal(choice.servant, here[i].servant));
    }
    seek.near.id = trp_id_make(2, 9, 1);
    CHECK_TRUE(trp_service_directory_find(&known, &seek, &choice));
    CHECK_EQ_U64(choice.servant.node, HERE);
    trp_service_directory_fini(&known);
}

#define SERVANTS 5u

static void equals_take_turns(void)
{
    trp_service_directory_t known;
    trp_servant_info_t all[SERVANTS];
    uint32_t counts[SERVANTS] = {0};
    memset(all, 0, sizeof(all));
    for (uint32_t i = 0; i < SERVANTS; i++) {
        all[i] = (trp_servant_info_t){.contract = 1, .is_reachable = i != 2, .name = "a.b"};
        all[i].servant = (troupe_ref_t){HERE + 1, trp_id_make(0, i, 1)};
    }
    trp_service_directory_init(&known);
    CHECK_OK(trp_service_directory_set_node(&known, HERE + 1, all, SERVANTS));
    trp_seek_t seek = {.near = {HERE, trp_id_make(0, 9, 1)}, .contract = 1};
    trp_balancer_choice_t choice;
    for (uint32_t i = 0; i < 4 * 10; i++) {
        CHECK_TRUE(trp_service_directory_find(&known, &seek, &choice));
        counts[trp_id_slot(choice.servant.id)]++;
    }
    for (uint32_t i = 0; i < SERVANTS; i++) {
        CHECK_EQ_U64(counts[i], i != 2 ? 10 : 0);
    }
    seek.failed = all[0].servant;
    seek.home = all[1].servant;
    for (uint32_t i = 0; i < 10; i++) {
        CHECK_TRUE(trp_service_directory_find(&known, &seek, &choice));
        CHECK_TRUE(troupe_ref_equal(choice.servant, all[1].servant));
    }
    trp_service_directory_fini(&known);
}

/* So a client can look at one after the other, and sees when it has seen them all. */
static void versions_come_in_a_circle(void)
{
    const uint64_t versions[] = {7, UINT64_MAX, 1, UINT64_C(1) << 63};
    const uint64_t circle[] = {1, 7, UINT64_C(1) << 63, UINT64_MAX, 1};
    trp_service_directory_t known;
    trp_servant_info_t all[4];
    memset(all, 0, sizeof(all));
    for (uint32_t i = 0; i < 4; i++) {
        all[i] = (trp_servant_info_t){.contract = versions[i], .is_reachable = true, .name = "a.b"};
        all[i].servant = (troupe_ref_t){HERE, trp_id_make(0, i, 1)};
    }
    trp_service_directory_init(&known);
    CHECK_OK(trp_service_directory_set_node(&known, HERE, all, 4));
    trp_seek_t seek = {.near = {HERE, trp_id_make(0, 9, 1)}, .name = trp_view_from_string("a.b")};
    trp_balancer_choice_t choice;
    for (uint32_t i = 0; i < 4; i++) {
        seek.contract = versions[i];
        seek.is_next = false;
        CHECK_TRUE(trp_service_directory_find(&known, &seek, &choice));
        CHECK_EQ_U64(choice.contract, versions[i]);
        seek.contract = circle[i];
        seek.is_next = true;
        CHECK_TRUE(trp_service_directory_find(&known, &seek, &choice));
        CHECK_EQ_U64(choice.contract, circle[i + 1]);
    }
    CHECK_OK(trp_service_directory_set_node(&known, HERE, all, 1));
    seek.contract = 7;
    CHECK_TRUE(trp_service_directory_find(&known, &seek, &choice));
    CHECK_EQ_U64(choice.contract, 7);
    trp_service_directory_fini(&known);
}

/* Threads that share a proxy may each see another servant fail. */
static void who_has_an_instance_is_left_only_when_it_fails_itself(void)
{
    const trp_balancer_choice_t all[] = {{.servant = {HERE, trp_id_make(0, 1, 1)}},
                                         {.servant = {HERE, trp_id_make(0, 2, 1)}},
                                         {.servant = {HERE + 1, trp_id_make(0, 1, 1)}}};
    trp_balancer_t choices = {0};
    trp_balancer_choice_t choice;
    trp_balancer_begin(&choices, 3, false);
    for (uint32_t i = 0; i < 3; i++) {
        trp_balancer_add(&choices, &all[i]);
    }
    trp_balancer_mark(&choices);
    trp_balancer_end(&choices);
    for (uint32_t home = 0; home < 3; home++) {
        for (uint32_t failed = 0; failed < 3; failed++) {
            const trp_balancer_options_t wish = {.key_hash = 1,
                                                 .home = trp_key_rank(all[home].servant, 1, false),
                                                 .failed = all[failed].servant};
            CHECK_TRUE(trp_balancer_take(&choices, &wish, &choice));
            CHECK_EQ_I64(troupe_ref_equal(choice.servant, all[home].servant), home != failed);
        }
    }
    trp_balancer_fini(&choices);
}

/* Each client connects, which asks for a place and for the description, and calls once. */
static void equals_take_turns_with_short_connections(void)
{
    trp_service_directory_t known;
    trp_servant_info_t all[6];
    memset(all, 0, sizeof(all));
    for (uint32_t i = 0; i < 6; i++) {
        all[i] = (trp_servant_info_t){.contract = 1, .is_reachable = true, .name = "a.b"};
        all[i].servant = (troupe_ref_t){HERE + 1, trp_id_make(0, i, 1)};
    }
    trp_service_directory_init(&known);
    for (uint32_t len = 1; len <= 6; len++) {
        uint32_t counts[6] = {0};
        CHECK_OK(trp_service_directory_set_node(&known, HERE + 1, all, len));
        for (uint32_t i = 0; i < len * 10; i++) {
            trp_balancer_choice_t choice;
            trp_seek_t seek = {.near = {HERE, trp_id_make(0, 9, 1)}, .contract = 1};
            CHECK_TRUE(trp_service_directory_find(&known, &seek, &choice));
            counts[trp_id_slot(choice.servant.id)]++;
            seek.purpose = TRP_SEEK_PLACE;
            CHECK_TRUE(trp_service_directory_find(&known, &seek, &choice));
            seek.purpose = TRP_SEEK_DESCRIPTION;
            seek.name = trp_view_from_string("a.b");
            CHECK_TRUE(trp_service_directory_find(&known, &seek, &choice));
        }
        for (uint32_t i = 0; i < len; i++) {
            CHECK_EQ_U64(counts[i], 10);
        }
    }
    trp_service_directory_fini(&known);
}

static const check_case_t cases[] = {
    CHECK_CASE(who_has_an_instance_is_left_only_when_it_fails_itself),
    CHECK_CASE(equals_take_turns_with_short_connections),
    CHECK_CASE(equals_take_turns),
    CHECK_CASE(versions_come_in_a_circle),
    CHECK_CASE(the_nearest_servant_is_found),
};

CHECK_MAIN("rpc.near", cases)
