/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Lists the durable topics as streams.
 *
 * Thread rule: in a callback of the client's actor. */

#ifndef TROUPE_NATS_JETSTREAM_JS_LIST_H
#define TROUPE_NATS_JETSTREAM_JS_LIST_H

#include "nats/jetstream/js_request.h"
#include "nats/state.h"

/* Begins to answer STREAM_NAMES or STREAM_LIST. False: another list runs, so the request must be tried again. */
bool trp_js_list(trp_nats_client_t *client, const trp_js_request_t *request, trp_view_t reply);
bool trp_js_list_is_running(const trp_nats_client_t *client);

#endif
