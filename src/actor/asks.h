/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Asks that wait for their reply. An ask is the sender of its message: its id has the bit TRP_SLOT_ASK
 * in the slot and a generation, so that a late reply is recognised and never meets a stranger. Slots
 * are reused first-in-first-out and retired when their generations are used up.
 *
 *     slot of an ask:  | 1 | again | copy | 0 | index: 20 bits |
 *
 * A broadcast gives the question to several, in the name of the same ask with a mark: so it can be told that one of
 * them has refused from that nobody will answer (see trp_answer_count_copies).
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_ASKS_H
#define TROUPE_ACTOR_ASKS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/ask.h>

#include "actor/alarm.h"
#include "actor/message.h"
#include "base/list.h"

#define TRP_ASK_CHUNK_BITS 10u
#define TRP_ASK_CHUNK_LEN (1u << TRP_ASK_CHUNK_BITS)
#define TRP_ASKS_MAX (1u << 20) /* Waiting at once on one dispatcher. */
#define TRP_ASK_CHUNKS (TRP_ASKS_MAX / TRP_ASK_CHUNK_LEN)
#define TRP_ASK_COPY (UINT64_C(1) << 53) /* Bits of an id: the question is one of several copies, */
#define TRP_ASK_AGAIN (UINT64_C(1) << 54) /* and was copied once more on its way. */
#define TRP_ASK_MARKS (TRP_ASK_COPY | TRP_ASK_AGAIN)

/* Ends what an ask's context stands for, when its actor stops or restarts and there is no reply any more. */
typedef void (*trp_ask_abandon_fn)(trp_dispatcher_t *d, void *context);

typedef struct trp_ask {
    uint64_t id;           /* Present id; its generation moves on as the ask ends. */
    troupe_actor_t *owner; /* NULL: free. An actor that ends takes its asks with it. */
    troupe_reply_fn on_reply;
    trp_ask_abandon_fn on_abandon; /* NULL: nothing to be ended. */
    void *context;
    uint64_t target_node;
    trp_alarm_t alarm;          /* Its deadline. */
    trp_node_link_t owner_link; /* In the asker's list. */
    uint32_t next_free;         /* Index + 1; 0 ends the list. */
    bool is_answered;           /* Its answer is in the asker's mailbox. */
    uint32_t copies;      /* That a broadcast has made of the question; 0: none is known of. */
    uint32_t refusals;    /* Of these. */
    troupe_err_t refusal; /* The last. */
} trp_ask_t;

typedef struct trp_asks {
    trp_ask_t *chunks[TRP_ASK_CHUNKS];
    uint32_t dispatcher;
    uint32_t fresh; /* Lowest index never used. */
    uint32_t free_first;
    uint32_t free_last;
    size_t len; /* In use. */
} trp_asks_t;

void trp_asks_init(trp_asks_t *asks, uint32_t dispatcher);
void trp_asks_fini(trp_asks_t *asks);

/* A new ask with its id set, all else zero or empty. NULL when all are in use or without memory. */
trp_ask_t *trp_asks_take(trp_asks_t *asks);
/* Ends an ask whose timer and link are out of use: its id is stale from now on. */
void trp_asks_put(trp_asks_t *asks, trp_ask_t *ask);

static inline trp_ask_t *trp_asks_at(trp_asks_t *asks, uint32_t index)
{
    return &asks->chunks[index >> TRP_ASK_CHUNK_BITS][index & (TRP_ASK_CHUNK_LEN - 1)];
}

static inline bool trp_id_is_ask(uint64_t id)
{
    return (trp_id_slot(id) & TRP_SLOT_ASK) != 0;
}

/* The ask of that id; NULL when it has ended. */
static inline trp_ask_t *trp_asks_find(trp_asks_t *asks, uint64_t id)
{
    uint32_t index = trp_id_slot(id) & (TRP_SLOT_ASK - 1);
    if (index >= asks->fresh) {
        return NULL;
    }
    trp_ask_t *ask = trp_asks_at(asks, index);
    return ask->id == id && ask->owner != NULL ? ask : NULL;
}

#endif
