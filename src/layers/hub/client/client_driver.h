/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decides when a client connects, gives up, and what it sends next.
 *
 *     idle -> connecting -> connected <-> reconnecting
 *               ^   |           |              |
 *               |   v           v              |
 *               disconnected <-----------------+          any -> disposed
 *
 * Thread rule: the client's dispatcher, in an actor's callback or not. */

#ifndef TROUPE_HUB_CLIENT_CLIENT_DRIVER_H
#define TROUPE_HUB_CLIENT_CLIENT_DRIVER_H

#include "hub/client/client_call.h"

/* Takes ownership of a call from the program. */
void trp_hub_client_take(trp_hub_client_call_t *call);

/* Sends what can be sent now. */
void trp_hub_client_pump(troupe_hub_client_t *client);

/* Gives up a lost or unusable socket. The connector then opens another. */
void trp_hub_client_drop(troupe_hub_client_t *client, const char *text);

/* Ends all calls with `reason`. The state becomes DISPOSED for ESTOPPED, and DISCONNECTED otherwise. */
void trp_hub_client_halt(troupe_hub_client_t *client, troupe_err_t reason, const char *text);

#endif
