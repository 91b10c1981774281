/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/placement/notice.h"

#include "entity/fence/rows.h"
#include "entity/kind.h"
#include "entity/placement/peers.h"
#include "store/rows.h"

/* All nodes share this fixed number of cells, so old notices never need to be deleted. */
#define NOTICE_CELLS_LEN 4096u
#define NOTICE_LOOK_NS (500 * TRP_NS_PER_MS)
#define NOTICE_REPEAT_NS (2 * TRP_NS_PER_S)
#define NOTICE_ROW_SIZE_MAX 128u

static troupe_store_row_t notice_row(uint64_t node, uint8_t name[sizeof(uint16_t)])
{
    trp_store_be16(name, (uint16_t)(trp_hash_u64(node) % NOTICE_CELLS_LEN));
    return (troupe_store_row_t){.op = TROUPE_STORE_PUT,
                                .shard = TRP_STORE_OWN_SHARD,
                                .key = troupe_text_from("down"),
                                .name = {(const char *)name, sizeof(uint16_t)},
                                .version = node};
}

void trp_down_notice_post(trp_entities_t *entities, uint64_t node, uint64_t now)
{
    trp_down_notice_t *notice = &entities->notice;
    if (entities->self.state != TROUPE_MEMBER_UP || !trp_entities_is_gone(entities, node) ||
        (node == notice->posted_for && now < notice->post_at)) {
        return;
    }
    uint8_t name[sizeof(uint16_t)];
    uint8_t bytes[NOTICE_ROW_SIZE_MAX];
    trp_buf_t rows = trp_buf_fixed(bytes, sizeof(bytes));
    const troupe_store_row_t row = notice_row(node, name);
    uint64_t position = 0;
    if (trp_rows_add(&rows, &row) == TROUPE_OK &&
        trp_writer_append(
            atomic_load(&entities->writer), trp_runtime_system_index(entities->runtime), 0,
            trp_writer_generation(&entities->store), trp_buf_view(&rows), &position) == TROUPE_OK) {
        notice->posted_for = node;
        notice->post_at = now + NOTICE_REPEAT_NS;
    }
}

static void notice_on_page(trp_dispatcher_t *d, trp_read_t *read)
{
    trp_entities_t *entities = read->context;
    trp_view_t rows = trp_buf_view(&read->rows);
    troupe_store_row_t row;
    entities->notice.look_at = d->now + NOTICE_LOOK_NS;
    entities->notice.is_found = trp_rows_take(&rows, &row) && row.version == entities->self.uid;
    TRP_LOG(entities->notice.is_found ? entities->log : NULL, TROUPE_LOG_ENTITY, TROUPE_LOG_WARN,
            "store.downed", "text=%s",
            "the other members have downed this node, so it frees its shards until it rejoins");
    trp_read_destroy(read);
    trp_entities_poke(entities);
}

uint64_t trp_down_notice_step(trp_entities_t *entities, uint64_t now)
{
    trp_down_notice_t *notice = &entities->notice;
    trp_writer_t *writer = atomic_load(&entities->writer);
    bool has_unreachable = false;
    TRP_PEERS_FOREACH (peer, entities) {
        has_unreachable |= trp_peer_is_server(peer) && peer->is_unreachable;
    }
    if (!has_unreachable) { /* An operator may have kept this side alive. */
        notice->is_found = false;
    }
    if (writer == NULL || !has_unreachable || notice->is_found) {
        return TRP_CLOCK_NEVER;
    }
    if (now < notice->look_at) {
        return notice->look_at;
    }
    uint8_t name[sizeof(uint16_t)];
    trp_read_t *read = trp_read_create(
        &(troupe_store_query_t){TROUPE_STORE_CELLS, notice_row(entities->self.uid, name), 1, 1});
    notice->look_at = read != NULL ? TRP_CLOCK_NEVER : now + NOTICE_LOOK_NS;
    if (read != NULL) {
        read->done = notice_on_page;
        read->context = entities;
        trp_writer_read(writer, trp_runtime_system_index(entities->runtime), read);
    }
    return notice->look_at;
}
