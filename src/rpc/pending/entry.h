/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a pending table consists of: shards of slots, each slot a call that somebody waits for.
 *
 * Thread rule: fields and functions are the shard's lock's, but for what a slot says otherwise. */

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
#include "rpc/stats/client_stats.h"

#define TRP_PENDING_TABLE_SHARD_BITS 3u
#define TRP_PENDING_TABLE_SHARDS (1u << TRP_PENDING_TABLE_SHARD_BITS)
#define TRP_PENDING_TABLE_CHUNK_BITS 8u
#define TRP_PENDING_TABLE_CHUNK_LEN (1u << TRP_PENDING_TABLE_CHUNK_BITS)
#define TRP_PENDING_TABLE_SHARD_LEN_MAX (1u << 17) /* Slots of one shard. */
#define TRP_PENDING_TABLE_CHUNKS (TRP_PENDING_TABLE_SHARD_LEN_MAX / TRP_PENDING_TABLE_CHUNK_LEN)
#define TRP_PENDING_TABLE_SHARD_SHIFT                                                              \
    (23u - TRP_PENDING_TABLE_SHARD_BITS)  /* Below the bit that says that it is an ask. */
#define TRP_SLOT_ROOM 192u                /* Answers up to this size lie in the slot. */
#define TRP_SLOT_KEEP_MAX 16384u          /* A buffer up to this size stays with its slot. */
#define TRP_PENDING_TABLE_COPY_MAX 65536u /* What is larger is copied before the lock is taken. */

typedef struct trp_pending_table trp_pending_table_t;
typedef struct trp_pending_table_shard trp_pending_table_shard_t;

/* Gets a slot that is done, and gives it back. */
typedef void (*trp_slot_fn)(troupe_slot_t *slot);

typedef enum trp_slot_state {
    TRP_SLOT_FREE = 0,
    TRP_SLOT_WAITING,
    TRP_SLOT_DONE,
} trp_slot_state_t;

/* A thread that waits until so many slots are done. Lies on its stack. */
typedef struct trp_sleeper {
    trp_latch_t latch;
    _Atomic int32_t left;
} trp_sleeper_t;

/* What a caller keeps of a call until it has its result. */
typedef struct trp_underway {
    troupe_proxy_t *proxy; /* Reference. */
    const troupe_method_t *method;
    uint64_t begun_ns;
    trp_service_stats_t tally;
    trp_memos_t memos; /* Of its interceptors. */
} trp_underway_t;

/* Who has a request, and what it takes to send it to somebody else. */
typedef struct trp_attempt {
    troupe_ref_t servant;
    uint64_t key_hash; /* Which servant has its key; 0: any. */
    uint64_t deadline_ns;
    trp_rpc_buffer_t request; /* Empty: it isn't sent again. */
    uint32_t tries;           /* Servants that had it before. */
    uint32_t repeats;         /* How often one got it again for another instance. */
    bool may_repeat;          /* Whatever its servant has done of it. */
    bool is_parked;           /* Behind connections: whoever makes one sends it. */
    uint64_t asker;           /* The actor's ask that has its answer; 0: it is no actor's. */
} trp_attempt_t;

struct troupe_slot {
    trp_pending_table_t *pending; /* Both for ever. */
    trp_pending_table_shard_t *shard;
    /* Under the shard's lock, as long as it waits. */
    uint64_t id;
    _Atomic uint8_t
        state; /* trp_slot_state_t. Its taker may look without the lock whether it is done. */
    uint32_t next_free; /* Index + 1. */
    trp_sleeper_t *sleeper;
    trp_slot_fn done; /* Not NULL: called when it is done, to end the slot. */
    trp_attempt_t attempt;
    /* What became of it. */
    troupe_err_t error;   /* Not OK: there is no answer. */
    troupe_ref_t servant; /* Who answered. */
    uint16_t type;        /* Of the answer's message. */
    uint32_t size;        /* Of the answer, which lies in `room` or in `buffer`. */
    trp_rpc_buffer_t buffer;
    /* The taker's. */
    trp_underway_t underway;
    size_t place;        /* In the row that it is awaited in. */
    troupe_slot_fn then; /* The program's, of a slot that it gave away. */
    void *then_context;
    struct trp_reply_stream_in *stream; /* NULL: it is none, or nothing has come yet. */
    TRP_ALIGNED(16) uint8_t room[TRP_SLOT_ROOM];
};

struct trp_pending_table_shard {
    TRP_ALIGNED(TRP_CACHE_LINE) pthread_mutex_t mutex;
    uint32_t fresh; /* Lowest index never used. */
    uint32_t free_first;
    uint32_t waiting; /* Slots in that state. */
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

/* The slot that waits under that id; NULL: none does. */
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
