/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Applies a user's rules to JetStream's requests. A NULL user may do everything.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_NATS_JETSTREAM_JS_RIGHTS_H
#define TROUPE_NATS_JETSTREAM_JS_RIGHTS_H

#include "nats/jetstream/js_request.h"
#include "nats/users.h"

/* Returns NULL if the request is allowed, and otherwise the reason, which is static. */
const char *trp_js_check_request(const trp_nats_user_t *user, const trp_js_request_t *request,
                                 trp_view_t subject);
/* Whether a list may show the stream. */
bool trp_js_may_see(const trp_nats_user_t *user, const trp_js_names_t *names);
/* These two check work that is already open. The first returns as trp_js_check_request does. */
const char *trp_js_check_call(const trp_nats_user_t *user, trp_js_call_t call,
                              const trp_js_names_t *names);
bool trp_js_may_pull(const trp_nats_user_t *user, const trp_js_names_t *names);

/* Writes the subject of the consumer's pulls, which rules and errors name. */
trp_view_t trp_js_pull_subject(const trp_js_names_t *names, char room[TRP_JS_SUBJECT_SIZE]);

#endif
