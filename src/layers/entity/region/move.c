/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/region/move.h"

#include "actor/api/mailbox.h"
#include "base/number.h"
#include "entity/kind.h"
#include "entity/region/instance.h"
#include "entity/state/lease.h"
#include "entity/state/stored.h"
#include "entity/state/transaction.h"

constexpr uint64_t MOVE_CLOSE_NS = 10 * TRP_NS_PER_S;   /* For entities to work off their mail. */
constexpr uint64_t MOVE_WAIT_NS = 2 * TRP_NS_PER_S;     /* For an entity that has only open asks or streams. */
constexpr uint64_t MOVE_HANDLER_NS = 60 * TRP_NS_PER_S; /* For a handler that serves neither a call nor a job. */
constexpr uint64_t MOVE_SLOW_NS = 100 * TRP_NS_PER_MS;  /* Other keys wait this long for a handler. */
constexpr uint64_t MOVE_POLL_NS = 2 * TRP_NS_PER_MS;
constexpr uint64_t MOVE_PAUSED_POLL_NS = 100 * TRP_NS_PER_MS;
constexpr uint64_t MOVE_REOPENED_POLL_NS = 10 * TRP_NS_PER_MS;
/* The most times that one move reopens a shard. New handlers begin each time, so there must be a bound. */
constexpr uint32_t MOVE_REOPENINGS_MAX = 3;

static void move_close(trp_local_t *local, trp_shard_t *shard)
{
    shard->state = TRP_SHARD_CLOSING;
    shard->tenure = 0;
    shard->reopened_ns = 0;
    shard->closes_ns = 0;
    shard->until_ns = trp_dispatcher_now(local->d) + MOVE_CLOSE_NS;
    trp_shard_wake(local->d, shard, 0);
}

void trp_move_begin(trp_local_t *local, trp_shard_t *shard)
{
    shard->reopenings_left = shard->state == TRP_SHARD_OPEN ? MOVE_REOPENINGS_MAX : 0;
    move_close(local, shard);
}

/* Returns the start time of the oldest handler that the move must wait for, or TRP_CLOCK_NEVER. A call that is
 * deferred without a hold may be waiting for mail, so it counts only while the shard can still take mail. */
static uint64_t move_oldest_handler(const trp_local_t *local, trp_shard_t *shard)
{
    const uint64_t now = local->d->now;
    const uint64_t until_ns = atomic_load(&local->entities->handlers_until_ns);
    const bool is_node_late = until_ns != 0 && now >= until_ns;
    const bool is_shard_late = shard->reopened_ns == 0 && now >= shard->until_ns;
    if (trp_shard_is_lost(local, shard) || is_node_late || is_shard_late) {
        return TRP_CLOCK_NEVER;
    }

    const trp_kind_extension_t *extension = &shard->region->config->extension;
    const bool may_serve = shard->reopened_ns != 0 || shard->reopenings_left > 0;
    uint64_t oldest = TRP_CLOCK_NEVER;
    TRP_LIST_FOREACH (link, &shard->entities) {
        const trp_entity_t *entity = TRP_CONTAINER_OF(link, trp_entity_t, link);
        troupe_actor_t *cell = entity->cell;

        /* A job that was cut short would run again, perhaps beside its offloaded work. */
        const bool is_consumer = entity->extra != nullptr && entity->extra->is_consumer;
        if (is_consumer || trp_clock_add(trp_handler_since(cell), MOVE_HANDLER_NS) > now) {
            oldest = trp_min(oldest, trp_handler_since(cell));
        }
        if (may_serve && extension->deferred_since != nullptr) {
            oldest = trp_min(oldest, extension->deferred_since(cell));
        }
    }

    return oldest;
}

bool trp_move_is_waiting(const trp_local_t *local, trp_shard_t *shard)
{
    return shard->closes_ns == 0 && move_oldest_handler(local, shard) <= shard->reopened_ns;
}

/* A timer or a publish may be what ends a deferred call or a stream, or empties the stash. */
static bool move_may_need_own_work(const trp_entity_t *entity)
{
    const trp_shard_t *shard = entity->shard;
    const trp_kind_extension_t *extension = &shard->region->config->extension;
    troupe_actor_t *cell = entity->cell;
    if (trp_mailbox_has_stash(cell)) {
        return true;
    }
    if (extension->deferred_since != nullptr && extension->deferred_since(cell) != TRP_CLOCK_NEVER) {
        return true;
    }

    return extension->is_busy != nullptr && extension->is_busy(cell) &&
           cell->dispatcher->now + MOVE_CLOSE_NS - MOVE_WAIT_NS < shard->until_ns;
}

bool trp_move_stops_timers(const troupe_actor_t *cell)
{
    const trp_entity_t *entity = trp_entity_of(cell);
    return (entity->shard->state == TRP_SHARD_CLOSING || trp_entity_is_winding_down(entity)) &&
           !move_may_need_own_work(entity);
}

static bool move_is_held_up_by(const trp_local_t *local, const trp_entity_t *entity, bool has_handlers)
{
    if (!has_handlers) {
        return !trp_instance_is_quiet(local, entity);
    }
    /* The shard may open again for a slow request, and the entity must then work as before. */
    return trp_handler_since(entity->cell) != TRP_CLOCK_NEVER &&
           (entity->shard->reopenings_left == 0 || !trp_handler_has_caller(entity->cell));
}

/* A single handler from before the move is no sign of endless work. Timers and entries can wait for the next owner, but
 * publishes would be lost. */
static bool move_spares_subscriptions(const trp_entity_t *entity)
{
    return entity->shard->reopenings_left == MOVE_REOPENINGS_MAX &&
           trp_handler_since(entity->cell) <= entity->shard->until_ns - MOVE_CLOSE_NS;
}

/* Runs before the move ends an entity's subscriptions, or the entity itself. A single timer may be one of a series.
 * Consumers and the followers of histories are its children. The shard itself starts a singleton, and a durable topic
 * is started by its clients. */
static void move_note_own_work(const trp_local_t *local, trp_entity_t *entity)
{
    const trp_kind_config_t *config = trp_entity_config(entity);
    troupe_actor_t *cell = entity->cell;
    const bool has_own_work =
        trp_cell_has_timers(cell) || trp_cell_children(cell) > 0 || trp_instance_is_subscribed(local->d, entity);
    if (!has_own_work || config->options.is_singleton || trp_kind_has_topics(config->kind)) {
        return;
    }

    if (!trp_entity_is_unused(local->d, entity) && trp_entity_extra(entity) != nullptr) {
        entity->extra->must_restart = true;
    }
}

/* This cannot be undone, so it is limited to the entities whose own work may be what holds up the move. */
static void move_end_own_work(trp_local_t *local, trp_shard_t *shard, bool has_handlers)
{
    const trp_topic_hooks_t *topics = &local->d->runtime->topics;
    TRP_LIST_FOREACH (link, &shard->entities) {
        trp_entity_t *entity = TRP_CONTAINER_OF(link, trp_entity_t, link);
        if (!move_is_held_up_by(local, entity, has_handlers) || move_may_need_own_work(entity) ||
            trp_entity_extra(entity) == nullptr) {
            continue;
        }

        entity->extra->holds_up_move = true;
        move_note_own_work(local, entity);
        if (topics->ended != nullptr && !move_spares_subscriptions(entity)) {
            topics->ended(topics->context, local->d, entity->cell->id);
        }
    }
}

/* Whether to stop the entity now. The wait is bounded, because the shard's other keys have no owner meanwhile. */
static bool move_entity_is_done(const trp_local_t *local, trp_entity_t *entity)
{
    const trp_shard_t *shard = entity->shard;
    const uint64_t now = local->d->now;
    if (trp_shard_is_lost(local, shard) || trp_instance_is_quiet(local, entity) ||
        (entity->cell->flags & TRP_CELL_STOPPING) != 0) {
        return true;
    }

    const bool has_work = trp_cell_has_mail(entity->cell) || trp_transaction_is_open(local, entity);
    const uint64_t early_ns = has_work ? 0 : MOVE_CLOSE_NS - MOVE_WAIT_NS;
    if (now + early_ns < shard->until_ns) {
        return false;
    }

    const char *reason = has_work ? "it has not worked off its mail in 10 s" : "it has waited too long for an answer";
    trp_stored_log(entity, TROUPE_LOG_WARN, "entity.move_forced", reason);
    return true;
}

static bool move_must_stop(const trp_local_t *local, trp_entity_t *entity)
{
    const bool is_done = move_entity_is_done(local, entity);
    if (is_done && (entity->cell->flags & TRP_CELL_STOPPING) == 0) {
        move_note_own_work(local, entity);
    }
    return is_done;
}

static void move_stop_entities(trp_local_t *local, trp_shard_t *shard, uint64_t poll_at)
{
    troupe_kind_t *kind = shard->region->config->kind;
    trp_instance_stop_each(local, shard, move_must_stop);
    if (!trp_list_is_empty(&shard->entities)) {
        trp_shard_wake(local->d, shard, poll_at);
        return;
    }

    shard->state = TRP_SHARD_ABSENT;
    trp_alarm_cancel(local->d, &shard->alarm);

    pthread_mutex_lock(&kind->entities->mutex);
    trp_shard_set_add(&kind->closed, shard->number);
    pthread_mutex_unlock(&kind->entities->mutex);
    trp_entities_poke(kind->entities);
}

/* Before it closes again, the shard answers no probes for a while, so that forwarded calls arrive and keep their
 * order. */
static void move_step_reopened(trp_local_t *local, trp_shard_t *shard, uint64_t oldest_ns)
{
    const uint64_t now = local->d->now;
    TRP_ASSERT(shard->state == TRP_SHARD_OPEN);

    if (shard->closes_ns == 0 && oldest_ns > shard->reopened_ns) {
        shard->closes_ns = now + shard->region->config->extension.linger_ns;
    }

    if (shard->closes_ns != 0 && now >= shard->closes_ns) {
        if (atomic_load(&local->entities->handlers_until_ns) != 0) {
            shard->reopenings_left = 0; /* A node that leaves has no time for further handlers. */
        }
        move_close(local, shard);
    } else {
        trp_shard_wake(local->d, shard, now + MOVE_REOPENED_POLL_NS);
    }
}

void trp_move_step(trp_local_t *local, trp_shard_t *shard)
{
    const uint64_t now = local->d->now;
    const uint64_t oldest_ns = move_oldest_handler(local, shard);
    if (shard->reopened_ns != 0) {
        move_step_reopened(local, shard, oldest_ns);
        return;
    }

    TRP_ASSERT(shard->state == TRP_SHARD_CLOSING && shard->tenure == 0);

    /* Without the database, the entities cannot work off their mail. So their time begins again when it is back. */
    const bool is_paused =
        shard->region->config->options.is_durable && !trp_shard_is_lost(local, shard) && !trp_lease_held(local, shard);
    uint64_t poll_at = now + MOVE_POLL_NS;
    if (is_paused) {
        poll_at = now + MOVE_PAUSED_POLL_NS;
        shard->until_ns = now + MOVE_CLOSE_NS;
    }

    if (now >= shard->until_ns - MOVE_CLOSE_NS + MOVE_SLOW_NS) {
        move_end_own_work(local, shard, oldest_ns != TRP_CLOCK_NEVER);
    }

    if (oldest_ns == TRP_CLOCK_NEVER) {
        move_stop_entities(local, shard, poll_at);
        return;
    }

    if (shard->reopenings_left > 0 && now >= trp_max(oldest_ns, shard->until_ns - MOVE_CLOSE_NS) + MOVE_SLOW_NS) {
        shard->reopenings_left--;
        shard->state = TRP_SHARD_OPEN;
        shard->reopened_ns = now;
        shard->until_ns = 0;
        trp_shard_begin_tenure(local, shard);
    }

    trp_shard_wake(local->d, shard, poll_at);
}
