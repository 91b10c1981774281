/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of services that the configuration declares. */

#include <troupe/troupe.h>

#include <string.h>

#include "calc.h"
#include "support/check.h"

static troupe_err_t plain_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                              const calc_pair_t *request)
{
    (void)self;
    (void)state;
    return troupe_call_reply(call, &(calc_sum_t){request->a + request->b});
}

static troupe_err_t plain_secret(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    (void)self;
    (void)state;
    (void)call;
    return TROUPE_OK;
}

static const calc_desk_methods_t plain_methods = {.add = plain_add, .secret = plain_secret};

static troupe_config_t *config_of(const char *text)
{
    troupe_config_t *config = NULL;
    REQUIRE_OK(troupe_config_create(&config));
    REQUIRE_OK(troupe_config_load_text(config, "t.yaml", text, strlen(text)));
    return config;
}

static troupe_node_t *node_of(const troupe_config_t *config)
{
    troupe_node_t *node = NULL;
    REQUIRE_OK(troupe_node_create(troupe_config_node_options(config), &node));
    REQUIRE_OK(troupe_node_start(node));
    return node;
}

static void node_end(troupe_node_t *node, troupe_config_t *config)
{
    CHECK_OK(troupe_node_stop(node, 20000));
    troupe_node_destroy(&node);
    troupe_config_destroy(&config);
}

static troupe_err_t call_as(troupe_node_t *node, const char *principal, int method, const char *key)
{
    const calc_pair_t pair = {1, 2};
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_call_options_t call = TROUPE_CALL_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    options.service = &calc_desk_service;
    options.principal = principal;
    call.key = troupe_text_from(key);
    REQUIRE_OK(troupe_proxy_open(node, &options, &proxy));
    troupe_request_t request = calc_request(proxy, method, method == CALC_ADD ? &pair : NULL);
    request.options = &call;
    troupe_err_t err = troupe_proxy_call(&request, NULL);
    troupe_proxy_close(&proxy);
    return err;
}

/* ---- cases ------------------------------------------------------------------------------------- */

static void what_is_named_is_served_as_it_says(void)
{
    troupe_config_t *config = config_of("services:\n"
                                        "  serve:\n"
                                        "    calc.desk.instances_max: 2\n"
                                        "    calc.desk: key\n"
                                        "  permits: {ann: look keys, ben: look}\n");
    troupe_node_t *node = node_of(config);
    const troupe_servant_t servant = calc_desk_servant(&plain_methods, NULL);
    CHECK_OK(troupe_config_serve(config, NULL, &servant, 1));
    CHECK_ERR(call_as(node, NULL, CALC_ADD, "a"), TROUPE_ENOENT);
    REQUIRE_OK(troupe_config_serve(config, node, &servant, 1));
    CHECK_OK(call_as(node, NULL, CALC_ADD, "a"));
    CHECK_OK(call_as(node, "ann", CALC_SECRET, "b"));
    CHECK_ERR(call_as(node, "ben", CALC_SECRET, "b"), TROUPE_EPERM);
    CHECK_ERR(call_as(node, "an", CALC_SECRET, "b"), TROUPE_EPERM);
    CHECK_ERR(call_as(node, NULL, CALC_SECRET, "b"), TROUPE_EPERM);
    CHECK_ERR(call_as(node, NULL, CALC_ADD, "c"), TROUPE_EFULL);
    CHECK_ERR(call_as(node, NULL, CALC_ADD, NULL), TROUPE_EINVAL);
    node_end(node, config);
}

static void what_is_not_named_is_not_served(void)
{
    troupe_config_t *config = config_of("node: {name: quiet}\n");
    troupe_node_t *node = node_of(config);
    const troupe_servant_t servant = calc_desk_servant(&plain_methods, NULL);
    CHECK_OK(troupe_config_serve(config, node, &servant, 1));
    CHECK_ERR(call_as(node, NULL, CALC_ADD, NULL), TROUPE_ENOENT);
    node_end(node, config);
}

#define CHECK_COMPLAINT(text, errors)                                                              \
    do {                                                                                           \
        const troupe_servant_t servant = calc_desk_servant(&plain_methods, NULL);                  \
        troupe_config_t *config = config_of(text);                                                 \
        CHECK_ERR(troupe_config_serve(config, NULL, &servant, 1), TROUPE_ECONFIG);                 \
        CHECK_EQ_STR(troupe_config_errors(config), (errors));                                      \
        troupe_config_destroy(&config);                                                            \
    } while (0)

static void errors_say_what_and_where(void)
{
    CHECK_COMPLAINT("services:\n  serve: {calc.dusk: single, shop: key}\n",
                    "t.yaml:2: services.serve: this program has no service calc.dusk; did you mean "
                    "calc.desk?\n"
                    "t.yaml:2: services.serve: this program has no service shop\n");
    CHECK_COMPLAINT("\nservices.serve: {calc.desk: many}\n",
                    "t.yaml:2: services.serve: calc.desk: \"many\" is no way to have instances; "
                    "give single, call, caller or key\n");
    CHECK_COMPLAINT("services.serve: {calc.desk: key, calc.desk.idle_ms: soon}\n",
                    "t.yaml:1: services.serve: calc.desk.idle_ms: is no whole number above 0\n");
    CHECK_COMPLAINT("services.serve: {calc.desk: key, calc.desk.idle: 5}\n",
                    "t.yaml:1: services.serve: calc.desk.idle: there is no such setting; see "
                    "docs/reference/options.md, Services\n");
    CHECK_COMPLAINT("services.serve: {calc.desk.idle_ms: 5}\n",
                    "t.yaml:1: services.serve: calc.desk has settings, but isn't to be served; add "
                    "calc.desk: single\n");
}

static void wrong_arguments_are_refused(void)
{
    troupe_config_t *config = config_of("node: {name: quiet}\n");
    troupe_servant_t servant = calc_desk_servant(&plain_methods, NULL);
    CHECK_ERR(troupe_config_serve(NULL, NULL, &servant, 1), TROUPE_EINVAL);
    CHECK_ERR(troupe_config_serve(config, NULL, NULL, 1), TROUPE_EINVAL);
    servant.size--;
    CHECK_ERR(troupe_config_serve(config, NULL, &servant, 1), TROUPE_EINVAL);
    CHECK_OK(troupe_config_serve(config, NULL, NULL, 0));
    troupe_config_destroy(&config);
}

static const check_case_t cases[] = {
    CHECK_CASE(what_is_named_is_served_as_it_says),
    CHECK_CASE(what_is_not_named_is_not_served),
    CHECK_CASE(errors_say_what_and_where),
    CHECK_CASE(wrong_arguments_are_refused),
};

CHECK_MAIN("rpc.config", cases)
