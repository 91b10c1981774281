/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The injector: the way into a dispatcher for threads without channels (ports, offload workers). A
 * lock-free queue of many producers and one consumer (Vyukov's intrusive MPSC queue); bounded by a
 * weight that ports respect, while results that must not be lost may go beyond it.
 *
 * What is sent in an actor's name goes on from here to the receiver's dispatcher. The channel to that one is a
 * *way*; the owner shuts it while it is full, and ports wait before it as they do for room in the injector:
 *
 *     port -- room? way open? --> injector of the sender's dispatcher --channel--> receiver's dispatcher
 *
 * Thread rule: push from any thread, pop by the owner. */

#ifndef TROUPE_ACTOR_DELIVERY_INJECTOR_H
#define TROUPE_ACTOR_DELIVERY_INJECTOR_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include <troupe/error.h>

#include "actor/api/message.h"
#include "base/attr.h"
#include "base/space_wait.h"

/* In loads: a message is one, and one more for each 4 KiB of its body. */
#define TRP_INJECTOR_HIGH 4096u /* At which ports have to wait. */
#define TRP_INJECTOR_LOW 1024u  /* At which they are told to go on. */
#define TRP_INJECTOR_WAYS 128u  /* One for each dispatcher. */

typedef struct trp_injector {
    TRP_ALIGNED(TRP_CACHE_LINE)
    trp_message_t *_Atomic tail; /* Producers swap themselves in here. */
    _Atomic uint32_t load;
    _Atomic uint64_t shut[TRP_INJECTOR_WAYS / 64u];  /* Ways; a bit each. The owner writes. */
    TRP_ALIGNED(TRP_CACHE_LINE) trp_message_t *head; /* Owner's. */
    trp_message_t stub;
    trp_space_wait_t room; /* Where ports wait. */
} trp_injector_t;

troupe_err_t trp_injector_init(trp_injector_t *injector);
void trp_injector_fini(trp_injector_t *injector);

/* Any thread. The caller wakes the dispatcher. */
void trp_injector_push(trp_injector_t *injector, trp_message_t *message);
/* Waits until there is room below the high mark and the way is open; ETIMEOUT. Any thread but the owner. */
troupe_err_t trp_injector_wait(trp_injector_t *injector, uint32_t way, uint64_t deadline_ns);

/* The oldest message, or NULL when there is none (or one is just being pushed). Owner. */
trp_message_t *trp_injector_pop(trp_injector_t *injector);
/* Lets ports wait before a way, and go on. Owner. */
void trp_injector_shut_way(trp_injector_t *injector, uint32_t way);
void trp_injector_open_way(trp_injector_t *injector, uint32_t way);

static inline bool trp_injector_is_empty(trp_injector_t *injector)
{
    /* Acquire: pairs with the release in trp_injector_push. */
    return atomic_load_explicit(&injector->load, memory_order_acquire) == 0;
}

static inline bool trp_injector_has_room(trp_injector_t *injector, uint32_t way)
{
    /* Sequentially consistent: see base/space_wait.h. */
    return atomic_load(&injector->load) < TRP_INJECTOR_HIGH &&
           (atomic_load(&injector->shut[way / 64u]) >> (way % 64u) & 1u) == 0;
}

#endif
