/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Clients that come in great number: each connects, says a message, and hears it again. Then it stays and is
 * silent, or goes.
 *
 * They live in worker processes of their own, for a process can have only so many descriptors. */

#ifndef TROUPE_BENCH_VISITORS_H
#define TROUPE_BENCH_VISITORS_H

#include <stdint.h>

#include <troupe/contract.h>

#include "cases/gateway/echo/echo_channel.h"

#define BENCH_VISITORS_KIND "visitors"

/* Orders; each is answered by bench_visitors_answer_t. */
typedef enum bench_visit {
    BENCH_VISIT_STAY = 1, /* `count` more connect, and stay. */
    BENCH_VISIT_PASS,     /* `count` connect, and go once they were answered. */
    BENCH_VISIT_PING,     /* All that have stayed say something again. */
} bench_visit_t;

typedef struct bench_visitors_order {
    uint64_t count;
    uint32_t port; /* Of this machine. */
    uint32_t is_tls;
    uint32_t is_hub; /* They upgrade to WebSocket, and their message is a request (hub_wire.h). */
    uint32_t has_token; /* For a hub. */
} bench_visitors_order_t;

/* What keeps the next one from coming. */
typedef enum bench_limit {
    BENCH_LIMIT_NONE = 0,
    BENCH_LIMIT_DESCRIPTORS, /* A process, or the system, can't have more. */
    BENCH_LIMIT_PORTS,       /* No local port is free. */
    BENCH_LIMIT_MEMORY,      /* The kernel's. */
    BENCH_LIMIT_REFUSED,     /* The server has closed the connection. */
    BENCH_LIMIT_SILENCE,     /* It does not answer. */
    BENCH_LIMIT_OTHER,
} bench_limit_t;

typedef struct bench_visitors_answer {
    uint64_t answered; /* Of those that the order was for. */
    uint32_t limit;    /* bench_limit_t */
    uint32_t reserved;
} bench_visitors_answer_t;

typedef struct bench_visitor {
    bench_echo_channel_t channel;
    uint32_t due; /* Bytes of the answer that are still to come. */
    bool has_asked;
    bool is_upgrading; /* It waits for a hub's welcome. */
} bench_visitor_t;

typedef struct bench_visitors {
    int epoll_fd;
    SSL_CTX *context;
    bench_visitors_order_t order;
    troupe_bytes_t hello, answer; /* What each says, and must hear. */
    bool is_passing;
    bench_visitor_t *all;
    uint32_t len;
    uint32_t under_way; /* Waiting for their answers. */
    uint64_t answered;
    bench_limit_t limit;
} bench_visitors_t;

bool bench_visitors_init(bench_visitors_t *ret_visitors);
void bench_visitors_fini(bench_visitors_t *visitors);

/* Obeys an order, as far as that is possible. */
bench_visitors_answer_t bench_visitors_obey(bench_visitors_t *visitors, bench_visit_t visit,
                                            const bench_visitors_order_t *order);

/* The worker's main. */
int bench_visitors_worker(int fd);

#endif
