/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A simulation, and the program that each of its processes runs.
 *
 * Thread rule: the simulation's thread. */

#ifndef TROUPE_TESTKIT_SIMULATION_H
#define TROUPE_TESTKIT_SIMULATION_H

#include <troupe/testkit.h>

#include "testkit/world.h"

constexpr int TRP_SIMULATION_ADDRESS_SIZE = 24;

/* One run of a process, from its start to its exit. It may have several incarnations of a node. */
typedef struct trp_program {
    trp_list_link_t link; /* In the simulation's list. */
    trp_process_t process;
    troupe_sim_t *sim;
    troupe_node_t *node;           /* NULL unless it has started and is not stopping. */
    troupe_node_t *starting;       /* The node, during on_start. */
    uint32_t threads;              /* Application threads that have not returned. */
    uint32_t borrowers;            /* Calls of probes that use `node`. It is not stopped under them. */
    troupe_node_state_t ended;     /* DOWN or LEFT, once the node has said so. */
    troupe_node_state_fn on_state; /* The user's. */
    void *on_state_user;
    bool has_started;
    bool must_stop;
    bool has_exited;
    troupe_err_t error;
} trp_program_t;

typedef struct trp_simulation_node {
    trp_program_t *program; /* The latest, or NULL. */
    char bind[TRP_SIMULATION_ADDRESS_SIZE];
    char advertise[TRP_SIMULATION_ADDRESS_SIZE];
} trp_simulation_node_t;

struct troupe_sim {
    troupe_sim_options_t options;
    trp_simulation_node_t nodes[TROUPE_SIM_NODES_MAX];
    const char *seeds[3];
    char seed_texts[3][TRP_SIMULATION_ADDRESS_SIZE]; /* They do not follow a node that moves. */
    trp_list_t programs;
    trp_list_t probes;
    bool is_ending;
};

/* The program that runs on that node now, or NULL. `index` must be that of a node. */
static inline trp_program_t *trp_simulation_program(const troupe_sim_t *sim, uint32_t index)
{
    trp_program_t *program = sim->nodes[index].program;
    if (program == nullptr || program->has_exited || program->process.is_crashed) {
        return nullptr;
    }
    return program;
}

static inline bool trp_simulation_has(const troupe_sim_t *sim, uint32_t index)
{
    return sim != nullptr && index < trp_world.hosts_len;
}

/* faults.c: the host's machine is gone without a word, with its address and its files. ESTOPPED: no process ran. */
troupe_err_t trp_faults_remove_machine(troupe_sim_t *sim, uint32_t index);

/* probe.c: frees all probes. Their nodes have stopped. */
void trp_probes_close(troupe_sim_t *sim);

#endif
