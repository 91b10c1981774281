/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writes what a JetStream client gets: replies in JSON, statuses and entries.
 *
 * Thread rule: in a callback of the client's actor. */

#ifndef TROUPE_NATS_JETSTREAM_JS_REPLY_H
#define TROUPE_NATS_JETSTREAM_JS_REPLY_H

#include "nats/jetstream/js_request.h"
#include "nats/state.h"

/* Replies with JetStream's error object, and with the headers of trp_nats_answer. `text` may be NULL or empty. */
void trp_js_reply_error(trp_nats_client_t *client, trp_view_t reply, troupe_err_t error,
                        const char *text);
/* Refuses an append that expects another stream. */
void trp_js_reply_wrong_stream(trp_nats_client_t *client, trp_view_t reply);
/* Answers INFO, STREAM_NAMES or STREAM_CREATE. These calls read and change nothing. */
void trp_js_reply_at_once(trp_nats_client_t *client, trp_view_t reply,
                          const trp_js_request_t *request);
void trp_js_reply_stored(trp_nats_client_t *client, trp_view_t reply, const char *topic,
                         uint64_t seq, bool is_duplicate);
/* `answer` is the topic's answer to a DESCRIBE or a CONFIGURE. */
void trp_js_reply_consumer(trp_nats_client_t *client, trp_view_t reply, const trp_js_names_t *names,
                           const trp_durable_frame_t *answer);

/* Sends a status such as "404 No Messages" for a pull. `unsent`, unless 0, is the number of entries that the pull
 * did not get. */
void trp_js_reply_status(trp_nats_client_t *client, trp_view_t reply, const char *status,
                         uint64_t unsent);
/* Sends an entry of the answer to a PULL. False: there is no memory, or the output has refused it. */
bool trp_js_reply_entry(trp_nats_client_t *client, trp_nats_subscription_t *subscription,
                        const trp_js_names_t *names, const trp_durable_frame_t *answer,
                        const trp_durable_entry_t *entry);

#endif
