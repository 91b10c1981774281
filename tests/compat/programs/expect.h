/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Checks for programs that use only the public headers of a release. */

#ifndef TROUPE_COMPAT_PROGRAMS_EXPECT_H
#define TROUPE_COMPAT_PROGRAMS_EXPECT_H

#include <stdio.h>
#include <unistd.h>

#include <troupe/troupe.h>

#define WAIT_MS 60000u
#define EXPECT(condition) expect_ok((condition) ? TROUPE_OK : TROUPE_EINVAL, #condition, __LINE__)
#define EXPECT_OK(call) expect_ok(call, #call, __LINE__)

static inline void expect_ok(troupe_err_t err, const char *text, int line)
{
    if (err != TROUPE_OK) {
        (void)fprintf(stderr, "line %d: %s: %s\n", line, text, troupe_err_name(err));
        _exit(1);
    }
}

#endif
