/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of nodes that have different versions of a contract: what is compatible works both ways, what isn't is refused
 * with the reason, and everything else goes on. */

#include <troupe/troupe.h>

#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

#include "calc.h"
#include "rpc/internal.h"
#include "support/check.h"

#define UP_MS 20000u
#define METHODS_MAX 8u

/* ---- versions ---------------------------------------------------------------------------------- */

typedef struct version {
    troupe_method_t methods[METHODS_MAX];
    troupe_service_t service;
    uint8_t description[4096];
} version_t;

static version_t version_one;   /* As calc.h has it, but for the stream. */
static version_t version_two;   /* With a new method. */
static version_t version_three; /* `add` takes a line. */

/* Writes the description of its service. */
static void version_renew(version_t *version)
{
    const troupe_service_t *services[1] = {&version->service};
    const troupe_contract_t contract = {.name = "calc", .service_len = 1, .services = services};
    size_t size = 0;
    REQUIRE_OK(troupe_contract_describe(&contract, version->description,
                                        sizeof(version->description), &size));
    REQUIRE(size <= sizeof(version->description));
    version->service.description = version->description;
    version->service.description_size = size;
    version->service.hash = troupe_description_hash(version->description, size);
}

static void version_describe(version_t *version, uint32_t method_len)
{
    version->service = calc_desk_service;
    version->service.methods = version->methods;
    version->service.method_len = method_len;
    version_renew(version);
}

static void versions_make(void)
{
    version_t *const all[] = {&version_one, &version_two, &version_three};
    for (size_t i = 0; i < TRP_ARRAY_LEN(all); i++) {
        memcpy(all[i]->methods, calc_desk_service.methods, 6 * sizeof(troupe_method_t));
    }
    version_two.methods[6] = (troupe_method_t){.name = "extra", .number = 9};
    version_three.methods[0].request = &calc_line_layout;
    version_describe(&version_one, 6);
    version_describe(&version_two, 7);
    version_describe(&version_three, 6);
}

/* ---- servants ---------------------------------------------------------------------------------- */

static troupe_err_t any_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                            const void *request)
{
    const calc_pair_t *pair = request;
    const calc_sum_t sum = {pair->a + pair->b};
    (void)self;
    (void)state;
    return troupe_call_reply(call, &sum);
}

static troupe_err_t any_done(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const void *request)
{
    (void)self;
    (void)state;
    (void)call;
    (void)request;
    return TROUPE_OK;
}

static const troupe_method_fn any_functions[METHODS_MAX] = {any_add,  any_done, any_done, any_done,
                                                            any_done, any_done, any_done, any_done};

static void log_count(const troupe_log_record_t *record, void *user)
{
    if (strncmp(record->event, "contract.refused", strlen("contract.refused")) == 0) {
        atomic_fetch_add((_Atomic uint32_t *)user, 1);
    }
}

typedef struct scene {
    troupe_node_t *server;
    troupe_node_t *client;
    troupe_proxy_t *proxy;
    troupe_ref_t servant;
    _Atomic uint32_t refusals[2]; /* That the two have logged. */
} scene_t;

static troupe_node_t *node_up(const troupe_node_t *seed, _Atomic uint32_t *refusals)
{
    const char *address = seed != NULL ? troupe_node_address(seed) : NULL;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    options.bind = "127.0.0.1:0";
    options.dispatchers = 1;
    options.log = log_count;
    options.log_user = refusals;
    options.seeds = (troupe_string_list_t){&address, seed != NULL};
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_node_wait_up(node, UP_MS * (uint32_t)check_slowness()));
    return node;
}

static void scene_begin(scene_t *scene, const version_t *served, const version_t *called)
{
    memset(scene, 0, sizeof(*scene));
    versions_make();
    scene->server = node_up(NULL, &scene->refusals[0]);
    scene->client = node_up(scene->server, &scene->refusals[1]);
    const troupe_servant_t servant = {
        sizeof(servant), &served->service, any_functions, NULL, NULL, NULL};
    REQUIRE_OK(troupe_serve(scene->server, &servant, NULL, &scene->servant));
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    options.service = &called->service;
    REQUIRE_OK(troupe_proxy_open(scene->client, &options, &scene->proxy));
}

static void scene_end(scene_t *scene)
{
    troupe_proxy_close(&scene->proxy);
    CHECK_OK(troupe_node_stop(scene->client, 20000));
    troupe_node_destroy(&scene->client);
    CHECK_OK(troupe_node_stop(scene->server, 20000));
    troupe_node_destroy(&scene->server);
}

static void scene_check_add(const scene_t *scene, const version_t *called)
{
    const calc_pair_t pair = {40, 2};
    const troupe_request_t add = {scene->proxy, &called->methods[0], &pair, NULL};
    troupe_result_t result = TROUPE_RESULT_INIT;
    REQUIRE_OK(troupe_proxy_wait(scene->proxy, 10000 * (uint32_t)check_slowness()));
    REQUIRE_OK(troupe_proxy_call(&add, &result));
    CHECK_EQ_I64(((const calc_sum_t *)result.reply)->value, 42);
    troupe_result_free(&result);
}

/* ---- cases ------------------------------------------------------------------------------------- */

static void an_older_client_calls_a_newer_server(void)
{
    scene_t scene;
    scene_begin(&scene, &version_two, &version_one);
    scene_check_add(&scene, &version_one);
    scene_end(&scene);
    CHECK_EQ_U64(scene.refusals[0] + scene.refusals[1], 0);
}

static void a_newer_client_calls_an_older_server(void)
{
    scene_t scene;
    scene_begin(&scene, &version_one, &version_two);
    scene_check_add(&scene, &version_two);
    const troupe_request_t extra = {scene.proxy, &version_two.methods[6], NULL, NULL};
    CHECK_ERR(troupe_proxy_call(&extra, NULL), TROUPE_EMETHOD);
    /* As soon as one servant has the new method, that servant gets all its calls. */
    const troupe_servant_t newer = {sizeof(newer), &version_two.service, any_functions, NULL, NULL,
                                    NULL};
    REQUIRE_OK(troupe_serve(scene.client, &newer, NULL, &(troupe_ref_t){0}));
    for (uint32_t i = 0; i < 4; i++) {
        CHECK_OK(troupe_proxy_call(&extra, NULL));
    }
    scene_end(&scene);
    CHECK_EQ_U64(scene.refusals[0] + scene.refusals[1], 0);
}

/* The servant was too busy to describe itself, or its answer was lost. */
static void who_could_not_be_judged_is_judged_later(void)
{
    scene_t scene;
    trp_entry_t *entry = NULL;
    scene_begin(&scene, &version_two, &version_one);
    scene_check_add(&scene, &version_one);
    trp_service_directory_t *known = &trp_rpc_of(scene.client)->directory;
    REQUIRE_OK(trp_service_directory_open(known, &version_one.service, &entry));
    const trp_unjudged_t servant = {entry, scene.servant, version_two.service.hash, {0}};
    trp_service_directory_judge(known, &servant, TRP_JUDGEMENT_OPEN, NULL);
    const calc_pair_t pair = {40, 2};
    const troupe_request_t add = {scene.proxy, &version_one.methods[0], &pair, NULL};
    CHECK_ERR(troupe_proxy_call(&add, NULL), TROUPE_ENOTREADY);
    CHECK_EVENTUALLY(troupe_proxy_call(&add, NULL) == TROUPE_OK, 10000);
    trp_service_directory_judge(known, &servant, TRP_JUDGEMENT_OPEN, NULL);
    scene_check_add(&scene, &version_one);
    scene_end(&scene);
}

static void a_breaking_version_is_refused_with_the_reason(void)
{
    scene_t scene;
    scene_begin(&scene, &version_three, &version_one);
    CHECK_ERR(troupe_proxy_wait(scene.proxy, 3000), TROUPE_EVERSION);
    const calc_pair_t pair = {40, 2};
    const troupe_request_t add = {scene.proxy, &version_one.methods[0], &pair, NULL};
    troupe_result_t result = TROUPE_RESULT_INIT;
    CHECK_ERR(troupe_proxy_call(&add, &result), TROUPE_EVERSION);
    char here[32];
    char there[32];
    (void)snprintf(here, sizeof(here), "%016llx", (unsigned long long)version_one.service.hash);
    (void)snprintf(there, sizeof(there), "%016llx", (unsigned long long)version_three.service.hash);
    CHECK_NOT_NULL(strstr(result.text, here));
    CHECK_NOT_NULL(strstr(result.text, there));
    CHECK_NOT_NULL(strstr(result.text, " became "));
    /* Both sides' people can read why. */
    CHECK_EVENTUALLY(atomic_load(&scene.refusals[0]) == 1 && atomic_load(&scene.refusals[1]) == 1,
                     10000);
    /* Who has the same version is not concerned. */
    troupe_proxy_close(&scene.proxy);
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    options.service = &version_three.service;
    REQUIRE_OK(troupe_proxy_open(scene.client, &options, &scene.proxy));
    const troupe_request_t ping = {scene.proxy, &version_three.methods[2], NULL, NULL};
    CHECK_OK(troupe_proxy_call(&ping, NULL));
    troupe_result_free(&result);
    scene_end(&scene);
}

/* A compatible one, under the hash of who knows what. */
static void a_description_must_be_that_of_its_version(void)
{
    scene_t scene;
    static version_t forged;
    versions_make();
    forged = version_two;
    forged.service.methods = forged.methods;
    forged.service.description = forged.description;
    forged.service.hash ^= 1;
    scene_begin(&scene, &forged, &version_one);
    CHECK_EVENTUALLY(troupe_proxy_wait(scene.proxy, 100) == TROUPE_EVERSION, UP_MS);
    const calc_pair_t pair = {40, 2};
    const troupe_request_t add = {scene.proxy, &version_one.methods[0], &pair, NULL};
    troupe_result_t result = TROUPE_RESULT_INIT;
    CHECK_ERR(troupe_proxy_call(&add, &result), TROUPE_EVERSION);
    CHECK_NOT_NULL(strstr(result.text, "description is of another version"));
    troupe_result_free(&result);
    scene_end(&scene);
}

/* The proxy of the scene has seen to it that the client knows what the server serves. */
static void scene_aim(scene_t *scene, const version_t *called)
{
    troupe_proxy_close(&scene->proxy);
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    options.service = &called->service;
    options.servant = scene->servant;
    REQUIRE_OK(troupe_proxy_open(scene->client, &options, &scene->proxy));
}

static void who_has_the_reference_is_judged_too(void)
{
    scene_t scene;
    scene_begin(&scene, &version_two, &version_two);
    scene_check_add(&scene, &version_two);
    scene_aim(&scene, &version_one);
    scene_check_add(&scene, &version_one);
    scene_end(&scene);
    scene_begin(&scene, &version_three, &version_three);
    REQUIRE_OK(troupe_proxy_wait(scene.proxy, 10000 * (uint32_t)check_slowness()));
    scene_aim(&scene, &version_one);
    CHECK_ERR(troupe_proxy_wait(scene.proxy, 10000), TROUPE_EVERSION);
    const calc_pair_t pair = {40, 2};
    const troupe_request_t add = {scene.proxy, &version_one.methods[0], &pair, NULL};
    troupe_result_t result = TROUPE_RESULT_INIT;
    CHECK_ERR(troupe_proxy_call(&add, &result), TROUPE_EVERSION);
    CHECK_NOT_NULL(strstr(result.text, " became "));
    troupe_result_free(&result);
    scene_end(&scene);
}

static void a_servant_is_described_to_who_asks(void)
{
    scene_t scene;
    static uint8_t description[4096];
    size_t size = 0;
    scene_begin(&scene, &version_two, &version_two);
    scene_check_add(&scene, &version_two);
    troupe_result_t result = TROUPE_RESULT_INIT;
    const troupe_request_t ping = {scene.proxy, &version_two.methods[2], NULL, NULL};
    REQUIRE_OK(troupe_proxy_call(&ping, &result));
    troupe_ref_t servant = result.servant;
    CHECK_ERR(troupe_service_describe(scene.client, servant, description, 10, &size),
              TROUPE_ETOOBIG);
    CHECK_OK(
        troupe_service_describe(scene.client, servant, description, sizeof(description), &size));
    CHECK_EQ_BYTES(description, size, version_two.description,
                   version_two.service.description_size);
    troupe_result_free(&result);
    scene_end(&scene);
}

/* A client stays connected while the servant behind the endpoint is replaced. */
static void a_client_of_an_endpoint_meets_the_next_version(void)
{
    troupe_endpoint_options_t endpoint = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    const version_t *const versions[] = {&version_one, &version_two, &version_three};
    const troupe_err_t errors[] = {TROUPE_OK, TROUPE_OK, TROUPE_EVERSION};
    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_proxy_t *proxy = NULL;
    troupe_port_t *port = NULL;
    troupe_ref_t listener;
    _Atomic uint32_t refusals = 0;
    char url[128];
    versions_make();
    troupe_node_t *node = node_up(NULL, &refusals);
    endpoint.listener.address = "127.0.0.1:0";
    REQUIRE_OK(troupe_endpoint_open(node, &endpoint, &listener));
    REQUIRE_OK(troupe_listener_get(node, listener, &info));
    REQUIRE_OK(troupe_port_open(node, &port));
    (void)snprintf(url, sizeof(url), "troupe+tcp://%s", info.address);
    options.service = &version_one.service;
    options.address = url;
    REQUIRE_OK(troupe_proxy_open(NULL, &options, &proxy));
    const troupe_request_t ping = {proxy, &version_one.methods[CALC_PING], NULL, NULL};
    for (size_t i = 0; i < TRP_ARRAY_LEN(versions); i++) {
        const troupe_servant_t servant = {
            sizeof(servant), &versions[i]->service, any_functions, NULL, NULL, NULL};
        troupe_ref_t ref;
        /* The last servant is withdrawn a moment before its name is free. */
        REQUIRE(CHECK_EVENTUALLY(troupe_serve(node, &servant, NULL, &ref) == TROUPE_OK, UP_MS));
        CHECK_ERR(troupe_proxy_call(&ping, &result), errors[i]);
        troupe_port_kill(port, ref);
        CHECK_EVENTUALLY(troupe_proxy_call(&ping, &result) == TROUPE_ENOENT, UP_MS);
    }
    CHECK_OK(troupe_listener_get(node, listener, &info));
    CHECK_EQ_U64(info.accepted, 1);
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
    troupe_port_close(&port);
    CHECK_OK(troupe_node_stop(node, 20000));
    troupe_node_destroy(&node);
}

/* Both are served behind one endpoint while a change is rolled out: none has to be the client's own. */
static void a_client_of_an_endpoint_finds_the_version_that_fits(void)
{
    troupe_endpoint_options_t endpoint = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_serve_options_t serve = TROUPE_SERVE_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    const version_t *const clients[] = {&version_one, &version_two, &version_three};
    const version_t *const served[] = {&version_three, &version_two};
    const char *const names[] = {"three", "two"};
    troupe_ref_t ref;
    _Atomic uint32_t refusals = 0;
    char url[128];
    versions_make();
    troupe_node_t *node = node_up(NULL, &refusals);
    for (size_t i = 0; i < TRP_ARRAY_LEN(served); i++) {
        const troupe_servant_t servant = {
            sizeof(servant), &served[i]->service, any_functions, NULL, NULL, NULL};
        serve.name = names[i];
        REQUIRE_OK(troupe_serve(node, &servant, &serve, &ref));
    }
    endpoint.listener.address = "127.0.0.1:0";
    REQUIRE_OK(troupe_endpoint_open(node, &endpoint, &ref));
    REQUIRE_OK(troupe_listener_get(node, ref, &info));
    (void)snprintf(url, sizeof(url), "troupe+tcp://%s", info.address);
    options.address = url;
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        troupe_proxy_t *proxy = NULL;
        options.service = &clients[i]->service;
        REQUIRE_OK(troupe_proxy_open(NULL, &options, &proxy));
        const troupe_request_t ping = {proxy, &clients[i]->methods[CALC_PING], NULL, NULL};
        for (int k = 0; k < 4; k++) { /* Whoever's turn it is. */
            CHECK_OK(troupe_proxy_call(&ping, NULL));
        }
        troupe_proxy_close(&proxy);
    }
    CHECK_OK(troupe_node_stop(node, 20000));
    troupe_node_destroy(&node);
}

static _Atomic uint32_t begun;

/* Ends with its first call, and without an answer. */
static troupe_err_t any_leave(troupe_actor_t *self, void *state, troupe_call_t *call,
                              const void *request)
{
    troupe_due_t due;
    (void)state;
    (void)request;
    atomic_fetch_add(&begun, 1);
    troupe_stop(self);
    return troupe_call_defer(call, &due);
}

/* Two serve one version, and both leave what they have begun. Returns how often a call of the other version was made. */
static uint32_t count_attempts(const version_t *served, const version_t *called)
{
    static const troupe_method_fn functions[METHODS_MAX] = {
        any_leave, any_done, any_done, any_done, any_done, any_done, any_done, any_done};
    const troupe_servant_t servant = {
        sizeof(servant), &served->service, functions, NULL, NULL, NULL};
    troupe_serve_options_t serve = TROUPE_SERVE_OPTIONS_INIT;
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    _Atomic uint32_t refusals = 0;
    troupe_node_t *node = node_up(NULL, &refusals);
    troupe_proxy_t *proxy = NULL;
    troupe_ref_t ref;
    serve.name = "one";
    REQUIRE_OK(troupe_serve(node, &servant, &serve, &ref));
    serve.name = "two";
    REQUIRE_OK(troupe_serve(node, &servant, &serve, &ref));
    options.service = &called->service;
    REQUIRE_OK(troupe_proxy_open(node, &options, &proxy));
    REQUIRE_OK(troupe_proxy_wait(proxy, 10000 * (uint32_t)check_slowness()));
    const calc_pair_t pair = {40, 2};
    const troupe_request_t add = {proxy, &called->methods[0], &pair, NULL};
    atomic_store(&begun, 0);
    CHECK_ERR(troupe_proxy_call(&add, NULL), TROUPE_ESTOPPED);
    troupe_proxy_close(&proxy);
    CHECK_OK(troupe_node_stop(node, 20000));
    troupe_node_destroy(&node);
    CHECK_EQ_U64(refusals, 0);
    return atomic_load(&begun);
}

static void a_call_is_repeated_only_where_both_versions_allow_it(void)
{
    static version_t careful; /* As the first, but nothing is idempotent. */
    versions_make();
    memcpy(careful.methods, version_one.methods, sizeof(careful.methods));
    careful.methods[0].flags = 0;
    version_describe(&careful, 6);
    CHECK_EQ_U64(count_attempts(&version_two, &version_one), 2);
    CHECK_EQ_U64(count_attempts(&careful, &version_one), 1);
    CHECK_EQ_U64(count_attempts(&version_one, &careful), 1);
}

/* Else nobody could tell it from one that is new to the caller. */
static void who_calls_what_is_gone_is_refused_if_its_number_is_reserved(void)
{
    static const uint16_t reserved[] = {9};
    static version_t gone; /* Without the method that the second has. */
    scene_t scene;
    versions_make();
    gone = version_one;
    version_describe(&gone, 6);
    gone.service.reserved = reserved;
    gone.service.reserved_len = 1;
    version_renew(&gone);
    scene_begin(&scene, &gone, &version_two);
    CHECK_ERR(troupe_proxy_wait(scene.proxy, 3000), TROUPE_EVERSION);
    const calc_pair_t pair = {40, 2};
    const troupe_request_t add = {scene.proxy, &version_two.methods[0], &pair, NULL};
    troupe_result_t result = TROUPE_RESULT_INIT;
    CHECK_ERR(troupe_proxy_call(&add, &result), TROUPE_EVERSION);
    CHECK_NOT_NULL(strstr(result.text, "method 9 extra"));
    troupe_result_free(&result);
    scene_end(&scene);
}

static const check_case_t cases[] = {
    CHECK_CASE(an_older_client_calls_a_newer_server),
    CHECK_CASE(a_newer_client_calls_an_older_server),
    CHECK_CASE(who_could_not_be_judged_is_judged_later),
    CHECK_CASE(a_breaking_version_is_refused_with_the_reason),
    CHECK_CASE(a_description_must_be_that_of_its_version),
    CHECK_CASE(who_has_the_reference_is_judged_too),
    CHECK_CASE(a_servant_is_described_to_who_asks),
    CHECK_CASE(a_client_of_an_endpoint_meets_the_next_version),
    CHECK_CASE(a_client_of_an_endpoint_finds_the_version_that_fits),
    CHECK_CASE(a_call_is_repeated_only_where_both_versions_allow_it),
    CHECK_CASE(who_calls_what_is_gone_is_refused_if_its_number_is_reserved),
};

CHECK_MAIN("rpc.versions", cases)
