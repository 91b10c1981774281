/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The lines of option_table.h that are about services, endpoints, NATS clients and tracing. */

#ifndef TROUPE_NODE_CONFIG_OPTION_TABLE_SERVICES_H
#define TROUPE_NODE_CONFIG_OPTION_TABLE_SERVICES_H

#define TRP_OPTION_TABLE_SERVICES(X)                                                               \
    X("endpoint.address", ADDRESS, node.endpoint_address, "", 0, 0, "",                            \
      "Address where programs that are no nodes call the services that this node knows of, "       \
      "host:port. Without it there is none.")                                                      \
    X("endpoint.services", LIST, node.endpoint_services, "", 0, 0, "",                             \
      "The only services that its clients see, with all methods and keys. Without it they see "    \
      "all.")                                                                                      \
    X("endpoint.certificate_file", PATH, node.endpoint_certificate_file, "", 0, 0, "",             \
      "Its certificate and chain in PEM, for TLS.")                                                \
    X("endpoint.key_file", PATH, node.endpoint_key_file, "", 0, 0, "",                             \
      "The certificate's key in PEM.")                                                             \
    X("endpoint.ca_file", PATH, node.endpoint_ca_file, "", 0, 0, "",                               \
      "Authorities in PEM. With them only clients whose certificate one has signed may call.")     \
    X("endpoint.crl_file", PATH, node.endpoint_crl_file, "", 0, 0, "",                             \
      "Lists of revoked certificates in PEM, one of each authority in the chain: whom they name "  \
      "may not call. Once a list has expired nobody may, until there is a new one.")               \
    X("endpoint.proxy_protocol", BOOL, node.endpoint_proxy_protocol, "false", 0, 1, "",            \
      "Connections from gateway.trusted_proxies begin with a PROXY protocol header.")              \
    X("endpoint.calls_max", U32, node.endpoint_calls_max, "4096", 1, 1000000, "",                  \
      "Pending calls of one client. Further calls are refused at once.")                           \
    X("endpoint.unbounded_pacing", BOOL, node.endpoint_unbounded_pacing, "false", 0, 1, "",        \
      "For trusted clients: their calls are forwarded at once, however long others then wait.")    \
    X("endpoint.idle_ms", U32, node.endpoint_idle_ms, "600000", 1, TRP_OPTION_MS_MAX, "",          \
      "A client without calls is sent away when it was silent for so long.")                       \
    X("services.addresses", MAP, node.service_addresses, "", 0, 0, "",                             \
      "How services are called: by an endpoint (bank.teller: \"troupe+tls://host:port\") or in "   \
      "the cluster (bank.teller: cluster), and with which settings (bank.teller.ca_file: "         \
      "ca.pem).")                                                                                  \
    X("services.dispatch_timeout_ms", U32, node.service_dispatch_timeout_ms, "1000", 1,            \
      TRP_OPTION_MS_MAX, "",                                                                       \
      "How long a call may wait until it can be sent, where its proxy says nothing else.")         \
    X("services.drain_ms", U32, node.service_drain_ms, "5000", 1, TRP_OPTION_MS_MAX, "",           \
      "How long other nodes' calls may take to end when this one stops; at most half its time.")   \
    X("services.slow_ms", U32, node.service_slow_ms, "1000", 1, TRP_OPTION_MS_MAX, "",             \
      "A servant logs a call that takes this long, with its method, key and principal.")           \
    X("services.serve", MAP, serve, "", 0, 0, "",                                                  \
      "Which of its services a program serves, and by which instances (single, call, caller, "     \
      "key), such as bank.teller: key; and their settings, such as bank.teller.queue_len_max: "    \
      "1000.")                                                                                     \
    X("services.permits", MAP, permits, "", 0, 0, "",                                              \
      "Principals and the permissions that they have there, with spaces between them, such as "    \
      "ann: teller audit.")

#define TRP_OPTION_TABLE_NATS(X)                                                                   \
    X("nats.address", ADDRESS, node.nats_address, "", 0, 0, "",                                    \
      "IP address and port at which NATS clients connect. Without it there is no such listener.")  \
    X("nats.advertise", ADDRESS, node.nats_advertise, "", 0, 0, "",                                \
      "The host:port that other members give their clients for this node. Without it: "            \
      "nats.address, with the node's own host in place of a wildcard.")                            \
    X("nats.websocket_address", ADDRESS, node.nats_websocket_address, "", 0, 0, "",                \
      "IP address and port at which NATS clients connect over WebSocket.")                         \
    X("nats.websocket_advertise", ADDRESS, node.nats_websocket_advertise, "", 0, 0, "",            \
      "As nats.advertise, for WebSocket.")                                                         \
    X("nats.websocket_origins", TEXT, node.nats_websocket_origins, "", 0, 0, "",                   \
      "Origins of the web pages that may connect, as a list or with commas, or `*` for all.")      \
    X("nats.users_file", PATH, node.nats_users_file, "", 0, 0, "",                                 \
      "File with the users and their permissions, which other users of the system must not be "    \
      "able to read. Without it, every client may do everything.")                                 \
    X("nats.certificate_file", PATH, node.nats_certificate_file, "", 0, 0, "",                     \
      "The listeners' certificate and chain in PEM, for TLS.")                                     \
    X("nats.key_file", PATH, node.nats_key_file, "", 0, 0, "", "The certificate's key in PEM.")    \
    X("nats.ca_file", PATH, node.nats_ca_file, "", 0, 0, "",                                       \
      "Authorities in PEM for the certificates of clients. Without nats.users_file, each client "  \
      "needs a certificate.")                                                                      \
    X("nats.crl_file", PATH, node.nats_crl_file, "", 0, 0, "",                                     \
      "Revocation lists in PEM, one for each authority in a client's chain.")                      \
    X("nats.tls_first", BOOL, node.nats_tls_first, "false", 0, 1, "",                              \
      "Clients begin with the TLS handshake, instead of waiting for INFO.")                        \
    X("nats.stall_ms", U32, node.nats_stall_ms, "10000", 100, 30000, "",                           \
      "A client that is 1 MiB behind and reads nothing for so long is disconnected.")              \
    X("nats.allow_delete", BOOL, node.nats_allow_delete, "false", 0, 1, "",                        \
      "Without a users file: every client may delete consumers of durable topics.")                \
    X("nats.unbounded_pacing", BOOL, node.nats_unbounded_pacing, "false", 0, 1, "",                \
      "For trusted clients: a slow one slows its publishers for as long as it reads at all.")      \
    X("nats.lame_duck_ms", U32, node.nats_lame_duck_ms, "500", 1, TRP_OPTION_MS_MAX, "",           \
      "How long a stopping node waits for its clients to leave, before it moves them.")

#define TRP_OPTION_TABLE_TRACE(X)                                                                  \
    X("trace.enabled", BOOL, node.trace_enabled, "false", 0, 1, "",                                \
      "Requests carry a W3C traceparent, and log records have the trace's id. The variables "      \
      "OTEL_* count only with this or trace.endpoint.")                                            \
    X("trace.endpoint", TEXT, node.trace_endpoint, "", 0, 0, "",                                   \
      "Collector of spans (OTLP over HTTP), such as http://127.0.0.1:4318. It turns tracing on. "  \
      "Without it: OTEL_EXPORTER_OTLP_ENDPOINT.")                                                  \
    X("trace.headers", SECRET, node.trace_headers, "", 0, 0, "",                                   \
      "HTTP headers for the collector: name=value,name=value. Without it: "                        \
      "OTEL_EXPORTER_OTLP_HEADERS.")                                                               \
    X("trace.ca_file", PATH, node.trace_ca_file, "", 0, 0, "",                                     \
      "Authorities in PEM for an https collector. Without it: the system's.")                      \
    X("trace.service_name", TEXT, node.trace_service_name, "", 0, 0, "",                           \
      "The name under which viewers list the spans. Without it: OTEL_SERVICE_NAME, or the "        \
      "cluster's name.")                                                                           \
    X("trace.sample_one_in", U32, node.trace_sample_one_in, "1", 1, 4294967295, "",                \
      "Of so many traces that begin on this node, one is exported.")                               \
    X("trace.spans_per_second_max", U32, node.trace_spans_per_second_max, "1000", 1, 100000, "",   \
      "Further spans are dropped and counted, also if a client asks for them.")

#endif
