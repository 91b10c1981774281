/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The node of a command with --seeds or --config. It runs in the command's process, and serves the admin operations
 * over a pair of sockets.
 *
 * Thread rule: the main thread. */

#ifndef TROUPE_TOOL_GUEST_H
#define TROUPE_TOOL_GUEST_H

#include <cjson/cJSON.h>

#include "tool.h"

/* The first call joins the cluster. Each call ends the connection before it. Complains. */
tool_exit_t tool_guest_connect(const tool_args_t *args, int *ret_fd);

/* Removes the guest itself from an array of members. */
void tool_guest_hide(cJSON *members);

/* If a signal has made the guest leave, this waits for the end of the process. */
void tool_guest_await_signal_exit(void);

/* Leaves the cluster, if the command has joined it. Returns `code`, or TIMEOUT if messages may be lost. */
tool_exit_t tool_guest_leave(tool_exit_t code);

#endif
