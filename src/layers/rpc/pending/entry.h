/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The shards and slots of a pending table. Each slot holds one pending call.
 *
 * Thread rule: hold the shard's lock, unless a field says otherwise. */

#ifndef TROUPE_RPC_PENDING_ENTRY_H
#define TROUPE_RPC_PENDING_ENTRY_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/call.h>

#include "actor/api/message.h"
#include "base/attr.h"
#include "base/latch.h"
#include "rpc/buffer.h"
#include "rpc/interceptors.h"
#include "rpc/retry.h"
#include "rpc/stats/client_stats.h"
#include "trace/trace.h"

#define TRP_PENDING_TABLE_SHARD_BITS 3u
#define TRP_PENDING_TABLE_SHARDS (1u << TRP_PENDING_TABLE_SHARD_BITS)
#define TRP_PENDING_TABLE_CHUNK_BITS 8u
#define TRP_PENDING_TABLE_CHUNK_LEN (1u << TRP_PENDING_TABLE_CHUNK_BITS)
#define TRP_PENDING_TABLE_SHARD_LEN_MAX (1u << 17) /* Slots of one shard. */
#define TRP_PENDING_TABLE_CHUNKS (TRP_PENDING_TABLE_SHARD_LEN_MAX / TRP_PENDING_TABLE_CHUNK_LEN)
#define TRP_PENDING_TABLE_SHARD_SHIFT (23u - TRP_PENDING_TABLE_SHARD_BITS) /* Below TRP_SLOT_ASK. */
#define TRP_SLOT_INLINE_SIZE 192u         /* Answers up to this size are stored inline. */
#define TRP_SLOT_KEEP_MAX 16384u          /* A buffer up to this size stays with its slot. */
#define TRP_PENDING_TABLE_COPY_MAX 65536u /* Larger answers are copied before locking. */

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
    TRP_ALIGNED(16) uint8_t inline_data[TRP_SLOT_INLINE_SIZE];
};

struct trp_pending_table_shard {
    TRP_ALIGNED(TRP_CACHE_LINE) pthread_mutex_t mutex;
    uint32_t fresh; /* Lowest index never used. */
    uint32_t free_first;
    uint32_t waiting; /* Slots in TRP_SLOT_WAITING. */
    bool is_closed;
    troupe_slot_t *chunks[TRP_PENDING_TABLE_CHUNKS];
};

_Static_assert(TRP_PENDING_TABLE_SHARD_LEN_MAX <= 1u << TRP_PENDING_TABLE_SHARD_SHIFT,
               "an index fits below its shard");

static inline uint32_t trp_pending_table_id_shard(uint64_t id)
{
    return (trp_id_slot(id) & ~TRP_SLOT_ASK) >> TRP_PENDING_TABLE_SHARD_SHIFT;
}

static inline uint32_t trp_pending_table_id_index(uint64_t id)
{
    return trp_id_slot(id) & ((1u << TRP_PENDING_TABLE_SHARD_SHIFT) - 1);
}

static inline troupe_slot_t *trp_pending_table_shard_at(const trp_pending_table_shard_t *shard,
                                                        uint32_t index)
{
    return &shard->chunks[index >> TRP_PENDING_TABLE_CHUNK_BITS]
                         [index & (TRP_PENDING_TABLE_CHUNK_LEN - 1)];
}

/* The waiting slot with that id, or NULL. */
static inline troupe_slot_t *trp_pending_table_shard_find(const trp_pending_table_shard_t *shard,
                                                          uint64_t id)
{
    uint32_t index = trp_pending_table_id_index(id);
    if (index >= shard->fresh) {
        return NULL;
    }
    troupe_slot_t *slot = trp_pending_table_shard_at(shard, index);
    return slot->id == id && slot->state == TRP_SLOT_WAITING ? slot : NULL;
}

#endif
