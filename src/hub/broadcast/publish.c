/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/broadcast/publish.h"

#include "hub/broadcast/backpressure.h"
#include "hub/history/append.h"

troupe_err_t trp_hub_spread(troupe_actor_t *self, troupe_hub_t *hub, const trp_hub_cast_t *cast)
{
    trp_buf_t *packed = trp_hub_buffer(trp_hub_shard_of(hub, self), TRP_HUB_BUFFER_CAST);
    troupe_err_t err = trp_hub_cast_pack(cast, packed);
    if (err != TROUPE_OK) {
        return err;
    }
    trp_hub_pace_sender(trp_hub_shard_of(hub, self));
    if (trp_hub_is_numbered(hub, cast)) {
        return trp_hub_numbered_append(self, hub, cast->to.id, trp_buf_view(packed));
    }
    return troupe_publish(self, hub->topic, hub->types[TRP_HUB_MAIL_CAST], packed->data,
                          packed->size);
}
