/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Whether a node should get traffic. /ready, the service manager and `troupe ready` all ask here
 * (docs/operate/monitoring.md#readiness).
 *
 * Thread rule: each function says. */

#ifndef TROUPE_NODE_MONITOR_READINESS_H
#define TROUPE_NODE_MONITOR_READINESS_H

#include <troupe/node.h>

#include "base/buf.h"

typedef struct trp_monitor trp_monitor_t;

constexpr uint32_t TRP_READINESS_SIZE = 512;

/* Returns why the node is not ready, or NULL. The text is static or lies in `out`, and anybody may read it. Any thread;
 * never waits. */
const char *trp_readiness_obstacle(troupe_node_t *node, char out[TRP_READINESS_SIZE]);

/* Whether the program has added a check. Any thread. */
bool trp_readiness_has_checks(const trp_monitor_t *monitor);
/* Appends a line for each check of the program that fails. The monitor's thread. EFULL, ENOMEM. */
troupe_err_t trp_readiness_run_checks(const trp_monitor_t *monitor, trp_buf_t *out);
/* Lets the monitor's thread run the checks, and copies its lines. Any other thread but a dispatcher. ETIMEOUT; the
 * errors of trp_monitor_submit. */
troupe_err_t trp_readiness_await_checks(trp_monitor_t *monitor, uint64_t deadline_ns,
                                        char ret_lines[TRP_READINESS_SIZE]);

#endif
