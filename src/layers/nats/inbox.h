/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The reply subject that a session invents for an asker that has none. It names the asker, so any connection can answer.
 * It is signed, so a client can answer no other ask.
 *
 *     _INBOX.troupe.| signing node | asker's node | asker's id | SipHash-2-4 of the asker |    16 hex digits each
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_NATS_INBOX_H
#define TROUPE_NATS_INBOX_H

#include <troupe/actor.h>

#include "nats/protocol.h"

#define TRP_NATS_INBOX "_INBOX.troupe."
constexpr size_t TRP_NATS_INBOX_SIZE = sizeof(TRP_NATS_INBOX) - 1 + 64;
constexpr uint32_t TRP_NATS_KEY_SIZE = 16;

typedef struct trp_nats_inbox {
    uint64_t signer;
    troupe_ref_t asker;
    uint64_t signature;
} trp_nats_inbox_t;

/* SipHash-2-4 of two words in little-endian order. */
uint64_t trp_nats_siphash(const uint8_t key[TRP_NATS_KEY_SIZE], uint64_t first, uint64_t second);

static inline uint64_t trp_nats_inbox_sign(const uint8_t key[TRP_NATS_KEY_SIZE], troupe_ref_t asker)
{
    return trp_nats_siphash(key, asker.node, asker.id);
}

trp_view_t trp_nats_inbox_write(const trp_nats_inbox_t *inbox, uint8_t room[TRP_NATS_INBOX_SIZE]);
/* False: the subject has another form. The caller checks the signature. */
bool trp_nats_inbox_read(trp_view_t subject, trp_nats_inbox_t *ret_inbox);

#endif
