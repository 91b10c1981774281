/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A TCP proxy between an engine and the test's server, for one client at a time. A fault strikes once. */

#ifndef TROUPE_STORE_POSTGRES_PROXY_H
#define TROUPE_STORE_POSTGRES_PROXY_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>

typedef enum proxy_fault {
    PROXY_NONE,
    PROXY_STALL,       /* Holds the next Sync back and drops the client. The server's side stays open. */
    PROXY_LOSE_ANSWER, /* Passes the next Sync on, and drops the client when the answer comes. */
    PROXY_SILENCE,     /* Stops reading from the client. */
} proxy_fault_t;

typedef struct proxy {
    uint16_t port;
    _Atomic proxy_fault_t fault;
    uint16_t server_port;
    int listener;
    pthread_t thread;
} proxy_t;

/* Returns a listening socket on 127.0.0.1, or with `listens` unset one that refuses connections. */
int proxy_bind(bool listens, uint16_t *ret_port);

void proxy_start(proxy_t *proxy, uint16_t server_port);
/* Listens on 127.0.0.2, at the server's port. */
void proxy_start_beside(proxy_t *proxy, uint16_t server_port);
/* The client must have been destroyed. */
void proxy_stop(proxy_t *proxy);

#endif
