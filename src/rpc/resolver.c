/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/resolver.h"

#include <pthread.h>

#include "base/clock.h"
#include "base/latch.h"
#include "base/memory.h"

#define RESOLVER_LOOK_NS (50 * TRP_NS_PER_MS) /* Between two looks whether it is closed. */

/* One look-up: of the thread that does it, and of the resolver, whoever is last. */
typedef struct trp_search {
    _Atomic uint32_t refs;
    trp_latch_t latch; /* Open: the rest is there to be read. */
    troupe_err_t error;
    uint64_t ended_ns;
    trp_resolve_t target;
} trp_search_t;

static void search_unref(trp_search_t *search)
{
    /* Acquire and release: whoever is last sees that the other one is done with it. */
    if (atomic_fetch_sub_explicit(&search->refs, 1, memory_order_acq_rel) == 1) {
        trp_free(search);
    }
}

static void *search_run(void *context)
{
    trp_search_t *search = context;
    search->error = trp_resolve_resolve(&search->target);
    search->ended_ns = trp_clock_now();
    if (trp_latch_set(&search->latch)) {
        trp_latch_wake(&search->latch);
    }
    search_unref(search);
    return NULL;
}

/* NULL without memory for it, or for a thread. */
static trp_search_t *search_start(const trp_resolve_t *target)
{
    pthread_t thread;
    trp_search_t *search = trp_calloc(1, sizeof(*search));
    if (search == NULL) {
        return NULL;
    }
    atomic_init(&search->refs, 2);
    trp_latch_init(&search->latch);
    search->target = *target;
    if (pthread_create(&thread, NULL, search_run, search) != 0) {
        trp_free(search);
        return NULL;
    }
    (void)pthread_detach(thread); /* It may take longer than anybody wants to wait for it. */
    return search;
}

/* Names move, and servers of names come back: what was found out long ago may not be so any more. */
static void resolver_drop_old(trp_resolver_t *resolver, uint64_t now_ns)
{
    trp_search_t *search = resolver->search;
    if (search != NULL && trp_latch_is_set(&search->latch) &&
        now_ns > trp_clock_add(search->ended_ns, resolver->keep_ns)) {
        trp_resolver_fini(resolver);
    }
}

troupe_err_t trp_resolver_ask(trp_resolver_t *resolver, trp_resolve_t *target, uint64_t deadline_ns)
{
    uint64_t now = trp_clock_now();
    resolver_drop_old(resolver, now);
    trp_search_t *search = resolver->search != NULL ? resolver->search : search_start(target);
    resolver->search = search;
    if (search == NULL) {
        return TROUPE_ENOMEM;
    }
    while (!trp_latch_wait(&search->latch, now + RESOLVER_LOOK_NS < deadline_ns
                                               ? now + RESOLVER_LOOK_NS
                                               : deadline_ns)) {
        now = trp_clock_now();
        if (now >= deadline_ns || atomic_load(resolver->is_closed)) {
            return TROUPE_ETIMEOUT;
        }
    }
    troupe_err_t err = search->error;
    *target = search->target;
    resolver->search = NULL;
    search_unref(search);
    return err;
}

void trp_resolver_fini(trp_resolver_t *resolver)
{
    if (resolver->search != NULL) {
        search_unref(resolver->search);
        resolver->search = NULL;
    }
}
