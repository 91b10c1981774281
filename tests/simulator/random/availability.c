/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "simulator/random/availability.h"

#include "base/number.h"
#include "simulator/random/database.h"
#include "simulator/random/membership.h"
#include "testkit/world.h"

#define AVAILABILITY_SETTLE_MS 20000u
/* A missing link may take all of that time, and an ask that has gone into it times out so much later. */
#define AVAILABILITY_ASK_MS 8000u

/* After an excuse has ended, leases must still run out, and then the asks from before. */
#define AVAILABILITY_LINGER_MS (6000u + AVAILABILITY_ASK_MS)

static struct {
    excuse_t excuse;
    uint64_t until_ms;
} lingering[RECORD_LIVES_MAX];

/* Why nothing is promised during such a fault. */
static excuse_t availability_excuse_of(const trp_fault_t *fault)
{
    switch (fault->kind) {
    case TRP_FAULT_DELAY:
        return excuse_if(fault->value > 60, EXCUSE_SLOW);
    case TRP_FAULT_BANDWIDTH:
    case TRP_FAULT_SLOW_CPU:
        return EXCUSE_SLOW;
    case TRP_FAULT_DNS_SLOW:
    case TRP_FAULT_DNS_FAIL:
    case TRP_FAULT_DNS_STALE:
    case TRP_FAULT_DNS_MISSING:
        return EXCUSE_DNS;
    case TRP_FAULT_STORE_DELAY:
    case TRP_FAULT_STORE_OUTAGE:
    case TRP_FAULT_STORE_FULL:
        return EXCUSE_STORE;
    default:
        return EXCUSE_NONE;
    }
}

static bool availability_is_up(uint32_t host)
{
    const life_t *life = record.hosts[host].life;
    return life != NULL && !life->is_guest && !life->has_ended && !record.hosts[host].is_paused;
}

static bool availability_is_cut(uint32_t a, uint32_t b)
{
    return trp_world.hosts[a].routes[b].is_cut || trp_world.hosts[b].routes[a].is_cut;
}

/* Counts the pairs of running nodes that reach each other only through a third. */
static uint32_t availability_count_missing_links(void)
{
    uint32_t len = 0;
    for (uint32_t a = 0; a < record.plan->nodes; a++) {
        for (uint32_t b = 0; b < a; b++) {
            bool has_detour = false;
            for (uint32_t via = 0; via < record.plan->nodes; via++) {
                has_detour |= availability_is_up(via) && !availability_is_cut(a, via) && !availability_is_cut(via, b);
            }
            len += has_detour && availability_is_up(a) && availability_is_up(b) && availability_is_cut(a, b);
        }
    }
    return len;
}

void availability_on_result(const life_t *life, const char *kind, troupe_err_t err)
{
    const uint64_t now = record_now();
    uint64_t changed_ms = trp_max(life->up_ms, record.fault_ms);
    excuse_t excuse = database_may_lose();
    bool has_fault = false;
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        const trp_fault_t *fault = &record.plan->faults.items[i];
        const uint64_t end_ms = (uint64_t)fault->at_ms + fault->duration_ms;
        if (fault->at_ms <= now) {
            changed_ms = trp_max(changed_ms, now < end_ms ? fault->at_ms : end_ms);
            has_fault |= now < end_ms || fault->kind == TRP_FAULT_LOSS;
            excuse = excuse_either(excuse, excuse_if(now < end_ms, availability_excuse_of(fault)));
        }
    }
    const uint32_t missing_len = has_fault ? availability_count_missing_links() : 0;
    excuse = excuse_either(excuse, membership_may_not_serve(life));
    excuse = excuse_either(excuse, excuse_if(missing_len > 1, EXCUSE_PARTITION));
    if (excuse != EXCUSE_NONE) {
        lingering[life->index].excuse = excuse;
        lingering[life->index].until_ms = now + AVAILABILITY_LINGER_MS;
    }
    excuse = excuse_if(now < lingering[life->index].until_ms, lingering[life->index].excuse);
    if (!has_fault || life->up_ms == 0 || life->has_ended || life->is_given_up || record_was_away(life, now) ||
        now < changed_ms + AVAILABILITY_SETTLE_MS + (missing_len > 0 ? AVAILABILITY_ASK_MS : 0)) {
        return;
    }
    if (record_check("availability", err != TROUPE_OK && err != TROUPE_EFAILED, excuse)) {
        record_fail("availability", "an ask of node %u to a %s ends with %s, %u ms after the last change", life->host,
                    kind, troupe_err_name(err), (unsigned)(now - changed_ms));
    }
}
