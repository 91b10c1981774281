/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Connections beside the control lane's that lead nowhere: what is sent on them must not wait for ever. */

#include "puppeteer.h"
#include "scene.h"

#define UID_A UINT64_C(0xa1a1a1a1a1)
#define UID_B UINT64_C(0xb2b2b2b2b2)

static scene_t a, b;
static probe_t source, sink;
static scene_ledger_t ledger;
static scene_plan_t plan;

static void prepare(void)
{
    memset(&source, 0, sizeof(source));
    memset(&sink, 0, sizeof(sink));
    memset(&ledger, 0, sizeof(ledger));
    scene_prepare(&a, UID_A);
}

static void send_ten(troupe_ref_t to)
{
    plan = scene_plan(to, 0, 10, 16);
    stage_post(&a.stage, stage_puppet_at(&a.stage, &source, 0), scene_send_burst, &plan);
    CHECK_EVENTUALLY(atomic_load(&plan.is_done), PAIR_WAIT_MS);
}

/* ---- a peer that answers pings and takes no mail --------------------------------------------- */

/* Answers pings until the link begins anew; the nonce of that HELLO, or 0. */
static uint64_t answer_pings(puppet_t *puppet, uint32_t conn)
{
    puppet_frame_t frame;
    while (puppet_listen(puppet, &frame)) {
        if (frame.kind == TRP_FRAME_HELLO) {
            return frame.pair.nonce;
        }
        if (frame.kind == TRP_FRAME_PING) {
            trp_frame_header_t pong = {
                .kind = TRP_FRAME_PONG, .lane = TRP_LANE_CONTROL, .sequence = frame.sequence};
            puppet_say(puppet, conn, pong, NULL);
        }
    }
    return 0;
}

static void a_lane_that_is_not_taken_ends_the_session(void)
{
    static puppet_t puppet;
    prepare();
    a.end.options.silent_ms = 2500;
    scene_start(&a);
    puppet_open(&puppet, UID_B);
    CHECK_OK(trp_link_dial(a.end.link, puppet.address, 0));
    uint64_t first = puppet_hear(&puppet, TRP_FRAME_HELLO).pair.nonce;
    uint32_t conn = puppet_hello(&puppet, a.end.link, 77, first);
    REQUIRE(CHECK_WAIT(pair_is_up(&a.end, UID_B), PAIR_WAIT_MS));
    send_ten((troupe_ref_t){UID_B, trp_id_make(0, 1, 1)});
    uint64_t next = answer_pings(&puppet, conn);
    CHECK_NE_U64(next, 0);
    CHECK_NE_U64(next, first);
    CHECK_EQ_U64(pair_events(&a.end, TRP_LINK_EVENT_LOST), 1);
    CHECK_EQ_U64(stage_stats(&a.stage).user.in_flight, 10); /* They wait for the next session. */
    scene_close(&a);
    puppet_close(&puppet);
}

/* ---- a peer without memory for a lane -------------------------------------------------------- */

static void fail_until_lost(pair_end_t *end)
{
    if (pair_events(end, TRP_LINK_EVENT_LOST) == 0) {
        trp_memory_fail_after(0);
        end->on_link = fail_until_lost;
    } else {
        (void)trp_memory_fail_off();
    }
}

static void a_lane_that_there_is_no_memory_for_ends_the_session_and_nothing_is_lost(void)
{
    prepare();
    scene_start(&a);
    scene_open(&b, UID_B);
    scene_connect(&a, &b, NULL);
    troupe_ref_t to = scene_receiver(&b, &sink, &ledger, 1);
    b.end.on_link = fail_until_lost;
    CHECK_OK(trp_link_dial(b.end.link, "127.0.0.1:1", 0)); /* Makes an event. */
    CHECK_EVENTUALLY(pair_events(&b.end, TRP_LINK_EVENT_FAILED) >= 1, PAIR_WAIT_MS);
    send_ten(to);
    CHECK_EVENTUALLY(atomic_load(&ledger.total) == 10, PAIR_WAIT_MS);
    CHECK_EQ_U64(atomic_load(&ledger.disorder), 0);
    CHECK_GE_U64(pair_events(&b.end, TRP_LINK_EVENT_LOST), 1);
    STAGE_QUIET(&a.stage);
    scene_close(&a);
    scene_close(&b);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_lane_that_is_not_taken_ends_the_session),
    CHECK_CASE(a_lane_that_there_is_no_memory_for_ends_the_session_and_nothing_is_lost),
};

CHECK_MAIN("link.lanes", cases)
