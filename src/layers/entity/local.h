/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The entity module's state on each dispatcher.
 *
 *     local --+-- routes of a kind: by shard, a ticket, or mail that waits for one
 *             `-- region of a kind: its shards on this dispatcher --> entities, also found by key
 *
 *     an entity's cell: head | the program's state | its args | key | trp_entity_t
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ENTITY_LOCAL_H
#define TROUPE_ENTITY_LOCAL_H

#include "actor/api/actor.h"
#include "base/map.h"
#include "base/multimap.h"
#include "base/ref_map.h"
#include "base/table.h"
#include "entity/state.h"

constexpr size_t TRP_TRANSACTION_SIZE_MAX = (size_t)8 * 1024 * 1024;
constexpr size_t TRP_TRANSACTION_KEEP_MAX = (size_t)1024 * 1024; /* A larger buffer is freed after use. */

typedef struct trp_kind_region trp_kind_region_t;
typedef struct trp_routes trp_routes_t;

/* Messages that are linked by `next`. All zero is an empty queue. */
typedef struct trp_mail_queue {
    trp_message_t *first;
    trp_message_t *last;
} trp_mail_queue_t;

static inline void trp_mail_queue_push(trp_mail_queue_t *queue, trp_message_t *message)
{
    message->next = nullptr;
    if (queue->first == nullptr) {
        queue->first = message;
    } else {
        queue->last->next = message;
    }
    queue->last = message;
}

static inline trp_message_t *trp_mail_queue_pop(trp_mail_queue_t *queue)
{
    trp_message_t *message = queue->first;
    if (message != nullptr) {
        queue->first = message->next;
    }
    return message;
}

constexpr uint32_t TRP_SHARD_SWEEPS = 4; /* How often idle entities are looked for within one idle time. */
constexpr uint32_t TRP_CROWDED_IDLE_MS = 500;

typedef enum trp_shard_state : uint8_t {
    TRP_SHARD_ABSENT = 0,
    TRP_SHARD_RESTORING, /* Takes only saved states. */
    TRP_SHARD_OPEN,
    TRP_SHARD_CLOSING, /* Takes no mail; its entities work off what they have. */
} trp_shard_state_t;

typedef struct trp_shard {
    trp_kind_region_t *region;
    uint32_t tenure; /* Valid tickets have this number; 0: none is valid. */
    uint16_t number;
    trp_shard_state_t state;
    bool is_rescanning; /* The scan reads all timers, and not only the due ones. */
    bool is_scanning;   /* The store is being asked for its timers. */
    bool has_restarted; /* No further scan needs to read the restart cells (state/restart.h). */
    uint8_t senders;    /* RESTORING: nodes whose last saved state is still to come. */
    uint64_t epoch;
    uint64_t generation; /* The writer's generation at the claim. */
    uint64_t until_ns;   /* RESTORING, CLOSING: the deadline. OPEN: when a singleton may start. */
    uint64_t due_ms;     /* When a timer of an entity that does not run may be due; 0: never. */
    uint64_t rescan_at_ns;
    uint64_t opened_ms; /* By the wall clock. */
    /* A move that waits for a slow handler opens the shard again for a while (region/move.h). */
    uint64_t reopened_ns; /* 0: it is not reopened. */
    uint64_t closes_ns;   /* That handler has ended, and the shard closes at this time; or 0. */
    uint32_t reopenings_left;
    trp_list_t entities;
    trp_alarm_t alarm;
} trp_shard_t;

struct trp_kind_region {
    const trp_kind_config_t *config;
    troupe_actor_t *host; /* The entities' parent; NULL: it has ended. */
    uint64_t front;
    uint64_t seed;
    trp_hash_table_t table; /* Holds trp_entity_slot_t. */
    trp_table_t failures;   /* The keys whose entities have failed lately (region/instance.h). */
    uint32_t number;        /* It has the shards s with s % len == number. */
    uint32_t len;
    uint16_t places[TROUPE_KIND_SHARDS]; /* Index in `shards` + 1, or 0. Saves each message a division. */
    trp_shard_t shards[];
};

static inline bool trp_region_is_running(const trp_kind_region_t *region)
{
    return region->host != nullptr && (region->host->flags & (TRP_CELL_STOPPING | TRP_CELL_RESTARTING)) == 0;
}

static inline trp_shard_t *trp_region_shard(trp_kind_region_t *region, uint32_t number)
{
    if (region->places[number] == 0) {
        return nullptr;
    }
    return &region->shards[region->places[number] - 1];
}

/* See state/transaction.h. */
typedef enum trp_guard_state : uint8_t {
    TRP_GUARD_NONE = 0,
    TRP_GUARD_WANTED,
    TRP_GUARD_STORED,
    TRP_GUARD_SUSPECT, /* Stored, and it is this entity's turn. */
} trp_guard_state_t;

/* State that only some entities need. It is allocated on first use. */
typedef struct trp_entity_extra {
    struct trp_entity *entity;
    trp_buf_t saved;              /* Without a store: its state, as a row. */
    struct entity_timer **timers; /* Durable ones; a binary heap, the earliest first. */
    struct entity_timer *firing;  /* Its handler has not succeeded yet. It is not in the heap. */
    uint32_t timers_capacity;
    uint32_t timers_len;
    /* A handler has held up the timers that were due at this time, so they overtake the mail. 0: none. */
    uint64_t overdue_ms;
    bool is_timer_queued; /* The callback that fires the first of them is on its way. */
    bool has_told_itself; /* Such a message may be waiting for a commit. */
    /* The entity does not start without mail. It exists to keep `saved` after a failure. */
    bool awaits_mail;
    bool keeps_idle_time; /* It has replaced a failed entity without mail. */
    bool holds_up_move;   /* It begins no more work of its own (region/move.h). */
    bool must_restart;    /* It had work of its own when its move began, so its next owner starts it. */
    bool is_consumer;     /* It has spawned a worker of a durable topic. */
    bool was_consumer;    /* An earlier entity of its key had done that (state/restart.h). */
    bool is_starting;     /* The handler of `start` is open. Set only if timers may have been loaded. */
    trp_guard_state_t guard;
    /* Parts that a newer program has stored, and this one cannot read (stored.h). */
    bool would_erase;
    uint16_t unknown_type;
    trp_buf_t unknown;        /* The last state, if it has such parts. */
    trp_buf_t unknown_events; /* Later events with such parts. */
    trp_ref_map_t askers;     /* Those that it has yet to answer, with their deadlines (askers.h). */
    uint32_t askers_until_prune;
    trp_alarm_t alarm;
} trp_entity_extra_t;

/* The first fields lie beside the key, and are all that delivery touches. */
typedef struct trp_entity {
    troupe_actor_t *cell;
    /* When a sweep first found the entity without new mail; the value wraps. 0: mail has come since the last
     * sweep. */
    uint32_t used_ms;
    uint8_t key_size;
    bool has_started;
    bool has_failed;
    /* The entity is deleted. While it is loading, it is about to be (state/erase.h). */
    bool is_deleted;
    trp_shard_t *shard;
    uint64_t position; /* Its messages wait until the writer confirms this position. */
    uint64_t seq;
    trp_entity_extra_t *extra;
    trp_list_link_t link; /* In its shard. */
} trp_entity_t;

static inline trp_entity_t *trp_entity_of(const troupe_actor_t *cell)
{
    return (trp_entity_t *)((uintptr_t)cell + cell->cell_size - sizeof(trp_entity_t));
}

/* The entity is not idle. */
static inline void trp_entity_touch(trp_entity_t *entity)
{
    entity->used_ms = 0;
}

static inline trp_destination_t trp_entity_destination(const troupe_entity_t *to)
{
    return (trp_destination_t){
        .space = TRP_FLOW_ENTITY, .ref.id = to->kind->id, .name = trp_view_make(to->key.data, to->key.size)};
}

/* The time after which an entity is idle. The last eighth of the limit takes new keys while the sweeps catch up. */
static inline uint32_t trp_kind_idle_ms(const trp_kind_config_t *config)
{
    const bool is_crowded =
        config->extension.evicts_idle &&
        atomic_load(&config->kind->entities_len) > config->options.entities_max - config->options.entities_max / 8;
    return is_crowded ? TRP_CROWDED_IDLE_MS : config->options.idle_ms;
}

static inline troupe_text_t trp_entity_key(const trp_entity_t *entity)
{
    return (troupe_text_t){.data = (const char *)entity - entity->key_size, .size = entity->key_size};
}

/* A second key in the entity's shard. It is longer than any entity's key. */
static inline troupe_text_t trp_entity_side_key(const trp_entity_t *entity, char out[TROUPE_ENTITY_KEY_SIZE_MAX + 1])
{
    memset(out, 0, TROUPE_ENTITY_KEY_SIZE_MAX + 1);
    memcpy(out, trp_entity_key(entity).data, entity->key_size);
    return (troupe_text_t){.data = out, .size = TROUPE_ENTITY_KEY_SIZE_MAX + 1};
}

static inline const trp_kind_config_t *trp_entity_config(const trp_entity_t *entity)
{
    return entity->shard->region->config;
}

/* The clock of `used_ms`, which is never 0. */
static inline uint32_t trp_entity_now_ms(const trp_dispatcher_t *d)
{
    return (uint32_t)(d->now / TRP_NS_PER_MS) | 1u;
}

/* Whether the entity has had no mail for its idle time, and keeps no state in memory. */
static inline bool trp_entity_is_unused(const trp_dispatcher_t *d, const trp_entity_t *entity)
{
    if (entity->used_ms == 0 || trp_entity_now_ms(d) - entity->used_ms < trp_kind_idle_ms(trp_entity_config(entity))) {
        return false;
    }
    return entity->extra == nullptr || entity->extra->saved.size == 0;
}

static inline bool trp_entity_holds_up_move(const trp_entity_t *entity)
{
    return entity->extra != nullptr && entity->extra->holds_up_move;
}

/* Whether the entity's timers must not fire, even if its shard is open. */
static inline bool trp_entity_is_winding_down(const trp_entity_t *entity)
{
    return trp_entity_holds_up_move(entity) ||
           atomic_load(&trp_entity_config(entity)->kind->entities->phase) == TRP_ENTITIES_DRAINING;
}

typedef struct trp_local {
    trp_entities_t *entities;
    trp_dispatcher_t *d;
    trp_buf_t scratch;
    trp_buf_t entry;               /* An entry or a state, while it is put together. */
    trp_log_limit_t log_limit;     /* For failures, */
    trp_log_limit_t handler_limit; /* for failed handlers, */
    trp_log_limit_t notice_limit;  /* and for the rest. */
    uint32_t tenure;               /* The last one that was given out. */

    /* keyed_message.c */
    trp_buf_t tags; /* By type id. */
    trp_map_t ids;  /* By tag. */

    uint64_t tells; /* send.c: see trp_entities_work_t. */

    /* router.c */
    size_t waiting_len;
    size_t waiting_size;
    size_t states_size; /* Bytes of sent states that no marker has confirmed yet. */
    uint64_t serial;

    /* transaction.c */
    trp_buf_t rows;            /* Written by the callback that runs, */
    trp_mail_queue_t sent;     /* and sent by it. */
    trp_list_t reads;          /* The callback's reads, which follow its rows. */
    trp_mail_queue_t deferred; /* Waiting for commits, in the order of their positions. */
    size_t deferred_size;
    troupe_err_t aborted; /* The running entity fails with this when its callback returns. */
    uint64_t position;    /* The position of this dispatcher's last append. */
    uint64_t confirmed;   /* The confirmed position whose rejections were handled here. */
    /* The highest unconfirmed position of the entities that have ended in the node's stop; 0: none. */
    uint64_t last_position;

    /* timers.c */
    trp_map_t timer_failures;
    uint64_t wall_ms;         /* When a durable timer was last armed. */
    uint64_t rescan_until_ns; /* The wall clock was set back shortly before. */
    trp_multimap_t timers;    /* The durable ones of all entities, by entity and key. */
    uint64_t timers_made;

    /* lease.c */
    trp_parking_t parking; /* Entities without a lease. */
    trp_alarm_t lease_alarm;
    uint64_t boot_read_at; /* The round in which `boot_ns` was read. */
    uint64_t boot_ns;
    bool has_durable; /* A durable entity has run here. */

    /* loader.c */
    trp_list_t loads;   /* Not yet asked for. */
    trp_list_t loaded;  /* Read, and waiting for the lease. */
    uint32_t loads_len; /* Asked for. */
    trp_alarm_t load_alarm;
    trp_list_t retries; /* Loads of entities whose predecessors have failed. */
    trp_alarm_t retry_alarm;
    uint64_t loads_begun; /* Loads of durable entities, since the start. */
    uint64_t loads_done;

    /* shard.c */
    trp_list_t due_pages; /* Pages of due timers that wait, */
    uint64_t due_after;   /* until `loads_done` has reached this. */
    uint32_t due_len;     /* Entities that were started since `due_after` was set. */
    trp_alarm_t due_alarm;

    struct {
        trp_routes_t *routes;
        trp_kind_region_t *region;
    } kinds[TRP_KINDS_MAX];
} trp_local_t;

static inline trp_local_t *trp_local_of(const trp_dispatcher_t *d)
{
    return d->ext[TRP_EXT_ENTITY];
}

/* Ends all tickets so far. */
static inline void trp_shard_begin_tenure(trp_local_t *local, trp_shard_t *shard)
{
    local->tenure = local->tenure % ((1u << TRP_TENURE_BITS) - 1) + 1;
    shard->tenure = local->tenure;
}

/* Lets the shard's alarm go off at that time at the latest. */
static inline void trp_shard_wake(trp_dispatcher_t *d, trp_shard_t *shard, uint64_t at)
{
    if (!trp_wheel_is_armed(&shard->alarm.timer) || at < shard->alarm.timer.deadline_ns) {
        trp_alarm_set(d, &shard->alarm, at);
    }
}

#endif
