/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Clients that talk UDP to a lobby, and a kernel that says what it seldom says: a sendmmsg and a recvmmsg of our
 * own, which the library calls. Thread rule: clients as lobby.h; the kernel's answers are atomic. */

#ifndef TROUPE_TESTS_GATEWAY_UDP_H
#define TROUPE_TESTS_GATEWAY_UDP_H

#include <netinet/udp.h>
#include <sys/syscall.h>

#include "gateway/udp/udp.h"
#include "lobby.h"

/* ---- the kernel's answers -------------------------------------------------------------------- */

static _Atomic int refuse_all;  /* An errno for every call. */
static _Atomic int refuse_cut;  /* For calls whose first entry is to be cut. */
static _Atomic int refuse_once; /* For one call. */
static _Atomic uint64_t refused_calls;
static _Atomic uint64_t sent_calls; /* That went through. */
static _Atomic uint64_t cut_calls;  /* Of those, with an entry to be cut. */

static _Atomic bool truncate_next; /* The next that comes is told to be a part. */
static _Atomic int fail_next;      /* An errno for the next receive. */

static bool is_cut(const struct mmsghdr *message)
{
    struct msghdr header = message->msg_hdr;
    for (struct cmsghdr *at = CMSG_FIRSTHDR(&header); at != NULL; at = CMSG_NXTHDR(&header, at)) {
        if (at->cmsg_level == SOL_UDP && at->cmsg_type == UDP_SEGMENT) {
            return true;
        }
    }
    return false;
}

int sendmmsg(int fd, struct mmsghdr *messages, unsigned int len, int flags)
{
    int error = atomic_exchange(&refuse_once, 0);
    bool has_cut = is_cut(&messages[0]);
    error = error != 0 ? error : atomic_load(&refuse_all);
    error = error == 0 && has_cut ? atomic_load(&refuse_cut) : error;
    if (error != 0) {
        atomic_fetch_add(&refused_calls, 1);
        errno = error;
        return -1;
    }
    atomic_fetch_add(&sent_calls, 1);
    atomic_fetch_add(&cut_calls, has_cut ? 1 : 0);
    return (int)syscall(SYS_sendmmsg, fd, messages, len, flags);
}

int recvmmsg(int fd, struct mmsghdr *messages, unsigned int len, int flags,
             struct timespec *timeout)
{
    int error = atomic_exchange(&fail_next, 0);
    if (error != 0) {
        errno = error;
        return -1;
    }
    int got = (int)syscall(SYS_recvmmsg, fd, messages, len, flags, timeout);
    if (got > 0 && atomic_exchange(&truncate_next, false)) {
        messages[0].msg_hdr.msg_flags |= MSG_TRUNC;
    }
    return got;
}

/* The kernel speaks for itself again. */
static inline void kernel_reset(void)
{
    atomic_store(&refuse_all, 0);
    atomic_store(&refuse_cut, 0);
    atomic_store(&refuse_once, 0);
    atomic_store(&refused_calls, 0);
    atomic_store(&sent_calls, 0);
    atomic_store(&cut_calls, 0);
    atomic_store(&truncate_next, false);
    atomic_store(&fail_next, 0);
}

/* ---- clients --------------------------------------------------------------------------------- */

static inline int udp_open_to(const char *address)
{
    trp_sockaddr_t place;
    struct timeval patience = {LOBBY_PATIENCE_S, 0};
    int size = 4 * 1024 * 1024;
    REQUIRE_OK(trp_sockaddr_parse(address, &place));
    int fd = socket(place.address.ss_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    REQUIRE(fd >= 0);
    (void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    (void)setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &size, sizeof(size));
    REQUIRE(connect(fd, (const struct sockaddr *)&place.address, place.size) == 0);
    return fd;
}

static inline bool udp_send(int fd, const void *data, size_t size)
{
    return send(fd, data, size, 0) == (ssize_t)size;
}

/* `size` bytes as datagrams of `cut`, in one system call. */
static inline bool udp_send_cut(int fd, const void *data, size_t size, uint16_t cut)
{
    union {
        size_t aligned;
        uint8_t bytes[CMSG_SPACE(sizeof(cut))];
    } control;
    struct iovec piece = {(void *)(uintptr_t)data, size};
    struct msghdr header = {.msg_iov = &piece,
                            .msg_iovlen = 1,
                            .msg_control = &control,
                            .msg_controllen = sizeof(control)};
    memset(&control, 0, sizeof(control));
    struct cmsghdr *at = CMSG_FIRSTHDR(&header);
    at->cmsg_level = SOL_UDP;
    at->cmsg_type = UDP_SEGMENT;
    at->cmsg_len = CMSG_LEN(sizeof(cut));
    memcpy(CMSG_DATA(at), &cut, sizeof(cut));
    return sendmsg(fd, &header, 0) == (ssize_t)size;
}

static inline void check_answer(int fd, const void *expected, size_t size)
{
    static uint8_t body[TRP_DATAGRAM_SIZE_MAX + 1];
    ssize_t got = recv(fd, body, sizeof(body), 0);
    CHECK_EQ_I64(got, (ssize_t)size);
    if (got == (ssize_t)size && size > 0) {
        CHECK_EQ_I64(memcmp(body, expected, size), 0);
    }
}

static inline void check_echo(int fd, const char *text)
{
    CHECK_TRUE(udp_send(fd, text, strlen(text)));
    check_answer(fd, text, strlen(text));
}

#endif
