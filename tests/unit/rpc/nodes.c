/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "nodes.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "net/link/link.h"
#include "node/node_private.h"
#include "support/check.h"

#define UP_MS 20000u

troupe_node_t *node_up_at(const char *seed)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    options.bind = "127.0.0.1:0";
    options.dispatchers = 1;
    options.stable_after_ms = 1000;
    options.link_direct = getenv("TROUPE_TEST_DIRECT") != NULL;
    options.seeds = (troupe_string_list_t){&seed, seed != NULL};
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_node_wait_up(node, UP_MS * (uint32_t)check_slowness()));
    return node;
}

troupe_node_t *node_up(const troupe_node_t *seed)
{
    return node_up_at(seed != NULL ? troupe_node_address(seed) : NULL);
}

troupe_proxy_t *node_proxy(troupe_node_t *node)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    options.service = &calc_desk_service;
    REQUIRE_OK(troupe_proxy_open(node, &options, &proxy));
    return proxy;
}

troupe_ref_t node_endpoint(troupe_node_t *node, troupe_endpoint_options_t options,
                           char ret_url[NODES_URL_SIZE])
{
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_ref_t listener;
    options.listener.address = "127.0.0.1:0";
    REQUIRE_OK(troupe_endpoint_open(node, &options, &listener));
    REQUIRE_OK(troupe_listener_get(node, listener, &info));
    (void)snprintf(ret_url, NODES_URL_SIZE, "troupe+tcp://%s", info.address);
    return listener;
}

/* A session that breaks is made anew, and nothing is lost: nothing but its counter shows that it has. */
static void node_check_links(troupe_node_t *node)
{
    trp_link_peer_info_t peers[8];
    trp_link_t *link = trp_node_of(node)->link;
    const size_t len = link != NULL ? trp_link_peers(link, peers, TRP_ARRAY_LEN(peers)) : 0;
    for (size_t i = 0; i < len && i < TRP_ARRAY_LEN(peers); i++) {
        CHECK_EQ_U64(peers[i].protocol_errors, 0);
    }
}

void node_kill_servant(troupe_node_t *node, troupe_ref_t servant)
{
    troupe_port_t *port = NULL;
    REQUIRE_OK(troupe_port_open(node, &port));
    troupe_port_kill(port, servant);
    troupe_port_close(&port);
}

void node_end(troupe_node_t **node)
{
    node_check_links(*node);
    CHECK_OK(troupe_node_stop(*node, 20000));
    troupe_node_destroy(node);
}

static void service_note(void *user, const troupe_service_info_t *info)
{
    *(size_t *)user += info->is_reachable;
}

size_t services_count(troupe_node_t *node)
{
    size_t len = 0;
    troupe_services(node, service_note, &len);
    return len;
}

/* ---- other processes --------------------------------------------------------------------------- */

/* Says where it is, and serves until it is killed, or its parent has gone. */
[[noreturn]] static void process_main(const char *seed, nodes_serve_fn serve, int in, int out)
{
    char address[NODES_ADDRESS_SIZE] = "";
    char byte = 0;
    troupe_node_t *node = node_up_at(seed);
    serve(node);
    (void)snprintf(address, sizeof(address), "%s", troupe_node_address(node));
    (void)!write(out, address, sizeof(address));
    (void)!read(in, &byte, 1);
    _exit(0);
}

void nodes_fork(nodes_process_t *process, const char *seed, nodes_serve_fn serve)
{
    int life[2] = {-1, -1};
    int told[2] = {-1, -1};
    REQUIRE(pipe(life) == 0 && pipe(told) == 0);
    process->pid = fork();
    REQUIRE(process->pid >= 0);
    if (process->pid == 0) {
        check_begin_child();
        (void)close(life[1]);
        (void)close(told[0]);
        process_main(seed, serve, life[0], told[1]);
    }
    (void)close(life[0]);
    (void)close(told[1]);
    process->life = life[1];
    REQUIRE(read(told[0], process->address, sizeof(process->address)) ==
            (ssize_t)sizeof(process->address));
    (void)close(told[0]);
}

void nodes_kill(nodes_process_t *process)
{
    if (process->pid > 0) {
        CHECK(kill(process->pid, SIGKILL) == 0);
        CHECK(waitpid(process->pid, NULL, 0) == process->pid);
        (void)close(process->life);
    }
    process->pid = 0;
}
