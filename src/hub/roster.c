/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/roster.h"

#include <inttypes.h>

#include <troupe/cluster.h>
#include <troupe/timer.h>

#include "hub/bridge_state.h"
#include "hub/herald.h"
#include "hub/presence_state.h"
#include "hub/send.h"

#define ROSTER_TICK_KEY 1u
/* What it does for one message; then others have their turn, and it can be parked. */
#define ROSTER_BULLETINS_MAX 4u
#define ROSTER_CHANGES_MAX 1024u

typedef struct roster {
    troupe_actor_t *self;
    troupe_hub_t *hub;
    trp_hub_shard_t *shard;
    trp_herald_t herald;
    troupe_type_t member_event; /* Zero: it does not follow a cluster. */
    uint64_t troubles;          /* That were logged. */
} roster_t;

/* ---- work ------------------------------------------------------------------------------------ */

/* One that is not sent is a hole for the others, which they mend. A backplane that is away is not
 * offered it, or all their clients would be told of a gap in which they have missed nothing. */
static void roster_send(const roster_t *roster, troupe_text_t bulletin)
{
    if (roster->hub->bridge != NULL && !trp_bridge_is_connected(roster->hub->bridge)) {
        return;
    }
    const trp_hub_cast_t cast = {
        .to = {.kind = TROUPE_HUB_CONNECTION, .id = TROUPE_TEXT(TRP_BULLETIN_NAME)},
        .action = TROUPE_TEXT(TRP_BULLETIN_NAME),
        .data = bulletin,
    };
    troupe_err_t err = trp_hub_send(roster->self, roster->hub, &cast);
    if (err != TROUPE_OK) {
        trp_hub_drop(roster->shard, err);
    }
}

/* This and the next return whether there may be more to do now. What they use behind the lock stays
 * as it is, since nobody else writes bulletins or retires changes. */
static bool roster_send_next(roster_t *roster)
{
    const troupe_text_t bulletin = trp_census_write(trp_presence_lock(roster->hub));
    trp_presence_unlock(roster->hub);
    if (bulletin.size > 0) {
        roster_send(roster, bulletin);
    }
    return bulletin.size > 0;
}

static bool roster_tell_next(roster_t *roster)
{
    trp_change_t *change = trp_change_oldest(&trp_presence_lock(roster->hub)->untold);
    trp_presence_unlock(roster->hub);
    if (change == NULL || trp_herald_tell(&roster->herald, change) != TROUPE_OK) {
        return false; /* The next tick tries again. */
    }
    trp_census_t *census = trp_presence_lock(roster->hub);
    trp_attendance_retire(&census->attendance, &census->untold);
    trp_presence_unlock(roster->hub);
    return true;
}

static void roster_repeat(roster_t *roster, bool (*step)(roster_t *roster), uint32_t times_max)
{
    for (uint32_t i = 0; i < times_max; i++) {
        if (!step(roster)) {
            return;
        }
    }
    trp_presence_wake(roster->self, roster->hub);
}

/* ---- messages -------------------------------------------------------------------------------- */

static void roster_on_tick(roster_t *roster)
{
    trp_census_t *census = trp_presence_lock(roster->hub);
    trp_census_tick(census);
    const troupe_hub_presence_info_t info = census->info;
    trp_presence_unlock(roster->hub);
    if (info.expired + info.refused > roster->troubles) {
        roster->troubles = info.expired + info.refused;
        TRP_HUB_LOG(roster->shard, TROUPE_LOG_WARN, "presence.incomplete",
                    "expired=%" PRIu64 " refused=%" PRIu64 " text=\"%s\"", info.expired,
                    info.refused, "nodes fell silent, or there was no room for members");
    }
}

static void roster_take(roster_t *roster, const troupe_message_t *message)
{
    const troupe_hub_t *hub = roster->hub;
    if (trp_hub_is_mail(hub, message, TRP_HUB_MAIL_OVERDUE)) {
        roster_on_tick(roster);
    } else if (trp_hub_is_mail(hub, message, TRP_HUB_MAIL_WATCH) &&
               message->size <= TROUPE_HUB_NAME_SIZE_MAX) {
        trp_herald_watch(&roster->herald, message->sender,
                         (troupe_text_t){message->body, message->size});
    } else if (trp_hub_is_mail(hub, message, TRP_HUB_MAIL_UNWATCH)) {
        trp_herald_unwatch(&roster->herald, message->sender);
    } else if (message->type.id == roster->member_event.id &&
               message->size == sizeof(troupe_member_event_t)) {
        const troupe_member_event_t *event = message->body;
        trp_census_dismiss(trp_presence_lock(hub), event->member.uid);
        trp_presence_unlock(hub);
    }
}

static troupe_err_t roster_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    (void)self;
    roster_t *roster = state;
    roster_take(roster, message);
    /* Relaxed: see trp_presence_wake. */
    atomic_store_explicit(&roster->hub->presence->is_woken, false, memory_order_relaxed);
    roster_repeat(roster, roster_send_next, ROSTER_BULLETINS_MAX);
    roster_repeat(roster, roster_tell_next, ROSTER_CHANGES_MAX);
    return TROUPE_OK;
}

static troupe_err_t roster_signal(troupe_actor_t *self, void *state, const troupe_signal_t *signal)
{
    (void)self;
    roster_t *roster = state;
    trp_herald_unwatch(&roster->herald, signal->who);
    return TROUPE_OK;
}

/* ---- life ------------------------------------------------------------------------------------ */

static troupe_err_t roster_follow_cluster(roster_t *roster)
{
    const troupe_hub_t *hub = roster->hub;
    if (hub->bridge != NULL ||
        troupe_cluster_event_type(hub->runtime->node, &roster->member_event) != TROUPE_OK) {
        return TROUPE_OK;
    }
    return troupe_cluster_subscribe(roster->self,
                                    TROUPE_MEMBER_EVENT_BIT(TROUPE_MEMBER_EVENT_DOWN) |
                                        TROUPE_MEMBER_EVENT_BIT(TROUPE_MEMBER_EVENT_REMOVED));
}

static troupe_err_t roster_init(troupe_actor_t *self, void *state, const void *args)
{
    roster_t *roster = state;
    memcpy(&roster->hub, args, sizeof(roster->hub));
    roster->self = self;
    roster->shard = trp_hub_shard_of(roster->hub, self);
    trp_herald_init(&roster->herald, self, roster->hub);
    troupe_err_t err = troupe_timer_every(self, ROSTER_TICK_KEY, TRP_CENSUS_TICK_MS,
                                          roster->hub->types[TRP_HUB_MAIL_OVERDUE], NULL, 0);
    if (err == TROUPE_OK) {
        err = roster_follow_cluster(roster);
    }
    if (err == TROUPE_OK) {
        trp_hub_note_ready(roster->hub);
    }
    return err;
}

/* A cluster was left before this, and needs no good-bye. */
static void roster_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)reason;
    roster_t *roster = state;
    trp_herald_fini(&roster->herald);
    if (roster->hub->bridge != NULL) {
        const troupe_text_t bye = trp_census_write_bye(trp_presence_lock(roster->hub));
        trp_presence_unlock(roster->hub);
        roster_send(roster, bye);
    }
}

/* On the steward's dispatcher it gets no message before that has noted who the couriers are. */
troupe_err_t trp_roster_spawn(troupe_actor_t *self, troupe_hub_t *hub)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(troupe_behavior_t),
        .name = "hub roster",
        .state_size = sizeof(roster_t),
        .init = roster_init,
        .receive = roster_receive,
        .signal = roster_signal,
        .stop = roster_stop,
    };
    const troupe_spawn_options_t options = {.size = sizeof(options),
                                            .name = "roster",
                                            .args = &hub,
                                            .args_size = sizeof(hub),
                                            .place = TROUPE_PLACE_SAME};
    if (hub->presence == NULL) {
        return TROUPE_OK;
    }
    atomic_fetch_add(&hub->unready, 1);
    return troupe_spawn(self, &behavior, &options, &hub->presence->roster);
}
