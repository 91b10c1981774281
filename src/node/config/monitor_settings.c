/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/config/monitor_settings.h"

#include "base/text.h"
#include "net/gateway/sockaddr.h"
#include "node/discovery/address.h"

#define TOKEN_RULE "a token is one word of at most 512 printable ASCII characters"

static troupe_err_t monitor_problem(char *out, troupe_err_t err, const char *key, const char *text)
{
    (void)trp_text_format(out, TRP_OPTION_PROBLEM_SIZE, "monitor.%s: %s", key, text);
    return err;
}

static bool token_is_good(const char *token)
{
    size_t size = 0;
    while (token[size] > ' ' && token[size] < 0x7f) {
        size++;
    }
    return token[size] == '\0' && size > 0 && size <= TRP_MONITOR_TOKEN_SIZE_MAX;
}

static troupe_err_t token_take(const troupe_node_options_t *node, trp_arena_t *arena,
                               const char **ret_token, char *ret_problem)
{
    if (node->monitor_token_file != NULL) {
        static const trp_option_secret_t kind = {token_is_good, true, TOKEN_RULE};
        char problem[TRP_OPTION_PROBLEM_SIZE];
        troupe_err_t err =
            trp_option_read_secret(&kind, node->monitor_token_file, arena, ret_token, problem);
        return err == TROUPE_ECONFIG ? monitor_problem(ret_problem, err, "token_file", problem)
                                     : err;
    }
    *ret_token = node->monitor_token;
    return node->monitor_token == NULL || token_is_good(node->monitor_token)
               ? TROUPE_OK
               : monitor_problem(ret_problem, TROUPE_ECONFIG, "token", TOKEN_RULE);
}

troupe_err_t trp_monitor_settings_take(const troupe_node_options_t *node, trp_arena_t *arena,
                                       const char **ret_token,
                                       char ret_problem[TRP_OPTION_PROBLEM_SIZE])
{
    const bool has_certificate = node->monitor_certificate_file != NULL;
    trp_node_address_t address;
    trp_sockaddr_t place;
    if (node->monitor_address == NULL) {
        return TROUPE_OK;
    }
    if (trp_node_address_parse(node->monitor_address, &address) != TROUPE_OK ||
        trp_sockaddr_parse(node->monitor_address, &place) != TROUPE_OK) {
        return monitor_problem(ret_problem, TROUPE_ECONFIG, "address",
                               "must be an IP address and a port, such as 127.0.0.1:9600");
    }
    if (has_certificate != (node->monitor_key_file != NULL) ||
        (node->monitor_ca_file != NULL && !has_certificate)) {
        return monitor_problem(ret_problem, TROUPE_ECONFIG, "certificate_file",
                               "is needed with monitor.key_file, and both with monitor.ca_file");
    }
    troupe_err_t err = token_take(node, arena, ret_token, ret_problem);
    if (err != TROUPE_OK || *ret_token != NULL || node->monitor_ca_file != NULL || node->insecure ||
        trp_node_address_is_loopback(&address)) {
        return err;
    }
    return monitor_problem(ret_problem, TROUPE_EPERM, "address",
                           "would listen beyond loopback for anybody; set monitor.token_file, "
                           "monitor.ca_file, or security.insecure: true");
}

bool trp_monitor_tls(const troupe_node_options_t *options, troupe_tls_identity_t *ret_identity,
                     troupe_tls_options_t *ret_tls)
{
    *ret_identity =
        (troupe_tls_identity_t){NULL, options->monitor_certificate_file, options->monitor_key_file};
    *ret_tls = (troupe_tls_options_t)TROUPE_TLS_OPTIONS_INIT;
    ret_tls->identities = ret_identity;
    ret_tls->identities_len = 1;
    ret_tls->ca_file = options->monitor_ca_file;
    /* The probes need no certificate. */
    ret_tls->verify =
        options->monitor_ca_file != NULL ? TROUPE_TLS_VERIFY_OPTIONAL : TROUPE_TLS_VERIFY_NONE;
    return options->monitor_address != NULL && options->monitor_certificate_file != NULL;
}
