/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* How the simulator replaces a function of the system or of ZeroMQ. For each trp_fake_NAME that this
 * module defines, the build renames the library's calls of NAME (cmake/SimLibrary.cmake). The calls
 * of this module and of the user's program stay real.
 *
 * Thread rule: the simulation's thread. */

#ifndef TROUPE_TESTKIT_FAKE_H
#define TROUPE_TESTKIT_FAKE_H

#include <errno.h>

/* Declares the replacement with the type of the original, so that the compiler compares the two. */
#define TRP_FAKE(name) extern typeof(name) trp_fake_##name

/* Defines a replacement that ignores its arguments, and fails with that errno. */
#define TRP_FAKE_FAILS(name, error)                                                                                    \
    long trp_fake_##name(void);                                                                                        \
    long trp_fake_##name(void)                                                                                         \
    {                                                                                                                  \
        return trp_fail_with(error);                                                                                   \
    }                                                                                                                  \
    long trp_fake_##name(void)

/* Defines a replacement that ignores its arguments, and returns 0. */
#define TRP_FAKE_SUCCEEDS(name)                                                                                        \
    int trp_fake_##name(void);                                                                                         \
    int trp_fake_##name(void)                                                                                          \
    {                                                                                                                  \
        return 0;                                                                                                      \
    }                                                                                                                  \
    int trp_fake_##name(void)

static inline int trp_fail_with(int error)
{
    errno = error;
    return -1;
}

#endif
