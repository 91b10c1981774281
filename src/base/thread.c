/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A thread inherits its mask of signals, so all are blocked while it is made. */

#include "base/thread.h"

#include <signal.h>

troupe_err_t trp_thread_start(const char *name, void *(*run)(void *), void *context,
                              pthread_t *ret_thread)
{
    sigset_t all;
    sigset_t before;
    (void)sigfillset(&all);
    (void)pthread_sigmask(SIG_SETMASK, &all, &before);
    int failed = pthread_create(ret_thread, NULL, run, context);
    (void)pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (failed != 0) {
        return TROUPE_ESYSTEM;
    }
    (void)pthread_setname_np(*ret_thread, name);
    return TROUPE_OK;
}
