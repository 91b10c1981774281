/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The queue of broadcasts received from a backplane, and its counters.
 *
 *     put --> [ queued ] --take--> delivering --finish--> delivered
 *      '-> dropped, and a gap is marked at the end of the queue
 *
 * A gap keeps its place: a client that reloads its state because of the gap must not be sent older broadcasts
 * afterwards.
 *
 * Thread rule: any thread; only one consumer. */

#ifndef TROUPE_HUB_BACKPLANE_BRIDGE_QUEUE_H
#define TROUPE_HUB_BACKPLANE_BRIDGE_QUEUE_H

#include <troupe/backplane.h>

#include "base/space_wait.h"
#include "hub/state.h"

typedef struct trp_bridge_item {
    trp_list_link_t link;
    uint32_t gap; /* The causes of a gap before this item; 0: none. */
    size_t size;
    uint8_t broadcast[];
} trp_bridge_item_t;

typedef struct trp_bridge_queue {
    const troupe_hub_t *hub;
    const troupe_backplane_policy_t *policy;
    trp_space_wait_t space;
    /* Set from when the queue is full until it is half empty. Sequentially consistent: base/space_wait.h. */
    _Atomic bool is_crowded;
    pthread_mutex_t mutex; /* Guards the rest. */
    bool has_waited;       /* A producer has waited since the queue became full. */
    bool is_closed;
    trp_list_t items;
    uint32_t gap; /* The causes of a gap after the last item. */
    troupe_backplane_info_t counters;
} trp_bridge_queue_t;

/* `queue` must be zeroed. ESYSTEM. */
troupe_err_t trp_bridge_queue_init(trp_bridge_queue_t *queue, const troupe_hub_t *hub,
                                   const troupe_backplane_policy_t *policy);
void trp_bridge_queue_fini(trp_bridge_queue_t *queue);
/* Drops all items, and refuses new ones. */
void trp_bridge_queue_close(trp_bridge_queue_t *queue);

/* Copies a packed broadcast, and may wait for space. After EFULL, EOVERLOAD or ESTOPPED, the caller counts the drop. */
troupe_err_t trp_bridge_queue_put(trp_bridge_queue_t *queue, trp_view_t broadcast);
/* Counts a received broadcast as dropped, and marks a gap. */
void trp_bridge_queue_drop(trp_bridge_queue_t *queue, troupe_backplane_drop_t reason);
void trp_bridge_queue_mark_gap(trp_bridge_queue_t *queue, uint32_t causes);

/* Takes the oldest item; NULL if the queue is empty or `deliveries_max` is reached. The causes of a gap that is
 * passed are added to `gap`. */
trp_bridge_item_t *trp_bridge_queue_take(trp_bridge_queue_t *queue, uint32_t *gap);
void trp_bridge_queue_free(const trp_bridge_queue_t *queue, trp_bridge_item_t *item);
/* Counts taken items as delivered, or as failed for lack of memory. */
void trp_bridge_queue_finish(trp_bridge_queue_t *queue, uint64_t delivered, uint64_t failed);

/* Returns the counters from `received` on; the other fields are 0. */
troupe_backplane_info_t trp_bridge_queue_account(trp_bridge_queue_t *queue);

#endif
