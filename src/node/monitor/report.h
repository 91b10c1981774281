/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node's report for the dashboard and `troupe top`: one JSON object. Other releases read it, so fields are only added.
 *
 * Thread rule: the holder of the monitor's `collecting`. */

#ifndef TROUPE_NODE_MONITOR_REPORT_H
#define TROUPE_NODE_MONITOR_REPORT_H

#include "node/monitor/snapshot.h"

constexpr size_t TRP_REPORT_SIZE_MAX = (size_t)512 * 1024;

/* Takes a snapshot, as trp_snapshot_take does, and adds the node's own figures. */
void trp_report_collect(trp_monitor_t *monitor, const trp_top_keys_t *running, trp_node_record_t *ret);

/* Renews the monitor's `report`, unless that is fresh: any number of viewers cost the node as much as one. ENOMEM. */
troupe_err_t trp_report_renew(trp_monitor_t *monitor);

/* Copies the link's peers, in new memory for trp_free. ENOMEM. Any thread. */
troupe_err_t trp_report_links(trp_node_t *node, trp_link_peer_info_t **ret_links, size_t *ret_len);

#endif
