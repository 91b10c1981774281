/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The command line, as options of the library. Thread rule: the main thread. */

#ifndef TROUPE_TESTS_HUBGATE_SETTINGS_H
#define TROUPE_TESTS_HUBGATE_SETTINGS_H

#include <troupe/hub.h>
#include <troupe/main.h>

/* It points into itself and into the arguments, and outlives the node. */
typedef struct settings {
    troupe_config_t *config;
    uint32_t port;
    uint32_t echo_port;
    troupe_listener_options_t listener; /* What both listeners have in common. */
    troupe_websocket_options_t websocket;
    troupe_http_file_t files[3];
    void *large_file;
    troupe_tls_options_t tls;
    troupe_tls_identity_t identities[2];
    bool has_proxy_protocol;
    const char *banned;
    const char *redis;
    troupe_hub_options_t hub;
    uint32_t history_len;
    uint32_t history_ms;
    troupe_hub_group_rule_t rules[3];
} settings_t;

/* Says on standard error what is wrong. */
troupe_err_t settings_init(settings_t *settings, int argc, char **argv);
void settings_fini(settings_t *settings);

#endif
