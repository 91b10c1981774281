/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of calls between nodes: by name, large messages, deadlines, a node that goes, the law of conservation. */

#include <troupe/troupe.h>

#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

#include "calc.h"
#include "net/link/loop.h"
#include "net/link/state.h"
#include "node/node_private.h"
#include "nodes.h"
#include "support/check.h"

static _Atomic int64_t nodes_noted;
static _Atomic uint32_t nodes_ended;
static _Atomic uint32_t
    nodes_misplaced; /* Notes whose `b` is not 0, and not one more than was noted. */

static troupe_err_t far_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                            const calc_pair_t *request)
{
    (void)self;
    (void)state;
    const calc_sum_t sum = {request->a + request->b};
    return troupe_call_reply(call, &sum);
}

static troupe_err_t far_note(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const calc_pair_t *request)
{
    (void)self;
    (void)state;
    (void)call;
    if (request->b != 0 && request->b != atomic_load(&nodes_noted) + 1) {
        atomic_fetch_add(&nodes_misplaced, 1);
    }
    atomic_fetch_add(&nodes_noted, request->a);
    return TROUPE_OK;
}

static troupe_err_t far_later(troupe_actor_t *self, void *state, troupe_call_t *call,
                              const calc_pair_t *request)
{
    troupe_due_t due;
    (void)self;
    (void)state;
    (void)request;
    CHECK_LE_U64(troupe_call_left_ms(call), 60000);
    return troupe_call_defer(call, &due);
}

static troupe_err_t far_echo(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const calc_line_t *request)
{
    (void)self;
    (void)state;
    return troupe_call_reply(call, request);
}

static troupe_err_t far_lines(troupe_actor_t *self, void *state, troupe_call_t *call,
                              const calc_line_t *request)
{
    (void)self;
    (void)state;
    CHECK_OK(troupe_call_reply(call, request));
    return troupe_call_end(call);
}

static troupe_err_t far_on_due(troupe_actor_t *self, void *state, troupe_due_t due,
                               troupe_due_event_t event)
{
    (void)self;
    (void)state;
    (void)due;
    (void)event;
    atomic_fetch_add(&nodes_ended, 1);
    return TROUPE_OK;
}

static const calc_desk_methods_t far_methods = {
    .add = far_add, .note = far_note, .later = far_later, .echo = far_echo, .lines = far_lines};

static troupe_ref_t node_serve(troupe_node_t *node)
{
    troupe_ref_t servant;
    troupe_servant_t what = calc_desk_servant(&far_methods, NULL);
    what.on_due = far_on_due;
    REQUIRE_OK(troupe_serve(node, &what, NULL, &servant));
    return servant;
}

/* ---- cases ------------------------------------------------------------------------------------- */

static void a_service_is_found_by_its_name(void)
{
    troupe_node_t *server = node_up(NULL);
    troupe_node_t *client = node_up(server);
    troupe_proxy_t *proxy = node_proxy(client);
    const calc_pair_t pair = {20, 22};
    troupe_result_t result = TROUPE_RESULT_INIT;
    const troupe_request_t add = calc_request(proxy, CALC_ADD, &pair);
    CHECK_ERR(troupe_proxy_call(&add, &result), TROUPE_ENOENT);
    CHECK_EQ_STR(result.text, "nobody serves calc.desk");
    CHECK_ERR(troupe_proxy_wait(proxy, 1), TROUPE_ETIMEOUT);
    troupe_ref_t servant = node_serve(server);
    REQUIRE_OK(troupe_proxy_wait(proxy, 10000 * (uint32_t)check_slowness()));
    for (int i = 0; i < 1000; i++) {
        REQUIRE_OK(troupe_proxy_call(&add, &result));
        CHECK_EQ_I64(((const calc_sum_t *)result.reply)->value, 42);
    }
    CHECK(troupe_ref_equal(result.servant, servant));
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
    node_end(&client);
    node_end(&server);
}

static void large_messages_cross_both_ways(void)
{
    troupe_node_t *server = node_up(NULL);
    troupe_node_t *client = node_up(server);
    troupe_proxy_t *proxy = node_proxy(client);
    (void)node_serve(server);
    REQUIRE_OK(troupe_proxy_wait(proxy, 10000 * (uint32_t)check_slowness()));
    static char large[300000];
    memset(large, 'y', sizeof(large));
    const size_t sizes[] = {1, 1000, 60000, 65000, 65536, 66000, sizeof(large)};
    troupe_result_t result = TROUPE_RESULT_INIT;
    for (size_t i = 0; i < TRP_ARRAY_LEN(sizes); i++) {
        const calc_line_t line = {{large, sizes[i]}};
        const troupe_request_t echo = calc_request(proxy, CALC_ECHO, &line);
        REQUIRE_OK(troupe_proxy_call(&echo, &result));
        CHECK(troupe_text_equal(((const calc_line_t *)result.reply)->text, line.text));
        const troupe_request_t lines = calc_request(proxy, CALC_LINES, &line);
        troupe_slot_t *slot = NULL;
        REQUIRE_OK(troupe_proxy_begin(&lines, &slot));
        CHECK_OK(troupe_slot_next(slot, 20000, &result));
        const calc_line_t *first = result.reply;
        CHECK(first != NULL && troupe_text_equal(first->text, line.text));
        CHECK_ERR(troupe_slot_next(slot, 20000, &result), TROUPE_EEND);
        troupe_slot_cancel(&slot);
    }
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
    node_end(&client);
    node_end(&server);
}

/* Frames of nothing but answers are done with on the link's thread, which gives credit for them there and then.
 * node_end looks whether a session has broken. */
static void answers_beyond_the_window_leave_the_session_standing(void)
{
    static char text[60000]; /* Large enough that credit is due before so many frames are. */
    troupe_node_t *server = node_up(NULL);
    troupe_node_t *client = node_up(server);
    troupe_proxy_t *proxy = node_proxy(client);
    (void)node_serve(server);
    REQUIRE_OK(troupe_proxy_wait(proxy, 10000 * (uint32_t)check_slowness()));
    memset(text, 'y', sizeof(text));
    const calc_line_t line = {{text, sizeof(text)}};
    const troupe_request_t echo = calc_request(proxy, CALC_ECHO, &line);
    for (uint32_t i = 0; i < 1000; i++) {
        REQUIRE_OK(troupe_proxy_call(&echo, NULL));
    }
    troupe_proxy_close(&proxy);
    node_end(&server);
    node_end(&client);
}

static uint32_t node_flooded_doors(troupe_node_t *node)
{
    trp_link_t *link = trp_node_of(node)->link;
    trp_thread_lock_begin(&link->thread_lock);
    const uint32_t len = link->externals.flooded_len;
    trp_thread_lock_end(&link->thread_lock);
    return len;
}

/* Nothing comes behind a burst that would take its last calls along, and the link's thread does not look on for ever. */
static void the_end_of_a_burst_leaves_by_itself(void)
{
    const uint32_t patience_ms = 10000 * (uint32_t)check_slowness();
    troupe_node_t *server = node_up(NULL);
    troupe_node_t *client = node_up(server);
    troupe_proxy_t *proxy = node_proxy(client);
    (void)node_serve(server);
    REQUIRE_OK(troupe_proxy_wait(proxy, patience_ms));
    const calc_pair_t pair = {1, 0};
    const troupe_request_t note = calc_request(proxy, CALC_NOTE, &pair);
    for (int64_t len = 1; len < 100000; len *= 3) {
        atomic_store(&nodes_noted, 0);
        for (int64_t i = 0; i < len; i++) {
            REQUIRE_OK(troupe_proxy_send(&note));
        }
        CHECK_EVENTUALLY(atomic_load(&nodes_noted) == len, patience_ms);
        CHECK_EVENTUALLY(node_flooded_doors(client) == 0, patience_ms);
    }
    atomic_store(&nodes_noted, 0);
    troupe_proxy_close(&proxy);
    node_end(&client);
    node_end(&server);
}

static void send_numbered(troupe_proxy_t *proxy, int64_t first, int64_t last)
{
    for (int64_t number = first; number <= last; number++) {
        const calc_pair_t pair = {1, number};
        const troupe_request_t note = calc_request(proxy, CALC_NOTE, &pair);
        REQUIRE_OK(troupe_proxy_send(&note));
    }
}

/* The link's thread finds a door, a wish to count, and a full frame of that door, whose open one is newer. */
static void counting_what_is_in_flight_leaves_the_order(void)
{
    const uint32_t patience_ms = 10000 * (uint32_t)check_slowness();
    troupe_node_t *server = node_up(NULL);
    troupe_node_t *client = node_up(server);
    troupe_proxy_t *proxy = node_proxy(client);
    trp_link_t *link = trp_node_of(client)->link;
    uint64_t user = 0;
    uint64_t system = 0;
    (void)node_serve(server);
    REQUIRE_OK(troupe_proxy_wait(proxy, patience_ms));
    atomic_store(&nodes_noted, 0);
    atomic_store(&nodes_misplaced, 0);
    trp_thread_lock_begin(&link->thread_lock);
    send_numbered(proxy, 1, 1);
    CHECK_ERR(trp_link_in_flight(link, 1, &user, &system), TROUPE_ETIMEOUT);
    send_numbered(proxy, 2, 3000);
    trp_thread_lock_end(&link->thread_lock);
    CHECK_EVENTUALLY(atomic_load(&nodes_noted) == 3000, patience_ms);
    CHECK_EQ_U64(atomic_load(&nodes_misplaced), 0);
    atomic_store(&nodes_noted, 0);
    troupe_proxy_close(&proxy);
    node_end(&client);
    node_end(&server);
}

static void a_deadline_travels(void)
{
    troupe_node_t *server = node_up(NULL);
    troupe_node_t *client = node_up(server);
    troupe_proxy_t *proxy = node_proxy(client);
    (void)node_serve(server);
    REQUIRE_OK(troupe_proxy_wait(proxy, 10000 * (uint32_t)check_slowness()));
    atomic_store(&nodes_ended, 0);
    const calc_pair_t pair = {0, 0};
    troupe_call_options_t options = TROUPE_CALL_OPTIONS_INIT;
    options.timeout_ms = 1000; /* One whose time is over before its turn is never begun. */
    troupe_request_t later = calc_request(proxy, CALC_LATER, &pair);
    later.options = &options;
    CHECK_ERR(troupe_proxy_call(&later, NULL), TROUPE_ETIMEOUT);
    CHECK_EVENTUALLY(atomic_load(&nodes_ended) == 1, 10000);
    troupe_proxy_close(&proxy);
    node_end(&client);
    node_end(&server);
}

/* ---- many at once ------------------------------------------------------------------------------ */

#define CROWD_THREADS 4
#define CROWD_CALLS 5000

static void *crowd_main(void *argument)
{
    troupe_proxy_t *proxy = argument;
    const calc_pair_t pair = {1, 2};
    const troupe_request_t note = calc_request(proxy, CALC_NOTE, &pair);
    const troupe_request_t add = calc_request(proxy, CALC_ADD, &pair);
    troupe_slot_t *slots[50];
    for (int i = 0; i < CROWD_CALLS / 50; i++) {
        for (int k = 0; k < 50; k++) {
            CHECK_OK(troupe_proxy_send(&note));
            CHECK_OK(troupe_proxy_begin(&add, &slots[k]));
        }
        for (int k = 0; k < 50; k++) {
            CHECK_OK(troupe_slot_take(&slots[k], NULL));
        }
    }
    return NULL;
}

static bool flow_is_whole(const troupe_flow_t *a, const troupe_flow_t *b)
{
    uint64_t in = a->made + b->made + a->received + b->received;
    uint64_t out =
        a->taken + b->taken + a->handed_over + b->handed_over + a->in_flight + b->in_flight;
    for (size_t i = 0; i < TROUPE_DROP_LEN; i++) {
        out += a->dropped[i] + b->dropped[i];
    }
    return in == out;
}

static bool nodes_are_whole(troupe_node_t *a, troupe_node_t *b)
{
    troupe_stats_t stats[2] = {{.size = sizeof(stats[0])}, {.size = sizeof(stats[0])}};
    CHECK_OK(troupe_node_stats(a, 10000, &stats[0]));
    CHECK_OK(troupe_node_stats(b, 10000, &stats[1]));
    return flow_is_whole(&stats[0].user, &stats[1].user);
}

static void a_crowd_of_threads_shares_a_proxy(void)
{
    troupe_node_t *server = node_up(NULL);
    troupe_node_t *client = node_up(server);
    troupe_proxy_t *proxy = node_proxy(client);
    (void)node_serve(server);
    REQUIRE_OK(troupe_proxy_wait(proxy, 10000 * (uint32_t)check_slowness()));
    atomic_store(&nodes_noted, 0);
    pthread_t threads[CROWD_THREADS];
    for (int i = 0; i < CROWD_THREADS; i++) {
        REQUIRE(pthread_create(&threads[i], NULL, crowd_main, proxy) == 0);
    }
    for (int i = 0; i < CROWD_THREADS; i++) {
        CHECK(pthread_join(threads[i], NULL) == 0);
    }
    CHECK_EVENTUALLY(atomic_load(&nodes_noted) == CROWD_THREADS * CROWD_CALLS, 10000);
    CHECK_EVENTUALLY(nodes_are_whole(server, client), 10000);
    troupe_proxy_close(&proxy);
    node_end(&client);
    node_end(&server);
}

static void a_call_ends_when_its_node_goes(void)
{
    troupe_node_t *server = node_up(NULL);
    troupe_node_t *client = node_up(server);
    troupe_proxy_t *proxy = node_proxy(client);
    (void)node_serve(server);
    REQUIRE_OK(troupe_proxy_wait(proxy, 10000 * (uint32_t)check_slowness()));
    const calc_pair_t pair = {0, 0};
    troupe_call_options_t options = TROUPE_CALL_OPTIONS_INIT;
    options.timeout_ms = 60000;
    troupe_request_t later = calc_request(proxy, CALC_LATER, &pair);
    later.options = &options;
    troupe_slot_t *slots[10];
    for (size_t i = 0; i < TRP_ARRAY_LEN(slots); i++) {
        REQUIRE_OK(troupe_proxy_begin(&later, &slots[i]));
    }
    /* It waits for their answers, but not for ever. */
    CHECK_ERR(troupe_node_stop(server, 4000), TROUPE_ETIMEOUT);
    troupe_node_destroy(&server);
    for (size_t i = 0; i < TRP_ARRAY_LEN(slots); i++) {
        troupe_err_t err = troupe_slot_take(&slots[i], NULL);
        CHECK(err == TROUPE_ESTOPPED || err == TROUPE_EUNREACHABLE);
    }
    CHECK_EVENTUALLY(troupe_proxy_call(&later, NULL) == TROUPE_ENOENT, 10000);
    troupe_proxy_close(&proxy);
    node_end(&client);
}

/* ---- keys ---------------------------------------------------------------------------------------- */

#define KEYS 32

/* Instances that are alive, of all nodes of this process: by key, and each counts its calls. */
static _Atomic int32_t keys_alive;

typedef struct keeper {
    int64_t calls;
    troupe_due_t open;
} keeper_t;

static troupe_err_t keeper_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    (void)state;
    (void)args;
    atomic_fetch_add(&keys_alive, 1);
    return TROUPE_OK;
}

static void keeper_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)state;
    (void)reason;
    atomic_fetch_sub(&keys_alive, 1);
}

static troupe_err_t keeper_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                               const calc_pair_t *request)
{
    keeper_t *keeper = state;
    (void)self;
    (void)request;
    return troupe_call_reply(call, &(calc_sum_t){++keeper->calls});
}

static troupe_err_t keeper_on_tick(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    const keeper_t *keeper = state;
    troupe_call_t *call = troupe_call_due(self, keeper->open);
    (void)message;
    return call != NULL ? troupe_call_reply(call, &(calc_sum_t){7}) : TROUPE_OK;
}

/* Answers after so many milliseconds. */
static troupe_err_t keeper_later(troupe_actor_t *self, void *state, troupe_call_t *call,
                                 const calc_pair_t *request)
{
    keeper_t *keeper = state;
    CHECK_OK(troupe_timer_once(self, 1, (uint64_t)request->a, TROUPE_TYPE_TEXT, "", 0));
    return troupe_call_defer(call, &keeper->open);
}

static troupe_ref_t node_serve_keys(troupe_node_t *node)
{
    static const calc_desk_methods_t methods = {.add = keeper_add, .later = keeper_later};
    static const troupe_behavior_t behavior = {.size = sizeof(troupe_behavior_t),
                                               .name = "keeper",
                                               .state_size = sizeof(keeper_t),
                                               .init = keeper_init,
                                               .receive = keeper_on_tick,
                                               .stop = keeper_stop};
    const troupe_servant_t servant = calc_desk_servant(&methods, &behavior);
    troupe_serve_options_t options = TROUPE_SERVE_OPTIONS_INIT;
    troupe_ref_t ref;
    options.instances = TROUPE_INSTANCE_KEY;
    REQUIRE_OK(troupe_serve(node, &servant, &options, &ref));
    return ref;
}

/* One call for that key; returns how many its instance has had, 0 when it fails. */
static int64_t key_call(troupe_proxy_t *proxy, int key, uint64_t *ret_node)
{
    char text[16];
    const calc_pair_t pair = {0, 0};
    troupe_call_options_t options = TROUPE_CALL_OPTIONS_INIT;
    troupe_request_t add = calc_request(proxy, CALC_ADD, &pair);
    troupe_result_t result = TROUPE_RESULT_INIT;
    int64_t calls = 0;
    (void)snprintf(text, sizeof(text), "key %d", key);
    options.key = troupe_text_from(text);
    add.options = &options;
    if (CHECK_OK(troupe_proxy_call(&add, &result))) {
        calls = ((const calc_sum_t *)result.reply)->value;
        *ret_node = result.servant.node;
    }
    troupe_result_free(&result);
    return calls;
}

static void an_instance_goes_when_its_key_does(void)
{
    troupe_node_t *first = node_up(NULL);
    troupe_node_t *client = node_up(first);
    troupe_node_t *second = node_up(first);
    troupe_proxy_t *proxy = node_proxy(client);
    uint64_t node = 0;
    atomic_store(&keys_alive, 0);
    const uint64_t first_uid = node_serve_keys(first).node;
    REQUIRE_OK(troupe_proxy_wait(proxy, 10000 * (uint32_t)check_slowness()));
    for (int i = 0; i < KEYS; i++) {
        CHECK_EQ_I64(key_call(proxy, i, &node), 1);
    }
    CHECK_EQ_I64(atomic_load(&keys_alive), KEYS);
    /* Another one has some of them from now on: those start anew there, the others don't notice. */
    (void)node_serve_keys(second);
    REQUIRE(CHECK_WAIT(services_count(client) == 2 && services_count(first) == 2, 10000));
    REQUIRE(CHECK_WAIT(atomic_load(&keys_alive) < KEYS, 10000));
    int moved = 0;
    for (int i = 0; i < KEYS; i++) {
        int64_t calls = key_call(proxy, i, &node);
        CHECK_EQ_I64(calls, node == first_uid ? 2 : 1);
        moved += node != first_uid;
    }
    CHECK(moved > 0 && moved < KEYS);
    CHECK_EVENTUALLY(atomic_load(&keys_alive) == KEYS, 10000);
    /* And back. */
    node_end(&second);
    CHECK_EVENTUALLY(services_count(client) == 1, 10000);
    for (int i = 0; i < KEYS; i++) {
        CHECK_GE_U64(key_call(proxy, i, &node), 1);
        CHECK_EQ_U64(node, first_uid);
    }
    CHECK_EVENTUALLY(atomic_load(&keys_alive) == KEYS, 10000);
    troupe_proxy_close(&proxy);
    node_end(&client);
    node_end(&first);
}

/* Keys move one by one, so a call may still reach an old instance. That key has none after its move, until a further
 * call starts one. */
static int32_t instances_after_calls(troupe_proxy_t *proxy)
{
    uint64_t node = 0;
    for (int i = 0; i < KEYS; i++) {
        CHECK_GE_U64(key_call(proxy, i, &node), 1);
    }
    return atomic_load(&keys_alive);
}

/* What is open for a key that moves is answered, and who still calls the old host is passed on. */
static void no_call_is_lost_when_its_key_moves(void)
{
    troupe_node_t *first = node_up(NULL);
    troupe_node_t *second = node_up(first);
    troupe_proxy_t *by_name = node_proxy(first);
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *by_ref = NULL;
    troupe_slot_t *slots[KEYS];
    char keys[KEYS][16];
    uint64_t node = 0;
    const calc_pair_t wait = {2000, 0};
    atomic_store(&keys_alive, 0);
    options.servant = node_serve_keys(first);
    options.service = &calc_desk_service;
    REQUIRE_OK(troupe_proxy_open(second, &options, &by_ref));
    for (int i = 0; i < KEYS; i++) {
        troupe_call_options_t call = TROUPE_CALL_OPTIONS_INIT;
        troupe_request_t later = calc_request(by_name, CALC_LATER, &wait);
        (void)snprintf(keys[i], sizeof(keys[i]), "key %d", i);
        call.key = troupe_text_from(keys[i]);
        later.options = &call;
        REQUIRE_OK(troupe_proxy_begin(&later, &slots[i]));
    }
    REQUIRE(CHECK_WAIT(atomic_load(&keys_alive) == KEYS, 10000));
    const uint64_t second_uid = node_serve_keys(second).node;
    REQUIRE(CHECK_WAIT(services_count(first) == 2, 10000));
    for (int i = 0; i < KEYS; i++) {
        CHECK_OK(troupe_slot_take(&slots[i], NULL));
    }
    CHECK_EVENTUALLY(atomic_load(&keys_alive) < KEYS, 10000);
    int passed = 0;
    for (int i = 0; i < KEYS; i++) { /* All to the first host. */
        CHECK_GE_U64(key_call(by_ref, i, &node), 1);
        passed += node == second_uid;
    }
    CHECK(passed > 0 && passed < KEYS);
    CHECK_EVENTUALLY(instances_after_calls(by_ref) == KEYS, 10000);
    troupe_proxy_close(&by_name);
    troupe_proxy_close(&by_ref);
    node_end(&second);
    node_end(&first);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_service_is_found_by_its_name),
    CHECK_CASE(large_messages_cross_both_ways),
    CHECK_CASE(answers_beyond_the_window_leave_the_session_standing),
    CHECK_CASE(the_end_of_a_burst_leaves_by_itself),
    CHECK_CASE(counting_what_is_in_flight_leaves_the_order),
    CHECK_CASE(a_deadline_travels),
    CHECK_CASE(a_crowd_of_threads_shares_a_proxy),
    CHECK_CASE(a_call_ends_when_its_node_goes),
    CHECK_CASE(an_instance_goes_when_its_key_does),
    CHECK_CASE(no_call_is_lost_when_its_key_moves),
};

CHECK_MAIN("rpc.nodes", cases)
