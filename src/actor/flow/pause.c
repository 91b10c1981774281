/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Notices, and the senders that they pause. */

#include "actor/flow/pause.h"

#include <string.h>

#include "actor/delivery/mailbox.h"
#include "actor/events.h"
#include "actor/flow/congestion.h"
#include "base/memory.h"
#include "base/table.h"

#define PAUSE_DEPTH_MAX 255u /* A longer chain is taken for a cycle whose root has left it. */
#define PAUSE_SENDERS_MAX (1u << 20)   /* Of one dispatcher. */
#define PAUSE_RECEIVERS_MAX (1u << 20) /* Of one sender. */
#define PAUSE_WALK_LEN_MAX 16u         /* More pauses of one sender are evaluated in batches. */
#define PAUSE_POLL_NS TRP_NS_PER_MS
#define PAUSE_LINK_CHECK_NS (100 * TRP_NS_PER_MS)
#define PAUSE_TEXT_SIZE_MAX 2048u

typedef struct pause {
    trp_table_entry_t entry; /* By receiver. */
    troupe_ref_t receiver;
    troupe_ref_t root;
    uint64_t until;
    uint16_t depth;
    bool is_cycle;
} pause_t;

typedef struct paused {
    trp_alarm_t alarm; /* When to evaluate the pauses. */
    uint64_t alarm_at;
    uint64_t key;
    trp_table_t pauses;
    troupe_ref_t root;
    uint16_t depth; /* 0: no pause is in force. */
} paused_t;

/* ---- paused senders -------------------------------------------------------------------------- */

static paused_t *paused_find(trp_dispatcher_t *d, uint64_t key)
{
    const uint64_t *value = trp_map_find(&trp_core(d)->flow.paused, key);
    return value != NULL ? (paused_t *)(uintptr_t)*value : NULL;
}

static void paused_remove(paused_t *paused, pause_t *pause)
{
    trp_table_remove(&paused->pauses, &pause->entry);
    trp_free(pause);
}

/* The system's actors serve many at once, and an inbox must go on receiving. */
static void paused_block(trp_dispatcher_t *d, troupe_actor_t *cell, bool is_paused)
{
    trp_dispatcher_core_t *core = trp_core(d);
    bool was_paused = (cell->flags & TRP_CELL_PAUSED) != 0;
    if (is_paused == was_paused || (cell->flags & TRP_CELL_UNPAUSABLE) != 0 ||
        d->index == trp_runtime_system_index(d->runtime)) {
        return;
    }
    cell->flags ^= TRP_CELL_PAUSED;
    core->parked = is_paused ? core->parked + 1 : core->parked - 1;
    trp_mailbox_kick(d, cell);
}

static void paused_apply(trp_dispatcher_t *d, paused_t *paused, const pause_t *deepest)
{
    troupe_ref_t root = deepest != NULL ? deepest->root : troupe_ref_none();
    uint16_t depth = deepest != NULL ? (uint16_t)(deepest->depth + 1) : 0;
    if (depth == paused->depth && troupe_ref_equal(root, paused->root)) {
        return;
    }
    if ((depth != 0) != (paused->depth != 0)) {
        trp_paused_keys_set(&trp_runtime_core(d->runtime)->paused, paused->key, depth != 0);
    }
    paused->root = root;
    paused->depth = depth;
    troupe_actor_t *cell = trp_cell_find(d, paused->key);
    if (cell != NULL) {
        paused_block(d, cell, depth != 0);
        trp_congestion_renew(d, cell);
    }
}

static void paused_evaluate_at(trp_dispatcher_t *d, paused_t *paused, uint64_t at)
{
    if (at < paused->alarm_at) {
        paused->alarm_at = at;
        trp_alarm_set(d, &paused->alarm, at);
    }
}

/* Drops the leases that have lapsed, and follows the rest. A node whose link is lost could not resume
 * anybody, so the link's own queue takes over. May free `paused`. */
static void paused_evaluate(trp_dispatcher_t *d, paused_t *paused)
{
    const pause_t *deepest = NULL;
    uint64_t next = TRP_CLOCK_NEVER;
    TRP_TABLE_FOREACH (entry, &paused->pauses) {
        pause_t *pause = TRP_CONTAINER_OF(entry, pause_t, entry);
        if (pause->until <= d->now || !trp_pause_is_possible(d, pause->receiver.node)) {
            paused_remove(paused, pause);
            continue;
        }
        uint64_t at = pause->receiver.node == d->uid ? pause->until : d->now + PAUSE_LINK_CHECK_NS;
        next = at < next ? at : next;
        if (!pause->is_cycle && (deepest == NULL || pause->depth > deepest->depth)) {
            deepest = pause;
        }
    }
    paused_apply(d, paused, deepest);
    if (next != TRP_CLOCK_NEVER) {
        paused_evaluate_at(d, paused, next);
        return;
    }
    trp_alarm_cancel(d, &paused->alarm);
    (void)trp_map_remove(&trp_core(d)->flow.paused, paused->key, NULL);
    trp_table_fini(&paused->pauses);
    trp_free(paused);
}

static void paused_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    paused_t *paused = TRP_CONTAINER_OF(alarm, paused_t, alarm);
    paused->alarm_at = TRP_CLOCK_NEVER;
    paused_evaluate(d, paused);
}

static paused_t *paused_add(trp_dispatcher_t *d, uint64_t key)
{
    paused_t *paused =
        trp_core(d)->flow.paused.len < PAUSE_SENDERS_MAX ? trp_calloc(1, sizeof(*paused)) : NULL;
    if (paused == NULL ||
        trp_map_put(&trp_core(d)->flow.paused, key, (uintptr_t)paused) != TROUPE_OK) {
        trp_free(paused);
        return NULL;
    }
    paused->alarm.fn = paused_on_alarm;
    paused->alarm_at = TRP_CLOCK_NEVER;
    paused->key = key;
    trp_table_init(&paused->pauses, d->uid, PAUSE_RECEIVERS_MAX);
    return paused;
}

static pause_t *pause_add(paused_t *paused, troupe_ref_t receiver)
{
    pause_t *pause = trp_calloc(1, sizeof(*pause));
    if (pause == NULL) {
        return NULL;
    }
    pause->receiver = receiver;
    if (trp_table_add(&paused->pauses, &pause->entry, &pause->receiver, sizeof(receiver)) !=
        TROUPE_OK) {
        trp_free(pause);
        return NULL;
    }
    return pause;
}

/* Two actors that pause each other at once both find the cycle. Each keeps to that until it has
 * resumed its own senders, or they would take turns for ever. */
static void pause_update(trp_dispatcher_t *d, uint64_t key, pause_t *pause,
                         const trp_notice_t *notice)
{
    const troupe_actor_t *cell = trp_cell_find(d, key);
    pause->is_cycle = troupe_ref_equal(notice->root, trp_dispatcher_ref(d, key)) ||
                      notice->depth >= PAUSE_DEPTH_MAX ||
                      (pause->is_cycle && cell != NULL && trp_congestion_is_pausing(cell));
    pause->root = notice->root;
    pause->depth = notice->depth;
    pause->until = trp_dispatcher_now(d) + trp_clock_from_ms(notice->lease_ms);
}

/* Without memory the sender goes on, and the receiver's mailbox bound takes over. */
static void pause_take(trp_dispatcher_t *d, uint64_t sender, troupe_ref_t receiver,
                       const trp_notice_t *notice)
{
    bool is_pause = notice->kind == TRP_NOTICE_PAUSE;
    uint64_t key = trp_paused_key(sender, receiver);
    paused_t *paused = paused_find(d, key);
    paused = paused == NULL && is_pause ? paused_add(d, key) : paused;
    if (paused == NULL) {
        return;
    }
    trp_table_entry_t *entry = trp_table_find(&paused->pauses, &receiver, sizeof(receiver));
    pause_t *pause = entry != NULL ? TRP_CONTAINER_OF(entry, pause_t, entry) : NULL;
    pause = pause == NULL && is_pause ? pause_add(paused, receiver) : pause;
    if (pause != NULL && is_pause) {
        pause_update(d, key, pause, notice);
    } else if (pause != NULL) {
        paused_remove(paused, pause);
    }
    if (trp_table_len(&paused->pauses) <= PAUSE_WALK_LEN_MAX) {
        paused_evaluate(d, paused);
    } else {
        paused_evaluate_at(d, paused, d->now + PAUSE_POLL_NS);
    }
}

bool trp_pause_root(trp_dispatcher_t *d, uint64_t id, trp_notice_t *notice)
{
    const paused_t *paused = paused_find(d, id);
    bool is_paused = paused != NULL && paused->depth != 0;
    notice->root = is_paused ? paused->root : trp_dispatcher_ref(d, id);
    notice->depth = is_paused ? paused->depth : 0;
    return is_paused;
}

/* ---- notices --------------------------------------------------------------------------------- */

typedef struct pause_order {
    trp_notice_t notice;
    uint64_t sender;
    uint64_t receiver;
} pause_order_t;

static void pause_task(trp_dispatcher_t *d, void *payload, size_t size)
{
    pause_order_t order = TRP_PAYLOAD(pause_order_t, payload, size);
    pause_take(d, order.sender, trp_dispatcher_ref(d, order.receiver), &order.notice);
}

bool trp_pause_is_possible(trp_dispatcher_t *d, uint64_t node)
{
    const trp_remote_port_t *remote = &d->runtime->remote;
    return node == d->uid ||
           (remote->takes_notices != NULL && remote->takes_notices(remote->context, d, node));
}

/* A sender that is no actor is kept by dispatcher 0, where the link delivers its notices too. */
void trp_pause_send(trp_dispatcher_t *d, troupe_ref_t sender, uint64_t receiver,
                    const trp_notice_t *notice, trp_view_t text)
{
    if (sender.node == d->uid) {
        const pause_order_t order = {*notice, sender.id, receiver};
        uint32_t index = trp_id_dispatcher(sender.id);
        (void)!trp_dispatcher_post(d, index < d->runtime->len ? index : 0, pause_task, &order,
                                   sizeof(order));
        return;
    }
    uint8_t body[sizeof(*notice) + PAUSE_TEXT_SIZE_MAX];
    size_t size = text.size <= PAUSE_TEXT_SIZE_MAX ? text.size : 0;
    memcpy(body, notice, sizeof(*notice));
    if (size > 0) {
        memcpy(body + sizeof(*notice), text.data, size);
    }
    (void)trp_system_offer(d, sender, TRP_SYSTEM_NOTICE, receiver,
                           trp_view_make(body, sizeof(*notice) + size));
}

bool trp_pause_receive(trp_dispatcher_t *d, const trp_incoming_t *in)
{
    const trp_runtime_t *runtime = d->runtime;
    trp_notice_t notice;
    if (in->size < sizeof(notice) || in->size > sizeof(notice) + PAUSE_TEXT_SIZE_MAX ||
        troupe_ref_is_none(in->sender)) {
        return false;
    }
    memcpy(&notice, in->data, sizeof(notice));
    trp_view_t text =
        trp_view_make((const uint8_t *)in->data + sizeof(notice), in->size - sizeof(notice));
    if (notice.kind == TRP_NOTICE_PAUSE && text.size > 0 && runtime->topics.is_lossy != NULL &&
        runtime->topics.is_lossy(runtime->topics.context, d, text)) {
        return true;
    }
    if (notice.kind == TRP_NOTICE_STALLED && text.size > 0) {
        trp_events_stalled(d, in->sender, text);
    }
    pause_take(d, in->target, in->sender, &notice);
    return true;
}

/* ---- forwarders ------------------------------------------------------------------------------ */

/* The key is kept by another dispatcher, so its end is polled for. */
typedef struct forwarders {
    trp_alarm_t alarm;
    uint64_t key;
    trp_parking_t parking;
} forwarders_t;

static void forwarders_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    forwarders_t *forwarders = TRP_CONTAINER_OF(alarm, forwarders_t, alarm);
    if (trp_paused_keys_has(&trp_runtime_core(d->runtime)->paused, forwarders->key)) {
        trp_alarm_set(d, alarm, d->now + PAUSE_POLL_NS);
        return;
    }
    trp_parking_release(d, &forwarders->parking);
    (void)trp_map_remove(&trp_core(d)->flow.forwarders, forwarders->key, NULL);
    trp_free(forwarders);
}

void trp_pause_forwarder(trp_dispatcher_t *d, uint64_t key)
{
    const uint64_t *value = trp_map_find(&trp_core(d)->flow.forwarders, key);
    forwarders_t *forwarders = value != NULL ? (forwarders_t *)(uintptr_t)*value : NULL;
    if (forwarders == NULL) {
        forwarders = trp_calloc(1, sizeof(*forwarders));
        if (forwarders == NULL ||
            trp_map_put(&trp_core(d)->flow.forwarders, key, (uintptr_t)forwarders) != TROUPE_OK) {
            trp_free(forwarders);
            return;
        }
        forwarders->key = key;
        forwarders->alarm.fn = forwarders_on_alarm;
        trp_alarm_set(d, &forwarders->alarm, d->now + PAUSE_POLL_NS);
    }
    trp_parking_enter(d, &forwarders->parking);
}

void trp_pause_fini(trp_dispatcher_t *d)
{
    trp_dispatcher_core_t *core = trp_core(d);
    TRP_MAP_FOREACH(at, &core->flow.paused)
    {
        paused_t *paused = (paused_t *)(uintptr_t)at->value;
        TRP_TABLE_FOREACH (entry, &paused->pauses) {
            paused_remove(paused, TRP_CONTAINER_OF(entry, pause_t, entry));
        }
        trp_table_fini(&paused->pauses);
        trp_free(paused);
    }
    TRP_MAP_FOREACH(at, &core->flow.forwarders)
    {
        trp_free((forwarders_t *)(uintptr_t)at->value);
    }
    trp_map_fini(&core->flow.paused);
    trp_map_fini(&core->flow.forwarders);
}
