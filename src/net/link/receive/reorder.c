/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Messages held behind bulk bodies. */

#include "net/link/receive/reorder.h"

#include <string.h>

#include "base/assert.h"
#include "base/fair_share.h"
#include "base/memory.h"
#include "net/link/state.h"

void trp_reorder_init(trp_reorder_t *holds)
{
    trp_list_init(&holds->list);
    trp_list_init(&holds->placeholders);
    holds->len = 0;
    holds->arrivals = 0;
    holds->releasing = 0;
    holds->call_type = nullptr;
}

/* Counts one message that was never delivered. */
static void reorder_entry_count_lost(trp_dispatcher_t *d, const trp_envelope_t *envelope, bool is_first)
{
    if (envelope->kind == TRP_ENVELOPE_TOPIC && !is_first) {
        return; /* Another dispatcher counts it. */
    }

    bool is_system = envelope->kind == TRP_ENVELOPE_SYSTEM;
    trp_balance_enter(d, is_system, TRP_RECEIVED);
    trp_balance_drop(d, is_system, TROUPE_DROP_STOPPED);
}

void trp_reorder_fini(trp_reorder_t *holds, trp_dispatcher_t *d)
{
    while (!trp_list_is_empty(&holds->list)) {
        trp_reorder_entry_t *hold = TRP_CONTAINER_OF(trp_list_pop_front(&holds->list), trp_reorder_entry_t, link);
        reorder_entry_count_lost(d, &hold->envelope, hold->is_first);

        for (trp_held_t *held = trp_reorder_entry_next(hold); held != nullptr; held = trp_reorder_entry_next(hold)) {
            reorder_entry_count_lost(d, &held->envelope, held->is_first);
            trp_held_free(held);
        }
        trp_free(hold);
    }

    holds->len = 0;
}

static uint64_t reorder_entry_sender_node(uint64_t uid, const trp_envelope_t *envelope)
{
    const bool is_foreign = (envelope->flags & TRP_ENVELOPE_FOREIGN) != 0;
    return is_foreign ? envelope->sender_node : uid;
}

static bool reorder_has_any_sender(const trp_reorder_t *holds, const trp_envelope_t *envelope)
{
    return (trp_id_slot(envelope->sender) & TRP_SLOT_ASK) != 0 &&
           (holds->call_type == nullptr || envelope->type != *holds->call_type);
}

static bool reorder_has_any_target(const trp_envelope_t *envelope)
{
    return envelope->kind == TRP_ENVELOPE_TOPIC || (trp_id_slot(envelope->target) & TRP_SLOT_ASK) != 0;
}

/* Whether two envelopes may be between the same two actors. */
static bool reorder_is_same_pair(const trp_reorder_t *holds, const trp_reorder_entry_t *hold,
                                 const trp_envelope_t *envelope)
{
    const trp_envelope_t *first = &hold->envelope;
    if (first->sender != envelope->sender) {
        const bool has_ask = hold->any_sender || reorder_has_any_sender(holds, envelope);
        if (!has_ask || trp_id_dispatcher(first->sender) != trp_id_dispatcher(envelope->sender)) {
            return false;
        }
    }
    if (reorder_entry_sender_node(hold->uid, first) != reorder_entry_sender_node(hold->uid, envelope)) {
        return false;
    }

    return hold->any_target || first->target == envelope->target || reorder_has_any_target(envelope);
}

/* The marker of a flush has the route of a confirmed publish, but no token or sender. It waits for all of its node's
 * earlier bodies. */
static bool reorder_is_barrier(const trp_envelope_t *envelope)
{
    return envelope->kind == TRP_ENVELOPE_TOPIC && envelope->sender == 0 &&
           envelope->flags == TRP_LINK_ROUTE_NO_TRAILER << TRP_ENVELOPE_ROUTE_SHIFT;
}

trp_reorder_entry_t *trp_reorder_match(trp_reorder_t *holds, uint64_t uid, const trp_envelope_t *envelope)
{
    for (trp_list_link_t *at = holds->list.head.prev; at != &holds->list.head; at = at->prev) {
        trp_reorder_entry_t *hold = TRP_CONTAINER_OF(at, trp_reorder_entry_t, link);
        const bool is_earlier = hold->uid == uid && (holds->releasing == 0 || hold->arrival < holds->releasing);
        if (is_earlier && (reorder_is_same_pair(holds, hold, envelope) || reorder_is_barrier(envelope))) {
            return hold;
        }
    }
    return nullptr;
}

troupe_err_t trp_reorder_begin(trp_reorder_t *holds, uint64_t uid, const trp_envelope_t *envelope, uint64_t bulk_id,
                               bool is_first)
{
    trp_reorder_entry_t *hold = trp_calloc(1, sizeof(*hold));
    if (hold == nullptr) {
        return TROUPE_ENOMEM;
    }

    hold->uid = uid;
    hold->bulk_id = bulk_id;
    hold->envelope = *envelope;
    hold->is_first = is_first;
    hold->any_target = reorder_has_any_target(envelope);
    hold->any_sender = reorder_has_any_sender(holds, envelope);
    trp_list_init(&hold->held);

    /* A placeholder that was held keeps its place in the order of arrival. */
    if (holds->releasing != 0) {
        hold->arrival = holds->releasing;
    } else {
        holds->arrivals++;
        hold->arrival = holds->arrivals;
    }

    trp_list_link_t *next = &holds->list.head;
    while (next->prev != &holds->list.head &&
           TRP_CONTAINER_OF(next->prev, trp_reorder_entry_t, link)->arrival > hold->arrival) {
        next = next->prev;
    }
    trp_list_insert_before(next, &hold->link);
    holds->len++;
    return TROUPE_OK;
}

static void held_discharge(trp_peer_t *peer, uint64_t size)
{
    atomic_fetch_sub_explicit(&peer->held_size, size, memory_order_relaxed);
    atomic_fetch_sub_explicit(&peer->link->held_size, size, memory_order_relaxed);
}

/* Charges held bytes to the peer. Returns false above its share. Dispatchers that race at the limit may all fail. */
static bool held_charge(trp_peer_t *peer, uint64_t size)
{
    trp_link_t *link = peer->link;
    uint64_t own = atomic_fetch_add_explicit(&peer->held_size, size, memory_order_relaxed);
    uint64_t used = atomic_fetch_add_explicit(&link->held_size, size, memory_order_relaxed);
    if (trp_fair_share_allows(own, used, link->budget.size_max, size)) {
        return true;
    }

    held_discharge(peer, size);
    return false;
}

troupe_err_t trp_held_new(trp_peer_t *peer, const trp_envelope_t *envelope, trp_view_t body, trp_held_t **ret_held)
{
    size_t size = sizeof(trp_held_t) + body.size;
    if (!held_charge(peer, size)) {
        return TROUPE_EFULL;
    }

    /* The reserve, because the message was accepted already. */
    if (!trp_depot_charge(peer->link->budget.depot, size, true)) {
        held_discharge(peer, size);
        return TROUPE_EFULL;
    }

    trp_held_t *held = trp_alloc(size);
    if (held == nullptr) {
        trp_depot_discharge(peer->link->budget.depot, size);
        held_discharge(peer, size);
        return TROUPE_ENOMEM;
    }

    memset(held, 0, sizeof(*held));
    held->peer = trp_peer_ref(peer);
    held->envelope = *envelope;
    held->size = (uint32_t)body.size;
    if (body.size > 0) {
        memcpy(held->body, body.data, body.size);
    }

    *ret_held = held;
    return TROUPE_OK;
}

void trp_reorder_add(trp_reorder_t *holds, trp_reorder_entry_t *hold, trp_held_t *held)
{
    bool is_placeholder = (held->envelope.flags & TRP_ENVELOPE_PLACEHOLDER) != 0;
    held->uid = hold->uid;
    if (held->arrival == 0) {
        holds->arrivals++;
        held->arrival = holds->arrivals;
    }

    trp_list_link_t *next = &hold->held.head;
    while (next->prev != &hold->held.head && TRP_CONTAINER_OF(next->prev, trp_held_t, link)->arrival > held->arrival) {
        next = next->prev;
    }
    trp_list_insert_before(next, &held->link);
    if (is_placeholder && !trp_list_is_linked(&held->placeholder)) {
        trp_list_push_back(&holds->placeholders, &held->placeholder);
    }

    if (reorder_has_any_target(&held->envelope)) {
        hold->any_target = true;
    }
    if (reorder_has_any_sender(holds, &held->envelope)) {
        hold->any_sender = true;
    }
}

trp_reorder_entry_t *trp_reorder_end(trp_reorder_t *holds, uint64_t uid, uint64_t bulk_id)
{
    TRP_LIST_FOREACH (at, &holds->list) {
        trp_reorder_entry_t *hold = TRP_CONTAINER_OF(at, trp_reorder_entry_t, link);
        if (hold->uid == uid && hold->bulk_id == bulk_id) {
            trp_list_remove(&hold->link);
            TRP_ASSERT(holds->len > 0);
            holds->len--;
            return hold;
        }
    }

    return nullptr;
}

trp_held_t *trp_reorder_entry_next(trp_reorder_entry_t *hold)
{
    return TRP_CONTAINER_OR_NULL(trp_list_pop_front(&hold->held), trp_held_t, link);
}

void trp_held_free(trp_held_t *held)
{
    trp_depot_discharge(held->peer->link->budget.depot, sizeof(*held) + held->size);
    held_discharge(held->peer, sizeof(*held) + held->size);
    trp_list_unlink(&held->placeholder);
    if (held->bulk != nullptr) {
        held_discharge(held->peer, held->bulk->size);
        trp_body_unref(held->bulk);
    }

    trp_peer_unref(&held->peer);
    trp_free(held);
}

void trp_reorder_arrive(trp_reorder_t *holds, uint64_t uid, uint64_t bulk_id, trp_body_t *body)
{
    TRP_LIST_FOREACH (at, &holds->placeholders) {
        trp_held_t *held = TRP_CONTAINER_OF(at, trp_held_t, placeholder);
        if (held->uid == uid && !held->has_arrived && trp_wire_get_placeholder(held->body).bulk_id == bulk_id) {
            held->has_arrived = true;
            if (body != nullptr && held_charge(held->peer, body->size)) {
                held->bulk = trp_body_ref(body);
            }
            return;
        }
    }
}
