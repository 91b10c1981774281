/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "durable/owner/ids.h"

#include "base/bytes.h"
#include "base/clock.h"
#include "base/memory.h"

#define IDS_MAX 262144u
/* The most blocks that one callback removes. A batch cannot push out more. */
#define IDS_EXPIRE_LEN 2048u
#define IDS_SEED UINT64_C(0x9e3779b97f4a7c15)

/* An id is kept as two hashes: key 8 | check 8 | seq 8 | time 8. The map gives a record's address by its key. While
 * a record is in `new_ids`, it gives its offset, doubled and plus one. */
#define IDS_RECORD_SIZE 32u
enum { IDS_KEY = 0, IDS_CHECK = 8, IDS_SEQ = 16, IDS_TIME = 24 };

typedef struct ids_block {
    trp_node_link_t link;
    size_t size;
    uint8_t records[];
} ids_block_t;

static uint64_t ids_key(trp_view_t id)
{
    return trp_hash_bytes(id.data, id.size, 0) | 1u;
}

static bool ids_is_recent(const trp_durable_topic_t *topic, const uint8_t *record)
{
    return trp_load_le64(record + IDS_TIME) + TRP_DURABLE_ID_AGE_MS > trp_clock_wall_ms() &&
           trp_load_le64(record + IDS_SEQ) > topic->deleted_last;
}

uint64_t trp_durable_ids_find(const trp_durable_topic_t *topic, trp_view_t id)
{
    const uint64_t *value = id.size > 0 ? trp_map_find(&topic->ids, ids_key(id)) : NULL;
    if (value == NULL) {
        return 0;
    }
    const uint8_t *record =
        *value % 2 == 1 ? topic->new_ids.data + *value / 2 : (const uint8_t *)(uintptr_t)*value;
    const bool is_same =
        trp_load_le64(record + IDS_CHECK) == trp_hash_bytes(id.data, id.size, IDS_SEED);
    return is_same && ids_is_recent(topic, record) ? trp_load_le64(record + IDS_SEQ) : 0;
}

troupe_err_t trp_durable_ids_add(trp_durable_topic_t *topic, trp_view_t id)
{
    uint8_t record[IDS_RECORD_SIZE];
    const uint64_t offset = topic->new_ids.size;
    trp_store_le64(record + IDS_KEY, ids_key(id));
    trp_store_le64(record + IDS_CHECK, trp_hash_bytes(id.data, id.size, IDS_SEED));
    trp_store_le64(record + IDS_SEQ, topic->entries.last);
    trp_store_le64(record + IDS_TIME, trp_clock_wall_ms());
    TROUPE_TRY(trp_buf_append(&topic->new_ids, record, sizeof(record)));
    return trp_map_put(&topic->ids, ids_key(id), 2 * offset + 1);
}

troupe_err_t trp_durable_ids_restore(trp_durable_topic_t *topic, trp_view_t body)
{
    if (body.size == 0 || body.size % IDS_RECORD_SIZE != 0) {
        return TROUPE_EBODY;
    }
    ids_block_t *block = trp_calloc(1, sizeof(*block) + body.size);
    if (block == NULL) {
        return TROUPE_ENOMEM;
    }
    troupe_err_t err = TROUPE_OK;
    block->size = body.size;
    memcpy(block->records, body.data, body.size);
    trp_list_push_back(&topic->id_blocks, &block->link);
    topic->ids_len += body.size / IDS_RECORD_SIZE;
    for (size_t at = 0; at < body.size && err == TROUPE_OK; at += IDS_RECORD_SIZE) {
        err = trp_map_put(&topic->ids, trp_load_le64(body.data + at) | 1u,
                          (uintptr_t)(block->records + at));
    }
    return err;
}

/* A block is named after its first entry. */
static troupe_err_t ids_write(trp_durable_topic_t *topic, const uint8_t *records, size_t size)
{
    uint8_t name[1 + sizeof(uint64_t)] = {TRP_DURABLE_CELL_IDS};
    trp_store_be64(name + 1, trp_load_le64(records + IDS_SEQ));
    return trp_durable_log_put(topic, trp_view_make(name, sizeof(name)), NULL, 0,
                               trp_view_make(records, size));
}

troupe_err_t trp_durable_ids_save(trp_durable_topic_t *topic)
{
    const trp_view_t records = trp_buf_view(&topic->new_ids);
    if (records.size == 0) {
        return TROUPE_OK;
    }
    trp_buf_clear(&topic->new_ids);
    TROUPE_TRY(ids_write(topic, records.data, records.size));
    return trp_durable_ids_restore(topic, records);
}

troupe_err_t trp_durable_ids_expire(trp_durable_topic_t *topic)
{
    troupe_err_t err = TROUPE_OK;
    for (uint32_t i = 0; i < IDS_EXPIRE_LEN && topic->ids_len > 0 && err == TROUPE_OK; i++) {
        ids_block_t *block = TRP_CONTAINER_OF(trp_list_first(&topic->id_blocks), ids_block_t, link);
        const size_t rest = topic->ids_len - block->size / IDS_RECORD_SIZE;
        if (rest < IDS_MAX &&
            ids_is_recent(topic, block->records + block->size - IDS_RECORD_SIZE)) {
            break;
        }
        for (const uint8_t *at = block->records; at < block->records + block->size;
             at += IDS_RECORD_SIZE) {
            const uint64_t *value = trp_map_find(&topic->ids, trp_load_le64(at) | 1u);
            if (value != NULL && *value == (uintptr_t)at) {
                (void)trp_map_remove(&topic->ids, trp_load_le64(at) | 1u, NULL);
            }
        }
        err = ids_write(topic, block->records, 0);
        topic->ids_len = rest;
        trp_list_remove(&block->link);
        trp_free(block);
    }
    return err;
}

void trp_durable_ids_fini(trp_durable_topic_t *topic)
{
    TRP_LIST_FOREACH_SAFE (link, &topic->id_blocks) {
        trp_free(TRP_CONTAINER_OF(link, ids_block_t, link));
    }
    trp_map_fini(&topic->ids);
    trp_buf_fini(&topic->new_ids);
}
