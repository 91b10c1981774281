/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reply subjects that a session invents. SipHash is implemented here, because OpenSSL's EVP_MAC adds about 1,300
 * instructions to an actor's request of 7,000, even with a context that is reused. */

#include "nats/inbox.h"

#include "base/bytes.h"
#include "base/text.h"

static uint64_t inbox_rotate(uint64_t word, unsigned bits)
{
    return word << bits | word >> (64 - bits);
}

static void inbox_mix(uint64_t v[4], unsigned rounds)
{
    for (; rounds > 0; rounds--) {
        v[0] += v[1];
        v[2] += v[3];
        v[1] = inbox_rotate(v[1], 13) ^ v[0];
        v[3] = inbox_rotate(v[3], 16) ^ v[2];
        v[0] = inbox_rotate(v[0], 32) + v[3];
        v[2] += v[1];
        v[1] = inbox_rotate(v[1], 17) ^ v[2];
        v[3] = inbox_rotate(v[3], 21) ^ v[0];
        v[2] = inbox_rotate(v[2], 32);
    }
}

uint64_t trp_nats_siphash(const uint8_t key[TRP_NATS_KEY_SIZE], uint64_t first, uint64_t second)
{
    const uint64_t low = trp_load_le64(key);
    const uint64_t high = trp_load_le64(key + 8);
    const uint64_t words[] = {first, second, UINT64_C(16) << 56};
    uint64_t v[] = {low ^ UINT64_C(0x736f6d6570736575), high ^ UINT64_C(0x646f72616e646f6d),
                    low ^ UINT64_C(0x6c7967656e657261), high ^ UINT64_C(0x7465646279746573)};

    for (size_t i = 0; i < TRP_ARRAY_LEN(words); i++) {
        v[3] ^= words[i];
        inbox_mix(v, 2);
        v[0] ^= words[i];
    }

    v[2] ^= 0xff;
    inbox_mix(v, 4);
    return v[0] ^ v[1] ^ v[2] ^ v[3];
}

trp_view_t trp_nats_inbox_write(const trp_nats_inbox_t *inbox, uint8_t buffer[TRP_NATS_INBOX_SIZE])
{
    const uint64_t words[] = {inbox->signer, inbox->asker.node, inbox->asker.id, inbox->signature};
    uint8_t *digits = trp_nats_put(buffer, TRP_NATS_TEXT(TRP_NATS_INBOX));

    /* Each word becomes 16 hexadecimal digits, the most significant first. */
    for (size_t i = 0; i < 64; i++) {
        const size_t shift = 60 - i % 16 * 4;
        digits[i] = (uint8_t)"0123456789abcdef"[(words[i / 16] >> shift) & 15];
    }
    return trp_view_make(buffer, TRP_NATS_INBOX_SIZE);
}

bool trp_nats_inbox_read(trp_view_t subject, trp_nats_inbox_t *ret_inbox)
{
    if (subject.size != TRP_NATS_INBOX_SIZE || !trp_nats_has_prefix(subject, TRP_NATS_TEXT(TRP_NATS_INBOX))) {
        return false;
    }

    const char *digits = (const char *)subject.data + strlen(TRP_NATS_INBOX);
    uint64_t *const words[] = {&ret_inbox->signer, &ret_inbox->asker.node, &ret_inbox->asker.id, &ret_inbox->signature};
    for (size_t i = 0; i < TRP_ARRAY_LEN(words); i++) {
        if (!trp_text_parse_hex(digits + 16 * i, 16, words[i])) {
            return false;
        }
    }
    return true;
}
