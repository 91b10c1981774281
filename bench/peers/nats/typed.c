/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node publishes a contract's message to its NATS clients, and then that message's JSON as a text.
 *
 *     typed CLIENTS COUNT    prints the node's processor time for a publish of each kind, in ns
 *
 * The clients are plain sockets of a child process. They count lines, of which each message has two. */

#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

#include <troupe/troupe.h>

#include "shop.troupe.h"

static constexpr long CLIENTS_MAX = 100;
static constexpr int ROUNDS = 5; /* The fastest one counts. */
static constexpr unsigned DEADLINE_S = 100;

static void must(bool is_true, const char *what)
{
    if (!is_true) {
        fprintf(stderr, "typed: cannot %s\n", what);
        _exit(EXIT_FAILURE);
    }
}

static double processor_ns(void)
{
    struct timespec now;
    must(clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now) == 0, "read a clock");
    return (double)now.tv_sec * 1e9 + (double)now.tv_nsec;
}

/* ---- the clients ----------------------------------------------------------------------------- */

static char input[1 << 18];

static int dial(const struct sockaddr_in *address)
{
    const int fd = socket(AF_INET, SOCK_STREAM, 0);
    must(fd >= 0 && connect(fd, (const struct sockaddr *)address, sizeof(*address)) == 0, "connect");
    dprintf(fd, "CONNECT {\"verbose\":false}\r\nSUB orders 1\r\nPING\r\n");

    for (size_t size = 0; memmem(input, size, "PONG\r\n", strlen("PONG\r\n")) == nullptr;) {
        const ssize_t got = read(fd, input + size, sizeof(input) - size);
        must(got > 0, "log in");
        size += (size_t)got;
    }
    return fd;
}

static long read_lines(int fd)
{
    const ssize_t got = read(fd, input, sizeof(input));
    must(got > 0, "read");

    long lines = 0;
    for (const char *at = input; (at = memchr(at, '\n', (size_t)(input + got - at))) != nullptr; at++) {
        lines++;
    }
    return lines;
}

/* Writes a byte to the parent once all clients have subscribed, and whenever they have got `count` more messages. */
static void run_clients(int parent, const struct sockaddr_in *address, long len, long count)
{
    struct pollfd fds[CLIENTS_MAX];
    must(prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && read(parent, input, 1) == 1, "wait for the node");
    for (long i = 0; i < len; i++) {
        fds[i] = (struct pollfd){.fd = dial(address), .events = POLLIN};
    }

    while (write(parent, "", 1) == 1) {
        for (long lines = 0; lines < 2 * len * count;) {
            must(poll(fds, (nfds_t)len, -1) > 0, "poll");
            for (long i = 0; i < len; i++) {
                lines += fds[i].revents != 0 ? read_lines(fds[i].fd) : 0;
            }
        }
    }
}

/* ---- the node -------------------------------------------------------------------------------- */

static struct sockaddr_in free_address(void)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof(address);
    const int fd = socket(AF_INET, SOCK_STREAM, 0);
    must(fd >= 0 && bind(fd, (struct sockaddr *)&address, size) == 0 &&
             getsockname(fd, (struct sockaddr *)&address, &size) == 0,
         "find a port");
    close(fd);
    return address;
}

/* Each order has another id, so that no conversion serves two publishes. */
static double publish_all(troupe_port_t *port, troupe_type_t type, long count, int clients)
{
    static const shop_line_t lines[] = {{.sku = TROUPE_TEXT("sku-0"), .count = 1, .price = 1.99},
                                        {.sku = TROUPE_TEXT("sku-1"), .count = 2, .price = 2.5},
                                        {.sku = TROUPE_TEXT("sku-2"), .count = 3, .price = 20.01}};
    shop_order_t order = {.id = 1000000,
                          .customer = TROUPE_TEXT("Ann Example"),
                          .to = {.street = TROUPE_TEXT("1 Long Street"), .city = TROUPE_TEXT("Berlin")},
                          .lines = lines,
                          .lines_len = sizeof(lines) / sizeof(*lines)};
    char json[512];
    const void *body = &order;
    size_t size = TROUPE_SIZE_OBJECT;
    if (type.id == TROUPE_TYPE_TEXT.id) {
        must(shop_order_pack_json(&order, json, sizeof(json), &size, nullptr) == TROUPE_OK, "write JSON");
        body = json;
    }

    const double begin = processor_ns();
    for (long i = 0; i < count; i++, order.id++) {
        must(troupe_port_publish(port, "orders", type, body, size, DEADLINE_S * 1000) == TROUPE_OK, "publish");
    }
    must(read(clients, input, 1) == 1, "wait for the clients");
    return (processor_ns() - begin) / (double)count;
}

int main(int argc, char **argv)
{
    must(argc == 3, "use these arguments");
    const long len = strtol(argv[1], nullptr, 10);
    const long count = strtol(argv[2], nullptr, 10);
    must(len > 0 && len <= CLIENTS_MAX && count > 0, "use these numbers");
    alarm(DEADLINE_S);

    const struct sockaddr_in address = free_address();
    int pair[2];
    must(socketpair(AF_UNIX, SOCK_STREAM, 0, pair) == 0, "make a socket pair");
    const pid_t child = fork();
    must(child >= 0, "fork");
    close(pair[child == 0 ? 0 : 1]);
    if (child == 0) {
        run_clients(pair[1], &address, len, count);
        _exit(EXIT_SUCCESS);
    }

    char text[32];
    snprintf(text, sizeof(text), "127.0.0.1:%u", ntohs(address.sin_port));
    const troupe_node_options_t options = {.nats_address = text, .log_level = TROUPE_LOG_WARN};
    troupe_node_t *node = nullptr;
    troupe_port_t *port = nullptr;
    troupe_type_t order = {};
    must(troupe_node_create(&options, &node) == TROUPE_OK && shop_order_type(node, &order) == TROUPE_OK &&
             troupe_node_start(node) == TROUPE_OK && troupe_port_open(node, &port) == TROUPE_OK,
         "start a node");
    must(write(pair[0], "", 1) == 1 && read(pair[0], input, 1) == 1, "wait for the clients");

    const troupe_type_t types[] = {order, TROUPE_TYPE_TEXT};
    double best[] = {1e9, 1e9};
    for (int i = 0; i < 2 * ROUNDS; i++) {
        const double cost = publish_all(port, types[i % 2], count, pair[0]);
        if (cost < best[i % 2]) {
            best[i % 2] = cost;
        }
    }
    printf("%f %f\n", best[0], best[1]);

    kill(child, SIGKILL);
    troupe_port_close(&port);
    troupe_node_destroy(&node);
    return EXIT_SUCCESS;
}
