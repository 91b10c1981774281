/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What happens to the node's links, on its event stream. */

#ifndef TROUPE_NODE_LINK_EVENTS_H
#define TROUPE_NODE_LINK_EVENTS_H

#include <troupe/error.h>

typedef struct trp_node trp_node_t;

/* Raises TROUPE_EVENT_LINK for what the node's link tells, and keeps refusals. Before the link starts. EFULL. */
troupe_err_t trp_node_tell_links(trp_node_t *node);

#endif
