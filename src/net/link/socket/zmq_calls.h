/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* ZeroMQ calls that are repeated after a signal. ZeroMQ may report EINTR even for a call that does not wait.
 *
 * Thread rule: the thread that owns the socket. */

#ifndef TROUPE_LINK_SOCKET_ZMQ_CALLS_H
#define TROUPE_LINK_SOCKET_ZMQ_CALLS_H

#include <errno.h>
#include <string.h>

#include <zmq.h>

#include "base/tsan.h"

/* ThreadSanitizer cannot see ZeroMQ's queues. So in a program that uses it, only the link thread calls ZeroMQ, hidden from
 * the sanitizer, and this function copies each message that would share memory between ZeroMQ and other threads. */
static inline void trp_zmq_isolate(zmq_msg_t *message)
{
    zmq_msg_t copy;
    if (trp_tsan_is_marked() && zmq_msg_init_size(&copy, zmq_msg_size(message)) == 0) {
        memcpy(zmq_msg_data(&copy), zmq_msg_data(message), zmq_msg_size(message));
        (void)zmq_msg_move(message, &copy);
    }
}

/* Receives one part. False if there is none; the socket's descriptor then signals the next one. */
static inline bool trp_zmq_receive(zmq_msg_t *part, void *socket)
{
    while (zmq_msg_recv(part, socket, ZMQ_DONTWAIT) < 0) {
        if (errno != EINTR) {
            return false;
        }
    }
    return true;
}

/* Makes the socket notice new connections, and new input on idle ones. A busy socket otherwise checks only every 100
 * parts. */
static inline void trp_zmq_refresh(void *socket)
{
    int events = 0;
    size_t size = sizeof(events);
    while (zmq_getsockopt(socket, ZMQ_EVENTS, &events, &size) != 0 && errno == EINTR) {
        /* A signal has interrupted the call, so repeat it. */
    }
}

/* Sends a copy of one part, without waiting. */
static inline bool trp_zmq_send(void *socket, const void *data, size_t size, int flags)
{
    while (zmq_send(socket, data, size, ZMQ_DONTWAIT | flags) < 0) {
        if (errno != EINTR) {
            return false;
        }
    }
    return true;
}

/* Sends one part, without waiting. On success the part is empty afterwards. */
static inline bool trp_zmq_send_part(void *socket, zmq_msg_t *part, int flags)
{
    trp_zmq_isolate(part);
    while (zmq_msg_send(part, socket, ZMQ_DONTWAIT | flags) < 0) {
        if (errno != EINTR) {
            return false;
        }
    }
    return true;
}

/* `call` is zmq_connect, zmq_bind or zmq_unbind. */
static inline bool trp_zmq_attach(int (*call)(void *, const char *), void *socket, const char *endpoint)
{
    while (call(socket, endpoint) != 0) {
        if (errno != EINTR) {
            return false;
        }
    }
    return true;
}

#endif
