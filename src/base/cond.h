/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Condition variables whose deadlines are times of trp_clock_now, and a bounded wait for a mutex.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_BASE_COND_H
#define TROUPE_BASE_COND_H

#include <pthread.h>
#include <stdint.h>

/* Cannot fail on Linux. The counterpart is pthread_cond_destroy. */
void trp_cond_init(pthread_cond_t *cond);

/* Waits once, with `mutex` held, and may wake without a cause. False: the deadline has passed. */
bool trp_cond_wait(pthread_cond_t *cond, pthread_mutex_t *mutex, uint64_t deadline_ns);

/* Locks a mutex, or returns false after about 0.1 ms. For a node's thread that shares the mutex with a program's thread,
 * which may lose its processor for long while it holds it. The caller does other work, and tries again. */
bool trp_mutex_lock_soon(pthread_mutex_t *mutex);

#endif
