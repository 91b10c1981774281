/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Durable orders. One scheduler in the cluster gives each a delivery slot. run.sh kills a node under them. */

#include <troupe/main.h>

#include "shop.troupe.h"

static troupe_type_t type;
static troupe_kind_t *scheduler;

static troupe_err_t restore(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    *(shop_order_t *)state = *(const shop_order_t *)message->body;
    return TROUPE_OK;
}

/* The scheduler's state is the last slot. Its answer leaves after the commit, so no slot is given twice. */
static troupe_err_t schedule(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    ((shop_order_t *)state)->slot++;
    troupe_err_t err = troupe_entity_save(self, type, state, 0);
    return err ? err : shop_order_tell(self, message->sender, type, state);
}

/* A durable timer makes an order ask the scheduler each second, until an answer brings a slot. */
static troupe_err_t receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    shop_order_t *order = state;
    if (message->type.id != type.id) {
        return order->slot ? troupe_entity_timer_cancel(self, 0)
                           : troupe_entity_tell(self, troupe_entity(scheduler, ""), type, order, 0);
    }
    order->slot = order->slot ? order->slot : ((const shop_order_t *)message->body)->slot;
    return troupe_entity_save(self, type, order, 0);
}

static troupe_err_t place(troupe_actor_t *self, void *state, troupe_call_t *call,
                          const shop_order_t *request)
{
    ((shop_order_t *)state)->cents = request->cents;
    troupe_err_t err = troupe_entity_save(self, type, state, 0);
    err = err ? err : troupe_entity_timer_every(self, 0, 1000, TROUPE_TYPE_TEXT, "", 0);
    return err ? err : shop_orders_place_reply(call, state);
}

static troupe_err_t show(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    (void)self;
    return shop_orders_show_reply(call, state);
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static const troupe_behavior_t order = {sizeof(order), "order", sizeof(shop_order_t),
                                            .receive = receive};
    static const troupe_behavior_t slots = {sizeof(slots), "slots", sizeof(shop_order_t),
                                            .receive = schedule};
    static const shop_orders_methods_t methods = {.place = place, .show = show};
    const troupe_servant_t servant = shop_orders_servant(&methods, &order);
    troupe_kind_options_t many = {sizeof(many), .is_durable = true, .restore = restore};
    troupe_kind_options_t one = {sizeof(one),        "scheduler",          &slots,
                                 .is_durable = true, .is_singleton = true, .restore = restore};
    troupe_serve_options_t options = {sizeof(options), .kind = &many};
    (void)config, (void)user;
    troupe_err_t err = shop_order_type(node, &type);
    err = err ? err : troupe_kind_offer(node, &one, &scheduler);
    return err ? err : troupe_serve(node, &servant, &options, &(troupe_ref_t){0});
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, NULL);
}
