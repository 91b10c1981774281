/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Large bodies for a receiver on another node that takes its time, or whose dispatcher hangs: they wait with
 * their sender, and neither pile up at the receiver nor get lost. */

#include "proxy.h"
#include "scene.h"

#define UID_A UINT64_C(0xa1a1a1a1a1)
#define UID_B UINT64_C(0xb2b2b2b2b2)
#define MIB ((size_t)1024 * 1024)
#define LATE_PATIENCE_MS 60000u

static scene_t a, b;
static proxy_t to_a, to_b;
static probe_t source, sink;
static scene_ledger_t ledger;
static scene_plan_t plan;
static _Atomic bool is_blocked;

static troupe_err_t take_slowly(troupe_actor_t *self, probe_t *probe,
                                const troupe_message_t *message)
{
    (void)usleep(2000);
    return scene_on_number(self, probe, message);
}

/* Takes nothing before it is let go, as a callback that hangs. */
static troupe_err_t take_when_let_go(troupe_actor_t *self, probe_t *probe,
                                     const troupe_message_t *message)
{
    CHECK_TRUE(CHECK_WAIT(!atomic_load(&is_blocked), LATE_PATIENCE_MS));
    return scene_on_number(self, probe, message);
}

/* Two nodes, the second with that ceiling for message memory, and a stream of bodies of 1 MiB to be sent by
 * the first one's source. */
static troupe_ref_t begin(size_t ceiling, uint64_t len, probe_message_fn on_message)
{
    memset(&source, 0, sizeof(source));
    memset(&sink, 0, sizeof(sink));
    memset(&ledger, 0, sizeof(ledger));
    proxy_open(&to_a);
    proxy_open(&to_b);
    scene_prepare(&a, UID_A);
    scene_prepare_below(&b, UID_B, ceiling);
    a.end.options.advertise = to_a.address;
    b.end.options.advertise = to_b.address;
    a.end.options.stall_ms = LATE_PATIENCE_MS; /* Nobody is let go because the machine is slow. */
    a.end.options.silent_ms = 2000;
    scene_start(&a);
    scene_start(&b);
    proxy_lead_to(&to_a, a.end.link);
    proxy_lead_to(&to_b, b.end.link);
    troupe_type_t type = scene_type(&a, "test.large", MIB);
    (void)scene_type(&b, "test.large", MIB);
    scene_connect(&a, &b, NULL);
    plan = scene_plan(scene_receiver(&b, &sink, &ledger, 1), 0, len, MIB);
    plan.type = type;
    sink.on_message = on_message;
    return stage_puppet_at(&a.stage, &source, 0);
}

static void finish(void)
{
    CHECK_EVENTUALLY(atomic_load(&ledger.total) == plan.len, LATE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&ledger.disorder), 0);
    STAGE_QUIET(&a.stage);
    STAGE_QUIET(&b.stage);
    for (uint32_t reason = 0; reason < TROUPE_DROP_LEN; reason++) {
        CHECK_EQ_U64(stage_stats(&a.stage).user.dropped[reason], 0);
        CHECK_EQ_U64(stage_stats(&b.stage).user.dropped[reason], 0);
    }
    scene_close(&a);
    scene_close(&b);
    proxy_end(&to_a);
    proxy_end(&to_b);
}

/* What is on the way when the last burst was sent: 64 MiB park the sender, who sends 50 at a time; at the
 * receiver's node 18 MiB wait for their dispatcher and 16 in the mailbox, and some are put together. */
#define AHEAD_MAX 180u

static void large_bodies_wait_with_their_sender_while_the_receiver_is_late(void)
{
    troupe_ref_t sender = begin(96 * MIB, 400, take_slowly);
    stage_post(&a.stage, sender, scene_send_burst, &plan);
    CHECK_EVENTUALLY(atomic_load(&plan.is_done), LATE_PATIENCE_MS);
    CHECK_GE_U64(atomic_load(&ledger.total) + AHEAD_MAX, plan.len);
    finish();
}

static void a_burst_of_large_bodies_arrives_whole(void)
{
    troupe_ref_t sender = begin(96 * MIB, 200, take_slowly);
    plan.burst = plan.len;
    stage_post(&a.stage, sender, scene_send_burst, &plan);
    finish();
}

static void a_dispatcher_that_hangs_does_not_end_the_session(void)
{
    atomic_store(&is_blocked, true);
    troupe_ref_t sender = begin(96 * MIB, 60, take_when_let_go);
    stage_post(&a.stage, sender, scene_send_burst, &plan);
    CHECK_FALSE(CHECK_WAIT(pair_events(&a.end, TRP_LINK_EVENT_LOST) > 0, 5000 / check_slowness()));
    atomic_store(&is_blocked, false);
    finish();
}

static void bodies_that_wait_for_a_dispatcher_survive_a_broken_connection(void)
{
    atomic_store(&is_blocked, true);
    troupe_ref_t sender = begin(96 * MIB, 60, take_when_let_go);
    stage_post(&a.stage, sender, scene_send_burst, &plan);
    for (uint32_t i = 1; i <= 3; i++) {
        trp_link_peer_info_t info;
        uint64_t before = 0;
        do { /* Until no more of them comes. */
            before = trp_link_peer(b.end.link, UID_A, &info) == TROUPE_OK ? info.bytes_in : 0;
            (void)usleep(100000);
            (void)trp_link_peer(b.end.link, UID_A, &info);
        } while (info.bytes_in - before > 64 * 1024);
        proxy_cut(&to_b);
        CHECK_EVENTUALLY(pair_events(&a.end, TRP_LINK_EVENT_LOST) >= i, PAIR_WAIT_MS);
        CHECK_EVENTUALLY(pair_is_up(&a.end, UID_B), PAIR_WAIT_MS);
    }
    atomic_store(&is_blocked, false);
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(large_bodies_wait_with_their_sender_while_the_receiver_is_late),
    CHECK_CASE(a_burst_of_large_bodies_arrives_whole),
    CHECK_CASE(a_dispatcher_that_hangs_does_not_end_the_session),
    CHECK_CASE(bodies_that_wait_for_a_dispatcher_survive_a_broken_connection),
};

CHECK_MAIN("link.late", cases)
