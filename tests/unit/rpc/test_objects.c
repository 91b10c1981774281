/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Calls within a node: the struct itself goes and comes back, unless the other side has other tables. What it was shows
 * in the figures, which count the bytes that went. */

#include <troupe/troupe.h>

#include <stdatomic.h>
#include <string.h>

#include "base/memory.h"
#include "calc.h"
#include "rpc/frame.h"
#include "rpc/payload.h"
#include "support/check.h"

#define PAIR_PACKED 5u /* Bytes of {1, 2}. */
#define PAIR_OBJECT (8u + sizeof(calc_pair_t))
#define SUM_OBJECT (8u + sizeof(calc_sum_t))

static _Atomic int64_t desk_noted;
static _Atomic bool desk_has_no_memory; /* For its answers. */

/* ---- the servant ------------------------------------------------------------------------------- */

static troupe_err_t desk_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const calc_pair_t *request)
{
    const calc_sum_t sum = {request->a + request->b};
    (void)self;
    (void)state;
    return request->a < 0
               ? troupe_call_raise(call, &calc_too_large_layout, &(calc_too_large_t){request->a})
               : troupe_call_reply(call, &sum);
}

static troupe_err_t desk_note(troupe_actor_t *self, void *state, troupe_call_t *call,
                              const calc_pair_t *request)
{
    (void)self;
    (void)state;
    (void)call;
    atomic_fetch_add(&desk_noted, request->a);
    return TROUPE_OK;
}

/* The text lies in the message: what it is answered with is a copy of that. */
static troupe_err_t desk_echo(troupe_actor_t *self, void *state, troupe_call_t *call,
                              const calc_line_t *request)
{
    (void)self;
    (void)state;
    if (atomic_load(&desk_has_no_memory)) {
        trp_memory_fail_after(0);
        troupe_err_t err = troupe_call_reply(call, request);
        CHECK_GT_U64(trp_memory_fail_off(), 0);
        CHECK_ERR(err, TROUPE_ENOMEM);
    }
    return troupe_call_reply(call, request);
}

/* The same so many times as its first byte says. */
static troupe_err_t desk_lines(troupe_actor_t *self, void *state, troupe_call_t *call,
                               const calc_line_t *request)
{
    (void)self;
    (void)state;
    for (char i = '0'; i < request->text.data[0]; i++) {
        CHECK_OK(troupe_call_reply(call, request));
    }
    return troupe_call_raise(call, &calc_too_large_layout, &(calc_too_large_t){9}) == TROUPE_EINVAL
               ? troupe_call_end(call)
               : TROUPE_EFAILED;
}

static const calc_desk_methods_t desk_methods = {
    .add = desk_add, .note = desk_note, .echo = desk_echo, .lines = desk_lines};

typedef struct scene {
    troupe_node_t *node;
    troupe_ref_t servant;
    troupe_proxy_t *proxy;
} scene_t;

/* Messages that a dump has shown with this text. */
static _Atomic uint32_t desk_shown;

#define SHOWN_TEXT "to be read"

static void log_note(const troupe_log_record_t *record, void *user)
{
    (void)user;
    for (size_t i = 0; i < record->field_count; i++) {
        atomic_fetch_add(&desk_shown, strstr(record->fields[i].value, SHOWN_TEXT) != NULL);
    }
}

static void scene_begin_with(scene_t *scene, const troupe_serve_options_t *serve,
                             troupe_proxy_options_t *options)
{
    troupe_node_options_t node_options = TROUPE_NODE_OPTIONS_INIT;
    const troupe_servant_t servant = calc_desk_servant(&desk_methods, NULL);
    atomic_store(&desk_noted, 0);
    atomic_store(&desk_has_no_memory, false);
    node_options.dispatchers = 2;
    node_options.log = log_note;
    REQUIRE_OK(troupe_node_create(&node_options, &scene->node));
    REQUIRE_OK(troupe_node_start(scene->node));
    REQUIRE_OK(troupe_serve(scene->node, &servant, serve, &scene->servant));
    if (serve != NULL && serve->is_private) {
        options->servant = scene->servant;
    }
    REQUIRE_OK(troupe_proxy_open(scene->node, options, &scene->proxy));
}

static void scene_begin(scene_t *scene)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    options.service = &calc_desk_service;
    scene_begin_with(scene, NULL, &options);
}

static void scene_end(scene_t *scene)
{
    troupe_proxy_close(&scene->proxy);
    CHECK_OK(troupe_node_stop(scene->node, 5000));
    troupe_node_destroy(&scene->node);
}

/* ---- what went --------------------------------------------------------------------------------- */

/* Of the servant. */
typedef struct figures {
    const char *method;
    uint64_t calls;
    uint64_t bytes_in;
    uint64_t bytes_out; /* Counted once the answer has left. */
} figures_t;

static void figures_note(void *user, const troupe_method_stats_t *stats)
{
    figures_t *figures = user;
    if (strcmp(stats->method, figures->method) == 0) {
        figures->calls = stats->calls;
        figures->bytes_in = stats->bytes_in;
        figures->bytes_out = stats->bytes_out;
    }
}

static figures_t figures_of(const scene_t *scene, const char *method)
{
    figures_t figures = {.method = method};
    troupe_service_stats(scene->node, figures_note, &figures);
    return figures;
}

static void check_add(troupe_proxy_t *proxy, troupe_text_t key)
{
    const calc_pair_t pair = {1, 2};
    troupe_call_options_t options = TROUPE_CALL_OPTIONS_INIT;
    troupe_request_t request = calc_request(proxy, CALC_ADD, &pair);
    troupe_result_t result = TROUPE_RESULT_INIT;
    options.key = key;
    request.options = &options;
    if (CHECK_OK(troupe_proxy_call(&request, &result))) {
        CHECK_EQ_I64(((const calc_sum_t *)result.reply)->value, 3);
    }
    troupe_result_free(&result);
}

static void threads_send_objects(void)
{
    scene_t scene;
    scene_begin(&scene);
    const calc_pair_t pair = {1, 2};
    const troupe_request_t note = calc_request(scene.proxy, CALC_NOTE, &pair);
    check_add(scene.proxy, troupe_text_from(""));
    CHECK_OK(troupe_proxy_send(&note));
    CHECK_EVENTUALLY(atomic_load(&desk_noted) == 1, 10000);
    CHECK_EQ_U64(figures_of(&scene, "add").bytes_in, PAIR_OBJECT);
    CHECK_EVENTUALLY(figures_of(&scene, "add").bytes_out == SUM_OBJECT, 10000);
    CHECK_EQ_U64(figures_of(&scene, "note").bytes_in, PAIR_OBJECT);
    scene_end(&scene);
}

/* Whoever has the call: a host hands it on as it is. */
static void all_instances_take_objects(void)
{
    for (uint32_t mode = TROUPE_INSTANCE_SINGLE; mode <= TROUPE_INSTANCE_KEY; mode++) {
        for (int is_private = 0; is_private < 2; is_private++) {
            scene_t scene;
            troupe_serve_options_t serve = TROUPE_SERVE_OPTIONS_INIT;
            troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
            serve.instances = (troupe_instances_t)mode;
            serve.is_private = is_private != 0;
            options.service = &calc_desk_service;
            scene_begin_with(&scene, &serve, &options);
            check_add(scene.proxy, troupe_text_from(mode == TROUPE_INSTANCE_KEY ? "key" : ""));
            CHECK_GE_U64(figures_of(&scene, "add").bytes_in, PAIR_OBJECT);
            CHECK_EVENTUALLY(figures_of(&scene, "add").bytes_out >= SUM_OBJECT, 10000);
            scene_end(&scene);
        }
    }
}

/* Two copies of one contract may differ in what the compiler made of them. */
static void other_tables_get_it_packed(void)
{
    scene_t scene;
    troupe_service_t twin = calc_desk_service;
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    options.service = &twin;
    scene_begin_with(&scene, NULL, &options);
    check_add(scene.proxy, troupe_text_from(""));
    CHECK_EQ_U64(figures_of(&scene, "add").bytes_in, PAIR_PACKED);
    scene_end(&scene);
}

/* ---- actors ------------------------------------------------------------------------------------ */

typedef struct caller {
    troupe_proxy_t *proxy;
    _Atomic uint32_t results;
} caller_t;

static troupe_err_t caller_on_sum(troupe_actor_t *self, void *state, const troupe_result_t *result,
                                  void *context)
{
    (void)self;
    (void)state;
    if (CHECK_OK(result->error)) {
        CHECK_EQ_I64(((const calc_sum_t *)result->reply)->value, 3);
    }
    atomic_fetch_add(&((caller_t *)context)->results, 1);
    return TROUPE_OK;
}

static troupe_err_t caller_on_limit(troupe_actor_t *self, void *state,
                                    const troupe_result_t *result, void *context)
{
    (void)self;
    (void)state;
    CHECK_ERR(result->error, TROUPE_ERAISED);
    REQUIRE(result->reply != NULL);
    CHECK_EQ_I64(((const calc_too_large_t *)result->reply)->limit, -7);
    atomic_fetch_add(&((caller_t *)context)->results, 1);
    return TROUPE_OK;
}

static char line_text[100000];

static troupe_err_t caller_on_line(troupe_actor_t *self, void *state, const troupe_result_t *result,
                                   void *context)
{
    const troupe_text_t text = {line_text, sizeof(line_text)};
    (void)self;
    (void)state;
    if (CHECK_OK(result->error)) {
        CHECK(troupe_text_equal(((const calc_line_t *)result->reply)->text, text));
    }
    atomic_fetch_add(&((caller_t *)context)->results, 1);
    return TROUPE_OK;
}

static troupe_err_t caller_init(troupe_actor_t *self, void *state, const void *args)
{
    caller_t *caller = *(caller_t *const *)args;
    const calc_pair_t pair = {1, 2};
    const calc_pair_t low = {-7, 0};
    const calc_line_t line = {{line_text, sizeof(line_text)}};
    const troupe_request_t add = calc_request(caller->proxy, CALC_ADD, &pair);
    const troupe_request_t raise = calc_request(caller->proxy, CALC_ADD, &low);
    const troupe_request_t echo = calc_request(caller->proxy, CALC_ECHO, &line);
    const troupe_request_t note = calc_request(caller->proxy, CALC_NOTE, &pair);
    (void)state;
    CHECK_OK(troupe_proxy_ask(self, &add, caller_on_sum, caller));
    CHECK_OK(troupe_proxy_ask(self, &raise, caller_on_limit, caller));
    CHECK_OK(troupe_proxy_ask(self, &echo, caller_on_line, caller));
    return troupe_proxy_send(&note);
}

static troupe_err_t caller_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static void actors_send_objects(void)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .name = "caller", .init = caller_init, .receive = caller_receive};
    troupe_spawn_options_t spawn = TROUPE_SPAWN_OPTIONS_INIT;
    scene_t scene;
    scene_begin(&scene);
    caller_t caller = {.proxy = scene.proxy};
    caller_t *argument = &caller;
    troupe_ref_t ref;
    memset(line_text, 'x', sizeof(line_text));
    spawn.args = &argument;
    spawn.args_size = sizeof(argument);
    REQUIRE_OK(troupe_node_spawn(scene.node, &behavior, &spawn, &ref));
    CHECK_EVENTUALLY(atomic_load(&caller.results) == 3, 10000);
    CHECK_EVENTUALLY(atomic_load(&desk_noted) == 1, 10000);
    CHECK_EQ_U64(figures_of(&scene, "add").bytes_in, 2 * PAIR_OBJECT);
    CHECK_EVENTUALLY(figures_of(&scene, "add").bytes_out == 2 * SUM_OBJECT, 10000);
    CHECK_GE_U64(figures_of(&scene, "echo").bytes_in, sizeof(calc_line_t) + sizeof(line_text));
    CHECK_EQ_U64(figures_of(&scene, "note").bytes_in, PAIR_OBJECT);
    scene_end(&scene);
}

/* ---- streams ----------------------------------------------------------------------------------- */

static void lines_note(void *user, const troupe_proxy_stats_t *stats)
{
    if (strcmp(stats->method, "lines") == 0) {
        *(uint64_t *)user = stats->bytes_in;
    }
}

/* Many of them leave in one answer. */
static void streams_bring_objects(void)
{
    scene_t scene;
    scene_begin(&scene);
    const calc_line_t line = {TROUPE_TEXT("7 bytes")};
    const troupe_request_t request = calc_request(scene.proxy, CALC_LINES, &line);
    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_slot_t *slot = NULL;
    uint64_t bytes = 0;
    REQUIRE_OK(troupe_proxy_begin(&request, &slot));
    for (int i = 0; i < 7; i++) {
        REQUIRE_OK(troupe_slot_next(slot, 10000, &result));
        CHECK(troupe_text_equal(((const calc_line_t *)result.reply)->text, line.text));
    }
    CHECK_ERR(troupe_slot_next(slot, 10000, &result), TROUPE_EEND);
    troupe_slot_cancel(&slot);
    troupe_result_free(&result);
    troupe_proxy_stats(scene.node, lines_note, &bytes);
    CHECK_GE_U64(bytes, 7 * (8 + sizeof(calc_line_t) + line.text.size));
    scene_end(&scene);
}

/* ---- being looked at --------------------------------------------------------------------------- */

static void check_echo(const scene_t *scene, const char *text, size_t size)
{
    const calc_line_t line = {{text, size}};
    const troupe_request_t request = calc_request(scene->proxy, CALC_ECHO, &line);
    troupe_result_t result = TROUPE_RESULT_INIT;
    if (CHECK_OK(troupe_proxy_call(&request, &result))) {
        CHECK(troupe_text_equal(((const calc_line_t *)result.reply)->text, line.text));
    }
    troupe_result_free(&result);
}

static void a_dump_shows_what_objects_say(void)
{
    scene_t scene;
    scene_begin(&scene);
    atomic_store(&desk_shown, 0);
    CHECK_OK(troupe_service_dump(scene.node, "calc.desk", true));
    check_echo(&scene, SHOWN_TEXT, strlen(SHOWN_TEXT));
    /* By the caller and by the servant, which shows its answer after it has sent it. */
    CHECK_EVENTUALLY(atomic_load(&desk_shown) == 4, 10000);
    scene_end(&scene);
}

/* ---- bounds and memory ------------------------------------------------------------------------- */

static void what_is_too_large_for_an_object_is_packed(void)
{
    scene_t scene;
    scene_begin(&scene);
    const size_t size = TRP_OBJECT_SIZE_MAX;
    char *text = trp_alloc(size);
    REQUIRE(text != NULL);
    memset(text, 'y', size);
    check_echo(&scene, text, size - sizeof(calc_line_t));
    const uint64_t object = figures_of(&scene, "echo").bytes_in;
    CHECK_GT_U64(object, size);
    check_echo(&scene, text, size);
    CHECK_EQ_U64(figures_of(&scene, "echo").bytes_in - object, size + 1 + 1 + 5);
    trp_free(text);
    scene_end(&scene);
}

static void what_may_not_be_sent_is_refused_at_once(void)
{
    scene_t scene;
    scene_begin(&scene);
    const calc_line_t line = {TROUPE_TEXT("\xff")};
    const troupe_request_t request = calc_request(scene.proxy, CALC_ECHO, &line);
    CHECK_ERR(troupe_proxy_call(&request, NULL), TROUPE_EBODY);
    CHECK_EQ_U64(figures_of(&scene, "echo").calls, 0);
    scene_end(&scene);
}

/* A caller without memory has an error or an answer, and the next call is like any other. */
static void a_call_without_memory_leaves_nothing(void)
{
    scene_t scene;
    scene_begin(&scene);
    memset(line_text, 'z', sizeof(line_text));
    const calc_line_t line = {{line_text, sizeof(line_text)}};
    const troupe_request_t request = calc_request(scene.proxy, CALC_ECHO, &line);
    uint64_t failed = 1;
    check_echo(&scene, line_text, sizeof(line_text));
    for (uint64_t at = 0; failed > 0; at++) {
        troupe_result_t result = TROUPE_RESULT_INIT;
        trp_memory_fail_once(at);
        troupe_err_t err = troupe_proxy_call(&request, &result);
        failed = trp_memory_fail_off();
        CHECK(failed > 0 || err == TROUPE_OK);
        CHECK(err == TROUPE_OK || err == TROUPE_ENOMEM || err == TROUPE_EOVERLOAD);
        CHECK((err == TROUPE_OK) == (result.reply != NULL));
        troupe_result_free(&result);
        check_echo(&scene, line_text, sizeof(line_text));
    }
    scene_end(&scene);
}

static void an_answer_without_memory_leaves_the_call_open(void)
{
    scene_t scene;
    scene_begin(&scene);
    memset(line_text, 'z', sizeof(line_text));
    atomic_store(&desk_has_no_memory, true);
    check_echo(&scene, line_text, 50000);
    scene_end(&scene);
}

/* ---- forgery ----------------------------------------------------------------------------------- */

/* Who can name a type can't send objects, whatever the frame says. */
static void a_flag_alone_makes_no_object(void)
{
    scene_t scene;
    uint8_t frame[TRP_REQUEST_SIZE + 64];
    troupe_type_t type = {0};
    troupe_port_t *port = NULL;
    size_t size = 0;
    const calc_pair_t pair = {5, 2};
    const trp_request_t head = {
        .kind = TRP_REQUEST_CALL,
        .flags = TRP_REQUEST_ONEWAY | TRP_REQUEST_LOCAL | TRP_REQUEST_OBJECT,
        .method = 2,
        .contract = calc_desk_service.hash,
    };
    scene_begin(&scene);
    trp_request_put(frame, &head);
    REQUIRE_OK(
        troupe_layout_pack(&calc_pair_layout, &pair, frame + TRP_REQUEST_SIZE, 64, &size, NULL));
    CHECK_ERR(troupe_type_find(scene.node, "troupe.call.local", &type), TROUPE_ENOENT);
    REQUIRE_OK(troupe_type_find(scene.node, "troupe.call", &type));
    REQUIRE_OK(troupe_port_open(scene.node, &port));
    CHECK_OK(troupe_port_tell(port, scene.servant, troupe_ref_none(), type, frame,
                              TRP_REQUEST_SIZE + size, 1000));
    CHECK_EVENTUALLY(atomic_load(&desk_noted) == 5, 10000);
    troupe_port_close(&port);
    scene_end(&scene);
}

static const check_case_t cases[] = {
    CHECK_CASE(threads_send_objects),
    CHECK_CASE(actors_send_objects),
    CHECK_CASE(all_instances_take_objects),
    CHECK_CASE(other_tables_get_it_packed),
    CHECK_CASE(streams_bring_objects),
    CHECK_CASE(a_dump_shows_what_objects_say),
    CHECK_CASE(what_is_too_large_for_an_object_is_packed),
    CHECK_CASE(what_may_not_be_sent_is_refused_at_once),
    CHECK_CASE(a_call_without_memory_leaves_nothing),
    CHECK_CASE(an_answer_without_memory_leaves_the_call_open),
    CHECK_CASE(a_flag_alone_makes_no_object),
};

CHECK_MAIN("rpc.objects", cases)
