/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/client/config.h"

#include <string.h>

#include "base/number.h"

const trp_client_t *trp_client_find(const trp_client_t *clients, size_t len, const char *service)
{
    for (size_t i = 0; i < len; i++) {
        if (strcmp(clients[i].service, service) == 0) {
            return &clients[i];
        }
    }
    return nullptr;
}

troupe_proxy_options_t trp_client_complete(const trp_client_t *client, const troupe_proxy_options_t *options)
{
    troupe_proxy_options_t whole = *options;
    whole.address = client->address;
    if (whole.tls == nullptr && client->has_tls) {
        whole.tls = &client->tls;
    }
    if (whole.principal == nullptr) {
        whole.principal = client->principal;
    }

    TRP_DEFAULT(whole.timeout_ms, client->timeout_ms);
    TRP_DEFAULT(whole.dispatch_timeout_ms, client->dispatch_timeout_ms);
    TRP_DEFAULT(whole.connect_timeout_ms, client->connect_timeout_ms);
    TRP_DEFAULT(whole.idle_ms, client->idle_ms);
    TRP_DEFAULT(whole.calls_max, client->calls_max);
    return whole;
}
