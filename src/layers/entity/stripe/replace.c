/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/stripe/replace.h"

#include <string.h>

#include <troupe/pubsub.h>

#include "base/memory.h"
#include "base/number.h"
#include "entity/state/lease.h"
#include "entity/state/stored.h"
#include "entity/state/transaction.h"
#include "entity/stripe/instance.h"

#define REPLACE_DELAY_MIN_MS 100u
#define REPLACE_DELAY_MAX_MS 12800u /* A run of this length also ends the back-off. */
/* Entries are waiting for a consumer, and those that fail have a back-off of their own. */
#define REPLACE_CONSUMER_DELAY_MAX_MS 1000u

/* Mail that `start` causes, such as a replay or an answer, comes in one burst. Mail this long after the first is work. */
#define REPLACE_BURST_NS (REPLACE_DELAY_MIN_MS * TRP_NS_PER_MS)

/* The life of one replacement. */
typedef struct replace_run {
    uint64_t first_mail_ns; /* 0: there was none. */
    bool has_ticked;
    bool is_working; /* The current handler resets the delay if it succeeds, */
    bool is_answer;  /* and then also makes the key less idle. */
} replace_run_t;

typedef struct replace_record {
    trp_table_entry_t entry;
    trp_alarm_t alarm;
    trp_shard_t *shard;
    uint64_t epoch;
    uint32_t delay_ms;
    uint32_t used_ms; /* As in the entity. A replacement does not make its key less idle. */
    replace_run_t run;
    bool is_waiting;
    uint8_t key_size;
    char key[];
} replace_record_t;

static replace_record_t *replace_find(const trp_entity_t *entity)
{
    const troupe_text_t key = trp_entity_key(entity);
    trp_table_entry_t *entry = trp_table_find(&entity->shard->stripe->failures, key.data, key.size);
    return TRP_CONTAINER_OR_NULL(entry, replace_record_t, entry);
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
        trp_table_remove(&record->shard->stripe->failures, &record->entry);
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
    if (trp_instance_find(record->shard->stripe, key) != NULL) { /* Mail has started it. */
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

/* NULL: there is no memory, or the stripe has a record for each entity that it may run. */
static replace_record_t *replace_add(const trp_entity_t *entity)
{
    replace_record_t *record = trp_calloc(1, sizeof(*record) + entity->key_size);
    troupe_err_t err = TROUPE_ENOMEM;
    if (record != NULL) {
        record->alarm.fn = replace_on_alarm;
        record->shard = entity->shard;
        record->key_size = entity->key_size;
        memcpy(record->key, trp_entity_key(entity).data, entity->key_size);
        err = trp_table_add(&entity->shard->stripe->failures, &record->entry, record->key,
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
    record->run = (replace_run_t){0};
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

static bool replace_end_walk(void *context TRP_UNUSED,
                             const trp_paced_subscription_t *subscription TRP_UNUSED)
{
    return false;
}

/* The mail of a consumer or a subscriber comes whatever its `start` does. */
static bool replace_is_fed(trp_dispatcher_t *d, const trp_entity_t *entity)
{
    const trp_topic_hooks_t *topics = &d->runtime->topics;
    return entity->extra->is_consumer ||
           (topics->walk != NULL && !topics->walk(d, entity->cell->id, replace_end_walk, NULL));
}

static void replace_note_mail(trp_dispatcher_t *d, trp_entity_t *entity, replace_record_t *record,
                              const trp_message_t *mail)
{
    replace_run_t *run = &record->run;
    if ((mail->flags & TRP_MESSAGE_TIMER) != 0) {
        /* A tick may only begin the work that fails. So it counts if the work of an earlier tick has ended. */
        run->is_working = run->has_ticked && !trp_cell_awaits_result(entity->cell);
        run->is_answer = false;
        run->has_ticked = true;
        return;
    }
    run->is_answer = trp_id_is_ask(mail->target);
    if (!run->is_answer && !replace_is_from_others(entity->cell, mail)) {
        return;
    }
    const bool is_first = run->first_mail_ns == 0;
    if (is_first) {
        run->first_mail_ns = d->now;
    }
    const bool counts = d->now >= run->first_mail_ns + REPLACE_BURST_NS ||
                        (!run->is_answer && replace_is_fed(d, entity));
    run->is_working = counts && !is_first;
    if (counts && !run->is_answer) {
        record->used_ms = trp_entity_now_ms(d); /* The key is in use, even if the handler fails. */
    }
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
    } else {
        replace_note_mail(d, entity, record, mail);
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
    if (record == NULL || !record->run.is_working || entity->has_failed ||
        trp_handler_since(cell) != TRP_CLOCK_NEVER) {
        return;
    }
    record->run.is_working = false;
    record->delay_ms = 0;
    if (record->run.is_answer) {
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

void trp_replace_fini(trp_dispatcher_t *d, trp_kind_stripe_t *stripe)
{
    TRP_TABLE_FOREACH (entry, &stripe->failures) {
        replace_forget(d, TRP_CONTAINER_OF(entry, replace_record_t, entry));
    }
    trp_table_fini(&stripe->failures);
}
