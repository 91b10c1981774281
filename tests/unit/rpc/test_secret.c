/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of endpoints over TLS. */

#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <openssl/err.h>

#include "../gateway/papers.h"
#include "booth.h"

/* An authority, the server's certificate and a client's. */
static paper_t authority;
static paper_t server;
static paper_t client;

static void papers_make(void)
{
    papers_open();
    paper_make(&authority, "ca", "authority", NULL);
    paper_make(&server, "server", "localhost", &authority);
    paper_make(&client, "client", "ann", &authority);
}

static void papers_free(void)
{
    paper_free(&authority);
    paper_free(&server);
    paper_free(&client);
    papers_close();
}

static void booth_open_secret(booth_t *booth)
{
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_tls_options_t tls = TROUPE_TLS_OPTIONS_INIT;
    const troupe_tls_identity_t identity = {NULL, server.certificate_file, server.key_file};
    tls.identities = &identity;
    tls.identities_len = 1;
    tls.ca_file = authority.certificate_file;
    tls.verify = TROUPE_TLS_VERIFY_OPTIONAL;
    options.listener.tls = &tls;
    booth_open(booth, &options);
}

static troupe_proxy_t *open_secret(const booth_t *booth, const troupe_tls_client_options_t *tls)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    options.service = &calc_desk_service;
    options.address = booth->url;
    options.dispatch_timeout_ms = 20000;
    options.timeout_ms = 20000;
    options.tls = tls;
    REQUIRE_OK(troupe_proxy_open(NULL, &options, &proxy));
    return proxy;
}

static void *add_some(void *context)
{
    for (int64_t i = 0; i < 200; i++) {
        CHECK_OK(booth_add(context, i, 1));
    }
    return NULL;
}

static void calls_are_encrypted_and_known_by_certificate(void)
{
    booth_t booth;
    pthread_t threads[4];
    papers_make();
    booth_open_secret(&booth);
    troupe_tls_client_options_t tls = TROUPE_TLS_CLIENT_OPTIONS_INIT;
    tls.server_name = "localhost";
    tls.ca_file = authority.certificate_file;
    tls.certificate_file = client.certificate_file;
    tls.key_file = client.key_file;
    troupe_proxy_t *proxy = open_secret(&booth, &tls);
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(threads); i++) {
        REQUIRE(pthread_create(&threads[i], NULL, add_some, proxy) == 0);
    }
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(threads); i++) {
        CHECK_EQ_I64(pthread_join(threads[i], NULL), 0);
    }
    const calc_line_t nothing = {{"", 0}};
    const troupe_request_t request = calc_request(proxy, CALC_ECHO, &nothing);
    troupe_result_t result = TROUPE_RESULT_INIT;
    CHECK_OK(troupe_proxy_call(&request, &result));
    const calc_line_t *who = result.reply;
    CHECK(who != NULL && troupe_text_equal(who->text, troupe_text_from("CN=ann")));
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
    papers_free();
}

static void a_server_that_is_somebody_else_gets_no_call(void)
{
    booth_t booth;
    papers_make();
    booth_open_secret(&booth);
    troupe_tls_client_options_t tls = TROUPE_TLS_CLIENT_OPTIONS_INIT;
    tls.server_name = "elsewhere";
    tls.ca_file = authority.certificate_file;
    troupe_proxy_t *proxy = open_secret(&booth, &tls);
    const troupe_request_t request = calc_request(proxy, CALC_PING, NULL);
    troupe_result_t result = TROUPE_RESULT_INIT;
    CHECK_ERR(troupe_proxy_call(&request, &result), TROUPE_EAUTH);
    CHECK(strstr(result.text, "TLS") != NULL);
    CHECK_ERR(troupe_proxy_call(&request, &result), TROUPE_EAUTH); /* And without another look. */
    CHECK_EQ_U64(ERR_peek_error(), 0); /* The program's own SSL_get_error would trip over it. */
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
    papers_free();
}

static void one_way_calls_over_tls_all_arrive(void)
{
    enum { CALLS = 20000 };
    booth_t booth;
    papers_make();
    booth_open_secret(&booth);
    troupe_tls_client_options_t tls = TROUPE_TLS_CLIENT_OPTIONS_INIT;
    tls.is_unverified = true;
    troupe_proxy_t *proxy = open_secret(&booth, &tls);
    const calc_pair_t pair = {1, 2};
    const troupe_request_t request = calc_request(proxy, CALC_NOTE, &pair);
    for (uint32_t i = 0; i < CALLS; i++) {
        CHECK_OK(troupe_proxy_send(&request));
    }
    troupe_proxy_close(&proxy);
    CHECK_EVENTUALLY(atomic_load(&booth_counts.notes) == CALLS, 20000);
    booth_close(&booth);
    papers_free();
}

/* Ends the first handshake as a stopping endpoint does, and answers the second with plain text. */
static void *cut_and_refuse(void *listener)
{
    static const char *const answers[] = {"", "This server does not speak TLS."};
    for (size_t i = 0; i < TRP_ARRAY_LEN(answers); i++) {
        const int fd = accept(*(const int *)listener, NULL, NULL);
        CHECK(fd >= 0);
        if (fd < 0) {
            break;
        }
        CHECK(send(fd, answers[i], strlen(answers[i]), MSG_NOSIGNAL) >= 0);
        (void)shutdown(fd, SHUT_WR);
        for (char rest[256]; read(fd, rest, sizeof(rest)) > 0;) {
        }
        (void)close(fd);
    }
    return NULL;
}

static void a_call_outlives_a_handshake_that_is_cut(void)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t size = sizeof(address);
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    booth_t booth = {0};
    pthread_t thread;
    REQUIRE(bind(listener, (struct sockaddr *)&address, size) == 0 && listen(listener, 2) == 0 &&
            getsockname(listener, (struct sockaddr *)&address, &size) == 0);
    REQUIRE(pthread_create(&thread, NULL, cut_and_refuse, &listener) == 0);
    (void)snprintf(booth.url, sizeof(booth.url), "troupe+tls://127.0.0.1:%u",
                   ntohs(address.sin_port));
    const troupe_tls_client_options_t tls = {.size = sizeof(tls), .is_unverified = true};
    troupe_proxy_t *proxy = open_secret(&booth, &tls);
    CHECK_ERR(booth_add(proxy, 1, 1), TROUPE_EPROTOCOL);
    troupe_proxy_close(&proxy);
    (void)shutdown(listener, SHUT_RDWR);
    CHECK_EQ_I64(pthread_join(thread, NULL), 0);
    (void)close(listener);
}

/* Signs the client's certificate anew, with that many long parts before `name` in its subject. */
static void client_reissue(size_t padding, const char *name, const char *other_names)
{
    static const unsigned char unit[] = "A unit whose name fills nearly all that OpenSSL allows";
    X509_NAME *subject = X509_NAME_new();
    if (name != NULL) {
        (void)X509_NAME_add_entry_by_txt(subject, "CN", MBSTRING_ASC, (const unsigned char *)name,
                                         (int)strlen("ann0"), -1, 0);
    }
    for (size_t i = 0; i < padding; i++) {
        (void)X509_NAME_add_entry_by_txt(subject, "OU", MBSTRING_ASC, unit, -1, -1, 0);
    }
    (void)X509_set_subject_name(client.certificate, subject);
    X509_NAME_free(subject);
    X509_EXTENSION_free(X509_delete_ext(client.certificate, 0));
    if (other_names != NULL) {
        paper_extend(client.certificate, authority.certificate, NID_subject_alt_name, other_names);
    }
    REQUIRE(X509_sign(client.certificate, authority.key, EVP_sha256()) > 0);
    paper_save(&client, "client");
}

/* Gives the principal that the servant sees, or the error's text. */
static troupe_err_t client_ask_who(const booth_t *booth, uint32_t wait_ms,
                                   char ret_text[TROUPE_TLS_SUBJECT_SIZE])
{
    const troupe_tls_client_options_t tls = {.size = sizeof(tls),
                                             .is_unverified = true,
                                             .certificate_file = client.certificate_file,
                                             .key_file = client.key_file};
    const troupe_proxy_options_t options = {.size = sizeof(options),
                                            .service = &calc_desk_service,
                                            .address = booth->url,
                                            .dispatch_timeout_ms = wait_ms,
                                            .tls = &tls};
    troupe_proxy_t *proxy = NULL;
    troupe_result_t result = TROUPE_RESULT_INIT;
    REQUIRE_OK(troupe_proxy_open(NULL, &options, &proxy));
    const troupe_request_t request = calc_request(proxy, CALC_ECHO, &(calc_line_t){{"", 0}});
    const troupe_err_t err = troupe_proxy_call(&request, &result);
    const troupe_text_t text = err == TROUPE_OK ? ((const calc_line_t *)result.reply)->text
                                                : troupe_text_from(result.text);
    (void)snprintf(ret_text, TROUPE_TLS_SUBJECT_SIZE, "%.*s", (int)text.size, text.data);
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
    return err;
}

static void different_certificates_are_different_principals(void)
{
    static const struct {
        size_t padding;
        const char *name; /* Four bytes. */
        const char *other_names;
        const char *start;
    } kinds[] = {
        {0, NULL, "URI:spiffe://shop/ann", "URI:spiffe://shop/ann"},
        {0, NULL, "URI:spiffe://shop/bob", "URI:spiffe://shop/bob"},
        {0, NULL, "DNS:shop,email:ann@shop", "DNS:shop <"},
        {0, NULL, "DNS:shop,email:bob@shop", "DNS:shop <"},
        {0, NULL, "DER:30:05:82:03:61:00:62", " <"}, /* DNS:a\0b */
        {0, NULL, "DER:30:05:82:03:61:00:63", " <"},
        {0, NULL, "otherName:msUPN;UTF8:ann", " <"},
        {0, NULL, NULL, ""},
        {6, "ann1", NULL, "OU=A unit"},
        {6, "ann2", NULL, "OU=A unit"},
        {0, "a\0nn", NULL, "CN=a\\00nn"},
        {0, "a\\00", NULL, "CN=a\\\\00"},
    };
    char seen[TRP_ARRAY_LEN(kinds)][TROUPE_TLS_SUBJECT_SIZE];
    char renewed[TROUPE_TLS_SUBJECT_SIZE];
    booth_t booth;
    papers_make();
    booth_open_secret(&booth);
    for (size_t i = 0; i < TRP_ARRAY_LEN(kinds); i++) {
        client_reissue(kinds[i].padding, kinds[i].name, kinds[i].other_names);
        CHECK_OK(client_ask_who(&booth, 20000, seen[i]));
        CHECK(seen[i][0] != '\0' && strncmp(seen[i], kinds[i].start, strlen(kinds[i].start)) == 0);
        for (size_t j = 0; j < i; j++) {
            CHECK(strcmp(seen[i], seen[j]) != 0);
        }
    }
    client_reissue(0, NULL, kinds[2].other_names);
    CHECK_OK(client_ask_who(&booth, 20000, renewed));
    CHECK_EQ_STR(renewed, seen[2]);
    booth_close(&booth);
    papers_free();
}

static void a_spiffe_id_replaces_a_subject_that_names_no_workload(void)
{
    static const struct {
        const char *part;
        const char *other_names;
        const char *principal;
    } kinds[] = {
        {"O", "URI:spiffe://shop/ann", "URI:spiffe://shop/ann"},
        {"O", "DNS:pod-1,URI:spiffe://shop/ann", "URI:spiffe://shop/ann"},
        {"O", "URI:spiffe://shop/ann,DNS:pod-2,IP:127.0.0.2", "URI:spiffe://shop/ann"},
        {"O", "URI:https://shop.test/ann", "O=x,C=US"},
        {"O", NULL, "O=x,C=US"},
        {"CN", "URI:spiffe://shop/ann", "CN=x,C=US"},
    };
    booth_t booth;
    papers_make();
    booth_open_secret(&booth);
    for (size_t i = 0; i < TRP_ARRAY_LEN(kinds); i++) {
        char seen[TROUPE_TLS_SUBJECT_SIZE];
        X509_NAME *subject = X509_NAME_new();
        (void)X509_NAME_add_entry_by_txt(subject, "C", MBSTRING_ASC, (const unsigned char *)"US",
                                         -1, -1, 0);
        (void)X509_NAME_add_entry_by_txt(subject, kinds[i].part, MBSTRING_ASC,
                                         (const unsigned char *)"x", -1, -1, 0);
        client_reissue(0, NULL, kinds[i].other_names);
        (void)X509_set_subject_name(client.certificate, subject);
        X509_NAME_free(subject);
        REQUIRE(X509_sign(client.certificate, authority.key, EVP_sha256()) > 0);
        paper_save(&client, "client");
        CHECK_OK(client_ask_who(&booth, 20000, seen));
        CHECK_EQ_STR(seen, kinds[i].principal);
    }
    booth_close(&booth);
    papers_free();
}

/* The endpoint's reset may overtake its alert, so not every attempt learns the reason. */
static bool client_hears_of_expiry(const booth_t *booth)
{
    char text[TROUPE_TLS_SUBJECT_SIZE];
    CHECK_ERR(client_ask_who(booth, 200, text), TROUPE_EUNREACHABLE);
    return strstr(text, "certificate expired") != NULL;
}

static void a_client_is_told_that_its_certificate_has_expired(void)
{
    booth_t booth;
    papers_make();
    booth_open_secret(&booth);
    (void)X509_gmtime_adj(X509_getm_notAfter(client.certificate), -60);
    client_reissue(0, "anne", NULL);
    CHECK_EVENTUALLY(client_hears_of_expiry(&booth), 20000);
    booth_close(&booth);
    papers_free();
}

static const check_case_t cases[] = {
    CHECK_CASE(calls_are_encrypted_and_known_by_certificate),
    CHECK_CASE(a_server_that_is_somebody_else_gets_no_call),
    CHECK_CASE(a_call_outlives_a_handshake_that_is_cut),
    CHECK_CASE(one_way_calls_over_tls_all_arrive),
    CHECK_CASE(different_certificates_are_different_principals),
    CHECK_CASE(a_spiffe_id_replaces_a_subject_that_names_no_workload),
    CHECK_CASE(a_client_is_told_that_its_certificate_has_expired),
};

CHECK_MAIN("rpc.secret", cases)
