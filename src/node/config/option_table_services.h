/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The lines of option_table.h that are about services and endpoints. */

#ifndef TROUPE_NODE_CONFIG_OPTION_TABLE_SERVICES_H
#define TROUPE_NODE_CONFIG_OPTION_TABLE_SERVICES_H

#define TRP_OPTION_TABLE_SERVICES(X)                                                               \
    X("endpoint.address", ADDRESS, node.endpoint_address, "", 0, 0, "",                            \
      "Address where programs that are no nodes call the services that this node knows of, "       \
      "host:port. Without it there is none.")                                                      \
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
      "Calls of one client under way; what is more is refused at once.")                           \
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
    X("services.serve", MAP, serve, "", 0, 0, "",                                                  \
      "Which of its services a program serves, and by which instances (single, call, caller, "     \
      "key), such as bank.teller: key; and their settings, such as bank.teller.queue_len_max: "    \
      "1000.")                                                                                     \
    X("services.permits", MAP, permits, "", 0, 0, "",                                              \
      "Principals and the permissions that they have there, with spaces between them, such as "    \
      "ann: teller audit.")

#endif
