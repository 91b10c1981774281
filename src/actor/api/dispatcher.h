/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A dispatcher is a thread that owns its actors. It also runs tasks, alarms and the callbacks of
 * file descriptors.
 *
 * Thread rule: the dispatcher's own thread, unless a function says otherwise. */

#ifndef TROUPE_ACTOR_API_DISPATCHER_H
#define TROUPE_ACTOR_API_DISPATCHER_H

#include "actor/api/runtime.h"
#include "base/buf.h"
#include "base/clock.h"
#include "base/random.h"
#include "base/wheel.h"

/* The modules that keep state for each dispatcher. */
typedef enum trp_ext {
    TRP_EXT_LINK,
    TRP_EXT_PUBSUB,
    TRP_EXT_GATEWAY,
    TRP_EXT_CLUSTER,
    TRP_EXT_RPC,
    TRP_EXT_ENTITY,
    TRP_EXT_LEN,
} trp_ext_t;

/* The action taken on the current message when its callback returns. */
typedef enum trp_message_fate {
    TRP_FATE_FREE,
    TRP_FATE_FORWARD,
    TRP_FATE_STASH,
    TRP_FATE_KEPT, /* The callback has taken ownership. */
} trp_message_fate_t;

/* See stats.h. */
typedef struct trp_counters {
    uint64_t made;
    uint64_t received;
    uint64_t taken;
    uint64_t dropped[TROUPE_DROP_LEN];
} trp_counters_t;

constexpr uint32_t TRP_SLOT_CHUNK_BITS = 12;
constexpr uint32_t TRP_SLOT_CHUNK_LEN = 1u << TRP_SLOT_CHUNK_BITS;
constexpr uint32_t TRP_SLOT_TABLE_MAX = TRP_SLOT_ASK; /* Slots above are asks. */
constexpr uint32_t TRP_SLOT_CHUNKS = TRP_SLOT_TABLE_MAX / TRP_SLOT_CHUNK_LEN;

typedef struct trp_slot {
    troupe_actor_t *actor;
    _Atomic uint32_t generation;
    _Atomic uint32_t next; /* The next free slot, or 0. In use: see trp_slot_table_set_parent. */
} trp_slot_t;

/* Maps the slot of an id to its actor. */
typedef struct trp_slots {
    trp_slot_t *_Atomic chunks[TRP_SLOT_CHUNKS];
} trp_slots_t;

typedef struct trp_handler trp_handler_t;

struct trp_dispatcher {
    trp_pool_t pool;
    trp_runtime_t *runtime;
    trp_types_t *types;
    uint64_t uid; /* The node's. */
    uint32_t index;
    uint32_t throughput; /* Messages in one activation, not counting overtime. */
    uint64_t now;        /* Nanoseconds, read once a round. */
    int ready_len;       /* The descriptors that the last poll found ready. */
    bool is_answered;    /* The running entity has answered its current question. */
    trp_random_t random;
    void *ext[TRP_EXT_LEN];
    troupe_actor_t *current;      /* The actor whose callback runs, or NULL. */
    trp_message_t *message;       /* The message that it handles; NULL in other callbacks. */
    const trp_handler_t *handler; /* See actor.h. */
    bool must_stop;               /* It has called troupe_stop. */
    bool has_stateful;            /* Set by the entity module, to turn on the hook `must_defer`. */
    _Atomic bool has_open_frames; /* Set by the link. See trp_blocked_has_sent_all. */

    /* Private: only for the core and the inline functions of this folder. */
    bool attention; /* Something must be checked before the next message. */
    trp_message_fate_t fate;
    trp_parking_t *park_on; /* Where the current actor is to be parked. */
    troupe_actor_t *run_first;
    troupe_actor_t *run_last;
    troupe_actor_t *found; /* The living actor that was looked up last, or NULL. */
    size_t backlog;        /* The weight of all mailboxes (trp_message_weight). */
    uint64_t source_node;  /* See trp_deliver_set_source. */
    trp_counters_t counters[2];
    uint64_t kept;
    uint64_t turn_base; /* `taken` minus this is the count of the current activation. */
    trp_slots_t slots;
    uint64_t member_uid; /* The last membership of which this dispatcher has heard. */
};

/* The time from which a timer or a timeout counts, so that it is never early. */
static inline uint64_t trp_dispatcher_now_exact(trp_dispatcher_t *d)
{
    d->now = trp_clock_now();
    return d->now;
}

/* The time, at most a few milliseconds ago. `now` gets stale in a long round, and the coarse clock detects that much
 * more cheaply than the exact one. */
static inline uint64_t trp_dispatcher_now(trp_dispatcher_t *d)
{
    if (TRP_UNLIKELY(trp_clock_coarse() > d->now)) {
        d->now = trp_clock_now();
    }
    return d->now;
}

static inline troupe_ref_t trp_dispatcher_ref(const trp_dispatcher_t *d, uint64_t id)
{
    const uint64_t node = TRP_UNLIKELY(id == 0) ? 0 : d->uid;
    return (troupe_ref_t){.node = node, .id = id};
}

static inline troupe_actor_t *trp_dispatcher_next_runnable(const trp_dispatcher_t *d)
{
    return d->run_first;
}

static inline bool trp_dispatcher_has_runnable(const trp_dispatcher_t *d)
{
    return d->run_first != nullptr;
}

/* Lets up to `len_max` actors run in the middle of a long task, except those known to be slow. The
 * task's first call passes *end_ns = 0, which starts a budget of `budget_ns`. Returns false once
 * the task should stop yielding. */
bool trp_dispatcher_yield(trp_dispatcher_t *d, uint32_t len_max, uint64_t budget_ns, uint64_t *end_ns);

/* Makes the dispatcher sleep without spinning first, because its next work will come from a socket. */
void trp_dispatcher_skip_spin(trp_dispatcher_t *d);

/* Lets the dispatcher charge the buffer while it is large, and empty or free it between callbacks. The buffer must
 * stay in place for as long as the dispatcher runs. Any thread, before the buffer's first use. */
void trp_dispatcher_add_scratch(trp_dispatcher_t *d, trp_buf_t *buf);

/* Counts bytes that a module has accepted and will send later. A stop waits for them. To subtract, let `more` wrap
 * around. */
void trp_dispatcher_count_unsent(trp_dispatcher_t *d, uint64_t more);

/* ---- tasks ----------------------------------------------------------------------------------- */

constexpr uint32_t TRP_TASK_SIZE_MAX = 208;

typedef void (*trp_task_fn)(trp_dispatcher_t *d, void *payload, size_t size);

/* If the node stops before the task has run, `abandon` releases what the payload owns. */
typedef struct trp_task {
    trp_task_fn fn;
    trp_task_fn abandon; /* On the thread that stops the node; NULL: the payload owns nothing. */
    const void *payload; /* Copied. */
    size_t size;         /* At most TRP_TASK_SIZE_MAX. */
} trp_task_t;

/* Runs fn on another dispatcher (or on this one, later), in order with this one's messages to it. */
troupe_err_t trp_dispatcher_post(trp_dispatcher_t *d, uint32_t target_index, trp_task_fn fn, const void *payload,
                                 size_t size);
troupe_err_t trp_dispatcher_post_task(trp_dispatcher_t *d, uint32_t target_index, const trp_task_t *task);
/* Runs fn on this dispatcher soon, never at once: after the present activation, or in the next round. */
troupe_err_t trp_dispatcher_defer(trp_dispatcher_t *d, trp_task_fn fn);
/* Runs fn on a dispatcher's thread. Any thread. ENOMEM, ESTOPPED. */
troupe_err_t trp_runtime_post(trp_runtime_t *runtime, uint32_t target_index, trp_task_fn fn, const void *payload,
                              size_t size);
troupe_err_t trp_runtime_post_task(trp_runtime_t *runtime, uint32_t target_index, const trp_task_t *task);
/* Whether another dispatcher has taken all messages and tasks that this one has sent to it. */
bool trp_dispatcher_is_flushed(trp_dispatcher_t *d, uint32_t target_index);
/* Flushes the channels to other dispatchers. Returns a count that grows with each message or task that this one sends
 * to another, except to the system dispatcher. */
uint64_t trp_dispatcher_flush_and_count(trp_dispatcher_t *d);
/* Whether another dispatcher is so far behind that a non-blocking sender must drop a message of that size. */
bool trp_dispatcher_is_jammed(trp_dispatcher_t *d, uint32_t target_index, size_t size);
/* Gives the key of a message's topic, or 0, and whether the message may be dropped. The results must never differ. */
typedef uint64_t (*trp_unsent_key_fn)(trp_message_t *message, bool *ret_is_lossy);
/* Makes room for a lossy message in the overflow list to that dispatcher. Removes and returns the first lossy message
 * whose topic has a next one, and moves that into its place. If the next one is `*message_p`, it is taken over.
 * Otherwise the caller must send it, because others have recorded positions in the channel. NULL: no topic has a
 * message to spare. */
trp_message_t *trp_dispatcher_replace_unsent(trp_dispatcher_t *d, uint32_t target_index, trp_unsent_key_fn key_of,
                                             trp_message_t **message_p);

/* ---- alarms and descriptors ------------------------------------------------------------------ */

/* Embedded in its owner. A zeroed alarm is not set. */
typedef struct trp_alarm trp_alarm_t;
struct trp_alarm {
    trp_wheel_timer_t timer;
    void (*fn)(trp_dispatcher_t *d, trp_alarm_t *alarm); /* Set by the owner. */
};

/* Sets an alarm for a monotonic time; one that is set already is moved. */
void trp_alarm_set(trp_dispatcher_t *d, trp_alarm_t *alarm, uint64_t deadline_ns);
void trp_alarm_cancel(trp_dispatcher_t *d, trp_alarm_t *alarm);

/* A descriptor in the dispatcher's epoll set. */
typedef struct trp_poll trp_poll_t;
struct trp_poll {
    void (*fn)(trp_dispatcher_t *d, trp_poll_t *poll, uint32_t events);
    int fd;
};

troupe_err_t trp_dispatcher_poll_add(trp_dispatcher_t *d, trp_poll_t *poll, uint32_t events);
troupe_err_t trp_dispatcher_poll_set(trp_dispatcher_t *d, trp_poll_t *poll, uint32_t events);
void trp_dispatcher_poll_remove(trp_dispatcher_t *d, trp_poll_t *poll);

/* Adds the descriptor to a dispatcher's set with EPOLLEXCLUSIVE, or removes it. The dispatcher serves it only when
 * it would otherwise sleep, and then before the others. All such descriptors have one `poll`, which outlives the
 * dispatchers. Any thread. */
void trp_dispatcher_share_poll(trp_runtime_t *runtime, uint32_t index, trp_poll_t *poll, int fd, bool is_added);

/* ---- borrowing ------------------------------------------------------------------------------- */

/* Whether the calling thread may do work of the node's threads. A thread of lower priority may not, since it can lose
 * its processor for long, and the node would wait for it. */
bool trp_runtime_may_help(trp_runtime_t *runtime);
/* An application thread may stand in for a dispatcher that sleeps, to save waking it. Until it gives the dispatcher
 * back, it has the owner's rights, but runs no task and no actor of the program. NULL: the dispatcher has work. */
trp_dispatcher_t *trp_dispatcher_borrow(trp_runtime_t *runtime, uint32_t index);
/* The same, but also NULL within a burst of sends, which the dispatcher would batch. */
trp_dispatcher_t *trp_dispatcher_borrow_to_send(trp_runtime_t *runtime, uint32_t index);
/* Flushes the borrower's sends, and wakes the dispatcher if work is left. */
void trp_dispatcher_give_back(trp_dispatcher_t *d);
/* The same for a thread that will send more. Open frames stay open, for at most about two milliseconds. */
void trp_dispatcher_give_back_unflushed(trp_dispatcher_t *d);
/* Runs the tasks at the front of the channel from channel set `from`, as long as their function is `fn`. */
void trp_dispatcher_take_tasks(trp_dispatcher_t *d, uint32_t from, trp_task_fn fn);
/* The same for the tasks at the front of the injector. */
void trp_dispatcher_take_injected(trp_dispatcher_t *d, trp_task_fn fn);
/* Whether the caller, which runs the dispatcher, is a borrower. */
bool trp_dispatcher_is_borrowed(trp_dispatcher_t *d);
/* Runs the actors of inboxes and ports for as long as they are first in the run queue. */
void trp_dispatcher_run_helpers(trp_dispatcher_t *d);

/* ---- parking --------------------------------------------------------------------------------- */

/* The actors that wait for space in a channel, a link or another queue. */
struct trp_parking {
    troupe_actor_t *first; /* Linked through park_next. */
    troupe_actor_t *last;
    uint32_t len;
    uint64_t node; /* The node whose link they wait for, or 0. */
};

static inline void trp_parking_init(trp_parking_t *parking)
{
    *parking = (trp_parking_t){};
}

/* Parks the current actor when its callback returns. */
static inline void trp_parking_enter(trp_dispatcher_t *d, trp_parking_t *parking)
{
    d->park_on = parking;
    d->attention = true;
}

static inline bool trp_parking_is_entered(const trp_dispatcher_t *d)
{
    return d->park_on != nullptr;
}

static inline void trp_parking_cancel(trp_dispatcher_t *d)
{
    d->park_on = nullptr;
}

/* Resumes all actors that wait there. */
void trp_parking_release(trp_dispatcher_t *d, trp_parking_t *parking);

/* Parks the running actor for a fraction of a millisecond, which an alarm is too coarse for. Not for a borrower. */
void trp_dispatcher_nap(trp_dispatcher_t *d);
/* Resumes the actors that nap. */
void trp_dispatcher_end_nap(trp_dispatcher_t *d);

#endif
