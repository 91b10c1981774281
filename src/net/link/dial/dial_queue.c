/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The order in which peers are dialled. */

#include "net/link/dial/dial_queue.h"

#include "base/assert.h"

void trp_dial_queue_init(trp_dial_queue_t *queue)
{
    trp_list_init(&queue->fresh);
    trp_list_init(&queue->failed);
}

bool trp_dial_queue_has_any(const trp_dial_queue_t *queue)
{
    return !trp_list_is_empty(&queue->fresh) || !trp_list_is_empty(&queue->failed);
}

/* Peers that have failed go last, so that dead members delay no live one. The order of the others is random, so that
 * nodes which know the same members do not all dial the same one. */
trp_dial_t *trp_dial_queue_next(trp_dial_queue_t *queue, trp_random_t *random)
{
    trp_list_link_t *next = trp_list_first(&queue->failed);
    uint64_t best = 0;
    TRP_LIST_FOREACH (at, &queue->fresh) {
        const trp_dial_t *dial = TRP_CONTAINER_OF(at, trp_dial_t, link);
        uint64_t rank = (uint64_t)dial->is_urgent << 32 | (uint32_t)trp_random_next(random);
        if (rank >= best) {
            next = at;
            best = rank;
        }
    }

    TRP_ASSERT(next != nullptr);
    return TRP_CONTAINER_OF(next, trp_dial_t, link);
}

void trp_dial_queue_add(trp_dial_queue_t *queue, trp_dial_t *dial)
{
    trp_list_t *list = dial->failing_ns != 0 ? &queue->failed : &queue->fresh;
    if (dial->is_urgent) {
        trp_list_unlink(&dial->link);
        trp_list_push_front(list, &dial->link);
    } else if (!trp_list_is_linked(&dial->link)) {
        trp_list_push_back(list, &dial->link);
    }
}
