/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/expose/proxies.h"

#include "base/memory.h"
#include "rpc/client/proxy.h"

typedef struct trp_hub_proxy {
    struct trp_hub_proxy *next;
    const troupe_service_t *service;
    troupe_proxy_t *proxy;
} proxies_item_t;

troupe_err_t trp_hub_proxies_get(trp_hub_connection_t *connection, const troupe_service_t *service,
                                 troupe_proxy_t **ret_proxy)
{
    for (const proxies_item_t *item = connection->proxies; item != NULL; item = item->next) {
        if (item->service == service) {
            *ret_proxy = item->proxy;
            return TROUPE_OK;
        }
    }
    const troupe_hub_session_t *session = trp_hub_identity_session(connection->identity);
    char user[TROUPE_HUB_NAME_SIZE_MAX + 1] = "";
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    options.service = service;
    if (session != NULL && session->user.size > 0) {
        TRP_ASSERT(session->user.size < sizeof(user));
        options.principal = memcpy(user, session->user.data, session->user.size);
    }
    proxies_item_t *item = trp_alloc(sizeof(*item));
    troupe_err_t err = item != NULL
                           ? troupe_proxy_open(connection->hub->runtime->node, &options, ret_proxy)
                           : TROUPE_ENOMEM;
    if (err != TROUPE_OK) {
        trp_free(item);
        return err;
    }
    (*ret_proxy)->is_for_outside_user = options.principal != NULL;
    *item = (proxies_item_t){connection->proxies, service, *ret_proxy};
    connection->proxies = item;
    return TROUPE_OK;
}

void trp_hub_proxies_close(trp_hub_connection_t *connection)
{
    while (connection->proxies != NULL) {
        proxies_item_t *item = connection->proxies;
        connection->proxies = item->next;
        troupe_proxy_close(&item->proxy);
        trp_free(item);
    }
}
