/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A shop whose orders survive the loss of a node. run.sh kills one under them.
 *
 * Each order is a durable entity. It gets a delivery slot from the scheduler, of which the cluster runs one. Each change
 * of an order is also published to the durable topic "orders", in the same transaction. */

#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#include "shop.troupe.h"

#define SLOT_TIMER 0
#define SLOT_RETRY_MS 1000

static troupe_kind_t *scheduler;

/* The state of both kinds is a shop_order_t. */
static troupe_err_t restore(troupe_actor_t *self, void *state, const troupe_message_t *saved)
{
    const shop_order_t *order = TROUPE_BODY_OF(self, shop_order, saved);
    if (order == NULL) {
        return TROUPE_ETYPE;
    }
    *(shop_order_t *)state = *order;
    return TROUPE_OK;
}

/* ---- the scheduler --------------------------------------------------------------------------- */

/* Its state has the last slot. The answer leaves after the commit, so no slot is given twice. */
static troupe_err_t scheduler_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    shop_order_t *last = state;
    last->slot++;
    TROUPE_TRY(troupe_entity_save(self, TROUPE_BODY(self, shop_order, last)));
    return troupe_tell(self, message->sender, TROUPE_BODY(self, shop_order, last));
}

/* ---- orders ---------------------------------------------------------------------------------- */

/* Stores the order and announces the change. Both happen, or neither does. */
static troupe_err_t order_commit(troupe_actor_t *self, const shop_order_t *order, const char *change)
{
    const troupe_text_t number = troupe_entity_self(self).key;
    char text[TROUPE_ENTITY_KEY_SIZE_MAX + 32];
    (void)snprintf(text, sizeof(text), "order %.*s %s", (int)number.size, number.data, change);
    TROUPE_TRY(troupe_entity_save(self, TROUPE_BODY(self, shop_order, order)));
    return troupe_entity_publish(self, "orders", NULL, TROUPE_TYPE_TEXT, text, strlen(text));
}

/* A caller repeats a call whose answer was lost, so placing the same order again changes nothing. */
static troupe_err_t order_place(troupe_actor_t *self, void *state, troupe_call_t *call, const shop_order_t *request)
{
    shop_order_t *order = state;
    if (order->cents != request->cents) {
        order->cents = request->cents;
        TROUPE_TRY(order_commit(self, order, "placed"));
    }

    if (order->slot == 0) {
        TROUPE_TRY(troupe_entity_timer_every(self, SLOT_TIMER, SLOT_RETRY_MS, TROUPE_TYPE_TEXT, "", 0));
    }

    return shop_orders_place_reply(call, order);
}

static troupe_err_t order_show(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    (void)self;
    return shop_orders_show_reply(call, state);
}

/* A crash can lose a message. So a durable timer asks the scheduler each second, until an answer brings a slot. */
static troupe_err_t order_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    shop_order_t *order = state;
    const shop_order_t *answer = TROUPE_BODY_OF(self, shop_order, message);
    if (answer == NULL) { /* The timer. */
        return troupe_entity_tell(self, troupe_entity(scheduler, ""), TROUPE_BODY(self, shop_order, order));
    }
    if (order->slot != 0) { /* A second answer. */
        return TROUPE_OK;
    }

    order->slot = answer->slot;
    TROUPE_TRY(troupe_entity_timer_cancel(self, SLOT_TIMER));
    return order_commit(self, order, "scheduled");
}

/* ---- the node -------------------------------------------------------------------------------- */

static troupe_err_t offer_scheduler(troupe_node_t *node)
{
    static const troupe_behavior_t behavior = {
        .name = "scheduler", .state_size = sizeof(shop_order_t), .receive = scheduler_receive};
    const troupe_kind_options_t *kind = TROUPE_WITH(kind, .name = "scheduler", .behavior = &behavior,
                                                    .is_durable = true, .is_singleton = true, .restore = restore);
    return troupe_kind_offer(node, kind, &scheduler);
}

/* The key of a call picks the order. */
static troupe_err_t serve_orders(troupe_node_t *node)
{
    static const troupe_behavior_t behavior = {
        .name = "order", .state_size = sizeof(shop_order_t), .receive = order_receive};
    static const shop_orders_methods_t methods = {.place = order_place, .show = order_show};

    const troupe_servant_t servant = shop_orders_servant(&methods, &behavior);
    const troupe_kind_options_t *kind = TROUPE_WITH(kind, .is_durable = true, .restore = restore);
    return troupe_serve(node, &servant, TROUPE_WITH(serve, .kind = kind), NULL);
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    (void)config;
    (void)user;
    TROUPE_TRY(offer_scheduler(node));
    return serve_orders(node);
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, NULL);
}
