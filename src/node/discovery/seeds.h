/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Where a node looks for its cluster: the seeds of the options, of a file, and of DNS.
 *
 * An actor refreshes the list on the offload pool: often until the node is up, and rarely after
 * that, so that clusters whose lists left each other out still meet. Each name is looked up on a
 * thread of its own, and its last answer holds until there is another.
 *
 * A name with several addresses of one family is replaced by all of its addresses. Any other name
 * stays a name, so that the link follows it when it moves.
 *
 * Thread rule: each function says. */

#ifndef TROUPE_NODE_DISCOVERY_SEEDS_H
#define TROUPE_NODE_DISCOVERY_SEEDS_H

#include <troupe/error.h>
#include <troupe/node.h>

#include "base/arena.h"
#include "node/config/settings.h"

constexpr uint32_t TRP_SEEDS_LOOK_MS = 500; /* The interval of refreshes until the node is up. */

typedef struct trp_node trp_node_t;

constexpr uint32_t TRP_SEEDS_MAX = TRP_SETTINGS_SEEDS_MAX;

/* The seeds of the options and then of the file, each once and as written. An entry that cannot be read or is no address
 * is left out, and `ret_problem` names the first such place, or is empty. Any thread; blocks on the disk. ENOMEM. */
troupe_err_t trp_seeds_gather(const trp_settings_t *settings, trp_arena_t *arena, troupe_string_list_t *ret_seeds,
                              char ret_problem[TRP_OPTION_PROBLEM_SIZE]);

/* True if there is a file to read or a name to look up. Any thread. */
bool trp_seeds_may_change(const trp_settings_t *settings);

/* Takes the list as it is now, which has at least one seed. `unnamed` has a bit for each seed whose name does not
 * exist. On a thread of the offload pool. */
typedef troupe_err_t (*trp_seeds_fn)(trp_node_t *node, const troupe_string_list_t *seeds, uint64_t unnamed);

/* Spawns the actor that refreshes the list. Not on a dispatcher. */
troupe_err_t trp_seeds_seek(trp_node_t *node, trp_seeds_fn take);

#endif
