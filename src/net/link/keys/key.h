/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The X25519 keys of nodes, and the secrets that two nodes derive from them (spec/link.md, "Keys").
 *
 * Thread rule: any thread. */

#ifndef TROUPE_LINK_KEYS_KEY_H
#define TROUPE_LINK_KEYS_KEY_H

#include <stdint.h>

#include <troupe/error.h>

#include "base/view.h"

constexpr uint32_t TRP_LINK_KEY_SIZE = 40; /* A key in Z85 text, without the zero. */
constexpr uint32_t TRP_LINK_PSK_SIZE = 32;
constexpr uint32_t TRP_LINK_PASSWORD_SIZE = 8;

typedef struct trp_link_key {
    char text[TRP_LINK_KEY_SIZE + 1];
} trp_link_key_t;

/* The secrets for the connections from one node to another. */
typedef struct trp_link_secrets {
    uint8_t psk[TRP_LINK_PSK_SIZE];           /* The pre-shared key of TLS. */
    uint8_t password[TRP_LINK_PASSWORD_SIZE]; /* For the gate. It crosses the network unencrypted. */
} trp_link_secrets_t;

/* The secrets that this node shares with one peer. */
typedef struct trp_link_shared {
    trp_link_secrets_t outbound; /* This node is the client. */
    trp_link_secrets_t inbound;
} trp_link_shared_t;

/* Returns false, and an empty key, unless the text is 40 characters of Z85. */
bool trp_link_key_parse(trp_view_t text, trp_link_key_t *ret_key);

/* The reason for TROUPE_ESYSTEM from the next two functions. */
#define TRP_LINK_NO_X25519 "this OpenSSL offers no X25519 or no TLS 1.3; check its configuration"

troupe_err_t trp_link_keygen(trp_link_key_t *ret_public, trp_link_key_t *ret_secret);
/* Derives the public key. EINVAL: the secret key is malformed. */
troupe_err_t trp_link_key_public(const trp_link_key_t *secret, trp_link_key_t *ret_public);

/* Returns false if the peer's key is malformed or of small order, or if OpenSSL fails. */
bool trp_link_key_derive(const trp_link_key_t *own_public, const trp_link_key_t *own_secret,
                         const trp_link_key_t *peer_public, trp_link_shared_t *ret_shared);

/* Returns the first 8 bytes of SHA-256, as little-endian. Returns 0 if OpenSSL fails. */
uint64_t trp_link_key_digest(trp_view_t bytes);

#endif
