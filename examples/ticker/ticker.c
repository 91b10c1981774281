/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A feed of quotes: one call, any number of replies. A caller who is slow misses quotes, and slows nobody; one who has
 * heard enough cancels, and the feed hears of that. watcher.c calls it, and so can the command line:
 *
 *     $ ticker --node.bind=127.0.0.1:7001 &
 *     $ troupe call market.feed.watch '{"name": "TRP"}' */

#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#include "market.troupe.h"

#define TICK_MS 20

/* Each caller has an actor of his own: this is its state. */
typedef struct watch {
    troupe_due_t due; /* The call, which stays open. */
    char name[9];
    int64_t cents;
} watch_t;

static troupe_err_t watch_share(troupe_actor_t *self, void *state, troupe_call_t *call, const market_share_t *share)
{
    watch_t *watch = state;
    memcpy(watch->name, share->name.data, share->name.size); /* The contract bounds it. */
    watch->cents = 10000;
    TROUPE_TRY(troupe_timer_every(self, 1, TICK_MS, TROUPE_TYPE_TEXT, "tick", 4));
    return troupe_call_defer(call, &watch->due);
}

/* A tick. */
static troupe_err_t watch_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    watch_t *watch = state;
    troupe_call_t *call = troupe_call_due(self, watch->due);
    (void)message;
    if (call == NULL) { /* The caller has gone, and so will this actor. */
        return TROUPE_OK;
    }

    watch->cents += watch->cents % 7 - 3;
    const market_quote_t quote = {troupe_text_from(watch->name), watch->cents};
    troupe_err_t err = market_feed_watch_reply(call, &quote);
    return err == TROUPE_EFULL ? TROUPE_OK : err; /* He is behind: the next one is newer. */
}

static troupe_err_t watch_on_due(troupe_actor_t *self, void *state, troupe_due_t due, troupe_due_event_t event)
{
    const watch_t *watch = state;
    (void)self;
    (void)due;

    if (event == TROUPE_DUE_ENDED) {
        printf("nobody listens to %s any more\n", watch->name);
        fflush(stdout);
    }
    return TROUPE_OK;
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static const market_feed_methods_t methods = {.watch = watch_share};
    static const troupe_behavior_t behavior = {
        .name = "watch", .state_size = sizeof(watch_t), .receive = watch_receive};
    (void)config;
    (void)user;

    troupe_servant_t servant = market_feed_servant(&methods, &behavior);
    servant.on_due = watch_on_due;
    return troupe_serve(node, &servant, TROUPE_WITH(serve, .instances = TROUPE_INSTANCE_CALL), NULL);
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, NULL);
}
