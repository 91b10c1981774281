/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/scheduler/lap.h"

#include "actor/flow/receiver/congestion.h"
#include "base/number.h"

/* A dispatcher is slow if its backlog would take this long, in this many laps in a row. One lap is not
 * enough, because the thread may only have lost its processor. */
constexpr uint64_t LAP_DELAY_NS = 5 * TRP_NS_PER_MS;
constexpr uint32_t LAP_SLOW_LEN = 3;
constexpr uint64_t LAP_SLOW_NS = 50 * TRP_NS_PER_MS; /* One lap of this length is enough. */

/* The weight that a lap has worked off. If the backlog stays level, actors answer each other, and all that they took
 * counts. A lap that added mail, as with a sender on this dispatcher, is judged by one turn. */
static size_t lap_step(trp_dispatcher_t *d, size_t before)
{
    const size_t backlog = trp_dispatcher_backlog(d);
    const size_t turn = d->throughput * (size_t)TRP_MESSAGE_WEIGHT;
    const uint64_t taken = trp_balance_of(d, TRP_USER)->taken - trp_core(d)->flow.lap_taken;
    if (backlog < before) {
        return before - backlog;
    }
    if (backlog - before >= turn / 2) {
        return turn;
    }
    return trp_max(taken * TRP_MESSAGE_WEIGHT, turn);
}

void trp_lap_end(trp_dispatcher_t *d, size_t before)
{
    trp_flow_control_t *flow = &trp_core(d)->flow;
    uint64_t lap_ns = d->now - flow->lap_at;
    size_t step = lap_step(d, before);
    bool is_slow = lap_ns >= LAP_DELAY_NS / (trp_dispatcher_backlog(d) / step + 1);
    flow->slow_laps = is_slow ? flow->slow_laps + 1 : 0;

    if (is_slow && (flow->slow_laps >= LAP_SLOW_LEN || lap_ns >= LAP_SLOW_NS)) {
        trp_congestion_begin_runnable(d);
    }
}
