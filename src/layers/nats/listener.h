/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The listeners for NATS clients, as the node uses them. src/layers/nats/README.md has the design.
 *
 * Thread rule: any thread but a dispatcher's. */

#ifndef TROUPE_NATS_LISTENER_H
#define TROUPE_NATS_LISTENER_H

#include <troupe/gateway.h>

#include "nats/options.h"

/* Before the runtime starts. Also after an error, `ret_nats` needs trp_nats_destroy, once the runtime has ended. */
troupe_err_t trp_nats_create(const trp_nats_options_t *options, trp_nats_t **ret_nats);

/* In the rest, `nats` may be NULL. */

void trp_nats_destroy(trp_nats_t **nats_p);
/* After the runtime's start, and before the link's, whose handshakes name the ports. `tls` may be NULL. */
troupe_err_t trp_nats_listen(trp_nats_t *nats, const troupe_tls_options_t *tls);
/* Reads the users file again, and logs the result. ECONFIG, ENOMEM: the old users stay. */
troupe_err_t trp_nats_reload(trp_nats_t *nats);
/* Refuses new clients, and begins to move the others to other nodes. */
void trp_nats_begin_drain(trp_nats_t *nats, uint64_t deadline_ns);
/* Lets each client's session check whether this guest has lost its membership. NULL is allowed. */
void trp_nats_review_clients(trp_nats_t *nats);
/* Stops advertising that member to clients. Any thread may call this function and the next. */
void trp_nats_member_gone(trp_nats_t *nats, uint64_t uid);
uint64_t trp_nats_counter(const trp_nats_t *nats, size_t counter);

#endif
