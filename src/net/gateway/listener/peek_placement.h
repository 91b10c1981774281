/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Chooses a dispatcher from the data that a client sends. Its first bytes are looked at before
 * it has an actor, and stay in the socket; so it can still go to another acceptor.
 *
 *     acceptor --accepts--> peek --first bytes--> a session here, or the same connection to the acceptor that suits
 * it
 *
 * Thread rule: functions say so. */

#ifndef TROUPE_GATEWAY_LISTENER_PEEK_PLACEMENT_H
#define TROUPE_GATEWAY_LISTENER_PEEK_PLACEMENT_H

#include <troupe/gateway.h>

#include "base/view.h"

typedef struct trp_peek {
    /* Chooses the client's dispatcher; `own` is the current one. Runs on any dispatcher. NULL: no peeking. */
    uint32_t (*place)(void *context, trp_view_t first, uint32_t own);
    void *context;            /* Lives as long as the listener. */
    uint32_t connections_max; /* Beyond that it matters more that all dispatchers have clients. */
} trp_peek_t;

/* Listens as troupe_node_listen does. `peek` hears the clients of streams that aren't encrypted. `tls_greeting` is sent
 * in the clear before each TLS handshake: it has at most 1,024 bytes, so that a new socket takes it at once, and
 * outlives the listener. Either may be NULL. Any thread but a dispatcher's. */
troupe_err_t trp_gateway_listen(troupe_node_t *node, const troupe_listener_options_t *options,
                                const trp_peek_t *peek, const char *tls_greeting,
                                troupe_ref_t *ret_listener);

#endif
