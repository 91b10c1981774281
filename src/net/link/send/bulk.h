/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Bulk bodies are too large for the ordinary lane, where a placeholder keeps their position. They are sent in
 * interleaved chunks on the bulk lane and reassembled. After a broken session, an unconfirmed body is resent from
 * its start, and the receiver skips the bytes that it has.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_SEND_BULK_H
#define TROUPE_LINK_SEND_BULK_H

#include <stdint.h>

#include <troupe/error.h>

#include "actor/api/budget.h"
#include "base/table.h"
#include "net/link/limits.h"
#include "net/link/topic_hooks.h"
#include "net/link/wire/wire.h"
#include "net/link/work_queue.h"

typedef struct trp_peer trp_peer_t;

constexpr uint32_t TRP_BULK_TURNS_MAX = 8; /* Bodies whose chunks are interleaved. */

/* ---- sending --------------------------------------------------------------------------------- */

typedef enum trp_bulk_way {
    TRP_BULK_UNSENT = 0,
    TRP_BULK_OFFERED, /* As shared memory. The peer has not answered yet. */
    TRP_BULK_CHUNKS,
} trp_bulk_way_t;

typedef struct trp_bulk_out {
    trp_work_item_t item; /* On the way to the link thread. */
    struct trp_bulk_out *next;
    trp_peer_t *peer; /* Reference. */
    trp_body_t *body; /* Encoded bytes. Reference. */
    uint64_t id;
    uint64_t offset;    /* Where the next chunk starts on this session. */
    trp_view_t tail;    /* Headers or a trailer, sent after the body. Allocated with this struct. */
    trp_bulk_way_t way; /* On this session. */
} trp_bulk_out_t;

/* The size that the peer receives. */
static inline uint64_t trp_bulk_out_size(const trp_bulk_out_t *out)
{
    return out->body->size + out->tail.size;
}

/* Bodies not yet confirmed, oldest first. */
typedef struct trp_bulk_queue {
    trp_bulk_out_t *first;
    trp_bulk_out_t *last;
    trp_bulk_out_t *turn; /* The body that sent last; NULL: start with the first. */
    uint32_t len;
    uint64_t marked_end;   /* Bodies with lower ids are marked: see trp_link_count_marked. */
    uint32_t round_len;    /* Chunks sent in this round-robin pass. */
    uint64_t extra_size;   /* Bodies that began beside unfinished ones, since none was unfinished. */
    uint64_t offered_size; /* The bodies whose way is TRP_BULK_OFFERED. */
} trp_bulk_queue_t;

void trp_bulk_queue_init(trp_bulk_queue_t *queue);
void trp_bulk_queue_push(trp_bulk_queue_t *queue, trp_bulk_out_t *out);

/* Picks the next chunk of up to `size_max` bytes, and advances its body's offset. Returns false if there is none. */
bool trp_bulk_queue_next(trp_bulk_queue_t *queue, uint32_t size_max, trp_bulk_out_t **ret_bulk, trp_chunk_t *ret_chunk,
                         uint32_t *ret_size);

/* Notes that the body whose first chunk was just picked has been offered instead. */
void trp_bulk_queue_offer(trp_bulk_queue_t *queue, trp_bulk_out_t *out);
/* Restarts an offered body, in chunks. If `id` is NULL, restarts all of them. */
void trp_bulk_queue_decline(trp_bulk_queue_t *queue, const uint64_t *id);

/* Removes and returns a body that the receiver has confirmed, or NULL. */
trp_bulk_out_t *trp_bulk_queue_end(trp_bulk_queue_t *queue, uint64_t id);
trp_bulk_out_t *trp_bulk_queue_pop(trp_bulk_queue_t *queue);

/* Restarts the bodies that go in chunks, because some chunks were lost. */
void trp_bulk_queue_repeat_chunks(trp_bulk_queue_t *queue);
/* Restarts all bodies when a session ends. */
void trp_bulk_queue_rewind(trp_bulk_queue_t *queue);

/* ---- receiving ------------------------------------------------------------------------------- */

typedef enum trp_bulk_state {
    TRP_BULK_OPEN = 1,
    TRP_BULK_WHOLE,
    TRP_BULK_FAILED,
    TRP_BULK_DONE, /* Posted to dispatchers; kept to detect duplicates. */
} trp_bulk_state_t;

typedef struct trp_bulk_in {
    trp_table_entry_t entry; /* By id. */
    uint64_t id;
    uint64_t size;
    uint64_t have;    /* Bytes received. */
    trp_body_t *body; /* Reference. NULL before the first chunk and once posted. */
    trp_bulk_state_t state;
    bool is_marked;                     /* See trp_link_count_marked. */
    bool has_placeholder;               /* Its envelope has been seen. */
    uint64_t scan_id;                   /* The last scan that found its placeholder; 0: none. */
    uint16_t type;                      /* From the placeholder. */
    uint64_t mask[TRP_LINK_MASK_WORDS]; /* Dispatchers that wait for it. */
} trp_bulk_in_t;

typedef struct trp_bulk_set {
    trp_table_t table; /* In order of first appearance. */
    size_t size;       /* Bytes reserved by open and whole bodies. */
    size_t whole;      /* The part in whole bodies that still lack a placeholder. */
    uint64_t scan_id;  /* Numbers the scans for placeholders. */
} trp_bulk_set_t;

/* A peer's complete bodies that are queued for dispatchers. */
typedef struct trp_bulk_late {
    _Atomic uint64_t size;    /* Total bytes. */
    _Atomic bool wants_space; /* The next dispatcher to take a body posts `space`. */
    trp_work_item_t space;    /* With a reference to the peer. */
    bool is_asked;            /* `wants_space` was set, and `space` is pending. Link thread only. */
    uint64_t kept;            /* Chunk bytes whose credit is withheld. Link thread only. */
} trp_bulk_late_t;

/* A peer's chunks that wait for memory, oldest first. They have got no credit, so its window bounds them. */
typedef struct trp_bulk_waiting {
    struct trp_waiting_chunk *first;
    struct trp_waiting_chunk *last;
    uint64_t size;
    uint32_t len;
    trp_budget_clock_t clock; /* Runs while memory is too short for the peer's bodies. */
} trp_bulk_waiting_t;

/* The reassembly memory, which all peers share fairly (base/fair_share.h). */
typedef struct trp_bulk_budget {
    trp_depot_t *depot;
    size_t size_max;
    size_t used;
    size_t spare; /* The sum of trp_bulk_extra_size over the unfinished bodies. */
} trp_bulk_budget_t;

/* The bytes of the bodies that a sender may begin beside an unfinished one of this size. They cannot wait for memory. */
static inline uint64_t trp_bulk_extra_size(uint64_t size)
{
    return TRP_LINK_LARGE_CHUNK_SIZE + size / 4;
}

void trp_bulk_set_init(trp_bulk_set_t *set, uint64_t seed);
void trp_bulk_set_fini(trp_bulk_set_t *set, trp_bulk_budget_t *budget);

/* Adds a chunk, and sets `ret_bulk` if the body is no longer open. If the chunk is the entire body, `whole` may hold
 * its bytes to avoid a copy, and then any size is allowed. EPROTOCOL: inconsistent chunk; EFULL: too many bodies. */
troupe_err_t trp_bulk_set_chunk(trp_bulk_set_t *set, trp_bulk_budget_t *budget, const trp_chunk_t *chunk,
                                trp_view_t bytes, trp_body_t *whole, trp_bulk_in_t **ret_bulk);

/* Starts a new scan for placeholders, maybe of the same frame. */
static inline void trp_bulk_set_begin_scan(trp_bulk_set_t *set)
{
    set->scan_id++;
}

/* Creates the entry for a placeholder, so that nothing can fail after its frame is accepted. EPROTOCOL: a duplicate
 * placeholder or a different size; EFULL; ENOMEM. */
troupe_err_t trp_bulk_set_expect(trp_bulk_set_t *set, const trp_placeholder_t *placeholder);

/* Records the dispatchers of a placeholder in an accepted frame. Sets `ret_bulk` if the body is already complete or has
 * failed. Errors as above. */
troupe_err_t trp_bulk_set_placeholder(trp_bulk_set_t *set, const trp_placeholder_t *placeholder, uint16_t type,
                                      const uint64_t mask[TRP_LINK_MASK_WORDS], trp_bulk_in_t **ret_bulk);

/* Marks the entry as done. Returns a reference to its body, or NULL if that has failed or is still open. */
trp_body_t *trp_bulk_set_take(trp_bulk_set_t *set, trp_bulk_budget_t *budget, trp_bulk_in_t *bulk);

#endif
