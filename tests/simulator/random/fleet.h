/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Three servers and many guests start at once, hear each other's publishes, and outlive the crash of a server. */

#ifndef TROUPE_SIMULATOR_FLEET_H
#define TROUPE_SIMULATOR_FLEET_H

#include <stdint.h>

/* Prints a line for each step. Returns whether all steps have succeeded, and no node has gone down. */
bool fleet_run(uint32_t guests, uint64_t seed, bool is_verbose);

#endif
