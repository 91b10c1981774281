/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Known peers: the addresses of this node's past and present members. They are kept in a file, so that a restarted
 * node finds its cluster even if the seeds have gone.
 *
 *     events of members --> list (newest first) --> actor, once a second --> offload: file
 *
 * A member that left in order is removed. One that died stays until newer ones push it out, since it may
 * return. The file also holds the last view of a node that lost a split, in lines that look like
 * comments:
 *
 *     # cluster 0c0ffee00c0ffee0             the mark of the cluster, which the file always has
 *     # lost-split member 10.0.0.1:7000      or "self" or "gone" in place of "member"
 *     # lost-split unlisted 36               further members, in a large cluster
 *     # lost-split promise 00c0ffee00c0ffee 10.0.0.2:7000      the founder that this node agreed to
 *
 * A promise is written at once, because the cluster holds back its answer until the write has ended.
 *
 * A guest may have a server's configuration. So it marks its file with a comment, and if it finds an unmarked file, it
 * writes to PATH.guest instead.
 *
 * Thread rule: the system dispatcher while it runs, and otherwise the thread that creates or destroys the node. */

#ifndef TROUPE_NODE_DISCOVERY_KNOWN_PEERS_H
#define TROUPE_NODE_DISCOVERY_KNOWN_PEERS_H

#include <stddef.h>

#include <troupe/actor.h>
#include <troupe/error.h>
#include <troupe/node.h>

#include "cluster/core/last_view.h"
#include "cluster/driver.h"
#include "node/config/option.h"

typedef struct trp_node trp_node_t;

constexpr uint32_t TRP_KNOWN_PEERS_MAX = 64;
/* The longest file that is written leaves room for people's comments. */
constexpr uint32_t TRP_KNOWN_PEERS_FILE_SIZE_MAX = 3u * TRP_KNOWN_PEERS_MAX * TROUPE_MEMBER_ADDRESS_SIZE;

typedef struct trp_known_peers {
    char addresses[TRP_KNOWN_PEERS_MAX][TROUPE_MEMBER_ADDRESS_SIZE]; /* The newest first. */
    size_t len;
    uint64_t mark; /* The mark of their cluster (trp_cluster_mark); 0: unknown. */
    trp_last_view_t last_view;
    bool is_guest;   /* This node is a guest. */
    bool is_changed; /* Since it was written. */
} trp_known_peers_t;

/* Puts the address first; the oldest one goes when there are too many. */
void trp_known_peers_add(trp_known_peers_t *peers, const char *address);
void trp_known_peers_remove(trp_known_peers_t *peers, const char *address);

/* Adds the file's peers. A missing file counts as empty. Blocks on the disk. ECONFIG: the file or one of its lines
 * cannot be read, and `ret_problem` says why; the good lines were added. ENOMEM. */
troupe_err_t trp_known_peers_read(trp_known_peers_t *peers, const char *path,
                                  char ret_problem[TRP_OPTION_PROBLEM_SIZE]);
/* The same for an empty list. Reads an unmarked file only if no guest has left addresses beside it. */
troupe_err_t trp_known_peers_read_as_guest(trp_known_peers_t *peers, const char *path,
                                           char ret_problem[TRP_OPTION_PROBLEM_SIZE]);

/* Replaces the file, as a whole or not at all. Blocks on the disk. ESYSTEM: `ret_problem` says why. */
troupe_err_t trp_known_peers_write(const trp_known_peers_t *peers, const char *path,
                                   char ret_problem[TRP_OPTION_PROBLEM_SIZE]);

/* Spawns the actor that writes the list when it has changed. After each write, even a failed one, it
 * reports the list's promise to the cluster as saved. Not on a dispatcher. */
troupe_err_t trp_known_peers_keep(trp_node_t *node, trp_cluster_t *cluster, trp_known_peers_t *peers,
                                  troupe_ref_t *ret_saver);

/* Has that actor write a changed list without waiting for its timer. On the system dispatcher. */
void trp_known_peers_write_soon(trp_dispatcher_t *d, troupe_ref_t saver);

#endif
