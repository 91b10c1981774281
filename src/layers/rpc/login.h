/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The rules for logins that hubs and endpoints share. Thread rule: any thread. */

#ifndef TROUPE_RPC_LOGIN_H
#define TROUPE_RPC_LOGIN_H

#include <stdint.h>

#include <troupe/error.h>

/* By the monotonic clock. TRP_CLOCK_NEVER: the login does not expire. */
typedef struct trp_login_times {
    uint64_t renew_ns;
    uint64_t end_ns;
    uint64_t expires_ms; /* As the program has given it. */
} trp_login_times_t;

/* Whether a check that ended with this error has said nothing about the client. Programs reject a token with all kinds
 * of errors, so only those of an overload, an outage or the machine count. */
bool trp_login_is_unchecked(troupe_err_t error);

/* `expires_ms` counts from 1970; 0: never. False: that time has passed. */
bool trp_login_schedule(uint64_t expires_ms, trp_login_times_t *ret_times);

#endif
