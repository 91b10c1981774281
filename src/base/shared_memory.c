/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The system calls for shared memory. */

#include "base/shared_memory.h"

#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/cancel.h"
#include "base/number.h"

#ifndef F_SEAL_FUTURE_WRITE
#define F_SEAL_FUTURE_WRITE 0x0010
#endif

#ifndef MADV_COLLAPSE
#define MADV_COLLAPSE 25
#endif

constexpr size_t SHARED_MEMORY_HUGE_PAGE = (size_t)2 * 1024 * 1024;

/* Nobody can change the size, and only the mapping that exists already can write. */
#define SHARED_MEMORY_SEALS (F_SEAL_SHRINK | F_SEAL_GROW | F_SEAL_FUTURE_WRITE | F_SEAL_SEAL)

size_t trp_shared_memory_descriptor_limit(void)
{
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) != 0) {
        return 0;
    }
    return (size_t)trp_min(limit.rlim_cur, INT_MAX);
}

/* New descriptors get the lowest free number, so the highest numbers are the last to be taken. */
bool trp_shared_memory_has_spare_descriptors(void)
{
    struct pollfd highest[TRP_SHARED_MEMORY_SPARE_DESCRIPTORS];
    const int limit = (int)trp_shared_memory_descriptor_limit();
    for (size_t i = 0; i < TRP_ARRAY_LEN(highest); i++) {
        highest[i] = (struct pollfd){.fd = limit - 1 - (int)i};
    }

    if (poll(highest, TRP_ARRAY_LEN(highest), 0) <= 0) {
        return false;
    }

    for (size_t i = 0; i < TRP_ARRAY_LEN(highest); i++) {
        if (highest[i].revents != POLLNVAL) {
            return false;
        }
    }
    return true;
}

/* Returns a readable and writable mapping, or NULL. It is aligned so that a huge page takes one fault. */
static uint8_t *shared_memory_map_file(int fd, size_t size, int flags)
{
    const int access = PROT_READ | PROT_WRITE;
    if (size < SHARED_MEMORY_HUGE_PAGE) {
        uint8_t *bytes = mmap(nullptr, size, access, flags, fd, 0);
        return bytes != MAP_FAILED ? bytes : nullptr;
    }

    const size_t page = (size_t)getpagesize();
    const size_t whole = (size + page - 1) / page * page;
    uint8_t *space = mmap(nullptr, whole + SHARED_MEMORY_HUGE_PAGE, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (space == MAP_FAILED) {
        return nullptr;
    }

    const size_t before = (0 - (uintptr_t)space) % SHARED_MEMORY_HUGE_PAGE;
    uint8_t *bytes = space + before;
    if (mmap(bytes, size, access, flags | MAP_FIXED, fd, 0) == MAP_FAILED) {
        (void)munmap(space, whole + SHARED_MEMORY_HUGE_PAGE);
        return nullptr;
    }

    if (before > 0) {
        (void)munmap(space, before);
    }
    (void)munmap(bytes + whole, SHARED_MEMORY_HUGE_PAGE - before);
    return bytes;
}

/* Allocates all pages now, because a page that cannot be had at a write raises SIGBUS.
 *
 * Each reader maps each body anew, which with small pages takes half as long as reading it. Few hosts give a memfd
 * huge pages by themselves, so they are asked for. That needs Linux 6.1, and a small page to begin with. */
static bool shared_memory_allocate(int fd, uint8_t *bytes, size_t size)
{
    for (size_t at = 0; at + SHARED_MEMORY_HUGE_PAGE <= size; at += SHARED_MEMORY_HUGE_PAGE) {
        if (fallocate(fd, 0, (off_t)at, 1) != 0 || madvise(bytes + at, SHARED_MEMORY_HUGE_PAGE, MADV_COLLAPSE) != 0) {
            break;
        }
    }

    /* Mapping the pages at once is quicker than a fault for each. */
    return fallocate(fd, 0, 0, (off_t)size) == 0 &&
           mmap(bytes, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED | MAP_POPULATE, fd, 0) != MAP_FAILED;
}

void *trp_shared_memory_create(size_t size, int *ret_fd)
{
    TRP_DEFER_CANCEL();

    const size_t file_size = size + TRP_SHARED_MEMORY_TAIL_MAX;
    struct rlimit limit;
    if (getrlimit(RLIMIT_FSIZE, &limit) != 0 || limit.rlim_cur < file_size) {
        return nullptr; /* A larger file would raise SIGXFSZ. */
    }
    if (!trp_shared_memory_has_spare_descriptors()) {
        return nullptr;
    }

    const int fd = memfd_create("troupe", MFD_CLOEXEC | MFD_ALLOW_SEALING);
    if (fd < 0) {
        return nullptr;
    }

    uint8_t *bytes = nullptr;
    if (ftruncate(fd, (off_t)file_size) == 0) {
        bytes = shared_memory_map_file(fd, size, MAP_SHARED);
    }
    if (bytes == nullptr) {
        (void)close(fd);
        return nullptr;
    }

    if (!shared_memory_allocate(fd, bytes, size) || fcntl(fd, F_ADD_SEALS, SHARED_MEMORY_SEALS) != 0) {
        trp_shared_memory_destroy(bytes, size, fd);
        return nullptr;
    }

    *ret_fd = fd;
    return bytes;
}

void trp_shared_memory_destroy(void *bytes, size_t size, int fd)
{
    TRP_DEFER_CANCEL();
    (void)munmap(bytes, size);
    (void)close(fd);
}

/* A copy by dup would share its locks with `fd`, so the file is opened again. */
int trp_shared_memory_lend(int fd)
{
    char path[sizeof("/proc/thread-self/fd/-2147483648")];
    (void)snprintf(path, sizeof(path), "/proc/thread-self/fd/%d", fd);

    const int loan = open(path, O_RDONLY | O_CLOEXEC);
    if (loan >= 0 && fcntl(loan, F_OFD_SETLK, &(struct flock){.l_type = F_RDLCK}) != 0) {
        (void)close(loan);
        return -1;
    }
    return loan;
}

bool trp_shared_memory_is_lent(int fd)
{
    struct flock lock = {.l_type = F_WRLCK};
    return fcntl(fd, F_OFD_GETLK, &lock) != 0 || lock.l_type != F_UNLCK;
}

const uint8_t *trp_shared_memory_map(int loan, size_t size, trp_view_t tail)
{
    /* A read beyond the end of the file raises SIGBUS, so the file must be sealed and large enough. */
    const int seals = fcntl(loan, F_GET_SEALS);
    if (seals < 0 || (seals & SHARED_MEMORY_SEALS) != SHARED_MEMORY_SEALS) {
        return nullptr;
    }

    const size_t whole = size + tail.size;
    struct stat about;
    if (fstat(loan, &about) != 0 || (uint64_t)about.st_size < whole) {
        return nullptr;
    }

    uint8_t *bytes = shared_memory_map_file(loan, whole, MAP_PRIVATE);
    if (bytes != nullptr && tail.size > 0) {
        memcpy(bytes + size, tail.data, tail.size);
    }
    return bytes;
}

const uint8_t *trp_shared_memory_map_own(int fd, size_t size)
{
    TRP_DEFER_CANCEL();
    const int loan = trp_shared_memory_lend(fd);
    if (loan < 0) {
        return nullptr;
    }

    const uint8_t *bytes = shared_memory_map_file(loan, size, MAP_PRIVATE);
    (void)close(loan);
    return bytes;
}

void trp_shared_memory_unmap(const uint8_t *bytes, size_t size)
{
    (void)munmap((void *)(uintptr_t)bytes, size);
}

bool trp_shared_memory_works(void)
{
    int fd = -1;
    void *bytes = trp_shared_memory_create(1, &fd);
    if (bytes == nullptr) {
        return false;
    }

    const uint8_t *view = trp_shared_memory_map_own(fd, 1);
    const bool works = view != nullptr && trp_shared_memory_is_lent(fd);

    if (view != nullptr) {
        trp_shared_memory_unmap(view, 1);
    }
    trp_shared_memory_destroy(bytes, 1, fd);
    return works;
}
