/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Delivers a client's events to its callback or its queue.
 *
 * Thread rule: the client's dispatcher. */

#ifndef TROUPE_HUB_CLIENT_CLIENT_EVENTS_H
#define TROUPE_HUB_CLIENT_CLIENT_EVENTS_H

#include <troupe/hub.h>

static inline troupe_hub_event_t trp_hub_client_event_make(troupe_hub_event_kind_t kind)
{
    return (troupe_hub_event_t){.kind = kind, .action = "", .data = TROUPE_TEXT(""), .group = "", .text = ""};
}

void trp_hub_client_emit(troupe_hub_client_t *client, const troupe_hub_event_t *event);

/* If the state changes, emits an event with the client's `reason`. */
void trp_hub_client_set_state(troupe_hub_client_t *client, troupe_hub_client_state_t state);

#endif
