/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Takes five replies from the stream of ticker.c, and then cancels the call.
 *
 *     $ ticker-watcher 127.0.0.1:7001 */

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include <troupe/troupe.h>

#include "market.troupe.h"

#define QUOTES 5
#define TIMEOUT_MS 10000

static troupe_err_t watch(troupe_proxy_t *feed)
{
    troupe_slot_t *slot = NULL;
    TROUPE_TRY(troupe_proxy_wait(feed, TIMEOUT_MS));
    TROUPE_TRY(market_feed_watch_begin(feed, &(market_share_t){TROUPE_TEXT("TRP")}, NULL, &slot));

    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_err_t err = TROUPE_OK;
    for (int i = 0; i < QUOTES; i++) {
        err = troupe_slot_next(slot, TIMEOUT_MS, &result);
        if (err != TROUPE_OK) {
            break;
        }

        const market_quote_t *quote = market_feed_watch_result(&result);
        printf("%.*s %" PRId64 "\n", (int)quote->name.size, quote->name.data, quote->cents);
    }

    troupe_slot_cancel(&slot);
    troupe_result_free(&result);
    return err;
}

static troupe_err_t run(troupe_node_t *node)
{
    troupe_proxy_t *feed = NULL;
    TROUPE_TRY(troupe_proxy_open(node, TROUPE_WITH(proxy, .service = &market_feed_service), &feed));
    troupe_err_t err = watch(feed);
    troupe_proxy_close(&feed);
    return err;
}

int main(int argc, char **argv)
{
    if (argc != 2) {
        fprintf(stderr, "usage: ticker-watcher SEED\n");
        return EXIT_FAILURE;
    }

    troupe_joined_t *member = NULL;
    if (troupe_join(TROUPE_WITH(join, .seeds = argv[1]), &member) != TROUPE_OK) {
        return EXIT_FAILURE; /* It has logged the reason. */
    }

    troupe_err_t err = run(member->node);
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s\n", troupe_err_text(err));
    }

    troupe_err_t leave_err = troupe_leave(&member);
    return err == TROUPE_OK && leave_err == TROUPE_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
