/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "echo_worker.h"

#include <malloc.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <troupe/gateway.h>
#include <troupe/monitor.h>

#include "cases/gateway/fanout/fanout_server.h"
#include "cases/gateway/fanout/fanout_twin.h"
#include "cases/gateway/json/json_server.h"
#include "cases/gateway/json/json_work.h"
#include "cases/hub/hub_server.h"
#include "cases/hub/hub_twin.h"
#include "echo_datagram.h"
#include "echo_twin.h"
#include "echo_wire.h"
#include "harness/node.h"
#include "harness/worker.h"

typedef struct echo_worker {
    int fd;
    bench_node_t node;
    bench_fanout_server_t fanout;
} echo_worker_t;

static troupe_err_t echo_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    return troupe_session_send(self, message->body, message->size);
}

static const troupe_behavior_t echo_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "bench-echo",
    .receive = echo_receive,
};

static uint16_t echo_port(const echo_worker_t *worker, troupe_ref_t listener)
{
    troupe_listener_info_t info = {.size = sizeof(info)};
    bench_must(troupe_listener_get(worker->node.node, listener, &info), "listener");
    return (uint16_t)strtoul(strrchr(info.address, ':') + 1, NULL, 10);
}

static bool echo_listen(echo_worker_t *worker, const bench_echo_order_t *order,
                        const bench_echo_papers_t *papers, uint16_t *ret_port)
{
    const troupe_tls_identity_t identity = {NULL, papers->certificate_file, papers->key_file};
    troupe_tls_options_t tls = TROUPE_TLS_OPTIONS_INIT;
    troupe_listener_options_t options = TROUPE_LISTENER_OPTIONS_INIT;
    troupe_ref_t listener;
    options.address = "127.0.0.1:0";
    options.session.behavior = &echo_behavior;
    options.session.framing.kind =
        order->is_chunk != 0 ? TROUPE_FRAMING_NONE : TROUPE_FRAMING_LENGTH;
    options.session.framing.length_size = 4;
    tls.identities = &identity;
    tls.identities_len = 1;
    options.tls = order->is_tls != 0 ? &tls : NULL;
    if (order->is_datagram != 0) {
        options.session.transport = TROUPE_TRANSPORT_DATAGRAM;
        options.session.framing.kind = TROUPE_FRAMING_NONE;
    }
    if (!bench_node_open(NULL, order->threads, &worker->node)) {
        return false;
    }
    if (order->is_json != 0) {
        bench_json_server_prepare(&options);
    }
    if (order->is_fanout != 0) {
        bench_fanout_server_prepare(&options);
        bench_fanout_server_open(&worker->node, &options, order->batch, &worker->fanout);
    }
    bench_must(troupe_node_listen(worker->node.node, &options, &listener), "listen");
    *ret_port = echo_port(worker, listener);
    return true;
}

static bool echo_listen_as_hub(echo_worker_t *worker, const bench_echo_order_t *order,
                               uint16_t *ret_port)
{
    if (!bench_node_open(NULL, order->threads, &worker->node)) {
        return false;
    }
    troupe_hub_t *hub = bench_hub_server_open(&worker->node, (uint16_t)order->redis_port);
    *ret_port = echo_port(worker, bench_hub_server_listen(hub));
    return true;
}

static bench_twin_work_fn echo_twin_work(const bench_echo_order_t *order)
{
    if (order->is_json != 0) {
        return bench_json_work;
    }
    return order->is_chunk != 0 ? bench_twin_echo_chunk : bench_twin_echo_frames;
}

static bool echo_start_twin(const bench_echo_order_t *order, const bench_echo_papers_t *papers,
                            uint16_t *ret_port)
{
    const uint64_t processors = (uint64_t)sysconf(_SC_NPROCESSORS_ONLN);
    const uint64_t threads = order->threads != 0 ? order->threads : processors;
    if (order->is_datagram != 0) {
        return bench_datagram_twin_start((uint32_t)threads, ret_port);
    }
    if (order->is_hub != 0) {
        return bench_hub_twin_start((uint32_t)threads, ret_port);
    }
    SSL_CTX *context = order->is_tls != 0 ? bench_echo_server_context(papers) : NULL;
    if (order->is_tls != 0 && context == NULL) {
        return false;
    }
    if (order->is_fanout != 0) {
        return bench_fanout_twin_start((uint32_t)threads, context, (uint32_t)order->batch,
                                       ret_port);
    }
    return bench_echo_twin_start((uint32_t)threads, echo_twin_work(order), context, ret_port);
}

static bool echo_open(echo_worker_t *worker, const bench_echo_order_t *order)
{
    bench_echo_opened_t opened = {0};
    bench_echo_papers_t papers = {.folder = ""};
    uint16_t port = 0;
    bool ok = order->is_tls == 0 || bench_echo_papers_make(&papers);
    if (order->is_twin != 0) {
        ok = ok && echo_start_twin(order, &papers, &port);
    } else if (order->is_hub != 0) {
        ok = ok && echo_listen_as_hub(worker, order, &port);
    } else {
        ok = ok && worker->node.node == NULL && echo_listen(worker, order, &papers, &port);
    }
    bench_echo_papers_drop(&papers); /* They were read. */
    opened.port = port;
    return ok && bench_worker_send(worker->fd, BENCH_ECHO_OPEN, &opened, sizeof(opened));
}

static bool echo_count(const echo_worker_t *worker, uint32_t tag)
{
    bench_echo_counts_t counts = {bench_alloc_total(), 0};
    troupe_stats_t stats = {.size = sizeof(stats)};
    if (worker->node.node != NULL &&
        troupe_node_stats(worker->node.node, BENCH_COLLECT_TIMEOUT_MS, &stats) == TROUPE_OK) {
        counts.memory_size = stats.pool_bytes;
    }
    if (tag == BENCH_ECHO_TRIM) {
        (void)malloc_trim(0);
    }
    return bench_worker_send(worker->fd, tag, &counts, sizeof(counts));
}

static bool echo_flood(const echo_worker_t *worker, uint64_t count)
{
    if (worker->fanout.audience != NULL) {
        bench_fanout_server_flood(&worker->node, &worker->fanout, count);
    } else {
        bench_fanout_twin_flood(count);
    }
    return true;
}

static bool echo_obey(echo_worker_t *worker, uint32_t tag, const bench_echo_order_t *order)
{
    switch (tag) {
    case BENCH_ECHO_OPEN:
        return echo_open(worker, order);
    case BENCH_ECHO_COUNT:
    case BENCH_ECHO_TRIM:
        return echo_count(worker, tag);
    case BENCH_ECHO_FLOOD:
        return echo_flood(worker, order->count);
    default:
        return false;
    }
}

int bench_echo_worker(int fd)
{
    echo_worker_t worker;
    bench_echo_order_t order;
    uint32_t tag;
    size_t size;
    bool ok = true;
    memset(&worker, 0, sizeof(worker));
    worker.fd = fd;
    while (ok && bench_worker_receive_any(fd, &tag, &order, sizeof(order), &size)) {
        ok = size == sizeof(order) && echo_obey(&worker, tag, &order);
    }
    bench_fanout_server_close(&worker.fanout);
    bench_node_close(&worker.node);
    bench_json_server_close();
    return ok ? 0 : 1;
}
