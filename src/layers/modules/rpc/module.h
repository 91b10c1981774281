/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The parts of the module of services: the options that name services, and calls for the admin socket.
 *
 * Thread rule: the owner of the arena, or of the session. */

#ifndef TROUPE_MODULES_RPC_MODULE_H
#define TROUPE_MODULES_RPC_MODULE_H

#include "node/module.h"
#include "rpc/client/config.h"
#include "rpc/dynamic.h"

/* A setting that follows a service's name, also in `services.serve`. A table of them ends with a NULL name. */
typedef struct trp_service_setting {
    const char *name;
    size_t offset; /* The offset of a uint32_t, or of a pointer for a text. */
    bool is_text;
    unsigned reach; /* For the table's owner. */
} trp_service_setting_t;

/* Sets a field of `target`, and returns its setting. A text is borrowed. NULL: `ret_problem` says why not. */
const trp_service_setting_t *trp_service_setting_apply(const trp_service_setting_t *table, const char *name,
                                                       const char *value, void *target,
                                                       char ret_problem[TRP_OPTION_PROBLEM_SIZE]);

/* Takes the map apart, and reads the files with tokens. ECONFIG: `ret_problem` says why, as "key: ..."; ENOMEM. */
troupe_err_t trp_clients_read(const troupe_string_list_t *pairs, trp_arena_t *arena, trp_clients_t *ret_clients,
                              char ret_problem[TRP_OPTION_PROBLEM_SIZE]);

troupe_err_t trp_admin_call(trp_admin_session_t *session, const trp_admin_request_t *request);
/* Reads the contract of a service, from the servant that the request names or from any. ENOENT, the errors of a call;
 * `ret_text` says more. */
troupe_err_t trp_admin_read_service(trp_admin_session_t *session, const trp_admin_request_t *request,
                                    uint64_t deadline_ns, const char *name, trp_dynamic_service_t *ret_service,
                                    char ret_text[TRP_DYNAMIC_TEXT_SIZE]);

#endif
