/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The table of programs. 65,536 small or 256 large bodies fill the small memory. */

#include "programs.h"

#define ACTOR .kind = KIND_ACTOR
#define THREAD .kind = KIND_THREAD
#define POOL(len) .route = ROUTE_GROUP, .copies = (len)
#define TOPICS(len) .route = ROUTE_OWN_TOPICS, .copies = (len)
#define TOLD .route = ROUTE_TELL
#define SLOW(each_ms, for_ms) .slow_ms = (each_ms), .slow_for_ms = (for_ms)
#define AWAY(ms) SLOW(ms, ms)
#define BLOCKS(ms) .node = 1, ACTOR, .has_own_group = true, AWAY(ms)
#define ORDERS                                                                                                         \
    {.to = "orders", .len = 260, .size = 100, .work_ms = 26000},                                                       \
    {                                                                                                                  \
        .from = "orders", .node = 1, .is_watched = true                                                                \
    }
#define LOSSY .policy = TROUPE_SLOW_DROP_OLDEST

/* clang-format off */
const program_t programs[] = {
    /* ---- streams ---- */
    {"two-subscribers", {40000, 160}, .stages = {
        {.to = "rows"},
        {.from = "rows", .node = 1, .work_ms = 2000},
        {.from = "rows", .node = 2, .is_watched = true}}},
    {"multiplying-pipeline", {30000, 200}, .stages = {
        {.to = "files", .divisor = 20, .size = 16, .work_ms = 400},
        {.from = "files", .node = 1, TOLD, .to = "rows", .fan_out = 20},
        {.from = "rows", .node = 1, TOLD, .work_ms = 4000}}},
    {"file-splitter", {100000, 0}, .stages = {
        {THREAD, .to = "files", .len = 20, .size = 16, .work_ms = 400},
        {.from = "files", .node = 1, ACTOR, TOLD, .to = "rows", .fan_out = 5000, .size = 32},
        {.from = "rows", .node = 1, ACTOR, TOLD, .work_ms = 4000}}},
    {"ring", {6000, 80}, .calm_factor = 8, .stages = {
        {.node = 0, .to = "b"}, {.from = "a", .node = 0, .to = "b", .hops = 4, .work_ms = 1000},
        {.node = 1, .to = "c"}, {.from = "b", .node = 1, .to = "c", .hops = 4, .work_ms = 1000},
        {.node = 2, .to = "a"}, {.from = "c", .node = 2, .to = "a", .hops = 4, .work_ms = 1000}}},
    {"batch-reader", {80000, 300}, .stages = {
        {.to = "rows"},
        {.from = "rows", .node = 1, THREAD, .habit = HABIT_READS_BATCHES, SLOW(20, 22000)},
        {.from = "rows", .node = 1, THREAD, .is_watched = true}}},
    {"fan-in", {300, 0}, .nodes = 14, .timeout_ms = 60000, .stages = {
        {THREAD, .node = 2, .copies = 12, .to = "rows", .size = 30000, .is_burst = true},
        {.from = "rows", .node = 1, THREAD, .work_ms = 300},
        {THREAD, .to = "orders", .len = 40, .size = 100, .work_ms = 4000},
        {.from = "orders", .node = 1, THREAD, .is_watched = true}}},

    /* ---- pools ---- */
    {"worker-pool", {60000, 240}, .calm_factor = 16, .stages = {
        {.to = "jobs"},
        {.from = "jobs", .node = 1, POOL(16), SLOW(2000, 20000)}}},
    {"forwarding-pool", {20000, 280}, .stages = {
        {.to = "frames"},
        {.from = "frames", .node = 1, POOL(32), .to = "results"},
        {.from = "results", .node = 2, .work_ms = 8000}}},
    {"video-pool", {0, 100}, .stages = {
        {THREAD, .to = "frames", .size = 1000000},
        {.from = "frames", .node = 1, ACTOR, POOL(32), .to = "results", .size = 1000000},
        {.from = "results", .node = 2, THREAD, .work_ms = 5000}}},
    {"reporting-pool", {0, 120}, .stages = {
        {THREAD, .to = "jobs", .size = 1000000},
        {.from = "jobs", .node = 1, THREAD, POOL(50), SLOW(1000, 10000), .to = "results", .size = 10000},
        {.from = "results", THREAD}}},

    /* ---- questions against the stream ---- */
    {"notify-and-fetch", {8000, 100}, .stages = {
        {.to = "updates", .size = 16, .work_ms = 300},
        {.from = "updates", ACTOR, TOLD, .to = "changed"},
        {.from = "changed", .node = 1, .fetch = FETCH_BY_ASK, .work_ms = 2000}}},
    {"fetch-by-forward", {0, 100}, .stages = {
        {.to = "updates", .size = 16, .work_ms = 300},
        {.from = "updates", ACTOR, TOLD, .to = "changed"},
        {.from = "changed", .node = 1, .fetch = FETCH_BY_FORWARD, .work_ms = 2000}}},
    {"fetch-by-request", {0, 100}, .stages = {
        {.to = "updates", .size = 16, .work_ms = 300},
        {.from = "updates", ACTOR, TOLD, .to = "changed"},
        {.from = "changed", .node = 1, .fetch = FETCH_BY_REQUEST, .work_ms = 2000}}},
    {"asked-publisher", {50000, 0}, .stages = {
        {THREAD, .to = "orders", .size = 16, .divisor = 10, .asks = true},
        {.from = "orders", ACTOR, TOLD, .to = "events", .fan_out = 10},
        {.from = "events", .node = 1, ACTOR, .work_ms = 8000}}},
    {"checked-publisher", {50000, 0}, .stages = {
        {THREAD, .to = "orders", .size = 16},
        {.from = "orders", ACTOR, TOLD, .to = "events", .is_checked = true},
        {.from = "events", .node = 1, ACTOR, .work_ms = 8000}}},
    {"ticker", {2000, 0}, .stages = {
        {THREAD, .to = "rows"},
        {.from = "rows", .node = 1, ACTOR, .work_ms = 2000},
        {.node = 1, ACTOR, .to = "ticks", .habit = HABIT_ASKS_AT_TICKS, .may_lose = true},
        {.from = "ticks", .node = 1, ACTOR, TOLD, .to = "polls", .habit = HABIT_ASKS_AT_TICKS, .may_lose = true},
        {.from = "polls", .node = 2, THREAD, TOLD, .habit = HABIT_NEVER_READS, .may_lose = true}}},

    /* ---- receivers that begin late ---- */
    {"stash-until-ready", {10000, 24}, .timeout_ms = 8000, .stages = {
        {.to = "updates"},
        {.from = "updates", .node = 1, ACTOR, TOLD, .habit = HABIT_STASHES_UNTIL_READY}}},
    {"stash-while-writing", {12000, 0}, .stages = {
        {THREAD, .to = "records", .size = 8, .work_ms = 300},
        {.from = "records", .node = 1, ACTOR, TOLD, .habit = HABIT_STASHES_WHILE_WRITING}}},
    {"rate-limiter", {40000, 0}, .stages = {
        {THREAD, .to = "mails", .size = 8},
        {.from = "mails", .node = 1, ACTOR, TOLD, .habit = HABIT_STASHES_UNTIL_TICK}}},
    {"one-way-calls", {20000, 0}, .stages = {
        {THREAD, .to = "journal"},
        {.from = "journal", .node = 1, ACTOR, .route = ROUTE_ONE_WAY_CALL, .after_ms = 5000}}},
    {"fill-then-read", {28000, 112}, .timeout_ms = 8000, .stages = {
        {THREAD, .to = "parts"},
        {.from = "parts", .node = 1, THREAD, TOPICS(8), .habit = HABIT_READS_LAST}}},

    /* ---- memory that is in use ---- */
    {"burst", {40000, 176}, .stages = {
        {.node = 1, .to = "tiles", .is_burst = true},
        {.from = "tiles", .node = 1, TOPICS(4), SLOW(200, 4000)}}},
    {"oversized-burst", {0, 220}, .stages = {
        {.node = 1, ACTOR, .to = "tiles", .is_burst = true},
        {.from = "tiles", .node = 1, THREAD, TOPICS(4), SLOW(500, 6000)}}},
    {"kept-letters", {20000, 100}, .stages = {
        {.node = 1, THREAD, .to = "cache", .len = 132, .size = 250000, .work_ms = 100},
        {.from = "cache", .node = 1, THREAD, .habit = HABIT_KEEPS_LETTERS},
        {.node = 1, THREAD, .to = "rows", .after_ms = 2000},
        {.from = "rows", .node = 1, THREAD, .work_ms = 1500}}},
    {"keep-fill-then-read", {1000, 4}, .timeout_ms = 8000, .stages = {
        {.node = 1, THREAD, .to = "cache", .len = 168, .size = 250000, .work_ms = 100},
        {.from = "cache", .node = 1, THREAD, .habit = HABIT_KEEPS_LETTERS},
        {.node = 1, THREAD, .to = "rows", .after_ms = 4000},
        {.from = "rows", .node = 1, THREAD, .habit = HABIT_READS_LAST}}},

    /* ---- subscribers with a policy ---- */
    {"lossy-within-its-bound", {1000, 108}, .stages = {
        {THREAD, .to = "frames"},
        {.from = "frames", .node = 1, THREAD, LOSSY, .habit = HABIT_READS_LAST}}},
    {"lossy-beside-large-ones", {0, 300}, .stages = {
        {THREAD, .to = "video", .work_ms = 3000},
        {.from = "video", .node = 1, THREAD, TOPICS(2), LOSSY, .habit = HABIT_NEVER_READS, .may_lose = true},
        {THREAD, .to = "notes", .len = 100, .size = 10000, .after_ms = 2000},
        {.from = "notes", .node = 1, THREAD, LOSSY, .habit = HABIT_READS_LAST}}},

    /* ---- receivers that stall ---- */
    {"forgotten-subscriber", {80000, 320}, .stages = {
        {.to = "audit"},
        {.from = "audit", .node = 1, THREAD, .habit = HABIT_NEVER_READS, .may_lose = true}}},
    {"hung-subscriber", {30000, 320}, .stages = {
        {.to = "rows"},
        {.from = "rows", .node = 1, AWAY(40000), .may_lose = true},
        {.from = "rows", .node = 2, .is_watched = true}}},
    {"skipping-source", {2600, 0}, .stages = {
        {.to = "rows", .size = 10000, .work_ms = 26000, .skips = true},
        {.from = "rows", .node = 1, .has_own_group = true, AWAY(25000), .may_lose = true},
        {.from = "rows", .node = 2, .is_watched = true}}},
    {"short-hang", {10000, 120}, .stages = {
        {.to = "rows", .work_ms = 10000},
        {.from = "rows", .node = 1, .has_own_group = true, AWAY(9000)},
        {.from = "rows", .node = 2, .is_watched = true}}},
    {"absent-pool", {0, 400}, .stages = {
        {THREAD, .to = "jobs", .work_ms = 6000},
        {.from = "jobs", .node = 1, THREAD, POOL(16), AWAY(40000), .may_lose = true}}},
    {"hung-pool", {0, 800}, .stages = {
        {THREAD, .to = "jobs", .work_ms = 20000},
        {.from = "jobs", .node = 1, THREAD, POOL(8), AWAY(70000), .may_lose = true},
        {THREAD, .to = "orders", .len = 650, .size = 100, .work_ms = 65000},
        {.from = "orders", .node = 1, THREAD, .is_watched = true}}},
    {"hung-readers", {1400, 0}, .stages = {
        {THREAD, .to = "rows", .size = 30000, .work_ms = 12000},
        {.from = "rows", .node = 1, THREAD, TOPICS(3), AWAY(30000), .may_lose = true}}},
    {"wait-or-fail", {40000, 320}, .never_drops = true, .timeout_ms = 8000, .stages = {
        {.to = "rows"},
        {.from = "rows", .node = 1, AWAY(25000)}}},

    /* ---- an actor blocks in a group of its own, beside a healthy subscriber, while its feed goes on ---- */
    {"blocked-subscriber", {2000, 0}, .stages = {
        {.to = "archive", .size = 30000, .work_ms = 15000},
        {.from = "archive", BLOCKS(25000), .may_lose = true},
        ORDERS}},
    {"blocked-receiver", {2000, 0}, .stages = {
        {ACTOR, .to = "archive", .size = 30000, .work_ms = 15000},
        {.from = "archive", TOLD, BLOCKS(25000), .may_lose = true},
        ORDERS}},
    {"blocked-worker", {1000, 120}, .stages = {
        {.to = "archive", .work_ms = 6000},
        {.from = "archive", POOL(1), BLOCKS(8000)},
        ORDERS}},
};
/* clang-format on */

const size_t programs_len = sizeof(programs) / sizeof(programs[0]);
