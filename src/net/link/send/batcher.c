/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Manages batchers, and passes their frames to the link thread. */

#include "net/link/send/batcher.h"

#include <string.h>

#include "actor/api/budget.h"
#include "actor/api/flow.h"
#include "actor/api/send.h"
#include "base/assert.h"
#include "base/memory.h"
#include "net/link/peer/credit.h"
#include "net/link/receive/deliver.h"
#include "net/link/send/transmit.h"

static_assert(TRP_WIRE_FRAME_SIZE + TRP_LINK_BATCH_SIZE_MAX + TRP_LINK_ORDINARY_SIZE_MAX + TRP_WIRE_ENVELOPE_EXTRA_MAX +
                      2u * (TRP_LINK_TOPIC_NAME_SIZE_MAX + 40u) + TROUPE_TYPE_NAME_SIZE_MAX +
                      TRP_LINK_DESCRIPTION_SIZE_MAX + 64u <=
                  TRP_LINK_FRAME_SIZE_MAX,
              "an open frame always has room for the largest envelope and its definitions");
static_assert(TRP_DISPATCHERS_MAX <= 64u * TRP_LINK_MASK_WORDS, "a bit for each dispatcher");

/* A queue below this part of the ceiling is counted only once a second. */
constexpr uint32_t BATCHER_UNCHARGED_SHARE = 128;

/* ---- finding --------------------------------------------------------------------------------- */

static trp_out_t *batcher_look_up(const trp_batcher_t *batcher, uint64_t uid)
{
    return trp_map_get(&batcher->outs, uid);
}

static trp_out_t *batcher_add(trp_batcher_t *batcher, trp_peer_t *peer)
{
    if (trp_map_reserve(&batcher->outs) != TROUPE_OK) {
        return nullptr;
    }

    trp_out_t *out = trp_calloc(1, sizeof(*out));
    if (out == nullptr) {
        return nullptr;
    }

    out->uid = peer->uid;
    out->peer = trp_peer_ref(peer);
    out->epoch = atomic_load(&peer->epoch);
    for (uint32_t wait = 0; wait < TRP_PARK_LEN; wait++) {
        out->parking[wait] = (trp_parking_t){.node = out->uid};
    }

    (void)trp_map_put(&batcher->outs, out->uid, (uintptr_t)out); /* Space is reserved. */

    /* Release: pairs with the acquire in loop.c. */
    atomic_store_explicit(&peer->outs[batcher->index], out, memory_order_release);
    return out;
}

trp_out_t *trp_batcher_find_slow(trp_batcher_t *batcher, uint64_t uid, troupe_drop_t *ret_reason)
{
    trp_out_t *out = batcher_look_up(batcher, uid);
    if (out == nullptr) {
        trp_link_peer_table_t *registry = &batcher->link->registry;
        trp_peer_t *peer = nullptr;
        if (uid != 0) {
            peer = trp_link_peer_table_find(registry, uid);
        }
        if (peer == nullptr) {
            *ret_reason = trp_link_peer_table_drop_reason(registry, uid);
            return nullptr;
        }

        out = batcher_add(batcher, peer);
        trp_peer_unref(&peer);
        if (out == nullptr) {
            *ret_reason = TROUPE_DROP_NO_MEMORY;
            return nullptr;
        }
    }

    batcher->last = out;
    return out;
}

/* ---- frames ---------------------------------------------------------------------------------- */

/* Forgets which definitions were sent, because the peer has lost them. */
static void batcher_renew(trp_out_t *out, uint32_t epoch)
{
    out->epoch = epoch;
    memset(out->types, 0, sizeof(out->types));
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(out->names); i++) {
        trp_free(out->names[i]);
        out->names[i] = nullptr;
    }
}

trp_frame_t *trp_batcher_open(trp_batcher_t *batcher, trp_out_t *out)
{
    if (TRP_LIKELY(out->frame != nullptr)) {
        return out->frame;
    }

    trp_frame_t *frame = trp_frame_take(&batcher->link->frames);
    if (frame == nullptr) {
        return nullptr;
    }

    uint32_t epoch = atomic_load_explicit(&out->peer->epoch, memory_order_relaxed);
    if (TRP_UNLIKELY(epoch != out->epoch)) {
        batcher_renew(out, epoch);
    }

    frame->epoch = epoch;
    out->frame = frame;
    out->size_flushed = 0;
    out->run.end = 0;
    return frame;
}

TRP_NOINLINE void trp_batcher_hand_over(trp_batcher_t *batcher, trp_out_t *out, trp_frame_t *frame)
{
    frame->peer = trp_peer_ref(out->peer);
    const uint64_t queued = atomic_fetch_add_explicit(&out->peer->outstanding, frame->size, memory_order_relaxed);

    /* A crowd can fill the memory before the link thread runs and counts the queue. */
    frame->is_charged = queued > batcher->link->runtime->options.ceiling / BATCHER_UNCHARGED_SHARE &&
                        trp_budget_is_on(batcher->link->runtime) &&
                        trp_depot_charge(batcher->link->budget.depot, frame->size, true);
    if (frame->is_charged) {
        atomic_fetch_add(&out->peer->usage.charged_size, frame->size);
    }

    trp_work_queue_push(&batcher->link->work_queue, &frame->item);
}

void trp_batcher_seal_priority(trp_batcher_t *batcher, trp_out_t *out)
{
    trp_frame_t *frame = out->priority;
    out->priority = nullptr;
    if (frame != nullptr && !trp_transmit_at_once(batcher->link, out->peer, frame)) {
        trp_batcher_hand_over(batcher, out, frame);
    }
}

/* Detaches the open frame. */
static trp_frame_t *batcher_seal(trp_out_t *out)
{
    trp_frame_t *frame = out->frame;
    out->frame = nullptr;
    TRP_ASSERT(trp_frame_len(frame) > 0);
    atomic_store_explicit(&out->open_user, 0, memory_order_relaxed);
    atomic_store_explicit(&out->open_system, 0, memory_order_relaxed);
    return frame;
}

/* Sends the open frame directly if possible and `turns` allows, or else hands it over. */
static void batcher_send(trp_batcher_t *batcher, trp_out_t *out, uint32_t *turns)
{
    trp_frame_t *frame = batcher_seal(out);
    if (*turns > 0 && trp_transmit_at_once(batcher->link, out->peer, frame)) {
        (*turns)--;
        return;
    }

    trp_batcher_hand_over(batcher, out, frame);
}

static bool batcher_is_frame_full(const trp_frame_t *frame)
{
    const bool has_few = trp_frame_len(frame) < TRP_LINK_BATCH_LEN_MIN;
    const uint32_t size_max = has_few ? TRP_LINK_BATCH_SIZE_MAX : TRP_LINK_BATCH_SIZE;
    return frame->size >= size_max;
}

/* Handles the first envelope since a flush, and one that fills its frame. */
static TRP_NOINLINE void batcher_wrote_slow(trp_batcher_t *batcher, trp_out_t *out)
{
    if (!out->is_dirty && batcher->d != nullptr && trp_sends_at_once(batcher->d, &out->bucket_full_ns)) {
        batcher_send(batcher, out, &(uint32_t){1});
        return;
    }

    trp_batcher_mark_dirty(batcher, out);
    if (batcher_is_frame_full(out->frame)) {
        trp_batcher_hand_over(batcher, out, batcher_seal(out));
    }
}

void trp_batcher_wrote(trp_batcher_t *batcher, trp_out_t *out, size_t size, bool is_system)
{
    trp_frame_t *frame = out->frame;
    frame->size += (uint32_t)size;
    TRP_ASSERT_DEBUG(frame->size <= TRP_LINK_FRAME_SIZE_MAX);

    if (TRP_UNLIKELY(is_system)) {
        frame->system_len++;
        atomic_store_explicit(&out->open_system, frame->system_len, memory_order_relaxed);
    } else {
        frame->user_len++;
        atomic_store_explicit(&out->open_user, frame->user_len, memory_order_relaxed);
    }

    if (TRP_UNLIKELY(!out->is_dirty || frame->size >= TRP_LINK_BATCH_SIZE)) {
        batcher_wrote_slow(batcher, out);
    }
}

/* A frame that is still growing may wait another round if the peer has a backlog, since it would only be queued. */
static bool batcher_may_wait(trp_out_t *out)
{
    uint32_t size = out->frame->size;
    bool may_wait = size != out->size_flushed &&
                    atomic_load_explicit(&out->peer->outstanding, memory_order_relaxed) >= TRP_LINK_BUSY_SIZE;
    out->size_flushed = size;
    return may_wait;
}

bool trp_batcher_flush(void *, trp_dispatcher_t *d)
{
    trp_batcher_t *batcher = trp_batcher_of(d);
    if (TRP_LIKELY(batcher == nullptr || batcher->dirty == nullptr)) {
        return false;
    }

    trp_out_t *out = batcher->dirty;
    uint32_t turns = TRP_LINK_TURN_FRAMES_MAX;

    batcher->dirty = nullptr;
    while (out != nullptr) {
        trp_out_t *next = out->next_dirty;
        out->is_dirty = false;
        trp_batcher_seal_priority(batcher, out);
        if (out->frame != nullptr && batcher_may_wait(out)) {
            trp_batcher_mark_dirty(batcher, out);
        } else if (out->frame != nullptr) {
            batcher_send(batcher, out, &turns);
        }
        out = next;
    }

    trp_batcher_show_dirty(batcher);
    return batcher->dirty != nullptr;
}

TRP_NOINLINE void trp_batcher_seal_all(trp_batcher_t *batcher, uint32_t turns)
{
    trp_out_t *out = batcher->dirty;
    batcher->dirty = nullptr;
    for (; out != nullptr; out = out->next_dirty) {
        out->is_dirty = false;
        trp_batcher_seal_priority(batcher, out);
        if (out->frame != nullptr && trp_frame_len(out->frame) > 0) {
            batcher_send(batcher, out, &turns);
        }
    }

    trp_batcher_show_dirty(batcher);
}

/* ---- parked senders -------------------------------------------------------------------------- */

typedef struct batcher_release {
    uint64_t uid;
    trp_park_t wait;
} batcher_release_t;

static void batcher_on_release(trp_dispatcher_t *d, void *payload, size_t size)
{
    batcher_release_t release = TRP_PAYLOAD(batcher_release_t, payload, size);
    trp_batcher_t *batcher = trp_batcher_of(d);
    if (batcher != nullptr) {
        trp_out_t *out = batcher_look_up(batcher, release.uid);
        if (out != nullptr) {
            trp_parking_release(d, &out->parking[release.wait]);
        }
    }
}

/* Not through the link's channel, which waits while memory is short. The parked senders may hold that memory. */
troupe_err_t trp_batcher_post_release(trp_link_t *link, const trp_peer_t *peer, trp_park_t wait,
                                      const uint64_t mask[TRP_LINK_MASK_WORDS])
{
    const batcher_release_t release = {.uid = peer->uid, .wait = wait};
    for (uint32_t i = 0; i < link->runtime->len; i++) {
        if ((mask[i / 64] >> i % 64 & 1) != 0) {
            TROUPE_TRY(trp_runtime_post(link->runtime, i, batcher_on_release, &release, sizeof(release)));
        }
    }
    return TROUPE_OK;
}

/* ---- epoch changes --------------------------------------------------------------------------- */

/* Hands over the open frame. The link thread drops it if its epoch has ended. */
static void batcher_end_frame(trp_batcher_t *batcher, trp_out_t *out)
{
    if (out->frame != nullptr && trp_frame_len(out->frame) > 0) {
        trp_batcher_hand_over(batcher, out, batcher_seal(out));
    } else if (out->frame != nullptr) {
        trp_frame_unref(out->frame);
        out->frame = nullptr;
    }
}

void trp_batcher_on_reset(trp_dispatcher_t *d, void *payload, size_t size)
{
    uint64_t uid = TRP_PAYLOAD(uint64_t, payload, size);
    trp_batcher_t *batcher = trp_batcher_of(d);
    if (batcher == nullptr) {
        return;
    }

    trp_out_t *out = batcher_look_up(batcher, uid);
    if (out != nullptr) { /* Otherwise this dispatcher never sent to the peer. */
        batcher_end_frame(batcher, out);
        trp_watch_again(d, uid);
    }
}

/* ---- plain threads --------------------------------------------------------------------------- */

/* A plain thread's request to send. A message on its way to a dispatcher is not yet in `outstanding`, so space is
 * reserved for it. */
typedef struct batcher_request {
    const trp_link_t *link;
    trp_peer_t *peer;
    trp_park_t wait;
} batcher_request_t;

static batcher_request_t batcher_request(trp_peer_t *peer, size_t size)
{
    trp_park_t wait = size > TRP_LINK_ORDINARY_SIZE_MAX ? TRP_PARK_BULK : TRP_PARK_FRAMES;
    return (batcher_request_t){.link = peer->link, .peer = peer, .wait = wait};
}

static uint64_t batcher_cost(const batcher_request_t *request, size_t size)
{
    if (request->wait == TRP_PARK_BULK) {
        return size;
    }
    return trp_wire_envelope_size(0, size);
}

/* Whether outstanding and reserved bytes have reached 1/`share` of the parking mark. */
static bool batcher_has_taken(const batcher_request_t *request, uint64_t share)
{
    trp_peer_t *peer = request->peer;
    const uint64_t mark = trp_credit_mark(request->link, peer, request->wait);
    const uint64_t taken = atomic_load(trp_credit_outstanding(peer, request->wait));
    const uint64_t reserved = atomic_load(&peer->usage.reserved[request->wait]);
    return taken + reserved >= mark / share && trp_credit_awaited(peer, request->wait) + reserved >= mark / share;
}

static bool batcher_is_full(const batcher_request_t *request)
{
    return batcher_has_taken(request, 1) && trp_peer_state(request->peer) != TRP_LINK_DEAD &&
           !trp_credit_may_fill(request->link, request->peer, request->wait);
}

static bool batcher_must_wait(void *context)
{
    const batcher_request_t *request = context;
    return batcher_is_full(request) && !trp_credit_is_stalled(&request->peer->parking);
}

TRP_NOINLINE troupe_err_t trp_batcher_wait(trp_link_t *link, trp_peer_t *peer, uint64_t deadline_ns)
{
    batcher_request_t request = batcher_request(peer, 0);
    troupe_err_t err = trp_space_wait_block(&link->space, batcher_must_wait, &request, deadline_ns);
    if (err != TROUPE_OK) {
        return TROUPE_EFULL;
    }
    return TROUPE_OK;
}

troupe_err_t trp_batcher_reserve(void *context, uint64_t uid, size_t size, uint64_t deadline_ns, void **ret_place)
{
    trp_link_t *link = context;
    trp_peer_t *peer = trp_link_peer_table_find_recent(&link->registry, uid);
    if (peer == nullptr) {
        *ret_place = nullptr;
        return TROUPE_OK;
    }

    batcher_request_t request = batcher_request(peer, size);
    while (TRP_UNLIKELY(batcher_is_full(&request))) { /* Another thread may take the space first. */
        if (trp_external_is_inside(link->runtime) || trp_credit_is_stalled(&peer->parking) ||
            trp_space_wait_block(&link->space, batcher_must_wait, &request, deadline_ns) != TROUPE_OK) {
            trp_peer_unref(&peer);
            return TROUPE_EFULL;
        }
    }

    atomic_fetch_add(&peer->usage.reserved[request.wait], batcher_cost(&request, size));
    *ret_place = peer;
    return TROUPE_OK;
}

/* Wakes waiting threads only when half the space is free, as the link thread does. Acks wake them for bytes that
 * were sent. */
void trp_batcher_vacate(void *place, size_t size)
{
    trp_peer_t *peer = place;
    batcher_request_t request = batcher_request(peer, size);
    atomic_fetch_sub(&peer->usage.reserved[request.wait], batcher_cost(&request, size));
    if (!batcher_has_taken(&request, 2)) {
        trp_space_wait_tell(&peer->link->space);
    }
    trp_peer_unref(&peer);
}

/* ---- life ------------------------------------------------------------------------------------ */

void trp_batcher_init(trp_batcher_t *batcher, trp_link_t *link, uint32_t index)
{
    memset(batcher, 0, sizeof(*batcher));
    batcher->link = link;
    batcher->uid = link->options.uid;
    batcher->types = &link->runtime->types;
    batcher->index = index;
    trp_list_init(&batcher->deferred);
    trp_reorder_init(&batcher->holds);
    batcher->holds.call_type = &link->deadline_hook.type;
}

troupe_err_t trp_batcher_attach(void *context, trp_dispatcher_t *d)
{
    trp_batcher_t *batcher = trp_alloc(sizeof(*batcher));
    if (batcher == nullptr) {
        return TROUPE_ENOMEM;
    }

    trp_batcher_init(batcher, context, d->index);
    batcher->d = d;
    d->ext[TRP_EXT_LINK] = batcher;
    return TROUPE_OK;
}

static void batcher_detach_peer(trp_batcher_t *batcher, trp_out_t *out)
{
    trp_batcher_seal_priority(batcher, out);
    memset(out->priority_types, 0, sizeof(out->priority_types));
    batcher_renew(out, 0);
    batcher_end_frame(batcher, out);

    /* trp_in_flight_count reads `outs` under this mutex. */
    trp_link_peer_table_t *registry = &batcher->link->registry;
    (void)pthread_mutex_lock(&registry->mutex);
    atomic_store(&out->peer->outs[batcher->index], nullptr);
    (void)pthread_mutex_unlock(&registry->mutex);

    trp_peer_unref(&out->peer);
}

static void batcher_drop_out(trp_batcher_t *batcher, trp_out_t *out)
{
    for (uint32_t wait = 0; wait < TRP_PARK_LEN && batcher->d != nullptr; wait++) {
        trp_parking_release(batcher->d, &out->parking[wait]);
    }
    batcher_detach_peer(batcher, out);
    trp_free(out);
}

void trp_batcher_forget(trp_batcher_t *batcher, uint64_t uid)
{
    trp_out_t *out = batcher_look_up(batcher, uid);
    if (out == nullptr || trp_peer_state(out->peer) != TRP_LINK_DEAD) {
        return;
    }

    trp_batcher_seal_all(batcher, 0); /* Takes `out` off the dirty list. */
    batcher->last = nullptr;
    (void)trp_map_remove(&batcher->outs, uid, nullptr);
    batcher_drop_out(batcher, out);
}

void trp_batcher_on_node_down(trp_dispatcher_t *d, void *payload, size_t size)
{
    trp_node_down_task(d, payload, size);
    if (trp_batcher_of(d) != nullptr) {
        trp_batcher_forget(trp_batcher_of(d), TRP_PAYLOAD(trp_node_down_t, payload, size).uid);
    }
}

bool trp_batcher_refresh_peer(trp_batcher_t *batcher, trp_out_t *out)
{
    trp_peer_t *peer = trp_link_peer_table_find(&batcher->link->registry, out->uid);
    if (peer == nullptr || peer == out->peer) {
        trp_peer_unref(&peer);
        return false;
    }

    batcher_detach_peer(batcher, out);
    out->peer = peer;
    out->epoch = atomic_load(&peer->epoch);
    atomic_store_explicit(&peer->outs[batcher->index], out, memory_order_release);
    return true;
}

void trp_batcher_fini(trp_batcher_t *batcher)
{
    TRP_MAP_FOREACH (entry, &batcher->outs) {
        batcher_drop_out(batcher, (trp_out_t *)(uintptr_t)entry->value);
    }
    trp_map_fini(&batcher->outs);
}

void trp_batcher_detach(void *, trp_dispatcher_t *d)
{
    trp_batcher_t *batcher = trp_batcher_of(d);
    trp_deliver_abandon_deferred(batcher);
    trp_reorder_fini(&batcher->holds, d);
    d->ext[TRP_EXT_LINK] = nullptr;
    trp_batcher_fini(batcher);
    trp_free(batcher);
}
