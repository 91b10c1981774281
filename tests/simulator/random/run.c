/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The course of a run. */

#include "simulator/random/run.h"

#include <stdlib.h>
#include <string.h>

#include "base/number.h"
#include "simulator/random/cloud.h"
#include "simulator/random/database.h"
#include "simulator/random/feeds.h"
#include "simulator/random/flood.h"
#include "simulator/random/last_values.h"
#include "simulator/random/ledger.h"
#include "simulator/random/membership.h"
#include "simulator/random/tracking.h"
#include "simulator/random/workload.h"
#include "testkit/fake_file.h"
#include "testkit/world.h"

#define RUN_STEP_MS 250u
#define RUN_AUDIT_MS 2000u
#define RUN_CONVERGE_MS 90000u /* After the last fault. */
#define RUN_BLACKOUT_MS 20000u /* One that is no longer restarts no node. */
#define RUN_MILD_CPU_MS 10
#define RUN_SETTLE_MS 6000u /* The effects of a silenced connection take that long to show. */
#define RUN_REPEATED_SILENCE_MS 20000u
#define RUN_MILD_DELAY_MS 60 /* A probe still has its answer in time. */

typedef struct run {
    char addresses[PLAN_NODES_MAX][24];
    const char *seeds[PLAN_NODES_MAX];
    trp_plan_player_t player;
    bool was_silenced[PLAN_NODES_MAX][PLAN_NODES_MAX];
    uint32_t crashes;
    uint32_t stops;
    uint32_t audits;
    uint64_t audited_ms;
    const life_t *audited; /* Its node must not be destroyed just now. */
} run_t;

static run_t run;

/* ---- the nodes' callbacks -------------------------------------------------------------------- */

static void run_on_log(const troupe_log_record_t *line, void *life)
{
    membership_on_log(line, life);
    tracking_on_log(life, line);
}

static void run_configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    const plan_t *plan = record.plan;
    if (index == plan->nodes) { /* The foreign node. */
        options->seeds.len = 0;
        options->store_url = NULL;
        options->store_create = NULL;
        options->split_policy = plan->strategy == TROUPE_SPLIT_KEEP_ALL ? TROUPE_SPLIT_KEEP_ALL : TROUPE_SPLIT_DEFAULT;
        options->log_level = TROUPE_LOG_OFF;
        return;
    }
    host_t *host = &record.hosts[index];
    life_t *life = record_add_life(index);
    (void)user;
    life->is_uninformed = !life->is_guest && !host->has_been_member && !host->remembers_split;
    (void)snprintf(life->address, sizeof(life->address), "%s", options->advertise);
    host->life = life;
    options->seeds = (troupe_string_list_t){run.seeds, plan->seeds};
    if (plan->names == PLAN_NAMES_SEEDS_DNS) {
        options->seeds.len = 0;
        options->seeds_dns = "cluster:7000";
    }
    options->split_policy = (troupe_split_policy_t)plan->strategy;
    options->quorum_len = plan->strategy == TROUPE_SPLIT_STATIC_QUORUM ? plan_servers(plan) / 2 + 1 : 0;
    options->guest = life->is_guest;
    options->form_quorum = plan->form_quorum;
    options->dispatchers = plan->dispatchers;
    options->link_direct = (plan->direct >> index & 1) != 0;
    options->offload_threads = 1;
    options->peers_file = plan->peers_file ? "peers" : NULL;
    options->on_state = membership_on_state;
    options->on_state_user = life;
    options->log = run_on_log;
    options->log_user = life;
    options->log_level = TROUPE_LOG_DEBUG; /* Also without --log, which must not change the run. */
}

static troupe_err_t run_on_create(uint32_t index, troupe_node_t *node, void *user)
{
    (void)user;
    if (index < record.plan->nodes) {
        record.hosts[index].life->uid = troupe_node_uid(node);
        record.hosts[index].life->member_uid = troupe_node_uid(node);
        tracking_start(record.hosts[index].life, node);
    }
    return TROUPE_OK;
}

static troupe_err_t run_on_start(uint32_t index, troupe_node_t *node, void *user)
{
    (void)user;
    if (index == record.plan->nodes) {
        return TROUPE_OK;
    }
    workload_start(record_find_life(troupe_node_uid(node)), node);
    flood_start(record_find_life(troupe_node_uid(node)), node);
    ledger_start(record_find_life(troupe_node_uid(node)), node);
    feeds_start(record_find_life(troupe_node_uid(node)), node);
    last_values_start(record_find_life(troupe_node_uid(node)), node);
    return TROUPE_OK;
}

static void run_on_stop(uint32_t index, troupe_node_t *node, void *user)
{
    life_t *life = record_find_life(troupe_node_uid(node));
    (void)user;
    if (index == record.plan->nodes) {
        return;
    }
    workload_stop(life);
    tracking_stop(life);
    while (run.audited == life) {
        troupe_sim_sleep(record.sim, 1);
    }
}

/* ---- what faults may cause ------------------------------------------------------------------- */

static uint32_t count_up(void)
{
    uint32_t len = 0;
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        const life_t *life = record.hosts[i].life;
        len += life != NULL && life->was_up && !life->has_ended;
    }
    return len;
}

static bool is_anybody_joining(void)
{
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        const life_t *life = record.hosts[i].life;
        if (life != NULL && !life->is_guest && !life->has_ended &&
            (!life->was_up || life->began_ms + 4000 > record_now())) {
            return true;
        }
    }
    return false;
}

static bool has(uint32_t nodes, uint32_t index)
{
    return (nodes >> index & 1) != 0;
}

/* A fault that hits only guests, or only their links, excuses no server. */
static void run_allow_down(uint32_t from, uint32_t to, excuse_t excuse)
{
    const uint32_t servers = (1u << plan_servers(record.plan)) - 1;
    record.guests_may_down = excuse_either(record.guests_may_down, excuse);
    record_allow_down(excuse_if((from & servers) != 0 && (to & servers) != 0, excuse));
}

/* Hinders the links between two sets of hosts. */
static void run_hinder(uint32_t from, uint32_t to, uint64_t until_ms)
{
    for (uint32_t a = 0; a < record.plan->nodes; a++) {
        for (uint32_t b = 0; b < record.plan->nodes; b++) {
            uint64_t *until = &record.hosts[a].hindered_until_ms[b];
            if ((has(from, a) && has(to, b)) || (has(from, b) && has(to, a))) {
                *until = trp_max(*until, until_ms);
            }
        }
    }
}

/* Noticing it can take as long as a member may be silent, and longer if the same link was silent before. */
static void run_judge_silence(uint32_t a, uint32_t b)
{
    bool *was_silenced = a < b ? &run.was_silenced[a][b] : &run.was_silenced[b][a];
    run_allow_down(1u << a, 1u << b, EXCUSE_SILENCE);
    if (*was_silenced) {
        const uint64_t until_ms = record_now() + RUN_REPEATED_SILENCE_MS + RECORD_RECOVERY_MS;
        run_hinder(1u << a, 1u << b, until_ms);
    }
    *was_silenced = true;
}

static bool is_anybody_stopping(void)
{
    for (uint32_t i = 0; i < record.lives_len; i++) {
        const life_t *life = record.lives[i];
        if (!life->is_guest && life->has_ended && !life->has_failed && life->state != TROUPE_NODE_STOPPED) {
            return true;
        }
    }
    return false;
}

/* A short blackout is mild if it is the only fault of its kind, and no node joins or stops. A stop that nobody hears of
 * is a crash to the others. With the lease, a blackout between two nodes is an ordinary split. */
static bool run_is_mild_blackout(const trp_fault_t *fault)
{
    uint32_t len = 0;
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        len += record.plan->faults.items[i].kind == TRP_FAULT_BLACKOUT;
    }
    return fault->kind == TRP_FAULT_BLACKOUT && len == 1 && fault->duration_ms <= RUN_BLACKOUT_MS &&
           fault->from == (1u << record.plan->nodes) - 1 && !is_anybody_joining() && !is_anybody_stopping() &&
           (record.plan->guests == 0 || count_up() > 1) &&
           (record.plan->strategy != TROUPE_SPLIT_LEASE || count_up() > 2);
}

static excuse_t run_severity(const trp_fault_t *fault, int32_t delay_ms)
{
    const trp_fault_kind_t kind = fault->kind;
    if (kind == TRP_FAULT_PARTITION || kind == TRP_FAULT_CUT || kind == TRP_FAULT_BLACKOUT) {
        return EXCUSE_PARTITION;
    }
    if (kind == TRP_FAULT_SLOW_CPU) {
        return excuse_if(fault->value > RUN_MILD_CPU_MS, EXCUSE_SLOW);
    }
    return kind == TRP_FAULT_PAUSE
               ? EXCUSE_PAUSE
               : excuse_if(kind == TRP_FAULT_BANDWIDTH || delay_ms > RUN_MILD_DELAY_MS, EXCUSE_SLOW);
}

/* The balancer has no health check, so it may lead a node only to itself and to hosts without a member. */
static bool run_balancer_may_mislead(uint32_t index)
{
    const life_t *life = record.hosts[index].life;
    const uint32_t others_up = count_up() - (life != NULL && life->was_up && !life->has_ended);
    return record.plan->names == PLAN_NAMES_BALANCER && 2 * others_up < record.plan->nodes;
}

/* Notes what the faults that are active now can excuse. */
static void run_judge_faults(void)
{
    int32_t delay_ms = 0;
    uint32_t misled = 0; /* The hosts whose name service is slow, fails or is wrong. */
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        const trp_fault_t *fault = &record.plan->faults.items[i];
        if (!run.player.is_active[i]) {
            continue;
        }
        last_values_on_fault(fault);
        delay_ms += fault->kind == TRP_FAULT_DELAY ? fault->value : 0;
        const excuse_t excuse = run_severity(fault, delay_ms);
        const uint32_t to = fault->kind < TRP_FAULT_PAUSE ? fault->to : UINT32_MAX;
        run_allow_down(fault->from, to, excuse_if(!run_is_mild_blackout(fault), excuse));
        const bool is_dns = fault->kind == TRP_FAULT_DNS_SLOW || fault->kind == TRP_FAULT_DNS_FAIL ||
                            fault->kind == TRP_FAULT_DNS_STALE || fault->kind == TRP_FAULT_DNS_MISSING;
        misled |= is_dns ? fault->from : 0;
        if (excuse != EXCUSE_NONE || is_dns) {
            run_hinder(fault->from, to, record_now() + RECORD_RECOVERY_MS);
        }
    }
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        if ((misled >> i & 1) != 0 || run_balancer_may_mislead(i)) {
            record.hosts[i].blind_until_ms = record_now() + RECORD_RECOVERY_MS;
        }
    }
    /* A name service matters only to a node that has still to find the others. */
    record_allow_down(excuse_if(misled != 0 && is_anybody_joining(), EXCUSE_DNS));
}

/* Only a majority strategy survives a crash for certain, and only while the others stay. */
static void run_judge_end(bool is_crash)
{
    run.crashes += is_crash;
    run.stops += !is_crash;

    const bool has_database = database_is_healthy() && database_fault(TRP_FAULT_BLACKOUT) == NULL;
    const uint32_t servers_min = plan_has_witness(record.plan) && has_database ? 2 : 3;
    bool is_survivable = record.plan->strategy == TROUPE_SPLIT_KEEP_MAJORITY && run.crashes == 1 && run.stops == 0 &&
                         count_up() >= servers_min && !is_anybody_joining();
    /* With the lease, any member outlives any crashes, if it has the database. */
    is_survivable |= record.plan->strategy == TROUPE_SPLIT_LEASE && has_database;

    record_allow_down(excuse_if(run.crashes > 0 && !is_survivable, EXCUSE_CRASH));
    /* A newcomer goes down if the members that it has joined all leave. */
    record_allow_down(excuse_if(is_anybody_joining(), EXCUSE_END_WHILE_JOINING));
}

/* ---- applying faults ------------------------------------------------------------------------- */

static void run_on_ended(const trp_fault_t *fault, uint32_t index)
{
    host_t *host = &record.hosts[index];
    const bool is_crash = fault->kind != TRP_FAULT_STOP && fault->kind != TRP_FAULT_SCALE;
    if (!host->life->is_guest) {
        run_judge_end(is_crash);
    }
    host->life->has_failed |= is_crash;
    host->life->has_ended = true;
    host->is_running = false;
    /* The memory of a split is certain to be in the file only after an orderly end. */
    host->remembers_split =
        host->remembers_split && record.plan->peers_file && (fault->kind == TRP_FAULT_STOP || !host->life->was_up);
}

static void run_on_begin(const trp_fault_t *fault)
{
    if (record.is_verbose) {
        printf("%8.3f ----- ", (double)record_now() / 1000);
        plan_print_fault(fault, stdout);
        printf("\n");
    }
    record.fault_ms = record_now();
    database_on_begin(fault);
    last_values_on_fault(fault);
    for (uint32_t from = 0; from < record.plan->nodes; from++) {
        if (has(fault->from, from) && (fault->kind == TRP_FAULT_REPLACE || fault->kind == TRP_FAULT_SCALE)) {
            record.hosts[from].loses_files = true;
        }
        record.hosts[from].is_lost |= has(fault->from, from) && fault->kind == TRP_FAULT_LOSS;
        for (uint32_t to = 0; to < record.plan->nodes && has(fault->from, from); to++) {
            if (has(fault->to, to) && fault->kind == TRP_FAULT_SILENCE) {
                run_judge_silence(from, to);
            }
        }
    }
}

/* Starts the process if it should run. One that is still stopping is tried again later. */
static void run_keep_process(uint32_t index)
{
    host_t *host = &record.hosts[index];
    if (!host->is_running && trp_plan_should_run(&run.player, index)) {
        host->has_been_member = false;
        host->knows_peers = host->knows_peers && !host->loses_files;
        host->remembers_split = host->remembers_split && record.plan->peers_file && !host->loses_files;
        troupe_err_t err = troupe_sim_start(record.sim, index);
        host->is_running = err == TROUPE_OK;
        host->loses_files = host->loses_files && !host->is_running;
        MUST(err == TROUPE_EBUSY ? TROUPE_OK : err);
    }
    host->is_paused = trp_plan_has(&run.player, TRP_FAULT_PAUSE, index);
    (void)!troupe_sim_pause(record.sim, index, host->is_paused);
}

/* Brings the world up to date. Returns when the next fault begins or ends, or UINT64_MAX. */
static uint64_t run_apply(void)
{
    const uint64_t begin = record_now();
    run_judge_faults();
    database_keep(&run.player);
    uint64_t next = trp_plan_play(&run.player);
    if (run.player.restored_ms != record.restored_ms) {
        record.restored_ms = run.player.restored_ms;
        ledger_on_restore();
    }
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        run_keep_process(i);
        database_follow_copy(&run.player, i);
        if (database_must_restart(&run.player, i) && troupe_sim_crash(record.sim, i) == TROUPE_OK) {
            run_on_ended(&(trp_fault_t){.kind = TRP_FAULT_CRASH}, i);
            run_keep_process(i);
        }
        /* A start waits for a slow store. Faults that are due meanwhile go before the next start. */
        if (record_now() > begin + RUN_STEP_MS) {
            next = record_now();
            break;
        }
    }
    cloud_run_foreign();
    run_judge_faults();
    return next;
}

/* ---- the course ------------------------------------------------------------------------------ */

static void run_audit(uint32_t index)
{
    troupe_node_t *node = troupe_sim_node(record.sim, index);
    if (node != NULL && trp_plan_has(&run.player, TRP_FAULT_SLOW_CPU, index)) {
        record_check("balance", false, EXCUSE_SLOW);
    } else if (node != NULL && !record.hosts[index].is_paused) {
        run.audited = record.hosts[index].life;
        workload_audit(index, node);
        run.audited = NULL;
    } else if (node != NULL) {
        record_check("balance", false, EXCUSE_PAUSE);
    }
}

/* Returns whether faults are still to begin or end. */
static bool run_step(void)
{
    const uint64_t begin = record_now();
    const uint64_t next = run_apply();
    if (record_now() >= run.audited_ms + RUN_AUDIT_MS) {
        run.audited_ms = record_now();
        run_audit(run.audits++ % record.plan->nodes);
    }
    const uint64_t until = next < begin + RUN_STEP_MS ? next : begin + RUN_STEP_MS;
    troupe_sim_sleep(record.sim, until > record_now() ? until - record_now() : 0);
    membership_check(record_now() - begin);
    workload_check();
    return next != UINT64_MAX;
}

/* Too few seeds or members are left, so the nodes must wait, and say so. New machines then take the place of the lost
 * ones, and that must be enough. */
static void run_replace_lost_hosts(void)
{
    run.player.lost = 0;
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        host_t *host = &record.hosts[i];
        if (host->is_lost) {
            host->is_lost = false;
            host->loses_files = true;
            trp_world.hosts[i].is_unlisted = false;
            trp_files_close(&trp_world.hosts[i]);
        } else if (record_check("waiting", host->life->up_ms == 0 && !host->life->has_told_of_wait, EXCUSE_NONE)) {
            record_fail("waiting", "node %u finds no cluster, and does not log why", i);
        }
    }
}

static void run_converge(void)
{
    uint64_t begin = record_now();
    const char *problem = "";
    while (problem != NULL) {
        (void)run_step();
        problem = membership_divergence();
        record.is_quiet = record.is_quiet || problem == NULL;
        problem = problem != NULL ? problem : workload_divergence();
        problem = problem != NULL ? problem : ledger_divergence();
        problem = problem != NULL ? problem : feeds_divergence();
        problem = problem != NULL ? problem : last_values_divergence();
        const bool is_late = problem != NULL && record_now() > begin + RUN_CONVERGE_MS;
        if (is_late && run.player.lost != 0 && cloud_must_wait()) {
            run_replace_lost_hosts();
            begin = record_now();
        } else if (record_check("convergence", is_late, EXCUSE_NONE) && is_late) {
            record_fail("convergence", "%u s after the last fault, %s", RUN_CONVERGE_MS / 1000, problem);
        }
    }
}

void run_plan(const plan_t *plan, bool is_verbose, outcome_t *outcome)
{
    const troupe_sim_options_t options = {.size = sizeof(options),
                                          .seed = plan->seed,
                                          .nodes = plan->nodes + (plan->names == PLAN_NAMES_FOREIGN),
                                          .use_names = plan->names == PLAN_NAMES_HOSTS,
                                          .rejoin = true,
                                          .configure = run_configure,
                                          .on_create = run_on_create,
                                          .on_start = run_on_start,
                                          .on_stop = run_on_stop,
                                          .has_store = plan->store != 0};
    record.plan = plan;
    record.outcome = outcome;
    record.is_verbose = is_verbose;
    uint64_t settled_ms = 0;
    for (uint32_t i = 0; i < plan->nodes; i++) {
        (void)snprintf(run.addresses[i], sizeof(run.addresses[i]), options.use_names ? "node%u:7000" : "10.0.0.%u:7000",
                       options.use_names ? i : i + 1);
        run.seeds[i] = plan->names == PLAN_NAMES_BALANCER ? "10.1.0.1:7000" : run.addresses[i];
    }
    for (uint32_t i = 0; i < plan->faults.len; i++) {
        const uint64_t at = (uint64_t)plan->faults.items[i].at_ms + RUN_SETTLE_MS;
        settled_ms = plan->faults.items[i].kind == TRP_FAULT_SILENCE && at > settled_ms ? at : settled_ms;
    }
    MUST(troupe_sim_create(&options, &record.sim));
    for (uint32_t i = plan->nodes - 1, rest = plan->reach; rest > 0; i--, rest /= 10) {
        MUST(plan_set_reach(record.sim, i, plan_servers(plan), plan->nodes, rest % 10));
    }
    run.player = (trp_plan_player_t){
        .sim = record.sim, .plan = &plan->faults, .on_begin = run_on_begin, .on_ended = run_on_ended};
    while (run_step() || record_now() < settled_ms) {
    }
    run_converge();
    for (uint32_t i = 0; i < plan->nodes; i++) {
        run_audit(i);
    }
    ledger_audit();
    membership_audit();
    record_finish(record.lives_len);
}

void run_clean_up(void)
{
    database_clean_up();
    troupe_sim_destroy(&record.sim);
    for (uint32_t i = 0; i < record.lives_len; i++) {
        free(record.lives[i]);
    }
}
