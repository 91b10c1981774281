/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of endpoints and of proxies that call them without a node, over real sockets. */

#include <arpa/inet.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/memory.h"
#include "booth.h"
#include "rpc/frame.h"

#define PATIENCE_MS 20000u

/* ---- calling --------------------------------------------------------------------------------- */

static void a_client_without_a_node_calls(void)
{
    booth_t booth;
    booth_open(&booth, NULL);
    troupe_proxy_t *proxy = booth_proxy(&booth);
    CHECK_OK(troupe_proxy_wait(proxy, PATIENCE_MS));
    for (int64_t i = 0; i < 100; i++) {
        CHECK_OK(booth_add(proxy, i, 2 * i));
    }
    const troupe_request_t ping = calc_request(proxy, CALC_PING, NULL);
    CHECK_OK(troupe_proxy_call(&ping, NULL));
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

static void a_client_calls_by_a_unix_socket(void)
{
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    booth_t booth;
    char address[64];
    (void)snprintf(address, sizeof(address), "unix:/tmp/troupe-endpoint-%ld", (long)getpid());
    options.listener.address = address;
    booth_open(&booth, &options);
    CHECK_STR(booth.address, address);
    troupe_proxy_t *proxy = booth_proxy(&booth);
    CHECK_OK(booth_add(proxy, 1, 2));
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

static void errors_arrive_as_what_they_are(void)
{
    booth_t booth;
    booth_open(&booth, NULL);
    troupe_proxy_t *proxy = booth_proxy(&booth);
    troupe_result_t result = TROUPE_RESULT_INIT;
    const calc_pair_t large = {2000000, 1};
    troupe_request_t request = calc_request(proxy, CALC_ADD, &large);
    CHECK_ERR(troupe_proxy_call(&request, &result), TROUPE_ERAISED);
    CHECK_EQ_U64(result.raised, 1);
    CHECK_EQ_I64(((const calc_too_large_t *)result.reply)->limit, 1000000);
    request = calc_request(proxy, CALC_SECRET, NULL);
    CHECK_ERR(troupe_proxy_call(&request, &result), TROUPE_EPERM);
    troupe_call_options_t soon = {.size = sizeof(soon), .timeout_ms = 30};
    request = calc_request(proxy, CALC_LATER, &large);
    request.options = &soon;
    do { /* One whose time is over before its turn is never begun. */
        CHECK_ERR(troupe_proxy_call(&request, &result), TROUPE_ETIMEOUT);
        soon.timeout_ms *= 2;
    } while (atomic_load(&booth_counts.later) == 0 && soon.timeout_ms < PATIENCE_MS);
    CHECK_GT_U64(atomic_load(&booth_counts.later), 0);
    CHECK_EVENTUALLY(atomic_load(&booth_counts.later_ended) == atomic_load(&booth_counts.later),
                     PATIENCE_MS);
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

static void steady_calls_allocate_nothing(void)
{
    booth_t booth;
    booth_open(&booth, NULL);
    troupe_proxy_t *proxy = booth_proxy(&booth);
    for (int64_t i = 0; i < 10; i++) {
        CHECK_OK(booth_add(proxy, i, i));
    }
    uint64_t before = trp_memory_allocs();
    for (int64_t i = 0; i < 100; i++) {
        CHECK_OK(booth_add(proxy, i, i));
    }
    CHECK_EQ_U64(trp_memory_allocs(), before);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

static void large_messages_go_both_ways(void)
{
    static char text[600000];
    booth_t booth;
    booth_open(&booth, NULL);
    troupe_proxy_t *proxy = booth_proxy(&booth);
    memset(text, 'x', sizeof(text));
    troupe_result_t result = TROUPE_RESULT_INIT;
    for (size_t size = 100; size <= sizeof(text); size *= 10) {
        const calc_line_t line = {{text, size < 60000 ? size : 60000}};
        const troupe_request_t request = calc_request(proxy, CALC_ECHO, &line);
        CHECK_OK(troupe_proxy_call(&request, &result));
        const calc_line_t *echo = result.reply;
        CHECK(echo != NULL && troupe_text_equal(echo->text, line.text));
    }
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

static void a_stream_comes_in_order(void)
{
    booth_t booth;
    booth_open(&booth, NULL);
    troupe_proxy_t *proxy = booth_proxy(&booth);
    const calc_pair_t range = {1, 50};
    const troupe_request_t request = calc_request(proxy, CALC_COUNT, &range);
    troupe_slot_t *slot = NULL;
    troupe_result_t result = TROUPE_RESULT_INIT;
    REQUIRE_OK(troupe_proxy_begin(&request, &slot));
    for (int64_t i = 1; i <= 50; i++) {
        CHECK_OK(troupe_slot_next(slot, PATIENCE_MS, &result));
        CHECK(result.reply != NULL && ((const calc_sum_t *)result.reply)->value == i);
    }
    CHECK_ERR(troupe_slot_next(slot, PATIENCE_MS, &result), TROUPE_EEND);
    troupe_slot_cancel(&slot);
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

/* ---- many at once ---------------------------------------------------------------------------- */

typedef struct crew {
    troupe_proxy_t *proxy;
    uint32_t calls;
    _Atomic uint64_t good;
    _Atomic uint64_t unreachable;
    _Atomic uint64_t others;
} crew_t;

static void *crew_work(void *context)
{
    crew_t *crew = context;
    for (uint32_t i = 0; i < crew->calls; i++) {
        troupe_err_t err = booth_add(crew->proxy, i, 7);
        atomic_fetch_add(err == TROUPE_OK             ? &crew->good
                         : err == TROUPE_EUNREACHABLE ? &crew->unreachable
                                                      : &crew->others,
                         1);
    }
    return NULL;
}

static void many_threads_share_a_connection(void)
{
    enum { THREADS = 8, CALLS = 500 };
    booth_t booth;
    pthread_t threads[THREADS];
    booth_open(&booth, NULL);
    crew_t crew = {.proxy = booth_proxy(&booth), .calls = CALLS};
    for (uint32_t i = 0; i < THREADS; i++) {
        REQUIRE(pthread_create(&threads[i], NULL, crew_work, &crew) == 0);
    }
    for (uint32_t i = 0; i < THREADS; i++) {
        CHECK_EQ_I64(pthread_join(threads[i], NULL), 0);
    }
    CHECK_EQ_U64(atomic_load(&crew.good), THREADS * CALLS);
    troupe_listener_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_listener_get(booth.node, booth.listener, &info));
    CHECK_EQ_U64(info.accepted, 1);
    troupe_proxy_close(&crew.proxy);
    booth_close(&booth);
}

static void calls_of_one_thread_are_pipelined(void)
{
    enum { CALLS = 64 };
    booth_t booth;
    troupe_slot_t *slots[CALLS];
    booth_open(&booth, NULL);
    troupe_proxy_t *proxy = booth_proxy(&booth);
    for (int64_t i = 0; i < CALLS; i++) {
        const calc_pair_t pair = {i, 1};
        const troupe_request_t request = calc_request(proxy, CALC_ADD, &pair);
        REQUIRE_OK(troupe_proxy_begin(&request, &slots[i]));
    }
    CHECK_OK(troupe_slots_wait(slots, CALLS, 0, PATIENCE_MS));
    for (int64_t i = 0; i < CALLS; i++) {
        troupe_result_t result = TROUPE_RESULT_INIT;
        CHECK_OK(troupe_slot_take(&slots[i], &result));
        CHECK(result.reply != NULL && ((const calc_sum_t *)result.reply)->value == i + 1);
        troupe_result_free(&result);
    }
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

static void count_result(void *context, const troupe_result_t *result)
{
    if (result->error == TROUPE_OK) {
        atomic_fetch_add((_Atomic uint64_t *)context, 1);
    } else if (result->error == TROUPE_ETIMEOUT) {
        atomic_fetch_add((_Atomic uint64_t *)context, 1000);
    }
}

/* Nobody waits for them by the proxy. */
static void calls_end_without_a_thread_that_waits(void)
{
    booth_t booth;
    _Atomic uint64_t results = 0;
    booth_open(&booth, NULL);
    troupe_proxy_t *proxies[2] = {booth_proxy(&booth), booth_proxy(&booth)};
    const calc_pair_t pair = {1, 2};
    for (uint32_t i = 0; i < 20; i++) {
        const troupe_request_t request = calc_request(proxies[i % 2], CALC_ADD, &pair);
        troupe_slot_t *slot = NULL;
        REQUIRE_OK(troupe_proxy_begin(&request, &slot));
        troupe_slot_then(&slot, count_result, &results);
    }
    CHECK_EVENTUALLY(atomic_load(&results) == 20, PATIENCE_MS);
    const troupe_call_options_t soon = {.size = sizeof(soon), .timeout_ms = 30};
    troupe_request_t request = calc_request(proxies[0], CALC_LATER, &pair);
    request.options = &soon;
    troupe_slot_t *slot = NULL;
    REQUIRE_OK(troupe_proxy_begin(&request, &slot));
    troupe_slot_then(&slot, count_result, &results);
    CHECK_EVENTUALLY(atomic_load(&results) == 1020, PATIENCE_MS);
    /* Those of several connections are awaited together. */
    troupe_slot_t *slots[2];
    for (uint32_t i = 0; i < 2; i++) {
        request = calc_request(proxies[i], CALC_ADD, &pair);
        REQUIRE_OK(troupe_proxy_begin(&request, &slots[i]));
    }
    CHECK_OK(troupe_slots_wait(slots, 2, 0, PATIENCE_MS));
    for (uint32_t i = 0; i < 2; i++) {
        CHECK_OK(troupe_slot_take(&slots[i], NULL));
    }
    REQUIRE_OK(troupe_proxy_begin(&request, &slots[0]));
    CHECK_EVENTUALLY(troupe_slot_is_done(slots[0]), PATIENCE_MS);
    CHECK_OK(troupe_slot_take(&slots[0], NULL));
    troupe_proxy_close(&proxies[0]);
    troupe_proxy_close(&proxies[1]);
    booth_close(&booth);
}

/* Its thread reads for everybody, so that it would wait for itself. */
static void call_within(void *context, const troupe_result_t *result)
{
    troupe_proxy_t *proxy = ((crew_t *)context)->proxy;
    const troupe_call_options_t soon = {.size = sizeof(soon), .timeout_ms = 300};
    troupe_request_t ping = calc_request(proxy, CALC_PING, NULL);
    troupe_slot_t *slot = NULL;
    ping.options = &soon;
    CHECK_OK(result->error);
    CHECK_ERR(troupe_proxy_call(&ping, NULL), TROUPE_ETHREAD);
    CHECK_ERR(troupe_proxy_wait(proxy, 300), TROUPE_ETHREAD);
    CHECK_OK(troupe_proxy_begin(&ping, &slot));
    CHECK_ERR(troupe_slots_wait(&slot, 1, 1, 300), TROUPE_ETHREAD);
    CHECK_ERR(troupe_slot_take(&slot, NULL), TROUPE_ETHREAD);
    troupe_slot_cancel(&slot);
    atomic_fetch_add(&((crew_t *)context)->good, 1);
}

static void a_callback_calls_but_does_not_wait(void)
{
    booth_t booth;
    booth_open(&booth, NULL);
    crew_t crew = {.proxy = booth_proxy(&booth)};
    const troupe_request_t ping = calc_request(crew.proxy, CALC_PING, NULL);
    troupe_slot_t *slot = NULL;
    REQUIRE_OK(troupe_proxy_begin(&ping, &slot));
    troupe_slot_then(&slot, call_within, &crew);
    CHECK_EVENTUALLY(atomic_load(&crew.good) == 1, PATIENCE_MS);
    troupe_proxy_close(&crew.proxy);
    booth_close(&booth);
}

static void one_way_calls_all_arrive(void)
{
    enum { CALLS = 50000 };
    booth_t booth;
    booth_open(&booth, NULL);
    troupe_proxy_t *proxy = booth_proxy(&booth);
    const calc_pair_t pair = {1, 2};
    const troupe_request_t request = calc_request(proxy, CALC_NOTE, &pair);
    for (uint32_t i = 0; i < CALLS; i++) {
        CHECK_OK(troupe_proxy_send(&request));
    }
    troupe_proxy_close(&proxy); /* What was said to be on its way leaves all the same. */
    CHECK_EVENTUALLY(atomic_load(&booth_counts.notes) == CALLS, PATIENCE_MS);
    booth_close(&booth);
}

/* ---- connections that end -------------------------------------------------------------------- */

static void a_server_that_comes_back_is_found_again(void)
{
    booth_t booth;
    booth_open(&booth, NULL);
    troupe_proxy_t *proxy = booth_proxy(&booth);
    CHECK_OK(booth_add(proxy, 1, 2));
    troupe_endpoint_options_t again = TROUPE_ENDPOINT_OPTIONS_INIT;
    const booth_t before = booth;
    again.listener.address = before.address;
    booth_close(&booth);
    booth_open(&booth, &again);
    CHECK_OK(booth_add(proxy, 3, 4));
    const troupe_request_t ping = calc_request(proxy, CALC_PING, NULL);
    CHECK_OK(troupe_proxy_call(&ping, NULL));
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

/* Each call has one result, which is a good one as `add` is idempotent, unless it was lost more often than it is tried. */
static void no_call_is_lost_when_servers_die_under_load(void)
{
    enum { THREADS = 4, CALLS = 2000, DEATHS = 5 };
    booth_t booth;
    pthread_t threads[THREADS];
    booth_open(&booth, NULL);
    crew_t crew = {.proxy = booth_proxy(&booth), .calls = CALLS};
    for (uint32_t i = 0; i < THREADS; i++) {
        REQUIRE(pthread_create(&threads[i], NULL, crew_work, &crew) == 0);
    }
    troupe_port_t *port = NULL;
    troupe_endpoint_options_t again = TROUPE_ENDPOINT_OPTIONS_INIT;
    again.listener.address = booth.address;
    REQUIRE_OK(troupe_port_open(booth.node, &port));
    for (uint64_t i = 1; i <= DEATHS; i++) {
        CHECK_EVENTUALLY(atomic_load(&crew.good) >= i * (uint64_t)(THREADS * CALLS / (DEATHS + 2)),
                         PATIENCE_MS);
        troupe_port_kill(port, booth.listener);
        troupe_err_t err = TROUPE_EADDRINUSE;
        CHECK_EVENTUALLY((err = troupe_endpoint_open(booth.node, &again, &booth.listener)) ==
                             TROUPE_OK,
                         PATIENCE_MS);
    }
    for (uint32_t i = 0; i < THREADS; i++) {
        CHECK_EQ_I64(pthread_join(threads[i], NULL), 0);
    }
    CHECK_EQ_U64(atomic_load(&crew.others), 0);
    CHECK_EQ_U64(atomic_load(&crew.good) + atomic_load(&crew.unreachable), THREADS * CALLS);
    CHECK_GT_U64(atomic_load(&crew.good), THREADS * CALLS / 2);
    troupe_port_close(&port);
    troupe_proxy_close(&crew.proxy);
    booth_close(&booth);
}

static void calls_end_when_nobody_is_there(void)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    booth_t booth;
    booth_open(&booth, NULL);
    booth_close(&booth); /* Now its port is nobody's. */
    options.service = &calc_desk_service;
    options.address = booth.url;
    options.dispatch_timeout_ms = 50;
    REQUIRE_OK(troupe_proxy_open(NULL, &options, &proxy));
    const troupe_request_t request = calc_request(proxy, CALC_PING, NULL);
    troupe_result_t result = TROUPE_RESULT_INIT;
    CHECK_ERR(troupe_proxy_call(&request, &result), TROUPE_EUNREACHABLE);
    CHECK(strlen(result.text) > 0);
    CHECK_ERR(troupe_proxy_wait(proxy, 20), TROUPE_EUNREACHABLE);
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
}

static void closing_ends_what_is_under_way(void)
{
    booth_t booth;
    booth_open(&booth, NULL);
    troupe_proxy_t *proxy = booth_proxy(&booth);
    const calc_pair_t pair = {1, 2};
    const troupe_request_t request = calc_request(proxy, CALC_LATER, &pair);
    troupe_slot_t *slot = NULL;
    REQUIRE_OK(troupe_proxy_begin(&request, &slot));
    CHECK_EVENTUALLY(atomic_load(&booth_counts.later) == 1, PATIENCE_MS);
    troupe_proxy_close(&proxy);
    CHECK_ERR(troupe_slot_take(&slot, NULL), TROUPE_ESTOPPED);
    /* And the servant learns that its client has gone. */
    CHECK_EVENTUALLY(atomic_load(&booth_counts.later_ended) == 1, PATIENCE_MS);
    booth_close(&booth);
}

/* ---- bounds, and who it is ------------------------------------------------------------------- */

static void a_client_has_so_many_calls_under_way(void)
{
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    booth_t booth;
    troupe_slot_t *slots[4];
    options.calls_max = 3;
    booth_open(&booth, &options);
    troupe_proxy_t *proxy = booth_proxy(&booth);
    const calc_pair_t pair = {1, 2};
    const troupe_request_t request = calc_request(proxy, CALC_LATER, &pair);
    for (uint32_t i = 0; i < 4; i++) {
        REQUIRE_OK(troupe_proxy_begin(&request, &slots[i]));
    }
    CHECK_ERR(troupe_slot_take(&slots[3], NULL), TROUPE_EFULL);
    CHECK_EVENTUALLY(atomic_load(&booth_counts.later) == 3, PATIENCE_MS); /* Else none has begun. */
    for (uint32_t i = 0; i < 3; i++) {
        CHECK_FALSE(troupe_slot_is_done(slots[i]));
        troupe_slot_cancel(&slots[i]);
    }
    CHECK_EVENTUALLY(atomic_load(&booth_counts.later_ended) == 3, PATIENCE_MS);
    CHECK_OK(booth_add(proxy, 1, 2));
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

/* For who must not wait behind others: they have taken all places of the one, and none of the other. */
static void each_proxy_has_a_connection_of_its_own(void)
{
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_slot_t *slots[2];
    booth_t booth;
    options.calls_max = TRP_ARRAY_LEN(slots);
    booth_open(&booth, &options);
    troupe_proxy_t *crowd = booth_proxy(&booth);
    troupe_proxy_t *reserved = booth_proxy(&booth);
    const calc_pair_t pair = {1, 2};
    const troupe_request_t later = calc_request(crowd, CALC_LATER, &pair);
    CHECK_OK(booth_add(reserved, 1, 2));
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(slots); i++) {
        REQUIRE_OK(troupe_proxy_begin(&later, &slots[i]));
    }
    CHECK_EVENTUALLY(atomic_load(&booth_counts.later) == TRP_ARRAY_LEN(slots), PATIENCE_MS);
    CHECK_ERR(booth_add(crowd, 1, 2), TROUPE_EFULL);
    CHECK_OK(booth_add(reserved, 1, 2));
    REQUIRE_OK(troupe_listener_get(booth.node, booth.listener, &info));
    CHECK_EQ_U64(info.connections, 2);
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(slots); i++) {
        troupe_slot_cancel(&slots[i]);
    }
    troupe_proxy_close(&crowd);
    troupe_proxy_close(&reserved);
    booth_close(&booth);
}

static void an_idle_client_is_sent_away_and_comes_back(void)
{
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    booth_t booth;
    options.idle_ms = 1000; /* Longer than from connecting to calling. */
    booth_open(&booth, &options);
    troupe_proxy_t *proxy = booth_proxy(&booth);
    CHECK_OK(booth_add(proxy, 1, 2));
    CHECK_EVENTUALLY(troupe_listener_get(booth.node, booth.listener, &info) == TROUPE_OK &&
                         info.ended[TROUPE_SESSION_IDLE] == 1,
                     PATIENCE_MS);
    const troupe_request_t ping = calc_request(proxy, CALC_PING, NULL); /* It isn't idempotent. */
    CHECK_OK(troupe_proxy_call(&ping, NULL));
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

/* All of it is the name, or who is called "ann" would be somebody else. */
static const troupe_text_t greeted_name = {"ann\0e", 5};

static troupe_err_t greet_by_token(void *context, const troupe_guest_t *guest,
                                   troupe_text_t *ret_principal)
{
    atomic_fetch_add((_Atomic uint32_t *)context, 1);
    CHECK(guest->tls == NULL && strncmp(guest->address, "127.0.0.1:", 10) == 0);
    *ret_principal = greeted_name;
    return troupe_text_equal(troupe_guest_header(guest, "token"), troupe_text_from("sesame"))
               ? TROUPE_OK
               : TROUPE_EPERM;
}

static void a_client_says_who_it_is(void)
{
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    _Atomic uint32_t greeted = 0;
    booth_t booth;
    options.greet = greet_by_token;
    options.greet_context = &greeted;
    booth_open(&booth, &options);
    troupe_proxy_t *proxy = booth_proxy(&booth);
    CHECK_ERR(booth_add(proxy, 1, 2), TROUPE_EPERM);
    const troupe_header_t token = {troupe_text_from("token"), troupe_text_from("sesame")};
    const troupe_call_options_t with_token = {
        .size = sizeof(with_token), .headers = &token, .header_len = 1};
    const calc_line_t nothing = {{"", 0}};
    troupe_request_t request = calc_request(proxy, CALC_ECHO, &nothing);
    request.options = &with_token;
    troupe_result_t result = TROUPE_RESULT_INIT;
    CHECK_OK(troupe_proxy_call(&request, &result));
    const calc_line_t *who = result.reply;
    CHECK(who != NULL && troupe_text_equal(who->text, greeted_name));
    CHECK_OK(booth_add(proxy, 1, 2)); /* It is known now. */
    CHECK_EQ_U64(atomic_load(&greeted), 2);
    CHECK_EQ_U64(atomic_load(&booth_counts.adds), 1);
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

/* One node has an endpoint by its options, another one is told there where the service is. */
static void a_configuration_is_enough(void)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_node_t *client = NULL;
    troupe_proxy_t *proxy = NULL;
    troupe_ref_t listener;
    booth_t booth;
    char pair[TROUPE_CLIENT_ADDRESS_SIZE + 32];
    options.endpoint_address = "127.0.0.1:0";
    booth_open_node(&booth, &options);
    REQUIRE_OK(troupe_node_lookup(booth.node, "/user/endpoint", &listener));
    REQUIRE_OK(troupe_listener_get(booth.node, listener, &info));
    (void)snprintf(pair, sizeof(pair), "calc.desk=troupe+tcp://%s", info.address);
    const char *const pairs[] = {pair};
    options.endpoint_address = NULL;
    options.service_addresses = (troupe_string_list_t){pairs, 1};
    REQUIRE_OK(troupe_node_create(&options, &client));
    REQUIRE_OK(troupe_node_start(client));
    troupe_proxy_options_t proxy_options = TROUPE_PROXY_OPTIONS_INIT;
    proxy_options.service = &calc_desk_service;
    proxy_options.dispatch_timeout_ms = PATIENCE_MS;
    REQUIRE_OK(troupe_proxy_open(client, &proxy_options, &proxy));
    CHECK_OK(booth_add(proxy, 1, 2));
    troupe_proxy_close(&proxy);
    CHECK_OK(troupe_node_stop(client, PATIENCE_MS));
    troupe_node_destroy(&client);
    booth_close(&booth);
    /* What would be a surprise is refused. */
    options.service_addresses = (troupe_string_list_t){(const char *const[]){"a.b=host:1"}, 1};
    CHECK_ERR(troupe_node_create(&options, &client), TROUPE_ECONFIG);
    options.service_addresses.len = 0;
    options.endpoint_address = "*:7000";
    CHECK_ERR(troupe_node_create(&options, &client), TROUPE_EPERM);
    options.endpoint_key_file = "key.pem";
    CHECK_ERR(troupe_node_create(&options, &client), TROUPE_ECONFIG);
}

static troupe_err_t greet_nobody(void *context TRP_UNUSED, const troupe_guest_t *guest TRP_UNUSED,
                                 troupe_text_t *ret_principal TRP_UNUSED)
{
    return TROUPE_EAUTH;
}

/* No machine has this address, so nothing listens beyond loopback even if the options pass. */
#define ELSEWHERE "192.0.2.77:7100"
#define OPEN(...) troupe_endpoint_open(booth.node, TROUPE_WITH(endpoint, __VA_ARGS__), NULL)

static void beyond_loopback_an_endpoint_needs_a_list_or_a_login(void)
{
    const troupe_endpoint_service_t listed = {.service = &calc_desk_service};
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_tls_options_t tls = TROUPE_TLS_OPTIONS_INIT;
    booth_t booth;
    booth_open_node(&booth, &options);
    CHECK_ERR(OPEN(.listener.address = ELSEWHERE), TROUPE_EPERM);
    CHECK_ERR(OPEN(.listener.address = "proxy:" ELSEWHERE), TROUPE_EPERM);
    CHECK_ERR(OPEN(.listener.address = "[2001:db8::77]:7100"), TROUPE_EPERM);
    CHECK_ERR(OPEN(.listener.address = ELSEWHERE, .listener.tls = &tls), TROUPE_EPERM);
    tls.verify = TROUPE_TLS_VERIFY_OPTIONAL;
    CHECK_ERR(OPEN(.listener.address = ELSEWHERE, .listener.tls = &tls), TROUPE_EPERM);
    tls.verify = TROUPE_TLS_VERIFY_REQUIRED;
    CHECK(OPEN(.listener.address = ELSEWHERE, .listener.tls = &tls) != TROUPE_EPERM);
    CHECK(OPEN(.listener.address = ELSEWHERE, .greet = greet_nobody) != TROUPE_EPERM);
    CHECK(OPEN(.listener.address = ELSEWHERE, .services = &listed, .service_len = 1) !=
          TROUPE_EPERM);
    CHECK_OK(OPEN(.listener.address = "localhost:0"));
    booth_close(&booth);
    options.insecure = true;
    booth_open_node(&booth, &options);
    CHECK(OPEN(.listener.address = ELSEWHERE) != TROUPE_EPERM);
    booth_close(&booth);
}

static void misuse_is_refused(void)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_endpoint_options_t endpoint = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    troupe_ref_t ref;
    booth_t booth;
    options.service = &calc_desk_service;
    const char *const wrong[] = {"troupe+tcp://", "troupe+udp://127.0.0.1:1", "troupe+tcp://*:1",
                                 "troupe+tcp://host", "troupe+tcp://host:0"};
    for (size_t i = 0; i < TRP_ARRAY_LEN(wrong); i++) {
        options.address = wrong[i];
        CHECK_ERR(troupe_proxy_open(NULL, &options, &proxy), TROUPE_EINVAL);
    }
    const troupe_tls_client_options_t tls = TROUPE_TLS_CLIENT_OPTIONS_INIT;
    options.address = "troupe+tcp://127.0.0.1:1";
    options.tls = &tls;
    CHECK_ERR(troupe_proxy_open(NULL, &options, &proxy), TROUPE_EINVAL);
    booth_open(&booth, NULL);
    CHECK_ERR(troupe_endpoint_open(booth.node, NULL, &ref), TROUPE_EINVAL);
    CHECK_ERR(troupe_endpoint_open(NULL, &endpoint, &ref), TROUPE_EINVAL);
    CHECK_ERR(troupe_endpoint_open(booth.node, &endpoint, &ref), TROUPE_EINVAL); /* No address. */
    endpoint.listener.address = "127.0.0.1:0";
    endpoint.listener.session.framing.kind = TROUPE_FRAMING_LINE;
    CHECK_ERR(troupe_endpoint_open(booth.node, &endpoint, &ref), TROUPE_EINVAL);
    endpoint.size--;
    CHECK_ERR(troupe_endpoint_open(booth.node, &endpoint, &ref), TROUPE_EINVAL);
    CHECK_EQ_U64(troupe_guest_header(NULL, "x").size, 0);
    booth_close(&booth);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_client_without_a_node_calls),
    CHECK_CASE(a_client_calls_by_a_unix_socket),
    CHECK_CASE(errors_arrive_as_what_they_are),
    CHECK_CASE(steady_calls_allocate_nothing),
    CHECK_CASE(large_messages_go_both_ways),
    CHECK_CASE(a_stream_comes_in_order),
    CHECK_CASE(many_threads_share_a_connection),
    CHECK_CASE(calls_of_one_thread_are_pipelined),
    CHECK_CASE(calls_end_without_a_thread_that_waits),
    CHECK_CASE(a_callback_calls_but_does_not_wait),
    CHECK_CASE(one_way_calls_all_arrive),
    CHECK_CASE(a_server_that_comes_back_is_found_again),
    CHECK_CASE(no_call_is_lost_when_servers_die_under_load),
    CHECK_CASE(calls_end_when_nobody_is_there),
    CHECK_CASE(closing_ends_what_is_under_way),
    CHECK_CASE(a_client_has_so_many_calls_under_way),
    CHECK_CASE(each_proxy_has_a_connection_of_its_own),
    CHECK_CASE(an_idle_client_is_sent_away_and_comes_back),
    CHECK_CASE(a_client_says_who_it_is),
    CHECK_CASE(a_configuration_is_enough),
    CHECK_CASE(beyond_loopback_an_endpoint_needs_a_list_or_a_login),
    CHECK_CASE(misuse_is_refused),
};

CHECK_MAIN("rpc.endpoint", cases)
