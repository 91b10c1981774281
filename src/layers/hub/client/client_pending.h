/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A client's pending calls, and the effect of their results on its token and groups.
 *
 *     waiting --- its turn ---> sent --- answer ---> ended
 *        ^                       |
 *        +-------- retry --------+
 *
 * Thread rule: the client's dispatcher. */

#ifndef TROUPE_HUB_CLIENT_CLIENT_PENDING_H
#define TROUPE_HUB_CLIENT_CLIENT_PENDING_H

#include "hub/client/client_call.h"

/* The next call to send, or NULL. */
trp_hub_client_call_t *trp_hub_client_pending_first(troupe_hub_client_t *client);
/* The sent call with this id, or NULL. */
trp_hub_client_call_t *trp_hub_client_pending_find(const troupe_hub_client_t *client, const char *id);
/* Whether the call must wait for another call about its group. */
bool trp_hub_client_pending_is_blocked(const trp_hub_client_call_t *call);

/* Queues the call in its original order, and sets its alarm. */
void trp_hub_client_pending_wait(trp_hub_client_call_t *call);
/* Sends the call with a new id, and sets its alarm. After an error it stays queued. */
troupe_err_t trp_hub_client_pending_send(trp_hub_client_call_t *call);
/* Queues a sent call again if it has retries left, and ends it otherwise. */
void trp_hub_client_pending_retry(trp_hub_client_call_t *call, const trp_hub_client_outcome_t *outcome);
/* The same for all sent calls. */
void trp_hub_client_pending_retry_all(troupe_hub_client_t *client, const trp_hub_client_outcome_t *outcome);
/* Queues the program's calls again that were sent after the socket's first `read_len` messages. This is no retry. */
void trp_hub_client_pending_recall(troupe_hub_client_t *client, uint64_t read_len);
void trp_hub_client_pending_end(trp_hub_client_call_t *call, const trp_hub_client_outcome_t *outcome);
void trp_hub_client_pending_end_all(troupe_hub_client_t *client, const trp_hub_client_outcome_t *outcome);

/* Lets a command that was sent wait again, for the rest of its `wait_ms`. */
void trp_hub_client_pending_postpone(trp_hub_client_call_t *command);

#endif
