/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* CURVE key pairs in Z85 text. */

#include "net/link/socket/key.h"

#include <string.h>
#include <zmq.h>

troupe_err_t trp_link_keygen(trp_link_key_t *ret_public, trp_link_key_t *ret_secret)
{
    return zmq_curve_keypair(ret_public->text, ret_secret->text) == 0 ? TROUPE_OK : TROUPE_ESYSTEM;
}

static bool key_is_valid(const trp_link_key_t *key)
{
    uint8_t bytes[32];
    return strlen(key->text) == TRP_LINK_KEY_SIZE && zmq_z85_decode(bytes, key->text) != NULL;
}

troupe_err_t trp_link_key_public(const trp_link_key_t *secret, trp_link_key_t *ret_public)
{
    if (!key_is_valid(secret)) {
        return TROUPE_EINVAL;
    }
    return zmq_curve_public(ret_public->text, secret->text) == 0 ? TROUPE_OK : TROUPE_ESYSTEM;
}
