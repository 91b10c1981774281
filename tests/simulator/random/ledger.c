/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "simulator/random/ledger.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/random.h"
#include "entity/shards.h"
#include "simulator/random/availability.h"
#include "simulator/random/changes.h"
#include "simulator/random/database.h"
#include "simulator/random/jobs.h"
#include "simulator/random/membership.h"
#include "simulator/random/tracking.h"

#define LEDGER_KEYS CHANGES_BOOKS
#define LEDGER_POISON 8u /* In one of so many ticks, a book gets a message that fails it. */
#define LEDGER_TICK_MS 450u
#define LEDGER_ALIVE_MS 200u /* Between two signs of life of an entity. */
#define LEDGER_IDLE_MS 1200u
#define LEDGER_TIMEOUT_MS 8000u
#define LEDGER_VALUES_MAX 65536u
#define LEDGER_COMPACT_LEN 16u
#define LEDGER_LEASE_MS 6000u  /* With a margin. */
#define LEDGER_DRIFT_PPM 45000 /* Leases allow clocks to differ by 5 %. */

typedef enum ledger_kind { LEDGER_BOOK, LEDGER_ROOM, LEDGER_CLOCK, LEDGER_KINDS } ledger_kind_t;

static const char *const kind_names[LEDGER_KINDS] = {"book", "room", "clock"};
static const char *const key_names[LEDGER_KEYS] = {"ann", "bob", "cid"};

/* A message, an event and a reply. It has no padding. */
typedef struct item {
    uint64_t tag;
    uint32_t sender; /* Its life. */
    uint32_t is_ask;
    uint64_t value; /* Unique. */
    uint64_t stamp; /* Counts the sender's messages to this entity. */
    uint64_t epoch; /* The rest is set by the entity. */
    uint64_t count;
    uint32_t handler; /* Its life. */
    uint32_t handled_ms;
} item_t;

/* The known facts about one key. */
typedef struct account {
    ledger_kind_t kind;
    const char *key;
    const life_t *owner; /* That ran it last, */
    uint64_t epoch;      /* and its epoch. */
    uint64_t count;
    const life_t *handler; /* The life that handled the last message. */
    uint64_t handled_ms;
    uint64_t sent[RECORD_LIVES_MAX];
    uint64_t heard[RECORD_LIVES_MAX];
    bool has_answered[RECORD_LIVES_MAX]; /* Since the views converged. */
    bool is_asked[RECORD_LIVES_MAX];
} account_t;

typedef struct saved {
    uint64_t tag; /* 0 if it is durable. */
    uint64_t count;
} saved_t;

typedef struct entity {
    const life_t *life;
    account_t *account;
    uint64_t count;
    uint64_t tag; /* The tag of its last saved state. */
    uint64_t began_ms;
    bool has_handled;
} entity_t;

typedef struct entity_args {
    const life_t *life;
    ledger_kind_t kind;
} entity_args_t;

typedef struct client {
    const life_t *life;
    trp_random_t random;
    troupe_kind_t *kinds[LEDGER_KINDS];
} client_t;

static account_t accounts[TRACKING_KEYS];
static uint64_t values_len;
static item_t confirmed[LEDGER_VALUES_MAX]; /* The confirmed items of books, by value. The others have the count 0. */
static bool has_lost_commits[RECORD_LIVES_MAX];
static uint8_t stored[LEDGER_VALUES_MAX];
static uint64_t stored_epoch;

/* ---- what the plan excuses ------------------------------------------------------------------- */

static bool plan_has(trp_fault_kind_t first, trp_fault_kind_t last, uint32_t hosts)
{
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        const trp_fault_t *fault = &record.plan->faults.items[i];
        if (fault->kind >= first && fault->kind <= last && (fault->from & hosts) != 0) {
            return true;
        }
    }
    return false;
}

static bool plan_keeps_all(void)
{
    return record.plan->strategy == TROUPE_SPLIT_KEEP_ALL;
}

static bool account_is_durable(const account_t *account)
{
    return account->kind == LEDGER_BOOK || plan_keeps_all();
}

/* Two clusters know nothing of each other's entities in memory. A pause excuses nothing, because no simulated one falls
 * between the check of the lease and the callback. */
static excuse_t may_overlap(const account_t *account, const life_t *life)
{
    int32_t drift = 0;
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        const trp_fault_t *fault = &record.plan->faults.items[i];
        drift += fault->kind == TRP_FAULT_DRIFT ? abs(fault->value) : 0;
    }
    const bool has_lease = record.plan->strategy == TROUPE_SPLIT_LEASE;
    const bool needs_store = account_is_durable(account) || has_lease || record.has_tied;
    if (needs_store && database_may_lose() != EXCUSE_NONE &&
        (record.is_copy_harmful || record_now() < record.restored_ms + LEDGER_LEASE_MS)) {
        return database_may_lose(); /* The database does not know of the other owner. */
    }
    if (account_is_durable(account) && life->began_ms < record.restored_ms &&
        (plan_has(TRP_FAULT_STORE_DELAY, TRP_FAULT_STORE_OUTAGE, 1u << life->host) ||
         plan_has(TRP_FAULT_PAUSE, TRP_FAULT_PAUSE, 1u << life->host))) {
        return EXCUSE_RESTORE; /* It can undo the takeover of a node that was cut off since the backup. */
    }
    if (needs_store && !account_is_durable(account) && life->began_ms < record.restored_ms && account->owner != NULL &&
        account->owner->opinions[life->index].is_down) {
        return EXCUSE_RESTORE; /* It can undo a verdict that its target has not read yet. */
    }
    if (!account_is_durable(account) && account->owner != NULL && !membership_are_one_cluster(life, account->owner)) {
        const excuse_t why_apart = membership_why_apart(life, account->owner);
        if (!has_lease || why_apart == EXCUSE_LEASE_EXPIRED) {
            return why_apart;
        }
    }
    return excuse_if(drift > LEDGER_DRIFT_PPM, EXCUSE_DRIFT);
}

/* The hosts that may drop mail, a bit for each. A lease may run out in a long silence, and the last server that stops
 * has nobody to hand over to. A fault that hits only guests excuses no server. */
static uint32_t may_drop(void)
{
    const uint32_t servers = (1u << plan_servers(record.plan)) - 1;
    uint32_t hosts = record.guests_may_down != EXCUSE_NONE ? ~servers : 0;
    uint32_t stops = 0;
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        const trp_fault_t *fault = &record.plan->faults.items[i];
        if (fault->kind == TRP_FAULT_STOP || fault->kind == TRP_FAULT_SCALE) {
            stops |= fault->from;
        } else if (trp_fault_ends_process(fault->kind) || fault->kind == TRP_FAULT_BLACKOUT ||
                   fault->kind == TRP_FAULT_LATE) {
            hosts |= fault->from;
        }
    }
    const bool hits_servers = (hosts & servers) != 0 || record.may_down != EXCUSE_NONE ||
                              (stops & servers) == servers ||
                              plan_has(TRP_FAULT_STORE_DELAY, TRP_FAULT_STORE_OUTAGE, servers) ||
                              plan_has(TRP_FAULT_STORE_FULL, TRP_FAULT_STORE_RESTORE, UINT32_MAX);
    return hits_servers ? UINT32_MAX : hosts;
}

/* ---- reading the store ----------------------------------------------------------------------- */

/* A book's events, or a room's state. */
static void store_read(troupe_store_t *store, const account_t *account, uint64_t seq, uint32_t len_max,
                       troupe_store_row_fn fn, void *context)
{
    const troupe_text_t key = troupe_text_from(account->key);
    const char *name = kind_names[account->kind];
    const troupe_store_query_t query = {
        account->kind == LEDGER_BOOK ? TROUPE_STORE_LOG : TROUPE_STORE_CELLS,
        {.shard = trp_shard_first_id(name, strlen(name)) + trp_shard_of_key(key), .key = key, .seq = seq},
        len_max,
        UINT32_MAX};
    MUST(store->read(store, &query, 1, fn, context));
}

static void store_note_count(void *context, size_t index, const troupe_store_row_t *row)
{
    saved_t saved = {.count = row->seq};
    (void)index;
    if (row->body.size == sizeof(saved)) {
        memcpy(&saved, row->body.data, sizeof(saved));
    }
    *(uint64_t *)context = row->name.size == 0 ? saved.count : *(uint64_t *)context;
}

static bool store_has_count(troupe_store_t *store, const void *context)
{
    const entity_t *entity = context;
    uint64_t count = 0;
    store_read(store, entity->account, 0, UINT32_MAX, store_note_count, &count);
    return count == entity->count;
}

/* ---- entities -------------------------------------------------------------------------------- */

static void entity_check_owner(troupe_actor_t *self, const entity_t *entity)
{
    account_t *account = entity->account;
    uint64_t epoch = troupe_entity_epoch(self);
    const bool is_owner = epoch > account->epoch || (epoch == account->epoch && entity->life == account->owner);
    if (is_owner) {
        account->epoch = epoch;
        account->owner = entity->life;
    }
    if (record_check("one-owner", !is_owner, may_overlap(account, entity->life))) {
        record_fail("one-owner", "%s/%s runs on node %u in epoch %" PRIu64 ", after node %u in %" PRIu64,
                    kind_names[account->kind], account->key, entity->life->host, epoch, account->owner->host,
                    account->epoch);
    }
}

static troupe_err_t entity_init(troupe_actor_t *self, void *state, const void *args)
{
    const entity_args_t *own = args;
    entity_t *entity = state;
    const troupe_text_t key = troupe_entity_self(self).key;
    entity->life = own->life;
    entity->began_ms = record_now();
    entity->account = &accounts[own->kind * LEDGER_KEYS + (key.size > 0 ? (uint32_t)(key.data[0] - 'a') : 0)];
    entity_check_owner(self, entity);
    return troupe_timer_every(self, 1, LEDGER_ALIVE_MS, TROUPE_TYPE_TEXT, NULL, 0);
}

static troupe_err_t entity_restore(troupe_actor_t *self, void *state, const troupe_message_t *saved)
{
    entity_t *entity = state;
    saved_t body;
    (void)self;
    memcpy(&body, saved->body, sizeof(body));
    entity->count = body.count;
    entity->tag = body.tag;
    return TROUPE_OK;
}

static troupe_err_t entity_apply(troupe_actor_t *self, void *state, const troupe_message_t *event)
{
    (void)self;
    (void)event;
    ((entity_t *)state)->count++;
    return TROUPE_OK;
}

/* A durable entity goes on from its predecessor's count. If that one's node could not commit, it goes on from exactly
 * what is stored. `durable` checks that this includes every confirmed write. */
static void entity_check_load(const entity_t *entity)
{
    const account_t *account = entity->account;
    const life_t *before = account->handler;
    const bool is_whole =
        entity->count == account->count ||
        (before != NULL && (before->has_failed || database_was_hindered(before, account->handled_ms)) &&
         database_any(1u << entity->life->host, entity->began_ms, store_has_count, entity));
    if (record_check("entity-no-loss", !is_whole, may_overlap(account, entity->life))) {
        record_fail("entity-no-loss", "%s/%s on node %u counts %" PRIu64 " of %" PRIu64, kind_names[account->kind],
                    account->key, entity->life->host, entity->count, account->count);
    }
}

static void entity_save(troupe_actor_t *self, entity_t *entity)
{
    const uint32_t stream = TRACKING_STATES((uint32_t)(entity->account - accounts));
    if (entity->tag != 0) {
        tracking_end(entity->tag);
    }
    entity->tag = account_is_durable(entity->account) ? 0 : tracking_begin(entity->life, stream);
    const saved_t saved = {entity->tag, entity->count};
    MUST(troupe_entity_save(self, tracking_type(entity->life, stream), &saved, sizeof(saved)));
}

static void entity_check_item(entity_t *entity, const item_t *item)
{
    account_t *account = entity->account;
    uint64_t *heard = &account->heard[item->sender];
    if (record_check("entity-order", item->stamp <= *heard, may_overlap(account, entity->life))) {
        record_fail("entity-order", "%s/%s on node %u gets message %" PRIu64 " of node %u after %" PRIu64,
                    kind_names[account->kind], account->key, entity->life->host, item->stamp,
                    record.lives[item->sender]->host, *heard);
    }
    if (!entity->has_handled && account->kind != LEDGER_CLOCK && account_is_durable(account)) {
        entity_check_load(entity);
    }
    entity->has_handled = true;
    *heard = item->stamp;
    account->count = entity->count + 1;
    account->handler = entity->life;
    account->handled_ms = record_now();
    tracking_end(item->tag);
    record.outcome->messages++;
}

static troupe_err_t entity_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    entity_t *entity = state;
    item_t item;
    entity_check_owner(self, entity);
    if (message->size == 1) {
        changes_publish(self, (uint32_t)(entity->account - accounts), 0, 0);
        return TROUPE_EFAILED;
    }
    if (message->size != sizeof(item) || record.is_over) {
        return TROUPE_OK;
    }
    memcpy(&item, message->body, sizeof(item));
    entity_check_item(entity, &item);
    item.epoch = troupe_entity_epoch(self);
    item.count = entity->count + 1;
    item.handler = entity->life->index;
    item.handled_ms = (uint32_t)record_now();
    if (entity->account->kind == LEDGER_BOOK) {
        MUST(troupe_entity_append(self, TROUPE_TYPE_BYTES, &item, sizeof(item)));
        changes_publish(self, (uint32_t)(entity->account - accounts), item.count, item.value);
    } else {
        entity->count++;
    }
    if (entity->account->kind == LEDGER_ROOM ||
        (entity->account->kind == LEDGER_BOOK && entity->count % LEDGER_COMPACT_LEN == 0)) {
        entity_save(self, entity);
    }
    return item.is_ask ? troupe_reply(self, TROUPE_TYPE_BYTES, &item, sizeof(item)) : TROUPE_OK;
}

/* ---- the store ------------------------------------------------------------------------------- */

static void store_copy_item(void *context, size_t index, const troupe_store_row_t *row)
{
    (void)index;
    memcpy(context, row->body.data, sizeof(item_t));
}

static void store_check_item(void *context, size_t index, const troupe_store_row_t *row)
{
    item_t item;
    store_copy_item(&item, index, row);
    if (record_check("durable",
                     ++stored[item.value] > 1 || item.count != row->seq ||
                         (confirmed[item.value].count != 0 && confirmed[item.value].count != row->seq),
                     EXCUSE_NONE)) {
        record_fail("durable", "event %" PRIu64 " of book/%s is a duplicate, or is misplaced", row->seq,
                    (const char *)context);
    }
    if (record_check("fence", item.epoch < stored_epoch, EXCUSE_NONE)) {
        record_fail("fence", "event %" PRIu64 " of book/%s has epoch %" PRIu64 ", after %" PRIu64, row->seq,
                    (const char *)context, item.epoch, stored_epoch);
    }
    stored_epoch = item.epoch;
}

static void store_note_item(void *context, size_t index, const troupe_store_row_t *row)
{
    item_t item;
    store_copy_item(&item, index, row);
    ((bool *)context)[item.value] = true;
}

/* A writer that was ended knows only its last mark, which can be a few slow commits old. */
static void store_note_loss(const item_t *item)
{
    const uint32_t host = 1u << record.lives[item->handler]->host;
    const bool may_be_ended =
        plan_has(TRP_FAULT_PAUSE, TRP_FAULT_PAUSE, host) || plan_has(TRP_FAULT_STORE_DELAY, TRP_FAULT_STORE_LOSS, host);
    has_lost_commits[item->handler] |=
        !may_be_ended || item->handled_ms > database_fault(TRP_FAULT_STORE_RESTORE)->at_ms + LEDGER_LEASE_MS;
}

void ledger_on_restore(void)
{
    static bool is_kept[LEDGER_VALUES_MAX];
    memset(is_kept, 0, sizeof(is_kept));
    changes_on_restore();
    for (uint32_t i = 0; i < LEDGER_KEYS && accounts[i].key != NULL; i++) {
        store_read(troupe_sim_store(record.sim), &accounts[i], 1, UINT32_MAX, store_note_item, is_kept);
    }
    for (uint64_t value = 0; value < values_len; value++) {
        if (confirmed[value].count != 0 && !is_kept[value]) {
            store_note_loss(&confirmed[value]);
            confirmed[value].count = 0;
        }
    }
}

typedef struct event {
    const account_t *account;
    const item_t *item;
} event_t;

static bool store_has_event(troupe_store_t *store, const void *context)
{
    const event_t *event = context;
    item_t found = {0};
    store_read(store, event->account, event->item->count, 1, store_copy_item, &found);
    return memcmp(event->item, &found, sizeof(found)) == 0;
}

static void store_check_reply(const account_t *account, const item_t *item)
{
    const event_t event = {account, item};
    const life_t *handler = record.lives[item->handler];
    const bool is_before_restore = item->handled_ms <= record.restored_ms;
    const bool is_stored = store_has_event(troupe_sim_store(record.sim), &event);

    /* A node may commit through another member, so the event can be in any host's copy. */
    if (record_check("durable", !is_stored && !database_any(UINT32_MAX, item->handled_ms, store_has_event, &event),
                     EXCUSE_NONE)) {
        record_fail("durable", "event %" PRIu64 " of book/%s is confirmed, but is not in the store", item->count,
                    account->key);
    }
    if (record_check("durable", !is_before_restore && has_lost_commits[item->handler] && !handler->is_resumed,
                     EXCUSE_NONE)) {
        record_fail("durable", "node %u confirms a write after a restore has removed an earlier one", handler->host);
    }
    if (is_stored) {
        confirmed[item->value] = *item;
        record.lives[item->handler]->wrote_ms = item->handled_ms;
    }
}

void ledger_audit(void)
{
    for (uint32_t i = 0; record.plan->store && i < LEDGER_KEYS; i++) {
        stored_epoch = 0;
        store_read(troupe_sim_store(record.sim), &accounts[i], 1, UINT32_MAX, store_check_item,
                   (void *)(uintptr_t)accounts[i].key);
    }
    for (uint64_t value = 0; value < values_len; value++) {
        if (record_check("durable", confirmed[value].count != 0 && stored[value] == 0, EXCUSE_NONE)) {
            record_fail("durable", "value %" PRIu64 " was confirmed, but is not in the store", value);
        }
    }
}

/* ---- clients --------------------------------------------------------------------------------- */

static troupe_err_t client_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    const life_t *life = ((client_t *)state)->life;
    account_t *account = context;
    item_t item;
    (void)self;
    account->has_answered[life->index] |= account->is_asked[life->index] && reply->error == TROUPE_OK;
    account->is_asked[life->index] = false;
    availability_on_result(life, kind_names[account->kind], reply->error);
    if (reply->error != TROUPE_OK || account->kind != LEDGER_BOOK || record.is_over) {
        return TROUPE_OK;
    }
    memcpy(&item, reply->message.body, sizeof(item));
    store_check_reply(account, &item);
    return TROUPE_OK;
}

static void client_send(troupe_actor_t *self, const client_t *client, account_t *account, bool is_ask)
{
    const uint32_t index = client->life->index;
    const troupe_entity_t to = troupe_entity(client->kinds[account->kind], account->key);
    MUST(values_len < LEDGER_VALUES_MAX ? TROUPE_OK : TROUPE_EFULL);
    const uint32_t stream = (uint32_t)(account - accounts);
    const troupe_type_t type = tracking_type(client->life, stream);
    const uint64_t tag = tracking_begin(client->life, stream);
    tracking_set_timeout(tag, is_ask ? LEDGER_TIMEOUT_MS : 0);
    const item_t item = {tag, index, is_ask, values_len++, .stamp = ++account->sent[index]};
    MUST(is_ask ? troupe_entity_ask(self, to, type, &item, sizeof(item), LEDGER_TIMEOUT_MS, client_on_reply, account)
                : troupe_entity_tell(self, to, type, &item, sizeof(item)));
}

static troupe_err_t client_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    client_t *client = state;
    const uint32_t index = client->life->index;
    (void)message;
    if (record.is_over || !record_may_send(client->life)) {
        return TROUPE_OK;
    }
    if (!record.is_quiet) {
        account_t *account = &accounts[trp_random_below(&client->random, TRP_ARRAY_LEN(accounts))];
        client_send(self, client, account, false);
        if (account->kind == LEDGER_BOOK && trp_random_below(&client->random, LEDGER_POISON) == 0) {
            MUST(troupe_entity_tell(self, troupe_entity(client->kinds[LEDGER_BOOK], account->key), TROUPE_TYPE_TEXT,
                                    "!", 1));
        }
        client_send(self, client, account, true);
    }
    for (account_t *account = accounts; record.is_quiet && account < accounts + TRP_ARRAY_LEN(accounts); account++) {
        if (!account->has_answered[index] && !account->is_asked[index]) {
            account->is_asked[index] = true;
            client_send(self, client, account, true);
        }
    }
    return TROUPE_OK;
}

static troupe_err_t client_init(troupe_actor_t *self, void *state, const void *args)
{
    memcpy(state, args, sizeof(client_t));
    return troupe_timer_every(self, 1, LEDGER_TICK_MS, TROUPE_TYPE_BYTES, NULL, 0);
}

/* ---- starting and converging ----------------------------------------------------------------- */

static troupe_err_t ledger_offer(troupe_node_t *node, client_t *client, ledger_kind_t kind)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior),
                                               .name = "ledger",
                                               .state_size = sizeof(entity_t),
                                               .init = entity_init,
                                               .receive = entity_receive};
    const entity_args_t args = {client->life, kind};
    const troupe_spawn_options_t spawn = {.size = sizeof(spawn), .args = &args, .args_size = sizeof(args)};
    const troupe_kind_options_t options = {.size = sizeof(options),
                                           .name = kind_names[kind],
                                           .behavior = &behavior,
                                           .is_durable = account_is_durable(&accounts[kind * LEDGER_KEYS]),
                                           .is_singleton = kind == LEDGER_CLOCK,
                                           .idle_ms = LEDGER_IDLE_MS,
                                           .restore = kind != LEDGER_CLOCK ? entity_restore : NULL,
                                           .apply = kind == LEDGER_BOOK ? entity_apply : NULL,
                                           .spawn = &spawn};
    return client->life->is_guest ? troupe_kind_open(node, options.name, &client->kinds[kind])
                                  : troupe_kind_offer(node, &options, &client->kinds[kind]);
}

void ledger_start(life_t *life, troupe_node_t *node)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior),
                                               .name = "client",
                                               .state_size = sizeof(client_t),
                                               .init = client_init,
                                               .receive = client_receive};
    client_t client = {.life = life};
    const troupe_spawn_options_t spawn = {.size = sizeof(spawn), .args = &client, .args_size = sizeof(client)};
    troupe_ref_t ref;
    troupe_err_t err = TROUPE_OK;
    if (!record.plan->store) {
        static const char *const invariants[] = {"one-owner", "entity-order", "entity-no-loss", "durable",
                                                 "fence",     "outbox",       "consumer",       "jobs"};
        for (size_t i = 0; i < TRP_ARRAY_LEN(invariants); i++) {
            record_check(invariants[i], false, EXCUSE_NO_STORE);
        }
        return;
    }
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(accounts); i++) {
        accounts[i].kind = (ledger_kind_t)(i / LEDGER_KEYS);
        accounts[i].key = accounts[i].kind != LEDGER_CLOCK ? key_names[i % LEDGER_KEYS] : "";
    }
    trp_random_seed(&client.random, ~life->uid);
    for (uint32_t kind = 0; kind < LEDGER_KINDS && err == TROUPE_OK; kind++) {
        err = ledger_offer(node, &client, (ledger_kind_t)kind);
    }
    err = err == TROUPE_OK ? troupe_node_spawn(node, &behavior, &spawn, &ref) : err;
    record_must_start(life, err);
    changes_start(life, node);
    jobs_start(life, node);
}

static void ledger_expect_change(void *context, size_t index, const troupe_store_row_t *row)
{
    item_t item;
    store_copy_item(&item, index, row);
    changes_expect(*(const uint32_t *)context, row->seq, item.value);
}

static const char *ledger_compare_changes(void)
{
    changes_read();
    for (uint32_t i = 0; i < LEDGER_KEYS; i++) {
        store_read(troupe_sim_store(record.sim), &accounts[i], 1, UINT32_MAX, ledger_expect_change, &i);
    }
    const char *problem = changes_divergence();
    return problem != NULL ? problem : jobs_divergence();
}

const char *ledger_divergence(void)
{
    static char text[80];
    for (uint32_t i = 0; record.plan->store && i < record.lives_len; i++) {
        const life_t *life = record.lives[i];
        bool is_alive = record.hosts[life->host].life == life && !record.hosts[life->host].is_lost;
        if (is_alive && has_lost_commits[i] && !life->is_resumed) {
            (void)snprintf(text, sizeof(text), "node %u has not noticed the restore", life->host);
            return text;
        }
        for (const account_t *account = accounts; account < accounts + TRP_ARRAY_LEN(accounts); account++) {
            if (is_alive && !account->has_answered[i]) {
                (void)snprintf(text, sizeof(text), "%s/%s does not answer node %u", kind_names[account->kind],
                               account->key, life->host);
                return text;
            }
        }
    }
    if (record.plan->store && !tracking_is_settled(may_drop())) {
        return "mail for an entity is still under way";
    }
    return record.plan->store ? ledger_compare_changes() : NULL;
}
