/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Plans of faults: how they are drawn, written, played and shrunk. The test kit offers them as text, and troupe-sim
 * builds its own plans from these parts.
 *
 * A fault is written KIND@BEGIN+DURATION:FROM/TO=VALUE. Times are in milliseconds, and FROM and TO have one digit for
 * each node.
 *
 * Thread rule: the simulation's thread. */

#ifndef TROUPE_TESTKIT_PLAN_H
#define TROUPE_TESTKIT_PLAN_H

#include <troupe/testkit.h>

#include "base/random.h"

constexpr uint32_t TRP_PLAN_FAULTS_MAX = 32;
constexpr uint32_t TRP_PLAN_NODES_MAX = 10;
constexpr uint32_t TRP_PLAN_FORMED_MS = 4000; /* Without faults a cluster is up by then. */

typedef enum trp_fault_kind {
    TRP_FAULT_PARTITION, /* Both ways between FROM and TO. It is partial if a node is in neither. */
    TRP_FAULT_CUT,       /* One way. */
    TRP_FAULT_DELAY,     /* Both ways. VALUE: milliseconds. */
    TRP_FAULT_BANDWIDTH, /* VALUE: bytes a second. */
    TRP_FAULT_BREAK,     /* One connection for each pair. */
    TRP_FAULT_SILENCE,
    TRP_FAULT_PAUSE,
    TRP_FAULT_CRASH,    /* The node restarts at the fault's end. */
    TRP_FAULT_STOP,     /* The same, in order. */
    TRP_FAULT_LOSS,     /* A crash without a restart. */
    TRP_FAULT_LATE,     /* The node first starts at the fault's end. */
    TRP_FAULT_DRIFT,    /* VALUE: parts per million. */
    TRP_FAULT_DNS_SLOW, /* VALUE: milliseconds for each lookup. */
    TRP_FAULT_DNS_FAIL,
    TRP_FAULT_STORE_DELAY, /* VALUE: milliseconds for each call. */
    TRP_FAULT_STORE_OUTAGE,
    TRP_FAULT_STORE_LOSS,    /* VALUE: answers to commits that are lost. */
    TRP_FAULT_STORE_FULL,    /* For all nodes, as is the restore. */
    TRP_FAULT_STORE_COPY,    /* The nodes reach a copy from the fault's beginning. */
    TRP_FAULT_STORE_RESTORE, /* A backup at the beginning, which is restored at the end. */
    TRP_FAULT_REPLACE,       /* The machine vanishes. At the end, the node starts at a new address, without files. */
    TRP_FAULT_SCALE,         /* The same, after an orderly stop. */
    TRP_FAULT_SWAP,          /* A crash, after which the nodes have one another's addresses. */
    TRP_FAULT_DNS_STALE,     /* Lookups give the answers of the fault's beginning. */
    TRP_FAULT_DNS_MISSING,   /* For FROM, the names of TO do not exist. */
    TRP_FAULT_BLACKOUT,      /* FROM reaches no node. */
    TRP_FAULT_SLOW_CPU,      /* VALUE: milliseconds that a thread may wait for a processor. */
    TRP_FAULT_READDRESS,     /* As a swap, but the processes go on. */
    TRP_FAULT_KINDS,
} trp_fault_kind_t;

typedef struct trp_fault {
    uint32_t kind; /* A trp_fault_kind_t, or from TRP_FAULT_KINDS on one that the caller defines. */
    uint32_t at_ms;
    uint32_t duration_ms;
    uint32_t from; /* One bit for each node. */
    uint32_t to;
    int32_t value;
} trp_fault_t;

typedef struct trp_plan {
    uint32_t len;
    trp_fault_t items[TRP_PLAN_FAULTS_MAX];
} trp_plan_t;

static inline bool trp_fault_ends_process(uint32_t kind)
{
    const bool stays_in_place = kind >= TRP_FAULT_CRASH && kind <= TRP_FAULT_LOSS;
    const bool moves = kind >= TRP_FAULT_REPLACE && kind <= TRP_FAULT_SWAP;
    return stays_in_place || moves;
}

static inline uint32_t trp_plan_between(trp_random_t *random, uint32_t low, uint32_t high)
{
    return low + (uint32_t)trp_random_below(random, high - low + 1);
}

static inline bool trp_plan_one_in(trp_random_t *random, uint32_t chances)
{
    return trp_random_below(random, chances) == 0;
}

/* Adds a random fault of that kind. The plan has room, and there are at least two nodes. */
void trp_plan_draw_fault(trp_random_t *random, trp_plan_t *plan, uint32_t nodes, trp_fault_kind_t kind);

/* `more` names the caller's own kinds, and ends with NULL. It may be NULL. */
void trp_plan_format(const trp_plan_t *plan, const char *const *more, char ret_text[TROUPE_SIM_PLAN_SIZE]);
/* False: the text is no list of faults for so many nodes. */
bool trp_plan_parse(const char *text, uint32_t nodes, const char *const *more, trp_plan_t *ret_plan);

/* Removes faults, and then halves their durations, for as long as the plan fails. */
void trp_plan_shrink(trp_plan_t *plan, bool (*fails)(const trp_plan_t *plan, void *user), void *user);

/* Applies a plan as time passes. Faults may overlap, so the state of the world is recomputed from all faults
 * whenever one begins or ends. The caller starts and pauses the processes. */
typedef struct trp_plan_player {
    troupe_sim_t *sim;
    const trp_plan_t *plan;
    uint64_t start_ms;
    /* A fault begins; a fault has ended a process. Either may be NULL. */
    void (*on_begin)(const trp_fault_t *fault);
    void (*on_ended)(const trp_fault_t *fault, uint32_t index);
    uint64_t restored_ms; /* When the store was last restored; 0: never. */
    bool has_begun[TRP_PLAN_FAULTS_MAX];
    bool is_active[TRP_PLAN_FAULTS_MAX];
    uint32_t lost; /* One bit for each node. */
} trp_plan_player_t;

/* Brings the world up to date. Returns when the next fault begins or ends, or UINT64_MAX. */
uint64_t trp_plan_play(trp_plan_player_t *player);
/* Whether the node has an active fault of that kind, which is not one of the network. */
bool trp_plan_has(const trp_plan_player_t *player, trp_fault_kind_t kind, uint32_t index);
bool trp_plan_should_run(const trp_plan_player_t *player, uint32_t index);

#endif
