/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The kinds of workers that exist. */

#include <string.h>

#include "actor_cases.h"
#include "bare_socket.h"
#include "chat_node.h"
#include "chat_twin.h"
#include "cluster_worker.h"
#include "echo_wire.h"
#include "echo_worker.h"
#include "entity_workers.h"
#include "hub_clients.h"
#include "link_pair.h"
#include "pubsub_place.h"
#include "raw_zmq.h"
#include "redis_peer.h"
#include "rpc_server.h"
#include "say.h"
#include "visitors.h"
#include "worker.h"

#define WORKER_ORDERS_FD 3 /* Where bench_worker_start puts the order socket. */

static const struct {
    const char *kind;
    int (*run)(int fd);
} worker_kinds[] = {
    {BENCH_RAW_KIND, bench_raw_worker},
    {BENCH_PUBSUB_KIND, bench_place_worker},
    {BENCH_ECHO_KIND, bench_echo_worker},
    {BENCH_CHAT_KIND, bench_chat_worker},
    {BENCH_CHAT_TWIN_KIND, bench_chat_twin_worker},
    {BENCH_VISITORS_KIND, bench_visitors_worker},
    {BENCH_HUB_CLIENTS_KIND, bench_hub_clients_worker},
    {BENCH_REDIS_KIND, bench_redis_worker},
    {BENCH_CLUSTER_KIND, bench_cluster_worker},
    {BENCH_LINK_KIND, bench_link_worker},
    {BENCH_RPC_KIND, bench_rpc_worker},
    {BENCH_BARE_KIND, bench_bare_worker},
    {BENCH_ACTOR_MEMORY_KIND, bench_actor_memory_worker},
    {BENCH_ENTITY_NODE_KIND, bench_entity_node_worker},
    {BENCH_ENTITY_STORE_KIND, bench_entity_store_worker},
};

int bench_worker_main(const char *kind)
{
    for (size_t i = 0; i < sizeof(worker_kinds) / sizeof(worker_kinds[0]); i++) {
        if (strcmp(worker_kinds[i].kind, kind) == 0) {
            return worker_kinds[i].run(WORKER_ORDERS_FD);
        }
    }
    bench_complain("no worker of the kind '%s'", kind);
    return 2;
}
