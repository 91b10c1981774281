/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Large bodies between two nodes: many at once, and mail that waits behind them. */

#include "gateway/sockaddr.h"
#include "net/link/limits.h"
#include "scene.h"

#define UID_A UINT64_C(0xa1a1a1a1a1)
#define UID_B UINT64_C(0xb2b2b2b2b2)
#define SLOW_SERVICE (TRP_SERVICE_TEST - 1)

static scene_t a, b;
static probe_t source, sink;
static scene_ledger_t ledger;

/* Each of its messages holds up the link thread for several checks of unverified connections. */
static void add_slow_service(scene_t *scene)
{
    scene->end.pause_ms = 3 * TRP_LINK_UNVERIFIED_CHECK_MS;
    REQUIRE_OK(trp_link_service_register(scene->end.link, SLOW_SERVICE, TRP_LINK_ON_LINK_THREAD,
                                         pair_on_service, &scene->end));
}

/* Two nodes; returns the receiver, on b. */
static troupe_ref_t begin(troupe_ref_t *ret_sender, troupe_type_t *ret_type)
{
    memset(&source, 0, sizeof(source));
    memset(&sink, 0, sizeof(sink));
    memset(&ledger, 0, sizeof(ledger));
    scene_open(&a, UID_A);
    scene_prepare(&b, UID_B);
    b.on_made = add_slow_service;
    scene_start(&b);
    scene_connect(&a, &b, NULL);
    *ret_type = scene_type(&a, "large", 16u << 20);
    (void)scene_type(&b, "large", 16u << 20);
    *ret_sender = stage_puppet_at(&a.stage, &source, 0);
    return scene_receiver(&b, &sink, &ledger, 1);
}

static void finish(void)
{
    int64_t before = a.stage.memory_before;
    STAGE_QUIET(&a.stage);
    STAGE_QUIET(&b.stage);
    CHECK_EQ_U64(pair_events(&a.end, TRP_LINK_EVENT_LOST), 0);
    scene_close(&a);
    scene_close(&b);
    CHECK_EQ_I64(trp_memory_live(), before);
}

static void thousands_of_large_bodies_of_one_receive_arrive_in_order(void)
{
    troupe_ref_t from;
    troupe_type_t type;
    static scene_plan_t plan;
    troupe_ref_t to = begin(&from, &type);
    plan = scene_plan(to, 0, 3000, TRP_LINK_ORDINARY_SIZE_MAX + 1);
    plan.type = type;
    plan.burst = plan.len;
    stage_post(&a.stage, from, scene_send_burst, &plan);
    CHECK_EVENTUALLY(atomic_load(&ledger.total) == plan.len, 60000);
    CHECK_EQ_U64(atomic_load(&ledger.disorder), 0);
    finish();
}

/* The first chunks follow the lane's WELCOME at once, and are more than an unverified connection may send. */
static void a_busy_receiver_keeps_a_bulk_lane_that_has_just_opened(void)
{
    static const uint8_t backlog[TRP_LINK_SERVICE_SIZE_MAX / 2];
    static scene_plan_t plan;
    troupe_ref_t from;
    troupe_type_t type;
    trp_sockaddr_t place;
    plan = scene_plan(begin(&from, &type), 0, 1, 4u << 20);
    plan.type = type;
    /* While this connection is open, b checks its unverified connections. */
    REQUIRE_OK(trp_sockaddr_parse(trp_link_bound(b.end.link), &place));
    int stranger = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    REQUIRE(connect(stranger, (const struct sockaddr *)&place.address, place.size) == 0);
    for (int i = 0; i < 24; i++) {
        CHECK_OK(trp_link_control_send(a.end.link, UID_B, SLOW_SERVICE, backlog, sizeof(backlog)));
    }
    CHECK_EVENTUALLY(atomic_load(&b.end.received) > 0, PAIR_WAIT_MS);
    stage_post(&a.stage, from, scene_send_burst, &plan);
    CHECK_EVENTUALLY(atomic_load(&ledger.total) == 1, PAIR_WAIT_MS);
    (void)close(stranger);
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_busy_receiver_keeps_a_bulk_lane_that_has_just_opened),
    CHECK_CASE(thousands_of_large_bodies_of_one_receive_arrive_in_order),
};

CHECK_MAIN("link.bulk", cases)
