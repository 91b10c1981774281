/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/behavior/mailbox_depth.h"

#include "actor/api/actor.h"
#include "base/memory.h"

void trp_mailbox_depths_fini(trp_mailbox_depths_t *gauges)
{
    for (uint32_t i = 0; i < TRP_SLOT_CHUNKS; i++) {
        trp_free(atomic_load_explicit(&gauges->chunks[i], memory_order_relaxed));
    }
}

static trp_mailbox_depth_t *mailbox_depth_at(const trp_mailbox_depths_t *gauges, uint64_t id)
{
    uint32_t slot = trp_id_slot(id);
    if (slot >= TRP_SLOT_TABLE_MAX) {
        return nullptr;
    }

    /* Acquire: pairs with the release in trp_mailbox_depth_begin. */
    trp_mailbox_depth_t *chunk =
        atomic_load_explicit(&gauges->chunks[slot >> TRP_SLOT_CHUNK_BITS], memory_order_acquire);
    return chunk == nullptr ? nullptr : &chunk[slot & (TRP_SLOT_CHUNK_LEN - 1)];
}

void trp_mailbox_depth_begin(trp_mailbox_depths_t *gauges, troupe_actor_t *cell)
{
    if (mailbox_depth_at(gauges, cell->id) == nullptr) {
        trp_mailbox_depth_t *chunk = trp_calloc(TRP_SLOT_CHUNK_LEN, sizeof(*chunk));
        if (chunk == nullptr) {
            return;
        }
        atomic_store_explicit(&gauges->chunks[trp_id_slot(cell->id) >> TRP_SLOT_CHUNK_BITS], chunk,
                              memory_order_release);
    }

    cell->flags |= TRP_CELL_GAUGED;
    trp_mailbox_depth_write(gauges, cell);
}

void trp_mailbox_depth_write(trp_mailbox_depths_t *gauges, const troupe_actor_t *cell)
{
    /* Relaxed: the channel that brought the messages orders this store for the reader (see router.c). */
    atomic_store_explicit(mailbox_depth_at(gauges, cell->id), cell->mail_len, memory_order_relaxed);
}

uint32_t trp_mailbox_depth_read(const trp_mailbox_depths_t *gauges, uint64_t id)
{
    const trp_mailbox_depth_t *gauge = mailbox_depth_at(gauges, id);
    if (gauge == nullptr) {
        return 0;
    }
    return atomic_load_explicit(gauge, memory_order_relaxed);
}
