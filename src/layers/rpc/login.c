/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/login.h"

#include "base/clock.h"
#include "base/number.h"

constexpr uint64_t LOGIN_RENEW_NS = 60 * TRP_NS_PER_S; /* Before the end. A short login is renewed halfway. */

bool trp_login_is_unchecked(troupe_err_t error)
{
    switch (error) {
    case TROUPE_EAGAIN:
    case TROUPE_ETIMEOUT:
    case TROUPE_EFULL:
    case TROUPE_EOVERLOAD:
    case TROUPE_EBUSY:
    case TROUPE_ECANCELED:
    case TROUPE_ENOTREADY:
    case TROUPE_ESTOPPED:
    case TROUPE_ENOACTOR:
    case TROUPE_ENODE:
    case TROUPE_ENOSUBSCRIBER:
    case TROUPE_EUNREACHABLE:
    case TROUPE_ENOMEM:
    case TROUPE_ESYSTEM:
    case TROUPE_EINTERNAL:
        return true;
    default:
        return false;
    }
}

bool trp_login_schedule(uint64_t expires_ms, trp_login_times_t *ret_times)
{
    if (expires_ms == 0) {
        *ret_times = (trp_login_times_t){.renew_ns = TRP_CLOCK_NEVER, .end_ns = TRP_CLOCK_NEVER, .expires_ms = 0};
        return true;
    }

    const uint64_t now_ms = trp_clock_wall_ms();
    if (expires_ms <= now_ms) {
        return false;
    }

    const uint64_t left_ns = trp_clock_from_ms(expires_ms - now_ms);
    const uint64_t end_ns = trp_clock_add(trp_clock_now(), left_ns);
    *ret_times = (trp_login_times_t){
        .renew_ns = end_ns - trp_min(left_ns / 2, LOGIN_RENEW_NS), .end_ns = end_ns, .expires_ms = expires_ms};
    return true;
}
