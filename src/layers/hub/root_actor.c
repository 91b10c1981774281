/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/root_actor.h"

#include "hub/backplane/bridge.h"
#include "hub/backplane/inbound_actor.h"
#include "hub/broadcast/receipt.h"
#include "hub/broadcast/send.h"
#include "hub/broadcast/shard_actor.h"
#include "hub/presence/sync_actor.h"

typedef struct root_actor {
    troupe_hub_t *hub;
    trp_hub_receipts_t receipts;
} root_actor_t;

static troupe_err_t root_actor_spawn_shard_actors(troupe_actor_t *self, troupe_hub_t *hub)
{
    troupe_spawn_options_t options = TRP_SPAWN_WITH(hub);
    troupe_err_t err = TROUPE_OK;
    for (uint32_t i = 0; err == TROUPE_OK && i < hub->shard_actors_len; i++) {
        options.place = TROUPE_PLACE(i);
        err = troupe_spawn(self, &trp_hub_shard_actor_behavior, &options,
                           &hub->shards[hub->runtime->groups[0].first + i].shard_actor);
    }
    return err;
}

static troupe_err_t root_actor_init(troupe_actor_t *self, void *state, const void *args)
{
    root_actor_t *root_actor = state;
    memcpy(&root_actor->hub, args, sizeof(root_actor->hub));
    root_actor->hub->root_actor = troupe_self(self);
    trp_hub_receipts_init(&root_actor->receipts, root_actor->hub);
    troupe_err_t err = trp_sync_actor_spawn(self, root_actor->hub);
    if (err == TROUPE_OK && root_actor->hub->bridge != NULL) {
        err = trp_inbound_actor_spawn(self, root_actor->hub->bridge);
    }
    TROUPE_TRY(err);
    return root_actor_spawn_shard_actors(self, root_actor->hub);
}

static void root_actor_on_post(troupe_actor_t *self, troupe_hub_t *hub, trp_view_t packed)
{
    trp_hub_names_t names;
    trp_hub_cast_t cast;
    troupe_err_t err =
        trp_hub_cast_unpack(packed, &names, &cast) ? trp_hub_send(self, hub, &cast) : TROUPE_EBODY;
    if (err != TROUPE_OK) {
        trp_hub_drop(trp_hub_shard_of(hub, self), err);
    }
}

static troupe_err_t root_actor_receive(troupe_actor_t *self, void *state,
                                       const troupe_message_t *message)
{
    root_actor_t *root_actor = state;
    if (trp_hub_is_mail(root_actor->hub, message, TRP_HUB_MAIL_CAST)) {
        root_actor_on_post(self, root_actor->hub, trp_view_make(message->body, message->size));
    } else {
        trp_hub_receipts_take(self, &root_actor->receipts, message);
    }
    return TROUPE_OK;
}

static void root_actor_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)reason;
    root_actor_t *root_actor = state;
    trp_bridge_stop(root_actor->hub);
    trp_hub_receipts_fini(&root_actor->receipts);
}

const troupe_behavior_t trp_hub_root_actor_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "hub",
    .state_size = sizeof(root_actor_t),
    .init = root_actor_init,
    .receive = root_actor_receive,
    .stop = root_actor_stop,
};
