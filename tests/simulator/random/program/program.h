/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Random programs that use only the public API. A program is a plan whose steps start actors and threads, and end nodes.
 * The plan may also have faults that hinder or end one node. A reader with a duration of 0 stays to the end. Each of
 * the six digits of a step's VALUE is one choice:
 *
 *              TOPIC           STYLE         SPEED     POLICY           ENDING     VARIANT
 *     reader   TOPIC_*         READER_*      SPEED_*   troupe_slow_t    ENDING_*   1: by pattern
 *     sender   TOPIC_*         SENDER_*      its rate  1: large bodies             1: sends in `stop` too
 *     quit                     1: it leaves
 *     watcher                  1: it unwatches at its end
 *     client   server's node                 1: slow
 *     feeder   source's node
 *     crowd    readers' node   CROWD_*       PACE_*    body size        shape      ROUTE_*
 *     screen                   1: an inbox   its rate  0: latest; 1: oldest; 2: never_wait
 *
 * The duration of a crowd is the load that it offers, in MiB. If its readers' node is 3, they are on all nodes. */

#ifndef TROUPE_SIMULATOR_PROGRAM_PROGRAM_H
#define TROUPE_SIMULATOR_PROGRAM_PROGRAM_H

#include "simulator/random/record.h"

#define PROGRAM_SLOW_MS 10u      /* The time that one message costs a slow reader. */
#define PROGRAM_STUCK_MS 15000u  /* The time that its first message costs a stuck reader. */
#define PROGRAM_STALL_MS 10000u  /* The default of flow.stall_ms. */
#define PROGRAM_SENDS_MAX 10000u /* The most sends of one sender. */
#define PROGRAM_PATIENCE_MS 600000u
#define PROGRAM_BLACKOUT_MS 20000u /* A blackout of all nodes that is no longer ends none. */
#define PROGRAM_UNLINKED_MS 10000u /* After so long without a link, a member is unlinked. */
#define PROGRAM_MILD_MS 1000u      /* No fault that is this short ends a node. */
#define PROGRAM_GAP_MS (1000u + PROGRAM_SLOW_MS)
#define PROGRAM_NODES 3u

#define EXPECT_UNLESS(excuse, invariant, holds, ...)                                                                   \
    (record_check(invariant, !(holds), excuse) ? record_fail(invariant, __VA_ARGS__) : (void)0)
#define EXPECT(...) EXPECT_UNLESS(EXCUSE_NONE, __VA_ARGS__)

/* A small body is only the number. */
typedef struct body {
    uint32_t number;
    uint8_t filling[8000];
} body_t;

enum { STEP_TOPIC, STEP_STYLE, STEP_SPEED, STEP_POLICY, STEP_ENDING, STEP_VARIANT, STEP_DIGITS };
/* The readers of jobs and of requests form a group. */
enum { TOPIC_NEWS, TOPIC_PRIORITY, TOPIC_JOBS, TOPIC_REQUESTS, TOPIC_HISTORY, TOPICS };
/* An actor holds while it offloads slow work. The second style stashes its first messages. */
enum { READER_ACTOR, READER_STASH, READER_INBOX, READER_STYLES };
enum { SENDER_ACTOR, SENDER_PORT, SENDER_BRIEF_PORTS, SENDER_CONFIRMED, SENDER_BRIEF_ACTORS, SENDER_STYLES };
enum { SPEED_QUICK, SPEED_SLOW, SPEED_STUCK, SPEEDS };
/* It unsubscribes and reads the rest; it ends at once; an actor's callback closes its inbox; it drains. */
enum { ENDING_UNSUBSCRIBE, ENDING_ABRUPT, ENDING_CALLBACK, ENDING_DRAIN, ENDINGS };

/* The senders of a crowd are actors with timers, actors that send in `init` and stop, or threads. */
enum { CROWD_ACTORS, CROWD_BRIEF_ACTORS, CROWD_PORTS, CROWD_STYLES };
enum { PACE_QUICK, PACE_HOLDS, PACE_STASHES, PACES };
enum { ROUTE_PUBLISH, ROUTE_TELL, ROUTE_JOB, ROUTES };
enum { CROWD_SIZES = 6, CROWD_SHAPES = 4 };

/* A step while it runs. Each has an application thread, and maybe an actor. */
typedef struct step {
    uint32_t index;
    uint32_t host;
    uint32_t kind;
    uint32_t choices[STEP_DIGITS];
    uint64_t begin_ms;
    uint64_t end_ms;
    bool stays;      /* Neither it nor its node ends before the audit. */
    bool is_running; /* Its thread has not returned. */
    bool has_actor;
    bool has_drained;
    troupe_ref_t ref; /* A reader's actor or inbox. */
    bool is_ending;   /* That has begun to end. */
    troupe_topic_t topic;
} step_t;

typedef struct program {
    step_t steps[TRP_PLAN_FAULTS_MAX];
    uint32_t quitting;  /* One bit for each node that has begun to stop or leave, or to fail. */
    uint32_t doomed;    /* The nodes that a fault ends, or may end. */
    excuse_t hindrance; /* The plan has a fault, so no time is promised. */
    bool has_crowd;
} program_t;

extern program_t program;

uint32_t step_choices(uint32_t kind, uint32_t digit);
/* The place value of a digit. */
uint32_t step_unit(uint32_t digit);
bool step_is_valid(const trp_fault_t *step);
const char *step_topic(const step_t *step);
bool step_has_group(const step_t *step);
/* Whether its node has quit, or a fault may end it. */
bool step_is_cut_short(const step_t *step);
/* Returns whether a call has succeeded. Only a node that quits may refuse it. */
#define STEP_TRY(step, call) step_try((step), (call), #call)
bool step_try(const step_t *step, troupe_err_t err, const char *text);
/* Spawns an actor whose args are a pointer to the step, and waits until it clears `has_actor`. */
void step_run_actor(step_t *step, troupe_node_t *node, const troupe_behavior_t *behavior);

void reader_run(step_t *step, troupe_node_t *node);
void sender_run(step_t *step, troupe_node_t *node);
void watcher_run(step_t *step, troupe_node_t *node);
void watcher_audit(const step_t *step);
void server_start(uint32_t host);
void client_run(step_t *step, troupe_node_t *node);
void feeder_run(step_t *step, troupe_node_t *node);
void crowd_run(step_t *step, troupe_node_t *node);
void screen_run(step_t *step, troupe_node_t *node);

/* As run_plan. */
void program_run(const plan_t *plan, bool is_verbose, outcome_t *outcome);

#endif
