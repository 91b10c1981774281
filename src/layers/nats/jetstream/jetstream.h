/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* JetStream's pull consumers, as the session uses them.
 *
 * Thread rule: in a callback of the client's actor. */

#ifndef TROUPE_NATS_JETSTREAM_JETSTREAM_H
#define TROUPE_NATS_JETSTREAM_JETSTREAM_H

#include "nats/jetstream/js_request.h"
#include "nats/state.h"

/* Runs a publish to a subject under `$JS.`. False: it has done nothing, and must be tried again. */
bool trp_nats_publish_jetstream(trp_nats_client_t *client, const trp_nats_message_t *message);
/* Runs a request that the topic must answer. EAGAIN: it has to wait. */
troupe_err_t trp_nats_jetstream_run(trp_nats_client_t *client, const trp_js_request_t *request, trp_view_t reply);
/* Has the pulls checked soon. Call it after a change of the user, the subscriptions or the phase. */
void trp_nats_jetstream_review(trp_nats_client_t *client);
/* Whether acknowledgements or calls are on their way to a topic. */
bool trp_nats_jetstream_is_busy(const trp_nats_client_t *client);
bool trp_nats_jetstream_has_pulls(const trp_nats_client_t *client);
/* Whether the client has got more entries than it has acknowledged. */
bool trp_nats_jetstream_awaits_acks(const trp_nats_client_t *client);
void trp_nats_jetstream_fini(trp_nats_client_t *client);

#endif
