/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of what clients of endpoints do when nobody serves them, when endpoints stop, when they are idle, and with messages of
 * all sizes. */

#include <pthread.h>
#include <string.h>

#include <troupe/inbox.h>

#include "base/memory.h"
#include "booth.h"

#define PATIENCE_MS 60000u
#define SOON_MS 20u

/* ---- servants that come and go ------------------------------------------------------------------ */

/* The service of calc.h under another name. */
static troupe_service_t other_service(void)
{
    troupe_service_t service = calc_desk_service;
    service.name = "calc.other";
    service.hash = 77;
    return service;
}

static troupe_err_t other_ping(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    (void)self;
    (void)state;
    (void)call;
    return TROUPE_OK;
}

static troupe_ref_t other_serve(const booth_t *booth, const troupe_service_t *service)
{
    static const calc_desk_methods_t methods = {.ping = other_ping};
    troupe_servant_t servant = calc_desk_servant(&methods, NULL);
    troupe_ref_t ref;
    servant.service = service;
    REQUIRE_OK(troupe_serve(booth->node, &servant, NULL, &ref));
    return ref;
}

static void who_calls_what_nobody_serves_is_told_at_once(void)
{
    const troupe_service_t service = other_service();
    const calc_pair_t pair = {1, 2};
    troupe_result_t result = TROUPE_RESULT_INIT;
    booth_t booth;
    booth_open(&booth, NULL);
    troupe_proxy_t *proxy = booth_proxy_of(&booth, &service);
    const troupe_request_t ping = {proxy, &service.methods[CALC_PING], NULL, NULL};
    const troupe_request_t note = {proxy, &service.methods[CALC_NOTE], &pair, NULL};
    for (int i = 0; i < 100; i++) { /* Each would take 20 s if it waited. */
        CHECK_ERR(troupe_proxy_call(&ping, &result), TROUPE_ENOENT);
        CHECK_EQ_STR(result.text, "nobody serves it");
        CHECK_ERR(troupe_proxy_send(&note), TROUPE_ENOENT);
    }
    CHECK_ERR(troupe_proxy_wait(proxy, SOON_MS), TROUPE_ETIMEOUT);
    troupe_ref_t servant = other_serve(&booth, &service);
    CHECK_OK(troupe_proxy_call(&ping, &result)); /* And at once when there is somebody. */
    CHECK_OK(troupe_proxy_wait(proxy, PATIENCE_MS));
    /* He goes while the connection stays, with a call under way by it. */
    troupe_port_t *port = NULL;
    REQUIRE_OK(troupe_port_open(booth.node, &port));
    troupe_port_kill(port, servant);
    troupe_err_t err = TROUPE_OK;
    CHECK_EVENTUALLY((err = troupe_proxy_call(&ping, &result)) == TROUPE_ENOENT, PATIENCE_MS);
    CHECK_EQ_STR(result.text, "nobody serves it");
    CHECK_ERR(troupe_proxy_send(&note), TROUPE_ENOENT);
    (void)other_serve(&booth, &service);
    CHECK_OK(troupe_proxy_call(&ping, &result));
    troupe_listener_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_listener_get(booth.node, booth.listener, &info));
    CHECK_EQ_U64(info.accepted, 1);
    troupe_port_close(&port);
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

/* One-way calls have no answer that could tell it. */
static void one_way_calls_learn_that_their_servant_has_gone(void)
{
    const troupe_service_t service = other_service();
    const calc_pair_t pair = {1, 2};
    booth_t booth;
    booth_open(&booth, NULL);
    troupe_ref_t servant = other_serve(&booth, &service);
    troupe_proxy_t *proxy = booth_proxy_of(&booth, &service);
    const troupe_request_t note = {proxy, &service.methods[CALC_NOTE], &pair, NULL};
    CHECK_OK(troupe_proxy_send(&note));
    troupe_port_t *port = NULL;
    REQUIRE_OK(troupe_port_open(booth.node, &port));
    troupe_port_kill(port, servant);
    CHECK_EVENTUALLY(troupe_proxy_send(&note) == TROUPE_ENOENT, PATIENCE_MS);
    troupe_stats_t stats = {.size = sizeof(stats)};
    CHECK_OK(troupe_node_stats(booth.node, PATIENCE_MS, &stats));
    CHECK_NE_U64(stats.user.dropped[TROUPE_DROP_NO_ACTOR], 0);
    troupe_port_close(&port);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

/* ---- endpoints that stop ------------------------------------------------------------------------ */

typedef struct drain {
    const booth_t *booth;
    troupe_ref_t listener;
    troupe_err_t error;
    troupe_listener_info_t info;
} drain_t;

static void *drain_main(void *context)
{
    drain_t *drain = context;
    drain->info.size = sizeof(drain->info);
    drain->error =
        troupe_listener_drain(drain->booth->node, drain->listener, PATIENCE_MS, &drain->info);
    return NULL;
}

/* The next program that listens there. */
static void booth_listen_again(booth_t *booth)
{
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_err_t err = TROUPE_EADDRINUSE;
    options.listener.address = booth->address;
    CHECK_EVENTUALLY((err = troupe_endpoint_open(booth->node, &options, &booth->listener)) ==
                         TROUPE_OK,
                     PATIENCE_MS);
}

static void an_endpoint_that_stops_answers_what_it_has_begun(void)
{
    booth_t booth;
    pthread_t thread;
    booth_open(&booth, NULL);
    troupe_proxy_t *proxy = booth_proxy(&booth);
    const calc_pair_t pair = {1, 2};
    const troupe_request_t later = calc_request(proxy, CALC_LATER, &pair);
    const troupe_request_t ping = calc_request(proxy, CALC_PING, NULL);
    troupe_slot_t *slot = NULL;
    REQUIRE_OK(troupe_proxy_begin(&later, &slot));
    CHECK_EVENTUALLY(atomic_load(&booth_counts.later) == 1, PATIENCE_MS);
    drain_t drain = {.booth = &booth, .listener = booth.listener};
    REQUIRE(pthread_create(&thread, NULL, drain_main, &drain) == 0);
    booth_listen_again(&booth);
    for (int i = 0; i < 10; i++) { /* By another connection. */
        CHECK_OK(troupe_proxy_call(&ping, NULL));
    }
    CHECK_FALSE(troupe_slot_is_done(slot));
    booth_answer_later(&booth, 42);
    troupe_result_t result = TROUPE_RESULT_INIT;
    CHECK_OK(troupe_slot_take(&slot, &result));
    CHECK(result.reply != NULL && ((const calc_sum_t *)result.reply)->value == 42);
    CHECK_EQ_I64(pthread_join(thread, NULL), 0);
    CHECK_OK(drain.error);
    CHECK_EQ_U64(drain.info.cut, 0);
    CHECK_EQ_U64(atomic_load(&booth_counts.later_ended), 0);
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

typedef struct crowd {
    troupe_proxy_t *proxy;
    _Atomic bool is_over;
    _Atomic uint64_t good;
    _Atomic uint64_t bad;
} crowd_t;

static void *crowd_work(void *context)
{
    crowd_t *crowd = context;
    const troupe_request_t ping = calc_request(crowd->proxy, CALC_PING, NULL);
    while (!atomic_load(&crowd->is_over)) {
        atomic_fetch_add(troupe_proxy_call(&ping, NULL) == TROUPE_OK ? &crowd->good : &crowd->bad,
                         1);
    }
    return NULL;
}

/* `ping` may not be made twice: each is known to have been begun, or not. */
static void no_call_is_lost_or_made_twice_when_endpoints_are_drained(void)
{
    enum { THREADS = 4, DRAINS = 8 };
    booth_t booth;
    pthread_t threads[THREADS];
    booth_open(&booth, NULL);
    crowd_t crowd = {.proxy = booth_proxy(&booth)};
    for (uint32_t i = 0; i < THREADS; i++) {
        REQUIRE(pthread_create(&threads[i], NULL, crowd_work, &crowd) == 0);
    }
    for (uint64_t i = 1; i <= DRAINS; i++) {
        uint64_t before = atomic_load(&crowd.good);
        CHECK_EVENTUALLY(atomic_load(&crowd.good) >= before + 200, PATIENCE_MS);
        CHECK_OK(troupe_listener_drain(booth.node, booth.listener, PATIENCE_MS, NULL));
        booth_listen_again(&booth);
    }
    atomic_store(&crowd.is_over, true);
    for (uint32_t i = 0; i < THREADS; i++) {
        CHECK_EQ_I64(pthread_join(threads[i], NULL), 0);
    }
    CHECK_EQ_U64(atomic_load(&crowd.bad), 0);
    CHECK_EQ_U64(atomic_load(&booth_counts.pings), atomic_load(&crowd.good));
    troupe_proxy_close(&crowd.proxy);
    booth_close(&booth);
}

/* ---- connections that nobody uses ---------------------------------------------------------------- */

static void send_slow_notes(troupe_proxy_t *proxy, int len, int64_t pause_ms)
{
    const calc_pair_t pause = {BOOTH_PAUSE, pause_ms};
    const troupe_request_t note = calc_request(proxy, CALC_NOTE, &pause);
    for (int i = 0; i < len; i++) {
        CHECK_OK(troupe_proxy_send(&note));
    }
}

static void an_idle_connection_is_closed_and_made_anew(void)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_proxy_t *proxy = NULL;
    booth_t booth;
    booth_open(&booth, NULL);
    options.service = &calc_desk_service;
    options.address = booth.url;
    options.dispatch_timeout_ms = PATIENCE_MS;
    options.timeout_ms = PATIENCE_MS;
    options.idle_ms = 50;
    REQUIRE_OK(troupe_proxy_open(NULL, &options, &proxy));
    const troupe_request_t ping = calc_request(proxy, CALC_PING, NULL);
    /* How many there are is not certain: one may be idle before a caller that is held up has used it. */
    for (int i = 0; i < 3; i++) {
        const uint64_t before = info.accepted;
        CHECK_OK(troupe_proxy_call(&ping, NULL));
        CHECK_EVENTUALLY(troupe_listener_get(booth.node, booth.listener, &info) == TROUPE_OK &&
                             info.accepted > before &&
                             info.ended[TROUPE_SESSION_BY_CLIENT] == info.accepted,
                         PATIENCE_MS);
    }
    /* Who waits for an answer uses it: `later` is not sent again, and would end with its connection. */
    const calc_pair_t pair = {1, 2};
    const troupe_request_t later = calc_request(proxy, CALC_LATER, &pair);
    troupe_slot_t *slot = NULL;
    REQUIRE_OK(troupe_proxy_begin(&later, &slot));
    CHECK_EVENTUALLY(atomic_load(&booth_counts.later) == 1, PATIENCE_MS);
    check_pause(8 * options.idle_ms);
    booth_answer_later(&booth, 3);
    CHECK_OK(troupe_slot_take(&slot, NULL));
    /* While one-way calls wait at the endpoint, a new connection would overtake them. */
    send_slow_notes(proxy, 60, 15);
    CHECK_EVENTUALLY(troupe_listener_get(booth.node, booth.listener, &info) == TROUPE_OK &&
                         info.ended[TROUPE_SESSION_BY_CLIENT] == info.accepted,
                     PATIENCE_MS / 2);
    CHECK_OK(troupe_proxy_call(&ping, NULL));
    CHECK_EQ_U64(atomic_load(&booth_counts.notes), 1 + 60);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

static void the_next_proxy_does_not_overtake_a_closed_one(void)
{
    booth_t booth;
    booth_open(&booth, NULL);
    troupe_proxy_t *proxy = booth_proxy(&booth);
    send_slow_notes(proxy, 100, 3);
    troupe_proxy_close(&proxy);
    proxy = booth_proxy(&booth);
    CHECK_OK(booth_add(proxy, 1, 2));
    CHECK_EQ_U64(atomic_load(&booth_counts.notes), 100);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

static troupe_err_t closer_init(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                const void *args)
{
    troupe_proxy_t *proxy = *(troupe_proxy_t *const *)args;
    troupe_proxy_close(&proxy);
    return TROUPE_OK;
}

static troupe_err_t closer_receive(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                   const troupe_message_t *message TRP_UNUSED)
{
    return TROUPE_OK;
}

/* The actor's node ends right after the close. */
static void close_in_actor(troupe_proxy_t **proxy_p)
{
    static const troupe_behavior_t closer = {
        .size = sizeof(closer), .name = "closer", .init = closer_init, .receive = closer_receive};
    const troupe_spawn_options_t spawn = {
        .size = sizeof(spawn), .args = proxy_p, .args_size = sizeof(*proxy_p)};
    const troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_node_spawn(node, &closer, &spawn, NULL));
    CHECK_OK(troupe_node_stop(node, PATIENCE_MS));
    troupe_node_destroy(&node);
}

static void check_close_behind_a_full_socket(void (*close_fn)(troupe_proxy_t **proxy_p))
{
    troupe_proxy_t *proxy = NULL;
    booth_t booth;
    booth_open(&booth, NULL);
    const troupe_proxy_options_t options = {.size = sizeof(options),
                                            .service = &calc_desk_service,
                                            .address = booth.url,
                                            .dispatch_timeout_ms = 200};
    REQUIRE_OK(troupe_proxy_open(NULL, &options, &proxy));
    REQUIRE_OK(troupe_proxy_wait(proxy, PATIENCE_MS));
    const calc_pair_t pair = {INT64_MAX, INT64_MAX};
    const troupe_request_t note = calc_request(proxy, CALC_NOTE, &pair);
    uint64_t sent = 1;
    send_slow_notes(proxy, 1, 2500);
    while (atomic_load(&booth_counts.notes) == 0 && troupe_proxy_send(&note) == TROUPE_OK) {
        sent++;
    }
    close_fn(&proxy);
    CHECK_EVENTUALLY(atomic_load(&booth_counts.notes) == sent, PATIENCE_MS / 2);
    booth_close(&booth);
}

static void a_close_loses_no_one_way_call_behind_a_full_socket(void)
{
    check_close_behind_a_full_socket(troupe_proxy_close);
}

static void a_close_in_an_actor_loses_no_one_way_call(void)
{
    check_close_behind_a_full_socket(close_in_actor);
}

/* ---- sizes --------------------------------------------------------------------------------------- */

static troupe_err_t echo(troupe_proxy_t *proxy, const troupe_method_t *method, const char *text,
                         size_t size)
{
    troupe_result_t result = TROUPE_RESULT_INIT;
    const calc_line_t line = {{text, size}};
    const troupe_request_t request = {proxy, method, &line, NULL};
    troupe_err_t err = troupe_proxy_call(&request, &result);
    const calc_line_t *back = result.reply;
    size_t times = text[0] == '2' ? 2 : 1;
    CHECK(err != TROUPE_OK || (back != NULL && back->text.size == times * size &&
                               memcmp(back->text.data, text, size) == 0));
    troupe_result_free(&result);
    return err;
}

static char *text_make(size_t size, char first)
{
    char *text = trp_alloc(size);
    REQUIRE(text != NULL);
    memset(text, 'x', size);
    text[0] = first;
    return text;
}

static void messages_of_all_sizes_go_both_ways(void)
{
    const size_t sizes[] = {65000, 65536, 70000, 1100000, 6000000, 16700000};
    const troupe_method_t *method = &calc_desk_service.methods[CALC_ECHO];
    char *text = text_make(sizes[TRP_ARRAY_LEN(sizes) - 1], 'x');
    booth_t booth;
    booth_open(&booth, NULL);
    troupe_proxy_t *proxy = booth_proxy(&booth);
    for (size_t i = 0; i < TRP_ARRAY_LEN(sizes); i++) {
        CHECK_OK(echo(proxy, method, text, sizes[i]));
        CHECK_OK(booth_add(proxy, 1, 2));
    }
    troupe_proxy_close(&proxy);
    booth_close(&booth);
    trp_free(text);
}

/* Neither costs the connection, nor those of others who call by it. */
static void what_is_too_large_is_refused_alone(void)
{
    enum { LIMIT = 300000 };
    const troupe_method_t *method = &calc_desk_service.methods[CALC_ECHO];
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    char *text = text_make(LIMIT, 'x');
    booth_t booth;
    options.listener.session.framing.frame_size_max = LIMIT;
    booth_open(&booth, &options);
    troupe_proxy_t *proxy = booth_proxy(&booth);
    CHECK_OK(echo(proxy, method, text, LIMIT - 1000));
    CHECK_ERR(echo(proxy, method, text, LIMIT), TROUPE_ETOOBIG);
    text[0] = '2'; /* The reply is larger. */
    CHECK_OK(echo(proxy, method, text, LIMIT / 2 - 1000));
    CHECK_ERR(echo(proxy, method, text, LIMIT - 1000), TROUPE_ETOOBIG);
    CHECK_OK(booth_add(proxy, 1, 2));
    CHECK_OK(troupe_listener_get(booth.node, booth.listener, &info));
    CHECK_EQ_U64(info.accepted, 1);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
    trp_free(text);
}

/* Its contract allows less than the servant's. */
static void a_client_skips_a_reply_beyond_its_contract(void)
{
    troupe_layout_t line = calc_line_layout;
    troupe_method_t methods[CALC_ECHO + 1];
    troupe_service_t service = calc_desk_service;
    troupe_listener_info_t info = {.size = sizeof(info)};
    char *text = text_make(3000000, '2');
    booth_t booth;
    memcpy(methods, calc_desk_service.methods, sizeof(methods));
    line.size_max = 4000000;
    methods[CALC_ECHO].reply = &line;
    service.methods = methods;
    service.method_len = TRP_ARRAY_LEN(methods);
    booth_open(&booth, NULL);
    troupe_proxy_t *proxy = booth_proxy_of(&booth, &service);
    CHECK_OK(echo(proxy, &methods[CALC_ECHO], text, 1000000));
    CHECK_ERR(echo(proxy, &methods[CALC_ECHO], text, 3000000), TROUPE_ETOOBIG);
    const troupe_request_t ping = {proxy, &methods[CALC_PING], NULL, NULL};
    CHECK_OK(troupe_proxy_call(&ping, NULL));
    CHECK_OK(troupe_listener_get(booth.node, booth.listener, &info));
    CHECK_EQ_U64(info.accepted, 1);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
    trp_free(text);
}

static const check_case_t cases[] = {
    CHECK_CASE(who_calls_what_nobody_serves_is_told_at_once),
    CHECK_CASE(one_way_calls_learn_that_their_servant_has_gone),
    CHECK_CASE(an_endpoint_that_stops_answers_what_it_has_begun),
    CHECK_CASE(no_call_is_lost_or_made_twice_when_endpoints_are_drained),
    CHECK_CASE(an_idle_connection_is_closed_and_made_anew),
    CHECK_CASE(the_next_proxy_does_not_overtake_a_closed_one),
    CHECK_CASE(a_close_loses_no_one_way_call_behind_a_full_socket),
    CHECK_CASE(a_close_in_an_actor_loses_no_one_way_call),
    CHECK_CASE(messages_of_all_sizes_go_both_ways),
    CHECK_CASE(what_is_too_large_is_refused_alone),
    CHECK_CASE(a_client_skips_a_reply_beyond_its_contract),
};

CHECK_MAIN("rpc.carrier", cases)
