/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The steps of an orderly stop that let messages arrive.
 *
 * Thread rule: the thread that stops the node. */

#ifndef TROUPE_NODE_DRAIN_H
#define TROUPE_NODE_DRAIN_H

#include "node/node_private.h"

/* Takes the node's subscribers out of topics and groups, and waits until the other members know. ETIMEOUT. */
troupe_err_t trp_node_withdraw(trp_node_t *node, uint64_t deadline_ns);

/* Waits until the mailboxes are worked off, and other nodes have what was sent to them. It does not wait for actors that
 * keep each other busy for ever, or take nothing. ETIMEOUT. */
troupe_err_t trp_node_drain_mail(trp_node_t *node, uint64_t deadline_ns);

#endif
