/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Actors and their life cycle. An actor's memory is a *cell*:
 *
 *     line 0: what a tell and an activation touch      line 1: the rest      line 2...: state
 *
 * Other modules may read a cell's fields and flags. Only the core writes them.
 *
 * Thread rule: the actor's dispatcher, unless a function says otherwise. */

#ifndef TROUPE_ACTOR_API_ACTOR_H
#define TROUPE_ACTOR_API_ACTOR_H

#include <string.h>

#include <troupe/actor.h>

#include "actor/api/dispatcher.h"

enum {
    TRP_CELL_SCHEDULED = 1 << 0,   /* In the run queue. */
    TRP_CELL_RUNNING = 1 << 1,     /* Inside an activation. */
    TRP_CELL_NEWBORN = 1 << 2,     /* Its init has not run yet. */
    TRP_CELL_PARKED = 1 << 3,      /* Waits in `parking`. */
    TRP_CELL_HELD = 1 << 4,        /* Takes replies, results and signals only. */
    TRP_CELL_SUSPENDED = 1 << 5,   /* It or a sibling has failed; waits for its supervisor. */
    TRP_CELL_RESTARTING = 1 << 6,  /* Waits for its children to end, or for its back-off. */
    TRP_CELL_ENTITY = 1 << 7,      /* See trp_entity_hooks_t. */
    TRP_CELL_BOUNDED = 1 << 8,     /* Has mailbox limits of its own in `extra`. */
    TRP_CELL_FULL = 1 << 9,        /* Its mailbox has overflowed, and has not drained since. */
    TRP_CELL_IDLE_TIMER = 1 << 10, /* Has a receive timeout. */
    TRP_CELL_NAMED = 1 << 11,      /* `name` is its own, not its parent's. */
    TRP_CELL_PENDING = 1 << 12,    /* Has a life-cycle step to run: `extra->pending`. */
    TRP_CELL_NO_INIT = 1 << 13,    /* Its init failed: there is no state to stop. */
    TRP_CELL_ARGS = 1 << 14,       /* The spawn args follow the state. */
    TRP_CELL_STATEFUL = 1 << 15,   /* An entity that can save its state. */
    TRP_CELL_AWAITED = 1 << 16,    /* See trp_cell_set_awaited. */
    TRP_CELL_TIMED = 1 << 17,      /* Suspected of slow callbacks, so each one is timed. */
    TRP_CELL_GAUGED = 1 << 18,     /* Other dispatchers read the length of its mailbox. */
    TRP_CELL_KILLED = 1 << 19,     /* Killed by a non-parent: its remaining work is discarded. */
    TRP_CELL_SLOW = 1 << 20,       /* Timed, and found to be slow. */
    TRP_CELL_CONGESTED = 1 << 21,  /* Has so much mail that it may limit its senders. */
    TRP_CELL_PAUSED = 1 << 22,     /* Waits for credit of a congested receiver. */
    TRP_CELL_UNPAUSABLE = 1 << 23, /* See trp_cell_never_pause. */
    TRP_CELL_STOPPING = 1 << 24,   /* Takes no more mail; waits for its children to end. */
    TRP_CELL_ATTACHED = 1 << 25,   /* See trp_cell_attach. */
    TRP_CELL_INDEXED = 1 << 30,    /* Must report each message that leaves its mailbox. */
    TRP_CELL_LOADING = 1 << 26,    /* An entity that has not started yet. */
    TRP_CELL_CLIENT = 1 << 27,     /* See trp_cell_set_client. */
    TRP_CELL_DEFERRED = 1 << 28,   /* Publishes for it may wait in the expander (send.h). */
    TRP_CELL_COMMAND = 1 << 29,    /* See trp_cell_set_command. */

    /* The actor takes no mail while one of these is set. */
    TRP_CELL_BLOCKED = TRP_CELL_PARKED | TRP_CELL_HELD | TRP_CELL_SUSPENDED | TRP_CELL_RESTARTING | TRP_CELL_STOPPING |
                       TRP_CELL_PAUSED | TRP_CELL_LOADING,
    /* Appending to the mailbox takes the slow path when one of these is set. */
    TRP_CELL_SPECIAL =
        TRP_CELL_BLOCKED | TRP_CELL_BOUNDED | TRP_CELL_FULL | TRP_CELL_GAUGED | TRP_CELL_CONGESTED | TRP_CELL_DEFERRED,
    /* The beginning of an activation takes the slow path when one of these is set. */
    TRP_CELL_SLOW_BEGIN = TRP_CELL_PENDING | TRP_CELL_TIMED | TRP_CELL_ENTITY,
    /* The end of an activation takes the slow path when one of these is set. */
    TRP_CELL_SLOW_END = TRP_CELL_STOPPING | TRP_CELL_AWAITED | TRP_CELL_TIMED | TRP_CELL_GAUGED | TRP_CELL_CONGESTED,
};

typedef struct trp_extra trp_extra_t;
typedef struct trp_name trp_name_t;

struct troupe_actor {
    uint64_t id;
    trp_dispatcher_t *dispatcher;
    troupe_receive_fn receive; /* The behavior's, or the one set by troupe_become. */
    trp_message_t *head;       /* Mailbox, oldest first. */
    trp_message_t *tail;
    uint32_t mail_len;
    uint32_t flags;
    size_t mail_size;
    troupe_actor_t *run_next; /* In the run queue. */
    /* --- */
    const troupe_behavior_t *behavior;
    trp_message_t *urgent; /* Last of a ring of messages that overtake the mailbox. */
    trp_parking_t *parking;
    trp_extra_t *extra;
    trp_name_t *name; /* Its own, or its parent's if it is unnamed. NULL is the root. */
    uint64_t parent;  /* Id; 0 for guardians. */
    uint32_t child_index;
    uint32_t cell_size;            /* Bytes of the whole cell. */
    uint32_t park_prev, park_next; /* Slots; 0: none. */
    unsigned char state[];
};

static_assert(sizeof(troupe_actor_t) == 128, "a cell's head is two cache lines");

constexpr uint32_t TRP_STATE_ALIGN = 16;

static inline size_t trp_cell_args_offset(const troupe_behavior_t *behavior)
{
    return (behavior->state_size + TRP_STATE_ALIGN - 1) & ~(size_t)(TRP_STATE_ALIGN - 1);
}

/* The spawner's args; NULL when there are none. */
static inline void *trp_cell_args(troupe_actor_t *cell)
{
    if ((cell->flags & TRP_CELL_ARGS) == 0) {
        return nullptr;
    }
    return cell->state + trp_cell_args_offset(cell->behavior);
}

/* The bytes of the cell and its extra part. `ret_stash_size` gets the bytes of stashed bodies. */
size_t trp_cell_size(const troupe_actor_t *cell, size_t *ret_stash_size);
/* Starts counting trp_backlog_t.taken for the actor. Does nothing without memory. */
void trp_cell_count_taken(troupe_actor_t *cell);
uint32_t trp_cell_children(const troupe_actor_t *cell);
bool trp_cell_has_asks(const troupe_actor_t *cell);
bool trp_cell_has_timers(const troupe_actor_t *cell);
/* Whether an ask or an offload is open. */
bool trp_cell_awaits_result(const troupe_actor_t *cell);
/* True if the actor has a name, or has ever had a child. */
bool trp_cell_owns_name(const troupe_actor_t *cell);
/* The stash counts too. */
bool trp_cell_has_mail(const troupe_actor_t *cell);
/* True if the actor has no mail, stash or open ask, and waits for nothing but flow control. */
bool trp_cell_is_idle(const troupe_actor_t *cell);

/* ---- finding actors -------------------------------------------------------------------------- */

/* NULL if the slot's chunk has not been allocated. */
static inline trp_slot_t *trp_slot_table_entry(trp_slots_t *slots, uint32_t slot)
{
    if (slot >= TRP_SLOT_TABLE_MAX) {
        return nullptr;
    }

    /* Acquire: pairs with the release in slot_table_chunk_new. */
    trp_slot_t *chunk = atomic_load_explicit(&slots->chunks[slot >> TRP_SLOT_CHUNK_BITS], memory_order_acquire);
    return chunk == nullptr ? nullptr : &chunk[slot & (TRP_SLOT_CHUNK_LEN - 1)];
}

/* Messages mostly come in runs for one actor, and a lookup is three dependent loads. */
static TRP_ALWAYS_INLINE bool trp_cell_was_found(const trp_dispatcher_t *d, uint64_t id)
{
    return TRP_LIKELY(d->found != nullptr && d->found->id == id);
}

/* NULL if no living actor has that id. */
static TRP_ALWAYS_INLINE troupe_actor_t *trp_cell_find(trp_dispatcher_t *d, uint64_t id)
{
    if (trp_cell_was_found(d, id)) {
        return d->found;
    }

    trp_slot_t *entry = trp_slot_table_entry(&d->slots, trp_id_slot(id));
    if (TRP_UNLIKELY(entry == nullptr || entry->actor == nullptr || entry->actor->id != id)) {
        return nullptr;
    }

    d->found = entry->actor;
    return d->found;
}

/* Walks a dispatcher's actors. Start with *slot = 0. Returns NULL at the end. */
troupe_actor_t *trp_cell_next(trp_dispatcher_t *d, uint32_t *slot);

/* Points to the actor whose callback runs on this thread, or to NULL. Any thread. */
extern TRP_THREAD_LOCAL troupe_actor_t *const *trp_here;

/* The runtime whose dispatcher this thread is, or NULL. Any thread. */
const trp_runtime_t *trp_here_runtime(void);

/* Whether the caller is in a callback of `self`, which may dangle. Any thread. */
static inline bool trp_is_here(const troupe_actor_t *self)
{
    return TRP_LIKELY(*trp_here == self) && TRP_LIKELY(self != nullptr);
}

/* The error to return when trp_is_here fails. */
static inline troupe_err_t trp_here_error(const troupe_actor_t *self)
{
    if (self == nullptr) {
        return TROUPE_EINVAL;
    }
    return TROUPE_ETHREAD;
}

/* ---- life cycle ------------------------------------------------------------------------------ */

/* The default options of a spawn, with a variable as the args. */
#define TRP_SPAWN_WITH(variable)                                                                                       \
    ((troupe_spawn_options_t){                                                                                         \
        .size = sizeof(troupe_spawn_options_t), .args = &(variable), .args_size = sizeof(variable)})

/* troupe_spawn, also outside the parent's callbacks. */
troupe_err_t trp_spawn(troupe_actor_t *parent, const troupe_behavior_t *behavior, const troupe_spawn_options_t *options,
                       troupe_ref_t *ret_ref);
/* In an init that returns `error`: if this is the actor's first, an error ends the actor instead of restarting it. */
troupe_err_t trp_init_end_on_error(troupe_actor_t *self, troupe_err_t error);
/* Spawns under /system on the system dispatcher. Any thread but a dispatcher's; waits for its init. */
troupe_err_t trp_runtime_spawn_system(trp_runtime_t *runtime, const troupe_behavior_t *behavior,
                                      const troupe_spawn_options_t *options, troupe_ref_t *ret_ref);
/* The same under any guardian. */
troupe_err_t trp_runtime_spawn(trp_runtime_t *runtime, uint64_t guardian, const troupe_behavior_t *behavior,
                               const troupe_spawn_options_t *options, troupe_ref_t *ret_ref);
/* The dispatcher on which such a spawn would place the actor. ENOENT: no such group or place. */
troupe_err_t trp_spawn_choose(trp_dispatcher_t *d, const troupe_spawn_options_t *options, uint32_t *ret_index);
/* Runs `fn` as a callback of a living actor, whatever waits in its mailbox. In a task. */
void trp_activation_call(trp_dispatcher_t *d, troupe_actor_t *cell, bool may_park,
                         void (*fn)(troupe_actor_t *self, void *context), void *context);
/* Runs a new actor's init, inside an activation. If init fails, the actor begins to stop. */
void trp_cell_run_init(trp_dispatcher_t *d, troupe_actor_t *cell);
/* Suspends an actor whose callback has failed, until its supervisor decides. */
void trp_fail(trp_dispatcher_t *d, troupe_actor_t *cell, troupe_err_t error);
/* troupe_offload, also outside the actor's callbacks. */
troupe_err_t trp_offload(troupe_actor_t *cell, troupe_work_fn work, troupe_done_fn done, void *context);
/* Like trp_offload, but runs as a detached job (threads.h) and takes no thread of the pool. If the node stops first,
 * `done` gets TROUPE_ECANCELED and the unchanged context. */
troupe_err_t trp_offload_job(troupe_actor_t *cell, troupe_work_fn work, troupe_done_fn done, void *context,
                             size_t size);

/* ---- handlers -------------------------------------------------------------------------------- */

/* The handler: the work of an actor for one request (<troupe/actor.h>). It is one callback, or several if the actor
 * holds in between.
 *
 *     d->handler --> the record of the running callback, which a layer sets around the program's code; or NULL
 *                        | the first troupe_hold copies it
 *                        v
 *                    the *open* handler, which the actor keeps until the handler ends
 */

constexpr uint32_t TRP_HANDLER_TEXT_SIZE = 160; /* Longer names and keys are cut. */

/* The request that a callback works for. Its pointers are borrowed for the callback. */
struct trp_handler {
    /* While a service's method runs. The call then has its names, deadline and principal (`fill` in hooks.h). */
    const struct troupe_call *call;
    const char *subject;              /* The service or topic; NULL: none. */
    const char *action;               /* The method or consumer, or "timer"; NULL: a plain message. */
    troupe_ref_t asker;               /* Waits for the answer; none if nobody does. */
    uint64_t deadline_ns;             /* 0: none. */
    trp_view_t principal;             /* Empty: anonymous. */
    const trp_trace_context_t *trace; /* NULL: that of the open handler, or none. */
    /* Gets the text of troupe_abort, which may be NULL, before the handler ends. NULL: nobody wants it. */
    void (*on_abort)(troupe_actor_t *self, troupe_err_t error, const char *text);
    bool is_serving;   /* For a call or a consumer's entry, which others can make fail. */
    bool is_inherited; /* Calls that the callback makes get its principal and deadline. */
};

/* With OK, it runs as part of the handler's last callback. With an error, it may run outside callbacks. */
typedef void (*trp_handler_end_fn)(troupe_actor_t *self, void *context, troupe_err_t error);

/* Whether the running handler goes on after this callback, and nobody waits for its end yet. */
bool trp_handler_goes_on(const troupe_actor_t *cell);
/* Has `on_end` called once, when that handler ends. */
void trp_handler_on_end(troupe_actor_t *cell, trp_handler_end_fn on_end, void *context);
/* Ends the open handler, if there is one. */
void trp_handler_end(troupe_actor_t *cell, troupe_err_t error);
/* The record of the open handler, or else of the running callback, which may be NULL. */
const trp_handler_t *trp_handler_current(const troupe_actor_t *cell);
/* When the open handler first held the actor; TRP_CLOCK_NEVER if none is open. */
uint64_t trp_handler_since(const troupe_actor_t *cell);
/* Whether the open handler serves a call or an ask. Those of the actor's own children, such as a worker, do not count. */
bool trp_handler_has_caller(const troupe_actor_t *cell);

/* The trace that the actor's running callback works for, or NULL. */
const trp_trace_context_t *trp_handler_trace(const troupe_actor_t *cell);

typedef enum trp_aborted : uint8_t {
    TRP_ABORTED_NO = 0,
    TRP_ABORTED_REQUEST, /* The actor goes on. */
    TRP_ABORTED_ACTOR,   /* The actor fails. */
} trp_aborted_t;

/* The effect of troupe_abort since the last call. Only for an actor that has had a child. */
trp_aborted_t trp_handler_take_aborted(troupe_actor_t *cell);

/* ---- handlers, for people -------------------------------------------------------------------- */

/* The target of an ask. An ask has no room for it, so a dispatcher keeps only the last one, for the open handler. */
typedef struct trp_ask_target {
    uint64_t ask;
    uint64_t actor;   /* On the ask's node; 0: the target is an entity, or the ask is a sleep. */
    const char *kind; /* The entity's, which lives as long as the node; NULL: a sleep. */
    uint8_t key_size;
    char key[TRP_HANDLER_TEXT_SIZE / 2];
} trp_ask_target_t;

/* Notes that the running actor's ask goes to that entity. */
void trp_handler_note_entity_ask(trp_dispatcher_t *d, uint64_t ask, const char *kind, troupe_text_t key);

/* Printable texts about an open handler. */
typedef struct trp_handler_report {
    uint64_t age_ns;
    uint64_t left_ns;                      /* Until the deadline; TRP_CLOCK_NEVER: it has none. */
    char request[TRP_HANDLER_TEXT_SIZE];   /* "taxi.rides.cancel", "timer" or "message". */
    char principal[TRP_HANDLER_TEXT_SIZE]; /* Empty: anonymous. */
    char awaits[TRP_HANDLER_TEXT_SIZE];    /* "taxi.drivers/ann (accept)", "a sleep" or a list. */
} trp_handler_report_t;

/* False: the actor has no open handler. */
bool trp_handler_report(const troupe_actor_t *cell, trp_handler_report_t *ret_report);
/* The same for a deferred call. `awaits` has the open asks of its whole actor. */
void trp_handler_report_deferred(const trp_deferred_call_t *call, trp_handler_report_t *ret_report);

/* Writes "KIND/KEY", made printable, and returns `out`. */
const char *trp_handler_name_entity(const char *kind, troupe_text_t key, char out[TRP_HANDLER_TEXT_SIZE]);
/* The same for an actor. It is "" unless the actor is an entity. */
static inline const char *trp_cell_entity_name(const troupe_actor_t *cell, char out[TRP_HANDLER_TEXT_SIZE])
{
    out[0] = '\0';
    if ((cell->flags & TRP_CELL_ENTITY) == 0) {
        return out;
    }
    return cell->dispatcher->runtime->entities.name(cell, out);
}

/* ---- actors of gateways and entities --------------------------------------------------------- */

static inline void trp_cell_set(troupe_actor_t *cell, uint32_t flags, bool is_set)
{
    if (is_set) {
        cell->flags |= flags;
    } else {
        cell->flags &= ~flags;
    }
}

/* Declares that the last word of the actor's args is a pointer for trp_attach_port_t. */
static inline void trp_cell_attach(troupe_actor_t *cell)
{
    cell->flags |= TRP_CELL_ATTACHED;
}

/* An attached actor that serves an untrusted client slows its senders only while that client keeps up: see
 * flow/receiver/client_pacing.h. */
static inline void trp_cell_set_client(troupe_actor_t *cell, bool is_client)
{
    trp_cell_set(cell, TRP_CELL_CLIENT, is_client);
}

/* Declares that an inbox works for a command such as `troupe sub`, and not for the program. */
static inline void trp_cell_set_command(troupe_actor_t *cell)
{
    cell->flags |= TRP_CELL_COMMAND;
}

static inline void *trp_cell_attachment(const troupe_actor_t *cell)
{
    void *attachment = nullptr;
    if ((cell->flags & TRP_CELL_ATTACHED) != 0) {
        memcpy(&attachment, (const char *)cell + cell->cell_size - sizeof(attachment), sizeof(attachment));
    }
    return attachment;
}

/* Lets the actor send without credit. It serves threads, which wait for credit themselves, or the whole node. */
static inline void trp_cell_never_pause(troupe_actor_t *cell)
{
    cell->flags |= TRP_CELL_UNPAUSABLE;
}

/* While this is set, the hook `eased` is called after each turn of the actor. */
static inline void trp_cell_set_awaited(troupe_actor_t *cell, bool is_awaited)
{
    trp_cell_set(cell, TRP_CELL_AWAITED, is_awaited);
}

/* Between these two calls, the entity hooks apply. Without `has_args`, init gets no args. */
void trp_cell_begin_entity(troupe_actor_t *cell, bool is_stateful, bool has_args);
void trp_cell_end_entity(troupe_actor_t *cell);

static inline void trp_cell_set_loading(troupe_actor_t *cell, bool is_loading)
{
    trp_cell_set(cell, TRP_CELL_LOADING, is_loading);
}

/* The messages of such an actor may have to wait for a commit, so they take no fast path. */
static TRP_ALWAYS_INLINE bool trp_cell_is_stateful(const troupe_actor_t *cell)
{
    /* With a mask, gcc keeps the result in a register, and troupe_tell then needs a stack frame. */
    static_assert(TRP_CELL_STATEFUL == 1 << 15, "the sign bit of the low half");
    return TRP_UNLIKELY((int16_t)cell->flags < 0);
}

static TRP_ALWAYS_INLINE bool trp_cell_is_entity(const troupe_actor_t *cell)
{
    static_assert(TRP_CELL_ENTITY == 1 << 7, "the sign bit of the low byte, for the same reason");
    return TRP_UNLIKELY((int8_t)cell->flags < 0);
}

/* Requests a call of the hook `settle` when the current callback returns. */
static inline void trp_activation_request_settle(trp_dispatcher_t *d)
{
    d->attention = true;
}

#endif
