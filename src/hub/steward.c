/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/steward.h"

#include "hub/bridge.h"
#include "hub/courier.h"
#include "hub/ferry.h"
#include "hub/receipt.h"
#include "hub/roster.h"
#include "hub/send.h"

typedef struct steward {
    troupe_hub_t *hub;
    trp_hub_receipts_t receipts;
} steward_t;

static troupe_err_t steward_spawn_couriers(troupe_actor_t *self, troupe_hub_t *hub)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    options.args = &hub;
    options.args_size = sizeof(hub);
    troupe_err_t err = TROUPE_OK;
    for (uint32_t i = 0; err == TROUPE_OK && i < hub->couriers_len; i++) {
        options.place = TROUPE_PLACE(i);
        err = troupe_spawn(self, &trp_hub_courier_behavior, &options,
                           &hub->shards[hub->runtime->groups[0].first + i].courier);
    }
    return err;
}

static troupe_err_t steward_init(troupe_actor_t *self, void *state, const void *args)
{
    steward_t *steward = state;
    memcpy(&steward->hub, args, sizeof(steward->hub));
    steward->hub->steward = troupe_self(self);
    trp_hub_receipts_init(&steward->receipts, steward->hub);
    troupe_err_t err = trp_roster_spawn(self, steward->hub);
    if (err == TROUPE_OK && steward->hub->bridge != NULL) {
        err = trp_ferry_spawn(self, steward->hub->bridge);
    }
    return err == TROUPE_OK ? steward_spawn_couriers(self, steward->hub) : err;
}

static void steward_on_post(troupe_actor_t *self, troupe_hub_t *hub, trp_view_t packed)
{
    trp_hub_names_t names;
    trp_hub_cast_t cast;
    troupe_err_t err =
        trp_hub_cast_unpack(packed, &names, &cast) ? trp_hub_send(self, hub, &cast) : TROUPE_EBODY;
    if (err != TROUPE_OK) {
        trp_hub_drop(trp_hub_shard_of(hub, self), err);
    }
}

static troupe_err_t steward_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    steward_t *steward = state;
    if (trp_hub_is_mail(steward->hub, message, TRP_HUB_MAIL_CAST)) {
        steward_on_post(self, steward->hub, trp_view_make(message->body, message->size));
    } else {
        trp_hub_receipts_take(self, &steward->receipts, message);
    }
    return TROUPE_OK;
}

static void steward_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)reason;
    steward_t *steward = state;
    trp_bridge_stop(steward->hub);
    trp_hub_receipts_fini(&steward->receipts);
}

const troupe_behavior_t trp_hub_steward_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "hub",
    .state_size = sizeof(steward_t),
    .init = steward_init,
    .receive = steward_receive,
    .stop = steward_stop,
};
