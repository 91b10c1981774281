/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A client's calls and appends, as the session uses them. Their *targets* are proxies and producers.
 *
 * Thread rule: a function that takes a client runs in a callback of the client's actor. */

#ifndef TROUPE_NATS_RESERVED_H
#define TROUPE_NATS_RESERVED_H

#include "nats/state.h"

/* False: it has done nothing, and must be tried again. */
bool trp_nats_publish_reserved(trp_nats_client_t *client, const trp_nats_message_t *message);
bool trp_nats_targets_are_busy(const trp_nats_client_t *client);
/* Whether a further call or append would have to wait for room. */
bool trp_nats_targets_are_full(const trp_nats_client_t *client);
/* Whether a call or an append is open. Streams do not count. With `only_private`, neither do replies that can follow the
 * client to another node. */
bool trp_nats_targets_owe_reply(trp_nats_client_t *client, bool only_private);
/* Fails the calls and streams that the user may no longer make. Some may not have been sent yet. */
void trp_nats_targets_review(trp_nats_client_t *client);
/* Cancels the calls that only the ended subscription would have heard. With NULL, cancels all calls. */
void trp_nats_targets_cancel(trp_nats_client_t *client, const trp_nats_subscription_t *ended);
void trp_nats_targets_fini(trp_nats_client_t *client);
void trp_nats_services_fini(trp_nats_t *nats);

#endif
