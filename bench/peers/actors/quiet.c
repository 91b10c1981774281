/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Measures how long a message for a quiet actor waits while a busy actor shares the only dispatcher, and prints the
 * quantiles as JSON. The busy actor always has a backlog of short messages, so each of its turns is as long as the
 * scheduler allows. */

#include <stdatomic.h>
#include <string.h>

#include <troupe/troupe.h>

#include "harness/histogram.h"
#include "peers/support.h"

#define QUIET_MESSAGES 1000u
#define QUIET_WAIT_MS 10000u
#define BUSY_BACKLOG_LEN 1000u
#define BUSY_WORK_NS 100u

static bench_histogram_t quiet_waits;
static atomic_bool quiet_has_all; /* Its release publishes the histogram. */

static void quiet_check(troupe_err_t err)
{
    if (err != TROUPE_OK) {
        peer_require(false, troupe_err_text(err));
    }
}

static troupe_err_t quiet_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    uint64_t sent_ns;
    (void)self;
    (void)state;
    memcpy(&sent_ns, message->body, sizeof(sent_ns));
    bench_histogram_record(&quiet_waits, bench_clock_now() - sent_ns);
    atomic_store_explicit(&quiet_has_all, quiet_waits.count == QUIET_MESSAGES, memory_order_release);
    return TROUPE_OK;
}

static troupe_err_t busy_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    (void)message;
    peer_compute(BUSY_WORK_NS);
    quiet_check(troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, "", 0));
    return TROUPE_OK;
}

static troupe_err_t busy_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)args;
    for (uint32_t i = 0; i < BUSY_BACKLOG_LEN; i++) {
        (void)busy_receive(self, state, NULL);
    }
    return TROUPE_OK;
}

int main(void)
{
    static const troupe_behavior_t busy = {.size = sizeof(busy), .init = busy_init, .receive = busy_receive};
    static const troupe_behavior_t quiet = {.size = sizeof(quiet), .receive = quiet_receive};
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node;
    troupe_port_t *port;
    troupe_ref_t ref;
    options.dispatchers = 1;
    options.log_level = TROUPE_LOG_ERROR;
    quiet_check(troupe_node_create(&options, &node));
    quiet_check(troupe_node_start(node));
    quiet_check(troupe_port_open(node, &port));
    quiet_check(troupe_node_spawn(node, &busy, NULL, &ref));
    quiet_check(troupe_node_spawn(node, &quiet, NULL, &ref));
    for (uint32_t i = 0; i < QUIET_MESSAGES; i++) {
        peer_sleep(1);
        const uint64_t now_ns = bench_clock_now();
        quiet_check(
            troupe_port_tell(port, ref, troupe_ref_none(), TROUPE_TYPE_BYTES, &now_ns, sizeof(now_ns), QUIET_WAIT_MS));
    }
    for (uint32_t ms = 0; !atomic_load_explicit(&quiet_has_all, memory_order_acquire); ms++) {
        peer_require(ms < QUIET_WAIT_MS, "messages are lost");
        peer_sleep(1);
    }
    (void)printf("{\"p50-us\":%.1f,\"p90-us\":%.1f}\n",
                 (double)bench_histogram_quantile(&quiet_waits, 0.5) / BENCH_NS_PER_US,
                 (double)bench_histogram_quantile(&quiet_waits, 0.9) / BENCH_NS_PER_US);
    (void)fflush(stdout);
    _exit(0); /* The busy actor still runs. */
}
