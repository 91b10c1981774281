/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc_server.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/service.h>

#include "cases/link/link_wire.h"
#include "harness/node.h"
#include "harness/say.h"
#include "harness/worker.h"
#include "rpc_servant.h"

bool bench_rpc_open_node(uint64_t dispatchers, const char *seed, bench_node_t *ret_node)
{
    const bench_link_open_t open = {.dispatchers = dispatchers};
    troupe_node_options_t options;
    bench_link_options_t store;
    bench_link_options(&open, seed, &store, &options);
    options.split_policy = TROUPE_SPLIT_KEEP_OLDEST;
    if (!bench_node_open(&options, dispatchers, ret_node)) {
        return false;
    }
    const troupe_err_t err = troupe_node_wait_up(ret_node->node, BENCH_RPC_UP_TIMEOUT_MS);
    if (err != TROUPE_OK) {
        bench_complain("a node did not become a member: %s", troupe_err_text(err));
    }
    return err == TROUPE_OK;
}

static bool server_listen(const bench_node_t *node, uint64_t port, uint64_t *ret_port)
{
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_ref_t listener;
    char address[32];
    (void)snprintf(address, sizeof(address), "127.0.0.1:%u", (unsigned)port);
    options.listener.address = address;
    const troupe_err_t err = troupe_endpoint_open(node->node, &options, &listener);
    if (err != TROUPE_OK || troupe_listener_get(node->node, listener, &info) != TROUPE_OK) {
        bench_complain("no endpoint at %s: %s", address, troupe_err_text(err));
        return false;
    }
    *ret_port = strtoul(strrchr(info.address, ':') + 1, NULL, 10);
    return true;
}

static bool server_open(const bench_rpc_open_t *order, bench_node_t *node,
                        bench_rpc_opened_t *ret_opened)
{
    troupe_ref_t servant;
    return node->node == NULL && bench_rpc_open_node(order->dispatchers, order->seed, node) &&
           bench_rpc_serve(node->node, NULL, &servant) &&
           server_listen(node, order->port, &ret_opened->port);
}

int bench_rpc_worker(int fd)
{
    bench_node_t node;
    bench_rpc_open_t order;
    bench_rpc_opened_t opened;
    uint32_t tag;
    size_t size;
    bool ok = true;
    memset(&node, 0, sizeof(node));
    while (ok && bench_worker_receive_any(fd, &tag, &order, sizeof(order), &size)) {
        memset(&opened, 0, sizeof(opened));
        ok = tag == BENCH_RPC_OPEN && size == sizeof(order) &&
             server_open(&order, &node, &opened) &&
             bench_worker_send(fd, tag, &opened, sizeof(opened));
    }
    bench_node_close(&node);
    return ok ? 0 : 1;
}
