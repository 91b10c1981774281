/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Comparing a guess with a secret. */

#include "gateway/tls/secret.h"

#include "support/check.h"

static void a_guess_of_another_size_is_wrong(void)
{
    const char text[] = "0123456789abcdef0123456789abcdef";
    for (size_t size = 0; size <= sizeof(text); size++) {
        CHECK(trp_secret_matches(trp_view_make(text, 16), trp_view_make(text, size)) == (size == 16));
    }
    CHECK(!trp_secret_matches(trp_view_make(text, 16), trp_view_make(NULL, 0)));
}

static void every_byte_counts(void)
{
    const uint8_t secret[33] = {0};
    uint8_t guess[sizeof(secret)] = {0};
    for (size_t size = 1; size <= sizeof(secret); size++) {
        CHECK(trp_secret_matches(trp_view_make(secret, size), trp_view_make(guess, size)));
        for (size_t at = 0; at < size; at++) {
            guess[at] = 0x80;
            CHECK(!trp_secret_matches(trp_view_make(secret, size), trp_view_make(guess, size)));
            guess[at] = 0;
        }
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(a_guess_of_another_size_is_wrong),
    CHECK_CASE(every_byte_counts),
};

CHECK_MAIN("gateway.secret", cases)
