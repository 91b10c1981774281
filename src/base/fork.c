/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "base/fork.h"

#include <errno.h>
#include <pthread.h>
#include <stdatomic.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/cancel.h"
#include "base/hash.h"

/* The kernel's default for fs.nr_open. A child keeps the descriptors beyond it. */
constexpr int FORK_DESCRIPTORS_MAX = 1 << 20;

/* Only the pages in use are resident. Relaxed: the child has one thread, and checks each entry. */
static _Atomic uint64_t fork_identities[FORK_DESCRIPTORS_MAX];
static _Atomic int fork_len;

uint64_t trp_fork_identity(int fd)
{
    struct stat about;
    if (fd < 0 || fstat(fd, &about) != 0) {
        return 0;
    }
    return trp_hash_u64(about.st_dev) ^ about.st_ino;
}

static void fork_set(int fd, uint64_t identity)
{
    if (fd < 0 || fd >= FORK_DESCRIPTORS_MAX) {
        return;
    }

    atomic_store_explicit(&fork_identities[fd], identity, memory_order_relaxed);

    /* Raises the length to cover the descriptor, unless another thread raises it further. */
    int len = atomic_load(&fork_len);
    while (len <= fd && !atomic_compare_exchange_weak(&fork_len, &len, fd + 1)) {
        /* A failed exchange has loaded the current value, so try again. */
    }
}

int trp_fork_claim(int fd)
{
    fork_set(fd, trp_fork_identity(fd));
    return fd;
}

void trp_fork_release(int fd)
{
    fork_set(fd, 0);
}

void trp_fork_claim_as(int fd, uint64_t identity)
{
    if (trp_fork_identity(fd) == identity) {
        fork_set(fd, identity);
    }
}

/* The parent shares the sockets and their locks, so the child must only close them, and never shut them down. */
static void fork_on_child(void)
{
    TRP_DEFER_CANCEL();
    const int saved = errno;

    const int len = atomic_exchange(&fork_len, 0);
    for (int fd = 0; fd < len; fd++) {
        const uint64_t identity = atomic_exchange_explicit(&fork_identities[fd], 0, memory_order_relaxed);
        if (identity != 0 && trp_fork_identity(fd) == identity) {
            (void)close(fd);
        }
    }

    errno = saved;
}

static TRP_AT_LOAD void fork_watch(void)
{
    (void)pthread_atfork(nullptr, nullptr, fork_on_child);
}
