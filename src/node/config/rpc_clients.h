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

/* A setting that follows a service's name, also in `services.serve`. A table of them ends with a NULL name. */
typedef struct trp_service_setting {
    const char *name;
    size_t offset; /* Of a uint32_t, or of a pointer if it is a text. */
    bool is_text;
    unsigned reach; /* For the table's owner. */
} trp_service_setting_t;

/* Sets a field of `target`, and returns its setting. A text is borrowed. NULL: `ret_problem` says why not. */
const trp_service_setting_t *trp_service_setting_apply(const trp_service_setting_t *table,
                                                       const char *name, const char *value,
                                                       void *target,
                                                       char ret_problem[TRP_OPTION_PROBLEM_SIZE]);

typedef struct trp_clients {
    trp_client_t *items; /* In the store; they point into the list, too. */
    size_t len;
} trp_clients_t;

/* Takes the map apart, and reads the files with tokens. ECONFIG: `ret_problem` says why, as "key: ..."; ENOMEM. */
troupe_err_t trp_clients_read(const troupe_string_list_t *pairs, trp_arena_t *arena,
                              trp_clients_t *ret_clients,
                              char ret_problem[TRP_OPTION_PROBLEM_SIZE]);

#endif
