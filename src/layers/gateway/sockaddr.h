/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Parses and formats socket addresses, and opens stream sockets. Thread rule: any. */

#ifndef TROUPE_GATEWAY_SOCKADDR_H
#define TROUPE_GATEWAY_SOCKADDR_H

#include <netinet/in.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>

#include <troupe/error.h>

typedef struct trp_sockaddr {
    struct sockaddr_storage address;
    socklen_t size;
    bool is_dual; /* "*": a dual-stack IPv6 socket. */
} trp_sockaddr_t;

/* "127.0.0.1:7000", "[::1]:7000", "[fe80::1%eth0]:7000", "*:7000", "localhost:7000", "unix:/path". EINVAL; ENOENT:
 * there is no such interface (now). Names are not looked up: that would block. */
troupe_err_t trp_sockaddr_parse(const char *text, trp_sockaddr_t *ret_endpoint);

/* A client's address. For a Unix socket only the family is kept. */
typedef union trp_gateway_address {
    struct sockaddr any;
    struct sockaddr_in in;
    struct sockaddr_in6 in6;
} trp_gateway_address_t;

/* From a bare IPv4 or IPv6 address. False if `host` is neither. */
bool trp_sockaddr_from_host(const char *host, uint16_t port, trp_gateway_address_t *ret_address);

static inline socklen_t trp_sockaddr_client_size(const struct sockaddr *address)
{
    switch (address->sa_family) {
    case AF_INET:
        return sizeof(struct sockaddr_in);
    case AF_INET6:
        return sizeof(struct sockaddr_in6);
    default:
        return sizeof(sa_family_t);
    }
}

/* Truncates the text to fit. */
void trp_sockaddr_format(const struct sockaddr *address, socklen_t size, char *ret_text, size_t capacity);

/* Formats a socket's local address, or "" on failure. A non-NULL `host` (an in_addr or in6_addr, by family) replaces
 * the bound host, for wildcard sockets. */
void trp_sockaddr_format_own(int fd, const void *host, char *ret_text, size_t capacity);

/* Options of a listening socket. Accepted connections inherit them. */
typedef struct trp_gateway_listening {
    uint32_t backlog;
    uint32_t stall_ms; /* TCP_USER_TIMEOUT. */
    uint32_t keepalive_ms;
    uint32_t buffer_size; /* See trp_sockaddr_set_buffers. */
    bool shares;          /* Others may listen at the same port (SO_REUSEPORT). */
} trp_gateway_listening_t;

/* Opens a listening socket, and replaces port 0 in the address with the bound port. Removes a stale Unix socket
 * file. EADDRINUSE, EPERM, EINVAL (not a local address), ESYSTEM. */
troupe_err_t trp_sockaddr_listen(trp_sockaddr_t *endpoint, const trp_gateway_listening_t *how, int *ret_fd);

/* Starts to connect. The socket becomes writable when that completes. -1: see errno. */
int trp_sockaddr_connect(const trp_sockaddr_t *endpoint, uint32_t stall_ms, uint32_t keepalive_ms,
                         uint32_t buffer_size);

/* Sets the kernel's receive and send buffer sizes, unless `size` is 0. */
void trp_sockaddr_set_buffers(int fd, uint32_t size);

/* Translates errno after a socket could not be opened. */
troupe_err_t trp_sockaddr_error(void);

static inline bool trp_sockaddr_is_unix(const trp_sockaddr_t *endpoint)
{
    return endpoint->address.ss_family == AF_UNIX;
}

#endif
