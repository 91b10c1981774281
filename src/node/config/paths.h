/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Makes the relative paths of a node's options absolute, so that a reload finds the same files after a chdir.
 *
 * Thread rule: while the settings are initialized. */

#ifndef TROUPE_NODE_CONFIG_PATHS_H
#define TROUPE_NODE_CONFIG_PATHS_H

#include "node/config/option.h"

/* `inherited` is the folder of the node's last incarnation, or NULL. `ret_folder` gets the folder that was used, unless
 * the working directory is unknown. All texts are in the arena. ENOMEM. */
troupe_err_t trp_paths_resolve(trp_option_values_t *values, trp_arena_t *arena, const char *inherited,
                               const char **ret_folder);

/* Sets `folder` to the working directory, in which a start creates files that the next incarnation must find. */
void trp_paths_follow(trp_arena_t *arena, const char **folder);

#endif
