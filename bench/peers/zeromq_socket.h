/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sets the options of a raw ZeroMQ socket. */

#ifndef TROUPE_BENCH_PEERS_ZEROMQ_SOCKET_H
#define TROUPE_BENCH_PEERS_ZEROMQ_SOCKET_H

#include <zmq.h>

#include "peers/support.h"

static inline void transport_check(int result)
{
    if (result < 0) {
        peer_require(false, zmq_strerror(zmq_errno()));
    }
}

static inline void transport_set(void *socket, int option, int value)
{
    transport_check(zmq_setsockopt(socket, option, &value, sizeof(value)));
}

static inline void transport_set_keys(void *socket, bool is_server)
{
    const size_t size = sizeof(PEER_SECRET_KEY);
    transport_check(zmq_setsockopt(socket, ZMQ_CURVE_SECRETKEY, PEER_SECRET_KEY, size));
    if (is_server) {
        transport_set(socket, ZMQ_CURVE_SERVER, 1);
    } else {
        transport_check(zmq_setsockopt(socket, ZMQ_CURVE_PUBLICKEY, PEER_PUBLIC_KEY, size));
        transport_check(zmq_setsockopt(socket, ZMQ_CURVE_SERVERKEY, PEER_PUBLIC_KEY, size));
    }
}

#endif
