/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node with a session for each caller. It is built with two versions of its contract. */

#include <troupe/troupe.h>

#include "cart.troupe.h"

/* Repeats the request, with the session's total as its count. */
static troupe_err_t add(troupe_actor_t *self, void *state, troupe_call_t *call, const cart_items_t *items)
{
    uint32_t *total = state;
    cart_items_t reply = *items;
    (void)self;
    *total += items->count;
    reply.count = *total;
    return cart_basket_add_reply(call, &reply);
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static const troupe_behavior_t basket = {.size = sizeof(basket), .name = "basket", .state_size = sizeof(uint32_t)};
    static const cart_basket_methods_t methods = {.add = add};
    TROUPE_TRY(TROUPE_REGISTER(node, cart_items));
    const troupe_servant_t servant = cart_basket_servant(&methods, &basket);
    const troupe_serve_options_t options = {.size = sizeof(options), .instances = TROUPE_INSTANCE_CALLER};
    troupe_ref_t ref;
    (void)config;
    (void)user;
    return troupe_serve(node, &servant, &options, &ref);
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, NULL);
}
