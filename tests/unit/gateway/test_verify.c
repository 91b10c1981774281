/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Who is believed, on both sides: chains, revoked certificates, and the program's own word. */

#include <sys/stat.h>

#include <troupe/gateway.h>

#include "gateway/tls/tls_client.h"
#include "gateway/tls/tls_context.h"
#include "tls_client.h"

#define DAY_S 86400

static lobby_t lobby;
static paper_t authority, server, guest, gone;
static troupe_tls_identity_t identity;
static troupe_tls_options_t tls;
static troupe_tls_client_options_t client_tls;
static troupe_connect_options_t options;
static _Atomic uint64_t greeted; /* Sessions of connectors that were answered. */
static latest_t visitor;
static trp_log_t journal;
static _Atomic uint64_t warnings; /* Of lists that are not valid, */
static _Atomic uint64_t refusals; /* and of files that can't be used. */

/* ---- lists of revoked certificates ----------------------------------------------------------- */

/* By `issuer`, that is good from and until so many seconds after now. */
static void list_write(FILE *out, const paper_t *issuer, const paper_t *revoked, long from_s,
                       long until_s)
{
    X509_CRL *list = X509_CRL_new();
    X509_REVOKED *entry = X509_REVOKED_new();
    ASN1_TIME *from = X509_gmtime_adj(NULL, from_s);
    ASN1_TIME *until = X509_gmtime_adj(NULL, until_s);
    REQUIRE(list != NULL && entry != NULL && from != NULL && until != NULL);
    (void)X509_CRL_set_version(list, X509_CRL_VERSION_2);
    (void)X509_CRL_set_issuer_name(list, X509_get_subject_name(issuer->certificate));
    (void)X509_CRL_set1_lastUpdate(list, from);
    (void)X509_CRL_set1_nextUpdate(list, until);
    (void)X509_REVOKED_set_serialNumber(entry, X509_get_serialNumber(revoked->certificate));
    (void)X509_REVOKED_set_revocationDate(entry, from);
    REQUIRE(X509_CRL_add0_revoked(list, entry) == 1);
    REQUIRE(X509_CRL_sign(list, issuer->key, EVP_sha256()) > 0);
    REQUIRE(PEM_write_X509_CRL(out, list) == 1);
    ASN1_TIME_free(from);
    ASN1_TIME_free(until);
    X509_CRL_free(list);
}

static const char *list_make(const char *file, const paper_t *issuer, const paper_t *revoked,
                             long from_s, long until_s)
{
    static char paths[8][96];
    static uint32_t next;
    char *path = paths[next++ % TRP_ARRAY_LEN(paths)];
    (void)snprintf(path, sizeof(paths[0]), "%s/%s.crl", papers_folder, file);
    FILE *out = fopen(path, "w");
    REQUIRE(out != NULL);
    list_write(out, issuer, revoked, from_s, until_s);
    REQUIRE(fclose(out) == 0);
    return path;
}

/* One more, behind those that are there. */
static void list_add(const char *path, const paper_t *issuer, const paper_t *revoked)
{
    FILE *out = fopen(path, "a");
    REQUIRE(out != NULL);
    list_write(out, issuer, revoked, -60, DAY_S);
    REQUIRE(fclose(out) == 0);
}

/* ---- the scene ------------------------------------------------------------------------------- */

static const troupe_behavior_t echo_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "echo",
    .receive = lobby_echo,
};

static troupe_err_t visitor_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    latest_set(&visitor, troupe_self(self));
    return troupe_session_send(self, "hello", 5);
}

static troupe_err_t visitor_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    atomic_fetch_add(&greeted, 1);
    return TROUPE_OK;
}

static const troupe_behavior_t visitor_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "visitor",
    .init = visitor_init,
    .receive = visitor_receive,
};

static void journal_take(const troupe_log_record_t *record, void *user)
{
    (void)user;
    if (strcmp(record->event, "tls.lists") == 0 && record->level == TROUPE_LOG_WARN) {
        atomic_fetch_add(&warnings, 1);
    } else if (strcmp(record->event, "tls.options") == 0) {
        atomic_fetch_add(&refusals, 1);
    }
}

/* A listener that asks for certificates, and a connector that looks at the server's. */
static void prepare(void)
{
    atomic_store(&greeted, 0);
    atomic_store(&warnings, 0);
    atomic_store(&refusals, 0);
    trp_log_init(&journal, journal_take, NULL, TROUPE_LOG_INFO);
    papers_open();
    paper_make(&authority, "authority", "Test Authority", NULL);
    paper_make(&server, "server", "chat.test", &authority);
    paper_make(&guest, "guest", "device-17", &authority);
    paper_make(&gone, "gone", "device-18", &authority);
    identity = (troupe_tls_identity_t){NULL, server.certificate_file, server.key_file};
    tls = (troupe_tls_options_t)TROUPE_TLS_OPTIONS_INIT;
    tls.identities = &identity;
    tls.identities_len = 1;
    tls.ca_file = authority.certificate_file;
    tls.verify = TROUPE_TLS_VERIFY_REQUIRED;
    client_tls = (troupe_tls_client_options_t)TROUPE_TLS_CLIENT_OPTIONS_INIT;
    client_tls.ca_file = authority.certificate_file;
    client_tls.server_name = "chat.test";
    client_tls.certificate_file = guest.certificate_file;
    client_tls.key_file = guest.key_file;
    lobby_prepare(&lobby, &echo_behavior);
    lobby.options.tls = &tls;
    lobby.runtime.log = &journal;
    options = (troupe_connect_options_t)TROUPE_CONNECT_OPTIONS_INIT;
    options.session.behavior = &visitor_behavior;
    options.session.framing = lobby.options.session.framing;
    options.backoff_min_ms = 10;
    options.backoff_max_ms = 100;
    options.tls = &client_tls;
}

static void finish(void)
{
    lobby_close(&lobby);
    paper_free(&authority);
    paper_free(&server);
    paper_free(&guest);
    paper_free(&gone);
    papers_close();
}

/* Whether the listener lets a client with that certificate in. */
static bool may_enter(const paper_t *paper, int version)
{
    tls_client_t client;
    const tls_wish_t wish = {.paper = paper, .version = version};
    bool is_in = tls_client_enter(&client, lobby_info(&lobby).address, &wish);
    tls_client_leave(&client);
    return is_in;
}

static troupe_ref_t dial(void)
{
    static char address[TROUPE_CLIENT_ADDRESS_SIZE];
    troupe_ref_t connector;
    const troupe_listener_info_t info = lobby_info(&lobby);
    memcpy(address, info.address, sizeof(address));
    options.address = address;
    REQUIRE_OK(troupe_node_connect(&lobby.stage.node, &options, &connector));
    return connector;
}

static troupe_connector_info_t info_of(troupe_ref_t connector)
{
    troupe_connector_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_connector_get(&lobby.stage.node, connector, &info));
    return info;
}

static void check_believed(void)
{
    uint64_t before = atomic_load(&greeted);
    troupe_ref_t connector = dial();
    CHECK_EVENTUALLY(atomic_load(&greeted) > before, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(info_of(connector).handshakes, 0);
    CHECK_OK(troupe_connector_drain(&lobby.stage.node, connector, STAGE_PATIENCE_MS));
}

/* `reason` is a part of OpenSSL's words. */
static void check_not_believed(const char *reason)
{
    uint64_t before = atomic_load(&greeted);
    troupe_ref_t connector = dial();
    CHECK_EVENTUALLY(info_of(connector).handshakes > 0, STAGE_PATIENCE_MS);
    CHECK_TRUE(strstr(info_of(connector).error, reason) != NULL);
    CHECK_EQ_U64(atomic_load(&greeted), before);
    CHECK_OK(troupe_connector_drain(&lobby.stage.node, connector, STAGE_PATIENCE_MS));
}

/* ---- chains ---------------------------------------------------------------------------------- */

/* One behind the other, as a server's certificate_file has them. */
static void chain_write(const char *path, const paper_t *first, const paper_t *second)
{
    FILE *out = fopen(path, "w");
    REQUIRE(out != NULL);
    REQUIRE(PEM_write_X509(out, first->certificate) == 1);
    REQUIRE(PEM_write_X509(out, second->certificate) == 1);
    REQUIRE(fclose(out) == 0);
}

static void who_knows_the_root_believes_a_chain_that_is_sent_as_a_whole(void)
{
    paper_t middle;
    paper_t leaf;
    char chain[128];
    prepare();
    paper_issue(&middle, "middle", "Middle Authority", &authority, true);
    paper_make(&leaf, "leaf", "chat.test", &middle);
    (void)snprintf(chain, sizeof(chain), "%s/chain.pem", papers_folder);
    chain_write(chain, &leaf, &middle);
    /* Without authorities of its own: OpenSSL would make the chain whole from those. */
    tls.verify = TROUPE_TLS_VERIFY_NONE;
    tls.ca_file = NULL;
    identity = (troupe_tls_identity_t){NULL, chain, leaf.key_file};
    lobby_start(&lobby);
    const tls_wish_t wish = {.authority = &authority};
    tls_client_t client;
    CHECK_TRUE(tls_client_enter(&client, lobby_info(&lobby).address, &wish));
    CHECK_EQ_I64(sk_X509_num(SSL_get_peer_cert_chain(client.ssl)), 2);
    tls_client_leave(&client);
    check_believed();
    identity.certificate_file = leaf.certificate_file;
    REQUIRE_OK(troupe_listener_renew_tls(&lobby.stage.node, lobby.listener, &tls));
    CHECK_FALSE(tls_client_enter(&client, lobby_info(&lobby).address, &wish));
    CHECK_EQ_I64(SSL_get_verify_result(client.ssl), X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY);
    tls_client_leave(&client);
    check_not_believed("unable to get local issuer certificate");
    paper_free(&middle);
    paper_free(&leaf);
    finish();
}

/* ---- revoked certificates -------------------------------------------------------------------- */

static void a_client_whose_certificate_was_revoked_is_refused(void)
{
    static const int versions[] = {TLS1_2_VERSION, TLS1_3_VERSION};
    prepare();
    tls.crl_file = list_make("first", &authority, &gone, -60, DAY_S);
    lobby_start(&lobby);
    for (size_t i = 0; i < TRP_ARRAY_LEN(versions); i++) {
        CHECK_TRUE(may_enter(&guest, versions[i]));
        CHECK_FALSE(may_enter(&gone, versions[i]));
    }
    (void)list_make("first", &authority, &guest, -60, DAY_S);
    REQUIRE_OK(troupe_listener_renew_tls(&lobby.stage.node, lobby.listener, &tls));
    CHECK_FALSE(may_enter(&guest, 0));
    CHECK_TRUE(may_enter(&gone, 0));
    finish();
}

/* Enters as the guest, with the ticket if there is one, and takes the next; says whether it was let in. */
static bool enter_with_ticket(int version, SSL_SESSION **ticket, bool *ret_is_resumed)
{
    tls_client_t client;
    const tls_wish_t wish = {.paper = &guest, .version = version, .ticket = *ticket};
    bool is_in = tls_client_enter(&client, lobby_info(&lobby).address, &wish);
    *ret_is_resumed = SSL_session_reused(client.ssl) == 1;
    SSL_SESSION_free(*ticket);
    *ticket = SSL_get1_session(client.ssl);
    tls_client_leave(&client);
    return is_in;
}

static void a_ticket_lets_nobody_in_whose_certificate_was_revoked(void)
{
    static const int versions[] = {TLS1_2_VERSION, TLS1_3_VERSION};
    prepare();
    tls.crl_file = list_make("list", &authority, &gone, -60, DAY_S);
    lobby_start(&lobby);
    for (size_t i = 0; i < TRP_ARRAY_LEN(versions); i++) {
        SSL_SESSION *ticket = NULL;
        bool is_resumed = false;
        (void)list_make("list", &authority, &gone, -60, DAY_S);
        REQUIRE_OK(troupe_listener_renew_tls(&lobby.stage.node, lobby.listener, &tls));
        CHECK_TRUE(enter_with_ticket(versions[i], &ticket, &is_resumed));
        CHECK_TRUE(enter_with_ticket(versions[i], &ticket, &is_resumed));
        CHECK_TRUE(is_resumed);
        (void)list_make("list", &authority, &guest, -60, DAY_S);
        REQUIRE_OK(troupe_listener_renew_tls(&lobby.stage.node, lobby.listener, &tls));
        CHECK_FALSE(enter_with_ticket(versions[i], &ticket, &is_resumed));
        SSL_SESSION_free(ticket);
    }
    finish();
}

/* It would get another ticket for the old one, time and again, and outlive its certificate and the list. */
static void who_comes_by_tickets_alone_is_looked_at_again(void)
{
    static const int versions[] = {TLS1_2_VERSION, TLS1_3_VERSION};
    for (size_t i = 0; i < TRP_ARRAY_LEN(versions); i++) {
        SSL_SESSION *ticket = NULL;
        bool is_resumed = false;
        prepare();
        lobby_start(&lobby);
        CHECK_TRUE(enter_with_ticket(versions[i], &ticket, &is_resumed));
        tickets_turn(&lobby, TICKETS_PERIOD_MS + 1000);
        CHECK_TRUE(enter_with_ticket(versions[i], &ticket, &is_resumed));
        CHECK_TRUE(is_resumed);
        tickets_turn(&lobby, 2 * TICKETS_PERIOD_MS + 2000);
        CHECK_TRUE(enter_with_ticket(versions[i], &ticket, &is_resumed));
        CHECK_FALSE(is_resumed);
        SSL_SESSION_free(ticket);
        finish();
    }
}

static bool is_served(tls_client_t *client)
{
    char body[8];
    return tls_client_send(client, "again", 5) &&
           tls_client_receive(client, body, sizeof(body)) == 5;
}

/* Opens a connection with a full handshake, and a second one with its ticket. */
static void enter_twice(tls_client_t clients[2], tls_wish_t wish, const paper_t *middle)
{
    for (int i = 0; i < 2; i++) {
        tls_client_prepare(&clients[i], lobby_info(&lobby).address, &wish);
        REQUIRE(SSL_add1_chain_cert(clients[i].ssl, middle->certificate) == 1);
        REQUIRE(SSL_connect(clients[i].ssl) == 1 && is_served(&clients[i]));
        CHECK_EQ_I64(SSL_session_reused(clients[i].ssl), i);
        wish.ticket = SSL_get_session(clients[i].ssl);
    }
}

static void a_new_list_closes_only_the_open_connections_that_it_names(void)
{
    paper_t middle;
    paper_t leaves[2];
    tls_client_t clients[8];
    prepare();
    paper_issue(&middle, "middle", "Middle Authority", &authority, true);
    paper_make(&leaves[0], "good", "device-1", &middle);
    paper_make(&leaves[1], "bad", "device-2", &middle);
    tls.crl_file = list_make("list", &middle, &gone, -60, DAY_S);
    list_add(tls.crl_file, &authority, &gone);
    lobby_start(&lobby);
    tls_client_hold_pipe(true);
    for (size_t i = 0; i < 8; i += 2) {
        const tls_wish_t wish = {.paper = &leaves[i / 4],
                                 .version = i % 4 == 0 ? TLS1_2_VERSION : TLS1_3_VERSION};
        enter_twice(&clients[i], wish, &middle);
    }
    const char *next = list_make("next", &middle, &leaves[1], -60, DAY_S);
    list_add(next, &authority, &gone);
    REQUIRE(rename(next, tls.crl_file) == 0);
    CHECK_EVENTUALLY(lobby_info(&lobby).ended[TROUPE_SESSION_REVOKED] == 4, STAGE_PATIENCE_MS);
    for (size_t i = 0; i < 8; i++) {
        tls_client_hold_pipe(true);
        CHECK_EQ_I64(is_served(&clients[i]), i < 4);
        tls_client_leave(&clients[i]);
    }
    paper_free(&middle);
    paper_free(&leaves[0]);
    paper_free(&leaves[1]);
    finish();
}

static _Atomic bool is_pool_free;

static troupe_err_t pool_block(void *context)
{
    (void)context;
    CHECK_EVENTUALLY(atomic_load(&is_pool_free), 2 * STAGE_PATIENCE_MS);
    return TROUPE_OK;
}

static troupe_err_t pool_done(troupe_actor_t *self, void *state, troupe_err_t result, void *context)
{
    (void)self;
    (void)state;
    (void)context;
    return result;
}

static troupe_err_t busy_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    for (int i = 0; i < 64; i++) {
        CHECK_OK(troupe_offload(self, pool_block, pool_done, NULL));
    }
    CHECK_OK(troupe_hold(self, 2 * STAGE_PATIENCE_MS));
    return lobby_echo(self, state, message);
}

static void a_client_that_blocks_its_session_and_the_offload_pool_is_revoked(void)
{
    static const troupe_behavior_t busy = {
        .size = sizeof(busy), .name = "busy", .receive = busy_receive};
    tls_client_t client;
    prepare();
    lobby.options.session.behavior = &busy;
    tls.crl_file = list_make("list", &authority, &gone, -60, DAY_S);
    lobby_start(&lobby);
    REQUIRE(tls_client_enter(&client, lobby_info(&lobby).address, &(tls_wish_t){.paper = &guest}));
    REQUIRE(rename(list_make("next", &authority, &guest, -60, DAY_S), tls.crl_file) == 0);
    CHECK_EVENTUALLY(lobby_info(&lobby).ended[TROUPE_SESSION_REVOKED] == 1, STAGE_PATIENCE_MS);
    atomic_store(&is_pool_free, true);
    tls_client_leave(&client);
    finish();
}

static void a_removed_authority_ends_open_connections_and_handshakes(void)
{
    const tls_wish_t wish = {.paper = &guest};
    tls_client_t late;
    tls_client_t open;
    prepare();
    lobby_start(&lobby);
    tls_client_prepare(&late, lobby_info(&lobby).address, &wish);
    REQUIRE(tls_client_enter(&open, lobby_info(&lobby).address, &wish));
    tls.ca_file = server.certificate_file;
    REQUIRE_OK(troupe_listener_renew_tls(&lobby.stage.node, lobby.listener, &tls));
    CHECK_EVENTUALLY(lobby_info(&lobby).ended[TROUPE_SESSION_REVOKED] == 1, STAGE_PATIENCE_MS);
    CHECK_FALSE(SSL_connect(late.ssl) == 1 && is_served(&late));
    tls_client_leave(&late);
    tls_client_hold_pipe(true);
    tls_client_leave(&open);
    finish();
}

static _Atomic uint64_t stores_freed;

static void store_on_free(void *store TRP_UNUSED, void *value TRP_UNUSED,
                          CRYPTO_EX_DATA *data TRP_UNUSED, int index TRP_UNUSED,
                          long number TRP_UNUSED, void *context TRP_UNUSED)
{
    atomic_fetch_add(&stores_freed, 1);
}

static void open_connections_keep_no_replaced_list_in_memory(void)
{
    tls_client_t client;
    prepare();
    tls.crl_file = list_make("list", &authority, &gone, -60, DAY_S);
    REQUIRE(X509_STORE_get_ex_new_index(0, NULL, NULL, NULL, store_on_free) >= 0);
    lobby_start(&lobby);
    REQUIRE(tls_client_enter(&client, lobby_info(&lobby).address, &(tls_wish_t){.paper = &guest}));
    const uint64_t before = atomic_load(&stores_freed);
    REQUIRE_OK(troupe_listener_renew_tls(&lobby.stage.node, lobby.listener, &tls));
    CHECK_EVENTUALLY(atomic_load(&stores_freed) > before, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(SSL_key_update(client.ssl, SSL_KEY_UPDATE_REQUESTED), 1);
    CHECK_TRUE(is_served(&client));
    REQUIRE(rename(list_make("next", &authority, &guest, -60, DAY_S), tls.crl_file) == 0);
    CHECK_EVENTUALLY(lobby_info(&lobby).ended[TROUPE_SESSION_REVOKED] == 1, STAGE_PATIENCE_MS);
    tls_client_leave(&client);
    finish();
}

static void a_server_whose_certificate_was_revoked_is_not_believed(void)
{
    prepare();
    lobby_start(&lobby);
    client_tls.crl_file = list_make("other", &authority, &gone, -60, DAY_S);
    check_believed();
    client_tls.crl_file = list_make("this", &authority, &server, -60, DAY_S);
    check_not_believed("certificate revoked");
    finish();
}

/* Of a chain every certificate is looked at, which takes a list of each authority in it. */
static void an_authority_that_was_revoked_vouches_for_nobody(void)
{
    paper_t middle;
    paper_t leaf;
    char chain[128];
    prepare();
    paper_issue(&middle, "middle", "Middle Authority", &authority, true);
    paper_make(&leaf, "leaf", "chat.test", &middle);
    (void)snprintf(chain, sizeof(chain), "%s/chain.pem", papers_folder);
    chain_write(chain, &leaf, &middle);
    identity = (troupe_tls_identity_t){NULL, chain, leaf.key_file};
    lobby_start(&lobby);
    client_tls.crl_file = list_make("lists", &middle, &gone, -60, DAY_S);
    check_not_believed("unable to get certificate CRL");
    list_add(client_tls.crl_file, &authority, &gone);
    check_believed();
    client_tls.crl_file = list_make("lists", &middle, &gone, -60, DAY_S);
    list_add(client_tls.crl_file, &authority, &middle);
    check_not_believed("certificate revoked");
    paper_free(&middle);
    paper_free(&leaf);
    finish();
}

/* A connector lives for months, longer than any list. */
static void a_connector_reads_files_that_have_changed(void)
{
    prepare();
    lobby_start(&lobby);
    client_tls.crl_file = list_make("renewed", &authority, &gone, -60, DAY_S);
    troupe_ref_t connector = dial();
    CHECK_EVENTUALLY(atomic_load(&greeted) == 1, STAGE_PATIENCE_MS);
    (void)list_make("renewed", &authority, &gone, -120,
                    -60); /* It can't be used: the old one is. */
    troupe_port_kill(lobby.stage.port, latest_ref(&visitor));
    CHECK_EVENTUALLY(atomic_load(&greeted) == 2, STAGE_PATIENCE_MS);
    (void)list_make("renewed", &authority, &server, -60, DAY_S);
    troupe_port_kill(lobby.stage.port, latest_ref(&visitor));
    CHECK_EVENTUALLY(info_of(connector).handshakes > 0, STAGE_PATIENCE_MS);
    CHECK_TRUE(strstr(info_of(connector).error, "certificate revoked") != NULL);
    (void)list_make("renewed", &authority, &guest, -60, DAY_S);
    CHECK_EVENTUALLY(atomic_load(&greeted) == 3, STAGE_PATIENCE_MS);
    finish();
}

/* The system's own authorities have no list here. */
static void an_authority_without_a_list_lets_nobody_in(void)
{
    paper_t other;
    prepare();
    paper_make(&other, "other", "Other Authority", NULL);
    client_tls.crl_file = list_make("others", &other, &gone, -60, DAY_S);
    lobby_start(&lobby);
    check_not_believed("unable to get certificate CRL");
    paper_free(&other);
    finish();
}

/* ---- files that change ------------------------------------------------------------------------- */

/* As after a restart: a door that isn't there could be given no other list. */
static void a_door_whose_list_has_expired_lets_nobody_in_until_there_is_a_fresh_one(void)
{
    prepare();
    tls.crl_file = list_make("list", &authority, &gone, -2 * DAY_S, -DAY_S);
    lobby_start(&lobby);
    CHECK_EQ_U64(atomic_load(&warnings), 1);
    CHECK_FALSE(may_enter(&guest, TLS1_2_VERSION));
    CHECK_FALSE(may_enter(&guest, TLS1_3_VERSION));
    (void)list_make("list", &authority, &guest, -2 * DAY_S, -DAY_S + 60);
    CHECK_EVENTUALLY(atomic_load(&refusals) == 1, STAGE_PATIENCE_MS);
    CHECK_FALSE(may_enter(&guest, 0));
    (void)list_make("list", &authority, &gone, -60, DAY_S);
    CHECK_EVENTUALLY(may_enter(&guest, 0), STAGE_PATIENCE_MS);
    CHECK_FALSE(may_enter(&gone, 0));
    CHECK_EQ_U64(atomic_load(&warnings), 1);
    finish();
}

static void an_expired_list_does_not_block_the_list_of_another_authority(void)
{
    paper_t other;
    prepare();
    paper_make(&other, "other", "Other Authority", NULL);
    tls.crl_file = list_make("list", &other, &gone, -2 * DAY_S, -DAY_S);
    struct stat expired;
    REQUIRE(stat(tls.crl_file, &expired) == 0);
    list_add(tls.crl_file, &authority, &gone);
    lobby_start(&lobby);
    CHECK_TRUE(may_enter(&guest, 0));
    REQUIRE(truncate(tls.crl_file, expired.st_size) == 0);
    list_add(tls.crl_file, &authority, &guest);
    CHECK_OK(troupe_listener_renew_tls(&lobby.stage.node, lobby.listener, &tls));
    CHECK_FALSE(may_enter(&guest, 0));
    CHECK_TRUE(may_enter(&gone, 0));
    paper_free(&other);
    finish();
}

static void a_list_that_expires_while_a_door_is_open_is_told_of(void)
{
    prepare();
    tls.crl_file = list_make("list", &authority, &gone, -60, 2);
    lobby_start(&lobby);
    CHECK_EVENTUALLY(atomic_load(&warnings) == 1, STAGE_PATIENCE_MS);
    CHECK_FALSE(may_enter(&guest, 0));
    finish();
}

/* Whether the listener shows that certificate. */
static bool is_shown(const paper_t *paper)
{
    tls_client_t client;
    const tls_wish_t wish = {.paper = &guest};
    REQUIRE(tls_client_enter(&client, lobby_info(&lobby).address, &wish));
    X509 *shown = SSL_get1_peer_certificate(client.ssl);
    bool is_same = X509_cmp(shown, paper->certificate) == 0;
    X509_free(shown);
    tls_client_leave(&client);
    return is_same;
}

/* They can't be replaced both at once. */
static void a_door_shows_a_new_certificate_once_it_has_its_key_too(void)
{
    paper_t renewed;
    prepare();
    lobby_start(&lobby);
    CHECK_TRUE(is_shown(&server));
    paper_make(&renewed, "renewed", "chat.test", &authority);
    REQUIRE(rename(renewed.certificate_file, server.certificate_file) == 0);
    CHECK_EVENTUALLY(atomic_load(&refusals) == 1, STAGE_PATIENCE_MS);
    CHECK_TRUE(is_shown(&server));
    REQUIRE(rename(renewed.key_file, server.key_file) == 0);
    CHECK_EVENTUALLY(is_shown(&renewed), STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&refusals), 1);
    paper_free(&renewed);
    finish();
}

/* ---- files that can't be used ------------------------------------------------------------------ */

/* Both sides say the same of a file: its path, and that; OpenSSL's own words may follow. */
static void check_text(const char *text, const char *crl_file, const char *complaint)
{
    char expected[256];
    char said[256];
    (void)snprintf(expected, sizeof(expected), "%s: %s", crl_file, complaint);
    (void)snprintf(said, sizeof(said), "%.*s", (int)strlen(expected), text);
    CHECK_STR(said, expected);
}

static void check_complaint(const char *crl_file, troupe_err_t expected, const char *complaint)
{
    trp_tls_config_t config;
    trp_tls_client_config_t client_config;
    trp_tls_context_t *before = NULL;
    trp_tls_context_t *context = NULL;
    trp_tls_client_t *client = NULL;
    const char *problem = NULL;
    char text[TRP_TLS_TEXT_SIZE] = "";
    tls.crl_file = NULL;
    REQUIRE_OK(trp_tls_config_init(&tls, &config, &problem));
    REQUIRE_OK(trp_tls_context_create(&config, NULL, text, &before));
    tls.crl_file = crl_file;
    client_tls.crl_file = crl_file;
    REQUIRE_OK(trp_tls_config_init(&tls, &config, &problem));
    CHECK_ERR(trp_tls_context_create(&config, before, text, &context), expected);
    trp_tls_context_unref(&before);
    check_text(text, crl_file, complaint);
    text[0] = '\0';
    REQUIRE_OK(trp_tls_client_configure(&client_tls, &client_config, &problem));
    CHECK_ERR(trp_tls_client_create(&client_config, "", text, &client), expected);
    check_text(text, crl_file, complaint);
}

static void a_list_that_can_t_be_used_is_told_of(void)
{
    char broken[128];
    prepare();
    lobby_start(&lobby);
    check_complaint("/nowhere/list.crl", TROUPE_ENOENT, "No such file or directory");
    check_complaint(list_make("old", &authority, &gone, -2 * DAY_S, -DAY_S), TROUPE_EINVAL,
                    "the list of \"CN=Test Authority\" has expired");
    check_complaint(list_make("early", &authority, &gone, DAY_S, 2 * DAY_S), TROUPE_EINVAL,
                    "the list of \"CN=Test Authority\" is not valid yet");
    check_complaint(server.certificate_file, TROUPE_EINVAL,
                    "no list of revoked certificates can be read");
    /* A good one, and then one that was cut off. */
    (void)snprintf(broken, sizeof(broken), "%s", list_make("cut", &authority, &gone, -60, DAY_S));
    FILE *out = fopen(broken, "a");
    REQUIRE(out != NULL && fputs("-----BEGIN X509 CRL-----\nMIIB\n", out) >= 0 && fclose(out) == 0);
    check_complaint(broken, TROUPE_EINVAL, "no list of revoked certificates can be read");
    CHECK_ERR(troupe_listener_renew_tls(&lobby.stage.node, lobby.listener, &tls), TROUPE_EINVAL);
    CHECK_TRUE(may_enter(&gone, 0)); /* All is as before. */
    finish();
}

/* ---- the program's word ---------------------------------------------------------------------- */

typedef struct opinion {
    _Atomic uint64_t questions;
    _Atomic bool is_welcome;
    char subject[TROUPE_TLS_SUBJECT_SIZE]; /* Of the last question; read after its answer. */
    char fingerprint[TROUPE_TLS_FINGERPRINT_SIZE];
    char names[256];
} opinion_t;

static bool opinion_ask(const troupe_tls_peer_t *peer, void *context)
{
    opinion_t *opinion = context;
    size_t size = 0;
    opinion->names[0] = '\0';
    for (size_t i = 0; i < peer->names_len && size < sizeof(opinion->names); i++) {
        size += (size_t)snprintf(opinion->names + size, sizeof(opinion->names) - size, "%s ",
                                 peer->names[i]);
    }
    (void)snprintf(opinion->subject, sizeof(opinion->subject), "%s", peer->subject);
    (void)snprintf(opinion->fingerprint, sizeof(opinion->fingerprint), "%s", peer->fingerprint);
    atomic_fetch_add(&opinion->questions, 1);
    return atomic_load(&opinion->is_welcome);
}

static void check_fingerprint(const opinion_t *opinion, const paper_t *paper)
{
    unsigned char hash[32];
    unsigned int size = 0;
    char text[TROUPE_TLS_FINGERPRINT_SIZE] = "";
    REQUIRE(X509_digest(paper->certificate, EVP_sha256(), hash, &size) == 1);
    for (unsigned int i = 0; i < size; i++) {
        (void)snprintf(text + (size_t)2 * i, 3, "%02x", hash[i]);
    }
    CHECK_STR(opinion->fingerprint, text);
}

static void a_program_may_refuse_a_client_that_an_authority_knows(void)
{
    static opinion_t opinion;
    paper_t other;
    paper_t stranger;
    prepare();
    paper_make(&other, "other", "Other Authority", NULL);
    paper_make(&stranger, "stranger", "device-17", &other);
    tls.verify_fn = opinion_ask;
    tls.verify_context = &opinion;
    lobby_start(&lobby);
    CHECK_FALSE(may_enter(&stranger, 0));
    CHECK_EQ_U64(atomic_load(&opinion.questions),
                 0); /* It is nobody whom the program could know. */
    CHECK_FALSE(may_enter(&guest, TLS1_2_VERSION));
    CHECK_FALSE(may_enter(&guest, TLS1_3_VERSION));
    CHECK_EQ_U64(atomic_load(&opinion.questions), 2);
    atomic_store(&opinion.is_welcome, true);
    CHECK_TRUE(may_enter(&guest, TLS1_2_VERSION));
    CHECK_TRUE(may_enter(&guest, TLS1_3_VERSION));
    CHECK_EQ_U64(atomic_load(&opinion.questions), 4);
    CHECK_STR(opinion.subject, "CN=device-17");
    CHECK_STR(opinion.names, "DNS:device-17 ");
    check_fingerprint(&opinion, &guest);
    CHECK_EVENTUALLY(lobby_info(&lobby).handshakes_failed == 3, STAGE_PATIENCE_MS);
    paper_free(&other);
    paper_free(&stranger);
    finish();
}

/* A client with the ticket of its last connection would not be looked at. */
static void a_program_is_asked_about_each_connection(void)
{
    static const int versions[] = {TLS1_2_VERSION, TLS1_3_VERSION};
    static opinion_t opinion;
    prepare();
    atomic_store(&opinion.is_welcome, true);
    tls.verify_fn = opinion_ask;
    tls.verify_context = &opinion;
    lobby_start(&lobby);
    for (size_t i = 0; i < TRP_ARRAY_LEN(versions); i++) {
        SSL_SESSION *ticket = NULL;
        for (uint64_t round = 1; round <= 3; round++) {
            tls_client_t client;
            const tls_wish_t wish = {.paper = &guest, .version = versions[i], .ticket = ticket};
            CHECK_TRUE(tls_client_enter(&client, lobby_info(&lobby).address, &wish));
            CHECK_EQ_U64(atomic_load(&opinion.questions), i * 3 + round);
            SSL_SESSION_free(ticket);
            ticket = SSL_get1_session(client.ssl);
            tls_client_leave(&client);
        }
        SSL_SESSION_free(ticket);
    }
    finish();
}

static void a_program_may_refuse_a_server(void)
{
    static opinion_t opinion;
    prepare();
    lobby_start(&lobby);
    client_tls.verify_fn = opinion_ask;
    client_tls.verify_context = &opinion;
    check_not_believed("application verification failure");
    atomic_store(&opinion.is_welcome, true);
    check_believed();
    uint64_t questions = atomic_load(&opinion.questions);
    check_believed();
    CHECK_EQ_U64(atomic_load(&opinion.questions), questions + 1);
    CHECK_STR(opinion.subject, "CN=chat.test");
    CHECK_STR(opinion.names, "DNS:chat.test ");
    check_fingerprint(&opinion, &server);
    client_tls.server_name = "other.test";
    check_not_believed("ostname mismatch");
    CHECK_EQ_U64(atomic_load(&opinion.questions), questions + 1);
    finish();
}

static void names_of_all_kinds_are_told_and_those_that_are_no_text_left_out(void)
{
    static opinion_t opinion;
    paper_t many;
    prepare();
    paper_make(
        &many, "many",
        "a.test,DNS:b test,IP:192.0.2.1,IP:2001:db8::1,URI:spiffe://test/chat,email:a@b.test",
        &authority);
    atomic_store(&opinion.is_welcome, true);
    tls.verify_fn = opinion_ask;
    tls.verify_context = &opinion;
    lobby_start(&lobby);
    CHECK_TRUE(may_enter(&many, 0));
    CHECK_EQ_U64(atomic_load(&opinion.questions), 1);
    CHECK_STR(opinion.names,
              "DNS:a.test IP:192.0.2.1 IP:2001:db8::1 URI:spiffe://test/chat email:a@b.test ");
    paper_free(&many);
    finish();
}

/* ---- options --------------------------------------------------------------------------------- */

static void who_verifies_nobody_has_nothing_to_judge(void)
{
    static opinion_t opinion;
    troupe_ref_t none;
    prepare();
    lobby_start(&lobby);
    tls.verify = TROUPE_TLS_VERIFY_NONE;
    tls.ca_file = NULL;
    tls.verify_fn = opinion_ask;
    tls.verify_context = &opinion;
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &none), TROUPE_EINVAL);
    tls.verify_fn = NULL;
    tls.crl_file = list_make("list", &authority, &gone, -60, DAY_S);
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &none), TROUPE_EINVAL);
    options.address = "127.0.0.1:1";
    client_tls.is_unverified = true;
    client_tls.crl_file = tls.crl_file;
    CHECK_ERR(troupe_node_connect(&lobby.stage.node, &options, &none), TROUPE_EINVAL);
    client_tls.crl_file = NULL;
    client_tls.verify_fn = opinion_ask;
    CHECK_ERR(troupe_node_connect(&lobby.stage.node, &options, &none), TROUPE_EINVAL);
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(who_knows_the_root_believes_a_chain_that_is_sent_as_a_whole),
    CHECK_CASE(a_client_whose_certificate_was_revoked_is_refused),
    CHECK_CASE(a_ticket_lets_nobody_in_whose_certificate_was_revoked),
    CHECK_CASE(who_comes_by_tickets_alone_is_looked_at_again),
    CHECK_CASE(a_new_list_closes_only_the_open_connections_that_it_names),
    CHECK_CASE(a_client_that_blocks_its_session_and_the_offload_pool_is_revoked),
    CHECK_CASE(a_removed_authority_ends_open_connections_and_handshakes),
    CHECK_CASE(open_connections_keep_no_replaced_list_in_memory),
    CHECK_CASE(a_server_whose_certificate_was_revoked_is_not_believed),
    CHECK_CASE(an_authority_that_was_revoked_vouches_for_nobody),
    CHECK_CASE(a_connector_reads_files_that_have_changed),
    CHECK_CASE(an_authority_without_a_list_lets_nobody_in),
    CHECK_CASE(a_door_whose_list_has_expired_lets_nobody_in_until_there_is_a_fresh_one),
    CHECK_CASE(an_expired_list_does_not_block_the_list_of_another_authority),
    CHECK_CASE(a_list_that_expires_while_a_door_is_open_is_told_of),
    CHECK_CASE(a_door_shows_a_new_certificate_once_it_has_its_key_too),
    CHECK_CASE(a_list_that_can_t_be_used_is_told_of),
    CHECK_CASE(a_program_may_refuse_a_client_that_an_authority_knows),
    CHECK_CASE(a_program_is_asked_about_each_connection),
    CHECK_CASE(a_program_may_refuse_a_server),
    CHECK_CASE(names_of_all_kinds_are_told_and_those_that_are_no_text_left_out),
    CHECK_CASE(who_verifies_nobody_has_nothing_to_judge),
};

CHECK_MAIN("gateway.verify", cases)
