/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/delivery/injector.h"

#include "base/tsan.h"

/* `next` of a message is written by its successor's producer while the owner reads it. */
static void next_store(trp_message_t *message, trp_message_t *next)
{
    __atomic_store_n(&message->next, next, __ATOMIC_RELEASE);
}

static trp_message_t *next_load(trp_message_t *message)
{
    return __atomic_load_n(&message->next, __ATOMIC_ACQUIRE);
}

troupe_err_t trp_injector_init(trp_injector_t *injector)
{
    injector->stub.next = nullptr;
    injector->head = &injector->stub;
    atomic_init(&injector->tail, &injector->stub);
    atomic_init(&injector->load, 0);

    for (uint32_t i = 0; i < TRP_INJECTOR_ROUTES / 64u; i++) {
        atomic_init(&injector->blocked[i], 0);
    }

    return trp_space_wait_init(&injector->space);
}

void trp_injector_fini(trp_injector_t *injector)
{
    trp_space_wait_fini(&injector->space);
}

static uint32_t injector_load_of(const trp_message_t *message)
{
    return 1 + message->size / TRP_MESSAGE_WEIGHT;
}

static void injector_link(trp_injector_t *injector, trp_message_t *message)
{
    next_store(message, nullptr);
    /* Acquire and release: the predecessor's contents are there before its `next` is set. */
    trp_message_t *before = atomic_exchange_explicit(&injector->tail, message, memory_order_acq_rel);
    next_store(before, message);
}

void trp_injector_push(trp_injector_t *injector, trp_message_t *message)
{
    trp_tsan_give(injector);
    /* Count first, so that the owner's subtraction cannot underflow. An owner that sees the count but no message
     * tries again. */
    atomic_fetch_add_explicit(&injector->load, injector_load_of(message), memory_order_release);
    injector_link(injector, message);
}

static void injector_taken(trp_injector_t *injector, uint32_t load)
{
    uint32_t before = atomic_fetch_sub_explicit(&injector->load, load, memory_order_seq_cst);
    if (before > TRP_INJECTOR_LOW && before - load <= TRP_INJECTOR_LOW) {
        trp_space_wait_tell(&injector->space);
    }
}

trp_message_t *trp_injector_peek(trp_injector_t *injector)
{
    if (injector->head != &injector->stub) {
        return injector->head;
    }
    return next_load(injector->head);
}

trp_message_t *trp_injector_pop(trp_injector_t *injector)
{
    trp_message_t *head = injector->head;
    trp_message_t *next = next_load(head);
    if (head == &injector->stub) {
        if (next == nullptr) {
            return nullptr;
        }
        injector->head = next;
        head = next;
        next = next_load(head);
    }

    if (next == nullptr) {
        if (head != atomic_load_explicit(&injector->tail, memory_order_acquire)) {
            return nullptr; /* A producer is between its exchange and its link. */
        }

        injector_link(injector, &injector->stub);
        next = next_load(head);
        if (next == nullptr) {
            return nullptr;
        }
    }

    injector->head = next;
    injector_taken(injector, injector_load_of(head));
    trp_tsan_take(injector);
    return head;
}

void trp_injector_block_route(trp_injector_t *injector, uint32_t route)
{
    atomic_fetch_or(&injector->blocked[route / 64u], UINT64_C(1) << (route % 64u));
}

void trp_injector_open_route(trp_injector_t *injector, uint32_t route)
{
    atomic_fetch_and(&injector->blocked[route / 64u], ~(UINT64_C(1) << (route % 64u)));
    trp_space_wait_tell(&injector->space);
}

typedef struct injector_waiter {
    trp_injector_t *injector;
    uint32_t route;
} injector_waiter_t;

static bool injector_is_full(void *context)
{
    const injector_waiter_t *waiter = context;
    return !trp_injector_has_space(waiter->injector, waiter->route);
}

troupe_err_t trp_injector_wait(trp_injector_t *injector, uint32_t route, uint64_t deadline_ns)
{
    injector_waiter_t waiter = {.injector = injector, .route = route};
    return trp_space_wait_block(&injector->space, injector_is_full, &waiter, deadline_ns);
}
