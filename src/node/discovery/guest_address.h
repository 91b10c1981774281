/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Chooses the address of a guest that has no node.bind.
 *
 * Thread rule: before the node is created from the settings. Blocks on the seeds file and on name lookups. */

#ifndef TROUPE_NODE_DISCOVERY_GUEST_ADDRESS_H
#define TROUPE_NODE_DISCOVERY_GUEST_ADDRESS_H

#include "node/config/settings.h"

/* If the settings leave the address open, takes the one from which this host reaches the seeds. `last` is NULL, or the
 * address of the node's last incarnation, which serves while no seed has a route. ECONFIG and EPERM with a problem;
 * EAGAIN with a problem, if a seed may yet get a name or a route; ENOMEM. */
troupe_err_t trp_guest_address_choose(trp_settings_t *settings, const trp_node_address_t *last,
                                      char ret_problem[TRP_OPTION_PROBLEM_SIZE]);

#endif
