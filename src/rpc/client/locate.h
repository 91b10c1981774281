/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finds the servant that a proxy's address names.
 *
 * Thread rule: any thread but a dispatcher's. */

#ifndef TROUPE_RPC_CLIENT_LOCATE_H
#define TROUPE_RPC_CLIENT_LOCATE_H

#include <troupe/node.h>
#include <troupe/ref.h>

/* "/user/x" of this node, or "troupe://host:port/user/x" of another member, which is asked for `timeout_ms` at most. ENOENT: no
 * such actor; ENODE: no such member; ETIMEOUT; ETHREAD: a dispatcher can't wait for another node; EINVAL. */
troupe_err_t trp_locate(troupe_node_t *node, const char *address, uint32_t timeout_ms,
                        troupe_ref_t *ret_ref);

#endif
