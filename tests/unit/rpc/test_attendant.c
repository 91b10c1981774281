/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of attendants: what they are roused for is done, and they end when they are to. */

#include "rpc/connection/lazy_thread.h"

#include "support/check.h"

typedef struct helper {
    trp_lazy_thread_t attendant;
    _Atomic uint32_t wanted;
    _Atomic uint32_t done;
} helper_t;

static bool helper_work(void *context)
{
    helper_t *helper = context;
    uint32_t done = atomic_load(&helper->done);
    if (done == atomic_load(&helper->wanted)) {
        return false;
    }
    atomic_store(&helper->done, done + 1);
    return true;
}

static void work_that_comes_while_it_looks_is_done(void)
{
    helper_t helper = {.wanted = 0};
    trp_lazy_thread_init(&helper.attendant, helper_work, &helper);
    for (uint32_t i = 1; i <= 20000; i++) {
        atomic_store(&helper.wanted, i);
        REQUIRE_OK(trp_lazy_thread_wake(&helper.attendant));
    }
    CHECK_EVENTUALLY(atomic_load(&helper.done) == 20000, 20000);
    trp_lazy_thread_stop(&helper.attendant);
    trp_lazy_thread_fini(&helper.attendant);
}

/* Busy until it is to end: so it is told so at any point of its round. */
static bool helper_toil(void *context)
{
    helper_t *helper = context;
    atomic_fetch_add(&helper->done, 1);
    return !atomic_load(&helper->attendant.must_end);
}

static void a_busy_one_ends_wherever_it_is(void)
{
    enum { HELPERS = 8, ROUNDS = 2 };
    static helper_t helpers[HELPERS];
    for (uint32_t round = 0; round < ROUNDS; round++) {
        for (uint32_t i = 0; i < HELPERS; i++) {
            trp_lazy_thread_init(&helpers[i].attendant, helper_toil, &helpers[i]);
            atomic_store(&helpers[i].done, 0);
            REQUIRE_OK(trp_lazy_thread_wake(&helpers[i].attendant));
        }
        for (uint32_t i = 0; i < HELPERS; i++) {
            CHECK_EVENTUALLY(atomic_load(&helpers[i].done) > 0, 20000);
            trp_lazy_thread_stop(&helpers[i].attendant);
            trp_lazy_thread_fini(&helpers[i].attendant);
        }
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(work_that_comes_while_it_looks_is_done),
    CHECK_CASE(a_busy_one_ends_wherever_it_is),
};

CHECK_MAIN("rpc.attendant", cases)
