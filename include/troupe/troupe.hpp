/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Typed actors for C++20, on the public C API. docs/cpp.md is the guide.
 *
 * A failed call throws troupe::error. Thread rules are those of the C functions, and `raw()` gives the C handle for
 * whatever is not wrapped. Include this header, not its parts. Since 0.3. */

#ifndef TROUPE_TROUPE_HPP
#define TROUPE_TROUPE_HPP

#if __cplusplus < 202002L
#error "<troupe/troupe.hpp> needs C++20: compile with -std=c++20"
#else
#include <troupe/cpp/node.hpp>
#endif

#endif
