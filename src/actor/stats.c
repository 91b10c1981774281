/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Statistics: each dispatcher reports its own counters and walks what is in flight on it; the caller
 * adds up. Nothing in flight is computed from a difference. */

#include "actor/stats.h"

#include "actor/delivery/deliver.h"
#include "actor/delivery/early_mail.h"
#include "actor/memory/cell_extra.h"
#include "actor/scatter_gather.h"
#include "actor/threads/external_send.h"
#include "base/clock.h"
#include "base/sized.h"

typedef struct stats_gather {
    trp_scatter_gather_t base;
    troupe_stats_t sum;
} stats_gather_t;

/* ---- walking --------------------------------------------------------------------------------- */

static void count_message(troupe_stats_t *stats, const trp_message_t *message)
{
    bool is_system = (message->flags & TRP_MESSAGE_SYSTEM) != 0;
    if (is_system && message->type == TRP_SYSTEM_TASK) {
        return;
    }
    if ((message->flags & TRP_MESSAGE_TOPIC) != 0) {
        return; /* Makes its messages where it is expanded. */
    }
    (is_system ? &stats->system : &stats->user)->in_flight++;
}

static void count_list(troupe_stats_t *stats, const trp_message_t *message)
{
    for (; message != NULL; message = message->next) {
        count_message(stats, message);
    }
}

static void count_ring(troupe_stats_t *stats, const trp_message_t *last)
{
    if (last == NULL) {
        return;
    }
    const trp_message_t *message = last;
    do {
        message = message->next;
        count_message(stats, message);
    } while (message != last);
}

static void count_cell(troupe_stats_t *stats, const troupe_actor_t *cell)
{
    count_list(stats, cell->head);
    count_ring(stats, cell->urgent);
    if (cell->extra != NULL) {
        count_list(stats, cell->extra->stash_head);
    }
    stats->actors++;
}

static void count_cells(troupe_stats_t *stats, trp_dispatcher_t *d)
{
    trp_slot_t *entry = NULL;
    for (uint32_t slot = 1; (entry = trp_slot_table_entry(&d->slots, slot)) != NULL; slot++) {
        if (entry->actor != NULL) {
            count_cell(stats, entry->actor);
        }
    }
}

/* What lies in the channels towards this dispatcher, and in its own outboxes. */
static void count_channels(troupe_stats_t *stats, trp_dispatcher_t *d)
{
    trp_runtime_t *runtime = d->channel_set.runtime;
    uint32_t len = atomic_load_explicit(&runtime->channel_sets_len, memory_order_acquire);
    for (uint32_t from = 0; from < len; from++) {
        trp_channel_t *channel =
            __atomic_load_n(&runtime->channels[from][d->index], __ATOMIC_ACQUIRE);
        uint32_t ready = channel == NULL ? 0 : trp_channel_poll(channel);
        for (uint32_t i = 0; i < ready; i++) {
            const trp_message_t *message = trp_channel_peek(channel, i);
            if (message != NULL) {
                count_message(stats, message);
            }
        }
    }
    for (uint32_t to = 0; to < runtime->len; to++) {
        if (d->channel_set.out[to] != NULL) {
            count_list(stats, d->channel_set.out[to]->outbox_head);
        }
    }
}

void trp_flow_add(troupe_flow_t *sum, const trp_flow_t *flow)
{
    sum->made += flow->made;
    sum->received += flow->received;
    sum->taken += flow->taken;
    for (uint32_t i = 0; i < TROUPE_DROP_LEN; i++) {
        sum->dropped[i] += flow->dropped[i];
    }
}

static void count_dispatcher(troupe_stats_t *stats, trp_dispatcher_t *d)
{
    trp_flow_add(&stats->user, &d->user);
    trp_flow_add(&stats->system, &d->system);
    count_cells(stats, d);
    count_channels(stats, d);
    stats->user.in_flight += d->kept;
    trp_early_mail_count(d, &stats->user.in_flight, &stats->system.in_flight);
    stats->spawned += d->spawned;
    stats->asks += d->asks.len;
    stats->timers += trp_wheel_len(&d->wheel) - (d->flow.is_checking_channels ? 1 : 0);
    stats->parked += d->parked;
    stats->wakeups += atomic_load_explicit(&d->channel_set.waker.wakeups, memory_order_relaxed);
}

/* ---- asking the dispatchers ------------------------------------------------------------------ */

static void stats_visit(trp_scatter_gather_t *gather, trp_dispatcher_t *d)
{
    count_dispatcher(&((stats_gather_t *)gather)->sum, d);
}

void trp_flow_add_external(trp_runtime_t *runtime, troupe_flow_t *user, troupe_flow_t *system)
{
    uint64_t refused = atomic_load_explicit(&runtime->external_refused, memory_order_relaxed);
    user->made += refused + atomic_load_explicit(&runtime->external_made, memory_order_relaxed);
    user->dropped[TROUPE_DROP_OVERLOAD] += refused;
    system->made += atomic_load_explicit(&runtime->external_made_system, memory_order_relaxed);
}

/* What belongs to no dispatcher. */
static troupe_err_t add_external(trp_runtime_t *runtime, uint64_t deadline_ns,
                                 troupe_stats_t *stats)
{
    trp_flow_add_external(runtime, &stats->user, &stats->system);
    stats->pool_bytes = atomic_load_explicit(&runtime->depot.used, memory_order_relaxed);
    stats->pool_kept_bytes = trp_depot_kept(&runtime->depot);
    stats->dispatchers = runtime->len;
    const trp_remote_port_t *remote = &runtime->remote;
    return remote->account == NULL
               ? TROUPE_OK
               : remote->account(remote->context, deadline_ns, &stats->user, &stats->system);
}

troupe_err_t troupe_node_stats(troupe_node_t *node, uint32_t timeout_ms, troupe_stats_t *ret_stats)
{
    if (!trp_node_is_usable(node) || !trp_sized_is_valid(ret_stats)) {
        return TROUPE_EINVAL;
    }
    trp_runtime_t *runtime = trp_node_runtime(node);
    if (trp_external_is_inside(runtime)) {
        return TROUPE_ETHREAD;
    }
    stats_gather_t *gather = trp_scatter_gather_new(sizeof(*gather), stats_visit, NULL);
    if (gather == NULL) {
        return TROUPE_ENOMEM;
    }
    uint64_t deadline_ns = trp_clock_now() + timeout_ms * TRP_NS_PER_MS;
    troupe_err_t err = trp_scatter_gather_take(&gather->base, runtime, deadline_ns);
    if (err == TROUPE_OK) {
        err = add_external(runtime, deadline_ns, &gather->sum);
    }
    if (err == TROUPE_OK) {
        err = TRP_SIZED_WRITE(ret_stats, &gather->sum);
    }
    trp_scatter_gather_unref(&gather->base);
    return err;
}
