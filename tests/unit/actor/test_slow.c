/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A receiver that takes its time, on another dispatcher than its sender: this one is parked, whatever the
 * size of what it sends, and nothing is dropped. */

#include <string.h>

#include "base/memory.h"
#include "support/runtime.h"

#define MIB ((size_t)1024 * 1024)

static stage_t stage;
static probe_t source, sink;
static troupe_type_t type;

typedef struct flood {
    troupe_ref_t to;
    uint64_t len;
    uint64_t burst; /* Messages of one turn. */
    size_t size;
    uint64_t sent;
    uint64_t
        taken_at_end; /* What the receiver had taken when the sender had its turn after the last. */
    _Atomic bool is_over;
} flood_t;

/* The receiver: each message takes a while, and must be the next. */
static _Atomic uint64_t taken, disorder;
static uint32_t pause_us;

static troupe_err_t take_slowly(troupe_actor_t *self, probe_t *probe,
                                const troupe_message_t *message)
{
    uint64_t number = 0;
    (void)self;
    (void)probe;
    memcpy(&number, message->body, sizeof(number));
    (void)usleep(pause_us);
    atomic_fetch_add(&disorder, number != atomic_load(&taken));
    atomic_fetch_add(&taken, 1);
    return TROUPE_OK;
}

static troupe_err_t send_flood(troupe_actor_t *self, probe_t *probe, void *argument)
{
    flood_t *flood = argument;
    (void)probe;
    if (flood->sent == flood->len) {
        flood->taken_at_end = atomic_load(&taken);
        atomic_store(&flood->is_over, true);
        return TROUPE_OK;
    }
    uint8_t *body = trp_calloc(1, flood->size);
    for (uint64_t i = 0; body != NULL && i < flood->burst && flood->sent < flood->len; i++) {
        memcpy(body, &flood->sent, sizeof(flood->sent));
        CHECK_OK(troupe_tell(self, flood->to, type, body, flood->size));
        flood->sent++;
    }
    trp_free(body);
    puppet_post(self, troupe_self(self), send_flood, flood);
    return TROUPE_OK;
}

static void begin(const trp_runtime_options_t *runtime, uint32_t receiver_us)
{
    troupe_type_options_t options = TROUPE_TYPE_OPTIONS_INIT;
    memset(&source, 0, sizeof(source));
    memset(&sink, 0, sizeof(sink));
    atomic_store(&taken, 0);
    atomic_store(&disorder, 0);
    pause_us = receiver_us;
    stage_open(&stage, runtime);
    options.name = "test.large";
    options.size_max = MIB;
    REQUIRE_OK(troupe_type_register(&stage.node, &options, &type));
    sink.on_message = take_slowly;
}

/* Runs a flood on a node with that ceiling for message memory (0: the default); at most `ahead_max`
 * messages may be on their way when its sender goes on after the last one. */
static void run_flood(flood_t *flood, uint32_t receiver_us, size_t ceiling, uint64_t ahead_max)
{
    const trp_runtime_options_t options = {.dispatchers = STAGE_DISPATCHERS, .ceiling = ceiling};
    begin(&options, receiver_us);
    flood->to = stage_puppet_at(&stage, &sink, 1);
    stage_post(&stage, stage_puppet_at(&stage, &source, 0), send_flood, flood);
    CHECK_EVENTUALLY(atomic_load(&flood->is_over), 3 * STAGE_PATIENCE_MS);
    CHECK_GE_U64(flood->taken_at_end + ahead_max, flood->len);
    STAGE_QUIET(&stage);
    CHECK_EQ_U64(atomic_load(&taken), flood->len);
    CHECK_EQ_U64(atomic_load(&disorder), 0);
    CHECK_EQ_U64(stage_stats(&stage).user.dropped[TROUPE_DROP_MAILBOX_FULL], 0);
    stage_close(&stage);
}

static void a_burst_of_large_bodies_arrives_whole_and_its_sender_waits(void)
{
    flood_t flood = {.len = 200, .burst = 200, .size = MIB};
    run_flood(&flood, 2000, 0, 60);
}

static void large_bodies_in_a_row_take_little_memory(void)
{
    flood_t flood = {.len = 400, .burst = 1, .size = MIB};
    run_flood(&flood, 500, 192 * MIB, 100);
}

/* With so many others to run that a round does not come to all. */
static troupe_err_t go_round(troupe_actor_t *self, probe_t *probe, void *argument)
{
    if (!atomic_load((_Atomic bool *)argument)) {
        puppet_post(self, troupe_self(self), go_round, argument);
    }
    (void)probe;
    return TROUPE_OK;
}

#define CROWD 300u

static troupe_err_t spawn_crowd(troupe_actor_t *self, probe_t *probe, void *argument)
{
    for (uint32_t i = 0; i < CROWD; i++) {
        troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
        troupe_ref_t ref = troupe_ref_none();
        options.place = TROUPE_PLACE(1);
        CHECK_OK(puppet_spawn(self, probe, &options, &ref));
        puppet_post(self, ref, go_round, argument);
    }
    return TROUPE_OK;
}

static void run_flood_in_crowd(flood_t *flood)
{
    static probe_t crowd;
    memset(&crowd, 0, sizeof(crowd));
    begin(NULL, 500);
    CHECK_OK(stage_do(&stage, stage_puppet_at(&stage, &crowd, 1), spawn_crowd, &flood->is_over));
    flood->to = stage_puppet_at(&stage, &sink, 1);
    stage_post(&stage, stage_puppet_at(&stage, &source, 0), send_flood, flood);
    CHECK_EVENTUALLY(atomic_load(&flood->is_over), 3 * STAGE_PATIENCE_MS);
    STAGE_QUIET(&stage);
    CHECK_EQ_U64(atomic_load(&taken), flood->len);
    CHECK_EQ_U64(atomic_load(&disorder), 0);
    stage_close(&stage);
}

static void a_slow_receiver_in_a_crowd_gets_all_large_bodies(void)
{
    flood_t flood = {.len = 300, .burst = 300, .size = MIB};
    run_flood_in_crowd(&flood);
}

static void a_slow_receiver_in_a_crowd_gets_all_messages_of_middle_size(void)
{
    flood_t flood = {.len = 4000, .burst = 16, .size = 32 * 1024};
    run_flood_in_crowd(&flood);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_burst_of_large_bodies_arrives_whole_and_its_sender_waits),
    CHECK_CASE(large_bodies_in_a_row_take_little_memory),
    CHECK_CASE(a_slow_receiver_in_a_crowd_gets_all_large_bodies),
    CHECK_CASE(a_slow_receiver_in_a_crowd_gets_all_messages_of_middle_size),
};

CHECK_MAIN("actor.slow", cases)
