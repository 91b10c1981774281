/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub_side.h"

#include "harness/host.h"
#include "harness/say.h"

#define SIDE_WS_PROGRAM "troupe-bench-ws"

static_assert(sizeof(bench_echo_opened_t) == 8 && sizeof(bench_echo_counts_t) == 48,
              "peers/ws/server.js writes these");

const char *bench_server_name(bench_server_t server)
{
    static const char *const names[BENCH_SERVERS] = {"hub", "twin", "ws"};
    return names[server];
}

static bool side_start_ws(bench_worker_t *worker, uint16_t *ret_port)
{
    bench_echo_opened_t opened = {0};
    const bool ok = bench_worker_start_peer(SIDE_WS_PROGRAM, BENCH_ECHO_KIND, worker) &&
                    bench_worker_receive(worker->fd, BENCH_ECHO_OPEN, &opened, sizeof(opened));
    *ret_port = (uint16_t)opened.port;
    return ok;
}

static bool side_has_ws(void)
{
    bench_worker_t worker = {0};
    uint16_t port = 0;
    const bool is_there = side_start_ws(&worker, &port);
    bench_worker_stop(&worker);
    if (!is_there) {
        bench_complain("Node's ws is left out: it needs " SIDE_WS_PROGRAM " beside this program, "
                       "and Debian's nodejs and node-ws (scripts/bootstrap --hub)");
    }
    return is_there;
}

size_t bench_server_len(void)
{
    static size_t len;
    if (len == 0) {
        len = side_has_ws() ? BENCH_SERVERS : BENCH_SERVER_WS;
    }
    return len;
}

bool bench_hub_side_start(const bench_context_t *context, bench_server_t server,
                          uint16_t redis_port, bench_hub_side_t *side)
{
    const bench_echo_order_t order = {.threads = context->options->dispatchers,
                                      .is_twin = server == BENCH_SERVER_TWIN,
                                      .is_hub = 1,
                                      .redis_port = redis_port};
    return server == BENCH_SERVER_WS ? side_start_ws(&side->server.worker, &side->port)
                                     : bench_side_start(&order, &side->server, &side->port);
}

static bool side_ask(bench_hub_side_t *side, bench_hub_task_t task, uint64_t count, uint16_t port)
{
    const bench_hub_order_t order = {count, port, side->window};
    return bench_worker_ask(&side->clients, task, &order, sizeof(order), &side->done,
                            sizeof(side->done));
}

bool bench_hub_side_connect(bench_hub_side_t *side, uint16_t talker_port, uint64_t members)
{
    return bench_worker_start(BENCH_HUB_CLIENTS_KIND, &side->clients) &&
           side_ask(side, BENCH_HUB_TASK_TALKER, 1, talker_port) &&
           bench_hub_side_order(side, BENCH_HUB_TASK_STAY, members);
}

bool bench_hub_side_open(const bench_context_t *context, bench_server_t server, uint64_t members,
                         bench_hub_side_t *side)
{
    return bench_host_need_descriptors(members + BENCH_SIDE_DESCRIPTORS) &&
           bench_hub_side_start(context, server, 0, side) &&
           bench_hub_side_connect(side, side->port, members);
}

void bench_hub_side_close(bench_hub_side_t *side)
{
    bench_worker_stop(&side->clients);
    bench_side_stop(&side->server);
}

bool bench_hub_side_order(bench_hub_side_t *side, bench_hub_task_t task, uint64_t count)
{
    return side_ask(side, task, count, side->port);
}

static bool side_work(bench_hub_side_t *side, uint64_t messages)
{
    const uint64_t before_ns = bench_worker_cpu(&side->server.worker);
    const bool ok = bench_hub_side_order(side, side->task, messages);
    side->cpu_ns = bench_worker_cpu(&side->server.worker) - before_ns;
    return ok;
}

bool bench_hub_side_run(void *context, uint64_t messages, bench_sample_t *ret_sample)
{
    bench_hub_side_t *side = context;
    bench_echo_counts_t before;
    bench_echo_counts_t after;
    if (!bench_side_count(&side->server, &before) || !side_work(side, messages) ||
        !bench_side_count(&side->server, &after)) {
        return false;
    }
    ret_sample->messages = side->done.count;
    ret_sample->elapsed_ns = side->done.elapsed_ns;
    ret_sample->counted = bench_alloc_is_counted() ? side->done.count : 0;
    ret_sample->allocs = after.allocs.troupe - before.allocs.troupe;
    return true;
}
