/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The pending table: slots of calls that plain threads wait for. Needs no node: clients of endpoints have one, too.
 *
 *     pending table -> shards -> chunks -> slots        id: 255 | ask bit, shard 3, index 20 | generation 32
 *
 *     free --take--> waiting --answer, end--> done --put--> free, next generation
 *
 * Chunks stay until the pending table ends, so any id may be looked up at any time. Each thread uses one shard.
 * Thread rule: any; a completed slot belongs to the caller that took it. */

#ifndef TROUPE_RPC_PENDING_TABLE_H
#define TROUPE_RPC_PENDING_TABLE_H

#include <pthread.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/call.h>

#include "actor/api/hooks.h"
#include "actor/api/message.h"
#include "base/attr.h"
#include "base/latch.h"
#include "rpc/buffer.h"
#include "rpc/interceptors.h"
#include "rpc/retry.h"
#include "rpc/stats/client_stats.h"
#include "trace/trace.h"

/* ---- entry ----------------------------------------------------------------------------------- */

/* The shards and slots of a pending table. Each slot holds one pending call.
 *
 * Thread rule: hold the shard's lock, unless a field says otherwise. */

constexpr uint32_t TRP_PENDING_TABLE_SHARD_BITS = 3;
constexpr uint32_t TRP_PENDING_TABLE_SHARDS = 1u << TRP_PENDING_TABLE_SHARD_BITS;
constexpr uint32_t TRP_PENDING_TABLE_CHUNK_BITS = 8;
constexpr uint32_t TRP_PENDING_TABLE_CHUNK_LEN = 1u << TRP_PENDING_TABLE_CHUNK_BITS;
constexpr uint32_t TRP_PENDING_TABLE_SHARD_LEN_MAX = 1u << 17; /* Slots of one shard. */
constexpr uint32_t TRP_PENDING_TABLE_CHUNKS = TRP_PENDING_TABLE_SHARD_LEN_MAX / TRP_PENDING_TABLE_CHUNK_LEN;
constexpr uint32_t TRP_PENDING_TABLE_SHARD_SHIFT = 23u - TRP_PENDING_TABLE_SHARD_BITS; /* Below TRP_SLOT_ASK. */
constexpr uint32_t TRP_SLOT_INLINE_SIZE = 192;         /* Answers up to this size are stored inline. */
constexpr uint32_t TRP_SLOT_KEEP_MAX = 16384;          /* A buffer up to this size stays with its slot. */
constexpr uint32_t TRP_PENDING_TABLE_COPY_MAX = 65536; /* Larger answers are copied before locking. */

typedef struct trp_pending_table trp_pending_table_t;
typedef struct trp_pending_table_shard trp_pending_table_shard_t;

/* Receives a completed slot, and must return it to the table. */
typedef void (*trp_slot_fn)(troupe_slot_t *slot);

typedef enum trp_slot_state {
    TRP_SLOT_FREE = 0,
    TRP_SLOT_WAITING,
    TRP_SLOT_DONE,
} trp_slot_state_t;

/* A thread that waits for `left` more slots. It lives on that thread's stack. */
typedef struct trp_sleeper {
    trp_latch_t latch;
    _Atomic int32_t left;
} trp_sleeper_t;

/* The caller's state of a call in flight. */
typedef struct trp_inflight {
    troupe_proxy_t *proxy; /* Reference. */
    const troupe_method_t *method;
    const trp_attempt_t *attempt; /* NULL: the request is not kept. */
    uint64_t begun_ns;
    trp_service_stats_t tally;
    trp_memos_t memos;
    trp_span_t *span;          /* NULL: not recorded, or ended. */
    trp_trace_context_t trace; /* For its result callback and its log records. */
} trp_inflight_t;

struct troupe_slot {
    trp_pending_table_t *pending; /* This and `shard` never change. */
    trp_pending_table_shard_t *shard;
    /* Under the shard's lock while the slot waits. */
    uint64_t id;
    _Atomic uint8_t state; /* trp_slot_state_t. The owner may test for DONE without the lock. */
    uint32_t next_free;    /* Index + 1. */
    trp_sleeper_t *sleeper;
    trp_slot_fn done; /* The completion callback; may be NULL. */
    trp_attempt_t attempt;
    troupe_ref_t reader; /* The inbox that the calling thread had read last. */
    /* The outcome. */
    troupe_err_t error;   /* Not OK: there is no answer. */
    troupe_ref_t servant; /* The answer's sender. */
    uint16_t type;        /* The answer's message type. */
    uint32_t size;        /* The answer's size. See trp_slot_data. */
    trp_rpc_buffer_t buffer;
    /* These fields belong to the slot's owner. */
    trp_inflight_t inflight;
    size_t wait_index;   /* Its index in troupe_slots_wait, to detect duplicates. */
    troupe_slot_fn then; /* Set by troupe_slot_then. */
    void *then_context;
    struct trp_reply_stream_in *stream; /* Allocated by the first troupe_slot_next. */
    alignas(16) uint8_t inline_data[TRP_SLOT_INLINE_SIZE];
};

struct trp_pending_table_shard {
    alignas(TRP_CACHE_LINE) pthread_mutex_t mutex;
    uint32_t fresh; /* Lowest index never used. */
    uint32_t free_first;
    uint32_t waiting; /* Slots in TRP_SLOT_WAITING. */
    bool is_closed;
    troupe_slot_t *chunks[TRP_PENDING_TABLE_CHUNKS];
};

static_assert(TRP_PENDING_TABLE_SHARD_LEN_MAX <= 1u << TRP_PENDING_TABLE_SHARD_SHIFT, "an index fits below its shard");

static inline uint32_t trp_pending_table_id_shard(uint64_t id)
{
    return (trp_id_slot(id) & ~TRP_SLOT_ASK) >> TRP_PENDING_TABLE_SHARD_SHIFT;
}

static inline uint32_t trp_pending_table_id_index(uint64_t id)
{
    return trp_id_slot(id) & ((1u << TRP_PENDING_TABLE_SHARD_SHIFT) - 1);
}

static inline troupe_slot_t *trp_pending_table_shard_at(const trp_pending_table_shard_t *shard, uint32_t index)
{
    return &shard->chunks[index >> TRP_PENDING_TABLE_CHUNK_BITS][index & (TRP_PENDING_TABLE_CHUNK_LEN - 1)];
}

/* The waiting slot with that id, or NULL. */
static inline troupe_slot_t *trp_pending_table_shard_find(const trp_pending_table_shard_t *shard, uint64_t id)
{
    uint32_t index = trp_pending_table_id_index(id);
    if (index >= shard->fresh) {
        return nullptr;
    }

    troupe_slot_t *slot = trp_pending_table_shard_at(shard, index);
    if (slot->id != id || slot->state != TRP_SLOT_WAITING) {
        return nullptr;
    }
    return slot;
}

/* ---- table ----------------------------------------------------------------------------------- */

/* The number of slot callbacks on this thread's stack. The thread may be the only one that delivers answers, so it
 * must not wait for one inside a callback. */
extern TRP_THREAD_LOCAL uint32_t trp_slot_callback_depth;

/* Callbacks into the table's owner. Each may be NULL. */
typedef struct trp_pending_table_hooks {
    void *context;
    /* Called under the shard's lock when a call fails. True: it was resent, and the slot waits under a new id. */
    bool (*retry)(void *context, troupe_slot_t *slot, troupe_err_t error);
    /* Replaces a waiting thread's sleep. Returns when the latch is set or the deadline has passed. */
    void (*wait)(void *context, trp_latch_t *latch, uint64_t deadline_ns);
    /* Some calls have no thread in `wait`, so their answers must be read in the background. ENOMEM: they cannot be. */
    troupe_err_t (*attend)(void *context);
} trp_pending_table_hooks_t;

struct trp_pending_table {
    trp_pending_table_hooks_t hooks;
    trp_pending_table_shard_t shards[TRP_PENDING_TABLE_SHARDS];
};

/* ENOMEM. */
troupe_err_t trp_pending_table_create(const trp_pending_table_hooks_t *hooks, trp_pending_table_t **ret_pending);
/* Ends all pending calls with ESTOPPED, and refuses new ones. */
void trp_pending_table_close(trp_pending_table_t *pending);
/* No slot may be in use. Accepts NULL. */
void trp_pending_table_destroy(trp_pending_table_t **pending_p);

/* Takes a slot, which waits under a new id. EFULL, ENOMEM; ESTOPPED: the table is closed. */
troupe_err_t trp_pending_table_take(trp_pending_table_t *pending, const trp_inflight_t *inflight,
                                    const trp_attempt_t *attempt, troupe_slot_t **ret_slot);
/* Returns a slot in any state to the table. Later answers for its id count as late. */
void trp_pending_table_put(troupe_slot_t *slot);
/* Makes a completed slot wait again, and returns its new id. */
uint64_t trp_pending_table_renew(troupe_slot_t *slot, troupe_ref_t servant, uint64_t deadline_ns);
/* Gives a waiting slot a new id. With the shard's lock held, as in `retry`. */
void trp_slot_renew_id(troupe_slot_t *slot);

/* The `reader` of the waiting slot with that id, or no actor. */
troupe_ref_t trp_pending_table_reader(trp_pending_table_t *pending, uint64_t id);

/* Delivers an answer to the slot with its id. False: no such slot is waiting. */
bool trp_pending_table_answer(trp_pending_table_t *pending, const trp_caller_answer_t *answer);
/* Fails a waiting slot. False: it had completed. The caller must own the slot. */
bool trp_slot_end(troupe_slot_t *slot, troupe_err_t error);

/* Stops waiting for an answer. True: the call was pending, so its servant may still be working on it. */
bool trp_slot_abandon(troupe_slot_t *slot, uint64_t *ret_id, troupe_ref_t *ret_servant);

/* Ends expired calls with ETIMEOUT. Returns the next deadline, or TRP_CLOCK_NEVER. */
uint64_t trp_pending_table_sweep(trp_pending_table_t *pending, uint64_t now_ns);

/* Delivers `answer`, ignoring its id, to every waiting slot that matches. The predicate runs under the shard's lock. */
typedef bool (*trp_slot_match_fn)(const troupe_slot_t *slot, const void *context);
void trp_pending_table_answer_all(trp_pending_table_t *pending, trp_slot_match_fn matches, const void *context,
                                  const trp_caller_answer_t *answer);
/* Fails every waiting slot that matches. */
static inline void trp_pending_table_end_all(trp_pending_table_t *pending, trp_slot_match_fn matches,
                                             const void *context, troupe_err_t error)
{
    const trp_caller_answer_t failure = {.error = error};
    trp_pending_table_answer_all(pending, matches, context, &failure);
}

bool trp_slot_is_done(troupe_slot_t *slot);
/* Waits until `done_min` of them are done; false: the deadline has passed. */
bool trp_slots_await(troupe_slot_t *const *slots, size_t len, size_t done_min, uint64_t deadline_ns);
/* Transfers the slot to `done`, which is called on completion, or at once if the slot has completed. */
void trp_slot_give(troupe_slot_t *slot, trp_slot_fn done);

/* The answer's bytes. Only for the owner of a completed slot. */
static inline const uint8_t *trp_slot_data(const troupe_slot_t *slot)
{
    return slot->size <= TRP_SLOT_INLINE_SIZE ? slot->inline_data : slot->buffer.data;
}

/* Copies an attempt, reusing the target's request buffer. False without memory. */
bool trp_attempt_set(trp_attempt_t *attempt, const trp_attempt_t *from);

/* ---- calls by connection --------------------------------------------------------------------- */

/* In a connection's table, `attempt.servant.id` is a mark: the epoch in which the call was sent, or 0 if unsent. */

/* False: no slot waits under that id. */
bool trp_pending_table_mark(trp_pending_table_t *pending, uint64_t id, uint64_t mark);
/* Parks the call until the next socket is connected. False: as above. */
bool trp_pending_table_park(trp_pending_table_t *pending, uint64_t id);

/* The slot's current id if it still waits for that ask; otherwise 0. */
uint64_t trp_pending_table_find_asker(troupe_slot_t *slot, uint64_t asker);

/* Calls `fn` for each slot that waits, with the lock of its shard held. */
typedef void (*trp_slot_visit_fn)(troupe_slot_t *slot, void *context);
void trp_pending_table_visit(trp_pending_table_t *pending, trp_slot_visit_fn fn, void *context);

/* The number of waiting slots. */
uint32_t trp_pending_table_waiting(trp_pending_table_t *pending);
/* Whether any waiting slot matches. */
bool trp_pending_table_has(trp_pending_table_t *pending, trp_slot_match_fn matches, const void *context);
/* Whether all slots are free. */
bool trp_pending_table_is_unused(trp_pending_table_t *pending);

#endif
