/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The conformance suite on the simulator's database. */

#include "store/conformance.h"
#include "testkit/store/memory_store.h"

troupe_store_t *engine_create_empty(void)
{
    troupe_store_t *store = NULL;
    REQUIRE_OK(trp_memory_store_create(1, &store));
    return store;
}

troupe_store_t *engine_restart(troupe_store_t *store)
{
    return store;
}

static const check_case_t cases[] = {
    CONFORMANCE_CASES CHECK_CASE(a_shard_has_one_owner_among_writers),
    CHECK_CASE(a_swap_needs_the_present_seq),
};

CHECK_MAIN("store.memory", cases)
