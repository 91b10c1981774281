/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The processors that this process may use; a cpuset or taskset may leave out any of them.
 * Thread rule: any thread; the answer is that for the calling one. */

#ifndef TROUPE_ACTOR_SCHEDULER_CPU_SET_H
#define TROUPE_ACTOR_SCHEDULER_CPU_SET_H

#include <stdint.h>

#include "base/log.h"

/* How many the calling thread may use; at least 1. */
uint32_t trp_cpu_set_len(void);
/* Keeps the calling thread on one of them: the first for index 0, and so on in turn. What fails is logged. */
void trp_cpu_set_pin(uint32_t index, trp_log_t *log);

#endif
