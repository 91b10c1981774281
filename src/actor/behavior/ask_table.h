/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Asks that wait for their reply. An ask is the sender of its message: its id has the bit TRP_SLOT_ASK
 * in the slot and a generation, so that a late reply is recognised and never reaches another ask. Slots
 * are reused first-in-first-out and retired when their generations are used up.
 *
 *     slot of an ask:  | 1 | again | copy | 0 | index: 20 bits |
 *
 * A broadcast marks the sender id of its copies. That distinguishes one receiver's refusal from a failure of the
 * whole ask (see trp_ask_reply_count_copies).
 *
 * Tens of thousands of asks don't fit the caches, and question, ask and asker would be three misses in a row. But
 * they are mostly answered in the order in which they were made, so each points to a *later* one, which is
 * prefetched (Roth, Sohi: "Effective Jump-Pointer Prefetching for Linked Data Structures", 1999).
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_BEHAVIOR_ASK_TABLE_H
#define TROUPE_ACTOR_BEHAVIOR_ASK_TABLE_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/actor.h>

#include "actor/api/send.h"
#include "base/histogram.h"
#include "base/list.h"

constexpr uint32_t TRP_ASK_CHUNK_BITS = 14; /* A huge page. */
constexpr uint32_t TRP_ASK_CHUNK_LEN = 1u << TRP_ASK_CHUNK_BITS;
constexpr uint32_t TRP_ASK_TABLE_MAX = 1u << 20; /* Open asks on one dispatcher. */
constexpr uint32_t TRP_ASK_CHUNKS = TRP_ASK_TABLE_MAX / TRP_ASK_CHUNK_LEN;
constexpr uint32_t TRP_ASK_LATER = 8; /* Prefetch distance, in asks. */

typedef enum trp_ask_kind : uint8_t {
    TRP_ASK_PLAIN,
    TRP_ASK_REQUEST, /* Over a topic. */
    TRP_ASK_SURVEY,  /* A request that takes answers until it fails. */
    TRP_ASK_TIMED,   /* A request whose start is in `started_ns`. */
} trp_ask_kind_t;

/* Decides how long a stop waits for the ask. */
typedef enum trp_ask_purpose : uint8_t {
    TRP_ASK_OWN,  /* Made in an init, for a timer or after a reply. */
    TRP_ASK_OWED, /* Made to handle another actor's message. */
    TRP_ASK_POLL, /* Known to wait for new work. */
} trp_ask_purpose_t;

typedef struct trp_ask {
    uint64_t id;           /* Its generation advances when the ask ends. */
    troupe_actor_t *owner; /* NULL: free. Asks end with their owner. */
    troupe_reply_fn on_reply;
    trp_ask_abandon_fn on_abandon; /* May be NULL. */
    void *context;
    uint64_t target_node;
    trp_alarm_t alarm;          /* Its deadline. */
    trp_list_link_t owner_link; /* In the asker's list. */
    union {
        struct trp_ask *next_free;
        const void *later_owner; /* This and the next are only prefetched, and may dangle. */
    };
    const void *later_question;
    uint32_t later;    /* The later ask's index + 1, or 0. */
    uint32_t copies;   /* Copies of the question, or 0 if unknown. */
    uint32_t refusals; /* Copies that were refused. */
    uint8_t refusal;   /* The troupe_err_t of the last refusal. */
    trp_ask_purpose_t purpose;
    bool is_answered; /* Its answer is in the asker's mailbox. */
    trp_ask_kind_t kind;
} trp_ask_t;

static_assert(sizeof(trp_ask_t) == 2 * TRP_CACHE_LINE, "an ask is two cache lines");

typedef struct trp_ask_waiter {
    uint64_t ask; /* The entry is stale once this ask has ended. */
    troupe_ref_t ref;
} trp_ask_waiter_t;

typedef struct trp_ask_table {
    trp_ask_t *chunks[TRP_ASK_CHUNKS];
    uint32_t dispatcher;
    uint32_t fresh; /* Lowest index never used. */
    trp_ask_t *free_first;
    trp_ask_t *free_last; /* Valid only if free_first is not NULL. */
    size_t len;           /* In use. Stored atomically, for trp_blocked_has_asks. */
    size_t recent_len;
    trp_ask_t *recent[TRP_ASK_LATER]; /* A ring of the newest asks. */
    trp_ask_t *earlier;               /* The ask whose `later` is the newest one, or NULL. */
    uint64_t *started_ns;             /* By index, because an ask has no space left. */
    uint32_t started_capacity;
    uint32_t waiters_capacity;
    trp_ask_waiter_t *waiters; /* By index too. */
    trp_ask_trace_t **traces;  /* By index too. NULL until an ask is traced. */
    uint32_t traces_capacity;
    trp_histogram_t request_times;
    trp_trace_context_t asked_trace; /* The running message's, once somebody has wanted it. */
} trp_ask_table_t;

void trp_ask_table_init(trp_ask_table_t *asks, uint32_t dispatcher);
void trp_ask_table_fini(trp_ask_table_t *asks);

/* Allocates an ask and its id. NULL if the table is full, or without memory. */
trp_ask_t *trp_ask_table_take(trp_ask_table_t *asks);
/* Frees an ask whose timer and link are unlinked. Its id becomes stale. */
void trp_ask_table_put(trp_ask_table_t *asks, trp_ask_t *ask);

/* Records who waits for an ask besides its owner: the question that it was made for, or the inbox that the asking thread
 * reads. Without memory, a cycle through this ask is not found (ask_probe.h). */
void trp_ask_table_set_waiter(trp_ask_table_t *asks, uint64_t id, troupe_ref_t waiter);
troupe_ref_t trp_ask_table_waiter(const trp_ask_table_t *asks, uint64_t id);

/* NULL: the open ask is in no trace. */
trp_ask_trace_t *trp_ask_table_trace(const trp_ask_table_t *asks, uint64_t id);
/* Frees the ask's trace, if it has one. A span that is still open counts as canceled. */
void trp_ask_trace_end(trp_dispatcher_t *d, uint64_t id);

static inline trp_ask_t *trp_ask_table_at(trp_ask_table_t *asks, uint32_t index)
{
    return &asks->chunks[index >> TRP_ASK_CHUNK_BITS][index & (TRP_ASK_CHUNK_LEN - 1)];
}

/* The newest ask, which may have ended. NULL before the first. */
static inline trp_ask_t *trp_ask_table_last(const trp_ask_table_t *asks)
{
    return asks->recent[(asks->recent_len - 1) % TRP_ASK_LATER];
}

/* Makes a new ask the `later` of an earlier one. `question` is the expected address of its message, or NULL. */
static inline void trp_ask_table_link_later(trp_ask_table_t *asks, trp_ask_t *ask, const void *question)
{
    trp_ask_t **place = &asks->recent[asks->recent_len++ % TRP_ASK_LATER];
    trp_ask_t *earlier = *place;
    *place = ask;
    asks->earlier = earlier;

    if (earlier != nullptr && earlier->owner != nullptr) {
        earlier->later = (trp_id_slot(ask->id) & (TRP_SLOT_ASK - 1)) + 1;
        earlier->later_owner = ask->owner;
        earlier->later_question = question;
    }
}

/* Corrects the address of the newest ask's question. */
static inline void trp_ask_table_set_question(trp_ask_table_t *asks, const void *question)
{
    if (asks->earlier != nullptr) {
        asks->earlier->later_question = question;
    }
}

static TRP_ALWAYS_INLINE void trp_ask_table_prefetch_later(trp_ask_table_t *asks, const trp_ask_t *ask)
{
    if (ask->later != 0) {
        const trp_ask_t *later = trp_ask_table_at(asks, ask->later - 1);
        __builtin_prefetch(later);
        __builtin_prefetch(&later->later);
        __builtin_prefetch(ask->later_owner);
        if (ask->later_question != nullptr) { /* Its deadline may lie in a second cache line. */
            __builtin_prefetch(ask->later_question);
            __builtin_prefetch((const char *)ask->later_question + TRP_CACHE_LINE);
        }
    }
}

/* The ask of that id; NULL when it has ended. */
static inline trp_ask_t *trp_ask_table_find(trp_ask_table_t *asks, uint64_t id)
{
    uint32_t index = trp_id_slot(id) & (TRP_SLOT_ASK - 1);
    if (index >= asks->fresh) {
        return nullptr;
    }

    trp_ask_t *ask = trp_ask_table_at(asks, index);
    if (ask->id != id || ask->owner == nullptr) {
        return nullptr;
    }
    return ask;
}

#endif
