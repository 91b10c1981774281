/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Generated messages as bodies of a protocol: clients send them in JSON and in MessagePack, and handlers get structs. */

#include <string.h>

#include <troupe/contract.h>
#include <troupe/protocol.h>

#include "kinds.troupe.h"
#include "unit/gateway/lobby.h"

#define FRAMES_SIZE_MAX 65536u

static lobby_t lobby;
static troupe_protocol_t *protocol;

/* ---- the session ------------------------------------------------------------------------------- */

static troupe_err_t guest_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    return troupe_protocol_dispatch(protocol, self, state, state, message);
}

static const troupe_behavior_t guest_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "guest",
    .state_size = sizeof(troupe_protocol_session_t),
    .receive = guest_receive,
};

/* ---- handlers ---------------------------------------------------------------------------------- */

/* Answers in the codec of the question. */
static troupe_err_t frames_answer(troupe_incoming_t *in, const troupe_layout_t *layout,
                                  const void *message)
{
    static thread_local char out[FRAMES_SIZE_MAX];
    size_t size = 0;
    bool is_json = in->handler->codec == TROUPE_CODEC_JSON;
    troupe_err_t err = is_json
                           ? troupe_layout_pack_json(layout, message, out, sizeof(out), &size, NULL)
                           : troupe_layout_pack(layout, message, out, sizeof(out), &size, NULL);
    CHECK(size <= sizeof(out));
    return err == TROUPE_OK ? troupe_protocol_send(in->self, in->protocol,
                                                   troupe_key_name(in->handler->name), out, size)
                            : err;
}

static troupe_err_t on_point(troupe_incoming_t *in)
{
    const kinds_point_t *point = in->decoded;
    const kinds_point_t answer = {point->y, point->x};
    CHECK_NULL(in->msgpack);
    return frames_answer(in, &kinds_point_layout, &answer);
}

static troupe_err_t on_tree(troupe_incoming_t *in)
{
    return frames_answer(in, in->handler->layout, in->decoded);
}

/* No shape can say this. */
static bool check_point(const troupe_incoming_t *in)
{
    return ((const kinds_point_t *)in->decoded)->x != 13;
}

static const troupe_handler_t handlers[] = {
    {.size = sizeof(troupe_handler_t),
     .name = "point",
     .codec = TROUPE_CODEC_JSON,
     .check = check_point,
     .handle = on_point,
     .layout = &kinds_point_layout},
    {.size = sizeof(troupe_handler_t),
     .name = "tree",
     .codec = TROUPE_CODEC_JSON,
     .handle = on_tree,
     .layout = &kinds_tree_layout},
    {.size = sizeof(troupe_handler_t),
     .name = "packed_point",
     .codec = TROUPE_CODEC_MSGPACK,
     .check = check_point,
     .handle = on_point,
     .layout = &kinds_point_layout},
    {.size = sizeof(troupe_handler_t),
     .name = "packed_tree",
     .codec = TROUPE_CODEC_MSGPACK,
     .handle = on_tree,
     .layout = &kinds_tree_layout},
};

/* ---- life -------------------------------------------------------------------------------------- */

static int begin(troupe_key_kind_t kind)
{
    troupe_protocol_options_t options = TROUPE_PROTOCOL_OPTIONS_INIT;
    options.key_kind = kind;
    options.has_error_key = true;
    options.error_key = troupe_key_name("error");
    options.on_malformed = TROUPE_POLICY_ANSWER;
    lobby_prepare(&lobby, &guest_behavior);
    lobby_begin(&lobby);
    REQUIRE_OK(troupe_protocol_create(&options, &protocol));
    for (size_t i = 0; i < (kind == TROUPE_KEY_MEMBER ? 2 : TRP_ARRAY_LEN(handlers)); i++) {
        REQUIRE_OK(troupe_protocol_add(protocol, &handlers[i]));
    }
    REQUIRE_OK(troupe_protocol_build(protocol));
    REQUIRE_OK(troupe_node_listen(&lobby.stage.node, &lobby.options, &lobby.listener));
    return client_connect(&lobby);
}

static void end(int client, uint64_t handled, uint64_t malformed)
{
    troupe_protocol_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_protocol_get(protocol, &info));
    CHECK_EQ_U64(info.counts[TROUPE_OUTCOME_HANDLED], handled);
    CHECK_EQ_U64(info.counts[TROUPE_OUTCOME_MALFORMED], malformed);
    (void)close(client);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    troupe_protocol_destroy(&protocol);
    lobby_close(&lobby);
}

/* Sends a frame of that name. */
static void frames_send(int client, const char *name, const void *body, size_t size)
{
    static char frame[FRAMES_SIZE_MAX + 256];
    size_t name_size = strlen(name);
    REQUIRE(size <= FRAMES_SIZE_MAX);
    frame[0] = (char)name_size;
    memcpy(frame + 1, name, name_size);
    memcpy(frame + 1 + name_size, body, size);
    REQUIRE(client_send(client, frame, 1 + name_size + size));
}

/* What comes back, behind its name. */
static troupe_bytes_t frames_receive(int client, const char *name)
{
    static char frame[FRAMES_SIZE_MAX + 256];
    ssize_t size = client_receive(client, frame, sizeof(frame));
    size_t head = 1 + strlen(name);
    REQUIRE(size >= (ssize_t)head);
    CHECK_EQ_BYTES(frame + 1, head - 1, name, head - 1);
    return (troupe_bytes_t){frame + head, (size_t)size - head};
}

static void frames_check(int client, const char *name, const char *body, const char *answer)
{
    frames_send(client, name, body, strlen(body));
    troupe_bytes_t got = frames_receive(client, name);
    CHECK_EQ_BYTES(got.data, got.size, answer, strlen(answer));
}

/* ---- cases ------------------------------------------------------------------------------------- */

static void a_handler_gets_a_message_from_json(void)
{
    int client = begin(TROUPE_KEY_NAME);
    frames_check(client, "point", "{\"x\":3,\"y\":4}", "{\"x\":4,\"y\":3}");
    frames_check(client, "point", " { \"x\" : 3 } ", "{\"x\":-7,\"y\":3}");

    frames_send(client, "point", "{\"x\":3,\"z\":4}", 13);
    const troupe_bytes_t error = frames_receive(client, "error");
    CHECK(memmem(error.data, error.size, "has no \"z\"", 10) != NULL);
    end(client, 2, 1);
}

static void a_handler_gets_a_message_from_messagepack(void)
{
    char packed[64];
    size_t size = 0;
    const kinds_point_t point = {3, 4};
    kinds_point_t answer;
    int client = begin(TROUPE_KEY_NAME);
    REQUIRE_OK(kinds_point_pack(&point, packed, sizeof(packed), &size, NULL));
    frames_send(client, "packed_point", packed, size);
    troupe_bytes_t got = frames_receive(client, "packed_point");
    REQUIRE_OK(kinds_point_unpack(got.data, got.size, NULL, &answer, NULL));
    CHECK(answer.x == 4 && answer.y == 3);
    end(client, 1, 0);
}

static void the_key_may_be_a_member_beside_the_fields(void)
{
    static const char tree[] = "{\"type\":\"tree\",\"name\":\"a\",\"left\":{\"name\":\"b\"}}";
    static const char answer[] = "{\"type\":\"tree\",\"name\":\"a\",\"left\":{\"name\":\"b\"";
    char got[256];
    int client = begin(TROUPE_KEY_MEMBER);
    REQUIRE(client_send(client, tree, strlen(tree)));
    ssize_t size = client_receive(client, got, sizeof(got));
    REQUIRE(size >= (ssize_t)strlen(answer));
    CHECK_EQ_BYTES(got, strlen(answer), answer, strlen(answer));
    end(client, 1, 0);
}

/* A list that needs far more room than is kept for messages; and none of it is left in the end. */
static void a_large_message_comes_whole(void)
{
    static kinds_tree_t leaves[4000];
    static char packed[FRAMES_SIZE_MAX];
    size_t size = 0;
    int client = begin(TROUPE_KEY_NAME);
    for (size_t i = 0; i < TRP_ARRAY_LEN(leaves); i++) {
        leaves[i] = (kinds_tree_t){.name = TROUPE_TEXT("leaf")};
    }
    const kinds_tree_t root = {TROUPE_TEXT("root"), NULL, leaves, TRP_ARRAY_LEN(leaves), NULL, 0};
    REQUIRE_OK(kinds_tree_pack(&root, packed, sizeof(packed), &size, NULL));
    for (int i = 0; i < 3; i++) {
        frames_send(client, "packed_tree", packed, size);
        troupe_bytes_t got = frames_receive(client, "packed_tree");
        CHECK_EQ_BYTES(got.data, got.size, packed, size);
    }
    end(client, 3, 0);
}

static void frames_check_refused(int client, const char *name, const char *body, size_t size,
                                 const char *text)
{
    frames_send(client, name, body, size);
    troupe_bytes_t got = frames_receive(client, "error");
    const char *answer = got.data;
    size_t head = 3 + strlen(name); /* The code, the size of the name, and the name. */
    REQUIRE(got.size > head);
    CHECK(answer[0] == TROUPE_OUTCOME_MALFORMED && answer[1] == 0);
    CHECK_EQ_BYTES(answer + 3, head - 3, name, strlen(name));
    CHECK_EQ_BYTES(answer + head, got.size - head, text, strlen(text));
}

/* The client is told why, and the session goes on as its policy says. */
static void what_the_contract_does_not_allow_is_malformed(void)
{
    int client = begin(TROUPE_KEY_NAME);
    frames_check_refused(client, "point", "{\"y\":4}", 7, "x: missing");
    frames_check_refused(client, "point", "{\"x\":3000000000}", 16, "x: a number beyond i32");
    frames_check_refused(client, "point", "", 0, "no message: ");
    frames_check_refused(client, "point", "{\"x\":13}", 8, "the body was refused");
    frames_check_refused(client, "packed_point", "\x81\x01\xa1x", 4, "x: no i32, but text");
    frames_check_refused(client, "packed_point", "\xc1", 1, "no message, but no value");
    frames_check_refused(client, "packed_point", "\x81\x01\x0d", 3, "the body was refused");
    frames_check(client, "point", "{\"x\":3,\"y\":4}", "{\"x\":4,\"y\":3}");
    end(client, 1, 7);
}

static void a_layout_says_all_of_a_body(void)
{
    static const troupe_field_t fields[] = {{"x", TROUPE_KIND_INTEGER, false, 0}};
    troupe_protocol_options_t options = TROUPE_PROTOCOL_OPTIONS_INIT;
    options.key_kind = TROUPE_KEY_NAME;
    for (int i = 0; i < 3; i++) {
        troupe_handler_t handler = handlers[0];
        handler.codec = i == 0 ? TROUPE_CODEC_RAW : TROUPE_CODEC_JSON;
        handler.kinds = i == 1 ? TROUPE_KIND_MAP : 0;
        handler.fields = i == 2 ? fields : NULL;
        handler.field_len = i == 2 ? 1 : 0;
        REQUIRE_OK(troupe_protocol_create(&options, &protocol));
        CHECK_ERR(troupe_protocol_add(protocol, &handler), TROUPE_EINVAL);
        CHECK_NOT_NULL(strstr(troupe_protocol_problem(protocol), "message of a contract"));
        troupe_protocol_destroy(&protocol);
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(a_handler_gets_a_message_from_json),
    CHECK_CASE(a_handler_gets_a_message_from_messagepack),
    CHECK_CASE(the_key_may_be_a_member_beside_the_fields),
    CHECK_CASE(a_large_message_comes_whole),
    CHECK_CASE(what_the_contract_does_not_allow_is_malformed),
    CHECK_CASE(a_layout_says_all_of_a_body),
};

CHECK_MAIN("contracts.frames", cases)
