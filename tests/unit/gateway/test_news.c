/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Single failures that actors are told of: handshakes of clients, and connectors. */

#include <troupe/client.h>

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
    if (event.reason < KINDS) {
        page_t *page = &pages[event.reason];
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

static const check_case_t cases[] = {
    CHECK_CASE(a_failed_handshake_is_told_with_the_client_and_the_reason),
    CHECK_CASE(a_flood_of_failed_handshakes_is_no_flood_of_events_and_all_are_accounted_for),
    CHECK_CASE(a_connector_that_fails_tells_why_and_at_last_that_it_gives_up),
};

CHECK_MAIN("gateway.news", cases)
