/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/courier.h"

#include "hub/fanout.h"
#include "hub/presence_state.h"
#include "hub/receipt.h"

typedef struct courier {
    troupe_hub_t *hub;
    trp_hub_shard_t *shard;
} courier_t;

static troupe_err_t courier_init(troupe_actor_t *self, void *state, const void *args)
{
    courier_t *courier = state;
    memcpy(&courier->hub, args, sizeof(courier->hub));
    courier->shard = trp_hub_shard_of(courier->hub, self);
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    options.cluster = true;
    return troupe_subscribe(self, courier->hub->topic, &options);
}

static void courier_on_cast(troupe_actor_t *self, const courier_t *courier, trp_view_t packed)
{
    trp_hub_names_t names;
    trp_hub_cast_t cast;
    if (!trp_hub_cast_unpack(packed, &names, &cast)) {
        trp_hub_drop(courier->shard, TROUPE_EBODY);
        return;
    }
    if (troupe_text_equal(cast.action, TRP_HUB_TEXT(TRP_BULLETIN_NAME))) {
        trp_presence_hear(self, courier->hub, cast.data);
        return;
    }
    trp_hub_fanout_put(courier->shard, &cast, TRP_HUB_TEXT(""));
    if (!troupe_ref_is_none(cast.order.collector)) {
        trp_hub_receipt_report(self, courier->hub, &cast.order,
                               trp_hub_fanout_settle(courier->shard));
    }
}

static troupe_err_t courier_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    const courier_t *courier = state;
    if (trp_hub_is_mail(courier->hub, message, TRP_HUB_MAIL_CAST)) {
        courier_on_cast(self, courier, trp_view_make(message->body, message->size));
    } else if (message->type.id == TROUPE_TYPE_PUBSUB_ACK.id) {
        trp_hub_note_ready(courier->hub);
    }
    return TROUPE_OK;
}

const troupe_behavior_t trp_hub_courier_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "hub courier",
    .state_size = sizeof(courier_t),
    .init = courier_init,
    .receive = courier_receive,
};
