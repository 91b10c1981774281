/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A large cluster of whole nodes starts, outlasts a short and a long blackout, and has a third of its machines replaced. */

#ifndef TROUPE_SIMULATOR_SCALE_H
#define TROUPE_SIMULATOR_SCALE_H

#include <stdint.h>

#include <troupe/testkit.h>

#define SCALE_NODES_MIN 6u

/* Prints a line for each step. Returns whether the nodes were one cluster again after each, without an operator. */
bool scale_run(uint32_t nodes, uint64_t seed, bool is_verbose);

#endif
