/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "simulator/random/restarts.h"

static uint32_t all_of(const plan_t *plan)
{
    return (1u << plan->nodes) - 1;
}

static void add(plan_t *plan, trp_fault_kind_t kind, uint32_t hosts, uint32_t from_ms, uint32_t until_ms)
{
    const uint32_t to = kind == TRP_FAULT_PARTITION ? all_of(plan) & ~hosts : 0;
    plan->faults.items[plan->faults.len++] = (trp_fault_t){kind, from_ms, until_ms - from_ms, .from = hosts, .to = to};
}

static uint32_t draw_host(trp_random_t *random, uint32_t hosts)
{
    for (;;) {
        const uint32_t host = 1u << trp_plan_between(random, 0, PLAN_NODES_MAX - 1);
        if ((hosts & host) != 0) {
            return host;
        }
    }
}

/* The hosts' processes end within 4 s before `start_ms`. */
static void add_restart(trp_random_t *random, plan_t *plan, uint32_t hosts, uint32_t start_ms)
{
    const trp_fault_kind_t kind = trp_plan_one_in(random, 2) ? TRP_FAULT_STOP : TRP_FAULT_CRASH;
    add(plan, kind, hosts, start_ms - trp_plan_between(random, 1, 4000), start_ms);
}

/* Some servers start during a split, and perhaps during an outage of their database. */
static void draw_start_in_split(trp_random_t *random, plan_t *plan)
{
    const uint32_t side = trp_plan_between(random, 1, all_of(plan) - 1);
    const uint32_t split_ms = trp_plan_between(random, 8000, 12000);
    uint32_t start_ms = split_ms;
    for (uint32_t len = trp_plan_between(random, 1, 3); len > 0; len--) {
        start_ms += trp_plan_between(random, 0, trp_plan_one_in(random, 2) ? 1000 : 6000);
        add_restart(random, plan, trp_plan_one_in(random, 4) ? side : draw_host(random, all_of(plan)), start_ms);
    }
    add(plan, TRP_FAULT_PARTITION, side, split_ms, start_ms + trp_plan_between(random, 1000, 22000));
    if (trp_plan_one_in(random, 2)) {
        const uint32_t outage_ms = trp_plan_between(random, split_ms - 4000, start_ms);
        const uint32_t hosts = trp_plan_between(random, 1, all_of(plan));
        add(plan, TRP_FAULT_STORE_OUTAGE, hosts, outage_ms, start_ms + trp_plan_between(random, 1, 12000));
    }
}

/* A server is downed in its sleep. It wakes beside a new process, while the servers that came later are out of reach. */
static void draw_woken_server(trp_random_t *random, plan_t *plan)
{
    const uint32_t sleeper = draw_host(random, all_of(plan));
    const uint32_t restarted = draw_host(random, all_of(plan) & ~sleeper);
    const uint32_t later = all_of(plan) & ~sleeper & ~restarted;
    const uint32_t wake_ms = trp_plan_between(random, 19000, 24000);
    const uint32_t start_ms = wake_ms - trp_plan_between(random, 0, 1500);
    add(plan, TRP_FAULT_PAUSE, sleeper, 8000, wake_ms);
    add_restart(random, plan, restarted, start_ms);
    if (later != 0) {
        add(plan, TRP_FAULT_STOP, later, 4500, 9000);
        add(plan, TRP_FAULT_PARTITION, later, start_ms - 500, wake_ms + trp_plan_between(random, 1, 4000));
    }
}

/* A server is given a dump that lacks the latest writes. The old database goes away, and that server restarts. */
static void draw_stale_dump(trp_random_t *random, plan_t *plan)
{
    const uint32_t moved = draw_host(random, all_of(plan));
    const uint32_t outage_ms = trp_plan_between(random, 13000, 20000);
    const uint32_t restart_ms = outage_ms + trp_plan_between(random, 8000, 22000);
    add(plan, TRP_FAULT_STOP, moved, 6000, 14000);
    add(plan, TRP_FAULT_STORE_COPY, moved, 9000, restart_ms + 10000);
    add(plan, TRP_FAULT_STORE_OUTAGE, all_of(plan) & ~moved, outage_ms, restart_ms + 8000);
    add(plan, TRP_FAULT_STOP, moved, restart_ms - 3000, restart_ms);
}

/* Half of the servers are cut off or crash. The database may fail for some, and a server of either half may restart. */
void restarts_draw_tie(trp_random_t *random, plan_t *plan)
{
    plan->nodes = trp_plan_one_in(random, 2) ? 2 : trp_plan_between(random, 3, 4);
    plan->seeds = trp_plan_one_in(random, 3) ? 2 : plan->nodes;
    plan->form_quorum = 1;
    plan->names = 0;
    plan->faults.len = 0;

    const uint32_t split_ms = trp_plan_between(random, 12000, 16000);
    const uint32_t end_ms = split_ms + trp_plan_between(random, 3000, 45000);
    uint32_t voters = all_of(plan);
    if (plan->nodes == 3) {
        const uint32_t third = draw_host(random, voters);
        add(plan, trp_plan_one_in(random, 2) ? TRP_FAULT_STOP : TRP_FAULT_CRASH, third, 5000, end_ms);
        voters &= ~third;
    }

    uint32_t half = draw_host(random, voters);
    if (plan->nodes == 4) {
        half |= draw_host(random, voters & ~half);
    }
    const bool is_crash = trp_plan_one_in(random, 3);
    if (is_crash) {
        add(plan, TRP_FAULT_CRASH, half, split_ms + 1, end_ms);
    }
    if (!is_crash || trp_plan_one_in(random, 2)) {
        add(plan, TRP_FAULT_PARTITION, half, split_ms, end_ms);
    }

    if (trp_plan_one_in(random, 2)) {
        const uint32_t hosts = trp_plan_one_in(random, 2) ? half : trp_plan_between(random, 1, all_of(plan));
        add(plan, TRP_FAULT_STORE_OUTAGE, hosts, trp_plan_between(random, 1000, split_ms + 5000),
            trp_plan_between(random, split_ms + 6000, split_ms + 50000));
    }
    if (trp_plan_one_in(random, 2)) {
        const uint32_t start_ms = trp_plan_one_in(random, 2) ? end_ms : trp_plan_between(random, split_ms, end_ms);
        add_restart(random, plan, draw_host(random, voters & ~half), start_ms);
    }
}

void restarts_draw(trp_random_t *random, plan_t *plan)
{
    plan->nodes = trp_plan_one_in(random, 2) ? 3 : trp_plan_between(random, 2, 5);
    plan->seeds = plan->nodes < 3 ? plan->nodes : 3;
    plan->form_quorum = trp_plan_one_in(random, 3) ? 1 : 2;
    plan->names = 0;
    plan->faults.len = 0;
    if (trp_plan_one_in(random, 8)) {
        draw_stale_dump(random, plan);
    } else if (trp_plan_one_in(random, 4)) {
        draw_woken_server(random, plan);
    } else {
        draw_start_in_split(random, plan);
    }
}
