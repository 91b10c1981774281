/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A program's verdicts on kept entries (<troupe/durable.h>). */

#include "actor/api/send.h"
#include "base/cancel.h"
#include "base/clock.h"
#include "durable/worker/worker.h"

/* `value` is NULL unless the verdict is an acknowledgement with a result. */
typedef struct lease_verdict {
    troupe_lease_t lease;
    troupe_lease_verdict_t verdict;
    const troupe_job_value_t *value;
} lease_verdict_t;

/* The frame points into the worker, which must be zeroed before the call, and finished after it. */
static troupe_err_t lease_prepare_verdict(trp_worker_t *worker, troupe_node_t *node,
                                          const troupe_consumer_options_t *options, const lease_verdict_t *given,
                                          trp_durable_frame_t *ret_frame)
{
    const trp_caller_t caller = TRP_CALLER_AS("troupe_consumer_*", node);
    TRP_REFUSE_IF(caller, given->lease.id == 0, "the lease is empty");
    TRP_REFUSE_IF(caller, given->verdict < TROUPE_LEASE_DONE || given->verdict > TROUPE_LEASE_WORKING,
                  "verdict is unknown");

    TROUPE_TRY(trp_worker_init(worker, node, options));

    trp_durable_settlement_t settlement = {.lease = given->lease, .verdict = given->verdict};
    if (given->value != nullptr) {
        worker->attempt.lease = given->lease;
        const troupe_err_t err = trp_durable_try_set_result(&worker->attempt, node, given->value);
        if (err == TROUPE_EPERM || err == TROUPE_ENOMEM) {
            return err;
        }
        settlement = trp_worker_success(&worker->attempt);
    }

    TROUPE_TRY(trp_durable_put_settlement(&worker->verdicts, &settlement));
    *ret_frame = (trp_durable_frame_t){.op = TRP_DURABLE_SETTLE,
                                       .consumer = trp_view_from_string(worker->name),
                                       .settle.settlements = trp_buf_view(&worker->verdicts)};
    return TROUPE_OK;
}

static troupe_err_t lease_settle(troupe_node_t *node, const troupe_consumer_options_t *options,
                                 const lease_verdict_t *given, uint32_t timeout_ms)
{
    TRP_DEFER_CANCEL();
    TRP_CLEANUP(trp_worker_fini) trp_worker_t worker = {};
    trp_durable_frame_t frame;
    TROUPE_TRY(lease_prepare_verdict(&worker, node, options, given, &frame));
    TROUPE_TRY(trp_durable_client_open(&worker.client, &worker.inbox));

    trp_durable_answer_t answer = {};
    const troupe_err_t err = trp_durable_client_call(&worker.client, worker.inbox, &frame,
                                                     trp_clock_now() + trp_clock_from_ms(timeout_ms), &answer);
    troupe_letter_free(&answer.letter);
    troupe_inbox_close(&worker.inbox);
    return err;
}

static troupe_err_t lease_tell(troupe_actor_t *self, const troupe_consumer_options_t *options,
                               const lease_verdict_t *given)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }

    TRP_CLEANUP(trp_worker_fini) trp_worker_t worker = {};
    trp_durable_frame_t frame;
    TROUPE_TRY(lease_prepare_verdict(&worker, troupe_actor_node(self), options, given, &frame));
    return trp_durable_client_send(self, &worker.client, &frame, nullptr);
}

troupe_err_t troupe_consumer_settle(troupe_node_t *node, const troupe_consumer_options_t *options, troupe_lease_t lease,
                                    troupe_lease_verdict_t verdict, uint32_t timeout_ms)
{
    return lease_settle(node, options, &(lease_verdict_t){.lease = lease, .verdict = verdict}, timeout_ms);
}

troupe_err_t troupe_consumer_settle_with(troupe_node_t *node, const troupe_consumer_options_t *options,
                                         troupe_lease_t lease, const troupe_job_value_t *value, uint32_t timeout_ms)
{
    TRP_REFUSE_NULL(node, value);
    const lease_verdict_t given = {.lease = lease, .verdict = TROUPE_LEASE_DONE, .value = value};
    return lease_settle(node, options, &given, timeout_ms);
}

troupe_err_t troupe_consumer_tell(troupe_actor_t *self, const troupe_consumer_options_t *options, troupe_lease_t lease,
                                  troupe_lease_verdict_t verdict)
{
    return lease_tell(self, options, &(lease_verdict_t){.lease = lease, .verdict = verdict});
}

troupe_err_t troupe_consumer_tell_with(troupe_actor_t *self, const troupe_consumer_options_t *options,
                                       troupe_lease_t lease, const troupe_job_value_t *value)
{
    TRP_REFUSE_NULL(self, value);
    const lease_verdict_t given = {.lease = lease, .verdict = TROUPE_LEASE_DONE, .value = value};
    return lease_tell(self, options, &given);
}
