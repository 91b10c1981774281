/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Room: who waits goes on when there is some, and no later than the deadline. */

#include "base/space_wait.h"

#include "base/clock.h"
#include "support/check.h"

typedef struct vessel {
    trp_space_wait_t room;
    _Atomic uint32_t level;
} vessel_t;

static bool vessel_is_full(void *context)
{
    vessel_t *vessel = context;
    return atomic_load(&vessel->level) > 0;
}

static void waiting_ends_at_the_deadline(void)
{
    vessel_t vessel = {.level = 1};
    REQUIRE_OK(trp_space_wait_init(&vessel.room));
    uint64_t begin = trp_clock_now();
    CHECK_ERR(trp_space_wait_block(&vessel.room, vessel_is_full, &vessel, 0), TROUPE_ETIMEOUT);
    CHECK_ERR(
        trp_space_wait_block(&vessel.room, vessel_is_full, &vessel, begin + 20 * TRP_NS_PER_MS),
        TROUPE_ETIMEOUT);
    CHECK_GE_U64(trp_clock_now() - begin, 20 * TRP_NS_PER_MS);
    atomic_store(&vessel.level, 0);
    CHECK_OK(trp_space_wait_block(&vessel.room, vessel_is_full, &vessel, 0));
    trp_space_wait_fini(&vessel.room);
}

#define FILLINGS 20000u

static void *empty_run(void *argument)
{
    vessel_t *vessel = argument;
    for (uint32_t i = 0; i < FILLINGS; i++) {
        while (atomic_load(&vessel->level) == 0) {
            trp_cpu_relax();
        }
        atomic_store(&vessel->level, 0);
        trp_space_wait_tell(&vessel->room);
    }
    return NULL;
}

/* A lost wake-up would wait for an hour. */
static void nobody_sleeps_through_it(void)
{
    vessel_t vessel = {.level = 0};
    pthread_t thread;
    REQUIRE_OK(trp_space_wait_init(&vessel.room));
    REQUIRE(pthread_create(&thread, NULL, empty_run, &vessel) == 0);
    for (uint32_t i = 0; i < FILLINGS; i++) {
        atomic_store(&vessel.level, 1);
        CHECK_OK(trp_space_wait_block(&vessel.room, vessel_is_full, &vessel,
                                      trp_clock_now() + 3600 * TRP_NS_PER_S));
    }
    (void)pthread_join(thread, NULL);
    trp_space_wait_fini(&vessel.room);
}

static const check_case_t cases[] = {
    CHECK_CASE(waiting_ends_at_the_deadline),
    CHECK_CASE(nobody_sleeps_through_it),
};

CHECK_MAIN("base.room", cases)
