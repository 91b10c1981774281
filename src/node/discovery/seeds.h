/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Where a node finds its cluster: the seeds of the options, of a file, and of DNS.
 *
 * The first seed of the newest look may found a cluster. File and DNS are looked at again, by an actor
 * with offloaded work: often until the node is up, and then now and again, for two clusters that began
 * with lists that left each other out must find each other. DNS is asked by that actor alone, and its last
 * answer holds until there is another one.
 *
 * Thread rule: each function says. */

#ifndef TROUPE_NODE_DISCOVERY_SEEDS_H
#define TROUPE_NODE_DISCOVERY_SEEDS_H

#include <netinet/in.h>
#include <stdbool.h>
#include <stddef.h>

#include <troupe/error.h>
#include <troupe/node.h>

#include "base/arena.h"
#include "node/config/settings.h"

typedef struct trp_node trp_node_t;

#define TRP_SEEDS_MAX TRP_SETTINGS_SEEDS_MAX

/* What the name of seeds_dns stands for, in the order of the text. */
typedef struct trp_seeds_found {
    char texts[TRP_SEEDS_MAX][INET6_ADDRSTRLEN + sizeof("[]:65535")];
    size_t len;
} trp_seeds_found_t;

/* All seeds in order: options, file, and those found by DNS (NULL: none); each once. What can't be read or
 * isn't an address is left out. Blocks on the disk. ENOMEM. */
troupe_err_t trp_seeds_gather(const trp_settings_t *settings, const trp_seeds_found_t *found,
                              trp_arena_t *arena, troupe_string_list_t *ret_seeds);

/* True when there is a file or a name to look at. */
bool trp_seeds_may_change(const trp_settings_t *settings);

/* Spawns the actor that looks again. Not on a dispatcher. */
troupe_err_t trp_seeds_seek(trp_node_t *node);

#endif
