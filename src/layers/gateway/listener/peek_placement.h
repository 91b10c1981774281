/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Chooses a dispatcher from a client's first bytes. They are peeked at before the client has an actor, and stay in
 * the socket, so the connection can still move to another acceptor.
 *
 * Thread rule: see each function. */

#ifndef TROUPE_GATEWAY_LISTENER_PEEK_PLACEMENT_H
#define TROUPE_GATEWAY_LISTENER_PEEK_PLACEMENT_H

#include <troupe/gateway.h>

#include "base/view.h"

typedef struct trp_peek {
    /* Chooses the client's dispatcher; `own` is the current one. Runs on any dispatcher. NULL: no peeking. */
    uint32_t (*place)(void *context, trp_view_t first, uint32_t own);
    void *context;            /* Lives as long as the listener. */
    uint32_t connections_max; /* Above this many, peeking stops in favour of an even spread. */
} trp_peek_t;

/* Like troupe_node_listen. `peek` applies to unencrypted streams. `tls_greeting` is sent in the clear before each
 * TLS handshake. It must outlive the listener, and have at most 1,024 bytes so that one write sends it. Either may
 * be NULL. Any thread but a dispatcher's. */
troupe_err_t trp_gateway_listen(troupe_node_t *node, const troupe_listener_options_t *options,
                                const trp_peek_t *peek, const char *tls_greeting,
                                troupe_ref_t *ret_listener);

#endif
