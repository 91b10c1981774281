/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The admin socket: local clients ask a node what it knows and make it do things.
 *
 * It is a Unix socket with mode 0600. One thread accepts, and each of the few clients has its own thread, so a
 * client can block only itself. A lock on PATH.lock keeps two nodes from taking the same path, and makes it safe to
 * remove a stale socket.
 *
 * Thread rule: open and close on the node's starting and stopping threads. */

#ifndef TROUPE_NODE_ADMIN_ADMIN_H
#define TROUPE_NODE_ADMIN_ADMIN_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

typedef struct trp_admin trp_admin_t;
typedef struct trp_node trp_node_t;

/* Nodes that share the default path number their sockets: PATH, PATH.2, PATH.3 and so on. */
constexpr uint32_t TRP_ADMIN_SOCKETS_MAX = 1024;

/* PATH.lock holds one of these words and the cluster's name, so that commands can choose a node without asking any.
 * The file is empty for a node without links, and for the default socket of troupe_join. */
#define TRP_ADMIN_LABEL_GUEST "guest "
#define TRP_ADMIN_LABEL_SERVER "server "
constexpr uint32_t TRP_ADMIN_LABEL_SIZE = 128;

/* Writes the path of a numbered socket. False if it does not fit. */
bool trp_admin_path(const char *first, uint32_t number, char *ret_path, size_t capacity);

/* After the runtime and the link have started. EADDRINUSE: another node has the socket; ECONFIG: the
 * path is too long, or its folder isn't there or not ours to write to; ESYSTEM; ENOMEM. */
troupe_err_t trp_admin_open(trp_node_t *node, trp_admin_t **ret_admin);

/* Cuts all clients off, joins their threads and removes the socket. NULL is fine. */
void trp_admin_close(trp_admin_t **admin_p);

#endif
