/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Each allocation fails in turn, on whichever thread, while a node retains and replays values. A subscription that
 * succeeds gets its marker, the marker tells the truth, and no memory is left. */

#include <stdio.h>

#include <troupe/troupe.h>

#include "base/memory.h"
#include "support/check.h"

constexpr uint32_t TOPICS_LEN = 3;
constexpr uint32_t SHORT_MS = 100; /* While an allocation may fail, a page may be lost. */
constexpr uint32_t PATIENCE_MS = 30000;

static troupe_node_t *node;
static troupe_port_t *port;
static troupe_inbox_t *inbox;

static troupe_err_t retain_all(void)
{
    for (uint32_t i = 0; i < TOPICS_LEN; i++) {
        char name[16];
        troupe_topic_t topic;
        TROUPE_TRY(troupe_topic_open(node, name, (size_t)snprintf(name, sizeof(name), "px.%u", i), nullptr, &topic));
        const troupe_err_t err = troupe_port_publish_with(port, topic, TROUPE_WITH(publish, .retain = true),
                                                          TROUPE_TYPE_BYTES, &i, sizeof(i), PATIENCE_MS);
        troupe_topic_close(node, &topic);
        TROUPE_TRY(err);
    }
    return troupe_port_flush(port, PATIENCE_MS);
}

/* Returns whether the marker says that nothing was missed. Then each value must have come. */
static bool replay_all(uint32_t timeout_ms)
{
    if (troupe_inbox_subscribe_pattern(inbox, "px.*", TROUPE_WITH(subscribe, .last = true, .timeout_ms = timeout_ms)) !=
        TROUPE_OK) {
        return false;
    }

    uint32_t seen = 0;
    troupe_caught_up_t marker = {};
    for (bool is_marker = false; !is_marker;) {
        troupe_letter_t *letter = nullptr;
        REQUIRE_OK(troupe_inbox_receive(inbox, PATIENCE_MS, &letter));
        const troupe_message_t *message = troupe_letter_message(letter);
        is_marker = troupe_caught_up_read(node, message, &marker);
        if (message->type.id == TROUPE_TYPE_BYTES.id) {
            seen |= 1u << *(const uint32_t *)message->body;
        }
        troupe_letter_free(&letter);
    }

    /* An inbox whose queue cannot grow drops a value after its delivery, and counts that itself. */
    CHECK(marker.missed > 0 || troupe_inbox_dropped(inbox) > 0 || seen == (1u << TOPICS_LEN) - 1);
    return marker.missed == 0;
}

/* Each round has a new node, because most allocations happen only once in a node's life. */
static void sweep(bool fails_in_replay)
{
    const int64_t live = trp_memory_live();
    for (uint64_t count = 1, left = 0; left == 0; count++) {
        REQUIRE_OK(troupe_node_create(TROUPE_WITH(node, .dispatchers = 2, .log_level = TROUPE_LOG_OFF), &node));
        REQUIRE_OK(troupe_node_start(node));
        REQUIRE_OK(troupe_port_open(node, &port));
        REQUIRE_OK(troupe_inbox_open(node, nullptr, &inbox));

        if (fails_in_replay) {
            REQUIRE_OK(retain_all());
            (void)trp_memory_fail_in(count);
            (void)replay_all(SHORT_MS);
        } else {
            (void)trp_memory_fail_in(count);
            (void)retain_all();
        }
        left = trp_memory_fail_in(0);

        /* All works again afterwards, but a port whose actor could not start stays closed. */
        troupe_inbox_close(&inbox);
        troupe_port_close(&port);
        REQUIRE_OK(troupe_port_open(node, &port));
        REQUIRE_OK(troupe_inbox_open(node, nullptr, &inbox));
        REQUIRE_OK(retain_all());
        CHECK(replay_all(PATIENCE_MS));

        troupe_inbox_close(&inbox);
        troupe_port_close(&port);
        (void)troupe_node_stop(node, PATIENCE_MS); /* It reports a value that was lost. */
        troupe_node_destroy(&node);
        CHECK_EQ_I64(trp_memory_live(), live);
    }
}

static void retaining_outlives_each_failed_allocation(void)
{
    sweep(false);
}

static void a_replay_outlives_each_failed_allocation(void)
{
    sweep(true);
}

static const check_case_t cases[] = {
    CHECK_CASE(retaining_outlives_each_failed_allocation),
    CHECK_CASE(a_replay_outlives_each_failed_allocation),
};

CHECK_MAIN("pubsub.last_values", cases)
