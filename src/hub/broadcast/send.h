/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Where broadcasts begin. */

#ifndef TROUPE_HUB_BROADCAST_SEND_H
#define TROUPE_HUB_BROADCAST_SEND_H

#include "hub/codec/broadcast_message.h"
#include "hub/state.h"

/* Whether what clients would be sent of it is within `message_size_max`. Any thread. */
bool trp_hub_cast_fits(const troupe_hub_t *hub, const trp_hub_cast_t *cast);

/* Checks what the program wants to broadcast; its data may come to lie in `scratch`. Errors of
 * troupe_hub_broadcast. Any thread. */
troupe_err_t trp_hub_cast_of(const troupe_hub_t *hub, const troupe_hub_broadcast_t *broadcast,
                             trp_buf_t *scratch, trp_hub_cast_t *ret_cast);

/* Sends a good cast to all nodes of the hub. In the callbacks of `self`. */
troupe_err_t trp_hub_send(troupe_actor_t *self, troupe_hub_t *hub, const trp_hub_cast_t *cast);

#endif
