/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/outage.h"

#include "base/assert.h"
#include "base/clock.h"

/* Guests dial their seeds again at this interval, so one that is alive returns at most so long after another. */
#define OUTAGE_PATIENCE_NS (1500 * TRP_NS_PER_MS)
#define OUTAGE_LOOK_NS (10 * TRP_NS_PER_MS)

static void outage_end(trp_outage_t *outage)
{
    trp_runtime_t *runtime = outage->node->base.runtime;
    trp_map_fini(&outage->awaited);
    trp_map_init(&outage->awaited);
    trp_runtime_set_away(runtime, false);
    if (outage->since_ns == 0) {
        return;
    }
    const uint64_t lost = atomic_load(&runtime->lost_tells);
    TRP_ASSERT(lost >= outage->lost_logged);
    atomic_fetch_add(&outage->node->reconnects, 1);
    TRP_LOG(&outage->node->log, TROUPE_LOG_NODE, TROUPE_LOG_WARN, "node.back",
            "uid=%016llx away_ms=%llu dropped=%llu",
            (unsigned long long)trp_runtime_member_uid(runtime),
            (unsigned long long)((trp_clock_now() - outage->since_ns) / TRP_NS_PER_MS),
            (unsigned long long)(lost - outage->lost_logged));
    outage->lost_logged = lost;
    outage->since_ns = 0;
}

static void outage_await_guests(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_outage_t *outage = TRP_CONTAINER_OF(alarm, trp_outage_t, alarm);
    trp_pubsub_t *pubsub = outage->node->pubsub;
    const bool are_back =
        outage->awaited.len == 0 && (pubsub == NULL || trp_pubsub_is_synced(pubsub));
    const uint64_t now = trp_clock_now();
    if (are_back || outage->since_ns == 0 || now >= outage->awaited_until_ns) {
        outage_end(outage);
    } else {
        trp_alarm_set(d, alarm, now + OUTAGE_LOOK_NS);
    }
}

void trp_outage_init(trp_outage_t *outage, trp_node_t *node)
{
    *outage = (trp_outage_t){.node = node, .alarm.fn = outage_await_guests};
    trp_map_init(&outage->awaited);
}

void trp_outage_fini(trp_outage_t *outage)
{
    trp_map_fini(&outage->awaited);
}

void trp_outage_on_served(trp_outage_t *outage, trp_dispatcher_t *d, bool is_served)
{
    trp_alarm_cancel(d, &outage->alarm);
    if (is_served) {
        outage->awaited_until_ns = trp_clock_now() + OUTAGE_PATIENCE_NS;
        outage_await_guests(d, &outage->alarm);
    } else {
        trp_runtime_set_away(d->runtime, true);
    }
}

void trp_outage_on_removed(trp_outage_t *outage, bool was_downed, uint64_t silence_ns)
{
    if (outage->since_ns == 0) {
        outage->since_ns = trp_clock_now() - silence_ns;
        TRP_LOG(&outage->node->log, TROUPE_LOG_NODE, TROUPE_LOG_WARN, "node.away",
                "reason=%s next=%s",
                was_downed ? "the servers have removed this guest" : "no server is left",
                "it keeps its actors, and joins again by itself");
    }
}

/* Without memory, this guest only waits for fewer others. */
void trp_outage_on_guest(trp_outage_t *outage, const troupe_member_event_t *event)
{
    const trp_runtime_t *runtime = outage->node->base.runtime;
    const uint64_t key = trp_uid_process(event->member.uid) | TRP_UID_COUNTER_ONE; /* Never 0. */
    if (event->kind == TROUPE_MEMBER_EVENT_REMOVED && trp_runtime_is_away(runtime) &&
        trp_runtime_resolve(runtime, event->member.uid) == event->member.uid) {
        (void)!trp_map_put(&outage->awaited, key, 1);
    } else if (event->kind == TROUPE_MEMBER_EVENT_JOINED &&
               trp_map_remove(&outage->awaited, key, NULL)) {
        outage->awaited_until_ns = trp_clock_now() + OUTAGE_PATIENCE_NS;
    }
}
