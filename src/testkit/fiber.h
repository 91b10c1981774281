/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Fibers: the threads of simulated processes, which take turns on one real thread. The test itself is
 * fiber 1, and runs on the real stack.
 *
 * A fiber runs until it waits or yields. The seed then picks the next one among those that are ready.
 * If none is ready, the world's time jumps to the next alarm.
 *
 * Thread rule: the simulation's thread. */

#ifndef TROUPE_TESTKIT_FIBER_H
#define TROUPE_TESTKIT_FIBER_H

#include "testkit/world.h"

void trp_fibers_open(void);
/* Waits until all other fibers have ended. */
void trp_fibers_close(void);

/* Aborts if a simulation runs on another real thread than the caller's. */
void trp_fiber_check_thread(void);

/* Starts a fiber, and returns its id. */
uint32_t trp_fiber_start(trp_process_t *process, void *(*run)(void *), void *argument);
void trp_fiber_join(uint32_t id);

/* The id, the process and the host of the running fiber. The test has neither process nor host. */
uint32_t trp_fiber_id(void);
trp_process_t *trp_fiber_process(void);
trp_world_host_t *trp_fiber_host(void);

/* Waits until `key` is woken, or until the clock of the fiber's host shows `deadline_ns`. Returns
 * false in the second case. */
bool trp_fiber_wait(const void *key, uint64_t deadline_ns);
/* Makes all fibers that wait for `key` ready, in the order in which they began to wait. */
void trp_fiber_wake(const void *key);
/* The deadline that is `duration_ns` from now, on the clock of the running fiber. */
uint64_t trp_fiber_deadline(uint64_t duration_ns);

/* A point at which a real thread could lose its processor. Now and then another fiber runs. */
void trp_fiber_preempt(void);
/* Reads the fiber's clock. Time passes if a fiber keeps reading it, so that a spin ends. */
uint64_t trp_fiber_read_clock(void);

/* Lets the fibers of a frozen process run again. */
void trp_fibers_thaw(trp_process_t *process);

#endif
