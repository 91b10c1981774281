/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The rules by which hubs and endpoints expose a service. `methods` is a list of names, separated by spaces, or NULL
 * for all methods.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_RPC_EXPOSURE_H
#define TROUPE_RPC_EXPOSURE_H

#include <troupe/contract.h>

#include "base/log.h"

typedef struct trp_exposure {
    const troupe_service_t *service;
    const char *methods;
    bool user_is_key;
    bool client_names_key;
    bool is_anonymous;
} trp_exposure_t;

/* Returns what is wrong, or NULL. */
const char *trp_exposure_validate(const trp_exposure_t *exposure);

/* `method` is NULL if the exposed version of the service lacks it. */
bool trp_exposure_has_method(const trp_exposure_t *exposure, const troupe_method_t *method);

/* Replaces the key that the client has named, which may be empty, with the call's key. False: the user may not make
 * the call. */
bool trp_exposure_bind_key(const trp_exposure_t *exposure, troupe_text_t user, troupe_text_t *key);

/* Whether a servant with these `instances` keeps users apart as the exposure needs it. If not, that is logged. */
bool trp_exposure_check_servant(const trp_exposure_t *exposure, uint32_t instances, trp_log_t *log);

#endif
