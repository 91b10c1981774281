/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What output consists of, without sockets: pieces and units, frames aside, laggards, and their memory. */

#include "actor/memory/pool.h"
#include "base/memory.h"
#include "gateway/output/conflation.h"
#include "gateway/output/slow_clients.h"
#include "support/check.h"

typedef struct scene {
    trp_depot_t depot;
    trp_pool_t pool;
    trp_output_memory_t memory;
    trp_random_t random;
    trp_output_queue_t output;
    trp_conflation_t *latest;
} scene_t;

static uint8_t bytes[50000];

static troupe_err_t scene_open(scene_t *scene)
{
    memset(scene, 0, sizeof(*scene));
    trp_random_seed(&scene->random, 1);
    troupe_err_t err = trp_depot_init(&scene->depot, (size_t)64 << 20);
    scene->memory.pool = &scene->pool;
    return err == TROUPE_OK ? trp_pool_open(&scene->pool, &scene->depot) : err;
}

/* All that was counted as waiting is taken back. */
static void scene_close(scene_t *scene)
{
    (void)trp_conflation_clear(&scene->latest, &scene->memory);
    (void)trp_output_clear(&scene->output, &scene->memory);
    trp_output_memory_report(&scene->memory);
    CHECK_EQ_U64(atomic_load(&scene->depot.output), 0);
    trp_pool_close(&scene->pool);
    trp_depot_fini(&scene->depot);
}

static bool put(scene_t *scene, size_t size)
{
    const trp_parts_t parts = {.body = trp_view_make(bytes, size), .frames = 1};
    return trp_output_append(&scene->output, &scene->memory, &parts);
}

static bool put_shared(scene_t *scene, size_t size)
{
    const trp_parts_t parts = {
        .head = trp_view_make("head", 4), .tail = trp_view_make("tail", 4), .frames = 1};
    trp_body_t *body = trp_body_new(&scene->depot, size, false);
    bool is_done =
        body != NULL && trp_output_append_shared(&scene->output, &scene->memory, &parts, body);
    if (body != NULL) {
        trp_body_unref(body);
    }
    return is_done;
}

static bool put_aside(scene_t *scene, uint64_t key, size_t size)
{
    const trp_parts_t parts = {.body = trp_view_make(bytes, size), .frames = 1};
    return trp_conflation_put(&scene->latest, &scene->memory, &scene->random, key, &parts) ==
           TROUPE_OK;
}

/* ---- output ---------------------------------------------------------------------------------- */

static void frames_are_written_with_the_piece_that_they_end_in(void)
{
    scene_t scene;
    REQUIRE_OK(scene_open(&scene));
    CHECK_TRUE(put(&scene, 100) && put(&scene, 40000) && put(&scene, 100));
    CHECK_TRUE(put_shared(&scene, 5000));
    CHECK_EQ_U64(trp_output_frames(&scene.output), 4);
    CHECK_EQ_U64(scene.output.size, 45208);
    trp_output_consume(&scene.output, &scene.memory, 20000);
    CHECK_EQ_U64(scene.output.frames_written, 1);
    trp_output_consume(&scene.output, &scene.memory, 25207);
    CHECK_EQ_U64(scene.output.frames_written + trp_output_frames(&scene.output), 4);
    CHECK_EQ_U64(trp_output_frames(&scene.output), 1);
    trp_output_consume(&scene.output, &scene.memory, 1);
    CHECK_EQ_U64(scene.output.frames_written, 4);
    CHECK_NULL(scene.output.first);
    scene_close(&scene);
}

static void the_first_unit_stays_and_the_oldest_of_the_others_go(void)
{
    scene_t scene;
    REQUIRE_OK(scene_open(&scene));
    trp_output_keep_units(&scene.output, 8192);
    CHECK_TRUE(put(&scene, 5000)); /* Several pieces, but one unit. */
    for (uint32_t i = 0; i < 8; i++) {
        CHECK_TRUE(put(&scene, 900)); /* One a piece of 1 KiB. */
    }
    CHECK_EQ_U64(trp_output_drop(&scene.output, &scene.memory, 1000), 2);
    CHECK_EQ_U64(scene.output.size, 5000 + 6 * 900);
    CHECK_EQ_U64(trp_output_drop(&scene.output, &scene.memory, SIZE_MAX), 6);
    CHECK_EQ_U64(trp_output_frames(&scene.output), 1);
    CHECK_EQ_U64(trp_output_drop(&scene.output, &scene.memory, 1), 0);
    CHECK_TRUE(put_shared(&scene, 3000) && put(&scene, 10));
    CHECK_EQ_U64(trp_output_drop(&scene.output, &scene.memory, 1), 1); /* With head and tail. */
    CHECK_EQ_U64(scene.output.size, 5010);
    scene_close(&scene);
}

/* ---- aside ----------------------------------------------------------------------------------- */

static void a_newer_frame_takes_the_turn_of_its_key(void)
{
    scene_t scene;
    struct iovec pieces[4];
    REQUIRE_OK(scene_open(&scene));
    CHECK_TRUE(put_aside(&scene, 7, 3000) && put_aside(&scene, 8, 4000));
    CHECK_TRUE(put_aside(&scene, 7, 5000));
    CHECK_EQ_U64(trp_conflation_len(scene.latest), 2);
    CHECK_EQ_U64(trp_conflation_size(scene.latest, 7), 5000);
    CHECK_EQ_U64(scene.latest->size, 9000);
    trp_conflation_join(&scene.latest, &scene.output, &scene.memory, 1);
    CHECK_EQ_U64(scene.output.size, 5000);
    trp_conflation_join(&scene.latest, &scene.output, &scene.memory, SIZE_MAX);
    CHECK_NULL(scene.latest);
    CHECK_EQ_U64(trp_output_peek(&scene.output, pieces, TRP_ARRAY_LEN(pieces)), 2);
    CHECK_EQ_U64(pieces[0].iov_len, 5000);
    CHECK_EQ_U64(pieces[1].iov_len, 4000);
    CHECK_EQ_U64(trp_output_frames(&scene.output), 2);
    scene_close(&scene);
}

/* ---- without memory -------------------------------------------------------------------------- */

/* What fails leaves all as it was. */
static troupe_err_t put_all_ways(void *user)
{
    scene_t scene;
    (void)user;
    troupe_err_t err = scene_open(&scene);
    bool is_done = err == TROUPE_OK && put(&scene, 100) && put(&scene, 40000) &&
                   put_shared(&scene, 5000) && put_shared(&scene, 200000);
    for (uint64_t key = 0; key < 100 && is_done; key++) {
        uint64_t len = trp_conflation_len(scene.latest);
        is_done = put_aside(&scene, key, 1000);
        CHECK_EQ_U64(trp_conflation_len(scene.latest), len + (is_done ? 1 : 0));
    }
    if (is_done) { /* A free may ask for a magazine, and does without one. */
        CHECK_EQ_U64(trp_memory_fail_off(), 0);
    }
    if (err == TROUPE_OK) {
        scene_close(&scene);
    } else {
        trp_depot_fini(&scene.depot);
    }
    return is_done ? TROUPE_OK : TROUPE_ENOMEM;
}

static void without_memory_nothing_is_half_done(void)
{
    CHECK_ALLOCATIONS(put_all_ways, NULL);
}

/* ---- laggards -------------------------------------------------------------------------------- */

static void the_slowest_of_the_node_is_found(void)
{
    static trp_slow_clients_board_t board;
    trp_slow_clients_t here;
    trp_slow_clients_t there;
    trp_list_link_t links[3] = {{NULL, NULL}};
    trp_slow_clients_init(&here, &board, 0);
    trp_slow_clients_init(&there, &board, 5);
    CHECK_NULL(trp_slow_clients_slowest(&here, TRP_SLOW_CLIENT_SESSION));
    uint8_t small = trp_slow_clients_place(&here, TRP_SLOW_CLIENT_SESSION, &links[0], 0, 1);
    uint8_t large = trp_slow_clients_place(&here, TRP_SLOW_CLIENT_UDP, &links[1], 0, 1 << 20);
    CHECK_EQ_PTR(trp_slow_clients_slowest(&here, TRP_SLOW_CLIENT_UDP), &links[1]);
    CHECK_NULL(trp_slow_clients_slowest(&here, TRP_SLOW_CLIENT_SESSION));
    uint8_t other = trp_slow_clients_place(&there, TRP_SLOW_CLIENT_SESSION, &links[2], 0, 1 << 22);
    CHECK_EQ_U64(trp_slow_clients_find(&here), 5);
    CHECK_EQ_U64(trp_slow_clients_place(&there, TRP_SLOW_CLIENT_SESSION, &links[2], other, 0), 0);
    CHECK_EQ_U64(trp_slow_clients_find(&there), 0);
    CHECK_EQ_U64(trp_slow_clients_place(&here, TRP_SLOW_CLIENT_UDP, &links[1], large, 0), 0);
    CHECK_NULL(trp_slow_clients_slowest(&here, TRP_SLOW_CLIENT_UDP));
    CHECK_EQ_PTR(trp_slow_clients_slowest(&here, TRP_SLOW_CLIENT_SESSION), &links[0]);
    /* There is no higher rank. */
    small = trp_slow_clients_place(&here, TRP_SLOW_CLIENT_SESSION, &links[0], small, SIZE_MAX);
    CHECK_EQ_U64(small, TRP_SLOW_CLIENT_RANKS - 1);
    CHECK_EQ_U64(trp_slow_clients_place(&here, TRP_SLOW_CLIENT_SESSION, &links[0], small, 0), 0);
    CHECK_NULL(trp_slow_clients_slowest(&here, TRP_SLOW_CLIENT_SESSION));
}

static const check_case_t cases[] = {
    CHECK_CASE(frames_are_written_with_the_piece_that_they_end_in),
    CHECK_CASE(the_first_unit_stays_and_the_oldest_of_the_others_go),
    CHECK_CASE(a_newer_frame_takes_the_turn_of_its_key),
    CHECK_CASE(without_memory_nothing_is_half_done),
    CHECK_CASE(the_slowest_of_the_node_is_found),
};

CHECK_MAIN("gateway.queue", cases)
