/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/tls/secret.h"

#include <openssl/crypto.h>

bool trp_secret_matches(trp_view_t secret, trp_view_t guess)
{
    /* A guess of the wrong size is compared with itself, because an early return would reveal the right size. */
    const bool is_same_size = guess.size == secret.size;
    const uint8_t *expected = is_same_size ? secret.data : guess.data;
    return CRYPTO_memcmp(expected, guess.data, guess.size) == 0 && is_same_size;
}
