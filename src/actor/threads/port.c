/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/threads/external_send.h"
#include "base/clock.h"
#include "base/memory.h"

/* The sender of what a thread of the program asks for; 0 would be the node itself. */
#define PORT_SENDER trp_id_make(TRP_CALLER_DISPATCHER, 0, 0)

troupe_err_t troupe_port_open(troupe_node_t *node, troupe_port_t **ret_port)
{
    if (!trp_node_is_usable(node) || ret_port == NULL) {
        return TROUPE_EINVAL;
    }
    troupe_port_t *port = trp_calloc(1, sizeof(*port));
    if (port == NULL) {
        return TROUPE_ENOMEM;
    }
    port->runtime = trp_node_runtime(node);
    *ret_port = port;
    return TROUPE_OK;
}

void troupe_port_close(troupe_port_t **port)
{
    if (port != NULL && *port != NULL) {
        if ((*port)->publisher != NULL) {
            (*port)->close_publisher((*port)->publisher);
        }
        trp_free(*port);
        *port = NULL;
    }
}

troupe_err_t troupe_port_tell(troupe_port_t *port, troupe_ref_t to, troupe_ref_t from,
                              troupe_type_t type, const void *body, size_t size,
                              uint32_t timeout_ms)
{
    uint64_t deadline = timeout_ms == 0 ? 0 : trp_clock_now() + timeout_ms * TRP_NS_PER_MS;
    trp_external_letter_t letter = {to, from, type, body, size, deadline};
    return port == NULL ? TROUPE_EINVAL : trp_external_send(port->runtime, &letter);
}

void troupe_port_poison(troupe_port_t *port, troupe_ref_t who)
{
    (void)!trp_external_system_as(port->runtime, who, TRP_SYSTEM_POISON, PORT_SENDER);
}

void troupe_port_kill(troupe_port_t *port, troupe_ref_t who)
{
    (void)!trp_external_system_as(port->runtime, who, TRP_SYSTEM_KILL, PORT_SENDER);
}
