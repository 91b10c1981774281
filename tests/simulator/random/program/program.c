/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Starts the steps of a program, and waits until its messages have settled. */

#include "simulator/random/program/program.h"

#include <string.h>

#include "simulator/random/program/deliveries.h"

#define PROGRAM_POLL_MS 100u
#define PROGRAM_MEMORY_MAX ((uint64_t)48 << 20) /* A node's limit. One sender offers up to 80 MB. */
#define PROGRAM_VERDICT_MS 30000u               /* By then a failed node has been removed. */

program_t program;

/* ---- steps ----------------------------------------------------------------------------------- */

uint32_t step_choices(uint32_t kind, uint32_t digit)
{
    static const uint32_t choices[][STEP_DIGITS] = {
        {TOPICS, READER_STYLES, SPEEDS, TROUPE_SLOW_KEEP_LATEST + 1, ENDINGS, 2},
        {TOPICS, SENDER_STYLES, 3, 2, 1, 2},
        {1, 2, 1, 1, 1, 1},
        {1, 2, 1, 1, 1, 1},
        {PROGRAM_NODES, 1, 2, 1, 1, 1},
        {PROGRAM_NODES, 1, 1, 1, 1, 1},
        {PROGRAM_NODES + 1, CROWD_STYLES, PACES, CROWD_SIZES, CROWD_SHAPES, ROUTES},
        {1, 2, 3, 3, 1, 1},
    };
    return choices[kind - PLAN_READER][digit];
}

uint32_t step_unit(uint32_t digit)
{
    static const uint32_t units[STEP_DIGITS] = {100000, 10000, 1000, 100, 10, 1};
    return units[digit];
}

static uint32_t step_digit(const trp_fault_t *step, uint32_t digit)
{
    return (uint32_t)step->value / step_unit(digit) % 10;
}

bool step_is_valid(const trp_fault_t *step)
{
    bool is_valid = __builtin_popcount(step->from) == 1;
    if (step->kind == TRP_FAULT_BLACKOUT) {
        return step->from == (1u << PROGRAM_NODES) - 1 && step->duration_ms <= PROGRAM_BLACKOUT_MS;
    }
    if (step->kind < PLAN_READER) {
        return is_valid && (step->kind <= TRP_FAULT_PAUSE || step->kind == TRP_FAULT_LOSS);
    }
    for (uint32_t i = 0; i < STEP_DIGITS && is_valid; i++) {
        is_valid = step_digit(step, i) < step_choices(step->kind, i);
    }
    return is_valid;
}

const char *step_topic(const step_t *step)
{
    static const char *const names[TOPICS] = {"news.a", "priority.a", "jobs.a", "requests.a", "history.a"};
    return names[step->choices[STEP_TOPIC]];
}

bool step_has_group(const step_t *step)
{
    return step->choices[STEP_TOPIC] == TOPIC_JOBS || step->choices[STEP_TOPIC] == TOPIC_REQUESTS;
}

bool step_is_cut_short(const step_t *step)
{
    return ((program.quitting | program.doomed) >> step->host & 1) != 0;
}

bool step_try(const step_t *step, troupe_err_t err, const char *text)
{
    if ((program.quitting >> step->host & 1) == 0) {
        EXPECT_UNLESS(excuse_if(err == TROUPE_ETIMEOUT, program.hindrance), "error", err == TROUPE_OK,
                      "step %u: %s: %s", step->index, text, troupe_err_name(err));
    }
    return err == TROUPE_OK;
}

void step_run_actor(step_t *step, troupe_node_t *node, const troupe_behavior_t *behavior)
{
    const troupe_spawn_options_t options = {.size = sizeof(options), .args = &step, .args_size = sizeof(step_t *)};
    step->has_actor = true;
    if (STEP_TRY(step, troupe_node_spawn(node, behavior, &options, NULL))) {
        while (step->has_actor) {
            troupe_sim_sleep(record.sim, PROGRAM_POLL_MS);
        }
    }
}

static void step_quit(const step_t *step, troupe_node_t *node)
{
    program.quitting |= 1u << step->host;
    const troupe_err_t stop_error =
        step->choices[STEP_STYLE] ? troupe_node_leave(node) : troupe_node_stop(node, PROGRAM_PATIENCE_MS);
    if (stop_error != TROUPE_ETIMEOUT || !deliveries_has_lost_jobs()) {
        MUST(stop_error);
    }
}

static void step_run(troupe_node_t *node, void *user)
{
    step_t *step = user;
    const char *name = step_topic(step);
    const troupe_topic_options_t options = {.size = sizeof(options),
                                            .priority = step->choices[STEP_TOPIC] == TOPIC_PRIORITY};
    troupe_sim_sleep(record.sim, step->begin_ms > record_now() ? step->begin_ms - record_now() : 0);
    if (step->kind == PLAN_QUIT) {
        step_quit(step, node);
    } else if (step->kind == PLAN_CROWD) {
        crowd_run(step, node);
    } else if (step->kind == PLAN_SCREEN) {
        screen_run(step, node);
    } else if (step->kind >= PLAN_WATCHER) {
        (step->kind == PLAN_WATCHER ? watcher_run : step->kind == PLAN_CLIENT ? client_run : feeder_run)(step, node);
    } else if (STEP_TRY(step, troupe_topic_open(node, name, strlen(name), &options, &step->topic))) {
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
    if (step->kind == PLAN_READER && step->choices[STEP_TOPIC] >= TOPIC_JOBS) {
        step->choices[STEP_POLICY] = TROUPE_SLOW_MAILBOX;
    }
    for (uint32_t i = 0; i < plan->faults.len; i++) {
        const trp_fault_t *other = &plan->faults.items[i];
        if (other->kind == PLAN_QUIT && other->from == fault->from) {
            step->stays = false;
        }
        /* A stuck reader lets its senders go, and its mailbox has a bound. */
        if (step->kind == PLAN_SENDER &&
            ((step->choices[STEP_TOPIC] != TOPIC_NEWS && step->choices[STEP_TOPIC] != TOPIC_JOBS) ||
             (other->kind == PLAN_READER && step_digit(other, STEP_SPEED) == SPEED_STUCK))) {
            step->choices[STEP_POLICY] = 0;
        }
    }
    step->stays = step->stays && !step_is_cut_short(step);
    MUST(troupe_sim_thread(record.sim, step->host, step_run, step));
}

/* ---- faults and memory ----------------------------------------------------------------------- */

static bool fault_is_fatal(const trp_fault_t *fault)
{
    return fault->kind == TRP_FAULT_LOSS || (fault->kind <= TRP_FAULT_PAUSE && fault->duration_ms > PROGRAM_MILD_MS);
}

static void fault_begin(const trp_fault_t *fault)
{
    program.quitting |= fault_is_fatal(fault) ? fault->from : 0;
}

static void program_play_faults(const plan_t *plan)
{
    trp_plan_player_t player = {
        .sim = record.sim, .plan = &plan->faults, .start_ms = record_now(), .on_begin = fault_begin};
    for (uint64_t next = 0; next != UINT64_MAX && program.hindrance != EXCUSE_NONE;) {
        troupe_sim_sleep(record.sim, next > record_now() ? next - record_now() : 0);
        next = trp_plan_play(&player);
        for (uint32_t i = 0; i < plan->nodes; i++) {
            (void)!troupe_sim_pause(record.sim, i, trp_plan_has(&player, TRP_FAULT_PAUSE, i));
        }
    }
    troupe_sim_sleep(record.sim, program.doomed != 0 ? PROGRAM_VERDICT_MS : 0);
}

static void program_watch_memory(troupe_node_t *node, void *host)
{
    troupe_stats_t stats = {.size = sizeof(stats)};
    /* The senders of a crowd may all send before the first is paused. System messages get 1/16 more. */
    const uint64_t ceiling = (uint64_t)(record.plan->memory_mib != 0 ? record.plan->memory_mib : 1024) << 20;
    const uint64_t bound = program.has_crowd ? ceiling + ceiling / 16 : PROGRAM_MEMORY_MAX;
    while (!record.is_over && troupe_node_stats(node, PROGRAM_PATIENCE_MS, &stats) == TROUPE_OK) {
        EXPECT_UNLESS(program.hindrance, "memory", stats.pool_bytes <= bound, "node %u has %u MiB of messages",
                      (unsigned)(uintptr_t)host, (unsigned)(stats.pool_bytes >> 20));
        troupe_sim_sleep(record.sim, 1000);
    }
}

/* ---- the run --------------------------------------------------------------------------------- */

static void program_on_log(const troupe_log_record_t *line, void *host)
{
    record_print_log(line, (uint32_t)(uintptr_t)host);
}

static void program_configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)user;
    options->dispatchers = record.plan->dispatchers;
    options->link_direct = (record.plan->direct >> index & 1) != 0;
    options->link_window = (uint64_t)record.plan->window_kib << 10;
    options->link_queue_size_max = 4 * options->link_window;
    options->memory_size_max = (uint64_t)record.plan->memory_mib << 20;
    options->offload_threads = record.plan->faults.len;
    options->log = program_on_log;
    options->log_user = (void *)(uintptr_t)index;
    options->log_level = TROUPE_LOG_INFO; /* Also without --log, which must not change the run. */
}

static void program_wait(void)
{
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        const step_t *step = &program.steps[i];
        while (step->is_running && !step->stays && (program.doomed >> step->host & 1) == 0) {
            if (record_check("progress", record_now() > step->begin_ms + PROGRAM_PATIENCE_MS, EXCUSE_NONE)) {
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
    const troupe_sim_options_t options = {
        .size = sizeof(options), .seed = plan->seed, .nodes = plan->nodes, .configure = program_configure};
    record = (record_t){.plan = plan, .outcome = outcome, .strict = record.strict, .is_verbose = is_verbose};
    MUST(troupe_sim_create(&options, &record.sim));
    MUST(troupe_sim_start_all(record.sim));
    troupe_sim_sleep(record.sim, 1000); /* Until each node sees the others as up. */
    for (uint32_t i = 0; i < plan->faults.len; i++) {
        const trp_fault_t *fault = &plan->faults.items[i];
        program.doomed |= fault_is_fatal(fault) ? fault->from : 0;
        program.has_crowd |= fault->kind == PLAN_CROWD;
        if (fault->kind < PLAN_READER) {
            program.hindrance = fault->kind == TRP_FAULT_LOSS    ? EXCUSE_CRASH
                                : fault->kind == TRP_FAULT_PAUSE ? EXCUSE_PAUSE
                                                                 : EXCUSE_PARTITION;
        }
    }
    for (uint32_t i = 0; i < plan->nodes; i++) {
        server_start(i);
        MUST(troupe_sim_thread(record.sim, i, program_watch_memory, (void *)(uintptr_t)i));
    }
    for (uint32_t i = 0; i < plan->faults.len; i++) {
        if (plan->faults.items[i].kind >= PLAN_READER) {
            step_start(plan, i);
        }
    }
    program_play_faults(plan);
    program_wait();
    deliveries_audit();
    for (uint32_t i = 0; i < plan->faults.len; i++) {
        if (program.steps[i].kind == PLAN_WATCHER) {
            watcher_audit(&program.steps[i]);
        }
    }
    record_finish(plan->nodes);
}
