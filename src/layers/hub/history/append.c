/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/history/append.h"

#include "base/text.h"
#include "hub/broadcast/fanout.h"
#include "hub/broadcast/membership.h"
#include "hub/broadcast/target_index.h"
#include "hub/options.h"
#include "pubsub/history/history.h"
#include "pubsub/history/history_wire.h"

/* A history's size limit: small enough for a socket's output to hold all of it in any encoding. */
constexpr size_t NUMBERED_SIZE_MAX = 2u * 1024u * 1024u;
constexpr size_t STAMP_SIZE = TRP_HUB_QUOTED_SIZE + 128u;
constexpr size_t GAP_SIZE = 48;

static const trp_hub_broadcast_t skip_broadcast = {.action = TROUPE_TEXT("@skip")};

/* ---- topics ---------------------------------------------------------------------------------- */

/* The group's name is escaped, so that it is one token of the topic. */
troupe_text_t trp_hub_numbered_topic(const troupe_hub_t *hub, troupe_text_t group,
                                     char buffer[TRP_HUB_GROUP_TOPIC_SIZE])
{
    size_t size = trp_text_format(buffer, TRP_HUB_GROUP_TOPIC_SIZE, "%s.", hub->topic_name);
    for (size_t i = 0; i < group.size; i++) {
        const char byte = group.data[i];
        if (byte == '.' || byte == '%') {
            size += trp_text_format(buffer + size, TRP_HUB_GROUP_TOPIC_SIZE - size, "%%%02X", (unsigned)byte);
        } else {
            buffer[size++] = byte;
        }
    }

    return (troupe_text_t){.data = buffer, .size = size};
}

bool trp_hub_is_numbered(const troupe_hub_t *hub, const trp_hub_broadcast_t *broadcast)
{
    return broadcast->to.kind == TROUPE_HUB_GROUP && broadcast->action.data[0] != '@' &&
           trp_hub_options_rule(&hub->options, broadcast->to.id)->history_len > 0;
}

troupe_err_t trp_hub_numbered_append(troupe_actor_t *self, const troupe_hub_t *hub, troupe_text_t group,
                                     trp_view_t packed)
{
    char buffer[TRP_HUB_GROUP_TOPIC_SIZE];
    const troupe_hub_group_rule_t *rule = trp_hub_options_rule(&hub->options, group);
    const troupe_history_retention_t retention = {
        .len_max = rule->history_len, .age_max_ms = rule->history_ms, .size_max = NUMBERED_SIZE_MAX};
    const trp_history_append_t append = {.topic = trp_hub_numbered_topic(hub, group, buffer),
                                         .retention = &retention,
                                         .type = hub->types[TRP_HUB_MAIL_BROADCAST],
                                         .body = packed,
                                         .is_only_note = true};
    return trp_history_append(self, &append);
}

troupe_err_t trp_hub_numbered_subscribe(troupe_actor_t *self, const troupe_hub_t *hub)
{
    char buffer[TRP_HUB_GROUP_TOPIC_SIZE];
    const troupe_text_t pattern = trp_hub_numbered_topic(hub, TRP_HUB_TEXT("*"), buffer);
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    options.no_ack = true;
    return troupe_subscribe_pattern(self, pattern.data, pattern.size, &options);
}

/* ---- entries --------------------------------------------------------------------------------- */

/* Writes the extra members of a numbered envelope. */
static troupe_text_t stamp_write(troupe_text_t group, troupe_history_position_t position, bool is_replay,
                                 char buffer[STAMP_SIZE])
{
    char name[TRP_HUB_QUOTED_SIZE];
    const troupe_text_t quoted = trp_hub_text(trp_hub_json_quote_name(group, name));
    const char *replay = is_replay ? ",\"replay\":true" : "";
    const size_t size = trp_text_format(buffer, STAMP_SIZE, ",\"group\":%.*s," TRP_HUB_POSITION_FORMAT "%s",
                                        (int)quoted.size, quoted.data, position.epoch, position.seq, replay);
    return (troupe_text_t){.data = buffer, .size = size};
}

static bool is_of_session(const trp_hub_connection_t *connection, troupe_text_t id)
{
    const troupe_hub_session_t *session = trp_hub_identity_session(connection->identity);
    return session != nullptr && troupe_text_equal(session->id, id);
}

static void skip_target_set(trp_hub_shard_t *shard, const trp_hub_target_set_t *excepted, troupe_text_t group,
                            troupe_text_t stamp)
{
    for (uint32_t i = 0; excepted != nullptr && i < excepted->len; i++) {
        if (trp_hub_membership_has(excepted->members[i], group)) {
            (void)trp_hub_fanout_flush(shard); /* Earlier numbers go first. */
            (void)trp_hub_fanout_single(excepted->members[i], &skip_broadcast, stamp);
        }
    }
}

void trp_hub_numbered_put(trp_hub_shard_t *shard, const trp_hub_broadcast_t *broadcast,
                          troupe_history_position_t position)
{
    char buffer[STAMP_SIZE];
    const troupe_hub_target_t *to = &broadcast->to;
    const troupe_text_t stamp = stamp_write(to->id, position, false, buffer);

    const trp_hub_target_set_t *one = trp_hub_target_set_find(shard, TROUPE_HUB_CONNECTION, to->except_connection);
    if (one != nullptr && !is_of_session(one->members[0], to->except_session)) {
        skip_target_set(shard, one, to->id, stamp);
    }

    skip_target_set(shard, trp_hub_target_set_find(shard, TROUPE_HUB_SESSION, to->except_session), to->id, stamp);
    trp_hub_fanout_put(shard, broadcast, stamp);
}

/* ---- replays --------------------------------------------------------------------------------- */

static void replay_gap(trp_hub_connection_t *connection, uint64_t missed, troupe_text_t stamp)
{
    char data[GAP_SIZE] = "{\"missed\":null}";
    if (missed != TROUPE_HISTORY_MISSED_UNKNOWN) {
        (void)trp_text_format(data, sizeof(data), "{\"missed\":%" PRIu64 "}", missed);
    }

    const trp_hub_broadcast_t gap = {.action = TROUPE_TEXT("@gap"), .data = troupe_text_from(data)};
    (void)trp_hub_fanout_single(connection, &gap, stamp);
}

/* An invalid or excluded entry is sent as `@skip`, so that the client advances past its number. */
static void replay_entry(trp_hub_connection_t *connection, trp_view_t packed, troupe_text_t stamp)
{
    trp_hub_names_t names;
    trp_hub_broadcast_t broadcast;
    const bool is_for_it = trp_hub_broadcast_unpack(packed, &names, &broadcast) &&
                           !troupe_text_equal(broadcast.to.except_connection, troupe_text_from(connection->id)) &&
                           !is_of_session(connection, broadcast.to.except_session);
    const trp_hub_broadcast_t *sent = is_for_it ? &broadcast : &skip_broadcast;
    (void)trp_hub_fanout_single(connection, sent, stamp);
}

troupe_history_position_t trp_hub_numbered_replay(trp_hub_connection_t *connection, troupe_text_t group,
                                                  troupe_history_position_t cursor, const trp_history_note_t *replay)
{
    char buffer[STAMP_SIZE];
    troupe_history_position_t position = replay->position;
    const uint64_t missed = trp_cursor_missed(cursor, position);
    (void)trp_hub_fanout_flush(connection->shard);
    if (missed > 0) {
        replay_gap(connection, missed, stamp_write(group, position, true, buffer));
    }

    trp_view_t entries = replay->entries;
    trp_history_entry_t entry;
    while (trp_history_entry_take(&entries, &entry)) {
        position.seq++;
        replay_entry(connection, entry.body, stamp_write(group, position, true, buffer));
    }
    return position;
}
