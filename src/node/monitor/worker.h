/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The monitor's thread. It does what must wait for dispatchers or other nodes, and samples which actors run. It starts
 * with the first job, so a node that nobody watches has none.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_NODE_MONITOR_WORKER_H
#define TROUPE_NODE_MONITOR_WORKER_H

#include "node/monitor/state.h"

/* Queues a job, unless the same one waits already. EFULL; ESTOPPED; ESYSTEM. */
troupe_err_t trp_monitor_submit(trp_monitor_t *monitor, trp_monitor_job_fn run, uint64_t argument);

/* Takes the running actors that were sampled since the last call, and goes on sampling until `until_ns`. Returns the
 * number of samples of each dispatcher. */
uint64_t trp_monitor_take_samples(trp_monitor_t *monitor, uint64_t until_ns, trp_top_keys_t *ret_running);

#endif
