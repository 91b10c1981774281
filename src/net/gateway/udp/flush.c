/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sending: from the queue of a datagram socket to its socket, by the batch. */

#include <errno.h>
#include <netinet/udp.h>
#include <string.h>

#include "base/assert.h"
#include "net/gateway/limits.h"
#include "net/gateway/output/writer.h"
#include "net/gateway/udp/write.h"

/* ---- entries of a batch ---------------------------------------------------------------------- */

static void control_add(struct msghdr *header, int level, int type, trp_view_t value)
{
    struct cmsghdr *control =
        (struct cmsghdr *)(void *)((uint8_t *)header->msg_control + header->msg_controllen);
    control->cmsg_level = level;
    control->cmsg_type = type;
    control->cmsg_len = CMSG_LEN(value.size);
    memcpy(CMSG_DATA(control), value.data, value.size);
    header->msg_controllen += CMSG_SPACE(value.size);
}

/* The control messages: where it comes from, and where the kernel is to cut. */
static void entry_control(trp_datagram_buffers_t *buffers, uint32_t at,
                          const trp_datagram_run_t *run, uint32_t len)
{
    struct msghdr *header = &buffers->out[at].msg_hdr;
    const trp_datagram_peer_t *peer = run->peer;
    header->msg_control = &buffers->out_controls[at];
    header->msg_controllen = 0;
    if (peer->local_size > 0) {
        bool is_in = peer->local_size == sizeof(peer->local.in);
        control_add(header, is_in ? IPPROTO_IP : IPPROTO_IPV6, is_in ? IP_PKTINFO : IPV6_PKTINFO,
                    trp_view_make(&peer->local, peer->local_size));
    }
    if (len > 1) {
        uint16_t cut = (uint16_t)run->cut;
        control_add(header, SOL_UDP, UDP_SEGMENT, trp_view_make(&cut, sizeof(cut)));
    }
}

/* `len` datagrams of a run, behind `skipped` ones that other entries have. */
static void entry_fill(trp_datagram_buffers_t *buffers, uint32_t at, const trp_datagram_run_t *run,
                       uint32_t skipped, uint32_t len)
{
    struct msghdr *header = &buffers->out[at].msg_hdr;
    uint32_t begin = skipped * run->cut;
    uint32_t size = skipped + len == run->len ? run->size - begin : len * run->cut;
    header->msg_name = &run->peer->session.client;
    header->msg_namelen = run->peer->session.client_size;
    buffers->out_pieces[at] = (struct iovec){(void *)(uintptr_t)(run->data + begin), size};
    buffers->out_lens[at] = len;
    entry_control(buffers, at, run, len);
}

static bool run_is_cut_by_kernel(const trp_datagram_socket_t *udp_socket,
                                 const trp_datagram_run_t *run)
{
    return udp_socket->can_cut && run->cut <= run->peer->cut_max;
}

/* The queue's first runs as entries; returns their number. */
static uint32_t udp_socket_gather(const trp_datagram_socket_t *udp_socket,
                                  trp_datagram_buffers_t *buffers)
{
    uint32_t at = 0;
    for (const trp_datagram_run_t *run = udp_socket->queue.run_first; run != NULL;
         run = run->next) {
        uint32_t step = run_is_cut_by_kernel(udp_socket, run) ? run->len : 1;
        for (uint32_t skipped = 0; skipped < run->len; skipped += step) {
            if (at == TRP_DATAGRAM_OUT_LEN) {
                return at;
            }
            entry_fill(buffers, at, run, skipped, step);
            at++;
        }
    }
    return at;
}

/* ---- what the kernel says -------------------------------------------------------------------- */

static bool error_is_of_cutting(int error)
{
    return error == EINVAL || error == EMSGSIZE || error == EIO || error == EOPNOTSUPP;
}

/* The kernel won't cut: for this peer datagrams so large, as they don't fit its path; or for nobody. */
static void udp_socket_stop_cutting(trp_datagram_socket_t *udp_socket, int error)
{
    const trp_datagram_run_t *run = udp_socket->queue.run_first;
    if (error == EINVAL || error == EMSGSIZE) {
        run->peer->cut_max = run->cut - 1;
    } else {
        udp_socket->can_cut = false;
    }
}

static void udp_socket_wait(trp_datagram_socket_t *udp_socket)
{
    udp_socket->is_full = true;
    trp_datagram_socket_watch(udp_socket);
}

/* The first entry is lost. */
static void udp_socket_give_up(trp_datagram_socket_t *udp_socket, uint32_t len, int error)
{
    udp_socket->refusals = 0;
    trp_datagram_socket_note(udp_socket, error);
    trp_datagram_consume(udp_socket, len, false);
}

/* The kernel has no memory for it, and may well say that the socket has room. Others are not to wait for one
 * that never finds any. */
static bool udp_socket_on_shortage(trp_datagram_socket_t *udp_socket, uint32_t len, int error)
{
    if (udp_socket->refusals >= TRP_GATEWAY_REFUSALS_MAX) {
        udp_socket_give_up(udp_socket, len, error);
        return true;
    }
    udp_socket->refusals++;
    udp_socket->is_full = true;
    trp_datagram_socket_rest(udp_socket);
    return false;
}

/* The first entry was refused. False: no more can be sent now. */
static bool udp_socket_on_error(trp_datagram_socket_t *udp_socket, uint32_t len, int error)
{
    if (error == EINTR) {
        return true;
    }
    if (error == EAGAIN) {
        udp_socket_wait(udp_socket);
        return false;
    }
    if (error == ENOBUFS || error == ENOMEM) {
        return udp_socket_on_shortage(udp_socket, len, error);
    }
    if (len > 1 && error_is_of_cutting(error)) {
        udp_socket_stop_cutting(udp_socket, error);
        return true;
    }
    /* Of this datagram or of an earlier one: what an unreachable peer costs is a datagram, not the
     * socket. */
    udp_socket_give_up(udp_socket, len, error);
    return true;
}

/* ---- flushing -------------------------------------------------------------------------------- */

/* One system call. False: no more can be sent now. */
static bool udp_socket_send_batch(trp_datagram_socket_t *udp_socket,
                                  trp_datagram_buffers_t *buffers)
{
    uint32_t len = udp_socket_gather(udp_socket, buffers);
    int sent = sendmmsg(udp_socket->poll.fd, buffers->out, len, MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent < 0) {
        return udp_socket_on_error(udp_socket, buffers->out_lens[0], errno);
    }
    udp_socket->refusals = 0;
    for (int i = 0; i < sent; i++) {
        trp_datagram_consume(udp_socket, buffers->out_lens[i], true);
    }
    return true;
}

static inline bool udp_socket_has_more(trp_datagram_socket_t *udp_socket)
{
    return udp_socket->queue.run_first != NULL ||
           (!trp_list_is_empty(&udp_socket->aside) && trp_datagram_join_next(udp_socket));
}

static void udp_socket_send(trp_datagram_socket_t *udp_socket)
{
    trp_datagram_buffers_t *buffers = trp_gateway_shard_kit(udp_socket->shard);
    if (buffers == NULL) {
        udp_socket->is_full = true;
        trp_datagram_socket_rest(udp_socket);
        return;
    }
    while (udp_socket_has_more(udp_socket) && udp_socket_send_batch(udp_socket, buffers)) {
    }
}

/* What the socket doesn't take counts among all that waits for clients. */
void trp_datagram_flush(trp_datagram_socket_t *udp_socket)
{
    if (!udp_socket->is_full && udp_socket_has_more(udp_socket)) {
        udp_socket_send(udp_socket);
    }
    if (TRP_UNLIKELY(udp_socket->is_full || udp_socket->slow_client_rank > 0)) {
        trp_datagram_lag(udp_socket);
        trp_writer_judge_crowd(udp_socket->shard);
    }
}

/* Every activation asks for a flush at its end. While others wait for their turn, they may have
 * something to say to the socket's peers as well, and one system call takes it all. */
void trp_datagram_flush_late(trp_gateway_outbox_t *outbox)
{
    trp_datagram_socket_t *udp_socket = TRP_CONTAINER_OF(outbox, trp_datagram_socket_t, outbox);
    const trp_dispatcher_t *d = udp_socket->shard->d;
    if (d->run_first != NULL && udp_socket->delays < TRP_GATEWAY_DELAYS_MAX &&
        udp_socket->queue.runs_len < TRP_DATAGRAM_OUT_LEN) {
        udp_socket->delays++;
        trp_gateway_shard_send_soon(udp_socket->shard, &udp_socket->outbox);
        return;
    }
    udp_socket->delays = 0;
    trp_datagram_flush(udp_socket);
    trp_datagram_socket_report(udp_socket);
}
