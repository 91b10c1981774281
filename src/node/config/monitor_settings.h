/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The options monitor.*. Thread rule: any thread. */

#ifndef TROUPE_NODE_CONFIG_MONITOR_SETTINGS_H
#define TROUPE_NODE_CONFIG_MONITOR_SETTINGS_H

#include <troupe/tls.h>

#include "base/arena.h"
#include "node/config/option.h"

#define TRP_MONITOR_TOKEN_SIZE_MAX 512u

/* Checks the options, and finds the token (NULL: none), which may lie in the arena. ECONFIG and EPERM with a
 * problem; ENOMEM. */
troupe_err_t trp_monitor_settings_take(const troupe_node_options_t *node, trp_arena_t *arena,
                                       const char **ret_token,
                                       char ret_problem[TRP_OPTION_PROBLEM_SIZE]);

/* False: there is no monitor with TLS. `ret_tls` points to `ret_identity`. */
bool trp_monitor_tls(const troupe_node_options_t *options, troupe_tls_identity_t *ret_identity,
                     troupe_tls_options_t *ret_tls);

#endif
