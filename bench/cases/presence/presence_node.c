/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The sessions and followers of the presence benchmarks, and the servers that run them. */

#include "presence_node.h"

#include <stdatomic.h>
#include <stdio.h>

#include <troupe/durable.h>
#include <troupe/node.h>
#include <troupe/typed.h>

#include "cases/entity/entity_workers.h"
#include "harness/clock.h"
#include "harness/say.h"
#include "harness/settings.h"

typedef struct presence_setup {
    char seed[BENCH_PRESENCE_ADDRESS_SIZE];
    char url[BENCH_ENTITY_URL_SIZE];
} presence_setup_t;

/* A process has one node. */
static uint64_t presence_followers;
static _Atomic uint64_t presence_markers;
static _Atomic uint64_t presence_entries;
static _Atomic uint64_t presence_entry_ns; /* When the latest entry came. */

static troupe_err_t presence_on_entry(const troupe_entry_t *entry, void *context)
{
    (void)entry;
    (void)context;
    const uint64_t now = bench_clock_now();
    uint64_t latest = atomic_load(&presence_entry_ns);
    while (latest < now && !atomic_compare_exchange_weak(&presence_entry_ns, &latest, now)) {
    }
    atomic_fetch_add(&presence_entries, 1);
    return TROUPE_OK;
}

static troupe_err_t presence_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    troupe_node_t *node = troupe_actor_node(self);
    atomic_fetch_add(&presence_markers, troupe_caught_up_read(node, message, NULL));
    return troupe_follower_receive(node, message, presence_on_entry, state);
}

static troupe_err_t presence_follower_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_durable_follow(self, TROUPE_WITH(follow, .topic = BENCH_PRESENCE_TOPIC), NULL);
}

static troupe_err_t presence_session_init(troupe_actor_t *self, void *state, const void *args)
{
    char topic[32];
    (void)state;
    (void)snprintf(topic, sizeof(topic), "online.%llu", (unsigned long long)*(const uint64_t *)args);
    return troupe_topic_subscribe(self, topic, NULL);
}

static void presence_spawn(bench_node_t *node, const troupe_behavior_t *behavior, uint64_t first, uint64_t len)
{
    for (uint64_t number = first; number < first + len; number++) {
        bench_must(troupe_node_spawn(node->node, behavior,
                                     TROUPE_WITH(spawn, .args = &number, .args_size = sizeof(number)), NULL),
                   "spawn");
    }
}

static void presence_await(const _Atomic uint64_t *counter, uint64_t value)
{
    const uint64_t end_ns = bench_clock_now() + BENCH_COLLECT_TIMEOUT_MS * BENCH_NS_PER_MS;
    while (atomic_load(counter) < value) {
        bench_must(bench_clock_now() < end_ns ? TROUPE_OK : TROUPE_ETIMEOUT, "follow a topic");
        bench_clock_sleep_until(bench_clock_now() + BENCH_NS_PER_MS);
    }
}

uint64_t bench_presence_obey(bench_node_t *node, bench_presence_op_t op, uint64_t a, uint64_t b)
{
    static const troupe_behavior_t session = {
        .size = sizeof(session), .name = "session", .init = presence_session_init, .receive = presence_receive};
    static const troupe_behavior_t follower = {
        .size = sizeof(follower), .name = "follower", .init = presence_follower_init, .receive = presence_receive};
    const uint64_t begin_ns = bench_clock_now();
    if (op == BENCH_PRESENCE_COME) {
        presence_spawn(node, &session, a, b);
    } else if (op == BENCH_PRESENCE_FOLLOW) {
        presence_followers = a;
        presence_spawn(node, &follower, 0, a);
        presence_await(&presence_markers, a);
    } else if (op == BENCH_PRESENCE_AWAIT) {
        presence_await(&presence_entries, a * presence_followers);
        return atomic_load(&presence_entry_ns);
    }
    return op == BENCH_PRESENCE_UID ? troupe_node_uid(node->node) : begin_ns;
}

uint64_t bench_presence_ask(const bench_worker_t *worker, bench_presence_op_t op, uint64_t a, uint64_t b)
{
    const uint64_t order[] = {a, b};
    uint64_t answer = 0;
    const bool ok = bench_worker_ask(worker, op, order, sizeof(order), &answer, sizeof(answer));
    bench_must(ok ? TROUPE_OK : TROUPE_EUNREACHABLE, "ask a server");
    return answer;
}

bool bench_presence_start(const char *seed, const char *url, bench_worker_t *ret_worker,
                          char ret_address[BENCH_PRESENCE_ADDRESS_SIZE])
{
    presence_setup_t setup = {0};
    (void)snprintf(setup.seed, sizeof(setup.seed), "%s", seed);
    (void)snprintf(setup.url, sizeof(setup.url), "%s", url);
    return bench_worker_start(BENCH_PRESENCE_KIND, ret_worker) &&
           bench_worker_ask(ret_worker, BENCH_PRESENCE_START, &setup, sizeof(setup), ret_address,
                            BENCH_PRESENCE_ADDRESS_SIZE);
}

int bench_presence_worker(int fd)
{
    char address[BENCH_PRESENCE_ADDRESS_SIZE] = "";
    presence_setup_t setup;
    bench_node_t node;
    if (!bench_worker_receive(fd, BENCH_PRESENCE_START, &setup, sizeof(setup)) ||
        !bench_entity_node_open(setup.seed, setup.url, 0, &node)) {
        return BENCH_EXIT_FAILED;
    }
    (void)snprintf(address, sizeof(address), "%s", troupe_node_address(node.node));
    bool ok = bench_worker_send(fd, BENCH_PRESENCE_START, address, sizeof(address));
    uint64_t order[2];
    uint32_t tag = 0;
    size_t size = 0;
    while (ok && bench_worker_receive_any(fd, &tag, order, sizeof(order), &size)) {
        const uint64_t answer = bench_presence_obey(&node, tag, order[0], order[1]);
        ok = bench_worker_send(fd, tag, &answer, sizeof(answer));
    }
    bench_node_close(&node);
    return ok ? BENCH_EXIT_OK : BENCH_EXIT_FAILED;
}
