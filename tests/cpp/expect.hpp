/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Checks for the C++ tests. Those of support/check.h leave a case by longjmp, which would skip destructors. */

#pragma once

#include <cstdio>
#include <cstdlib>

#include <troupe/troupe.hpp>

inline void expect(bool holds, const char *file, int line, const char *text)
{
    if (!holds) {
        std::fprintf(stderr, "FAILED: %s:%d: %s\n", file, line, text);
        std::_Exit(1);
    }
}

#define EXPECT(...) expect(bool(__VA_ARGS__), __FILE__, __LINE__, #__VA_ARGS__)

#define EXPECT_ERROR(expected, ...)                                                                                    \
    try {                                                                                                              \
        __VA_ARGS__;                                                                                                   \
        expect(false, __FILE__, __LINE__, "nothing was thrown");                                                       \
    } catch (const troupe::error &thrown) {                                                                            \
        expect(thrown.code == (expected), __FILE__, __LINE__, thrown.what());                                          \
    }
