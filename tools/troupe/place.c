/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "place.h"

#include <string.h>

#include "base/attr.h"
#include "gateway/tls/tls_config.h"

typedef struct place_paper {
    const char *flag;
    bool is_file;
    size_t offset; /* In troupe_tls_client_options_t. */
} place_paper_t;

static const place_paper_t place_papers[] = {
    {"ca-file", true, offsetof(troupe_tls_client_options_t, ca_file)},
    {"certificate-file", true, offsetof(troupe_tls_client_options_t, certificate_file)},
    {"key-file", true, offsetof(troupe_tls_client_options_t, key_file)},
    {"crl-file", true, offsetof(troupe_tls_client_options_t, crl_file)},
    {"server-name", false, offsetof(troupe_tls_client_options_t, server_name)},
};

bool tool_place_read(const tool_args_t *args, tool_place_t *ret_place)
{
    static const tool_place_t fresh = {.where = TROUPE_PROXY_OPTIONS_INIT, .tls = TROUPE_TLS_CLIENT_OPTIONS_INIT};
    *ret_place = fresh;
    ret_place->where.address = tool_flag(args, "at");

    const char *address = ret_place->where.address;
    bool is_secret = address != nullptr && strncmp(address, "troupe+tls://", 13) == 0;
    for (size_t i = 0; i < TRP_ARRAY_LEN(place_papers); i++) {
        const place_paper_t *paper = &place_papers[i];
        const char *value = tool_flag(args, paper->flag);
        if (value == nullptr) {
            continue;
        }

        if (!is_secret) {
            tool_complain("--%s is of use with --at troupe+tls://host:port only", paper->flag);
            return false;
        }

        char problem[TRP_TLS_TEXT_SIZE];
        if (paper->is_file && trp_tls_check_file(problem, value) != TROUPE_OK) {
            tool_complain("--%s: %s", paper->flag, problem);
            return false;
        }

        memcpy((char *)&ret_place->tls + paper->offset, &value, sizeof(value));
    }

    if ((ret_place->tls.certificate_file != nullptr) != (ret_place->tls.key_file != nullptr)) {
        tool_complain("--certificate-file and --key-file need each other");
        return false;
    }

    ret_place->where.tls = is_secret ? &ret_place->tls : nullptr;
    return true;
}
