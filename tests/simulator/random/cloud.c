/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Plans and checks for machines that do not return at their addresses. */

#include "simulator/random/cloud.h"

#include "simulator/random/database.h"
#include "testkit/world.h"

#define CLOUD_FAULTS_MAX 5u

/* ---- drawing --------------------------------------------------------------------------------- */

static trp_fault_t *cloud_add(trp_random_t *random, plan_t *plan, trp_fault_kind_t kind)
{
    trp_plan_draw_fault(random, &plan->faults, plan->nodes, kind);
    return &plan->faults.items[plan->faults.len - 1];
}

/* A name server lags behind the change that the last fault has made. */
static void cloud_add_lag(trp_random_t *random, plan_t *plan)
{
    const trp_fault_t change = plan->faults.items[plan->faults.len - 1];
    const bool is_stale = trp_plan_one_in(random, 2);
    trp_fault_t *lag = cloud_add(random, plan, is_stale ? TRP_FAULT_DNS_STALE : TRP_FAULT_DNS_MISSING);
    lag->at_ms = change.at_ms - (change.at_ms > 0);
    lag->duration_ms += change.duration_ms;
    lag->to = is_stale ? 0 : change.from;
    lag->from &= trp_plan_one_in(random, 2) ? ~change.from : UINT32_MAX;
}

static void cloud_draw_fault(trp_random_t *random, plan_t *plan, trp_fault_kind_t kind)
{
    const bool has_names = plan->names == PLAN_NAMES_HOSTS || plan->names == PLAN_NAMES_SEEDS_DNS;
    const bool has_fixed_seeds = !has_names && plan->names != PLAN_NAMES_BALANCER;
    trp_fault_t *fault = cloud_add(random, plan, kind);
    if (kind == TRP_FAULT_PARTITION && trp_plan_one_in(random, 2)) { /* A missing rule of a firewall. */
        const uint32_t a = trp_plan_between(random, 0, plan->nodes - 1);
        fault->from = 1u << a;
        fault->to = 1u << (a + trp_plan_between(random, 1, plan->nodes - 1)) % plan->nodes;
        fault->at_ms = trp_plan_one_in(random, 2) ? 0 : fault->at_ms;
        fault->duration_ms += 30000;
    } else if (kind == TRP_FAULT_LOSS) {
        fault->from |= trp_plan_between(random, 1, (1u << plan->nodes) - 1);
        fault->from &= ~(1u << trp_plan_between(random, 0, plan->nodes - 1));
    }
    if (trp_plan_one_in(random, 16) && fault->duration_ms > 0) {
        fault->duration_ms = trp_plan_between(random, 60000, 180000);
    }
    if (kind == TRP_FAULT_REPLACE || kind == TRP_FAULT_SCALE || kind == TRP_FAULT_LOSS) {
        fault->from &= has_fixed_seeds ? ~((1u << plan->seeds) - 1) : UINT32_MAX;
    }
    if (kind == TRP_FAULT_SWAP && has_fixed_seeds) { /* A seed's address stays with the machines that stay. */
        const uint32_t seeds = (1u << plan->seeds) - 1;
        fault->from &= trp_plan_one_in(random, 2) ? seeds : ~seeds;
    }
    if (has_names && trp_fault_ends_process(kind) && trp_plan_one_in(random, 2)) {
        cloud_add_lag(random, plan);
    }
}

static void cloud_draw_with(trp_random_t *random, plan_t *plan, uint32_t names)
{
    static const trp_fault_kind_t kinds[] = {
        TRP_FAULT_REPLACE,  TRP_FAULT_REPLACE,  TRP_FAULT_REPLACE,   TRP_FAULT_SCALE,     TRP_FAULT_SCALE,
        TRP_FAULT_SWAP,     TRP_FAULT_LOSS,     TRP_FAULT_PARTITION, TRP_FAULT_PARTITION, TRP_FAULT_STOP,
        TRP_FAULT_BLACKOUT, TRP_FAULT_SLOW_CPU, TRP_FAULT_CRASH};
    plan->names = names;
    plan->seeds = plan->names == PLAN_NAMES_SEEDS_DNS  ? plan->nodes
                  : plan->names == PLAN_NAMES_BALANCER ? 1
                  : trp_plan_one_in(random, 4)         ? trp_plan_between(random, 1, 2)
                                                       : 3;
    plan->form_quorum = plan->seeds >= 3 && trp_plan_one_in(random, 3) ? 2 : 1;
    plan->faults.len = 0;
    for (uint32_t len = trp_plan_between(random, 1, CLOUD_FAULTS_MAX); plan->faults.len < len;) {
        trp_fault_kind_t kind = kinds[trp_plan_between(random, 0, TRP_ARRAY_LEN(kinds) - 1)];
        if (plan->names == PLAN_NAMES_FOREIGN && kind == TRP_FAULT_SWAP) {
            kind = TRP_FAULT_STOP; /* Only a name or a key protects a seed's address. */
        }
        cloud_draw_fault(random, plan, kind);
    }
}

void cloud_draw(trp_random_t *random, plan_t *plan)
{
    cloud_draw_with(random, plan, trp_plan_between(random, 0, PLAN_NAMES_FOREIGN));
}

void cloud_draw_lost_majority(trp_random_t *random, plan_t *plan)
{
    cloud_draw_with(random, plan, trp_plan_between(random, PLAN_NAMES_HOSTS, PLAN_NAMES_BALANCER));
    plan->strategy = plan->strategy == TROUPE_SPLIT_KEEP_ALL ? TROUPE_SPLIT_KEEP_MAJORITY : plan->strategy;
    uint32_t survivors = 1u << trp_plan_between(random, 0, plan->nodes - 1);
    survivors |= plan->nodes > 4 ? 1u << trp_plan_between(random, 0, plan->nodes - 1) : 0;
    plan->faults.len = plan->faults.items[0].kind == TRP_FAULT_PARTITION ? 1 : 0;
    trp_fault_t *loss = cloud_add(random, plan, TRP_FAULT_LOSS);
    loss->at_ms += TRP_PLAN_FORMED_MS;
    loss->from = ((1u << plan->nodes) - 1) & ~survivors;
}

/* ---- during a run ---------------------------------------------------------------------------- */

void cloud_run_foreign(void)
{
    const uint32_t index = record.plan->nodes;
    if (record.plan->names != PLAN_NAMES_FOREIGN) {
        return;
    }
    troupe_node_t *node = troupe_sim_node(record.sim, index);
    for (uint32_t i = record.plan->seeds; i < index && node == NULL; i++) {
        if (trp_world_host_at(NULL, TRP_WORLD_FIRST_IP + i) == NULL) {
            trp_world.hosts[index].ip = TRP_WORLD_FIRST_IP + i;
            MUST(troupe_sim_start(record.sim, index));
            return;
        }
    }
    size_t len = 1;
    if (node != NULL) {
        (void)!troupe_cluster_members(node, NULL, 0, &len);
    }
    if (record_check("membership", len != 1, EXCUSE_NONE)) {
        record_fail("membership", "a foreign cluster at a reused address has %zu members", len);
    }
}

/* If every seed is lost, a new process without known peers has no address at which to find the cluster. */
static bool cloud_has_stranded_node(void)
{
    bool is_stranded = false;
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        const host_t *host = &record.hosts[i];
        if (!host->is_lost && (i < record.plan->seeds || record.plan->names != PLAN_NAMES_HOSTS)) {
            return false;
        }
        is_stranded = is_stranded || (!host->is_lost && !host->has_been_member && !host->knows_peers);
    }
    return is_stranded;
}

bool cloud_must_wait(void)
{
    const plan_t *plan = record.plan;
    uint32_t living = 0;
    uint32_t seeds = 0;
    bool is_seed_dead = false;
    bool is_remembered = false;
    for (uint32_t i = 0; i < plan_servers(plan); i++) {
        living += !record.hosts[i].is_lost;
    }
    for (uint32_t i = 0; i < record.lives_len && plan->strategy == TROUPE_SPLIT_LEASE; i++) {
        if (record.lives[i]->was_up && database_may_lose() == EXCUSE_NONE) {
            /* The lease exists, so any server can take it. A guest cannot read it. */
            return living == 0 || (plan->guests > 0 && cloud_has_stranded_node());
        }
    }
    for (uint32_t i = 0; i < plan_servers(plan); i++) {
        if (!record.hosts[i].is_lost && troupe_node_is_up(troupe_sim_node(record.sim, i))) {
            return cloud_has_stranded_node();
        }
        is_remembered = is_remembered || (!record.hosts[i].is_lost && record.hosts[i].remembers_split);
    }
    for (uint32_t i = 0; i < plan->seeds; i++) {
        const trp_world_host_t *host = trp_world_host_at(NULL, TRP_WORLD_FIRST_IP + i);
        if (plan->names == PLAN_NAMES_HOSTS || plan->names == PLAN_NAMES_SEEDS_DNS) {
            seeds += !record.hosts[i].is_lost; /* The name of a lost host does not exist. */
        } else {
            seeds++;
            is_seed_dead = is_seed_dead ||
                           (plan->names != PLAN_NAMES_BALANCER && (host == NULL || record.hosts[host->index].is_lost));
        }
    }
    /* Without an old cluster to count, a lone seed founds only if it is the first. */
    const bool is_lone = seeds == 1 && plan->names == PLAN_NAMES_HOSTS && record.hosts[0].is_lost && !is_remembered;
    return is_seed_dead || is_lone || seeds == 0 ||
           ((seeds < 3 || is_remembered) && 2 * living <= plan_servers(plan)) ||
           (plan->names == PLAN_NAMES_SEEDS_DNS && seeds < plan->form_quorum);
}
