/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Broadcasts to a group with a history are appended to the group's own topic, below the hub's (<troupe/topics.h>).
 * Each shard actor subscribes to all of these topics once, by a pattern. So a join needs no subscription, and cannot
 * race with an entry.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_HUB_HISTORY_APPEND_H
#define TROUPE_HUB_HISTORY_APPEND_H

#include <inttypes.h>

#include "hub/codec/broadcast_message.h"
#include "hub/connection/connection.h"
#include "pubsub/history/history_wire.h"

constexpr uint32_t TRP_HUB_GROUP_TOPIC_SIZE = TRP_HUB_TOPIC_SIZE + 3u * TROUPE_HUB_NAME_SIZE_MAX + 1u;

/* A position as members of a JSON object. The epoch is a string, because JavaScript would round it. */
#define TRP_HUB_POSITION_FORMAT "\"epoch\":\"%016" PRIx64 "\",\"seq\":%" PRIu64

troupe_text_t trp_hub_numbered_topic(const troupe_hub_t *hub, troupe_text_t group,
                                     char buffer[TRP_HUB_GROUP_TOPIC_SIZE]);

bool trp_hub_is_numbered(const troupe_hub_t *hub, const trp_hub_broadcast_t *broadcast);

/* Appends a packed broadcast to the group's history. Errors of troupe_history_append. */
troupe_err_t trp_hub_numbered_append(troupe_actor_t *self, const troupe_hub_t *hub, troupe_text_t group,
                                     trp_view_t packed);

/* Subscribes a shard actor, without an acknowledgement. Errors of troupe_subscribe_pattern. */
troupe_err_t trp_hub_numbered_subscribe(troupe_actor_t *self, const troupe_hub_t *hub);

/* As trp_hub_fanout_put, but adds the position. Excluded members get `@skip`. */
void trp_hub_numbered_put(trp_hub_shard_t *shard, const trp_hub_broadcast_t *broadcast,
                          troupe_history_position_t position);

/* Sends a replay of the group, after a `@gap` if it does not start at `cursor`. Returns the history's latest
 * position. */
troupe_history_position_t trp_hub_numbered_replay(trp_hub_connection_t *connection, troupe_text_t group,
                                                  troupe_history_position_t cursor, const trp_history_note_t *replay);

#endif
