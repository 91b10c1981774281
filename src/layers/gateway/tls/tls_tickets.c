/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/tls/tls_tickets.h"

#include <string.h>

#include <openssl/core_names.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>

#include "base/clock.h"
#include "base/memory.h"
#include "base/random.h"
#include "base/tsan.h"
#include "gateway/limits.h"

/* ---- keys ------------------------------------------------------------------------------------ */

static bool tickets_make_key(trp_ticket_key_t *key, uint64_t now_ns)
{
    if (trp_random_system(key->name, sizeof(key->name)) != TROUPE_OK ||
        trp_random_system(key->cipher, sizeof(key->cipher)) != TROUPE_OK ||
        trp_random_system(key->mac, sizeof(key->mac)) != TROUPE_OK) {
        OPENSSL_cleanse(key, sizeof(*key));
        return false;
    }
    key->made_ns = now_ns;
    return true;
}

/* Under the mutex. */
static bool tickets_rotate(trp_tls_tickets_t *tickets, uint64_t now_ns)
{
    const uint64_t period_ns = trp_clock_from_ms(TRP_GATEWAY_TICKETS_MS);
    trp_ticket_key_t *keys = tickets->keys;
    if (keys[1].made_ns != 0 && now_ns >= keys[1].made_ns + 2 * period_ns) {
        OPENSSL_cleanse(&keys[1], sizeof(keys[1]));
    }
    if (keys[0].made_ns != 0 && now_ns < keys[0].made_ns + period_ns) {
        return true;
    }
    if (keys[0].made_ns != 0 && now_ns < keys[0].made_ns + 2 * period_ns) {
        keys[1] = keys[0];
    }
    OPENSSL_cleanse(&keys[0], sizeof(keys[0]));
    return tickets_make_key(&keys[0], now_ns);
}

bool trp_tls_tickets_rotate(trp_tls_tickets_t *tickets, uint64_t now_ns)
{
    (void)pthread_mutex_lock(&tickets->mutex);
    bool has_key = tickets_rotate(tickets, now_ns);
    (void)pthread_mutex_unlock(&tickets->mutex);
    return has_key;
}

/* Finds a key by name, or the newest if `name` is NULL. Returns its index, or -1. */
static int tickets_find(trp_tls_tickets_t *tickets, const unsigned char *name,
                        trp_ticket_key_t *ret_key)
{
    int found = -1;
    (void)pthread_mutex_lock(&tickets->mutex);
    (void)tickets_rotate(tickets, trp_clock_now());
    for (int i = 0; i < 2 && found < 0; i++) {
        const trp_ticket_key_t *key = &tickets->keys[i];
        if (key->made_ns != 0 &&
            (name == NULL || memcmp(key->name, name, sizeof(key->name)) == 0)) {
            *ret_key = *key;
            found = i;
        }
    }
    (void)pthread_mutex_unlock(&tickets->mutex);
    return found;
}

/* ---- OpenSSL's callback ---------------------------------------------------------------------- */

static bool ticket_set_mac(EVP_MAC_CTX *mac, trp_ticket_key_t *key)
{
    char digest[] = "SHA256";
    const OSSL_PARAM params[] = {
        OSSL_PARAM_construct_octet_string(OSSL_MAC_PARAM_KEY, key->mac, sizeof(key->mac)),
        OSSL_PARAM_construct_utf8_string(OSSL_MAC_PARAM_DIGEST, digest, 0),
        OSSL_PARAM_construct_end(),
    };
    return EVP_MAC_CTX_set_params(mac, params) == 1;
}

static bool ticket_seal(trp_tls_tickets_t *tickets, unsigned char *ret_name, unsigned char *ret_iv,
                        EVP_CIPHER_CTX *cipher, EVP_MAC_CTX *mac)
{
    trp_ticket_key_t key;
    if (tickets_find(tickets, NULL, &key) != 0 ||
        trp_random_system(ret_iv, EVP_MAX_IV_LENGTH) != TROUPE_OK) {
        return false;
    }
    memcpy(ret_name, key.name, sizeof(key.name));
    bool is_ready = EVP_EncryptInit_ex(cipher, EVP_aes_256_cbc(), NULL, key.cipher, ret_iv) == 1 &&
                    ticket_set_mac(mac, &key);
    OPENSSL_cleanse(&key, sizeof(key));
    return is_ready;
}

/* Returns OpenSSL's code for a ticket: 0 unknown, 1 valid, 2 valid but due for renewal, -1 error. */
static int ticket_open(trp_tls_tickets_t *tickets, const unsigned char *name,
                       const unsigned char *iv, EVP_CIPHER_CTX *cipher, EVP_MAC_CTX *mac)
{
    trp_ticket_key_t key;
    int found = tickets_find(tickets, name, &key);
    if (found < 0) {
        return 0;
    }
    bool is_ready = ticket_set_mac(mac, &key) &&
                    EVP_DecryptInit_ex(cipher, EVP_aes_256_cbc(), NULL, key.cipher, iv) == 1;
    OPENSSL_cleanse(&key, sizeof(key));
    return is_ready ? 1 + found : -1;
}

static int tickets_on_ticket(SSL *ssl, unsigned char *name, unsigned char *iv,
                             EVP_CIPHER_CTX *cipher, EVP_MAC_CTX *mac, int is_sealing)
{
    trp_tls_tickets_t *tickets = SSL_CTX_get_app_data(SSL_get_SSL_CTX(ssl));
    if (is_sealing == 0) {
        const int answer = ticket_open(tickets, name, iv, cipher, mac);
        /* A resuming client is not verified again, so renewed tickets would let it outlive its certificate. */
        if (answer <= 0 || SSL_get_verify_mode(ssl) != SSL_VERIFY_NONE) {
            return answer == 2 ? 1 : answer;
        }
        /* Clients of TLS 1.3 use a ticket once (RFC 8446, C.4), so each resumption needs a new one. */
        return SSL_version(ssl) >= TLS1_3_VERSION ? 2 : answer;
    }
    /* 0 continues the handshake without a ticket. */
    return ticket_seal(tickets, name, iv, cipher, mac) ? 1 : 0;
}

/* ---- life ------------------------------------------------------------------------------------ */

trp_tls_tickets_t *trp_tls_tickets_create(void)
{
    trp_tls_tickets_t *tickets = trp_calloc(1, sizeof(*tickets));
    if (tickets != NULL) {
        atomic_init(&tickets->refs, 1);
        (void)pthread_mutex_init(&tickets->mutex, NULL);
    }
    return tickets;
}

trp_tls_tickets_t *trp_tls_tickets_ref(trp_tls_tickets_t *tickets)
{
    atomic_fetch_add_explicit(&tickets->refs, 1, memory_order_relaxed);
    return tickets;
}

void trp_tls_tickets_unref(trp_tls_tickets_t **tickets_p)
{
    trp_tls_tickets_t *tickets = *tickets_p;
    *tickets_p = NULL;
    if (tickets == NULL || !trp_refs_drop(&tickets->refs)) {
        return;
    }
    (void)pthread_mutex_destroy(&tickets->mutex);
    OPENSSL_cleanse(tickets->keys, sizeof(tickets->keys));
    trp_free(tickets);
}

void trp_tls_tickets_attach(trp_tls_tickets_t *tickets, SSL_CTX *ssl)
{
    (void)SSL_CTX_set_app_data(ssl, tickets);
    (void)SSL_CTX_set_tlsext_ticket_key_evp_cb(ssl, tickets_on_ticket);
}
