/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A screen for the feed of quotes.c. It shows the current price of every share, and then ten live quotes.
 *
 *     $ quotes-screen 127.0.0.1:7001
 *     $ quotes-screen 127.0.0.1:7001 slow
 *
 * However late the screen starts, `last` gives it JAM, which was published only once. A slow screen takes ten ticks to
 * draw a quote. It keeps only each share's latest quote, so it skips ticks, stays current, and never slows the feed. */

#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/troupe.h>

#include "market.troupe.h"

constexpr int LIVE_QUOTES = 10;
constexpr int SLOW_DRAW_MS = 100;
constexpr uint32_t TIMEOUT_MS = 30000;

typedef struct screen {
    troupe_node_t *node;
    bool is_slow;
    bool is_live;
    int live_quotes;
} screen_t;

static void screen_draw(screen_t *screen, const troupe_letter_t *letter)
{
    const troupe_message_t *message = troupe_letter_message(letter);
    troupe_caught_up_t marker;
    if (troupe_caught_up_read(screen->node, message, &marker)) {
        puts(marker.missed == 0 ? "That is every share." : "Some shares may be missing.");
        screen->is_live = true;
    }

    const market_quote_t *quote = TROUPE_BODY_OF(screen->node, market_quote, message);
    if (quote == nullptr) {
        return;
    }

    size_t topic_size = 0;
    const char *topic = troupe_letter_topic(letter, &topic_size);
    printf("%.*s %" PRId64 " at tick %" PRIu64 "\n", (int)topic_size, topic, quote->cents, quote->tick);
    if (screen->is_live) {
        screen->live_quotes++;
    }
    if (screen->is_slow) {
        (void)poll(nullptr, 0, SLOW_DRAW_MS);
    }
}

static troupe_err_t screen_show(screen_t *screen, troupe_inbox_t *inbox)
{
    const troupe_slow_t slow = screen->is_slow ? TROUPE_SLOW_KEEP_LATEST : TROUPE_SLOW_MAILBOX;
    TROUPE_TRY(troupe_inbox_subscribe_pattern(inbox, "quotes.*", TROUPE_WITH(subscribe, .slow = slow, .last = true)));

    while (screen->live_quotes < LIVE_QUOTES) {
        troupe_letter_t *letter = nullptr;
        TROUPE_TRY(troupe_inbox_receive(inbox, TIMEOUT_MS, &letter));
        screen_draw(screen, letter);
        troupe_letter_free(&letter);
    }
    return TROUPE_OK;
}

static troupe_err_t screen_run(screen_t *screen)
{
    troupe_inbox_t *inbox = nullptr;
    TROUPE_TRY(troupe_inbox_open(screen->node, nullptr, &inbox));
    const troupe_err_t err = screen_show(screen, inbox);
    troupe_inbox_close(&inbox);
    return err;
}

int main(int argc, char **argv)
{
    const bool is_slow = argc == 3 && strcmp(argv[2], "slow") == 0;
    if (argc != 2 && !is_slow) {
        fprintf(stderr, "usage: quotes-screen SEED [slow]\n");
        return EXIT_FAILURE;
    }

    troupe_joined_t *member = nullptr;
    if (troupe_join(TROUPE_WITH(join, .seeds = argv[1]), &member) != TROUPE_OK) {
        return EXIT_FAILURE; /* It has logged the reason. */
    }

    const troupe_err_t err = screen_run(&(screen_t){.node = member->node, .is_slow = is_slow});
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s\n", troupe_err_text(err));
    }

    const troupe_err_t leave_err = troupe_leave(&member);
    return err == TROUPE_OK && leave_err == TROUPE_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
