/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The life of a node's monitor. state.h has the picture.
 *
 * Thread rule: the thread that creates, stops or destroys the node. */

#ifndef TROUPE_NODE_MONITOR_MONITOR_H
#define TROUPE_NODE_MONITOR_MONITOR_H

#include "node/node_private.h"

/* Before the link starts. Starts no thread. */
troupe_err_t trp_monitor_create(trp_node_t *node, trp_monitor_t **ret_monitor);
/* Ends the worker. Afterwards no callback of the program runs, and only /alive and /ready are answered. */
void trp_monitor_stop(trp_monitor_t *monitor);
/* After the runtime was destroyed. NULL is allowed. */
void trp_monitor_destroy(trp_monitor_t **monitor_p);

#endif
