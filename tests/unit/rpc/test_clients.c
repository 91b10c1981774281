/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of callers that have all from the configuration: where a service is, whom they trust, who they are, how long they
 * wait. Their programs open a proxy by the service alone. */

#include <string.h>
#include <sys/stat.h>

#include "../gateway/papers.h"
#include "booth.h"

#define PATIENCE_MS 20000

/* Programs that are watched at their work shake hands slowly. */
static uint32_t patience_ms(void)
{
    return PATIENCE_MS * (uint32_t)check_slowness();
}

/* A node whose proxies call as `addresses` says, in YAML. */
typedef struct visitor {
    troupe_config_t *config;
    troupe_node_t *node;
    troupe_proxy_t *proxy;
} visitor_t;

static troupe_config_t *config_of(const char *addresses)
{
    char text[2048];
    troupe_config_t *config = NULL;
    (void)snprintf(text, sizeof(text), "services.addresses: {%s}\n", addresses);
    REQUIRE_OK(troupe_config_create(&config));
    REQUIRE_OK(troupe_config_load_text(config, "t.yaml", text, strlen(text)));
    return config;
}

static void visitor_open(visitor_t *visitor, const char *addresses)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    visitor->config = config_of(addresses);
    REQUIRE_OK(troupe_node_create(troupe_config_node_options(visitor->config), &visitor->node));
    REQUIRE_OK(troupe_node_start(visitor->node));
    options.service = &calc_desk_service;
    REQUIRE_OK(troupe_proxy_open(visitor->node, &options, &visitor->proxy));
}

static void visitor_close(visitor_t *visitor)
{
    troupe_proxy_close(&visitor->proxy);
    CHECK_OK(troupe_node_stop(visitor->node, PATIENCE_MS));
    troupe_node_destroy(&visitor->node);
    troupe_config_destroy(&visitor->config);
}

/* Asks the servant who calls. */
static void check_principal(troupe_proxy_t *proxy, const char *expected)
{
    const calc_line_t nothing = {{"", 0}};
    const troupe_request_t request = calc_request(proxy, CALC_ECHO, &nothing);
    troupe_result_t result = TROUPE_RESULT_INIT;
    CHECK_OK(troupe_proxy_call(&request, &result));
    const calc_line_t *who = result.reply;
    CHECK(who != NULL && troupe_text_equal(who->text, troupe_text_from(expected)));
    troupe_result_free(&result);
}

/* ---- cases ------------------------------------------------------------------------------------- */

static void certificates_are_the_configurations_business(void)
{
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_tls_options_t tls = TROUPE_TLS_OPTIONS_INIT;
    paper_t authority;
    paper_t server;
    paper_t client;
    visitor_t visitor;
    booth_t booth;
    char addresses[1024];
    papers_open();
    paper_make(&authority, "ca", "authority", NULL);
    paper_make(&server, "server", "localhost", &authority);
    paper_make(&client, "client", "ann", &authority);
    const troupe_tls_identity_t identity = {NULL, server.certificate_file, server.key_file};
    tls.identities = &identity;
    tls.identities_len = 1;
    tls.ca_file = authority.certificate_file;
    tls.verify = TROUPE_TLS_VERIFY_REQUIRED;
    options.listener.tls = &tls;
    booth_open(&booth, &options);
    (void)snprintf(addresses, sizeof(addresses),
                   "calc.desk.ca_file: %s, calc.desk: \"%s\", calc.desk.server_name: localhost, "
                   "calc.desk.certificate_file: %s, calc.desk.key_file: %s, "
                   "calc.desk.dispatch_timeout_ms: %u, calc.desk.connect_timeout_ms: %u, "
                   "calc.desk.timeout_ms: %u",
                   authority.certificate_file, booth.url, client.certificate_file, client.key_file,
                   patience_ms(), patience_ms(), patience_ms());
    visitor_open(&visitor, addresses);
    check_principal(visitor.proxy, "CN=ann");
    visitor_close(&visitor);
    booth_close(&booth);
    paper_free(&authority);
    paper_free(&server);
    paper_free(&client);
    papers_close();
}

static troupe_err_t greet_by_token(void *context, const troupe_guest_t *guest,
                                   troupe_text_t *ret_principal)
{
    (void)context;
    *ret_principal = troupe_text_from("ben");
    return troupe_text_equal(troupe_guest_header(guest, "token"), troupe_text_from("sesame"))
               ? TROUPE_OK
               : TROUPE_EPERM;
}

static void write_token(const char *path, const char *text, mode_t mode)
{
    FILE *out = fopen(path, "w");
    REQUIRE(out != NULL && fputs(text, out) >= 0 && fclose(out) == 0);
    REQUIRE(chmod(path, mode) == 0);
}

static void a_token_comes_from_a_file(void)
{
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    visitor_t visitor;
    booth_t booth;
    char path[96];
    char addresses[512];
    papers_open();
    (void)snprintf(path, sizeof(path), "%s/token", papers_folder);
    write_token(path, "sesame\n", 0600);
    options.greet = greet_by_token;
    booth_open(&booth, &options);
    (void)snprintf(addresses, sizeof(addresses),
                   "calc.desk: \"%s\", calc.desk.token_file: %s, calc.desk.dispatch_timeout_ms: %d",
                   booth.url, path, PATIENCE_MS);
    visitor_open(&visitor, addresses);
    check_principal(visitor.proxy, "ben");
    const troupe_header_t own = {troupe_text_from("token"), troupe_text_from("another user's")};
    const troupe_call_options_t with_own = {
        .size = sizeof(with_own), .headers = &own, .header_len = 1};
    troupe_request_t ping = calc_request(visitor.proxy, CALC_PING, NULL);
    ping.options = &with_own;
    CHECK_ERR(troupe_proxy_call(&ping, NULL), TROUPE_EPERM);
    visitor_close(&visitor);
    booth_close(&booth);
    papers_close();
}

static void a_services_name_may_begin_with_anothers(void)
{
    const char *items[] = {"bank=troupe+tcp://h:1", "bank.teller=troupe+tcp://h:2"};
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    options.service_addresses = (troupe_string_list_t){items, 2};
    CHECK_OK(troupe_node_create(&options, &node));
    troupe_node_destroy(&node);
}

static void bounds_hold_where_the_program_says_nothing(void)
{
    visitor_t visitor;
    booth_t booth;
    char addresses[512];
    troupe_slot_t *slots[2] = {NULL, NULL};
    booth_open(&booth, NULL);
    (void)snprintf(addresses, sizeof(addresses),
                   "calc.desk: \"%s\", calc.desk.timeout_ms: 200, calc.desk.calls_max: 1, "
                   "calc.desk.idle_ms: 60000, calc.desk.connect_timeout_ms: 5000",
                   booth.url);
    visitor_open(&visitor, addresses);
    const calc_pair_t pair = {1, 2};
    const troupe_request_t request = calc_request(visitor.proxy, CALC_LATER, &pair);
    REQUIRE_OK(troupe_proxy_begin(&request, &slots[0]));
    CHECK_ERR(troupe_proxy_begin(&request, &slots[1]), TROUPE_EFULL);
    CHECK_ERR(troupe_slot_take(&slots[0], NULL), TROUPE_ETIMEOUT); /* Nobody answers it. */
    visitor_close(&visitor);
    booth_close(&booth);
}

static void settings_hold_in_the_cluster_too(void)
{
    troupe_config_t *config = config_of("calc.desk: cluster, calc.desk.principal: shop, "
                                        "calc.other: \"troupe+tcp://127.0.0.1:1\"");
    troupe_node_options_t options = *troupe_config_node_options(config);
    troupe_proxy_options_t proxy_options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    booth_t booth;
    booth_open_node(&booth, &options);
    proxy_options.service = &calc_desk_service;
    REQUIRE_OK(troupe_proxy_open(booth.node, &proxy_options, &proxy));
    check_principal(proxy, "shop");
    troupe_proxy_close(&proxy);
    proxy_options.principal = "ann"; /* What the program says counts more. */
    REQUIRE_OK(troupe_proxy_open(booth.node, &proxy_options, &proxy));
    check_principal(proxy, "ann");
    troupe_proxy_close(&proxy);
    proxy_options.principal =
        NULL; /* And of a place that it names the configuration says nothing. */
    proxy_options.servant = booth.servant;
    REQUIRE_OK(troupe_proxy_open(booth.node, &proxy_options, &proxy));
    check_principal(proxy, "");
    troupe_proxy_close(&proxy);
    booth_close(&booth);
    troupe_config_destroy(&config);
}

static void check_complaint(const char *addresses, const char *error)
{
    troupe_config_t *config = config_of(addresses);
    char expected[512];
    (void)snprintf(expected, sizeof(expected), "configuration: services.addresses: %s\n", error);
    CHECK_ERR(troupe_config_check(config), TROUPE_ECONFIG);
    CHECK_EQ_STR(troupe_config_errors(config), expected);
    troupe_config_destroy(&config);
}

static void errors_say_what_to_do(void)
{
    check_complaint("a.b: \"host:1\"", "a.b: an address is troupe+tcp://host:port, "
                                       "troupe+tls://host:port or the word cluster");
    check_complaint("a.b.ca_file: ca.pem",
                    "a.b.ca_file: is a setting of a service that isn't in the map; add it with its "
                    "address, or with the word cluster");
    check_complaint("a.b: cluster, a.b.idle_ms: 5, a.b.idle_ms.idle_ms: 5",
                    "a.b.idle_ms: is of use with an endpoint's address only");
    check_complaint(
        "a.b: cluster, a.b.calls_max: 5, a.b.calls_max.idle_ms: 5",
        "a.b.calls_max.idle_ms: is a setting of a service that isn't in the map; add it "
        "with its address, or with the word cluster");
    check_complaint("a.b: cluster, a.b.timeout: 5",
                    "a.b.timeout: there is no such setting; did you mean timeout_ms?");
    check_complaint("a.b: cluster, a.b.timeout_ms: soon",
                    "a.b.timeout_ms: is no whole number above 0");
    check_complaint("a.b: \"troupe+tcp://h:1\", a.b.ca_file: ca.pem",
                    "a.b.ca_file: is of use with an address troupe+tls://host:port only");
    check_complaint("a.b: cluster, a.b.idle_ms: 5",
                    "a.b.idle_ms: is of use with an endpoint's address only");
    check_complaint("a.b: \"troupe+tcp://h:1\", a.b.principal: ann",
                    "a.b.principal: is of no use with an endpoint, which finds out itself who "
                    "calls; give certificate_file or token_file");
    check_complaint("a.b: \"troupe+tls://h:1\", a.b.key_file: key.pem",
                    "a.b: certificate_file and key_file need each other");
    check_complaint("a.b: \"troupe+tcp://h:1\", a.b.token_file: /nowhere/token",
                    "a.b.token_file: /nowhere/token: can't be read: No such file or directory");
}

static void check_token_complaint(const char *addresses, const char *path, const char *problem)
{
    char error[400];
    (void)snprintf(error, sizeof(error), "a.b.token_file: %s%s", path, problem);
    check_complaint(addresses, error);
}

static void a_token_that_others_can_read_is_refused(void)
{
    char path[96];
    char addresses[256];
    papers_open();
    (void)snprintf(path, sizeof(path), "%s/token", papers_folder);
    (void)snprintf(addresses, sizeof(addresses), "a.b: \"troupe+tcp://h:1\", a.b.token_file: %s",
                   path);
    write_token(path, "sesame\n", 0644);
    check_token_complaint(addresses, path, ": is open to other users; chmod 600 it");
    write_token(path, "\n", 0600);
    check_token_complaint(addresses, path,
                          ":2: there is no token in the file, or one beyond 3,072 bytes");
    char token[3074];
    memset(token, 'a', sizeof(token) - 1);
    token[sizeof(token) - 1] = '\0';
    write_token(path, token, 0600);
    check_token_complaint(addresses, path,
                          ":1: there is no token in the file, or one beyond 3,072 bytes");
    papers_close();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_services_name_may_begin_with_anothers),
    CHECK_CASE(certificates_are_the_configurations_business),
    CHECK_CASE(a_token_comes_from_a_file),
    CHECK_CASE(bounds_hold_where_the_program_says_nothing),
    CHECK_CASE(settings_hold_in_the_cluster_too),
    CHECK_CASE(errors_say_what_to_do),
    CHECK_CASE(a_token_that_others_can_read_is_refused),
};

CHECK_MAIN("rpc.clients", cases)
