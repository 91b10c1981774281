/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The conformance case with a whole node: a durable topic's retention removes rows from the engine. */

#include <troupe/durable.h>
#include <troupe/node.h>

#include "store/conformance.h"

#define TOPIC "orders"
#define ENTRIES_LEN 10000u /* Retention needs several steps for so many. */
#define WAIT_MS 30000u

static troupe_store_t *engine;
static troupe_store_t original; /* The engine's own functions. */
static uint64_t shard;

static troupe_err_t commit_and_note_shard(troupe_store_t *store, const troupe_store_batch_t *batch, uint64_t *ret_turn)
{
    for (size_t i = 0; i < batch->len; i++) {
        if (batch->rows[i].op == TROUPE_STORE_APPEND) {
            shard = batch->rows[i].shard;
        }
    }
    return original.commit(store, batch, ret_turn);
}

static void keep(troupe_store_t *store TRP_UNUSED)
{
}

/* The engine outlives the node, so that the case can read its rows. */
static troupe_err_t lend_engine(const char *url TRP_UNUSED, troupe_store_t **ret_store)
{
    original = *engine;
    engine->commit = commit_and_note_shard;
    engine->destroy = keep;
    *ret_store = engine;
    return TROUPE_OK;
}

static uint64_t oldest_seq(troupe_node_t *node)
{
    uint64_t seq = 0;
    CHECK_OK(troupe_durable_find(node, TOPIC, 0, WAIT_MS, &seq));
    return seq;
}

void retention_removes_the_rows_of_a_long_topic(void)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    troupe_producer_t *producer = NULL;
    engine = engine_create_empty();
    options.store_url = "lent";
    options.store_create = lend_engine;
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_producer_open(node, TOPIC, 0, &producer));
    for (uint32_t i = 0; i < ENTRIES_LEN; i++) {
        REQUIRE_OK(troupe_producer_send(producer, TROUPE_TYPE_TEXT, "tea", 3, WAIT_MS));
    }
    CHECK_OK(troupe_producer_flush(producer, WAIT_MS, NULL));
    troupe_producer_close(&producer);

    CHECK_OK(troupe_durable_retain(node, TOPIC, 0, 6, WAIT_MS));
    CHECK_EVENTUALLY(oldest_seq(node) == ENTRIES_LEN - 1, WAIT_MS);
    CHECK_OK(troupe_node_stop(node, WAIT_MS));
    troupe_node_destroy(&node);
    CHECK_STR(show_page(engine, QUERY(LOG, .shard = shard, .key = TEXT(TOPIC))), "orders/#9999=tea orders/#10000=tea");
    original.destroy(engine);
}
