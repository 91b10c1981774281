/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The judge's programs. A program is a list of stages that topics connect:
 *
 *     {.to = "jobs"} ---> {.from = "jobs", .to = "results"} ---> {.from = "results"}
 *     a source            passes each message on                 a sink
 *
 * Zero means the default, or "no". Thread rule: constant. */

#ifndef TROUPE_TESTS_SIMULATOR_JUDGE_PROGRAMS_H
#define TROUPE_TESTS_SIMULATOR_JUDGE_PROGRAMS_H

#include <troupe/troupe.h>

enum { STAGES_MAX = 6, COPIES_MAX = 64 };

typedef enum kind { KIND_OF_CELL, KIND_ACTOR, KIND_THREAD } kind_t;

/* How messages reach the copies of a stage. */
typedef enum route {
    ROUTE_TOPIC,
    ROUTE_GROUP,
    ROUTE_OWN_TOPICS, /* Each copy has a topic, and the sender uses them in turn. */
    ROUTE_TELL,
    ROUTE_ONE_WAY_CALL, /* The stage is a keyed service. */
} route_t;

/* How a stage treats its mail. */
typedef enum habit {
    HABIT_PLAIN,
    /* For threads: */
    HABIT_READS_BATCHES, /* Takes 1,000 letters at a time, and frees them one by one. */
    HABIT_READS_LAST,    /* Begins when the sources have finished. */
    HABIT_NEVER_READS,
    HABIT_KEEPS_LETTERS,
    /* For actors: */
    HABIT_STASHES_UNTIL_READY,   /* The source's last message means "ready". */
    HABIT_STASHES_WHILE_WRITING, /* After every 50 messages, for 5 ms. */
    HABIT_STASHES_UNTIL_TICK,    /* A rate limiter: 4,000 messages for each tick of a second. */
    HABIT_ASKS_AT_TICKS,         /* A source ticks without an end, and a later stage asks for each tick. */
} habit_t;

/* For each message, a stage can put a question to the stage that sent it, and wait for the answer. */
typedef enum fetch { FETCH_NOTHING, FETCH_BY_ASK, FETCH_BY_FORWARD, FETCH_BY_REQUEST } fetch_t;

typedef struct stage {
    const char *from;
    const char *to;
    uint32_t node;   /* In a cluster. Troubles hit node 1. */
    uint32_t copies; /* The copies of a source run on one node each. */
    kind_t kind;
    route_t route;
    habit_t habit;
    fetch_t fetch;
    troupe_slow_t policy;
    uint32_t size;    /* The size of the bodies that it sends, in place of the cell's. */
    uint32_t fan_out; /* Messages that it sends for each that it takes. */
    uint32_t hops;    /* It does not pass on a message that has made so many hops. */
    uint32_t work_ms; /* Its time for the program's whole `len`. A source's default is a second. */
    uint32_t slow_ms; /* Its time for each message during the first `slow_for_ms`. */
    uint32_t slow_for_ms;
    uint32_t after_ms;  /* A source or a service begins so late. */
    uint32_t len;       /* Messages of a source, in place of the program's. */
    uint32_t divisor;   /* A source sends only this fraction of the program's messages. */
    bool is_burst;      /* A source sends everything at once. */
    bool skips;         /* A source leaves out the messages that fell due while it waited. */
    bool asks;          /* A source asks, and waits for each answer. */
    bool is_checked;    /* A health check asks it ten times a second. */
    bool has_own_group; /* An actor runs in a dispatcher group of its own. */
    bool is_watched;    /* The longest gap is measured here, and not in the whole program. */
    bool may_lose;      /* It stalls, or overruns its policy. Its losses break no promise. */
} stage_t;

typedef struct program {
    const char *name;
    uint32_t len[2];      /* Messages with small and with large bodies; 0: no such cells. */
    uint32_t timeout_ms;  /* For the sends of threads. The default is 30 s. */
    uint32_t calm_factor; /* Without trouble, it sends so many times more large bodies. */
    uint32_t nodes;       /* The size of its cluster. The default is 3. */
    bool never_drops;     /* Both stall times are as long as possible. */
    stage_t stages[STAGES_MAX];
} program_t;

extern const program_t programs[];
extern const size_t programs_len;

#endif
