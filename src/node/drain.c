/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/drain.h"

#include "actor/api/balance.h"
#include "actor/api/stats.h"
#include "base/clock.h"
#include "base/latch.h"
#include "net/link/topic_hooks.h"
#include "pubsub/pubsub.h"

#define DRAIN_LOOK_NS (2 * TRP_NS_PER_MS)
/* How long the waiting mail may fail to shrink: while nothing crosses a link, and otherwise. */
#define DRAIN_PATIENCE_NS (50 * TRP_NS_PER_MS)
#define DRAIN_LINK_PATIENCE_NS (500 * TRP_NS_PER_MS)
/* Actors that have taken so many times what waits, and still have as much, feed themselves or are fed without end. */
#define DRAIN_TURNOVER 4u

typedef struct drain_look {
    uint64_t waiting;     /* Messages, by weight. */
    uint64_t undelivered; /* Bytes for other nodes. */
    uint64_t taken;
    uint64_t received;
    uint64_t parked;
    bool is_running;
} drain_look_t;

typedef struct drain_gather {
    trp_scatter_gather_t gather;
    drain_look_t look;
    bool is_withdrawn;
} drain_gather_t;

static void drain_visit_mail(trp_scatter_gather_t *gather, trp_dispatcher_t *d)
{
    const trp_runtime_t *runtime = d->runtime;
    drain_look_t *look = &((drain_gather_t *)gather)->look;
    look->undelivered += trp_link_undelivered(d);
    if (d->index == trp_runtime_system_index(runtime)) {
        return;
    }
    const trp_dispatcher_stats_t stats = trp_dispatcher_stats(d);
    look->waiting += stats.waiting;
    look->taken += trp_balance_of(d, TRP_USER)->taken;
    look->received += trp_balance_of(d, TRP_USER)->received;
    look->parked += stats.parked;
    look->is_running = look->is_running || trp_dispatcher_has_runnable(d);
}

static void drain_visit_registry(trp_scatter_gather_t *gather, trp_dispatcher_t *d)
{
    if (d->index == trp_runtime_system_index(d->runtime)) {
        ((drain_gather_t *)gather)->is_withdrawn = trp_pubsub_withdraw(d);
    }
}

static troupe_err_t drain_gather(trp_node_t *node,
                                 void (*visit)(trp_scatter_gather_t *, trp_dispatcher_t *),
                                 uint64_t deadline_ns, drain_look_t *ret_look,
                                 bool *ret_is_withdrawn)
{
    drain_gather_t *gather = trp_scatter_gather_new(sizeof(*gather), visit, NULL);
    if (gather == NULL) {
        return TROUPE_ENOMEM;
    }
    troupe_err_t err = trp_scatter_gather_take(&gather->gather, node->base.runtime, deadline_ns);
    if (err == TROUPE_OK) {
        *ret_look = gather->look;
        *ret_is_withdrawn = gather->is_withdrawn;
    }
    trp_scatter_gather_unref(&gather->gather);
    return err;
}

static troupe_err_t drain_rest(uint64_t deadline_ns)
{
    trp_latch_t never;
    trp_latch_init(&never);
    (void)trp_latch_wait(&never, trp_clock_now() + DRAIN_LOOK_NS);
    return trp_clock_now() < deadline_ns ? TROUPE_OK : TROUPE_ETIMEOUT;
}

troupe_err_t trp_node_withdraw(trp_node_t *node, uint64_t deadline_ns)
{
    drain_look_t look;
    bool is_withdrawn = false;
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK && troupe_node_state(&node->base) <= TROUPE_NODE_LEAVING) {
        err = drain_gather(node, drain_visit_registry, deadline_ns, &look, &is_withdrawn);
        if (is_withdrawn) {
            break;
        }
        err = err == TROUPE_OK ? drain_rest(deadline_ns) : err;
    }
    return err;
}

/* Whether it is of no use to wait longer. `best` is the look that had the least, and was taken `age_ns` ago. */
static bool drain_is_futile(const drain_look_t *best, const drain_look_t *look, uint64_t age_ns)
{
    bool uses_links = look->received != best->received || look->undelivered > 0;
    if (age_ns < (uses_links ? DRAIN_LINK_PATIENCE_NS : DRAIN_PATIENCE_NS)) {
        return false;
    }
    return look->taken - best->taken > DRAIN_TURNOVER * look->waiting ||
           (!look->is_running && look->parked == 0);
}

/* The dispatchers are not seen at one instant, so the node is idle only if two looks in a row find it so, and nothing
 * has moved between them. */
troupe_err_t trp_node_drain_mail(trp_node_t *node, uint64_t deadline_ns)
{
    drain_look_t best = {.waiting = UINT64_MAX, .undelivered = UINT64_MAX};
    drain_look_t last = best;
    uint64_t best_ns = 0;
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK) {
        drain_look_t look;
        bool unused = false;
        err = drain_gather(node, drain_visit_mail, deadline_ns, &look, &unused);
        if (err != TROUPE_OK) {
            break;
        }
        bool is_idle = look.waiting == 0 && look.undelivered == 0;
        if (is_idle && last.waiting == 0 && look.taken == last.taken &&
            look.received == last.received) {
            break;
        }
        uint64_t now = trp_clock_now();
        if (look.waiting < best.waiting || look.undelivered < best.undelivered) {
            best.waiting = look.waiting < best.waiting ? look.waiting : best.waiting;
            best.undelivered =
                look.undelivered < best.undelivered ? look.undelivered : best.undelivered;
            best.taken = look.taken;
            best.received = look.received;
            best_ns = now;
        } else if (drain_is_futile(&best, &look, now - best_ns)) {
            break;
        }
        last = look;
        err = is_idle && node->link == NULL && best_ns == now ? TROUPE_OK : drain_rest(deadline_ns);
    }
    return err;
}
