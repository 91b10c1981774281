/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "last_feed.h"

#include <poll.h>
#include <stdio.h>
#include <stdlib.h>

#include <troupe/topics.h>
#include <troupe/typed.h>

#include "cases/entity/entity_workers.h"
#include "harness/clock.h"
#include "harness/settings.h"
#include "load.troupe.h"

typedef struct feed {
    bench_node_t node;
    troupe_port_t *port;
    troupe_topic_t *topics;
    uint64_t topics_len;
} feed_t;

static void feed_open_topics(feed_t *feed)
{
    for (uint64_t i = 0; i < feed->topics_len; i++) {
        char name[32];
        const int size = snprintf(name, sizeof(name), "px.%llu", (unsigned long long)i);
        bench_must(troupe_topic_open(feed->node.node, name, (size_t)size, nullptr, &feed->topics[i]), "open a topic");
    }
}

static void feed_publish(const feed_t *feed, const troupe_publish_options_t *options, uint64_t len)
{
    for (uint64_t i = 0; i < len; i++) {
        const load_reading_t reading = {.sequence = i, .celsius = 21.5, .device = 100000, .delta = -5};
        bench_must(troupe_port_publish_with(feed->port, feed->topics[i % feed->topics_len], options,
                                            TROUPE_BODY(feed->node.node, load_reading, &reading),
                                            BENCH_COLLECT_TIMEOUT_MS),
                   "publish");
    }
    bench_must(troupe_port_flush(feed->port, BENCH_COLLECT_TIMEOUT_MS), "flush");
}

static void feed_tick(const feed_t *feed, int fd)
{
    while (poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, 1) == 0) {
        const uint64_t now_ns = bench_clock_now();
        bench_must(troupe_port_publish(feed->port, BENCH_FEED_TICKS, TROUPE_TYPE_BYTES, &now_ns, sizeof(now_ns),
                                       BENCH_COLLECT_TIMEOUT_MS),
                   "tick");
    }
}

static void feed_obey(feed_t *feed, int fd)
{
    uint64_t len = 0;
    uint32_t op = 0;
    size_t size = 0;
    for (bool ok = true; ok && bench_worker_receive_any(fd, &op, &len, sizeof(len), &size);) {
        const uint64_t begin_ns = bench_clock_now();
        if (op == BENCH_FEED_OPEN) {
            feed_open_topics(feed);
        } else if (op == BENCH_FEED_PUBLISH || op == BENCH_FEED_RETAIN) {
            feed_publish(feed, op == BENCH_FEED_RETAIN ? TROUPE_WITH(publish, .retain = true) : nullptr, len);
        }

        ok = bench_worker_send(fd, op, &begin_ns, sizeof(begin_ns));
        if (op == BENCH_FEED_TICK) {
            feed_tick(feed, fd);
        }
    }
}

int bench_feed_worker(int fd)
{
    feed_t feed = {};
    if (!bench_worker_receive(fd, BENCH_FEED_START, &feed.topics_len, sizeof(feed.topics_len)) ||
        !bench_entity_node_open("", "", 0, &feed.node)) {
        return BENCH_EXIT_FAILED;
    }
    feed.topics = calloc(feed.topics_len, sizeof(*feed.topics));
    bench_must(feed.topics != nullptr ? troupe_port_open(feed.node.node, &feed.port) : TROUPE_ENOMEM, "open a port");

    char address[BENCH_FEED_ADDRESS_SIZE] = "";
    (void)snprintf(address, sizeof(address), "%s", troupe_node_address(feed.node.node));
    if (bench_worker_send(fd, BENCH_FEED_START, address, sizeof(address))) {
        feed_obey(&feed, fd);
    }

    troupe_port_close(&feed.port);
    bench_node_close(&feed.node);
    free(feed.topics);
    return BENCH_EXIT_OK;
}
