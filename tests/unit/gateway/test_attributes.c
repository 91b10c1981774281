/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What parts that don't know the actor's state keep for each session. */

#include <troupe/gateway.h>
#include <troupe/protocol.h>

#include "lobby.h"

static lobby_t lobby;
static _Atomic uint64_t values_ended;
static _Atomic uint64_t values_sum;

typedef struct tally {
    uint64_t frames;
    char rest[1000];
} tally_t;

static void tally_end(void *value)
{
    const tally_t *tally = value;
    atomic_fetch_add(&values_sum, tally->frames);
    atomic_fetch_add(&values_ended, 1);
}

static const troupe_attribute_t tally_attribute = {"tally", sizeof(tally_t), tally_end};
static const troupe_attribute_t other_attribute = {"tally", 1,
                                                   NULL}; /* Another, of the same name. */

/* ---- middleware ------------------------------------------------------------------------------ */

typedef struct guest {
    troupe_protocol_session_t session;
} guest_t;

static troupe_protocol_t *protocol;

static troupe_verdict_t tally_begin(troupe_incoming_t *in, void *context, uint64_t *memo)
{
    tally_t *tally = troupe_session_attribute(in->self, &tally_attribute, NULL);
    (void)context;
    (void)memo;
    REQUIRE_NOT_NULL(tally);
    CHECK_EQ_U64((uintptr_t)tally % 16, 0);
    CHECK_EQ_U64((unsigned char)tally->rest[sizeof(tally->rest) - 1], 0);
    tally->frames++;
    return TROUPE_VERDICT_PASS;
}

static troupe_err_t answer_tally(troupe_incoming_t *in)
{
    const tally_t *tally = troupe_session_attribute(in->self, &tally_attribute, NULL);
    uint8_t *other = troupe_session_attribute(in->self, &other_attribute, NULL);
    REQUIRE_NOT_NULL(tally);
    REQUIRE_NOT_NULL(other);
    *other = (uint8_t)(*other + 2);
    const uint8_t answer[] = {(uint8_t)tally->frames, *other};
    return troupe_protocol_send(in->self, in->protocol, troupe_key_number(1), answer,
                                sizeof(answer));
}

static troupe_err_t guest_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    guest_t *guest = state;
    return troupe_protocol_dispatch(protocol, self, &guest->session, state, message);
}

/* Values are still there. */
static void guest_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    tally_t *tally = troupe_session_attribute(self, &tally_attribute, NULL);
    (void)state;
    (void)reason;
    REQUIRE_NOT_NULL(tally);
    tally->frames += 100;
}

static const troupe_behavior_t guest_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "guest",
    .state_size = sizeof(guest_t),
    .receive = guest_receive,
    .stop = guest_stop,
};

static void protocol_open(void)
{
    troupe_protocol_options_t options = TROUPE_PROTOCOL_OPTIONS_INIT;
    troupe_middleware_t middleware = TROUPE_MIDDLEWARE_INIT;
    troupe_handler_t handler = TROUPE_HANDLER_INIT;
    middleware.begin = tally_begin;
    handler.number = 1;
    handler.handle = answer_tally;
    REQUIRE_OK(troupe_protocol_create(&options, &protocol));
    REQUIRE_OK(troupe_protocol_use(protocol, &middleware));
    REQUIRE_OK(troupe_protocol_add(protocol, &handler));
    REQUIRE_OK(troupe_protocol_build(protocol));
}

static void check_frame(int client, uint8_t frames)
{
    const uint8_t question[] = {1, 0};
    uint8_t answer[8] = {0};
    CHECK_TRUE(client_send(client, question, sizeof(question)));
    CHECK_EQ_I64(client_receive(client, answer, sizeof(answer)), 4);
    CHECK_EQ_U64(answer[2], frames);
    CHECK_EQ_U64(answer[3], 2 * frames);
}

static void middleware_has_its_own_value_of_each_session(void)
{
    atomic_store(&values_ended, 0);
    atomic_store(&values_sum, 0);
    protocol_open();
    lobby_open(&lobby, &guest_behavior);
    int first = client_connect(&lobby);
    int second = client_connect(&lobby);
    for (uint8_t i = 1; i <= 5; i++) {
        check_frame(first, i);
    }
    check_frame(second, 1);
    CHECK_EQ_U64(atomic_load(&values_ended), 0);
    (void)close(first);
    (void)close(second);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&values_ended), 2);
    CHECK_EQ_U64(atomic_load(&values_sum), 206);
    lobby_close(&lobby);
    troupe_protocol_destroy(&protocol);
}

/* ---- datagrams, bounds, misuse --------------------------------------------------------------- */

static troupe_attribute_t many[TROUPE_ATTRIBUTES_MAX];

static void many_prepare(void)
{
    for (size_t i = 0; i < TROUPE_ATTRIBUTES_MAX; i++) {
        many[i] = (troupe_attribute_t){"many", 8, NULL};
    }
}

static void check_refused(troupe_actor_t *self, const troupe_attribute_t *attribute,
                          troupe_err_t expected)
{
    troupe_err_t err = TROUPE_OK;
    CHECK_EQ_PTR(troupe_session_attribute(self, attribute, &err), NULL);
    CHECK_ERR(err, expected);
    CHECK_EQ_PTR(troupe_session_attribute(self, attribute, NULL), NULL);
}

static troupe_err_t greedy_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    static const troupe_attribute_t none = {"none", 0, NULL};
    static const troupe_attribute_t large = {"large", TROUPE_ATTRIBUTE_SIZE_MAX + 1, NULL};
    troupe_err_t err = TROUPE_EINVAL;
    (void)state;
    check_refused(self, &none, TROUPE_EINVAL);
    check_refused(self, &large, TROUPE_EINVAL);
    check_refused(self, NULL, TROUPE_EINVAL);
    const void *value = troupe_session_attribute(self, &tally_attribute, &err);
    CHECK_OK(err);
    CHECK_NOT_NULL(value);
    for (size_t i = 1; i < TROUPE_ATTRIBUTES_MAX; i++) {
        const void *other = troupe_session_attribute(self, &many[i], NULL);
        CHECK_TRUE(other != NULL && other != value);
    }
    check_refused(self, &many[0], TROUPE_EFULL);
    CHECK_EQ_PTR(troupe_session_attribute(self, &tally_attribute, NULL), value);
    return troupe_session_send(self, message->body, message->size);
}

static const troupe_behavior_t greedy_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "greedy",
    .receive = greedy_receive,
};

static void sessions_have_so_many_and_no_more(void)
{
    char body[8];
    many_prepare();
    atomic_store(&values_ended, 0);
    lobby_open(&lobby, &greedy_behavior);
    int client = client_connect(&lobby);
    for (int i = 0; i < 2; i++) {
        CHECK_TRUE(client_send(client, "hello", 5));
        CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 5);
    }
    (void)close(client);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&values_ended), 1);
    lobby_close(&lobby);
}

/* The listener, and with it the session, ends while the client is there. */
static void sessions_of_datagrams_have_them_too(void)
{
    char body[8];
    many_prepare();
    atomic_store(&values_ended, 0);
    lobby_prepare(&lobby, &greedy_behavior);
    lobby.options.session.transport = TROUPE_TRANSPORT_DATAGRAM;
    lobby.options.session.framing = (troupe_framing_t)TROUPE_FRAMING_INIT;
    lobby_start(&lobby);
    trp_sockaddr_t place;
    REQUIRE_OK(trp_sockaddr_parse(lobby_info(&lobby).address, &place));
    int client = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    struct timeval patience = {LOBBY_PATIENCE_S, 0};
    (void)setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    REQUIRE(connect(client, (const struct sockaddr *)&place.address, place.size) == 0);
    CHECK_EQ_I64(send(client, "hello", 5, 0), 5);
    CHECK_EQ_I64(recv(client, body, sizeof(body), 0), 5);
    lobby_close(&lobby);
    CHECK_EQ_U64(atomic_load(&values_ended), 1);
    (void)close(client);
}

static troupe_err_t call_without_session(troupe_actor_t *self, probe_t *unused, void *argument)
{
    (void)unused;
    (void)argument;
    check_refused(self, &tally_attribute, TROUPE_EINVAL);
    return TROUPE_OK;
}

static void who_is_no_session_has_none(void)
{
    static probe_t probe;
    lobby_open(&lobby, &greedy_behavior);
    troupe_ref_t who = stage_puppet(&lobby.stage, &probe, NULL);
    CHECK_OK(stage_do(&lobby.stage, who, call_without_session, NULL));
    check_refused((troupe_actor_t *)&lobby, &tally_attribute, TROUPE_ETHREAD);
    lobby_close(&lobby);
}

static const check_case_t cases[] = {
    CHECK_CASE(middleware_has_its_own_value_of_each_session),
    CHECK_CASE(sessions_have_so_many_and_no_more),
    CHECK_CASE(sessions_of_datagrams_have_them_too),
    CHECK_CASE(who_is_no_session_has_none),
};

CHECK_MAIN("gateway.attributes", cases)
