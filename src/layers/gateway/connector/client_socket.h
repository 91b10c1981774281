/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A TCP or TLS client connection for threads other than dispatchers.
 *
 * Thread rule: one reader and one writer may run concurrently, but not during open or close. */

#ifndef TROUPE_GATEWAY_CONNECTOR_CLIENT_SOCKET_H
#define TROUPE_GATEWAY_CONNECTOR_CLIENT_SOCKET_H

#include <pthread.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include "base/view.h"
#include "gateway/sockaddr.h"
#include "gateway/tls/tls_client.h"

constexpr uint32_t TRP_CLIENT_SOCKET_TEXT_SIZE = 256; /* Size of an error text. */

typedef struct trp_client_socket {
    int fd;                /* -1: it is closed. */
    SSL *ssl;              /* NULL: not encrypted. */
    pthread_mutex_t mutex; /* Guards `ssl`, which two threads must not use at once. */
    const _Atomic bool *is_over;
    const char *tls_problem; /* Why OpenSSL could not read, such as an alert; static. May be NULL. */
} trp_client_socket_t;

/* Setting `*is_over` cancels trp_client_socket_open. */
void trp_client_socket_init(trp_client_socket_t *sock, const _Atomic bool *is_over);
void trp_client_socket_fini(trp_client_socket_t *sock);

/* Connects, and runs the handshake if `tls` is set. EUNREACHABLE; ETIMEOUT; EAUTH: the server failed verification;
 * EPROTOCOL: the handshake failed; ENOMEM. `ret_text` has details. */
troupe_err_t trp_client_socket_open(trp_client_socket_t *sock, const trp_sockaddr_t *endpoint, trp_tls_client_t *tls,
                                    uint64_t deadline_ns, char ret_text[TRP_CLIENT_SOCKET_TEXT_SIZE]);
/* Idempotent. */
void trp_client_socket_close(trp_client_socket_t *sock);
/* `to` must be closed. */
void trp_client_socket_move(trp_client_socket_t *to, trp_client_socket_t *from);
/* Makes reads and writes fail. Any thread, but not concurrently with close. */
void trp_client_socket_cut(const trp_client_socket_t *sock);

/* Waits for bytes. ETIMEOUT: none arrived by the deadline, or within about 50 ms; EUNREACHABLE: the connection has
 * ended. */
troupe_err_t trp_client_socket_read(trp_client_socket_t *sock, void *data, size_t capacity, uint64_t deadline_ns,
                                    size_t *ret_size);
/* Writes as much of both views as possible without blocking, maybe nothing. With TLS, `rest` must be empty.
 * EUNREACHABLE: the connection has ended. */
troupe_err_t trp_client_socket_write(trp_client_socket_t *sock, trp_view_t head, trp_view_t rest, size_t *ret_size);

/* Waits until a socket can be read (POLLIN) or written (POLLOUT). False: the deadline has passed. */
bool trp_client_socket_poll(int fd, short events, uint64_t deadline_ns);

#endif
