/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of the API for short programs: troupe_join, topics by name, and types that register themselves. */

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <troupe/troupe.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/memory.h"
#include "base/text.h"
#include "market.troupe.h"
#include "node/node_private.h"
#include "support/check.h"

#define WAIT_MS 20000
#define QUIET "admin.socket: none\n"
#define SERVER QUIET "node.bind: 127.0.0.1:0\n"

typedef struct price {
    int64_t cents;
} price_t;
TROUPE_STRUCT(price, "test.price");

static troupe_joined_t *server;
static troupe_joined_t *guest;
static char failure[1024];
static char warning[1024];

static void note_failure(const troupe_log_record_t *record, void *user)
{
    if (strcmp(record->event, "node.join_failed") == 0) {
        (void)trp_text_copy(user, sizeof(failure), record->fields[0].value);
    } else if (strcmp(record->event, "node.options") == 0) {
        (void)trp_text_copy(warning, sizeof(warning), record->fields[0].value);
    }
}

static troupe_err_t join(const char *seeds, const char *defaults, troupe_joined_t **ret_joined)
{
    failure[0] = '\0';
    return troupe_join(
        TROUPE_WITH(join, .seeds = seeds, .defaults = defaults, .log = note_failure, .log_user = failure), ret_joined);
}

static const troupe_node_options_t *in_force(const troupe_joined_t *joined)
{
    return &trp_node_of(joined->node)->settings.values.node;
}

static void seeds_alone_make_a_guest(void)
{
    REQUIRE_OK(join(NULL, SERVER, &server));
    CHECK(!in_force(server)->guest);
    const char *const defaults[] = {QUIET, SERVER, SERVER "cluster.guest: false"};
    for (size_t i = 0; i < TRP_ARRAY_LEN(defaults); i++) {
        REQUIRE_OK(join(troupe_node_address(server->node), defaults[i], &guest));
        CHECK(in_force(guest)->guest == (i < 2));
        CHECK_OK(troupe_leave(&guest));
    }
    CHECK_OK(troupe_leave(&server));
    CHECK_OK(troupe_leave(&server));
}

static void seeds_and_a_fixed_port_make_a_server(void)
{
    char fixed[128];
    troupe_joined_t *second = NULL;
    REQUIRE_OK(join(NULL, SERVER, &server));
    /* The first server holds this port on 127.0.0.1, so no other test gets it. */
    const char *seed = troupe_node_address(server->node);
    trp_text_format(fixed, sizeof(fixed), QUIET "node.bind: 127.0.0.2%s", strchr(seed, ':'));
    REQUIRE_OK(join(seed, fixed, &second));
    CHECK(!in_force(second)->guest);
    CHECK_OK(troupe_leave(&second));
    CHECK_OK(troupe_leave(&server));
}

/* NOLINTBEGIN(concurrency-mt-unsafe): no node runs while the environment changes. */
static void a_later_source_wins(void)
{
    char path[] = "/tmp/troupe-joined-XXXXXX";
    const int fd = mkstemp(path);
    REQUIRE(dprintf(fd, "node.name: file\ncluster.name: file\n") > 0 && close(fd) == 0);
    setenv("TROUPE_CONFIG", path, 1);
    setenv("TROUPE_NODE_NAME", "variable", 1);
    REQUIRE_OK(join(NULL, QUIET "cluster.name: program", &server));
    CHECK_EQ_STR(in_force(server)->name, "variable");
    CHECK_EQ_STR(in_force(server)->cluster_name, "file");
    CHECK_OK(troupe_leave(&server));
    unlink(path);
    CHECK_ERR(join(NULL, QUIET, &server), TROUPE_ECONFIG);
    CHECK(strstr(failure, path) != NULL);
    unsetenv("TROUPE_CONFIG");
    unsetenv("TROUPE_NODE_NAME");
}

static void a_join_needs_no_folder_for_its_admin_socket(void)
{
    setenv("XDG_RUNTIME_DIR", "/dev/null", 1);
    REQUIRE_OK(troupe_join(NULL, &server));
    CHECK_OK(troupe_leave(&server));
    unsetenv("XDG_RUNTIME_DIR");
}
/* NOLINTEND(concurrency-mt-unsafe) */

static void check_fails(const char *seeds, const char *defaults, troupe_err_t err, const char *text)
{
    CHECK_ERR(join(seeds, defaults, &guest), err);
    CHECK(guest == NULL);
    if (strstr(failure, text) == NULL) {
        CHECK_EQ_STR(failure, text);
    }
}

static void a_guest_takes_a_servers_file_and_a_server_checks_it(void)
{
    static const char password[] = QUIET "store.url_file: /missing/url\n";
    static const char *const sections[] = {QUIET "fleet:\n  silent_ms: 5\n  name: a\n",
                                           QUIET "fleet.silent_ms: 5\nfleet.url: a\n"};
    REQUIRE_OK(join(NULL, SERVER, &server));
    const char *seed = troupe_node_address(server->node);
    REQUIRE_OK(join(seed, password, &guest));
    CHECK_OK(troupe_leave(&guest));
    check_fails(NULL, password, TROUPE_ECONFIG, "store.url_file");
    for (size_t i = 0; i < TRP_ARRAY_LEN(sections); i++) {
        REQUIRE_OK(join(seed, sections[i], &guest));
        CHECK(strstr(warning, ":2: fleet: this guest does not know the section") != NULL);
        CHECK_OK(troupe_leave(&guest));
        check_fails(NULL, sections[i], TROUPE_ECONFIG, "fleet: unknown key");
    }
    check_fails(seed, QUIET "clustr:\n  name: shop", TROUPE_ECONFIG, "clustr: unknown key");
    check_fails(seed, QUIET "secruity.insecure: true", TROUPE_ECONFIG, "security.insecure?");
    check_fails(seed, QUIET "cluster:\n  nmae: shop", TROUPE_ECONFIG, "cluster.name?");
    check_fails(seed, QUIET "seeds: a", TROUPE_ECONFIG, "cluster.seeds?");
    CHECK_OK(troupe_leave(&server));
}

static void a_failed_join_says_why(void)
{
    char taken[128];
    REQUIRE_OK(join(NULL, SERVER, &server));
    const char *address = troupe_node_address(server->node);
    trp_text_format(taken, sizeof(taken), QUIET "node.bind: %s", address);
    check_fails(NULL, taken, TROUPE_EADDRINUSE, address);
    trp_text_format(taken, sizeof(taken), SERVER "link.direct: true\nlink.direct_port: %s", strchr(address, ':') + 1);
    check_fails(NULL, taken, TROUPE_EADDRINUSE, "change link.direct_port");
    trp_text_format(taken, sizeof(taken), QUIET "monitor.address: %s", address);
    check_fails(address, taken, TROUPE_EADDRINUSE, "change monitor.address");
    check_fails(address, QUIET "cluster.name: shop", TROUPE_ECLUSTER, "yours is shop");
    check_fails("127.0.0.1:1", QUIET "node.join_timeout_ms: 200", TROUPE_ETIMEOUT, "seed 127.0.0.1:1: ");
    check_fails("a..invalid:1", QUIET, TROUPE_ECONFIG, "a..invalid:1");
    check_fails("no port", QUIET, TROUPE_ECONFIG, "cluster.seeds");
    check_fails(NULL, "cluster.nmae: x", TROUPE_ECONFIG, "cluster.name");
    CHECK_ERR(troupe_join(NULL, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_join(&(troupe_join_options_t){.size = 1}, &guest), TROUPE_EINVAL);
    CHECK_OK(troupe_leave(&server));
}

/* No socket can connect to the broadcast address of loopback. */
#define NO_ROUTE "127.255.255.255:1"

typedef struct late_seed {
    const char *address;
    uint32_t delay_ms;
    const char *path;
} late_seed_t;

static void supply_seed(const troupe_log_record_t *record, void *user)
{
    const late_seed_t *seed = user;
    if (strcmp(record->event, "node.waits_for_seed") == 0) {
        usleep(seed->delay_ms * 1000);
        CHECK_OK(trp_file_replace(seed->path, seed->address, strlen(seed->address)));
    }
}

static troupe_err_t join_late(const char *address, uint32_t delay_ms, uint32_t timeout_ms)
{
    char path[] = "/tmp/troupe-joined-XXXXXX";
    char text[128];
    late_seed_t seed = {address, delay_ms, path};
    const int fd = mkstemp(path);
    REQUIRE(dprintf(fd, NO_ROUTE) > 0 && close(fd) == 0);
    trp_text_format(text, sizeof(text), QUIET "cluster.seeds_file: %s\nnode.join_timeout_ms: %u", path, timeout_ms);
    const troupe_err_t err =
        troupe_join(TROUPE_WITH(join, .defaults = text, .log = supply_seed, .log_user = &seed), &guest);
    unlink(path);
    return err;
}

static void a_guest_waits_for_a_route_within_its_joins_time(void)
{
    REQUIRE_OK(join(NULL, SERVER, &server));
    CHECK_OK(join_late(troupe_node_address(server->node), 0, WAIT_MS));
    CHECK_OK(troupe_leave(&guest));
    CHECK_OK(troupe_leave(&server));
    check_fails(NO_ROUTE, QUIET "node.join_timeout_ms: 200", TROUPE_ECONFIG, NO_ROUTE);
    const uint64_t since = trp_clock_now();
    CHECK_ERR(join_late("127.0.0.1:1", 2000, 4000), TROUPE_ETIMEOUT);
    CHECK_LT_U64(trp_clock_now() - since, trp_clock_from_ms(6400));
}

static troupe_err_t join_at_once(const char *seeds, const char *defaults)
{
    return troupe_join(TROUPE_WITH(join, .seeds = seeds, .defaults = defaults, .log = note_failure, .log_user = failure,
                                   .no_wait = true),
                       &guest);
}

static void check_join_is_answered(const char *seeds, const char *defaults, troupe_err_t expected)
{
    troupe_letter_t *letter = nullptr;
    troupe_err_t err = TROUPE_EINTERNAL;
    REQUIRE_OK(join_at_once(seeds, defaults));
    REQUIRE_OK(troupe_inbox_receive(guest->inbox, WAIT_MS, &letter));
    CHECK(troupe_letter_answer(letter, nullptr, &err));
    CHECK_ERR(err, expected);
    troupe_letter_free(&letter);
    CHECK_OK(troupe_leave(&guest));
}

static void a_join_that_does_not_wait_is_answered_by_a_letter(void)
{
    REQUIRE_OK(join(NULL, SERVER, &server));
    const char *seed = troupe_node_address(server->node);
    check_join_is_answered(seed, QUIET, TROUPE_OK);
    check_join_is_answered(seed, QUIET "cluster.name: shop", TROUPE_ECLUSTER);
    check_join_is_answered(nullptr, QUIET, TROUPE_OK); /* A lone node is up before its inbox is open. */
    CHECK_OK(troupe_leave(&server));
}

static void a_join_that_does_not_wait_needs_no_server(void)
{
    troupe_letter_t *letter = nullptr;
    CHECK_ERR(join_at_once(NO_ROUTE, QUIET), TROUPE_ECONFIG);

    REQUIRE_OK(join_at_once("127.0.0.1:1", QUIET));
    CHECK_ERR(troupe_inbox_receive(guest->inbox, 0, &letter), TROUPE_EAGAIN);
    CHECK_ERR(troupe_port_publish(guest->port, "news", TROUPE_TYPE_TEXT, "a", 1, 0), TROUPE_EFULL);
    CHECK_ERR(
        troupe_port_history_append(guest->port, "news", &(troupe_history_retention_t){0}, TROUPE_TYPE_TEXT, "a", 1, 0),
        TROUPE_EFULL);
    CHECK_OK(troupe_leave(&guest));
}

static void a_guest_avoids_its_servers_direct_port_and_socket(void)
{
    static const char *const locks[] = {"a.lock", "a.2.lock"};
    char folder[] = "/tmp/troupe-joined-XXXXXX";
    char text[256];
    REQUIRE(mkdtemp(folder) != NULL);
    const size_t size = trp_text_format(text, sizeof(text), "node.bind: 127.0.0.1:0\nadmin.socket: %s/a\n", folder);
    REQUIRE_OK(join(NULL, text, &server));
    check_fails(NULL, text, TROUPE_EADDRINUSE, "change admin.socket");
    const char *address = troupe_node_address(server->node);
    trp_text_format(text + size, sizeof(text) - size, "link.direct: true\nlink.direct_port: %s",
                    strchr(address, ':') + 1);
    CHECK_OK(join(address, text, &guest));
    CHECK_OK(troupe_leave(&guest));
    CHECK_OK(troupe_leave(&server));
    for (size_t i = 0; i < TRP_ARRAY_LEN(locks); i++) {
        trp_text_format(text, sizeof(text), "%s/%s", folder, locks[i]);
        unlink(text);
    }
    CHECK(rmdir(folder) == 0);
}

static void a_join_without_memory_leaks_nothing(void)
{
    const int64_t live = trp_memory_live();
    for (uint64_t i = 0, failures = 1; failures > 0; i++) {
        trp_memory_fail_once(i);
        if (join(NULL, QUIET, &server) == TROUPE_OK) {
            (void)TROUPE_TYPE_OF(server->node, price);
        }
        failures = trp_memory_fail_off();
        CHECK(server != NULL ? TROUPE_TYPE_OF(server->node, price).id != 0 : failures > 0);
        CHECK_OK(troupe_leave(&server));
        REQUIRE(trp_memory_live() == live);
    }
}

static troupe_err_t pricer_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    CHECK_ERR(troupe_leave(&server), TROUPE_ETHREAD);
    CHECK_ERR(troupe_topic_subscribe(self, NULL, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_topic_subscribe(self, "", NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_topic_subscribe(self, "quotes*", NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_topic_publish(self, NULL, NULL, TROUPE_TYPE_TEXT, "", 0), TROUPE_EINVAL);
    TROUPE_TRY(troupe_topic_subscribe(self, "prices", NULL));
    TROUPE_TRY(troupe_topic_unsubscribe(self, "prices", NULL));
    return TROUPE_SUBSCRIBE(self, market_quote, "quotes.*", TROUPE_WITH(subscribe, .group = "pricers"));
}

/* Gets neither an acknowledgement nor its own prices. */
static troupe_err_t pricer_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    const market_quote_t *quote = TROUPE_BODY_OF(self, market_quote, message);
    CHECK(quote != NULL && TROUPE_BODY_OF(self, price, message) == NULL);
    if (quote == NULL) {
        return TROUPE_ETYPE;
    }
    const price_t price = {(int64_t)quote->price};
    TROUPE_TRY(troupe_topic_publish(self, "prices", NULL, TROUPE_BODY(self, price, &price)));
    TROUPE_TRY(troupe_topic_publish(self, "prices", TROUPE_WITH(publish, .to = TROUPE_TO_ALL),
                                    TROUPE_BODY(self, price, &price)));
    return troupe_reply(self, TROUPE_BODY(self, market_quote, quote));
}

static void check_price(uint32_t cents)
{
    troupe_letter_t *letter = NULL;
    const market_quote_t sent = {.symbol = troupe_text_from("tea"), .price = cents, .place = MARKET_PLACE_NEW_YORK};
    REQUIRE_OK(troupe_inbox_request(guest->inbox, "quotes.tea", NULL, TROUPE_BODY(guest->node, market_quote, &sent),
                                    WAIT_MS, &letter, &(size_t){1}));
    const market_quote_t *quote = TROUPE_BODY_OF(guest->node, market_quote, troupe_letter_message(letter));
    CHECK(quote != NULL && (uint32_t)quote->price == cents && memcmp(quote->symbol.data, "tea", 3) == 0);
    troupe_letter_free(&letter);
    for (int i = 0; i < 2; i++) {
        REQUIRE_OK(troupe_inbox_receive(guest->inbox, WAIT_MS, &letter));
        const price_t *price = TROUPE_BODY_OF(guest->node, price, troupe_letter_message(letter));
        CHECK(price != NULL && price->cents == cents);
        troupe_letter_free(&letter);
    }
}

/* Over direct lanes, the waiting thread decodes the contract's replies itself. */
static void typed_messages_cross_nodes_that_number_them_differently(void)
{
    static const troupe_behavior_t pricer = {sizeof(pricer), "pricer", .init = pricer_init, .receive = pricer_receive};
    REQUIRE_OK(join(NULL, SERVER "link.direct: true", &server));
    REQUIRE_OK(troupe_node_spawn(server->node, &pricer, NULL, NULL));
    REQUIRE_OK(join(troupe_node_address(server->node), QUIET "link.direct: true", &guest));
    REQUIRE_OK(TROUPE_REGISTER(guest->node, price));
    REQUIRE_OK(troupe_inbox_subscribe(guest->inbox, "prices", TROUPE_WITH(subscribe, .cluster = true)));
    for (uint32_t cents = 0; cents < 200; cents++) {
        check_price(cents);
    }
    CHECK(TROUPE_TYPE_OF(guest->node, price).id != TROUPE_TYPE_OF(server->node, price).id);
    CHECK(!guest->node->runtime->types.has_own_codec);
    CHECK_OK(troupe_leave(&guest));
    CHECK_OK(troupe_leave(&server));
}

static void a_type_whose_name_is_taken_is_not_sent(void)
{
    const market_quote_t quote = MARKET_QUOTE_INIT;
    REQUIRE_OK(join(NULL, QUIET, &server));
    troupe_node_t *node = server->node;
    REQUIRE_OK(troupe_type_register(node, TROUPE_WITH(type, .name = "market.quote"), &(troupe_type_t){0}));
    CHECK_ERR(TROUPE_REGISTER(node, market_quote), TROUPE_EEXIST);
    CHECK_ERR(troupe_port_publish(server->port, "quotes", TROUPE_BODY(node, market_quote, &quote), 0), TROUPE_ETYPE);
    CHECK(TROUPE_BODY_OF(node, market_quote, &(troupe_message_t){.body = ""}) == NULL);
    CHECK(troupe_type_resolve(NULL, price_type).id == 0 && troupe_type_resolve(node, NULL).id == 0);
    CHECK_OK(troupe_leave(&server));
}

/* Leaves with one unread message, and returns the result. */
static troupe_err_t leave_unread(const char *group, const troupe_confirm_options_t *options)
{
    troupe_topic_t topic;
    REQUIRE_OK(join(troupe_node_address(server->node), QUIET, &guest));
    REQUIRE_OK(troupe_inbox_subscribe(guest->inbox, "other", TROUPE_WITH(subscribe, .group = "workers")));
    REQUIRE_OK(troupe_inbox_subscribe(guest->inbox, "jobs", TROUPE_WITH(subscribe, .group = group, .cluster = true)));
    REQUIRE_OK(troupe_topic_open(server->node, "jobs", 4, NULL, &topic));
    REQUIRE_OK(troupe_port_publish_confirmed(server->port, topic, options, TROUPE_TYPE_TEXT, "", 0, NULL));
    return troupe_leave(&guest);
}

static void a_leave_reports_lost_jobs_but_no_unread_news(void)
{
    REQUIRE_OK(join(NULL, SERVER, &server));
    CHECK_OK(leave_unread(NULL, NULL));
    CHECK_ERR(leave_unread("workers", TROUPE_WITH(confirm, .to_groups = true)), TROUPE_ETIMEOUT);
    CHECK_ERR(
        leave_unread("workers", TROUPE_WITH(confirm, .to_groups = true, .routing = TROUPE_ROUTING_HASH, .key = 7)),
        TROUPE_ETIMEOUT);
    CHECK_OK(troupe_leave(&server));
}

static void a_leave_reports_a_job_with_a_key_beside_a_plain_subscription(void)
{
    troupe_topic_t topic;
    REQUIRE_OK(join(NULL, SERVER, &server));
    REQUIRE_OK(join(troupe_node_address(server->node), QUIET, &guest));
    REQUIRE_OK(troupe_inbox_subscribe(guest->inbox, "news", NULL));
    REQUIRE_OK(
        troupe_inbox_subscribe(guest->inbox, "jobs", TROUPE_WITH(subscribe, .group = "workers", .cluster = true)));
    REQUIRE_OK(troupe_topic_open(server->node, "jobs", 4, NULL, &topic));
    REQUIRE_OK(troupe_port_publish_confirmed(
        server->port, topic, TROUPE_WITH(confirm, .to_groups = true, .routing = TROUPE_ROUTING_HASH, .key = 7),
        TROUPE_TYPE_TEXT, "", 0, NULL));
    CHECK_ERR(troupe_leave(&guest), TROUPE_ETIMEOUT);
    CHECK_OK(troupe_leave(&server));
}

static void rejoin_and_reconnect_are_two_names_of_one_option(void)
{
    REQUIRE_OK(troupe_join(TROUPE_WITH(join, .defaults = SERVER), &server));
    const char *const defaults[] = {QUIET, QUIET "node.reconnect: false", QUIET "node.rejoin: false"};
    for (size_t i = 0; i < TRP_ARRAY_LEN(defaults); i++) {
        REQUIRE_OK(troupe_join(TROUPE_WITH(join, .seeds = troupe_node_address(server->node), .defaults = defaults[i]),
                               &guest));
        CHECK(in_force(guest)->no_rejoin == (i != 0));
        CHECK_OK(troupe_leave(&guest));
    }
    CHECK_OK(troupe_leave(&server));
}

static bool matches(const char *pattern, const char *topic)
{
    return troupe_topic_matches(pattern, troupe_text_from(topic));
}

static void a_pattern_matches_as_a_subscription_does(void)
{
    CHECK(matches("a.*.c", "a.b.c") && matches("a.>", "a.b.c") && matches("a.b", "a.b") && matches(">", "a"));
    CHECK(!matches("a.*", "a.b.c") && !matches("a.>", "a") && !matches("a.b", "a.bc") && !matches("a.b", "a.*"));
    CHECK(!matches("a.>.c", "a.b.c") && !matches("a*", "a*") && !matches("", "a") && !matches(nullptr, "a"));
    CHECK(!matches(">", "") && !matches(">", nullptr));
    CHECK(troupe_topic_matches("a.b", (troupe_text_t){.data = "a.b.c", .size = 3}));
}

static void a_thread_spawns_a_router(void)
{
    troupe_ref_t router;
    troupe_ref_t found;
    troupe_letter_t *letter = nullptr;
    REQUIRE_OK(join(NULL, QUIET, &server));
    const troupe_ref_t routee = troupe_inbox_ref(server->inbox);
    const troupe_router_options_t options = {
        .route = TROUPE_ROUTE_BROADCAST, .name = "all", .routees = &routee, .routees_len = 1};

    REQUIRE_OK(troupe_node_router_spawn(server->node, &options, &router));
    CHECK_OK(troupe_node_lookup(server->node, "/user/all", &found));
    CHECK(troupe_ref_equal(found, router));
    CHECK_OK(troupe_port_tell(server->port, router, troupe_ref_none(), TROUPE_TYPE_TEXT, "a", 1, WAIT_MS));
    CHECK_OK(troupe_inbox_receive(server->inbox, WAIT_MS, &letter));
    troupe_letter_free(&letter);

    CHECK_ERR(troupe_node_router_spawn(server->node, &options, &router), TROUPE_EEXIST);
    CHECK_ERR(troupe_node_router_spawn(server->node, nullptr, &router), TROUPE_EINVAL);
    CHECK_ERR(troupe_node_router_spawn(nullptr, &options, &router), TROUPE_EINVAL);
    CHECK_OK(troupe_leave(&server));
}

static const check_case_t cases[] = {
    CHECK_CASE(seeds_alone_make_a_guest),
    CHECK_CASE(seeds_and_a_fixed_port_make_a_server),
    CHECK_CASE(a_later_source_wins),
    CHECK_CASE(a_guest_takes_a_servers_file_and_a_server_checks_it),
    CHECK_CASE(a_join_needs_no_folder_for_its_admin_socket),
    CHECK_CASE(a_failed_join_says_why),
    CHECK_CASE(a_guest_waits_for_a_route_within_its_joins_time),
    CHECK_CASE(a_join_that_does_not_wait_is_answered_by_a_letter),
    CHECK_CASE(a_join_that_does_not_wait_needs_no_server),
    CHECK_CASE(a_pattern_matches_as_a_subscription_does),
    CHECK_CASE(a_thread_spawns_a_router),
    CHECK_CASE(a_guest_avoids_its_servers_direct_port_and_socket),
    CHECK_CASE(a_join_without_memory_leaks_nothing),
    CHECK_CASE(typed_messages_cross_nodes_that_number_them_differently),
    CHECK_CASE(a_type_whose_name_is_taken_is_not_sent),
    CHECK_CASE(a_leave_reports_lost_jobs_but_no_unread_news),
    CHECK_CASE(a_leave_reports_a_job_with_a_key_beside_a_plain_subscription),
    CHECK_CASE(rejoin_and_reconnect_are_two_names_of_one_option),
};

CHECK_MAIN("contracts.joined", cases)
