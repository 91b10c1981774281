/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Looks names of endpoints up without waiting for the system's resolver, which knows no deadline: a thread of its own does
 * that, and is let go when nobody waits for it any more.
 *
 * Thread rule: one thread at a time asks. */

#ifndef TROUPE_RPC_RESOLVER_H
#define TROUPE_RPC_RESOLVER_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include <troupe/error.h>

#include "net/gateway/connector/resolve.h"

typedef struct trp_resolver {
    struct trp_search *search;     /* That goes on though its time was over; NULL: none does. */
    const _Atomic bool *is_closed; /* Then nobody waits. */
    uint64_t keep_ns; /* How long a result is good that came when nobody waited for it. */
} trp_resolver_t;

/* Fills the places of a target that was parsed. ENOENT, with the target's text; ENOMEM; ETIMEOUT: who asks next waits for
 * the same search, or takes its result, unless that is too old. */
troupe_err_t trp_resolver_ask(trp_resolver_t *resolver, trp_resolve_t *target,
                              uint64_t deadline_ns);
void trp_resolver_fini(trp_resolver_t *resolver);

#endif
