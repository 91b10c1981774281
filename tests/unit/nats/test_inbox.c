/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Invented reply subjects. */

#include "nats/inbox.h"

#include "support/check.h"

/* The value is from `openssl mac SIPHASH`. */
static void the_signature_is_siphash(void)
{
    const uint8_t key[] = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15};
    const troupe_ref_t asker = {UINT64_C(0x0706050403020100), UINT64_C(0x0f0e0d0c0b0a0908)};
    CHECK(trp_nats_inbox_sign(key, asker) == UINT64_C(0x3f2acc7f57c29bdb));
}

static void only_a_whole_subject_is_read_back(void)
{
    const trp_nats_inbox_t inbox = {1, {UINT64_MAX, 0}, UINT64_C(0x0123456789abcdef)};
    trp_nats_inbox_t back;
    uint8_t room[TRP_NATS_INBOX_SIZE];
    CHECK(trp_nats_inbox_read(trp_nats_inbox_write(&inbox, room), &back));
    CHECK(memcmp(&inbox, &back, sizeof(back)) == 0);
    for (size_t i = 0; i < sizeof(room); i++) {
        const trp_view_t subject = trp_nats_inbox_write(&inbox, room);
        CHECK(!trp_nats_inbox_read(trp_view_make(room, i), &back));
        room[i] = '?';
        CHECK(!trp_nats_inbox_read(subject, &back));
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(the_signature_is_siphash),
    CHECK_CASE(only_a_whole_subject_is_read_back),
};

CHECK_MAIN("nats.inbox", cases)
