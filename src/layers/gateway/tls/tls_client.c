/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/tls/tls_client.h"

#include <string.h>

#include <openssl/err.h>
#include <openssl/x509v3.h>

#include "base/file_path.h"
#include "base/lock.h"
#include "base/memory.h"
#include "base/sized.h"
#include "base/text.h"
#include "gateway/tls/tls_verify.h"

/* ---- options --------------------------------------------------------------------------------- */

/* False: it is too long. */
static bool config_text(char *out, size_t capacity, const char *text)
{
    return text == nullptr || trp_text_copy(out, capacity, text) == strlen(text);
}

/* The same for a file, which is read again when it changes. */
static bool config_path(char *out, size_t capacity, const char *path)
{
    return path == nullptr || trp_file_path_existing(out, capacity, nullptr, path);
}

static bool config_paths(const troupe_tls_client_options_t *options, trp_tls_client_config_t *config)
{
    return config_path(config->ca_file, sizeof(config->ca_file), options->ca_file) &&
           config_path(config->certificate_file, sizeof(config->certificate_file), options->certificate_file) &&
           config_path(config->key_file, sizeof(config->key_file), options->key_file);
}

static const char *config_copy(const troupe_tls_client_options_t *options, trp_tls_client_config_t *config)
{
    options = TRP_SIZED_READ(options);
    if (options == nullptr) {
        return "tls.size is wrong; zero the struct first";
    }
    if ((unsigned)options->version_min > TROUPE_TLS_1_3) {
        return "tls.version_min must be TROUPE_TLS_1_2 or TROUPE_TLS_1_3";
    }
    if ((options->certificate_file == nullptr) != (options->key_file == nullptr)) {
        return "tls: a certificate_file needs its key_file, and the other way round";
    }

    if (!config_text(config->server_name, sizeof(config->server_name), options->server_name) ||
        !config_paths(options, config)) {
        return "tls: server_name or the path of a file is too long";
    }

    config->is_unverified = options->is_unverified;
    config->version_min = options->version_min;

    const char *text = trp_tls_config_verifier(options->crl_file, options->verify_fn, options->verify_context,
                                               !options->is_unverified, &config->verifier);
    if (text != nullptr) {
        return text;
    }
    return trp_tls_config_protocols(options->protocols, config->protocols, &config->protocols_size);
}

troupe_err_t trp_tls_client_configure(const troupe_tls_client_options_t *options, trp_tls_client_config_t *ret_config,
                                      const char **ret_text)
{
    memset(ret_config, 0, sizeof(*ret_config));
    *ret_text = config_copy(options, ret_config);
    if (*ret_text != nullptr) {
        return TROUPE_EINVAL;
    }
    return TROUPE_OK;
}

/* ---- the context ----------------------------------------------------------------------------- */

/* A TLS 1.3 server may send tickets at any time. The latest is kept. */
static int client_on_ticket(SSL *ssl, SSL_SESSION *ticket)
{
    trp_tls_client_t *client = SSL_CTX_get_app_data(SSL_get_SSL_CTX(ssl));
    /* Resumption skips verification, so keep no ticket if a CRL could expire or the context was replaced. */
    if (client->config.verifier.crl_file[0] != '\0') {
        return 0;
    }

    TRP_LOCK(&client->mutex);
    if (SSL_get_SSL_CTX(ssl) != client->context) {
        return 0;
    }

    SSL_SESSION_free(client->ticket);
    client->ticket = ticket;
    return 1; /* 1 keeps the reference. */
}

static bool client_set_rules(trp_tls_client_t *client, SSL_CTX *context)
{
    const trp_tls_client_config_t *config = &client->config;
    (void)SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION);
    (void)SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    (void)SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_CLIENT | SSL_SESS_CACHE_NO_INTERNAL);
    SSL_CTX_sess_set_new_cb(context, client_on_ticket);
    SSL_CTX_set_read_ahead(context, 1);
    SSL_CTX_set_app_data(context, client);
    const int mode = config->is_unverified ? SSL_VERIFY_NONE : SSL_VERIFY_PEER;
    SSL_CTX_set_verify(context, mode, nullptr);

    const int version = config->version_min == TROUPE_TLS_1_3 ? TLS1_3_VERSION : TLS1_2_VERSION;
    if (SSL_CTX_set_min_proto_version(context, version) != 1 ||
        SSL_CTX_set_cipher_list(context, TRP_TLS_CIPHERS) != 1) {
        return false;
    }
    return config->protocols_size == 0 ||
           SSL_CTX_set_alpn_protos(context, config->protocols, config->protocols_size) == 0;
}

static troupe_err_t client_load(const trp_tls_client_config_t *config, SSL_CTX *context, char *ret_text)
{
    if (config->certificate_file[0] != '\0') {
        trp_tls_config_identity_t identity = {.server_name = ""};
        (void)trp_text_copy(identity.certificate_file, sizeof(identity.certificate_file), config->certificate_file);
        (void)trp_text_copy(identity.key_file, sizeof(identity.key_file), config->key_file);
        TROUPE_TRY(trp_tls_load_identity(context, &identity, ret_text));
    }

    if (config->is_unverified) {
        return TROUPE_OK;
    }

    if (config->ca_file[0] != '\0') {
        TROUPE_TRY(trp_tls_load_authorities(context, config->ca_file, ret_text));
    } else if (SSL_CTX_set_default_verify_paths(context) != 1) {
        (void)trp_text_copy(ret_text, TRP_TLS_TEXT_SIZE, "the system has no CA certificates; set ca_file");
        return TROUPE_EINVAL;
    }

    TROUPE_TRY(trp_tls_peer_attach(&config->verifier, context, ret_text));
    return trp_tls_peer_check_lists(&config->verifier, context, ret_text);
}

static troupe_err_t client_make_context(trp_tls_client_t *client, char *ret_text, SSL_CTX **ret_context)
{
    ERR_clear_error();
    SSL_CTX *context = SSL_CTX_new(TLS_client_method());
    if (context == nullptr) {
        (void)trp_text_copy(ret_text, TRP_TLS_TEXT_SIZE, "no memory");
        return TROUPE_ENOMEM;
    }

    troupe_err_t err = TROUPE_EINVAL;
    if (!client_set_rules(client, context)) {
        (void)trp_text_copy(ret_text, TRP_TLS_TEXT_SIZE, "OpenSSL refuses the rules");
    } else {
        err = client_load(&client->config, context, ret_text);
    }

    if (err != TROUPE_OK) {
        SSL_CTX_free(context);
        return err;
    }

    *ret_context = context;
    return TROUPE_OK;
}

/* ---- changed files --------------------------------------------------------------------------- */

static uint64_t client_stamp(const trp_tls_client_config_t *config)
{
    uint64_t stamp = trp_tls_stamp_add(0, config->ca_file);
    stamp = trp_tls_stamp_add(stamp, config->certificate_file);
    stamp = trp_tls_stamp_add(stamp, config->key_file);
    return trp_tls_stamp_add(stamp, config->verifier.crl_file);
}

troupe_err_t trp_tls_client_renew(trp_tls_client_t *client, char ret_text[TRP_TLS_TEXT_SIZE])
{
    const uint64_t stamp = client_stamp(&client->config);
    if (stamp == client->stamp) {
        return TROUPE_OK;
    }

    SSL_CTX *context = nullptr;
    TROUPE_TRY(client_make_context(client, ret_text, &context));

    (void)pthread_mutex_lock(&client->mutex);
    SSL_CTX_free(client->context); /* Open connections hold their own references. */
    SSL_SESSION_free(client->ticket);
    client->context = context;
    client->ticket = nullptr;
    (void)pthread_mutex_unlock(&client->mutex);

    client->stamp = stamp;
    return TROUPE_OK;
}

/* ---- life ------------------------------------------------------------------------------------ */

troupe_err_t trp_tls_client_create(const trp_tls_client_config_t *config, const char *server_name,
                                   char ret_text[TRP_TLS_TEXT_SIZE], trp_tls_client_t **ret_client)
{
    trp_tls_client_t *client = trp_calloc(1, sizeof(*client));
    if (client == nullptr) {
        (void)trp_text_copy(ret_text, TRP_TLS_TEXT_SIZE, "no memory");
        return TROUPE_ENOMEM;
    }

    client->config = *config;
    (void)pthread_mutex_init(&client->mutex, nullptr);

    const char *name = config->server_name[0] != '\0' ? config->server_name : server_name;
    troupe_err_t err = TROUPE_EINVAL;
    if (name[0] == '\0' && !config->is_unverified) {
        (void)trp_text_copy(ret_text, TRP_TLS_TEXT_SIZE, "tls.server_name is needed for a unix socket");
    } else if (trp_text_copy(client->server_name, sizeof(client->server_name), name) != strlen(name)) {
        (void)trp_text_copy(ret_text, TRP_TLS_TEXT_SIZE, "the server's name is too long");
    } else {
        client->stamp = client_stamp(config); /* Before loading, so that no change is missed. */
        err = client_make_context(client, ret_text, &client->context);
    }

    if (err != TROUPE_OK) {
        trp_tls_client_destroy(&client);
        return err;
    }

    *ret_client = client;
    return TROUPE_OK;
}

void trp_tls_client_destroy(trp_tls_client_t **client_p)
{
    trp_tls_client_t *client = *client_p;
    *client_p = nullptr;
    if (client != nullptr) {
        SSL_SESSION_free(client->ticket);
        SSL_CTX_free(client->context);
        (void)pthread_mutex_destroy(&client->mutex);
        trp_free(client);
    }
}

/* ---- connections ----------------------------------------------------------------------------- */

/* Sets the name to verify. A host name is also sent as SNI, but an IP address must not be (RFC 6066, 3). */
static bool connection_set_name(SSL *ssl, const char *name)
{
    X509_VERIFY_PARAM *rules = SSL_get0_param(ssl);
    if (name[0] == '\0' || X509_VERIFY_PARAM_set1_ip_asc(rules, name) == 1) {
        ERR_clear_error();
        return true;
    }

    X509_VERIFY_PARAM_set_hostflags(rules, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
    /* As SSL_set_tlsext_host_name, whose cast drops the const. */
    return SSL_ctrl(ssl, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, (void *)(uintptr_t)name) == 1 &&
           X509_VERIFY_PARAM_set1_host(rules, name, 0) == 1;
}

SSL *trp_tls_client_connect(trp_tls_client_t *client)
{
    ERR_clear_error();
    SSL *ssl = SSL_new(client->context);
    if (ssl == nullptr) {
        return nullptr;
    }
    if (!connection_set_name(ssl, client->server_name)) {
        SSL_free(ssl);
        return nullptr;
    }

    (void)pthread_mutex_lock(&client->mutex);
    if (client->ticket != nullptr) {
        (void)SSL_set_session(ssl, client->ticket); /* On failure, a full handshake follows. */
    }
    (void)pthread_mutex_unlock(&client->mutex);

    SSL_set_connect_state(ssl);
    return ssl;
}
