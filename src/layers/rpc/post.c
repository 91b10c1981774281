/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sends requests from application threads, and watches the deadlines of calls that no thread waits for. */

#include "actor/api/threads.h"
#include "base/clock.h"
#include "net/link/send/external_batcher.h"
#include "rpc/internal.h"

troupe_err_t trp_rpc_post(const trp_rpc_t *rpc, troupe_ref_t servant, uint64_t id, trp_view_t frame,
                          uint64_t space_deadline_ns, bool is_last)
{
    const troupe_ref_t caller = {.node = id != 0 ? rpc->runtime->uid : 0, .id = id};
    if (servant.node != rpc->runtime->uid && rpc->link != nullptr) {
        /* A dummy sender for one-way calls, because the link's fast path needs a sender. */
        const troupe_ref_t nobody = {.node = rpc->runtime->uid, .id = trp_id_make(TRP_CALLER_DISPATCHER, 0, 0)};

        const trp_outgoing_t message = {
            .to = servant,
            .sender = id != 0 ? caller : nobody,
            .data = frame.data,
            .size = frame.size,
            .type = rpc->request_type.id, /* Never a local type. */
        };
        return trp_external_batchers_send(rpc->batchers, &message, space_deadline_ns, is_last);
    }

    const trp_external_letter_t letter = {.to = servant,
                                          .from = caller,
                                          .type = trp_rpc_type_of(rpc, frame.data),
                                          .body = frame.data,
                                          .size = frame.size,
                                          .deadline_ns = space_deadline_ns,
                                          .shared = nullptr};
    return trp_external_send(rpc->runtime, &letter);
}

static void sweep_task(trp_dispatcher_t *d, void *payload, size_t size)
{
    trp_rpc_t *rpc = TRP_PAYLOAD(trp_rpc_t *, payload, size);
    uint64_t at = atomic_load(&rpc->sweep_ns);
    if (at != TRP_CLOCK_NEVER) {
        trp_alarm_set(d, &rpc->sweep, at);
    }
}

void trp_rpc_watch_deadline(trp_rpc_t *rpc, uint64_t deadline_ns)
{
    uint64_t at = atomic_load_explicit(&rpc->sweep_ns, memory_order_relaxed);
    while (deadline_ns < at) {
        if (!atomic_compare_exchange_weak(&rpc->sweep_ns, &at, deadline_ns)) {
            continue;
        }

        if (trp_runtime_post(rpc->runtime, trp_runtime_system_index(rpc->runtime), sweep_task, &rpc, sizeof(rpc)) !=
            TROUPE_OK) {
            atomic_store(&rpc->sweep_ns, TRP_CLOCK_NEVER); /* The next call tries again. */
        }
        return;
    }
}
