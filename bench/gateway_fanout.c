/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway_fanout.h"

#include <stdio.h>
#include <string.h>

#include "clock.h"
#include "fanout_client.h"
#include "gateway_side.h"

#define FANOUT_CLIENTS 100u
#define FANOUT_START 1000000u /* Deliveries of the first run. */
#define FANOUT_PAIRS 9u       /* Of runs with and without a client that does not read. */

typedef struct fanout_way {
    bool is_tls;
    uint32_t batch; /* Frames that the server's sender has in a turn. */
} fanout_way_t;

/* A server process and its clients. */
typedef struct fanout_side {
    bench_side_t side;
    bench_fanout_client_t client;
} fanout_side_t;

typedef struct fanout_pair {
    fanout_side_t server;
    fanout_side_t other; /* The twin, or a server without a client that does not read. */
} fanout_pair_t;

static bool fanout_run(void *client, uint64_t messages)
{
    return bench_fanout_run(client, messages);
}

/* The twin writes as much at a time as suits it best, whatever the server's sender has. */
static bool fanout_open(const bench_context_t *context, fanout_side_t *own, bool is_twin,
                        fanout_way_t way)
{
    const bench_echo_order_t order = {.threads = context->options->dispatchers,
                                      .is_twin = is_twin ? 1 : 0,
                                      .is_tls = way.is_tls ? 1 : 0,
                                      .is_fanout = 1,
                                      .batch = is_twin ? BENCH_FANOUT_BATCH : way.batch};
    uint16_t port = 0;
    own->side.client = &own->client;
    own->side.run = fanout_run;
    own->side.lost = &own->client.lost;
    if (!bench_side_start(&order, &own->side, &port) ||
        !bench_fanout_connect(port, FANOUT_CLIENTS, way.is_tls, &own->client)) {
        return false;
    }
    own->client.worker_fd = own->side.worker.fd;
    return true;
}

static void fanout_close(fanout_pair_t *pair)
{
    bench_fanout_disconnect(&pair->server.client);
    bench_side_stop(&pair->server.side);
    bench_fanout_disconnect(&pair->other.client);
    bench_side_stop(&pair->other.side);
}

static bench_row_t *fanout_row(const bench_context_t *context, const char *name, fanout_way_t way)
{
    const char *transport = way.is_tls ? "tls" : "tcp";
    bench_row_t *row = bench_report_add(context->report, "gateway", name, "msg/s");
    if (row != NULL) {
        bench_params_text(&row->params, "transport", transport);
        bench_params_count(&row->params, "clients", FANOUT_CLIENTS);
        bench_params_count(&row->params, "batch", way.batch);
        row->x = FANOUT_CLIENTS;
        (void)snprintf(row->series, sizeof(row->series), "%s, %s", name, transport);
    }
    return row;
}

static bench_plan_t fanout_plan(fanout_pair_t *pair)
{
    const bench_plan_t plan = {.run = bench_side_run,
                               .context = &pair->server.side,
                               .baseline = bench_side_run,
                               .baseline_context = &pair->other.side,
                               .messages_start = FANOUT_START,
                               .seconds = BENCH_SIDE_SECONDS};
    memset(pair, 0, sizeof(*pair));
    return plan;
}

static bool fanout_measure(const bench_context_t *context, const char *name, fanout_way_t way)
{
    fanout_pair_t pair;
    const bench_plan_t plan = fanout_plan(&pair);
    bench_row_t *row = fanout_row(context, name, way);
    const bool ok = row != NULL && fanout_open(context, &pair.server, false, way) &&
                    fanout_open(context, &pair.other, true, way) &&
                    bench_measure(context, &plan, row);
    if (ok && way.is_tls) {
        bench_side_report_tls(context, row);
    }
    fanout_close(&pair);
    return ok;
}

bool bench_gateway_fanout(bench_context_t *context)
{
    return fanout_measure(context, "fanout", (fanout_way_t){false, BENCH_FANOUT_BATCH});
}

bool bench_gateway_fanout_tls(bench_context_t *context)
{
    return fanout_measure(context, "fanout", (fanout_way_t){true, BENCH_FANOUT_BATCH});
}

bool bench_gateway_fanout_small(bench_context_t *context)
{
    return fanout_measure(context, "fanout-small", (fanout_way_t){false, 1}) &&
           fanout_measure(context, "fanout-small", (fanout_way_t){false, 16});
}

/* What the server keeps at the end for the client that has stopped. */
static bool stalled_add_kept(const bench_context_t *context, const fanout_pair_t *pair,
                             const bench_params_t *params)
{
    bench_echo_counts_t with = {0};
    bench_echo_counts_t without = {0};
    if (!bench_side_count(&pair->server.side, &with) ||
        !bench_side_count(&pair->other.side, &without)) {
        return false;
    }
    bench_report_value(context->report, "gateway", "stalled-kept", "bytes", params,
                       (double)with.memory_size - (double)without.memory_size);
    return true;
}

/* The longest time in which a client that reads got nothing, over that where none stops. */
static void stalled_add_gap(const bench_context_t *context, const fanout_pair_t *pair,
                            const bench_params_t *params)
{
    bench_row_t *row = bench_report_add(context->report, "gateway", "stalled-gap", "ms");
    bench_sample_t gap = {.baseline = (double)pair->other.client.gap_ns / BENCH_NS_PER_MS};
    if (row != NULL) {
        row->params = *params;
        bench_sample_set(&gap, (double)pair->server.client.gap_ns / BENCH_NS_PER_MS);
        bench_runs_add(&row->runs, &gap);
        bench_report_show(context->report, row);
    }
}

bool bench_gateway_stalled(bench_context_t *context)
{
    const fanout_way_t way = {false, BENCH_FANOUT_BATCH};
    fanout_pair_t pair;
    bench_plan_t plan = fanout_plan(&pair);
    bench_row_t *row = fanout_row(context, "stalled", way);
    bool ok = row != NULL && fanout_open(context, &pair.server, false, way) &&
              fanout_open(context, &pair.other, false, way);
    plan.runs_min = FANOUT_PAIRS;
    pair.server.client.is_stalling = true;
    ok = ok && bench_measure(context, &plan, row) && stalled_add_kept(context, &pair, &row->params);
    if (ok) {
        stalled_add_gap(context, &pair, &row->params);
    }
    fanout_close(&pair);
    return ok;
}
