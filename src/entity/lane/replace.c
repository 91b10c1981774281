/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/lane/replace.h"

#include <string.h>

#include <troupe/pubsub.h>

#include "base/memory.h"
#include "base/number.h"
#include "entity/lane/instance.h"
#include "entity/state/lease.h"
#include "entity/state/stored.h"
#include "entity/state/transaction.h"

#define REPLACE_DELAY_MIN_MS 100u
#define REPLACE_DELAY_MAX_MS 12800u /* A run of this length also ends the back-off. */
/* Entries are waiting for a consumer, and those that fail have a back-off of their own. */
#define REPLACE_CONSUMER_DELAY_MAX_MS 1000u

/* The message that a replacement is handling. */
typedef enum replace_input {
    REPLACE_NONE,   /* Also a notice or a message from itself, which its `start` may have caused. */
    REPLACE_ANSWER, /* It may belong to `start`, or to an endless row of asks. */
    REPLACE_WORK,   /* A timer, or a message from another sender. */
} replace_input_t;

typedef struct replace_record {
    trp_table_entry_t entry;
    trp_alarm_t alarm;
    trp_shard_t *shard;
    uint64_t epoch;
    uint32_t delay_ms;
    uint32_t used_ms; /* As in the entity. A replacement does not make its key less idle. */
    replace_input_t input;
    bool is_waiting;
    uint8_t key_size;
    char key[];
} replace_record_t;

static replace_record_t *replace_find(const trp_entity_t *entity)
{
    const troupe_text_t key = trp_entity_key(entity);
    trp_table_entry_t *entry = trp_table_find(&entity->shard->lane->failures, key.data, key.size);
    return entry != NULL ? TRP_CONTAINER_OF(entry, replace_record_t, entry) : NULL;
}

/* Whether the entity has replaced a failed one without mail, and its key may still have a record. */
static bool replace_is_unproven(const trp_entity_t *entity)
{
    return entity->extra != NULL && entity->extra->keeps_idle_time;
}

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
    replace_record_t *record = replace_find(entity);
    /* Mail that its own `start` has caused must not keep the tries going. */
    if (record != NULL && replace_is_unproven(entity)) {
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
    record->input = REPLACE_NONE;
    record->epoch = entity->shard->epoch;
    record->used_ms = trp_or(entity->used_ms, trp_entity_now_ms(d));
    if (!record->is_waiting) {
        replace_wait(d, record,
                     extra != NULL && extra->is_consumer ? REPLACE_CONSUMER_DELAY_MAX_MS
                                                         : REPLACE_DELAY_MAX_MS);
    }
}

static bool replace_is_from_others(const troupe_actor_t *cell, const trp_message_t *mail)
{
    const bool is_notice = (mail->flags & TRP_MESSAGE_SYSTEM) != 0 ||
                           mail->type == TROUPE_TYPE_PUBSUB_ACK.id ||
                           mail->type == TROUPE_TYPE_PUBLISHED.id;
    return !is_notice && (mail->sender != cell->id || (mail->flags & TRP_MESSAGE_FOREIGN) != 0);
}

static TRP_NOINLINE bool replace_may_run_unproven(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    trp_entity_t *entity = trp_entity_of(cell);
    replace_record_t *record = replace_find(entity);
    const trp_message_t *mail = cell->head;
    const bool may_run = trp_lease_may_run(d, cell);
    if (!may_run || mail == NULL || (cell->flags & TRP_CELL_BLOCKED) != 0) {
        return may_run;
    }
    if (record == NULL) {
        entity->extra->keeps_idle_time = false;
    } else if (trp_id_is_ask(mail->target)) {
        record->input = REPLACE_ANSWER;
    } else if ((mail->flags & TRP_MESSAGE_TIMER) != 0) {
        record->input = REPLACE_WORK;
        entity->used_ms = record->used_ms;
    } else if (replace_is_from_others(cell, mail)) {
        record->input = REPLACE_WORK;
        record->used_ms = trp_entity_now_ms(d); /* The key is in use, even if the handler fails. */
    }
    trp_activation_request_settle(d);
    return true;
}

bool trp_replace_may_run(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    return TRP_UNLIKELY(replace_is_unproven(trp_entity_of(cell)))
               ? replace_may_run_unproven(d, cell)
               : trp_lease_may_run(d, cell);
}

void trp_replace_settle(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    const trp_entity_t *entity = trp_entity_of(cell);
    trp_instance_settle(d, cell);
    replace_record_t *record = replace_is_unproven(entity) ? replace_find(entity) : NULL;
    if (record == NULL || entity->has_failed || trp_handler_since(cell) != TRP_CLOCK_NEVER) {
        return;
    }
    if (record->input == REPLACE_WORK) {
        replace_forget(d, record);
    } else if (record->input == REPLACE_ANSWER) {
        record->used_ms = trp_entity_now_ms(d);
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
