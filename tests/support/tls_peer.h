/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Two references for the link's TLS records, which share no code with them: a connection between two ends of libssl,
 * and a forger, which protects any bytes as a record.
 *
 * Thread rule: one thread. */

#ifndef TROUPE_SUPPORT_TLS_PEER_H
#define TROUPE_SUPPORT_TLS_PEER_H

#include <string.h>

#include <openssl/err.h>
#include <openssl/hmac.h>
#include <openssl/ssl.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "net/link/keys/tls_records.h"

enum { TLS_ALERT = 21, TLS_HANDSHAKE = 22, TLS_DATA = 23, TLS_TAG_SIZE = 16 };

static const uint16_t tls_suites[] = {TRP_TLS_AES_128_GCM_SHA256, TRP_TLS_CHACHA20_POLY1305_SHA256};

/* ---- libssl ---------------------------------------------------------------------------------- */

/* One end. It reads from one memory BIO, and writes to another. Its key is a 1, followed by zeros. */
typedef struct tls_peer {
    SSL *ssl;
    uint8_t write_secret[TRP_TLS_SECRET_SIZE];
} tls_peer_t;

static inline unsigned tls_peer_on_server_key(SSL *ssl TRP_UNUSED, const char *identity TRP_UNUSED,
                                              unsigned char *ret_key, unsigned key_size TRP_UNUSED)
{
    memset(ret_key, 0, TRP_TLS_SECRET_SIZE);
    ret_key[0] = 1;
    return TRP_TLS_SECRET_SIZE;
}

static inline unsigned tls_peer_on_client_key(SSL *ssl, const char *hint TRP_UNUSED, char *ret_identity,
                                              unsigned identity_size, unsigned char *ret_key, unsigned key_size)
{
    (void)OPENSSL_strlcpy(ret_identity, "troupe link 1", identity_size);
    return tls_peer_on_server_key(ssl, ret_identity, ret_key, key_size);
}

static inline void tls_peer_on_secret(const SSL *ssl, const char *line)
{
    tls_peer_t *peer = SSL_get_app_data(ssl);
    const char *label = SSL_is_server(ssl) ? "SERVER_TRAFFIC_SECRET_0 " : "CLIENT_TRAFFIC_SECRET_0 ";
    if (strncmp(line, label, strlen(label)) == 0) {
        const char *hex = strrchr(line, ' ') + 1;
        TRP_ASSERT(OPENSSL_hexstr2buf_ex(peer->write_secret, sizeof(peer->write_secret), NULL, hex, '\0') == 1);
    }
}

/* The context lives as long as the program, because it costs more than a handshake. */
static inline SSL_CTX *tls_peer_context(void)
{
    static SSL_CTX *context;
    if (context == NULL) {
        char groups[] = "X25519";
        context = SSL_CTX_new(TLS_method());
        TRP_ASSERT(context != NULL && SSL_CTX_set1_groups_list(context, groups) == 1);
        TRP_ASSERT(SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION) == 1);
        TRP_ASSERT(SSL_CTX_set_num_tickets(context, 0) == 1);
        SSL_CTX_set_psk_client_callback(context, tls_peer_on_client_key);
        SSL_CTX_set_psk_server_callback(context, tls_peer_on_server_key);
        SSL_CTX_set_keylog_callback(context, tls_peer_on_secret);
    }
    return context;
}

/* The caller frees `ssl`. */
static inline void tls_peer_init(tls_peer_t *peer, uint16_t suite, bool is_server)
{
    const bool is_aes = suite == TRP_TLS_AES_128_GCM_SHA256;
    peer->ssl = SSL_new(tls_peer_context());
    TRP_ASSERT(peer->ssl != NULL && SSL_set_app_data(peer->ssl, peer) == 1);
    TRP_ASSERT(SSL_set_ciphersuites(peer->ssl, is_aes ? "TLS_AES_128_GCM_SHA256" : "TLS_CHACHA20_POLY1305_SHA256") ==
               1);

    SSL_set_bio(peer->ssl, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
    if (is_server) {
        SSL_set_accept_state(peer->ssl);
    } else {
        SSL_set_connect_state(peer->ssl);
    }
}

static inline void tls_peer_give(const tls_peer_t *peer, const void *bytes, size_t size)
{
    TRP_ASSERT(size == 0 || BIO_write(SSL_get_rbio(peer->ssl), bytes, (int)size) == (int)size);
}

/* Moves all that the peer has written to `out`, and returns its size. */
static inline size_t tls_peer_take(const tls_peer_t *peer, uint8_t *out, size_t capacity)
{
    size_t size = 0;
    (void)BIO_read_ex(SSL_get_wbio(peer->ssl), out, capacity, &size);
    TRP_ASSERT(BIO_ctrl_pending(SSL_get_wbio(peer->ssl)) == 0);
    return size;
}

/* Decrypts all that the peer was given. Returns false if libssl has ended the connection. */
static inline bool tls_peer_read(const tls_peer_t *peer, uint8_t *out, size_t capacity, size_t *ret_size)
{
    size_t count = 0;
    *ret_size = 0;
    while (SSL_read_ex(peer->ssl, out + *ret_size, capacity - *ret_size, &count) == 1) {
        *ret_size += count;
        TRP_ASSERT(*ret_size < capacity);
    }

    const bool is_open = SSL_get_error(peer->ssl, 0) == SSL_ERROR_WANT_READ;
    ERR_clear_error();
    return is_open;
}

/* Opens a connection between two new peers. */
static inline void tls_peer_connect(tls_peer_t *client, tls_peer_t *server, uint16_t suite)
{
    tls_peer_init(client, suite, false);
    tls_peer_init(server, suite, true);

    const tls_peer_t *ends[] = {client, server};
    for (size_t step = 0; step < 4; step++) {
        uint8_t flight[2048];
        (void)SSL_do_handshake(ends[step % 2]->ssl);
        tls_peer_give(ends[1 - step % 2], flight, tls_peer_take(ends[step % 2], flight, sizeof(flight)));
    }
    TRP_ASSERT(SSL_is_init_finished(client->ssl) && SSL_is_init_finished(server->ssl));
}

/* ---- the forger ------------------------------------------------------------------------------ */

typedef struct tls_forger {
    uint16_t suite;
    uint64_t sequence;
    uint8_t secret[TRP_TLS_SECRET_SIZE];
    uint8_t outer[3]; /* The type and the version in each header. */
} tls_forger_t;

static inline tls_forger_t tls_forger_make(uint16_t suite, const uint8_t secret[TRP_TLS_SECRET_SIZE])
{
    tls_forger_t forger = {.suite = suite, .outer = {TLS_DATA, 3, 3}};
    memcpy(forger.secret, secret, sizeof(forger.secret));
    return forger;
}

/* HKDF-Expand-Label, for at most one block (RFC 8446, 7.1, and RFC 5869, 2.3). */
static inline void tls_forger_expand(const tls_forger_t *forger, const char *label, uint8_t *out, size_t size)
{
    const size_t label_size = strlen(label);
    uint8_t info[32] = {0, (uint8_t)size, (uint8_t)label_size};
    memcpy(info + 3, label, label_size + 1); /* The label's zero is the size of the empty context. */
    info[3 + label_size + 1] = 1;

    uint8_t block[TRP_TLS_SECRET_SIZE];
    TRP_ASSERT(HMAC(EVP_sha256(), forger->secret, sizeof(forger->secret), info, label_size + 5, block, NULL) != NULL);
    memcpy(out, block, size);
}

static inline void tls_forger_update(tls_forger_t *forger)
{
    tls_forger_expand(forger, "tls13 traffic upd", forger->secret, sizeof(forger->secret));
    forger->sequence = 0;
}

/* Writes a record whose encrypted bytes are `inner`: the text, the type and the padding. Returns its size. */
static inline size_t tls_forger_write(tls_forger_t *forger, uint8_t *out, trp_view_t inner)
{
    const EVP_CIPHER *cipher =
        forger->suite == TRP_TLS_AES_128_GCM_SHA256 ? EVP_aes_128_gcm() : EVP_chacha20_poly1305();
    uint8_t key[32];
    uint8_t nonce[TRP_TLS_NONCE_SIZE];
    tls_forger_expand(forger, "tls13 key", key, (size_t)EVP_CIPHER_get_key_length(cipher));
    tls_forger_expand(forger, "tls13 iv", nonce, sizeof(nonce));
    for (size_t i = 0; i < sizeof(forger->sequence); i++) {
        nonce[sizeof(nonce) - 1 - i] ^= (uint8_t)(forger->sequence >> 8 * i);
    }
    forger->sequence++;

    memcpy(out, forger->outer, sizeof(forger->outer));
    trp_store_be16(out + sizeof(forger->outer), (uint16_t)(inner.size + TLS_TAG_SIZE));

    int done = 0;
    uint8_t *body = out + TRP_TLS_HEADER_SIZE;
    EVP_CIPHER_CTX *context = EVP_CIPHER_CTX_new();
    TRP_ASSERT(EVP_EncryptInit_ex(context, cipher, NULL, key, nonce) == 1);
    TRP_ASSERT(EVP_EncryptUpdate(context, NULL, &done, out, TRP_TLS_HEADER_SIZE) == 1);
    TRP_ASSERT(inner.size == 0 || EVP_EncryptUpdate(context, body, &done, inner.data, (int)inner.size) == 1);
    TRP_ASSERT(EVP_EncryptFinal_ex(context, body + inner.size, &done) == 1);
    TRP_ASSERT(EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_GET_TAG, TLS_TAG_SIZE, body + inner.size) == 1);
    EVP_CIPHER_CTX_free(context);
    return TRP_TLS_HEADER_SIZE + inner.size + TLS_TAG_SIZE;
}

#endif
