/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/link/door.h"

#include <pthread.h>
#include <string.h>

#include "actor/deliver.h"
#include "base/assert.h"
#include "base/brief.h"
#include "base/hash.h"
#include "base/memory.h"
#include "net/link/credit.h"
#include "net/link/loop.h"
#include "net/link/outbox.h"

typedef struct trp_door {
    TRP_ALIGNED(TRP_CACHE_LINE) pthread_mutex_t mutex;
    trp_item_t item;
    bool is_given; /* The item is on its way to the link thread. */
    trp_outbox_t outbox;
    _Atomic uint64_t made; /* Messages; written under the mutex. */
} trp_door_t;

struct trp_doors {
    trp_door_t doors[TRP_LINK_DOORS];
    trp_link_t *link;
};

/* ---- sending: any thread --------------------------------------------------------------------- */

static trp_door_t *door_own(trp_doors_t *doors)
{
    return &doors->doors[trp_hash_u64((uint64_t)pthread_self()) % TRP_LINK_DOORS];
}

/* Locked. A reference to the peer if its senders have to wait; NULL: it takes more, or nothing any more. */
static trp_peer_t *door_short(const trp_link_t *link, trp_door_t *door, uint64_t uid)
{
    troupe_drop_t reason = TROUPE_DROP_UNKNOWN_NODE;
    trp_out_t *out = trp_outbox_find(&door->outbox, uid, &reason);
    bool must_wait = out != NULL && trp_credit_is_short(link, out->peer, TRP_WAIT_FRAMES) &&
                     !trp_credit_is_stalled(out->peer);
    return must_wait ? trp_peer_ref(out->peer) : NULL;
}

troupe_err_t trp_doors_send(trp_doors_t *doors, const trp_outgoing_t *what, uint64_t deadline_ns,
                            bool is_last)
{
    trp_link_t *link = doors->link;
    trp_door_t *door = door_own(doors);
    (void)pthread_mutex_lock(&door->mutex);
    trp_peer_t *peer = door_short(link, door, what->to.node);
    while (TRP_UNLIKELY(peer != NULL)) {
        (void)pthread_mutex_unlock(&door->mutex);
        troupe_err_t err = trp_outbox_wait(link, peer, deadline_ns);
        trp_peer_unref(&peer);
        if (err != TROUPE_OK) {
            return err;
        }
        (void)pthread_mutex_lock(&door->mutex);
        peer = door_short(link, door, what->to.node);
    }
    trp_remote_verdict_t verdict = trp_outbox_put(&door->outbox, what);
    const bool is_first = verdict.is_sent && !door->is_given;
    const bool must_give = is_first && !is_last;
    if (verdict.is_sent) {
        trp_counter_add(&door->made, 1);
    }
    if (must_give) {
        door->is_given = true;
    } else if (is_first) {
        trp_outbox_seal_all(&door->outbox, 1);
    }
    (void)pthread_mutex_unlock(&door->mutex);
    if (must_give) {
        trp_handover_push(&link->handover, &door->item);
    }
    return verdict.is_sent ? TROUPE_OK : trp_drop_error(verdict.reason);
}

/* ---- the link's port ------------------------------------------------------------------------- */

/* Hands all open frames over: the link thread takes them next. */
static void door_take(trp_item_t *item)
{
    trp_door_t *door = TRP_CONTAINER_OF(item, trp_door_t, item);
    (void)pthread_mutex_lock(&door->mutex);
    door->is_given = false;
    trp_outbox_seal_all(&door->outbox, 0);
    (void)pthread_mutex_unlock(&door->mutex);
}

static uint64_t doors_count_made(const trp_doors_t *doors)
{
    uint64_t made = 0;
    for (uint32_t i = 0; i < TRP_LINK_DOORS; i++) {
        made += atomic_load_explicit(&doors->doors[i].made, memory_order_relaxed);
    }
    return made;
}

void trp_link_set_timed(trp_link_t *link, const trp_timed_t *timed)
{
    link->timed = *timed;
}

/* ---- life ------------------------------------------------------------------------------------ */

static void doors_init(trp_doors_t *doors, trp_link_t *link)
{
    memset(doors, 0, sizeof(*doors));
    doors->link = link;
    for (uint32_t i = 0; i < TRP_LINK_DOORS; i++) {
        trp_door_t *door = &doors->doors[i];
        trp_mutex_init_brief(&door->mutex);
        door->item.kind = TRP_ITEM_DOOR;
        trp_outbox_init(&door->outbox, link, TRP_DISPATCHERS_MAX + i);
    }
}

troupe_err_t trp_doors_create(trp_link_t *link, trp_doors_t **ret_doors)
{
    trp_doors_t *doors = trp_alloc_aligned(TRP_CACHE_LINE, sizeof(*doors));
    if (doors == NULL) {
        return TROUPE_ENOMEM;
    }
    TRP_ASSERT(link->runtime != NULL && link->doors.doors == NULL);
    doors_init(doors, link);
    link->doors = (trp_door_port_t){doors, door_take, doors_count_made};
    *ret_doors = doors;
    return TROUPE_OK;
}

void trp_doors_destroy(trp_doors_t **doors_p)
{
    trp_doors_t *doors = *doors_p;
    *doors_p = NULL;
    if (doors == NULL) {
        return;
    }
    (void)trp_loop_take(doors->link); /* An item of a door may still lie there. */
    for (uint32_t i = 0; i < TRP_LINK_DOORS; i++) {
        trp_outbox_fini(&doors->doors[i].outbox);
        (void)pthread_mutex_destroy(&doors->doors[i].mutex);
    }
    doors->link->doors = (trp_door_port_t){NULL, NULL, NULL};
    trp_free(doors);
}
