/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Early middleware, state, body, middleware, handler, and the ends of the middleware. */

#include "net/protocol/pipeline.h"

#include <string.h>

#include "net/protocol/body.h"
#include "net/protocol/error_reply.h"
#include "net/protocol/key.h"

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
    return TROUPE_OUTCOME_STOPPED; /* So is what is no verdict at all. */
}

/* Calls begins until the step with that number, or one does not let the frame pass. */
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
    state = state != 0 ? state : TROUPE_STATE_NEW;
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

/* `found` is what looking for the handler gave: early middleware sees the frame whatever that
 * is. */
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
    troupe_err_t err = trp_error_reply_outcome(&run, outcome);
    trp_body_release(&run);
    return err;
}
