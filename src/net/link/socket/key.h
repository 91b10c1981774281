/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* CURVE keys of nodes. Thread rule: any thread. */

#ifndef TROUPE_LINK_SOCKET_KEY_H
#define TROUPE_LINK_SOCKET_KEY_H

#include <stdbool.h>

#include <troupe/error.h>

#define TRP_LINK_KEY_SIZE 40u /* A CURVE key in Z85 text, without the zero. */

typedef struct trp_link_key {
    char text[TRP_LINK_KEY_SIZE + 1];
} trp_link_key_t;

/* The reason for TROUPE_ESYSTEM from both functions. */
#define TRP_LINK_NO_CURVE "this libzmq was built without CURVE; install one that uses libsodium"

troupe_err_t trp_link_keygen(trp_link_key_t *ret_public, trp_link_key_t *ret_secret);
/* Derives the public key. EINVAL: the secret key is malformed. */
troupe_err_t trp_link_key_public(const trp_link_key_t *secret, trp_link_key_t *ret_public);

#endif
