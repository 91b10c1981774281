/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Unverified peers: nodes that have said HELLO and not yet proved who they are. They are few, and for a short time.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_PEER_UNVERIFIED_H
#define TROUPE_LINK_PEER_UNVERIFIED_H

#include "net/link/state.h"

void trp_unverified_init(trp_link_t *link);

/* The peer of that uid, for a HELLO. When there are too many unverified peers the oldest is forgotten. ESTOPPED;
 * EFULL: too many peers are known; ENOMEM. */
troupe_err_t trp_unverified_greet(trp_link_t *link, uint64_t uid, trp_peer_t **ret_peer);

#endif
