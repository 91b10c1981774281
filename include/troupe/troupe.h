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
 * - Options are structs whose first field is their `sizeof`. Zero means the default. Write them in
 *   place with TROUPE_WITH, or start from their `_INIT` macro, which sets only the sizes. A call
 *   refuses any other `size` with EINVAL.
 * - Names that begin with troupe_detail or TROUPE_DETAIL are internal.
 * - A `T **` argument gives the object away. The pointer is set to NULL once the function has taken
 *   or freed the object.
 * - Call a function that takes `troupe_actor_t *self` only in that actor's callbacks. Unless it
 *   says otherwise, a function that takes a `troupe_node_t *` may be called on any thread. */

#ifndef TROUPE_TROUPE_H
#define TROUPE_TROUPE_H

#include <troupe/abort.h>
#include <troupe/actor.h>
#include <troupe/api.h>
#include <troupe/ask.h>
#include <troupe/async.h>
#include <troupe/attribute.h>
#include <troupe/audience.h>
#include <troupe/backplane.h>
#include <troupe/call.h>
#include <troupe/caught_up.h>
#include <troupe/client.h>
#include <troupe/cluster.h>
#include <troupe/config.h>
#include <troupe/contract.h>
#include <troupe/durable.h>
#include <troupe/endpoint.h>
#include <troupe/entity.h>
#include <troupe/error.h>
#include <troupe/events.h>
#include <troupe/follow.h>
#include <troupe/framing.h>
#include <troupe/gateway.h>
#include <troupe/handler.h>
#include <troupe/history.h>
#include <troupe/hub.h>
#include <troupe/hub_broadcast.h>
#include <troupe/hub_client.h>
#include <troupe/hub_expose.h>
#include <troupe/hub_kit.h>
#include <troupe/hub_presence.h>
#include <troupe/hub_request.h>
#include <troupe/inbox.h>
#include <troupe/intercept.h>
#include <troupe/job.h>
#include <troupe/join.h>
#include <troupe/layout.h>
#include <troupe/lease.h>
#include <troupe/log.h>
#include <troupe/lookup.h>
#include <troupe/main.h>
#include <troupe/messages.h>
#include <troupe/meter.h>
#include <troupe/monitor.h>
#include <troupe/node.h>
#include <troupe/node_options.h>
#include <troupe/object.h>
#include <troupe/offload.h>
#include <troupe/outage.h>
#include <troupe/packed.h>
#include <troupe/presence.h>
#include <troupe/protocol.h>
#include <troupe/publish.h>
#include <troupe/pubsub.h>
#include <troupe/redis.h>
#include <troupe/ref.h>
#include <troupe/router.h>
#include <troupe/schedule.h>
#include <troupe/send.h>
#include <troupe/service.h>
#include <troupe/services.h>
#include <troupe/session.h>
#include <troupe/settings.h>
#include <troupe/states.h>
#include <troupe/stats.h>
#include <troupe/store.h>
#include <troupe/testkit.h>
#include <troupe/timer.h>
#include <troupe/tls.h>
#include <troupe/topics.h>
#include <troupe/traffic.h>
#include <troupe/type.h>
#include <troupe/typed.h>
#include <troupe/version.h>
#include <troupe/websocket.h>

#endif
