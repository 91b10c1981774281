/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The table of peers, beside a plain array that says what must be in it. */

#include "gateway/udp/peer_table.h"

#include "base/hash.h"
#include "base/memory.h"
#include "base/random.h"
#include "support/check.h"

#define PEERS_LEN 5000u

typedef struct peer {
    uint64_t key;
    bool is_in;
} peer_t;

static peer_t peers[PEERS_LEN];

static bool peer_is(const void *peer, const void *key)
{
    return ((const peer_t *)peer)->key == *(const uint64_t *)key;
}

/* `spread` keeps only so many bits of the hash: the fewer, the more collide. */
static uint64_t hash_of(uint64_t key, uint64_t spread)
{
    return trp_hash_u64(key) & spread;
}

static void check_all(const trp_peer_table_t *table, uint64_t spread)
{
    for (uint64_t i = 0; i < PEERS_LEN; i++) {
        const void *found = trp_peer_table_find(table, hash_of(i, spread), peer_is, &i);
        CHECK_EQ_PTR(found, peers[i].is_in ? &peers[i] : NULL);
    }
}

static void peer_toggle(trp_peer_table_t *table, uint64_t at, uint64_t spread)
{
    peer_t *peer = &peers[at];
    if (peer->is_in) {
        trp_peer_table_remove(table, hash_of(peer->key, spread), peer);
    } else {
        REQUIRE_OK(trp_peer_table_reserve(table));
        trp_peer_table_add(table, hash_of(peer->key, spread), peer);
    }
    peer->is_in = !peer->is_in;
}

static void come_and_go(uint64_t spread, uint64_t len)
{
    trp_peer_table_t table = {NULL, 0, 0};
    trp_random_t random;
    size_t in = 0;
    trp_random_seed(&random, check_fresh_seed());
    for (uint64_t i = 0; i < PEERS_LEN; i++) {
        peers[i] = (peer_t){i, false};
    }
    for (uint64_t i = 0; i < len; i++) {
        uint64_t at = trp_random_below(&random, PEERS_LEN);
        peer_toggle(&table, at, spread);
        in = peers[at].is_in ? in + 1 : in - 1;
        REQUIRE_EQ_U64(table.len, in);
    }
    check_all(&table, spread);
    trp_hash_table_fini(&table);
}

static void who_comes_and_goes_is_found_while_there(void)
{
    int64_t before = trp_memory_live();
    come_and_go(UINT64_MAX, check_count(100000, 2000000));
    CHECK_EQ_I64(trp_memory_live(), before);
}

static void peers_that_collide_are_told_apart(void)
{
    come_and_go(0x3f, check_count(10000, 100000));
    come_and_go(0, 1000);
}

static void a_flood_leaves_a_small_table(void)
{
    trp_peer_table_t table = {NULL, 0, 0};
    for (uint64_t i = 0; i < PEERS_LEN; i++) {
        peers[i] = (peer_t){i, false};
        peer_toggle(&table, i, UINT64_MAX);
    }
    CHECK_EQ_U64(trp_hash_table_capacity(&table), 8192);
    for (uint64_t i = 0; i < PEERS_LEN; i++) {
        peer_toggle(&table, i, UINT64_MAX);
    }
    CHECK_EQ_U64(table.len, 0);
    CHECK_LE_U64(trp_hash_table_capacity(&table), 64);
    trp_hash_table_fini(&table);
}

/* Growing fails as a whole; what can't shrink stays. */
static void without_memory_the_table_stays_as_it_is(void)
{
    trp_peer_table_t table = {NULL, 0, 0};
    trp_memory_fail_after(0);
    CHECK_ERR(trp_peer_table_reserve(&table), TROUPE_ENOMEM);
    (void)trp_memory_fail_off();
    for (uint64_t i = 0; i < PEERS_LEN; i++) {
        peers[i] = (peer_t){i, false};
        peer_toggle(&table, i, UINT64_MAX);
    }
    trp_memory_fail_after(0);
    for (uint64_t i = 0; i < PEERS_LEN; i++) {
        peer_toggle(&table, i, UINT64_MAX);
    }
    CHECK_GT_U64(trp_memory_fail_off(), 0);
    CHECK_EQ_U64(trp_hash_table_capacity(&table), 8192);
    check_all(&table, UINT64_MAX);
    trp_hash_table_fini(&table);
}

static void nobody_is_in_an_empty_table(void)
{
    trp_peer_table_t table = {NULL, 0, 0};
    uint64_t key = 7;
    CHECK_NULL(trp_peer_table_find(&table, 7, peer_is, &key));
    trp_hash_table_fini(&table);
}

static const check_case_t cases[] = {
    CHECK_CASE(nobody_is_in_an_empty_table),
    CHECK_CASE(who_comes_and_goes_is_found_while_there),
    CHECK_CASE(peers_that_collide_are_told_apart),
    CHECK_CASE(a_flood_leaves_a_small_table),
    CHECK_CASE(without_memory_the_table_stays_as_it_is),
};

CHECK_MAIN("gateway.peer_table", cases)
