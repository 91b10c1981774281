/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Wakes a sleeping thread through an eventfd. */

#include <sys/eventfd.h>
#include <unistd.h>

#include "actor/api/threads.h"
#include "base/cancel.h"

troupe_err_t trp_waker_init(trp_waker_t *waker)
{
    atomic_init(&waker->is_sleeping, false);
    atomic_init(&waker->wakeups, 0);
    waker->fd = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
    if (waker->fd < 0) {
        return TROUPE_ESYSTEM;
    }
    return TROUPE_OK;
}

void trp_waker_fini(trp_waker_t *waker)
{
    if (waker->fd >= 0) {
        (void)close(waker->fd);
        waker->fd = -1;
    }
}

void trp_waker_write(trp_waker_t *waker)
{
    uint64_t one = 1;
    /* Relaxed: the preceding fence has ordered the data. */
    if (!atomic_exchange_explicit(&waker->is_sleeping, false, memory_order_relaxed)) {
        return;
    }

    atomic_fetch_add_explicit(&waker->wakeups, 1, memory_order_relaxed);
    TRP_DEFER_CANCEL();

    /* This fails only if the counter is at its maximum, and then the descriptor is readable already. */
    ssize_t written = write(waker->fd, &one, sizeof(one));
    (void)written;
}
