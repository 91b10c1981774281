/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Atoms and the map: interning, counting, reuse of ids. */

#include <stdio.h>
#include <string.h>

#include "base/memory.h"
#include "base/random.h"
#include "pubsub/directory/intern.h"
#include "support/check.h"

static trp_view_t text(const char *bytes)
{
    return trp_view_from_string(bytes);
}

static void a_name_is_interned_once_in_its_space(void)
{
    trp_intern_t atoms;
    const trp_atom_t *a = NULL;
    const trp_atom_t *b = NULL;
    const trp_atom_t *group = NULL;
    REQUIRE_OK(trp_intern_init(&atoms, 0, 1));
    CHECK_OK(trp_intern_add(&atoms, TRP_SPACE_TOPIC, text("news"), &a));
    CHECK_OK(trp_intern_add(&atoms, TRP_SPACE_TOPIC, text("news"), &b));
    CHECK_OK(trp_intern_add(&atoms, TRP_SPACE_GROUP, text("news"), &group));
    CHECK_EQ_PTR(a, b);
    CHECK(a->id != group->id);
    CHECK_EQ_U64(trp_intern_len(&atoms), 2);
    CHECK_EQ_U64(a->hash, trp_intern_hash(&atoms, TRP_SPACE_TOPIC, text("news")));
    trp_intern_unref(&atoms, &a);
    CHECK_NULL(a);
    CHECK_OK(trp_intern_find(&atoms, TRP_SPACE_TOPIC, text("news"), &a));
    trp_intern_unref(&atoms, &a);
    trp_intern_unref(&atoms, &b);
    CHECK_ERR(trp_intern_find(&atoms, TRP_SPACE_TOPIC, text("news"), &a), TROUPE_ENOENT);
    trp_intern_unref(&atoms, &group);
    CHECK_EQ_U64(trp_intern_len(&atoms), 0);
    trp_intern_fini(&atoms);
}

static void names_have_1_to_2048_bytes_of_any_value(void)
{
    trp_intern_t atoms;
    uint8_t bytes[TRP_ATOM_SIZE_MAX + 1];
    const trp_atom_t *a = NULL;
    memset(bytes, 0, sizeof(bytes));
    REQUIRE_OK(trp_intern_init(&atoms, 0, 1));
    CHECK_ERR(trp_intern_add(&atoms, TRP_SPACE_TOPIC, trp_view_make(bytes, 0), &a), TROUPE_EINVAL);
    CHECK_ERR(
        trp_intern_add(&atoms, TRP_SPACE_TOPIC, trp_view_make(bytes, TRP_ATOM_SIZE_MAX + 1), &a),
        TROUPE_EINVAL);
    for (size_t size = 1; size <= TRP_ATOM_SIZE_MAX; size++) {
        CHECK_OK(trp_intern_add(&atoms, TRP_SPACE_TOPIC, trp_view_make(bytes, size), &a));
        CHECK_EQ_U64(a->size, size);
    }
    CHECK_EQ_U64(trp_intern_len(&atoms), TRP_ATOM_SIZE_MAX);
    trp_intern_fini(&atoms);
}

static void an_id_comes_back_late_and_with_another_generation(void)
{
    trp_intern_t atoms;
    const trp_atom_t *a = NULL;
    char name[32];
    REQUIRE_OK(trp_intern_init(&atoms, 0, 1));
    REQUIRE_OK(trp_intern_add(&atoms, TRP_SPACE_TOPIC, text("first"), &a));
    uint32_t id = a->id;
    uint32_t generation = a->generation;
    trp_intern_unref(&atoms, &a);
    uint32_t turns = 0;
    do {
        (void)snprintf(name, sizeof(name), "n%u", (unsigned)turns++);
        REQUIRE_OK(trp_intern_add(&atoms, TRP_SPACE_TOPIC, text(name), &a));
        bool is_back = a->id == id;
        CHECK(!is_back || a->generation != generation);
        CHECK_ERR(trp_intern_get(&atoms, id, generation, &(const trp_atom_t *){NULL}),
                  TROUPE_ENOENT);
        trp_intern_unref(&atoms, &a);
        if (is_back) {
            break;
        }
    } while (turns < 10000);
    CHECK_GE_U64(turns, TRP_INTERN_QUARANTINE);
    CHECK_LE_U64(turns, 2 * TRP_INTERN_QUARANTINE);
    trp_intern_fini(&atoms);
}

static void a_full_table_is_a_typed_error(void)
{
    trp_intern_t atoms;
    const trp_atom_t *a = NULL;
    char name[32];
    REQUIRE_OK(trp_intern_init(&atoms, 100, 1));
    for (uint32_t i = 0; i < 100; i++) {
        (void)snprintf(name, sizeof(name), "n%u", (unsigned)i);
        CHECK_OK(trp_intern_add(&atoms, TRP_SPACE_TOPIC, text(name), &a));
    }
    const trp_atom_t *last = a;
    CHECK_ERR(trp_intern_add(&atoms, TRP_SPACE_TOPIC, text("more"), &a), TROUPE_EFULL);
    CHECK_OK(trp_intern_add(&atoms, TRP_SPACE_TOPIC, text("n5"), &a));
    trp_intern_unref(&atoms, &last);
    CHECK_OK(trp_intern_add(&atoms, TRP_SPACE_TOPIC, text("more"), &a));
    CHECK_LE_U64(atoms.entry_len, 101);
    trp_intern_fini(&atoms);
}

#define CHURN_LEN 500u

static void names_that_come_and_go_are_all_found(void)
{
    static const trp_atom_t *held[CHURN_LEN];
    trp_intern_t atoms;
    trp_random_t random;
    char name[32];
    memset(held, 0, sizeof(held));
    trp_random_seed(&random, check_fresh_seed());
    REQUIRE_OK(trp_intern_init(&atoms, 0, trp_random_next(&random)));
    for (uint32_t i = 0; i < 50000; i++) {
        uint32_t at = (uint32_t)trp_random_below(&random, CHURN_LEN);
        (void)snprintf(name, sizeof(name), "churn.%u", (unsigned)at);
        if (held[at] != NULL) {
            const trp_atom_t *found = NULL;
            REQUIRE_OK(trp_intern_get(&atoms, held[at]->id, held[at]->generation, &found));
            REQUIRE(found == held[at] && trp_view_equal_string(trp_atom_view(found), name));
            trp_intern_unref(&atoms, &found);
            trp_intern_unref(&atoms, &held[at]);
        } else {
            REQUIRE_OK(trp_intern_add(&atoms, TRP_SPACE_TOPIC, text(name), &held[at]));
        }
    }
    for (uint32_t at = 0; at < CHURN_LEN; at++) {
        trp_intern_unref(&atoms, &held[at]);
    }
    CHECK_EQ_U64(trp_intern_len(&atoms), 0);
    trp_intern_fini(&atoms);
}

static troupe_err_t step_intern(void *user)
{
    trp_intern_t atoms;
    const trp_atom_t *a = NULL;
    char name[32];
    (void)user;
    troupe_err_t err = trp_intern_init(&atoms, 0, 1);
    for (uint32_t i = 0; i < 200 && err == TROUPE_OK; i++) {
        (void)snprintf(name, sizeof(name), "n%u", (unsigned)i);
        err = trp_intern_add(&atoms, TRP_SPACE_TOPIC, text(name), &a);
    }
    trp_intern_fini(&atoms);
    return err;
}

static void interning_survives_failing_allocations(void)
{
    CHECK_ALLOCATIONS(step_intern, NULL);
}

static void a_cache_keeps_no_name_alive_and_sees_its_id_reused(void)
{
    trp_intern_t atoms;
    trp_intern_cache_t cache = {0};
    const trp_atom_t *name = NULL;
    const trp_atom_t *copy = NULL;
    REQUIRE_OK(trp_intern_init(&atoms, 1, 1)); /* With a single id. */
    REQUIRE_OK(trp_intern_add(&atoms, TRP_SPACE_TOPIC, text("old"), &name));
    const trp_atom_t old = *name;
    copy = trp_intern_cache_get(&cache, &atoms, old.id, old.generation);
    CHECK_TRUE(copy != NULL && trp_atom_is(copy, TRP_SPACE_TOPIC, text("old")));
    trp_intern_unref(&atoms, &name);
    CHECK_EQ_U64(trp_intern_len(&atoms), 0);
    REQUIRE_OK(trp_intern_add(&atoms, TRP_SPACE_GROUP, text("new"), &name));
    CHECK_EQ_U64(name->id, old.id);
    CHECK_NULL(trp_intern_cache_get(&cache, &atoms, old.id, old.generation));
    copy = trp_intern_cache_get(&cache, &atoms, old.id, 0);
    CHECK_TRUE(copy != NULL && trp_atom_is(copy, TRP_SPACE_GROUP, text("new")));
    trp_intern_unref(&atoms, &name);
    CHECK_NULL(trp_intern_cache_get(&cache, &atoms, old.id, 0));
    CHECK_NULL(trp_intern_cache_get(&cache, &atoms, 0, 0));
    CHECK_NULL(trp_intern_cache_get(&cache, &atoms, UINT32_MAX, 1));
    CHECK_EQ_U64(cache.size, 0);
    trp_intern_cache_fini(&cache);
    trp_intern_fini(&atoms);
}

static void a_cache_that_is_full_or_has_no_memory_still_finds_each_name(void)
{
    trp_intern_t atoms;
    trp_intern_cache_t cache = {0};
    uint32_t bytes[TRP_ATOM_SIZE_MAX / sizeof(uint32_t)] = {0};
    const trp_view_t view = trp_view_make(bytes, sizeof(bytes));
    REQUIRE_OK(trp_intern_init(&atoms, 0, 1));
    for (; bytes[0] < 2000; bytes[0]++) {
        const trp_atom_t *name = NULL;
        REQUIRE_OK(trp_intern_add(&atoms, TRP_SPACE_TOPIC, view, &name));
        trp_memory_fail_after(bytes[0] % 3);
        name = trp_intern_cache_get(&cache, &atoms, name->id, 0);
        (void)trp_memory_fail_off();
        REQUIRE(name != NULL && trp_atom_is(name, TRP_SPACE_TOPIC, view));
    }
    CHECK(cache.copies.len > 400 && cache.copies.len <= 512);
    trp_intern_cache_fini(&cache);
    trp_intern_fini(&atoms);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_name_is_interned_once_in_its_space),
    CHECK_CASE(names_have_1_to_2048_bytes_of_any_value),
    CHECK_CASE(an_id_comes_back_late_and_with_another_generation),
    CHECK_CASE(a_full_table_is_a_typed_error),
    CHECK_CASE(names_that_come_and_go_are_all_found),
    CHECK_CASE(interning_survives_failing_allocations),
    CHECK_CASE(a_cache_keeps_no_name_alive_and_sees_its_id_reused),
    CHECK_CASE(a_cache_that_is_full_or_has_no_memory_still_finds_each_name),
};

CHECK_MAIN("pubsub.atoms", cases)
