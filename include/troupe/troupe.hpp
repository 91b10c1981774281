/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Typed actors for C++20, on the public C API. docs/guide/cpp.md is the guide.
 *
 * A failed call throws troupe::error. Thread rules are those of the C functions, and `raw()` gives the C handle for
 * whatever is not wrapped. Include this header, not its parts. Since 0.3. */

#ifndef TROUPE_TROUPE_HPP
#define TROUPE_TROUPE_HPP

#if __cplusplus < 202002L
#error "<troupe/troupe.hpp> needs C++20: compile with -std=c++20"
#else
/* The macros of the C headers are written in C. */
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wold-style-cast"
#pragma GCC diagnostic ignored "-Wzero-as-null-pointer-constant"
/* Each part comes after those that it needs, so that a compiler's errors list no chain of includes. */
/* clang-format off */
#include <troupe/cpp/error.hpp>
#include <troupe/cpp/contract.hpp>
#include <troupe/cpp/borrowed.hpp>
#include <troupe/cpp/local.hpp>
#include <troupe/cpp/type.hpp>
#include <troupe/cpp/message.hpp>
#include <troupe/cpp/ref.hpp>
#include <troupe/cpp/request.hpp>
#include <troupe/cpp/task.hpp>
#include <troupe/cpp/core.hpp>
#include <troupe/cpp/future.hpp>
#include <troupe/cpp/scoped.hpp>
#include <troupe/cpp/proxy.hpp>
#include <troupe/cpp/handler.hpp>
#include <troupe/cpp/context.hpp>
#include <troupe/cpp/members.hpp>
#include <troupe/cpp/instance.hpp>
#include <troupe/cpp/spawn.hpp>
#include <troupe/cpp/servant.hpp>
#include <troupe/cpp/inbox.hpp>
#include <troupe/cpp/node.hpp>
#include <troupe/cpp/run.hpp>
#include <troupe/cpp/metrics.hpp>
#include <troupe/cpp/program.hpp>
#include <troupe/cpp/hub.hpp>
/* clang-format on */
#pragma GCC diagnostic pop
#endif

#endif
