/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/link/keys/key_set.h"

#include <string.h>

#include "base/memory.h"

static size_t key_set_size(size_t len)
{
    return sizeof(trp_key_set_t) + len * sizeof(trp_allowed_key_t);
}

troupe_err_t trp_key_set_create(const trp_link_key_t *public_key, const trp_link_key_t *secret_key,
                                const trp_link_key_t *allow, size_t allow_len, trp_key_set_t **ret_keys)
{
    trp_key_set_t *keys = trp_calloc(1, key_set_size(allow_len));
    if (keys == nullptr) {
        return TROUPE_ENOMEM;
    }

    keys->public_key = *public_key;
    keys->secret_key = *secret_key;
    keys->len = allow_len;
    for (size_t i = 0; i < allow_len; i++) {
        keys->allowed[i].key = allow[i];
    }

    *ret_keys = keys;
    return TROUPE_OK;
}

void trp_key_set_destroy(trp_key_set_t **keys_p)
{
    if (*keys_p != nullptr) {
        explicit_bzero(*keys_p, key_set_size((*keys_p)->len));
        trp_free_p((void *)keys_p);
    }
}

static trp_allowed_key_t *key_set_find(trp_key_set_t *keys, const char *key)
{
    for (size_t i = 0; i < keys->len; i++) {
        if (strcmp(keys->allowed[i].key.text, key) == 0) {
            return &keys->allowed[i];
        }
    }
    return nullptr;
}

bool trp_key_set_allows(trp_key_set_t *keys, const char *key)
{
    return key_set_find(keys, key) != nullptr;
}

const trp_link_shared_t *trp_key_set_shared(trp_key_set_t *keys, const char *key)
{
    trp_allowed_key_t *allowed = key_set_find(keys, key);
    if (allowed == nullptr) {
        return nullptr;
    }

    if (!allowed->is_derived) {
        allowed->is_derived =
            trp_link_key_derive(&keys->public_key, &keys->secret_key, &allowed->key, &allowed->shared);
    }

    return allowed->is_derived ? &allowed->shared : nullptr;
}
