/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The log tells why a call was refused. install.refusals tries every public function. */

#include <pthread.h>
#include <sys/wait.h>
#include <unistd.h>

#include <troupe/troupe.h>

#include "base/attr.h"
#include "calc.h"
#include "support/check.h"

#define PATIENCE_MS 20000
#define TOO_LONG TROUPE_TYPE_OF(scene.node, enter), &too_long, TROUPE_SIZE_OBJECT

typedef struct enter {
    troupe_text_t nickname;
} enter_t;

static const enter_t enter_defaults;
static const troupe_layout_field_t enter_field = {
    .name = "nickname", .type = {.value = TROUPE_VALUE_TEXT, .size_max = 8}, .number = 1, .form = TROUPE_FORM_PLAIN};
troupe_err_t enter_type(troupe_node_t *node, troupe_type_t *ret_type);
const troupe_layout_t enter_layout = {.name = "lobby.enter",
                                      .fields = &enter_field,
                                      .field_len = 1,
                                      .defaults = &enter_defaults,
                                      .size = sizeof(enter_t),
                                      .hash = 1};
TROUPE_MESSAGE_DEFINE(enter);

static const enter_t too_long = {TROUPE_TEXT("Bartholomew")};
static const calc_line_t garbled = {TROUPE_TEXT("\xff")};

static pthread_mutex_t log_mutex = PTHREAD_MUTEX_INITIALIZER;
static struct scene {
    troupe_node_t *node;
    troupe_inbox_t *inbox;
    troupe_port_t *port;
    char line[1024]; /* The last warning. */
    unsigned warnings;
} scene;

static void on_log(const troupe_log_record_t *record, void *user TRP_UNUSED)
{
    pthread_mutex_lock(&log_mutex);
    (void)troupe_log_format_text(record, scene.line, sizeof(scene.line));
    scene.warnings++;
    pthread_mutex_unlock(&log_mutex);
}

static void scene_open(void)
{
    scene = (struct scene){0};
    REQUIRE_OK(troupe_node_create(TROUPE_WITH(node, .dispatchers = 1, .log = on_log, .log_level = TROUPE_LOG_WARN),
                                  &scene.node));
    REQUIRE_OK(troupe_node_start(scene.node));
    REQUIRE_OK(troupe_inbox_open(scene.node, NULL, &scene.inbox));
    REQUIRE_OK(troupe_port_open(scene.node, &scene.port));
}

static void scene_close(void)
{
    troupe_port_close(&scene.port);
    troupe_inbox_close(&scene.inbox);
    troupe_node_destroy(&scene.node);
}

#define CHECK_TOLD(call, error, text) check_told(CHECK_HERE, call, error, text)

static void check_told(check_place_t place, troupe_err_t result, troupe_err_t error, const char *text)
{
    check_err(place, result, error, text);
    pthread_mutex_lock(&log_mutex);
    if (strstr(scene.line, text) == NULL) {
        check_fail(place, "the log lacks %s: %s", text, scene.line);
    }
    scene.line[0] = '\0';
    pthread_mutex_unlock(&log_mutex);
}

static troupe_err_t send_too_long(int way)
{
    const troupe_ref_t own = troupe_inbox_ref(scene.inbox);
    troupe_letter_t *reply = NULL;
    troupe_kind_t *kind = NULL;
    switch (way) {
    case 0:
        return troupe_port_publish(scene.port, "queue", TOO_LONG, 0);
    case 1:
        return troupe_inbox_tell(scene.inbox, own, TOO_LONG, 0);
    case 2:
        return troupe_inbox_ask(scene.inbox, own, TOO_LONG, PATIENCE_MS, &reply);
    case 3:
        return troupe_inbox_ask_begin(scene.inbox, own, NULL, TOO_LONG);
    default:
        TROUPE_TRY(troupe_kind_open(scene.node, "player", &kind));
        return troupe_inbox_entity_tell(scene.inbox, troupe_entity(kind, "ann"), TOO_LONG, 0);
    }
}

static void a_refused_message_names_its_field(void)
{
    for (int way = 0; way < 5; way++) {
        scene_open();
        CHECK_TOLD(send_too_long(way), TROUPE_EBODY, "type=lobby.enter text=\"nickname: ");
        scene_close();
    }
}

static void ordinary_mistakes_name_the_call_and_the_rule(void)
{
    static const troupe_behavior_t deaf = {.size = sizeof(deaf)};
    troupe_ref_t ref;
    troupe_letter_t *reply = NULL;
    scene_open();
    CHECK_TOLD(troupe_port_publish(scene.port, "", TROUPE_TYPE_TEXT, "", 0, 0), TROUPE_EINVAL,
               "api.refused call=troupe_port_publish text=\"topic must have 1 to");
    CHECK_TOLD(troupe_port_publish(scene.port, "a", TROUPE_TYPE_OF(scene.node, enter), &too_long, sizeof(too_long), 0),
               TROUPE_EINVAL, "the type is an object");
    CHECK_TOLD(troupe_port_publish(scene.port, "a", TROUPE_TYPE_EVENT, "x", 1, 0), TROUPE_EINVAL, "fixed_size");
    CHECK_TOLD(troupe_inbox_subscribe_pattern(scene.inbox, "orders.>.eu", NULL), TROUPE_EINVAL, "> is the last");
    CHECK_TOLD(troupe_inbox_ask(scene.inbox, troupe_inbox_ref(scene.inbox), TROUPE_TYPE_TEXT, "", 0, 0, &reply),
               TROUPE_EINVAL, "call=troupe_inbox_ask text=\"timeout_ms must be");
    CHECK_TOLD(troupe_node_lookup(scene.node, "shop", &ref), TROUPE_EINVAL, "a path begins with /");
    CHECK_TOLD(troupe_node_spawn(scene.node, &deaf, NULL, &ref), TROUPE_EINVAL, "behavior.receive is NULL");
    CHECK_TOLD(troupe_node_stats(scene.node, 0, &(troupe_stats_t){.size = 1}), TROUPE_EINVAL,
               "ret_stats is NULL or has a wrong `size`");
    scene_close();
}

static troupe_err_t on_echo(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED, troupe_call_t *call,
                            const calc_line_t *line)
{
    const calc_line_t missing = {{NULL, 1}};
    CHECK_TOLD(troupe_call_reply(call, &missing), TROUPE_EBODY, "reply\" type=calc.line text=\"text: ");
    return troupe_call_reply(call, line);
}

static void requests_and_replies_name_their_field(void)
{
    static const calc_desk_methods_t methods = {.echo = on_echo};
    const troupe_servant_t servant = calc_desk_servant(&methods, NULL);
    const calc_line_t *const lines[] = {&garbled, &(calc_line_t){TROUPE_TEXT("good")}};
    for (size_t i = 0; i < TRP_ARRAY_LEN(lines); i++) {
        troupe_proxy_t *proxy = NULL;
        troupe_result_t result = TROUPE_RESULT_INIT;
        scene_open();
        REQUIRE_OK(troupe_serve(scene.node, &servant, NULL, &(troupe_ref_t){0}));
        REQUIRE_OK(troupe_proxy_open(scene.node, TROUPE_WITH(proxy, .service = &calc_desk_service), &proxy));
        REQUIRE_OK(troupe_proxy_wait(proxy, PATIENCE_MS));
        const troupe_request_t request = calc_request(proxy, CALC_ECHO, lines[i]);
        if (lines[i] == &garbled) {
            CHECK_TOLD(troupe_proxy_call(&request, &result), TROUPE_EBODY, "type=calc.line text=\"text: ");
        } else {
            CHECK_OK(troupe_proxy_call(&request, &result));
        }
        troupe_result_free(&result);
        troupe_proxy_close(&proxy);
        scene_close();
    }
}

static troupe_err_t on_enter(troupe_hub_request_t *request TRP_UNUSED)
{
    return TROUPE_OK;
}

static void a_hub_names_the_field_of_an_invalid_request(void)
{
    static const troupe_hub_action_t action = {.name = "enter", .run = on_enter, .layout = &enter_layout};
    static const troupe_hub_handler_t handler = {
        .name = "lobby", .actions = &action, .action_len = 1, .is_anonymous = true};
    troupe_hub_t *hub = NULL;
    troupe_hub_probe_t *page = NULL;
    troupe_hub_heard_t heard;
    scene_open();
    REQUIRE_OK(troupe_hub_open(scene.node, TROUPE_WITH(hub, .handlers = &handler, .handler_len = 1), &hub));
    REQUIRE_OK(troupe_hub_expose_service(
        hub, &calc_desk_service,
        TROUPE_WITH(hub_service, .name = "desk", .methods = "ping", .key_member = "table", .is_anonymous = true)));
    REQUIRE_OK(troupe_hub_probe_open(hub, NULL, &page));
    CHECK_TOLD(troupe_hub_probe_call(page, "lobby:enter", "{\"nickname\":\"Bartholomew\"}", PATIENCE_MS, &heard),
               TROUPE_OK, "text=\"nickname: ");
    CHECK_EQ_STR(heard.error, "troupe:error:invalid-request");
    CHECK_NULL(strstr(heard.text, "nickname")); /* A handler's messages are private. */
    CHECK_OK(troupe_hub_probe_call(page, "desk:ping", "{}", PATIENCE_MS, &heard));
    CHECK_NOT_NULL(strstr(heard.text, "\"problem\":\"table: "));
    const troupe_hub_broadcast_t broadcast = {.action = "entered",
                                              .data = troupe_hub_message(&enter_layout, &too_long)};
    CHECK_TOLD(troupe_hub_post(hub, &broadcast, 0), TROUPE_EBODY, "type=lobby.enter text=\"nickname: ");
    troupe_hub_probe_close(&page);
    scene_close();
}

static void a_frequent_mistake_is_logged_once_and_hides_no_other(void)
{
    troupe_ref_t ref;
    scene_open();
    for (int i = 0; i < 1000; i++) {
        CHECK_ERR(troupe_node_lookup(scene.node, "shop", &ref), TROUPE_EINVAL);
        CHECK_ERR(send_too_long(0), TROUPE_EBODY);
    }
    CHECK_TOLD(troupe_node_lookup(scene.node, "/user", NULL), TROUPE_EINVAL, "ret_ref is NULL");
    CHECK_EQ_U64(scene.warnings, 3);
    scene_close();
}

/* The sink's mutex is held at the fork, so a child that logged would hang. */
static void a_forked_child_and_a_call_without_a_node_log_nothing(void)
{
    int status = -1;
    scene_open();
    CHECK_ERR(troupe_node_lookup(NULL, "shop", NULL), TROUPE_EINVAL);
    pthread_mutex_lock(&log_mutex);
    const pid_t child = fork();
    if (child == 0) {
        alarm(20);
        _exit(troupe_port_publish(scene.port, "", TROUPE_TYPE_TEXT, "", 0, 0) != TROUPE_EINVAL);
    }
    pthread_mutex_unlock(&log_mutex);
    CHECK(waitpid(child, &status, 0) == child && status == 0);
    CHECK_EQ_U64(scene.warnings, 0);
    scene_close();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_refused_message_names_its_field),
    CHECK_CASE(ordinary_mistakes_name_the_call_and_the_rule),
    CHECK_CASE(requests_and_replies_name_their_field),
    CHECK_CASE(a_hub_names_the_field_of_an_invalid_request),
    CHECK_CASE(a_frequent_mistake_is_logged_once_and_hides_no_other),
    CHECK_CASE(a_forked_child_and_a_call_without_a_node_log_nothing),
};

CHECK_MAIN("rpc.refused_calls", cases)
