/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Makes the relative paths of a node's options absolute, so that a reload finds the same files after a chdir.
 *
 * Thread rule: while the settings are initialized. */

#ifndef TROUPE_NODE_CONFIG_PATHS_H
#define TROUPE_NODE_CONFIG_PATHS_H

#include "node/config/settings.h"

/* `inherited` is the folder of the node's last incarnation, or NULL. ENOMEM. */
troupe_err_t trp_paths_resolve(trp_settings_t *settings, const char *inherited);

#endif
