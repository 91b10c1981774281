/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The order of the phases of a stop or leave, their times, and their result.
 *
 * Thread rule: the thread that stops the node, unless a function says otherwise. */

#ifndef TROUPE_NODE_SHUTDOWN_H
#define TROUPE_NODE_SHUTDOWN_H

#include "node/node_private.h"

/* Runs the phases of a stop. Returns the error of the first one that was cut short. */
troupe_err_t trp_node_shut_down(trp_node_t *node, uint32_t timeout_ms);

/* Lets a guest without servers finish the mail that it holds, and then go down. On the system dispatcher. */
void trp_node_lose_servers(trp_node_t *node, trp_dispatcher_t *d);

/* The first step of a stop or a leave. A job may need all of its node, so nothing ends before the jobs have. Only a
 * timeout that the program has chosen bounds this wait. ETIMEOUT: a job is still running; ECANCELED: a stop takes over
 * from the leave. */
troupe_err_t trp_node_finish_jobs(trp_node_t *node, uint32_t timeout_ms);

/* Call this before a stop that a signal has asked for. A deploy must not fail for what the log has reported, perhaps months
 * ago: the losses of the outages that are over. It also logs the jobs that were lost so far. Neither then fails the
 * stop, unless the log takes no warnings. Any thread. */
void trp_node_accept_logged_losses(trp_node_t *node);

#endif
