/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/lane/replace.h"

#include <string.h>

#include "base/memory.h"
#include "base/number.h"
#include "entity/lane/instance.h"
#include "entity/state/stored.h"
#include "entity/state/transaction.h"

#define REPLACE_DELAY_MIN_MS 100u
#define REPLACE_DELAY_MAX_MS 12800u /* A run of this length also ends the back-off. */
/* Entries are waiting for a consumer, and those that fail have a back-off of their own. */
#define REPLACE_CONSUMER_DELAY_MAX_MS 1000u

typedef struct replace_record {
    trp_table_entry_t entry;
    trp_alarm_t alarm;
    trp_shard_t *shard;
    uint64_t epoch;
    uint32_t delay_ms;
    uint32_t used_ms; /* As in the entity. A replacement does not make its key less idle. */
    bool is_waiting;
    uint8_t key_size;
    char key[];
} replace_record_t;

static void replace_forget(trp_dispatcher_t *d, replace_record_t *record)
{
    if (record != NULL) {
        trp_alarm_cancel(d, &record->alarm);
        trp_table_remove(&record->shard->lane->failures, &record->entry);
        trp_free(record);
    }
}

static void replace_wait(trp_dispatcher_t *d, replace_record_t *record, uint32_t delay_max_ms)
{
    record->delay_ms =
        (uint32_t)trp_min(trp_or(2 * record->delay_ms, REPLACE_DELAY_MIN_MS), delay_max_ms);
    record->is_waiting = true;
    trp_alarm_set(d, &record->alarm, d->now + trp_clock_from_ms(record->delay_ms));
}

static troupe_err_t replace_start(trp_local_t *local, const replace_record_t *record)
{
    const troupe_text_t key = {record->key, record->key_size};
    trp_entity_t *entity = NULL;
    if (trp_instance_find(record->shard->lane, key) != NULL) { /* Mail has started it. */
        return TROUPE_OK;
    }
    const troupe_err_t err = trp_instance_start(local, record->shard, key, &entity);
    if (err == TROUPE_OK && trp_entity_extra(entity) != NULL) {
        entity->extra->keeps_idle_time = true;
        entity->used_ms = record->used_ms;
    }
    return err;
}

static void replace_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    replace_record_t *record = TRP_CONTAINER_OF(alarm, replace_record_t, alarm);
    const trp_shard_t *shard = record->shard;
    if (!record->is_waiting || shard->state != TRP_SHARD_OPEN || shard->epoch != record->epoch) {
        replace_forget(d, record);
    } else if (replace_start(trp_local_of(d), record) != TROUPE_OK) {
        replace_wait(d, record, REPLACE_DELAY_MAX_MS);
    } else {
        record->is_waiting = false;
        trp_alarm_set(d, alarm, d->now + trp_clock_from_ms(REPLACE_DELAY_MAX_MS));
    }
}

/* NULL: there is no memory, or the lane has a record for each entity that it may run. */
static replace_record_t *replace_add(const trp_entity_t *entity)
{
    replace_record_t *record = trp_calloc(1, sizeof(*record) + entity->key_size);
    troupe_err_t err = TROUPE_ENOMEM;
    if (record != NULL) {
        record->alarm.fn = replace_on_alarm;
        record->shard = entity->shard;
        record->key_size = entity->key_size;
        memcpy(record->key, trp_entity_key(entity).data, entity->key_size);
        err = trp_table_add(&entity->shard->lane->failures, &record->entry, record->key,
                            record->key_size);
    }
    if (err != TROUPE_OK) {
        trp_stored_report(entity, "successor", entity->seq, err);
        trp_free(record);
        return NULL;
    }
    return record;
}

static void replace_plan(trp_dispatcher_t *d, trp_entity_t *entity)
{
    const trp_entity_extra_t *extra = entity->extra;
    const troupe_text_t key = trp_entity_key(entity);
    trp_table_entry_t *entry = trp_table_find(&entity->shard->lane->failures, key.data, key.size);
    replace_record_t *record =
        entry != NULL ? TRP_CONTAINER_OF(entry, replace_record_t, entry) : NULL;
    if (record != NULL) { /* Mail that its own `start` has caused must not keep the tries going. */
        entity->used_ms = record->used_ms;
    }
    /* The shard itself starts a singleton again. A state in memory passes to a successor at once. */
    if (!entity->has_failed || (extra != NULL && extra->saved.size > 0) ||
        (!entity->has_started && record == NULL) ||
        trp_entity_config(entity)->options.is_singleton || entity->shard->state != TRP_SHARD_OPEN ||
        trp_entity_is_unused(d, entity)) {
        replace_forget(d, record);
        return;
    }
    if (record == NULL && (record = replace_add(entity)) == NULL) {
        return;
    }
    record->epoch = entity->shard->epoch;
    record->used_ms = trp_or(entity->used_ms, trp_entity_now_ms(d));
    if (!record->is_waiting) {
        replace_wait(d, record,
                     extra != NULL && extra->is_consumer ? REPLACE_CONSUMER_DELAY_MAX_MS
                                                         : REPLACE_DELAY_MAX_MS);
    }
}

void trp_replace_ended(trp_dispatcher_t *d, troupe_actor_t *cell, troupe_err_t reason)
{
    if (trp_cell_is_stateful(cell)) {
        trp_transaction_settle(d, cell);
    }
    replace_plan(d, trp_entity_of(cell));
    trp_instance_ended(d, cell, reason);
}

void trp_replace_fini(trp_dispatcher_t *d, trp_kind_lane_t *lane)
{
    TRP_TABLE_FOREACH (entry, &lane->failures) {
        replace_forget(d, TRP_CONTAINER_OF(entry, replace_record_t, entry));
    }
    trp_table_fini(&lane->failures);
}
