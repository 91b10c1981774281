/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Threads of the library, which take no asynchronous signals: those are the program's.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_BASE_THREAD_H
#define TROUPE_BASE_THREAD_H

#include <pthread.h>
#include <signal.h>

#include <troupe/error.h>

/* Blocks every signal but those that a fault raises, so that a program's crash handler runs on any thread. Threads
 * that are created meanwhile inherit the mask. */
void trp_signals_block(sigset_t *ret_before);

/* `name` is for debuggers and ps(1), and has up to 15 bytes. The caller joins it. ESYSTEM. */
troupe_err_t trp_thread_start(const char *name, void *(*run)(void *), void *context,
                              pthread_t *ret_thread);

#endif
