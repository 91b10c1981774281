/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The operations of the admin socket. Each answers its client and returns OK, or the error that ends
 * the session.
 *
 * Thread rule: the session's thread. */

#ifndef TROUPE_NODE_ADMIN_OPS_ADMIN_OPS_H
#define TROUPE_NODE_ADMIN_OPS_ADMIN_OPS_H

#include <troupe/durable.h>

#include "net/gateway/stats/traffic.h"
#include "node/admin/admin_request.h"
#include "node/admin/admin_session.h"
#include "node/monitor/counters.h"
#include "rpc/dynamic.h"

/* What the clients' sides of the node do; see admin_gateway.c. */
typedef struct trp_admin_gateways {
    trp_traffic_table_t before; /* No rows: there is one look only. */
    trp_traffic_table_t now;
    uint64_t between_ns;
} trp_admin_gateways_t;

/* Serves the client until it goes, errs or the node stops. Closes nothing. */
void trp_admin_session_run(trp_node_t *node, int fd, int stop_fd);

/* admin_cluster.c */
troupe_err_t trp_admin_members(trp_admin_session_t *session, const trp_admin_request_t *request);
troupe_err_t trp_admin_top(trp_admin_session_t *session, const trp_admin_request_t *request);
troupe_err_t trp_admin_links(trp_admin_session_t *session, const trp_admin_request_t *request);
troupe_err_t trp_admin_ping(trp_admin_session_t *session, const trp_admin_request_t *request);
troupe_err_t trp_admin_leave(trp_admin_session_t *session, const trp_admin_request_t *request);
troupe_err_t trp_admin_found(trp_admin_session_t *session, const trp_admin_request_t *request);
troupe_err_t trp_admin_down(trp_admin_session_t *session, const trp_admin_request_t *request);

/* admin_local.c */
troupe_err_t trp_admin_info(trp_admin_session_t *session, const trp_admin_request_t *request);
troupe_err_t trp_admin_topics(trp_admin_session_t *session, const trp_admin_request_t *request);
troupe_err_t trp_admin_stats(trp_admin_session_t *session, const trp_admin_request_t *request);
troupe_err_t trp_admin_tree(trp_admin_session_t *session, const trp_admin_request_t *request);
troupe_err_t trp_admin_log(trp_admin_session_t *session, const trp_admin_request_t *request);

/* admin_durable.c */
troupe_err_t trp_admin_durable_pub(trp_admin_session_t *session, const trp_admin_request_t *request,
                                   const troupe_entry_options_t *options, troupe_type_t type,
                                   trp_view_t body);
troupe_err_t trp_admin_durable(trp_admin_session_t *session, const trp_admin_request_t *request);
troupe_err_t trp_admin_durable_sub(trp_admin_session_t *session,
                                   const trp_admin_request_t *request);

/* admin_entities.c */
troupe_err_t trp_admin_stored(trp_admin_session_t *session, const trp_admin_request_t *request);
troupe_err_t trp_admin_backup(trp_admin_session_t *session, const trp_admin_request_t *request);
troupe_err_t trp_admin_entities(trp_admin_session_t *session, const trp_admin_request_t *request);

/* admin_gateway.c */
troupe_err_t trp_admin_sessions(trp_admin_session_t *session, const trp_admin_request_t *request);
/* A part of the statistics: the arrays `listeners` and `connectors`. With `wait_ms` it looks twice, so far
 * apart, and tells what they do in a second. To be taken before the reply is begun. */
troupe_err_t trp_admin_gateways_take(trp_admin_session_t *session,
                                     const trp_admin_request_t *request,
                                     trp_admin_gateways_t *ret_gateways);
void trp_admin_gateways_write(trp_json_t *json, const trp_admin_gateways_t *gateways);
void trp_admin_gateways_fini(trp_admin_gateways_t *gateways);

/* admin_service.c */
troupe_err_t trp_admin_services(trp_admin_session_t *session, const trp_admin_request_t *request);
troupe_err_t trp_admin_contract(trp_admin_session_t *session, const trp_admin_request_t *request);
troupe_err_t trp_admin_dump(trp_admin_session_t *session, const trp_admin_request_t *request);
/* A part of the statistics: the array `methods`. */
void trp_admin_methods_write(trp_json_t *json, trp_node_t *node);
/* A part of the statistics: the array `hubs`. */
void trp_admin_hubs_write(trp_json_t *json, trp_node_t *node);

/* admin_call.c */
troupe_err_t trp_admin_call(trp_admin_session_t *session, const trp_admin_request_t *request);
/* Reads the contract of a service, from the servant that the request names or from any. ENOENT, the errors of a call;
 * `ret_text` says more. */
troupe_err_t trp_admin_read_service(trp_admin_session_t *session,
                                    const trp_admin_request_t *request, uint64_t deadline_ns,
                                    const char *name, trp_dynamic_service_t *ret_service,
                                    char ret_text[TRP_DYNAMIC_TEXT_SIZE]);

/* admin_message.c */
troupe_err_t trp_admin_pub(trp_admin_session_t *session, const trp_admin_request_t *request);
troupe_err_t trp_admin_sub(trp_admin_session_t *session, const trp_admin_request_t *request);
troupe_err_t trp_admin_tell(trp_admin_session_t *session, const trp_admin_request_t *request);

#endif
