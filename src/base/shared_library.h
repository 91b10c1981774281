/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Keeps a shared library loaded.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_BASE_SHARED_LIBRARY_H
#define TROUPE_BASE_SHARED_LIBRARY_H

#include <dlfcn.h>
#include <stddef.h>

/* After this call, dlclose leaves the library that holds `address` in memory. */
static inline void trp_shared_library_pin(const void *address)
{
    Dl_info info;
    if (dladdr(address, &info) != 0 &&
        dlopen(info.dli_fname, RTLD_LAZY | RTLD_NOLOAD | RTLD_NODELETE) == NULL) {
        // NOLINTNEXTLINE(concurrency-mt-unsafe): each thread has its own error.
        (void)dlerror(); /* The address is in the program itself. */
    }
}

#endif
