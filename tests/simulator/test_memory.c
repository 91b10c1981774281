/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Memory returns after a burst and after a node has gone, and bodies are aligned wherever they come from. */

#include <troupe/troupe.h>

#include "actor/api/dispatcher.h"
#include "net/link/send/batcher.h"
#include "support/check.h"

#define MIB ((size_t)1024 * 1024)
#define WAIT_MS 10000u

static troupe_sim_t *sim;
static const char zeros[60000];

static troupe_node_t *start(uint32_t nodes)
{
    const troupe_sim_options_t options = {.size = sizeof(options), .nodes = nodes};
    REQUIRE_OK(troupe_sim_create(&options, &sim));
    REQUIRE_OK(troupe_sim_start_all(sim));
    return troupe_sim_node(sim, 0);
}

static troupe_stats_t stats_of(troupe_node_t *node)
{
    troupe_stats_t stats = {.size = sizeof(stats)};
    CHECK_OK(troupe_node_stats(node, WAIT_MS, &stats));
    return stats;
}

static void run_on(troupe_node_t *node, uint32_t dispatcher, trp_task_fn fn)
{
    CHECK_OK(trp_runtime_post(trp_node_runtime(node), dispatcher, fn, NULL, 0));
    troupe_sim_sleep(sim, 100);
}

static void a_burst_returns_within_a_minute(void)
{
    troupe_letter_t *letters[400];
    troupe_inbox_t *inbox = NULL;
    troupe_node_t *node = start(0);
    REQUIRE_OK(troupe_inbox_open(node, NULL, &inbox));
    for (size_t i = 0; i < TRP_ARRAY_LEN(letters); i++) {
        REQUIRE_OK(troupe_inbox_tell(inbox, troupe_inbox_ref(inbox), TROUPE_TYPE_BYTES, zeros, 150 * i, WAIT_MS));
        REQUIRE_OK(troupe_inbox_receive(inbox, WAIT_MS, &letters[i]));
    }
    troupe_letters_free(letters, TRP_ARRAY_LEN(letters));
    CHECK_GT_U64(stats_of(node).pool_kept_bytes, 12 * MIB);
    troupe_sim_sleep(sim, 60000);
    CHECK_LT_U64(stats_of(node).pool_kept_bytes, 5 * MIB);
    troupe_inbox_close(&inbox);
    troupe_sim_destroy(&sim);
}

static trp_buf_t scratch;
static size_t scratch_size;

static void use_scratch(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)payload;
    (void)size;
    trp_dispatcher_add_scratch(d, &scratch);
    trp_buf_clear(&scratch);
    REQUIRE_OK(trp_buf_reserve(&scratch, scratch_size));
    scratch.size = scratch_size;
}

static void a_large_scratch_buffer_is_charged_until_it_is_freed(void)
{
    troupe_node_t *node = start(0);
    trp_buf_init(&scratch, SIZE_MAX);
    scratch_size = 8 * MIB;
    for (int i = 0; i < 5; i++) {
        run_on(node, 0, use_scratch);
        troupe_sim_sleep(sim, 5000);
        CHECK_GT_U64(stats_of(node).pool_bytes, scratch_size);
    }
    troupe_sim_sleep(sim, 20000);
    CHECK_EQ_U64(scratch.capacity, 0);
    CHECK_LT_U64(stats_of(node).pool_bytes, MIB);
    scratch_size = 65 * MIB; /* More than 1/16 of the limit. */
    run_on(node, 0, use_scratch);
    CHECK_EQ_U64(scratch.capacity, 0);
    troupe_sim_destroy(&sim);
}

static size_t outs_len;

static void count_outs(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)payload;
    (void)size;
    outs_len += trp_batcher_of(d)->outs.len;
}

static size_t outs_of(troupe_node_t *node)
{
    outs_len = 0;
    for (uint32_t i = 0; i < trp_node_runtime(node)->len; i++) {
        run_on(node, i, count_outs);
    }
    return outs_len;
}

static void no_dispatcher_keeps_a_node_that_has_gone(void)
{
    troupe_probe_t *near = NULL;
    troupe_probe_t *far = NULL;
    troupe_node_t *node = start(2);
    REQUIRE_OK(troupe_sim_probe(sim, 0, &near));
    REQUIRE_OK(troupe_sim_probe(sim, 1, &far));
    CHECK_OK(troupe_probe_tell(near, troupe_probe_ref(far), TROUPE_TYPE_BYTES, "", 0));
    CHECK_OK(troupe_probe_expect(far, WAIT_MS, NULL));
    CHECK_GT_U64(outs_of(node), 0);
    CHECK_OK(troupe_sim_stop(sim, 1));
    troupe_sim_sleep(sim, 60000);
    CHECK_EQ_U64(outs_of(node), 0);
    troupe_sim_destroy(&sim);
}

static size_t aligned_len;

/* Sends runs of each size, so that a link packs them. */
static troupe_err_t talker_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    aligned_len += (uintptr_t)message->body % 8 == 0;
    for (size_t i = 0; message->type.id == TROUPE_TYPE_TEXT.id && i < 400; i++) {
        CHECK_OK(troupe_tell(self, *(const troupe_ref_t *)message->body, TROUPE_TYPE_BYTES, zeros, 1 + i / 5));
    }
    return TROUPE_OK;
}

static void bodies_are_aligned_to_8_from_any_node(void)
{
    static const troupe_behavior_t talker = {.size = sizeof(talker), .receive = talker_receive};
    troupe_probe_t *probe = NULL;
    troupe_ref_t refs[2];
    (void)start(2);
    REQUIRE_OK(troupe_sim_probe(sim, 0, &probe));
    for (uint32_t i = 0; i < 2; i++) {
        REQUIRE_OK(troupe_node_spawn(troupe_sim_node(sim, i), &talker, NULL, &refs[i]));
        CHECK_OK(troupe_probe_tell(probe, refs[i], TROUPE_TYPE_TEXT, refs, sizeof(refs[0])));
    }
    troupe_sim_sleep(sim, 1000);
    CHECK_EQ_U64(aligned_len, 802);
    troupe_sim_destroy(&sim);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_burst_returns_within_a_minute),
    CHECK_CASE(a_large_scratch_buffer_is_charged_until_it_is_freed),
    CHECK_CASE(no_dispatcher_keeps_a_node_that_has_gone),
    CHECK_CASE(bodies_are_aligned_to_8_from_any_node),
};

CHECK_MAIN("simulator.memory", cases)
