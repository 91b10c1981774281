/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The view of the whole cluster: the members, each with its report. Nodes exchange reports over the link's control
 * lane, which overload does not block (spec/link.md). */

#ifndef TROUPE_NODE_MONITOR_CLUSTER_VIEW_H
#define TROUPE_NODE_MONITOR_CLUSTER_VIEW_H

#include <troupe/gateway.h>

#include "base/json_writer.h"
#include "node/node_private.h"

/* Before the link starts. */
troupe_err_t trp_cluster_view_init(trp_monitor_t *monitor);

/* Writes the view's fields into the object that is open. Reports that the buffer's limit has no room for are left
 * out. Waits for the other members for a moment. ENOMEM; ESTOPPED. Any thread but a dispatcher's. */
troupe_err_t trp_cluster_view_write(trp_monitor_t *monitor, trp_json_t *json);

/* The files of clients/dashboard, ended by one without a path (cmake/TroupeDashboard.cmake). */
extern const troupe_http_file_t trp_dashboard_files[];

#endif
