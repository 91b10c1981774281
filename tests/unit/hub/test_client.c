/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The hub's client with a real hub, on one node. */

#include <troupe/entity.h>
#include <troupe/hub.h>

#include "hub/client/client_state.h"
#include "unit/gateway/papers.h"
#include "unit/hub/caller.h"

#define THREADS 4u

typedef struct note {
    troupe_text_t text;
} note_t;

static const troupe_layout_field_t note_field = {.name = "text",
                                                 .number = 1,
                                                 .form = TROUPE_FORM_PLAIN,
                                                 .has_default = true,
                                                 .type = {.value = TROUPE_VALUE_TEXT}};
static const note_t note_defaults;
static const troupe_layout_t note_layout = {.name = "test.note",
                                            .fields = &note_field,
                                            .field_len = 1,
                                            .defaults = &note_defaults,
                                            .size = sizeof(note_t)};

/* ---- the hub --------------------------------------------------------------------------------- */

static troupe_hub_t *hub;

static troupe_err_t on_echo(troupe_hub_request_t *request)
{
    return troupe_hub_answer(request, troupe_hub_json(request->data));
}

static troupe_err_t on_who(troupe_hub_request_t *request)
{
    return troupe_hub_answer(request,
                             troupe_hub_message(&note_layout, &(note_t){request->session->user}));
}

static troupe_err_t on_never(troupe_hub_request_t *request)
{
    return troupe_hub_defer(request, &(troupe_hub_ticket_t){0});
}

static troupe_err_t on_kick(troupe_hub_request_t *request)
{
    troupe_err_t err = on_never(request);
    return err == TROUPE_OK ? troupe_websocket_close(request->self, 4000, NULL) : err;
}

static troupe_err_t authenticate(troupe_hub_request_t *request)
{
    troupe_text_t user =
        request->data.size > 0 ? request->data : troupe_http_cookie(request->http, "user");
    if (troupe_text_equal(user, troupe_text_from("bad"))) {
        return troupe_hub_reject(request, "bad", troupe_hub_no_data());
    }
    return user.size > 0
               ? troupe_hub_admit(request, &(troupe_hub_session_t){.id = user, .user = user})
               : TROUPE_OK;
}

static bool may_join(troupe_actor_t *self, troupe_text_t group, void *context)
{
    (void)context;
    return group.data[0] != '!' || troupe_hub_session(self) != NULL;
}

static void listen_with(const troupe_tls_options_t *tls)
{
    static const troupe_websocket_options_t websocket = {.size = sizeof(websocket),
                                                         .deflate = {.is_on = true}};
    troupe_listener_options_t listener = TROUPE_LISTENER_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_ref_t ref;
    listener.address = "127.0.0.1:0";
    listener.tls = tls;
    listener.session.websocket = &websocket;
    REQUIRE_OK(troupe_hub_listen(hub, &listener, &ref));
    REQUIRE_OK(troupe_listener_get(node, ref, &info));
    trp_text_format(url, sizeof(url), "%s%s", tls != NULL ? "wss://localhost" : "ws://127.0.0.1",
                    strchr(info.address, ':'));
}

static void prepare(void)
{
    static const troupe_hub_action_t actions[] = {
        {"echo", on_echo, NULL, true},
        {"who", on_who, NULL, false},
        {"never", on_never, NULL, true},
        {"kick", on_kick, NULL, true},
    };
    static const troupe_hub_handler_t handler = {
        .name = "t", .actions = actions, .action_len = TRP_ARRAY_LEN(actions)};
    static const troupe_hub_group_rule_t rules[] = {
        {.prefix = "short", .history_len = 2},
        {.prefix = "long", .history_len = 1000},
        {.prefix = "room", .has_presence = true},
    };
    const troupe_hub_options_t hub_options = {
        .size = sizeof(hub_options),
        .handlers = &handler,
        .handler_len = 1,
        .authenticate = authenticate,
        .hooks = {.may_join = may_join},
        .group_rules = rules,
        .group_rule_len = TRP_ARRAY_LEN(rules),
    };
    caller_prepare();
    REQUIRE_OK(troupe_hub_open(node, &hub_options, &hub));
    listen_with(NULL);
}

static void post(const char *group, unsigned number)
{
    char data[16];
    trp_text_format(data, sizeof(data), "%u", number);
    const troupe_hub_broadcast_t broadcast = {
        {.kind = TROUPE_HUB_GROUP, .id = troupe_text_from(group)}, "n", JSON(data)};
    CHECK_OK(troupe_hub_post(hub, &broadcast, STAGE_PATIENCE_MS));
}

static void kick(void)
{
    CHECK_STR(CALL(.action = "t:kick"), "EUNREACHABLE sent");
}

/* ---- requests -------------------------------------------------------------------------------- */

static void echo_note(size_t size)
{
    static char text[100000];
    for (size_t i = 0; i < size; i++) {
        text[i] = (char)(1 + i * i / 7 % 127);
    }
    const note_t note = {{text, size}};
    const troupe_hub_call_t call = {.action = "t:echo",
                                    .data = troupe_hub_message(&note_layout, &note),
                                    .reply_layout = &note_layout};
    troupe_hub_reply_t reply;
    if (CHECK_OK(troupe_hub_client_call(client, &call, &reply))) {
        CHECK(troupe_text_equal(((const note_t *)reply.message)->text, note.text));
    }
    troupe_hub_reply_fini(&reply);
    troupe_hub_reply_fini(&reply);
}

static void requests_are_answered_in_json_and_msgpack_deflated_or_not(void)
{
    prepare();
    for (unsigned i = 0; i < 4; i++) {
        options.prefers_msgpack = (i & 1) != 0;
        options.deflate.is_on = (i & 2) != 0;
        caller_open();
        CHECK_STR(CALL(.action = "t:echo", .data = JSON("[1,{\"a\":null}]")), "[1,{'a':null}]");
        CHECK_EQ_U64(client->socket.is_msgpack, options.prefers_msgpack);
        CHECK_STR(CALL(.action = "t:echo", .reply_layout = &note_layout), "");
        CHECK_STR(CALL(.action = "t:echo", .data = JSON("7"), .reply_layout = &note_layout),
                  "EBODY sent");
        CHECK_STR(CALL(.action = "t:\"none\""), "troupe:error:invalid-action");
        echo_note(5);
        echo_note(100000);
    }
    caller_finish();
}

static void wss_is_spoken_with_whom_an_authority_knows(void)
{
    paper_t authority, paper;
    papers_open();
    paper_make(&authority, "authority", "Test Authority", NULL);
    paper_make(&paper, "server", "localhost", &authority);
    const troupe_tls_identity_t identity = {NULL, paper.certificate_file, paper.key_file};
    troupe_tls_client_options_t tls = {.size = sizeof(tls), .ca_file = authority.certificate_file};
    prepare();
    listen_with(&(troupe_tls_options_t){
        .size = sizeof(troupe_tls_options_t), .identities = &identity, .identities_len = 1});
    options.tls = &tls;
    caller_open();
    kick();
    echo_note(100000);
    tls.ca_file = "/no/such/file";
    caller_open();
    CHECK_STR(CALL(OF(CONNECT)), "ENOENT waiting unsent");
    options.tls = NULL;
    options.attempts_max = 1;
    caller_open();
    CHECK_STR(CALL(OF(CONNECT)), "EUNREACHABLE waiting unsent");
    caller_finish();
    paper_free(&authority);
    paper_free(&paper);
    papers_close();
}

static void who_it_is_outlasts_the_socket(void)
{
    prepare();
    options.headers = "Cookie: user=bad\r\n";
    caller_open();
    CHECK_STR(CALL(.action = "t:who"), "EAUTH waiting unsent");
    CHECK_STR(CALL(OF(CONNECT), .query = "token=ann"), "");
    CHECK_STR(CALL(.action = "t:who"), "{'text':'ann'}");
    CHECK_STR(CALL(OF(JOIN), .group = "!members"), "");
    CHECK_STR(CALL(OF(AUTHENTICATE), .token = "bob"), "");
    kick();
    CHECK_STR(CALL(.action = "t:who"), "{'text':'bob'}");
    post("!members", 1);
    CHECK_STR(caller_news(), "n 1");
    CHECK_STR(CALL(OF(LOGOUT)), "");
    CHECK_STR(caller_news(), "left !members troupe:error:authorization-required");
    kick();
    CHECK_STR(CALL(.action = "t:who"), "troupe:error:authorization-required");
    CHECK_STR(CALL(OF(JOIN), .group = "!members"), "troupe:error:authorization-required");
    caller_finish();
}

/* ---- groups ---------------------------------------------------------------------------------- */

static _Atomic uint64_t counted;

static void count_event(void *context, const troupe_hub_event_t *event)
{
    (void)context;
    if (event->kind != TROUPE_HUB_EVENT_STATE) {
        CHECK_EQ_U64(event->kind, TROUPE_HUB_EVENT_BROADCAST);
        CHECK_EQ_U64(event->position.seq, atomic_fetch_add(&counted, 1) + 1);
    }
}

static void no_broadcast_is_missed_while_sockets_come_and_go(void)
{
    const unsigned rounds = (unsigned)check_count(20, 1000);
    prepare();
    options.on_event = count_event;
    options.prefers_msgpack = true;
    caller_open();
    CHECK_STR(caller_event(), "EINVAL");
    CHECK_NOT_NULL(strstr(CALL(OF(JOIN), .group = "long"), "'seq':0"));
    for (unsigned round = 1; round <= rounds; round++) {
        promise_t *kicked = BEGIN(.action = "t:kick");
        for (unsigned i = 0; i < 30; i++) {
            post("long", i);
            check_rest();
        }
        CHECK_STR(caller_await(kicked), "EUNREACHABLE sent");
        REQUIRE(CHECK_WAIT(atomic_load(&counted) == round * 30, STAGE_PATIENCE_MS));
    }
    caller_finish();
}

static void what_the_history_has_lost_is_a_gap(void)
{
    troupe_hub_call_t join = {OF(JOIN), .group = "short"};
    troupe_hub_event_t *event = NULL;
    prepare();
    caller_open();
    CHECK_OK(troupe_hub_client_call(client, &join, NULL));
    for (unsigned i = 1; i <= 6; i++) {
        post("short", i);
    }
    while (join.after.seq < 6) {
        REQUIRE_OK(troupe_hub_client_next(client, STAGE_PATIENCE_MS, &event));
        join.after = event->position;
        troupe_hub_event_free(&event);
    }
    join.after.seq = 1;
    caller_open();
    CHECK_OK(troupe_hub_client_call(client, &join, NULL));
    CHECK_STR(caller_news(), "gap(short) 3");
    CHECK_STR(caller_news(), "n 5 again");
    CHECK_STR(caller_news(), "n 6 again");
    caller_finish();
}

static void presence_tells_who_is_there(void)
{
    prepare();
    options.token = "ann";
    caller_open();
    CHECK_STR(CALL(OF(JOIN), .group = "room"), "");
    CHECK_NOT_NULL(strstr(caller_news(), "'event':'join'"));
    CHECK_NOT_NULL(strstr(CALL(OF(PRESENCE), .group = "room"), "'user':'ann'"));
    CHECK_STR(CALL(OF(LEAVE), .group = "room"), "");
    CHECK_STR(CALL(OF(PRESENCE), .group = "room"), "troupe:error:authorization-required");
    caller_finish();
}

/* ---- threads and actors ---------------------------------------------------------------------- */

static void *call_until_disposed(void *unused)
{
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK) {
        char data[24];
        troupe_hub_reply_t reply;
        trp_text_format(data, sizeof(data), "%" PRIu64, atomic_fetch_add(&counted, 1));
        err = troupe_hub_client_call(
            client, &(troupe_hub_call_t){.action = "t:echo", .data = JSON(data)}, &reply);
        CHECK_STR(reply.data.data, err == TROUPE_OK ? data : "");
        troupe_hub_reply_fini(&reply);
    }
    CHECK_ERR(err, TROUPE_ESTOPPED);
    return unused;
}

static void threads_share_one_connection(void)
{
    pthread_t threads[THREADS];
    prepare();
    options.pending_max = THREADS;
    caller_open();
    atomic_store(&counted, 0);
    for (size_t i = 0; i < THREADS; i++) {
        REQUIRE(pthread_create(&threads[i], NULL, call_until_disposed, NULL) == 0);
    }
    CHECK_EVENTUALLY(atomic_load(&counted) > check_count(500, 20000), STAGE_PATIENCE_MS);
    troupe_hub_client_dispose(client);
    for (size_t i = 0; i < THREADS; i++) {
        (void)pthread_join(threads[i], NULL);
    }
    CHECK_EQ_U64(caller_info().connections, 1);
    caller_finish();
}

static troupe_err_t asker_on_reply(troupe_actor_t *self, void *state,
                                   const troupe_hub_reply_t *reply, void *context)
{
    (void)state;
    CHECK(troupe_is_inside(self));
    CHECK_STR(reply->data.data, "7");
    atomic_fetch_add((_Atomic uint64_t *)context, 1);
    troupe_stop(self);
    return TROUPE_OK;
}

static troupe_err_t asker_ask(troupe_actor_t *self, const char *action)
{
    return troupe_hub_client_ask(self, client,
                                 &(troupe_hub_call_t){.action = action, .data = JSON("7")},
                                 asker_on_reply, &counted);
}

static troupe_err_t asker_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    CHECK_ERR(troupe_hub_client_call(client, &(troupe_hub_call_t){OF(CONNECT)}, NULL),
              TROUPE_ETHREAD);
    CHECK_STR(caller_event(), "ETHREAD");
    CHECK_ERR(troupe_hub_client_open(node, &options, &client), TROUPE_ETHREAD);
    CHECK_ERR(troupe_hub_client_ask(self, NULL, NULL, NULL, NULL), TROUPE_EINVAL);
    CHECK_ERR(asker_ask(self, ""), TROUPE_EINVAL);
    trp_memory_fail_once(0);
    CHECK_ERR(asker_ask(self, "t:echo"), TROUPE_ENOMEM);
    (void)trp_memory_fail_off();
    CHECK_OK(asker_ask(self, "t:never"));
    return asker_ask(self, "t:echo");
}

static troupe_err_t closer_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    (void)state;
    (void)args;
    troupe_hub_client_close(&client);
    return TROUPE_OK;
}

static troupe_err_t refuse_mail(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_ETYPE;
}

static void actors_get_replies_in_their_own_callbacks_while_they_live(void)
{
    static const troupe_behavior_t asker = {
        .size = sizeof(asker), .name = "asker", .init = asker_init, .receive = refuse_mail};
    static const troupe_behavior_t closer = {
        .size = sizeof(closer), .name = "closer", .init = closer_init, .receive = refuse_mail};
    troupe_spawn_options_t spawn = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t ref;
    prepare();
    caller_open();
    atomic_store(&counted, 0);
    for (uint32_t i = 0; i < 2; i++) {
        spawn.place = TROUPE_PLACE(i);
        CHECK_OK(troupe_node_spawn(node, &asker, &spawn, &ref));
    }
    CHECK_EVENTUALLY(atomic_load(&counted) == 2, STAGE_PATIENCE_MS);
    CHECK_OK(troupe_node_spawn(node, &closer, NULL, &ref));
    caller_finish();
    CHECK_EQ_U64(atomic_load(&counted), 2);
}

static troupe_err_t entity_start(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED)
{
    return TROUPE_OK;
}

/* An empty message makes it fail. If that call left, it would stay pending. */
static troupe_err_t entity_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                   const troupe_message_t *message)
{
    CHECK_OK(asker_ask(self, message->size > 0 ? "t:echo" : "t:never"));
    return message->size > 0 ? TROUPE_OK : TROUPE_EFAILED;
}

static void a_failed_callback_of_an_entity_makes_no_call(void)
{
    static const troupe_behavior_t entity = {.size = sizeof(entity), .receive = entity_receive};
    troupe_kind_t *kind = NULL;
    troupe_inbox_t *inbox = NULL;
    prepare();
    caller_open();
    atomic_store(&counted, 0);
    REQUIRE_OK(troupe_kind_offer(
        node, TROUPE_WITH(kind, .name = "caller", .behavior = &entity, .start = entity_start),
        &kind));
    REQUIRE_OK(troupe_inbox_open(node, NULL, &inbox));
    for (size_t size = 0; size < 2; size++) {
        CHECK_OK(troupe_inbox_entity_tell(inbox, troupe_entity(kind, "a"), TROUPE_TYPE_TEXT, "x",
                                          size, STAGE_PATIENCE_MS));
    }
    CHECK_EVENTUALLY(atomic_load(&counted) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(caller_info().pending, 0);
    troupe_inbox_close(&inbox);
    caller_finish();
}

/* ---- misuse, and no memory ------------------------------------------------------------------- */

static void wrong_options_and_calls_are_refused(void)
{
    const troupe_tls_client_options_t tls = TROUPE_TLS_CLIENT_OPTIONS_INIT;
    const troupe_hub_client_options_t wrong[] = {
        {.size = 1, .url = url},
        {.size = sizeof(options)},
        {.size = sizeof(options), .url = "http://a"},
        {.size = sizeof(options), .url = "ws://a:port"},
        {.size = sizeof(options), .url = url, .tls = &tls},
        {.size = sizeof(options), .url = url, .token = "\xff"},
        {.size = sizeof(options), .url = url, .headers = "A: b"},
    };
    const troupe_hub_call_t calls[] = {
        {OF(REQUEST)},
        {.action = "@join"},
        {.action = "\xff"},
        {OF(JOIN)},
        {OF(JOIN), .group = "g", .after = {"\xff", 1}},
        {OF(AUTHENTICATE)},
        {OF(AUTHENTICATE), .token = ""},
        {.kind = (troupe_hub_call_kind_t)99},
    };
    prepare();
    for (size_t i = 0; i < TRP_ARRAY_LEN(wrong); i++) {
        CHECK_ERR(troupe_hub_client_open(node, &wrong[i], &client), TROUPE_EINVAL);
    }
    CHECK_ERR(troupe_hub_client_open(node, NULL, &client), TROUPE_EINVAL);
    CHECK_ERR(troupe_hub_client_call(NULL, calls, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_hub_client_get(NULL, NULL), TROUPE_EINVAL);
    CHECK_ERR(asker_ask(NULL, "t:echo"), TROUPE_EINVAL);
    CHECK_STR(CALL(OF(CONNECT)), "EINVAL");
    troupe_hub_client_dispose(NULL);
    troupe_hub_client_close(NULL);
    troupe_hub_reply_fini(NULL);
    troupe_hub_event_free(NULL);
    options.message_size_max = 40;
    caller_open();
    for (size_t i = 0; i < TRP_ARRAY_LEN(calls); i++) {
        CHECK_ERR(troupe_hub_client_call(client, &calls[i], NULL), TROUPE_EINVAL);
    }
    CHECK_STR(CALL(.action = "t:echo", .data = JSON("1,\"id\":2")), "EBODY");
    CHECK_STATE(IDLE);
    CHECK_STR(CALL(.action = "t:echo", .data = JSON("[1,2,3,4,5,6]")), "ETOOBIG waiting unsent");
    CHECK_STR(CALL(.action = "t:echo", .data = JSON("1")), "1");
    caller_finish();
}

static void fail_allocation(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    uint64_t len = 0;
    memcpy(&len, payload, size);
    trp_memory_fail_once(len);
}

/* On the caller's thread and on the client's, which the hub may share: whatever becomes of the
 * calls, each ends, and nothing is left behind. */
static void each_call_ends_whichever_allocation_fails(void)
{
    const troupe_hub_call_t calls[] = {
        {OF(JOIN), .group = "g"},
        {OF(LOGOUT)},
        {.action = "t:echo", .data = JSON("{}"), .reply_layout = &note_layout},
    };
    prepare();
    options.token = "ann";
    options.prefers_msgpack = true;
    options.wait_ms = options.answer_ms = 500;
    for (uint64_t len = 0; len < 80; len++) {
        trp_memory_fail_once(len);
        if (troupe_hub_client_open(node, &options, &client) == TROUPE_OK) {
            (void)!trp_runtime_post(client->runtime, trp_id_dispatcher(client->ref.id),
                                    fail_allocation, &len, sizeof(len));
        }
        for (size_t i = 0; i < TRP_ARRAY_LEN(calls); i++) {
            (void)!troupe_hub_client_call(client, &calls[i], NULL);
        }
        (void)trp_memory_fail_off();
        troupe_hub_client_close(&client);
    }
    caller_finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(requests_are_answered_in_json_and_msgpack_deflated_or_not),
    CHECK_CASE(wss_is_spoken_with_whom_an_authority_knows),
    CHECK_CASE(who_it_is_outlasts_the_socket),
    CHECK_CASE(no_broadcast_is_missed_while_sockets_come_and_go),
    CHECK_CASE(what_the_history_has_lost_is_a_gap),
    CHECK_CASE(presence_tells_who_is_there),
    CHECK_CASE(threads_share_one_connection),
    CHECK_CASE(actors_get_replies_in_their_own_callbacks_while_they_live),
    CHECK_CASE(a_failed_callback_of_an_entity_makes_no_call),
    CHECK_CASE(wrong_options_and_calls_are_refused),
    CHECK_CASE(each_call_ends_whichever_allocation_fails),
};

CHECK_MAIN("hub.client", cases)
