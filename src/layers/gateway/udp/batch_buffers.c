/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/udp/batch_buffers.h"

#include <string.h>

#include "base/memory.h"

static void buffers_init(trp_datagram_buffers_t *buffers)
{
    /* Leaves the data pages untouched until they are used. */
    memset(buffers, 0, sizeof(*buffers));

    for (uint32_t i = 0; i < TRP_DATAGRAM_IN_LEN; i++) {
        buffers->in_buffers[i].iov_base = buffers->buffers + (size_t)i * TRP_DATAGRAM_BUFFER_STRIDE;
        buffers->in_buffers[i].iov_len = TRP_DATAGRAM_BUFFER_SIZE;
        buffers->in[i].msg_hdr.msg_iov = &buffers->in_buffers[i];
        buffers->in[i].msg_hdr.msg_iovlen = 1;
        buffers->in[i].msg_hdr.msg_name = &buffers->in_addresses[i];
        buffers->in[i].msg_hdr.msg_control = &buffers->in_controls[i];
    }

    for (uint32_t i = 0; i < TRP_DATAGRAM_OUT_LEN; i++) {
        buffers->out[i].msg_hdr.msg_iov = &buffers->out_pieces[i];
        buffers->out[i].msg_hdr.msg_iovlen = 1;
    }

    trp_datagram_buffers_reset(buffers, TRP_DATAGRAM_IN_LEN);
}

trp_datagram_buffers_t *trp_datagram_buffers_create(void)
{
    size_t data_size = (size_t)TRP_DATAGRAM_IN_LEN * TRP_DATAGRAM_BUFFER_STRIDE;
    trp_datagram_buffers_t *buffers = trp_alloc_aligned(64, sizeof(*buffers) + data_size);
    if (buffers != nullptr) {
        buffers_init(buffers);
    }
    return buffers;
}

void trp_datagram_buffers_destroy(trp_datagram_buffers_t **buffers)
{
    trp_free(*buffers);
    *buffers = nullptr;
}

/* recvmmsg overwrites the lengths. */
void trp_datagram_buffers_reset(trp_datagram_buffers_t *buffers, uint32_t len)
{
    for (uint32_t i = 0; i < len; i++) {
        struct msghdr *header = &buffers->in[i].msg_hdr;
        header->msg_namelen = sizeof(buffers->in_addresses[i]);
        header->msg_controllen = sizeof(buffers->in_controls[i]);
        header->msg_flags = 0;
    }
}
