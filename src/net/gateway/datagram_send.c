/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sending: from the queue of a datagram door to its socket, by the batch. */

#include <errno.h>
#include <netinet/udp.h>
#include <string.h>

#include "base/assert.h"
#include "net/gateway/datagram_write.h"
#include "net/gateway/limits.h"
#include "net/gateway/writer.h"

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
static void entry_control(trp_datagram_kit_t *kit, uint32_t at, const trp_datagram_run_t *run,
                          uint32_t len)
{
    struct msghdr *header = &kit->out[at].msg_hdr;
    const trp_datagram_peer_t *peer = run->peer;
    header->msg_control = &kit->out_controls[at];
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
static void entry_fill(trp_datagram_kit_t *kit, uint32_t at, const trp_datagram_run_t *run,
                       uint32_t skipped, uint32_t len)
{
    struct msghdr *header = &kit->out[at].msg_hdr;
    uint32_t begin = skipped * run->cut;
    uint32_t size = skipped + len == run->len ? run->size - begin : len * run->cut;
    header->msg_name = &run->peer->session.client;
    header->msg_namelen = run->peer->session.client_size;
    kit->out_pieces[at] = (struct iovec){(void *)(uintptr_t)(run->data + begin), size};
    kit->out_lens[at] = len;
    entry_control(kit, at, run, len);
}

static bool run_is_cut_by_kernel(const trp_datagram_door_t *door, const trp_datagram_run_t *run)
{
    return door->can_cut && run->cut <= run->peer->cut_max;
}

/* The queue's first runs as entries; returns their number. */
static uint32_t door_gather(const trp_datagram_door_t *door, trp_datagram_kit_t *kit)
{
    uint32_t at = 0;
    for (const trp_datagram_run_t *run = door->queue.run_first; run != NULL; run = run->next) {
        uint32_t step = run_is_cut_by_kernel(door, run) ? run->len : 1;
        for (uint32_t skipped = 0; skipped < run->len; skipped += step) {
            if (at == TRP_DATAGRAM_OUT_LEN) {
                return at;
            }
            entry_fill(kit, at, run, skipped, step);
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
static void door_stop_cutting(trp_datagram_door_t *door, int error)
{
    const trp_datagram_run_t *run = door->queue.run_first;
    if (error == EINVAL || error == EMSGSIZE) {
        run->peer->cut_max = run->cut - 1;
    } else {
        door->can_cut = false;
    }
}

static void door_wait(trp_datagram_door_t *door)
{
    door->is_full = true;
    trp_datagram_door_watch(door);
}

/* The first entry is lost. */
static void door_give_up(trp_datagram_door_t *door, uint32_t len, int error)
{
    door->refusals = 0;
    trp_datagram_door_note(door, error);
    trp_datagram_consume(door, len, false);
}

/* The kernel has no memory for it, and may well say that the socket has room. Others are not to wait for one
 * that never finds any. */
static bool door_on_shortage(trp_datagram_door_t *door, uint32_t len, int error)
{
    if (door->refusals >= TRP_GATEWAY_REFUSALS_MAX) {
        door_give_up(door, len, error);
        return true;
    }
    door->refusals++;
    door->is_full = true;
    trp_datagram_door_rest(door);
    return false;
}

/* The first entry was refused. False: no more can be sent now. */
static bool door_on_error(trp_datagram_door_t *door, uint32_t len, int error)
{
    if (error == EINTR) {
        return true;
    }
    if (error == EAGAIN) {
        door_wait(door);
        return false;
    }
    if (error == ENOBUFS || error == ENOMEM) {
        return door_on_shortage(door, len, error);
    }
    if (len > 1 && error_is_of_cutting(error)) {
        door_stop_cutting(door, error);
        return true;
    }
    /* Of this datagram or of an earlier one: what an unreachable peer costs is a datagram, not the
     * door. */
    door_give_up(door, len, error);
    return true;
}

/* ---- flushing -------------------------------------------------------------------------------- */

/* One system call. False: no more can be sent now. */
static bool door_send_batch(trp_datagram_door_t *door, trp_datagram_kit_t *kit)
{
    uint32_t len = door_gather(door, kit);
    int sent = sendmmsg(door->poll.fd, kit->out, len, MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent < 0) {
        return door_on_error(door, kit->out_lens[0], errno);
    }
    door->refusals = 0;
    for (int i = 0; i < sent; i++) {
        trp_datagram_consume(door, kit->out_lens[i], true);
    }
    return true;
}

static inline bool door_has_more(trp_datagram_door_t *door)
{
    return door->queue.run_first != NULL ||
           (!trp_list_is_empty(&door->aside) && trp_datagram_join_next(door));
}

static void door_send(trp_datagram_door_t *door)
{
    trp_datagram_kit_t *kit = trp_front_kit(door->front);
    if (kit == NULL) {
        door->is_full = true;
        trp_datagram_door_rest(door);
        return;
    }
    while (door_has_more(door) && door_send_batch(door, kit)) {
    }
}

/* What the socket doesn't take counts among all that waits for clients. */
void trp_datagram_flush(trp_datagram_door_t *door)
{
    if (!door->is_full && door_has_more(door)) {
        door_send(door);
    }
    if (TRP_UNLIKELY(door->is_full || door->laggard_rank > 0)) {
        trp_datagram_lag(door);
        trp_writer_judge_crowd(door->front);
    }
}

/* Every activation asks for a flush at its end. While others wait for their turn, they may have
 * something to say to the door's peers as well, and one system call takes it all. */
void trp_datagram_flush_late(trp_outbox_t *outbox)
{
    trp_datagram_door_t *door = TRP_CONTAINER_OF(outbox, trp_datagram_door_t, outbox);
    const trp_dispatcher_t *d = door->front->d;
    if (d->run_first != NULL && door->delays < TRP_GATEWAY_DELAYS_MAX &&
        door->queue.runs_len < TRP_DATAGRAM_OUT_LEN) {
        door->delays++;
        trp_front_send_soon(door->front, &door->outbox);
        return;
    }
    door->delays = 0;
    trp_datagram_flush(door);
    trp_datagram_door_report(door);
}
