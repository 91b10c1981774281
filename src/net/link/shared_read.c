/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Lets the thread that waits for a frame read it, which saves waking the link thread.
 *
 * The ROUTER's descriptor is in up to three epoll sets, with EPOLLEXCLUSIVE: those of a waiting application thread,
 * of the dispatcher that got the latest frames, and of the link thread. The kernel wakes the first set that has a
 * sleeper, so the link thread reads if the others are busy or hang. A reader holds the thread lock, and wakes the
 * link thread for any remaining work. Inbound direct lanes are in the same sets (direct/lane.c). */

#include <sys/epoll.h>
#include <unistd.h>

#include "base/clock.h"
#include "net/link/dial/dialler.h"
#include "net/link/loop.h"
#include "net/link/receive/deliver.h"
#include "net/link/receive/receive.h"
#include "net/link/send/transmit.h"
#include "net/link/socket/outbound.h"

#define READ_STREAK 8u      /* Frames in a row that make a dispatcher the reader. */
#define READ_MISSES_MAX 32u /* Reads without a frame for the reader that end its role. */
#define READ_BUDGET ((size_t)256 * 1024)
#define READ_SLACK_NS (2 * TRP_NS_PER_MS) /* How late a link timer may fire. */

/* Ignores `is_sleeping`, because the link thread may have just read the socket and be about to sleep. */
static void read_wake_link(const trp_link_t *link)
{
    const uint64_t one = 1;
    (void)!write(link->work_queue.waker->fd, &one, sizeof(one));
}

/* Requires the thread lock. The kernel tries epoll sets in the order in which the descriptor was added. A failed add
 * matters only for the link thread, which then polls and retries every millisecond. */
static void read_arrange(trp_link_t *link, uint32_t index)
{
    trp_shared_read_t *read = &link->shared_read;
    struct epoll_event event = {EPOLLIN | EPOLLEXCLUSIVE, {.ptr = &link->router_watch}};
    if (read->index != TRP_SHARED_READ_NOBODY) {
        trp_dispatcher_share_poll(link->runtime, read->index, &read->poll, read->poll.fd, false);
    }
    (void)epoll_ctl(link->epoll_fd, EPOLL_CTL_DEL, read->poll.fd, NULL);
    if (index != TRP_SHARED_READ_NOBODY) {
        trp_dispatcher_share_poll(link->runtime, index, &read->poll, read->poll.fd, true);
    }
    read->must_poll = epoll_ctl(link->epoll_fd, EPOLL_CTL_ADD, read->poll.fd, &event) != 0;
    read->index = index;
    read->misses = 0;
    read->streak = 0;
}

void trp_shared_read_choose(trp_link_t *link)
{
    trp_shared_read_t *read = &link->shared_read;
    if (read->is_open && read->candidate != read->index && read->streak >= READ_STREAK) {
        read_arrange(link, read->candidate);
    } else if (read->is_open && read->must_poll) {
        read_arrange(link, read->index);
    }
}

/* Returns whether something is left for the link thread. */
static bool read_round(trp_link_t *link)
{
    trp_shared_read_t *read = &link->shared_read;
    link->now = trp_clock_now();
    if (read->index != TRP_SHARED_READ_NOBODY && ++read->misses > READ_MISSES_MAX) {
        read_arrange(link, TRP_SHARED_READ_NOBODY);
    }
    const bool has_more = trp_receive_run(link, READ_BUDGET) >= READ_BUDGET;
    trp_shared_read_choose(link);
    (void)trp_transmit_run(link);
    (void)trp_outbound_read_sent(link);
    if (trp_channel_set_flush(&link->channel_set) || has_more || read->must_poll || link->task_retry.len > 0 ||
        !trp_list_is_empty(&link->transmit) || !trp_list_is_empty(&link->unread) ||
        !trp_list_is_empty(&link->closed_conns) || trp_dialler_is_due(link) || !link->is_router_drained ||
        trp_clock_add(trp_wheel_next(&link->wheel), READ_SLACK_NS) < read->sleeps_until) {
        read->sleeps_until = 0;
        return true;
    }
    return false;
}

/* `borrowed` may be NULL. */
static void read_now(void *context, trp_dispatcher_t *borrowed)
{
    trp_link_t *link = context;
    bool must_wake = true;
    if (trp_thread_lock_try(&link->thread_lock)) {
        must_wake = link->shared_read.is_open && read_round(link);
        trp_thread_lock_end(&link->thread_lock);
    }
    if (must_wake) {
        read_wake_link(link);
    }
    if (borrowed != NULL) {
        trp_deliver_on_borrowed(link, borrowed);
    }
}

static void read_on_poll(trp_dispatcher_t *d, trp_poll_t *poll, uint32_t events)
{
    (void)d;
    (void)events;
    read_now(TRP_CONTAINER_OF(poll, trp_link_t, shared_read.poll), NULL);
}

void trp_shared_read_open(trp_link_t *link)
{
    trp_shared_read_t *read = &link->shared_read;
    struct epoll_event event = {EPOLLIN | EPOLLET | EPOLLEXCLUSIVE, {.ptr = read}};
    size_t size = sizeof(read->poll.fd);
    read->index = TRP_SHARED_READ_NOBODY;
    read->wait_fd = -1;
    read->poll.fn = read_on_poll;
    if (!link->has_channel_set || trp_tsan_is_marked() ||
        zmq_getsockopt(link->router, ZMQ_FD, &read->poll.fd, &size) != 0) {
        return;
    }
    read->is_open = true;
    read->wait_fd = trp_runtime_open_link_wait(link->runtime, read_now, link);
    if (read->wait_fd >= 0) {
        (void)epoll_ctl(read->wait_fd, EPOLL_CTL_ADD, read->poll.fd, &event);
    }
    read_arrange(link, TRP_SHARED_READ_NOBODY);
}

void trp_shared_read_close(trp_link_t *link)
{
    trp_shared_read_t *read = &link->shared_read;
    if (!read->is_open) {
        return;
    }
    read->is_open = false;
    trp_runtime_close_link_wait(link->runtime);
    if (read->wait_fd >= 0) {
        (void)epoll_ctl(read->wait_fd, EPOLL_CTL_DEL, read->poll.fd, NULL);
    }
    read_arrange(link, TRP_SHARED_READ_NOBODY);
}
