/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "base/thread.h"

void trp_signals_block(sigset_t *ret_before)
{
    static const int faults[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP, SIGSYS};
    sigset_t blocked;
    (void)sigfillset(&blocked);
    for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]); i++) {
        (void)sigdelset(&blocked, faults[i]);
    }
    (void)pthread_sigmask(SIG_SETMASK, &blocked, ret_before);
}

troupe_err_t trp_thread_start(const char *name, void *(*run)(void *), void *context,
                              pthread_t *ret_thread)
{
    sigset_t before;
    trp_signals_block(&before);
    int failed = pthread_create(ret_thread, NULL, run, context);
    (void)pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (failed != 0) {
        return TROUPE_ESYSTEM;
    }
    (void)pthread_setname_np(*ret_thread, name);
    return TROUPE_OK;
}
