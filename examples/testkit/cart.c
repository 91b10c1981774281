/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The actor under test. It knows nothing of the simulator. */

#include "cart.h"

#include <troupe/timer.h>

#define CART_EXPIRY_MS (30 * 60 * 1000)
#define CART_TIMER 1

static troupe_err_t cart_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    troupe_ref_t *customer = state;
    if (message->type.id == TROUPE_TYPE_TEXT.id) { /* An item. The timer starts again. */
        *customer = message->sender;
        return troupe_timer_once(self, CART_TIMER, CART_EXPIRY_MS, TROUPE_TYPE_BYTES, NULL, 0);
    }

    troupe_stop(self);
    return troupe_tell(self, *customer, TROUPE_TYPE_TEXT, "expired", strlen("expired"));
}

const troupe_behavior_t cart_behavior = {
    .name = "cart",
    .state_size = sizeof(troupe_ref_t),
    .receive = cart_receive,
};
