/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The cost of the HTTP monitor: a node that is watched against the same node alone, and the scrape of a large node. */

#include <arpa/inet.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <troupe/monitor.h>
#include <troupe/topics.h>

#include "harness/clock.h"
#include "harness/measure.h"
#include "harness/say.h"
#include "harness/settings.h"
#include "pubsub_cases.h"
#include "pubsub_stage.h"

#define WATCHED_CLIENTS 30
#define WATCHED_AFTERGLOW_NS (5 * BENCH_NS_PER_S) /* A node samples its actors for so long after a view. */
#define WATCHED_TICK_NS (BENCH_NS_PER_S / 100)
#define SCRAPE_ACTORS 1000000u
#define SCRAPE_BATCH 10000u

/* Reads the whole response. False unless its status is 200. */
static bool monitor_get(const bench_node_t *node, const char *path)
{
    const char *port = strrchr(troupe_monitor_address(node->node), ':') + 1;
    const struct sockaddr_in address = {.sin_family = AF_INET,
                                        .sin_port = htons((uint16_t)strtoul(port, NULL, 10)),
                                        .sin_addr = {htonl(INADDR_LOOPBACK)}};
    static const char good[] = "HTTP/1.1 200";
    char text[65536];
    const int size = snprintf(text, sizeof(text), "GET %s HTTP/1.1\r\nHost: localhost\r\n\r\n", path);
    const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    const bool ok =
        fd >= 0 && connect(fd, (const void *)&address, sizeof(address)) == 0 && write(fd, text, (size_t)size) == size &&
        recv(fd, text, strlen(good), MSG_WAITALL) == (ssize_t)strlen(good) && memcmp(text, good, strlen(good)) == 0;
    while (ok && read(fd, text, sizeof(text)) > 0) {
    }
    if (fd >= 0) {
        (void)close(fd);
    }
    if (!ok) {
        bench_complain("the monitor has not served %s", path);
    }
    return ok;
}

/* ---- the stress, watched --------------------------------------------------------------------- */

typedef struct watched {
    bench_stage_t stage;
    _Atomic bool is_over;
    bool has_failed;
    uint64_t viewed_at;
} watched_t;

/* The requests of Prometheus and of the dashboard's page. The browser itself is on the operator's machine. */
static void *watched_ask(void *context)
{
    watched_t *watched = context;
    const bench_node_t *node = bench_place_node(watched->stage.local);
    for (uint64_t next = 0; !watched->is_over && !watched->has_failed;) {
        if (bench_clock_now() >= next) {
            next = bench_clock_now() + BENCH_NS_PER_S;
            watched->has_failed = !monitor_get(node, "/metrics") || !monitor_get(node, "/cluster.json");
            watched->viewed_at = bench_clock_now();
        }
        bench_clock_sleep_until(bench_clock_now() + 10 * WATCHED_TICK_NS);
    }
    return NULL;
}

static bool watched_run(void *context, uint64_t messages, bench_sample_t *ret_sample)
{
    watched_t *watched = context;
    pthread_t asker;
    watched->is_over = false;
    if (pthread_create(&asker, NULL, watched_ask, watched) != 0) {
        return false;
    }
    const bool ok = bench_stage_run(&watched->stage, messages, ret_sample);
    watched->is_over = true;
    (void)pthread_join(asker, NULL);
    return ok && !watched->has_failed;
}

/* The node stays under load until it has stopped sampling, so that both kinds of run begin warm. */
static bool watched_run_alone(void *context, uint64_t messages, bench_sample_t *ret_sample)
{
    watched_t *watched = context;
    bench_sample_t unused = {0};
    bool ok = true;
    while (ok && watched->viewed_at != 0 && bench_clock_now() < watched->viewed_at + WATCHED_AFTERGLOW_NS) {
        ok = bench_stage_run(&watched->stage, messages / 4 + 1, &unused) && unused.lost == 0;
    }
    return ok && bench_stage_run(&watched->stage, messages, ret_sample);
}

bool bench_pubsub_watched(bench_context_t *context)
{
    watched_t watched = {0};
    const bench_plan_t plan = {.run = watched_run,
                               .context = &watched,
                               .baseline = watched_run_alone,
                               .baseline_context = &watched,
                               .messages_start = 20000};
    bench_row_t *row = bench_report_add(context->report, "pubsub", "watched", "msg/s");
    bench_place_setup_t setup;
    bench_stage_setup(context->options, WATCHED_CLIENTS, &setup);
    setup.has_monitor = true;
    if (row == NULL || !bench_stage_open(&setup, &watched.stage)) {
        return false;
    }
    bench_params_count(&row->params, "clients", WATCHED_CLIENTS);
    const bool ok = bench_measure(context, &plan, row);
    bench_stage_close(&watched.stage);
    return ok;
}

/* ---- a large node ---------------------------------------------------------------------------- */

typedef struct holder_args {
    troupe_topic_t topic;
    _Atomic uint32_t *subscribed;
} holder_args_t;

static troupe_err_t holder_init(troupe_actor_t *self, void *state, const void *args)
{
    holder_args_t *holder = state;
    memcpy(holder, args, sizeof(*holder));
    return troupe_subscribe(self, holder->topic, NULL);
}

static troupe_err_t holder_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const holder_args_t *holder = state;
    (void)self;
    *holder->subscribed += message->type.id == TROUPE_TYPE_PUBSUB_ACK.id ? 1 : 0;
    return TROUPE_OK;
}

static bool scrape_fill(bench_node_t *node, _Atomic uint32_t *subscribed)
{
    static const troupe_behavior_t behavior = {.size = sizeof(troupe_behavior_t),
                                               .name = "holder",
                                               .state_size = sizeof(holder_args_t),
                                               .init = holder_init,
                                               .receive = holder_receive};
    bool ok = true;
    for (uint32_t made = 1; ok && made <= SCRAPE_ACTORS; made++) {
        char name[32];
        holder_args_t args = {.subscribed = subscribed};
        troupe_ref_t holder;
        const int size = snprintf(name, sizeof(name), "topic.%u", made);
        bench_must(troupe_topic_open(node->node, name, (size_t)size, NULL, &args.topic), "open a topic");
        ok = bench_node_spawn(node, &behavior, TROUPE_PLACE_DEFAULT, &args, sizeof(args), &holder);
        const uint64_t deadline = bench_clock_now() + 60 * BENCH_NS_PER_S;
        while (ok && made % SCRAPE_BATCH == 0 && *subscribed < made) {
            bench_clock_sleep_until(bench_clock_now() + WATCHED_TICK_NS);
            ok = bench_clock_now() < deadline;
        }
    }
    if (!ok) {
        bench_complain("only %u actors have subscribed", (unsigned)*subscribed);
    }
    return ok;
}

/* The pause lets the caches cool down, as they do between real scrapes. */
static bool scrape_run(void *context, uint64_t messages, bench_sample_t *ret_sample)
{
    (void)messages;
    bench_clock_sleep_until(bench_clock_now() + BENCH_NS_PER_S);
    const uint64_t start = bench_clock_now();
    const bool ok = monitor_get(context, "/metrics");
    bench_sample_set_ms_each(ret_sample, start, 1);
    return ok;
}

bool bench_pubsub_scrape(bench_context_t *context)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    _Atomic uint32_t subscribed = 0;
    bench_node_t node = {0};
    const bench_plan_t plan = {.run = scrape_run, .context = &node, .messages_start = 1, .fixed = true};
    bench_row_t *row = bench_report_add(context->report, "pubsub", "scrape", "ms");
    options.monitor_address = "127.0.0.1:0";
    if (row == NULL) {
        return false;
    }
    bench_params_count(&row->params, "actors", SCRAPE_ACTORS);
    bench_params_count(&row->params, "topics", SCRAPE_ACTORS);
    const bool ok = bench_node_open(&options, context->options->dispatchers, &node) &&
                    scrape_fill(&node, &subscribed) && bench_measure(context, &plan, row);
    bench_node_close(&node);
    return ok;
}
