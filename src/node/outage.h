/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The outages of a guest with node.reconnect: when it counts as away, and what it logs.
 *
 * After the servers restart, their guests return one by one. If a publisher's threads went on at once, they would send
 * all that has piled up while their subscribers are still missing. So a guest that has joined again stays away until the
 * guests that it has lost are back, or until none has returned for a while.
 *
 * Thread rule: the system dispatcher. */

#ifndef TROUPE_NODE_OUTAGE_H
#define TROUPE_NODE_OUTAGE_H

#include <troupe/cluster.h>

#include "base/map.h"
#include "node/node_private.h"

typedef struct trp_outage {
    trp_node_t *node;
    uint64_t since_ns;    /* When the last server was heard; 0 unless the membership has ended. */
    uint64_t lost_logged; /* The runtime's `lost_tells` at the last return. */
    trp_map_t awaited;    /* The guests that have gone during the outage, by trp_uid_process. */
    uint64_t awaited_until_ns;
    trp_alarm_t alarm;
} trp_outage_t;

void trp_outage_init(trp_outage_t *outage, trp_node_t *node);
void trp_outage_fini(trp_outage_t *outage);

/* The guest has lost its last server, or is up and has one. */
void trp_outage_on_served(trp_outage_t *outage, trp_dispatcher_t *d, bool is_served);
/* Its membership has ended, and it had heard no server for `silence_ns`. */
void trp_outage_on_removed(trp_outage_t *outage, bool was_downed, uint64_t silence_ns);
/* For the events of other guests. */
void trp_outage_on_guest(trp_outage_t *outage, const troupe_member_event_t *event);

#endif
