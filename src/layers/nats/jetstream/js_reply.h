/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writes what a JetStream client gets: replies in JSON, statuses and entries.
 *
 * Thread rule: a function that takes a client runs in a callback of the client's actor. The others are pure. */

#ifndef TROUPE_NATS_JETSTREAM_JS_REPLY_H
#define TROUPE_NATS_JETSTREAM_JS_REPLY_H

#include "base/json_writer.h"
#include "nats/jetstream/js_request.h"
#include "nats/state.h"

/* Replies with JetStream's error object, and with the headers of trp_nats_answer. `text` may be NULL or empty. For an
 * append, `call` is TRP_JS_UNKNOWN. */
void trp_js_reply_error(trp_nats_client_t *client, trp_view_t reply, trp_js_call_t call, troupe_err_t error,
                        const char *text);
/* Refuses an append that expects another stream. */
void trp_js_reply_wrong_stream(trp_nats_client_t *client, trp_view_t reply);
/* Answers INFO, STREAM_CREATE or a lookup. These calls read and change nothing. */
void trp_js_reply_at_once(trp_nats_client_t *client, trp_view_t reply, const trp_js_request_t *request);
void trp_js_reply_stored(trp_nats_client_t *client, trp_view_t reply, const char *topic, uint64_t seq,
                         bool is_duplicate);
void trp_js_reply_consumer(trp_nats_client_t *client, trp_view_t reply, trp_js_call_t call, const trp_js_names_t *names,
                           const trp_durable_described_t *answer);
void trp_js_reply_deleted(trp_nats_client_t *client, trp_view_t reply);

/* A topic, as far as a stream shows it. All zeros describe an empty topic. */
typedef struct trp_js_stream {
    uint64_t last_seq;
    uint64_t last_ms;
    uint64_t len;
    uint64_t size;
    uint64_t consumers_len;
    trp_js_limits_t limits;
} trp_js_stream_t;

trp_js_stream_t trp_js_stream_from_info(const trp_durable_topic_info_t *info);
/* Writes the members of a stream's description into the open object. */
void trp_js_write_stream(trp_json_t *json, const trp_js_names_t *names, const trp_js_stream_t *stream);
void trp_js_reply_stream(trp_nats_client_t *client, trp_view_t reply, trp_js_call_t call, const trp_js_names_t *names,
                         const trp_js_stream_t *stream);
/* Opens the object of a reply, and writes its `type`. */
void trp_js_write_begin(trp_json_t *json, trp_js_call_t call);

#define TRP_JS_FORBIDDEN "409 Permissions Violation"

/* Sends a status such as "404 No Messages" for a pull. `unsent`, unless 0, is the number of entries that the pull
 * did not get. */
void trp_js_reply_status(trp_nats_client_t *client, trp_view_t reply, const char *status, uint64_t unsent);
/* Sends an entry of the answer to a PULL. False: there is no memory, or the output has refused it. */
bool trp_js_reply_entry(trp_nats_client_t *client, trp_nats_subscription_t *subscription, const trp_js_names_t *names,
                        const trp_durable_pulled_t *answer, const trp_durable_entry_t *entry);

/* ---- js list --------------------------------------------------------------------------------- */

/* Lists the durable topics as streams.
 *
 * Thread rule: in a callback of the client's actor. */

/* Begins to answer STREAM_NAMES or STREAM_LIST. False: another list runs, so the request must be tried again. */
bool trp_js_list(trp_nats_client_t *client, const trp_js_request_t *request, trp_view_t reply);
bool trp_js_list_is_running(const trp_nats_client_t *client);

#endif
