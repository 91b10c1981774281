/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of calls that are given up while they wait for their servant: they are counted, and never run. */

#include <troupe/troupe.h>

#include <stdatomic.h>
#include <string.h>

#include "calc.h"
#include "support/check.h"

#define CALLS 100
#define WAIT_MS 20000u

/* ---- a servant that is busy until the gate opens ----------------------------------------------- */

static _Atomic bool gate_is_open;
static _Atomic uint32_t gate_entered;
static _Atomic uint32_t gate_adds;
static _Atomic uint32_t gate_kept;
static _Atomic uint32_t gate_ended;

static troupe_err_t gate_ping(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    (void)self;
    (void)state;
    (void)call;
    atomic_fetch_add(&gate_entered, 1);
    CHECK_EVENTUALLY(atomic_load(&gate_is_open), 3 * WAIT_MS);
    return TROUPE_OK;
}

static troupe_err_t gate_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const calc_pair_t *request)
{
    (void)self;
    (void)state;
    atomic_fetch_add(&gate_adds, 1);
    return troupe_call_reply(call, &(calc_sum_t){request->a + request->b});
}

/* Takes nothing for so many milliseconds. */
static troupe_err_t gate_note(troupe_actor_t *self, void *state, troupe_call_t *call,
                              const calc_pair_t *request)
{
    (void)state;
    (void)call;
    CHECK_OK(troupe_hold(self, (uint32_t)request->a));
    atomic_fetch_add(&gate_entered, 1);
    return TROUPE_OK;
}

static troupe_err_t gate_later(troupe_actor_t *self, void *state, troupe_call_t *call,
                               const calc_pair_t *request)
{
    troupe_due_t due;
    (void)self;
    (void)state;
    (void)request;
    atomic_fetch_add(&gate_kept, 1);
    return troupe_call_defer(call, &due);
}

static troupe_err_t gate_on_due(troupe_actor_t *self, void *state, troupe_due_t due,
                                troupe_due_event_t event)
{
    (void)self;
    (void)state;
    (void)due;
    atomic_fetch_add(&gate_ended, event == TROUPE_DUE_ENDED ? 1 : 0);
    return TROUPE_OK;
}

static const calc_desk_methods_t gate_methods = {
    .add = gate_add, .note = gate_note, .ping = gate_ping, .later = gate_later};

/* ---- scenes ------------------------------------------------------------------------------------ */

typedef struct scene {
    troupe_node_t *server;
    troupe_node_t *client; /* The same, or another one. */
    troupe_proxy_t *proxy;
    troupe_proxy_t *side; /* Of a servant that is not busy, on the server's other dispatcher. */
    troupe_slot_t *busy;
} scene_t;

static troupe_node_t *scene_node(const troupe_node_t *seed, bool is_alone)
{
    const char *address = seed != NULL ? troupe_node_address(seed) : NULL;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    options.bind = is_alone ? NULL : "127.0.0.1:0";
    options.dispatchers = 2;
    options.stable_after_ms = 1000;
    options.seeds = (troupe_string_list_t){&address, seed != NULL};
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_node_wait_up(node, WAIT_MS * (uint32_t)check_slowness()));
    return node;
}

static troupe_ref_t scene_serve(troupe_node_t *node, const char *name, uint32_t place,
                                uint32_t queue_len_max)
{
    troupe_serve_options_t options = TROUPE_SERVE_OPTIONS_INIT;
    troupe_spawn_options_t spawn = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_servant_t servant = calc_desk_servant(&gate_methods, NULL);
    troupe_ref_t ref;
    servant.on_due = gate_on_due;
    spawn.place = place;
    options.name = name;
    options.spawn = &spawn;
    options.queue_len_max = queue_len_max;
    options.is_private = true;
    REQUIRE_OK(troupe_serve(node, &servant, &options, &ref));
    return ref;
}

static troupe_proxy_t *scene_proxy(troupe_node_t *node, troupe_ref_t servant)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    options.service = &calc_desk_service;
    options.servant = servant;
    options.timeout_ms = 3 * WAIT_MS * (uint32_t)check_slowness();
    REQUIRE_OK(troupe_proxy_open(node, &options, &proxy));
    return proxy;
}

/* Returns with a servant that is busy. */
static void scene_begin(scene_t *scene, bool is_far, uint32_t queue_len_max)
{
    atomic_store(&gate_is_open, false);
    atomic_store(&gate_entered, 0);
    atomic_store(&gate_adds, 0);
    atomic_store(&gate_kept, 0);
    atomic_store(&gate_ended, 0);
    scene->server = scene_node(NULL, !is_far);
    scene->client = is_far ? scene_node(scene->server, false) : scene->server;
    scene->proxy = scene_proxy(scene->client,
                               scene_serve(scene->server, "busy", TROUPE_PLACE(1), queue_len_max));
    scene->side =
        scene_proxy(scene->client, scene_serve(scene->server, "side", TROUPE_PLACE(0), 0));
    const troupe_request_t ping = calc_request(scene->proxy, CALC_PING, NULL);
    REQUIRE_OK(troupe_proxy_begin(&ping, &scene->busy));
    REQUIRE(CHECK_WAIT(atomic_load(&gate_entered) == 1, WAIT_MS));
}

static void scene_open_gate(scene_t *scene)
{
    atomic_store(&gate_is_open, true);
    CHECK_OK(troupe_slot_take(&scene->busy, NULL));
}

static void scene_end(scene_t *scene)
{
    troupe_proxy_close(&scene->proxy);
    troupe_proxy_close(&scene->side);
    if (scene->client != scene->server) {
        CHECK_OK(troupe_node_stop(scene->client, WAIT_MS));
        troupe_node_destroy(&scene->client);
    }
    CHECK_OK(troupe_node_stop(scene->server, WAIT_MS));
    troupe_node_destroy(&scene->server);
}

/* An answer that comes after all that this thread has sent to that node before. */
static void scene_sync(const scene_t *scene)
{
    const calc_pair_t pair = {1, 1};
    const troupe_request_t add = calc_request(scene->side, CALC_ADD, &pair);
    REQUIRE_OK(troupe_proxy_call(&add, NULL));
    atomic_fetch_sub(&gate_adds, 1);
}

static void stats_note(void *user, const troupe_method_stats_t *stats)
{
    if (strcmp(stats->method, "add") == 0) {
        *(troupe_method_stats_t *)user = *stats;
    }
}

static troupe_method_stats_t scene_stats(const scene_t *scene)
{
    troupe_method_stats_t stats = {.calls = 0};
    troupe_service_stats(scene->server, stats_note, &stats);
    return stats;
}

/* ---- callers that give up ---------------------------------------------------------------------- */

static void half_of_them_are_cancelled(bool is_far)
{
    scene_t scene;
    troupe_slot_t *slots[CALLS];
    const calc_pair_t pair = {2, 3};
    scene_begin(&scene, is_far, 0);
    const troupe_request_t add = calc_request(scene.proxy, CALC_ADD, &pair);
    for (int i = 0; i < CALLS; i++) {
        REQUIRE_OK(troupe_proxy_begin(&add, &slots[i]));
    }
    for (int i = 0; i < CALLS; i += 2) {
        troupe_slot_cancel(&slots[i]);
    }
    scene_sync(&scene);
    scene_open_gate(&scene);
    for (int i = 1; i < CALLS; i += 2) {
        CHECK_OK(troupe_slot_take(&slots[i], NULL));
    }
    CHECK_EQ_U64(atomic_load(&gate_adds), CALLS / 2);
    CHECK_EQ_U64(scene_stats(&scene).cancelled, CALLS / 2);
    CHECK_EQ_U64(scene_stats(&scene).expired, 0);
    scene_end(&scene);
}

static void a_cancelled_call_is_never_begun(void)
{
    half_of_them_are_cancelled(false);
}

static void nor_is_one_of_another_node(void)
{
    half_of_them_are_cancelled(true);
}

static void a_call_whose_time_is_over_is_never_begun(void)
{
    scene_t scene;
    const calc_pair_t pair = {2, 3};
    troupe_call_options_t options = TROUPE_CALL_OPTIONS_INIT;
    options.timeout_ms = 20;
    scene_begin(&scene, false, 0);
    troupe_request_t add = calc_request(scene.proxy, CALC_ADD, &pair);
    add.options = &options;
    CHECK_ERR(troupe_proxy_call(&add, NULL), TROUPE_ETIMEOUT);
    scene_open_gate(&scene);
    CHECK_EVENTUALLY(scene_stats(&scene).expired == 1, WAIT_MS);
    CHECK_EQ_U64(atomic_load(&gate_adds), 0);
    scene_end(&scene);
}

/* ---- callers that end -------------------------------------------------------------------------- */

static troupe_err_t asker_on_result(troupe_actor_t *self, void *state,
                                    const troupe_result_t *result, void *context)
{
    (void)self;
    (void)state;
    (void)result;
    (void)context;
    return TROUPE_OK;
}

static troupe_err_t asker_init(troupe_actor_t *self, void *state, const void *args)
{
    const calc_pair_t pair = {2, 3};
    troupe_proxy_t *proxy = NULL;
    (void)state;
    memcpy(&proxy, args, sizeof(proxy));
    const troupe_request_t add = calc_request(proxy, CALC_ADD, &pair);
    for (int i = 0; i < CALLS; i++) {
        CHECK_OK(troupe_proxy_ask(self, &add, asker_on_result, NULL));
    }
    troupe_stop(self);
    return TROUPE_OK;
}

static troupe_err_t asker_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static _Atomic bool asker_has_ended;

static void asker_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)state;
    (void)reason;
    atomic_store(&asker_has_ended, true);
}

static void calls_of_an_actor_end_with_it(void)
{
    static const troupe_behavior_t asker = {.size = sizeof(troupe_behavior_t),
                                            .name = "asker",
                                            .init = asker_init,
                                            .receive = asker_receive,
                                            .stop = asker_stop};
    scene_t scene;
    troupe_ref_t ref;
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    scene_begin(&scene, false, 0);
    options.args = &scene.proxy;
    options.args_size = sizeof(scene.proxy);
    options.place = TROUPE_PLACE(0);
    atomic_store(&asker_has_ended, false);
    REQUIRE_OK(troupe_node_spawn(scene.server, &asker, &options, &ref));
    REQUIRE(CHECK_WAIT(atomic_load(&asker_has_ended), WAIT_MS));
    scene_sync(&scene); /* The asker's dispatcher is done with it. */
    scene_open_gate(&scene);
    CHECK_EVENTUALLY(scene_stats(&scene).cancelled == CALLS, WAIT_MS);
    CHECK_EQ_U64(atomic_load(&gate_adds), 0);
    scene_end(&scene);
}

static size_t members_count(troupe_node_t *node)
{
    troupe_member_t members[8];
    size_t len = 0;
    CHECK_OK(troupe_cluster_members(node, members, TRP_ARRAY_LEN(members), &len));
    return len;
}

static void calls_of_a_node_end_with_it(void)
{
    scene_t scene;
    troupe_slot_t *slots[CALLS];
    const calc_pair_t pair = {2, 3};
    scene_begin(&scene, true, 0);
    const troupe_request_t add = calc_request(scene.proxy, CALC_ADD, &pair);
    const troupe_request_t later = calc_request(scene.side, CALC_LATER, &pair);
    for (int i = 0; i < CALLS; i++) {
        REQUIRE_OK(troupe_proxy_begin(i % 2 == 0 ? &add : &later, &slots[i]));
    }
    scene_sync(&scene);
    CHECK_OK(troupe_node_stop(scene.client, WAIT_MS));
    for (int i = 0; i < CALLS; i++) {
        CHECK_ERR(troupe_slot_take(&slots[i], NULL), TROUPE_ESTOPPED);
    }
    CHECK_ERR(troupe_slot_take(&scene.busy, NULL), TROUPE_ESTOPPED);
    CHECK_EVENTUALLY(members_count(scene.server) == 1, WAIT_MS);
    /* Those that are open are told of it, those that wait are passed over. */
    CHECK_EVENTUALLY(atomic_load(&gate_ended) == CALLS / 2, WAIT_MS);
    atomic_store(&gate_is_open, true);
    CHECK_EVENTUALLY(scene_stats(&scene).cancelled == CALLS / 2, WAIT_MS);
    CHECK_EQ_U64(atomic_load(&gate_adds), 0);
    troupe_proxy_close(&scene.proxy);
    troupe_proxy_close(&scene.side);
    troupe_node_destroy(&scene.client);
    CHECK_OK(troupe_node_stop(scene.server, WAIT_MS));
    troupe_node_destroy(&scene.server);
}

/* ---- a full mailbox ---------------------------------------------------------------------------- */

static void an_open_call_ends_though_the_mailbox_was_full(void)
{
    scene_t scene;
    troupe_slot_t *slots[2];
    const calc_pair_t pair = {2, 3};
    const calc_pair_t hold = {1500 * (int64_t)check_slowness(), 0};
    troupe_call_options_t options = TROUPE_CALL_OPTIONS_INIT;
    options.timeout_ms = 750 * (uint32_t)check_slowness();
    scene_begin(&scene, false, 1);
    scene_open_gate(&scene);
    troupe_request_t later = calc_request(scene.proxy, CALC_LATER, &pair);
    later.options = &options;
    REQUIRE_OK(troupe_proxy_begin(&later, &slots[0]));
    REQUIRE(CHECK_WAIT(atomic_load(&gate_kept) == 1, WAIT_MS));
    const troupe_request_t note = calc_request(scene.proxy, CALC_NOTE, &hold);
    REQUIRE_OK(troupe_proxy_send(&note));
    REQUIRE(CHECK_WAIT(atomic_load(&gate_entered) == 2, WAIT_MS));
    const troupe_request_t add = calc_request(scene.proxy, CALC_ADD, &pair);
    REQUIRE_OK(troupe_proxy_begin(&add, &slots[1])); /* Now it is full. */
    CHECK_ERR(troupe_slot_take(&slots[0], NULL), TROUPE_ETIMEOUT);
    CHECK_OK(troupe_slot_take(&slots[1], NULL));
    CHECK_EVENTUALLY(atomic_load(&gate_ended) == 1, WAIT_MS);
    scene_end(&scene);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_cancelled_call_is_never_begun),
    CHECK_CASE(nor_is_one_of_another_node),
    CHECK_CASE(a_call_whose_time_is_over_is_never_begun),
    CHECK_CASE(calls_of_an_actor_end_with_it),
    CHECK_CASE(calls_of_a_node_end_with_it),
    CHECK_CASE(an_open_call_ends_though_the_mailbox_was_full),
};

CHECK_MAIN("rpc.cancel", cases)
