/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A plan: the setup of a cluster and a list of faults. It is drawn from a seed, and has one line as text:
 *
 *     seed=7 nodes=5 seeds=3 strategy=1 ... partition@4200+15000:01/234=0 crash@9000+500:2/=0
 *
 * A fault is KIND@BEGIN+DURATION:FROM/TO=VALUE. Times are in milliseconds, and FROM and TO have one
 * digit for each node. */

#ifndef TROUPE_SIMULATOR_PLAN_H
#define TROUPE_SIMULATOR_PLAN_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#define PLAN_NODES_MAX 7u
#define PLAN_FAULTS_MAX 32u
#define PLAN_NAMES_HOSTS 1u     /* Nodes advertise host names, and list their seeds by them. */
#define PLAN_NAMES_SEEDS_DNS 2u /* One name has the addresses of all nodes. */

typedef enum fault_kind {
    FAULT_PARTITION, /* Both ways between FROM and TO. It is partial if a node is in neither. */
    FAULT_CUT,       /* One way. */
    FAULT_DELAY,     /* Both ways. VALUE: milliseconds. */
    FAULT_BANDWIDTH, /* VALUE: bytes a second. */
    FAULT_BREAK,     /* One connection for each pair. */
    FAULT_SILENCE,
    FAULT_PAUSE,
    FAULT_CRASH,    /* The node restarts at the fault's end. */
    FAULT_STOP,     /* The same, in order. */
    FAULT_LOSS,     /* A crash without a restart. */
    FAULT_LATE,     /* The node first starts at the fault's end. */
    FAULT_DRIFT,    /* VALUE: parts per million. */
    FAULT_DNS_SLOW, /* VALUE: milliseconds for each lookup. */
    FAULT_DNS_FAIL,
    FAULT_STORE_DELAY, /* VALUE: milliseconds for each call. */
    FAULT_STORE_OUTAGE,
    FAULT_STORE_LOSS, /* VALUE: answers to commits that are lost. */
                      /* The steps of a program. program/program.h explains their VALUE. */
    FAULT_READER,
    FAULT_SENDER,
    FAULT_QUIT,
    FAULT_KINDS,
} fault_kind_t;

typedef struct fault {
    fault_kind_t kind;
    uint32_t at_ms;
    uint32_t duration_ms;
    uint32_t from; /* One bit for each node. */
    uint32_t to;
    int32_t value;
} fault_t;

typedef struct plan {
    uint64_t seed;
    uint32_t nodes;
    uint32_t seeds;    /* The first so many nodes are the seeds. */
    uint32_t strategy; /* troupe_split_policy_t */
    uint32_t form_quorum;
    uint32_t dispatchers;
    uint32_t names;      /* 0, or PLAN_NAMES_... */
    uint32_t peers_file; /* Not 0: the nodes have one. */
    uint32_t store;   /* Not 0: they have a store, and run entities. The text may leave it out. */
    uint32_t program; /* Not 0: the faults are the steps of a program. It may be left out too. */
    uint32_t faults_len;
    fault_t faults[PLAN_FAULTS_MAX];
} plan_t;

plan_t plan_draw(uint64_t seed);
plan_t plan_draw_program(uint64_t seed);
void plan_print(const plan_t *plan, FILE *out);
/* False if the text is no plan. */
bool plan_parse(const char *text, plan_t *ret_plan);
void plan_print_fault(const fault_t *fault, FILE *out);

#endif
