/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads and writes length-prefixed frames with deadlines over a non-blocking stream socket. */

#include "node/admin/admin_frame.h"

#include <errno.h>
#include <poll.h>
#include <sys/socket.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "base/clock.h"

troupe_err_t trp_admin_wait(int fd, short events, int stop_fd, uint64_t deadline_ns)
{
    for (;;) {
        /* poll passes over negative descriptors. */
        struct pollfd fds[2] = {{fd, events, 0}, {stop_fd, POLLIN, 0}};
        int len = poll(fds, 2, trp_clock_poll_ms(deadline_ns));
        if (len < 0 && errno == EINTR) {
            continue;
        }
        if (len < 0) {
            return TROUPE_ESYSTEM;
        }
        if (fds[1].revents != 0) {
            return TROUPE_ECANCELED;
        }
        return len == 0 ? TROUPE_ETIMEOUT : TROUPE_OK;
    }
}

/* Classifies errno after a failed read or write. OK: try again. */
static troupe_err_t admin_io_error(int fd, short events, int stop_fd, uint64_t deadline_ns)
{
    if (errno == EINTR) {
        return TROUPE_OK;
    }
    if (errno == EAGAIN || errno == EWOULDBLOCK) {
        return trp_admin_wait(fd, events, stop_fd, deadline_ns);
    }
    return errno == EPIPE || errno == ECONNRESET ? TROUPE_ESTOPPED : TROUPE_ESYSTEM;
}

static troupe_err_t admin_read_exact(int fd, int stop_fd, uint64_t deadline_ns, uint8_t *out,
                                     size_t size)
{
    size_t done = 0;
    while (done < size) {
        ssize_t got = recv(fd, out + done, size - done, MSG_DONTWAIT);
        if (got > 0) {
            done += (size_t)got;
            continue;
        }
        if (got == 0) {
            return TROUPE_ESTOPPED;
        }
        TROUPE_TRY(admin_io_error(fd, POLLIN, stop_fd, deadline_ns));
    }
    return TROUPE_OK;
}

static troupe_err_t admin_write_all(int fd, int stop_fd, uint64_t deadline_ns, const uint8_t *data,
                                    size_t size)
{
    size_t done = 0;
    while (done < size) {
        ssize_t sent = send(fd, data + done, size - done, MSG_NOSIGNAL | MSG_DONTWAIT);
        if (sent >= 0) {
            done += (size_t)sent;
            continue;
        }
        TROUPE_TRY(admin_io_error(fd, POLLOUT, stop_fd, deadline_ns));
    }
    return TROUPE_OK;
}

troupe_err_t trp_admin_frame_read(int fd, int stop_fd, uint64_t deadline_ns, trp_buf_t *out)
{
    TRP_ASSERT(out != NULL);
    uint8_t head[sizeof(uint32_t)];
    trp_buf_clear(out);
    TROUPE_TRY(admin_read_exact(fd, stop_fd, deadline_ns, head, sizeof(head)));
    uint32_t size = trp_load_le32(head);
    if (size == 0 || size > out->limit) {
        return TROUPE_EPROTOCOL;
    }
    TROUPE_TRY(trp_buf_reserve(out, size));
    TROUPE_TRY(admin_read_exact(fd, stop_fd, deadline_ns, out->data, size));
    out->size = size;
    return TROUPE_OK;
}

troupe_err_t trp_admin_frame_write(int fd, int stop_fd, uint64_t deadline_ns, const void *data,
                                   size_t size)
{
    TRP_ASSERT(data != NULL);
    TRP_ASSERT(size > 0 && size <= UINT32_MAX);
    uint8_t head[sizeof(uint32_t)];
    trp_store_le32(head, (uint32_t)size);
    TROUPE_TRY(admin_write_all(fd, stop_fd, deadline_ns, head, sizeof(head)));
    return admin_write_all(fd, stop_fd, deadline_ns, data, size);
}
