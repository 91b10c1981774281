/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* How the settings become the options of the rooms.
 *
 * Thread rule: the creator's thread. */

#ifndef TROUPE_NODE_SUBSYSTEM_OPTIONS_H
#define TROUPE_NODE_SUBSYSTEM_OPTIONS_H

#include "node/node_private.h"

troupe_err_t trp_node_make_runtime(trp_node_t *node);
troupe_err_t trp_node_make_link(trp_node_t *node);
/* Makes none when the node has not the role for it. */
troupe_err_t trp_node_make_pubsub(trp_node_t *node);

#endif
