/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The memory budget. Each queue slows its own senders, but a crowd of senders or receivers can overdraw it. The excess
 * is kept and counts as message memory, which slows whoever would add to it. If use does not fall for `stall_ms`, the
 * waits end until it is below half again.
 *
 * Thread rule: the given dispatcher, or else any thread. */

#ifndef TROUPE_ACTOR_API_BUDGET_H
#define TROUPE_ACTOR_API_BUDGET_H

#include "actor/api/runtime.h"

/* ---- marks ----------------------------------------------------------------------------------- */

/* Every level of memory use at which a node changes its behavior: the name, the fraction of the ceiling, and the effect
 * above it. scripts/lib/marks.py copies this table into the manual. Each mark needs a test that fails without it.
 *
 * The bound of a single queue or cache is not a mark. Its divisor is a constant whose name ends in _SHARE. */
/* clang-format off */
#define TRP_MARKS(X) \
    X(CACHES,      1, 16, "The node keeps no large scratch buffers, and copies received bodies into its pools.") \
    X(RELAY,       1,  4, "A publish to many subscribers waits as one message in an actor `/relay-N`.") \
    X(LOSSY,       3,  8, "A subscriber that allows drops, and is 250 ms behind, drops early.") \
    X(LOSSY_FULL,  7, 16, "Such a subscriber keeps no backlog.") \
    X(PRODUCERS,   1,  2, "Threads wait to send over 512 bytes. Actors that send more than they take are parked.") \
    X(BURSTS,      5,  8, "A callback's burst to topics or other nodes gets `TROUPE_EOVERLOAD`.") \
    X(INTAKE,      3,  4, "Links and ports wait, and take turns as memory is freed.") \
    X(RECOVERY,    4,  5, "If use has reached the limit, sends go on failing.") \
    X(PORTS,      13, 16, "A port gets no turn.") \
    X(PRIORITY,    7,  8, "Priority topics from other nodes wait, and so does every relay. Actors' publishes fail.") \
    X(LARGE_BODY, 15, 16, "A link begins no large body.") \
    X(READERS,    31, 32, "A thread waits to send over 512 bytes even if it has just read from an inbox.") \
    X(CEILING,     1,  1, "Every send that needs memory gets `TROUPE_EOVERLOAD`.") \
    X(ACCEPTED,   33, 32, "The copies of a publish that was already accepted are dropped.") \
    X(SYSTEM,     17, 16, "The node's own messages get no memory.")
/* clang-format on */

/* A mark's value is its fraction of this number, so marks can be compared. */
#define TRP_MARK_SCALE 320
#define TRP_MARK_VALUE(name, parts, whole, effect)                                                 \
    TRP_MARK_##name = TRP_MARK_SCALE / (whole) * (parts),
typedef enum trp_mark { TRP_MARKS(TRP_MARK_VALUE) } trp_mark_t;

#define TRP_MARK_BETWEEN(name, parts, whole, effect)                                               \
    TRP_MARK_##name &&TRP_MARK_SCALE % (whole) == 0 && TRP_MARK_##name <
_Static_assert(0 < TRP_MARKS(TRP_MARK_BETWEEN) 2 * TRP_MARK_SCALE, "the marks are exact, and rise");
_Static_assert(TRP_MARK_RELAY < TRP_MARK_PRODUCERS, "a fan-out waits before unrelated senders do");
_Static_assert(TRP_MARK_LOSSY < TRP_MARK_PRODUCERS, "a subscriber that allows drops slows nobody");
_Static_assert(TRP_MARK_PRODUCERS < TRP_MARK_BURSTS, "senders wait before they are refused");
_Static_assert(TRP_MARK_PRODUCERS < TRP_MARK_INTAKE,
               "two nodes whose memory is queued for each other still drain");
_Static_assert(TRP_MARK_BURSTS < TRP_MARK_INTAKE, "one callback cannot stop its node's intake");
_Static_assert(TRP_MARK_INTAKE < TRP_MARK_PRIORITY, "priority topics pass a paused intake");
_Static_assert(TRP_MARK_PRIORITY < TRP_MARK_READERS,
               "input cannot stop the threads that free memory");
_Static_assert(TRP_MARK_READERS < TRP_MARK_CEILING, "a reader waits before it is refused");
_Static_assert(TRP_MARK_ACCEPTED < TRP_MARK_SYSTEM,
               "user messages leave a reserve for the node's own");

#define TRP_MARK_CASE(name, parts, whole, effect)                                                  \
    case TRP_MARK_##name:                                                                          \
        return ceiling / (whole) * (parts);

static TRP_ALWAYS_INLINE size_t trp_mark_size(size_t ceiling, trp_mark_t mark)
{
    switch (mark) {
        TRP_MARKS(TRP_MARK_CASE)
    }
    return ceiling;
}

/* ---- the clock of a wait --------------------------------------------------------------------- */

typedef struct trp_budget_clock {
    uint64_t since; /* 0: nobody waits. */
    uint64_t progress_at;
    size_t lowest; /* The use at that time. SIZE_MAX: the next step counts as progress. */
} trp_budget_clock_t;

typedef struct trp_budget_verdict {
    bool
        may_relent; /* The memory seems to stay in use, so the waiter may exceed its mark a little. */
    bool is_stalled; /* Use has reached no new low for `stall_ns`. */
} trp_budget_verdict_t;

/* Advances the clock of a waiter that has found `used` above its mark. Pure. */
trp_budget_verdict_t trp_budget_clock_step(trp_budget_clock_t *clock, size_t used, uint64_t now,
                                           uint64_t stall_ns);

/* ---- waiting --------------------------------------------------------------------------------- */

/* Under a lower ceiling, the pools' free blocks alone could reach the marks. */
#define TRP_BUDGET_CEILING_MIN ((size_t)32 * 1024 * 1024)

typedef enum trp_budget_class {
    TRP_BUDGET_PRODUCERS, /* Threads, and actors that send more than their mailboxes hold. */
    TRP_BUDGET_BULK,      /* Producers of so much that their mark never rises. */
    TRP_BUDGET_INTAKE,    /* Accepted messages that wait in a link's frames or a port's buffer. */
    TRP_BUDGET_CLASSES,
} trp_budget_class_t;

static inline bool trp_budget_is_on(const trp_runtime_t *runtime)
{
    return runtime->options.ceiling >= TRP_BUDGET_CEILING_MIN;
}

static TRP_ALWAYS_INLINE size_t trp_budget_mark(const trp_runtime_t *runtime, trp_mark_t mark)
{
    return trp_mark_size(runtime->options.ceiling, mark);
}

/* Lowers a queue's mark or bound to 1/divisor of the ceiling. */
static inline size_t trp_budget_share(const trp_runtime_t *runtime, size_t size, uint32_t divisor)
{
    const size_t share = runtime->options.ceiling / divisor;
    return trp_budget_is_on(runtime) && share < size ? share : size;
}

/* The message memory without the output for outside clients, who must not slow the node. */
size_t trp_budget_used(const trp_runtime_t *runtime);

static inline bool trp_budget_is_above(const trp_runtime_t *runtime, trp_mark_t mark)
{
    return trp_budget_is_on(runtime) && trp_budget_used(runtime) > trp_budget_mark(runtime, mark);
}

/* Whether use has passed half of the ceiling. It costs one load, and may stay true for a while after use has fallen. */
static inline bool trp_budget_may_be_short(const trp_runtime_t *runtime)
{
    return (atomic_load_explicit(&runtime->throttled, memory_order_relaxed) &
            TRP_THROTTLED_MEMORY) != 0;
}

bool trp_budget_must_wait(trp_runtime_t *runtime, trp_budget_class_t kind);

/* Lets a thread wait before it allocates a message of that size. EFULL. */
troupe_err_t trp_budget_wait(trp_runtime_t *runtime, size_t size, uint64_t deadline_ns);

/* Charges a send to the running actor, which may be parked after its callback. Call it only if trp_is_throttled. */
void trp_budget_spend(trp_dispatcher_t *d, size_t size);
/* The same for a send whose memory is allocated after it has returned OK. EOVERLOAD, which is counted as a drop. */
troupe_err_t trp_budget_admit(trp_dispatcher_t *d, size_t size, bool is_publish);

/* Parks the running actor for a moment, after which it checks again. */
void trp_budget_retry_later(trp_dispatcher_t *d);

/* When links and ports last began to wait for memory; 0 if they do not wait. */
uint64_t trp_budget_intake_paused_at(const trp_runtime_t *runtime);

/* Changes whenever a working dispatcher leaves a link's frames waiting. */
uint32_t trp_budget_deferrals(const trp_runtime_t *runtime);

#endif
