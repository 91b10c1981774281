/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of streams: order, back-pressure, ends, errors, cancelling; to plain threads and to actors. */

#include <troupe/troupe.h>

#include <stdatomic.h>
#include <string.h>

#include "calc.h"
#include "nodes.h"
#include "support/check.h"

/* ---- the servant: counts from a to b ----------------------------------------------------------- */

typedef struct counter {
    troupe_due_t due;
    int64_t next;
    int64_t last;
} counter_t;

static _Atomic int64_t counter_sent;
static _Atomic uint32_t counter_full;  /* Times that there was no room. */
static _Atomic uint32_t counter_ended; /* Streams that their callers gave up. */

static troupe_err_t counter_go_on(troupe_call_t *call, counter_t *counter)
{
    while (counter->next <= counter->last) {
        const calc_sum_t sum = {counter->next};
        troupe_err_t err = troupe_call_reply(call, &sum);
        if (err == TROUPE_EFULL) {
            atomic_fetch_add(&counter_full, 1);
            return TROUPE_OK; /* TROUPE_DUE_ROOM follows. */
        }
        CHECK_OK(err);
        counter->next++;
        atomic_fetch_add(&counter_sent, 1);
    }
    switch (counter->last) {
    case 13:
        return troupe_call_fail(call, TROUPE_EBUSY, "13 is enough");
    case 14:
        return troupe_call_fail(call, TROUPE_ENOENT, "there is no 15");
    case 15:
        return troupe_call_fail(call, TROUPE_EEND, "as a stream that the servant has read");
    case 16:
        return TROUPE_OK; /* It isn't over. */
    default:
        return troupe_call_end(call);
    }
}

static troupe_err_t counter_count(troupe_actor_t *self, void *state, troupe_call_t *call,
                                  const calc_pair_t *request)
{
    counter_t *counter = state;
    (void)self;
    CHECK_OK(troupe_call_defer(call, &counter->due));
    counter->next = request->a;
    counter->last = request->b;
    return counter_go_on(call, counter);
}

static troupe_err_t counter_on_due(troupe_actor_t *self, void *state, troupe_due_t due,
                                   troupe_due_event_t event)
{
    troupe_call_t *call = troupe_call_due(self, due);
    if (event == TROUPE_DUE_ENDED) {
        CHECK_NULL(call);
        atomic_fetch_add(&counter_ended, 1);
        return TROUPE_OK;
    }
    CHECK_NOT_NULL(call);
    return counter_go_on(call, state);
}

static const calc_desk_methods_t counter_methods = {.count = counter_count};
static const troupe_behavior_t counter_behavior = {
    .size = sizeof(troupe_behavior_t), .name = "counter", .state_size = sizeof(counter_t)};

typedef struct scene {
    troupe_node_t *node;
    troupe_proxy_t *proxy;
    troupe_ref_t servant;
} scene_t;

static void scene_begin(scene_t *scene)
{
    troupe_node_options_t node_options = TROUPE_NODE_OPTIONS_INIT;
    node_options.dispatchers = 2;
    REQUIRE_OK(troupe_node_create(&node_options, &scene->node));
    REQUIRE_OK(troupe_node_start(scene->node));
    troupe_servant_t servant = calc_desk_servant(&counter_methods, &counter_behavior);
    servant.on_due = counter_on_due;
    troupe_serve_options_t options = TROUPE_SERVE_OPTIONS_INIT;
    options.instances = TROUPE_INSTANCE_CALL; /* Each stream has a state of its own. */
    REQUIRE_OK(troupe_serve(scene->node, &servant, &options, &scene->servant));
    troupe_proxy_options_t proxy_options = TROUPE_PROXY_OPTIONS_INIT;
    proxy_options.service = &calc_desk_service;
    REQUIRE_OK(troupe_proxy_open(scene->node, &proxy_options, &scene->proxy));
    atomic_store(&counter_sent, 0);
    atomic_store(&counter_full, 0);
    atomic_store(&counter_ended, 0);
}

static void scene_end(scene_t *scene)
{
    troupe_proxy_close(&scene->proxy);
    CHECK_OK(troupe_node_stop(scene->node, 5000));
    troupe_node_destroy(&scene->node);
}

/* ---- slots ------------------------------------------------------------------------------------- */

static void replies_come_in_order_and_end(void)
{
    scene_t scene;
    scene_begin(&scene);
    const int64_t lasts[] = {0, 1, 100, 20000};
    troupe_result_t result = TROUPE_RESULT_INIT;
    for (size_t i = 0; i < TRP_ARRAY_LEN(lasts); i++) {
        const calc_pair_t pair = {1, lasts[i]};
        const troupe_request_t request = calc_request(scene.proxy, CALC_COUNT, &pair);
        troupe_slot_t *slot = NULL;
        REQUIRE_OK(troupe_proxy_begin(&request, &slot));
        for (int64_t at = 1; at <= lasts[i]; at++) {
            REQUIRE_OK(troupe_slot_next(slot, 10000, &result));
            REQUIRE(((const calc_sum_t *)result.reply)->value == at);
        }
        CHECK_ERR(troupe_slot_next(slot, 10000, &result), TROUPE_EEND);
        CHECK_ERR(troupe_slot_next(slot, 10000, &result), TROUPE_EEND);
        troupe_slot_cancel(&slot);
    }
    CHECK_GT_U64(atomic_load(&counter_full), 0);
    CHECK_EQ_U64(atomic_load(&counter_ended), 0);
    troupe_result_free(&result);
    scene_end(&scene);
}

static void an_error_follows_the_replies_before_it(void)
{
    scene_t scene;
    scene_begin(&scene);
    const calc_pair_t pair = {11, 13};
    const troupe_request_t request = calc_request(scene.proxy, CALC_COUNT, &pair);
    troupe_slot_t *slot = NULL;
    troupe_result_t result = TROUPE_RESULT_INIT;
    REQUIRE_OK(troupe_proxy_begin(&request, &slot));
    for (int64_t at = 11; at <= 13; at++) {
        REQUIRE_OK(troupe_slot_next(slot, 10000, &result));
        CHECK_EQ_I64(((const calc_sum_t *)result.reply)->value, at);
    }
    CHECK_ERR(troupe_slot_next(slot, 10000, &result), TROUPE_EBUSY);
    CHECK_EQ_STR(result.text, "13 is enough");
    troupe_slot_cancel(&slot);
    troupe_result_free(&result);
    scene_end(&scene);
}

/* Whatever a servant fails with, it isn't taken for the regular end. */
static void no_failure_looks_like_the_end(void)
{
    const troupe_err_t errors[] = {TROUPE_ENOENT, TROUPE_EFAILED};
    scene_t scene;
    scene_begin(&scene);
    for (int64_t i = 0; i < 2; i++) {
        const calc_pair_t pair = {14 + i, 14 + i};
        const troupe_request_t request = calc_request(scene.proxy, CALC_COUNT, &pair);
        troupe_slot_t *slot = NULL;
        troupe_result_t result = TROUPE_RESULT_INIT;
        REQUIRE_OK(troupe_proxy_begin(&request, &slot));
        REQUIRE_OK(troupe_slot_next(slot, 10000, &result));
        CHECK_ERR(troupe_slot_next(slot, 10000, &result), errors[i]);
        CHECK(strlen(result.text) > 0);
        troupe_slot_cancel(&slot);
        troupe_result_free(&result);
    }
    scene_end(&scene);
}

static void who_takes_nothing_is_sent_little(void)
{
    scene_t scene;
    scene_begin(&scene);
    const calc_pair_t pair = {1, 1000000000};
    const troupe_request_t request = calc_request(scene.proxy, CALC_COUNT, &pair);
    troupe_slot_t *slot = NULL;
    troupe_result_t result = TROUPE_RESULT_INIT;
    REQUIRE_OK(troupe_proxy_begin(&request, &slot));
    REQUIRE_OK(troupe_slot_next(slot, 10000, &result));
    CHECK_EVENTUALLY(atomic_load(&counter_full) >= 2, 10000);
    CHECK_LT_U64(atomic_load(&counter_sent), 100000);
    troupe_slot_cancel(&slot);
    CHECK_EVENTUALLY(atomic_load(&counter_ended) == 1, 10000);
    troupe_result_free(&result);
    scene_end(&scene);
}

static void a_stream_ends_with_its_servant(void)
{
    scene_t scene;
    scene_begin(&scene);
    const calc_pair_t pair = {16, 16};
    const troupe_request_t request = calc_request(scene.proxy, CALC_COUNT, &pair);
    troupe_slot_t *slot = NULL;
    troupe_port_t *port = NULL;
    troupe_result_t result = TROUPE_RESULT_INIT;
    REQUIRE_OK(troupe_port_open(scene.node, &port));
    REQUIRE_OK(troupe_proxy_begin(&request, &slot));
    REQUIRE_OK(troupe_slot_next(slot, 10000, &result));
    CHECK_ERR(troupe_slot_next(slot, 100, &result), TROUPE_ETIMEOUT); /* It waits there now. */
    troupe_port_poison(port, scene.servant);
    CHECK_ERR(troupe_slot_next(slot, 30000, &result), TROUPE_ESTOPPED);
    troupe_slot_cancel(&slot);
    troupe_result_free(&result);
    troupe_port_close(&port);
    scene_end(&scene);
}

/* ---- servants that end before their readers --------------------------------------------------- */

#define WAIT_MS 30000
#define REST_LAST 200

static _Atomic uint32_t quitter_stops;
static _Atomic bool child_is_stopping;
static _Atomic bool child_may_end;

static void child_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)state;
    (void)reason;
    atomic_store(&child_is_stopping, true);
    CHECK_EVENTUALLY(atomic_load(&child_may_end), WAIT_MS);
}

static troupe_err_t child_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_tell(self, troupe_parent(self), TROUPE_TYPE_TEXT, "s", 1);
}

/* Finishes the open stream, and stops. 'e': the stream fails. 'r': the servant restarts. 'c': it awaits a child. */
static troupe_err_t quitter_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    static const troupe_behavior_t child = {.size = sizeof(child),
                                            .name = "child",
                                            .init = child_init,
                                            .receive = quitter_receive,
                                            .stop = child_stop};
    const char how = *(const char *)message->body;
    if (how == 'c') {
        const troupe_spawn_options_t options = {.size = sizeof(options), .place = TROUPE_PLACE(1)};
        return troupe_spawn(self, &child, &options, NULL);
    }
    const counter_t *counter = state;
    troupe_call_t *call = troupe_call_due(self, counter->due);
    for (int64_t at = counter->next; at <= REST_LAST; at++) {
        CHECK_OK(troupe_call_reply(call, &(calc_sum_t){at}));
    }
    CHECK_OK(how == 'e' ? troupe_call_fail(call, TROUPE_EBUSY, "enough") : troupe_call_end(call));
    if (how == 'r') {
        return TROUPE_EFAILED;
    }
    troupe_stop(self);
    return TROUPE_OK;
}

static void quitter_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)state;
    (void)reason;
    atomic_fetch_add(&quitter_stops, 1);
}

/* The reader has its first batch, and pulls only after the servant has begun to stop. */
static void read_after_the_servant(troupe_node_t *server, troupe_proxy_t *proxy, char how)
{
    static const troupe_behavior_t quitter = {.size = sizeof(quitter),
                                              .name = "quitter",
                                              .state_size = sizeof(counter_t),
                                              .receive = quitter_receive,
                                              .stop = quitter_stop};
    const troupe_servant_t servant = calc_desk_servant(&counter_methods, &quitter);
    const troupe_spawn_options_t spawn = {.size = sizeof(spawn), .place = TROUPE_PLACE(0)};
    const troupe_serve_options_t options = {.size = sizeof(options), .spawn = &spawn};
    const calc_pair_t pair = {16, 16};
    const troupe_request_t request = calc_request(proxy, CALC_COUNT, &pair);
    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_slot_t *slot = NULL;
    troupe_port_t *port = NULL;
    troupe_ref_t ref;
    atomic_store(&quitter_stops, 0);
    REQUIRE_OK(troupe_serve(server, &servant, &options, &ref));
    REQUIRE_OK(troupe_proxy_wait(proxy, WAIT_MS));
    REQUIRE_OK(troupe_proxy_begin(&request, &slot));
    REQUIRE_OK(troupe_slots_wait(&slot, 1, 1, WAIT_MS));
    REQUIRE_OK(troupe_port_open(server, &port));
    REQUIRE_OK(troupe_port_tell(port, ref, troupe_ref_none(), TROUPE_TYPE_TEXT, &how, 1, WAIT_MS));
    troupe_port_close(&port);
    CHECK_EVENTUALLY(how == 'c' ? atomic_load(&child_is_stopping) : atomic_load(&quitter_stops) > 0,
                     WAIT_MS);
    for (int64_t at = 16; at <= REST_LAST; at++) {
        REQUIRE_OK(troupe_slot_next(slot, WAIT_MS, &result));
        REQUIRE(((const calc_sum_t *)result.reply)->value == at);
    }
    CHECK_ERR(troupe_slot_next(slot, WAIT_MS, &result), how == 'e' ? TROUPE_EBUSY : TROUPE_EEND);
    troupe_slot_cancel(&slot);
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
}

static void an_ended_stream_outlives_its_servant(void)
{
    for (const char *how = "serc"; *how != '\0'; how++) {
        const troupe_node_options_t options = {.size = sizeof(options), .dispatchers = 2};
        troupe_node_t *node = NULL;
        REQUIRE_OK(troupe_node_create(&options, &node));
        REQUIRE_OK(troupe_node_start(node));
        read_after_the_servant(node, node_proxy(node), *how);
        atomic_store(&child_may_end, *how == 'c');
        node_end(&node);
    }
}

static void an_ended_stream_outlives_its_servant_for_remote_readers(void)
{
    char url[NODES_URL_SIZE];
    troupe_node_t *server = node_up(NULL);
    troupe_node_t *peer = node_up(server);
    read_after_the_servant(server, node_proxy(peer), 'e');
    node_end(&peer);
    node_end(&server);

    const troupe_proxy_options_t options = {
        .size = sizeof(options), .service = &calc_desk_service, .address = url};
    troupe_proxy_t *client = NULL;
    server = node_up(NULL);
    (void)node_endpoint(server, (troupe_endpoint_options_t)TROUPE_ENDPOINT_OPTIONS_INIT, url);
    REQUIRE_OK(troupe_proxy_open(NULL, &options, &client));
    read_after_the_servant(server, client, 's');
    node_end(&server);
}

/* ---- actors ------------------------------------------------------------------------------------ */

typedef struct reader {
    troupe_proxy_t *proxy;
    _Atomic int64_t *sum;
    int64_t last;
} reader_t;

static troupe_err_t reader_on_result(troupe_actor_t *self, void *state,
                                     const troupe_result_t *result, void *context)
{
    const reader_t *reader = state;
    (void)self;
    (void)context;
    if (result->error == TROUPE_EEND) {
        atomic_fetch_add(reader->sum, 1000000000);
        return TROUPE_OK;
    }
    CHECK_OK(result->error);
    int64_t value = ((const calc_sum_t *)result->reply)->value;
    atomic_fetch_add(reader->sum, value);
    return value == 5 && reader->last == 1000000 ? TROUPE_ECANCELED : TROUPE_OK;
}

static troupe_err_t reader_init(troupe_actor_t *self, void *state, const void *args)
{
    reader_t *reader = state;
    memcpy(reader, args, sizeof(*reader));
    const calc_pair_t pair = {1, reader->last};
    const troupe_request_t request = calc_request(reader->proxy, CALC_COUNT, &pair);
    return troupe_proxy_ask(self, &request, reader_on_result, NULL);
}

static troupe_err_t reader_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static const troupe_behavior_t reader_behavior = {.size = sizeof(troupe_behavior_t),
                                                  .name = "reader",
                                                  .state_size = sizeof(reader_t),
                                                  .init = reader_init,
                                                  .receive = reader_receive};

static void an_actor_reads_a_stream(void)
{
    scene_t scene;
    scene_begin(&scene);
    _Atomic int64_t sum = 0;
    reader_t args = {scene.proxy, &sum, 20000};
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    options.args = &args;
    options.args_size = sizeof(args);
    troupe_ref_t reader;
    REQUIRE_OK(troupe_node_spawn(scene.node, &reader_behavior, &options, &reader));
    CHECK_EVENTUALLY(atomic_load(&sum) == 200010000 + 1000000000, 10000);
    atomic_store(&sum, 0);
    args.last = 1000000; /* Of which it takes five. */
    REQUIRE_OK(troupe_node_spawn(scene.node, &reader_behavior, &options, &reader));
    CHECK_EVENTUALLY(atomic_load(&counter_ended) == 1, 10000);
    CHECK_EQ_I64(atomic_load(&sum), 15);
    scene_end(&scene);
}

static const check_case_t cases[] = {
    CHECK_CASE(replies_come_in_order_and_end),
    CHECK_CASE(an_error_follows_the_replies_before_it),
    CHECK_CASE(no_failure_looks_like_the_end),
    CHECK_CASE(who_takes_nothing_is_sent_little),
    CHECK_CASE(a_stream_ends_with_its_servant),
    CHECK_CASE(an_actor_reads_a_stream),
    CHECK_CASE(an_ended_stream_outlives_its_servant),
    CHECK_CASE(an_ended_stream_outlives_its_servant_for_remote_readers),
};

CHECK_MAIN("rpc.streams", cases)
