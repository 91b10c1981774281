/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Checks that the options for NATS clients go together, and expose nothing by accident. */

#include "node/config/nats_settings.h"

#include "base/text.h"
#include "nats/users.h"
#include "net/gateway/sockaddr.h"
#include "node/discovery/address.h"

static troupe_err_t nats_problem(char *out, troupe_err_t err, const char *key, const char *text)
{
    (void)trp_text_format(out, TRP_OPTION_PROBLEM_SIZE, "nats.%s: %s", key, text);
    return err;
}

static troupe_err_t nats_check_address(const troupe_node_options_t *options, const char *key,
                                       const char *text, char *ret_problem)
{
    trp_node_address_t address;
    trp_sockaddr_t place;
    if (text == NULL) {
        return TROUPE_OK;
    }
    if (trp_node_address_parse(text, &address) != TROUPE_OK ||
        trp_sockaddr_parse(text, &place) != TROUPE_OK) {
        return nats_problem(ret_problem, TROUPE_ECONFIG, key,
                            "must be an IP address and a port, such as 127.0.0.1:4222");
    }
    bool has_topics = options->pubsub_role == NULL;
    for (size_t i = 0; i < options->roles.len && !has_topics; i++) {
        has_topics = strcmp(options->roles.items[i], options->pubsub_role) == 0;
    }
    if (!has_topics) {
        return nats_problem(ret_problem, TROUPE_ECONFIG, key,
                            "needs topics, but this node lacks the role in pubsub.role");
    }
    if (options->insecure || trp_node_address_is_loopback(&address) ||
        (options->nats_certificate_file != NULL && options->nats_users_file != NULL)) {
        return TROUPE_OK;
    }
    return nats_problem(ret_problem, TROUPE_EPERM, key,
                        "beyond loopback it needs TLS and users; set nats.certificate_file, "
                        "nats.key_file and nats.users_file, or security.insecure: true");
}

troupe_err_t trp_nats_settings_check(const troupe_node_options_t *options,
                                     char ret_problem[TRP_OPTION_PROBLEM_SIZE])
{
    const bool has_certificate = options->nats_certificate_file != NULL;
    if (!trp_nats_is_wanted(options)) {
        return TROUPE_OK;
    }
    if (has_certificate != (options->nats_key_file != NULL) ||
        (!has_certificate && (options->nats_ca_file != NULL || options->nats_tls_first))) {
        return nats_problem(
            ret_problem, TROUPE_ECONFIG, "certificate_file",
            "goes with nats.key_file, and nats.ca_file and nats.tls_first need both");
    }
    if (options->nats_crl_file != NULL && options->nats_ca_file == NULL) {
        return nats_problem(ret_problem, TROUPE_ECONFIG, "crl_file", "needs nats.ca_file");
    }
    troupe_err_t err = nats_check_address(options, "address", options->nats_address, ret_problem);
    if (err == TROUPE_OK) {
        err = nats_check_address(options, "websocket_address", options->nats_websocket_address,
                                 ret_problem);
    }
#ifdef TRP_WITHOUT_NATS
    err = nats_problem(ret_problem, TROUPE_ECONFIG, "address",
                       "Troupe was built with TROUPE_NATS=OFF");
#else
    if (err == TROUPE_OK && options->nats_users_file != NULL) {
        trp_nats_users_t *users = NULL;
        err = trp_nats_users_read(options->nats_users_file, options->nats_ca_file != NULL,
                                  ret_problem, TRP_OPTION_PROBLEM_SIZE, &users);
        trp_nats_users_unref(&users);
    }
#endif
    return err;
}

/* A browser sends scheme://host[:port], or "null". An embedded one may send "file://". */
static bool nats_is_origin(const char *text)
{
    const char *host = strstr(text, "://");
    if (host == NULL) {
        return text[0] == '\0' || strcmp(text, "null") == 0;
    }
    const char *path = strchr(host + strlen("://"), '/');
    return host > text && (path == NULL || path[1] == '\0') &&
           strpbrk(text, "*?#@; \t\"'") == NULL && strncmp(text, "ws:", strlen("ws:")) != 0 &&
           strncmp(text, "wss:", strlen("wss:")) != 0;
}

bool trp_nats_origins_check(const char *origins, char ret_problem[TRP_OPTION_PROBLEM_SIZE])
{
    char list[TROUPE_CONFIG_TEXT_SIZE_MAX + 1];
    (void)trp_text_copy(list, sizeof(list),
                        origins != NULL && strcmp(origins, "*") != 0 ? origins : "");
    for (char *rest = list; rest != NULL;) {
        const char *origin = trp_text_trim(strsep(&rest, ","));
        if (!nats_is_origin(origin)) {
            (void)trp_text_format(ret_problem, TRP_OPTION_PROBLEM_SIZE,
                                  "nats.websocket_origins: `%.80s` matches no page; write "
                                  "https://HOST[:PORT], without a path or a wildcard",
                                  origin);
            return false;
        }
    }
    return true;
}

bool trp_nats_tls(const troupe_node_options_t *options, troupe_tls_identity_t *ret_identity,
                  troupe_tls_options_t *ret_tls)
{
    *ret_identity =
        (troupe_tls_identity_t){NULL, options->nats_certificate_file, options->nats_key_file};
    *ret_tls = (troupe_tls_options_t)TROUPE_TLS_OPTIONS_INIT;
    ret_tls->identities = ret_identity;
    ret_tls->identities_len = 1;
    ret_tls->ca_file = options->nats_ca_file;
    ret_tls->crl_file = options->nats_crl_file;
    if (options->nats_ca_file != NULL) {
        ret_tls->verify = options->nats_users_file != NULL ? TROUPE_TLS_VERIFY_OPTIONAL
                                                           : TROUPE_TLS_VERIFY_REQUIRED;
    }
    return trp_nats_is_wanted(options) && options->nats_certificate_file != NULL;
}
