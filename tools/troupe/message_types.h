/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The message types that the cluster's programs have registered. */

#ifndef TROUPE_TOOL_MESSAGE_TYPES_H
#define TROUPE_TOOL_MESSAGE_TYPES_H

#include "tool.h"

/* Runs `troupe topics --types`. */
tool_exit_t tool_types_print(const tool_args_t *args);

/* After the node has refused the type `given`, says which type may be meant. */
void tool_types_suggest(const tool_args_t *args, const char *given);

#endif
