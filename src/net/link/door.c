/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/link/door.h"

#include <pthread.h>
#include <string.h>

#include "actor/delivery/deliver.h"
#include "base/assert.h"
#include "base/hash.h"
#include "base/memory.h"
#include "base/spin_lock.h"
#include "net/link/credit.h"
#include "net/link/loop.h"
#include "net/link/outbox.h"

typedef enum door_state {
    DOOR_CALM,    /* The link thread knows of nothing in it. */
    DOOR_GIVEN,   /* The item is on its way to the link thread. */
    DOOR_FLOODED, /* The link thread comes by itself. It alone sets and ends this. */
} door_state_t;

typedef struct trp_door {
    TRP_ALIGNED(TRP_CACHE_LINE) pthread_mutex_t mutex;
    trp_item_t item;
    door_state_t state;
    uint64_t given; /* Messages that their threads have left to the link thread. */
    trp_outbox_t outbox;
    _Atomic uint64_t made; /* Messages; written under the mutex. */
} trp_door_t;

/* What the link thread knows of a door without its lock. */
typedef struct door_visit {
    uint64_t at_ns; /* Of the last one, */
    uint64_t given; /* and the door's count then. */
    bool is_flooded;
} door_visit_t;

struct trp_doors {
    trp_door_t doors[TRP_LINK_DOORS];
    door_visit_t visits[TRP_LINK_DOORS];
    TRP_ALIGNED(TRP_CACHE_LINE)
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
    const bool must_give = verdict.is_sent && !is_last && door->state == DOOR_CALM;
    if (verdict.is_sent) {
        trp_counter_add(&door->made, 1);
        door->given += is_last ? 0 : 1;
    }
    if (must_give) {
        door->state = DOOR_GIVEN;
    } else if (is_last && door->state != DOOR_GIVEN) {
        trp_outbox_seal_all(&door->outbox, 1);
    }
    (void)pthread_mutex_unlock(&door->mutex);
    if (must_give) {
        trp_handover_push(&link->handover, &door->item);
    }
    return verdict.is_sent ? TROUPE_OK : trp_drop_error(verdict.reason);
}

void trp_doors_flush(trp_doors_t *doors)
{
    trp_door_t *door = door_own(doors);
    (void)pthread_mutex_lock(&door->mutex);
    if (door->state == DOOR_FLOODED) {
        trp_outbox_seal_all(&door->outbox, 1);
    }
    (void)pthread_mutex_unlock(&door->mutex);
}

/* ---- the link's port ------------------------------------------------------------------------- */

/* Whether more is likely to come at once, after `len` messages since the last visit. */
static bool door_is_flooded(const trp_link_t *link, const door_visit_t *last, uint64_t len)
{
    if (len == 0 || atomic_load_explicit(&link->must_stop, memory_order_relaxed)) {
        return false;
    }
    return len >= TRP_LINK_FLOOD_LEN || link->now - last->at_ns < TRP_LINK_FLOOD_NS;
}

/* Hands all open frames over: the link thread takes them next. */
static void door_visit(trp_doors_t *doors, size_t index)
{
    trp_link_t *link = doors->link;
    trp_door_t *door = &doors->doors[index];
    door_visit_t *last = &doors->visits[index];
    (void)pthread_mutex_lock(&door->mutex);
    const uint64_t given = door->given;
    const bool is_flooded = door_is_flooded(link, last, given - last->given);
    door->state = is_flooded ? DOOR_FLOODED : DOOR_CALM;
    trp_outbox_seal_all(&door->outbox, 0);
    (void)pthread_mutex_unlock(&door->mutex);
    link->doors.flooded_len += (uint32_t)is_flooded - (uint32_t)last->is_flooded;
    *last = (door_visit_t){link->now, given, is_flooded};
}

static void doors_take(trp_doors_t *doors, trp_item_t *item)
{
    door_visit(doors, (size_t)(TRP_CONTAINER_OF(item, trp_door_t, item) - doors->doors));
}

static void doors_visit(trp_doors_t *doors)
{
    const trp_link_t *link = doors->link;
    const bool must_stop = atomic_load_explicit(&link->must_stop, memory_order_relaxed);
    for (size_t i = 0; i < TRP_LINK_DOORS; i++) {
        const door_visit_t *last = &doors->visits[i];
        if (last->is_flooded && (must_stop || link->now - last->at_ns >= TRP_LINK_FLOOD_NS)) {
            door_visit(doors, i);
        }
    }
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
    link->doors = (trp_door_port_t){doors, doors_take, doors_visit, doors_count_made, 0};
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
    doors->link->doors = (trp_door_port_t){.doors = NULL};
    trp_free(doors);
}
