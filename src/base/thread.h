/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Threads of the library, which take no signals: those are the program's.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_BASE_THREAD_H
#define TROUPE_BASE_THREAD_H

#include <pthread.h>

#include <troupe/error.h>

/* `name` is for debuggers and ps(1), and has up to 15 bytes. The caller joins it. ESYSTEM. */
troupe_err_t trp_thread_start(const char *name, void *(*run)(void *), void *context,
                              pthread_t *ret_thread);

#endif
