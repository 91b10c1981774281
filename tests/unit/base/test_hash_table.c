/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The open-addressed table, and the map of numbers on it. */

#include "base/hash_table.h"

#include "base/map.h"
#include "base/memory.h"
#include "base/random.h"
#include "support/check.h"

#define KEYS_LEN 300u

/* A slot is its key. Hashes lie just before the end of any table, so runs are long and wrap. */
static uint64_t hash_of(const void *slot, const void *context)
{
    (void)context;
    return UINT64_MAX - *(const uint32_t *)slot % 7;
}

static bool matches(const void *slot, const void *key)
{
    return *(const uint32_t *)slot == *(const uint32_t *)key;
}

static const trp_hash_kind_t kind = {sizeof(uint32_t), sizeof(uint32_t), hash_of, false};

static uint32_t *find(const trp_hash_table_t *table, uint32_t key)
{
    return trp_hash_table_find(table, &kind, hash_of(&key, NULL), matches, &key);
}

static troupe_err_t add(trp_hash_table_t *table, uint32_t key)
{
    troupe_err_t err = trp_hash_table_reserve(table, &kind, table->len + 1, NULL);
    if (err == TROUPE_OK) {
        *(uint32_t *)trp_hash_table_add(table, &kind, hash_of(&key, NULL)) = key;
    }
    return err;
}

static void keys_that_collide_and_wrap_survive_removals(void)
{
    bool is_in[KEYS_LEN + 1] = {false};
    trp_hash_table_t table = {0};
    trp_random_t random;
    size_t len = 0;
    trp_random_seed(&random, check_fresh_seed());
    for (uint32_t i = 0; i < 20000; i++) {
        uint32_t key = 1 + (uint32_t)trp_random_below(&random, KEYS_LEN);
        uint32_t *slot = find(&table, key);
        REQUIRE_EQ_U64(slot != NULL, is_in[key]);
        if (slot != NULL) {
            trp_hash_table_remove(&table, &kind, slot, NULL);
        } else {
            REQUIRE_OK(add(&table, key));
        }
        is_in[key] = !is_in[key];
        len = is_in[key] ? len + 1 : len - 1;
        REQUIRE_EQ_U64(table.len, len);
        CHECK_LE_U64(2 * len, trp_hash_table_capacity(&table));
    }
    trp_hash_table_fini(&table);
}

static troupe_err_t fill(void *user)
{
    trp_hash_table_t table = {0};
    troupe_err_t err = TROUPE_OK;
    (void)user;
    while (err == TROUPE_OK && table.len < KEYS_LEN) {
        err = add(&table, (uint32_t)table.len + 1);
    }
    for (uint32_t key = 1; key <= KEYS_LEN; key++) {
        CHECK_EQ_U64(find(&table, key) != NULL, key <= table.len);
    }
    trp_hash_table_fini(&table);
    return err;
}

static void a_table_that_cannot_grow_keeps_its_entries(void)
{
    CHECK_ALLOCATIONS(fill, NULL);
}

static void the_map_holds_what_was_put_and_not_removed(void)
{
    static uint64_t truth[1000];
    trp_map_t map;
    trp_random_t random;
    memset(truth, 0, sizeof(truth));
    trp_random_seed(&random, check_fresh_seed());
    trp_map_init(&map);
    for (uint32_t i = 0; i < 100000; i++) {
        uint64_t key = 1 + trp_random_below(&random, 999);
        uint64_t value = 1 + trp_random_below(&random, 1000000);
        if (trp_random_below(&random, 2) == 0) {
            uint64_t removed = 0;
            CHECK_EQ_U64(trp_map_remove(&map, key, &removed), truth[key] != 0);
            CHECK_EQ_U64(removed, truth[key]);
            truth[key] = 0;
        } else {
            REQUIRE_OK(trp_map_put(&map, key, value));
            truth[key] = value;
        }
    }
    size_t len = 0;
    for (uint64_t key = 1; key < 1000; key++) {
        const uint64_t *found = trp_map_find(&map, key);
        CHECK_EQ_U64(found != NULL ? *found : 0, truth[key]);
        len += truth[key] != 0 ? 1 : 0;
    }
    CHECK_EQ_U64(map.len, len);
    TRP_MAP_FOREACH (entry, &map) {
        CHECK_EQ_U64(entry->value, truth[entry->key]);
        len--;
    }
    CHECK_EQ_U64(len, 0);
    trp_map_fini(&map);
}

static const check_case_t cases[] = {
    CHECK_CASE(keys_that_collide_and_wrap_survive_removals),
    CHECK_CASE(a_table_that_cannot_grow_keeps_its_entries),
    CHECK_CASE(the_map_holds_what_was_put_and_not_removed),
};

CHECK_MAIN("base.hash_table", cases)
