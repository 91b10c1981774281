/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/sockaddr.h"

#include <troupe/gateway.h>

#include "base/fork.h"
#include "base/number.h"
#include "gateway/limits.h"

#include <arpa/inet.h>
#include <errno.h>
#include <limits.h>
#include <net/if.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/address.h"
#include "base/text.h"

/* ---- text ------------------------------------------------------------------------------------ */

static troupe_err_t sockaddr_parse_unix(const char *path, trp_sockaddr_t *ret_endpoint)
{
    struct sockaddr_un *address = (struct sockaddr_un *)&ret_endpoint->address;
    size_t size = strlen(path);
    if (size == 0 || size >= sizeof(address->sun_path)) {
        return TROUPE_EINVAL;
    }

    address->sun_family = AF_UNIX;
    memcpy(address->sun_path, path, size + 1);
    ret_endpoint->size = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + size + 1);
    return TROUPE_OK;
}

/* Finds an interface by name or number (RFC 4007). Returns 0 if there is none. */
static uint32_t sockaddr_find_interface(const char *zone)
{
    uint32_t index = if_nametoindex(zone);
    if (index != 0 || strspn(zone, "0123456789") != strlen(zone)) {
        return index;
    }

    char name[IF_NAMESIZE];
    index = (uint32_t)strtoul(zone, nullptr, 10);
    if (if_indextoname(index, name) == nullptr) {
        return 0;
    }
    return index;
}

/* A link-local address requires a zone. */
static troupe_err_t sockaddr_set_6(char *host, uint16_t port, trp_sockaddr_t *ret_endpoint)
{
    struct sockaddr_in6 *address = (struct sockaddr_in6 *)&ret_endpoint->address;
    char *zone = strchr(host, '%');
    if (zone != nullptr) {
        *zone = '\0';
        zone++;
    }

    address->sin6_family = AF_INET6;
    address->sin6_port = htons(port);
    ret_endpoint->size = sizeof(*address);
    if (inet_pton(AF_INET6, host, &address->sin6_addr) != 1) {
        return TROUPE_EINVAL;
    }

    if (zone == nullptr) {
        if (IN6_IS_ADDR_LINKLOCAL(&address->sin6_addr)) {
            return TROUPE_EINVAL;
        }
        return TROUPE_OK;
    }
    if (*zone == '\0') {
        return TROUPE_EINVAL;
    }

    address->sin6_scope_id = sockaddr_find_interface(zone);
    if (address->sin6_scope_id == 0) {
        return TROUPE_ENOENT;
    }
    return TROUPE_OK;
}

static troupe_err_t sockaddr_set_4(const char *host, uint16_t port, trp_sockaddr_t *ret_endpoint)
{
    struct sockaddr_in *address = (struct sockaddr_in *)&ret_endpoint->address;
    address->sin_family = AF_INET;
    address->sin_port = htons(port);
    ret_endpoint->size = sizeof(*address);

    if (strcmp(host, "localhost") == 0) {
        host = "127.0.0.1";
    }
    if (inet_pton(AF_INET, host, &address->sin_addr) != 1) {
        return TROUPE_EINVAL;
    }
    return TROUPE_OK;
}

troupe_err_t trp_sockaddr_parse(const char *text, trp_sockaddr_t *ret_endpoint)
{
    memset(ret_endpoint, 0, sizeof(*ret_endpoint));
    if (strncmp(text, "unix:", 5) == 0) {
        return sockaddr_parse_unix(text + 5, ret_endpoint);
    }

    char host[INET6_ADDRSTRLEN + IF_NAMESIZE + 1];
    uint16_t port = 0;
    if (!trp_address_split(text, host, sizeof(host), &port)) {
        return TROUPE_EINVAL;
    }

    if (trp_address_has_brackets(text)) {
        return sockaddr_set_6(host, port, ret_endpoint);
    }
    if (strcmp(host, "*") == 0) {
        ret_endpoint->is_dual = true;
        (void)trp_text_copy(host, sizeof(host), "::");
        return sockaddr_set_6(host, port, ret_endpoint);
    }
    return sockaddr_set_4(host, port, ret_endpoint);
}

bool trp_sockaddr_from_host(const char *host, uint16_t port, trp_gateway_address_t *ret_address)
{
    if (strchr(host, ':') == nullptr) {
        ret_address->in = (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(port)};
        return inet_pton(AF_INET, host, &ret_address->in.sin_addr) == 1;
    }

    ret_address->in6 = (struct sockaddr_in6){.sin6_family = AF_INET6, .sin6_port = htons(port)};
    return inet_pton(AF_INET6, host, &ret_address->in6.sin6_addr) == 1;
}

static void sockaddr_format_6(const struct sockaddr_in6 *in, char *ret_text, size_t capacity)
{
    char host[INET6_ADDRSTRLEN] = "?";
    (void)inet_ntop(AF_INET6, &in->sin6_addr, host, sizeof(host));

    char zone[IF_NAMESIZE + 1] = "";
    if (in->sin6_scope_id != 0) {
        zone[0] = '%';
        if (if_indextoname(in->sin6_scope_id, zone + 1) == nullptr) { /* The interface was removed. */
            (void)trp_text_format(zone, sizeof(zone), "%%%u", (unsigned)in->sin6_scope_id);
        }
    }

    (void)trp_text_format(ret_text, capacity, "[%s%s]:%u", host, zone, (unsigned)ntohs(in->sin6_port));
}

void trp_sockaddr_format(const struct sockaddr *address, socklen_t size, char *ret_text, size_t capacity)
{
    if (address->sa_family == AF_INET) {
        char host[INET_ADDRSTRLEN] = "?";
        const struct sockaddr_in *in = (const void *)address;
        (void)inet_ntop(AF_INET, &in->sin_addr, host, sizeof(host));
        (void)trp_text_format(ret_text, capacity, "%s:%u", host, (unsigned)ntohs(in->sin_port));
        return;
    }

    if (address->sa_family == AF_INET6) {
        sockaddr_format_6((const void *)address, ret_text, capacity);
        return;
    }

    const struct sockaddr_un *un = (const void *)address;
    bool has_path = size > offsetof(struct sockaddr_un, sun_path) && un->sun_path[0] != '\0';
    if (has_path) {
        (void)trp_text_format(ret_text, capacity, "unix:%.*s", (int)sizeof(un->sun_path), un->sun_path);
    } else {
        (void)trp_text_format(ret_text, capacity, "unix");
    }
}

void trp_sockaddr_format_own(int fd, const void *host, char *ret_text, size_t capacity)
{
    union {
        struct sockaddr any;
        struct sockaddr_in in;
        struct sockaddr_in6 in6;
        struct sockaddr_storage storage;
    } own;
    socklen_t size = sizeof(own);
    memset(&own, 0, sizeof(own));
    ret_text[0] = '\0';

    if (getsockname(fd, &own.any, &size) != 0) {
        return;
    }

    if (host != nullptr && own.any.sa_family == AF_INET) {
        memcpy(&own.in.sin_addr, host, sizeof(own.in.sin_addr));
    } else if (host != nullptr && own.any.sa_family == AF_INET6) {
        memcpy(&own.in6.sin6_addr, host, sizeof(own.in6.sin6_addr));
    }

    trp_sockaddr_format(&own.any, size, ret_text, capacity);
}

/* ---- sockets --------------------------------------------------------------------------------- */

troupe_err_t trp_sockaddr_error(void)
{
    switch (errno) {
    case EADDRINUSE:
        return TROUPE_EADDRINUSE;
    case EACCES:
    case EPERM:
        return TROUPE_EPERM;
    case EADDRNOTAVAIL:
    case EAFNOSUPPORT:
    case ENOENT:
    case ENOTDIR:
        return TROUPE_EINVAL;
    default:
        return TROUPE_ESYSTEM;
    }
}

/* Removes the socket file that a dead process has left, which shows by a refused connect. */
static void sockaddr_clear_unix(const trp_sockaddr_t *endpoint)
{
    const struct sockaddr_un *un = (const struct sockaddr_un *)&endpoint->address;
    struct stat status;
    if (lstat(un->sun_path, &status) != 0 || !S_ISSOCK(status.st_mode)) {
        return;
    }

    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0) {
        return;
    }

    bool is_dead =
        connect(fd, (const struct sockaddr *)&endpoint->address, endpoint->size) != 0 && errno == ECONNREFUSED;
    (void)close(fd);
    if (is_dead) {
        (void)unlink(un->sun_path);
    }
}

/* Rounds up to seconds, within the kernel's range (MAX_TCP_KEEPIDLE, MAX_TCP_KEEPINTVL). */
static int sockaddr_seconds(uint32_t ms)
{
    const uint32_t most = 32767;
    const uint64_t seconds = ((uint64_t)ms + 999) / 1000;
    return (int)trp_min(trp_max(seconds, 1), most);
}

/* Unacknowledged data or keepalive probes abort the connection after `stall_ms`. With TCP_USER_TIMEOUT the kernel
 * ignores TCP_KEEPCNT, and checks the timeout whenever a probe is due. */
static void sockaddr_set_timeouts(uint32_t stall_ms, uint32_t keepalive_ms, int fd)
{
    int timeout_ms = (int)trp_min_u32(stall_ms, INT_MAX); /* The kernel's maximum. */
    (void)setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms, sizeof(timeout_ms));
    if (keepalive_ms == TROUPE_KEEPALIVE_NEVER) {
        return;
    }

    int on = 1;
    int idle_s = sockaddr_seconds(keepalive_ms);
    int interval_s = sockaddr_seconds((stall_ms - keepalive_ms) / TRP_GATEWAY_KEEPALIVES);
    (void)setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(on));
    (void)setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &idle_s, sizeof(idle_s));
    (void)setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &interval_s, sizeof(interval_s));
}

void trp_sockaddr_set_buffers(int fd, uint32_t size)
{
    int requested = (int)trp_min_u32(size, INT_MAX / 2); /* The kernel doubles it. */
    if (size > 0) {
        (void)setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &requested, sizeof(requested));
        (void)setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &requested, sizeof(requested));
    }
}

static void sockaddr_set_options(const trp_sockaddr_t *endpoint, const trp_gateway_listening_t *how, int fd)
{
    if (trp_sockaddr_is_unix(endpoint)) {
        return;
    }

    int on = 1;
    (void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
    if (how->shares) {
        (void)setsockopt(fd, SOL_SOCKET, SO_REUSEPORT, &on, sizeof(on));
    }

    /* Output is already batched per activation. Accepted connections inherit the option. */
    (void)setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
    sockaddr_set_timeouts(how->stall_ms, how->keepalive_ms, fd);
    trp_sockaddr_set_buffers(fd, how->buffer_size); /* Before TCP agrees on a window. */

    if (endpoint->address.ss_family == AF_INET6) {
        int only = endpoint->is_dual ? 0 : 1;
        (void)setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &only, sizeof(only));
    }
}

troupe_err_t trp_sockaddr_listen(trp_sockaddr_t *endpoint, const trp_gateway_listening_t *how, int *ret_fd)
{
    int type = SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK;
    int fd = trp_fork_claim(socket(endpoint->address.ss_family, type, 0));
    if (fd < 0) {
        return trp_sockaddr_error();
    }

    if (trp_sockaddr_is_unix(endpoint)) {
        sockaddr_clear_unix(endpoint);
    }
    sockaddr_set_options(endpoint, how, fd);

    socklen_t size = sizeof(endpoint->address);
    if (bind(fd, (const struct sockaddr *)&endpoint->address, endpoint->size) != 0 ||
        listen(fd, (int)how->backlog) != 0 || getsockname(fd, (struct sockaddr *)&endpoint->address, &size) != 0) {
        troupe_err_t err = trp_sockaddr_error();
        (void)close(fd);
        return err;
    }

    endpoint->size = size;
    *ret_fd = fd;
    return TROUPE_OK;
}

int trp_sockaddr_connect(const trp_sockaddr_t *endpoint, uint32_t stall_ms, uint32_t keepalive_ms, uint32_t buffer_size)
{
    int fd = trp_fork_claim(socket(endpoint->address.ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    if (fd < 0) {
        return -1;
    }

    if (!trp_sockaddr_is_unix(endpoint)) {
        int on = 1;
        (void)setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
        sockaddr_set_timeouts(stall_ms, keepalive_ms, fd);
    }

    trp_sockaddr_set_buffers(fd, buffer_size);
    if (connect(fd, (const struct sockaddr *)&endpoint->address, endpoint->size) == 0 || errno == EINPROGRESS) {
        return fd;
    }

    int error = errno;
    (void)close(fd);
    errno = error;
    return -1;
}
