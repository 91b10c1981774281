/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Opens a Zenoh peer without scouting or gossip. A subscriber listens, and a publisher connects. */

#ifndef TROUPE_BENCH_PEERS_ZENOH_SESSION_H
#define TROUPE_BENCH_PEERS_ZENOH_SESSION_H

#include <zenoh.h>

#include "peers/support.h"

/* `endpoints` is a list in JSON5. */
static inline void peer_zenoh_open(bool is_publisher, const char *endpoints, bool has_shared_memory,
                                   z_owned_session_t *ret_session)
{
    z_owned_config_t config;
    const char *const settings[][2] = {
        {"mode", "'peer'"},
        {"listen/endpoints", is_publisher ? "[]" : endpoints},
        {"connect/endpoints", is_publisher ? endpoints : "[]"},
        {"scouting/multicast/enabled", "false"},
        {"scouting/gossip/enabled", "false"},
        {"scouting/delay", "0"},
        {"transport/shared_memory/enabled", has_shared_memory ? "true" : "false"},
        {"transport/link/tls/root_ca_certificate", "'ca.pem'"},
        {"transport/link/tls/listen_certificate", "'cert.pem'"},
        {"transport/link/tls/listen_private_key", "'key.pem'"},
    };
    peer_require(z_config_default(&config) == Z_OK, "z_config_default");
    for (size_t i = 0; i < sizeof(settings) / sizeof(settings[0]); i++) {
        peer_require(zc_config_insert_json5(z_config_loan_mut(&config), settings[i][0],
                                            settings[i][1]) == Z_OK,
                     settings[i][0]);
    }
    peer_require(z_open(ret_session, z_config_move(&config), NULL) == Z_OK, "z_open");
}

#endif
