/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The state of a hub, and of its shard on each dispatcher. See src/layers/hub/README.md.
 *
 * Thread rule: an open hub is immutable except for its atomics; a shard belongs to its dispatcher. */

#ifndef TROUPE_HUB_STATE_H
#define TROUPE_HUB_STATE_H

#include <troupe/hub.h>
#include <troupe/inbox.h>
#include <troupe/topics.h>

#include "base/latch.h"
#include "base/table.h"
#include "gateway/shard.h"
#include "hub/connection/routes.h"

constexpr uint32_t TRP_HUB_TOPIC_SIZE = 128;

typedef enum trp_hub_counter {
    TRP_HUB_CONNECTIONS,
    TRP_HUB_REQUESTS,
    TRP_HUB_SUCCEEDED,
    TRP_HUB_REJECTED,
    TRP_HUB_ABANDONED,
    TRP_HUB_REFUSED,
    TRP_HUB_BROADCASTS,
    TRP_HUB_DELIVERIES,
    TRP_HUB_UNDELIVERED,
    TRP_HUB_DROPPED,
    TRP_HUB_CUT,
    TRP_HUB_FLOODS,
    TRP_HUB_ERRORS, /* One for each troupe_hub_error_t. */
    TRP_HUB_COUNTER_LEN = TRP_HUB_ERRORS + TROUPE_HUB_ERROR_LEN
} trp_hub_counter_t;

/* The types of the hub's messages. */
typedef enum trp_hub_mail {
    TRP_HUB_MAIL_BROADCAST, /* To shard actors; from threads and entities to the root actor. */
    TRP_HUB_MAIL_EXPECT,    /* To the root actor, as the next two: broadcast/receipt.h. */
    TRP_HUB_MAIL_REPORT,
    TRP_HUB_MAIL_OVERDUE,
    TRP_HUB_MAIL_WATCH, /* To the sync actor, as the next. */
    TRP_HUB_MAIL_UNWATCH,
    TRP_HUB_MAIL_PRESENCE, /* From the sync actor to watchers. */
    TRP_HUB_MAIL_RECEIPT,  /* To the program. */
    TRP_HUB_MAIL_RESUME,   /* Between a connection and its shard actor: history/replays.h. */
    TRP_HUB_MAIL_WAKE,     /* To connections, as the next: check the queue. */
    TRP_HUB_MAIL_TEXT,     /* Client input for a connection with a sink. */
    TRP_HUB_MAIL_LEN
} trp_hub_mail_t;

/* A shard's reusable buffers, so that a message needs no allocation. */
typedef enum trp_hub_buffer {
    TRP_HUB_BUFFER_REQUEST, /* As JSON, while it is handled. */
    TRP_HUB_BUFFER_DATA,    /* This and the next three are scratch space within one call. */
    TRP_HUB_BUFFER_BROADCAST,
    TRP_HUB_BUFFER_JOINED,
    TRP_HUB_BUFFER_PACKED,
    TRP_HUB_BUFFER_TARGET, /* The target and the frames of a series: broadcast/fanout.h. */
    TRP_HUB_BUFFER_SERIES,
    TRP_HUB_BUFFER_LEN
} trp_hub_buffer_t;

/* The kind of thread that walks target sets: see broadcast/target_index.h. */
typedef enum trp_hub_walker { TRP_HUB_OWNER, TRP_HUB_VISITOR, TRP_HUB_WALKER_LEN } trp_hub_walker_t;

typedef struct trp_hub_shard {
    alignas(TRP_CACHE_LINE) troupe_hub_t *hub;
    trp_dispatcher_t *d;
    troupe_ref_t shard_actor; /* None: no connections live here. Immutable once the hub is open. */
    /* Held by the owner to change target sets, and by visitors to read them. */
    pthread_mutex_t mutex;
    trp_table_t target_sets;
    trp_list_t logins; /* connection/logins.h */
    uint32_t changes_len;
    uint64_t rechecks;   /* These three: recheck.h. */
    uint64_t recheck_ns; /* The next one begins no sooner. */
    trp_alarm_t recheck_alarm;
    const troupe_actor_t *shard_actor_cell; /* NULL: it has not begun, or has ended. */
    trp_parking_t senders;                  /* broadcast/publish.h */
    uint64_t walks[TRP_HUB_WALKER_LEN];
    trp_gateway_flusher_t series;
    uint32_t series_len;
    trp_list_t lagging; /* broadcast/fanout.h */
    trp_alarm_t lag_alarm;
    trp_log_limit_t log_limit;
    /* Clients cause the records of invalid requests, which must not hide the others. */
    trp_log_limit_t invalid_log_limit;
    trp_buf_t buffers[TRP_HUB_BUFFER_LEN];
    _Atomic uint64_t counters[TRP_HUB_COUNTER_LEN];
} trp_hub_shard_t;

struct troupe_hub {
    trp_node_cleanup_t cleanup;
    trp_runtime_t *runtime;
    troupe_hub_options_t options; /* With their defaults. */
    char errors[TROUPE_HUB_ERROR_LEN][TROUPE_HUB_NAME_SIZE_MAX + 1];
    trp_hub_routes_t routes;
    _Atomic(const trp_hub_more_routes_t *) more_routes;
    struct trp_hub_presence *presence; /* NULL: no group has presence. */
    troupe_behavior_t behavior;        /* The connections' behavior. */
    troupe_type_t types[TRP_HUB_MAIL_LEN];
    char topic_name[TRP_HUB_TOPIC_SIZE];
    troupe_topic_t topic;
    struct trp_bridge *bridge; /* NULL: no backplane; broadcasts travel over the cluster. */
    troupe_port_t *port;
    _Atomic uint32_t users; /* The node, and the calls that run. The last one closes the port. */
    bool is_released;       /* See trp_hubs_release. */
    troupe_hub_t *released_before;
    troupe_ref_t root_actor;
    uint32_t shard_actors_len;
    _Atomic uint32_t unready; /* Actors that the opener still waits for. */
    _Atomic bool is_open;     /* troupe_hub_open has succeeded. */
    trp_latch_t ready;
    _Atomic uint64_t tokens; /* The last receipt token. */
    uint32_t shards_len;
    trp_hub_shard_t shards[]; /* By dispatcher. */
};

/* Iterates over the node's open hubs. Pass NULL for the first; returns NULL after the last. Any thread. */
const troupe_hub_t *trp_hub_next(trp_runtime_t *runtime, const troupe_hub_t *hub);

/* Under troupe_main, a stopped node is freed when its last port closes. This lets the hubs' ports close. A program
 * never closes a hub, so its threads may still call one. The hubs' structs therefore stay, and such calls get ESTOPPED. */
void trp_hubs_release(trp_runtime_t *runtime);

/* Keeps the hub's node until trp_hub_leave. NULL: the hub has been released. */
troupe_hub_t *trp_hub_enter(const troupe_hub_t *hub);
void trp_hub_leave(troupe_hub_t *const *hub_p);

/* Begins a public function that any thread may call. It returns from that function if the hub cannot be used. */
#define TRP_HUB_ENTER(hub)                                                                                             \
    TRP_REFUSE_NULL(nullptr, hub);                                                                                     \
    TRP_CLEANUP(trp_hub_leave) troupe_hub_t *const entered = trp_hub_enter(hub);                                       \
    if (entered == nullptr) {                                                                                          \
        return TROUPE_ESTOPPED;                                                                                        \
    }                                                                                                                  \
    TRP_REFUSE_FORKED(entered->runtime)

static inline trp_hub_shard_t *trp_hub_shard_of(troupe_hub_t *hub, const troupe_actor_t *self)
{
    return &hub->shards[self->dispatcher->index];
}

static inline bool trp_hub_is_mail(const troupe_hub_t *hub, const troupe_message_t *message, trp_hub_mail_t mail)
{
    return message->type.id == hub->types[mail].id;
}

/* Each actor counted in `unready` calls this once. */
static inline void trp_hub_note_ready(troupe_hub_t *hub)
{
    if (atomic_fetch_sub(&hub->unready, 1) == 1 && trp_latch_set(&hub->ready)) {
        trp_latch_wake(&hub->ready);
    }
}

/* Returns the buffer, emptied. */
static inline trp_buf_t *trp_hub_buffer(trp_hub_shard_t *shard, trp_hub_buffer_t buffer)
{
    trp_buf_clear(&shard->buffers[buffer]);
    return &shard->buffers[buffer];
}

/* Relaxed: the owner alone writes, and a count orders nothing. */
static inline void trp_hub_count(trp_hub_shard_t *shard, unsigned counter, uint64_t more)
{
    _Atomic uint64_t *count = &shard->counters[counter];
    atomic_store_explicit(count, atomic_load_explicit(count, memory_order_relaxed) + more, memory_order_relaxed);
}

/* Limited to once a second for each shard, because clients can trigger most of these events. */
#define TRP_HUB_LOG(shard, level, event, format, ...)                                                                  \
    TRP_LOG_LIMITED((shard)->hub->runtime->log, &(shard)->log_limit, (shard)->d->now, TROUPE_LOG_HUB, level, event,    \
                    "hub=%s " format, (shard)->hub->options.name, __VA_ARGS__)

/* Counts and logs a dropped broadcast. */
static inline void trp_hub_drop(trp_hub_shard_t *shard, troupe_err_t reason)
{
    trp_hub_count(shard, TRP_HUB_DROPPED, 1);
    TRP_HUB_LOG(shard, TROUPE_LOG_WARN, "broadcast.dropped", "error=%s", troupe_err_name(reason));
}

#endif
