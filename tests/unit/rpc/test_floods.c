/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of callers that send more than a servant or they themselves can take. */

#include <troupe/troupe.h>

#include <netinet/in.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "calc.h"
#include "node/node_private.h"
#include "nodes.h"
#include "rpc/call_pacer.h"
#include "rpc/server/servant.h"
#include "support/check.h"
#include "support/unsent.h"

#define WAIT_MS 30000
#define FLOOD_LEN 200u
#define WINDOW_LEN ((uint64_t)TRP_CALL_WINDOW_PROBES * TRP_CALL_WINDOW_BATCH_MIN)
#define SLOW_NOTE 77 /* Such a note takes 0.1 s. */
#define PAGE_SIZE 300000u

static char page[PAGE_SIZE];
static _Atomic uint64_t served;
static _Atomic uint64_t idle_at_wait; /* The number of the last wait that found the dispatcher idle. */

static troupe_err_t desk_note(troupe_actor_t *self, void *state, troupe_call_t *call, const calc_pair_t *request)
{
    (void)self;
    (void)state;
    (void)call;
    CHECK_EQ_U64((uint64_t)request->a, atomic_fetch_add(&served, 1));
    if (request->b == SLOW_NOTE) {
        (void)usleep(100000);
    }
    return TROUPE_OK;
}

/* Answers with the number of calls that came before. */
static troupe_err_t desk_add(troupe_actor_t *self, void *state, troupe_call_t *call, const calc_pair_t *request)
{
    (void)self;
    (void)state;
    return troupe_call_reply(call, &(calc_sum_t){(int64_t)atomic_fetch_add(&served, (uint64_t)request->b)});
}

static troupe_err_t desk_later(troupe_actor_t *self, void *state, troupe_call_t *call, const calc_pair_t *request)
{
    troupe_due_t due;
    (void)self;
    (void)state;
    (void)request;
    atomic_fetch_add(&served, 1);
    return troupe_call_defer(call, &due);
}

static troupe_err_t desk_echo(troupe_actor_t *self, void *state, troupe_call_t *call, const calc_line_t *request)
{
    (void)self;
    (void)state;
    (void)request;
    atomic_fetch_add(&served, 1);
    return troupe_call_reply(call, &(calc_line_t){{page, sizeof(page)}});
}

static troupe_err_t desk_on_release(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)state;
    (void)reply;
    (void)context;
    troupe_release(self);
    return TROUPE_OK;
}

/* Takes no calls until the sender has answered. */
static troupe_err_t desk_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    CHECK_OK(troupe_ask(self, message->sender, TROUPE_TYPE_TEXT, "", 0, WAIT_MS, desk_on_release, NULL));
    return troupe_hold(self, WAIT_MS);
}

typedef struct scene {
    troupe_node_t *node;
    troupe_ref_t servant;
    troupe_ref_t listener;
    troupe_proxy_t *client;
    troupe_inbox_t *inbox;
    troupe_letter_t *hold;
    troupe_slot_t *slots[FLOOD_LEN];
} scene_t;

static troupe_listener_info_t scene_info(const scene_t *scene)
{
    troupe_listener_info_t info = {.size = sizeof(info)};
    REQUIRE_OK(troupe_listener_get(scene->node, scene->listener, &info));
    return info;
}

static void scene_begin(scene_t *scene, bool is_trusted)
{
    static const calc_desk_methods_t methods = {
        .add = desk_add, .note = desk_note, .later = desk_later, .echo = desk_echo};
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .name = "desk", .receive = desk_receive};
    const troupe_servant_t servant = calc_desk_servant(&methods, &behavior);
    troupe_endpoint_options_t endpoint = TROUPE_ENDPOINT_OPTIONS_INIT;
    *scene = (scene_t){.node = node_up(NULL)};
    atomic_store(&served, 0);
    memset(page, 'x', sizeof(page));
    endpoint.unbounded_pacing = is_trusted;
    REQUIRE_OK(troupe_serve(scene->node, &servant, NULL, &scene->servant));
    REQUIRE_OK(troupe_inbox_open(scene->node, NULL, &scene->inbox));

    char url[NODES_URL_SIZE];
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    scene->listener = node_endpoint(scene->node, endpoint, url);
    options.service = &calc_desk_service;
    options.address = url;
    options.timeout_ms = WAIT_MS;
    options.dispatch_timeout_ms = WAIT_MS;
    REQUIRE_OK(troupe_proxy_open(NULL, &options, &scene->client));
    REQUIRE_OK(troupe_proxy_wait(scene->client, WAIT_MS));
}

static void scene_cancel(scene_t *scene)
{
    for (uint32_t i = 0; i < FLOOD_LEN; i++) {
        troupe_slot_cancel(&scene->slots[i]);
    }
}

static void scene_end(scene_t *scene)
{
    scene_cancel(scene);
    troupe_proxy_close(&scene->client);
    troupe_inbox_close(&scene->inbox);
    node_end(&scene->node);
}

static void scene_on_look(trp_dispatcher_t *d, void *payload, size_t size)
{
    if (d->run_first == NULL) {
        atomic_store(&idle_at_wait, TRP_PAYLOAD(uint64_t, payload, size));
    }
}

/* A frame is counted when it enters its session's mailbox. The session has handled it once no actor can run. */
static void scene_await_frames(const scene_t *scene, uint64_t len)
{
    troupe_traffic_t traffic = {.size = sizeof(traffic)};
    CHECK_EVENTUALLY(troupe_listener_count(scene->node, scene->listener, WAIT_MS, &traffic) == TROUPE_OK &&
                         traffic.frames_in > len,
                     WAIT_MS);
    const uint64_t wait = atomic_load(&idle_at_wait) + 1;
    CHECK_EVENTUALLY(trp_runtime_post(trp_node_runtime(scene->node), 0, scene_on_look, &wait, sizeof(wait)) ==
                             TROUPE_OK &&
                         atomic_load(&idle_at_wait) == wait,
                     WAIT_MS);
}

static void scene_hold(scene_t *scene)
{
    troupe_port_t *port = NULL;
    REQUIRE_OK(troupe_port_open(scene->node, &port));
    REQUIRE_OK(
        troupe_port_tell(port, scene->servant, troupe_inbox_ref(scene->inbox), TROUPE_TYPE_TEXT, "", 0, WAIT_MS));
    troupe_port_close(&port);
    REQUIRE_OK(troupe_inbox_receive(scene->inbox, WAIT_MS, &scene->hold));
}

/* Holds the servant, and lets the endpoint read a flood for it. */
static void scene_flood(scene_t *scene, int method)
{
    scene_hold(scene);
    for (uint32_t i = 0; i < FLOOD_LEN; i++) {
        const calc_pair_t pair = {i, 1};
        const troupe_request_t request = calc_request(scene->client, method, &pair);
        REQUIRE_OK(method == CALC_NOTE ? troupe_proxy_send(&request) : troupe_proxy_begin(&request, &scene->slots[i]));
    }
    scene_await_frames(scene, FLOOD_LEN);
}

/* Makes a bystander's call, and releases the servant. Returns how many calls were served before that one. */
static uint64_t scene_release(scene_t *scene)
{
    const calc_pair_t pair = {0, 0};
    troupe_proxy_t *proxy = node_proxy(scene->node);
    const troupe_request_t request = calc_request(proxy, CALC_ADD, &pair);
    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_slot_t *slot = NULL;
    REQUIRE_OK(troupe_proxy_begin(&request, &slot));
    REQUIRE_OK(
        troupe_inbox_reply(scene->inbox, troupe_letter_message(scene->hold)->sender, TROUPE_TYPE_TEXT, "", 0, WAIT_MS));
    troupe_letter_free(&scene->hold);
    REQUIRE_OK(troupe_slot_take(&slot, &result));
    const int64_t before = ((const calc_sum_t *)result.reply)->value;
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
    return (uint64_t)before;
}

static void a_bystander_waits_for_one_window_unless_the_flood_is_trusted(void)
{
    static const int methods[] = {CALC_NOTE, CALC_ADD, CALC_LATER};
    for (size_t i = 0; i < 6; i++) {
        scene_t scene;
        const bool is_trusted = i >= 3;
        scene_begin(&scene, is_trusted);
        scene_flood(&scene, methods[i % 3]);
        CHECK_EQ_U64(scene_release(&scene), is_trusted ? FLOOD_LEN : WINDOW_LEN);
        CHECK_EVENTUALLY(atomic_load(&served) == FLOOD_LEN, WAIT_MS);
        scene_end(&scene);
    }
}

static void only_one_way_calls_outlive_their_client(void)
{
    for (int method = CALC_ADD; method <= CALC_NOTE; method++) {
        scene_t scene;
        scene_begin(&scene, false);
        scene_flood(&scene, method);
        troupe_proxy_close(&scene.client);
        CHECK_EVENTUALLY(scene_info(&scene).connections == 0, WAIT_MS);
        /* The session's window, its last batch, and the window that its parent has. */
        CHECK(scene_release(&scene) <= (method == CALC_NOTE ? 3 * WINDOW_LEN : 0));
        CHECK_EVENTUALLY(atomic_load(&served) == (method == CALC_NOTE ? FLOOD_LEN : 0), WAIT_MS);
        scene_end(&scene);
    }
}

/* The calls take longer than a close waits without progress. */
static void a_close_waits_while_its_one_way_calls_move(void)
{
    const uint32_t len = 70;
    scene_t scene;
    scene_begin(&scene, false);
    for (uint32_t i = 0; i < len; i++) {
        const calc_pair_t pair = {i, SLOW_NOTE};
        const troupe_request_t request = calc_request(scene.client, CALC_NOTE, &pair);
        REQUIRE_OK(troupe_proxy_send(&request));
    }
    troupe_proxy_close(&scene.client);
    scene.client = node_proxy(scene.node);
    const troupe_request_t next = calc_request(scene.client, CALC_ADD, &(calc_pair_t){0, 0});
    CHECK_OK(troupe_proxy_call(&next, NULL));
    const uint64_t before = atomic_load(&served);
    CHECK_EQ_U64(before, len);
    scene_end(&scene);
}

static void cancelled_calls_that_wait_never_start(void)
{
    scene_t scene;
    scene_begin(&scene, false);
    scene_flood(&scene, CALC_ADD);
    scene_cancel(&scene);
    scene_await_frames(&scene, (uint64_t)2 * FLOOD_LEN);
    (void)scene_release(&scene);
    const calc_pair_t pair = {0, 0};
    const troupe_request_t last = calc_request(scene.client, CALC_ADD, &pair);
    CHECK_OK(troupe_proxy_call(&last, NULL));
    CHECK_EQ_U64(atomic_load(&served), 0);
    scene_end(&scene);
}

static void scene_fetch(scene_t *scene, size_t request_size)
{
    const calc_line_t line = {{page, request_size}};
    const troupe_request_t request = calc_request(scene->client, CALC_ECHO, &line);
    for (uint32_t i = 0; i < FLOOD_LEN; i++) {
        REQUIRE_OK(troupe_proxy_begin(&request, &scene->slots[i]));
    }
}

/* The client reads nothing until it has begun all calls. */
static void a_burst_of_large_calls_closes_no_client(void)
{
    scene_t scene;
    scene_begin(&scene, false);
    for (size_t size = 0; size <= PAGE_SIZE; size += PAGE_SIZE) {
        scene_fetch(&scene, size);
        for (uint32_t i = 0; i < FLOOD_LEN; i++) {
            REQUIRE_OK(troupe_slot_take(&scene.slots[i], NULL));
        }
    }
    scene_end(&scene);
}

static void a_client_that_never_reads_is_slowed_and_then_closed(void)
{
    scene_t scene;
    scene_begin(&scene, false);
    scene_fetch(&scene, 0);
    CHECK_EVENTUALLY(scene_info(&scene).ended[TROUPE_SESSION_SLOW] == 1, WAIT_MS);
    CHECK_LT_U64(atomic_load(&served), FLOOD_LEN);
    scene_end(&scene);
}

/* Sends half of a flood, which mostly waits, and the other half as a trusted session. */
static troupe_err_t front_init(troupe_actor_t *self, void *state, const void *args)
{
    troupe_proxy_t *proxy = node_proxy(troupe_actor_node(self));
    (void)state;
    (void)args;
    for (uint32_t i = 0; i < FLOOD_LEN; i++) {
        const calc_pair_t pair = {i, 1};
        const troupe_request_t request = calc_request(proxy, CALC_NOTE, &pair);
        CHECK_OK(i == FLOOD_LEN / 2 ? troupe_session_trust(self) : TROUPE_OK);
        CHECK_OK(troupe_proxy_send(&request));
    }
    troupe_proxy_close(&proxy);
    return TROUPE_OK;
}

static int scene_connect(const scene_t *scene)
{
    const troupe_listener_info_t info = scene_info(scene);
    const struct sockaddr_in address = {.sin_family = AF_INET,
                                        .sin_port = htons((uint16_t)strtoul(strchr(info.address, ':') + 1, NULL, 10)),
                                        .sin_addr = {htonl(INADDR_LOOPBACK)}};
    const int fd = socket(AF_INET, SOCK_STREAM, 0);
    REQUIRE(connect(fd, (const struct sockaddr *)&address, sizeof(address)) == 0);
    return fd;
}

/* The body is the pair {a, 0}, packed. */
static void call_write(int fd, int method, uint16_t a)
{
    uint8_t frame[4 + TRP_REQUEST_SIZE + 32];
    size_t size = 0;
    const trp_request_t head = {.kind = TRP_REQUEST_CALL,
                                .flags = method == CALC_NOTE ? TRP_REQUEST_ONEWAY : 0,
                                .method = calc_desk_service.methods[method].number,
                                .left_ns = method == CALC_NOTE ? 0 : trp_clock_from_ms(WAIT_MS),
                                .contract = calc_desk_service.hash,
                                .id = a + 1u};
    trp_request_put(frame + 4, &head);
    REQUIRE_OK(
        troupe_layout_pack(&calc_pair_layout, &(calc_pair_t){a, 0}, frame + 4 + TRP_REQUEST_SIZE, 32, &size, NULL));
    size += TRP_REQUEST_SIZE;
    trp_store_le32(frame, (uint32_t)size);
    REQUIRE(send(fd, frame, 4 + size, MSG_NOSIGNAL) == (ssize_t)(4 + size));
}

/* A session that does not read leaves 100 KB in its socket, for which the default buffer is not always enough. Accepted
 * sockets inherit the size from their listener. */
static void listeners_enlarge_buffers(void)
{
    for (int fd = 0; fd < FD_SETSIZE; fd++) {
        int is_listening = 0;
        socklen_t size = sizeof(is_listening);
        if (getsockopt(fd, SOL_SOCKET, SO_ACCEPTCONN, &is_listening, &size) == 0 && is_listening) {
            CHECK(setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &(int){200000}, sizeof(int)) == 0);
        }
    }
}

/* The first answer finds the connection broken, and the second is refused. The session is not reading by then. */
static void one_way_calls_outlive_a_client_that_reads_no_answers(void)
{
    const uint16_t len = 6500;
    const struct linger reset = {1, 0};
    int unsent = 0;
    scene_t scene;
    scene_begin(&scene, false);
    scene_hold(&scene);
    listeners_enlarge_buffers();
    const int fd = scene_connect(&scene);
    for (uint16_t i = 0; i < len; i++) {
        if (i == 0 || i == 100) {
            call_write(fd, CALC_ADD, i);
        }
        call_write(fd, CALC_NOTE, i);
    }
    CHECK_EVENTUALLY(ioctl(fd, TIOCOUTQ, &unsent) == 0 && unsent == 0, WAIT_MS);
    (void)setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset));
    (void)close(fd);
    (void)scene_release(&scene);
    CHECK_EVENTUALLY(atomic_load(&served) == len, WAIT_MS);
    scene_end(&scene);
}

static void calls_keep_their_order_when_their_session_is_trusted(void)
{
    static const troupe_behavior_t front = {
        .size = sizeof(front), .name = "front", .init = front_init, .receive = desk_receive};
    troupe_listener_options_t options = TROUPE_LISTENER_OPTIONS_INIT;
    scene_t scene;
    scene_begin(&scene, false);
    options.address = "127.0.0.1:0";
    options.session.behavior = &front;
    REQUIRE_OK(troupe_node_listen(scene.node, &options, &scene.listener));
    const int fd = scene_connect(&scene);
    CHECK_EVENTUALLY(atomic_load(&served) == FLOOD_LEN, WAIT_MS);
    (void)close(fd);
    scene_end(&scene);
}

#define BURST_LEN (TRP_SERVANT_QUEUE_LEN + 5000u)

static _Atomic int burst_result;
static const troupe_call_options_t keyed = {.size = sizeof(keyed), .key = {"k", 1}};

static troupe_err_t burst_on_result(troupe_actor_t *self, void *state, const troupe_result_t *result, void *context)
{
    (void)self;
    (void)state;
    (void)context;
    atomic_store(&burst_result, (int)result->error);
    return TROUPE_OK;
}

/* The node has one dispatcher, so the servant takes nothing meanwhile. */
static troupe_err_t burst_init(troupe_actor_t *self, void *state, const void *args)
{
    troupe_proxy_t *proxy = *(troupe_proxy_t *const *)args;
    (void)state;
    for (uint32_t i = 0; i < BURST_LEN; i++) {
        const calc_pair_t pair = {i, 0};
        troupe_request_t request = calc_request(proxy, CALC_NOTE, &pair);
        request.options = &keyed;
        REQUIRE_OK(troupe_proxy_send(&request));
    }
    const calc_pair_t pair = {0, 0};
    troupe_request_t request = calc_request(proxy, CALC_ADD, &pair);
    request.options = &keyed;
    return troupe_proxy_ask(self, &request, burst_on_result, NULL);
}

static void only_one_way_calls_exceed_the_default_queue(void)
{
    static const calc_desk_methods_t methods = {.add = desk_add, .note = desk_note};
    static const troupe_behavior_t burst = {
        .size = sizeof(burst), .name = "burst", .init = burst_init, .receive = desk_receive};
    const troupe_servant_t servant = calc_desk_servant(&methods, NULL);
    static const troupe_serve_options_t options[] = {
        {.size = sizeof(*options), .queue_len_max = TRP_SERVANT_QUEUE_LEN},
        {.size = sizeof(*options)},
        {.size = sizeof(*options), .instances = TROUPE_INSTANCE_CALLER},
        {.size = sizeof(*options), .instances = TROUPE_INSTANCE_KEY},
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(options); i++) {
        troupe_node_t *node = node_up(NULL);
        troupe_proxy_t *proxy = node_proxy(node);
        const troupe_spawn_options_t spawn = {.size = sizeof(spawn), .args = &proxy, .args_size = sizeof(proxy)};
        troupe_ref_t ref;
        atomic_store(&served, 0);
        atomic_store(&burst_result, TROUPE_OK);
        REQUIRE_OK(troupe_serve(node, &servant, &options[i], &ref));
        REQUIRE_OK(troupe_proxy_wait(proxy, WAIT_MS));
        REQUIRE_OK(troupe_node_spawn(node, &burst, &spawn, &ref));
        if (options[i].instances == TROUPE_INSTANCE_SINGLE) { /* A host may take a retry. */
            CHECK_EVENTUALLY(atomic_load(&burst_result) == TROUPE_EFULL, WAIT_MS);
        }
        const uint64_t len = i == 0 ? TRP_SERVANT_QUEUE_LEN : BURST_LEN;
        CHECK_EVENTUALLY(atomic_load(&served) >= len, WAIT_MS);
        troupe_proxy_close(&proxy);
        node_end(&node);
        CHECK_EQ_U64(atomic_load(&served), len);
    }
}

static _Atomic uint64_t unsent_size;

static void log_unsent(const troupe_log_record_t *record, void *user)
{
    static const char fields[] = "proxy.unsent service=calc.desk bytes=";
    char line[512];
    (void)user;
    (void)troupe_log_format_text(record, line, sizeof(line));
    const char *found = strstr(line, fields);
    if (found != NULL && record->level == TROUPE_LOG_WARN) {
        atomic_store(&unsent_size, strtoull(found + strlen(fields), NULL, 10));
    }
}

/* Sends one-way calls until the socket is full, and closes the proxy. */
static troupe_err_t closer_init(troupe_actor_t *self, void *state, const void *args)
{
    troupe_proxy_t *proxy = *(troupe_proxy_t *const *)args;
    calc_pair_t pair = {0, 0};
    const troupe_request_t request = calc_request(proxy, CALC_NOTE, &pair);
    troupe_err_t err = TROUPE_OK;
    (void)self;
    (void)state;
    while ((err = troupe_proxy_send(&request)) == TROUPE_OK) {
        pair.a++;
    }
    CHECK_ERR(err, TROUPE_EFULL);
    troupe_proxy_close(&proxy);
    return TROUPE_OK;
}

static _Atomic bool is_frozen;

static void scene_on_freeze(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    (void)payload;
    (void)size;
    atomic_store(&is_frozen, true);
    CHECK_EVENTUALLY(!atomic_load(&is_frozen), 4 * WAIT_MS);
}

static void a_closed_proxy_that_gives_up_logs_its_unsent_bytes(void)
{
    if (skips_without_unsent_count()) {
        return;
    }
    static const troupe_behavior_t closer = {
        .size = sizeof(closer), .name = "closer", .init = closer_init, .receive = desk_receive};
    const troupe_node_options_t options = {.size = sizeof(options), .dispatchers = 1, .log = log_unsent};
    troupe_node_t *node = NULL;
    troupe_ref_t ref;
    scene_t scene;
    scene_begin(&scene, false);
    const troupe_spawn_options_t spawn = {
        .size = sizeof(spawn), .args = &scene.client, .args_size = sizeof(scene.client)};
    REQUIRE_OK(trp_runtime_post(trp_node_runtime(scene.node), 0, scene_on_freeze, NULL, 0));
    CHECK_EVENTUALLY(atomic_load(&is_frozen), WAIT_MS);
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_node_spawn(node, &closer, &spawn, &ref));
    scene.client = NULL;
    trp_rpc_t *rpc = trp_rpc_of(node);
    CHECK_EQ_U64(atomic_load(&rpc->lingering), 1);
    CHECK_EQ_U64(atomic_load(&unsent_size), 0);
    atomic_store(&rpc->linger_end_ns, 0); /* As if troupe_node_destroy had waited its time. */
    CHECK_EVENTUALLY(atomic_load(&rpc->lingering) == 0, WAIT_MS);
    CHECK_GT_U64(atomic_load(&unsent_size), 0);
    node_end(&node);
    atomic_store(&is_frozen, false);
    scene_end(&scene);
}

/* Sends one batch at `now_ms`, whose probe takes `took_ms`. Returns its length. */
static uint32_t window_batch(trp_call_window_t *window, uint64_t now_ms, uint64_t took_ms)
{
    uint32_t len = 0;
    for (; !trp_call_window_needs_probe(window); len++) {
        (void)trp_call_window_on_call(window, 100, trp_clock_from_ms(now_ms));
    }
    trp_call_window_on_probe_sent(window);
    trp_call_window_on_probe_ended(window, true, trp_clock_from_ms(now_ms), trp_clock_from_ms(now_ms + took_ms));
    return len;
}

static void a_window_grows_despite_distance_and_shrinks_with_queueing(void)
{
    trp_call_window_t window = {0};
    for (uint64_t i = 0; i < 10; i++) {
        CHECK_EQ_U64(window_batch(&window, i * 80, 80), i < 9 ? 2u << i : 1024);
    }
    CHECK_EQ_U64(window_batch(&window, 800, 200), 1024);
    CHECK_EQ_U64(window_batch(&window, 1000, 80), 512);
    CHECK_EQ_U64(window_batch(&window, 9000, 80), 2);
}

static void quick_calls_leave_little_room_for_slow_ones(void)
{
    trp_call_window_t window = {0};
    for (uint64_t i = 0; i < 20; i++) {
        CHECK_LE_U64(window_batch(&window, i, 1), 64);
    }
    CHECK_EQ_U64(window_batch(&window, 20, 640), 64);
    CHECK_EQ_U64(window_batch(&window, 660, 40), TRP_CALL_WINDOW_BATCH_MIN);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_bystander_waits_for_one_window_unless_the_flood_is_trusted),
    CHECK_CASE(only_one_way_calls_outlive_their_client),
    CHECK_CASE(a_close_waits_while_its_one_way_calls_move),
    CHECK_CASE(cancelled_calls_that_wait_never_start),
    CHECK_CASE(a_burst_of_large_calls_closes_no_client),
    CHECK_CASE(a_client_that_never_reads_is_slowed_and_then_closed),
    CHECK_CASE(one_way_calls_outlive_a_client_that_reads_no_answers),
    CHECK_CASE(calls_keep_their_order_when_their_session_is_trusted),
    CHECK_CASE(only_one_way_calls_exceed_the_default_queue),
    CHECK_CASE(a_closed_proxy_that_gives_up_logs_its_unsent_bytes),
    CHECK_CASE(a_window_grows_despite_distance_and_shrinks_with_queueing),
    CHECK_CASE(quick_calls_leave_little_room_for_slow_ones),
};

CHECK_MAIN("rpc.floods", cases)
