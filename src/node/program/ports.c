/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/program/ports.h"

#include <arpa/inet.h>
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "base/text.h"
#include "node/discovery/address.h"
#include "node/program/program_config.h"

constexpr uint32_t PORTS_LEN_MAX = 6;

typedef struct ports_listener {
    const char *key;
    trp_node_address_t address; /* The host "*" stands for all addresses of both families. */
} ports_listener_t;

static void ports_rename(ports_listener_t *listener, const char *from, const char *to)
{
    if (strcmp(listener->address.host, from) == 0) {
        (void)trp_text_copy(listener->address.host, sizeof(listener->address.host), to);
    }
}

/* Returns 1 if the option is set, and otherwise 0. */
static size_t ports_add(ports_listener_t *listener, const char *key, const char *text)
{
    if (text == nullptr || trp_node_address_parse(text, &listener->address) != TROUPE_OK) {
        return 0;
    }
    listener->key = key;
    ports_rename(listener, "localhost", "127.0.0.1");
    return 1;
}

static size_t ports_list(const troupe_node_options_t *options, ports_listener_t list[PORTS_LEN_MAX])
{
    size_t len = ports_add(list, "node.bind", options->bind);
    if (len > 0) { /* ZeroMQ gives these two wildcards other meanings than the gateways do. */
        ports_rename(list, "*", "0.0.0.0");
        ports_rename(list, "::", "*");
    }

    if (len > 0 && options->link_direct) {
        list[len] = (ports_listener_t){.key = "link.direct_port", .address = list[0].address};
        list[len++].address.port = (uint16_t)options->link_direct_port;
    }

    len += ports_add(&list[len], "endpoint.address", options->endpoint_address);
    len += ports_add(&list[len], "monitor.address", options->monitor_address);
    len += ports_add(&list[len], "nats.address", options->nats_address);
    return len + ports_add(&list[len], "nats.websocket_address", options->nats_websocket_address);
}

static bool ports_covers(const char *host, const char *other)
{
    const char *wildcard = strchr(other, ':') != nullptr ? "::" : "0.0.0.0";
    return strcmp(host, other) == 0 || strcmp(host, "*") == 0 || strcmp(host, wildcard) == 0;
}

static bool ports_collide(const trp_node_address_t *a, const trp_node_address_t *b)
{
    if (a->port == 0 || a->port != b->port) {
        return false;
    }
    return ports_covers(a->host, b->host) || ports_covers(b->host, a->host);
}

bool trp_ports_check(const char *name, const troupe_node_options_t *options)
{
    ports_listener_t list[PORTS_LEN_MAX];
    const size_t len = ports_list(options, list);

    bool is_good = true;
    for (const ports_listener_t *a = list; a < list + len; a++) {
        for (const ports_listener_t *b = a + 1; b < list + len; b++) {
            if (ports_collide(&a->address, &b->address)) {
                trp_program_complain(name, "%s and %s both use port %u; give each a port of its own", a->key, b->key,
                                     a->address.port);
                is_good = false;
            }
        }
    }

    return is_good;
}

/* Binds port 0, which cannot disturb a running node. */
static bool ports_is_missing(const char *host)
{
    struct sockaddr_in v4 = {.sin_family = AF_INET};
    struct sockaddr_in6 v6 = {.sin6_family = AF_INET6};
    const bool is_v4 = inet_pton(AF_INET, host, &v4.sin_addr) == 1;
    if (!is_v4 && inet_pton(AF_INET6, host, &v6.sin6_addr) != 1) {
        return false;
    }

    const int fd = socket(is_v4 ? AF_INET : AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0) {
        return errno == EAFNOSUPPORT;
    }

    int result;
    if (is_v4) {
        result = bind(fd, (struct sockaddr *)&v4, sizeof(v4));
    } else {
        result = bind(fd, (struct sockaddr *)&v6, sizeof(v6));
    }

    const bool is_missing = result != 0 && errno == EADDRNOTAVAIL;
    (void)close(fd);
    return is_missing;
}

bool trp_ports_are_local(const char *name, const char *prefix, const troupe_node_options_t *options)
{
    bool are_local = true;
    ports_listener_t list[PORTS_LEN_MAX];
    const size_t len = ports_list(options, list);
    for (size_t i = 0; i < len; i++) {
        /* The direct port has the host of node.bind. */
        if (strcmp(list[i].key, "link.direct_port") != 0 && ports_is_missing(list[i].address.host)) {
            trp_program_complain(name, "%s%s: %s is no address of this machine, so the node cannot start here", prefix,
                                 list[i].key, list[i].address.host);
            are_local = false;
        }
    }

    return are_local;
}
