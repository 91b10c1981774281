/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The proxy's thread copies bytes, and knows only one message of the protocol: Sync. */

#include "store/postgres/proxy.h"

#include <netinet/in.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>

#include "support/check.h"

static const char proxy_sync[] = {'S', 0, 0, 0, 4};

static struct sockaddr_in proxy_address(uint16_t port)
{
    return (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
}

int proxy_bind(bool listens, uint16_t *ret_port)
{
    struct sockaddr_in address = proxy_address(0);
    socklen_t size = sizeof(address);
    const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    REQUIRE(bind(fd, (struct sockaddr *)&address, size) == 0 && (!listens || listen(fd, 8) == 0));
    REQUIRE(getsockname(fd, (struct sockaddr *)&address, &size) == 0);
    *ret_port = ntohs(address.sin_port);
    return fd;
}

/* Copies until one side closes or a fault strikes. Returns the fault. */
static proxy_fault_t proxy_copy(proxy_t *proxy, int client, int server)
{
    char bytes[65536];
    struct pollfd sides[] = {{client, POLLIN, 0}, {server, POLLIN, 0}};
    while (poll(sides, 2, -1) > 0) {
        const int from = sides[0].revents == 0;
        const proxy_fault_t fault = atomic_load(&proxy->fault);
        if (fault == PROXY_SILENCE || (fault == PROXY_LOSE_ANSWER && from == 1)) {
            return fault;
        }
        const ssize_t got = read(sides[from].fd, bytes, sizeof(bytes));
        if (got <= 0) {
            break;
        }
        const size_t cut = (size_t)got - sizeof(proxy_sync);
        const bool stalls = fault == PROXY_STALL && got >= (ssize_t)sizeof(proxy_sync) &&
                            memcmp(bytes + cut, proxy_sync, sizeof(proxy_sync)) == 0;
        (void)send(sides[!from].fd, bytes, stalls ? cut : (size_t)got, MSG_NOSIGNAL);
        if (stalls) {
            return fault;
        }
    }
    return PROXY_NONE;
}

static void *proxy_run(void *argument)
{
    proxy_t *proxy = argument;
    const struct sockaddr_in address = proxy_address(proxy->server_port);
    int kept[16];
    size_t kept_len = 0;
    for (int client; (client = accept4(proxy->listener, NULL, NULL, SOCK_CLOEXEC)) >= 0;) {
        const int server = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
        CHECK(connect(server, (const struct sockaddr *)&address, sizeof(address)) == 0);
        const proxy_fault_t fault = proxy_copy(proxy, client, server);
        if (fault != PROXY_NONE) {
            atomic_store(&proxy->fault, PROXY_NONE);
        }
        if ((fault == PROXY_STALL || fault == PROXY_SILENCE) && kept_len < TRP_ARRAY_LEN(kept)) {
            kept[kept_len++] = dup(fault == PROXY_STALL ? server : client);
        }
        (void)close(client);
        (void)close(server);
    }
    while (kept_len > 0) {
        (void)close(kept[--kept_len]);
    }
    return NULL;
}

void proxy_start(proxy_t *proxy, uint16_t server_port)
{
    *proxy = (proxy_t){.server_port = server_port};
    proxy->listener = proxy_bind(true, &proxy->port);
    REQUIRE(pthread_create(&proxy->thread, NULL, proxy_run, proxy) == 0);
}

void proxy_start_beside(proxy_t *proxy, uint16_t server_port)
{
    struct sockaddr_in address = proxy_address(server_port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK + 1);
    *proxy = (proxy_t){.port = server_port, .server_port = server_port};
    proxy->listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    REQUIRE(bind(proxy->listener, (struct sockaddr *)&address, sizeof(address)) == 0 &&
            listen(proxy->listener, 8) == 0);
    REQUIRE(pthread_create(&proxy->thread, NULL, proxy_run, proxy) == 0);
}

void proxy_stop(proxy_t *proxy)
{
    (void)shutdown(proxy->listener, SHUT_RDWR);
    (void)pthread_join(proxy->thread, NULL);
    (void)close(proxy->listener);
}
