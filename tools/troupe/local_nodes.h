/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The nodes of this user and host that have default admin sockets. */

#ifndef TROUPE_TOOL_LOCAL_NODES_H
#define TROUPE_TOOL_LOCAL_NODES_H

#include <stddef.h>

/* Counts the nodes that have `who` as their process id, program, name or address. If there is exactly one,
 * writes the path of its socket. */
size_t tool_local_nodes_find(const char *who, char *ret_path, size_t capacity);

#endif
