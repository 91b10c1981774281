/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The effect of cluster.guest on the other options. Thread rule: any thread. */

#ifndef TROUPE_NODE_CONFIG_GUEST_SETTINGS_H
#define TROUPE_NODE_CONFIG_GUEST_SETTINGS_H

#include "node/config/option.h"

/* For a guest, checks its seeds, gives it its role, and clears the options that only servers use, so that both can
 * share a configuration file. ECONFIG, ENOMEM. */
troupe_err_t trp_guest_settings_apply(troupe_node_options_t *node, trp_arena_t *arena,
                                      char *ret_problem);

#endif
