/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A program's verdicts on kept entries (<troupe/lease.h>). */

#include "actor/api/send.h"
#include "base/cancel.h"
#include "base/clock.h"
#include "durable/worker/worker.h"

/* The frame points into the worker, which must be zeroed before the call, and finished after it. */
static troupe_err_t lease_prepare_verdict(trp_worker_t *worker, troupe_node_t *node,
                                          const troupe_consumer_options_t *options,
                                          troupe_lease_t lease, troupe_lease_verdict_t verdict,
                                          trp_durable_frame_t *ret_frame)
{
    const trp_caller_t caller = TRP_CALLER_AS("troupe_consumer_*", node);
    TRP_REFUSE_IF(caller, lease.id == 0, "the lease is empty");
    TRP_REFUSE_IF(caller, verdict < TROUPE_LEASE_DONE || verdict > TROUPE_LEASE_WORKING,
                  "verdict is unknown");
    TROUPE_TRY(trp_worker_init(worker, node, options));
    const trp_durable_settlement_t settlement = {.lease = lease, .verdict = verdict};
    TROUPE_TRY(trp_durable_put_settlement(&worker->verdicts, &settlement));
    *ret_frame = (trp_durable_frame_t){.op = TRP_DURABLE_SETTLE,
                                       .consumer = trp_view_from_string(worker->name),
                                       .settle.settlements = trp_buf_view(&worker->verdicts)};
    return TROUPE_OK;
}

troupe_err_t troupe_consumer_settle(troupe_node_t *node, const troupe_consumer_options_t *options,
                                    troupe_lease_t lease, troupe_lease_verdict_t verdict,
                                    uint32_t timeout_ms)
{
    TRP_DEFER_CANCEL();
    trp_worker_t worker = {0};
    trp_durable_frame_t frame;
    trp_durable_answer_t answer = {0};
    troupe_err_t err = lease_prepare_verdict(&worker, node, options, lease, verdict, &frame);
    if (err == TROUPE_OK) {
        err = trp_durable_client_open(&worker.client, &worker.inbox);
    }
    if (err == TROUPE_OK) {
        err = trp_durable_client_call(&worker.client, worker.inbox, &frame,
                                      trp_clock_now() + trp_clock_from_ms(timeout_ms), &answer);
        troupe_letter_free(&answer.letter);
        troupe_inbox_close(&worker.inbox);
    }
    trp_worker_fini(&worker);
    return err;
}

troupe_err_t troupe_consumer_tell(troupe_actor_t *self, const troupe_consumer_options_t *options,
                                  troupe_lease_t lease, troupe_lease_verdict_t verdict)
{
    trp_worker_t worker = {0};
    trp_durable_frame_t frame;
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }
    troupe_err_t err =
        lease_prepare_verdict(&worker, troupe_actor_node(self), options, lease, verdict, &frame);
    if (err == TROUPE_OK) {
        err = trp_durable_client_send(self, &worker.client, &frame, NULL);
    }
    trp_worker_fini(&worker);
    return err;
}
