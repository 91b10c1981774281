/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The kinds of workers that exist. */

#include <string.h>

#include "cases/actor/actor_cases.h"
#include "cases/cluster/cluster_worker.h"
#include "cases/entity/entity_workers.h"
#include "cases/gateway/chat/chat_node.h"
#include "cases/gateway/chat/chat_twin.h"
#include "cases/gateway/echo/echo_wire.h"
#include "cases/gateway/echo/echo_worker.h"
#include "cases/gateway/visitors.h"
#include "cases/hub/hub_clients.h"
#include "cases/hub/redis_peer.h"
#include "cases/last/last_feed.h"
#include "cases/link/link_pair.h"
#include "cases/link/raw_zmq.h"
#include "cases/presence/presence_node.h"
#include "cases/pubsub/pubsub_place.h"
#include "cases/rpc/bare_socket.h"
#include "cases/rpc/rpc_server.h"
#include "harness/say.h"
#include "harness/worker.h"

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
    {BENCH_PRESENCE_KIND, bench_presence_worker},
    {BENCH_FEED_KIND, bench_feed_worker},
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
