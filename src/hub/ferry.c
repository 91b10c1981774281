/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Whatever the ferry is told, it looks at everything; so what fails for want of memory is simply
 * left for the next tick. */

#include "hub/ferry.h"

#include <troupe/timer.h>

#include "actor/threads/external_send.h"
#include "hub/bridge_out.h"
#include "hub/receipt.h"
#include "hub/spread.h"

/* A gap makes clients fetch their state, which a node that drops can least afford: but for the end
 * of an outage there is one for each tick at most, and one notice. */
#define FERRY_TICK_MS 500u
#define FERRY_TICK_KEY 1u

typedef struct ferry {
    troupe_actor_t *self;
    troupe_hub_t *hub;
    trp_bridge_t *bridge;
    uint64_t changes;  /* Of the connection, that were told. */
    uint32_t gap;      /* The causes of one that is yet to be told. */
    bool has_told_gap; /* Since the last tick. */
    uint64_t spread;   /* Casts so far; the next two count the same. */
    uint64_t fenced;
    uint64_t delivered;
} ferry_t;

/* ---- events ---------------------------------------------------------------------------------- */

static void ferry_tell(const ferry_t *ferry, troupe_backplane_event_kind_t kind, uint32_t causes)
{
    const troupe_backplane_policy_t *policy = &ferry->bridge->policy;
    const troupe_backplane_event_t event = {kind, causes};
    if (policy->on_event != NULL) {
        policy->on_event(ferry->self, &event, policy->context);
    }
}

/* They alternate, and the last one is known. */
static void ferry_tell_changes(ferry_t *ferry)
{
    const uint64_t phase = atomic_load(&ferry->bridge->phase);
    while (ferry->changes < phase / 2) {
        const uint64_t later = phase / 2 - ++ferry->changes;
        if ((phase + later) % 2 == 1) {
            trp_bridge_send_notice(ferry->bridge);
            ferry_tell(ferry, TROUPE_BACKPLANE_CONNECTED, 0);
        } else {
            ferry_tell(ferry, TROUPE_BACKPLANE_DISCONNECTED, 0);
        }
    }
}

static void ferry_tell_gap(ferry_t *ferry)
{
    const trp_hub_cast_t gap = {.action = TROUPE_TEXT(TRP_BRIDGE_GAP)};
    const bool is_due = !ferry->has_told_gap || (ferry->gap & TROUPE_BACKPLANE_GAP_OUTAGE) != 0;
    if (ferry->gap == 0 || !is_due || trp_hub_spread(ferry->self, ferry->hub, &gap) != TROUPE_OK) {
        return;
    }
    atomic_fetch_add(&ferry->bridge->gaps, 1);
    ferry_tell(ferry, TROUPE_BACKPLANE_GAP, ferry->gap);
    ferry->gap = 0;
    ferry->has_told_gap = true;
}

/* ---- deliveries ------------------------------------------------------------------------------ */

static troupe_err_t ferry_spread(ferry_t *ferry, const trp_bridge_item_t *item)
{
    trp_hub_names_t names;
    trp_hub_cast_t cast;
    const bool is_good = trp_hub_cast_unpack(trp_view_make(item->cast, item->size), &names, &cast);
    TRP_ASSERT(is_good);
    if (troupe_text_equal(cast.action, TRP_HUB_TEXT(TRP_BRIDGE_GAP))) {
        ferry->gap |= TROUPE_BACKPLANE_GAP_REMOTE;
        return TROUPE_OK;
    }
    return trp_hub_spread(ferry->self, ferry->hub, &cast);
}

/* False: there is no more to be done now. */
static bool ferry_carry_next(ferry_t *ferry)
{
    trp_bridge_queue_t *queue = &ferry->bridge->queue;
    trp_bridge_item_t *item = trp_bridge_queue_take(queue, &ferry->gap);
    ferry_tell_changes(ferry); /* Here, so that a reconnect comes before its gap. */
    ferry_tell_gap(ferry);
    if (item == NULL) {
        return false;
    }
    troupe_err_t err = ferry_spread(ferry, item);
    trp_bridge_queue_free(queue, item);
    if (err != TROUPE_OK) {
        ferry->gap |= TROUPE_BACKPLANE_GAP_DROPPED;
        trp_hub_drop(trp_hub_shard_of(ferry->hub, ferry->self), err);
        trp_bridge_queue_finish(queue, 0, 1);
        return false;
    }
    ferry->spread++;
    return true;
}

static void ferry_fence(ferry_t *ferry)
{
    trp_hub_cast_t fence = {.to = {.kind = TROUPE_HUB_GROUPS}, .action = TROUPE_TEXT("@fence")};
    if (ferry->fenced == ferry->spread ||
        trp_hub_receipt_expect(ferry->self, ferry->hub, ferry->spread, &fence.order) != TROUPE_OK) {
        return;
    }
    if (trp_hub_spread(ferry->self, ferry->hub, &fence) == TROUPE_OK) {
        ferry->fenced = ferry->spread;
    } else {
        trp_hub_receipt_cancel(ferry->self, ferry->hub, &fence.order);
    }
}

/* One that is overdue frees no places, or the mailbox of a stuck courier would grow for ever. */
static void ferry_on_receipt(ferry_t *ferry, const troupe_hub_receipt_t *receipt)
{
    if (receipt->error == TROUPE_OK && receipt->tag > ferry->delivered &&
        receipt->tag <= ferry->spread) {
        trp_bridge_queue_finish(&ferry->bridge->queue, receipt->tag - ferry->delivered, 0);
        ferry->delivered = receipt->tag;
    }
}

/* ---- the actor ------------------------------------------------------------------------------- */

static void ferry_on_tick(ferry_t *ferry)
{
    ferry->has_told_gap = false;
    ferry->fenced = ferry->delivered; /* A fence or its receipt may have been shed. */
    trp_bridge_send_notice(ferry->bridge);
}

static troupe_err_t ferry_init(troupe_actor_t *self, void *state, const void *args)
{
    ferry_t *ferry = state;
    memcpy(&ferry->bridge, args, sizeof(ferry->bridge));
    ferry->self = self;
    ferry->hub = ferry->bridge->hub;
    return troupe_timer_every(self, FERRY_TICK_KEY, FERRY_TICK_MS,
                              ferry->hub->types[TRP_HUB_MAIL_OVERDUE], NULL, 0);
}

static troupe_err_t ferry_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    (void)self;
    ferry_t *ferry = state;
    const troupe_hub_receipt_t *receipt = troupe_hub_receipt(ferry->hub, message);
    if (receipt != NULL) {
        ferry_on_receipt(ferry, receipt);
    } else if (trp_hub_is_mail(ferry->hub, message, TRP_HUB_MAIL_OVERDUE)) {
        ferry_on_tick(ferry);
    }
    atomic_store(&ferry->bridge->is_woken, false);
    while (ferry_carry_next(ferry)) {
    }
    ferry_fence(ferry);
    return TROUPE_OK;
}

troupe_err_t trp_ferry_spawn(troupe_actor_t *self, trp_bridge_t *bridge)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(troupe_behavior_t),
        .name = "hub ferry",
        .state_size = sizeof(ferry_t),
        .init = ferry_init,
        .receive = ferry_receive,
    };
    const troupe_spawn_options_t options = {.size = sizeof(options),
                                            .name = "ferry",
                                            .args = &bridge,
                                            .args_size = sizeof(bridge),
                                            .place = TROUPE_PLACE_SAME};
    return troupe_spawn(self, &behavior, &options, &bridge->ferry);
}

void trp_ferry_wake(trp_bridge_t *bridge)
{
    const trp_external_letter_t wake = {.to = bridge->ferry,
                                        .type = bridge->hub->types[TRP_HUB_MAIL_WAKE]};
    if (!atomic_exchange(&bridge->is_woken, true) &&
        trp_external_send(bridge->hub->runtime, &wake) != TROUPE_OK) {
        atomic_store(&bridge->is_woken, false);
    }
}
