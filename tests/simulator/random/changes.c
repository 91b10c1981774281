/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "simulator/random/changes.h"

#include <inttypes.h>
#include <string.h>

#include "durable/wire.h"
#include "entity/shards.h"
#include "simulator/random/database.h"

#define CHANGES_TOPIC "changes"
#define CHANGES_MAX 65536u
#define CHANGES_TICK_MS 1300u
#define CHANGES_TIMEOUT_MS 20000u
#define CHANGES_POISON 13u /* One value in so many. */
#define CHANGES_TRIES 3u

/* The body of an entry. */
typedef struct change {
    uint32_t book; /* CHANGES_BOOKS: it is a producer's. */
    uint32_t seq;  /* The number of the book's event. */
    uint64_t value;
} change_t;

/* The known facts about one value. */
typedef struct fate {
    bool is_handled;
    bool is_confirmed; /* To a producer. */
    uint32_t stored;   /* These two are counted by changes_read. */
    uint32_t dead;
} fate_t;

typedef struct member {
    const life_t *life;
    troupe_ref_t producer;
} member_t;

static fate_t fates[2][CHANGES_MAX]; /* One row for books, and one for producers. */
static uint64_t produced;
static change_t entries[CHANGES_MAX]; /* The topic, as it was last read. */
static uint32_t entries_len;
static uint32_t next_of[CHANGES_BOOKS]; /* Where to look for each book's next entry. */
static uint32_t missing;

static fate_t *fate_of(const change_t *change)
{
    return &fates[change->book == CHANGES_BOOKS][change->value];
}

static bool is_poison(const change_t *change)
{
    return change->value % CHANGES_POISON == 0;
}

static void read_log(troupe_store_t *store, bool is_dead, uint64_t seq, uint32_t len, troupe_store_row_fn fn,
                     void *context)
{
    static const char key[TROUPE_ENTITY_KEY_SIZE_MAX + 1] = CHANGES_TOPIC;
    const troupe_store_query_t query = {TROUPE_STORE_LOG,
                                        {.shard = trp_shard_first_id(TROUPE_DURABLE_KIND, strlen(TROUPE_DURABLE_KIND)) +
                                                  trp_shard_of_key(troupe_text_from(key)),
                                         .key = {key, is_dead ? sizeof(key) : strlen(key)},
                                         .seq = seq},
                                        len,
                                        UINT32_MAX};
    MUST(store->read(store, &query, 1, fn, context));
}

static change_t unwrap(trp_durable_entry_t entry)
{
    change_t change;
    (void)trp_durable_unwrap(&entry);
    MUST(entry.body.size == sizeof(change) ? TROUPE_OK : TROUPE_EBODY);
    memcpy(&change, entry.body.data, sizeof(change));
    return change;
}

static void copy_change(void *context, size_t index, const troupe_store_row_t *row)
{
    (void)index;
    *(change_t *)context =
        unwrap((trp_durable_entry_t){.type = trp_durable_view(row->type), .body = trp_durable_view(row->body)});
}

typedef struct numbered {
    uint64_t seq;
    const change_t *change;
} numbered_t;

static bool has_entry(troupe_store_t *store, const void *context)
{
    const numbered_t *entry = context;
    change_t found = {0};
    read_log(store, false, entry->seq, 1, copy_change, &found);
    return memcmp(&found, entry->change, sizeof(found)) == 0;
}

/* Returns whether the original database has the entry now. */
static bool check_stored(const char *invariant, const char *what, uint64_t seq, const change_t *change)
{
    const numbered_t entry = {seq, change};
    const bool is_stored = has_entry(troupe_sim_store(record.sim), &entry);
    if (record_check(invariant, !is_stored && !database_any(UINT32_MAX, 0, has_entry, &entry), EXCUSE_NONE)) {
        record_fail(invariant, "entry %" PRIu64 " is %s, but is not in the store", seq, what);
    }
    return is_stored;
}

/* ---- on the nodes ---------------------------------------------------------------------------- */

void changes_publish(troupe_actor_t *self, uint32_t book, uint64_t seq, uint64_t value)
{
    const change_t change = {book, (uint32_t)seq, value};
    MUST(troupe_entity_publish(self, CHANGES_TOPIC, NULL, TROUPE_TYPE_BYTES, &change, sizeof(change)));
}

static troupe_err_t member_on_entry(const troupe_entry_t *entry, void *context)
{
    const change_t *change = entry->message.body;
    (void)context;
    (void)check_stored("consumer", "delivered", entry->seq, change);
    if (is_poison(change)) {
        return change->value % 2 == 0 ? TROUPE_EFAILED : troupe_entry_give_up(entry);
    }
    fate_of(change)->is_handled = true;
    return TROUPE_OK;
}

static troupe_err_t member_on_receipt(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    fate_t *fate = context;
    const change_t change = {CHANGES_BOOKS, 0, (uint64_t)(fate - fates[1])};
    (void)self;
    (void)state;
    if (reply->error == TROUPE_OK) {
        fate->is_confirmed |= check_stored("outbox", "confirmed", troupe_producer_seq(reply), &change);
    }
    return TROUPE_OK;
}

static troupe_err_t member_produce(troupe_actor_t *self, const member_t *member, uint64_t value)
{
    const change_t change = {CHANGES_BOOKS, 0, value};
    const troupe_entry_options_t options = {sizeof(options), .id = {(const char *)&value, sizeof(value)}};
    return troupe_producer_ask_with(self, member->producer, &options, TROUPE_TYPE_BYTES, &change, sizeof(change),
                                    CHANGES_TIMEOUT_MS, member_on_receipt, &fates[1][value]);
}

/* A tick publishes a new value, and the last one again, which is often another node's. */
static troupe_err_t member_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const member_t *member = state;
    if (troupe_consumer_receive(self, message, member_on_entry, NULL) || record.is_quiet || record.is_over ||
        !record_may_send(member->life)) {
        return TROUPE_OK;
    }
    MUST(++produced < CHANGES_MAX ? member_produce(self, member, produced - 1) : TROUPE_EFULL);
    MUST(member_produce(self, member, produced));
    return TROUPE_OK;
}

static troupe_err_t member_init(troupe_actor_t *self, void *state, const void *args)
{
    member_t *member = state;
    const troupe_consumer_options_t options = {.size = sizeof(options),
                                               .topic = CHANGES_TOPIC,
                                               .name = "audit",
                                               .window = 32,
                                               .ack_timeout_ms = 8000,
                                               .tries_max = CHANGES_TRIES,
                                               .backoff_ms = 100};
    *member = *(const member_t *)args;
    troupe_err_t err = troupe_producer_spawn(self, CHANGES_TOPIC, &member->producer);
    err = err == TROUPE_OK ? troupe_consumer_spawn(self, &options, NULL) : err;
    return err == TROUPE_OK ? troupe_timer_every(self, 1, CHANGES_TICK_MS, TROUPE_TYPE_BYTES, NULL, 0) : err;
}

void changes_start(life_t *life, troupe_node_t *node)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior),
                                               .name = "changes",
                                               .state_size = sizeof(member_t),
                                               .init = member_init,
                                               .receive = member_receive};
    const member_t member = {.life = life};
    const troupe_spawn_options_t spawn = {.size = sizeof(spawn), .args = &member, .args_size = sizeof(member)};
    troupe_ref_t ref;
    record_must_start(life, troupe_node_spawn(node, &behavior, &spawn, &ref));
}

/* ---- the store ------------------------------------------------------------------------------- */

static void note_entry(void *context, size_t index, const troupe_store_row_t *row)
{
    change_t *change = &entries[entries_len++];
    (void)context;
    copy_change(change, index, row);
    const bool has_failed = change->book < CHANGES_BOOKS && change->seq == 0;
    if (record_check("outbox", row->seq != entries_len || has_failed || ++fate_of(change)->stored > 1, EXCUSE_NONE)) {
        record_fail("outbox", "entry %" PRIu64 " follows a gap, is a duplicate, or is from a callback that failed",
                    row->seq);
    }
}

/* An entry without poison becomes a dead letter only if its workers are lost again and again. */
static void note_letter(void *context, size_t index, const troupe_store_row_t *row)
{
    trp_view_t body = trp_durable_view(row->body);
    trp_durable_entry_t letter;
    (void)context;
    (void)index;
    MUST(trp_durable_take_entry(&body, &letter) ? TROUPE_OK : TROUPE_EBODY);
    const change_t change = unwrap(letter);
    if (record_check("consumer",
                     ++fate_of(&change)->dead > 1 || (!is_poison(&change) && letter.failures < CHANGES_TRIES),
                     EXCUSE_NONE)) {
        record_fail("consumer", "entry %" PRIu64 " is a dead letter twice, or too early", letter.origin_seq);
    }
}

void changes_read(void)
{
    for (uint32_t i = 0; i < entries_len; i++) {
        fate_of(&entries[i])->stored = 0;
        fate_of(&entries[i])->dead = 0;
    }
    entries_len = 0;
    missing = 0;
    memset(next_of, 0, sizeof(next_of));
    read_log(troupe_sim_store(record.sim), false, 1, CHANGES_MAX, note_entry, NULL);
    read_log(troupe_sim_store(record.sim), true, 1, CHANGES_MAX, note_letter, NULL);
}

void changes_on_restore(void)
{
    changes_read();
    for (uint64_t value = 0; value <= produced; value++) {
        fates[1][value].is_confirmed &= fates[1][value].stored != 0;
    }
}

/* NULL: the book has no further entry. */
static const change_t *take_next(uint32_t book)
{
    while (next_of[book] < entries_len) {
        const change_t *change = &entries[next_of[book]++];
        if (change->book == book) {
            return change;
        }
    }
    return NULL;
}

void changes_expect(uint32_t book, uint64_t seq, uint64_t value)
{
    const change_t *change = take_next(book);
    missing += change == NULL;
    if (record_check("outbox", change != NULL && (change->seq != seq || change->value != value), EXCUSE_NONE)) {
        record_fail("outbox", "the topic has event %u of book %u in place of %" PRIu64, change->seq, book, seq);
    }
}

const char *changes_divergence(void)
{
    for (uint32_t book = 0; book < CHANGES_BOOKS; book++) {
        if (record_check("outbox", take_next(book) != NULL, EXCUSE_NONE)) {
            record_fail("outbox", "the topic has an event that book %u has not stored", book);
        }
    }
    for (uint64_t value = 0; value <= produced; value++) {
        if (record_check("outbox", fates[1][value].is_confirmed && fates[1][value].stored == 0, EXCUSE_NONE)) {
            record_fail("outbox", "value %" PRIu64 " was confirmed, but is not in the topic", value);
        }
    }
    for (uint32_t i = 0; i < entries_len; i++) {
        if (!fate_of(&entries[i])->is_handled && fate_of(&entries[i])->dead == 0) {
            return "the durable topic has an entry that is neither handled nor a dead letter";
        }
    }
    return missing > 0 ? "the durable topic lacks a stored event" : NULL;
}
