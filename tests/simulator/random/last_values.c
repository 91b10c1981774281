/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A topic is px.N. Its number says who publishes to it:
 *
 *     | shared: every node | of host 0 | ... | of host 6 | still: the first actor of host 0, at its start |
 *
 * All publishes of a run are numbered, and a topic has one at a time. So a higher number is a newer message. */

#include "simulator/random/last_values.h"

#include <stdlib.h>
#include <string.h>

#include <troupe/topics.h>

#include "actor/api/mailbox.h"
#include "actor/api/send.h"
#include "base/number.h"
#include "base/random.h"
#include "pubsub/last/values.h"

#define LAST_PATTERN "px.*"

constexpr uint32_t LAST_SHARED_LEN = 4;
constexpr uint32_t LAST_OWN_LEN = 2; /* The first has one sender, and the second moves within its node. */
constexpr uint32_t LAST_STILL_FIRST = LAST_SHARED_LEN + PLAN_NODES_MAX * LAST_OWN_LEN;
constexpr uint32_t LAST_TOPICS_LEN = LAST_STILL_FIRST + 12;
constexpr uint32_t LAST_PUBLISHES_MAX = 65536;
constexpr uint32_t LAST_LARGE_SIZE = 70000; /* It crosses a link in chunks. */
constexpr uint32_t LAST_QUEUE_LEN = 8;
constexpr uint32_t LAST_PAGE_LEN = LAST_QUEUE_LEN / 4;

/* All nodes act within the first moments of a beat, so that publishes race with subscriptions. */
constexpr uint64_t LAST_BEAT_MS = 1500;
constexpr uint64_t LAST_JITTER_MS = 16;
/* Without a fault, a message or a page takes less than this. */
constexpr uint64_t LAST_TRIP_MS = 200;
constexpr uint64_t LAST_CONVERGE_MS = 45000;

typedef struct last_publish {
    const life_t *life;
    uint32_t topic;
    uint32_t sender;   /* Within its life. */
    uint32_t previous; /* The topic's publish before it; 0: none. */
    uint64_t begin_ms;
    uint64_t end_ms;            /* UINT32_MAX until it is known to be stored. */
    uint64_t troubled_until_ms; /* `last.troubled_until_ms` at its end. */
    bool is_clear;
    bool is_from_port;
} last_publish_t;

/* A body begins with this. A clear has it as a header. */
typedef struct last_head {
    uint32_t number;
    uint32_t is_value; /* See last_mark_values. */
} last_head_t;

typedef struct last_sender {
    const life_t *life;
    trp_random_t random;
    uint32_t index;
    troupe_actor_t *self; /* An actor has this, and a thread has the port. */
    troupe_port_t *port;
} last_sender_t;

typedef struct last_screen {
    const life_t *life;
    trp_random_t random;
    troupe_slow_t slow;
    uint32_t hold_ms; /* For each message. */
    uint64_t calls;   /* The tag of the newest one. */
    bool is_subscribed;
    bool is_fenced; /* The mail from before that call has been read. */
    bool is_fresh;  /* It has made its last call. */
    uint32_t latest[LAST_TOPICS_LEN];
    bool had_value[RECORD_LIVES_MAX];

    /* The replay that began with that call, or with the end of an outage after it. */
    struct {
        bool is_repeat; /* The subscription was there before. */
        uint64_t begin_ms;
        uint64_t marker_ms; /* 0: no marker has come. */
        uint64_t drops;     /* At the beginning. */
        last_head_t view[LAST_TOPICS_LEN];
        uint32_t waiting; /* The unread rest of a backlog, and each host's values in that backlog. */
        uint32_t waiting_values[PLAN_NODES_MAX];
    } replay;
    const uint64_t *drops; /* Its dispatcher counts the drops by policies here. */
} last_screen_t;

static struct {
    last_publish_t publishes[LAST_PUBLISHES_MAX]; /* By number, from 1. */
    uint32_t len;
    uint32_t newest[LAST_TOPICS_LEN];
    uint64_t first_ms[RECORD_LIVES_MAX]; /* When each life became a source. */
    last_screen_t screens[RECORD_LIVES_MAX];
    uint64_t troubled_until_ms; /* Until then, a fault may delay or lose messages. */
    bool has_drift;
    bool wants_fresh;
    uint64_t converging_ms; /* Since when the other invariants have converged. */
} last;

void last_values_on_fault(const trp_fault_t *fault)
{
    if (fault->kind == TRP_FAULT_DRIFT) {
        last.has_drift = true;
    } else if (fault->kind < TRP_FAULT_STORE_DELAY || fault->kind > TRP_FAULT_STORE_RESTORE) {
        last.troubled_until_ms = record_now() + RECORD_RECOVERY_MS;
    }
}

static uint64_t last_until_beat_ms(trp_random_t *random)
{
    return LAST_BEAT_MS - record_now() % LAST_BEAT_MS + trp_random_below(random, LAST_JITTER_MS);
}

static troupe_err_t last_await_beat(troupe_actor_t *self, trp_random_t *random)
{
    return troupe_timer_once(self, 1, last_until_beat_ms(random), TROUPE_TYPE_TEXT, nullptr, 0);
}

/* ---- publishing ------------------------------------------------------------------------------ */

static troupe_err_t last_send(const last_sender_t *sender, troupe_node_t *node, uint32_t number, size_t size)
{
    last_head_t body[LAST_LARGE_SIZE / sizeof(last_head_t)];
    memset(body, 0, size);
    body[0] = (last_head_t){.number = number};

    const last_publish_t *publish = &last.publishes[number];
    char name[16];
    char text[16];
    (void)snprintf(name, sizeof(name), "px.%u", publish->topic);
    (void)snprintf(text, sizeof(text), "%u", number);
    const troupe_header_t header = {.name = TROUPE_TEXT("number"), .value = troupe_text_from(text)};
    const troupe_publish_options_t options = {.retain = true, .headers = &header, .headers_len = publish->is_clear};
    const troupe_type_t type = publish->is_clear ? TROUPE_TYPE_CLEARED : TROUPE_TYPE_BLOB;
    if (sender->self != nullptr) {
        return troupe_topic_publish(sender->self, name, &options, type, body, size);
    }

    troupe_topic_t topic;
    TROUPE_TRY(troupe_topic_open(node, name, strlen(name), nullptr, &topic));
    const troupe_err_t err = troupe_port_publish_with(sender->port, topic, &options, type, body, size, UINT32_MAX);
    troupe_topic_close(node, &topic);
    return err == TROUPE_OK ? troupe_port_flush(sender->port, UINT32_MAX) : err;
}

static void last_publish(last_sender_t *sender, troupe_node_t *node, uint32_t topic, bool is_clear)
{
    const last_publish_t *previous = &last.publishes[last.newest[topic]];
    const bool is_busy = previous->end_ms == UINT32_MAX && !previous->life->has_ended;
    if (is_busy || record.is_quiet || record.is_over || !record_may_send(sender->life)) {
        return;
    }

    last.len++;
    const uint32_t number = last.len;
    MUST(number < LAST_PUBLISHES_MAX ? TROUPE_OK : TROUPE_EFULL);
    last_publish_t *publish = &last.publishes[number];
    *publish = (last_publish_t){.life = sender->life,
                                .topic = topic,
                                .sender = sender->index,
                                .previous = last.newest[topic],
                                .begin_ms = record_now(),
                                .end_ms = UINT32_MAX,
                                .troubled_until_ms = UINT64_MAX,
                                .is_clear = is_clear,
                                .is_from_port = sender->port != nullptr};
    last.newest[topic] = number;

    const size_t size = trp_random_below(&sender->random, 128) == 0 ? LAST_LARGE_SIZE : sizeof(last_head_t);
    const troupe_err_t err = last_send(sender, node, number, is_clear ? 0 : size);
    if (err == TROUPE_OK) {
        publish->end_ms = record_now();
        publish->troubled_until_ms = last.troubled_until_ms;
        if (last.first_ms[sender->life->index] == 0 && !is_clear) {
            last.first_ms[sender->life->index] = record_now();
        }
    } else if (err != TROUPE_ESTOPPED) {
        MUST(err);
    }
}

/* Half of the topics that move are also cleared. */
static void last_act(last_sender_t *sender, troupe_node_t *node)
{
    const uint32_t own = LAST_SHARED_LEN + sender->life->host * LAST_OWN_LEN;
    const uint64_t choice = trp_random_below(&sender->random, 16);
    const bool wants_clear = trp_random_below(&sender->random, 6) == 0;

    if (sender->index == 0 && choice < 12) {
        last_publish(sender, node, own, false);
    } else if (choice < 4) {
        last_publish(sender, node, own + 1, wants_clear && sender->life->host % 2 == 0);
    } else if (choice == 15) {
        const uint32_t shared = (uint32_t)trp_random_below(&sender->random, LAST_SHARED_LEN);
        last_publish(sender, node, shared, wants_clear && shared % 2 == 0);
    }
}

/* A subscriber cannot tell a value from a live message. So the values of this dispatcher get a mark, in the node's
 * table. Large bodies get none, because live messages share them. A port's value has none until the next beat. */
static void last_mark_values(troupe_actor_t *self)
{
    trp_pubsub_shard_t *shard = trp_pubsub_shard_of(self->dispatcher);
    const uint32_t end = (uint32_t)trp_min(trp_values_id_end(shard->pubsub->values), 256);
    trp_value_t value;
    for (uint32_t id = 0; trp_values_next(shard, 0, &id, end, &value); id++) {
        if (value.body->size == sizeof(last_head_t)) {
            ((last_head_t *)(uintptr_t)trp_body_bytes(value.body))->is_value = true;
        }
        trp_body_unref(value.body);
    }
}

static troupe_err_t last_feeder_receive(troupe_actor_t *self, void *state, const troupe_message_t *)
{
    last_sender_t *sender = state;
    troupe_node_t *node = troupe_actor_node(self);
    if (record.is_quiet || trp_send_is_closed(self->dispatcher)) {
        return TROUPE_OK;
    }

    for (uint32_t i = LAST_STILL_FIRST; sender->life->host == 0 && sender->index == 0 && i < LAST_TOPICS_LEN; i++) {
        if (last.publishes[last.newest[i]].life != sender->life) {
            last_publish(sender, node, i, false);
        }
    }
    last_act(sender, node);
    last_mark_values(self);
    return last_await_beat(self, &sender->random);
}

static troupe_err_t last_feeder_init(troupe_actor_t *self, void *state, const void *args)
{
    last_sender_t *sender = memcpy(state, args, sizeof(*sender));
    sender->self = self;
    return last_await_beat(self, &sender->random);
}

static last_sender_t last_make_sender(const life_t *life, uint32_t index)
{
    last_sender_t sender = {.life = life, .index = index};
    trp_random_seed(&sender.random, life->uid + index + 1);
    return sender;
}

/* The node's destruction waits for this thread, so it sleeps in short steps. */
static void last_run_ports(troupe_node_t *node, void *life)
{
    last_sender_t senders[] = {last_make_sender(life, 2), last_make_sender(life, 3)};
    bool is_running =
        troupe_port_open(node, &senders[0].port) == TROUPE_OK && troupe_port_open(node, &senders[1].port) == TROUPE_OK;
    while (is_running) {
        const uint64_t left_ms = last_until_beat_ms(&senders[0].random);
        troupe_sim_sleep(record.sim, trp_min(left_ms, LAST_BEAT_MS / 3));
        if (left_ms <= LAST_BEAT_MS / 3) {
            last_act(&senders[0], node);
            last_act(&senders[1], node);
        }
        is_running = !record.is_quiet && !record.is_over && record_may_send(life);
    }

    troupe_port_close(&senders[0].port);
    troupe_port_close(&senders[1].port);
}

/* ---- what a screen must show ----------------------------------------------------------------- */

static bool last_is_same_sender(const last_publish_t *a, const last_publish_t *b)
{
    return a->life == b->life && a->sender == b->sender;
}

static bool last_may_be_value(last_head_t head)
{
    return head.is_value || last.publishes[head.number].is_from_port;
}

/* A value's time is known only to within its page's round trip, and its age only by its source's clock. */
static excuse_t last_why_unordered(const last_screen_t *screen, const last_publish_t *older,
                                   const last_publish_t *newer, bool may_be_late)
{
    if (older->life == newer->life) {
        return EXCUSE_NONE;
    }

    const uint64_t apart_ms = newer->begin_ms - trp_min(newer->begin_ms, older->end_ms);
    const bool was_troubled = may_be_late && last.troubled_until_ms > screen->replay.begin_ms;
    if (was_troubled && apart_ms <= record_now() - screen->replay.begin_ms + LAST_TRIP_MS) {
        return EXCUSE_RECENT_FAULT;
    }
    if (last.has_drift && apart_ms <= (record_now() - older->begin_ms) / 8 + LAST_TRIP_MS) {
        return EXCUSE_DRIFT;
    }
    return excuse_if(apart_ms <= LAST_TRIP_MS, EXCUSE_SAME_MOMENT);
}

/* Why the live message of one sender may arrive after that of another. */
static excuse_t last_why_overtaken(const last_publish_t *older, const last_publish_t *newer)
{
    if (last_is_same_sender(older, newer)) {
        return EXCUSE_NONE;
    }
    return excuse_either(excuse_if(newer->begin_ms <= older->end_ms + LAST_TRIP_MS, EXCUSE_SAME_MOMENT),
                         excuse_if(newer->troubled_until_ms > older->begin_ms, EXCUSE_RECENT_FAULT));
}

/* Why the screen may show an older message than `owed`, or none. */
static excuse_t last_why_stale(const last_screen_t *screen, const last_publish_t *owed)
{
    excuse_t excuse = EXCUSE_NONE;
    for (uint32_t i = owed->previous; i != 0 && excuse == EXCUSE_NONE; i = last.publishes[i].previous) {
        if (last.publishes[i].is_clear && last.publishes[i].life != owed->life) {
            excuse = last_why_overtaken(&last.publishes[i], owed);
        }
    }

    const last_head_t head = screen->replay.view[owed->topic];
    if (head.number != 0) {
        const last_publish_t *shown = &last.publishes[head.number];
        excuse = excuse_either(excuse, last_why_unordered(screen, shown, owed, true));
        excuse = excuse_either(excuse, last_why_overtaken(shown, owed));
    }
    return excuse;
}

/* A screen need not have heard of a clear, but it must not get the value that the same node has cleared before. */
static bool last_is_stale(const last_screen_t *screen, uint32_t number)
{
    const last_publish_t *owed = &last.publishes[number];
    const last_head_t head = screen->replay.view[owed->topic];
    if (owed->is_clear) {
        return head.is_value && head.number < number && last.publishes[head.number].life == owed->life &&
               owed->end_ms < screen->replay.begin_ms;
    }
    return head.number < number;
}

/* Whether the source has been a member, in the eyes of the screen's node, since its replay could begin. */
static bool last_knows(const last_screen_t *screen, const life_t *source)
{
    const opinion_t *opinion = &screen->life->opinions[source->index];
    const bool is_member = opinion->is_up && !opinion->is_down && opinion->uid == source->member_uid &&
                           opinion->up_ms <= trp_max(screen->replay.begin_ms, screen->life->up_ms);
    return !source->has_ended && (source == screen->life || is_member);
}

static void last_check_complete(const last_screen_t *screen, uint32_t topic)
{
    uint32_t number = last.newest[topic];
    excuse_t excuse = EXCUSE_NONE;
    while (number != 0 && last.publishes[number].end_ms >= screen->replay.begin_ms) {
        const last_publish_t *later = &last.publishes[number];
        number = later->previous;
        if (later->is_clear || !last_is_same_sender(later, &last.publishes[number])) {
            excuse = EXCUSE_MOVED;
        }
    }

    const last_publish_t *owed = &last.publishes[number];
    if (number == 0 || !last_knows(screen, owed->life)) {
        return;
    }

    /* A repeat leaves the registry unchanged, so its marker does not wait for the news that a member is a source. */
    const bool is_unheard = screen->replay.is_repeat && owed->life != screen->life &&
                            !screen->had_value[owed->life->index] &&
                            (screen->replay.begin_ms <= last.first_ms[owed->life->index] + LAST_TRIP_MS ||
                             last.troubled_until_ms > screen->replay.begin_ms);
    excuse = excuse_either(excuse, excuse_if(is_unheard, EXCUSE_RECENT_FAULT));
    if (record_check("last-complete", last_is_stale(screen, number),
                     excuse_either(excuse, last_why_stale(screen, owed)))) {
        record_fail("last-complete", "at its marker, node %u shows message %u of px.%u, and not %u of node %u",
                    screen->life->host, screen->replay.view[topic].number, topic, number, owed->life->host);
    }
}

static void last_on_marker(last_screen_t *screen, const troupe_caught_up_t *marker)
{
    if (record_check("last-marker", marker->seq != screen->calls || screen->replay.marker_ms != 0, EXCUSE_NONE)) {
        record_fail("last-marker", "node %u gets a marker out of place", screen->life->host);
    }
    screen->replay.marker_ms = record_now();

    for (uint32_t topic = 0; topic < LAST_TOPICS_LEN && marker->missed == 0; topic++) {
        last_check_complete(screen, topic);
    }
}

static void last_check_order(const last_screen_t *screen, last_head_t head)
{
    const last_publish_t *publish = &last.publishes[head.number];
    const uint32_t latest = screen->latest[publish->topic];
    if (record_check("last-order", head.number < latest && last_is_same_sender(publish, &last.publishes[latest]),
                     EXCUSE_NONE)) {
        record_fail("last-order", "node %u gets message %u of px.%u after %u of the same sender", screen->life->host,
                    head.number, publish->topic, latest);
    }

    const last_head_t shown = screen->replay.view[publish->topic];
    if (!screen->is_fenced || !head.is_value || head.number >= shown.number) {
        return;
    }

    /* The same message may have come live, but late. If a policy has dropped that copy, the value takes its place. */
    const last_publish_t *newer = &last.publishes[shown.number];
    const bool may_stand_in = screen->slow != TROUPE_SLOW_MAILBOX && *screen->drops > screen->replay.drops &&
                              last_why_overtaken(publish, newer) != EXCUSE_NONE;
    const excuse_t excuse = excuse_either(last_why_unordered(screen, publish, newer, last_may_be_value(shown)),
                                          excuse_if(may_stand_in, EXCUSE_DROPPED));
    if (record_check("last-order", true, excuse)) {
        record_fail("last-order", "node %u gets value %u of px.%u after message %u", screen->life->host, head.number,
                    publish->topic, shown.number);
    }
}

/* Once a source has sent a value, or the marker has come, each later publish of that sender must arrive. */
static void last_check_gap(const last_screen_t *screen, uint32_t number)
{
    const last_publish_t *publish = &last.publishes[number];
    const last_publish_t *previous = &last.publishes[publish->previous];
    const last_head_t shown = screen->replay.view[publish->topic];
    const bool is_after_marker = screen->replay.marker_ms != 0 && previous->begin_ms > screen->replay.marker_ms;
    const bool is_owed = shown.is_value || is_after_marker;
    if (screen->slow != TROUPE_SLOW_MAILBOX || !is_owed || !last_is_same_sender(publish, previous) ||
        !last_is_same_sender(publish, &last.publishes[shown.number])) {
        return;
    }

    const uint64_t since_ms = previous->begin_ms;
    const bool was_hindered = record.hosts[screen->life->host].hindered_until_ms[publish->life->host] > since_ms ||
                              record_was_away(screen->life, since_ms) || record_was_away(publish->life, since_ms);
    const bool has_ended = screen->life->has_ended || publish->life->has_ended;
    if (record_check("last-no-gap", shown.number < publish->previous,
                     excuse_either(excuse_if(was_hindered, EXCUSE_RECENT_FAULT), excuse_if(has_ended, EXCUSE_ENDED)))) {
        record_fail("last-no-gap", "node %u gets message %u of px.%u after %u, without %u", screen->life->host, number,
                    publish->topic, shown.number, publish->previous);
    }
}

/* A policy that counts messages makes the pages short. The values are counted for one backlog after the other. */
static void last_check_bound(last_screen_t *screen, last_head_t head)
{
    if (head.is_value && (screen->slow == TROUPE_SLOW_DROP_NEWEST || screen->slow == TROUPE_SLOW_DROP_OLDEST)) {
        const uint32_t host = last.publishes[head.number].life->host;
        screen->replay.waiting_values[host]++;
        if (record_check("last-bounded", screen->replay.waiting_values[host] > 2 * LAST_PAGE_LEN, EXCUSE_NONE)) {
            record_fail("last-bounded", "over two pages of node %u wait on node %u", host, screen->life->host);
        }
    }
}

/* ---- the screen ------------------------------------------------------------------------------ */

static void last_begin_replay(last_screen_t *screen, bool is_repeat)
{
    memset(&screen->replay, 0, sizeof(screen->replay));
    screen->replay.is_repeat = is_repeat;
    screen->replay.begin_ms = record_now();
    screen->replay.drops = *screen->drops;
}

/* A tell to itself separates the mail of this call from earlier mail. */
static troupe_err_t last_subscribe(troupe_actor_t *self, last_screen_t *screen)
{
    static const troupe_slow_t policies[] = {TROUPE_SLOW_MAILBOX, TROUPE_SLOW_MAILBOX, TROUPE_SLOW_DROP_NEWEST,
                                             TROUPE_SLOW_DROP_OLDEST, TROUPE_SLOW_KEEP_LATEST};
    static const uint32_t holds_ms[] = {0, 0, 0, 5, 40};
    if (!screen->is_subscribed) {
        screen->slow = policies[screen->is_fresh ? 0 : trp_random_below(&screen->random, TRP_ARRAY_LEN(policies))];
    }
    screen->hold_ms = holds_ms[screen->is_fresh ? 0 : trp_random_below(&screen->random, TRP_ARRAY_LEN(holds_ms))];
    last_begin_replay(screen, screen->is_subscribed);
    screen->calls++;
    screen->is_subscribed = true;
    screen->is_fenced = false;

    TROUPE_TRY(troupe_tell(self, troupe_self(self), TROUPE_TYPE_BYTES, &screen->calls, sizeof(screen->calls)));
    return troupe_topic_subscribe(self, LAST_PATTERN,
                                  TROUPE_WITH(subscribe, .last = true, .no_ack = true, .tag = screen->calls,
                                              .slow = screen->slow, .queue_len_max = LAST_QUEUE_LEN));
}

static troupe_err_t last_unsubscribe(troupe_actor_t *self, last_screen_t *screen)
{
    screen->is_subscribed = false;
    screen->is_fenced = false;
    return troupe_topic_unsubscribe(self, LAST_PATTERN, TROUPE_WITH(subscribe, .no_ack = true));
}

/* An error restarts the actor. */
static troupe_err_t last_screen_act(troupe_actor_t *self, last_screen_t *screen)
{
    if (!record_may_send(screen->life) || trp_send_is_closed(self->dispatcher) || screen->is_fresh) {
        return TROUPE_OK;
    }
    MUST(last_await_beat(self, &screen->random));

    /* Odd hosts keep a subscription for long, so that it lasts through whole faults. */
    const uint64_t choice = trp_random_below(&screen->random, screen->life->host % 2 != 0 ? 64 : 16);
    const bool is_free = !record.is_quiet;
    screen->is_fresh = last.wants_fresh;
    if (!screen->is_subscribed || (is_free && choice == 0)) {
        MUST(last_subscribe(self, screen));
    } else if (screen->is_fresh || (is_free && choice == 1)) {
        MUST(last_unsubscribe(self, screen));
        MUST(last_subscribe(self, screen));
    } else if (is_free && choice == 2) {
        MUST(last_unsubscribe(self, screen));
    }
    return is_free && choice == 3 ? TROUPE_EFAILED : TROUPE_OK;
}

/* A tombstone has no number, so it stands for the topic's newest clear. If it hides a later value for good, the screen
 * does not converge. */
static void last_show_tombstone(troupe_actor_t *self, last_screen_t *screen)
{
    troupe_text_t name;
    (void)troupe_message_subscription(self, nullptr, &name);
    const uint32_t topic = (uint32_t)strtoul(name.data + strlen("px."), nullptr, 10);

    uint32_t number = last.newest[topic];
    while (number != 0 && !last.publishes[number].is_clear) {
        number = last.publishes[number].previous;
    }
    if (record_check("last-order", number == 0, EXCUSE_NONE)) {
        record_fail("last-order", "node %u gets a clear of px.%u that nobody has sent", screen->life->host, topic);
    }

    if (screen->is_fenced) {
        screen->replay.view[topic] = (last_head_t){.number = number};
    }
}

static troupe_err_t last_screen_show(troupe_actor_t *self, last_screen_t *screen, const troupe_message_t *message)
{
    last_head_t head = {};
    troupe_text_t text;
    if (troupe_message_header(self, "number", &text)) {
        head.number = (uint32_t)strtoul(text.data, nullptr, 10);
    } else if (message->type.id == TROUPE_TYPE_CLEARED.id) {
        last_show_tombstone(self, screen);
        return TROUPE_OK;
    } else {
        memcpy(&head, message->body, sizeof(head));
    }

    const uint32_t topic = last.publishes[head.number].topic;
    record.outcome->messages++;
    last_check_order(screen, head);
    screen->latest[topic] = head.number;
    screen->had_value[last.publishes[head.number].life->index] |= head.is_value;
    if (screen->is_fenced) {
        last_check_gap(screen, head.number);
        last_check_bound(screen, head);
        screen->replay.view[topic] = head;
    }
    return screen->hold_ms > 0 ? troupe_hold(self, screen->hold_ms) : TROUPE_OK;
}

static troupe_err_t last_screen_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    last_screen_t *screen = *(last_screen_t **)state;
    troupe_node_t *node = troupe_actor_node(self);
    troupe_caught_up_t marker;
    troupe_outage_t outage;
    if (record.is_over) {
        return TROUPE_OK;
    }

    if (screen->replay.waiting > 0) {
        screen->replay.waiting--;
    } else {
        screen->replay.waiting = trp_mailbox_backlog(self).len;
        memset(screen->replay.waiting_values, 0, sizeof(screen->replay.waiting_values));
    }

    if (troupe_message_subscription(self, nullptr, nullptr)) {
        return last_screen_show(self, screen, message);
    }
    if (message->type.id == TROUPE_TYPE_TEXT.id) {
        return last_screen_act(self, screen);
    }
    if (message->type.id == TROUPE_TYPE_BYTES.id) {
        screen->is_fenced = screen->is_subscribed && memcmp(message->body, &screen->calls, sizeof(screen->calls)) == 0;
    } else if (troupe_caught_up_read(node, message, &marker) && screen->is_fenced) {
        last_on_marker(screen, &marker);
    } else if (troupe_outage_read(node, message, &outage) && !outage.is_away && screen->is_fenced) {
        last_begin_replay(screen, !outage.has_rejoined);
    }
    return TROUPE_OK;
}

static troupe_err_t last_screen_init(troupe_actor_t *self, void *state, const void *args)
{
    last_screen_t *screen = *(last_screen_t **)memcpy(state, args, sizeof(last_screen_t *));
    screen->drops = &self->dispatcher->counters[TRP_USER].dropped[TROUPE_DROP_SLOW_SUBSCRIBER];
    if (screen->calls == 0) {
        TROUPE_TRY(troupe_outage_subscribe(troupe_actor_node(self), troupe_self(self)));
    }

    TROUPE_TRY(last_subscribe(self, screen));
    return last_await_beat(self, &screen->random);
}

void last_values_start(life_t *life, troupe_node_t *node)
{
    static const troupe_behavior_t feeder = {.name = "feeder",
                                             .state_size = sizeof(last_sender_t),
                                             .init = last_feeder_init,
                                             .receive = last_feeder_receive};
    static const troupe_behavior_t screen_behavior = {.name = "screen",
                                                      .state_size = sizeof(last_screen_t *),
                                                      .init = last_screen_init,
                                                      .receive = last_screen_receive};
    if (!record.plan->last) {
        return;
    }

    for (uint32_t i = 0; i < 2; i++) {
        const last_sender_t sender = last_make_sender(life, i);
        const troupe_spawn_options_t spawn = {
            .place = TROUPE_PLACE(i % record.plan->dispatchers), .args = &sender, .args_size = sizeof(sender)};
        record_must_start(life, troupe_node_spawn(node, &feeder, &spawn, nullptr));
    }
    record_must_start(life, troupe_sim_thread(record.sim, life->host, last_run_ports, life));

    last_screen_t *screen = &last.screens[life->index];
    const troupe_spawn_options_t spawn = {.args = &screen, .args_size = sizeof(last_screen_t *)};
    screen->life = life;
    trp_random_seed(&screen->random, ~life->uid);
    record_must_start(life, troupe_node_spawn(node, &screen_behavior, &spawn, nullptr));
}

/* ---- the end --------------------------------------------------------------------------------- */

/* Returns whether the screen has its marker and the newest values. If it is late, that fails the run. */
static bool last_has_converged(const last_screen_t *screen, bool is_late)
{
    const bool has_marker = screen->replay.marker_ms != 0 && screen->is_subscribed && screen->is_fenced;
    if (record_check("last-marker", !has_marker && is_late, EXCUSE_NONE)) {
        record_fail("last-marker", "node %u gets no marker", screen->life->host);
    }
    if (!has_marker || screen->is_fresh != last.wants_fresh) {
        return false;
    }

    const bool has_dropped = screen->slow != TROUPE_SLOW_MAILBOX && screen->slow != TROUPE_SLOW_KEEP_LATEST &&
                             *screen->drops > screen->replay.drops;
    for (uint32_t topic = 0; topic < LAST_TOPICS_LEN; topic++) {
        const uint32_t number = last.newest[topic];
        const last_publish_t *owed = &last.publishes[number];
        if (number == 0 || owed->life->has_ended) {
            continue;
        }

        const bool is_stale = last_is_stale(screen, number);
        const excuse_t excuse = excuse_either(last_why_stale(screen, owed), excuse_if(has_dropped, EXCUSE_DROPPED));
        if (record_check("last-converges", is_stale && (is_late || excuse != EXCUSE_NONE), excuse)) {
            record_fail("last-converges", "node %u shows message %u of px.%u, and not %u of node %u",
                        screen->life->host, screen->replay.view[topic].number, topic, number, owed->life->host);
        }
        if (is_stale && excuse == EXCUSE_NONE) {
            return false;
        }
    }
    return true;
}

const char *last_values_divergence(void)
{
    static const char *const invariants[] = {"last-order",     "last-complete", "last-no-gap",
                                             "last-converges", "last-marker",   "last-bounded"};
    if (!record.plan->last) {
        for (size_t i = 0; i < TRP_ARRAY_LEN(invariants); i++) {
            (void)record_check(invariants[i], false, EXCUSE_NOT_SAMPLED);
        }
        return nullptr;
    }

    if (last.converging_ms == 0) {
        last.converging_ms = record_now();
    }
    const bool is_late = record_now() > last.converging_ms + LAST_CONVERGE_MS;
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        if (!record.hosts[i].is_lost && !last_has_converged(&last.screens[record.hosts[i].life->index], is_late)) {
            return "a screen lacks a marker or a last value";
        }
    }

    const bool were_fresh = last.wants_fresh;
    last.wants_fresh = true;
    return were_fresh ? nullptr : "the screens have yet to subscribe afresh";
}
