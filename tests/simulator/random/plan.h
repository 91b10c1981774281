/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A plan: the setup of a cluster and a list of faults. It is drawn from a seed, and has one line as text:
 *
 *     seed=7 nodes=5 seeds=3 strategy=1 ... partition@4200+15000:01/234=0 crash@9000+500:2/=0 */

#ifndef TROUPE_SIMULATOR_PLAN_H
#define TROUPE_SIMULATOR_PLAN_H

#include <stdint.h>
#include <stdio.h>

#include "testkit/plan.h"

#define PLAN_NODES_MAX 7u
#define PLAN_DISPATCHERS_MAX 16u
#define PLAN_NAMES_HOSTS 1u     /* Nodes advertise host names, and list their seeds by them. */
#define PLAN_NAMES_SEEDS_DNS 2u /* One name has the addresses of all nodes. */
#define PLAN_NAMES_BALANCER 3u  /* The only seed is an address that leads to any node. */
#define PLAN_NAMES_FOREIGN 4u   /* As 0, but another cluster gets an address that is given up. */

/* The steps of a program. program/program.h explains their VALUE. */
enum {
    PLAN_READER = TRP_FAULT_KINDS,
    PLAN_SENDER,
    PLAN_QUIT,
    PLAN_WATCHER,
    PLAN_CLIENT,
    PLAN_FEEDER,
    PLAN_CROWD,
    PLAN_SCREEN
};

#define PLAN_DIRECT_ALL ((1u << PLAN_NODES_MAX) - 1)

/* The hosts that cannot dial a guest. A guest can always dial the servers, so this is no fault, and excuses nothing. */
typedef enum plan_reach {
    PLAN_REACH_OPEN,
    PLAN_REACH_NAT,
    PLAN_REACH_DROPS_ALL,
    PLAN_REACH_REJECTS_ALL,
    PLAN_REACH_DROPS_GUESTS, /* Two such guests are apart both ways. */
    PLAN_REACH_REJECTS_GUESTS,
    PLAN_REACH_LEN,
} plan_reach_t;

typedef struct plan {
    uint64_t seed;
    uint32_t nodes;
    uint32_t seeds;    /* The first so many nodes are the seeds. */
    uint32_t strategy; /* troupe_split_policy_t */
    uint32_t form_quorum;
    uint32_t dispatchers;
    uint32_t names;      /* 0, or PLAN_NAMES_... */
    uint32_t peers_file; /* Not 0: the nodes have one. */
    uint32_t store;      /* Not 0: they have a store, and run entities. The text may leave it out. */
    uint32_t program;    /* Not 0: the faults are the steps of a program. It may be left out too. */
    uint32_t window_kib; /* A program's link.window, and a quarter of its link.queue_size; 0: the defaults. */
    uint32_t memory_mib; /* A program's limits.memory; 0: the default. */
    uint32_t direct;     /* A bit for each node that has link.direct. */
    uint32_t guests;     /* The last so many nodes are guests. */
    uint32_t reach;      /* A decimal digit for each guest, which is a plan_reach_t. The last is the last node's. */
    uint32_t jobs;       /* Not 0: nodes with a store also run a job queue (jobs.h). */
    uint32_t feeds;      /* Not 0: the nodes also watch presence, and follow a durable topic (feeds.h). */
    uint32_t last;       /* Not 0: the nodes also retain last values, and subscribe to them (last_values.h). */
    trp_plan_t faults;
} plan_t;

/* In which seeds the strategy is `lease`. */
typedef enum plan_lease { PLAN_LEASE_SOMETIMES, PLAN_LEASE_ALWAYS, PLAN_LEASE_NEVER } plan_lease_t;

/* Whether the database decides a tie. */
static inline bool plan_has_witness(const plan_t *plan)
{
    return plan->strategy == TROUPE_SPLIT_KEEP_MAJORITY && plan->store;
}

static inline uint32_t plan_servers(const plan_t *plan)
{
    return plan->nodes - plan->guests;
}

static inline bool plan_is_hidden(const plan_t *plan, uint32_t host)
{
    uint32_t rest = plan->reach;
    for (uint32_t i = plan->nodes - 1; i > host; i--) {
        rest /= 10;
    }
    return rest % 10 != PLAN_REACH_OPEN;
}

/* Sets up the network of a guest that has not started. The hosts from `servers` to before `nodes` are guests. */
troupe_err_t plan_set_reach(troupe_sim_t *sim, uint32_t index, uint32_t servers, uint32_t nodes, plan_reach_t reach);

plan_t plan_draw(uint64_t seed, plan_lease_t lease, bool needs_guests);
plan_t plan_draw_program(uint64_t seed);
void plan_print(const plan_t *plan, FILE *out);
/* False if the text is no plan. */
bool plan_parse(const char *text, plan_t *ret_plan);
void plan_print_fault(const trp_fault_t *fault, FILE *out);

#endif
