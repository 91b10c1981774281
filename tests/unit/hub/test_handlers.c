/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Handlers, filters, hooks, sessions and broadcasts, as a program meets them: by the public API and the kit. */

#include <stdatomic.h>
#include <stdio.h>

#include <troupe/troupe.h>

#include "actor/api/mailbox.h"
#include "base/memory.h"
#include "hub/state.h"
#include "support/check.h"

#define T troupe_text_from
#define JSON(string) troupe_hub_json(T(string))
#define PATIENCE_MS 30000u

/* What the program's functions have done, a letter each. Read once their answer has come. */
static char trace[256];
static atomic_size_t trace_len;
static char logged[1024];

typedef struct visitor {
    troupe_hub_ticket_t tickets[64];
    size_t deferred;
    size_t answered;
} visitor_t;

static void note(char letter)
{
    const size_t at = atomic_fetch_add(&trace_len, 1);
    if (at < sizeof(trace)) {
        trace[at] = letter;
    }
}

#define CHECK_TRACE(letters)                                                                       \
    CHECK_EQ_BYTES(trace, atomic_exchange(&trace_len, 0), letters, strlen(letters))

static bool data_is(const troupe_hub_request_t *request, const char *json)
{
    return troupe_text_equal(request->data, T(json));
}

/* ---- the program ----------------------------------------------------------------------------- */

typedef struct point {
    int32_t x;
} point_t;

static const point_t point_defaults;
static const troupe_layout_field_t point_fields[] = {
    {.name = "x", .type = {.value = TROUPE_VALUE_I32}, .number = 1, .form = TROUPE_FORM_PLAIN}};
static const troupe_layout_t point_layout = {.name = "test.point",
                                             .fields = point_fields,
                                             .field_len = 1,
                                             .defaults = &point_defaults,
                                             .size = sizeof(point_t)};

static troupe_err_t on_double(troupe_hub_request_t *request)
{
    const point_t point = {2 * ((const point_t *)request->message)->x};
    return troupe_hub_answer(request, troupe_hub_message(&point_layout, &point));
}

static troupe_err_t on_who(troupe_hub_request_t *request)
{
    const troupe_text_t user = request->session != NULL ? request->session->user : T("nobody");
    char json[64];
    (void)snprintf(json, sizeof(json), "\"%.*s\"", (int)user.size, user.data);
    return troupe_hub_answer(request, JSON(json));
}

/* Until the connection is told anything. */
static troupe_err_t on_later(troupe_hub_request_t *request)
{
    visitor_t *visitor = troupe_hub_state(request->self);
    return troupe_hub_defer(request, &visitor->tickets[visitor->deferred++]);
}

/* What a case wants done in a connection's callback. */
static _Atomic(troupe_hub_action_fn) deed;

static troupe_err_t on_do(troupe_hub_request_t *request)
{
    note('!');
    return atomic_load(&deed)(request);
}

static troupe_err_t authenticate(troupe_hub_request_t *request)
{
    const troupe_hub_session_t session = {request->data, request->data, &request->data, 1};
    if (data_is(request, "slow") && ((visitor_t *)troupe_hub_state(request->self))->deferred == 0) {
        return on_later(request);
    }
    return data_is(request, "bad") ? troupe_hub_reject(request, "no", troupe_hub_no_data())
                                   : troupe_hub_admit(request, &session);
}

static troupe_err_t on_message(troupe_actor_t *self, const troupe_message_t *message, void *context)
{
    (void)context;
    visitor_t *visitor = troupe_hub_state(self);
    const troupe_hub_receipt_t *receipt = troupe_hub_receipt(troupe_hub_of(self), message);
    if (receipt != NULL) {
        char json[80];
        (void)snprintf(json, sizeof(json), "[%" PRIu64 ",%" PRIu64 ",%u]", receipt->tag,
                       receipt->connections, receipt->error);
        return troupe_hub_notify(self, "receipt", JSON(json));
    }
    troupe_hub_request_t *request = troupe_hub_resume(self, visitor->tickets[visitor->answered++]);
    if (request == NULL) {
        return TROUPE_ENOENT;
    }
    if (data_is(request, "\"enter\"")) {
        return troupe_hub_reject(request, troupe_err_name(troupe_hub_join(self, T("g"))),
                                 troupe_hub_no_data());
    }
    CHECK_OK(troupe_text_equal(request->action, T("@auth")) ? authenticate(request)
                                                            : on_who(request));
    CHECK_ERR(troupe_hub_answer(request, troupe_hub_no_data()), TROUPE_EBUSY);
    return TROUPE_OK;
}

static bool may_join(troupe_actor_t *self, troupe_text_t group, void *context)
{
    (void)self;
    (void)context;
    return troupe_text_equal(group, T("open"));
}

static const troupe_hub_action_t actions[] = {
    {.name = "double", .run = on_double, .layout = &point_layout},
    {.name = "who", .run = on_who, .is_anonymous = true},
    {.name = "later", .run = on_later},
    {.name = "do", .run = on_do},
};
static const troupe_hub_handler_t handler = {
    .name = "t", .actions = actions, .action_len = TRP_ARRAY_LEN(actions)};

/* ---- the scene ------------------------------------------------------------------------------- */

typedef struct scene {
    troupe_node_t *node;
    troupe_hub_t *hub;
    troupe_port_t *port;
    troupe_hub_probe_t *probes[4];
    size_t probes_len;
} scene_t;

static void on_log(const troupe_log_record_t *record, void *user)
{
    (void)user;
    if (record->room == TROUPE_LOG_HUB && record->level == TROUPE_LOG_ERROR) {
        (void)troupe_log_format_text(record, logged, sizeof(logged));
    }
}

static troupe_hub_options_t options_make(void)
{
    return (troupe_hub_options_t){.size = sizeof(troupe_hub_options_t),
                                  .handlers = &handler,
                                  .handler_len = 1,
                                  .authenticate = authenticate,
                                  .hooks = {.message = on_message, .may_join = may_join},
                                  .state_size = sizeof(visitor_t),
                                  .limits.wait_ms = 10 * PATIENCE_MS};
}

static scene_t scene_open_at(troupe_hub_options_t options, const char *bind, const char *seed)
{
    const troupe_node_options_t node = {.size = sizeof(node),
                                        .dispatchers = seed == NULL ? 2 : 3,
                                        .log = on_log,
                                        .bind = bind,
                                        .seeds = {&seed, seed != NULL}};
    scene_t scene = {0};
    atomic_store(&trace_len, 0);
    REQUIRE_OK(troupe_node_create(&node, &scene.node));
    REQUIRE_OK(troupe_node_start(scene.node));
    REQUIRE_OK(troupe_node_wait_up(scene.node, PATIENCE_MS));
    REQUIRE_OK(troupe_hub_open(scene.node, &options, &scene.hub));
    REQUIRE_OK(troupe_port_open(scene.node, &scene.port));
    return scene;
}

static scene_t scene_open(troupe_hub_options_t options)
{
    return scene_open_at(options, NULL, NULL);
}

/* `groups` has a letter for each. */
static troupe_hub_probe_t *scene_connect(scene_t *scene, const char *user, const char *groups)
{
    troupe_text_t names[4];
    const troupe_hub_session_t session = {T(user), T(user), names, strlen(groups)};
    for (size_t i = 0; i < session.group_len; i++) {
        names[i] = (troupe_text_t){groups + i, 1};
    }
    REQUIRE_OK(troupe_hub_probe_open(scene->hub, user != NULL ? &session : NULL,
                                     &scene->probes[scene->probes_len]));
    return scene->probes[scene->probes_len++];
}

/* Each request is accounted for. */
static troupe_hub_info_t scene_close(scene_t *scene)
{
    troupe_hub_info_t info = {.size = sizeof(info)};
    for (size_t i = 0; i < scene->probes_len; i++) {
        troupe_hub_probe_close(&scene->probes[i]);
    }
    CHECK_OK(troupe_hub_get(scene->hub, &info));
    uint64_t ended = info.succeeded + info.rejected + info.abandoned;
    for (size_t i = 0; i < TROUPE_HUB_ERROR_LEN; i++) {
        ended += info.errors[i];
    }
    CHECK_EQ_U64(ended, info.requests);
    CHECK_EQ_U64(info.connections, 0);
    troupe_port_close(&scene->port);
    troupe_node_destroy(&scene->node);
    return info;
}

static void nudge(const scene_t *scene, const troupe_hub_probe_t *probe)
{
    CHECK_OK(troupe_port_tell(scene->port, troupe_hub_probe_ref(probe), troupe_ref_none(),
                              TROUPE_TYPE_BYTES, NULL, 0, PATIENCE_MS));
}

/* Its error, else its data, else all of it; or why nothing came. */
static const char *gist(troupe_err_t err, const troupe_hub_heard_t *heard)
{
    return err != TROUPE_OK          ? troupe_err_name(err)
           : heard->error[0] != '\0' ? heard->error
           : heard->data[0] != '\0'  ? heard->data
           : heard->text[0] == '{'   ? ""
                                     : heard->text;
}

static const char *next(troupe_hub_probe_t *probe)
{
    troupe_hub_heard_t heard;
    return gist(troupe_hub_probe_next(probe, PATIENCE_MS, &heard), &heard);
}

static const char *call(troupe_hub_probe_t *probe, const char *action, const char *data)
{
    troupe_hub_heard_t heard;
    return gist(troupe_hub_probe_call(probe, action, data, PATIENCE_MS, &heard), &heard);
}

static const char *run(troupe_hub_probe_t *probe, troupe_hub_action_fn fn, const char *data)
{
    atomic_store(&deed, fn);
    return call(probe, "t:do", data);
}

static void say(troupe_hub_probe_t *probe, const char *text, size_t times)
{
    for (size_t i = 0; i < times; i++) {
        CHECK_OK(troupe_hub_probe_send(probe, text));
    }
}

static const char *command(troupe_hub_probe_t *probe, const char *text)
{
    say(probe, text, 1);
    return next(probe);
}

static size_t count(const scene_t *scene, troupe_hub_target_kind_t kind, const char *id)
{
    size_t len = 0;
    CHECK_OK(troupe_hub_find(scene->hub, &(troupe_hub_target_t){.kind = kind, .id = T(id)}, NULL, 0,
                             &len));
    return len;
}

#define LATER "{\"id\":\"1\",\"action\":\"t:later\"}"
#define WHO "{\"id\":\"2\",\"action\":\"t:who\"}"
#define FAILED "troupe:error:request-failed"

/* ---- requests -------------------------------------------------------------------------------- */

static void bodies_are_typed_and_errors_have_the_programs_names(void)
{
    troupe_hub_options_t options = options_make();
    options.error_prefix = "app";
    options.error_names[TROUPE_HUB_INVALID_ACTION] = "what";
    scene_t scene = scene_open(options);
    troupe_hub_probe_t *ann = scene_connect(&scene, "ann", "");
    CHECK_STR(call(ann, "t:double", "{\"x\":21}"), "{\"x\":42}");
    CHECK_STR(call(ann, "t:double", "{\"x\":true}"), "app:error:invalid-request");
    CHECK_STR(call(ann, "t:double", "null"), "app:error:invalid-request");
    CHECK_STR(call(ann, "t:who", "{"), "app:error:invalid-request");
    CHECK_STR(call(ann, "t:triple", NULL), "app:error:what");
    CHECK_STR(call(scene_connect(&scene, NULL, ""), "t:double", NULL),
              "app:error:authorization-required");
    CHECK_EQ_U64(scene_close(&scene).errors[TROUPE_HUB_INVALID_REQUEST], 3);
}

static troupe_err_t go_wrong(troupe_hub_request_t *request)
{
    char large[300] = "";
    troupe_hub_ticket_t ticket = 0;
    (void)snprintf(large, sizeof(large), "\"%290s\"", "");
    switch (request->data.data[0]) {
    case '0':
        return TROUPE_EAUTH;
    case '1':
        CHECK_ERR(troupe_hub_answer(request, JSON("1,\"error\":2")), TROUPE_EBODY);
        break;
    case '2':
        CHECK_ERR(troupe_hub_answer(request, JSON(large)), TROUPE_ETOOBIG);
        CHECK_ERR(troupe_hub_notify(request->self, "a", JSON(large)), TROUPE_ETOOBIG);
        break;
    case '3':
        CHECK_ERR(troupe_hub_reject(request, NULL, troupe_hub_no_data()), TROUPE_EINVAL);
        break;
    case '4':
        CHECK_ERR(troupe_hub_admit(request, request->session), TROUPE_EINVAL);
        break;
    default:
        CHECK_OK(troupe_hub_defer(request, &ticket));
        CHECK_OK(troupe_hub_fail(request, TROUPE_OK));
        CHECK_NULL(troupe_hub_resume(request->self, ticket));
    }
    CHECK_ERR(troupe_hub_defer(request, &ticket), TROUPE_EBUSY);
    CHECK_ERR(troupe_hub_admit(request, request->session), TROUPE_EBUSY);
    return TROUPE_OK;
}

static void whatever_goes_wrong_is_one_answer_that_tells_nothing(void)
{
    troupe_hub_options_t options = options_make();
    options.limits.message_size_max = 200;
    scene_t scene = scene_open(options);
    troupe_hub_probe_t *ann = scene_connect(&scene, "ann", "");
    troupe_hub_heard_t heard;
    atomic_store(&deed, go_wrong);
    REQUIRE_OK(troupe_hub_probe_call(ann, "t:do", "0", PATIENCE_MS, &heard));
    CHECK_STR(heard.text, "{\"id\":\"probe-1\",\"error\":\"" FAILED "\"}");
    CHECK(strstr(logged, "t:do") != NULL && strstr(logged, "TROUPE_EAUTH") != NULL);
    for (char way[] = "1"; way[0] <= '5'; way[0]++) {
        CHECK_STR(run(ann, go_wrong, way), FAILED);
    }
    CHECK_STR(command(ann, "ping"), "pong");
    CHECK_ERR(troupe_hub_probe_next(ann, 1, &heard), TROUPE_ETIMEOUT);
    (void)scene_close(&scene);
}

/* A filter's context is its three letters. */
static troupe_err_t filter_before(troupe_hub_request_t *request, void *context)
{
    troupe_hub_ticket_t ticket = 0;
    note(((char *)context)[0]);
    CHECK_ERR(troupe_hub_defer(request, &ticket), TROUPE_EBUSY);
    return data_is(request, "7")   ? troupe_hub_reject(request, "seven", JSON("7"))
           : data_is(request, "8") ? TROUPE_EFAILED
                                   : TROUPE_OK;
}

static void filter_after(const troupe_hub_request_t *request, troupe_hub_result_t *result,
                         void *context)
{
    note(((char *)context)[1]);
    result->data = data_is(request, "9") ? JSON("\"nine\"") : result->data;
}

static void filter_on_error(const troupe_hub_request_t *request, troupe_hub_result_t *result,
                            void *context)
{
    (void)request;
    note(((char *)context)[2]);
    result->error = result->failure == TROUPE_EBODY ? "garbled" : result->error;
}

static void filters_run_in_order_and_back(void)
{
    static char letters[][4] = {"aAx", "bBy"};
    static const troupe_hub_filter_t filters[] = {
        {filter_before, filter_after, filter_on_error, letters[0]},
        {NULL, NULL, NULL, NULL},
        {filter_before, filter_after, filter_on_error, letters[1]}};
    static const troupe_hub_handler_t filtered = {
        "t", actions, TRP_ARRAY_LEN(actions), filters + 2, 1, true, NULL};
    static const struct {
        troupe_hub_action_fn fn;
        const char *data, *answer, *trace;
    } ways[] = {
        {on_who, NULL, "\"nobody\"", "ab!BA"}, {on_who, "9", "\"nine\"", "ab!BA"},
        {on_who, "7", "seven", "ax"},          {on_who, "8", FAILED, "ax"},
        {go_wrong, "1", "garbled", "ab!yx"},   {on_who, "[", "troupe:error:invalid-request", "x"}};
    troupe_hub_options_t options = options_make();
    options.handlers = &filtered;
    options.filters = filters;
    options.filter_len = 2;
    scene_t scene = scene_open(options);
    troupe_hub_probe_t *probe = scene_connect(&scene, NULL, "");
    for (size_t i = 0; i < TRP_ARRAY_LEN(ways); i++) {
        CHECK_STR(run(probe, ways[i].fn, ways[i].data), ways[i].answer);
        CHECK_TRACE(ways[i].trace);
    }
    (void)scene_close(&scene);
}

static void sixteen_run_and_the_rest_waits_in_order_with_commands(void)
{
    scene_t scene = scene_open(options_make());
    troupe_hub_probe_t *ann = scene_connect(&scene, "ann", "");
    say(ann, LATER, 15);
    CHECK_STR(command(ann, WHO), "\"ann\"");
    say(ann, LATER, 1);
    say(ann, WHO, 1);
    say(ann, "auth:ben", 1);
    say(ann, WHO, 1);
    CHECK_STR(command(ann, "ping"), "pong");
    nudge(&scene, ann);
    static const char *const answers[] = {"\"ann\"", "\"ann\"", "auth:success", "\"ben\""};
    for (size_t i = 0; i < TRP_ARRAY_LEN(answers); i++) {
        CHECK_STR(next(ann), answers[i]);
    }
    nudge(&scene, ann);
    CHECK_STR(next(ann), "\"ann\""); /* It keeps the session that it began with. */
    CHECK_EQ_U64(scene_close(&scene).abandoned, 14);
}

static void what_waits_or_runs_for_too_long_is_answered(void)
{
    troupe_hub_options_t options = options_make();
    options.limits = (troupe_hub_limits_t){.actions_max = 1, .wait_ms = 10};
    scene_t scene = scene_open(options);
    troupe_hub_probe_t *ann = scene_connect(&scene, "ann", "");
    say(ann, LATER, 1);
    CHECK_STR(command(ann, WHO), "troupe:error:busy");
    CHECK_STR(command(ann, "{"), "troupe:error:invalid-request");
    (void)scene_close(&scene);
    options.limits = (troupe_hub_limits_t){.action_ms = 10};
    scene = scene_open(options);
    ann = scene_connect(&scene, "ann", "");
    CHECK_STR(command(ann, LATER), FAILED);
    nudge(&scene, ann); /* Its ticket is void, and the hook fails for that. */
    CHECK_STR(next(ann), "TROUPE_ESTOPPED");
    (void)scene_close(&scene);
}

static void four_commands_may_wait_and_a_fifth_is_a_flood(void)
{
    scene_t scene = scene_open(options_make());
    for (size_t len = 4; len <= 5; len++) {
        troupe_hub_probe_t *probe = scene_connect(&scene, NULL, "");
        say(probe, "auth:slow", 1);
        say(probe, "logout", len);
        nudge(&scene, probe);
        CHECK_STR(next(probe), len == 4 ? "auth:success" : "TROUPE_ESTOPPED");
    }
    CHECK_EQ_U64(scene_close(&scene).floods, 1);
}

/* ---- sessions and groups --------------------------------------------------------------------- */

static troupe_err_t on_connected(troupe_actor_t *self, void *context)
{
    (void)context;
    note('c');
    return troupe_hub_notify(self, "hello", JSON("1"));
}

static troupe_err_t on_authenticated(troupe_actor_t *self, void *context)
{
    (void)context;
    note(troupe_hub_session(self)->user.data[0]);
    return troupe_hub_is_member(self, T("evil")) ? TROUPE_EPERM : TROUPE_OK;
}

static void on_disconnected(troupe_actor_t *self, void *context)
{
    (void)context;
    note('d');
    CHECK_ERR(troupe_hub_join(self, T("g")), TROUPE_ENOTREADY);
    CHECK_ERR(troupe_hub_notify(self, "bye", troupe_hub_no_data()), TROUPE_ENOTREADY);
}

static void hooks_follow_the_life_of_a_connection(void)
{
    troupe_hub_options_t options = options_make();
    options.hooks =
        (troupe_hub_hooks_t){on_connected, on_authenticated, on_disconnected, NULL, NULL};
    options.keeps_session = true;
    scene_t scene = scene_open(options);
    troupe_hub_probe_t *probe = scene_connect(&scene, "ann", "");
    nudge(&scene, probe);
    CHECK_STR(next(probe), "1");
    CHECK_STR(command(probe, "auth:ben"), "auth:success");
    CHECK_STR(command(probe, "auth:bad"), "auth:failed");
    CHECK_STR(command(probe, "auth:"), "auth:failed");
    CHECK_STR(command(probe, WHO), "\"ben\"");
    CHECK_STR(command(probe, "auth:evil"), "TROUPE_ESTOPPED");
    CHECK_TRACE("cabed");
    CHECK_EQ_U64(scene_close(&scene).refused, 2);
}

static void groups_follow_the_session(void)
{
    scene_t scene = scene_open(options_make());
    troupe_hub_probe_t *probe = scene_connect(&scene, NULL, "");
    CHECK_STR(call(probe, "@join", "{\"group\":\"ann\"}"), "troupe:error:authorization-required");
    CHECK_STR(call(probe, "@join", "[]"), "troupe:error:invalid-request");
    CHECK_STR(call(probe, "@leave", NULL), "troupe:error:invalid-request");
    CHECK_STR(call(probe, "@join", "{\"group\":\"open\"}"), "");
    CHECK_STR(command(probe, "auth:ann"), "auth:success");
    CHECK_STR(call(probe, "@leave", "{\"group\":\"ann\"}"), "");
    CHECK_STR(call(probe, "@join", "{\"group\":\"ann\"}"), "");
    CHECK_EQ_U64(count(&scene, TROUPE_HUB_GROUP, "ann"), 1);
    const troupe_text_t fresh = T("fresh");
    CHECK_OK(troupe_hub_refresh(scene.hub, T("ann"), &fresh, 1));
    CHECK_STR(command(probe, WHO), "\"ann\"");
    CHECK_EQ_U64(count(&scene, TROUPE_HUB_GROUP, "ann"), 0);
    CHECK_EQ_U64(count(&scene, TROUPE_HUB_GROUP, "fresh") + count(&scene, TROUPE_HUB_GROUP, "open"),
                 2);
    CHECK_STR(command(probe, "auth:ben"), "auth:success");
    CHECK_EQ_U64(count(&scene, TROUPE_HUB_GROUP, "fresh") + count(&scene, TROUPE_HUB_GROUP, "open"),
                 0);
    CHECK_STR(command(probe, "auth:bad"), "auth:failed");
    CHECK_ERR(troupe_hub_refresh(scene.hub, T("ben"), &fresh, 1), TROUPE_ENOENT);
    (void)scene_close(&scene);
}

static troupe_err_t join_many(troupe_hub_request_t *request)
{
    troupe_actor_t *self = request->self;
    for (unsigned i = 0; i < TROUPE_HUB_GROUPS_MAX; i++) {
        char name[16];
        (void)snprintf(name, sizeof(name), "%u", i);
        troupe_err_t err = TROUPE_ENOMEM;
        for (uint64_t good = 0; err == TROUPE_ENOMEM; good++) {
            CHECK_FALSE(troupe_hub_is_member(self, T(name)));
            trp_memory_fail_once(good);
            err = troupe_hub_join(self, T(name));
            (void)trp_memory_fail_off();
        }
        CHECK_OK(err);
    }
    CHECK_ERR(troupe_hub_join(self, T("more")), TROUPE_EFULL);
    CHECK_OK(troupe_hub_join(self, T("7")));
    CHECK_OK(troupe_hub_leave(self, T("7")));
    CHECK_ERR(troupe_hub_leave(self, T("7")), TROUPE_ENOENT);
    return troupe_hub_join(self, T("more"));
}

static void groups_are_bounded_and_bear_a_lack_of_memory(void)
{
    scene_t scene = scene_open(options_make());
    CHECK_STR(run(scene_connect(&scene, "ann", ""), join_many, NULL), "");
    (void)scene_close(&scene);
}

/* ---- broadcasts ------------------------------------------------------------------------------ */

static void each_target_gets_its_own_once_and_in_order(void)
{
    scene_t scene = scene_open(options_make());
    char id[TROUPE_REF_TEXT_SIZE];
    (void)troupe_ref_format(troupe_hub_probe_ref(scene_connect(&scene, "ann", "xy")), id);
    (void)scene_connect(&scene, "ann", "x");
    (void)scene_connect(&scene, "ben", "y");
    (void)scene_connect(&scene, NULL, "");
    const troupe_text_t groups[] = {T("x"), T("y"), T("x"), T("z")};
    const struct {
        troupe_hub_target_t to;
        const char *who;
    } ways[] = {
        {{.kind = TROUPE_HUB_CONNECTION, .id = T(id)}, "0"},
        {{.kind = TROUPE_HUB_SESSION, .id = T("ann")}, "01"},
        {{.kind = TROUPE_HUB_GROUP, .id = T("ann")}, ""},
        {{.kind = TROUPE_HUB_GROUP, .id = T("y")}, "02"},
        {{.kind = TROUPE_HUB_GROUP, .id = T("y"), .except_connection = T(id)}, "2"},
        {{.kind = TROUPE_HUB_GROUPS, .groups = groups, .group_len = 4}, "012"},
        {{.kind = TROUPE_HUB_GROUPS, .groups = groups, .group_len = 4, .except_session = T("ann")},
         "2"},
        {{.kind = TROUPE_HUB_ALL}, "0123"},
    };
    char number[16];
    const unsigned len = 2400;
    for (unsigned i = 0; i < len; i++) {
        (void)snprintf(number, sizeof(number), "%u", i);
        CHECK_OK(troupe_hub_post(scene.hub,
                                 &(troupe_hub_broadcast_t){ways[i / 3 % 8].to, "n", JSON(number)},
                                 PATIENCE_MS));
    }
    for (unsigned i = 0; i < len; i++) {
        size_t found = 0;
        (void)snprintf(number, sizeof(number), "%u", i);
        CHECK_OK(troupe_hub_find(scene.hub, &ways[i / 3 % 8].to, NULL, 0, &found));
        CHECK_EQ_U64(found, strlen(ways[i / 3 % 8].who));
        for (const char *who = ways[i / 3 % 8].who; *who != '\0'; who++) {
            REQUIRE(CHECK_STR(next(scene.probes[*who - '0']), number));
        }
    }
    CHECK_EQ_U64(scene_close(&scene).deliveries, len / 8 * 14);
}

static troupe_err_t tell_the_others(troupe_hub_request_t *request)
{
    const troupe_hub_broadcast_t broadcast = {
        {.except_connection = troupe_hub_connection_id(request->self)},
        "news",
        troupe_hub_json(request->data)};
    return troupe_hub_broadcast_confirmed(request->self, request->hub, &broadcast, 77);
}

static char *large_value(void)
{
    static char value[900000];
    memset(value, 'x', sizeof(value) - 1);
    value[0] = '"';
    value[sizeof(value) - 2] = '"';
    return value;
}

static void broadcasts_cross_the_cluster_and_are_confirmed(void)
{
    troupe_hub_options_t options = options_make();
    scene_t one = scene_open_at(options, "127.0.0.1:0", NULL);
    scene_t two = scene_open_at(options, "127.0.0.1:0", troupe_node_address(one.node));
    options.is_send_only = true;
    scene_t service = scene_open_at(options, "127.0.0.1:0", troupe_node_address(one.node));
    troupe_hub_probe_t *ann = scene_connect(&one, "ann", "");
    troupe_hub_probe_t *others[] = {scene_connect(&one, NULL, ""), scene_connect(&two, NULL, ""),
                                    scene_connect(&two, NULL, "")};
    CHECK_STR(run(ann, tell_the_others, large_value()), "");
    CHECK_STR(next(ann), "[77,3,0]");
    CHECK_OK(troupe_hub_post(
        service.hub, &(troupe_hub_broadcast_t){.action = "news", .data = JSON("2")}, PATIENCE_MS));
    for (size_t i = 0; i < TRP_ARRAY_LEN(others); i++) {
        CHECK(strcmp(next(others[i]), large_value()) == 0);
        CHECK_STR(next(others[i]), "2");
    }
    troupe_ref_t listener;
    CHECK_ERR(troupe_hub_probe_open(service.hub, NULL, &ann), TROUPE_EPERM);
    CHECK_ERR(troupe_hub_listen(
                  service.hub, &(troupe_listener_options_t)TROUPE_LISTENER_OPTIONS_INIT, &listener),
              TROUPE_EPERM);
    (void)scene_close(&service);
    (void)scene_close(&two);
    (void)scene_close(&one);
}

static void who_takes_nothing_is_cut_and_counted(void)
{
    scene_t scene = scene_open(options_make());
    const troupe_hub_broadcast_t broadcast = {.action = "news", .data = JSON(large_value())};
    (void)scene_connect(&scene, NULL, "");
    for (int i = 0; i < 20; i++) {
        CHECK_OK(troupe_hub_post(scene.hub, &broadcast, PATIENCE_MS));
    }
    CHECK_EVENTUALLY(count(&scene, TROUPE_HUB_ALL, NULL) == 0, PATIENCE_MS);
    const troupe_hub_info_t info = scene_close(&scene);
    CHECK_EQ_U64(info.cut, 1);
    CHECK_EQ_U64(info.undelivered, 1);
}

static troupe_err_t join_one(troupe_hub_request_t *request)
{
    return troupe_hub_join(request->self, T("g"));
}

static void a_request_of_an_ended_session_joins_nothing(void)
{
    scene_t scene = scene_open(options_make());
    troupe_hub_probe_t *probe = scene_connect(&scene, "ann", "");
    say(probe, "{\"id\":\"1\",\"action\":\"t:later\",\"data\":\"enter\"}", 2);
    nudge(&scene, probe);
    CHECK_STR(next(probe), "TROUPE_OK");
    CHECK_STR(command(probe, "auth:ben"), "auth:success");
    nudge(&scene, probe);
    CHECK_STR(next(probe), "TROUPE_EPERM");
    CHECK_EQ_U64(count(&scene, TROUPE_HUB_GROUP, "g"), 0);
    CHECK_STR(run(probe, join_one, NULL), "");
    (void)scene_close(&scene);
}

/* So many large ones, to nobody. */
static troupe_err_t shout(troupe_hub_request_t *request)
{
    const troupe_hub_broadcast_t broadcast = {
        {.kind = TROUPE_HUB_GROUPS}, "a", JSON(large_value())};
    for (int i = data_is(request, "2") ? 2 : 80; i > 0; i--) {
        CHECK_OK(troupe_hub_broadcast(request->self, request->hub, &broadcast));
    }
    return TROUPE_OK;
}

/* Leaves the shard's mailbox as a drop does. Only a shard that has stalled drops. */
static troupe_err_t overflow(troupe_hub_request_t *request)
{
    CHECK_OK(shout(request));
    const troupe_actor_t *shard = trp_hub_shard_of(request->hub, request->self)->shard_actor_cell;
    trp_cell_find(shard->dispatcher, shard->id)->flags |= TRP_CELL_FULL;
    return TROUPE_OK;
}

static void senders_wait_for_couriers_and_what_is_dropped_anyway_is_a_gap(void)
{
    scene_t scene = scene_open(options_make());
    troupe_hub_probe_t *ann = scene_connect(&scene, "ann", "");
    troupe_hub_heard_t heard;
    atomic_store(&deed, shout);
    say(ann, "{\"id\":\"1\",\"action\":\"t:do\",\"data\":2}", 8);
    for (int i = 0; i < 8; i++) {
        REQUIRE_OK(troupe_hub_probe_next(ann, PATIENCE_MS, &heard));
        CHECK_STR(heard.text, "{\"id\":\"1\"}");
    }
    CHECK_STR(run(ann, shout, "80"), "");
    troupe_stats_t stats = {.size = sizeof(stats)};
    REQUIRE_OK(troupe_node_stats(scene.node, PATIENCE_MS, &stats));
    CHECK_EQ_U64(stats.user.dropped[TROUPE_DROP_MAILBOX_FULL], 0);
    CHECK_STR(run(ann, overflow, "2"), "");
    for (int i = 0; i < 2; i++) {
        REQUIRE_OK(troupe_hub_probe_next(ann, PATIENCE_MS, &heard));
        CHECK_STR(heard.action, "@gap");
    }
    CHECK_GT_U64(scene_close(&scene).dropped, 0);
}

static void who_churns_presence_is_slowed(void)
{
    static const troupe_hub_group_rule_t rule = {.prefix = "", .has_presence = true};
    troupe_hub_options_t options = options_make();
    options.group_rules = &rule;
    options.group_rule_len = 1;
    scene_t scene = scene_open(options);
    troupe_hub_probe_t *probe = scene_connect(&scene, NULL, "");
    const uint64_t began = check_now_ms();
    say(probe, "{\"id\":\"1\",\"action\":\"@join\",\"data\":{\"group\":\"open\"}}", 1200);
    CHECK_STR(call(probe, "t:who", NULL), "\"nobody\"");
    CHECK_GE_U64(check_now_ms() - began, 300); /* A slow machine can't make it less. */
    CHECK_EQ_U64(scene_close(&scene).succeeded, 1201);
}

static void a_hub_that_was_killed_keeps_no_connections(void)
{
    scene_t scene = scene_open(options_make());
    troupe_hub_probe_t *probe = scene_connect(&scene, NULL, "");
    troupe_ref_t steward;
    REQUIRE_OK(troupe_node_lookup(scene.node, "/user/hub", &steward));
    troupe_port_kill(scene.port, steward);
    CHECK_STR(next(probe), "TROUPE_ESTOPPED");
    CHECK_STR(next(scene_connect(&scene, NULL, "")), "TROUPE_ESTOPPED");
    (void)scene_close(&scene);
}

/* ---- misuse ---------------------------------------------------------------------------------- */

static void wrong_options_are_named(void)
{
    static const troupe_hub_action_t odd[] = {
        {.name = "a:b", .run = on_who}, {.name = "a"}, {.run = on_who}};
    static const troupe_hub_handler_t handlers[] = {
        {.name = "h", .actions = odd, .action_len = 1},
        {.name = "h", .actions = odd + 1, .action_len = 1},
        {.name = "h", .actions = odd + 2, .action_len = 1},
        {.name = "h"},
        {.name = "@h", .actions = actions, .action_len = 1},
        {.name = "h", .actions = actions, .action_len = 1},
        {.name = "h", .actions = actions, .action_len = 1}};
    static const troupe_hub_group_rule_t rules[] = {{.prefix = NULL},
                                                    {.prefix = "", .history_ms = 1}};
    static const struct {
        troupe_hub_options_t options;
        const char *word;
    } wrong[] = {
        {{.size = 1}, "size"},
        {{.name = "a.b"}, "name"},
        {{.name = ""}, "name"},
        {{.handler_len = 1}, "missing"},
        {{.filter_len = 1}, "missing"},
        {{.state_size = 5000}, "state_size"},
        {{.error_prefix = "\xff"}, "error_prefix"},
        {{.limits.message_size_max = UINT32_MAX}, "message_size_max"},
        {{.group_rules = rules, .group_rule_len = 1}, "prefix"},
        {{.group_rules = rules + 1, .group_rule_len = 1}, "history_len"},
        {{.handlers = handlers, .handler_len = 1}, "colon"},
        {{.handlers = handlers + 1, .handler_len = 1}, "`run`"},
        {{.handlers = handlers + 2, .handler_len = 1}, "handlers[0].actions[0]"},
        {{.handlers = handlers + 3, .handler_len = 1}, "actions or"},
        {{.handlers = handlers + 4, .handler_len = 1}, "@"},
        {{.handlers = handlers + 5, .handler_len = 2}, "twice"},
    };
    scene_t scene = scene_open(options_make());
    troupe_hub_t *hub = NULL;
    for (size_t i = 0; i < TRP_ARRAY_LEN(wrong); i++) {
        troupe_hub_options_t options = wrong[i].options;
        options.size += sizeof(options);
        logged[0] = '\0';
        CHECK_ERR(troupe_hub_open(scene.node, &options, &hub), TROUPE_EINVAL);
        check_true(CHECK_HERE, strstr(logged, wrong[i].word) != NULL, wrong[i].word);
    }
    troupe_hub_options_t options = options_make();
    CHECK_ERR(troupe_hub_open(scene.node, &options, &hub), TROUPE_EEXIST);
    options.name = "other";
    troupe_err_t err = TROUPE_ENOMEM;
    for (uint64_t good = 0; err == TROUPE_ENOMEM; good++) {
        trp_memory_fail_once(good);
        err = troupe_hub_open(scene.node, &options, &hub);
        (void)trp_memory_fail_off();
    }
    CHECK_OK(err);
    (void)scene_close(&scene);
}

static void wrong_broadcasts_go_to_nobody(void)
{
    const troupe_hub_broadcast_t wrong[] = {
        {.action = NULL},
        {.action = "@gap"},
        {.to.id = T("forgotten kind"), .action = "a"},
        {.to.kind = TROUPE_HUB_GROUP, .action = "a"},
        {.to = {.kind = TROUPE_HUB_GROUPS, .group_len = 1}, .action = "a"},
        {.to = {.kind = 5, .id = T("x")}, .action = "a"},
        {.to.except_session = T("\xff"), .action = "a"},
        {.action = "a", .data = {.layout = &point_layout}},
    };
    scene_t scene = scene_open(options_make());
    for (size_t i = 0; i < TRP_ARRAY_LEN(wrong); i++) {
        CHECK_ERR(troupe_hub_post(scene.hub, &wrong[i], 0), TROUPE_EINVAL);
    }
    CHECK_ERR(
        troupe_hub_post(scene.hub, &(troupe_hub_broadcast_t){.action = "a", .data = JSON("{")}, 0),
        TROUPE_EBODY);
    CHECK_EQ_U64(scene_close(&scene).broadcasts, 0);
}

static troupe_hub_request_t kept;

static troupe_err_t keep(troupe_hub_request_t *request)
{
    kept = *request;
    CHECK_ERR(troupe_hub_broadcast(request->self, NULL, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_hub_defer(request, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_hub_join(request->self, T("")), TROUPE_EINVAL);
    CHECK_ERR(troupe_hub_leave(request->self, T(NULL)), TROUPE_EINVAL);
    return TROUPE_OK;
}

static void other_threads_and_no_arguments_are_refused(void)
{
    scene_t scene = scene_open(options_make());
    troupe_hub_probe_t *probe = scene_connect(&scene, "ann", "");
    const troupe_hub_data_t none = troupe_hub_no_data();
    troupe_hub_ticket_t ticket = 0;
    CHECK_STR(run(probe, keep, NULL), "");
    const troupe_err_t elsewhere[] = {
        troupe_hub_answer(&kept, none),
        troupe_hub_reject(&kept, "e", none),
        troupe_hub_fail(&kept, TROUPE_EFAILED),
        troupe_hub_admit(&kept, NULL),
        troupe_hub_defer(&kept, &ticket),
        troupe_hub_join(kept.self, T("g")),
        troupe_hub_leave(kept.self, T("g")),
        troupe_hub_notify(kept.self, "a", none),
        troupe_hub_broadcast(kept.self, scene.hub, NULL),
        troupe_hub_broadcast_confirmed(kept.self, scene.hub, NULL, 0)};
    const troupe_err_t invalid[] = {
        troupe_hub_answer(NULL, none),
        troupe_hub_open(NULL, NULL, NULL),
        troupe_hub_listen(scene.hub, NULL, NULL),
        troupe_hub_get(scene.hub, NULL),
        troupe_hub_post(scene.hub, NULL, 0),
        troupe_hub_find(scene.hub, NULL, NULL, 0, NULL),
        troupe_hub_refresh(scene.hub, T("ann"), NULL, 1),
        troupe_hub_probe_open(NULL, NULL, &probe),
        troupe_hub_probe_open(scene.hub, &(troupe_hub_session_t){.group_len = 0}, &probe),
        troupe_hub_probe_send(probe, "\xff"),
        troupe_hub_probe_send(probe, NULL),
        troupe_hub_probe_next(probe, 0, NULL),
        troupe_hub_probe_call(probe, NULL, NULL, 0, NULL)};
    for (size_t i = 0; i < TRP_ARRAY_LEN(elsewhere); i++) {
        CHECK_ERR(elsewhere[i], TROUPE_ETHREAD);
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(invalid); i++) {
        CHECK_ERR(invalid[i], TROUPE_EINVAL);
    }
    CHECK(troupe_hub_of(kept.self) == NULL && troupe_hub_session(kept.self) == NULL &&
          troupe_hub_state(kept.self) == NULL && troupe_hub_resume(kept.self, 1) == NULL);
    CHECK(troupe_hub_connection_id(kept.self).size == 0 &&
          !troupe_hub_is_member(kept.self, T("g")));
    (void)!troupe_node_stop(scene.node, 0); /* Probes are closed after their node's end, too. */
    (void)scene_close(&scene);
}

static const check_case_t cases[] = {
    CHECK_CASE(bodies_are_typed_and_errors_have_the_programs_names),
    CHECK_CASE(whatever_goes_wrong_is_one_answer_that_tells_nothing),
    CHECK_CASE(filters_run_in_order_and_back),
    CHECK_CASE(sixteen_run_and_the_rest_waits_in_order_with_commands),
    CHECK_CASE(what_waits_or_runs_for_too_long_is_answered),
    CHECK_CASE(four_commands_may_wait_and_a_fifth_is_a_flood),
    CHECK_CASE(hooks_follow_the_life_of_a_connection),
    CHECK_CASE(groups_follow_the_session),
    CHECK_CASE(groups_are_bounded_and_bear_a_lack_of_memory),
    CHECK_CASE(each_target_gets_its_own_once_and_in_order),
    CHECK_CASE(broadcasts_cross_the_cluster_and_are_confirmed),
    CHECK_CASE(who_takes_nothing_is_cut_and_counted),
    CHECK_CASE(a_request_of_an_ended_session_joins_nothing),
    CHECK_CASE(senders_wait_for_couriers_and_what_is_dropped_anyway_is_a_gap),
    CHECK_CASE(who_churns_presence_is_slowed),
    CHECK_CASE(a_hub_that_was_killed_keeps_no_connections),
    CHECK_CASE(wrong_options_are_named),
    CHECK_CASE(wrong_broadcasts_go_to_nobody),
    CHECK_CASE(other_threads_and_no_arguments_are_refused),
};

CHECK_MAIN("hub.handlers", cases)
