/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A listener's WebSocket sessions are sessions as any others. What is said on the wire is tested from
 * outside, in tests/hub. */

#include <stdio.h>

#include <troupe/gateway.h>
#include <troupe/protocol.h>
#include <troupe/topics.h>

#include "gateway/websocket/deflate.h"
#include "gateway/websocket/websocket_frame.h"
#include "lobby.h"

#define LARGE_SIZE 60000u
#define HUGE_SIZE (1u << 20)
#define OFFER "Sec-WebSocket-Extensions: permessage-deflate\r\n"

/* Sessions are puppets that write into one probe. */
static struct {
    lobby_t lobby;
    troupe_websocket_options_t websocket;
    probe_t probe;
    puppet_args_t args;
    latest_t latest;
    uint8_t body[HUGE_SIZE]; /* Of the frame that a client has read last. */
    uint8_t zeros[HUGE_SIZE];
} scene;

static const troupe_websocket_route_t guarded = {.is_guarded = true};

static troupe_err_t note_self(troupe_actor_t *self, probe_t *probe)
{
    latest_set(&scene.latest, troupe_self(self));
    atomic_fetch_add(&probe->number, 1);
    return TROUPE_OK;
}

static troupe_session_options_t *scene_prepare(void)
{
    troupe_session_options_t *session = &scene.lobby.options.session;
    lobby_prepare(&scene.lobby, &puppet_behavior);
    memset(&scene.probe, 0, sizeof(scene.probe));
    scene.probe.on_init = note_self;
    scene.args.probe = &scene.probe;
    scene.websocket = (troupe_websocket_options_t)TROUPE_WEBSOCKET_OPTIONS_INIT;
    scene.websocket.deflate.is_on = true;
    session->args = &scene.args;
    session->args_size = sizeof(scene.args);
    session->framing = (troupe_framing_t)TROUPE_FRAMING_INIT;
    session->framing.kind = TROUPE_FRAMING_WEBSOCKET_TEXT;
    session->websocket = &scene.websocket;
    return session;
}

/* In the latest session. */
static void scene_do(stage_act_fn act, void *argument)
{
    CHECK_OK(stage_do(&scene.lobby.stage, latest_ref(&scene.latest), act, argument));
}

static void scene_close(int fd)
{
    (void)close(fd);
    lobby_close(&scene.lobby);
}

#define AWAIT_COUNT(kind, count)                                                                   \
    CHECK_EVENTUALLY(probe_count(&scene.probe, kind) == (count), STAGE_PATIENCE_MS)

/* ---- clients --------------------------------------------------------------------------------- */

/* Returns when its session has an actor. */
static int ws_ask(const char *headers)
{
    char text[512];
    uint64_t before = atomic_load(&scene.probe.number);
    int fd = client_connect(&scene.lobby);
    int size = snprintf(text, sizeof(text),
                        "GET /path?q=a+b HTTP/1.1\r\nHost: here\r\nUpgrade: websocket\r\n"
                        "Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
                        "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n%s\r\n",
                        headers);
    REQUIRE(client_write(fd, text, (size_t)size));
    REQUIRE(CHECK_WAIT(atomic_load(&scene.probe.number) > before, STAGE_PATIENCE_MS));
    return fd;
}

static unsigned long ws_status(int fd)
{
    char head[1024] = {0};
    for (size_t size = 0; strstr(head, "\r\n\r\n") == NULL; size++) {
        REQUIRE(size < sizeof(head) - 1 && client_read(fd, head + size, 1));
    }
    return strtoul(head + strlen("HTTP/1.1 "), NULL, 10);
}

static int ws_open(const char *headers)
{
    int fd = ws_ask(headers);
    REQUIRE_EQ_U64(ws_status(fd), 101);
    return fd;
}

static int scene_open(const char *headers)
{
    lobby_start(&scene.lobby);
    return ws_open(headers);
}

/* So many times in one write, with a mask of zeros. */
static void ws_send(int fd, unsigned bits, trp_view_t body, size_t count)
{
    uint8_t head[TRP_WS_HEAD_SIZE_MAX] = {0};
    size_t head_size = trp_ws_head_put(head, bits, body.size) + sizeof(uint32_t);
    TRP_CLEANUP(trp_buf_fini) trp_buf_t frames;
    trp_buf_init(&frames, HUGE_SIZE);
    head[1] |= TRP_WS_MASKED;
    for (size_t i = 0; i < count; i++) {
        CHECK_OK(trp_buf_append(&frames, head, head_size));
        CHECK_OK(trp_buf_append(&frames, body.data, body.size));
    }
    CHECK(client_write(fd, frames.data, frames.size));
}

static void ws_say(int fd, unsigned bits, const char *body)
{
    ws_send(fd, bits, trp_view_from_string(body), 1);
}

/* The size of the next frame, which is of that kind. */
static size_t ws_receive(int fd, unsigned bits)
{
    uint8_t bytes[TRP_WS_HEAD_SIZE_MAX] = {0};
    trp_ws_head_t head = {0};
    for (size_t size = 0; trp_ws_head_get(bytes, size, &head) == 0; size++) {
        REQUIRE(client_read(fd, bytes + size, 1));
    }
    REQUIRE(head.size <= HUGE_SIZE && client_read(fd, scene.body, (size_t)head.size));
    CHECK_EQ_U64(head.bits, TRP_WS_FINAL | bits);
    return (size_t)head.size;
}

static void ws_expect(int fd, unsigned bits, const char *body)
{
    size_t size = ws_receive(fd, bits);
    CHECK_EQ_BYTES(scene.body, size, body, strlen(body));
}

static uint16_t ws_close_code(int fd)
{
    return ws_receive(fd, TRP_WS_CLOSE) > 0 ? trp_load_be16(scene.body) : 0;
}

static bool is_text(troupe_text_t text, const char *string)
{
    return troupe_text_equal(text, troupe_text_from(string));
}

/* The head of a stage_act_fn. */
#define ACT(name)                                                                                  \
    static troupe_err_t name(troupe_actor_t *self, TRP_UNUSED probe_t *probe,                      \
                             TRP_UNUSED void *argument)

/* ---- options and misuse ---------------------------------------------------------------------- */

static void check_refused(const troupe_listener_options_t *options)
{
    troupe_ref_t listener;
    CHECK_ERR(troupe_node_listen(&scene.lobby.stage.node, options, &listener), TROUPE_EINVAL);
}

static void wrong_options_are_refused(void)
{
    static const troupe_behavior_t deaf = {.size = sizeof(deaf)};
    const size_t size = sizeof(troupe_websocket_options_t);
    const troupe_websocket_options_t wrong[] = {
        {.size = 1},
        {size, .subprotocols = "a\r\nX: b"},
        {size, .route_len = 1},
        {size, .route_len = 1, .routes = &(troupe_websocket_route_t){.path = "chat"}},
        {size, .route_len = 1, .routes = &(troupe_websocket_route_t){.behavior = &deaf}},
        {size, .file_len = 1},
        {size, .file_len = 1, .files = &(troupe_http_file_t){"a", "a/b", "", 0}},
        {size, .file_len = 1, .files = &(troupe_http_file_t){"/", NULL, "", 0}},
        {size, .file_len = 1, .files = &(troupe_http_file_t){"/", "a/b\n", "", 0}},
        {size, .file_len = 1, .files = &(troupe_http_file_t){"/", "a/b", NULL, 1}},
        {size, .file_len = 1, .files = &(troupe_http_file_t){"/", "a/b", "", HUGE_SIZE + 1}},
        {size, .target = "/a b"},
    };
    (void)scene_prepare();
    lobby_begin(&scene.lobby);
    troupe_listener_options_t odd[] = {scene.lobby.options, scene.lobby.options,
                                       scene.lobby.options};
    odd[0].session.framing.kind = TROUPE_FRAMING_LINE;
    odd[1].session.transport = TROUPE_TRANSPORT_DATAGRAM;
    odd[2].session.half_closed_ms = 1;
    for (size_t i = 0; i < TRP_ARRAY_LEN(odd); i++) {
        check_refused(&odd[i]);
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(wrong); i++) {
        scene.websocket = wrong[i];
        check_refused(&scene.lobby.options);
    }
    lobby_close(&scene.lobby);
}

static void check_all_calls(troupe_actor_t *self, troupe_err_t err)
{
    troupe_websocket_info_t info = {.size = sizeof(info)};
    CHECK_NULL(troupe_websocket_request(self));
    CHECK_ERR(troupe_websocket_accept(self), err);
    CHECK_ERR(troupe_websocket_refuse(self, 403), err);
    CHECK_ERR(troupe_websocket_get(self, &info), err);
    CHECK_ERR(troupe_websocket_send(self, TROUPE_TYPE_TEXT, "", 0), err);
    CHECK_ERR(troupe_websocket_close(self, TROUPE_CLOSE_NORMAL, NULL), err);
}

ACT(be_no_websocket)
{
    check_all_calls(self, TROUPE_EINVAL);
    return TROUPE_OK;
}

ACT(misuse)
{
    char reason[TROUPE_CLOSE_REASON_SIZE_MAX + 2] = {0};
    memset(reason, 'a', sizeof(reason) - 1);
    *(troupe_actor_t **)argument = self;
    CHECK_ERR(troupe_websocket_accept(self), TROUPE_EBUSY);
    CHECK_ERR(troupe_websocket_get(self, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_websocket_send(self, TROUPE_TYPE_PUBSUB_ACK, "", 0), TROUPE_ETYPE);
    CHECK_ERR(troupe_websocket_send(self, TROUPE_TYPE_TEXT, NULL, 1), TROUPE_EINVAL);
    CHECK_ERR(troupe_session_send(self, "\xff", 1), TROUPE_EINVAL);
    CHECK_ERR(troupe_session_send(self, scene.zeros, LARGE_SIZE + 1), TROUPE_ETOOBIG);
    CHECK_ERR(troupe_websocket_close(self, TROUPE_CLOSE_NO_CODE, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_websocket_close(self, 4000, "\xff"), TROUPE_EINVAL);
    CHECK_ERR(troupe_websocket_close(self, 4000, reason), TROUPE_EINVAL);
    return troupe_session_send(self, "all is well", 11);
}

static void misuse_is_refused_and_sends_nothing(void)
{
    troupe_actor_t *actor = NULL;
    scene_prepare()->framing.frame_size_max = LARGE_SIZE;
    int fd = scene_open("");
    scene_do(misuse, (void *)&actor);
    check_all_calls(actor, TROUPE_ETHREAD);
    ws_expect(fd, TRP_WS_TEXT, "all is well");
    troupe_ref_t other = stage_puppet(&scene.lobby.stage, &scene.probe, NULL);
    CHECK_OK(stage_do(&scene.lobby.stage, other, be_no_websocket, NULL));
    scene_close(fd);
}

/* ---- guards and audiences -------------------------------------------------------------------- */

static void scene_start_guarded(void)
{
    scene.websocket.routes = &guarded;
    scene.websocket.route_len = 1;
    lobby_start(&scene.lobby);
}

ACT(accept_and_join)
{
    const troupe_http_request_t *request = troupe_websocket_request(self);
    CHECK(is_text(troupe_http_path(request), "/path"));
    CHECK(is_text(troupe_http_query(request, "q"), "a b"));
    CHECK_ERR(troupe_session_send(self, "", 0), TROUPE_ENOTREADY);
    CHECK_ERR(troupe_session_send_latest(self, 1, "", 0), TROUPE_ENOTREADY);
    CHECK_ERR(troupe_audience_join(self, argument), TROUPE_ENOTREADY);
    CHECK_ERR(troupe_websocket_refuse(self, 399), TROUPE_EINVAL);
    CHECK_OK(troupe_websocket_accept(self));
    CHECK_ERR(troupe_websocket_refuse(self, 403), TROUPE_EBUSY);
    CHECK_NULL(troupe_http_path(troupe_websocket_request(self)).data);
    return troupe_audience_join(self, argument);
}

ACT(address_all)
{
    CHECK_ERR(troupe_audience_send(self, argument, "\xff", 1), TROUPE_EINVAL);
    CHECK_OK(troupe_audience_send(self, argument, scene.zeros, LARGE_SIZE));
    return troupe_audience_send_latest(self, argument, 1, "news", 4);
}

static void who_is_accepted_may_join_an_audience(void)
{
    troupe_audience_options_t options = TROUPE_AUDIENCE_OPTIONS_INIT;
    troupe_audience_t *audience = NULL;
    int fds[3];
    options.framing = scene_prepare()->framing;
    scene.lobby.options.spread = TROUPE_SPREAD_IN_TURN;
    scene_start_guarded();
    REQUIRE_OK(troupe_audience_open(&scene.lobby.stage.node, &options, &audience));
    for (size_t i = 0; i < TRP_ARRAY_LEN(fds); i++) {
        fds[i] = ws_ask(i == 0 ? OFFER : "");
        scene_do(accept_and_join, audience);
        CHECK_EQ_U64(ws_status(fds[i]), 101);
    }
    scene_do(address_all, audience);
    for (size_t i = 0; i < TRP_ARRAY_LEN(fds); i++) {
        CHECK_EQ_U64(ws_receive(fds[i], TRP_WS_TEXT), LARGE_SIZE);
        ws_expect(fds[i], TRP_WS_TEXT, "news");
        (void)close(fds[i]);
    }
    troupe_audience_close(&audience);
    lobby_close(&scene.lobby);
}

static troupe_err_t accept_too_late(troupe_actor_t *self, probe_t *probe)
{
    (void)probe;
    CHECK_ERR(troupe_websocket_accept(self), TROUPE_ESTOPPED);
    return TROUPE_OK;
}

static void a_guard_that_takes_too_long_is_503(void)
{
    scene_prepare()->handshake_ms = (uint32_t)(300 * check_slowness());
    scene.probe.on_stop = accept_too_late;
    scene_start_guarded();
    int fd = ws_ask("");
    ws_say(fd, TRP_WS_TEXT, "too early");
    CHECK_EQ_U64(ws_status(fd), 503);
    CHECK(client_is_closed(fd));
    CHECK_EQ_U64(probe_count(&scene.probe, PROBE_MESSAGE), 0);
    scene_close(fd);
}

/* ---- sending --------------------------------------------------------------------------------- */

ACT(send_in_all_ways)
{
    const troupe_part_t euro[] = {{"\xe2", 1}, {NULL, 0}, {"\x82\xac", 2}};
    troupe_body_t *body = NULL;
    CHECK_ERR(troupe_session_send_parts(self, euro, 2), TROUPE_EINVAL);
    CHECK_OK(troupe_session_send_parts(self, euro, 3));
    CHECK_OK(troupe_body_create(self, TROUPE_TYPE_BYTES, scene.zeros, LARGE_SIZE, &body));
    CHECK_OK(troupe_session_send_shared(self, body));
    troupe_body_unref(&body);
    CHECK_OK(troupe_session_send(self, NULL, 0));
    return troupe_websocket_send(self, TROUPE_TYPE_BYTES, "\xff", 1);
}

static void parts_and_shared_bodies_are_messages(void)
{
    for (int deflates = 0; deflates < 2; deflates++) {
        (void)scene_prepare();
        int fd = scene_open(deflates ? OFFER : "");
        scene_do(send_in_all_ways, NULL);
        ws_expect(fd, TRP_WS_TEXT, "\xe2\x82\xac");
        size_t size = ws_receive(fd, TRP_WS_TEXT | (deflates ? TRP_WS_DEFLATED : 0));
        CHECK(deflates ? size < LARGE_SIZE / 10 : size == LARGE_SIZE);
        ws_expect(fd, TRP_WS_TEXT, "");
        ws_expect(fd, TRP_WS_BINARY, "\xff");
        scene_close(fd);
    }
}

ACT(send_huge)
{
    return troupe_session_send(self, scene.zeros, HUGE_SIZE);
}

ACT(send_news)
{
    CHECK_OK(troupe_session_send_latest(self, 1, "old", 3));
    return troupe_session_send_latest(self, 1, "new", 3);
}

static void what_would_look_like_a_bomb_is_not_deflated(void)
{
    (void)scene_prepare();
    int fd = scene_open(OFFER);
    scene_do(send_huge, NULL);
    CHECK_EQ_U64(ws_receive(fd, TRP_WS_TEXT), HUGE_SIZE);
    scene_close(fd);
}

static void who_lags_gets_the_latest_message_and_the_latest_pong(void)
{
    troupe_session_options_t *session = scene_prepare();
    session->framing.kind = TROUPE_FRAMING_WEBSOCKET_BINARY;
    session->socket_buffer_size = 1u << 16;
    session->websocket = NULL;
    int fd = scene_open(OFFER);
    scene_do(send_huge, NULL);
    CHECK_EQ_I64(recv(fd, scene.body, 1, MSG_PEEK), 1);
    scene_do(send_news, NULL);
    ws_say(fd, TRP_WS_PING, "first");
    ws_say(fd, TRP_WS_PING, "second");
    ws_say(fd, TRP_WS_CLOSE, "\x03\xe8");
    AWAIT_COUNT(PROBE_STOP, 1);
    CHECK_EQ_U64(ws_receive(fd, TRP_WS_BINARY), HUGE_SIZE);
    ws_expect(fd, TRP_WS_BINARY, "new");
    ws_expect(fd, TRP_WS_PONG, "second");
    CHECK_EQ_U64(ws_close_code(fd), TROUPE_CLOSE_NORMAL);
    CHECK(client_is_closed(fd));
    scene_close(fd);
}

/* ---- ending ---------------------------------------------------------------------------------- */

ACT(shut)
{
    CHECK_OK(troupe_session_send(self, "last", 4));
    CHECK_OK(troupe_session_shut(self));
    CHECK_ERR(troupe_session_send(self, "more", 4), TROUPE_ESTOPPED);
    return TROUPE_OK;
}

static troupe_err_t check_parting(troupe_actor_t *self, probe_t *probe)
{
    troupe_websocket_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_websocket_get(self, &info));
    CHECK(is_text(info.subprotocol, "b") && info.has_deflate);
    CHECK(is_text(info.close_reason, "bye"));
    probe_note(probe, info.close_code);
    return TROUPE_OK;
}

static void who_shuts_reads_on_until_the_close_frame(void)
{
    (void)scene_prepare();
    scene.websocket.subprotocols = "a, b";
    scene.probe.on_stop = check_parting;
    int fd = scene_open(OFFER "Sec-WebSocket-Protocol: b\r\n");
    scene_do(shut, NULL);
    ws_expect(fd, TRP_WS_TEXT, "last");
    CHECK_EQ_U64(ws_close_code(fd), TROUPE_CLOSE_NORMAL);
    ws_say(fd, TRP_WS_PING, "no pong follows a close frame");
    ws_say(fd, TRP_WS_TEXT, "still heard");
    ws_say(fd, TRP_WS_CLOSE, "\017\240bye");
    CHECK(client_is_closed(fd));
    CHECK_EQ_U64(probe_count(&scene.probe, PROBE_MESSAGE), 1);
    CHECK_EQ_U64(probe_at(&scene.probe, PROBE_NOTE, 0).value, 4000);
    scene_close(fd);
}

static troupe_err_t fail_to_begin(troupe_actor_t *self, probe_t *probe)
{
    CHECK_OK(note_self(self, probe));
    return TROUPE_ESYSTEM;
}

static void an_init_that_fails_is_1011(void)
{
    (void)scene_prepare();
    scene.probe.on_init = fail_to_begin;
    int fd = scene_open("");
    CHECK_EQ_U64(ws_close_code(fd), TROUPE_CLOSE_FAILED);
    scene_close(fd);
}

/* They are few bytes on the wire, which one read takes, and many reads' worth for the actor. */
static void a_drain_waits_for_messages_that_are_not_inflated_yet(void)
{
    enum { RATE = 30, LEN = RATE + 10 };
    trp_deflate_t deflate = {0};
    trp_buf_t packed;
    scene_prepare()->frames_per_second_max = RATE;
    int fd = scene_open(OFFER);
    trp_buf_init(&packed, HUGE_SIZE);
    CHECK(trp_deflate_pack(&deflate, trp_view_make(scene.zeros, LARGE_SIZE), &packed));
    ws_send(fd, TRP_WS_TEXT | TRP_WS_DEFLATED, trp_buf_view(&packed), LEN);
    trp_buf_fini(&packed);
    trp_deflate_fini(&deflate);
    (void)shutdown(fd, SHUT_WR); /* So that the drain need not wait for it. */
    CHECK_EVENTUALLY(probe_count(&scene.probe, PROBE_MESSAGE) >= RATE, STAGE_PATIENCE_MS);
    CHECK_OK(troupe_listener_drain(&scene.lobby.stage.node, scene.lobby.listener, STAGE_PATIENCE_MS,
                                   NULL));
    CHECK_EQ_U64(probe_count(&scene.probe, PROBE_MESSAGE), LEN);
    scene_close(fd);
}

/* ---- receiving ------------------------------------------------------------------------------- */

static void a_rate_slows_a_client_down(void)
{
    scene_prepare()->frames_per_second_max = 1000;
    uint64_t begin_ms = check_now_ms();
    int fd = scene_open("");
    ws_send(fd, TRP_WS_TEXT, trp_view_make(scene.zeros, 100), 1200);
    ws_say(fd, TRP_WS_CLOSE, "");
    CHECK_EQ_U64(ws_close_code(fd), 0);
    CHECK_EQ_U64(probe_count(&scene.probe, PROBE_MESSAGE), 1200);
    CHECK_GE_U64(check_now_ms() - begin_ms, 180);
    scene_close(fd);
}

ACT(hold)
{
    return troupe_hold(self, 200);
}

static void a_held_actor_loses_no_message_and_no_type(void)
{
    scene_prepare()->mail_len_max = 16;
    int fd = scene_open("");
    scene_do(hold, NULL);
    for (uint32_t i = 0; i < 400; i++) {
        ws_send(fd, i % 3 == 0 ? TRP_WS_TEXT : TRP_WS_BINARY, trp_view_make(scene.zeros, 100 + i),
                1);
    }
    AWAIT_COUNT(PROBE_MESSAGE, 400);
    for (uint32_t i = 0; i < 400; i++) {
        probe_entry_t entry = probe_at(&scene.probe, PROBE_MESSAGE, i);
        CHECK_EQ_U64(entry.size, 100 + i);
        CHECK_EQ_U64(entry.type, i % 3 == 0 ? TROUPE_TYPE_TEXT.id : TROUPE_TYPE_BYTES.id);
    }
    scene_close(fd);
}

static troupe_err_t on_hello(troupe_incoming_t *in)
{
    return troupe_protocol_send(in->self, in->protocol, troupe_key_name("welcome"), "{}", 2);
}

static troupe_err_t dispatch(troupe_actor_t *self, probe_t *probe, const troupe_message_t *message)
{
    troupe_protocol_session_t session = {0};
    return troupe_protocol_dispatch(probe->context, self, &session, NULL, message);
}

static void a_protocol_is_spoken_in_text_messages(void)
{
    const troupe_protocol_options_t options = {sizeof(options), .key_kind = TROUPE_KEY_MEMBER};
    const troupe_handler_t hello = {sizeof(hello), .name = "hello", .codec = TROUPE_CODEC_JSON,
                                    .handle = on_hello};
    troupe_protocol_t *protocol = NULL;
    (void)scene_prepare();
    lobby_start(&scene.lobby);
    REQUIRE_OK(troupe_protocol_create(&options, &protocol));
    REQUIRE_OK(troupe_protocol_add(protocol, &hello));
    REQUIRE_OK(troupe_protocol_build(protocol));
    scene.probe.context = protocol;
    scene.probe.on_message = dispatch;
    int fd = ws_open("");
    ws_say(fd, TRP_WS_TEXT, "{\"type\":\"hello\"}");
    ws_expect(fd, TRP_WS_TEXT, "{\"type\":\"welcome\"}");
    ws_say(fd, TRP_WS_TEXT, "no JSON");
    CHECK_EQ_U64(ws_close_code(fd), TROUPE_CLOSE_NORMAL);
    AWAIT_COUNT(PROBE_STOP, 1);
    troupe_protocol_destroy(&protocol);
    scene_close(fd);
}

static const check_case_t cases[] = {
    CHECK_CASE(wrong_options_are_refused),
    CHECK_CASE(misuse_is_refused_and_sends_nothing),
    CHECK_CASE(who_is_accepted_may_join_an_audience),
    CHECK_CASE(a_guard_that_takes_too_long_is_503),
    CHECK_CASE(parts_and_shared_bodies_are_messages),
    CHECK_CASE(what_would_look_like_a_bomb_is_not_deflated),
    CHECK_CASE(who_lags_gets_the_latest_message_and_the_latest_pong),
    CHECK_CASE(who_shuts_reads_on_until_the_close_frame),
    CHECK_CASE(an_init_that_fails_is_1011),
    CHECK_CASE(a_drain_waits_for_messages_that_are_not_inflated_yet),
    CHECK_CASE(a_rate_slows_a_client_down),
    CHECK_CASE(a_held_actor_loses_no_message_and_no_type),
    CHECK_CASE(a_protocol_is_spoken_in_text_messages),
};

CHECK_MAIN("gateway.websocket", cases)
