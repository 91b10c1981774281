/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Lets threads wait while this guest has no server. */

#include "actor/api/threads.h"
#include "actor/runtime.h"

static bool away_must_wait(void *context)
{
    const trp_runtime_t *runtime = context;
    return (atomic_load(&runtime->closed) & (TRP_CLOSED_AWAY | TRP_CLOSED_PORTS)) == TRP_CLOSED_AWAY;
}

troupe_err_t trp_runtime_await_server(void *context, uint64_t deadline_ns)
{
    trp_runtime_t *runtime = context;
    if (!away_must_wait(runtime) || trp_external_is_inside(runtime)) {
        return TROUPE_OK; /* A callback that uses a port is treated as an actor. */
    }

    TRP_REFUSE_FORKED(runtime);
    if (deadline_ns == 0) {
        return TROUPE_EFULL;
    }

    trp_space_wait_t *senders = &trp_runtime_core(runtime)->reconnect.senders;
    if (trp_space_wait_block(senders, away_must_wait, runtime, deadline_ns) != TROUPE_OK) {
        return TROUPE_EUNREACHABLE;
    }
    return TROUPE_OK;
}

static void away_on_back(trp_dispatcher_t *d, void *payload, size_t size)
{
    d->member_uid = TRP_PAYLOAD(uint64_t, payload, size);
}

troupe_err_t trp_runtime_announce_return(trp_runtime_t *runtime)
{
    const uint64_t uid = trp_runtime_member_uid(runtime);
    for (uint32_t i = 0; i < runtime->len; i++) {
        TROUPE_TRY(trp_runtime_post(runtime, i, away_on_back, &uid, sizeof(uid)));
    }
    return TROUPE_OK;
}

void trp_runtime_set_away(trp_runtime_t *runtime, bool is_away)
{
    if (is_away) {
        trp_runtime_close(runtime, TRP_CLOSED_AWAY);
        return;
    }

    trp_runtime_open(runtime, TRP_CLOSED_AWAY);
    atomic_fetch_add(&runtime->guest_joins, 1);
    trp_space_wait_tell(&trp_runtime_core(runtime)->reconnect.senders);
}
