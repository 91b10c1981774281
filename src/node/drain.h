/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The steps of an orderly stop or leave that let accepted work finish. Each returns ETIMEOUT if it leaves such work
 * behind, and ECANCELED if a stop takes over from a leave.
 *
 * Thread rule: the thread that stops the node, or that lets it leave. */

#ifndef TROUPE_NODE_DRAIN_H
#define TROUPE_NODE_DRAIN_H

#include "node/node_private.h"

/* Sleeps between two checks of something that the node waits for. */
troupe_err_t trp_node_drain_rest(trp_node_t *node, uint64_t deadline_ns);

/* Takes the node's subscribers out of topics and groups, and waits until the other members know. */
troupe_err_t trp_node_withdraw(trp_node_t *node, uint64_t deadline_ns);

/* Waits for mail, offloads, asks, holds, stashes, inboxes and declared work. It gives up early on what makes no
 * progress, such as a long poll or actors that keep each other busy. */
troupe_err_t trp_node_drain_work(trp_node_t *node, uint64_t deadline_ns);

/* Waits only for the mail that can be handled now, and until other nodes have what was sent to them. */
troupe_err_t trp_node_drain_mail(trp_node_t *node, uint64_t deadline_ns);

#endif
