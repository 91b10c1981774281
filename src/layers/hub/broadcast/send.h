/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Validating and sending broadcasts. */

#ifndef TROUPE_HUB_BROADCAST_SEND_H
#define TROUPE_HUB_BROADCAST_SEND_H

#include "hub/codec/broadcast_message.h"
#include "hub/state.h"

/* Whether the broadcast's envelope fits in `message_size_max` and, if it has one, in its history. Any thread. */
bool trp_hub_broadcast_fits(const troupe_hub_t *hub, const trp_hub_broadcast_t *broadcast);

/* Validates a program's broadcast and converts it to the inner form, which may point into `scratch`. Errors of
 * troupe_hub_broadcast. Any thread. */
troupe_err_t trp_hub_broadcast_of(const troupe_hub_t *hub, const troupe_hub_broadcast_t *broadcast, trp_buf_t *scratch,
                                  trp_hub_broadcast_t *ret_broadcast);

/* Sends a valid broadcast to all nodes of the hub. In the callbacks of `self`. */
troupe_err_t trp_hub_send(troupe_actor_t *self, troupe_hub_t *hub, const trp_hub_broadcast_t *broadcast);

/* Has the root actor send the broadcast. Errors as troupe_hub_post. Any thread. */
troupe_err_t trp_hub_post(troupe_hub_t *hub, const trp_hub_broadcast_t *broadcast, uint32_t timeout_ms);

#endif
