/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/listener/accept_filter.h"

/* Without a socket an acceptor each, the one that has it gives the others their turn. */
static uint32_t accept_filter_show_any(const trp_gateway_listener_t *listener, uint32_t own,
                                       uint32_t *next)
{
    if (listener->sockets_len == listener->doors_len) {
        return own;
    }
    uint32_t index = *next;
    *next = (index + 1) % listener->doors_len;
    return index;
}

uint32_t trp_accept_filter_show(const trp_gateway_listener_t *listener,
                                const trp_gateway_client_t *client, uint32_t own, uint32_t *next)
{
    const trp_gateway_listener_config_t *config = &listener->config;
    uint32_t place = TROUPE_PLACE_DEFAULT;
    if (config->usher != NULL) {
        place = config->usher((const struct sockaddr *)&client->address, client->size,
                              config->usher_context);
    }
    if (place == TROUPE_PLACE_DEFAULT) {
        return accept_filter_show_any(listener, own, next);
    }
    if (place == TROUPE_PLACE_SAME) {
        return own;
    }
    return place == TROUPE_PLACE_NOWHERE ? TRP_ACCEPT_FILTER_NOWHERE
                                         : (place - TROUPE_PLACE(0)) % listener->doors_len;
}
