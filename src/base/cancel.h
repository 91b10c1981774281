/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Protects the library from pthread_cancel. Most system calls are cancellation points, and a thread that ended in one
 * would leave locks held and work half done. So code that a program's thread can run defers cancellation around its
 * system calls, and around the callbacks that it makes under a lock.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_BASE_CANCEL_H
#define TROUPE_BASE_CANCEL_H

#include <pthread.h>

#include "base/attr.h"

/* Returns the state for trp_cancel_restore. */
static inline int trp_cancel_disable(void)
{
    int state = PTHREAD_CANCEL_ENABLE;
    (void)pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &state);
    return state;
}

static inline void trp_cancel_restore(const int *state)
{
    (void)pthread_setcancelstate(*state, nullptr);
}

/* The thread is not cancelled before the end of the enclosing block. */
#define TRP_DEFER_CANCEL()                                                                                             \
    [[maybe_unused]] TRP_CLEANUP(trp_cancel_restore) const int cancel_state = trp_cancel_disable()

/* Begins a public function that waits. A pending cancellation takes effect here, so that a loop of such calls ends. */
#define TRP_CANCEL_ON_ENTRY()                                                                                          \
    pthread_testcancel();                                                                                              \
    TRP_DEFER_CANCEL()

#endif
