/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/discovery/own_name.h"

#include <string.h>

#include "base/address.h"
#include "base/ascii.h"
#include "base/text.h"
#include "base/text_file.h"
#include "node/discovery/seeds.h"

troupe_err_t trp_own_name_find_loopback(const char *name, char ret_address[TRP_ADDRESS_NUMERIC_SIZE])
{
    ret_address[0] = '\0';
    const bool is_numeric = name[strspn(name, "0123456789.")] == '\0' || strchr(name, ':') != nullptr;
    if (is_numeric || trp_address_is_loopback(name)) {
        return TROUPE_OK;
    }

    TRP_CLEANUP(trp_text_file_fini) trp_text_file_t hosts;
    const troupe_err_t err = trp_text_file_read(&hosts, "/etc/hosts", TRP_SETTINGS_FILE_SIZE_MAX);
    if (err != TROUPE_OK) {
        return err == TROUPE_ENOMEM ? TROUPE_ENOMEM : TROUPE_OK;
    }

    for (char *line = trp_text_file_next_line(&hosts); line != nullptr; line = trp_text_file_next_line(&hosts)) {
        line[strcspn(line, "#")] = '\0';
        char *rest = nullptr;
        const char *address = strtok_r(line, " \t", &rest);
        if (address == nullptr) {
            continue;
        }

        const char *alias = strtok_r(nullptr, " \t", &rest);
        while (alias != nullptr && trp_ascii_casecmp(alias, name) != 0) {
            alias = strtok_r(nullptr, " \t", &rest);
        }

        if (alias != nullptr && !trp_address_is_loopback(address)) {
            ret_address[0] = '\0';
            break;
        }
        if (alias != nullptr) {
            (void)trp_text_copy(ret_address, TRP_ADDRESS_NUMERIC_SIZE, address);
        }
    }
    return TROUPE_OK;
}

static troupe_err_t own_name_refuse(char *ret_problem, const char *key, const char *name, const char *address)
{
    char text[TRP_OPTION_PROBLEM_SIZE];
    (void)trp_text_format(text, sizeof(text),
                          "/etc/hosts maps %.64s to the loopback address %s, so this server cannot form a cluster with "
                          "other hosts; give the name this host's address there, or use addresses",
                          name, address);
    return trp_option_problem(ret_problem, TROUPE_ECONFIG, key, text);
}

troupe_err_t trp_own_name_check(trp_settings_t *settings, char *ret_problem)
{
    const trp_node_address_t *bind = &settings->bind;
    const bool has_one_address = !trp_node_address_is_wildcard(bind) && !trp_node_address_is_loopback(bind);
    if (!settings->has_links || settings->values.node.guest || !has_one_address) {
        return TROUPE_OK;
    }

    char ignored[TRP_OPTION_PROBLEM_SIZE];
    troupe_string_list_t seeds;
    TROUPE_TRY(trp_seeds_gather(settings, &settings->arena, &seeds, ignored));

    /* A cluster whose nodes all use such names is on one host, and works. */
    char own[TRP_ADDRESS_NUMERIC_SIZE];
    TROUPE_TRY(trp_own_name_find_loopback(bind->host, own));
    const bool listens_locally = own[0] != '\0';
    for (size_t i = 0; i < seeds.len; i++) {
        trp_node_address_t seed;
        char address[TRP_ADDRESS_NUMERIC_SIZE];
        TROUPE_TRY(trp_node_address_parse(seeds.items[i], &seed));
        TROUPE_TRY(trp_own_name_find_loopback(seed.host, address));
        const bool is_local = address[0] != '\0';

        if (listens_locally && !is_local && !trp_node_address_is_loopback(&seed)) {
            return own_name_refuse(ret_problem, "node.bind", bind->host, own);
        }
        if (!listens_locally && is_local && seed.port == bind->port) {
            return own_name_refuse(ret_problem, "cluster.seeds", seed.host, address);
        }
    }
    return TROUPE_OK;
}
