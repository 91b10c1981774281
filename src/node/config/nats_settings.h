/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The options of the listeners for NATS clients.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_NODE_CONFIG_NATS_SETTINGS_H
#define TROUPE_NODE_CONFIG_NATS_SETTINGS_H

#include <troupe/tls.h>

#include "node/config/option.h"

static inline bool trp_nats_is_wanted(const troupe_node_options_t *options)
{
    return options->nats_address != NULL || options->nats_websocket_address != NULL;
}

/* Also reads the users file. ECONFIG and EPERM, with a problem; ENOMEM. */
troupe_err_t trp_nats_settings_check(const troupe_node_options_t *options,
                                     char ret_problem[TRP_OPTION_PROBLEM_SIZE]);
/* False: the listeners have no TLS. */
bool trp_nats_tls(const troupe_node_options_t *options, troupe_tls_identity_t *ret_identity,
                  troupe_tls_options_t *ret_tls);

/* False: an entry of the list, which may be NULL, can never match. A node starts with such a list, and warns. */
bool trp_nats_origins_check(const char *origins, char ret_problem[TRP_OPTION_PROBLEM_SIZE]);

#endif
