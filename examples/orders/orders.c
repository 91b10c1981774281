/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A shop whose orders survive the loss of a node. run.sh kills one under them.
 *
 * Each order is a durable entity. It gets a delivery slot from the scheduler, of which the cluster runs one. Each change
 * of an order is also published to the durable topic "orders", in the same transaction. */

#include <stdio.h>

#include <troupe/durable.h>
#include <troupe/main.h>

#include "shop.troupe.h"

#define SLOT_TIMER 0
#define SLOT_RETRY_MS 1000

static troupe_type_t order_type;
static troupe_kind_t *scheduler;

/* The state of both kinds is a shop_order_t. */
static troupe_err_t restore(troupe_actor_t *self, void *state, const troupe_message_t *saved)
{
    (void)self;
    *(shop_order_t *)state = *(const shop_order_t *)saved->body;
    return TROUPE_OK;
}

/* ---- the scheduler --------------------------------------------------------------------------- */

/* Its state has the last slot. The answer leaves after the commit, so no slot is given twice. */
static troupe_err_t scheduler_receive(troupe_actor_t *self, void *state,
                                      const troupe_message_t *message)
{
    shop_order_t *last = state;
    last->slot++;
    troupe_err_t err = troupe_entity_save(self, order_type, last, 0);
    if (err != TROUPE_OK) {
        return err;
    }
    return shop_order_tell(self, message->sender, order_type, last);
}

/* ---- orders ---------------------------------------------------------------------------------- */

/* Stores the order and announces the change. Both happen, or neither does. */
static troupe_err_t order_commit(troupe_actor_t *self, const shop_order_t *order,
                                 const char *change)
{
    const troupe_text_t number = troupe_entity_self(self).key;
    char text[TROUPE_ENTITY_KEY_SIZE_MAX + 32];
    int size = snprintf(text, sizeof(text), "order %.*s %s", (int)number.size, number.data, change);
    troupe_err_t err = troupe_entity_save(self, order_type, order, 0);
    if (err != TROUPE_OK) {
        return err;
    }
    return troupe_entity_publish(self, "orders", NULL, TROUPE_TYPE_TEXT, text, (size_t)size);
}

/* A caller repeats a call whose answer was lost, so placing the same order again changes nothing. */
static troupe_err_t order_place(troupe_actor_t *self, void *state, troupe_call_t *call,
                                const shop_order_t *request)
{
    shop_order_t *order = state;
    troupe_err_t err = TROUPE_OK;
    if (order->cents != request->cents) {
        order->cents = request->cents;
        err = order_commit(self, order, "placed");
    }
    if (err == TROUPE_OK && order->slot == 0) {
        err = troupe_entity_timer_every(self, SLOT_TIMER, SLOT_RETRY_MS, TROUPE_TYPE_TEXT, "", 0);
    }
    if (err != TROUPE_OK) {
        return err;
    }
    return shop_orders_place_reply(call, order);
}

static troupe_err_t order_show(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    (void)self;
    return shop_orders_show_reply(call, state);
}

/* A crash can lose a message. So a durable timer asks the scheduler each second, until an answer brings a slot. */
static troupe_err_t order_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    shop_order_t *order = state;
    if (message->type.id != order_type.id) { /* The timer. */
        return troupe_entity_tell(self, troupe_entity(scheduler, ""), order_type, order, 0);
    }
    if (order->slot != 0) { /* A second answer. */
        return TROUPE_OK;
    }
    order->slot = ((const shop_order_t *)message->body)->slot;
    troupe_err_t err = troupe_entity_timer_cancel(self, SLOT_TIMER);
    if (err != TROUPE_OK) {
        return err;
    }
    return order_commit(self, order, "scheduled");
}

/* ---- the node -------------------------------------------------------------------------------- */

static troupe_err_t offer_scheduler(troupe_node_t *node)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior),
                                               .name = "scheduler",
                                               .state_size = sizeof(shop_order_t),
                                               .receive = scheduler_receive};
    troupe_kind_options_t kind = TROUPE_KIND_OPTIONS_INIT;
    kind.name = "scheduler";
    kind.behavior = &behavior;
    kind.is_durable = true;
    kind.is_singleton = true;
    kind.restore = restore;
    return troupe_kind_offer(node, &kind, &scheduler);
}

/* The key of a call picks the order. */
static troupe_err_t serve_orders(troupe_node_t *node)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior),
                                               .name = "order",
                                               .state_size = sizeof(shop_order_t),
                                               .receive = order_receive};
    static const shop_orders_methods_t methods = {.place = order_place, .show = order_show};
    const troupe_servant_t servant = shop_orders_servant(&methods, &behavior);
    troupe_kind_options_t kind = TROUPE_KIND_OPTIONS_INIT;
    troupe_serve_options_t options = TROUPE_SERVE_OPTIONS_INIT;
    troupe_ref_t front;
    kind.is_durable = true;
    kind.restore = restore;
    options.kind = &kind;
    return troupe_serve(node, &servant, &options, &front);
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    (void)config;
    (void)user;
    troupe_err_t err = shop_order_type(node, &order_type);
    if (err == TROUPE_OK) {
        err = offer_scheduler(node);
    }
    if (err == TROUPE_OK) {
        err = serve_orders(node);
    }
    return err;
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, NULL);
}
