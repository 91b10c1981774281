/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Runs a frame through early middleware, the state check, decoding, later middleware and its handler. */

#include "protocol/pipeline.h"

#include <string.h>

#include <troupe/gateway.h>

#include "actor/api/runtime.h"
#include "base/attr.h"
#include "base/sized.h"
#include "base/text.h"
#include "protocol/body.h"
#include "protocol/key.h"
#include "protocol/send.h"

/* ---- frames that were not handled ------------------------------------------------------------ */

/* The policies. An error frame is
 *
 *     key of errors | code, 2 bytes | size of the key, 1 byte | the key as it came | text */

/* Returns the message of an error frame, which may be built in `text`. */
static const char *pipeline_refuse_text(const trp_run_t *run, troupe_outcome_t outcome,
                                        char text[TROUPE_ERROR_TEXT_SIZE_MAX + 1])
{
    switch (outcome) {
    case TROUPE_OUTCOME_UNKNOWN:
        return "there is no such message";
    case TROUPE_OUTCOME_FORBIDDEN:
        return "not in the state of this session";
    case TROUPE_OUTCOME_LIMITED:
        return "too many messages";
    case TROUPE_OUTCOME_MALFORMED:
        break;
    default:
        return troupe_err_text(run->in.error);
    }
    if (run->trouble.field == NULL) {
        return run->trouble.text;
    }
    (void)trp_text_format(text, TROUPE_ERROR_TEXT_SIZE_MAX + 1, "field %s %s", run->trouble.field,
                          run->trouble.text);
    return text;
}

/* If the client does not read, the error frame is dropped and counted. The dispatch does not fail. */
static void pipeline_refuse_error(trp_run_t *run, troupe_outcome_t outcome)
{
    char text[TROUPE_ERROR_TEXT_SIZE_MAX + 1];
    trp_view_t about = trp_view_make(run->in.key, run->in.key_size);
    troupe_err_t err =
        trp_send_error(run->in.self, run->in.protocol, outcome, about,
                       trp_view_from_string(pipeline_refuse_text(run, outcome, text)));
    if (err != TROUPE_OK) {
        atomic_fetch_add_explicit(&trp_run_counts(run)->answers_lost, 1, memory_order_relaxed);
    }
}

static troupe_err_t pipeline_refuse_close(trp_run_t *run, troupe_outcome_t outcome)
{
    if (run->in.protocol->options.has_error_key) {
        pipeline_refuse_error(run, outcome);
    }
    return troupe_session_close(run->in.self);
}

static troupe_err_t pipeline_refuse_fail(const trp_run_t *run, troupe_outcome_t outcome)
{
    switch (outcome) {
    case TROUPE_OUTCOME_FORBIDDEN:
        return TROUPE_EPERM;
    case TROUPE_OUTCOME_LIMITED:
        return TROUPE_EFULL;
    case TROUPE_OUTCOME_FAILED:
        return run->in.error;
    default:
        return TROUPE_EPROTOCOL;
    }
}

/* Applies the outcome's policy, and returns the result of the dispatch. */
static troupe_err_t pipeline_refuse(trp_run_t *run, troupe_outcome_t outcome)
{
    const troupe_protocol_t *protocol = run->in.protocol;
    switch (protocol->policies[outcome]) {
    case TROUPE_POLICY_ANSWER:
        pipeline_refuse_error(run, outcome);
        return TROUPE_OK;
    case TROUPE_POLICY_CLOSE:
        return pipeline_refuse_close(run, outcome);
    case TROUPE_POLICY_FAIL:
        return pipeline_refuse_fail(run, outcome);
    case TROUPE_POLICY_CALL:
        return protocol->options.refuse(&run->in, protocol->options.refuse_context, outcome);
    case TROUPE_POLICY_IGNORE:
    case TROUPE_POLICY_DEFAULT:
        break;
    }
    return TROUPE_OK;
}

/* ---- the steps ------------------------------------------------------------------------------- */

/* The middleware that let a frame pass, so that their ends are called. */
typedef struct pipeline_steps {
    uint64_t memos[TROUPE_MIDDLEWARE_MAX];
    uint32_t passed;
} pipeline_steps_t;

static troupe_outcome_t pipeline_outcome(troupe_verdict_t verdict)
{
    switch (verdict) {
    case TROUPE_VERDICT_PASS:
        return TROUPE_OUTCOME_HANDLED;
    case TROUPE_VERDICT_ANSWERED:
        return TROUPE_OUTCOME_ANSWERED;
    case TROUPE_VERDICT_FORBIDDEN:
        return TROUPE_OUTCOME_FORBIDDEN;
    case TROUPE_VERDICT_LIMITED:
        return TROUPE_OUTCOME_LIMITED;
    case TROUPE_VERDICT_STOP:
        break;
    }
    return TROUPE_OUTCOME_STOPPED; /* An invalid verdict also stops the frame. */
}

/* Calls each `begin` up to the given step, until one of them stops the frame. */
static troupe_outcome_t pipeline_begin(trp_run_t *run, pipeline_steps_t *steps, uint32_t end)
{
    troupe_outcome_t outcome = TROUPE_OUTCOME_HANDLED;
    while (steps->passed < end && outcome == TROUPE_OUTCOME_HANDLED) {
        const trp_step_t *step = &run->row->steps[steps->passed];
        uint64_t *memo = &steps->memos[steps->passed];
        *memo = 0;
        if (step->begin != NULL) {
            outcome = pipeline_outcome(step->begin(&run->in, step->context, memo));
        }
        steps->passed += outcome == TROUPE_OUTCOME_HANDLED ? 1 : 0;
    }
    return outcome;
}

static void pipeline_end(trp_run_t *run, const pipeline_steps_t *steps, troupe_outcome_t outcome)
{
    for (uint32_t i = steps->passed; i > 0; i--) {
        const trp_step_t *step = &run->row->steps[i - 1];
        if (step->end != NULL) {
            step->end(&run->in, step->context, steps->memos[i - 1], outcome);
        }
    }
}

static troupe_outcome_t pipeline_check_state(const trp_run_t *run)
{
    uint32_t state = run->in.session->state;
    uint32_t states = run->row->handler.states;
    if (state == 0) {
        state = TROUPE_STATE_NEW;
    }
    return states == 0 || (states & state) != 0 ? TROUPE_OUTCOME_HANDLED : TROUPE_OUTCOME_FORBIDDEN;
}

static troupe_outcome_t pipeline_decode(trp_run_t *run)
{
    troupe_err_t err = trp_body_decode(run);
    if (err == TROUPE_OK) {
        return TROUPE_OUTCOME_HANDLED;
    }
    run->in.error = err;
    return err == TROUPE_EPROTOCOL ? TROUPE_OUTCOME_MALFORMED : TROUPE_OUTCOME_FAILED;
}

static troupe_outcome_t pipeline_handle(trp_run_t *run)
{
    run->in.error = run->row->handler.handle(&run->in);
    return run->in.error == TROUPE_OK ? TROUPE_OUTCOME_HANDLED : TROUPE_OUTCOME_FAILED;
}

/* `found` is the result of the search for a handler. Early middleware sees the frame even if the search has failed. */
static troupe_outcome_t pipeline_walk(trp_run_t *run, troupe_outcome_t found)
{
    pipeline_steps_t steps;
    steps.passed = 0;
    troupe_outcome_t outcome = pipeline_begin(run, &steps, run->row->early_len);
    if (outcome == TROUPE_OUTCOME_HANDLED) {
        outcome = found;
    }
    if (outcome == TROUPE_OUTCOME_HANDLED) {
        outcome = pipeline_check_state(run);
    }
    if (outcome == TROUPE_OUTCOME_HANDLED) {
        outcome = pipeline_decode(run);
    }
    if (outcome == TROUPE_OUTCOME_HANDLED) {
        outcome = pipeline_begin(run, &steps, run->row->step_len);
    }
    if (outcome == TROUPE_OUTCOME_HANDLED) {
        outcome = pipeline_handle(run);
    }
    pipeline_end(run, &steps, outcome);
    return outcome;
}

troupe_err_t trp_pipeline_run(const troupe_protocol_t *protocol, const trp_run_site_t *site,
                              troupe_protocol_session_t *session, void *state,
                              const troupe_message_t *message)
{
    trp_run_t run;
    memset(&run, 0, sizeof(run));
    run.in.self = site->self;
    run.in.state = state;
    run.in.session = session;
    run.in.protocol = protocol;
    run.in.message = message;
    run.site = *site;
    troupe_outcome_t found = trp_key_find(&run);
    run.in.handler = &run.row->handler;
    troupe_outcome_t outcome = pipeline_walk(&run, found);
    session->counts[outcome] += 1;
    trp_protocol_stats_add(trp_run_counts(&run), outcome);
    troupe_err_t err = pipeline_refuse(&run, outcome);
    trp_body_release(&run);
    return err;
}

/* ---- dispatching ----------------------------------------------------------------------------- */

static const char *const pipeline_outcome_names[TROUPE_OUTCOME_LEN] = {
    [TROUPE_OUTCOME_HANDLED] = "handled",     [TROUPE_OUTCOME_ANSWERED] = "answered",
    [TROUPE_OUTCOME_STOPPED] = "stopped",     [TROUPE_OUTCOME_UNKNOWN] = "unknown",
    [TROUPE_OUTCOME_MALFORMED] = "malformed", [TROUPE_OUTCOME_FORBIDDEN] = "forbidden",
    [TROUPE_OUTCOME_LIMITED] = "limited",     [TROUPE_OUTCOME_FAILED] = "failed",
};

const char *troupe_outcome_name(troupe_outcome_t outcome)
{
    return (size_t)outcome < TRP_ARRAY_LEN(pipeline_outcome_names) ? pipeline_outcome_names[outcome]
                                                                   : "?";
}

/* A message from another actor must not close the client's connection. */
static TRP_NOINLINE troupe_err_t pipeline_not_frame(const troupe_protocol_t *protocol,
                                                    uint32_t dispatcher)
{
    trp_protocol_stats_row_t *nobody =
        trp_protocol_stats_at(&protocol->counts, dispatcher, protocol->len);
    atomic_fetch_add_explicit(&nobody->not_frames, 1, memory_order_relaxed);
    return TROUPE_OK;
}

troupe_err_t troupe_protocol_dispatch(const troupe_protocol_t *protocol, troupe_actor_t *self,
                                      troupe_protocol_session_t *session, void *state,
                                      const troupe_message_t *message)
{
    TRP_REFUSE_NULL(self, protocol);
    TRP_REFUSE_IF(self, !protocol->is_built, "the protocol is not built");
    TRP_REFUSE_NULL(NULL, self);
    TRP_REFUSE_NULL(self, session);
    TRP_REFUSE_NULL(self, message);
    if (!troupe_is_inside(self)) {
        return TROUPE_ETHREAD;
    }
    if (TRP_UNLIKELY(!troupe_message_is_frame(message))) {
        return pipeline_not_frame(protocol, troupe_dispatcher(self));
    }
    trp_run_site_t site = {self, troupe_dispatcher(self), troupe_now(self)};
    return trp_pipeline_run(protocol, &site, session, state, message);
}

/* ---- counters -------------------------------------------------------------------------------- */

troupe_err_t troupe_protocol_get(const troupe_protocol_t *protocol,
                                 troupe_protocol_info_t *ret_info)
{
    if (protocol == NULL || !protocol->is_built) {
        return TROUPE_EINVAL;
    }
    troupe_protocol_info_t sum = {0};
    for (uint32_t row = 0; row <= protocol->len; row++) {
        troupe_handler_info_t info;
        uint64_t lost = 0;
        trp_protocol_stats_sum(&protocol->counts, row, &info, &lost);
        for (size_t i = 0; i < TROUPE_OUTCOME_LEN; i++) {
            sum.counts[i] += info.counts[i];
        }
        sum.answers_lost += lost;
    }
    sum.not_frames = trp_protocol_stats_not_frames(&protocol->counts);
    return TRP_SIZED_WRITE(ret_info, &sum);
}

troupe_err_t troupe_handler_get(const troupe_protocol_t *protocol, troupe_key_t key,
                                troupe_handler_info_t *ret_info)
{
    uint64_t lost = 0;
    if (protocol == NULL || !trp_sized_is_valid(ret_info) || !protocol->is_built ||
        (!trp_protocol_is_numbered(protocol) && key.name == NULL)) {
        return TROUPE_EINVAL;
    }
    uint32_t row = trp_protocol_is_numbered(protocol)
                       ? trp_key_numbers_find(&protocol->numbers, key.number)
                       : trp_key_names_find(&protocol->names, trp_view_from_string(key.name));
    if (row == TRP_ROW_NONE) {
        return TROUPE_ENOENT;
    }
    troupe_handler_info_t info;
    trp_protocol_stats_sum(&protocol->counts, row, &info, &lost);
    return TRP_SIZED_WRITE(ret_info, &info);
}
