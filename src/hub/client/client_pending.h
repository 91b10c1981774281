/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The calls of a client that have not ended, and what their ends mean for its token and groups.
 *
 *     waiting --- its turn ---> sent --- answer ---> ended
 *        ^                       |
 *        +-------- retry --------+
 *
 * Thread rule: the client's dispatcher. */

#ifndef TROUPE_HUB_CLIENT_CLIENT_PENDING_H
#define TROUPE_HUB_CLIENT_CLIENT_PENDING_H

#include "hub/client/client_call.h"

/* The one whose turn is next; NULL: none waits. */
trp_hubc_call_t *trp_hubc_pending_first(troupe_hub_client_t *client);
/* The one that was sent with this id; NULL: none. */
trp_hubc_call_t *trp_hubc_pending_find(const troupe_hub_client_t *client, const char *id);
/* Whether it has to wait for another call about its group. */
bool trp_hubc_pending_is_blocked(const trp_hubc_call_t *call);

/* Puts it among those that wait, and sets its alarm. */
void trp_hubc_pending_wait(trp_hubc_call_t *call);
/* Sends it with a new id, and sets its alarm. After an error it waits as before. */
troupe_err_t trp_hubc_pending_send(trp_hubc_call_t *call);
/* It was sent, and gets no answer: it waits again if it may, or ends. */
void trp_hubc_pending_retry(trp_hubc_call_t *call, const trp_hubc_outcome_t *outcome);
/* The same of all that were sent. */
void trp_hubc_pending_retry_all(troupe_hub_client_t *client, const trp_hubc_outcome_t *outcome);
void trp_hubc_pending_end(trp_hubc_call_t *call, const trp_hubc_outcome_t *outcome);
void trp_hubc_pending_end_all(troupe_hub_client_t *client, const trp_hubc_outcome_t *outcome);

#endif
