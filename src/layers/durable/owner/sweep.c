/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Deletes obsolete cells, page by page. */

#include "durable/owner/sweep.h"

#include "entity/fence/rows.h"
#include "entity/state/journal.h"

constexpr uint32_t SWEEP_PAGE_LEN = 1000;
constexpr uint32_t SWEEP_PAGE_SIZE = 2 * 1024 * 1024;
constexpr size_t SWEEP_NAME_SIZE_MAX = 32; /* A cell with a longer name is damaged. */

static troupe_err_t sweep_take_page(troupe_actor_t *self, void *state, trp_view_t rows, bool is_full, void *context);

static troupe_err_t sweep_read(trp_durable_topic_t *topic, trp_durable_sweep_t *sweep, trp_view_t from)
{
    const troupe_store_query_t query = {
        .range = TROUPE_STORE_CELLS,
        .from = {.shard = sweep->shard, .key = trp_durable_text(topic->gauge.topic), .name = trp_durable_text(from)},
        .len_max = SWEEP_PAGE_LEN,
        .size_max = SWEEP_PAGE_SIZE};
    return trp_journal_read_partly(topic->self, &query, sweep_take_page, sweep);
}

static troupe_err_t sweep_end(trp_durable_topic_t *topic, trp_durable_sweep_t *sweep, bool is_whole)
{
    const trp_durable_sweep_rule_t *rule = sweep->rule;
    sweep->rule = nullptr;
    return rule->end(topic, is_whole);
}

/* Goes on behind all names that begin with `prefix`. */
static troupe_err_t sweep_read_after(trp_durable_topic_t *topic, trp_durable_sweep_t *sweep, trp_view_t prefix)
{
    while (prefix.size > 0 && prefix.data[prefix.size - 1] == UINT8_MAX) {
        prefix.size--;
    }
    if (prefix.size == 0 || prefix.size > SWEEP_NAME_SIZE_MAX) {
        return sweep_end(topic, sweep, false);
    }

    uint8_t next[SWEEP_NAME_SIZE_MAX];
    memcpy(next, prefix.data, prefix.size);
    next[prefix.size - 1]++;
    return sweep_read(topic, sweep, trp_view_make(next, prefix.size));
}

static troupe_err_t sweep_take_page(troupe_actor_t *self, void *state, trp_view_t rows, bool is_full, void *context)
{
    trp_durable_topic_t *topic = state;
    trp_durable_sweep_t *sweep = context;
    trp_view_t last_name = {};
    bool has_deleted = false;

    for (troupe_store_row_t cell; trp_rows_take(&rows, &cell);) {
        trp_durable_sweep_verdict_t verdict = TRP_DURABLE_SWEEP_KEEP;
        TROUPE_TRY(sweep->rule->judge(topic, &cell, &verdict));
        if (verdict == TRP_DURABLE_SWEEP_END) {
            return sweep_end(topic, sweep, true);
        }
        if (verdict == TRP_DURABLE_SWEEP_DELETE) {
            troupe_store_row_t row = {
                .op = TROUPE_STORE_DELETE, .shard = sweep->shard, .key = cell.key, .name = cell.name};
            TROUPE_TRY(trp_journal_write(self, &row));
            has_deleted = true;
        }
        last_name = trp_durable_view(cell.name);
    }

    if (!is_full) {
        return sweep_end(topic, sweep, true);
    }

    /* A corrupt page is full although it has no cell. Its empty name ends the sweep. */
    if (!has_deleted && sweep->rule->group_size > 0) {
        last_name.size = trp_min(last_name.size, sweep->rule->group_size);
    }
    return sweep_read_after(topic, sweep, last_name);
}

troupe_err_t trp_durable_sweep_begin(trp_durable_topic_t *topic, trp_durable_sweep_t *sweep,
                                     const trp_durable_sweep_rule_t *rule, uint64_t shard, trp_view_t from)
{
    if (trp_durable_sweep_is_running(sweep)) {
        return TROUPE_OK;
    }

    *sweep = (trp_durable_sweep_t){.rule = rule, .shard = shard};
    return sweep_read(topic, sweep, from);
}
