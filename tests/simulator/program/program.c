/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Starts the steps of a program, and waits until its messages have settled. */

#include "simulator/program/program.h"

#include <string.h>

#include "simulator/program/deliveries.h"

#define PROGRAM_POLL_MS 100u

program_t program;

/* ---- steps ----------------------------------------------------------------------------------- */

uint32_t step_choices(uint32_t kind, uint32_t digit)
{
    static const uint32_t choices[][STEP_DIGITS] = {
        {TOPICS, READER_STYLES, SPEEDS, TROUPE_SLOW_KEEP_LATEST + 1, ENDINGS, 2},
        {TOPICS, SENDER_STYLES, 3, 1, 1, 2},
        {1, 2, 1, 1, 1, 1},
    };
    return choices[kind - PLAN_READER][digit];
}

static uint32_t step_digit(const trp_fault_t *step, uint32_t digit)
{
    static const uint32_t units[STEP_DIGITS] = {100000, 10000, 1000, 100, 10, 1};
    return (uint32_t)step->value / units[digit] % 10;
}

bool step_is_valid(const trp_fault_t *step)
{
    bool is_valid = step->kind >= PLAN_READER && __builtin_popcount(step->from) == 1;
    for (uint32_t i = 0; i < STEP_DIGITS && is_valid; i++) {
        is_valid = step_digit(step, i) < step_choices(step->kind, i);
    }
    return is_valid;
}

const char *step_topic(const step_t *step)
{
    static const char *const names[TOPICS] = {"news.a", "priority.a", "jobs.a", "requests.a"};
    return names[step->choices[STEP_TOPIC]];
}

bool step_try(const step_t *step, troupe_err_t err, const char *text)
{
    if ((program.quitting >> step->host & 1) == 0) {
        record_must(err, text);
    }
    return err == TROUPE_OK;
}

void step_run_actor(step_t *step, troupe_node_t *node, const troupe_behavior_t *behavior)
{
    const troupe_spawn_options_t options = {
        .size = sizeof(options), .args = &step, .args_size = sizeof(step_t *)};
    step->has_actor = true;
    if (STEP_TRY(step, troupe_node_spawn(node, behavior, &options, NULL))) {
        while (step->has_actor) {
            troupe_sim_sleep(record.sim, PROGRAM_POLL_MS);
        }
    }
}

static void step_run(troupe_node_t *node, void *user)
{
    step_t *step = user;
    const char *name = step_topic(step);
    const troupe_topic_options_t options = {
        .size = sizeof(options), .priority = step->choices[STEP_TOPIC] == TOPIC_PRIORITY};
    troupe_sim_sleep(record.sim, step->begin_ms > record_now() ? step->begin_ms - record_now() : 0);
    if (step->kind == PLAN_QUIT) {
        program.quitting |= 1u << step->host;
        MUST(step->choices[STEP_STYLE] ? troupe_node_leave(node)
                                       : troupe_node_stop(node, PROGRAM_PATIENCE_MS));
    } else if (STEP_TRY(step,
                        troupe_topic_open(node, name, strlen(name), &options, &step->topic))) {
        (step->kind == PLAN_READER ? reader_run : sender_run)(step, node);
        troupe_topic_close(node, &step->topic);
    }
    step->is_running = false;
}

static void step_start(const plan_t *plan, uint32_t index)
{
    const trp_fault_t *fault = &plan->faults.items[index];
    step_t *step = &program.steps[index];
    *step = (step_t){.index = index,
                     .host = (uint32_t)__builtin_ctz(fault->from),
                     .kind = fault->kind,
                     .begin_ms = record_now() + fault->at_ms,
                     .stays = fault->kind == PLAN_READER && fault->duration_ms == 0,
                     .is_running = true};
    step->end_ms = step->stays ? UINT64_MAX : step->begin_ms + fault->duration_ms;
    for (uint32_t i = 0; i < STEP_DIGITS; i++) {
        step->choices[i] = step_digit(fault, i);
    }
    if (step->choices[STEP_TOPIC] >= TOPIC_JOBS) {
        step->choices[STEP_POLICY] = TROUPE_SLOW_MAILBOX;
    }
    for (uint32_t i = 0; i < plan->faults.len; i++) {
        if (plan->faults.items[i].kind == PLAN_QUIT && plan->faults.items[i].from == fault->from) {
            step->stays = false;
            step->choices[STEP_ENDING] = ENDING_DRAIN; /* The node's drop counts end with it. */
        }
    }
    MUST(troupe_sim_thread(record.sim, step->host, step_run, step));
}

/* ---- the run --------------------------------------------------------------------------------- */

static void program_configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)index;
    (void)user;
    options->dispatchers = record.plan->dispatchers;
    options->offload_threads = record.plan->faults.len;
    options->log_level = record.is_verbose ? TROUPE_LOG_INFO : TROUPE_LOG_OFF;
}

static void program_wait(void)
{
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        const step_t *step = &program.steps[i];
        while (step->is_running && !step->stays) {
            if (record_check("progress", record_now() > step->begin_ms + PROGRAM_PATIENCE_MS,
                             EXCUSE_NONE)) {
                record_fail("progress", "step %u does not end", i);
            }
            troupe_sim_sleep(record.sim, PROGRAM_POLL_MS);
        }
    }
    for (uint64_t before = UINT64_MAX; before != record.outcome->messages;) {
        before = record.outcome->messages;
        troupe_sim_sleep(record.sim, PROGRAM_STUCK_MS + 1000);
    }
}

void program_run(const plan_t *plan, bool is_verbose, outcome_t *outcome)
{
    const troupe_sim_options_t options = {.size = sizeof(options),
                                          .seed = plan->seed,
                                          .nodes = plan->nodes,
                                          .configure = program_configure};
    record = (record_t){.plan = plan, .outcome = outcome, .is_verbose = is_verbose};
    MUST(troupe_sim_create(&options, &record.sim));
    MUST(troupe_sim_start_all(record.sim));
    troupe_sim_sleep(record.sim, 1000); /* Until each node sees the others as up. */
    for (uint32_t i = 0; i < plan->faults.len; i++) {
        step_start(plan, i);
    }
    program_wait();
    deliveries_audit();
    record_finish(plan->nodes);
}
