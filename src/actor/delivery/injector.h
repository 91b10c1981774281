/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The injector is a dispatcher's input queue for threads without channels (ports, offload workers). It is Vyukov's
 * intrusive MPSC queue. Ports respect its bound, but results that must not be lost may exceed it.
 *
 * A message sent in an actor's name continues by channel to the receiver's dispatcher. While that channel is full,
 * the owner blocks the *route* to that dispatcher, and ports wait as they do for a full injector:
 *
 *     port -- space? route open? --> injector of the sender's dispatcher --channel--> receiver's dispatcher
 *
 * Thread rule: push from any thread, pop by the owner. */

#ifndef TROUPE_ACTOR_DELIVERY_INJECTOR_H
#define TROUPE_ACTOR_DELIVERY_INJECTOR_H

#include <stdatomic.h>
#include <stdint.h>

#include <troupe/error.h>

#include "actor/api/message.h"
#include "base/attr.h"
#include "base/space_wait.h"

/* A message adds 1 to the load, and 1 more for each 4 KiB of its body. */
constexpr uint32_t TRP_INJECTOR_HIGH = 4096;  /* Ports wait at this load. */
constexpr uint32_t TRP_INJECTOR_LOW = 1024;   /* They resume at this load. */
constexpr uint32_t TRP_INJECTOR_ROUTES = 128; /* One for each dispatcher. */

typedef struct trp_injector {
    alignas(TRP_CACHE_LINE) trp_message_t *_Atomic tail; /* Producers swap themselves in here. */
    _Atomic uint32_t load;
    _Atomic uint64_t blocked[TRP_INJECTOR_ROUTES / 64u]; /* One bit per route. The owner writes. */
    alignas(TRP_CACHE_LINE) trp_message_t *head;         /* Private to the owner. */
    trp_message_t stub;
    trp_space_wait_t space; /* Where ports wait. */
} trp_injector_t;

troupe_err_t trp_injector_init(trp_injector_t *injector);
void trp_injector_fini(trp_injector_t *injector);

/* Any thread. The caller wakes the dispatcher. */
void trp_injector_push(trp_injector_t *injector, trp_message_t *message);
/* Waits until the load is below the high mark and the route is open. ETIMEOUT. Any thread but the owner. */
troupe_err_t trp_injector_wait(trp_injector_t *injector, uint32_t route, uint64_t deadline_ns);

/* The oldest message, or NULL when there is none (or one is just being pushed). Owner. */
trp_message_t *trp_injector_pop(trp_injector_t *injector);
/* The message that the next pop returns, if it returns one. Owner. */
trp_message_t *trp_injector_peek(trp_injector_t *injector);
/* Owner only. */
void trp_injector_block_route(trp_injector_t *injector, uint32_t route);
void trp_injector_open_route(trp_injector_t *injector, uint32_t route);

static inline bool trp_injector_is_empty(trp_injector_t *injector)
{
    /* Acquire: pairs with the release in trp_injector_push. */
    return atomic_load_explicit(&injector->load, memory_order_acquire) == 0;
}

static inline bool trp_injector_has_space(trp_injector_t *injector, uint32_t route)
{
    /* Sequentially consistent: see base/space_wait.h. */
    return atomic_load(&injector->load) < TRP_INJECTOR_HIGH &&
           (atomic_load(&injector->blocked[route / 64u]) >> (route % 64u) & 1u) == 0;
}

#endif
