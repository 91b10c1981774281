/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Protocols over real sockets: a client's frames through a session's actor to handlers and back. */

#include <cjson/cJSON.h>
#include <msgpack.h>
#include <pthread.h>
#include <stdio.h>

#include <troupe/protocol.h>

#include "base/bytes.h"
#include "protocol/limits.h"
#include "unit/gateway/lobby.h"

#define STATE_USER 2u
#define CODE_TAKEN (TROUPE_ERROR_CODE_USER + 1)
#define LARGE_SIZE 100000u

static lobby_t lobby;
static troupe_protocol_options_t options;
static troupe_protocol_t *protocol;
static _Atomic uint64_t opened;
static _Atomic uint64_t told;
static _Atomic int last_end;
static latest_t who; /* Session that opened. */

/* ---- the session ----------------------------------------------------------------------------- */

typedef struct guest {
    troupe_protocol_session_t session;
    char name[32];
} guest_t;

static troupe_err_t guest_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    latest_set(&who, troupe_self(self));
    atomic_fetch_add(&opened, 1);
    return TROUPE_OK;
}

/* What actors tell goes to the client as it is; frames go through the protocol, which leaves all else
 * alone. */
static troupe_err_t guest_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    guest_t *guest = state;
    if (!troupe_message_is_frame(message)) {
        CHECK_OK(troupe_protocol_dispatch(protocol, self, &guest->session, state, message));
        atomic_fetch_add(&told, 1);
        return troupe_session_send(self, message->body, message->size);
    }
    return troupe_protocol_dispatch(protocol, self, &guest->session, state, message);
}

static void guest_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)state;
    (void)reason;
    troupe_session_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_session_get(self, &info));
    atomic_store(&last_end, (int)info.end);
}

static const troupe_behavior_t guest_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "guest",
    .state_size = sizeof(guest_t),
    .init = guest_init,
    .receive = guest_receive,
    .stop = guest_stop,
};

/* ---- handlers -------------------------------------------------------------------------------- */

/* The key that this handler is called by. */
static troupe_key_t own_key(const troupe_incoming_t *in)
{
    return (troupe_key_t){in->handler->number, in->handler->name};
}

static troupe_err_t handle_login(troupe_incoming_t *in)
{
    guest_t *guest = in->state;
    const cJSON *name = cJSON_GetObjectItem(in->json, "name");
    if (strcmp(name->valuestring, "root") == 0) {
        return troupe_protocol_refuse(in, CODE_TAKEN, "this name is \"taken\"");
    }
    (void)snprintf(guest->name, sizeof(guest->name), "%s", name->valuestring);
    in->session->state = STATE_USER;
    cJSON *answer = cJSON_CreateObject();
    (void)cJSON_AddStringToObject(answer, "welcome", guest->name);
    troupe_err_t err = troupe_protocol_send_json(in->self, in->protocol, own_key(in), answer);
    cJSON_Delete(answer);
    return err;
}

static troupe_err_t handle_echo(troupe_incoming_t *in)
{
    return troupe_protocol_send(in->self, in->protocol, own_key(in), in->body, in->size);
}

static troupe_err_t handle_json_echo(troupe_incoming_t *in)
{
    return troupe_protocol_send_json(in->self, in->protocol, own_key(in), in->json);
}

static troupe_err_t handle_sum(troupe_incoming_t *in)
{
    uint64_t sum = 0;
    uint8_t out[9] = {0xcf};
    for (uint32_t i = 0; i < in->msgpack->via.array.size; i++) {
        sum += in->msgpack->via.array.ptr[i].via.u64;
    }
    trp_store_be64(out + 1, sum);
    return troupe_protocol_send(in->self, in->protocol, own_key(in), out, sizeof(out));
}

static bool check_sum(const troupe_incoming_t *in)
{
    for (uint32_t i = 0; i < in->msgpack->via.array.size; i++) {
        if (in->msgpack->via.array.ptr[i].type != MSGPACK_OBJECT_POSITIVE_INTEGER) {
            return false;
        }
    }
    return true;
}

static troupe_err_t handle_fail(troupe_incoming_t *in)
{
    (void)in;
    return TROUPE_EBUSY;
}

static troupe_err_t handle_hold(troupe_incoming_t *in)
{
    return troupe_hold(in->self, 300);
}

/* Whatever is wrong with what is sent. */
static troupe_err_t handle_misuse(troupe_incoming_t *in)
{
    troupe_key_t key = own_key(in);
    cJSON *array = cJSON_CreateArray();
    static const char large[TRP_PROTOCOL_FRAME_SIZE + 1];
    CHECK_ERR(troupe_protocol_send(NULL, in->protocol, key, "a", 1), TROUPE_EINVAL);
    CHECK_ERR(troupe_protocol_send(in->self, NULL, key, "a", 1), TROUPE_EINVAL);
    CHECK_ERR(troupe_protocol_send(in->self, in->protocol, key, NULL, 1), TROUPE_EINVAL);
    CHECK_ERR(troupe_protocol_send_json(in->self, in->protocol, key, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_protocol_refuse(in, 65536, "a"), TROUPE_EINVAL);
    CHECK_ERR(troupe_protocol_refuse(in, 1, "\xff"), TROUPE_EINVAL);
    CHECK_ERR(troupe_protocol_refuse(in, 1, NULL), TROUPE_EINVAL);
    trp_memory_fail_after(0);
    CHECK_ERR(troupe_protocol_send(in->self, in->protocol, key, large, sizeof(large)),
              TROUPE_ENOMEM);
    CHECK_EQ_U64(trp_memory_fail_off(), 1);
    if (options.key_kind == TROUPE_KEY_MEMBER) {
        CHECK_ERR(troupe_protocol_send_json(in->self, in->protocol, key, array), TROUPE_EINVAL);
        CHECK_ERR(troupe_protocol_send_json(in->self, in->protocol, key, in->json), TROUPE_EINVAL);
        CHECK_ERR(troupe_protocol_send(in->self, in->protocol, key, "[]", 2), TROUPE_EINVAL);
        CHECK_ERR(troupe_protocol_send(in->self, in->protocol, key, "{", 1), TROUPE_EINVAL);
        CHECK_OK(troupe_protocol_send(in->self, in->protocol, key, " { \"a\" : 1 }\n", 13));
    } else {
        CHECK_ERR(troupe_protocol_send(in->self, in->protocol, troupe_key_name(NULL), "a", 1),
                  TROUPE_EINVAL);
        CHECK_OK(troupe_protocol_send(in->self, in->protocol, key, NULL, 0));
    }
    cJSON_Delete(array);
    return TROUPE_OK;
}

/* Answers what begins with a '?' in the handler's stead. */
static troupe_verdict_t answer_questions(troupe_incoming_t *in, void *context, uint64_t *memo)
{
    (void)context;
    (void)memo;
    if (in->size == 0 || ((const char *)in->body)[0] != '?') {
        return TROUPE_VERDICT_PASS;
    }
    return troupe_protocol_send(in->self, in->protocol, own_key(in), "42", 2) == TROUPE_OK
               ? TROUPE_VERDICT_ANSWERED
               : TROUPE_VERDICT_STOP;
}

static const troupe_middleware_t questions[] = {
    {.size = sizeof(troupe_middleware_t), .begin = answer_questions}};

static const troupe_field_t login_fields[] = {{"name", TROUPE_KIND_TEXT, false, 16}};

static const troupe_handler_t json_handlers[] = {
    {.size = sizeof(troupe_handler_t),
     .number = 1,
     .name = "login",
     .codec = TROUPE_CODEC_JSON,
     .states = TROUPE_STATE_NEW,
     .fields = login_fields,
     .field_len = 1,
     .handle = handle_login},
    {.size = sizeof(troupe_handler_t),
     .number = 2,
     .name = "say",
     .codec = TROUPE_CODEC_JSON,
     .states = STATE_USER,
     .handle = handle_json_echo},
    {.size = sizeof(troupe_handler_t),
     .number = 3,
     .name = "misuse",
     .codec = TROUPE_CODEC_JSON,
     .handle = handle_misuse},
    {.size = sizeof(troupe_handler_t),
     .number = 4,
     .name = "fail",
     .codec = TROUPE_CODEC_JSON,
     .handle = handle_fail},
};

static const troupe_handler_t other_handlers[] = {
    {.size = sizeof(troupe_handler_t),
     .number = 10,
     .name = "echo",
     .handle = handle_echo,
     .middleware = questions,
     .middleware_len = TRP_ARRAY_LEN(questions)},
    {.size = sizeof(troupe_handler_t),
     .number = 11,
     .name = "sum",
     .codec = TROUPE_CODEC_MSGPACK,
     .kinds = TROUPE_KIND_ARRAY,
     .check = check_sum,
     .handle = handle_sum},
    {.size = sizeof(troupe_handler_t), .number = 12, .name = "hold", .handle = handle_hold},
};

/* ---- life ------------------------------------------------------------------------------------ */

static void prepare(troupe_key_kind_t kind)
{
    lobby_prepare(&lobby, &guest_behavior);
    options = (troupe_protocol_options_t)TROUPE_PROTOCOL_OPTIONS_INIT;
    options.key_kind = kind;
    options.has_error_key = true;
    options.error_key = (troupe_key_t){0, "error"};
    atomic_store(&opened, 0);
    atomic_store(&told, 0);
    atomic_store(&last_end, -1);
}

static void make_protocol(uint32_t rate, uint32_t burst)
{
    REQUIRE_OK(troupe_protocol_create(&options, &protocol));
    if (rate != 0) {
        REQUIRE_OK(troupe_protocol_use_rate(protocol, rate, burst));
    }
    REQUIRE_OK(troupe_protocol_use_metrics(protocol));
    for (size_t i = 0; i < TRP_ARRAY_LEN(json_handlers); i++) {
        REQUIRE_OK(troupe_protocol_add(protocol, &json_handlers[i]));
    }
    bool is_member = options.key_kind >= TROUPE_KEY_MEMBER;
    for (size_t i = 0; i < TRP_ARRAY_LEN(other_handlers) && !is_member; i++) {
        REQUIRE_OK(troupe_protocol_add(protocol, &other_handlers[i]));
    }
    REQUIRE_OK(troupe_protocol_build(protocol));
}

/* After the memory was counted that must be left in the end. */
static void begin_limited(uint32_t rate, uint32_t burst)
{
    lobby_begin(&lobby);
    make_protocol(rate, burst);
    REQUIRE_OK(troupe_node_listen(&lobby.stage.node, &lobby.options, &lobby.listener));
}

static void begin(void)
{
    begin_limited(0, 0);
}

static int enter(void)
{
    uint64_t before = atomic_load(&opened);
    int client = client_connect(&lobby);
    REQUIRE(CHECK_EVENTUALLY(atomic_load(&opened) == before + 1, STAGE_PATIENCE_MS));
    return client;
}

/* When the connections are gone their actors are, and nobody uses the protocol any more. */
static void finish(void)
{
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    troupe_protocol_destroy(&protocol);
    lobby_close(&lobby);
}

static void leave(int client)
{
    (void)close(client);
    finish();
}

static uint64_t count(troupe_outcome_t outcome)
{
    troupe_protocol_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_protocol_get(protocol, &info));
    return info.counts[outcome];
}

/* ---- clients --------------------------------------------------------------------------------- */

static void send_text(int client, const char *frame)
{
    CHECK_TRUE(client_send(client, frame, strlen(frame)));
}

static void check_frame(int client, const void *frame, size_t size)
{
    uint8_t body[512];
    ssize_t got = client_receive(client, body, sizeof(body));
    CHECK_EQ_BYTES(body, got < 0 ? 0 : (size_t)got, frame, size);
}

static void check_text(int client, const char *frame)
{
    check_frame(client, frame, strlen(frame));
}

/* ---- login ----------------------------------------------------------------------------------- */

static void a_session_logs_in_first(void)
{
    prepare(TROUPE_KEY_MEMBER);
    begin();
    int client = enter();
    send_text(client, "{\"type\":\"say\",\"text\":\"hi\"}");
    check_text(client, "{\"type\":\"error\",\"code\":5,\"about\":\"say\",\"text\":\"not in the "
                       "state of this session\"}");
    send_text(client, "{\"type\":\"login\",\"name\":\"ada\"}");
    check_text(client, "{\"type\":\"login\",\"welcome\":\"ada\"}");
    send_text(client, "{\"type\":\"login\",\"name\":\"ada\"}");
    check_text(client, "{\"type\":\"error\",\"code\":5,\"about\":\"login\",\"text\":\"not in the "
                       "state of this session\"}");
    CHECK_EQ_U64(count(TROUPE_OUTCOME_HANDLED), 1);
    CHECK_EQ_U64(count(TROUPE_OUTCOME_FORBIDDEN), 2);
    leave(client);
}

static void two_sessions_log_in_apart(void)
{
    prepare(TROUPE_KEY_NAME);
    begin();
    int first = enter();
    int second = enter();
    send_text(first, "\x05login{\"name\":\"ada\"}");
    check_text(first, "\x05login{\"welcome\":\"ada\"}");
    send_text(second, "\x03say[]");
    check_frame(second,
                "\x05"
                "error\x05\x00\x03saynot in the state of this session",
                9 + 3 + 32);
    send_text(first, "\x03say[1,{\"a\":\"\\u00e4\"}]");
    check_text(first, "\x03say[1,{\"a\":\"\xc3\xa4\"}]");
    (void)close(first);
    leave(second);
}

static void a_handler_may_refuse(void)
{
    prepare(TROUPE_KEY_MEMBER);
    begin();
    int client = enter();
    send_text(client, "{\"type\":\"login\",\"name\":\"root\"}");
    check_text(client, "{\"type\":\"error\",\"code\":257,\"about\":\"login\",\"text\":\"this name "
                       "is \\u0022taken\\u0022\"}");
    CHECK_EQ_U64(count(TROUPE_OUTCOME_HANDLED), 1);
    leave(client);
}

/* ---- refusals -------------------------------------------------------------------------------- */

static void what_is_unknown_is_answered(void)
{
    prepare(TROUPE_KEY_NUMBER);
    options.is_big_endian = true;
    begin();
    int client = enter();
    CHECK_TRUE(client_send(client, "\x12\x34whatever", 10));
    check_frame(client, "\x00\x00\x00\x03\x02\x12\x34there is no such message", 7 + 24);
    CHECK_TRUE(client_send(client, "\x00\x0a#", 3));
    check_frame(client, "\x00\x0a#", 3);
    CHECK_EQ_U64(count(TROUPE_OUTCOME_UNKNOWN), 1);
    leave(client);
}

static void an_unknown_name_comes_back_escaped(void)
{
    prepare(TROUPE_KEY_MEMBER);
    begin();
    int client = enter();
    send_text(client, "{\"type\":\"a\\\"\\\\\\n\\u0001\xc3\xa4\"}");
    char body[256] = {0};
    ssize_t size = client_receive(client, body, sizeof(body));
    cJSON *json = cJSON_ParseWithLength(body, size < 0 ? 0 : (size_t)size);
    REQUIRE_NOT_NULL(json);
    CHECK_EQ_STR(cJSON_GetObjectItem(json, "about")->valuestring, "a\"\\\n\x01\xc3\xa4");
    cJSON_Delete(json);
    leave(client);
}

/* A key that is longer than any is not repeated. */
static void an_unknown_name_of_any_length_is_answered(void)
{
    static char frame[20000];
    prepare(TROUPE_KEY_MEMBER);
    begin();
    int client = enter();
    size_t size = (size_t)snprintf(frame, sizeof(frame), "{\"type\":\"%018000d\"}", 0);
    CHECK_TRUE(client_send(client, frame, size));
    check_text(client, "{\"type\":\"error\",\"code\":3,\"text\":\"there is no such message\"}");
    leave(client);
}

static void without_an_error_key_the_unknown_ends_the_session(void)
{
    prepare(TROUPE_KEY_NUMBER);
    options.has_error_key = false;
    begin();
    int client = enter();
    CHECK_TRUE(client_send(client, "\x99\x99", 2));
    CHECK_TRUE(client_is_closed(client));
    CHECK_EVENTUALLY(atomic_load(&last_end) == TROUPE_SESSION_BY_ACTOR, STAGE_PATIENCE_MS);
    leave(client);
}

/* The client is told why, and what was sent before it still comes. */
static void what_is_malformed_ends_the_session(void)
{
    prepare(TROUPE_KEY_NAME);
    begin();
    int client = enter();
    send_text(client, "\x04"
                      "echo#");
    send_text(client, "\x05login{\"name\":7}");
    send_text(client, "\x04"
                      "echo!");
    check_text(client, "\x04"
                       "echo#");
    check_frame(client,
                "\x05"
                "error\x04\x00\x05loginfield name is of another kind",
                9 + 5 + 29);
    CHECK_TRUE(client_is_closed(client));
    CHECK_EQ_U64(count(TROUPE_OUTCOME_MALFORMED), 1);
    CHECK_EQ_U64(count(TROUPE_OUTCOME_HANDLED), 1);
    leave(client);
}

static void every_truncated_frame_has_an_end(void)
{
    static const char frame[] = "\x05login{\"name\":\"ada\"}";
    prepare(TROUPE_KEY_NAME);
    begin();
    for (size_t size = 0; size < sizeof(frame) - 1; size++) {
        char body[256];
        int client = enter();
        CHECK_TRUE(client_send(client, frame, size));
        ssize_t got = client_receive(client, body, sizeof(body));
        CHECK_TRUE(got > 6 && memcmp(body,
                                     "\x05"
                                     "error\x04",
                                     7) == 0);
        CHECK_TRUE(client_is_closed(client));
        (void)close(client);
    }
    CHECK_EQ_U64(count(TROUPE_OUTCOME_MALFORMED), sizeof(frame) - 1);
    finish();
}

static void a_handler_that_fails_ends_its_session(void)
{
    prepare(TROUPE_KEY_MEMBER);
    begin();
    int client = enter();
    int other = enter();
    send_text(client, "{\"type\":\"fail\"}");
    CHECK_TRUE(client_is_closed(client));
    CHECK_EQ_U64(count(TROUPE_OUTCOME_FAILED), 1);
    send_text(other, "{\"type\":\"login\",\"name\":\"ada\"}");
    check_text(other, "{\"type\":\"login\",\"welcome\":\"ada\"}");
    (void)close(client);
    leave(other);
}

static void a_failure_may_be_answered(void)
{
    prepare(TROUPE_KEY_MEMBER);
    options.on_failed = TROUPE_POLICY_ANSWER;
    begin();
    int client = enter();
    send_text(client, "{\"type\":\"fail\"}");
    check_text(client, "{\"type\":\"error\",\"code\":7,\"about\":\"fail\",\"text\":\"the resource "
                       "is in use\"}");
    leave(client);
}

static void a_failure_may_end_the_session_in_order(void)
{
    prepare(TROUPE_KEY_MEMBER);
    options.on_failed = TROUPE_POLICY_CLOSE;
    begin();
    int client = enter();
    send_text(client, "{\"type\":\"fail\"}");
    check_text(client, "{\"type\":\"error\",\"code\":7,\"about\":\"fail\",\"text\":\"the resource "
                       "is in use\"}");
    CHECK_TRUE(client_is_closed(client));
    leave(client);
}

static void a_middleware_may_answer(void)
{
    prepare(TROUPE_KEY_NAME);
    begin();
    int client = enter();
    send_text(client, "\x04"
                      "echo?");
    check_text(client, "\x04"
                       "echo42");
    send_text(client, "\x04"
                      "echo!");
    check_text(client, "\x04"
                       "echo!");
    CHECK_EQ_U64(count(TROUPE_OUTCOME_ANSWERED), 1);
    CHECK_EQ_U64(count(TROUPE_OUTCOME_HANDLED), 1);
    leave(client);
}

static void too_many_messages_are_refused(void)
{
    prepare(TROUPE_KEY_NAME);
    options.on_limited = TROUPE_POLICY_IGNORE;
    begin_limited(1, 3);
    int client = enter();
    for (int i = 0; i < 20; i++) {
        send_text(client, "\x04"
                          "echo");
    }
    CHECK_EVENTUALLY(count(TROUPE_OUTCOME_HANDLED) + count(TROUPE_OUTCOME_LIMITED) == 20,
                     STAGE_PATIENCE_MS);
    CHECK_GE_U64(count(TROUPE_OUTCOME_HANDLED), 3);
    CHECK_GT_U64(count(TROUPE_OUTCOME_LIMITED), 0);
    leave(client);
}

/* It goes on, and what could not be answered is counted. */
static void a_client_that_reads_no_errors_is_not_sent_more_than_it_may(void)
{
    static uint8_t block[60000];
    size_t size = 0;
    prepare(TROUPE_KEY_NUMBER);
    lobby.options.session.send_size_max = 4096;
    begin();
    int client = enter();
    for (; size + 6 <= sizeof(block); size += 6) {
        memcpy(block + size, "\x02\x00\x00\x00\x99\x99", 6);
    }
    troupe_protocol_info_t info = {.size = sizeof(info)};
    uint64_t end = check_now_ms() + 60000 * check_slowness();
    while (info.answers_lost == 0 && check_now_ms() < end) {
        REQUIRE(client_write(client, block, size));
        REQUIRE_OK(troupe_protocol_get(protocol, &info));
    }
    CHECK_GT_U64(info.answers_lost, 0);
    client_reset(client);
    finish();
}

/* ---- bodies ---------------------------------------------------------------------------------- */

static void a_large_body_goes_through(void)
{
    static uint8_t frame[LARGE_SIZE];
    static uint8_t back[LARGE_SIZE];
    prepare(TROUPE_KEY_NUMBER);
    begin();
    int client = enter();
    for (size_t size = 2; size <= LARGE_SIZE; size = size * 3 / 2 + 1) {
        for (size_t i = 0; i < size; i++) {
            frame[i] = (uint8_t)(i * 7 + size);
        }
        memcpy(frame, "\x0a\x00", 2);
        CHECK_TRUE(client_send(client, frame, size));
        CHECK_EQ_I64(client_receive(client, back, sizeof(back)), (ssize_t)size);
        CHECK_EQ_I64(memcmp(frame, back, size), 0);
    }
    leave(client);
}

static void a_large_json_body_goes_through(void)
{
    static char frame[LARGE_SIZE];
    static char back[LARGE_SIZE];
    prepare(TROUPE_KEY_NAME);
    begin();
    int client = enter();
    send_text(client, "\x05login{\"name\":\"ada\"}");
    check_text(client, "\x05login{\"welcome\":\"ada\"}");
    for (int digits = 1; digits < (int)LARGE_SIZE - 100; digits = digits * 2 + 1) {
        size_t size = (size_t)snprintf(frame, sizeof(frame), "\x03say[\"%0*d\"]", digits, 0);
        CHECK_TRUE(client_send(client, frame, size));
        CHECK_EQ_I64(client_receive(client, back, sizeof(back)), (ssize_t)size);
        CHECK_EQ_I64(memcmp(frame, back, size), 0);
    }
    leave(client);
}

static void misuse_of_sending_is_refused(void)
{
    prepare(TROUPE_KEY_NAME);
    begin();
    int client = enter();
    send_text(client, "\x06misuse[]");
    check_text(client, "\x06misuse");
    leave(client);
    prepare(TROUPE_KEY_MEMBER);
    begin();
    client = enter();
    send_text(client, "{\"type\":\"misuse\"}");
    check_text(client, "{\"type\":\"misuse\",\"a\" : 1}");
    leave(client);
}

static void a_member_may_be_a_number(void)
{
    prepare(TROUPE_KEY_MEMBER_NUMBER);
    options.key_member = "op";
    begin();
    int client = enter();
    send_text(client, "{\"op\":1,\"name\":\"ada\"}");
    check_text(client, "{\"op\":1,\"welcome\":\"ada\"}");
    send_text(client, "{\"op\":77}");
    check_text(client, "{\"op\":0,\"code\":3,\"about\":77,\"text\":\"there is no such message\"}");
    leave(client);
}

/* ---- the mailbox ----------------------------------------------------------------------------- */

static void frames_that_waited_in_the_mailbox_are_handled_in_order(void)
{
    prepare(TROUPE_KEY_NAME);
    begin();
    int client = enter();
    send_text(client, "\x04hold");
    for (char c = 'a'; c <= 'z'; c++) {
        char frame[] = {4, 'e', 'c', 'h', 'o', c};
        CHECK_TRUE(client_send(client, frame, sizeof(frame)));
    }
    for (char c = 'a'; c <= 'z'; c++) {
        char frame[] = {4, 'e', 'c', 'h', 'o', c};
        check_frame(client, frame, sizeof(frame));
    }
    leave(client);
}

static void what_actors_tell_is_no_frame(void)
{
    troupe_protocol_info_t info = {.size = sizeof(info)};
    prepare(TROUPE_KEY_NAME);
    begin();
    int client = enter();
    REQUIRE_OK(troupe_port_tell(lobby.stage.port, latest_ref(&who), troupe_ref_none(),
                                TROUPE_TYPE_TEXT, "hello", 5, 0));
    check_text(client, "hello");
    REQUIRE_OK(troupe_port_tell(lobby.stage.port, latest_ref(&who), troupe_ref_none(),
                                TROUPE_TYPE_BYTES,
                                "\x04"
                                "echo?",
                                6, 0));
    check_text(client, "\x04"
                       "echo?");
    CHECK_EQ_U64(atomic_load(&told), 2);
    CHECK_OK(troupe_protocol_get(protocol, &info));
    CHECK_EQ_U64(info.not_frames, 2);
    CHECK_EQ_U64(info.counts[TROUPE_OUTCOME_ANSWERED], 0);
    send_text(client, "\x04"
                      "echo?");
    check_text(client, "\x04"
                       "echo42");
    leave(client);
}

/* ---- one body for all ------------------------------------------------------------------------ */

#define LISTENERS 3

static troupe_ref_t listeners[LISTENERS];

/* Runs in an actor that is no session. */
static troupe_err_t tell_all(troupe_actor_t *self, probe_t *probe, void *argument)
{
    troupe_body_t *body = NULL;
    (void)probe;
    (void)argument;
    CHECK_ERR(troupe_protocol_send(self, protocol, troupe_key_name("say"), "{}", 2), TROUPE_EINVAL);
    CHECK_ERR(troupe_protocol_body(self, protocol, troupe_key_name("say"), "{}", 2, NULL),
              TROUPE_EINVAL);
    CHECK_ERR(troupe_protocol_body(self, protocol, troupe_key_name("say"), "7", 1, &body),
              TROUPE_EINVAL);
    CHECK_NULL(body);
    troupe_err_t err =
        troupe_protocol_body(self, protocol, troupe_key_name("say"), "{\"x\":1}", 7, &body);
    for (int i = 0; i < LISTENERS && err == TROUPE_OK; i++) {
        err = troupe_tell_shared(self, listeners[i], body);
    }
    troupe_body_unref(&body);
    return err;
}

static void a_body_that_was_made_once_goes_to_all(void)
{
    static probe_t probe;
    int clients[LISTENERS];
    prepare(TROUPE_KEY_MEMBER);
    begin();
    for (int i = 0; i < LISTENERS; i++) {
        clients[i] = enter();
        listeners[i] = latest_ref(&who);
    }
    troupe_ref_t puppet = stage_puppet(&lobby.stage, &probe, NULL);
    CHECK_OK(stage_do(&lobby.stage, puppet, tell_all, NULL));
    for (int i = 0; i < LISTENERS; i++) {
        check_text(clients[i], "{\"type\":\"say\",\"x\":1}");
        (void)close(clients[i]);
    }
    CHECK_EQ_U64(atomic_load(&told), LISTENERS);
    finish();
}

/* ---- many ------------------------------------------------------------------------------------ */

#define CLIENTS 8
#define ROUNDS 2000u

/* Each frame in one write: else each would wait for the acknowledgement of its head. */
static void *many_run(void *argument)
{
    uint64_t *wrong = argument;
    int client = client_connect(&lobby);
    for (uint32_t i = 0; i < ROUNDS; i++) {
        uint8_t back[16];
        uint8_t frame[] = {
            7, 0, 0, 0, 11, 0, 0x93, (uint8_t)(i & 0x7f), 1, 0xcc, (uint8_t)(i >> 3)};
        uint64_t sum = (uint64_t)frame[7] + frame[8] + frame[10];
        bool is_right = client_write(client, frame, sizeof(frame)) &&
                        client_receive(client, back, sizeof(back)) == 11 &&
                        trp_load_be64(back + 3) == sum;
        *wrong += is_right ? 0 : 1;
    }
    (void)close(client);
    return NULL;
}

static void many_sessions_share_a_protocol(void)
{
    pthread_t threads[CLIENTS];
    uint64_t wrong[CLIENTS] = {0};
    troupe_handler_info_t info = {.size = sizeof(info)};
    prepare(TROUPE_KEY_NUMBER);
    begin();
    for (int i = 0; i < CLIENTS; i++) {
        REQUIRE(pthread_create(&threads[i], NULL, many_run, &wrong[i]) == 0);
    }
    for (int i = 0; i < CLIENTS; i++) {
        (void)pthread_join(threads[i], NULL);
        CHECK_EQ_U64(wrong[i], 0);
    }
    CHECK_OK(troupe_handler_get(protocol, troupe_key_number(11), &info));
    CHECK_EQ_U64(info.counts[TROUPE_OUTCOME_HANDLED], CLIENTS * ROUNDS);
    CHECK_EQ_U64(info.timed, CLIENTS * ROUNDS);
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_session_logs_in_first),
    CHECK_CASE(two_sessions_log_in_apart),
    CHECK_CASE(a_handler_may_refuse),
    CHECK_CASE(what_is_unknown_is_answered),
    CHECK_CASE(an_unknown_name_comes_back_escaped),
    CHECK_CASE(an_unknown_name_of_any_length_is_answered),
    CHECK_CASE(without_an_error_key_the_unknown_ends_the_session),
    CHECK_CASE(what_is_malformed_ends_the_session),
    CHECK_CASE(every_truncated_frame_has_an_end),
    CHECK_CASE(a_handler_that_fails_ends_its_session),
    CHECK_CASE(a_failure_may_be_answered),
    CHECK_CASE(a_failure_may_end_the_session_in_order),
    CHECK_CASE(a_middleware_may_answer),
    CHECK_CASE(too_many_messages_are_refused),
    CHECK_CASE(a_client_that_reads_no_errors_is_not_sent_more_than_it_may),
    CHECK_CASE(a_large_body_goes_through),
    CHECK_CASE(a_large_json_body_goes_through),
    CHECK_CASE(misuse_of_sending_is_refused),
    CHECK_CASE(a_member_may_be_a_number),
    CHECK_CASE(frames_that_waited_in_the_mailbox_are_handled_in_order),
    CHECK_CASE(what_actors_tell_is_no_frame),
    CHECK_CASE(a_body_that_was_made_once_goes_to_all),
    CHECK_CASE(many_sessions_share_a_protocol),
};

CHECK_MAIN("protocol.session", cases)
