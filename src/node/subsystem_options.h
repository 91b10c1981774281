/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Converts the settings to the options of the core modules.
 *
 * Thread rule: the creator's thread. */

#ifndef TROUPE_NODE_SUBSYSTEM_OPTIONS_H
#define TROUPE_NODE_SUBSYSTEM_OPTIONS_H

#include "node/node_private.h"

troupe_err_t trp_node_make_runtime(trp_node_t *node);
troupe_err_t trp_node_make_link(trp_node_t *node);
/* Does nothing if the node lacks the role for topics. */
troupe_err_t trp_node_make_pubsub(trp_node_t *node);

#endif
