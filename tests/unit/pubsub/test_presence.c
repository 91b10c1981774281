/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A watch of presence while allocations fail: it loses no topic, and leaves no memory behind. */

#include <stdio.h>

#include "base/memory.h"
#include "pubsub/directory/directory.h"
#include "pubsub/directory/presence.h"
#include "support/check.h"

static constexpr uint32_t topics_len = 40;
static constexpr uint64_t other_node = 0xb0b;

static trp_intern_t names;
static trp_directory_t directory;

static void set_subscribers(uint32_t number, uint32_t len)
{
    char name[32];
    (void)snprintf(name, sizeof(name), "online.%u", number);
    trp_placing_t placing = {.node = other_node, .weight = len};
    trp_topic_change_t change = {};

    REQUIRE_OK(trp_intern_add(&names, TRP_SPACE_TOPIC, trp_view_from_string(name), &placing.name));
    REQUIRE_OK(trp_directory_place(&directory, &placing, &change));
    trp_snapshot_unref(&change.targets);
    trp_intern_unref(&names, &placing.name);
}

/* Returns the number of topics that the watch tells before its marker. Like the watcher, it tries again after a lack of
 * memory. */
static uint32_t count_until_caught_up(trp_presence_watch_t *watch)
{
    uint32_t len = 0;
    for (;;) {
        trp_presence_news_t news = trp_presence_next(&directory, watch);
        REQUIRE(news.step != TRP_PRESENCE_ASLEEP);
        if (news.step == TRP_PRESENCE_CAUGHT_UP) {
            return len;
        }

        if (news.step == TRP_PRESENCE_CHANGED) {
            CHECK_EQ_U64(news.subscribers, 1);
            trp_intern_unref(&names, &news.topic);
            len++;
        }
    }
}

/* Returns whether an allocation has failed. */
static bool watch_with_one_failure(uint64_t good_len)
{
    const int64_t live = trp_memory_live();
    directory = (trp_directory_t){};
    REQUIRE_OK(trp_intern_init(&names, 1000, 1));
    REQUIRE_OK(trp_directory_init(&directory, &names, 1));
    for (uint32_t i = 0; i < topics_len; i++) {
        set_subscribers(i, 1);
    }

    trp_presence_watch_t *watch = nullptr;
    trp_memory_fail_once(good_len);
    const troupe_err_t err = trp_presence_open(&directory, trp_view_from_string("online.*"), 1, &watch);
    if (err == TROUPE_OK) {
        CHECK_EQ_U64(count_until_caught_up(watch), topics_len);
    } else {
        CHECK_ERR(err, TROUPE_ENOMEM);
    }
    const bool has_failed = trp_memory_fail_off() > 0;

    trp_presence_close(&directory, &watch);
    trp_presence_free_closed(&directory, &(int64_t){INT64_MAX});
    trp_directory_fini(&directory);
    CHECK_EQ_U64(trp_intern_len(&names), 0);
    trp_intern_fini(&names);
    CHECK_EQ_I64(trp_memory_live(), live);
    return has_failed;
}

static void a_watch_survives_each_failed_allocation(void)
{
    uint64_t good_len = 0;
    while (watch_with_one_failure(good_len)) {
        good_len++;
    }
    CHECK(good_len > topics_len);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_watch_survives_each_failed_allocation),
};

CHECK_MAIN("pubsub.presence", cases)
