/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A spinner, or the receiver of a flood, has the socket to itself. Then the link thread gets it back. */

#include "actor/runtime.h"
#include "net/link/state.h"
#include "scene.h"

#define UID_A UINT64_C(0xa1a1a1a1a1)
#define UID_B UINT64_C(0xb2b2b2b2b2)
#define FLOOD_LEN 50u /* One burst, and so one frame. */
#define FLOOD_SIZE 2000u
#define TRIES_MAX 2000u

static struct fixture {
    scene_t a, b;
    trp_link_t *link; /* Of `b`, which receives. */
    probe_t sender, flooded, bystander;
    troupe_ref_t from, to_flooded, to_bystander;
    _Atomic uint64_t flooded_len, bystander_len;
    _Atomic bool may_hang, hangs;
} fixture;

static bool is_leased(void)
{
    return atomic_load(&fixture.link->shared_read.lease_end_ns) > trp_clock_now();
}

static troupe_err_t on_flood(troupe_actor_t *self TRP_UNUSED, probe_t *probe TRP_UNUSED,
                             const troupe_message_t *message TRP_UNUSED)
{
    if (atomic_load(&fixture.may_hang) && is_leased()) {
        atomic_store(&fixture.hangs, true);
        (void)CHECK_WAIT(!atomic_load(&fixture.may_hang), 2 * PAIR_WAIT_MS);
    }
    atomic_fetch_add(&fixture.flooded_len, 1);
    return TROUPE_OK;
}

static troupe_err_t on_bystander(troupe_actor_t *self TRP_UNUSED, probe_t *probe TRP_UNUSED,
                                 const troupe_message_t *message TRP_UNUSED)
{
    atomic_fetch_add(&fixture.bystander_len, 1);
    return TROUPE_OK;
}

static void begin(void)
{
    memset(&fixture, 0, sizeof(fixture));
    scene_open(&fixture.a, UID_A);
    scene_open(&fixture.b, UID_B);
    scene_connect(&fixture.a, &fixture.b, NULL);
    fixture.link = fixture.b.end.link;

    fixture.flooded.on_message = on_flood;
    fixture.bystander.on_message = on_bystander;
    fixture.from = stage_puppet_at(&fixture.a.stage, &fixture.sender, 0);
    fixture.to_flooded = stage_puppet_at(&fixture.b.stage, &fixture.flooded, 0);
    fixture.to_bystander = stage_puppet_at(&fixture.b.stage, &fixture.bystander, 1);
}

static void end(void)
{
    STAGE_QUIET(&fixture.a.stage);
    STAGE_QUIET(&fixture.b.stage);
    scene_close(&fixture.a);
    scene_close(&fixture.b);
}

static void send_burst(troupe_ref_t to, uint64_t len, size_t size)
{
    scene_plan_t plan = scene_plan(to, 0, len, size);
    CHECK_OK(stage_do(&fixture.a.stage, fixture.from, scene_send_burst, &plan));
}

/* Sends one burst after the other, until the receiver hangs with a lease. Returns the number of messages. */
static uint64_t send_until_leased(size_t size, uint32_t tries_max)
{
    uint64_t sent = 0;
    atomic_store(&fixture.may_hang, true);
    for (uint32_t i = 0; i < tries_max && !atomic_load(&fixture.hangs); i++) {
        send_burst(fixture.to_flooded, FLOOD_LEN, size);
        sent += FLOOD_LEN;
        CHECK_EVENTUALLY(atomic_load(&fixture.flooded_len) == sent || atomic_load(&fixture.hangs), PAIR_WAIT_MS);
    }
    return sent;
}

static bool link_thread_is_in_set(void)
{
    trp_thread_lock_begin(&fixture.link->thread_lock);
    const bool is_in_set = !fixture.link->shared_read.must_poll;
    trp_thread_lock_end(&fixture.link->thread_lock);
    return is_in_set;
}

static void a_receiver_that_hangs_with_a_lease_holds_up_nobody(void)
{
    begin();
    const uint64_t sent = send_until_leased(FLOOD_SIZE, TRIES_MAX);
    REQUIRE(atomic_load(&fixture.hangs));

    send_burst(fixture.to_flooded, FLOOD_LEN, FLOOD_SIZE);
    send_burst(fixture.to_bystander, 1, 32);
    CHECK_EVENTUALLY(atomic_load(&fixture.bystander_len) == 1, PAIR_WAIT_MS);
    CHECK_EVENTUALLY(link_thread_is_in_set(), PAIR_WAIT_MS);

    atomic_store(&fixture.may_hang, false);
    CHECK_EVENTUALLY(atomic_load(&fixture.flooded_len) == sent + FLOOD_LEN, PAIR_WAIT_MS);
    end();
}

static void small_frames_earn_no_lease(void)
{
    begin();
    (void)send_until_leased(32, 50);
    CHECK_EQ_U64(atomic_load(&fixture.link->shared_read.lease_end_ns), 0);
    atomic_store(&fixture.may_hang, false);
    end();
}

/* Returns whether the link thread has left the set. Its next round brings it back. */
static bool begin_spin(const trp_link_reading_t *reading)
{
    return reading->begin_spin(reading->context, false) && !link_thread_is_in_set();
}

static void the_read_after_a_spin_gives_the_socket_back(void)
{
    begin();
    const trp_link_reading_t *reading = &trp_runtime_core(fixture.b.stage.node.runtime)->link_wait.link;
    CHECK_EVENTUALLY(begin_spin(reading), PAIR_WAIT_MS);

    CHECK_FALSE(reading->read(reading->context, NULL, false));
    CHECK_EVENTUALLY(link_thread_is_in_set(), PAIR_WAIT_MS);
    send_burst(fixture.to_bystander, 1, 32);
    CHECK_EVENTUALLY(atomic_load(&fixture.bystander_len) == 1, PAIR_WAIT_MS);
    end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_receiver_that_hangs_with_a_lease_holds_up_nobody),
    CHECK_CASE(small_frames_earn_no_lease),
    CHECK_CASE(the_read_after_a_spin_gives_the_socket_back),
};

CHECK_MAIN("unit.link.shared_read", cases)
