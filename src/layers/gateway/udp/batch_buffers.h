/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A dispatcher's memory to receive and send datagrams by the batch: headers, addresses, control
 * messages, and buffers for the largest datagrams. One for all its sockets. Thread rule: that dispatcher. */

#ifndef TROUPE_GATEWAY_UDP_BATCH_BUFFERS_H
#define TROUPE_GATEWAY_UDP_BATCH_BUFFERS_H

#include <netinet/in.h>
#include <stdint.h>
#include <sys/socket.h>

#include "gateway/sockaddr.h"

/* Entries per recvmmsg. GRO merges at most 64 datagrams per entry, so one call cannot exceed TRP_GATEWAY_MAIL_LEN. */
constexpr uint32_t TRP_DATAGRAM_IN_LEN = 16;
constexpr uint32_t TRP_DATAGRAM_OUT_LEN = 64; /* Entries of one sendmmsg. */
constexpr uint32_t TRP_DATAGRAM_BUFFER_SIZE = 65536;
/* Buffers are not a power of two apart: their first bytes would all fall into one set of the cache. */
constexpr uint32_t TRP_DATAGRAM_BUFFER_STRIDE = TRP_DATAGRAM_BUFFER_SIZE + 192u;

/* A local address, as in an IP_PKTINFO or IPV6_PKTINFO control message. */
typedef union trp_datagram_local {
    struct in_pktinfo in;
    struct in6_pktinfo in6;
} trp_datagram_local_t;

#define TRP_DATAGRAM_CONTROL_SIZE (CMSG_SPACE(sizeof(trp_datagram_local_t)) + 2 * CMSG_SPACE(sizeof(uint32_t)))

typedef union trp_datagram_control {
    size_t aligned; /* Aligns it for struct cmsghdr. */
    uint8_t bytes[TRP_DATAGRAM_CONTROL_SIZE];
} trp_datagram_control_t;

typedef struct trp_datagram_buffers {
    struct mmsghdr in[TRP_DATAGRAM_IN_LEN];
    struct iovec in_buffers[TRP_DATAGRAM_IN_LEN];
    trp_gateway_address_t in_addresses[TRP_DATAGRAM_IN_LEN];
    trp_datagram_control_t in_controls[TRP_DATAGRAM_IN_LEN];
    struct mmsghdr out[TRP_DATAGRAM_OUT_LEN];
    struct iovec out_pieces[TRP_DATAGRAM_OUT_LEN];
    trp_datagram_control_t out_controls[TRP_DATAGRAM_OUT_LEN];
    uint32_t out_lens[TRP_DATAGRAM_OUT_LEN]; /* Datagrams of each entry. */
    uint8_t buffers[];                       /* TRP_DATAGRAM_IN_LEN strides. */
} trp_datagram_buffers_t;

/* NULL: no memory. */
trp_datagram_buffers_t *trp_datagram_buffers_create(void);
void trp_datagram_buffers_destroy(trp_datagram_buffers_t **buffers);

/* Makes the first `len` entries ready to receive. */
void trp_datagram_buffers_reset(trp_datagram_buffers_t *buffers, uint32_t len);

#endif
