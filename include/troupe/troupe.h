/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* All public headers at once, for programs; inside the library each file includes what it uses. */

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
#include <troupe/client.h>
#include <troupe/cluster.h>
#include <troupe/config.h>
#include <troupe/contract.h>
#include <troupe/durable.h>
#include <troupe/endpoint.h>
#include <troupe/entity.h>
#include <troupe/error.h>
#include <troupe/events.h>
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
#include <troupe/packed.h>
#include <troupe/protocol.h>
#include <troupe/publish.h>
#include <troupe/pubsub.h>
#include <troupe/redis.h>
#include <troupe/ref.h>
#include <troupe/router.h>
#include <troupe/send.h>
#include <troupe/service.h>
#include <troupe/services.h>
#include <troupe/session.h>
#include <troupe/settings.h>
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
