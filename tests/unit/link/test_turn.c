/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Dispatchers that send in the link thread's place, and their disputes with it. */

#include <unistd.h>

#include "actor/runtime.h"
#include "net/link/state.h"
#include "rally.h"

#define UID_A UINT64_C(0xa1a1a1a1a1)
#define UID_B UINT64_C(0xb2b2b2b2b2)
#define RALLIES_LEN 8u

typedef struct court {
    scene_t a, b;
    rally_t rallies[RALLIES_LEN];
} court_t;

static void court_open(court_t *court)
{
    scene_open(&court->a, UID_A);
    scene_open(&court->b, UID_B);
    scene_connect(&court->a, &court->b, NULL);
}

static void court_close(court_t *court)
{
    int64_t before = court->a.stage.memory_before;
    STAGE_QUIET(&court->a.stage);
    STAGE_QUIET(&court->b.stage);
    scene_close(&court->a);
    scene_close(&court->b);
    CHECK_EQ_I64(trp_memory_live(), before);
}

static void court_begin(court_t *court, uint64_t len)
{
    for (uint32_t i = 0; i < RALLIES_LEN; i++) {
        rally_begin(&court->rallies[i], &court->a, &court->b, i % SCENE_DISPATCHERS, len);
    }
}

static void a_link_that_sleeps_is_not_woken_for_a_small_message(void)
{
    static court_t court;
    court_open(&court);
    rally_t *rally = &court.rallies[0];
    rally_begin(rally, &court.a, &court.b, 0, 2); /* Opens the lane, and ends at the server. */
    CHECK_EVENTUALLY(rally_is_over(rally), PAIR_WAIT_MS);
    trp_waker_t *waker = court.a.end.link->work_queue.waker;
    uint64_t before = atomic_load(&waker->wakeups);
    const uint64_t len = 100;
    for (uint64_t i = 0; i < len; i++) {
        rally->len = 3 + i; /* Each ball is the last. */
        (void)CHECK_WAIT(atomic_load(&waker->is_sleeping), PAIR_WAIT_MS);
        stage_post(&court.a.stage, rally->near, rally_serve, rally);
        CHECK_EVENTUALLY(rally_is_over(rally), PAIR_WAIT_MS);
    }
    /* Now and then it has just come to itself, for an acknowledgement or a ping. */
    uint64_t wakeups = atomic_load(&waker->wakeups) - before;
    CHECK_LT_U64(wakeups, len / 2);
    CHECK_EQ_U64(atomic_load(&rally->disorder), 0);
    court_close(&court);
}

/* Each count makes the link thread take its turn while dispatchers want it. */
static void balls_fly_while_the_link_thread_works(void)
{
    static court_t court;
    court_open(&court);
    court_begin(&court, check_count(3000, 100000));
    for (uint32_t i = 0; i < RALLIES_LEN; i++) {
        while (!rally_is_over(&court.rallies[i])) {
            uint64_t hits = atomic_load(&court.rallies[i].hits);
            (void)stage_stats(&court.a.stage);
            (void)pair_send(&court.b.end, UID_A, 1);
            if (!CHECK_WAIT(atomic_load(&court.rallies[i].hits) != hits, PAIR_WAIT_MS)) {
                break;
            }
        }
        CHECK_EQ_U64(atomic_load(&court.rallies[i].hits), court.rallies[i].len);
        CHECK_EQ_U64(atomic_load(&court.rallies[i].disorder), 0);
    }
    court_close(&court);
}

static void a_link_may_stop_while_dispatchers_send(void)
{
    static court_t court;
    court_open(&court);
    court_begin(&court, UINT64_MAX);
    for (uint32_t i = 0; i < RALLIES_LEN; i++) {
        CHECK_EVENTUALLY(atomic_load(&court.rallies[i].hits) > 20, PAIR_WAIT_MS);
    }
    trp_link_stop(court.a.end.link);
    STAGE_QUIET(&court.a.stage); /* Nobody plays any more, and no ball is unaccounted for. */
    for (uint32_t i = 0; i < RALLIES_LEN; i++) {
        CHECK_EQ_U64(atomic_load(&court.rallies[i].disorder), 0);
    }
    court_close(&court);
}

/* Its link thread acknowledges nothing while the test has its turn. */
static void a_peer_that_is_behind_gets_everything_in_few_frames(void)
{
    static court_t court;
    static probe_t sender;
    static scene_plan_t plan;
    const uint64_t len = 2000;
    court_open(&court);
    troupe_ref_t from = stage_puppet_at(&court.a.stage, &sender, 0);
    trp_peer_t *peer = trp_link_peer_table_find(&court.a.end.link->registry, UID_B);
    REQUIRE_NOT_NULL(peer);
    plan = scene_plan((troupe_ref_t){UID_B, trp_id_make(0, TRP_SLOT_DISPATCHER, 1)}, 0, 1, 32);
    CHECK_OK(stage_do(&court.a.stage, from, scene_send_burst, &plan)); /* Opens the lane. */
    CHECK_EVENTUALLY(stage_stats(&court.b.stage).user.received == 1, PAIR_WAIT_MS);
    trp_thread_lock_begin(&court.b.end.link->thread_lock);
    const uint64_t began_ms = check_now_ms();
    while (++plan.len <= len) {
        CHECK_OK(stage_do(&court.a.stage, from, scene_send_burst, &plan));
    }
    CHECK_EVENTUALLY(atomic_load(&peer->messages_out) >= len, PAIR_WAIT_MS);
    const uint64_t periods = (check_now_ms() - began_ms) / TRP_LINK_GATHER_MS + 1;
    CHECK_LE_U64(atomic_load(&peer->frames_out), 2 * TRP_LINK_GATHER_FRAMES + periods);
    trp_thread_lock_end(&court.b.end.link->thread_lock);
    trp_peer_unref(&peer);
    CHECK_EVENTUALLY(stage_stats(&court.b.stage).user.received == len, PAIR_WAIT_MS);
    court_close(&court);
}

static troupe_err_t serve_both(troupe_actor_t *self, probe_t *probe, void *argument)
{
    rally_t *rallies = argument;
    puppet_post(self, rallies[1].near, rally_serve, &rallies[1]);
    return rally_serve(self, probe, &rallies[0]);
}

/* The two copies follow each other closely, but the requests do not. Any poll would change the score. */
static void sparse_requests_to_two_nodes_lead_to_no_poll(void)
{
    static scene_t scenes[3];
    static rally_t rallies[2];
    for (size_t i = 0; i < TRP_ARRAY_LEN(scenes); i++) {
        scene_prepare(&scenes[i], UID_A + i);
        scenes[i].end.options.is_direct = true;
        scenes[i].stage.node.runtime->options.has_two_processors = true;
        scene_start(&scenes[i]);
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(rallies); i++) {
        scene_connect(&scenes[0], &scenes[i + 1], NULL);
        rally_begin(&rallies[i], &scenes[0], &scenes[i + 1], 0, 2);
        CHECK_EVENTUALLY(rally_is_over(&rallies[i]), PAIR_WAIT_MS);
    }
    trp_link_wait_t *wait = &trp_runtime_core(scenes[0].stage.node.runtime)->link_wait;
    for (uint64_t round = 0; round < 50; round++) {
        (void)usleep(2000);
        atomic_store(&wait->expects_answer, false);
        atomic_store(&wait->pause_end_ns, 0);
        rallies[0].len += 2;
        rallies[1].len += 2;
        stage_post(&scenes[0].stage, rallies[0].near, serve_both, rallies);
        CHECK_EVENTUALLY(rally_is_over(&rallies[0]) && rally_is_over(&rallies[1]), PAIR_WAIT_MS);
        CHECK_FALSE(atomic_load(&wait->expects_answer));
        CHECK_EQ_U64(atomic_load(&wait->pause_end_ns), 0);
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(scenes); i++) {
        scene_close(&scenes[i]);
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(a_link_that_sleeps_is_not_woken_for_a_small_message),
    CHECK_CASE(balls_fly_while_the_link_thread_works),
    CHECK_CASE(a_link_may_stop_while_dispatchers_send),
    CHECK_CASE(a_peer_that_is_behind_gets_everything_in_few_frames),
    CHECK_CASE(sparse_requests_to_two_nodes_lead_to_no_poll),
};

CHECK_MAIN("link.turn", cases)
