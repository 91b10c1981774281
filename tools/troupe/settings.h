/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The configuration of a command: from flags, environment and file. */

#ifndef TROUPE_TOOL_SETTINGS_H
#define TROUPE_TOOL_SETTINGS_H

#include <troupe/main.h>

#include "tool.h"

/* Loads and checks all of it; says on standard error what is wrong. `ret_config` is for
 * troupe_config_destroy. */
tool_exit_t tool_load_config(const tool_args_t *args, troupe_config_t **ret_config);

/* The same for a command's guest, which may be given a server's file and environment. The check is left to the node. */
tool_exit_t tool_load_guest_config(const tool_args_t *args, troupe_config_t **ret_config);

#endif
