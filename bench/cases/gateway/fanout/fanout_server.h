/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The server of the fan-out: every session is in one audience, and one actor floods it. */

#ifndef TROUPE_BENCH_FANOUT_SERVER_H
#define TROUPE_BENCH_FANOUT_SERVER_H

#include <stdint.h>

#include <troupe/gateway.h>

#include "harness/node.h"

typedef struct bench_fanout_server {
    troupe_audience_t *audience; /* NULL: there is none. */
    troupe_ref_t flooder;
} bench_fanout_server_t;

/* Makes of a listener's options those of the fan-out. */
void bench_fanout_server_prepare(troupe_listener_options_t *options);
/* The flooder sends `batch` frames a turn. */
void bench_fanout_server_open(const bench_node_t *node, const troupe_listener_options_t *options,
                              uint64_t batch, bench_fanout_server_t *server);
void bench_fanout_server_flood(const bench_node_t *node, const bench_fanout_server_t *server,
                               uint64_t count);
void bench_fanout_server_close(bench_fanout_server_t *server);

#endif
