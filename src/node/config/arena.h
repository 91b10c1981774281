/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Memory that is taken in pieces and given back all at once: the strings of a configuration.
 *
 * Thread rule: a store belongs to its owner's thread. */

#ifndef TROUPE_NODE_CONFIG_ARENA_H
#define TROUPE_NODE_CONFIG_ARENA_H

#include <stddef.h>

typedef struct trp_config_arena_block trp_config_arena_block_t;

typedef struct trp_config_arena {
    trp_config_arena_block_t *blocks; /* The newest first. */
} trp_config_arena_t;

void trp_config_arena_init(trp_config_arena_t *store);
void trp_config_arena_fini(trp_config_arena_t *store);

/* Zeroed memory that lasts as long as the store; NULL when there is none. */
void *trp_config_arena_take(trp_config_arena_t *store, size_t len, size_t size);

/* A zero-terminated copy of the bytes. */
char *trp_config_arena_keep(trp_config_arena_t *store, const char *text, size_t size);

#endif
