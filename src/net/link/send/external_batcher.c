/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/link/send/external_batcher.h"

#include <pthread.h>
#include <string.h>

#include "base/assert.h"
#include "base/cond.h"
#include "base/hash.h"
#include "base/lock.h"
#include "base/memory.h"
#include "base/spin_lock.h"
#include "net/link/loop.h"
#include "net/link/peer/credit.h"
#include "net/link/send/batcher.h"

typedef enum external_state {
    EXTERNAL_IDLE,    /* No work is pending. */
    EXTERNAL_QUEUED,  /* `item` is in the work queue. */
    EXTERNAL_FLOODED, /* Polled. Only the link thread sets and clears this state. */
} external_state_t;

typedef struct trp_external_batcher {
    alignas(TRP_CACHE_LINE) pthread_mutex_t mutex;
    trp_work_item_t item;
    external_state_t state;
    uint64_t given; /* Messages left for the link thread to send. */
    trp_batcher_t batcher;
    _Atomic uint64_t made; /* Messages; written under the mutex. */
} trp_external_batcher_t;

/* The link thread's state for an external batcher. Needs no lock. */
typedef struct external_visit {
    uint64_t at_ns; /* The time of the last visit, */
    uint64_t given; /* and the external batcher's count then. */
    bool is_flooded;
} external_visit_t;

struct trp_external_batchers {
    trp_external_batcher_t externals[TRP_LINK_EXTERNALS];
    external_visit_t visits[TRP_LINK_EXTERNALS];
    alignas(TRP_CACHE_LINE) trp_link_t *link;
};

/* ---- sending: any thread --------------------------------------------------------------------- */

static trp_external_batcher_t *external_own(trp_external_batchers_t *externals)
{
    return &externals->externals[trp_hash_u64((uint64_t)pthread_self()) % TRP_LINK_EXTERNALS];
}

/* Returns a reference to the peer if the sender must wait for it, or NULL. Requires the batcher's mutex. */
static trp_peer_t *external_short(const trp_link_t *link, trp_external_batcher_t *external, uint64_t uid)
{
    troupe_drop_t reason = TROUPE_DROP_UNKNOWN_NODE;
    trp_out_t *out = trp_batcher_find(&external->batcher, uid, &reason);
    if (out == nullptr || !trp_credit_is_short(link, out->peer, TRP_PARK_FRAMES)) {
        return nullptr;
    }
    if (!trp_credit_must_park(link, out->peer, TRP_PARK_FRAMES) || trp_credit_is_stalled(&out->peer->parking)) {
        return nullptr;
    }

    return trp_peer_ref(out->peer);
}

/* Passes the open frames on. A thread that may help sends the first one itself. Requires the batcher's mutex. */
static void external_send_now(const trp_link_t *link, trp_external_batcher_t *external)
{
    const bool may_help = trp_runtime_may_help(link->runtime);
    const uint32_t turns = may_help ? 1 : 0;
    trp_batcher_seal_all(&external->batcher, turns);
}

troupe_err_t trp_external_batchers_send(trp_external_batchers_t *externals, const trp_outgoing_t *what,
                                        uint64_t deadline_ns, bool is_last)
{
    trp_link_t *link = externals->link;
    trp_external_batcher_t *external = external_own(externals);
    (void)pthread_mutex_lock(&external->mutex);

    trp_peer_t *peer = external_short(link, external, what->to.node);
    while (TRP_UNLIKELY(peer != nullptr)) {
        (void)pthread_mutex_unlock(&external->mutex);
        troupe_err_t err = trp_batcher_wait(link, peer, deadline_ns);
        trp_peer_unref(&peer);

        TROUPE_TRY(err);

        (void)pthread_mutex_lock(&external->mutex);
        peer = external_short(link, external, what->to.node);
    }

    trp_remote_verdict_t verdict = trp_batcher_put(&external->batcher, what);
    const bool must_give = verdict.is_sent && !is_last && external->state == EXTERNAL_IDLE;
    if (verdict.is_sent) {
        trp_counter_add(&external->made, 1);
        if (!is_last) {
            external->given++;
        }
    }

    if (must_give) {
        external->state = EXTERNAL_QUEUED;
    } else if (is_last && external->state != EXTERNAL_QUEUED) {
        external_send_now(link, external);
    }

    (void)pthread_mutex_unlock(&external->mutex);
    if (must_give) {
        trp_work_queue_push(&link->work_queue, &external->item);
    }

    if (verdict.is_sent) {
        return TROUPE_OK;
    }
    return trp_drop_error(verdict.reason);
}

void trp_external_batchers_flush(trp_external_batchers_t *externals)
{
    trp_external_batcher_t *external = external_own(externals);
    TRP_LOCK(&external->mutex);
    if (external->state == EXTERNAL_FLOODED) {
        external_send_now(externals->link, external);
    }
}

/* ---- the link's port ------------------------------------------------------------------------- */

/* Whether more is likely to come at once, after `len` messages since the last visit. */
static bool external_is_flooded(const trp_link_t *link, const external_visit_t *last, uint64_t len)
{
    if (len == 0 || atomic_load_explicit(&link->must_stop, memory_order_relaxed)) {
        return false;
    }
    return len >= TRP_LINK_FLOOD_LEN || link->now - last->at_ns < TRP_LINK_FLOOD_NS;
}

/* Hands all open frames over: the link thread takes them next. */
static void external_visit(trp_external_batchers_t *externals, size_t index)
{
    trp_link_t *link = externals->link;
    trp_external_batcher_t *external = &externals->externals[index];
    external_visit_t *last = &externals->visits[index];
    while (!trp_mutex_lock_soon(&external->mutex)) {
        if (!atomic_load_explicit(&link->must_stop, memory_order_relaxed)) { /* Poll it, as in a flood. */
            if (!last->is_flooded) {
                link->externals.flooded_len++;
            }
            *last = (external_visit_t){.at_ns = trp_clock_now(), .given = last->given, .is_flooded = true};
            return;
        }
    }

    const uint64_t given = external->given;
    const bool is_flooded = external_is_flooded(link, last, given - last->given);
    external->state = is_flooded ? EXTERNAL_FLOODED : EXTERNAL_IDLE;
    trp_batcher_seal_all(&external->batcher, 0);
    (void)pthread_mutex_unlock(&external->mutex);

    if (is_flooded && !last->is_flooded) {
        link->externals.flooded_len++;
    } else if (!is_flooded && last->is_flooded) {
        link->externals.flooded_len--;
    }
    *last = (external_visit_t){.at_ns = link->now, .given = given, .is_flooded = is_flooded};
}

static void externals_take(trp_external_batchers_t *externals, trp_work_item_t *item)
{
    external_visit(externals, (size_t)(TRP_CONTAINER_OF(item, trp_external_batcher_t, item) - externals->externals));
}

static void externals_visit(trp_external_batchers_t *externals)
{
    const trp_link_t *link = externals->link;
    const bool must_stop = atomic_load_explicit(&link->must_stop, memory_order_relaxed);
    for (size_t i = 0; i < TRP_LINK_EXTERNALS; i++) {
        const external_visit_t *last = &externals->visits[i];
        if (last->is_flooded && (must_stop || link->now - last->at_ns >= TRP_LINK_FLOOD_NS)) {
            external_visit(externals, i);
        }
    }
}

static void externals_forget(trp_external_batchers_t *externals, uint64_t uid)
{
    for (size_t i = 0; i < TRP_LINK_EXTERNALS; i++) {
        TRP_LOCK(&externals->externals[i].mutex);
        trp_batcher_forget(&externals->externals[i].batcher, uid);
    }
}

static uint64_t externals_count_made(const trp_external_batchers_t *externals)
{
    uint64_t made = 0;
    for (uint32_t i = 0; i < TRP_LINK_EXTERNALS; i++) {
        made += atomic_load_explicit(&externals->externals[i].made, memory_order_relaxed);
    }
    return made;
}

void trp_link_set_deadline_hook(trp_link_t *link, const trp_deadline_hook_t *deadline_hook)
{
    link->deadline_hook = *deadline_hook;
}

/* ---- life ------------------------------------------------------------------------------------ */

static void externals_init(trp_external_batchers_t *externals, trp_link_t *link)
{
    memset(externals, 0, sizeof(*externals));

    externals->link = link;
    for (uint32_t i = 0; i < TRP_LINK_EXTERNALS; i++) {
        trp_external_batcher_t *external = &externals->externals[i];
        trp_mutex_init_brief(&external->mutex);
        external->item.kind = TRP_WORK_ITEM_EXTERNAL;
        trp_batcher_init(&external->batcher, link, TRP_DISPATCHERS_MAX + i);
    }
}

troupe_err_t trp_external_batchers_create(trp_link_t *link, trp_external_batchers_t **ret_externals)
{
    trp_external_batchers_t *externals = trp_alloc_aligned(TRP_CACHE_LINE, sizeof(*externals));
    if (externals == nullptr) {
        return TROUPE_ENOMEM;
    }

    TRP_ASSERT(link->runtime != nullptr && link->externals.externals == nullptr);

    externals_init(externals, link);
    link->externals = (trp_external_batcher_port_t){.externals = externals,
                                                    .take = externals_take,
                                                    .visit = externals_visit,
                                                    .forget = externals_forget,
                                                    .count_made = externals_count_made,
                                                    .flooded_len = 0};
    *ret_externals = externals;
    return TROUPE_OK;
}

void trp_external_batchers_destroy(trp_external_batchers_t **externals_p)
{
    trp_external_batchers_t *externals = *externals_p;
    *externals_p = nullptr;
    if (externals == nullptr) {
        return;
    }

    (void)trp_loop_take(externals->link); /* The work queue may still hold a batcher's item. */
    for (uint32_t i = 0; i < TRP_LINK_EXTERNALS; i++) {
        trp_batcher_fini(&externals->externals[i].batcher);
        (void)pthread_mutex_destroy(&externals->externals[i].mutex);
    }

    externals->link->externals = (trp_external_batcher_port_t){.externals = nullptr};
    trp_free(externals);
}
