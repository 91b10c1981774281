/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A hub exposes a service and topics of another node. */

#include <stdatomic.h>

#include "base/text.h"
#include "nodes.h"
#include "support/check.h"

#define PATIENCE_MS 20000
#define METHODS "add note ping later echo secret"
#define OPTIONS(...) (&(troupe_hub_service_options_t){.size = sizeof(troupe_hub_service_options_t), __VA_ARGS__})
#define EXPOSE(...) troupe_hub_expose_service(scene.hub, &calc_desk_service, OPTIONS(__VA_ARGS__))

static struct scene {
    troupe_node_t *back;
    troupe_node_t *front;
    troupe_hub_t *hub;
    troupe_hub_probe_t *ann;
    troupe_hub_probe_t *guest;
    _Atomic int open_calls;
    _Atomic int notes;
} scene;

static troupe_err_t on_add(troupe_actor_t *self, void *state, troupe_call_t *call, const calc_pair_t *pair)
{
    calc_sum_t *total = state;
    (void)self;
    if (pair->a > 9) {
        return troupe_call_raise(call, &calc_too_large_layout, &(calc_too_large_t){9});
    }
    total->value += pair->a;
    return troupe_call_reply(call, total);
}

static troupe_err_t on_note(troupe_actor_t *self, void *state, troupe_call_t *call, const calc_pair_t *pair)
{
    (void)self, (void)state, (void)call;
    scene.notes += (int)pair->a;
    return TROUPE_OK;
}

static troupe_err_t on_later(troupe_actor_t *self, void *state, troupe_call_t *call, const calc_pair_t *pair)
{
    (void)self, (void)state, (void)pair;
    scene.open_calls++;
    return troupe_call_defer(call, &(troupe_due_t){0});
}

static troupe_err_t on_due(troupe_actor_t *self, void *state, troupe_due_t due, troupe_due_event_t event)
{
    (void)self, (void)state, (void)due, (void)event;
    scene.open_calls--;
    return TROUPE_OK;
}

static troupe_err_t on_echo(troupe_actor_t *self, void *state, troupe_call_t *call, const calc_line_t *line)
{
    const troupe_text_t principal = troupe_call_principal(call);
    const troupe_text_t key = troupe_call_key(call);
    char text[64];
    (void)self, (void)state, (void)line;
    trp_text_format(text, sizeof(text), "%.*s at %.*s", (int)principal.size, principal.data, (int)key.size, key.data);
    return troupe_call_reply(call, &(calc_line_t){troupe_text_from(text)});
}

/* All users share one session id, so that only the user tells them apart. */
static troupe_err_t authenticate(troupe_hub_request_t *request)
{
    return troupe_hub_admit(request, &(troupe_hub_session_t){.id = TROUPE_TEXT("1"), .user = request->data});
}

static void scene_open(troupe_instances_t instances)
{
    static const calc_desk_methods_t methods = {.add = on_add, .note = on_note, .later = on_later, .echo = on_echo};
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .name = "desk", .state_size = sizeof(calc_sum_t)};
    static const troupe_text_t group = TROUPE_TEXT("sums.ann");
    const troupe_hub_session_t ann = {TROUPE_TEXT("1"), TROUPE_TEXT("ann"), &group, 1};
    const troupe_serve_options_t serve = {.size = sizeof(serve), .instances = instances};
    const troupe_hub_options_t options = {.size = sizeof(options), .authenticate = authenticate};
    troupe_servant_t servant = calc_desk_servant(&methods, &behavior);
    servant.on_due = on_due;
    scene = (struct scene){.back = node_up(NULL)};
    scene.front = node_up(scene.back);
    REQUIRE_OK(troupe_serve(scene.back, &servant, &serve, &(troupe_ref_t){0}));
    CHECK_EVENTUALLY(services_count(scene.front) == 1, PATIENCE_MS);
    REQUIRE_OK(troupe_hub_open(scene.front, &options, &scene.hub));
    REQUIRE_OK(troupe_hub_probe_open(scene.hub, &ann, &scene.ann));
    REQUIRE_OK(troupe_hub_probe_open(scene.hub, NULL, &scene.guest));
}

static void scene_close(void)
{
    troupe_hub_probe_close(&scene.ann);
    troupe_hub_probe_close(&scene.guest);
    node_end(&scene.front);
    node_end(&scene.back);
}

static const char *show(const troupe_hub_heard_t *heard)
{
    static char line[128];
    trp_text_format(line, sizeof(line), "%s%s%s", heard->action, heard->error, heard->data);
    return line;
}

static const char *ask(troupe_hub_probe_t *probe, const char *action, const char *data)
{
    troupe_hub_heard_t heard = {"", "", "", ""};
    CHECK_OK(troupe_hub_probe_call(probe, action, data, PATIENCE_MS, &heard));
    return show(&heard);
}

static const char *hear(troupe_hub_probe_t *probe)
{
    troupe_hub_heard_t heard = {"", "", "", ""};
    CHECK_OK(troupe_hub_probe_next(probe, PATIENCE_MS, &heard));
    return show(&heard);
}

static const char one[] = "{\"a\":1,\"b\":0}";

static void a_client_reaches_only_what_is_exposed(void)
{
    scene_open(TROUPE_INSTANCE_SINGLE);
    CHECK_EQ_STR(ask(scene.ann, "calc.desk:add", one), "troupe:error:invalid-action");
    CHECK_ERR(EXPOSE(.methods = NULL), TROUPE_EINVAL); /* It has streams. */
    CHECK_ERR(EXPOSE(.methods = "add ad"), TROUPE_EINVAL);
    CHECK_ERR(EXPOSE(.methods = "add", .name = "@a"), TROUPE_EINVAL);
    CHECK_ERR(EXPOSE(.methods = "add", .user_is_key = true, .is_anonymous = true), TROUPE_EINVAL);
    CHECK_OK(EXPOSE(.methods = "add note ping secret"));
    CHECK_ERR(EXPOSE(.methods = "echo add"), TROUPE_EEXIST);
    CHECK_EQ_STR(ask(scene.ann, "calc.desk:echo", NULL), "troupe:error:invalid-action");
    CHECK_EQ_STR(ask(scene.guest, "calc.desk:add", one), "troupe:error:authorization-required");
    CHECK_EQ_STR(ask(scene.ann, "calc.desk:add", one), "{\"value\":1}");
    CHECK_EQ_STR(ask(scene.ann, "calc.desk:add", "{\"a\":10,\"b\":0}"), "calc.too_large{\"limit\":9}");
    CHECK_EQ_STR(ask(scene.ann, "calc.desk:add", "[]"), "troupe:error:invalid-request");
    CHECK_EQ_STR(ask(scene.ann, "calc.desk:ping", NULL), "troupe:error:request-failed");
    CHECK_EQ_STR(ask(scene.ann, "calc.desk:secret", NULL), "troupe:error:authorization-required");
    CHECK_EQ_STR(ask(scene.ann, "calc.desk:note", one), "");
    CHECK_EVENTUALLY(scene.notes == 1, PATIENCE_MS);
    scene_close();
}

static void the_current_user_is_the_principal(void)
{
    static const char line[] = "{\"text\":\"\",\"desk\":\"d7\"}";
    static const char own[] = "{\"text\":\"\"}";
    scene_open(TROUPE_INSTANCE_KEY);
    CHECK_OK(EXPOSE(.name = "my", .methods = METHODS, .user_is_key = true));
    CHECK_OK(EXPOSE(.name = "any", .methods = METHODS, .key_member = "desk", .is_anonymous = true));
    CHECK_EQ_STR(ask(scene.ann, "my:echo", own), "{\"text\":\"ann at ann\"}");
    CHECK_EQ_STR(ask(scene.ann, "any:echo", line), "{\"text\":\"ann at d7\"}");
    CHECK_EQ_STR(ask(scene.ann, "any:ping", NULL), "troupe:error:invalid-request");
    CHECK_OK(troupe_hub_probe_send(scene.ann, "auth:ben"));
    CHECK_EQ_STR(ask(scene.ann, "my:echo", own), "{\"text\":\"ben at ben\"}");
    CHECK_OK(troupe_hub_probe_send(scene.ann, "logout"));
    CHECK_EQ_STR(ask(scene.ann, "any:echo", line), "{\"text\":\" at d7\"}");
    scene_close();
}

static void a_field_that_the_contract_lacks_is_refused(void)
{
    static const char invalid[] = "troupe:error:invalid-request";
    scene_open(TROUPE_INSTANCE_KEY);
    CHECK_OK(EXPOSE(.name = "my", .methods = METHODS, .user_is_key = true));
    CHECK_OK(EXPOSE(.name = "any", .methods = METHODS, .key_member = "desk"));
    CHECK_EQ_STR(ask(scene.ann, "my:add", "{\"a\":1,\"b\":0,\"dryRun\":true}"), invalid);
    CHECK_EQ_STR(ask(scene.ann, "my:add", "{\"a\":1,\"b\":0,\"desk\":\"d7\"}"), invalid);
    CHECK_EQ_STR(ask(scene.ann, "any:add", "{\"desk\":\"ann\",\"a\":1,\"b\":0,\"c\":0}"), invalid);
    CHECK_EQ_STR(ask(scene.ann, "my:add", one), "{\"value\":1}"); /* None of those has run. */
    /* This method has no request. The servant lacks it, so a call that is let through fails there. */
    CHECK_EQ_STR(ask(scene.ann, "my:ping", "{\"dryRun\":true}"), invalid);
    CHECK_EQ_STR(ask(scene.ann, "any:ping", "{\"desk\":\"d7\"}"), "troupe:error:request-failed");
    scene_close();
}

static void users_never_share_the_one_instance_of_an_unkeyed_service(void)
{
    scene_open(TROUPE_INSTANCE_SINGLE);
    CHECK_OK(EXPOSE(.name = "my", .methods = METHODS, .user_is_key = true));
    CHECK_EQ_STR(ask(scene.ann, "my:echo", "{\"text\":\"\"}"), "troupe:error:request-failed");
    scene_close();
}

static void anonymous_connections_share_no_session(void)
{
    scene_open(TROUPE_INSTANCE_CALLER);
    CHECK_OK(EXPOSE(.name = "desk", .methods = METHODS, .is_anonymous = true));
    CHECK_EQ_STR(ask(scene.guest, "desk:add", one), "{\"value\":1}");
    CHECK_EQ_STR(ask(scene.ann, "desk:add", one), "{\"value\":1}");
    CHECK_OK(troupe_hub_probe_send(scene.ann, "logout"));
    CHECK_EQ_STR(ask(scene.ann, "desk:add", one), "{\"value\":1}");
    CHECK_EQ_STR(ask(scene.guest, "desk:add", one), "{\"value\":2}");
    scene_close();
}

static void a_call_ends_when_its_client_cancels_or_leaves(void)
{
    static const char later[] = "{\"id\":\"x\",\"action\":\"desk:later\",\"data\":{\"a\":1,\"b\":0}}";
    const uint32_t before_deadline_ms = TROUPE_CALL_TIMEOUT_MS - 2000;
    scene_open(TROUPE_INSTANCE_SINGLE);
    CHECK_OK(EXPOSE(.name = "desk", .methods = METHODS, .is_anonymous = true));
    CHECK_OK(troupe_hub_probe_send(scene.ann, later));
    CHECK_OK(troupe_hub_probe_send(scene.guest, later));
    CHECK_EVENTUALLY(scene.open_calls == 2, PATIENCE_MS);
    CHECK_OK(troupe_hub_probe_send(scene.ann, "{\"id\":\"x\",\"action\":\"@cancel\"}"));
    troupe_hub_probe_close(&scene.guest);
    CHECK_EVENTUALLY(scene.open_calls == 0, before_deadline_ms);
    scene_close();
}

static troupe_err_t on_echo_tracestate(troupe_actor_t *self, void *state, troupe_call_t *call, const calc_line_t *line)
{
    (void)self, (void)state, (void)line;
    return troupe_call_reply(call, &(calc_line_t){troupe_call_header(call, "tracestate")});
}

/* Returns the tracestate that the servant has got. `state` is JSON. */
static const char *ask_traced(const char *parent, const char *state)
{
    char request[256];
    trp_text_format(request, sizeof(request),
                    "{\"id\":\"x\",\"action\":\"calc.desk:echo\",\"data\":{\"text\":\"\"},"
                    "\"traceparent\":\"%s\",\"tracestate\":%s}",
                    parent, state);
    CHECK_OK(troupe_hub_probe_send(scene.guest, request));
    return hear(scene.guest);
}

static void a_valid_tracestate_reaches_the_servant(void)
{
    static const char parent[] = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    static const char none[] = "{\"text\":\"\"}";
    static const calc_desk_methods_t methods = {.echo = on_echo_tracestate};
    const troupe_servant_t servant = calc_desk_servant(&methods, NULL);
    const troupe_hub_options_t hub = TROUPE_HUB_OPTIONS_INIT;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.trace_enabled = true;
    scene = (struct scene){0};
    REQUIRE_OK(troupe_node_create(&options, &scene.front));
    REQUIRE_OK(troupe_node_start(scene.front));
    REQUIRE_OK(troupe_serve(scene.front, &servant, NULL, &(troupe_ref_t){0}));
    REQUIRE_OK(troupe_hub_open(scene.front, &hub, &scene.hub));
    CHECK_OK(EXPOSE(.methods = "echo", .is_anonymous = true));
    REQUIRE_OK(troupe_hub_probe_open(scene.hub, NULL, &scene.guest));
    CHECK_EQ_STR(ask_traced(parent, "\"ot=th:8,shop=a\""), "{\"text\":\"ot=th:8,shop=a\"}");
    CHECK_EQ_STR(ask_traced(parent, "\"shop\\u003db\""), "{\"text\":\"shop=b\"}");
    CHECK_EQ_STR(ask(scene.guest, "calc.desk:echo", none), none);
    CHECK_EQ_STR(ask_traced(parent, "\"shop\""), none);
    CHECK_EQ_STR(ask_traced(parent, "7"), none);
    CHECK_EQ_STR(ask_traced("malformed", "\"shop=a\""), none);
    troupe_hub_probe_close(&scene.guest);
    node_end(&scene.front);
}

static void a_topic_reaches_the_group_of_its_name(void)
{
    static const char *const published[][2] = {
        {"other", "0"}, {"sums.ben", "1"}, {"sums.ann", "no JSON"}, {"sums.ann", "2"}};
    const troupe_hub_topic_options_t to_all = {.size = sizeof(to_all), .action = "shop:news", .is_public = true};
    troupe_hub_info_t info = {.size = sizeof(info)};
    troupe_port_t *port = NULL;
    scene_open(TROUPE_INSTANCE_SINGLE);
    CHECK_ERR(troupe_hub_expose_topic(scene.hub, "a.>.b", NULL), TROUPE_EINVAL);
    CHECK_OK(troupe_hub_expose_topic(scene.hub, "sums.>", NULL));
    CHECK_OK(troupe_hub_expose_topic(scene.hub, "news", &to_all));
    REQUIRE_OK(troupe_port_open(scene.back, &port));
    for (size_t i = 0; i < TRP_ARRAY_LEN(published); i++) {
        CHECK_OK(troupe_port_publish(port, published[i][0], TROUPE_TYPE_TEXT, published[i][1], strlen(published[i][1]),
                                     PATIENCE_MS));
    }
    CHECK_EQ_STR(hear(scene.ann), "sums.ann2");
    CHECK_OK(troupe_port_publish(port, "news", TROUPE_TYPE_TEXT, "[3]", 3, PATIENCE_MS));
    CHECK_EQ_STR(hear(scene.ann), "shop:news[3]");
    CHECK_EQ_STR(hear(scene.guest), "shop:news[3]");
    CHECK_OK(troupe_hub_get(scene.hub, &info));
    CHECK_EQ_U64(info.dropped, 1);
    troupe_port_close(&port);
    scene_close();
}

static troupe_err_t on_checked(troupe_actor_t *self, void *state, const troupe_result_t *result, void *context)
{
    (void)self, (void)state, (void)result, (void)context;
    return TROUPE_OK;
}

/* Both ways end with ENOENT. */
static troupe_err_t ask_nobody(troupe_hub_request_t *request)
{
    const troupe_request_t ping = calc_request(request->context, CALC_PING, NULL);
    return troupe_text_equal(request->data, troupe_text_from("unknown"))
               ? TROUPE_ENOENT
               : troupe_proxy_ask(request->self, &ping, on_checked, NULL);
}

static void a_missing_service_rejects_no_login(void)
{
    const troupe_proxy_options_t desk = {.size = sizeof(desk), .service = &calc_desk_service};
    troupe_hub_info_t info = {.size = sizeof(info)};
    troupe_hub_heard_t heard;
    troupe_proxy_t *proxy = NULL;
    scene = (struct scene){.front = node_up(NULL)};
    REQUIRE_OK(troupe_proxy_open(scene.front, &desk, &proxy));
    const troupe_hub_options_t options = {.size = sizeof(options), .authenticate = ask_nobody, .context = proxy};
    REQUIRE_OK(troupe_hub_open(scene.front, &options, &scene.hub));
    REQUIRE_OK(troupe_hub_probe_open(scene.hub, NULL, &scene.guest));
    CHECK_OK(troupe_hub_probe_send(scene.guest, "auth:unknown"));
    CHECK_OK(troupe_hub_probe_next(scene.guest, PATIENCE_MS, &heard));
    CHECK_OK(troupe_hub_probe_send(scene.guest, "auth:ann"));
    CHECK_ERR(troupe_hub_probe_next(scene.guest, PATIENCE_MS, &heard), TROUPE_ESTOPPED);
    CHECK_OK(troupe_hub_get(scene.hub, &info));
    CHECK_EQ_U64(info.refused, 1);
    troupe_hub_probe_close(&scene.guest);
    troupe_proxy_close(&proxy);
    node_end(&scene.front);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_client_reaches_only_what_is_exposed),
    CHECK_CASE(the_current_user_is_the_principal),
    CHECK_CASE(a_field_that_the_contract_lacks_is_refused),
    CHECK_CASE(users_never_share_the_one_instance_of_an_unkeyed_service),
    CHECK_CASE(anonymous_connections_share_no_session),
    CHECK_CASE(a_call_ends_when_its_client_cancels_or_leaves),
    CHECK_CASE(a_missing_service_rejects_no_login),
    CHECK_CASE(a_valid_tracestate_reaches_the_servant),
    CHECK_CASE(a_topic_reaches_the_group_of_its_name),
};
CHECK_MAIN("rpc.exposed", cases)
