/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Crowds: many senders, or many readers, that together exceed the budgets that they share. A node may refuse an actor's
 * send, which the actor then repeats. Every accepted message must arrive, and no excuse applies. */

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/number.h"
#include "simulator/random/program/program.h"

#define CROWD_MEMBERS_MAX 2000u /* Also the most pairs of a sender and a reader. */
#define CROWD_THREADS_MAX 48u
#define CROWD_SIZE_MAX (3u << 20)
#define CROWD_ENVELOPE_SIZE 128u      /* About what a message takes in a mailbox, besides its body. */
#define CROWD_BURST_SIZE (32u << 10)  /* An actor sends this much in one callback, or one message. */
#define CROWD_PAUSE_SIZE (128u << 10) /* A slow reader pauses after this much. */
#define CROWD_PAUSE_MS 5u
#define CROWD_STASH_MS 700u
#define CROWD_RETRY_MS 100u

typedef struct crowd_head {
    uint32_t sender;
    uint32_t number;
} crowd_head_t;

typedef struct crowd {
    step_t *step;
    char name[16];
    troupe_type_t type; /* On the senders' node. */
    uint32_t size;
    uint32_t senders;
    uint32_t readers;
    uint32_t sends; /* The sends of each sender. */
    uint32_t senders_started;
    uint32_t senders_ended;
    uint32_t readers_started;
    uint32_t readers_ready;
    uint64_t owed;
    uint64_t seen;
    troupe_ref_t refs[CROWD_MEMBERS_MAX];
    uint32_t next[CROWD_MEMBERS_MAX]; /* By reader and sender. */
} crowd_t;

typedef struct member {
    crowd_t *crowd;
    uint32_t index;
    uint32_t len; /* Messages that it has sent or seen. */
    bool has_stashed;
    bool has_unstashed;
} member_t;

static crowd_t crowds[TRP_PLAN_FAULTS_MAX];
/* By all crowds. A sender may wait for seconds in the run queue behind another crowd. */
static uint64_t crowds_seen;

static uint32_t crowd_route(const crowd_t *crowd)
{
    return crowd->step->choices[STEP_VARIANT];
}

static uint32_t crowd_copies(const crowd_t *crowd)
{
    return crowd_route(crowd) == ROUTE_PUBLISH ? crowd->readers : 1;
}

/* How many of the crowd's messages take about `size` bytes; at least one. */
static uint32_t crowd_len(const crowd_t *crowd, uint32_t size)
{
    return size / (crowd->size + CROWD_ENVELOPE_SIZE) + 1;
}

static troupe_type_t crowd_register(troupe_node_t *node)
{
    const troupe_type_options_t options = {.size = sizeof(options), .name = "crowd", .size_max = CROWD_SIZE_MAX};
    troupe_type_t type = {0};
    MUST(troupe_type_register(node, &options, &type));
    return type;
}

static void crowd_spawn(crowd_t *crowd, troupe_node_t *node, const troupe_behavior_t *behavior)
{
    const troupe_spawn_options_t options = {.size = sizeof(options), .args = &crowd, .args_size = sizeof(crowd_t *)};
    troupe_err_t err = TROUPE_OK;
    while ((err = troupe_node_spawn(node, behavior, &options, NULL)) == TROUPE_EOVERLOAD) {
        troupe_sim_sleep(record.sim, CROWD_RETRY_MS);
    }
    MUST(err);
}

/* ---- readers --------------------------------------------------------------------------------- */

static troupe_err_t reader_init(troupe_actor_t *self, void *state, const void *args)
{
    crowd_t *crowd = *(crowd_t *const *)args;
    const bool has_group = crowd_route(crowd) == ROUTE_JOB;
    const troupe_subscribe_options_t options = {
        .size = sizeof(options), .group = has_group ? "g" : NULL, .group_size = has_group, .cluster = true};
    troupe_topic_t topic = {0};
    crowd->refs[crowd->readers_started] = troupe_self(self);
    *(member_t *)state = (member_t){.crowd = crowd, .index = crowd->readers_started++};
    MUST(troupe_topic_open(troupe_actor_node(self), crowd->name, strlen(crowd->name), NULL, &topic));
    MUST(troupe_subscribe(self, topic, &options));
    return TROUPE_OK;
}

static void reader_see(member_t *reader, const crowd_head_t *head)
{
    crowd_t *crowd = reader->crowd;
    uint32_t *next = &crowd->next[reader->index * crowd->senders + head->sender];
    if (crowd_route(crowd) != ROUTE_JOB && head->number != *next) {
        EXPECT("crowd-no-loss", false, "step %u: reader %u gets message %u of sender %u, not %u", crowd->step->index,
               reader->index, head->number, head->sender, *next);
    }
    ++*next;
    reader->len++;
    crowd->seen++;
    crowds_seen++;
    record.outcome->messages++;
}

static troupe_err_t reader_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    member_t *reader = state;
    crowd_t *crowd = reader->crowd;
    const uint32_t pace = crowd->step->choices[STEP_SPEED];
    if (message->type.id == TROUPE_TYPE_PUBSUB_ACK.id) {
        MUST(((const troupe_pubsub_ack_t *)message->body)->error);
        crowd->readers_ready++;
    } else if (message->type.id == TROUPE_TYPE_TEXT.id) {
        reader->has_unstashed = true;
        troupe_unstash_all(self);
    } else if (pace == PACE_STASHES && !reader->has_unstashed) {
        MUST(reader->has_stashed ? TROUPE_OK : troupe_timer_once(self, 1, CROWD_STASH_MS, TROUPE_TYPE_TEXT, "", 0));
        reader->has_stashed = true;
        crowds_seen++; /* Its timer may wait behind seconds of such work. */
        MUST(troupe_stash(self));
    } else {
        reader_see(reader, message->body);
        if (pace == PACE_HOLDS && (reader->len - 1) % crowd_len(crowd, CROWD_PAUSE_SIZE) == 0) {
            MUST(troupe_hold(self, CROWD_PAUSE_MS));
        }
    }
    return TROUPE_OK;
}

static void readers_start(crowd_t *crowd)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .state_size = sizeof(member_t), .init = reader_init, .receive = reader_receive};
    const uint32_t host = crowd->step->choices[STEP_TOPIC];
    for (uint32_t i = 0; i < PROGRAM_NODES; i++) {
        (void)crowd_register(troupe_sim_node(record.sim, i));
    }
    for (uint32_t i = 0; i < crowd->readers; i++) {
        crowd_spawn(crowd, troupe_sim_node(record.sim, host < PROGRAM_NODES ? host : i % PROGRAM_NODES), &behavior);
    }
    while (crowd->readers_ready < crowd->readers) {
        troupe_sim_sleep(record.sim, CROWD_RETRY_MS);
    }
}

/* ---- senders --------------------------------------------------------------------------------- */

/* Sends the next message as the actor `self`, or else through `port`. */
static troupe_err_t sender_send(member_t *sender, troupe_actor_t *self, troupe_port_t *port)
{
    /* The bodies overlap, since only their heads are read. */
    static crowd_head_t bodies[(size_t)TRP_PLAN_FAULTS_MAX * CROWD_MEMBERS_MAX + CROWD_SIZE_MAX / sizeof(crowd_head_t)];
    static const troupe_publish_options_t jobs = {.size = sizeof(jobs), .to = TROUPE_TO_GROUPS};
    crowd_t *crowd = sender->crowd;
    crowd_head_t *body = &bodies[crowd->step->index * CROWD_MEMBERS_MAX + sender->index];
    const troupe_publish_options_t *options = crowd_route(crowd) == ROUTE_JOB ? &jobs : NULL;
    const troupe_ref_t to = crowd->refs[sender->index % crowd->readers];
    troupe_err_t err = TROUPE_OK;
    *body = (crowd_head_t){sender->index, sender->len};
    if (crowd_route(crowd) == ROUTE_TELL) {
        err = self != NULL
                  ? troupe_tell(self, to, crowd->type, body, crowd->size)
                  : troupe_port_tell(port, to, (troupe_ref_t){0}, crowd->type, body, crowd->size, PROGRAM_PATIENCE_MS);
    } else {
        err = self != NULL ? troupe_publish_with(self, crowd->step->topic, options, crowd->type, body, crowd->size)
                           : troupe_port_publish_with(port, crowd->step->topic, options, crowd->type, body, crowd->size,
                                                      PROGRAM_PATIENCE_MS);
    }
    if (err == TROUPE_OK) {
        sender->len++;
        crowd->owed += crowd_copies(crowd);
    } else if (err != TROUPE_EOVERLOAD && (err != TROUPE_EFULL || self == NULL)) {
        MUST(err);
    }
    return err;
}

static troupe_err_t sender_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    member_t *sender = state;
    crowd_t *crowd = sender->crowd;
    const uint64_t end = trp_min(sender->len + crowd_len(crowd, CROWD_BURST_SIZE), crowd->sends);
    (void)message;
    while (sender->len < end && sender_send(sender, self, NULL) == TROUPE_OK) {
    }
    if (sender->len == crowd->sends) {
        crowd->senders_ended++;
        troupe_stop(self);
    } else {
        MUST(troupe_timer_once(self, 1, sender->len < end ? CROWD_RETRY_MS : 1, TROUPE_TYPE_TEXT, "", 0));
    }
    return TROUPE_OK;
}

static troupe_err_t sender_init(troupe_actor_t *self, void *state, const void *args)
{
    crowd_t *crowd = *(crowd_t *const *)args;
    *(member_t *)state = (member_t){.crowd = crowd, .index = crowd->senders_started++};
    if (crowd->step->choices[STEP_STYLE] == CROWD_BRIEF_ACTORS) {
        return sender_receive(self, state, NULL);
    }
    /* All begin at the next full second. */
    MUST(troupe_timer_once(self, 1, 1000 - record_now() % 1000, TROUPE_TYPE_TEXT, "", 0));
    return TROUPE_OK;
}

static void sender_thread(troupe_node_t *node, void *user)
{
    crowd_t *crowd = user;
    member_t sender = {.crowd = crowd, .index = crowd->senders_started++};
    troupe_port_t *port = NULL;
    MUST(troupe_port_open(node, &port));
    troupe_sim_sleep(record.sim, 1000 - record_now() % 1000);
    while (sender.len < crowd->sends) {
        if (sender_send(&sender, NULL, port) != TROUPE_OK) {
            troupe_sim_sleep(record.sim, CROWD_RETRY_MS);
        }
    }
    troupe_port_close(&port);
    crowd->senders_ended++;
}

/* ---- the step -------------------------------------------------------------------------------- */

static void crowd_init(crowd_t *crowd, step_t *step)
{
    static const uint32_t sizes[CROWD_SIZES] = {8000, 40, 600, 60000, 300000, CROWD_SIZE_MAX};
    static const uint32_t senders[CROWD_SHAPES] = {CROWD_MEMBERS_MAX, 300, 40, 1};
    const uint64_t load = (step->end_ms - step->begin_ms) << 20;
    crowd->step = step;
    (void)snprintf(crowd->name, sizeof(crowd->name), "crowd.%u", step->index);
    crowd->size = sizes[step->choices[STEP_POLICY]];
    crowd->senders = senders[step->choices[STEP_ENDING]];
    crowd->readers = CROWD_MEMBERS_MAX / crowd->senders;
    const uint64_t len = load / (crowd->size + crowd_copies(crowd) * CROWD_ENVELOPE_SIZE) + 1;
    const bool has_threads = step->choices[STEP_STYLE] == CROWD_PORTS;
    crowd->senders = (uint32_t)trp_min(crowd->senders, has_threads ? trp_min(len, CROWD_THREADS_MAX) : len);
    crowd->sends = (uint32_t)(len / crowd->senders);
}

void crowd_run(step_t *step, troupe_node_t *node)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .state_size = sizeof(member_t), .init = sender_init, .receive = sender_receive};
    crowd_t *crowd = &crowds[step->index];
    crowd_init(crowd, step);
    readers_start(crowd);
    crowd->type = crowd_register(node);
    MUST(troupe_topic_open(node, crowd->name, strlen(crowd->name), NULL, &step->topic));
    for (uint32_t i = 0; i < crowd->senders; i++) {
        if (step->choices[STEP_STYLE] == CROWD_PORTS) {
            MUST(troupe_sim_thread(record.sim, step->host, sender_thread, crowd));
        } else {
            crowd_spawn(crowd, node, &behavior);
        }
    }
    for (uint64_t before = UINT64_MAX;
         before != crowds_seen && (crowd->senders_ended < crowd->senders || crowd->seen < crowd->owed);) {
        before = crowds_seen;
        troupe_sim_sleep(record.sim, PROGRAM_STALL_MS / 2);
    }
    EXPECT("crowd-no-loss", crowd->seen == crowd->owed,
           "step %u: %u readers see %" PRIu64 " of %" PRIu64 " messages of %u bytes from %u senders", step->index,
           crowd->readers, crowd->seen, crowd->owed, crowd->size, crowd->senders);
    EXPECT("progress", crowd->senders_ended == crowd->senders, "step %u: %u senders do not end", step->index,
           crowd->senders - crowd->senders_ended);
    troupe_topic_close(node, &step->topic);
}
