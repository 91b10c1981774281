/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The cluster and the topic that the tests of durable topics use. Nodes 0 and 1 have a store, and node 2 has none. Each
 * test program includes it once. */

#ifndef TROUPE_SIMULATOR_TOPIC_H
#define TROUPE_SIMULATOR_TOPIC_H

#include <troupe/durable.h>
#include <troupe/entity.h>
#include <troupe/store.h>
#include <troupe/testkit.h>

#include "actor/runtime.h"
#include "durable/producer.h"
#include "support/check.h"

#define CLIENT 2u
#define TOPIC "orders"
#define PATIENCE_MS 120000u
#define ENTRIES_MAX 4096u

/* The entries that a reader or a worker has seen. The body of an entry is one number. */
typedef struct seen {
    uint32_t len;
    uint32_t len_max; /* The worker ends here; 0: never. */
    uint64_t bad_seq; /* The worker fails at this entry. */
    uint32_t bad_tries;
    uint64_t missed;
    troupe_entry_t last; /* Without its texts. */
    uint64_t seqs[ENTRIES_MAX];
    uint64_t values[ENTRIES_MAX];
} seen_t;

static troupe_sim_t *sim;
static seen_t seen;
static seen_t stored;
static troupe_consumer_options_t consumer;
static bool all_have_stores;

static inline void configure(uint32_t index, troupe_node_options_t *options, void *user TRP_UNUSED)
{
    if (index == CLIENT && !all_have_stores) {
        options->store_url = NULL;
        options->store_create = NULL;
    }
}

static inline troupe_node_t *begin(uint64_t seed)
{
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    options.seed = seed;
    options.nodes = 3;
    options.has_store = true;
    options.configure = configure;
    memset(&seen, 0, sizeof(seen));
    consumer = (troupe_consumer_options_t){.size = sizeof(consumer), .topic = TOPIC, .name = "billing"};
    REQUIRE_OK(troupe_sim_create(&options, &sim));
    REQUIRE_OK(troupe_sim_start_all(sim));
    return troupe_sim_node(sim, CLIENT);
}

static inline troupe_err_t note(const troupe_entry_t *entry, void *context)
{
    seen_t *into = context;
    if (entry->seq == into->bad_seq) {
        CHECK_EQ_U64(entry->failures, into->bad_tries);
        into->bad_tries++;
        return TROUPE_EFAILED;
    }
    REQUIRE(into->len < ENTRIES_MAX && entry->message.size >= sizeof(uint64_t));
    into->last = *entry;
    into->missed += entry->missed;
    into->seqs[into->len] = entry->seq;
    into->values[into->len++] = *(const uint64_t *)entry->message.body;
    return into->len == into->len_max ? TROUPE_EEND : TROUPE_OK;
}

static inline void send_values(troupe_producer_t *producer, uint64_t first, uint64_t last)
{
    for (uint64_t value = first; value <= last; value++) {
        REQUIRE_OK(troupe_producer_send(producer, TROUPE_TYPE_BYTES, &value, sizeof(value), PATIENCE_MS));
    }
}

/* The values equal the numbers that they must get. */
static inline void publish(troupe_node_t *node, uint64_t first, uint64_t last)
{
    troupe_producer_t *producer = NULL;
    uint64_t seq = 0;
    REQUIRE_OK(troupe_producer_open(node, TOPIC, 0, &producer));
    send_values(producer, first, last);
    CHECK_OK(troupe_producer_flush(producer, PATIENCE_MS, &seq));
    CHECK_EQ_U64(seq, last);
    troupe_producer_close(&producer);
}

static inline void read_log(troupe_node_t *node, uint64_t seq)
{
    memset(&stored, 0, sizeof(stored));
    CHECK_OK(troupe_durable_read(node, TOPIC, seq, PATIENCE_MS, note, &stored));
}

static inline void check_run(const seen_t *what, uint64_t first, uint64_t last)
{
    REQUIRE_EQ_U64(what->len, last + 1 - first);
    for (uint32_t i = 0; i < what->len; i++) {
        REQUIRE_EQ_U64(what->seqs[i], first + i);
        REQUIRE_EQ_U64(what->values[i], first + i);
    }
}

static inline void consume(troupe_node_t *node, uint64_t first, uint64_t last)
{
    memset(&seen, 0, sizeof(seen));
    seen.len_max = (uint32_t)(last + 1 - first);
    CHECK_OK(troupe_consumer_run(node, &consumer, PATIENCE_MS, note, &seen));
    check_run(&seen, first, last);
}

static inline void count_entities(void *user, const troupe_kind_info_t *info)
{
    *(uint64_t *)user += info->entities;
}

static inline uint32_t find_owner(void)
{
    for (uint32_t index = 0; index <= CLIENT; index++) {
        uint64_t entities = 0;
        if (troupe_sim_node(sim, index) != NULL) {
            troupe_kinds(troupe_sim_node(sim, index), count_entities, &entities);
        }
        if (entities > 0) {
            return index;
        }
    }
    CHECK_FAIL("the topic does not run");
    return 0;
}

static inline troupe_err_t worker_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return troupe_consumer_spawn(self, &consumer, NULL);
}

static inline troupe_err_t worker_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    CHECK(troupe_consumer_receive(self, message, note, &seen));
    return TROUPE_OK;
}

static inline void spawn_worker(troupe_node_t *node)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .name = "worker", .init = worker_init, .receive = worker_receive};
    troupe_ref_t ref;
    REQUIRE_OK(troupe_node_spawn(node, &behavior, NULL, &ref));
}

#endif
