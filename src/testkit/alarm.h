/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Alarms in virtual time: a heap by time, and by order of setting for equal times. An alarm is
 * embedded in its owner, and zeroed memory is an alarm that is not set.
 *
 * Thread rule: the simulation's thread. */

#ifndef TROUPE_TESTKIT_ALARM_H
#define TROUPE_TESTKIT_ALARM_H

#include <stddef.h>
#include <stdint.h>

typedef struct trp_sim_alarm trp_sim_alarm_t;

/* Runs between two fibers, and must not block. */
typedef void (*trp_sim_alarm_fn)(trp_sim_alarm_t *alarm);

struct trp_sim_alarm {
    size_t place; /* In the heap, from 1; 0: not set. */
    trp_sim_alarm_fn fire;
};

/* Sets or moves the alarm. `at` is the world's time. */
void trp_sim_alarm_set(trp_sim_alarm_t *alarm, uint64_t at, trp_sim_alarm_fn fire);
void trp_sim_alarm_cancel(trp_sim_alarm_t *alarm);

/* Fires the alarms that are due. Returns the time of the next one, or TRP_CLOCK_NEVER. */
uint64_t trp_sim_alarms_fire(void);
void trp_sim_alarms_close(void);

#endif
