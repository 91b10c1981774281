/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Handshakes whose time ends while their dispatcher is held up. */

#include "tls_client.h"

static lobby_t lobby;
static _Atomic bool is_held;

/* A frame of one byte holds the dispatcher until the case lets it go. */
static troupe_err_t holder_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    if (message->size != 1) {
        return lobby_echo(self, state, message);
    }
    atomic_store(&is_held, true);
    CHECK_EVENTUALLY(!atomic_load(&is_held), STAGE_PATIENCE_MS);
    return TROUPE_OK;
}

static const troupe_behavior_t holder_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "holder",
    .receive = holder_receive,
};

static const tls_wish_t wish = {.version = TLS1_3_VERSION};

/* Says hello, and leaves the server's answer in the socket. */
static void say_hello(tls_client_t *client)
{
    char byte = 0;
    tls_client_prepare(client, lobby_info(&lobby).address, &wish);
    SSL_set0_rbio(client->ssl, BIO_new(BIO_s_mem()));
    CHECK_EQ_I64(SSL_connect(client->ssl), -1);
    CHECK_EQ_I64(recv(client->fd, &byte, 1, MSG_PEEK), 1);
    CHECK_EQ_I64(SSL_set_rfd(client->ssl, client->fd), 1);
}

static void who_was_through_in_time_gets_in_and_who_drips_does_not(void)
{
    troupe_tls_options_t tls = TROUPE_TLS_OPTIONS_INIT;
    tls_client_t holder, punctual, dripping;
    paper_t server;
    char body[8];
    papers_open();
    paper_make(&server, "server", "chat.test", NULL);
    const troupe_tls_identity_t identity = {NULL, server.certificate_file, server.key_file};
    tls.identities = &identity;
    tls.identities_len = 1;
    lobby_prepare(&lobby, &holder_behavior);
    lobby.runtime.dispatchers = 1;
    lobby.options.tls = &tls;
    lobby.options.session.handshake_ms = 2500;
    lobby_start(&lobby);
    REQUIRE(tls_client_enter(&holder, lobby_info(&lobby).address, &wish));
    say_hello(&dripping);
    say_hello(&punctual);
    CHECK(tls_client_send(&holder, "h", 1));
    CHECK_EVENTUALLY(atomic_load(&is_held), STAGE_PATIENCE_MS);
    CHECK_EQ_I64(SSL_connect(punctual.ssl), 1);
    CHECK(tls_client_send(&punctual, "echo", 4));
    CHECK(client_write(dripping.fd, "\x17", 1));
    check_pause(lobby.options.session.handshake_ms + 50);
    atomic_store(&is_held, false);
    CHECK_EQ_I64(tls_client_receive(&punctual, body, sizeof(body)), 4);
    /* By one more echo the dispatcher has come to all alarms that were due. */
    CHECK(tls_client_send(&punctual, "echo", 4));
    CHECK_EQ_I64(tls_client_receive(&punctual, body, sizeof(body)), 4);
    CHECK_EQ_U64(lobby_info(&lobby).handshakes_failed, 1);
    tls_client_leave(&punctual);
    tls_client_leave(&dripping);
    tls_client_leave(&holder);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    lobby_close(&lobby);
    paper_free(&server);
    papers_close();
}

static const check_case_t cases[] = {
    CHECK_CASE(who_was_through_in_time_gets_in_and_who_drips_does_not),
};

CHECK_MAIN("gateway.greeting", cases)
