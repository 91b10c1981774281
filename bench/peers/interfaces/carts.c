/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The server of compare.py's listings. A cart saves each message as its state. */

#include <troupe/troupe.h>

static troupe_err_t cart_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    return troupe_entity_save(self, message->type, message->body, message->size);
}

static troupe_err_t cart_restore(troupe_actor_t *self, void *state, const troupe_message_t *saved)
{
    (void)self;
    (void)state;
    (void)saved;
    return TROUPE_OK;
}

static troupe_err_t cart_setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static const troupe_behavior_t cart = {.size = sizeof(cart), .name = "cart", .receive = cart_receive};
    (void)config;
    (void)user;
    return troupe_kind_offer(
        node, TROUPE_WITH(kind, .name = "cart", .behavior = &cart, .restore = cart_restore, .is_durable = true), NULL);
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, cart_setup, NULL);
}
