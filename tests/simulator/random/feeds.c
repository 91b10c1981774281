/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Watchers and followers, and the ledger of what they must be told. */

#include "simulator/random/feeds.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/durable.h>
#include <troupe/topics.h>
#include <troupe/typed.h>

#include "base/hash.h"
#include "base/number.h"

#define FEEDS_TOPIC "flags"
#define FEEDS_NAMES 16u /* Several nodes may subscribe to one. */
#define FEEDS_TICK_MS 700u
#define FEEDS_TIMEOUT_MS 20000u
#define FEEDS_ENTRIES_MAX 65536u

typedef struct feeds_member {
    const life_t *life;
    troupe_ref_t producer;
    uint64_t ticks;
    bool is_subscribed[FEEDS_NAMES];
    uint64_t view[FEEDS_NAMES];
    uint32_t markers[2]; /* The watcher's count of markers, and the follower's. */
    uint64_t seq;        /* Its last entry. */
} feeds_member_t;

static feeds_member_t feeds_members[RECORD_LIVES_MAX];
static uint64_t feeds_values[FEEDS_ENTRIES_MAX]; /* By number, as any node has seen them. */
static uint64_t feeds_values_len;
static uint64_t feeds_last_seq;

/* Another database gives the same numbers to other entries. */
static excuse_t feeds_excuse(void)
{
    return excuse_either(excuse_if(record.restored_ms != 0, EXCUSE_RESTORE),
                         excuse_if(record.is_copy_harmful, EXCUSE_COPY));
}

static uint32_t feeds_name_of(const troupe_presence_t *presence)
{
    return (uint32_t)strtoul(presence->topic.data + strlen("online."), NULL, 10);
}

/* ---- on the nodes ---------------------------------------------------------------------------- */

static void feeds_note_value(uint64_t seq, uint64_t value)
{
    MUST(seq < FEEDS_ENTRIES_MAX ? TROUPE_OK : TROUPE_EFULL);
    if (record_check("follow", feeds_values[seq] != 0 && feeds_values[seq] != value, feeds_excuse())) {
        record_fail("follow", "entry %" PRIu64 " has two values", seq);
    }
    feeds_values[seq] = value;
    feeds_last_seq = trp_max(feeds_last_seq, seq);
}

/* Every other follower begins with the first entry. */
static troupe_err_t feeds_on_entry(const troupe_entry_t *entry, void *context)
{
    feeds_member_t *member = context;
    const bool may_begin = member->seq == 0 && member->markers[1] == 0 && member->life->index % 2 != 0;
    if (record_check("follow", (entry->seq != member->seq + 1 && !may_begin) || entry->missed > 0, feeds_excuse())) {
        record_fail("follow", "node %u gets entry %" PRIu64 " after %" PRIu64, member->life->host, entry->seq,
                    member->seq);
    }
    member->seq = entry->seq;
    feeds_note_value(entry->seq, *(const uint64_t *)entry->message.body);
    return TROUPE_OK;
}

static void feeds_on_marker(feeds_member_t *member, const troupe_caught_up_t *marker)
{
    const bool is_follower = strcmp(marker->topic.data, FEEDS_TOPIC) == 0;
    const char *invariant = is_follower ? "follow" : "presence";
    if (record_check(invariant, ++member->markers[is_follower] > 1, EXCUSE_NONE) ||
        record_check(invariant, is_follower && marker->seq != member->seq, feeds_excuse())) {
        record_fail(invariant, "node %u gets a marker out of place", member->life->host);
    }
}

static troupe_err_t feeds_on_receipt(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                     const troupe_reply_t *reply, void *value)
{
    if (reply->error == TROUPE_OK) {
        feeds_note_value(troupe_producer_seq(reply), (uintptr_t)value);
    }
    return TROUPE_OK;
}

static void feeds_tick(troupe_actor_t *self, feeds_member_t *member)
{
    char topic[24];
    const uint64_t name = trp_hash_u64(member->life->uid + ++member->ticks) % FEEDS_NAMES;
    (void)snprintf(topic, sizeof(topic), "online.%" PRIu64, name);
    member->is_subscribed[name] = !member->is_subscribed[name];
    MUST((member->is_subscribed[name] ? troupe_topic_subscribe : troupe_topic_unsubscribe)(self, topic, NULL));
    if (record.plan->store != 0 && member->ticks % 3 == 0 && record_may_send(member->life)) {
        const uint64_t value = ++feeds_values_len;
        MUST(troupe_producer_ask(self, member->producer, TROUPE_TYPE_BYTES, &value, sizeof(value), FEEDS_TIMEOUT_MS,
                                 feeds_on_receipt, (void *)(uintptr_t)value));
    }
}

static troupe_err_t feeds_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    feeds_member_t *member = *(feeds_member_t **)state;
    troupe_node_t *node = troupe_actor_node(self);
    troupe_presence_t presence;
    troupe_caught_up_t marker;
    if (troupe_presence_read(node, message, &presence)) {
        uint64_t *count = &member->view[feeds_name_of(&presence)];
        if (record_check("presence", *count == presence.subscribers, EXCUSE_NONE)) {
            record_fail("presence", "node %u is told of no change", member->life->host);
        }
        *count = presence.subscribers;
    } else if (troupe_caught_up_read(node, message, &marker)) {
        feeds_on_marker(member, &marker);
    } else if (message->size == 0 && !record.is_quiet && !record.is_over && !member->life->has_ended) {
        feeds_tick(self, member);
    }
    return troupe_follower_receive(node, message, feeds_on_entry, member);
}

static troupe_err_t feeds_init(troupe_actor_t *self, void *state, const void *args)
{
    feeds_member_t *member = *(feeds_member_t **)memcpy(state, args, sizeof(feeds_member_t *));
    const uint64_t last = member->life->index % 2 != 0 ? 1 : UINT64_MAX;
    TROUPE_TRY(troupe_presence_watch(self, "online.*", NULL));
    if (record.plan->store != 0) {
        TROUPE_TRY(troupe_producer_spawn(self, FEEDS_TOPIC, &member->producer));
        TROUPE_TRY(troupe_durable_follow(self, TROUPE_WITH(follow, .topic = FEEDS_TOPIC, .last = last), NULL));
    }
    return troupe_timer_every(self, 1, FEEDS_TICK_MS, TROUPE_TYPE_BYTES, NULL, 0);
}

void feeds_start(life_t *life, troupe_node_t *node)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior),
                                               .name = "feeds",
                                               .state_size = sizeof(feeds_member_t *),
                                               .init = feeds_init,
                                               .receive = feeds_receive};
    feeds_member_t *member = &feeds_members[life->index];
    if (record.plan->feeds) {
        member->life = life;
        record_must_start(
            life, troupe_node_spawn(node, &behavior,
                                    TROUPE_WITH(spawn, .args = &member, .args_size = sizeof(feeds_member_t *)), NULL));
    }
}

/* ---- the end --------------------------------------------------------------------------------- */

static void feeds_on_listed(const troupe_presence_t *presence, void *counts)
{
    ((uint64_t *)counts)[feeds_name_of(presence)] += presence->subscribers;
}

/* A guest learns the subscriptions of another only over a link, which a hidden guest may lack. */
static bool feeds_is_true(const life_t *viewer, const uint64_t listed[FEEDS_NAMES])
{
    for (uint32_t name = 0; name < FEEDS_NAMES; name++) {
        uint64_t count = 0;
        for (uint32_t i = 0; i < record.plan->nodes; i++) {
            const host_t *host = &record.hosts[i];
            count += !host->is_lost && feeds_members[host->life->index].is_subscribed[name];
        }
        if (listed[name] != count && !(viewer->is_guest && record.plan->reach != 0)) {
            return false;
        }
    }
    return true;
}

const char *feeds_divergence(void)
{
    const excuse_t unsampled = excuse_if(!record.plan->feeds, EXCUSE_NOT_SAMPLED);
    (void)record_check("presence", false, unsampled);
    (void)record_check("follow", false, record.plan->store != 0 ? unsampled : EXCUSE_NO_STORE);
    for (uint32_t i = 0; i < record.plan->nodes && record.plan->feeds; i++) {
        uint64_t listed[FEEDS_NAMES] = {0};
        if (record.hosts[i].is_lost) {
            continue;
        }
        const feeds_member_t *member = &feeds_members[record.hosts[i].life->index];
        MUST(troupe_presence_list(troupe_sim_node(record.sim, i), "online.*", feeds_on_listed, listed));
        if (member->markers[0] == 0 || memcmp(listed, member->view, sizeof(listed)) != 0) {
            return "a watcher's view differs from its node's list";
        }
        if (!feeds_is_true(record.hosts[i].life, listed)) {
            return "a list of present topics is not true";
        }
        if (record.plan->store != 0 &&
            (member->markers[1] == 0 || (member->seq != feeds_last_seq && feeds_excuse() == EXCUSE_NONE))) {
            return "a follower lacks the last entry";
        }
    }
    return NULL;
}
