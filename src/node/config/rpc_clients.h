/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* How a node's proxies call services: what `services.addresses` says.
 *
 * Thread rule: the store's owner. */

#ifndef TROUPE_NODE_CONFIG_RPC_CLIENTS_H
#define TROUPE_NODE_CONFIG_RPC_CLIENTS_H

#include <troupe/node.h>

#include "base/arena.h"
#include "node/config/option.h"
#include "rpc/client/config.h"

typedef struct trp_clients {
    trp_client_t *items; /* In the store; they point into the list, too. */
    size_t len;
} trp_clients_t;

/* Takes the map apart, and reads the files with tokens. ECONFIG: `ret_problem` says why, as "key: ..."; ENOMEM. */
troupe_err_t trp_clients_read(const troupe_string_list_t *pairs, trp_arena_t *arena,
                              trp_clients_t *ret_clients,
                              char ret_problem[TRP_OPTION_PROBLEM_SIZE]);

#endif
