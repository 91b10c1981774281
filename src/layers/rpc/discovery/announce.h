/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Announces this node's servants. A peer gets the full list when its session begins, and after each change
 * (spec/rpc.md has the bytes).
 *
 *     servants of this node --own--> system dispatcher --control service--> peers --> their directory
 *
 * Thread rule: each function says. */

#ifndef TROUPE_RPC_DISCOVERY_ANNOUNCE_H
#define TROUPE_RPC_DISCOVERY_ANNOUNCE_H

#include <pthread.h>
#include <stddef.h>
#include <stdint.h>

#include "base/view.h"
#include "net/link/event.h"
#include "rpc/discovery/directory.h"
#include "rpc/internal.h"

constexpr uint32_t TRP_ANNOUNCE_PEERS_MAX = 4096;

void trp_announce_init(trp_announce_t *announce);
void trp_announce_fini(trp_announce_t *announce);

/* Add and remove a local servant. Any thread. EFULL, ENOMEM. */
troupe_err_t trp_announce_add(trp_rpc_t *rpc, const trp_servant_info_t *info);
void trp_announce_remove(trp_rpc_t *rpc, troupe_ref_t servant);

/* Sends the list to all peers; failed sends are retried later. Any thread. ESTOPPED. */
troupe_err_t trp_announce_everybody(trp_rpc_t *rpc);

/* Forgets a node and its servants. Any thread. */
void trp_announce_node_down(trp_rpc_t *rpc, uint64_t node);

/* Hooks of the link, on the system dispatcher. */
void trp_announce_on_event(void *context, trp_dispatcher_t *d, const trp_link_event_t *event);
void trp_announce_on_service(void *context, trp_dispatcher_t *d, uint64_t uid, trp_view_t data);

/* ---- the wire format ------------------------------------------------------------------------- */

/* Thread rule: the functions below are pure. */

constexpr uint32_t TRP_ANNOUNCEMENT_LEN_MAX = 4096; /* Announced servants per node. */

typedef struct trp_announcement {
    trp_servant_info_t *servants;
    uint32_t len;
    uint8_t flags; /* TRP_ANNOUNCE_KNOWS_QUIET, TRP_ANNOUNCE_STOPS */
} trp_announcement_t;

/* The caller frees the bytes. NULL without memory. */
uint8_t *trp_announcement_write(const trp_announcement_t *list, size_t *ret_size);

/* Decodes an announcement from node `uid`. The caller frees `servants`. EPROTOCOL, ENOMEM. */
troupe_err_t trp_announcement_read(trp_view_t data, uint64_t uid, trp_announcement_t *ret_list);

/* ---- drain ack ------------------------------------------------------------------------------- */

/* Notifies a stopping peer when this node has no more calls in flight to it. The peer has already withdrawn its
 * services, so no new call chooses it.
 *
 *     STOPS --> each dispatcher: any actor calls? --> the pending table: any thread calls? --> QUIET
 *                   ^------------- poll until there are none -------------'
 *
 * Thread rule: the system dispatcher. */

void trp_drain_ack_init(trp_drain_ack_t *drain_ack);

#endif
