/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node's own key pair, the keys that it allows, and the secrets that it shares with their holders.
 *
 * Thread rule: any thread may create a set. Afterwards, the holder of the link's thread lock. */

#ifndef TROUPE_LINK_KEYS_KEY_SET_H
#define TROUPE_LINK_KEYS_KEY_SET_H

#include <stddef.h>

#include "base/attr.h"
#include "net/link/keys/key.h"

#define TRP_LINK_OTHER_KEY "the peer's key is not among this node's allowed keys"

typedef struct trp_allowed_key {
    trp_link_key_t key;
    bool is_derived; /* `shared` is derived at its first use, because a list may be long. */
    trp_link_shared_t shared;
} trp_allowed_key_t;

typedef struct trp_key_set {
    trp_link_key_t public_key;
    trp_link_key_t secret_key;
    size_t len;
    trp_allowed_key_t allowed[] TRP_COUNTED_BY(len);
} trp_key_set_t;

/* Copies the keys. ENOMEM. */
troupe_err_t trp_key_set_create(const trp_link_key_t *public_key, const trp_link_key_t *secret_key,
                                const trp_link_key_t *allow, size_t allow_len, trp_key_set_t **ret_keys);
void trp_key_set_destroy(trp_key_set_t **keys_p);

bool trp_key_set_allows(trp_key_set_t *keys, const char *key);

/* The secrets that this node shares with the holder of an allowed key. NULL if the key is not allowed, or if
 * trp_link_key_derive fails. */
const trp_link_shared_t *trp_key_set_shared(trp_key_set_t *keys, const char *key);

#endif
