/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Runs the stages of the cell's program, as actors or as threads.
 *
 * Thread rule: the simulation's main thread. */

#ifndef TROUPE_TESTS_SIMULATOR_JUDGE_STAGES_H
#define TROUPE_TESTS_SIMULATOR_JUDGE_STAGES_H

#include "cell.h"

void stages_start_receivers(void);
void stages_start_sources(void);
/* Whether the sources have finished, and no stage is at work on a message. */
bool stages_are_idle(void);
/* Counts the deliveries that are owed and have not happened. */
uint64_t stages_missing(void);
/* Waits until the stages that stall for a while have worked off their mail, and returns their losses. */
uint64_t stages_await_stalled(void);

#endif
