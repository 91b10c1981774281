/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finds the server to talk to: by its name, or by asking Sentinels.
 *
 * The lookups block, and give up once `is_over` is true.
 *
 * Thread rule: one thread at a time. */

#ifndef TROUPE_HUB_BACKPLANE_REDIS_DISCOVERY_H
#define TROUPE_HUB_BACKPLANE_REDIS_DISCOVERY_H

#include <troupe/redis.h>

#include "hub/backplane/redis_connection.h"

#define TRP_REDIS_SENTINELS_MAX 8u

typedef struct trp_redis_discovery {
    trp_redis_server_t server; /* With Sentinels, the one that they named last. */
    trp_redis_server_t sentinels[TRP_REDIS_SENTINELS_MAX];
    uint32_t sentinels_len;
    uint32_t sentinel_first; /* The one that answered last. */
    char *master;            /* Owned. NULL: there are no Sentinels. */
    uint32_t timeout_ms;
    trp_tls_client_config_t tls;
} trp_redis_discovery_t;

/* `discovery` must be zeroed, and the options' defaults filled in. Call fini even after an error. The errors of
 * troupe_redis_create. */
troupe_err_t trp_redis_discovery_init(trp_redis_discovery_t *discovery,
                                      const troupe_redis_options_t *options);
void trp_redis_discovery_fini(trp_redis_discovery_t *discovery);

/* Brings `server` up to date, and looks up its addresses. False: `ret_why` says why not. */
bool trp_redis_discovery_find(trp_redis_discovery_t *discovery, const _Atomic bool *is_over,
                              trp_resolve_t *ret_target, char ret_why[TRP_REDIS_WHY_SIZE]);

/* With Sentinels: whether they name another primary than `server`. Without: whether an address of `server` has a
 * primary. */
bool trp_redis_discovery_has_moved(trp_redis_discovery_t *discovery, const _Atomic bool *is_over);

#endif
