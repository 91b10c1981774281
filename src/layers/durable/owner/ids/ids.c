/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "durable/owner/ids/ids.h"

#include "base/bytes.h"
#include "base/clock.h"
#include "base/copy.h"
#include "base/memory.h"
#include "durable/owner/cell.h"
#include "durable/owner/sweep.h"
#include "entity/fence/rows.h"
#include "entity/state/journal.h"

constexpr uint32_t IDS_EXPIRE_LEN = 2048; /* The most blocks that one callback removes. */
constexpr size_t IDS_LOOKUPS_SIZE_MAX = (size_t)16 * 1024 * 1024;
#define IDS_SEED UINT64_C(0x9e3779b97f4a7c15)

/* Memory keeps 262,144 ids on average. */
constexpr size_t IDS_RUN_LEN = 65536;
constexpr size_t IDS_IN_MEMORY_MAX = 262144 + IDS_RUN_LEN / 2;

/* In the body of a block's cell. The cell's `type` has the hashes of the contents. */
enum { IDS_KEY = 0, IDS_CHECK = 8, IDS_SEQ = 16, IDS_TIME = 24, IDS_RECORD_SIZE = 32 };
/* The name of a single record of 0.10. It begins with the hour, so that expired records are the first cells. */
enum { IDS_NAME_HOUR = 0, IDS_NAME_KEY = 8, IDS_NAME_CHECK = 16, IDS_NAME_SIZE = 24 };

static const trp_durable_field_t ids_spilled_fields[] = {
    TRP_DURABLE_FIELD(trp_durable_ids_t, spilled_hour),
    TRP_DURABLE_FIELD(trp_durable_ids_t, spilled_ms),
};

static const trp_durable_field_t ids_record_fields[] = {
    TRP_DURABLE_FIELD(trp_ids_record_t, seq),
    TRP_DURABLE_FIELD(trp_ids_record_t, time_ms),
    TRP_DURABLE_FIELD(trp_ids_record_t, content),
};

typedef struct ids_block {
    trp_list_link_t link;
    uint64_t position; /* Names the cell. */
    size_t len;
    trp_ids_record_t records[] TRP_COUNTED_BY(len);
} ids_block_t;

struct trp_ids_lookup {
    trp_list_link_t link;
    trp_ids_request_fn fn;
    troupe_ref_t asker;
    uint64_t position; /* The topic's position at the beginning. Later blocks stay in memory. */
    size_t reads_len;
    trp_map_t pages;  /* The pages of runs that it has asked for, */
    trp_map_t wanted; /* and the keys that it wants of them. */
    trp_buf_t records;
    trp_map_t by_key; /* The index of a record. */
    size_t size;
    uint8_t request[] TRP_COUNTED_BY(size);
};

#define IDS_BLOCK_OF(at) TRP_CONTAINER_OF(at, ids_block_t, link)
#define IDS_LOOKUP_OF(at) TRP_CONTAINER_OF(at, trp_ids_lookup_t, link)

/* Rises with each entry that is appended or delayed, and so with each record. */
static uint64_t ids_position(const trp_durable_topic_t *topic)
{
    return topic->entries.last + topic->queue.serial;
}

static uint64_t ids_hour(uint64_t time_ms)
{
    return time_ms / TRP_DURABLE_ID_AGE_MS;
}

/* The oldest hour that can have recent records. */
static uint64_t ids_first_hour(void)
{
    return trp_sub_or_zero(ids_hour(trp_clock_wall_ms()), 1);
}

static const trp_ids_record_t *ids_record_at(const trp_buf_t *records, size_t index)
{
    return &((const trp_ids_record_t *)(const void *)records->data)[index];
}

/* ---- records --------------------------------------------------------------------------------- */

trp_ids_record_t trp_ids_describe(const trp_durable_new_entry_t *entry)
{
    trp_durable_entry_t inner = trp_durable_entry_of(entry);
    const trp_durable_extras_t extras = trp_durable_unwrap(&inner);
    if (extras.id.size == 0) {
        return (trp_ids_record_t){0};
    }

    const trp_view_t parts[] = {inner.type, trp_durable_key(&extras), inner.body};
    uint64_t content = entry->delay_ms > 0 ? 1 : 0;
    for (size_t i = 0; i < TRP_ARRAY_LEN(parts); i++) {
        content = trp_hash_bytes(parts[i].data, parts[i].size, content);
    }

    return (trp_ids_record_t){.key = trp_hash_bytes(extras.id.data, extras.id.size, 0) | 1u,
                              .check = trp_hash_bytes(extras.id.data, extras.id.size, IDS_SEED),
                              .content = content | 1u};
}

trp_ids_record_t trp_ids_when_due(trp_ids_record_t record)
{
    if (record.key != 0) {
        record.key = trp_hash_u64(record.key ^ record.content) | 1u;
    }
    return record;
}

static bool ids_is_deleted(const trp_durable_topic_t *topic, const trp_ids_record_t *record)
{
    if ((record->seq & TRP_IDS_DELAYED) != 0) {
        return (record->seq & ~TRP_IDS_DELAYED) <= topic->queue.era;
    }
    return record->seq <= topic->deleted_last;
}

/* The deletion of a topic ends its ids. */
static bool ids_is_recent(const trp_durable_topic_t *topic, const trp_ids_record_t *record)
{
    return !ids_is_deleted(topic, record) && record->time_ms + TRP_DURABLE_ID_AGE_MS > trp_clock_wall_ms();
}

/* The map has the address of a record. While the record is in no block yet, it has its index, doubled and plus one. */
static const trp_ids_record_t *ids_find_in_memory(const trp_durable_ids_t *ids, uint64_t key)
{
    const uint64_t *value = trp_map_find(&ids->by_key, key);
    if (value == nullptr) {
        return nullptr;
    }
    if (*value % 2 == 1) {
        return ids_record_at(&ids->added, *value / 2);
    }
    return (const trp_ids_record_t *)(uintptr_t)*value;
}

const trp_ids_record_t *trp_ids_find(const trp_durable_topic_t *topic, const trp_ids_record_t *id)
{
    if (id->key == 0) {
        return nullptr;
    }

    const trp_ids_lookup_t *lookup = topic->ids.finished_lookup;
    const trp_ids_record_t *record = ids_find_in_memory(&topic->ids, id->key);
    if (record == nullptr && lookup != nullptr) {
        const uint64_t *index = trp_map_find(&lookup->by_key, id->key);
        if (index != nullptr) {
            record = ids_record_at(&lookup->records, *index);
        }
    }

    if (record == nullptr || record->check != id->check || !ids_is_recent(topic, record)) {
        return nullptr;
    }
    return record;
}

troupe_err_t trp_ids_add(trp_durable_topic_t *topic, trp_ids_record_t record, uint64_t seq)
{
    trp_durable_ids_t *ids = &topic->ids;
    if (record.key == 0) {
        return TROUPE_OK;
    }

    const uint64_t index = ids->added.size / sizeof(record);
    record.seq = seq;
    record.time_ms = trp_clock_wall_ms();
    TROUPE_TRY(trp_buf_append(&ids->added, &record, sizeof(record)));
    return trp_map_put(&ids->by_key, record.key, 2 * index + 1);
}

/* ---- blocks ---------------------------------------------------------------------------------- */

/* NULL: no memory. */
static ids_block_t *ids_add_block(trp_durable_ids_t *ids, uint64_t position, size_t len)
{
    ids_block_t *block = trp_calloc(1, sizeof(*block) + len * sizeof(trp_ids_record_t));
    if (block != nullptr) {
        block->position = position;
        block->len = len;
        trp_list_push_back(&ids->blocks, &block->link);
        ids->len += len;
    }
    return block;
}

static troupe_err_t ids_index_block(trp_durable_ids_t *ids, const ids_block_t *block)
{
    for (size_t i = 0; i < block->len; i++) {
        TROUPE_TRY(trp_map_put(&ids->by_key, block->records[i].key, (uintptr_t)&block->records[i]));
    }
    return TROUPE_OK;
}

/* An empty body removes the block. */
static troupe_err_t ids_put_block(trp_durable_topic_t *topic, const ids_block_t *block, trp_view_t contents,
                                  trp_view_t body)
{
    uint8_t name[sizeof(uint64_t)];
    trp_store_be64(name, block->position);
    return trp_durable_cell_put(topic, TRP_DURABLE_CELL_IDS, trp_view_make(name, sizeof(name)), contents, body);
}

static troupe_err_t ids_write_block(trp_durable_topic_t *topic, const ids_block_t *block)
{
    trp_buf_clear(&topic->cell);
    trp_buf_clear(&topic->out);
    TROUPE_TRY(trp_buf_reserve(&topic->cell, block->len * IDS_RECORD_SIZE));
    TROUPE_TRY(trp_buf_reserve(&topic->out, block->len * sizeof(uint64_t)));

    for (const trp_ids_record_t *at = block->records; at < block->records + block->len; at++) {
        uint8_t *bytes = topic->cell.data + topic->cell.size;
        trp_store_le64(bytes + IDS_KEY, at->key);
        trp_store_le64(bytes + IDS_CHECK, at->check);
        trp_store_le64(bytes + IDS_SEQ, at->seq);
        trp_store_le64(bytes + IDS_TIME, at->time_ms);
        topic->cell.size += IDS_RECORD_SIZE;
        trp_store_le64(topic->out.data + topic->out.size, at->content);
        topic->out.size += sizeof(uint64_t);
    }

    return ids_put_block(topic, block, trp_buf_view(&topic->out), trp_buf_view(&topic->cell));
}

static troupe_err_t ids_restore_block(trp_durable_ids_t *ids, const troupe_store_row_t *row)
{
    const trp_view_t body = trp_durable_view(row->body);
    const trp_view_t contents = trp_durable_view(row->type);
    const size_t len = body.size / IDS_RECORD_SIZE;
    const bool has_records = len > 0 && body.size % IDS_RECORD_SIZE == 0;
    const bool contents_fit = contents.size == 0 || contents.size == len * sizeof(uint64_t);
    if (!has_records || !contents_fit || row->name.size != 1 + sizeof(uint64_t)) {
        return TROUPE_EBODY;
    }

    ids_block_t *block = ids_add_block(ids, trp_load_be64(row->name.data + 1), len);
    if (block == nullptr) {
        return TROUPE_ENOMEM;
    }

    for (size_t i = 0; i < len; i++) {
        const uint8_t *bytes = body.data + i * IDS_RECORD_SIZE;
        block->records[i] = (trp_ids_record_t){.key = trp_load_le64(bytes + IDS_KEY) | 1u,
                                               .check = trp_load_le64(bytes + IDS_CHECK),
                                               .seq = trp_load_le64(bytes + IDS_SEQ),
                                               .time_ms = trp_load_le64(bytes + IDS_TIME)};
        if (contents.size != 0) {
            block->records[i].content = trp_load_le64(contents.data + i * sizeof(uint64_t));
        }
    }

    return ids_index_block(ids, block);
}

troupe_err_t trp_ids_restore(trp_durable_topic_t *topic, const troupe_store_row_t *row)
{
    if (row->name.data[0] == TRP_DURABLE_CELL_IDS) {
        return ids_restore_block(&topic->ids, row);
    }
    if (trp_durable_cell_name(row).size > 0) {
        return trp_runs_restore(topic, row);
    }
    return trp_durable_cell_restore(row, TRP_DURABLE_LAYOUT(ids_spilled_fields), &topic->ids);
}

/* ---- the single records of 0.10 -------------------------------------------------------------- */

/* The row's name points into `name`. */
static troupe_store_row_t ids_spilled_row(const trp_durable_topic_t *topic, uint64_t hour, const trp_ids_record_t *id,
                                          uint8_t name[IDS_NAME_SIZE])
{
    trp_store_be64(name + IDS_NAME_HOUR, hour);
    trp_store_be64(name + IDS_NAME_KEY, id->key);
    trp_store_be64(name + IDS_NAME_CHECK, id->check);
    return (troupe_store_row_t){.shard = TRP_STORE_IDS_SHARD,
                                .key = trp_durable_text(topic->gauge.topic),
                                .name = {.data = (const char *)name, .size = IDS_NAME_SIZE}};
}

static troupe_err_t ids_judge(trp_durable_topic_t *, const troupe_store_row_t *cell,
                              trp_durable_sweep_verdict_t *ret_verdict)
{
    const bool has_expired =
        cell->name.size == IDS_NAME_SIZE && trp_load_be64(cell->name.data + IDS_NAME_HOUR) < ids_first_hour();
    *ret_verdict = has_expired ? TRP_DURABLE_SWEEP_DELETE : TRP_DURABLE_SWEEP_END;
    return TROUPE_OK;
}

static troupe_err_t ids_end_sweep(trp_durable_topic_t *topic, bool)
{
    trp_durable_ids_t *ids = &topic->ids;
    if (ids_hour(ids->spilled_ms) >= ids_first_hour()) {
        return TROUPE_OK;
    }

    ids->spilled_ms = 0;
    return trp_durable_cell_delete(topic, TRP_DURABLE_CELL_SPILLED_IDS, (trp_view_t){});
}

static const trp_durable_sweep_rule_t ids_sweep_rule = {.judge = ids_judge, .end = ids_end_sweep};

/* ---- spilling -------------------------------------------------------------------------------- */

troupe_err_t trp_ids_sweep(trp_durable_topic_t *topic)
{
    trp_durable_ids_t *ids = &topic->ids;
    const bool has_spilled = ids->spilled_ms != 0 || !trp_list_is_empty(&ids->runs);
    if (!has_spilled || troupe_entity_timer_is_active(topic->self, TRP_DURABLE_TIMER_IDS)) {
        return TROUPE_OK;
    }

    if (ids->spilled_ms != 0) {
        TROUPE_TRY(trp_durable_log_wake_later(topic, TRP_DURABLE_TIMER_IDS, TRP_DURABLE_ID_AGE_MS));
        TROUPE_TRY(trp_durable_sweep_begin(topic, &ids->sweep, &ids_sweep_rule, TRP_STORE_IDS_SHARD, (trp_view_t){}));
    }
    return trp_runs_expire(topic);
}

/* Makes a run of the oldest blocks. They leave memory afterwards, a few in each callback. */
static troupe_err_t ids_spill(trp_durable_topic_t *topic)
{
    trp_durable_ids_t *ids = &topic->ids;
    TRP_CLEANUP(trp_buf_fini) trp_buf_t records = {.limit = SIZE_MAX};
    uint64_t position = 0;
    size_t len = 0;
    for (trp_list_link_t *link = trp_list_first(&ids->blocks); len < IDS_RUN_LEN; link = link->next) {
        const ids_block_t *block = IDS_BLOCK_OF(link);
        TROUPE_TRY(trp_buf_append(&records, block->records, block->len * sizeof(trp_ids_record_t)));
        position = trp_max(position, block->position);
        len += block->len;
    }

    TROUPE_TRY(trp_runs_add(topic, position, ids_record_at(&records, 0), len));
    return trp_ids_sweep(topic);
}

static bool ids_may_leave(trp_durable_topic_t *topic, const ids_block_t *block)
{
    trp_durable_ids_t *ids = &topic->ids;
    trp_list_link_t *lookup = trp_list_first(&ids->lookups);
    if (lookup != nullptr && block->position > IDS_LOOKUP_OF(lookup)->position) {
        return false;
    }
    return block->position <= ids->runs_position || !ids_is_recent(topic, &block->records[block->len - 1]);
}

static troupe_err_t ids_remove_block(trp_durable_topic_t *topic, ids_block_t *block)
{
    trp_durable_ids_t *ids = &topic->ids;
    for (const trp_ids_record_t *at = block->records; at < block->records + block->len; at++) {
        if (ids_find_in_memory(ids, at->key) == at) {
            (void)trp_map_remove(&ids->by_key, at->key, nullptr);
        }
    }
    TROUPE_TRY(ids_put_block(topic, block, (trp_view_t){}, (trp_view_t){}));

    ids->len -= block->len;
    trp_list_remove(&block->link);
    trp_free(block);
    return TROUPE_OK;
}

static troupe_err_t ids_save_added(trp_durable_topic_t *topic)
{
    trp_durable_ids_t *ids = &topic->ids;
    ids_block_t *block = ids_add_block(ids, ids_position(topic), ids->added.size / sizeof(trp_ids_record_t));
    if (block == nullptr) {
        return TROUPE_ENOMEM;
    }

    memcpy(block->records, ids->added.data, ids->added.size);
    trp_buf_clear(&ids->added);
    TROUPE_TRY(ids_index_block(ids, block));
    return ids_write_block(topic, block);
}

troupe_err_t trp_ids_save(trp_durable_topic_t *topic)
{
    trp_durable_ids_t *ids = &topic->ids;
    if (ids->added.size > 0) {
        TROUPE_TRY(ids_save_added(topic));
    }

    for (uint32_t i = 0; i < IDS_EXPIRE_LEN && ids->len > 0; i++) {
        ids_block_t *block = IDS_BLOCK_OF(trp_list_first(&ids->blocks));
        if (ids_may_leave(topic, block)) {
            TROUPE_TRY(ids_remove_block(topic, block));
            continue;
        }

        const bool must_spill = ids->len >= IDS_IN_MEMORY_MAX && block->position > ids->runs_position;
        if (!must_spill) {
            break;
        }
        TROUPE_TRY(ids_spill(topic));
    }
    return TROUPE_OK;
}

/* ---- lookups --------------------------------------------------------------------------------- */

static bool ids_has_single_records(const trp_durable_ids_t *ids)
{
    return ids->spilled_ms != 0 && ids->spilled_ms + TRP_DURABLE_ID_AGE_MS > trp_clock_wall_ms();
}

bool trp_ids_need_lookup(const trp_durable_topic_t *topic)
{
    return !trp_list_is_empty(&topic->ids.runs) || ids_has_single_records(&topic->ids);
}

bool trp_ids_are_busy(const trp_durable_topic_t *topic)
{
    return topic->ids.lookups_size >= IDS_LOOKUPS_SIZE_MAX;
}

troupe_err_t trp_ids_lookup_begin(trp_durable_topic_t *topic, troupe_ref_t asker, trp_view_t request,
                                  trp_ids_request_fn fn, trp_ids_lookup_t **ret_lookup)
{
    trp_ids_lookup_t *lookup = trp_alloc(sizeof(*lookup) + request.size);
    if (lookup == nullptr) {
        return TROUPE_ENOMEM;
    }

    *lookup = (trp_ids_lookup_t){.fn = fn, .asker = asker, .position = ids_position(topic), .size = request.size};
    trp_copy(lookup->request, request.data, request.size);
    trp_buf_init(&lookup->records, SIZE_MAX);

    trp_list_push_back(&topic->ids.lookups, &lookup->link);
    topic->ids.lookups_size += sizeof(*lookup) + lookup->size;
    *ret_lookup = lookup;
    return TROUPE_OK;
}

static void ids_lookup_destroy(trp_durable_ids_t *ids, trp_ids_lookup_t *lookup)
{
    ids->lookups_size -= sizeof(*lookup) + lookup->size;
    trp_list_remove(&lookup->link);
    trp_buf_fini(&lookup->records);
    trp_map_fini(&lookup->by_key);
    trp_map_fini(&lookup->pages);
    trp_map_fini(&lookup->wanted);
    trp_free(lookup);
}

static troupe_err_t ids_lookup_keep(const trp_durable_topic_t *topic, trp_ids_lookup_t *lookup,
                                    const trp_ids_record_t *record)
{
    const size_t index = lookup->records.size / sizeof(*record);
    if (!ids_is_recent(topic, record)) {
        return TROUPE_OK;
    }

    TROUPE_TRY(trp_buf_append(&lookup->records, record, sizeof(*record)));
    return trp_map_put(&lookup->by_key, record->key, index);
}

troupe_err_t trp_ids_lookup_end(trp_durable_topic_t *topic, trp_ids_lookup_t *lookup)
{
    if (lookup->reads_len > 0) {
        return TROUPE_OK;
    }

    const trp_ids_lookup_t *outer = topic->ids.finished_lookup;
    topic->ids.finished_lookup = lookup;
    const troupe_err_t err = lookup->fn(topic, lookup->asker, trp_view_make(lookup->request, lookup->size));
    topic->ids.finished_lookup = outer;
    ids_lookup_destroy(&topic->ids, lookup);
    return err;
}

static troupe_err_t ids_lookup_take_cell(const trp_durable_topic_t *topic, trp_ids_lookup_t *lookup,
                                         const troupe_store_row_t *cell)
{
    trp_ids_record_t record = {};
    if (cell->name.size == IDS_NAME_SIZE) {
        record.key = trp_load_be64(cell->name.data + IDS_NAME_KEY) | 1u;
        record.check = trp_load_be64(cell->name.data + IDS_NAME_CHECK);
        TROUPE_TRY(trp_durable_cell_restore(cell, TRP_DURABLE_LAYOUT(ids_record_fields), &record));
        return ids_lookup_keep(topic, lookup, &record);
    }

    if (!trp_runs_is_page(cell)) {
        return TROUPE_OK;
    }

    trp_view_t page = trp_durable_view(cell->body);
    while (trp_runs_take_record(&page, &record)) {
        if (record.key != 0 && trp_map_find(&lookup->wanted, record.key) != nullptr) {
            TROUPE_TRY(ids_lookup_keep(topic, lookup, &record));
        }
    }
    return TROUPE_OK;
}

/* If the wanted cell is not stored, the store gives the next one, whose records are true too. */
static troupe_err_t ids_lookup_take_page(troupe_actor_t *, void *state, trp_view_t rows, bool, void *context)
{
    trp_durable_topic_t *topic = state;
    trp_ids_lookup_t *lookup = context;
    troupe_store_row_t cell;
    if (trp_rows_take(&rows, &cell)) {
        TROUPE_TRY(ids_lookup_take_cell(topic, lookup, &cell));
    }

    lookup->reads_len--;
    return trp_ids_lookup_end(topic, lookup);
}

/* A record in memory is copied, because it may be spilled before the lookup ends. */
troupe_err_t trp_ids_lookup_add(trp_durable_topic_t *topic, trp_ids_lookup_t *lookup,
                                const trp_durable_new_entry_t *entry)
{
    const trp_durable_ids_t *ids = &topic->ids;
    const trp_ids_record_t id = trp_ids_describe(entry);
    if (id.key == 0) {
        return TROUPE_OK;
    }

    const trp_ids_record_t *record = ids_find_in_memory(ids, id.key);
    if (record != nullptr) {
        return ids_lookup_keep(topic, lookup, record);
    }

    const size_t pages_len = lookup->pages.len;
    TROUPE_TRY(trp_runs_read(topic, &id, &lookup->pages, ids_lookup_take_page, lookup));
    lookup->reads_len += lookup->pages.len - pages_len;
    if (lookup->pages.len > 0) {
        TROUPE_TRY(trp_map_put(&lookup->wanted, id.key, 1));
    }

    if (!ids_has_single_records(ids)) {
        return TROUPE_OK;
    }

    /* If the clock was set back, the last records lie in the future. Only their last two hours are read. */
    const uint64_t last_hour = ids_hour(ids->spilled_ms);
    uint64_t hour = trp_max(trp_max(ids->spilled_hour, ids_first_hour()), trp_sub_or_zero(last_hour, 1));
    for (; hour <= last_hour; hour++) {
        uint8_t name[IDS_NAME_SIZE];
        const troupe_store_query_t query = {
            .range = TROUPE_STORE_CELLS, .from = ids_spilled_row(topic, hour, &id, name), .len_max = 1, .size_max = 1};
        TROUPE_TRY(trp_journal_read(topic->self, &query, ids_lookup_take_page, lookup));
        lookup->reads_len++;
    }
    return TROUPE_OK;
}

/* ---- life ------------------------------------------------------------------------------------ */

void trp_ids_init(trp_durable_topic_t *topic)
{
    trp_list_init(&topic->ids.blocks);
    trp_list_init(&topic->ids.runs);
    trp_list_init(&topic->ids.lookups);
    trp_buf_init(&topic->ids.added, TRP_DURABLE_FRAME_SIZE_MAX);
}

void trp_ids_fini(trp_durable_topic_t *topic)
{
    trp_durable_ids_t *ids = &topic->ids;
    TRP_LIST_FOREACH_SAFE (link, &ids->lookups) {
        ids_lookup_destroy(ids, IDS_LOOKUP_OF(link));
    }
    TRP_LIST_FOREACH_SAFE (link, &ids->blocks) {
        trp_free(IDS_BLOCK_OF(link));
    }

    trp_runs_fini(topic);
    trp_map_fini(&ids->by_key);
    trp_buf_fini(&ids->added);
}
