/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Large bodies between two nodes: many at once, and mail that waits behind them. */

#include "net/link/limits.h"
#include "scene.h"

#define UID_A UINT64_C(0xa1a1a1a1a1)
#define UID_B UINT64_C(0xb2b2b2b2b2)

static scene_t a, b;
static probe_t source, sink;
static scene_ledger_t ledger;

/* Two nodes; returns the receiver, on b. */
static troupe_ref_t begin(troupe_ref_t *ret_sender, troupe_type_t *ret_type)
{
    memset(&source, 0, sizeof(source));
    memset(&sink, 0, sizeof(sink));
    memset(&ledger, 0, sizeof(ledger));
    scene_open(&a, UID_A);
    scene_open(&b, UID_B);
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

static const check_case_t cases[] = {
    CHECK_CASE(thousands_of_large_bodies_of_one_receive_arrive_in_order),
};

CHECK_MAIN("link.bulk", cases)
