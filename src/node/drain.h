/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The steps of an orderly stop or leave that let accepted work finish. Each returns ETIMEOUT if it leaves such work
 * behind, and ECANCELED if a stop takes over from a leave.
 *
 * Thread rule: the thread that stops the node, or that lets it leave. */

#ifndef TROUPE_NODE_DRAIN_H
#define TROUPE_NODE_DRAIN_H

#include "node/node_private.h"

/* What a step of a stop may take of the time that is left then, in percent, unless it has a share of its own. */
#define TRP_NODE_DRAIN_SHARE 50u

/* The deadline of a step that may take `percent` of the time until `end_ns`. */
uint64_t trp_node_time_share(uint64_t end_ns, uint32_t percent);

/* Logs a step that was cut short, and keeps the first such error in `*first`. */
void trp_node_note_step(trp_node_t *node, troupe_err_t *first, troupe_err_t err, const char *step);

/* Waits until they have gone to other nodes, for a share of the time. */
void trp_node_move_nats_clients(trp_node_t *node, uint64_t end_ns);

/* Turns new work away to other members, and finishes the work that was accepted. */
void trp_node_finish_work(trp_node_t *node, uint64_t end_ns, troupe_err_t *err);

/* Waits only for the mail that can be handled now, and until other nodes have what was sent to them. */
troupe_err_t trp_node_drain_mail(trp_node_t *node, uint64_t deadline_ns);

#endif
