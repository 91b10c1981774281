/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The hub's client, step by step, with a stand-in that is late, goes away, and talks nonsense. */

#include "hub/client/client_groups.h"
#include "hub/client/client_url.h"
#include "unit/gateway/stand_in.h"
#include "unit/hub/caller.h"

#define EXPECT(text) CHECK_STR(heard(), text)
#define REPLY(promise, text) CHECK_STR(caller_await(promise), text)
#define NEWS(text) CHECK_STR(caller_news(), text)

static stand_in_t hub;
static unsigned long last_id;

static void prepare(void)
{
    caller_prepare();
    stand_in_open(&hub);
    trp_text_format(url, sizeof(url), "ws://%s/hub?token=t1", hub.address);
}

static void connect_now(void)
{
    promise_t *connected = BEGIN(OF(CONNECT));
    stand_in_welcome(&hub);
    REPLY(connected, "");
}

static void start(void)
{
    caller_open();
    connect_now();
}

static void finish(void)
{
    stand_in_close(&hub);
    caller_finish();
}

/* A command; or a request from its action on. */
static const char *heard(void)
{
    char *rest = NULL;
    REQUIRE_EQ_U64(stand_in_read(&hub), WIRE_TEXT);
    if (hub.body[0] != '{') {
        return hub.body;
    }
    hub.body[hub.size - 1] = '\0';
    last_id = strtoul(requote(hub.body, '"', '\'') + strlen("{'id':'"), &rest, 10);
    return rest + strlen("','action':");
}

static void say(const char *text)
{
    char message[1024];
    size_t size = trp_text_copy(message, sizeof(message), text);
    stand_in_send(&hub, WIRE_TEXT, requote(message, '\'', '"'), size);
}

static void answer(unsigned long id, const char *members)
{
    char text[256];
    trp_text_format(text, sizeof(text), "{'id':'%lu',%s}", id, members);
    say(text);
}

static void broadcast(const char *epoch, unsigned seq, bool is_replay)
{
    char text[256];
    trp_text_format(text, sizeof(text),
                    "{'id':'@','action':'n','data':%u,'group':'g','epoch':'%s','seq':%u%s}", seq,
                    epoch, seq, is_replay ? ",'replay':true" : "");
    say(text);
}

/* The client has handled all that was said, and had nothing else to say. */
static void round_trip(void)
{
    for (int i = 0; i < 2; i++) {
        promise_t *promise = BEGIN(.action = "a:sync");
        EXPECT("'a:sync'");
        answer(last_id, "'data':0");
        REPLY(promise, "0");
    }
}

static void join(void)
{
    promise_t *joined = BEGIN(OF(JOIN), .group = "g");
    EXPECT("'@join','data':{'group':'g'}");
    answer(last_id, "'data':{'epoch':'e','seq':1}");
    REPLY(joined, "{'epoch':'e','seq':1}");
}

/* ---- requests -------------------------------------------------------------------------------- */

static void urls_are_taken_apart(void)
{
    static const char *const good[][3] = {
        {"ws://a", "a:80", "/"},
        {"wss://a?t=x:y@z", "a:443", "/?t=x:y@z"},
        {"ws://[::1]/h", "[::1]:80", "/h"},
        {"wss://[::1]:7/h?t", "[::1]:7", "/h?t"},
    };
    static const char *const bad[] = {"",          "http://a",  "ws://",       "ws://u:p@a",
                                      "ws://a/#f", "ws://a/ b", "ws://a/\r\n", "ws://a/\xc3\xa4"};
    static char longest[TROUPE_HUB_TOKEN_SIZE + 16] = "ws://";
    trp_hub_client_url_t parts;
    for (size_t i = 0; i < TRP_ARRAY_LEN(good); i++) {
        REQUIRE(trp_hub_client_url_parse(good[i][0], &parts));
        CHECK_STR(parts.address, good[i][1]);
        CHECK_STR(parts.target, good[i][2]);
    }
    memset(longest + 5, 'a', sizeof(longest) - 6);
    CHECK_FALSE(trp_hub_client_url_set_query(&parts, longest));
    CHECK(trp_hub_client_url_set_query(&parts, ""));
    CHECK_STR(parts.target, "/h");
    CHECK_FALSE(trp_hub_client_url_parse(longest, &parts));
    longest[6] = '/';
    CHECK_FALSE(trp_hub_client_url_parse(longest, &parts));
    for (size_t i = 0; i < TRP_ARRAY_LEN(bad); i++) {
        CHECK_FALSE(trp_hub_client_url_parse(bad[i], &parts));
    }
}

static void a_time_out_says_in_which_phase(void)
{
    prepare();
    caller_open();
    CHECK_STATE(IDLE);
    CHECK_STR(CALL(.action = "a:never", .wait_ms = 10, .retries = 9), "ETIMEOUT waiting unsent");
    stand_in_accept(&hub);
    stand_in_answer(&hub, "HTTP/1.1 404 No\r\n", "");
    stand_in_accept(&hub);
    promise_t *refused = BEGIN(.action = "a:never", .wait_ms = 1);
    REPLY(refused, "ETIMEOUT waiting unsent");
    CHECK_NOT_NULL(strstr(refused->problem.text, "404"));
    stand_in_answer(&hub, STAND_IN_WELCOME, "");
    CHECK_STR(CALL(.action = "a:slow", .answer_ms = 10, .retries = 1), "ETIMEOUT sent");
    EXPECT("'a:slow'");
    unsigned long first_id = last_id;
    EXPECT("'@cancel'");
    CHECK_EQ_U64(last_id, first_id);
    EXPECT("'a:slow'");
    CHECK_NE_U64(last_id, first_id);
    EXPECT("'@cancel'");
    answer(first_id, "'data':1");
    say("{'id':'','error':'troupe:error:invalid-request'}");
    say("pong");
    round_trip();
    CHECK_EQ_U64(caller_info().late_answers, 2);
    finish();
}

static void only_calls_that_ask_for_it_are_sent_again_and_in_their_order(void)
{
    prepare();
    start();
    promise_t *once = BEGIN(.action = "a:once");
    promise_t *again = BEGIN(.action = "a:again", .data = JSON("[1]"), .retries = 1);
    promise_t *barrier = BEGIN(OF(AUTHENTICATE), .token = "t");
    promise_t *behind = BEGIN(.action = "a:behind");
    EXPECT("'a:once'");
    EXPECT("'a:again','data':[1]");
    EXPECT("auth:t");
    CHECK_STR(CALL(.action = "a:hasty", .wait_ms = 1), "ETIMEOUT waiting unsent");
    stand_in_send(&hub, WIRE_CLOSE, "\x03\xe9", 2);
    REPLY(once, "EUNREACHABLE sent");
    CHECK_STR(once->problem.text, "the hub has closed with 1001");
    REPLY(barrier, "EUNREACHABLE sent");
    stand_in_welcome(&hub);
    EXPECT("'a:again','data':[1]");
    EXPECT("'a:behind'");
    answer(last_id, "'error':'a:\\u0041','data':2");
    REPLY(behind, "a:A2");
    answer(last_id - 1, "'data':3");
    REPLY(again, "3");

    again = BEGIN(.action = "a:again", .retries = 1, .wait_ms = 10);
    EXPECT("'a:again'");
    stand_in_hang_up(&hub);
    REPLY(again, "ETIMEOUT waiting sent");
    finish();
}

static void calls_that_a_draining_hub_has_not_read_are_sent_again(void)
{
    prepare();
    start();
    promise_t *read = BEGIN(.action = "a:read");
    promise_t *brief = BEGIN(.action = "a:brief", .wait_ms = 10);
    promise_t *unread = BEGIN(.action = "a:unread");
    promise_t *login = BEGIN(OF(AUTHENTICATE), .token = "t");
    EXPECT("'a:read'");
    EXPECT("'a:brief'");
    EXPECT("'a:unread'");
    EXPECT("auth:t");
    say("{'id':'@','action':'@drain','data':{'read':1}}");
    REPLY(brief, "ETIMEOUT waiting unsent");
    stand_in_hang_up(&hub);
    REPLY(read, "EUNREACHABLE sent");
    stand_in_welcome(&hub);
    EXPECT("'a:unread'");
    EXPECT("auth:t");
    answer(last_id, "'data':1");
    say("auth:success");
    REPLY(unread, "1");
    REPLY(login, "");

    unread = BEGIN(.action = "a:unread");
    promise_t *logout = BEGIN(OF(LOGOUT));
    EXPECT("'a:unread'");
    EXPECT("logout");
    say("{'id':'@','action':'@drain','data':{'read':2}}");
    stand_in_hang_up(&hub);
    stand_in_welcome(&hub);
    EXPECT("auth:t");
    say("auth:success");
    EXPECT("'a:unread'");
    EXPECT("logout");
    answer(last_id, "'data':2");
    say("logout:success");
    REPLY(unread, "2");
    REPLY(logout, "");
    finish();
}

static void a_full_client_refuses_requests_and_can_still_disconnect(void)
{
    prepare();
    options.pending_max = 1;
    start();
    promise_t *pending = BEGIN(.action = "a:b");
    CHECK_STR(CALL(.action = "a:c"), "EFULL");
    CHECK_STR(CALL(OF(DISCONNECT)), "");
    REPLY(pending, "ECANCELED sent");
    EXPECT("'a:b'");
    CHECK_EQ_U64(stand_in_read_close(&hub), 1000);
    CHECK_STR(CALL(.action = "a:c"), "ECANCELED waiting unsent");
    CHECK_STR(CALL(OF(DISCONNECT)), "");
    connect_now();
    round_trip();
    finish();
}

static void disposing_ends_what_is_pending(void)
{
    prepare();
    start();
    promise_t *sent = BEGIN(OF(LOGOUT), .retries = 1);
    promise_t *waiting = BEGIN(.action = "a:b");
    EXPECT("logout");
    troupe_hub_client_dispose(client);
    CHECK_STR(CALL(OF(CONNECT)), "ESTOPPED");
    REPLY(sent, "ESTOPPED sent");
    REPLY(waiting, "ESTOPPED waiting unsent");
    CHECK_EQ_U64(stand_in_read_close(&hub), 1000);
    CHECK_STR(caller_event(), "=connecting OK");
    CHECK_STR(caller_event(), "=connected OK");
    CHECK_STR(caller_event(), "=disposed ESTOPPED");
    CHECK_STR(caller_event(), "ESTOPPED");
    finish();
}

static void the_end_of_the_node_ends_what_is_pending(void)
{
    for (unsigned i = 0; i < 4; i++) {
        const bool is_connected = i < 2;
        prepare();
        caller_open();
        promise_t *pending = BEGIN(.action = "a:b");
        if (is_connected) {
            stand_in_welcome(&hub);
            EXPECT("'a:b'");
        }
        (void)!troupe_node_stop(node, i % 2 * 200);
        REPLY(pending, is_connected ? "ESTOPPED sent" : "ESTOPPED waiting unsent");
        CHECK_STR(CALL(.action = "a:b"), "ESTOPPED");
        CHECK_STATE(DISPOSED);
        finish();
    }
}

/* ---- connections ----------------------------------------------------------------------------- */

static void a_hub_that_answers_no_ping_is_left(void)
{
    prepare();
    options.heartbeat_ms = 30;
    start();
    CHECK_EQ_U64(stand_in_read(&hub), WIRE_PING);
    CHECK_STATE(RECONNECTING);
    stand_in_welcome(&hub);
    CHECK_EVENTUALLY(caller_info().connections == 2, STAGE_PATIENCE_MS);
    finish();
}

static void it_gives_up_where_it_is_told_to(void)
{
    prepare();
    options.is_once = true;
    options.attempts_max = 2;
    start();
    stand_in_hang_up(&hub);
    CHECK_STATE(DISCONNECTED);
    stand_in_close(&hub);
    CHECK_STR(CALL(OF(CONNECT)), "EUNREACHABLE waiting unsent");
    caller_finish();
}

static void a_forbidden_upgrade_is_not_tried_again(void)
{
    prepare();
    caller_open();
    promise_t *pending = BEGIN(.action = "a:b");
    stand_in_accept(&hub);
    stand_in_answer(&hub, "HTTP/1.1 403 No\r\n", "");
    REPLY(pending, "EAUTH waiting unsent");
    CHECK_STATE(DISCONNECTED);
    CHECK_STR(CALL(OF(CONNECT), .query = "a b"), "EINVAL waiting unsent");
    finish();
}

static void expect_disgust(unsigned code, const char *reply)
{
    CHECK_EQ_U64(stand_in_read_close(&hub), code);
    CHECK_STR(CALL(.action = "a:b"), reply);
    stand_in_hang_up(&hub);
}

static void what_is_no_hub_is_left_for_good(void)
{
    static const char *const wrong[] = {
        "",
        "hello",
        "[]",
        "{}",
        "{'id':7}",
        "{'id':'1'} x",
        "{'id':'1','data':}",
        "{'id':'1','error':5}",
        "{'id':'@'}",
        "auth:success",
        "{'id':'1\\u0000'}",
        "{'id':'@','action':'n','epoch':'e','seq':1}",
        "{'id':'@','action':'n','group':'g','epoch':'e','seq':-1}",
        "{'id':'@','action':'n','group':'g','epoch':'e'}",
    };
    char epoch[TROUPE_HUB_EPOCH_SIZE + 1] = "";
    prepare();
    options.message_size_max = 500;
    options.prefers_msgpack = true;
    caller_open();
    for (size_t i = 0; i < TRP_ARRAY_LEN(wrong); i++) {
        connect_now();
        say(wrong[i]);
        expect_disgust(1002, "EPROTOCOL waiting unsent");
    }
    connect_now();
    broadcast(memset(epoch, 'e', sizeof(epoch) - 1), 1, false);
    expect_disgust(1002, "EPROTOCOL waiting unsent");
    connect_now();
    stand_in_send(&hub, WIRE_BINARY, "\x80", 1);
    expect_disgust(1003, "EPROTOCOL waiting unsent");
    connect_now();
    say("\xff");
    expect_disgust(1007, "EPROTOCOL waiting unsent");
    connect_now();
    stand_in_send(&hub, WIRE_TEXT, hub.body, 5000);
    expect_disgust(1009, "ETOOBIG waiting unsent");
    promise_t *pending = BEGIN(OF(CONNECT));
    stand_in_accept(&hub);
    stand_in_answer(&hub, STAND_IN_WELCOME "Sec-WebSocket-Protocol: troupe.msgpack\r\n",
                    "\x82\x01\xc1");
    REPLY(pending, "");
    expect_disgust(1002, "EPROTOCOL waiting unsent");
    finish();
}

/* ---- authentication -------------------------------------------------------------------------- */

static void each_socket_is_authenticated_and_joins_before_requests_go(void)
{
    prepare();
    options.token = "old";
    caller_open();
    promise_t *pending = BEGIN(OF(CONNECT));
    stand_in_welcome(&hub);
    EXPECT("auth:old");
    CHECK_STATE(CONNECTING);
    say("auth:success");
    REPLY(pending, "");
    join();

    stand_in_welcome(&hub);
    EXPECT("auth:old");
    pending = BEGIN(.action = "a:secret");
    say("auth:failed");
    REPLY(pending, "EAUTH waiting unsent");
    CHECK_EQ_U64(stand_in_read_close(&hub), 1000);

    (void)BEGIN(OF(AUTHENTICATE), .token = "new");
    (void)BEGIN(.action = "a:secret", .retries = 1);
    for (int i = 0; i < 2; i++) {
        stand_in_welcome(&hub);
        EXPECT("auth:new");
        say("auth:success");
        EXPECT("'@join','data':{'group':'g','epoch':'e','seq':1}");
        EXPECT("'a:secret'");
    }
    finish();
}

static void a_logout_or_leave_is_not_undone_by_an_earlier_call(void)
{
    prepare();
    start();
    (void)BEGIN(OF(AUTHENTICATE), .token = "t");
    promise_t *joined = BEGIN(OF(JOIN), .group = "g");
    EXPECT("auth:t");
    CHECK_STR(CALL(OF(LOGOUT), .wait_ms = 1), "ETIMEOUT waiting unsent");
    CHECK_STR(CALL(OF(LEAVE), .group = "g", .wait_ms = 1), "ETIMEOUT waiting unsent");
    say("auth:success");
    EXPECT("'@join','data':{'group':'g'}");
    answer(last_id, "'data':0");
    REPLY(joined, "0");
    stand_in_welcome(&hub);
    EXPECT("logout");
    say("logout:success");
    round_trip();
    finish();
}

static void a_command_without_an_answer_costs_the_socket(void)
{
    prepare();
    start();
    CHECK_STR(CALL(OF(LOGOUT), .answer_ms = 10), "ETIMEOUT sent");
    EXPECT("logout");
    CHECK_EQ_U64(stand_in_read_close(&hub), 1000);
    stand_in_welcome(&hub);
    EXPECT("logout");
    say("auth:success");
    expect_disgust(1002, "EPROTOCOL waiting unsent");
    finish();
}

static troupe_err_t renew_token(void *context, char token[TROUPE_HUB_TOKEN_SIZE])
{
    static const troupe_err_t results[] = {TROUPE_OK, TROUPE_ETIMEOUT, TROUPE_OK, TROUPE_EAUTH};
    unsigned *calls = context;
    memcpy(token + strlen(token), "+", 2);
    return results[(*calls)++ % TRP_ARRAY_LEN(results)];
}

static void the_token_is_renewed_for_each_socket(void)
{
    unsigned calls = 0;
    prepare();
    options.renew_token = renew_token;
    options.context = &calls;
    caller_open();
    promise_t *pending = BEGIN(.action = "a:b");
    stand_in_welcome(&hub);
    EXPECT("auth:+");
    stand_in_welcome(&hub);
    CHECK_EQ_U64(stand_in_read_close(&hub), 1000);
    stand_in_welcome(&hub);
    EXPECT("auth:++");
    stand_in_welcome(&hub);
    REPLY(pending, "EAUTH waiting unsent");
    pending = BEGIN(OF(AUTHENTICATE), .token = "wrong");
    stand_in_welcome(&hub);
    EXPECT("auth:wrong");
    say("auth:failed");
    REPLY(pending, "EAUTH sent");
    stand_in_welcome(&hub);
    EXPECT("logout");
    finish();
    CHECK_EQ_U64(calls, 4);
}

static void try_later(void)
{
    const uint8_t code[] = {TROUPE_CLOSE_TRY_LATER >> 8, TROUPE_CLOSE_TRY_LATER & 0xff};
    stand_in_send(&hub, WIRE_CLOSE, code, sizeof(code));
    (void)stand_in_read_close(&hub);
}

static void a_login_that_is_to_be_tried_later_is_sent_again(void)
{
    prepare();
    start();
    promise_t *login = BEGIN(OF(AUTHENTICATE), .token = "t");
    EXPECT("auth:t");
    try_later();
    stand_in_welcome(&hub);
    EXPECT("auth:t");
    say("auth:success");
    REPLY(login, "");
    login = BEGIN(OF(AUTHENTICATE), .token = "u", .wait_ms = 1);
    EXPECT("auth:u");
    try_later();
    REPLY(login, "ETIMEOUT waiting sent");
    finish();
}

static troupe_err_t lengthen_token(void *context, char token[TROUPE_HUB_TOKEN_SIZE])
{
    (void)context;
    memcpy(token + strlen(token), "+", 2);
    return TROUPE_OK;
}

static void a_login_that_expires_is_renewed_on_its_socket(void)
{
    prepare();
    options.renew_token = lengthen_token;
    caller_open();
    promise_t *pending = BEGIN(.action = "a:slow");
    stand_in_welcome(&hub);
    EXPECT("auth:+");
    say("auth:success");
    EXPECT("'a:slow'");
    say("{'id':'@','action':'@expiring','data':{'ms':500,'renew':true}}");
    EXPECT("renew:++");
    say("auth:success");
    answer(last_id, "'data':1");
    REPLY(pending, "1");
    round_trip();
    finish();
}

static troupe_err_t lengthen_token_or_fail(void *context, char token[TROUPE_HUB_TOKEN_SIZE])
{
    _Atomic unsigned *calls = context;
    if (++*calls != 2) {
        return lengthen_token(NULL, token);
    }
    CHECK_EVENTUALLY(*calls > 2, 20000); /* It hangs until the test has made a request. */
    return TROUPE_ETIMEOUT;
}

static void a_renewal_that_fails_keeps_the_socket(void)
{
    static const char notice[] = "{'id':'@','action':'@expiring','data':{'ms':500,'renew':true}}";
    _Atomic unsigned calls = 0;
    prepare();
    options.renew_token = lengthen_token_or_fail;
    options.context = &calls;
    caller_open();
    promise_t *pending = BEGIN(OF(CONNECT));
    stand_in_welcome(&hub);
    EXPECT("auth:+");
    say("auth:success");
    REPLY(pending, "");
    say(notice);
    CHECK_EVENTUALLY(calls == 2, 20000);
    round_trip();
    calls++;
    pending = BEGIN(OF(AUTHENTICATE), .token = "+"); /* A command waits for the renewal. */
    EXPECT("auth:+");
    say("auth:success");
    REPLY(pending, "");
    say(notice);
    EXPECT("renew:++");
    say("auth:later");
    round_trip();
    pending = BEGIN(OF(AUTHENTICATE), .token = "bob");
    EXPECT("auth:bob");
    say("auth:success");
    REPLY(pending, "");
    finish();
}

/* ---- events and groups ----------------------------------------------------------------------- */

static void events_without_room_are_counted_in_their_place(void)
{
    troupe_hub_event_t *event = NULL;
    prepare();
    options.events_max = 3;
    start();
    for (unsigned seq = 1; seq <= 5; seq++) {
        broadcast("e", seq, false);
    }
    round_trip();
    CHECK_STR(caller_event(), "=connecting OK");
    broadcast("e", 6, false);
    broadcast("e", 7, false);
    round_trip();
    NEWS("n 1");
    trp_memory_fail_once(0);
    CHECK_ERR(troupe_hub_client_next(client, 0, &event), TROUPE_ENOMEM);
    (void)trp_memory_fail_off();
    NEWS("overflow() 4");
    NEWS("n 6");
    NEWS("overflow() 1");
    CHECK_ERR(troupe_hub_client_next(client, 0, &event), TROUPE_ETIMEOUT);
    CHECK_EQ_U64(caller_info().lost_events, 5);
    finish();
}

static void numbered_broadcasts_are_seen_once_and_in_order(void)
{
    prepare();
    start();
    (void)BEGIN(OF(JOIN), .group = "g", .last = 2);
    EXPECT("'@join','data':{'group':'g','last':2}");
    broadcast("e", 7, false); /* Live, before the replay. */
    broadcast("e", 5, true);
    broadcast("e", 6, true);
    answer(last_id, "'data':{'epoch':'e','seq':6}");
    EXPECT("'@join','data':{'group':'g','epoch':'e','seq':6}");
    broadcast("e", 8, false);
    broadcast("e", 7, true);
    broadcast("e", 8, true);
    answer(last_id, "'data':{'epoch':'e','seq':8}");
    broadcast("e", 8, false);
    say("{'id':'@','action':'@skip','group':'g','epoch':'e','seq':9}");
    broadcast("e", 10, false);
    round_trip();
    broadcast("f", 11, false);
    EXPECT("'@join','data':{'group':'g','epoch':'e','seq':10}");
    say("{'id':'@','action':'@gap','data':{'missed':null},'group':'g','epoch':'f','seq':0}");
    say("{'id':'@','action':'@gap','data':{'missed':10},'group':'g','epoch':'f','seq':10}");
    broadcast("f", 11, true);
    say("{'id':'@','action':'@gap','data':{'missed':1},'group':'g','epoch':'f','seq':10}");
    answer(last_id, "'data':{'epoch':'f','seq':11}");
    say("{'id':'@','action':'@gap'}");
    static const char *const seen[] = {"n 5 again", "n 6 again", "n 7 again",  "n 8 again", "n 10",
                                       "gap(g) 0",  "gap(g) 10", "n 11 again", "gap() 0"};
    for (size_t i = 0; i < TRP_ARRAY_LEN(seen); i++) {
        NEWS(seen[i]);
    }
    finish();
}

static void a_group_that_is_refused_or_left_is_not_joined_again(void)
{
    prepare();
    start();
    broadcast("e", 1, false); /* The hub has put it there. */
    broadcast("e", 3, false);
    EXPECT("'@join','data':{'group':'g','epoch':'e','seq':1}");
    answer(last_id, "'error':'no'");
    NEWS("n 1");
    NEWS("gap(g) 0");
    join();
    stand_in_welcome(&hub);
    EXPECT("'@join','data':{'group':'g','epoch':'e','seq':1}");
    answer(last_id, "'error':'no'");
    NEWS("left g no");

    (void)BEGIN(OF(JOIN), .group = "g", .after = {"e", 4});
    promise_t *left = BEGIN(OF(LEAVE), .group = "g");
    EXPECT("'@join','data':{'group':'g','epoch':'e','seq':4}");
    answer(last_id, "'data':{'epoch':'e','seq':4}");
    EXPECT("'@leave','data':{'group':'g'}");
    broadcast("e", 9, false);
    answer(last_id, "'other':0");
    REPLY(left, "");
    stand_in_welcome(&hub);
    round_trip();
    finish();
}

static troupe_err_t fill_groups(void *user)
{
    trp_hub_client_groups_t groups;
    troupe_err_t err = TROUPE_OK;
    trp_hub_client_groups_init(&groups, 1);
    for (size_t i = 0; err == TROUPE_OK && i < *(size_t *)user; i++) {
        char name[16];
        trp_hub_client_group_t *group = NULL;
        trp_text_format(name, sizeof(name), "%zu", i);
        err = trp_hub_client_groups_enter(&groups, name, &group);
        if (err == TROUPE_OK) {
            group->is_joined = i != 7;
        }
    }
    trp_hub_client_groups_fini(&groups);
    return err;
}

static void only_groups_that_were_not_joined_make_room(void)
{
    CHECK_OK(fill_groups(&(size_t){TRP_HUB_CLIENT_GROUPS_MAX + 1}));
    CHECK_ERR(fill_groups(&(size_t){TRP_HUB_CLIENT_GROUPS_MAX + 2}), TROUPE_EFULL);
    CHECK_ALLOCATIONS(fill_groups, &(size_t){2});
}

static const check_case_t cases[] = {
    CHECK_CASE(urls_are_taken_apart),
    CHECK_CASE(a_time_out_says_in_which_phase),
    CHECK_CASE(only_calls_that_ask_for_it_are_sent_again_and_in_their_order),
    CHECK_CASE(calls_that_a_draining_hub_has_not_read_are_sent_again),
    CHECK_CASE(a_full_client_refuses_requests_and_can_still_disconnect),
    CHECK_CASE(disposing_ends_what_is_pending),
    CHECK_CASE(the_end_of_the_node_ends_what_is_pending),
    CHECK_CASE(a_hub_that_answers_no_ping_is_left),
    CHECK_CASE(it_gives_up_where_it_is_told_to),
    CHECK_CASE(a_forbidden_upgrade_is_not_tried_again),
    CHECK_CASE(what_is_no_hub_is_left_for_good),
    CHECK_CASE(each_socket_is_authenticated_and_joins_before_requests_go),
    CHECK_CASE(a_logout_or_leave_is_not_undone_by_an_earlier_call),
    CHECK_CASE(a_command_without_an_answer_costs_the_socket),
    CHECK_CASE(the_token_is_renewed_for_each_socket),
    CHECK_CASE(a_login_that_is_to_be_tried_later_is_sent_again),
    CHECK_CASE(a_login_that_expires_is_renewed_on_its_socket),
    CHECK_CASE(a_renewal_that_fails_keeps_the_socket),
    CHECK_CASE(events_without_room_are_counted_in_their_place),
    CHECK_CASE(numbered_broadcasts_are_seen_once_and_in_order),
    CHECK_CASE(a_group_that_is_refused_or_left_is_not_joined_again),
    CHECK_CASE(only_groups_that_were_not_joined_make_room),
};

CHECK_MAIN("hub.client_scripted", cases)
