/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The invariants of programs. Sets of steps are bit masks. */

#include "simulator/random/program/deliveries.h"

#include <inttypes.h>
#include <string.h>

#include "testkit/world.h"

#define DELIVERIES_MAX (TRP_PLAN_FAULTS_MAX * (PROGRAM_SENDS_MAX + 1) + 1)
#define DELIVERIES_JOB_WAIT_MS 2000u
#define DELIVERIES_CAPACITY (1000u / PROGRAM_SLOW_MS) /* The requests that a slow server handles in a second. */

typedef struct delivery {
    const step_t *sender;
    uint64_t sent_ms;
    uint32_t owed;
    uint32_t seen;
    bool is_accepted;
    bool has_result;
    bool is_answered;
} delivery_t;

static struct {
    uint32_t subscribed[TOPICS];
    uint32_t uninformed[TRP_PLAN_FAULTS_MAX]; /* By reader: the nodes that may not know of it yet. */
    uint64_t heard_ms[TRP_PLAN_FAULTS_MAX];
    uint32_t last_seen[TRP_PLAN_FAULTS_MAX][TRP_PLAN_FAULTS_MAX]; /* By reader and sender. */
    uint32_t stale[TRP_PLAN_FAULTS_MAX];
    uint32_t len;
    delivery_t items[DELIVERIES_MAX]; /* Numbers begin at 1. */
} deliveries;

static uint32_t readers_with(uint32_t digit, uint32_t choice)
{
    uint32_t set = 0;
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        const step_t *step = &program.steps[i];
        set |= (uint32_t)(step->kind == PLAN_READER && step->choices[digit] == choice) << i;
    }
    return set;
}

static uint32_t readers_staying(void)
{
    uint32_t set = 0;
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        set |= (uint32_t)program.steps[i].stays << i;
    }
    return set;
}

/* A node that fails takes its mail and its histories with it. */
static excuse_t excuse_of_doom(void)
{
    return excuse_if(program.doomed != 0, program.hindrance);
}

static excuse_t excuse_of_doomed_member(uint32_t topic)
{
    bool is_doomed = false;
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        is_doomed = is_doomed || ((readers_with(STEP_TOPIC, topic) >> i & 1) != 0 &&
                                  (program.doomed >> program.steps[i].host & 1) != 0);
    }
    return excuse_if(is_doomed, program.hindrance);
}

static bool is_ordered(const step_t *sender)
{
    return sender->choices[STEP_STYLE] != SENDER_BRIEF_PORTS && sender->choices[STEP_STYLE] != SENDER_BRIEF_ACTORS;
}

/* ---- while the program runs ------------------------------------------------------------------ */

/* An acknowledgement does not wait for unreachable members. Each owes the reader everything after its first delivery. */
static uint32_t unreachable_hosts(uint32_t observer)
{
    uint32_t set = 0;
    for (uint32_t host = 0; host < PROGRAM_NODES && program.hindrance != EXCUSE_NONE; host++) {
        troupe_node_t *node = troupe_sim_node(record.sim, observer);
        const troupe_node_t *other = troupe_sim_node(record.sim, host);
        troupe_member_t member;
        if (node != NULL && other != NULL &&
            troupe_cluster_member(node, troupe_node_uid(other), &member) == TROUPE_OK && member.is_unreachable) {
            set |= 1u << host;
        }
    }
    return set;
}

void deliveries_set_subscribed(const step_t *reader, bool is_subscribed)
{
    deliveries.uninformed[reader->index] = is_subscribed ? unreachable_hosts(reader->host) : 0;
    uint32_t *set = &deliveries.subscribed[reader->choices[STEP_TOPIC]];
    *set = (*set & ~(1u << reader->index)) | (uint32_t)is_subscribed << reader->index;
}

/* A node that begins to stop or leave takes its readers out of their topics. */
uint32_t deliveries_begin(const step_t *sender)
{
    uint32_t owed = deliveries.subscribed[sender->choices[STEP_TOPIC]];
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        owed &= ~((program.quitting >> program.steps[i].host & 1) << i);
        owed &= ~((deliveries.uninformed[i] >> sender->host & 1) << i);
    }
    deliveries.items[++deliveries.len] = (delivery_t){.sender = sender, .sent_ms = record_now(), .owed = owed};
    return deliveries.len;
}

void deliveries_accept(uint32_t number)
{
    delivery_t *item = &deliveries.items[number];
    item->is_accepted = (program.doomed >> item->sender->host & 1) == 0;
}

/* The simulator charges a busy thread 10 us for each reading of the clock, on one processor for all nodes. Behind a
 * crowd, one pass through a run queue then takes seconds, which says nothing about flow control. */
static uint64_t gap_clock_ms(void)
{
    return record_now() - (program.has_crowd ? trp_world.busy_ns / 1000000 : 0);
}

/* The message's age, less the time for which a fault may have kept it from its reader's node. */
static uint64_t unhindered_age_ms(const delivery_t *item)
{
    uint64_t since_ms = item->sent_ms;
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        since_ms += record.plan->faults.items[i].kind < PLAN_READER ? record.plan->faults.items[i].duration_ms : 0;
    }
    return record_now() > since_ms ? record_now() - since_ms : 0;
}

/* A sender offers messages without a break until it ends, so a gap between two is the library's. */
static void see_publish(const step_t *reader, const step_t *sender, uint32_t number)
{
    uint32_t *last = &deliveries.last_seen[reader->index][sender->index];
    EXPECT("order", !is_ordered(sender) || number > *last, "reader %u sees %u after %u", reader->index, number, *last);
    if (reader->choices[STEP_SPEED] == SPEED_QUICK && *last != 0 && program.quitting == 0) {
        const uint32_t stuck =
            readers_with(STEP_SPEED, SPEED_STUCK) & readers_with(STEP_TOPIC, reader->choices[STEP_TOPIC]);
        const int64_t gap_ms = (int64_t)(gap_clock_ms() - deliveries.heard_ms[reader->index]);
        EXPECT_UNLESS(program.hindrance, "gap", gap_ms <= PROGRAM_GAP_MS + (stuck != 0 ? PROGRAM_STALL_MS : 0),
                      "the quick reader %u hears nothing for %" PRId64 " ms", reader->index, gap_ms);
    }
    if (reader->choices[STEP_POLICY] == TROUPE_SLOW_KEEP_LATEST && reader->choices[STEP_SPEED] == SPEED_STUCK &&
        reader->choices[STEP_STYLE] != READER_STASH && reader->stays) {
        /* Only one value may wait for it, unless another reader has held the sender back. */
        const uint64_t age_ms = unhindered_age_ms(&deliveries.items[number]);
        deliveries.stale[reader->index] += age_ms > PROGRAM_STUCK_MS / 2;
        EXPECT("latest", deliveries.stale[reader->index] <= 1 || readers_with(STEP_POLICY, TROUPE_SLOW_MAILBOX) != 0,
               "reader %u was given an old value, though %u was waiting", reader->index, number);
    }
    *last = number;
    deliveries.heard_ms[reader->index] = gap_clock_ms();
}

uint32_t deliveries_see(const step_t *reader, const void *body)
{
    uint32_t number = 0;
    memcpy(&number, body, sizeof(number));
    delivery_t *item = &deliveries.items[number];
    const bool is_job = step_has_group(reader);
    EXPECT("at-most-once", (item->seen & (is_job ? UINT32_MAX : 1u << reader->index)) == 0, "message %u is seen twice",
           number);
    item->seen |= 1u << reader->index;
    deliveries.uninformed[reader->index] &= ~(1u << item->sender->host);
    record.outcome->messages++;
    if (!is_job) {
        see_publish(reader, item->sender, number);
    } else if (reader->choices[STEP_SPEED] == SPEED_SLOW &&
               (item->owed & readers_staying() & readers_with(STEP_SPEED, SPEED_QUICK)) != 0) {
        EXPECT_UNLESS(program.hindrance, "free-member", record_now() <= item->sent_ms + DELIVERIES_JOB_WAIT_MS,
                      "job %u waits for the slow reader %u, though another is free", number, reader->index);
    }
    return number;
}

void deliveries_answer(uint32_t number, troupe_err_t result)
{
    delivery_t *item = &deliveries.items[number];
    EXPECT("one-result", !item->has_result, "request %u has a second result", number);
    item->has_result = true;
    item->is_answered = result == TROUPE_OK;
    if ((item->owed & readers_staying()) != 0 && (program.quitting >> item->sender->host & 1) == 0) {
        EXPECT("job-no-loss", result != TROUPE_ENOSUBSCRIBER, "request %u finds no member, though one stays", number);
    }
}

bool deliveries_has_lost_jobs(void)
{
    for (uint32_t number = 1; number <= deliveries.len; number++) {
        const delivery_t *item = &deliveries.items[number];
        if (item->sender->choices[STEP_TOPIC] == TOPIC_JOBS && item->seen == 0 &&
            (item->owed & readers_staying()) == 0) {
            return true;
        }
    }
    return false;
}

/* ---- the audit ------------------------------------------------------------------------------- */

static uint64_t count_drops(troupe_drop_t reason)
{
    uint64_t drops = 0;
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        troupe_stats_t stats = {.size = sizeof(stats)};
        if ((program.quitting >> i & 1) == 0) {
            MUST(troupe_node_stats(troupe_sim_node(record.sim, i), 5000, &stats));
        }
        drops += stats.user.dropped[reason];
    }
    return drops;
}

uint64_t deliveries_link_drops(void)
{
    return program.hindrance != EXCUSE_NONE ? count_drops(TROUPE_DROP_LINK_QUEUE_FULL) : 0;
}

/* A node that stops or leaves drains the subscriptions of its actors. */
static bool is_drained_by_node(const step_t *reader)
{
    return reader->end_ms == UINT64_MAX && step_is_cut_short(reader) && program.hindrance == EXCUSE_NONE &&
           reader->choices[STEP_STYLE] == READER_ACTOR && reader->choices[STEP_SPEED] == SPEED_QUICK &&
           reader->choices[STEP_TOPIC] != TOPIC_HISTORY;
}

/* A reader that has ended is owed only what precedes a message that it saw, or what actors sent before its drain. Returns the misses
 * that its policy allows. */
static uint32_t audit_subscriber(const step_t *reader)
{
    const uint32_t policy = reader->choices[STEP_POLICY];
    const uint32_t bit = 1u << reader->index;
    uint32_t misses = 0;
    uint32_t senders_seen_last = 0;
    uint64_t link_drops = deliveries_link_drops();
    bool has_order = true;
    for (uint32_t number = 1; number <= deliveries.len; number++) {
        const delivery_t *item = &deliveries.items[number];
        const uint32_t sender = item->sender->index;
        const bool is_passed = is_ordered(item->sender) && deliveries.last_seen[reader->index][sender] >= number;
        const bool is_drained = (reader->has_drained || is_drained_by_node(reader)) &&
                                item->sender->choices[STEP_STYLE] == SENDER_ACTOR && !step_is_cut_short(item->sender);
        const bool is_seen = (item->seen & bit) != 0;
        senders_seen_last |= (uint32_t)is_seen << sender; /* The newest need not be owed. */
        if (!item->is_accepted || (item->owed & bit) == 0 || !(reader->stays || is_passed || is_drained)) {
            continue;
        }
        /* An append travels to the history's owner, which may be on any node. */
        const bool may_cross_link = item->sender->host != reader->host || reader->choices[STEP_TOPIC] == TOPIC_HISTORY;
        if (!is_seen && link_drops > 0 && may_cross_link) {
            link_drops--;
            has_order = false; /* The newest message may be among them. */
            continue;
        }
        if (policy == TROUPE_SLOW_MAILBOX) {
            EXPECT_UNLESS(
                excuse_if(step_is_cut_short(reader) || reader->choices[STEP_TOPIC] == TOPIC_HISTORY, excuse_of_doom()),
                "publish-no-loss", is_seen, "reader %u never sees message %u of sender %u", reader->index, number,
                sender);
        }
        misses +=
            !is_seen && policy != TROUPE_SLOW_MAILBOX && !step_is_cut_short(item->sender) && !step_is_cut_short(reader);
        senders_seen_last &= ~((uint32_t)!is_seen << sender);
        has_order = has_order && is_ordered(item->sender);
    }
    if (policy >= TROUPE_SLOW_DROP_OLDEST && misses > 0 && has_order && program.quitting == 0) {
        EXPECT("latest", senders_seen_last != 0, "reader %u lacks the newest message", reader->index);
    }
    return misses;
}

/* If one member stays, the others may end in any way. */
static void audit_jobs(void)
{
    const uint32_t staying = readers_staying();
    const excuse_t excuse = excuse_of_doomed_member(TOPIC_JOBS);
    const uint64_t link_drops = deliveries_link_drops();
    uint64_t unseen = 0;
    for (uint32_t number = 1; number <= deliveries.len; number++) {
        const delivery_t *item = &deliveries.items[number];
        if (item->is_accepted && item->sender->choices[STEP_TOPIC] == TOPIC_JOBS && (item->owed & staying) != 0) {
            EXPECT_UNLESS(excuse, "job-no-loss", item->seen != 0 || ++unseen <= link_drops,
                          "no member sees job %u of sender %u", number, item->sender->index);
        }
    }
}

/* Among the requests of any one second, a server answers half of its capacity in time. */
static void audit_requests(void)
{
    const uint32_t servers = readers_staying() & ~readers_with(STEP_SPEED, SPEED_STUCK);
    uint64_t since_ms = 0;
    uint32_t asked = 0;
    uint32_t answered = 0;
    for (uint32_t number = 1; number <= deliveries.len; number++) {
        const delivery_t *item = &deliveries.items[number];
        if (item->sender->choices[STEP_TOPIC] != TOPIC_REQUESTS || (item->owed & servers) == 0) {
            continue;
        }
        if (item->sent_ms >= since_ms + 1000) {
            if (asked >= 9 * DELIVERIES_CAPACITY && item->sent_ms < since_ms + 1100 && program.quitting == 0) {
                EXPECT_UNLESS(program.hindrance, "goodput", answered >= DELIVERIES_CAPACITY / 2,
                              "%u of a second's %u requests are answered in time", answered, asked);
            }
            since_ms = item->sent_ms;
            asked = answered = 0;
        }
        asked++;
        answered += item->is_answered;
    }
}

void deliveries_audit(void)
{
    uint32_t misses = 0;
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        const step_t *step = &program.steps[i];
        if (step->kind == PLAN_READER && !step_has_group(step)) {
            misses += audit_subscriber(step);
        }
    }
    if (misses > 0) {
        const uint64_t drops = count_drops(TROUPE_DROP_SLOW_SUBSCRIBER);
        EXPECT("drops-counted", misses <= drops, "policies drop %u messages, and count %" PRIu64, misses, drops);
    }
    audit_jobs();
    audit_requests();
}
