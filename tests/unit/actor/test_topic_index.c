/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The tests that keep senders away from the throttles' mutex must never hide a throttle. */

#include "actor/flow/sender/topic_index.h"

#include <stdio.h>

#include "base/random.h"
#include "support/check.h"

#define OWNERS 64u

static trp_topic_index_t topic_index;

/* Up to six tokens of the alphabet. */
static trp_view_t random_name(trp_random_t *random, const char *alphabet, char ret_name[12])
{
    const size_t len = 1 + (size_t)trp_random_below(random, 6);
    for (size_t i = 0; i < len; i++) {
        ret_name[2 * i] = alphabet[trp_random_below(random, strlen(alphabet))];
        ret_name[2 * i + 1] = '.';
    }
    return trp_view_make(ret_name, 2 * len - 1);
}

static void note_found(void *is_found, trp_topic_entries_t *owner TRP_UNUSED)
{
    *(bool *)is_found = true;
}

static void the_filter_agrees_with_a_search_while_patterns_come_and_go(void)
{
    trp_topic_entries_t owners[OWNERS] = {0};
    trp_random_t random;
    char name[12];
    uint32_t mistakes = 0;
    uint32_t crowded = 0;
    trp_random_seed(&random, check_seed());
    for (uint32_t step = 0; step < 20000; step++) {
        /* Few patterns and many take turns, so that the list of shapes overflows and recovers. */
        const uint32_t at = (uint32_t)trp_random_below(&random, OWNERS);
        trp_topic_index_remove(&topic_index, &owners[at]);
        if (step / 1000 % 2 == 0 || at < 8) {
            const trp_destination_t by = {TRP_FLOW_PATTERN, .name = random_name(&random, "abc*", name)};
            trp_topic_index_add(&topic_index, &owners[at], &by);
        }
        bool is_found = false;
        const trp_destination_t to = {TRP_FLOW_TOPIC, .name = random_name(&random, "abc", name)};
        trp_topic_index_search(&topic_index, &(trp_topic_search_t){&to, 1, note_found, &is_found});
        const bool may_match = trp_topic_index_may_match(&topic_index, to.name);
        const bool is_crowded = atomic_load(&topic_index.unlisted_len) > 0;
        REQUIRE(may_match || !is_found);
        mistakes += may_match && !is_found && !is_crowded ? 1 : 0;
        crowded += is_crowded ? 1 : 0;
    }
    CHECK_LE_U64(mistakes, 100);
    CHECK(crowded > 1000 && crowded < 19000);
    for (uint32_t i = 0; i < OWNERS; i++) {
        trp_topic_index_remove(&topic_index, &owners[i]);
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(topic_index.filter.counts); i++) {
        REQUIRE(atomic_load(&topic_index.filter.counts[i]) == 0);
    }
    CHECK_EQ_U64(atomic_load(&topic_index.unlisted_len), 0);
}

static void a_key_stays_in_the_filter_while_any_of_its_many_owners_does(void)
{
    static trp_key_filter_t filter;
    const uint64_t key = trp_hash_u64(1);
    for (uint32_t i = 0; i < 1000; i++) {
        trp_key_filter_count(&filter, key, 1);
        REQUIRE(trp_key_filter_may_have(&filter, key));
    }
    for (uint32_t i = 1; i < 1000; i++) {
        trp_key_filter_count(&filter, key, -1);
        REQUIRE(trp_key_filter_may_have(&filter, key));
    }
    CHECK_FALSE(trp_key_filter_may_have(&filter, trp_hash_u64(2)));
}

static const check_case_t cases[] = {
    CHECK_CASE(the_filter_agrees_with_a_search_while_patterns_come_and_go),
    CHECK_CASE(a_key_stays_in_the_filter_while_any_of_its_many_owners_does),
};

CHECK_MAIN("actor.topic_index", cases)
