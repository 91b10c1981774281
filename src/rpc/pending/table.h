/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The pending table: slots of calls that plain threads wait for. Needs no node: clients of endpoints have one, too.
 *
 *     pending table -> shards -> chunks -> slots        id: 255 | ask bit, shard 3, index 20 | generation 32
 *
 *     free --take--> waiting --answer, end--> done --put--> free, next generation
 *
 * Chunks stay until the pending table ends, so any id may be looked up at any time. A thread takes its slots from one
 * shard.
 * Thread rule: any; a slot that is done belongs to who took it. */

#ifndef TROUPE_RPC_PENDING_TABLE_H
#define TROUPE_RPC_PENDING_TABLE_H

#include "actor/api/hooks.h"
#include "rpc/pending/entry.h"

/* Callbacks of slots that this thread is in, as it has brought an answer. It may be the only one that brings others, so
 * that it must not wait for any. */
extern TRP_THREAD_LOCAL uint32_t trp_pending_table_telling;

/* What the pending table's owner does for it. */
typedef struct trp_pending_table_hooks {
    void *context;
    /* A call has failed. True: it was sent again, and waits on under the id that the slot has now. With the shard's
     * lock held. NULL: never. */
    bool (*again)(void *context, troupe_slot_t *slot, troupe_err_t error);
    /* What a waiting thread does instead of sleeping; returns when the latch is set or the deadline has passed. NULL:
     * it sleeps. */
    void (*wait)(void *context, trp_latch_t *latch, uint64_t deadline_ns);
    /* There are calls now for which no thread waits by `wait`. ENOMEM: nobody sees to them. NULL: that makes no
     * difference. */
    troupe_err_t (*attend)(void *context);
} trp_pending_table_hooks_t;

struct trp_pending_table {
    trp_pending_table_hooks_t hooks;
    trp_pending_table_shard_t shards[TRP_PENDING_TABLE_SHARDS];
};

/* ENOMEM. */
troupe_err_t trp_pending_table_create(const trp_pending_table_hooks_t *hooks,
                                      trp_pending_table_t **ret_pending);
/* Ends all that wait with ESTOPPED, and takes no more. */
void trp_pending_table_close(trp_pending_table_t *pending);
/* Nobody uses a slot of it any more. NULL is fine. */
void trp_pending_table_destroy(trp_pending_table_t **pending_p);

/* A slot that waits, under a new id. EFULL, ENOMEM; ESTOPPED: it is closed. */
troupe_err_t trp_pending_table_take(trp_pending_table_t *pending, const trp_underway_t *underway,
                                    const trp_attempt_t *attempt, troupe_slot_t **ret_slot);
/* Gives a slot back in whichever state it is. What comes for its id from now on is late. */
void trp_pending_table_put(troupe_slot_t *slot);
/* Lets a slot that is done wait again, under another id, which it returns. */
uint64_t trp_pending_table_renew(troupe_slot_t *slot, troupe_ref_t servant, uint64_t deadline_ns);
/* The same for one that waits: with the shard's lock held, as in `again`. */
void trp_slot_renew_id(troupe_slot_t *slot);

/* Gives the answer to who waits under its id. False: nobody does. */
bool trp_pending_table_answer(trp_pending_table_t *pending, const trp_caller_answer_t *answer);
/* Ends a slot that waits. False: it was done. Not for a slot whose end somebody else may see first. */
bool trp_slot_end(troupe_slot_t *slot, troupe_err_t error);

/* Nobody waits for it any more. True: its servant may still be at it. */
bool trp_slot_abandon(troupe_slot_t *slot, uint64_t *ret_id, troupe_ref_t *ret_servant);

/* Ends with ETIMEOUT all whose deadline has passed; returns the next deadline, or TRP_CLOCK_NEVER. */
uint64_t trp_pending_table_sweep(trp_pending_table_t *pending, uint64_t now_ns);

/* Gives the answer, whose id doesn't matter, to all that wait and that `is_one` says yes to, with the shard's lock held. */
typedef bool (*trp_slot_is_one_fn)(const troupe_slot_t *slot, const void *context);
void trp_pending_table_answer_all(trp_pending_table_t *pending, trp_slot_is_one_fn is_one,
                                  const void *context, const trp_caller_answer_t *answer);
/* Ends them without one. */
static inline void trp_pending_table_end_all(trp_pending_table_t *pending,
                                             trp_slot_is_one_fn is_one, const void *context,
                                             troupe_err_t error)
{
    const trp_caller_answer_t failure = {.error = error};
    trp_pending_table_answer_all(pending, is_one, context, &failure);
}

bool trp_slot_is_done(troupe_slot_t *slot);
/* Waits until `done_min` of them are done; false: the deadline has passed. */
bool trp_slots_await(troupe_slot_t *const *slots, size_t len, size_t done_min,
                     uint64_t deadline_ns);
/* Gives the slot away: `done` is called when it is done, or now. */
void trp_slot_give(troupe_slot_t *slot, trp_slot_fn done);

/* The answer's bytes; the taker's, once it is done. */
static inline const uint8_t *trp_slot_data(const troupe_slot_t *slot)
{
    return slot->size <= TRP_SLOT_ROOM ? slot->room : slot->buffer.data;
}

/* Copies an attempt, its request into the memory that is there. False without memory. */
bool trp_attempt_set(trp_attempt_t *attempt, const trp_attempt_t *from);

/* ---- calls by connection --------------------------------------------------------------------- */

/* Marks on the waiting calls of a pending table whose servants lie behind connections: by which one a call was sent.
 * The mark is the id of the attempt's servant; 0: it was sent by none so far.
 *
 * Thread rule: any. */

/* False: nobody waits under that id any more. */
bool trp_pending_table_mark(trp_pending_table_t *pending, uint64_t id, uint64_t mark);
/* Leaves the call, with its request, to whoever makes a connection. False: as above. */
bool trp_pending_table_park(trp_pending_table_t *pending, uint64_t id);

/* Under which id a slot waits for that asker; 0: it doesn't. */
uint64_t trp_pending_table_find_asker(troupe_slot_t *slot, uint64_t asker);

/* Calls `fn` for each slot that waits, with the lock of its shard held. */
typedef void (*trp_slot_visit_fn)(troupe_slot_t *slot, void *context);
void trp_pending_table_visit(trp_pending_table_t *pending, trp_slot_visit_fn fn, void *context);

/* How many wait. */
uint32_t trp_pending_table_waiting(trp_pending_table_t *pending);
/* Whether any of those is such a one. */
bool trp_pending_table_has(trp_pending_table_t *pending, trp_slot_is_one_fn is_one,
                           const void *context);
/* Whether nobody has any slot, in whichever state. */
bool trp_pending_table_is_unused(trp_pending_table_t *pending);

/* ---- chunked replies ------------------------------------------------------------------------- */

/* Answers that come in pieces (docs/reference/wire/rpc.md).
 *
 * Thread rule: with the lock of the slot's shard held. */

#endif
