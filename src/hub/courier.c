/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/courier.h"

#include "hub/circle.h"
#include "hub/fanout.h"
#include "hub/numbered.h"
#include "hub/pace.h"
#include "hub/presence_state.h"
#include "hub/receipt.h"
#include "hub/replays.h"
#include "net/gateway/websocket/websocket_write.h"
#include "pubsub/history/history.h"

typedef struct courier {
    troupe_hub_t *hub;
    trp_hub_shard_t *shard;
    trp_hub_replays_t replays;
    bool is_overrun; /* Its mailbox is in an episode of being full. */
} courier_t;

static troupe_err_t courier_init(troupe_actor_t *self, void *state, const void *args)
{
    courier_t *courier = state;
    memcpy(&courier->hub, args, sizeof(courier->hub));
    courier->shard = trp_hub_shard_of(courier->hub, self);
    trp_hub_replays_init(&courier->replays, self, courier->hub);
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    options.cluster = true;
    /* The acknowledgement of the second says that the first is in effect too. */
    troupe_err_t err = trp_hub_numbered_subscribe(self, courier->hub);
    if (err == TROUPE_OK) {
        err = troupe_subscribe(self, courier->hub->topic, &options);
    }
    courier->shard->courier_cell = err == TROUPE_OK ? self : NULL;
    return err;
}

/* `position` is NULL unless it is an entry of a history. */
static void courier_on_cast(troupe_actor_t *self, const courier_t *courier, trp_view_t packed,
                            const troupe_history_position_t *position)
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
    if (position != NULL) {
        trp_hub_numbered_put(courier->shard, &cast, *position);
    } else {
        trp_hub_fanout_put(courier->shard, &cast, TRP_HUB_TEXT(""));
    }
    if (!troupe_ref_is_none(cast.order.collector)) {
        trp_hub_receipt_report(self, courier->hub, &cast.order,
                               trp_hub_fanout_settle(courier->shard));
    }
}

static void courier_on_note(troupe_actor_t *self, courier_t *courier, trp_note_t *note)
{
    trp_history_entry_t entry;
    if (note->kind == TRP_NOTE_REPLAY) {
        trp_hub_replays_take(&courier->replays, note);
    } else if (trp_history_entry_take(&note->entries, &entry)) {
        courier_on_cast(self, courier, entry.body, &note->position);
    }
}

/* Nobody knows whom the casts were for that its mailbox has dropped. So all are told, when that
 * begins and when it is over. */
static void courier_tell_overrun(const troupe_actor_t *self, courier_t *courier)
{
    static const trp_hub_cast_t gap = {.action = TROUPE_TEXT("@gap")};
    const bool is_overrun = self->mail_len > 0 && (self->flags & TRP_CELL_FULL) != 0;
    if (is_overrun == courier->is_overrun) {
        return;
    }
    courier->is_overrun = is_overrun;
    trp_hub_fanout_put(courier->shard, &gap, TRP_HUB_TEXT(""));
    if (is_overrun) {
        trp_hub_drop(courier->shard, TROUPE_EFULL);
    }
}

static troupe_err_t courier_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    courier_t *courier = state;
    trp_note_t note;
    if (trp_hub_is_mail(courier->hub, message, TRP_HUB_MAIL_CAST)) {
        courier_on_cast(self, courier, trp_view_make(message->body, message->size), NULL);
    } else if (trp_history_unpack(self, message, &note) == TROUPE_OK) {
        courier_on_note(self, courier, &note);
    } else if (trp_hub_is_resume(courier->hub, message)) {
        trp_hub_replays_add(&courier->replays, message->sender, message->body);
    } else if (trp_hub_is_mail(courier->hub, message, TRP_HUB_MAIL_WAKE)) {
        trp_hub_replays_tick(&courier->replays);
    } else if (message->type.id == TROUPE_TYPE_PUBSUB_ACK.id) {
        trp_hub_note_ready(courier->hub);
    }
    courier_tell_overrun(self, courier);
    trp_hub_pace_courier(courier->shard);
    return TROUPE_OK;
}

static void connection_dismiss(trp_hub_connection_t *connection, void *courier)
{
    if (connection->socket != NULL) {
        trp_ws_part(connection->socket, TROUPE_CLOSE_GOING_AWAY, TRP_HUB_VIEW("the hub has ended"));
    }
    troupe_poison(courier, troupe_self(connection->self));
}

/* Its connections would hear nothing any more, and not know it. */
static void courier_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)reason;
    courier_t *courier = state;
    trp_hub_shard_t *shard = courier->shard;
    shard->courier_cell = NULL;
    trp_parking_release(shard->d, &shard->senders);
    trp_hub_circles_walk(shard, TRP_HUB_OWNER, &(troupe_hub_target_t){.kind = TROUPE_HUB_ALL},
                         connection_dismiss, self);
    trp_hub_replays_fini(&courier->replays);
}

const troupe_behavior_t trp_hub_courier_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "hub courier",
    .state_size = sizeof(courier_t),
    .init = courier_init,
    .receive = courier_receive,
    .stop = courier_stop,
};
