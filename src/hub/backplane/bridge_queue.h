/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What has come over a backplane and waits to be delivered, and the account of all that has come.
 *
 *     put --> [ queued ] --take--> delivering --finish--> delivered
 *      '-> dropped, and a gap is marked at the end of the queue
 *
 * A gap keeps its place: a client that is told of it, and fetches its state anew, must not be sent
 * older broadcasts afterwards.
 *
 * Thread rule: any thread; one takes. */

#ifndef TROUPE_HUB_BACKPLANE_BRIDGE_QUEUE_H
#define TROUPE_HUB_BACKPLANE_BRIDGE_QUEUE_H

#include <troupe/backplane.h>

#include "base/space_wait.h"
#include "hub/state.h"

typedef struct trp_bridge_item {
    trp_node_link_t link;
    uint32_t gap; /* The causes of the one before it. */
    size_t size;
    uint8_t cast[];
} trp_bridge_item_t;

typedef struct trp_bridge_queue {
    const troupe_hub_t *hub;
    const troupe_backplane_policy_t *policy;
    trp_space_wait_t room;
    /* From when it is full until half of it is free. Sequentially consistent: base/space_wait.h. */
    _Atomic bool is_crowded;
    pthread_mutex_t mutex; /* Guards the rest. */
    bool has_waited;       /* Since it is crowded. */
    bool is_closed;
    trp_list_t items;
    uint32_t gap; /* The causes of the one behind them. */
    troupe_backplane_info_t account;
} trp_bridge_queue_t;

/* Of zeroed memory. ESYSTEM. */
troupe_err_t trp_bridge_queue_init(trp_bridge_queue_t *queue, const troupe_hub_t *hub,
                                   const troupe_backplane_policy_t *policy);
void trp_bridge_queue_fini(trp_bridge_queue_t *queue);
/* Drops what it has, and takes no more. */
void trp_bridge_queue_close(trp_bridge_queue_t *queue);

/* Copies a packed cast; may wait for room. EFULL, EOVERLOAD, ESTOPPED: it is not counted yet. */
troupe_err_t trp_bridge_queue_put(trp_bridge_queue_t *queue, trp_view_t cast);
/* Counts one that has come and is not put. */
void trp_bridge_queue_drop(trp_bridge_queue_t *queue, troupe_backplane_drop_t reason);
void trp_bridge_queue_mark_gap(trp_bridge_queue_t *queue, uint32_t causes);

/* The oldest; NULL if there is none, or enough are being delivered. The causes of a gap that is
 * reached are added to `gap`. */
trp_bridge_item_t *trp_bridge_queue_take(trp_bridge_queue_t *queue, uint32_t *gap);
void trp_bridge_queue_free(const trp_bridge_queue_t *queue, trp_bridge_item_t *item);
/* Of those that were taken, so many are delivered, and for so many there was no memory. */
void trp_bridge_queue_finish(trp_bridge_queue_t *queue, uint64_t delivered, uint64_t failed);

/* The fields from `received` on; the others are 0. */
troupe_backplane_info_t trp_bridge_queue_account(trp_bridge_queue_t *queue);

#endif
