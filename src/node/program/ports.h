/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finds listening addresses with which a node cannot start. Both functions write their findings to standard error.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_NODE_PROGRAM_PORTS_H
#define TROUPE_NODE_PROGRAM_PORTS_H

#include <troupe/node.h>

/* False: two options need the same port. */
bool trp_ports_check(const char *name, const troupe_node_options_t *options);

/* False: this machine lacks an IP address. The node may start on another machine, or get its address later. Each finding
 * begins with `prefix`. */
bool trp_ports_are_local(const char *name, const char *prefix, const troupe_node_options_t *options);

#endif
