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
troupe_err_t trp_node_make_gateway(trp_node_t *node);
/* Makes none when the node has not the role for it. */
troupe_err_t trp_node_make_pubsub(trp_node_t *node);

/* The endpoint's TLS options, which point to `ret_identity`. False: it has no TLS, or there is no endpoint. */
bool trp_node_endpoint_tls(const troupe_node_options_t *own, troupe_tls_identity_t *ret_identity,
                           troupe_tls_options_t *ret_tls);

/* Opens the endpoint that the settings ask for, once the runtime has started. */
troupe_err_t trp_node_open_endpoint(trp_node_t *node);

#endif
