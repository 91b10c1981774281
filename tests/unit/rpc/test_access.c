/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Who may call what: an endpoint's list and logins, `permit_key`, and what a refused call leaves behind. */

#include <netinet/in.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/memory.h"
#include "base/text.h"
#include "nodes.h"
#include "rpc/frame.h"
#include "support/check.h"

#define PATIENCE_MS 20000
#define DESK(...) ((troupe_endpoint_service_t){.service = &calc_desk_service, __VA_ARGS__})

static struct scene {
    troupe_node_t *node;
    char url[NODES_URL_SIZE];
    _Atomic int instances;
    _Atomic int starts;
    _Atomic bool is_slow; /* A start waits meanwhile. */
    _Atomic int open_calls;
    _Atomic int notes;
    _Atomic int greetings;
    _Atomic bool is_outage;
    _Atomic uint64_t expires_ms;
} scene;

static troupe_err_t on_add(troupe_actor_t *self, void *state, troupe_call_t *call, const calc_pair_t *pair)
{
    (void)self;
    ((calc_sum_t *)state)->value += pair->a;
    return troupe_call_reply(call, state);
}

static troupe_err_t on_note(troupe_actor_t *self, void *state, troupe_call_t *call, const calc_pair_t *pair)
{
    (void)self, (void)call;
    ((calc_sum_t *)state)->value = ((calc_sum_t *)state)->value * 10 + pair->a;
    scene.notes++;
    return TROUPE_OK;
}

static troupe_err_t on_echo(troupe_actor_t *self, void *state, troupe_call_t *call, const calc_line_t *line)
{
    (void)self, (void)state, (void)line;
    return troupe_call_reply(call, &(calc_line_t){troupe_call_key(call)});
}

/* An endless stream. */
static troupe_err_t on_count(troupe_actor_t *self, void *state, troupe_call_t *call, const calc_pair_t *pair)
{
    (void)self, (void)pair;
    scene.open_calls++;
    REQUIRE_OK(troupe_call_defer(call, &(troupe_due_t){0}));
    while (troupe_call_reply(call, state) == TROUPE_OK) {
    }
    return TROUPE_OK;
}

static troupe_err_t on_due(troupe_actor_t *self, void *state, troupe_due_t due, troupe_due_event_t event)
{
    scene.open_calls -= event == TROUPE_DUE_ENDED;
    while (event == TROUPE_DUE_ROOM && troupe_call_reply(troupe_call_due(self, due), state) == TROUPE_OK) {
    }
    return TROUPE_OK;
}

static troupe_err_t on_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self, (void)state, (void)args;
    scene.instances++;
    scene.starts++;
    CHECK_EVENTUALLY(!scene.is_slow, PATIENCE_MS);
    return TROUPE_OK;
}

static void on_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self, (void)state, (void)reason;
    scene.instances--;
}

static troupe_err_t on_message(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    ((calc_sum_t *)state)->value += (int64_t)message->size;
    return TROUPE_OK;
}

static troupe_err_t scene_serve(troupe_serve_options_t options)
{
    static const calc_desk_methods_t methods = {.add = on_add, .note = on_note, .echo = on_echo, .count = on_count};
    static const troupe_behavior_t behavior = {.size = sizeof(behavior),
                                               .name = "desk",
                                               .state_size = sizeof(calc_sum_t),
                                               .init = on_init,
                                               .receive = on_message,
                                               .stop = on_stop};
    troupe_servant_t servant = calc_desk_servant(&methods, &behavior);
    servant.on_due = on_due;
    options.size = sizeof(options);
    return troupe_serve(scene.node, &servant, &options, &(troupe_ref_t){0});
}

static void scene_open(troupe_serve_options_t options)
{
    scene = (struct scene){.node = node_up(NULL)};
    REQUIRE_OK(scene_serve(options));
}

/* The token is the user. */
static troupe_err_t greet(void *context, const troupe_guest_t *guest, troupe_text_t *ret_principal)
{
    (void)context;
    CHECK_EQ_U64(troupe_guest_principal(guest).size, 0);
    *ret_principal = troupe_guest_header(guest, "token");
    troupe_guest_expire(guest, scene.expires_ms);
    return troupe_text_equal(*ret_principal, troupe_text_from("later")) ? TROUPE_EAGAIN : TROUPE_OK;
}

static troupe_proxy_t *client_open(void)
{
    const troupe_proxy_options_t options = {.size = sizeof(options),
                                            .service = &calc_desk_service,
                                            .address = scene.url,
                                            .dispatch_timeout_ms = PATIENCE_MS};
    troupe_proxy_t *proxy = NULL;
    REQUIRE_OK(troupe_proxy_open(NULL, &options, &proxy));
    return proxy;
}

static troupe_ref_t scene_listen(const troupe_endpoint_service_t *listed)
{
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    options.greet = greet;
    options.services = listed;
    options.service_len = listed != NULL;
    return node_endpoint(scene.node, options, scene.url);
}

/* Returns the sum of `add`, the key that `echo` has seen, or the error's name. A NULL user sends no token. */
static const char *call(troupe_proxy_t *proxy, int method, const char *user, const char *key)
{
    static char text[32];
    static const calc_pair_t one = {1, 0};
    static const calc_line_t nothing = {{"", 0}};
    const troupe_header_t token = {troupe_text_from("token"), troupe_text_from(user)};
    const troupe_call_options_t options = {
        .size = sizeof(options), .key = troupe_text_from(key), .headers = &token, .header_len = user != NULL};
    troupe_request_t request = calc_request(proxy, method, NULL);
    troupe_result_t result = TROUPE_RESULT_INIT;
    if (method != CALC_SECRET) {
        request.message = method == CALC_ADD ? (const void *)&one : &nothing;
    }
    request.options = &options;
    if (troupe_proxy_call(&request, &result) != TROUPE_OK) {
        trp_text_format(text, sizeof(text), "%s", troupe_err_name(result.error) + strlen("TROUPE_"));
    } else if (method == CALC_ADD) {
        trp_text_format(text, sizeof(text), "%d", (int)((const calc_sum_t *)result.reply)->value);
    } else {
        const troupe_text_t seen = ((const calc_line_t *)result.reply)->text;
        trp_text_format(text, sizeof(text), "%.*s", (int)seen.size, seen.data);
    }
    troupe_result_free(&result);
    return text;
}

static const char *call_once(int method, const char *user, const char *key)
{
    troupe_proxy_t *proxy = client_open();
    const char *text = call(proxy, method, user, key);
    troupe_proxy_close(&proxy);
    return text;
}

/* ---- lists ----------------------------------------------------------------------------------- */

static void a_client_reaches_only_what_is_listed(void)
{
    scene_open((troupe_serve_options_t){.instances = TROUPE_INSTANCE_KEY});
    (void)scene_listen(&DESK(.methods = "echo", .user_is_key = true));
    CHECK_EQ_STR(call_once(CALC_ECHO, "ann", ""), "ann");
    CHECK_EQ_STR(call_once(CALC_ECHO, "ann", "ann"), "ann");
    CHECK_EQ_STR(call_once(CALC_ECHO, "bob", "ann"), "EPERM");
    CHECK_EQ_STR(call_once(CALC_ECHO, "", ""), "EPERM");
    CHECK_EQ_STR(call_once(CALC_ADD, "ann", ""), "EMETHOD");
    (void)scene_listen(&DESK(.methods = NULL));
    CHECK_EQ_STR(call_once(CALC_ECHO, "ann", "ann"), "EPERM");
    (void)scene_listen(&DESK(.client_names_key = true));
    CHECK_EQ_STR(call_once(CALC_ECHO, "bob", "ann"), "ann");
    CHECK_EQ_STR(call_once(CALC_ECHO, "", "ann"), "EPERM");
    (void)scene_listen(&DESK(.client_names_key = true, .is_anonymous = true));
    CHECK_EQ_STR(call_once(CALC_ECHO, "", "ann"), "ann");
    CHECK_EQ_I64(scene.instances, 1);
    node_end(&scene.node);
}

static void users_never_share_the_one_instance_of_an_unkeyed_service(void)
{
    scene_open((troupe_serve_options_t){0});
    (void)scene_listen(&DESK(.user_is_key = true));
    CHECK_EQ_STR(call_once(CALC_ADD, "ann", ""), "ECONFIG");
    node_end(&scene.node);
}

/* Sends a request without a body, as a client of another library might. Returns the answer's status. */
static troupe_err_t ask_bare(uint16_t method, uint64_t contract, size_t *ret_body_size)
{
    uint8_t frame[256] = {TRP_REQUEST_SIZE};
    const struct sockaddr_in address = {.sin_family = AF_INET,
                                        .sin_port = htons((uint16_t)strtoul(strrchr(scene.url, ':') + 1, NULL, 10)),
                                        .sin_addr = {htonl(INADDR_LOOPBACK)}};
    const trp_request_t request = {.kind = TRP_REQUEST_CALL, .method = method, .contract = contract, .id = 7};
    const int fd = socket(AF_INET, SOCK_STREAM, 0);
    trp_request_put(frame + 4, &request);
    REQUIRE(fd >= 0 && connect(fd, (const struct sockaddr *)&address, sizeof(address)) == 0);
    REQUIRE(write(fd, frame, 4 + TRP_REQUEST_SIZE) > 0 &&
            recv(fd, frame, 4 + TRP_ANSWER_SIZE, MSG_WAITALL) == 4 + TRP_ANSWER_SIZE);
    (void)close(fd);
    *ret_body_size = trp_load_le32(frame) - TRP_ANSWER_SIZE;
    return (troupe_err_t)trp_load_le16(frame + 4 + TRP_ANSWER_STATUS_OFFSET);
}

static void a_service_that_is_not_listed_is_invisible(void)
{
    static const char *const names[] = {"calc.other", "calc.desk"};
    for (size_t len = 1; len <= TRP_ARRAY_LEN(names); len++) {
        troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
        troupe_listener_info_t info = {.size = sizeof(info)};
        troupe_ref_t listener;
        size_t size = 0;
        options.endpoint_address = "127.0.0.1:0";
        options.endpoint_services = (troupe_string_list_t){names, len};
        REQUIRE_OK(troupe_node_create(&options, &scene.node));
        REQUIRE_OK(troupe_node_start(scene.node));
        REQUIRE_OK(scene_serve((troupe_serve_options_t){0}));
        CHECK_EVENTUALLY(services_count(scene.node) == 1, PATIENCE_MS);
        REQUIRE_OK(troupe_node_lookup(scene.node, "/user/endpoint", &listener));
        REQUIRE_OK(troupe_listener_get(scene.node, listener, &info));
        trp_text_format(scene.url, sizeof(scene.url), "troupe+tcp://%s", info.address);
        CHECK_EQ_STR(call_once(CALC_ADD, "", ""), len == 1 ? "ENOENT" : "1");
        CHECK_OK(ask_bare(TRP_METHOD_DESCRIBE, 0, &size));
        CHECK_EQ_U64(size > 0, len == 2);
        CHECK_ERR(ask_bare(calc_desk_service.methods[CALC_SECRET].number, calc_desk_service.hash, &size),
                  len == 1 ? TROUPE_EVERSION : TROUPE_EPERM);
        node_end(&scene.node);
    }
}

static troupe_err_t open_with(const troupe_endpoint_service_t *services, size_t len)
{
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    options.listener.address = "127.0.0.1:0";
    options.services = services;
    options.service_len = len;
    return troupe_endpoint_open(scene.node, &options, &(troupe_ref_t){0});
}

static void a_wrong_list_opens_no_endpoint(void)
{
    const troupe_endpoint_service_t twice[] = {DESK(.methods = "add"), DESK(.methods = "echo")};
    scene_open((troupe_serve_options_t){0});
    CHECK_ERR(open_with(NULL, 1), TROUPE_EINVAL);
    CHECK_ERR(open_with(twice, 2), TROUPE_EINVAL);
    CHECK_ERR(open_with(&(troupe_endpoint_service_t){0}, 1), TROUPE_EINVAL);
    CHECK_ERR(open_with(&DESK(.methods = "add ad"), 1), TROUPE_EINVAL);
    CHECK_ERR(open_with(&DESK(.user_is_key = true, .is_anonymous = true), 1), TROUPE_EINVAL);
    CHECK_ERR(open_with(&DESK(.user_is_key = true, .client_names_key = true), 1), TROUPE_EINVAL);
    for (uint64_t good = 0; good < 3; good++) {
        trp_memory_fail_once(good);
        const troupe_err_t err = open_with(twice, 1);
        (void)trp_memory_fail_off();
        CHECK(err == TROUPE_ENOMEM || err == TROUPE_OK); /* Another thread may have been hit. */
    }
    node_end(&scene.node);
}

/* ---- logins ---------------------------------------------------------------------------------- */

static void a_client_that_is_to_try_later_stays_connected(void)
{
    troupe_listener_info_t info = {.size = sizeof(info)};
    scene_open((troupe_serve_options_t){0});
    const troupe_ref_t listener = scene_listen(NULL);
    troupe_proxy_t *proxy = client_open();
    for (uint32_t i = 0; i <= TROUPE_ENDPOINT_REFUSALS_MAX; i++) {
        CHECK_EQ_STR(call(proxy, CALC_ADD, "later", ""), "EAGAIN");
    }
    CHECK_EQ_STR(call(proxy, CALC_ADD, "ann", ""), "1");
    CHECK_OK(troupe_listener_get(scene.node, listener, &info));
    CHECK_EQ_U64(info.accepted, 1);
    troupe_proxy_close(&proxy);
    node_end(&scene.node);
}

static void a_login_ends_unless_it_is_renewed(void)
{
    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_slot_t *slot = NULL;
    troupe_err_t err = TROUPE_OK;
    scene_open((troupe_serve_options_t){0});
    (void)scene_listen(NULL);
    troupe_proxy_t *proxy = client_open();
    const troupe_request_t count = calc_request(proxy, CALC_COUNT, &(calc_pair_t){0, 0});
    scene.expires_ms = trp_clock_wall_ms() + 300;
    REQUIRE_OK(troupe_proxy_begin(&count, &slot));
    while (err == TROUPE_OK) {
        err = troupe_slot_next(slot, PATIENCE_MS, &result);
    }
    CHECK_ERR(err, TROUPE_EAUTH);
    CHECK_EVENTUALLY(scene.open_calls == 0, PATIENCE_MS);
    CHECK_EQ_STR(call(proxy, CALC_ADD, "", ""), "EAUTH");
    scene.expires_ms = trp_clock_wall_ms() + PATIENCE_MS;
    CHECK_EQ_STR(call(proxy, CALC_ADD, "", ""), "1");
    troupe_result_free(&result);
    troupe_slot_cancel(&slot);
    troupe_proxy_close(&proxy);
    node_end(&scene.node);
}

/* A token's first three letters are the user. The token is neither the first header read, nor read from the original. */
static troupe_err_t greet_by_prefix(void *context, const troupe_guest_t *guest, troupe_text_t *ret_principal)
{
    const troupe_guest_t copy = *guest;
    (void)troupe_guest_header(guest, "key");
    const troupe_text_t token = troupe_guest_header(&copy, "token");
    ++*(_Atomic int *)context;
    if (token.size < 3) {
        return TROUPE_EPERM;
    }
    *ret_principal = (troupe_text_t){token.data, 3};
    return troupe_text_equal(token, troupe_text_from("later")) ? TROUPE_EAGAIN : TROUPE_OK;
}

static void another_token_passes_only_for_the_same_user(void)
{
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    _Atomic int greetings = 0;
    options.greet = greet_by_prefix;
    options.greet_context = &greetings;
    scene_open((troupe_serve_options_t){.instances = TROUPE_INSTANCE_CALLER});
    (void)node_endpoint(scene.node, options, scene.url);
    troupe_proxy_t *proxy = client_open();
    CHECK_EQ_STR(call(proxy, CALC_ADD, "ann1", "k"), "1");
    CHECK_EQ_STR(call(proxy, CALC_ADD, "bob1", "k"), "EAUTH");
    CHECK_EQ_STR(call(proxy, CALC_ADD, "?", "k"), "EPERM");
    CHECK_EQ_STR(call(proxy, CALC_ADD, "later", "k"), "EAGAIN");
    CHECK_EQ_STR(call(proxy, CALC_ADD, "ann1", "k"), "2");
    CHECK_EQ_STR(call(proxy, CALC_ADD, NULL, "k"), "3");
    CHECK_EQ_STR(call(proxy, CALC_ADD, "ann2", "k"), "4");
    CHECK_EQ_STR(call(proxy, CALC_ADD, "ann2", "k"), "5");
    CHECK_EQ_I64(greetings, 5);
    CHECK_EQ_STR(call(proxy, CALC_ADD, "", "k"), "EPERM");
    troupe_proxy_close(&proxy);
    node_end(&scene.node);
}

static troupe_err_t greet_with_outage(void *context, const troupe_guest_t *guest, troupe_text_t *ret_principal)
{
    const troupe_err_t err = greet_by_prefix(context, guest, ret_principal);
    const int greetings = *(_Atomic int *)context;
    return greetings == 2 || greetings == 3 ? TROUPE_EAGAIN : err;
}

static void one_way_calls_wait_until_their_new_token_is_checked(void)
{
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    _Atomic int greetings = 0;
    options.greet = greet_with_outage;
    options.greet_context = &greetings;
    scene_open((troupe_serve_options_t){0});
    (void)node_endpoint(scene.node, options, scene.url);
    troupe_proxy_t *proxy = client_open();
    CHECK_EQ_STR(call(proxy, CALC_ADD, "ann1", ""), "1");
    const troupe_header_t token = {troupe_text_from("token"), troupe_text_from("ann2")};
    const troupe_call_options_t with = {.size = sizeof(with), .headers = &token, .header_len = 1};
    for (calc_pair_t digit = {2, 0}; digit.a <= 5; digit.a++) {
        troupe_request_t note = calc_request(proxy, CALC_NOTE, &digit);
        note.options = &with;
        CHECK_OK(troupe_proxy_send(&note));
    }
    CHECK_EQ_STR(call(proxy, CALC_ADD, "ann2", ""), "12346");
    troupe_proxy_close(&proxy);
    node_end(&scene.node);
}

static troupe_err_t greet_unless_outage(void *context, const troupe_guest_t *guest, troupe_text_t *ret_principal)
{
    (void)context;
    const troupe_err_t err = greet_by_prefix(&scene.greetings, guest, ret_principal);
    return scene.is_outage ? TROUPE_EAGAIN : err;
}

/* Logs in, and sends the one-way call "2" with a token that cannot be checked while `is_outage` is set. */
static troupe_proxy_t *outage_begin(uint32_t idle_ms, troupe_ref_t *ret_endpoint)
{
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    options.greet = greet_unless_outage;
    options.idle_ms = idle_ms;
    scene_open((troupe_serve_options_t){0});
    *ret_endpoint = node_endpoint(scene.node, options, scene.url);
    troupe_proxy_t *proxy = client_open();
    CHECK_EQ_STR(call(proxy, CALC_ADD, "ann1", ""), "1");
    scene.is_outage = true;
    const troupe_header_t token = {troupe_text_from("token"), troupe_text_from("ann2")};
    const troupe_call_options_t with = {.size = sizeof(with), .headers = &token, .header_len = 1};
    troupe_request_t note = calc_request(proxy, CALC_NOTE, &(calc_pair_t){2, 0});
    note.options = &with;
    CHECK_OK(troupe_proxy_send(&note));
    return proxy;
}

static void outage_await_retry(void)
{
    const int before = scene.greetings;
    CHECK_EVENTUALLY(scene.greetings >= before + 2, PATIENCE_MS);
}

static void a_call_that_waits_for_its_check_outlives_its_client(void)
{
    troupe_proxy_t *proxy = outage_begin(0, &(troupe_ref_t){0});
    troupe_proxy_close(&proxy); /* It gives up. */
    outage_await_retry();
    scene.is_outage = false;
    CHECK_EVENTUALLY(scene.notes == 1, PATIENCE_MS);
    node_end(&scene.node);
}

static void *outage_end_later(void *unused)
{
    outage_await_retry();
    scene.is_outage = false;
    return unused;
}

/* If the goaway left out a call that runs later, the client would send that call again. */
static void a_drain_answers_the_calls_that_wait_for_a_check(void)
{
    troupe_ref_t endpoint;
    troupe_proxy_t *proxy = outage_begin(0, &endpoint);
    const troupe_request_t add = calc_request(proxy, CALC_ADD, &(calc_pair_t){1, 0});
    troupe_slot_t *slot = NULL;
    pthread_t thread;
    REQUIRE_OK(troupe_proxy_begin(&add, &slot));
    outage_await_retry();
    REQUIRE(pthread_create(&thread, NULL, outage_end_later, NULL) == 0);
    CHECK_OK(troupe_listener_drain(scene.node, endpoint, PATIENCE_MS, NULL));
    (void)pthread_join(thread, NULL);
    CHECK_OK(troupe_slot_take(&slot, NULL));
    troupe_proxy_close(&proxy);
    (void)scene_listen(NULL);
    CHECK_EQ_STR(call_once(CALC_ADD, "ann", ""), "14");
    node_end(&scene.node);
}

static void a_check_that_never_decides_does_not_keep_a_session(void)
{
    troupe_ref_t endpoint;
    troupe_proxy_t *proxy = outage_begin(2000, &endpoint);
    CHECK_EQ_STR(call(proxy, CALC_ADD, "ann2", ""), "EAGAIN");
    CHECK_OK(troupe_listener_drain(scene.node, endpoint, PATIENCE_MS, NULL));
    CHECK_EQ_I64(scene.notes, 0);
    troupe_proxy_close(&proxy);
    node_end(&scene.node);
}

static void an_anonymous_client_may_change_its_token(void)
{
    scene_open((troupe_serve_options_t){0});
    (void)scene_listen(NULL);
    troupe_proxy_t *proxy = client_open();
    CHECK_EQ_STR(call(proxy, CALC_ADD, "", ""), "1");
    CHECK_EQ_STR(call(proxy, CALC_ADD, "bob", ""), "2");
    troupe_proxy_close(&proxy);
    node_end(&scene.node);
}

/* ---- permit ---------------------------------------------------------------------------------- */

static bool permit_own(void *context, troupe_text_t principal, const char *permission, troupe_text_t key)
{
    (void)context, (void)principal;
    return permission[0] == '\0' && key.size > 0 && key.data[0] == 'a';
}

static bool permit_all(void *context, troupe_text_t principal, const char *permission)
{
    (void)context, (void)principal, (void)permission;
    return true;
}

static void a_refused_call_leaves_no_instance(void)
{
    const troupe_instances_t kinds[] = {TROUPE_INSTANCE_KEY, TROUPE_INSTANCE_CALLER};
    for (size_t i = 0; i < TRP_ARRAY_LEN(kinds); i++) {
        scene_open((troupe_serve_options_t){.instances = kinds[i], .permit_key = permit_own});
        troupe_proxy_t *proxy = node_proxy(scene.node);
        CHECK_EQ_STR(call(proxy, CALC_ADD, "", "a"), "1");
        CHECK_EQ_STR(call(proxy, CALC_ADD, "", "b"), "EPERM");
        CHECK_EQ_STR(call(proxy, CALC_SECRET, "", "a2"), "EPERM");
        CHECK_EQ_STR(call(proxy, CALC_SECRET, "", "a"), "EPERM");
        CHECK_EVENTUALLY(scene.instances == 1, PATIENCE_MS);
        CHECK_EQ_STR(call(proxy, CALC_ADD, "", "a"), "2");
        CHECK_ERR(scene_serve((troupe_serve_options_t){.permit = permit_all, .permit_key = permit_own}), TROUPE_EINVAL);
        troupe_proxy_close(&proxy);
        node_end(&scene.node);
    }
}

/* The first call expires during the start. Another start would be as slow, so the instance would never serve. */
static void only_a_permitted_call_that_expires_keeps_its_instance(void)
{
    const troupe_instances_t kinds[] = {TROUPE_INSTANCE_KEY, TROUPE_INSTANCE_CALLER};
    for (size_t i = 0; i < TRP_ARRAY_LEN(kinds); i++) {
        scene_open((troupe_serve_options_t){.instances = kinds[i], .permit_key = permit_own});
        scene.is_slow = true;
        troupe_proxy_t *proxy = node_proxy(scene.node);
        for (int round = 0; round < 2; round++) {
            const troupe_call_options_t hasty = {.size = sizeof(hasty), .key = {&"ab"[round], 1}, .timeout_ms = 50};
            troupe_request_t request = calc_request(proxy, CALC_ADD, &(calc_pair_t){1, 0});
            request.options = &hasty;
            CHECK_ERR(troupe_proxy_call(&request, NULL), TROUPE_ETIMEOUT);
        }
        scene.is_slow = false;
        CHECK_EQ_STR(call(proxy, CALC_ADD, "", "a"), "1");
        CHECK_EVENTUALLY(scene.starts >= 2 && scene.instances == 1, PATIENCE_MS);
        CHECK_EQ_I64(scene.starts, 2);
        troupe_proxy_close(&proxy);
        node_end(&scene.node);
    }
}

static void a_call_right_behind_a_refused_one_keeps_its_state(void)
{
    const troupe_instances_t kinds[] = {TROUPE_INSTANCE_KEY, TROUPE_INSTANCE_CALLER};
    for (size_t i = 0; i < TRP_ARRAY_LEN(kinds); i++) {
        scene_open((troupe_serve_options_t){.instances = kinds[i]});
        troupe_proxy_t *proxy = node_proxy(scene.node);
        for (int round = 0; round < 200; round++) {
            char key[8];
            troupe_slot_t *slot = NULL;
            const troupe_call_options_t options = {.size = sizeof(options),
                                                   .key = {key, trp_text_format(key, sizeof(key), "%d", round)}};
            troupe_request_t secret = calc_request(proxy, CALC_SECRET, NULL);
            secret.options = &options;
            REQUIRE_OK(troupe_proxy_begin(&secret, &slot));
            CHECK_EQ_STR(call(proxy, CALC_ADD, "", key), "1");
            CHECK_ERR(troupe_slot_take(&slot, NULL), TROUPE_EPERM);
            CHECK_EQ_STR(call(proxy, CALC_ADD, "", key), "2");
        }
        troupe_proxy_close(&proxy);
        node_end(&scene.node);
    }
}

static void a_refused_call_stops_no_entity_that_a_message_has_changed(void)
{
    troupe_kind_t *kind = NULL;
    troupe_inbox_t *inbox = NULL;
    scene_open((troupe_serve_options_t){.instances = TROUPE_INSTANCE_KEY});
    troupe_proxy_t *proxy = node_proxy(scene.node);
    REQUIRE_OK(troupe_kind_open(scene.node, "calc.desk", &kind));
    REQUIRE_OK(troupe_inbox_open(scene.node, NULL, &inbox));
    CHECK_OK(troupe_inbox_entity_tell(inbox, troupe_entity(kind, "a"), TROUPE_TYPE_TEXT, "four", 4, PATIENCE_MS));
    CHECK_EVENTUALLY(scene.instances == 1, PATIENCE_MS);
    CHECK_EQ_STR(call(proxy, CALC_SECRET, "", "a"), "EPERM");
    CHECK_EQ_STR(call(proxy, CALC_ADD, "", "a"), "5");
    troupe_inbox_close(&inbox);
    troupe_proxy_close(&proxy);
    node_end(&scene.node);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_client_reaches_only_what_is_listed),
    CHECK_CASE(users_never_share_the_one_instance_of_an_unkeyed_service),
    CHECK_CASE(a_service_that_is_not_listed_is_invisible),
    CHECK_CASE(a_wrong_list_opens_no_endpoint),
    CHECK_CASE(a_client_that_is_to_try_later_stays_connected),
    CHECK_CASE(a_login_ends_unless_it_is_renewed),
    CHECK_CASE(another_token_passes_only_for_the_same_user),
    CHECK_CASE(one_way_calls_wait_until_their_new_token_is_checked),
    CHECK_CASE(a_call_that_waits_for_its_check_outlives_its_client),
    CHECK_CASE(a_drain_answers_the_calls_that_wait_for_a_check),
    CHECK_CASE(a_check_that_never_decides_does_not_keep_a_session),
    CHECK_CASE(an_anonymous_client_may_change_its_token),
    CHECK_CASE(a_refused_call_leaves_no_instance),
    CHECK_CASE(only_a_permitted_call_that_expires_keeps_its_instance),
    CHECK_CASE(a_call_right_behind_a_refused_one_keeps_its_state),
    CHECK_CASE(a_refused_call_stops_no_entity_that_a_message_has_changed),
};
CHECK_MAIN("rpc.access", cases)
