/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Clusters for tests of calls: of nodes in this process, and of nodes in others, which can be killed.
 *
 * Thread rule: the thread that runs the case. */

#ifndef TROUPE_TESTS_RPC_NODES_H
#define TROUPE_TESTS_RPC_NODES_H

#include <sys/types.h>

#include <troupe/troupe.h>

#include "calc.h"

#define NODES_ADDRESS_SIZE 64u
#define NODES_URL_SIZE (TROUPE_CLIENT_ADDRESS_SIZE + 16)

/* A node that is up, in the cluster of `seed` (NULL: its own). */
troupe_node_t *node_up(const troupe_node_t *seed);
troupe_node_t *node_up_at(const char *seed);
void node_end(troupe_node_t **node);
/* For a servant that holds mail, which a stop would wait for. */
void node_kill_servant(troupe_node_t *node, troupe_ref_t servant);
/* Of `calc.desk`, whoever serves it. */
troupe_proxy_t *node_proxy(troupe_node_t *node);
/* Opens an endpoint on loopback, and returns its listener. */
troupe_ref_t node_endpoint(troupe_node_t *node, troupe_endpoint_options_t options,
                           char ret_url[NODES_URL_SIZE]);
/* Servants that the node knows and can reach. */
size_t services_count(troupe_node_t *node);

typedef void (*nodes_serve_fn)(troupe_node_t *node);

typedef struct nodes_process {
    pid_t pid; /* 0: it was killed. */
    int life;  /* It ends when this does. */
    char address[NODES_ADDRESS_SIZE];
} nodes_process_t;

/* A process with a node that serves. Only while this one has no node, and so no other threads. */
void nodes_fork(nodes_process_t *process, const char *seed, nodes_serve_fn serve);
/* With SIGKILL: it says good-bye to nobody. Once is enough. */
void nodes_kill(nodes_process_t *process);

#endif
