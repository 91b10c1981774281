/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* X25519 and HKDF, from OpenSSL. */

#include "net/link/keys/key.h"

#include <string.h>

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/kdf.h>
#include <zmq.h>

#include "base/bytes.h"
#include "base/random.h"

constexpr size_t KEY_RAW_SIZE = 32;
#define KEY_SALT "troupe link 1"

bool trp_link_key_parse(trp_view_t text, trp_link_key_t *ret_key)
{
    /* The alphabet of Z85 (ZeroMQ RFC 32). */
    static const char z85[] = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                              ".-:+=^!/*?&<>()[]{}@%$#";

    *ret_key = (trp_link_key_t){};
    if (text.size == TRP_LINK_KEY_SIZE) {
        memcpy(ret_key->text, text.data, text.size);
    }

    if (strspn(ret_key->text, z85) != TRP_LINK_KEY_SIZE) {
        *ret_key = (trp_link_key_t){};
        return false;
    }
    return true;
}

static bool key_decode(const trp_link_key_t *key, uint8_t ret_raw[KEY_RAW_SIZE])
{
    return strlen(key->text) == TRP_LINK_KEY_SIZE && zmq_z85_decode(ret_raw, key->text) != nullptr;
}

troupe_err_t trp_link_keygen(trp_link_key_t *ret_public, trp_link_key_t *ret_secret)
{
    uint8_t raw[KEY_RAW_SIZE];
    TROUPE_TRY(trp_random_system(raw, sizeof(raw)));
    (void)zmq_z85_encode(ret_secret->text, raw, sizeof(raw));
    explicit_bzero(raw, sizeof(raw));
    return trp_link_key_public(ret_secret, ret_public);
}

troupe_err_t trp_link_key_public(const trp_link_key_t *secret, trp_link_key_t *ret_public)
{
    uint8_t raw[KEY_RAW_SIZE];
    size_t size = sizeof(raw);
    if (!key_decode(secret, raw)) {
        return TROUPE_EINVAL;
    }

    (void)ERR_set_mark(); /* The thread may be a program's, which has errors of its own. */
    EVP_PKEY *pair = EVP_PKEY_new_raw_private_key(EVP_PKEY_X25519, nullptr, raw, size);
    explicit_bzero(raw, sizeof(raw));
    const bool is_done = pair != nullptr && EVP_PKEY_get_raw_public_key(pair, raw, &size) == 1 &&
                         zmq_z85_encode(ret_public->text, raw, size) != nullptr;
    EVP_PKEY_free(pair);
    (void)ERR_pop_to_mark();

    if (!is_done) {
        return TROUPE_ESYSTEM;
    }
    return TROUPE_OK;
}

static bool key_exchange(EVP_PKEY *own, EVP_PKEY *peer, uint8_t *ret_agreed)
{
    EVP_PKEY_CTX *exchange = EVP_PKEY_CTX_new(own, nullptr);
    if (exchange == nullptr) {
        return false;
    }

    size_t size = KEY_RAW_SIZE;
    const bool is_done = EVP_PKEY_derive_init(exchange) == 1 && EVP_PKEY_derive_set_peer(exchange, peer) == 1 &&
                         EVP_PKEY_derive(exchange, ret_agreed, &size) == 1;
    EVP_PKEY_CTX_free(exchange);
    return is_done;
}

/* OpenSSL refuses a result of all zeros, which a public key of small order gives. */
static bool key_agree(const uint8_t *own_secret, const uint8_t *peer_public, uint8_t *ret_agreed)
{
    EVP_PKEY *own = EVP_PKEY_new_raw_private_key(EVP_PKEY_X25519, nullptr, own_secret, KEY_RAW_SIZE);
    EVP_PKEY *peer = EVP_PKEY_new_raw_public_key(EVP_PKEY_X25519, nullptr, peer_public, KEY_RAW_SIZE);
    const bool is_done = own != nullptr && peer != nullptr && key_exchange(own, peer, ret_agreed);
    EVP_PKEY_free(peer);
    EVP_PKEY_free(own);
    return is_done;
}

/* The order of the public keys binds the secrets to the two roles, unless both nodes have the same key. */
static bool key_expand(const uint8_t *agreed, const uint8_t *client, const uint8_t *server,
                       trp_link_secrets_t *ret_secrets)
{
    static_assert(sizeof(*ret_secrets) == TRP_LINK_PSK_SIZE + TRP_LINK_PASSWORD_SIZE, "HKDF fills both fields at once");

    uint8_t info[2 * KEY_RAW_SIZE];
    memcpy(info, client, KEY_RAW_SIZE);
    memcpy(info + KEY_RAW_SIZE, server, KEY_RAW_SIZE);

    EVP_PKEY_CTX *kdf = EVP_PKEY_CTX_new_id(EVP_PKEY_HKDF, nullptr);
    const bool has_method = kdf != nullptr && EVP_PKEY_derive_init(kdf) == 1 &&
                            EVP_PKEY_CTX_set_hkdf_md(kdf, EVP_sha256()) == 1 &&
                            EVP_PKEY_CTX_set1_hkdf_salt(kdf, (const uint8_t *)KEY_SALT, sizeof(KEY_SALT) - 1) == 1;
    const bool has_input = has_method && EVP_PKEY_CTX_set1_hkdf_key(kdf, agreed, KEY_RAW_SIZE) == 1 &&
                           EVP_PKEY_CTX_add1_hkdf_info(kdf, info, sizeof(info)) == 1;

    size_t size = sizeof(*ret_secrets);
    const bool is_done = has_input && EVP_PKEY_derive(kdf, (uint8_t *)ret_secrets, &size) == 1;
    EVP_PKEY_CTX_free(kdf);
    return is_done;
}

bool trp_link_key_derive(const trp_link_key_t *own_public, const trp_link_key_t *own_secret,
                         const trp_link_key_t *peer_public, trp_link_shared_t *ret_shared)
{
    uint8_t own[KEY_RAW_SIZE];
    uint8_t peer[KEY_RAW_SIZE];
    uint8_t secret[KEY_RAW_SIZE];
    uint8_t agreed[KEY_RAW_SIZE];

    (void)ERR_set_mark();
    const bool is_decoded =
        key_decode(own_public, own) && key_decode(peer_public, peer) && key_decode(own_secret, secret);
    const bool is_agreed = is_decoded && key_agree(secret, peer, agreed);
    const bool is_done = is_agreed && key_expand(agreed, own, peer, &ret_shared->outbound) &&
                         key_expand(agreed, peer, own, &ret_shared->inbound);

    (void)ERR_pop_to_mark();
    explicit_bzero(secret, sizeof(secret));
    explicit_bzero(agreed, sizeof(agreed));
    return is_done;
}

uint64_t trp_link_key_digest(trp_view_t bytes)
{
    uint8_t digest[EVP_MAX_MD_SIZE];
    if (EVP_Digest(bytes.data, bytes.size, digest, nullptr, EVP_sha256(), nullptr) != 1) {
        return 0;
    }
    return trp_load_le64(digest);
}
