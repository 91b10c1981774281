/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/presence/replication.h"

#include <inttypes.h>

#include "base/assert.h"
#include "base/text.h"
#include "base/uid.h"

static bool sync_message_fits(const trp_sync_writer_t *writer, const trp_sync_message_item_t *item);
static bool sync_message_add(trp_sync_writer_t *writer, const trp_sync_message_item_t *item);
static bool sync_message_take(trp_sync_message_t *sync_message, trp_sync_message_item_t *ret_item);

constexpr uint64_t NEVER = UINT64_MAX;

typedef struct peer {
    trp_table_entry_t entry;
    trp_replication_origin_t origin;
    uint64_t heard_at;
    uint64_t want_at; /* When to ask for a snapshot; NEVER: none is needed. */
    bool is_gone;     /* It is kept for a while, so that no late sync message brings it back. */
} peer_t;

static peer_t *peer_of(trp_table_entry_t *entry)
{
    return TRP_CONTAINER_OF(entry, peer_t, entry);
}

static trp_hub_presence_entry_t *entry_of(trp_list_link_t *link)
{
    return TRP_CONTAINER_OF(link, trp_hub_presence_entry_t, in_origin);
}

static trp_sync_message_item_t item_of(trp_sync_message_verb_t verb, trp_hub_presence_record_t record)
{
    return (trp_sync_message_item_t){
        .verb = verb, .id = record.connection.id, .group = record.group, .user = record.user};
}

static void link_move(trp_list_link_t *link, trp_list_t *to)
{
    trp_list_remove(link);
    trp_list_push_back(to, link);
}

/* ---- members --------------------------------------------------------------------------------- */

static trp_list_t *replication_queue(trp_replication_t *replication, troupe_ref_t connection)
{
    if (connection.node == replication->own.uid) {
        return &replication->unsent;
    }
    return &replication->unreported;
}

/* Accepts NULL. */
static void replication_remove(trp_replication_t *replication, trp_hub_presence_entry_t *entry)
{
    if (entry != nullptr) {
        trp_list_remove(&entry->in_origin);
        trp_hub_presence_table_remove(&replication->table, entry,
                                      replication_queue(replication, entry->key.connection));
        replication->info.leaves++;
    }
}

static troupe_err_t replication_put(trp_replication_t *replication, trp_replication_origin_t *origin,
                                    const trp_hub_presence_record_t *record)
{
    trp_hub_presence_entry_t *entry = trp_hub_presence_table_find(&replication->table, record);
    if (entry != nullptr && troupe_text_equal(trp_hub_presence_entry_record(entry).user, record->user)) {
        if (origin != &replication->own) { /* Local entries are listed when they are sent. */
            link_move(&entry->in_origin, &origin->listed);
        }
        return TROUPE_OK;
    }

    replication_remove(replication, entry);
    troupe_err_t err = trp_hub_presence_table_add(&replication->table, record,
                                                  replication_queue(replication, record->connection), &entry);
    if (err != TROUPE_OK) {
        replication->info.refused++;
        return err;
    }

    trp_list_push_back(&origin->listed, &entry->in_origin);
    replication->info.joins++;
    return TROUPE_OK;
}

static void replication_sweep(trp_replication_t *replication, trp_list_t *entries)
{
    TRP_LIST_FOREACH_SAFE (link, entries) {
        replication_remove(replication, entry_of(link));
    }
}

troupe_err_t trp_replication_enter(trp_replication_t *replication, const trp_hub_presence_record_t *record)
{
    TRP_ASSERT(record->connection.node == replication->own.uid);

    const trp_sync_message_item_t longest = item_of(TRP_SYNC_MESSAGE_LEAVE, *record);
    if (!sync_message_fits(&replication->writer, &longest)) {
        replication->info.refused++;
        return TROUPE_ETOOBIG;
    }
    return replication_put(replication, &replication->own, record);
}

void trp_replication_exit(trp_replication_t *replication, const trp_hub_presence_record_t *record)
{
    replication_remove(replication, trp_hub_presence_table_find(&replication->table, record));
}

/* ---- nodes ----------------------------------------------------------------------------------- */

static void origin_init(trp_replication_origin_t *origin, uint64_t uid)
{
    origin->uid = uid;
    trp_list_init(&origin->listed);
    trp_list_init(&origin->unlisted);
}

static void origin_begin_snapshot(trp_replication_origin_t *origin)
{
    trp_list_append(&origin->unlisted, &origin->listed);
    origin->is_listing = true;
}

static void origin_clear(trp_replication_t *replication, trp_replication_origin_t *origin)
{
    replication_sweep(replication, &origin->listed);
    replication_sweep(replication, &origin->unlisted);
}

static peer_t *peer_find(const trp_replication_t *replication, uint64_t uid)
{
    trp_table_entry_t *entry = trp_table_find(&replication->peers, &uid, sizeof(uid));
    if (entry == nullptr) {
        return nullptr;
    }
    return peer_of(entry);
}

/* `want_at` is 0, so a snapshot is requested at once. That also introduces this node. NULL: full, or no memory. */
static peer_t *peer_create(trp_replication_t *replication, const trp_sync_message_t *first)
{
    peer_t *peer = trp_calloc(1, sizeof(*peer));
    if (peer == nullptr) {
        return nullptr;
    }

    origin_init(&peer->origin, first->from);
    peer->origin.seq = first->seq - 1;
    if (trp_table_add(&replication->peers, &peer->entry, &peer->origin.uid, sizeof(uint64_t)) != TROUPE_OK) {
        trp_free(peer);
        return nullptr;
    }

    replication->info.nodes++;
    return peer;
}

static void peer_dismiss(trp_replication_t *replication, peer_t *peer)
{
    origin_clear(replication, &peer->origin);
    if (!peer->is_gone) {
        replication->info.nodes--;
    }
    peer->is_gone = true;
    peer->want_at = NEVER;
}

static void peer_destroy(trp_replication_t *replication, peer_t *peer)
{
    peer_dismiss(replication, peer);
    trp_table_remove(&replication->peers, &peer->entry);
    trp_free(peer);
}

/* Sync messages keep the first uid of a guest that reconnects, while the cluster names its newest. */
static peer_t *peer_find_process(trp_replication_t *replication, uint64_t uid)
{
    TRP_TABLE_FOREACH (entry, &replication->peers) {
        if (trp_uid_is_same_process(peer_of(entry)->origin.uid, uid)) {
            return peer_of(entry);
        }
    }
    return nullptr;
}

void trp_replication_dismiss(trp_replication_t *replication, uint64_t uid)
{
    peer_t *peer = peer_find_process(replication, uid);
    if (peer != nullptr) {
        peer_dismiss(replication, peer);
    }
}

void trp_replication_readmit(trp_replication_t *replication, uint64_t uid)
{
    peer_t *peer = peer_find_process(replication, uid);
    if (peer != nullptr && peer->is_gone) {
        peer_destroy(replication, peer);
    }
}

void trp_replication_tick(trp_replication_t *replication)
{
    replication->now++;
    replication->allowance = TRP_REPLICATION_PACE;

    TRP_TABLE_FOREACH (entry, &replication->peers) {
        peer_t *peer = peer_of(entry);
        if (replication->now - peer->heard_at > TRP_REPLICATION_SILENCE_TICKS) {
            if (!peer->is_gone) {
                replication->info.expired++;
            }
            peer_destroy(replication, peer);
        }
    }
}

/* ---- reading --------------------------------------------------------------------------------- */

static void peer_want_snapshot(peer_t *peer, uint64_t want_at)
{
    if (peer->want_at == NEVER) {
        peer->want_at = want_at;
    }
}

static void peer_apply(trp_replication_t *replication, peer_t *peer, const trp_sync_message_item_t *item)
{
    trp_replication_origin_t *origin = &peer->origin;
    const trp_hub_presence_record_t record = {
        .connection = {.node = origin->uid, .id = item->id}, .group = item->group, .user = item->user};

    switch (item->verb) {
    case TRP_SYNC_MESSAGE_JOIN:
        if (replication_put(replication, origin, &record) != TROUPE_OK) {
            peer_want_snapshot(peer, replication->now + TRP_REPLICATION_BEAT_TICKS); /* There may be space by then. */
        }
        break;
    case TRP_SYNC_MESSAGE_LEAVE:
        trp_replication_exit(replication, &record);
        break;
    case TRP_SYNC_MESSAGE_BEGIN:
        origin_begin_snapshot(origin);
        peer->want_at = NEVER;
        break;
    case TRP_SYNC_MESSAGE_END:
        if (origin->is_listing) {
            replication_sweep(replication, &origin->unlisted);
        }
        origin->is_listing = false;
        break;
    case TRP_SYNC_MESSAGE_WANT:
        if (item->id == replication->own.uid) {
            replication->owes_snapshot = true;
        }
        break;
    default:
        peer_dismiss(replication, peer);
        break;
    }
}

/* A message after a gap is still applied, because it is newer than the known state. */
static void peer_read(trp_replication_t *replication, peer_t *peer, trp_sync_message_t *sync_message)
{
    if (sync_message->seq != peer->origin.seq + 1) {
        replication->info.holes++;
        peer->origin.is_listing = false;
        peer_want_snapshot(peer, replication->now);
    }

    peer->origin.seq = sync_message->seq;
    peer->heard_at = replication->now;

    trp_sync_message_item_t item;
    while (!peer->is_gone && sync_message_take(sync_message, &item)) {
        peer_apply(replication, peer, &item);
    }
}

void trp_replication_read(trp_replication_t *replication, trp_sync_message_t *sync_message)
{
    if (sync_message->from == replication->own.uid) {
        return;
    }

    peer_t *peer = peer_find(replication, sync_message->from);
    if (peer == nullptr) {
        peer = peer_create(replication, sync_message);
    }

    if (peer == nullptr) {
        replication->info.refused++;
    } else if (!peer->is_gone && sync_message->seq > peer->origin.seq) {
        peer_read(replication, peer, sync_message);
    }
}

/* ---- writing --------------------------------------------------------------------------------- */

static bool write_verb(trp_replication_t *replication, trp_sync_message_verb_t verb, uint64_t id)
{
    return sync_message_add(&replication->writer, &(trp_sync_message_item_t){.verb = verb, .id = id});
}

static bool write_record(trp_replication_t *replication, bool is_join, trp_hub_presence_record_t record)
{
    const trp_sync_message_verb_t verb = is_join ? TRP_SYNC_MESSAGE_JOIN : TRP_SYNC_MESSAGE_LEAVE;
    const trp_sync_message_item_t item = item_of(verb, record);
    return sync_message_add(&replication->writer, &item);
}

static void write_wants(trp_replication_t *replication)
{
    TRP_TABLE_FOREACH (entry, &replication->peers) {
        peer_t *peer = peer_of(entry);
        if (peer->want_at <= replication->now && write_verb(replication, TRP_SYNC_MESSAGE_WANT, peer->origin.uid)) {
            peer->want_at = replication->now + TRP_REPLICATION_BEAT_TICKS;
        }
    }
}

/* Returns whether all changes were written. */
static bool write_changes(trp_replication_t *replication)
{
    trp_hub_presence_change_t *change = trp_hub_presence_change_oldest(&replication->unsent);
    while (change != nullptr && write_record(replication, change->is_join, trp_hub_presence_change_record(change))) {
        link_move(&change->link, &replication->unreported);
        change = trp_hub_presence_change_oldest(&replication->unsent);
    }
    return change == nullptr;
}

/* Returns whether all unlisted entries were written. */
static bool write_unlisted(trp_replication_t *replication)
{
    TRP_LIST_FOREACH_SAFE (link, &replication->own.unlisted) {
        if (replication->allowance == 0 ||
            !write_record(replication, true, trp_hub_presence_entry_record(entry_of(link)))) {
            return false;
        }
        replication->allowance--;
        link_move(link, &replication->own.listed);
    }

    return true;
}

static void write_snapshot(trp_replication_t *replication)
{
    trp_replication_origin_t *own = &replication->own;
    const bool is_due = replication->owes_snapshot && replication->next_snapshot_at <= replication->now;
    if (!own->is_listing && is_due && write_verb(replication, TRP_SYNC_MESSAGE_BEGIN, 0)) {
        origin_begin_snapshot(own);
        replication->owes_snapshot = false;
        replication->info.snapshots++;
    }

    if (own->is_listing && write_unlisted(replication) && write_verb(replication, TRP_SYNC_MESSAGE_END, 0)) {
        own->is_listing = false;
        replication->next_snapshot_at = replication->now + TRP_REPLICATION_REST_TICKS;
    }
}

troupe_text_t trp_replication_write(trp_replication_t *replication)
{
    trp_sync_message_begin(&replication->writer, replication->own.uid, replication->own.seq + 1);
    write_wants(replication);
    if (write_changes(replication)) { /* A snapshot must not overtake earlier changes. */
        write_snapshot(replication);
    }

    if (replication->writer.len == 0 && replication->now < replication->beat_at) {
        return TRP_HUB_TEXT("");
    }

    replication->own.seq++;
    replication->beat_at = replication->now + TRP_REPLICATION_BEAT_TICKS;
    return trp_sync_message_end(&replication->writer);
}

troupe_text_t trp_replication_write_bye(trp_replication_t *replication)
{
    replication->own.seq++;
    trp_sync_message_begin(&replication->writer, replication->own.uid, replication->own.seq);
    (void)write_verb(replication, TRP_SYNC_MESSAGE_BYE, 0);
    return trp_sync_message_end(&replication->writer);
}

/* ---- life ------------------------------------------------------------------------------------ */

void trp_replication_init(trp_replication_t *replication, const trp_replication_options_t *options)
{
    memset(replication, 0, sizeof(*replication));
    trp_hub_presence_table_init(&replication->table, options->seed, options->members_max);
    origin_init(&replication->own, options->uid);
    trp_table_init(&replication->peers, options->seed, TRP_REPLICATION_PEERS_MAX);
    trp_list_init(&replication->unsent);
    trp_list_init(&replication->unreported);
    replication->allowance = TRP_REPLICATION_PACE;
    replication->writer.size_max = options->sync_message_size_max;
}

void trp_replication_fini(trp_replication_t *replication)
{
    TRP_TABLE_FOREACH (entry, &replication->peers) {
        peer_destroy(replication, peer_of(entry));
    }

    origin_clear(replication, &replication->own);
    trp_list_append(&replication->unreported, &replication->unsent);

    while (!trp_list_is_empty(&replication->unreported)) {
        trp_hub_presence_table_retire(&replication->table, &replication->unreported);
    }
}

/* ---- sync message ---------------------------------------------------------------------------- */

constexpr size_t DIGITS_MAX = 20; /* For a 64-bit number. */
#define TAIL_SIZE sizeof("]}")
#define HEAD_SIZE_MAX (sizeof("{'from':'','seq':,'items':[") + 2 * DIGITS_MAX)
#define BARE_ITEM_SIZE_MAX (sizeof(",['leave','','','']") + DIGITS_MAX)
#define ITEM_SIZE (BARE_ITEM_SIZE_MAX + (size_t)2 * TRP_HUB_QUOTED_SIZE)

static_assert(HEAD_SIZE_MAX + BARE_ITEM_SIZE_MAX + TAIL_SIZE <= TRP_SYNC_MESSAGE_SIZE_MIN,
              "the smallest bulletin takes an item");

static const char *const verbs[TRP_SYNC_MESSAGE_VERB_LEN] = {
    [TRP_SYNC_MESSAGE_JOIN] = "join", [TRP_SYNC_MESSAGE_LEAVE] = "leave", [TRP_SYNC_MESSAGE_BEGIN] = "begin",
    [TRP_SYNC_MESSAGE_END] = "end",   [TRP_SYNC_MESSAGE_WANT] = "want",   [TRP_SYNC_MESSAGE_BYE] = "bye",
};

/* ---- writing a sync message ------------------------------------------------------------------ */

/* Ids are strings, as other readers of the channel may round numbers to 53 bits. */
static size_t item_write(const trp_sync_message_item_t *item, bool is_first, char out[ITEM_SIZE])
{
    char group[TRP_HUB_QUOTED_SIZE];
    char user[TRP_HUB_QUOTED_SIZE];
    const int group_size = (int)trp_hub_json_quote_name(item->group, group).size;
    const int user_size = (int)trp_hub_json_quote_name(item->user, user).size;

    const char *separator = is_first ? "" : ",";
    return trp_text_format(out, ITEM_SIZE, "%s[\"%s\",\"%" PRIu64 "\",%.*s,%.*s]", separator, verbs[item->verb],
                           item->id, group_size, group, user_size, user);
}

/* Whether the item fits in any empty sync message. */
static bool sync_message_fits(const trp_sync_writer_t *writer, const trp_sync_message_item_t *item)
{
    char text[ITEM_SIZE];
    const size_t space = writer->size_max - HEAD_SIZE_MAX - TAIL_SIZE;
    return space >= sizeof(text) || space >= item_write(item, true, text);
}

void trp_sync_message_begin(trp_sync_writer_t *writer, uint64_t from, uint64_t seq)
{
    TRP_ASSERT(writer->size_max >= TRP_SYNC_MESSAGE_SIZE_MIN);
    TRP_ASSERT(writer->size_max <= TRP_SYNC_MESSAGE_SIZE_MAX);

    writer->len = 0;
    writer->size = trp_text_format(writer->text, HEAD_SIZE_MAX,
                                   "{\"from\":\"%" PRIu64 "\",\"seq\":%" PRIu64 ",\"items\":[", from, seq);
}

/* False: the message is full, and is unchanged. */
static bool sync_message_add(trp_sync_writer_t *writer, const trp_sync_message_item_t *item)
{
    char text[ITEM_SIZE];
    const size_t size = item_write(item, writer->len == 0, text);
    if (writer->size + size + TAIL_SIZE > writer->size_max) {
        return false;
    }

    memcpy(writer->text + writer->size, text, size);
    writer->size += size;
    writer->len++;
    return true;
}

troupe_text_t trp_sync_message_end(trp_sync_writer_t *writer)
{
    writer->size += trp_text_copy(writer->text + writer->size, TAIL_SIZE, "]}");
    return (troupe_text_t){.data = writer->text, .size = writer->size};
}

/* ---- reading a sync message ------------------------------------------------------------------ */

/* A name or an empty string, and the character that follows it. */
static bool take_field(trp_json_reader_t *json, char end, char buffer[TRP_HUB_QUOTED_SIZE], troupe_text_t *ret_field)
{
    trp_json_string_t string;
    if (!trp_json_take_string(json, &string)) {
        return false;
    }

    const troupe_text_t quoted = {.data = string.raw.data - 1, .size = string.raw.size + 2};
    *ret_field = trp_hub_json_name(quoted, buffer);
    return (string.raw.size == 0 || trp_hub_is_name(*ret_field)) && trp_json_take(json, end);
}

static bool verb_parse(troupe_text_t word, trp_sync_message_verb_t *ret_verb)
{
    for (unsigned verb = 0; verb < TRP_SYNC_MESSAGE_VERB_LEN; verb++) {
        if (troupe_text_equal(word, troupe_text_from(verbs[verb]))) {
            *ret_verb = (trp_sync_message_verb_t)verb;
            return true;
        }
    }
    return false;
}

/* The item is valid until the next is taken. False: there are no more. */
static bool sync_message_take(trp_sync_message_t *sync_message, trp_sync_message_item_t *ret_item)
{
    trp_json_reader_t *json = &sync_message->items;
    (void)trp_json_take(json, ',');
    if (!trp_json_take(json, '[')) {
        return false;
    }

    char buffer[TRP_HUB_QUOTED_SIZE];
    troupe_text_t word;
    if (!take_field(json, ',', buffer, &word) || !verb_parse(word, &ret_item->verb)) {
        return false;
    }
    if (!take_field(json, ',', buffer, &word) || !trp_hub_json_u64(word, &ret_item->id)) {
        return false;
    }
    if (!take_field(json, ',', sync_message->group, &ret_item->group) ||
        !take_field(json, ']', sync_message->user, &ret_item->user)) {
        return false;
    }

    const bool has_group = ret_item->group.size > 0;
    const bool needs_group = ret_item->verb <= TRP_SYNC_MESSAGE_LEAVE;
    return has_group == needs_group;
}

static bool items_parse(troupe_text_t value, trp_sync_message_t *sync_message)
{
    if (value.size == 0 || value.data[0] != '[') {
        return false;
    }

    const trp_json_reader_t all = {.at = value.data + 1, .end = value.data + value.size};
    trp_sync_message_item_t item;
    bool is_good = true;
    sync_message->items = all;

    while (is_good && trp_json_peek(&sync_message->items) != ']') {
        is_good = sync_message_take(sync_message, &item);
    }

    sync_message->items = all;
    return is_good;
}

bool trp_sync_message_parse(troupe_text_t text, trp_sync_message_t *ret_sync_message)
{
    enum { FROM, SEQ, ITEMS, LEN };
    static const troupe_text_t names[LEN] = {TROUPE_TEXT("from"), TROUPE_TEXT("seq"), TROUPE_TEXT("items")};
    troupe_text_t values[LEN];
    if (text.size > TRP_SYNC_MESSAGE_SIZE_MAX || !trp_hub_json_members(text, names, LEN, values)) {
        return false;
    }

    char buffer[TRP_HUB_QUOTED_SIZE];
    if (!trp_hub_json_u64(trp_hub_json_name(values[FROM], buffer), &ret_sync_message->from) ||
        !trp_hub_json_u64(values[SEQ], &ret_sync_message->seq)) {
        return false;
    }
    if (ret_sync_message->from == 0 || ret_sync_message->seq == 0) {
        return false;
    }

    return items_parse(values[ITEMS], ret_sync_message);
}
