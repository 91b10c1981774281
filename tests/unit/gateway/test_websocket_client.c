/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* WebSocket as a connector speaks it, with servers that keep to the rules and some that don't. */

#include <troupe/gateway.h>

#include "stand_in.h"

#define EXTENSIONS STAND_IN_WELCOME "Sec-WebSocket-Extensions: "
#define DEFLATE "permessage-deflate; server_no_context_takeover"
#define TINY_LEN 20000u

static lobby_t lobby;
static stand_in_t server;
static troupe_connect_options_t options;
static troupe_websocket_options_t websocket;
static troupe_ref_t connector;

static lobby_book_t book;
static _Atomic uint32_t refusal;
static _Atomic uint64_t dots;
static char last_words[160]; /* Written before the book has the end. */

/* Counts dots, obeys "bye", and sends all else back. */
static troupe_err_t echo_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    const troupe_text_t text = {message->body, message->size};
    if (troupe_text_equal(text, troupe_text_from("."))) {
        atomic_fetch_add(&dots, 1);
        return TROUPE_OK;
    }
    if (troupe_text_equal(text, troupe_text_from("bye"))) {
        return troupe_websocket_close(self, 4000, "as told");
    }
    return troupe_websocket_send(self, message->type, message->body, message->size);
}

static void echo_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)state;
    (void)reason;
    troupe_websocket_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_websocket_get(self, &info));
    if (info.close_code != 0 && info.subprotocol.size > 0) {
        (void)snprintf(last_words, sizeof(last_words), "%.*s %u %.*s", (int)info.subprotocol.size,
                       info.subprotocol.data, info.close_code, (int)info.close_reason.size,
                       info.close_reason.data);
    }
    lobby_note_end(&book, self);
}

static void on_refusal(void *context, uint32_t status)
{
    (void)context;
    atomic_store(&refusal, status);
}

static void prepare(void)
{
    static const troupe_behavior_t echo = {
        .size = sizeof(echo), .name = "echo", .receive = echo_receive, .stop = echo_stop};
    memset(&book, 0, sizeof(book));
    lobby_prepare(&lobby, NULL);
    lobby_begin(&lobby);
    stand_in_open(&server);
    websocket = (troupe_websocket_options_t){.size = sizeof(websocket), .on_refusal = on_refusal};
    options = (troupe_connect_options_t)TROUPE_CONNECT_OPTIONS_INIT;
    options.address = server.address;
    options.session.behavior = &echo;
    options.session.framing.kind = TROUPE_FRAMING_WEBSOCKET_TEXT;
    options.session.websocket = &websocket;
    options.backoff_max_ms = 2;
}

static void dial(void)
{
    REQUIRE_OK(troupe_node_connect(&lobby.stage.node, &options, &connector));
}

static void finish(void)
{
    stand_in_close(&server);
    lobby_close(&lobby);
}

static troupe_connector_info_t info_now(void)
{
    troupe_connector_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_connector_get(&lobby.stage.node, connector, &info));
    return info;
}

/* That the next request comes shows that this one has failed. */
static void expect_failure(const char *words)
{
    stand_in_accept(&server);
    const troupe_connector_info_t info = info_now();
    CHECK_EQ_U64(info.connections, 0);
    if (strstr(info.error, words) == NULL) {
        CHECK_FAIL("attempt %" PRIu64 ": \"%s\" lacks \"%s\"", info.handshakes, info.error, words);
    }
}

static void expect_frame(uint8_t first, const char *body)
{
    CHECK_EQ_U64(stand_in_read(&server), first);
    CHECK_EQ_STR(server.body, body);
}

static void expect_end(uint64_t count, troupe_session_end_t end)
{
    CHECK_EVENTUALLY(atomic_load(&book.closed) == count, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&book.last_end), end);
}

/* ---- the upgrade ----------------------------------------------------------------------------- */

static void the_request_has_what_the_options_say_and_a_new_key(void)
{
    char proof[sizeof(server.proof)];
    prepare();
    websocket.target = "/chat?room=7";
    websocket.headers = "Cookie: a=b\r\n";
    websocket.subprotocols = "v2,v1";
    dial();
    stand_in_accept(&server);
    CHECK_EQ_PTR(strstr(server.request, "GET /chat?room=7 HTTP/1.1\r\n"), server.request);
    CHECK_NOT_NULL(strstr(server.request, server.address));
    CHECK_NOT_NULL(strstr(server.request, "\r\nCookie: a=b\r\n"));
    CHECK_NOT_NULL(strstr(server.request, "\r\nSec-WebSocket-Protocol: v2,v1\r\n"));
    CHECK_NULL(strstr(server.request, "deflate"));
    memcpy(proof, server.proof, sizeof(proof));
    expect_failure("has gone");
    CHECK(strcmp(proof, server.proof) != 0);
    stand_in_answer(&server, EXTENSIONS DEFLATE "\r\n", "");
    expect_failure("extension");
    finish();
}

static void headers_that_are_no_lines_are_refused(void)
{
    static const char *const wrong[] = {"A: b", "A: b\n", "\r\n", "A: b\r\n\r\nC: d\r\n",
                                        "A: b\r\nC"};
    prepare();
    for (size_t i = 0; i < TRP_ARRAY_LEN(wrong); i++) {
        websocket.headers = wrong[i];
        CHECK_ERR(troupe_node_connect(&lobby.stage.node, &options, &connector), TROUPE_EINVAL);
    }
    finish();
}

static void a_wrong_answer_makes_no_session(void)
{
    static const char *const wrong[][2] = {
        {"HTTP/1.1 200 OK\r\n" STAND_IN_UPGRADE, "refused"},
        {"HTTP/1.1 101 X\r\nConnection: Upgrade\r\n", "Upgrade"},
        {"HTTP/1.1 301 Moved\r\nLocation: /there\r\n", "refused"},
        {"HTTP/1.1 101 X\r\nUpgrade: websocket\r\n", "Connection"},
        {"HTTP/1.1 401 No\r\nContent-Length: 5\r\n", "401"},
        {"HTTP/1.1 101 X\r\nUpgrade: h2c\r\nConnection: Upgrade\r\n", "Upgrade"},
        {"HTTP/1.1 403 No\r\nTransfer-Encoding: chunked\r\n", "403"},
        {"HTTP/1.0 101 X\r\n" STAND_IN_UPGRADE, "Upgrade"},
        {"HTTP/1.1 404 No\r\n", "404"},
        {"SSH-2.0-other\r\n", "no HTTP"},
        {"\x16\x03\x03", "no HTTP"},
        {STAND_IN_WELCOME "\r\n", "Accept"},
        {STAND_IN_WELCOME "Sec-WebSocket-Accept: AAAAAAAAAAAAAAAAAAAAAAAAAAA=\r\n\r\n", "Accept"},
        {STAND_IN_WELCOME "Sec-WebSocket-Protocol: v3\r\n", "subprotocol"},
        {STAND_IN_WELCOME "Sec-WebSocket-Protocol: v2,v1\r\n", "subprotocol"},
        {EXTENSIONS "other\r\n", "extension"},
        {EXTENSIONS "permessage-deflate\r\n", "extension"},
        {EXTENSIONS DEFLATE "; client_max_window_bits=9\r\n", "extension"},
        {EXTENSIONS DEFLATE "; server_max_window_bits=7\r\n", "extension"},
        {EXTENSIONS DEFLATE ", " DEFLATE "\r\n", "extension"},
    };
    prepare();
    websocket.subprotocols = "v2,v1";
    websocket.deflate.is_on = true;
    dial();
    stand_in_accept(&server);
    for (size_t i = 0; i < TRP_ARRAY_LEN(wrong); i++) {
        stand_in_answer(&server, wrong[i][0], "");
        expect_failure(wrong[i][1]);
    }
    CHECK_EQ_U64(atomic_load(&refusal), 404);
    memset(server.body, 'H', TROUPE_HTTP_HEAD_SIZE_MAX);
    CHECK(client_write(server.fd, server.body, TROUPE_HTTP_HEAD_SIZE_MAX));
    expect_failure("too large");
    finish();
}

static void a_server_that_does_not_answer_is_left(void)
{
    prepare();
    options.session.handshake_ms = 30;
    dial();
    CHECK_EVENTUALLY(info_now().handshakes > 0, STAGE_PATIENCE_MS);
    finish();
}

/* ---- frames ---------------------------------------------------------------------------------- */

static void frames_that_come_with_the_answer_are_read(void)
{
    prepare();
    dial();
    stand_in_accept(&server);
    stand_in_answer(&server, STAND_IN_WELCOME, "\x81\x03one\x82\x03two\x81\x05thr");
    expect_frame(WIRE_TEXT, "one");
    const uint32_t mask = server.mask;
    expect_frame(WIRE_BINARY, "two");
    CHECK_NE_U64(server.mask, mask);
    CHECK(client_write(server.fd, "ee", 2));
    expect_frame(WIRE_TEXT, "three");
    stand_in_accept(&server);
    stand_in_answer(&server, STAND_IN_WELCOME, "\x88\x02\x03\xe9");
    CHECK_EQ_U64(stand_in_read_close(&server), 1001);
    finish();
}

/* Without a mask they are shorter on the wire than with the length that the reader is given. */
static void many_tiny_frames_all_arrive(void)
{
    static uint8_t frames[TINY_LEN][3];
    prepare();
    dial();
    stand_in_welcome(&server);
    for (size_t i = 0; i < TINY_LEN; i++) {
        memcpy(frames[i], "\x81\x01.", sizeof(frames[i]));
    }
    for (int i = 0; i < 4; i++) {
        CHECK(client_write(server.fd, frames, sizeof(frames)));
    }
    stand_in_send(&server, 0x01, "e", 1);
    stand_in_send(&server, WIRE_PING, "between", 7);
    expect_frame(WIRE_PONG, "between");
    stand_in_send(&server, 0x80, "nd", 2);
    expect_frame(WIRE_TEXT, "end");
    CHECK_EQ_U64(atomic_load(&dots), 4 * TINY_LEN);
    finish();
}

static void a_wrong_frame_ends_the_session_with_its_code(void)
{
    static const struct {
        troupe_text_t bytes;
        unsigned code;
    } wrong[] = {
        {TROUPE_TEXT("\x81\x81maskx"), 1002},
        {TROUPE_TEXT("\xc1\x01x"), 1002}, /* Deflate was not agreed. */
        {TROUPE_TEXT("\x83\x00"), 1002},
        {TROUPE_TEXT("\x81\x01\xff"), 1007},
        {TROUPE_TEXT("\x82\x7f\x00\x00\x01\x00\x00\x00\x00\x00"), 1009},
        {TROUPE_TEXT("\x01\x00\x00\x00\x00\x00\x00\x00"), 1009},
    };
    prepare();
    websocket.fragments_max = 3;
    dial();
    for (size_t i = 0; i < TRP_ARRAY_LEN(wrong); i++) {
        stand_in_welcome(&server);
        CHECK(client_write(server.fd, wrong[i].bytes.data, wrong[i].bytes.size));
        CHECK_EQ_U64(stand_in_read_close(&server), wrong[i].code);
        expect_end(i + 1,
                   wrong[i].code == 1009 ? TROUPE_SESSION_FRAME_LARGE : TROUPE_SESSION_BAD_FRAME);
    }
    finish();
}

static void messages_are_deflated_both_ways(void)
{
    static const char hello[] = "\xf2\x48\xcd\xc9\xc9\x07\x00"; /* RFC 7692, 7.2.3.1 */
    char packed[100];
    prepare();
    websocket.deflate.is_on = true;
    dial();
    stand_in_accept(&server);
    stand_in_answer(&server, EXTENSIONS DEFLATE "; server_max_window_bits=10\r\n", "");
    stand_in_send(&server, WIRE_TEXT | WIRE_DEFLATED, hello, sizeof(hello) - 1);
    expect_frame(WIRE_TEXT, "Hello");
    memset(server.body, 'x', 5000);
    stand_in_send(&server, WIRE_TEXT, server.body, 5000);
    REQUIRE(stand_in_read(&server) == (WIRE_TEXT | WIRE_DEFLATED) && server.size < sizeof(packed));
    const size_t size = server.size;
    memcpy(packed, server.body, sizeof(packed));
    stand_in_send(&server, WIRE_TEXT | WIRE_DEFLATED, packed, size);
    CHECK_EQ_U64(stand_in_read(&server), WIRE_TEXT | WIRE_DEFLATED);
    CHECK_EQ_BYTES(server.body, server.size, packed, size); /* No context was kept. */
    finish();
}

static void either_side_may_close(void)
{
    prepare();
    websocket.subprotocols = "v2,v1";
    dial();
    stand_in_accept(&server);
    stand_in_answer(&server, STAND_IN_WELCOME "Sec-WebSocket-Protocol: v1\r\n", "");
    stand_in_send(&server, WIRE_CLOSE, "\x0f\xa1so long", 9);
    CHECK_EQ_U64(stand_in_read_close(&server), 4001);
    expect_end(1, TROUPE_SESSION_BY_CLIENT);
    CHECK_EQ_STR(last_words, "v1 4001 so long");

    stand_in_welcome(&server);
    stand_in_send(&server, WIRE_TEXT, "bye", 3);
    CHECK_EQ_U64(stand_in_read_close(&server), 4000);
    CHECK_EQ_STR(server.body + 2, "as told");
    stand_in_send(&server, WIRE_CLOSE, "\x0f\xa0", 2);
    CHECK(client_is_closed(server.fd));
    expect_end(2, TROUPE_SESSION_BY_ACTOR);

    stand_in_welcome(&server);
    stand_in_hang_up(&server);
    expect_end(3, TROUPE_SESSION_LOST);
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(the_request_has_what_the_options_say_and_a_new_key),
    CHECK_CASE(headers_that_are_no_lines_are_refused),
    CHECK_CASE(a_wrong_answer_makes_no_session),
    CHECK_CASE(a_server_that_does_not_answer_is_left),
    CHECK_CASE(frames_that_come_with_the_answer_are_read),
    CHECK_CASE(many_tiny_frames_all_arrive),
    CHECK_CASE(a_wrong_frame_ends_the_session_with_its_code),
    CHECK_CASE(messages_are_deflated_both_ways),
    CHECK_CASE(either_side_may_close),
};

CHECK_MAIN("gateway.websocket_client", cases)
