/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A feed of quotes: one call, any number of replies. A caller who is slow misses quotes, and slows nobody; one who has
 * heard enough cancels, and the feed hears of that.
 *
 *     quotes            somebody listens for a while
 *     quotes SOCKET     until SIGINT or SIGTERM, for
 *                           $ troupe call --socket SOCKET market.feed.watch '{"name": "TRP"}' */

#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/troupe.h>

#include "market.troupe.h"

#define TICK_MS 20
#define QUOTES 5

static void must(troupe_err_t err, const char *what)
{
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s: %s\n", what, troupe_err_text(err));
        exit(EXIT_FAILURE);
    }
}

static sem_t unheard; /* Watches that nobody listens to any more. */

/* ---- the feed ------------------------------------------------------------------------------------------ */

/* Each caller has an actor of his own: this is its state. */
typedef struct watch {
    troupe_due_t due; /* The call, which stays open. */
    char name[9];
    int64_t cents;
} watch_t;

static troupe_err_t watch_share(troupe_actor_t *self, void *state, troupe_call_t *call,
                                const market_share_t *share)
{
    watch_t *watch = state;
    memcpy(watch->name, share->name.data, share->name.size); /* The contract bounds it. */
    watch->cents = 10000;
    TROUPE_TRY(troupe_timer_every(self, 1, TICK_MS, TROUPE_TYPE_TEXT, "tick", 4));
    return troupe_call_defer(call, &watch->due);
}

/* A tick. */
static troupe_err_t watch_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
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

static troupe_err_t watch_on_due(troupe_actor_t *self, void *state, troupe_due_t due,
                                 troupe_due_event_t event)
{
    const watch_t *watch = state;
    (void)self;
    (void)due;
    if (event == TROUPE_DUE_ENDED) {
        printf("nobody listens to %s any more\n", watch->name);
        fflush(stdout);
        sem_post(&unheard);
    }
    return TROUPE_OK;
}

static void serve(troupe_node_t *node)
{
    static const market_feed_methods_t methods = {.watch = watch_share};
    static const troupe_behavior_t behavior = {.size = sizeof(troupe_behavior_t),
                                               .name = "watch",
                                               .state_size = sizeof(watch_t),
                                               .receive = watch_receive};
    troupe_servant_t servant = market_feed_servant(&methods, &behavior);
    servant.on_due = watch_on_due;
    must(troupe_serve(node, &servant, TROUPE_WITH(serve, .instances = TROUPE_INSTANCE_CALL), NULL),
         "serve");
}

/* ---- who listens --------------------------------------------------------------------------------------- */

static void listen_for_a_while(troupe_node_t *node)
{
    troupe_result_t result = TROUPE_RESULT_INIT;
    const market_share_t share = {TROUPE_TEXT("TRP")};
    troupe_proxy_t *feed = NULL;
    troupe_slot_t *slot = NULL;
    must(troupe_proxy_open(node, TROUPE_WITH(proxy, .service = &market_feed_service), &feed),
         "proxy");
    must(market_feed_watch_begin(feed, &share, NULL, &slot), "watch");
    for (int i = 0; i < QUOTES; i++) {
        must(troupe_slot_next(slot, 10000, &result), "quote");
        const market_quote_t *quote = market_feed_watch_result(&result);
        printf("%.*s %lld\n", (int)quote->name.size, quote->name.data, (long long)quote->cents);
    }
    troupe_slot_cancel(&slot);
    sem_wait(&unheard); /* A node that stops would not wait for the feed to hear of it. */
    troupe_result_free(&result);
    troupe_proxy_close(&feed);
}

/* ---- both ---------------------------------------------------------------------------------------------- */

static void wait_for_the_end(const sigset_t *ends)
{
    int signal_number = 0;
    printf("the feed is open\n");
    fflush(stdout);
    sigwait(ends, &signal_number);
}

int main(int argc, char **argv)
{
    troupe_joined_t *member = NULL;
    sigset_t ends;
    sigemptyset(&ends);
    sigaddset(&ends, SIGINT);
    sigaddset(&ends, SIGTERM);
    pthread_sigmask(SIG_BLOCK, &ends, NULL); /* For the node's threads as well. */
    sem_init(&unheard, 0, 0);
    if (argc > 1) {
        setenv("TROUPE_ADMIN_SOCKET", argv[1], 1); /* troupe_join reads the environment. */
    }
    must(troupe_join(NULL, &member), "join");
    serve(member->node);
    if (argc > 1) {
        wait_for_the_end(&ends);
    } else {
        listen_for_a_while(member->node);
    }
    must(troupe_leave(&member), "leave");
    return EXIT_SUCCESS;
}
