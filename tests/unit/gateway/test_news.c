/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What actors are told of: single failures of handshakes and connectors, and the episodes of a listener. */

#include <troupe/gateway.h>

#include "base/clock.h"
#include "tls_client.h"

#define KINDS ((size_t)TROUPE_NEWS_GAVE_UP + 1)

static lobby_t lobby;
static paper_t authority, server;
static troupe_tls_identity_t identity;
static troupe_tls_options_t tls;
static troupe_connect_options_t options;

/* ---- who reads the news ---------------------------------------------------------------------- */

typedef struct page {
    _Atomic uint64_t events;
    _Atomic uint64_t count; /* Of all of them. */
    _Atomic uint64_t target;
    char text[TROUPE_EVENT_TEXT_SIZE]; /* Of the first; read after `events`. */
} page_t;

static page_t pages[KINDS];
static page_t overs[KINDS]; /* With TROUPE_NEWS_OVER. */

static troupe_err_t reader_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_events_subscribe(self, TROUPE_EVENT_GATEWAY);
}

static troupe_err_t reader_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    troupe_event_t event;
    (void)self;
    (void)state;
    REQUIRE(message->size == sizeof(event));
    memcpy(&event, message->body, sizeof(event));
    const uint32_t kind = event.reason & ~(uint32_t)TROUPE_NEWS_OVER;
    if (kind < KINDS) {
        page_t *page = kind == event.reason ? &pages[kind] : &overs[kind];
        if (atomic_load(&page->events) == 0) {
            memcpy(page->text, event.text, sizeof(page->text));
            atomic_store(&page->target, event.target.id);
        }
        atomic_fetch_add(&page->count, event.count);
        atomic_fetch_add(&page->events, 1);
    }
    return TROUPE_OK;
}

static const troupe_behavior_t reader_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "reader",
    .init = reader_init,
    .receive = reader_receive,
};

/* ---- the scene ------------------------------------------------------------------------------- */

static const troupe_behavior_t echo_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "echo",
    .receive = lobby_echo,
};

/* With so many dispatchers; 0: the default. */
static void begin(uint32_t dispatchers)
{
    troupe_ref_t reader;
    memset(pages, 0, sizeof(pages));
    memset(overs, 0, sizeof(overs));
    papers_open();
    paper_make(&authority, "authority", "Test Authority", NULL);
    paper_make(&server, "server", "chat.test", &authority);
    identity = (troupe_tls_identity_t){NULL, server.certificate_file, server.key_file};
    tls = (troupe_tls_options_t)TROUPE_TLS_OPTIONS_INIT;
    tls.identities = &identity;
    tls.identities_len = 1;
    tls.ca_file = authority.certificate_file;
    tls.verify = TROUPE_TLS_VERIFY_REQUIRED;
    lobby_prepare(&lobby, &echo_behavior);
    lobby.options.tls = &tls;
    lobby.runtime.dispatchers = dispatchers;
    options = (troupe_connect_options_t)TROUPE_CONNECT_OPTIONS_INIT;
    options.session.behavior = &echo_behavior;
    options.session.framing = lobby.options.session.framing;
    options.backoff_min_ms = 1;
    options.backoff_max_ms = 1;
    lobby_begin(&lobby);
    REQUIRE_OK(troupe_node_spawn(&lobby.stage.node, &reader_behavior, NULL, &reader));
    REQUIRE_OK(troupe_node_listen(&lobby.stage.node, &lobby.options, &lobby.listener));
}

static void finish(void)
{
    lobby_close(&lobby);
    paper_free(&authority);
    paper_free(&server);
    papers_close();
}

/* An address where nobody listens: its socket is bound, and stays so. */
static int reserve(char ret_address[32])
{
    struct sockaddr_in address = {.sin_family = AF_INET};
    socklen_t size = sizeof(address);
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    REQUIRE(bind(fd, (const struct sockaddr *)&address, sizeof(address)) == 0);
    REQUIRE(getsockname(fd, (struct sockaddr *)&address, &size) == 0);
    (void)snprintf(ret_address, 32, "127.0.0.1:%u", (unsigned)ntohs(address.sin_port));
    return fd;
}

/* ---- cases ----------------------------------------------------------------------------------- */

static void a_failed_handshake_is_told_with_the_client_and_the_reason(void)
{
    const tls_wish_t wish = {.version = TLS1_3_VERSION}; /* And no certificate. */
    const page_t *page = &pages[TROUPE_NEWS_HANDSHAKE_FAILED];
    struct sockaddr_in own;
    socklen_t size = sizeof(own);
    char expected[96];
    tls_client_t client;
    begin(0);
    CHECK_FALSE(tls_client_enter(&client, lobby_info(&lobby).address, &wish));
    REQUIRE(getsockname(client.fd, (struct sockaddr *)&own, &size) == 0);
    tls_client_leave(&client);
    CHECK_EVENTUALLY(atomic_load(&page->events) == 1, STAGE_PATIENCE_MS);
    (void)snprintf(expected, sizeof(expected), "127.0.0.1:%u: peer did not return a certificate",
                   (unsigned)ntohs(own.sin_port));
    CHECK_STR(page->text, expected);
    CHECK_EQ_U64(atomic_load(&page->count), 1);
    CHECK_EQ_U64(atomic_load(&page->target), lobby.listener.id);
    finish();
}

/* Says something that is no handshake. */
static void fail(void)
{
    char byte = 0;
    int fd = client_connect(&lobby);
    CHECK_TRUE(client_write(fd, "no hello", 8));
    while (recv(fd, &byte, 1, 0) > 0) {
    }
    (void)close(fd);
}

/* However long it takes: of a dispatcher there are ten at once, and ten a second. */
static void a_flood_of_failed_handshakes_is_no_flood_of_events_and_all_are_accounted_for(void)
{
    enum { LEN = 500 };
    const page_t *page = &pages[TROUPE_NEWS_HANDSHAKE_FAILED];
    uint64_t sent = 0;
    begin(1);
    uint64_t began = trp_clock_now();
    while (sent < LEN) {
        fail();
        sent++;
    }
    CHECK_EVENTUALLY(lobby_info(&lobby).handshakes_failed == LEN, STAGE_PATIENCE_MS);
    CHECK_EVENTUALLY(atomic_load(&page->events) > 0, STAGE_PATIENCE_MS);
    uint64_t events = atomic_load(&page->events);
    CHECK_LE_U64(events, 11 + 10 * (trp_clock_now() - began) / TRP_NS_PER_S);
    /* One that is told tells of those before it. */
    while (atomic_load(&page->count) < sent && sent < 1000 * LEN) {
        fail();
        sent++;
        (void)CHECK_WAIT(atomic_load(&page->count) == sent, 200);
    }
    CHECK_EQ_U64(atomic_load(&page->count), sent);
    finish();
}

static void a_connector_that_fails_tells_why_and_at_last_that_it_gives_up(void)
{
    const page_t *failed = &pages[TROUPE_NEWS_CONNECT_FAILED];
    const page_t *gave_up = &pages[TROUPE_NEWS_GAVE_UP];
    char address[32];
    char expected[96];
    troupe_ref_t connector;
    begin(0);
    int fd = reserve(address);
    options.address = address;
    options.attempts_max = 3;
    REQUIRE_OK(troupe_node_connect(&lobby.stage.node, &options, &connector));
    CHECK_EVENTUALLY(atomic_load(&gave_up->events) == 1, STAGE_PATIENCE_MS);
    (void)snprintf(expected, sizeof(expected), "%s: Connection refused", address);
    CHECK_EQ_U64(atomic_load(&failed->events), 2);
    CHECK_STR(failed->text, expected);
    CHECK_STR(gave_up->text, expected);
    CHECK_EQ_U64(atomic_load(&failed->target), connector.id);
    CHECK_EQ_U64(atomic_load(&gave_up->target), connector.id);
    CHECK_EQ_U64(atomic_load(&pages[TROUPE_NEWS_HANDSHAKE_FAILED].events), 0);
    (void)close(fd);
    finish();
}

/* ---- episodes -------------------------------------------------------------------------------- */

/* The lobby's listener is one more, without TLS. */
static void listen_plainly(void)
{
    lobby.options.tls = NULL;
    REQUIRE_OK(troupe_node_listen(&lobby.stage.node, &lobby.options, &lobby.listener));
}

/* It has begun with one client, and no other kind has. */
static void check_episode(troupe_gateway_news_t kind, const char *words)
{
    const page_t *page = &pages[kind];
    CHECK_EVENTUALLY(atomic_load(&page->events) > 0, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&page->count), 1);
    CHECK_EQ_U64(atomic_load(&page->target), lobby.listener.id);
    CHECK_NOT_NULL(strstr(page->text, words));
    for (size_t i = TROUPE_NEWS_FULL; i <= TROUPE_NEWS_SLOW; i++) {
        CHECK_EQ_U64(atomic_load(&pages[i].events), i == kind);
    }
}

static void failing_handshakes_are_an_episode_whose_end_counts_them_all(void)
{
    const page_t *over = &overs[TROUPE_NEWS_HANDSHAKES];
    begin(1);
    fail();
    check_episode(TROUPE_NEWS_HANDSHAKES, "handshakes fail");
    if (check_count(0, 1) == 1) { /* It is over after ten quiet seconds. */
        fail();
        fail();
        CHECK_EVENTUALLY(atomic_load(&over->events) == 1, 2 * STAGE_PATIENCE_MS);
        CHECK_EQ_U64(atomic_load(&over->count), 3);
        CHECK_NOT_NULL(strstr(over->text, ": over"));
        check_episode(TROUPE_NEWS_HANDSHAKES, "handshakes fail");
    }
    finish();
}

static void too_many_from_one_address_are_an_episode(void)
{
    begin(1);
    lobby.options.connections_per_address_max = 1;
    listen_plainly();
    int first = client_connect(&lobby);
    int second = client_connect(&lobby);
    check_episode(TROUPE_NEWS_ADDRESS_FULL, "from one address");
    (void)close(first);
    (void)close(second);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    finish();
}

static void clients_that_do_not_read_are_an_episode(void)
{
    static const uint8_t block[60000];
    begin(1);
    lobby.options.session.slow_client = TROUPE_SLOW_CLIENT_CLOSE;
    listen_plainly();
    int client = client_connect(&lobby);
    CHECK_EVENTUALLY(!client_send(client, block, sizeof(block)) ||
                         lobby_info(&lobby).ended[TROUPE_SESSION_SLOW] > 0,
                     STAGE_PATIENCE_MS);
    (void)close(client);
    check_episode(TROUPE_NEWS_SLOW, "do not read");
    finish();
}

static troupe_err_t act_starve(troupe_actor_t *self, probe_t *probe, void *is_starved)
{
    (void)self;
    (void)probe;
    if (*(const bool *)is_starved) {
        trp_memory_fail_after(0);
    } else {
        CHECK_GT_U64(trp_memory_fail_off(), 0);
    }
    return TROUPE_OK;
}

static void clients_without_memory_are_an_episode(void)
{
    static probe_t probe;
    char byte = 0;
    static troupe_behavior_t large; /* No slab has its cell at hand. */
    large = echo_behavior;
    large.state_size = 65536;
    begin(1);
    lobby.options.session.behavior = &large;
    listen_plainly();
    troupe_ref_t puppet = stage_puppet(&lobby.stage, &probe, NULL);
    STAGE_QUIET(&lobby.stage);
    CHECK_OK(stage_do(&lobby.stage, puppet, act_starve, &(bool){true}));
    int client = client_connect(&lobby);
    CHECK(recv(client, &byte, 1, 0) <= 0);
    CHECK_OK(stage_do(&lobby.stage, puppet, act_starve, &(bool){false}));
    (void)close(client);
    check_episode(TROUPE_NEWS_OVERLOAD, "no memory");
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_failed_handshake_is_told_with_the_client_and_the_reason),
    CHECK_CASE(a_flood_of_failed_handshakes_is_no_flood_of_events_and_all_are_accounted_for),
    CHECK_CASE(a_connector_that_fails_tells_why_and_at_last_that_it_gives_up),
    CHECK_CASE(failing_handshakes_are_an_episode_whose_end_counts_them_all),
    CHECK_CASE(too_many_from_one_address_are_an_episode),
    CHECK_CASE(clients_that_do_not_read_are_an_episode),
    CHECK_CASE(clients_without_memory_are_an_episode),
};

CHECK_MAIN("gateway.news", cases)
