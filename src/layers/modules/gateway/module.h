/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* TLS for the modules that listen through gateways. Thread rule: any thread. */

#ifndef TROUPE_MODULES_GATEWAY_MODULE_H
#define TROUPE_MODULES_GATEWAY_MODULE_H

#include <troupe/gateway.h>

#include "node/module.h"

typedef struct trp_listener_tls {
    troupe_tls_identity_t identity;
    troupe_tls_options_t options;
} trp_listener_tls_t;

/* Completes the options, and returns them. NULL: there is no certificate. */
const troupe_tls_options_t *trp_listener_tls_finish(trp_listener_tls_t *tls);
/* Loads the files, unless `tls` is NULL. */
bool trp_listener_tls_check(const trp_problems_t *problems, const char *key, const troupe_tls_options_t *tls);

#endif
