/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The header troupe.h includes every other public header. Each header also compiles by itself, in C and in
 * C++. All of them follow these conventions:
 *
 * - A function that can fail returns troupe_err_t. Errors below 100 are *conditions*, which the
 *   function lists (without their `TROUPE_`) and its caller handles. Errors from 100 on are
 *   *faults*, which the caller passes on.
 * - Outputs come last, and are named `ret_...`. Unless a function says otherwise, they are written
 *   only on success.
 * - Options are plain structs, in which zero means the default. Name the fields that you need, in an
 *   initializer or in place with TROUPE_WITH. A struct that a call fills, such as troupe_stats_t, must
 *   be zeroed first.
 * - Such a struct begins with a `size`, which a program leaves 0. A binding for another language sets it
 *   to the struct's size, and gets EINVAL if the library's struct has another one.
 * - Names that begin with troupe_detail or TROUPE_DETAIL are internal.
 * - A `T **` argument gives the object away. The pointer is set to NULL once the function has taken
 *   or freed the object.
 * - Call a function that takes `troupe_actor_t *self` only in that actor's callbacks. Unless it
 *   says otherwise, a function that takes a `troupe_node_t *` may be called on any thread. */

#ifndef TROUPE_TROUPE_H
#define TROUPE_TROUPE_H

#include <troupe/actor.h>
#include <troupe/backplane.h>
#include <troupe/call.h>
#include <troupe/contract.h>
#include <troupe/durable.h>
#include <troupe/entity.h>
#include <troupe/error.h>
#include <troupe/gateway.h>
#include <troupe/hub.h>
#include <troupe/inbox.h>
#include <troupe/log.h>
#include <troupe/main.h>
#include <troupe/monitor.h>
#include <troupe/node.h>
#include <troupe/protocol.h>
#include <troupe/service.h>
#include <troupe/store.h>
#include <troupe/testkit.h>
#include <troupe/timer.h>
#include <troupe/topics.h>
#include <troupe/type.h>
#include <troupe/typed.h>
#include <troupe/version.h>

#endif
