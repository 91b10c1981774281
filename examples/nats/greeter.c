/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A C actor that answers requests on the topic "greet". A Node.js script asks it through another node:
 *
 *     troupe node --node.bind=127.0.0.1:7001 --cluster.seeds=127.0.0.1:7001 --nats.address=127.0.0.1:4222
 *     greeter --cluster.guest=true --cluster.seeds=127.0.0.1:7001
 *     npm ci && node ask.js Ann */

#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#define NAME_SIZE_MAX 64

static troupe_err_t greeter_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_topic_subscribe(self, "greet", NULL);
}

static troupe_err_t greeter_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    unsigned *count = state;
    char text[2 * NAME_SIZE_MAX];
    if (!troupe_ref_is_ask(message->sender)) {
        return TROUPE_OK;
    }
    if (message->size > NAME_SIZE_MAX) {
        return troupe_reply_error(self, TROUPE_ETOOBIG);
    }

    (void)snprintf(text, sizeof(text), "Hello, %.*s! You are number %u.", (int)message->size,
                   (const char *)message->body, ++*count);
    return troupe_reply(self, TROUPE_TYPE_BYTES, text, strlen(text));
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static const troupe_behavior_t greeter = {
        .name = "greeter", .state_size = sizeof(unsigned), .init = greeter_init, .receive = greeter_receive};
    (void)config;
    (void)user;
    return troupe_node_spawn(node, &greeter, NULL, NULL);
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, NULL);
}
