/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The monitor's HTTP server. Each connection carries one request. Sessions run on the system dispatcher, and leave
 * whatever may wait to the worker. */

#ifndef TROUPE_NODE_MONITOR_HTTP_H
#define TROUPE_NODE_MONITOR_HTTP_H

#include <troupe/websocket.h>

#include "node/node_private.h"

/* The files of clients/dashboard, ended by one without a path (cmake/TroupeDashboard.cmake). */
extern const troupe_http_file_t trp_dashboard_files[];

/* Listens, if the node has a monitor.address. The errors of troupe_listen. On the thread that starts the node. */
troupe_err_t trp_monitor_listen(trp_monitor_t *monitor);

#endif
