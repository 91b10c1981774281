/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Receives batches of datagrams, and delivers them to the peers' actors. */

#include <errno.h>
#include <string.h>

#include "base/assert.h"
#include "base/number.h"
#include "gateway/limits.h"
#include "gateway/session_origin.h"
#include "gateway/udp/amplification.h"
#include "gateway/udp/offload.h"

/* One entry of a batch: datagrams of one peer, which the kernel may have coalesced (UDP_GRO). */
typedef struct entry {
    const uint8_t *data;
    size_t size;
    size_t cut;        /* Bytes of each datagram but the last. */
    uint32_t left;     /* Unprocessed datagrams. */
    trp_view_t frames; /* The rest of the current datagram. */
    const trp_gateway_address_t *address;
    socklen_t address_size;
    uint16_t local_size;
    trp_datagram_local_t local;
} entry_t;

/* ---- frames ---------------------------------------------------------------------------------- */

static inline trp_view_t entry_next_datagram(entry_t *entry)
{
    size_t size = trp_min(entry->cut, entry->size);
    trp_view_t datagram = trp_view_make(entry->data, size);
    entry->data += size;
    entry->size -= size;
    entry->left--;
    return datagram;
}

static void peer_count_bad(trp_datagram_peer_t *peer)
{
    peer->session.peer.bad++;
    peer->udp_socket->tally.drops.bad++;
}

/* The next frame of a framed datagram. Frames never span datagrams, so an incomplete one is invalid. */
static TRP_NOINLINE bool peer_next_framed(trp_datagram_peer_t *peer, entry_t *entry, trp_view_t *ret_body)
{
    const trp_framer_t *framer = &peer->udp_socket->plan.source->framer;
    while (entry->frames.size > 0 || entry->left > 0) {
        if (entry->frames.size == 0) {
            entry->frames = entry_next_datagram(entry);
            peer->session.bytes_in += entry->frames.size;
        }

        trp_framer_state_t state = {};
        trp_framed_t frame;
        if (entry->frames.size > 0 && trp_framer_next(framer, &state, entry->frames, &frame) == TRP_FRAMER_FRAME) {
            entry->frames.data += frame.consumed;
            entry->frames.size -= frame.consumed;
            *ret_body = frame.body;
            return true;
        }

        entry->frames.size = 0;
        peer_count_bad(peer);
    }

    return false;
}

static inline bool peer_next(trp_datagram_peer_t *peer, entry_t *entry, trp_view_t *ret_body)
{
    const trp_framer_t *framer = &peer->udp_socket->plan.source->framer;
    if (framer->kind != TROUPE_FRAMING_NONE) {
        return peer_next_framed(peer, entry, ret_body);
    }

    while (entry->left > 0) {
        *ret_body = entry_next_datagram(entry);
        peer->session.bytes_in += ret_body->size;
        if (TRP_LIKELY(ret_body->size <= framer->frame_size_max)) {
            return true;
        }
        peer_count_bad(peer);
    }

    return false;
}

/* ---- to the actor ---------------------------------------------------------------------------- */

/* The fast path for equal-sized, unframed datagrams. Returns whether the actor can take more inline. */
static inline bool peer_hand_over_even(trp_datagram_peer_t *peer, entry_t *entry, trp_inline_batch_t *inline_batch)
{
    trp_dispatcher_t *d = peer->session.shard->d;
    troupe_actor_t *cell = peer->session.cell;

    const trp_framer_t *framer = &peer->udp_socket->plan.source->framer;
    if (entry->left < 2 || framer->kind != TROUPE_FRAMING_NONE || entry->cut > framer->frame_size_max) {
        return true;
    }

    const uint8_t *last = entry->data + entry->cut * (entry->left - 1); /* May be shorter. */
    trp_view_t body = trp_view_make(entry->data, entry->cut);
    bool is_free = true;
    for (; is_free && body.data < last; body.data += body.size) {
        peer->session.bytes_in += body.size;
        peer->session.frames_in++;
        is_free = trp_inline_take(d, cell, inline_batch, body);
    }

    const uint32_t taken_size = (uint32_t)(body.data - entry->data);
    entry->data = body.data;
    entry->size -= taken_size;
    entry->left -= taken_size / (uint32_t)body.size;
    return is_free;
}

/* Delivers frames inline while the actor can take them. Returns whether frames remain. */
static TRP_NOINLINE bool peer_hand_over(trp_datagram_peer_t *peer, entry_t *entry)
{
    trp_dispatcher_t *d = peer->session.shard->d;
    troupe_actor_t *cell = peer->session.cell;
    trp_view_t body;
    trp_inline_batch_t inline_batch;
    trp_inline_begin(d, cell, &inline_batch);

    bool is_free = peer_hand_over_even(peer, entry, &inline_batch);
    while (is_free && peer_next(peer, entry, &body)) {
        peer->session.frames_in++;
        is_free = trp_inline_take(d, cell, &inline_batch, body);
    }

    trp_inline_end(d, cell);
    return entry->left > 0 || entry->frames.size > 0;
}

/* Queues frames for a busy actor. Above the watermark they are dropped, because UDP has no back-pressure. */
static void peer_queue(trp_datagram_peer_t *peer, entry_t *entry)
{
    trp_dispatcher_t *d = peer->session.shard->d;
    troupe_actor_t *cell = peer->session.cell;
    trp_view_t body;
    while (peer_next(peer, entry, &body)) {
        if (!trp_mail_mark_has_space(&peer->session.source->rules.mail, cell)) {
            /* If the stash fills the mailbox, the next frame can reach the actor only inline. */
            trp_inline_allow_slow(cell);
            peer->session.peer.busy++;
            peer->udp_socket->tally.drops.busy++;
            continue;
        }

        trp_incoming_t in = {
            .target = cell->id,
            .data = body.data,
            .size = body.size,
            .type = TROUPE_TYPE_BYTES.id,
            .is_frame = true,
            .origin = TRP_RECEIVED,
        };
        peer->session.frames_in++;
        trp_deliver_user(d, &in);
    }
}

/* Delivers inline until other actors are runnable, and queues the rest. */
static void peer_handle(trp_datagram_peer_t *peer, entry_t *entry)
{
    const trp_dispatcher_t *d = peer->session.shard->d;
    bool has_more = true;
    while (has_more && peer->session.cell != nullptr && trp_inline_is_possible(peer->session.cell)) {
        has_more = peer_hand_over(peer, entry);
        if (trp_dispatcher_has_runnable(d)) {
            break;
        }
    }

    if (has_more && peer->session.cell != nullptr) {
        peer_queue(peer, entry);
    }
}

/* Moves the peer to the end of the idle list, at most once per `slack_ns`. */
static void peer_touch(trp_datagram_socket_t *udp_socket, trp_datagram_peer_t *peer)
{
    uint64_t now = udp_socket->shard->d->now;
    if (now - peer->session.peer.seen >= udp_socket->slack_ns) {
        peer->session.peer.seen = now;
        trp_list_remove(&peer->session.link);
        trp_list_push_back(&udp_socket->open, &peer->session.link);
    }
}

/* Drops input above the client's rate limit. */
static TRP_NOINLINE void peer_frame_rate(trp_datagram_peer_t *peer, entry_t *entry)
{
    const trp_token_bucket_t *rate = &peer->session.source->rules.frames;
    const uint64_t now = peer->session.shard->d->now;
    const uint64_t level = trp_token_bucket_level(rate, &peer->session.frame_rate, now) / TRP_NS_PER_S;
    const uint32_t taken = (uint32_t)trp_min(level, entry->left);
    (void)trp_token_bucket_take(rate, &peer->session.frame_rate, taken, now);

    if (taken == entry->left) {
        return;
    }

    peer->session.peer.hasty += entry->left - taken;
    peer->udp_socket->tally.drops.hasty += entry->left - taken;
    entry->left = taken;

    /* Only the last datagram can be shorter, and it was dropped. */
    entry->size = entry->cut * taken;
}

/* If the actor ends midway, the address's next session gets the remaining datagrams and only the unused credit. */
static void udp_socket_handle(trp_datagram_socket_t *udp_socket, entry_t *entry)
{
    udp_socket->credit =
        udp_socket->plan.amplification_max * trp_amplification_cost(entry->address, entry->size, entry->left);

    while (entry->left > 0 || entry->frames.size > 0) {
        trp_datagram_peer_t *peer = trp_datagram_peer_at(udp_socket, entry->address, entry->address_size);
        if (peer == nullptr) {
            udp_socket->tally.refused += entry->left;
            if (entry->frames.size > 0) { /* The current datagram counts too. */
                udp_socket->tally.refused++;
            }
            return;
        }

        peer_touch(udp_socket, peer);
        peer->local = entry->local;
        peer->local_size = entry->local_size;
        if (TRP_UNLIKELY(peer->session.source->rules.frames.per_s != 0)) {
            peer_frame_rate(peer, entry);
        }

        udp_socket->current = peer;
        peer_handle(peer, entry);
        udp_socket->current = nullptr;

        if (udp_socket->credit > peer->session.peer.credit) {
            udp_socket->credit = peer->session.peer.credit;
        }
        trp_datagram_peer_release(peer);
    }
}

/* ---- batches --------------------------------------------------------------------------------- */

/* `total` is the kernel's cumulative count of receive buffer overflows. */
static void udp_socket_count_overrun(trp_datagram_socket_t *udp_socket, uint32_t total)
{
    udp_socket->tally.drops.overrun += (uint32_t)(total - udp_socket->overrun);
    udp_socket->overrun = total;
}

/* Replies use the address that the client sent to, unless that is a multicast address. */
static void entry_set_local(entry_t *entry, int level, const void *data)
{
    if (level == IPPROTO_IP) {
        memcpy(&entry->local.in, data, sizeof(entry->local.in));
        entry->local.in.ipi_ifindex = 0;
        entry->local_size = sizeof(entry->local.in);
        return;
    }

    memcpy(&entry->local.in6, data, sizeof(entry->local.in6));
    const struct in6_addr *address = &entry->local.in6.ipi6_addr;
    if (!IN6_IS_ADDR_LINKLOCAL(address)) {
        entry->local.in6.ipi6_ifindex = 0;
    }

    const bool is_multicast = IN6_IS_ADDR_MULTICAST(address);
    entry->local_size = is_multicast ? 0 : sizeof(entry->local.in6);
}

static bool control_is_local_address(const struct cmsghdr *control)
{
    if (control->cmsg_level == IPPROTO_IP) {
        return control->cmsg_type == IP_PKTINFO;
    }
    return control->cmsg_level == IPPROTO_IPV6 && control->cmsg_type == IPV6_PKTINFO;
}

static void entry_read_control(trp_datagram_socket_t *udp_socket, struct msghdr *header, entry_t *entry)
{
    for (struct cmsghdr *at = CMSG_FIRSTHDR(header); at != nullptr; at = CMSG_NXTHDR(header, at)) {
        if (at->cmsg_level == SOL_UDP && at->cmsg_type == UDP_GRO) {
            int cut = 0;
            memcpy(&cut, CMSG_DATA(at), sizeof(cut));
            if (cut > 0) {
                entry->cut = (size_t)cut;
            }
        } else if (at->cmsg_level == SOL_SOCKET && at->cmsg_type == SO_RXQ_OVFL) {
            uint32_t total = 0;
            memcpy(&total, CMSG_DATA(at), sizeof(total));
            udp_socket_count_overrun(udp_socket, total);
        } else if (control_is_local_address(at)) {
            entry_set_local(entry, at->cmsg_level, CMSG_DATA(at));
        }
    }
}

/* Returns the number of datagrams in the entry. */
static uint32_t udp_socket_take(trp_datagram_socket_t *udp_socket, struct mmsghdr *message)
{
    struct msghdr *header = &message->msg_hdr;
    entry_t entry = {
        .data = header->msg_iov->iov_base,
        .size = message->msg_len,
        .cut = message->msg_len,
        .left = 1,
        .address = header->msg_name,
        .address_size = header->msg_namelen,
    };

    if (header->msg_controllen > 0) {
        entry_read_control(udp_socket, header, &entry);
    }
    if (entry.size > entry.cut) {
        entry.left = (uint32_t)((entry.size + entry.cut - 1) / entry.cut);
    }

    if (TRP_UNLIKELY((header->msg_flags & MSG_TRUNC) != 0)) {
        udp_socket->tally.drops.truncated += entry.left;
        return entry.left;
    }

    uint32_t len = entry.left;
    udp_socket_handle(udp_socket, &entry);
    return len;
}

/* Publishes the counters before flushing, so that a client with a reply finds its request counted. */
static void udp_socket_answer(trp_datagram_socket_t *udp_socket)
{
    trp_datagram_socket_report(udp_socket);
    trp_datagram_flush(udp_socket);
}

/* Returns whether to read again. An error belongs to an earlier sent datagram, so reading continues. */
static bool udp_socket_receive_batch(trp_datagram_socket_t *udp_socket, trp_datagram_buffers_t *buffers)
{
    int len = recvmmsg(udp_socket->poll.fd, buffers->in, TRP_DATAGRAM_IN_LEN, MSG_DONTWAIT, nullptr);
    if (len < 0) {
        bool is_error = errno != EAGAIN && errno != EINTR;
        if (is_error) {
            trp_datagram_socket_note(udp_socket, errno);
        }
        return is_error;
    }

    uint32_t taken = 0;
    for (int i = 0; i < len; i++) {
        taken += udp_socket_take(udp_socket, &buffers->in[i]);
        if (taken >= TRP_GATEWAY_ANSWER_LEN) {
            udp_socket_answer(udp_socket);
            taken = 0;
        }
    }

    trp_datagram_buffers_reset(buffers, (uint32_t)len);
    return len == TRP_DATAGRAM_IN_LEN;
}

/* epoll reports remaining data again. While actors are runnable, datagrams wait in the kernel rather than overflow
 * mailboxes. */
void trp_datagram_read(trp_datagram_socket_t *udp_socket)
{
    trp_datagram_buffers_t *buffers = trp_gateway_shard_buffers(udp_socket->shard);
    if (buffers == nullptr) {
        trp_datagram_socket_pause(udp_socket);
        return;
    }

    for (uint32_t i = 0; i < TRP_GATEWAY_READS_MAX; i++) {
        udp_socket->is_reading = true;
        const bool may_have_more = udp_socket_receive_batch(udp_socket, buffers);
        udp_socket->is_reading = false;

        udp_socket_answer(udp_socket);
        if (!may_have_more || trp_dispatcher_has_runnable(udp_socket->shard->d)) {
            break;
        }
    }
}
