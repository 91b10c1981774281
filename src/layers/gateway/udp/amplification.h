/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Limits output to unconfirmed addresses, against amplification attacks with forged sources (RFC 9000, 8.1). Input
 * from an address earns credit, and output spends it. A confirmed peer has unlimited credit.
 *
 * Headers count too, since they dominate small datagrams. By default, each datagram thus earns three replies of its
 * size.
 *
 * Thread rule: the socket's dispatcher. */

#ifndef TROUPE_GATEWAY_UDP_AMPLIFICATION_H
#define TROUPE_GATEWAY_UDP_AMPLIFICATION_H

#include "gateway/udp/udp.h"

constexpr uint64_t TRP_AMPLIFICATION_ANY = UINT64_MAX;
constexpr uint64_t TRP_AMPLIFICATION_MAX = UINT64_C(1) << 62; /* Credit saturates here. */

/* The bytes on the wire for `len` datagrams of `size` bytes in total. */
static inline uint64_t trp_amplification_cost(const trp_gateway_address_t *address, size_t size, uint32_t len)
{
    const bool is_ipv6 =
        TRP_UNLIKELY(address->any.sa_family == AF_INET6) && !IN6_IS_ADDR_V4MAPPED(&address->in6.sin6_addr);
    const uint64_t headers_size = is_ipv6 ? 48 : 28; /* The headers of IP and UDP. */
    return size + len * headers_size;
}

static inline void trp_amplification_earn(trp_datagram_peer_t *peer, uint64_t credit)
{
    if (peer->session.peer.credit < TRP_AMPLIFICATION_MAX) {
        peer->session.peer.credit += credit;
    }
}

/* Whether the peer may be sent `len` datagrams of `size` bytes together. */
static inline bool trp_amplification_covers(const trp_datagram_peer_t *peer, size_t size, uint32_t len)
{
    const uint64_t credit = peer->session.peer.credit;
    return TRP_LIKELY(trp_amplification_cost(&peer->session.client, size, len) <= credit);
}

/* Like trp_amplification_covers, but counts refused datagrams. */
static inline bool trp_amplification_allows(trp_datagram_peer_t *peer, size_t size, uint32_t len)
{
    trp_udp_session_state_t *own = &peer->session.peer;
    if (trp_amplification_covers(peer, size, len)) {
        return true;
    }

    own->unconfirmed += len;
    peer->udp_socket->tally.drops.unconfirmed += len;
    return false;
}

static inline void trp_amplification_spend(trp_datagram_peer_t *peer, size_t size, uint32_t len)
{
    if (peer->session.peer.credit != TRP_AMPLIFICATION_ANY) {
        peer->session.peer.credit -= trp_amplification_cost(&peer->session.client, size, len);
    }
}

#endif
