/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reports changes of the node's links on its event stream. */

#ifndef TROUPE_NODE_LINK_EVENTS_H
#define TROUPE_NODE_LINK_EVENTS_H

#include <troupe/error.h>

typedef struct trp_node trp_node_t;

/* Registers for the link's events, to raise TROUPE_EVENT_LINK and to record refusals. Before the link starts. EFULL. */
troupe_err_t trp_node_tell_links(trp_node_t *node);

#endif
