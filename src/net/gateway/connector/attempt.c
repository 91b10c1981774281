/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/connector/attempt.h"

#include <errno.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/clock.h"

/* Gives the descriptor up. */
static int connect_attempt_release(trp_connect_attempt_t *outbound)
{
    const uint64_t now = trp_dispatcher_now(outbound->d);
    int fd = outbound->poll.fd;
    trp_dispatcher_poll_remove(outbound->d, &outbound->poll);
    trp_alarm_cancel(outbound->d, &outbound->deadline);
    outbound->poll.fd = -1;
    outbound->left_ns += now < outbound->due_ns ? outbound->due_ns - now : 0;
    return fd;
}

static void connect_attempt_fail(trp_connect_attempt_t *outbound, int error)
{
    (void)close(connect_attempt_release(outbound));
    outbound->done(outbound, -1, error);
}

/* A unix socket, or one of this machine, may be there at once: it is told of as writable as well. */
static void connect_attempt_on_event(trp_dispatcher_t *d, trp_poll_t *poll, uint32_t events)
{
    (void)d;
    (void)events;
    trp_connect_attempt_t *outbound = TRP_CONTAINER_OF(poll, trp_connect_attempt_t, poll);
    int error = 0;
    socklen_t size = sizeof(error);
    if (getsockopt(poll->fd, SOL_SOCKET, SO_ERROR, &error, &size) != 0) {
        error = errno;
    }
    if (error != 0) {
        connect_attempt_fail(outbound, error);
    } else {
        outbound->done(outbound, connect_attempt_release(outbound), 0);
    }
}

static void connect_attempt_on_deadline(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    (void)d;
    connect_attempt_fail(TRP_CONTAINER_OF(alarm, trp_connect_attempt_t, deadline), ETIMEDOUT);
}

void trp_connect_attempt_init(trp_connect_attempt_t *outbound, trp_dispatcher_t *d,
                              trp_connect_attempt_fn done)
{
    *outbound = (trp_connect_attempt_t){.d = d,
                                        .done = done,
                                        .poll = {connect_attempt_on_event, -1},
                                        .deadline.fn = connect_attempt_on_deadline};
}

int trp_connect_attempt_begin(trp_connect_attempt_t *outbound, const trp_sockaddr_t *place,
                              bool is_last, const trp_session_rules_t *rules)
{
    TRP_ASSERT(outbound->poll.fd < 0);
    int fd = trp_sockaddr_connect(place, rules->stall_ms, rules->keepalive_ms,
                                  rules->socket_buffer_size);
    if (fd < 0) {
        return errno;
    }
    outbound->poll.fd = fd;
    if (trp_dispatcher_poll_add(outbound->d, &outbound->poll, EPOLLOUT) != TROUPE_OK) {
        int error = errno;
        (void)close(fd);
        outbound->poll.fd = -1;
        return error;
    }
    const uint64_t share_ns = is_last ? outbound->left_ns : outbound->left_ns / 2;
    outbound->left_ns -= share_ns;
    outbound->due_ns = trp_dispatcher_now(outbound->d) + share_ns;
    trp_alarm_set(outbound->d, &outbound->deadline, outbound->due_ns);
    return 0;
}

void trp_connect_attempt_cancel(trp_connect_attempt_t *outbound)
{
    if (outbound->poll.fd >= 0) {
        (void)close(connect_attempt_release(outbound));
    }
}
